//! Calls that an operator's command makes for an account, as a restore or a merge does. Apply checks their access versions like those of
//! any call, but no lack of room in the account rejects them.

use crate::envelope::state::OperatorCall;
use crate::{Malformed, Proposal, View, feature_level, kind};
use prost::Message as _;

/// Marks a proposal as an operator's. Below the feature level, no account has a limit, and it stays as it is.
pub fn mark_as_operators(view: &dyn View, proposal: Proposal) -> Proposal {
    if feature_level::is_reached(view, feature_level::STORED_BYTES) { wrap(proposal) } else { proposal }
}

pub(crate) fn wrap(proposal: Proposal) -> Proposal {
    let call = OperatorCall { kind: proposal.kind, body: proposal.body };
    Proposal { kind: kind::OPERATOR_CALL, body: call.encode_to_vec(), ..proposal }
}

/// The proposal without its mark. `None` if it has none.
pub(crate) fn decode(proposal: &Proposal, view: &dyn View) -> Result<Option<Proposal>, Malformed> {
    if proposal.kind != kind::OPERATOR_CALL {
        return Ok(None);
    }
    if feature_level::of(view) < feature_level::STORED_BYTES {
        return Err(Malformed::NotYet { kind: proposal.kind, level: feature_level::STORED_BYTES });
    }
    let call = OperatorCall::decode(proposal.body.as_slice()).map_err(|_| Malformed::Body(proposal.kind))?;
    Ok(Some(Proposal { kind: call.kind, body: call.body, access: proposal.access.clone(), ..*proposal }))
}
