//! Who began a chain of credentials. Audit records and revocations use it, and no policy sees it.

use crate::{Caller, CallerKind};

const PERSON_PREFIX: &str = "person:";

/// The origin of a session, as tokens and records store it.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct Origin {
    /// See [`Caller::origin`].
    #[prost(string, tag = "1")]
    pub id: String,
    /// The account that can revoke the chain by its origin. Empty if its source identity serves to end it.
    #[prost(string, tag = "2")]
    pub account: String,
    /// The number of that account's last revocation before the chain began.
    #[prost(uint64, tag = "3")]
    pub seen: u64,
}

impl Origin {
    /// The origin of somebody whom a provider or a certificate names.
    pub fn person(name: &str) -> Self {
        Self { id: format!("{PERSON_PREFIX}{name}"), ..Self::default() }
    }

    /// The origin for an identity that acts on behalf of `caller`. It is recorded, and revokes nothing.
    pub fn of(caller: &Caller) -> Option<Self> {
        Some(Self { id: caller.origin()?.to_owned(), ..Self::default() })
    }

    /// The name by which RevokeSessions knows it: a unique id, a source identity or a subject.
    pub fn name(&self) -> &str {
        self.id.strip_prefix(PERSON_PREFIX).unwrap_or(&self.id)
    }
}

impl Caller {
    /// The stable id of whoever began this caller's chain of credentials:
    ///
    /// - the unique id of an IAM user, or the account id for a root user;
    /// - `person:` and the source identity of a sign-in, a certificate or a web identity, or else the web identity's `sub`.
    ///
    /// `None` for a service, and for a chain with a token of release 0.3.0 or older.
    pub fn origin(&self) -> Option<&str> {
        match self.kind {
            CallerKind::Root | CallerKind::DevRoot | CallerKind::User => Some(&self.user_id),
            CallerKind::Role { .. } | CallerKind::FederatedUser { .. } => Some(&self.inherited_origin.as_ref()?.id),
            CallerKind::WebIdentity | CallerKind::Service | CallerKind::Anonymous => None,
        }
    }
}
