//! The fence: a command that prevents a late attempt of a failed call.
//!
//! A service can reject a call without a proposal. But an earlier attempt of the same call may have been accepted and may still
//! be on its way, for example in a paused leader. The fence uses up its request id, so that the earlier attempt has no effect.
//!
//! `docs/decisions/0022-a-repeat-is-refused-by-the-log.md` has the reasons.

use crate::command::{Applied, Command, Refusal, kind};
use crate::{
    AccessVersion, AccountId, Outcome, Proposal, Purpose, Replica, RequestId, Timestamp, Unavailable, View,
    access_version,
};
use prost::Message as _;

pub(crate) use crate::envelope::state::Fence;

/// The rejection kind that is stored. Services use small numbers.
const FENCED: u32 = u32::MAX;

/// Ensures that no proposal with this id took effect or will, as long as outcomes are kept. The entry counts for `account`, like
/// every outcome.
///
/// # Errors
/// [`Unavailable::Unknown`] also if a proposal took effect, or if a permission of the account changed meanwhile. Others as
/// [`Replica::propose`].
pub async fn fence(replica: &dyn Replica, account: &AccountId, id: RequestId) -> Result<(), Unavailable> {
    let version = access_version::read(&*replica.read().await?, account);
    let access = vec![AccessVersion { account: account.clone(), version }];
    let proposal = Proposal { id, is_retry: true, access, kind: Fence::KIND, body: Fence {}.encode_to_vec() };
    match replica.propose(proposal).await? {
        // Either the fence or a rejected earlier attempt has used up the id. Neither has an effect.
        Outcome::Refused(_) => Ok(()),
        Outcome::Reply(_) | Outcome::Reauthorize => Err(Unavailable::Unknown),
    }
}

/// True if the rejection is that of [`fence`].
pub(crate) fn is_fenced(refusal: &Refusal) -> bool {
    refusal.kind == FENCED
}

impl Command for Fence {
    const KIND: u32 = kind::FENCE;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, _: Timestamp, _: &dyn View) -> Result<Applied, Refusal> {
        // The rejection is stored as the outcome of the request id. A late attempt gets it instead of being applied.
        Err(Refusal::new(FENCED, []))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::cluster::{Birth, record};
    use crate::testing::Local;
    use crate::{Machine, ProposeError, propose};
    use futures::executor::block_on;

    const ID: RequestId = RequestId([7; 16]);

    fn account() -> AccountId {
        "111122223333".parse().expect("an account")
    }

    fn local() -> Local {
        Local::new(Machine::new(), Timestamp::from_millis(1))
    }

    /// Proposes a bootstrap with `ID`.
    fn bootstrap(replica: &Local) -> Result<(), ProposeError> {
        let command = Birth { cluster: Some(Default::default()), keyring: None };
        block_on(propose(replica, ID, vec![], command))?.expect("apply accepts the bootstrap");
        Ok(())
    }

    #[test]
    fn a_fenced_command_has_no_effect_and_is_not_acknowledged() {
        let replica = local();
        for _ in 0..2 {
            assert_eq!(block_on(fence(&replica, &account(), ID)), Ok(()));
            assert_eq!(bootstrap(&replica), Err(ProposeError::Unavailable(Unavailable::Unknown)));
            assert!(record(&*replica.local()).is_none());
        }
    }

    #[test]
    fn the_outcome_of_an_earlier_attempt_is_kept() {
        let replica = local();
        // The earlier attempt succeeded, so the fence fails.
        bootstrap(&replica).expect("bootstrapped");
        assert_eq!(block_on(fence(&replica, &account(), ID)), Err(Unavailable::Unknown));
        bootstrap(&replica).expect("the first outcome again");

        // The earlier attempt was rejected, so the fence succeeds.
        let other = RequestId([8; 16]);
        let again = Birth { cluster: Some(Default::default()), keyring: None };
        let rejected = block_on(propose(&replica, other, vec![], again.clone())).expect("answered").expect_err("twice");
        assert_eq!(block_on(fence(&replica, &account(), other)), Ok(()));
        let again = block_on(propose(&replica, other, vec![], again)).expect("answered");
        assert_eq!(again.expect_err("the first refusal again"), rejected);
    }
}
