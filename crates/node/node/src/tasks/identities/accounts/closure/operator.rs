//! The operator's commands: closing an account, and asking how far that has got.

use super::leader::obstacles;
use crate::NodeError;
use crate::base::messages::v1::{ClosureReport, ClosureStage, ClosureStep, OrderClosure};
use crate::state::closure::{Closure, Stage};
use crate::state::member::Member;
use crate::tasks::identities::accounts::state::check_changeable;
use state_machine::{AccountId, ProposeError, Replica as _, cluster};
use std::sync::Weak;

impl Member {
    /// Suspends an account, and begins the wait for its deletion. With dependents, only if it `is_forced`.
    pub(crate) async fn close_account(&self, account: &AccountId, is_forced: bool) -> Result<ClosureReport, NodeError> {
        let dependents = self.account_dependents(account).await?;
        if cluster::record(&*self.node.local()).unwrap_or_default().default_account == account.as_str() {
            let reason = "the cluster's first account cannot be closed: its trail has the operator's commands";
            return Err(NodeError::Refused(reason.to_owned()));
        }
        if !dependents.is_empty() && !is_forced {
            return Ok(ClosureReport { is_rejected: true, dependents, ..ClosureReport::default() });
        }

        self.change_account(account, OrderClosure { account: account.to_string(), is_forced }).await?;

        // A test may advance the time of a development cluster before its other leaders have noticed the closure.
        let further_regions: Vec<_> = self.further_regions.lock().await.iter().filter_map(Weak::upgrade).collect();
        for further in further_regions {
            let closure = further.read_closure(account).await?;
            further.propose(closure.command(ClosureStep::Follow)).await?;
        }

        let other_regions = self.confirm_account(account).await?;
        Ok(ClosureReport { dependents, other_regions, ..self.closure_report(account).await? })
    }

    /// How far this Region has got with the closure of an account.
    pub(crate) async fn closure_report(&self, account: &AccountId) -> Result<ClosureReport, NodeError> {
        let closure = self.read_closure(account).await?;
        check_changeable(&*self.node.local(), account)?;
        let dependents = if closure.stage == Stage::Due { obstacles(self, &closure).await? } else { Vec::new() };

        // The further Regions of a development cluster follow its first one, as copies follow their home.
        let may_follow = self.identity.dev || self.peer_clusters.copied_from().is_some();
        let lacks_order = !may_follow && !closure.is_authorized();
        let stage = match closure.stage {
            Stage::NotClosing => ClosureStage::None,
            Stage::Unconfirmed => ClosureStage::Unconfirmed,
            _ if lacks_order => ClosureStage::Unconfirmed,
            Stage::Waiting => ClosureStage::Waiting,
            Stage::Held => ClosureStage::Held,
            Stage::Due if dependents.is_empty() => ClosureStage::Due,
            Stage::Due => ClosureStage::Blocked,
            Stage::Deleting => ClosureStage::Deleting,
            Stage::Deleted => ClosureStage::Deleted,
            Stage::Shredded => ClosureStage::Shredded,
        };
        let has_dates = !matches!(stage, ClosureStage::None | ClosureStage::Unconfirmed);
        Ok(ClosureReport {
            state: closure.account.state().to_string(),
            stage: stage.into(),
            is_forced: closure.account.is_close_forced,
            record: has_dates.then_some(closure.record),
            dependents,
            ..ClosureReport::default()
        })
    }

    async fn read_closure(&self, account: &AccountId) -> Result<Closure, ProposeError> {
        Ok(Closure::read(&*self.node.read().await?, account, self.time()))
    }
}
