//! Invitations. A principal has access to a share after someone in its account has accepted the invitation.
//!
//! <https://docs.aws.amazon.com/ram/latest/userguide/working-with-shared-invitations.html>

use crate::share::{self, Share};
use crate::tables::state::{AnswerInvitationCommand, ExpireInvitationCommand};
use crate::tables::{self, InvitationState, PrincipalRecord, ShareRecord};
use crate::{Ram, RamError};
use access::policy::PolicyKind;
use access::{Denied, ResourcePolicy};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, one};
use proto::ram::v1::{ResourceShareInvitation, ResourceShareInvitationStatus};
use proto::timestamp;
use state_machine::{AccountId, Applied, Arn, Command, Purpose, Refusal, Region, Timestamp, View, Writes, due, kind};

/// What the invited account does with an invitation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Decision {
    Accept,
    Reject,
}

/// The ARN of an invitation to a share of `owner`.
fn arn(region: &Region, owner: &AccountId, invitation_id: &str) -> ResourceArn {
    ResourceArn::new(ResourceType::ShareInvitation, region, owner, invitation_id)
}

/// Reads the ARN of an invitation in a request.
fn parse(call: &Call, requested_arn: &str) -> Result<ResourceArn, RamError> {
    let is_invitation = |arn: &Arn| arn.service() == "ram" && arn.resource().starts_with("resource-share-invitation/");
    if !requested_arn.parse::<Arn>().is_ok_and(|arn| is_invitation(&arn)) {
        return Err(RamError::MalformedArn { text: requested_arn.to_owned() });
    }
    let arn = ResourceArn::parse(ResourceType::ShareInvitation, &call.region, requested_arn);
    arn.ok_or_else(|| RamError::UnknownInvitation { arn: requested_arn.to_owned() })
}

/// An invitation in the wire format. `None` for a principal that needed none.
pub(crate) fn shown(region: &Region, share: &Share, principal: &PrincipalRecord) -> Option<ResourceShareInvitation> {
    let status = match principal.invitation() {
        InvitationState::Unspecified => return None,
        InvitationState::Pending => ResourceShareInvitationStatus::Pending,
        InvitationState::Accepted => ResourceShareInvitationStatus::Accepted,
        InvitationState::Rejected => ResourceShareInvitationStatus::Rejected,
        InvitationState::Expired => ResourceShareInvitationStatus::Expired,
    };
    Some(ResourceShareInvitation {
        resource_share_invitation_arn: Some(arn(region, &share.owner, &principal.invitation_id).to_string()),
        resource_share_name: Some(share.record.name.clone()),
        resource_share_arn: Some(share.arn(region)),
        sender_account_id: Some(share.owner.to_string()),
        receiver_account_id: Some(principal.account().to_owned()),
        invitation_timestamp: Some(timestamp(principal.created_at)),
        status: Some(status.into()),
        receiver_arn: (!principal.is_account()).then(|| principal.arn.clone()),
        ..ResourceShareInvitation::default()
    })
}

/// The invitations that an account received, each with a copy of its share. The copies omit the principals, because
/// a share can have hundreds, which would be cloned for every invitation.
pub(crate) fn received(view: &dyn View, account: &AccountId) -> Vec<(Share, PrincipalRecord)> {
    let mut invitations = Vec::new();
    for mut share in share::received(view, account) {
        for principal in std::mem::take(&mut share.record.principals) {
            if principal.account() == account.as_str() && principal.invitation() != InvitationState::Unspecified {
                invitations.push((share.clone(), principal));
            }
        }
    }
    invitations
}

impl Ram {
    /// The permission for `action` on another account's invitation or share, which the caller's account received. Only the policies
    /// of the caller's account decide. The result is the same if there is no such invitation or share.
    pub(crate) fn permit_received(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &ResourceArn,
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        call.details.add_resource(arn);
        // Access across accounts needs an Allow from the resource, too. This stand-in policy gives it.
        let policy = operation::policy_for_account(&call.caller.account, action);
        let policy = ResourcePolicy { kind: PolicyKind::Resource, text: &policy };
        let resource = Resource { policy: Some(policy), ..Resource::untagged(arn) };
        self.host.permit(view, call, action, resource, conditions)
    }

