//! Declares for every due command whose it is, and whether it waits while that account is not active.
//!
//! [`super::schedule`] does not build for a command that is missing here. Apply reads these lists, so a change for a released command
//! needs a feature level.

use super::Due;
use crate::account::AccountRecord;
use crate::{AccountId, DAY_MILLIS, Refusal, Timestamp, View, kind};
use AccountField::{First, Nested, Nowhere};
use prost::Message as _;

/// The kind of the rejection of a command that has to wait. No service uses it.
const WAITS: u32 = u32::MAX - 10;

/// Where a command names its account.
#[derive(Clone, Copy)]
enum AccountField {
    /// In its field 1.
    First,
    /// In field 1 of the message in its field 1.
    Nested,
    /// The command is the cluster's own.
    Nowhere,
}

/// Commands that act for an account, or delete its data.
const WAITING: &[(u32, AccountField)] = &[
    (kind::KMS + 9, First),              // DeleteKey
    (kind::KMS + 16, First),             // RotateKey
    (kind::KMS + 24, First),             // ExpireKeyMaterial
    (kind::SSM + 8, First),              // EnforcePolicies
    (kind::SSM + 9, First),              // FindImage
    (kind::SECRETSMANAGER + 5, First),   // RemoveSecret
    (kind::SECRETSMANAGER + 13, First),  // RunRotationStep
    (kind::SECRETSMANAGER + 14, First),  // BeginRotation
    (kind::SECRETSMANAGER + 20, Nested), // SendUnlink
    (kind::SECRETSMANAGER + 24, First),  // CopyToAccount
    (kind::RAM + 7, First),              // ForgetShare
    (kind::ACMPCA + 7, First),           // RemoveAuthority
    (kind::ACMPCA + 16, First),          // SendReplica
    (kind::ACM + 9, First),              // AdvanceCertificate
    (kind::ACM + 10, First),             // TellExpiry
    (kind::ACM + 16, First),             // MoveExpiryEvents
    (kind::ACM + 42, Nested),            // AttendAcmeRecord
    (kind::ACM + 43, First),             // PurgeAcmeEndpoint
    (kind::EVENTBRIDGE + 10, First),     // DeliverEvents
    (kind::EVENTBRIDGE + 12, First),     // EmitScheduledEvent
    (kind::SNS + 9, Nested),             // DeliverNotifications
    (kind::CLOUDWATCH + 6, First),       // ExecuteActions
    (kind::CLOUDFORMATION + 1, First),   // RunStack
    (kind::CLOUDFORMATION + 2, First),   // ForgetStack
];

/// Commands that replicate revocations, keep key material from being lost, or let tokens and invitations expire.
const CONTINUING: &[(u32, AccountField)] = &[
    (kind::KMS + 32, First),            // SynchronizeKey
    (kind::KMS + 34, First),            // ReportReplicaDeletion
    (kind::KMS + 38, First),            // OfferMaterial
    (kind::SECRETSMANAGER + 17, First), // SynchronizeSecret
    (kind::ACMPCA + 19, Nested),        // ReportReplica
    (kind::RAM + 5, First),             // ExpireInvitation
    (kind::ACMPCA + 13, First),         // ForgetToken
    (kind::SNS + 10, Nested),           // ExpireSubscription
    (kind::KMS + 37, Nowhere),          // CompareKeys
    (kind::FORGET_ORIGINALS, Nowhere),
];

/// The deletions of keys, secrets and private CAs, which the owner can cancel until they run.
const CANCELLABLE: [u32; 3] = [kind::KMS + 9, kind::SECRETSMANAGER + 5, kind::ACMPCA + 7];

/// Any message whose field 1 is a string or a message.
#[derive(Clone, PartialEq, prost::Message)]
struct FirstField {
    #[prost(bytes = "vec", tag = "1")]
    content: Vec<u8>,
}

/// The account of a due command, before or after its preparation. `None` if it is the cluster's own.
pub fn account(kind: u32, body: &[u8]) -> Option<AccountId> {
    let first_field = |message: &[u8]| FirstField::decode(message).ok().map(|field| field.content);
    let digits = match find(WAITING, kind).or(find(CONTINUING, kind))? {
        First => first_field(body)?,
        Nested => first_field(&first_field(body)?)?,
        Nowhere => return None,
    };
    std::str::from_utf8(&digits).ok()?.parse().ok()
}

/// True if commands of this kind wait while their account is not active.
pub const fn needs_active_account(kind: u32) -> bool {
    find(WAITING, kind).is_some()
}

impl Due {
    /// The time from which the command may run, given the record of its account. `None` until that is active.
    pub fn runs_from(&self, account: &AccountRecord) -> Option<Timestamp> {
        if !needs_active_account(self.kind) {
            return Some(self.at);
        }
        if !account.is_active() {
            return None;
        }

        let resumed_at = Timestamp::from_millis(account.state_since);
        let has_grace = self.is_cancellable() && account.state_since != 0 && self.at < grace_ends_at(account);
        Some(if has_grace { grace_ends_at(account) } else { self.at.max(resumed_at) })
    }

    /// True if the command has to wait for its account at `now`: until it is active, or until a deletion's grace period ends.
    pub fn must_wait(&self, account: &AccountRecord, now: Timestamp) -> bool {
        self.runs_from(account).is_none_or(|from| self.is_cancellable() && now.max(self.at) < from)
    }

    /// The record of its account. The cluster's own commands get that of an active one.
    pub fn account_record(&self, view: &(impl View + ?Sized)) -> AccountRecord {
        self.account().map(|id| crate::account::record(view, id.as_str())).unwrap_or_default()
    }

    pub(super) fn is_cancellable(&self) -> bool {
        CANCELLABLE.contains(&self.kind)
    }
}

/// A suspended owner cannot cancel a deletion, which an intruder may have scheduled. So it gets a day for that after it has resumed.
pub(super) fn grace_ends_at(account: &AccountRecord) -> Timestamp {
    Timestamp::from_millis(account.state_since).plus_millis(DAY_MILLIS)
}

/// Rejects a command that was proposed before its account was suspended. Its row stays in the queue.
pub(crate) fn rejection(view: &dyn View, kind: u32, body: &[u8]) -> Option<Refusal> {
    let is_inactive = |id: AccountId| !crate::account::is_active(view, id.as_str());
    let must_wait = needs_active_account(kind) && account(kind, body).is_some_and(is_inactive);
    must_wait.then(|| Refusal::new(WAITS, []))
}

pub(super) const fn is_declared(kind: u32) -> bool {
    find(WAITING, kind).is_some() || find(CONTINUING, kind).is_some()
}

const fn find(mut list: &[(u32, AccountField)], kind: u32) -> Option<AccountField> {
    while let [(listed, field), rest @ ..] = list {
        if *listed == kind {
            return Some(*field);
        }
        list = rest;
    }
    None
}
