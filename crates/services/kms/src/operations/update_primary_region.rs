//! UpdatePrimaryRegion: makes a replica the primary key of a multi-Region key, and the previous primary key a replica.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_UpdatePrimaryRegion.html>. The command first makes the
//! current primary key a replica; then [`crate::synchronization`] promotes the new one. So there are never two primary
//! keys. If the primary key's Region was removed, the call goes to the replica instead: see [`crate::removed_region`].

use crate::key::{Key, authorize_on_key};
use crate::key_name::{KeyName, KeyPath};
use crate::key_state::Needs;
use crate::multi_region::{self, arn_in, with_next_revision};
use crate::other_region::{call_in_region, check_primary};
use crate::tables::state::{ExamineReplicaReply, UpdatePrimaryRegionCommand};
use crate::tables::{KeyState, Replica};
use crate::{Kms, KmsError, key_due, key_state, removed_region};
use operation::{Call, Conditions, Permit, one};
use proto::kms::v1::{UpdatePrimaryRegionRequest, UpdatePrimaryRegionResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

const ACTION: &str = "kms:UpdatePrimaryRegion";

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: UpdatePrimaryRegionRequest,
) -> Result<UpdatePrimaryRegionResponse, KmsError> {
    let path = KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?;
    let name = KeyName::Key(path.clone());
    let region = request.primary_region.unwrap_or_default();
    let conditions = |condition: &str| if condition == "kms:PrimaryRegion" { one(&region) } else { None };
    let decide = |view: &dyn View| {
        let (key, permit) = kms.permitted_key(view, &call, ACTION, &name, Conditions::of(&conditions))?;
        if !removed_region::can_take_over(view, &key.record, &region) {
            check_primary(&key).map_err(|error| match error {
                KmsError::NotPrimary { arn } if key.record.is_replica() => KmsError::ReplicaAsPrimary { arn },
                error => error,
            })?;
        }
        Ok((permit, key))
    };

    let prepare = |(permit, key)| command(&kms, &call, &region, permit, key);
    let first = decide(&*kms.host.read().await?)?;
    kms.host.change_from(&call, first, decide, prepare).await?;
    kms.synchronize(&path.account, &path.key_id).await;
    Ok(UpdatePrimaryRegionResponse {})
}

/// The command, if the caller may also do this to the future primary key.
async fn command(
    kms: &Kms,
    call: &Call,
    region: &str,
    permit: Permit,
    key: Key,
) -> Result<(Permit, UpdatePrimaryRegionCommand, ()), KmsError> {
    let remote_call = call_in_region(call, region)?;
    let ExamineReplicaReply { key: replica, aliases, .. } = kms.examine(&remote_call, &key).await?;
    let path = KeyPath::new(&remote_call.region, &key.account, &key.record.key_id);
    let record = replica.ok_or_else(|| KmsError::KeyNotFound { arn: path.arn.to_string() })?;
    let replica = Key { account: key.account, arn: path.arn.clone(), record, store: None };

    let name = KeyName::Key(path);
    let conditions = |condition: &str| match condition {
        "kms:PrimaryRegion" => one(region),
        "kms:ResourceAliases" => Some(aliases.clone()),
        _ => None,
    };
    let view = kms.host.read().await?;
    authorize_on_key(
        &*view,
        &remote_call,
        &name,
        Some(&replica),
        Conditions::of(&conditions),
        |resource, conditions| kms.host.check(&*view, &remote_call, ACTION, resource, conditions),
    )?;
    replica.check_state(Needs::Use)?;

    let account = replica.account.to_string();
    let key_id = replica.record.key_id;
    Ok((permit, UpdatePrimaryRegionCommand { account, key_id, region: region.to_owned() }, ()))
}

impl Command for UpdatePrimaryRegionCommand {
    const KIND: u32 = kind::KMS + 31;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, record) = key_state::key_if_allowed(view, &self.account, &self.key_id, Needs::Use)?;
        if removed_region::can_take_over(view, &record, &self.region) {
            return Ok(removed_region::take_over(view, at, &account, &record).into());
        }

        let arn = || key_state::arn(view, &account, &self.key_id);
        let primary = multi_region::primary(&record, arn)?;
        if primary.region == self.region {
            return Err(KmsError::AlreadyPrimary { arn: arn() }.into());
        }
        // A replica has `settings` only until its Region confirms that it exists.
        if primary.replica(&self.region).is_none_or(|replica| replica.settings.is_some()) {
            return Err(KmsError::KeyNotFound { arn: arn_in(&self.region, &account, &self.key_id) }.into());
        }

        let mut updated = with_next_revision(at, record.clone());
        updated.set_state(KeyState::Updating);
        let related = updated.multi_region.as_mut().expect("a primary key is one");
        // The two keys swap roles: the new primary key leaves the list of replicas, and this key joins it.
        let region = related.region.clone();
        let since = related.revision;
        related.replicas.retain(|replica| replica.region != self.region);
        related.replicas.push(Replica { region, since, revision: since, settings: None });
        related.primary_region = self.region;

        let mut writes = Writes::new();
        key_due::put_key(&mut writes, &account, Some(&record), &updated);
        Ok(writes.into())
    }
}
