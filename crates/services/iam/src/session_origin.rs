//! The origin in a session token, and the room for it.
//!
//! A request that fits into a token without its origin must succeed. The origin is never left out, or a caller could escape
//! revocations and the audit trail by a long session policy. So a full token omits the claims that follow from its other ones.

use crate::limits::ORIGIN_NAME_BYTES_FITTING;
use crate::revocation;
use crate::tables::{SessionClaims, SessionKind};
use access::{Caller, CallerKind, Origin};
use state_machine::{AccountId, Arn, View};

/// The origin of a session that `caller` starts in `view`.
pub(crate) fn of_session(view: &dyn View, caller: &Caller) -> Option<Origin> {
    match caller.kind {
        CallerKind::Role { .. } => caller.inherited_origin.clone(),
        _ => Some(revocable(view, &caller.account, Origin::of(caller)?)),
    }
}

/// Lets `account` end the chain that begins in `view`, in whichever account it continues.
pub(crate) fn revocable(view: &dyn View, account: &AccountId, origin: Origin) -> Origin {
    Origin { account: account.to_string(), seen: revocation::last(view, account), ..origin }
}

/// What stands for a long name in the origin of a full token. `None` for a name that always fits.
pub(crate) fn hashed_name(name: &str) -> Option<String> {
    (name.len() > ORIGIN_NAME_BYTES_FITTING)
        .then(|| format!("={}", hex::encode(&crypto::sha256(name.as_bytes())[..12])))
}

impl SessionClaims {
    /// Omits what [`Self::expand`] restores. That frees at least 59 bytes, and the origin of a user takes 47.
    pub(crate) fn compact(&mut self) {
        self.account.clear();
        self.arn.clear();
        if self.origin == Some(Origin::person(&self.source_identity)) {
            self.origin = Some(Origin::default());
        }
    }

    /// Replaces a long `sub` in the origin by its hashed name, which revocations and histories of that `sub` cover too.
    pub(crate) fn shorten_origin(&mut self) {
        if let Some(origin) = &mut self.origin
            && let Some(hashed) = hashed_name(origin.name())
        {
            origin.id = Origin::person(&hashed).id;
        }
    }

    /// The complete claims of a token, compact or not. `None` if they are malformed.
    pub(crate) fn expand(mut self) -> Option<Self> {
        if !self.arn.is_empty() {
            return Some(self);
        }

        let entity: Arn = self.entity.parse().ok()?;
        let (_, name) = self.user_id.split_once(':')?;
        let resource = match self.kind() {
            SessionKind::Role => format!("assumed-role/{}/{name}", entity.resource().rsplit('/').next()?),
            SessionKind::FederatedUser => format!("federated-user/{name}"),
            _ => return None,
        };
        self.arn = format!("arn:{}:sts::{}:{resource}", entity.partition(), entity.account());
        entity.account().clone_into(&mut self.account);
        if self.origin == Some(Origin::default()) {
            self.origin = Some(Origin::person(&self.source_identity));
        }
        Some(self)
    }
}