    /// The invitation with this ARN that the caller's account received, with its share, and the permission to do `action`.
    pub(crate) fn permitted_invitation(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        requested_arn: &str,
    ) -> Result<(Share, PrincipalRecord, Permit), RamError> {
        let parsed = parse(call, requested_arn)?;
        let conditions = |key: &str| if key == "ram:ShareOwnerAccountId" { one(parsed.account()) } else { None };
        let permit = self.permit_received(view, call, action, &parsed, Conditions::of(&conditions))?;

        let is_named = |(share, invitee): &(Share, PrincipalRecord)| {
            arn(&call.region, &share.owner, &invitee.invitation_id) == parsed
        };
        let found = received(view, &call.caller.account).into_iter().find(is_named);
        let (share, principal) = found.ok_or_else(|| RamError::UnknownInvitation { arn: requested_arn.to_owned() })?;
        Ok((share, principal, permit))
    }

    /// Accepts or rejects an invitation that the caller's account received, and returns the updated invitation.
    pub(crate) async fn respond_to_invitation(
        &self,
        call: &Call,
        action: &'static str,
        requested_arn: &str,
        decision: Decision,
    ) -> Result<ResourceShareInvitation, RamError> {
        let parsed = parse(call, requested_arn)?;
        let decide = |view: &dyn View| {
            let (share, principal, permit) = self.permitted_invitation(view, call, action, requested_arn)?;
            check_pending(&principal, requested_arn)?;
            let command = AnswerInvitationCommand {
                account: share.owner.to_string(),
                share_id: share.record.share_id,
                invitation_id: principal.invitation_id,
                accepts: decision == Decision::Accept,
            };
            Ok((permit, command))
        };
        let record = self.change(call, decide).await?.share.expect("the reply has the share");

        let owner = parsed.account().parse().expect("the invitation was found");
        let share = Share::new(&owner, record);
        let is_this_invitation = |invitee: &&PrincipalRecord| parsed.resource().ends_with(&invitee.invitation_id);
        let principal = share.record.principals.iter().find(is_this_invitation).expect("the share has its invitation");
        Ok(shown(&call.region, &share, principal).expect("it was an invitation"))
    }
}

/// Rejects an invitation that is no longer pending.
pub(crate) fn check_pending(principal: &PrincipalRecord, arn: &str) -> Result<(), RamError> {
    let arn = arn.to_owned();
    match principal.invitation() {
        InvitationState::Pending => Ok(()),
        InvitationState::Accepted | InvitationState::Unspecified => Err(RamError::AlreadyAccepted { arn }),
        InvitationState::Rejected => Err(RamError::AlreadyRejected { arn }),
        InvitationState::Expired => Err(RamError::Expired { arn }),
    }
}

/// The record after a pending invitation was closed. `None` if there is no such pending invitation.
fn with_invitation_closed(
    record: &ShareRecord,
    invitation_id: &str,
    state: InvitationState,
    at: Timestamp,
) -> Option<ShareRecord> {
    let mut record = record.clone();
    let is_pending = |invitee: &&mut PrincipalRecord| {
        invitee.invitation_id == invitation_id && invitee.invitation() == InvitationState::Pending
    };
    let principal = record.principals.iter_mut().find(is_pending)?;
    principal.set_invitation(state);
    principal.updated_at = at.as_millis();
    Some(record)
}

impl Command for AnswerInvitationCommand {
    const KIND: u32 = kind::RAM + 4;
    type Reply = tables::state::ShareReply;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<Self::Reply>, Refusal> {
        let (account, previous) = share::find(view, &self.account, &self.share_id)?;
        let state = if self.accepts { InvitationState::Accepted } else { InvitationState::Rejected };
        let record = with_invitation_closed(&previous, &self.invitation_id, state, at).ok_or(RamError::Changed)?;
        let mut writes = Writes::new();
        tables::put_share(view, &mut writes, &account, Some(&previous), &record);
        Ok(Applied { writes, reply: Self::Reply { share: Some(record) } })
    }
}

impl Command for ExpireInvitationCommand {
    const KIND: u32 = kind::RAM + 5;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut writes = Writes::new();
        let due_at = Timestamp::from_millis(self.due_at);
        if at >= due_at {
            due::cancel(&mut writes, due_at, &self);
            let account: AccountId = self.account.parse().expect("a command names an account");
            if let Some(previous) = tables::share(view, &account, &self.share_id)
                && let Some(record) =
                    with_invitation_closed(&previous, &self.invitation_id, InvitationState::Expired, at)
            {
                tables::put_share(view, &mut writes, &account, Some(&previous), &record);
            }
        }
        Ok(writes.into())
    }
}
