//! Changes the record of an account, and finds out which other Regions have the change.

use crate::NodeError;
use crate::base::messages::v1::{AccountStateResponse, IdentityRegion};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::tasks::cluster::membership::feature_level::wait_for_raises;
use crate::tasks::identities::other_regions;
use iam::{IamError, MirrorAccountCommand, ResumeAccountCommand, RevokeSessionsCommand, SuspendAccountCommand};
use node_state::credentials::rejected;
use operation::ServiceError as _;
use state_machine::account::{self, AccountRecord};
use state_machine::feature_level::{self, ACCOUNT_REVOCATIONS, ACCOUNT_STATES};
use state_machine::{AccountId, Command, ProposeError, Replica as _, RequestId, View, access_version, cluster};
use std::sync::{Arc, Weak};

const OWN_IDENTITIES: &str = "it does not share this Region's identities";
const UNFINISHED_UPGRADE: &str = "this needs the new version on every node: finish the upgrade";
const OLDER_VERSION: &str = "it ignores the change until all its nodes are upgraded";

impl Member {
    /// Stops an account. On return, no node of this cluster accepts its calls.
    pub(crate) async fn suspend_account(&self, account: &AccountId) -> Result<AccountStateResponse, NodeError> {
        self.change_account(account, SuspendAccountCommand { account: account.to_string() }).await?;

        let (response, dependents) =
            futures::join!(self.account_state(account, ACCOUNT_STATES), self.account_dependents(account));
        let unlisted =
            |cause| NodeError::Refused(format!("suspended the account, but failed to list dependents: {cause}"));
        Ok(AccountStateResponse { dependents: dependents.map_err(unlisted)?, ..response? })
    }

    /// Undoes a suspension, or a closure that is not final.
    pub(crate) async fn resume_account(&self, account: &AccountId) -> Result<AccountStateResponse, NodeError> {
        self.change_account(account, ResumeAccountCommand { account: account.to_string() }).await?;
        self.account_state(account, ACCOUNT_STATES).await
    }

    /// Ends all sessions of an account. Its own administrators cannot while it is suspended.
    pub(crate) async fn revoke_account_sessions(&self, account: &AccountId) -> Result<AccountStateResponse, NodeError> {
        wait_for_raises(self).await;
        if feature_level::of(&*read(self).await?) < ACCOUNT_REVOCATIONS {
            return Err(NodeError::Refused(UNFINISHED_UPGRADE.to_owned()));
        }
        self.change_account(account, RevokeSessionsCommand::of_account(account)).await?;
        self.account_state(account, ACCOUNT_REVOCATIONS).await
    }

    async fn account_state(&self, account: &AccountId, level: u32) -> Result<AccountStateResponse, NodeError> {
        let state = account::state(&*read(self).await?, account.as_str()).to_string();
        Ok(AccountStateResponse {
            state,
            other_regions: self.confirm_at_level(account, level).await?,
            dependents: Vec::new(),
        })
    }

    /// Proposes a command that changes the record of a known account.
    pub(crate) async fn change_account<C: Command<Reply = ()>>(
        &self,
        account: &AccountId,
        command: C,
    ) -> Result<(), NodeError> {
        wait_for_raises(self).await;
        check_changeable(&*read(self).await?, account)?;
        self.iam.check_account_change(account, C::KIND).await.map_err(|error| match error {
            IamError::ManagedElsewhere { region } => {
                NodeError::Refused(format!("accounts are managed in the Region {region}: run the command there"))
            }
            other => rejected(other),
        })?;
        propose(self, command).await?;
        self.mirror_accounts().await
    }

    /// Updates the records of the accounts in the further Regions of this process.
    pub(super) async fn mirror_accounts(&self) -> Result<(), NodeError> {
        let further_regions: Vec<_> = self.further_regions.lock().await.iter().filter_map(Weak::upgrade).collect();
        for further in further_regions {
            mirror(self, &further).await?;
        }
        Ok(())
    }

