//! Recognizes legacy entries, and applies them.

use crate::transaction::{Transaction, refusal, setting_row};
use crate::{MigrateTables, cluster, iam, kms, outcomes, secrets, ssm};
use prost::Message;
use state_machine::cluster::{Birth, KeyringRecord};
use state_machine::reset::Reset;
use state_machine::{
    Applied, AppliedEntry, Command, Envelope, Malformed, Outcome, Predecessor, Proposal, Refusal, Timestamp, View,
    Writes, access_version, kind,
};

/// For [`state_machine::Machine::succeed`].
pub const PREDECESSOR: Predecessor = Predecessor { handles, apply };

/// Returns true for tables of the legacy release that are not migrated yet.
pub fn is_legacy(view: &(impl View + ?Sized)) -> bool {
    state_machine::cluster::keyring(view).is_some_and(|keyring| lacks_epochs(&keyring))
}

/// Every later release records the epochs of the keyring, from the bootstrap on.
fn lacks_epochs(keyring: &KeyringRecord) -> bool {
    keyring.version > 0 && keyring.newest_epoch == 0
}

/// True if this crate applies the proposal, instead of today's state machine.
fn handles(proposal: &Proposal, view: &dyn View) -> bool {
    match state_machine::cluster::keyring(view) {
        Some(keyring) => lacks_epochs(&keyring),
        // A new node replays the log from its first entry.
        None if proposal.kind == kind::BIRTH => {
            let keyring = Birth::decode(proposal.body.as_slice()).ok().and_then(|birth| birth.keyring);
            keyring.is_some_and(|keyring| lacks_epochs(&keyring))
        }
        None => false,
    }
}

fn apply(envelope: &Envelope, view: &dyn View) -> Result<AppliedEntry, Malformed> {
    let proposal = &envelope.proposal;
    // A retry gets the outcome of its first attempt.
    if let Some(outcome) = outcomes::find(view, proposal.id) {
        return Ok(AppliedEntry { writes: Writes::new(), outcome });
    }

    let at = envelope.stamped_at.max(view.applied_at()).as_millis();
    let mut tx = Transaction { at, view, writes: Writes::new() };
    let is_outdated = proposal.access.iter().any(|seen| access_version::read(view, &seen.account) != seen.version);
    let outcome = if is_outdated { Outcome::Reauthorize } else { dispatch(&mut tx, proposal)? };
    tx.writes.put(setting_row("applied_at"), at.to_be_bytes());

    // Store final outcomes, to deduplicate retries.
    let is_stored = match &outcome {
        // The migration removes the index that would expire its outcome. A repetition has no effect anyway.
        Outcome::Reply(_) => proposal.kind != kind::MIGRATE_TABLES,
        Outcome::Refused(refusal) => !refusal.starts_over,
        Outcome::Reauthorize => false,
    };
    if is_stored {
        outcomes::store(&mut tx, proposal.id, &outcome);
    }
    Ok(AppliedEntry { writes: tx.writes, outcome })
}

fn dispatch(tx: &mut Transaction<'_>, proposal: &Proposal) -> Result<Outcome, Malformed> {
    // The numbers are the command kinds in the legacy release's log.
    match proposal.kind {
        kind::BIRTH => run(tx, proposal, current::<Birth>),
        kind::COMMIT_KEYRING => run(tx, proposal, cluster::commit_keyring),
        kind::RESET => run(tx, proposal, current::<Reset>),
        // A fence is always rejected, with the kind `FENCED` of the state machine.
        kind::FENCE => Ok(Outcome::Refused(refusal(u32::MAX))),
        kind::MIGRATE_TABLES => run(tx, proposal, current::<MigrateTables>),
        100 => run(tx, proposal, iam::create_credential),
        101 => run(tx, proposal, iam::set_credential_status),
        102 => run(tx, proposal, iam::delete_credential),
        103 => run(tx, proposal, iam::set_quota),
        104 => run(tx, proposal, iam::set_quota_profile),
        200 => run(tx, proposal, kms::create_key),
        201 => run(tx, proposal, kms::create_managed_key),
        202 => run(tx, proposal, kms::enable_key),
        203 => run(tx, proposal, kms::disable_key),
        204 => run(tx, proposal, kms::create_alias),
        205 => run(tx, proposal, kms::update_alias),
        206 => run(tx, proposal, kms::delete_alias),
        207 => run(tx, proposal, kms::schedule_key_deletion),
        208 => run(tx, proposal, kms::cancel_key_deletion),
        kms::DELETE_KEY => run(tx, proposal, kms::delete_key),
        210 => run(tx, proposal, kms::update_description),
        211 => run(tx, proposal, kms::tag),
        212 => run(tx, proposal, kms::untag),
        213 => run(tx, proposal, kms::enable_rotation),
        214 => run(tx, proposal, kms::disable_rotation),
        215 => run(tx, proposal, kms::rotate_on_demand),
        kms::ROTATE_KEY => run(tx, proposal, kms::rotate_on_schedule),
        300 => run(tx, proposal, ssm::put_parameter),
        301 => run(tx, proposal, ssm::delete_parameters),
        302 => run(tx, proposal, ssm::label),
        303 => run(tx, proposal, ssm::unlabel),
        304 => run(tx, proposal, ssm::tag),
        305 => run(tx, proposal, ssm::untag),
        400 => run(tx, proposal, secrets::create),
        401 => run(tx, proposal, secrets::put_value),
        402 => run(tx, proposal, secrets::update),
        403 => run(tx, proposal, secrets::delete),
        404 => run(tx, proposal, secrets::restore),
        secrets::REMOVE_SECRET => run(tx, proposal, secrets::remove_when_due),
        406 => run(tx, proposal, secrets::update_stage),
        407 => run(tx, proposal, secrets::tag),
        408 => run(tx, proposal, secrets::untag),
        900 => run(tx, proposal, cluster::admit_node),
        901 => run(tx, proposal, cluster::remove_node),
        902 => run(tx, proposal, cluster::restore),
        unknown => Err(Malformed::UnknownKind(unknown)),
    }
}

/// Decodes the command and applies `effect`. A rejection discards its writes.
fn run<C: Message + Default, R: Message>(
    tx: &mut Transaction<'_>,
    proposal: &Proposal,
    effect: fn(&mut Transaction<'_>, C) -> Result<R, Refusal>,
) -> Result<Outcome, Malformed> {
    let command = C::decode(proposal.body.as_slice()).map_err(|_| Malformed::Body(proposal.kind))?;
    Ok(match effect(tx, command) {
        Ok(reply) => Outcome::Reply(reply.encode_to_vec()),
        Err(refusal) => {
            tx.writes = Writes::new();
            Outcome::Refused(refusal)
        }
    })
}

/// The effect of a command that today's code applies in the same way.
fn current<C: Command>(tx: &mut Transaction<'_>, command: C) -> Result<C::Reply, Refusal> {
    let Applied { writes, reply } = command.apply(Timestamp::from_millis(tx.at), tx.view)?;
    tx.writes.extend(writes);
    Ok(reply)
}
