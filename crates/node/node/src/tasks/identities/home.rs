//! The home Region of a process: its first one. Identities live there, as IAM belongs to no Region.
//!
//! The other Regions of a development cluster look into the home Region's tables. The gateway lets a call to them join a read
//! barrier of the home Region first, so that they see every revocation that was acknowledged before the call began.
//!
//! `docs/decisions/0011-several-regions-in-one-process.md` has the reasons.

use crate::state::member::Member;
use access::{Caller, Conditions, DenialReport, Directory, IssueError, IssuedSession, Rights, ServiceSession};
use state_machine::{Arn, Outcome, Proposal, Replica, Unavailable, View};
use std::sync::{Arc, OnceLock};

/// The member of the home Region, once it runs.
#[derive(Clone, Default)]
pub(crate) struct Home(Arc<OnceLock<Arc<Member>>>);

impl Home {
    /// Sets the member.
    ///
    /// # Panics
    /// When it was set before.
    pub(crate) fn set(&self, member: Arc<Member>) {
        assert!(self.0.set(member).is_ok(), "a process has one first Region");
    }

    /// The member; `None` while it does not run.
    pub(crate) fn member(&self) -> Option<&Arc<Member>> {
        self.0.get()
    }

    /// Wraps another Region's replica, so that each read first passes a read barrier of the home Region. Background
    /// work needs this, because it does not come through the gateway.
    pub(crate) fn before(&self, own: Arc<dyn Replica>) -> Arc<dyn Replica> {
        Arc::new(BehindHome { home: self.clone(), own })
    }
}

struct BehindHome {
    home: Home,
    own: Arc<dyn Replica>,
}

#[async_trait::async_trait]
impl Replica for BehindHome {
    fn local(&self) -> Box<dyn View + '_> {
        self.own.local()
    }

    async fn read<'a>(&'a self) -> Result<Box<dyn View + 'a>, Unavailable> {
        self.home.member().ok_or(Unavailable::NotReady)?.node.read().await?;
        self.own.read().await
    }

    async fn propose(&self, proposal: Proposal) -> Result<Outcome, Unavailable> {
        self.own.propose(proposal).await
    }
}

/// For the services of other Regions.
impl Directory for Home {
    fn rights(&self, _view: &dyn View, caller: &Caller) -> Option<Arc<Rights>> {
        let member = self.member()?;
        member.iam.identities().rights(&*member.node.local(), caller)
    }

    fn principal_id(&self, _view: &dyn View, arn: &Arn) -> Option<String> {
        let member = self.member()?;
        member.iam.identities().principal_id(&*member.node.local(), arn)
    }

    fn trusts(&self, _view: &dyn View, role: &Arn, service: &str, conditions: Conditions<'_>) -> bool {
        let trusts =
            |member: &Arc<Member>| member.iam.identities().trusts(&*member.node.local(), role, service, conditions);
        self.member().is_some_and(trusts)
    }

    fn start_session(&self, _view: &dyn View, wanted: &ServiceSession<'_>) -> Option<Caller> {
        let member = self.member()?;
        member.iam.identities().start_session(&*member.node.local(), wanted)
    }

    fn issue_session(&self, _view: &dyn View, wanted: &ServiceSession<'_>) -> Result<IssuedSession, IssueError> {
        let stopped = || IssueError::Unavailable { cause: "the first Region does not run".to_owned() };
        let member = self.member().ok_or_else(stopped)?;
        member.iam.identities().issue_session(&*member.node.local(), wanted)
    }

    fn seal_report(&self, report: &DenialReport) -> Option<String> {
        self.member()?.iam.identities().seal_report(report)
    }
}