    /// Waits a few seconds for the peer clusters to get the account's record. Each that may not act on it has a doubt.
    pub(crate) async fn confirm_account(&self, account: &AccountId) -> Result<Vec<IdentityRegion>, NodeError> {
        self.confirm_at_level(account, ACCOUNT_STATES).await
    }

    /// As [`Self::confirm_account`], for a change that a Region ignores below this feature level.
    async fn confirm_at_level(&self, account: &AccountId, level: u32) -> Result<Vec<IdentityRegion>, NodeError> {
        let unchecked =
            |cause| NodeError::Refused(format!("changed the account, but failed to check other Regions: {cause}"));
        let mut regions = other_regions::confirm(self, account).await.map_err(unchecked)?;

        for (region, link) in other_regions::links_in_use(self) {
            let Some(sharing) = regions.iter_mut().find(|other| other.region == region.as_str()) else {
                regions.push(IdentityRegion { region: region.to_string(), doubt: OWN_IDENTITIES.to_owned() });
                continue;
            };
            // An older cluster copies the record like any other row.
            match link.heard() {
                Heard::Beat(beat) if beat.feature_level >= level => {}
                Heard::Beat(_) | Heard::OlderVersion => OLDER_VERSION.clone_into(&mut sharing.doubt),
                Heard::NotYet | Heard::Failed(_) => sharing.doubt = other_regions::Doubt::Silent.to_string(),
            }
        }
        Ok(regions)
    }

    /// Gives a further Region of this process the records of the accounts, now and after each change. It has no copy of
    /// the identities, but its apply needs the states in its own tables.
    pub(crate) async fn share_accounts_with(&self, further: &Arc<Member>) -> Result<(), NodeError> {
        let mut further_regions = self.further_regions.lock().await;
        mirror(self, further).await?;
        further_regions.push(Arc::downgrade(further));
        Ok(())
    }
}

pub(super) fn check_changeable(view: &dyn View, account: &AccountId) -> Result<(), NodeError> {
    if feature_level::of(view) < ACCOUNT_STATES {
        return Err(NodeError::Refused(UNFINISHED_UPGRADE.to_owned()));
    }
    // A development cluster has every account.
    if access_version::read(view, account) == 0 && !cluster::is_dev(view) {
        return Err(NodeError::Refused(format!("account {account} is unknown: see `lockstep operator account list`")));
    }
    Ok(())
}

/// Compares again after its commands, because another zone may have proposed a newer record meanwhile.
async fn mirror(home: &Member, further: &Member) -> Result<(), NodeError> {
    loop {
        let outdated = differences(home, further).await?;
        if outdated.is_empty() {
            return Ok(());
        }
        for (account, record) in outdated {
            propose(further, MirrorAccountCommand { account: account.to_string(), record: Some(record) }).await?;
        }
    }
}

async fn differences(home: &Member, further: &Member) -> Result<Vec<(AccountId, AccountRecord)>, NodeError> {
    let mut records = account::all(&*read(home).await?);
    let view = read(further).await?;
    records.retain(|(account, record)| {
        let mirrored = account::record(&*view, account.as_str());
        *record != AccountRecord { format: record.format, created_at: record.created_at, ..mirrored }
    });
    Ok(records)
}

async fn read(member: &Member) -> Result<Box<dyn View + '_>, ProposeError> {
    Ok(member.node.read().await?)
}

async fn propose<C: Command<Reply = ()>>(member: &Member, command: C) -> Result<(), NodeError> {
    match state_machine::propose(&*member.node, RequestId(crypto::random_bytes()), Vec::new(), command).await? {
        Ok(()) => Ok(()),
        Err(refusal) if refusal.kind == account::REJECTED => Err(NodeError::Refused(refusal.args.concat())),
        Err(refusal) => Err(rejected(IamError::of_refusal(&refusal))),
    }
}
