//! Lookups for the crate `access`: the owner of an access key, a handle that signs with it, and the permissions that an account gives
//! to its callers.

mod principal;
mod service_session;
mod session;
#[cfg(test)]
mod tests;

use crate::known_key::{KeySigner, KnownKey};
use crate::last_use::Uses;
use crate::per_revision::PerRevision;
use crate::tables;
use crate::unique_id::is_generated;

use access::policy::Policy;
use access::{
    Caller, CallerKind, Conditions, Credentials, DenialReport, Directory, Found, IssueError, IssuedSession,
    ParsedPolicies, Rights, ServiceSession,
};
use crypto::Vault;
use state_machine::{AccountId, Arn, Partition, Region, Timestamp, View, cluster};
use std::sync::Arc;

/// The identities in the tables of a cluster.
pub struct Identities {
    pub(crate) vault: Arc<Vault>,
    pub(crate) partition: Partition,
    known_keys: PerRevision<KnownKey>,
    /// By ARN.
    known_principals: PerRevision<Rights>,
    /// The managed policies of sessions, by ARN.
    known_policies: PerRevision<Arc<Policy>>,
    /// By account.
    pub(crate) last_revocations: PerRevision<u64>,
    parsed_policies: ParsedPolicies,
    pub(crate) uses: Uses,
}

/// The scope of encoded denial messages.
pub(crate) const DENIAL_SCOPE: [&str; 1] = ["DecodeAuthorizationMessage"];

impl Identities {
    /// The identities of a cluster. `vault` seals their secrets.
    pub fn new(vault: Arc<Vault>, region: &Region) -> Self {
        Self {
            vault,
            partition: Partition::of(region),
            known_keys: PerRevision::new(|_| 0),
            known_principals: PerRevision::new(Rights::memory_bytes),
            known_policies: PerRevision::new(|policy| policy.memory_bytes()),
            last_revocations: PerRevision::new(|_| 0),
            parsed_policies: ParsedPolicies::default(),
            uses: Uses::default(),
        }
    }

    fn known_key(&self, view: &dyn View, access_key_id: &str) -> Option<Arc<KnownKey>> {
        self.known_keys.find(view, access_key_id, || KnownKey::read(view, &self.partition, access_key_id))
    }

    /// A development cluster accepts unknown access keys as a root user. The account is the access key id if that is an
    /// account id, otherwise the default account.
    pub(crate) fn find_unknown(&self, view: &dyn View, access_key_id: &str) -> Found {
        let Some(cluster) = cluster::record(view).filter(|cluster| cluster.dev) else {
            return Found::Unknown;
        };
        // An unknown id that IAM has generated belongs to a deleted key, which must not become a root user's.
        if is_generated(access_key_id) {
            return Found::Unknown;
        }

        let named: Result<AccountId, _> = access_key_id.parse();
        match named.or_else(|_| cluster.default_account.parse()) {
            Ok(account) => {
                let kind = CallerKind::DevRoot;
                Found::DevRoot { caller: Caller::root(kind, account, &self.partition, access_key_id) }
            }
            Err(_) => Found::Unknown,
        }
    }

    /// The rights of the caller's user or role, without session policies. `None` if its credential is no longer valid.
    fn principal_rights(&self, view: &dyn View, caller: &Caller) -> Option<Arc<Rights>> {
        if caller.inherited_origin.as_ref().is_some_and(|origin| self.is_origin_revoked(view, origin)) {
            return None;
        }

        // Except for those of roles, sessions end with the access key that requested them.
        let long_term_key_id = caller.session.as_ref().map_or(&caller.access_key_id, |session| &session.issued_by);

        match &caller.kind {
            CallerKind::Anonymous => None,
            // Only the resource's policy decides.
            CallerKind::WebIdentity | CallerKind::Service => Some(Arc::default()),
            CallerKind::Root => {
                let key = self.known_key(view, long_term_key_id)?;
                (key.is_active() && key.caller.arn == caller.arn).then(Rights::of_root)
            }
            // The caller was accepted with an unknown access key, without a check of its signature. If that key exists
            // by now, the caller has not proven to own it.
            CallerKind::DevRoot => {
                (self.known_key(view, long_term_key_id).is_none() && cluster::is_dev(view)).then(Rights::of_root)
            }
            CallerKind::User => {
                if !self.may_sign_for(view, long_term_key_id, &caller.arn) {
                    return None;
                }
                self.principal(view, &caller.account, &caller.arn, &caller.user_id)
            }
            CallerKind::Role { role } => {
                let role_id = caller.user_id.split(':').next().unwrap_or_default();
                let rights = self.principal(view, &caller.account, role, role_id)?;
                if self.is_revoked(view, caller, role_id) {
                    return None;
                }
                Some(rights)
            }
            CallerKind::FederatedUser { user } => {
                if !self.may_sign_for(view, long_term_key_id, user) {
                    return None;
                }
                match self.known_key(view, long_term_key_id).filter(|key| key.caller.kind == CallerKind::User) {
                    Some(key) => self.principal(view, &caller.account, user, &key.caller.user_id),
                    // `may_sign_for` has accepted the key, and it is no user's. So it is a root user's.
                    None => Some(Rights::of_root()),
                }
            }
        }
    }

    /// True if the access key may sign for the root user or user with this ARN. In a development cluster, unknown
    /// access keys belong to root users.
    fn may_sign_for(&self, view: &dyn View, access_key_id: &str, arn: &str) -> bool {
        match self.known_key(view, access_key_id) {
            Some(key) => key.is_active() && key.caller.arn == arn,
            None => arn.ends_with(":root") && !is_generated(access_key_id) && cluster::is_dev(view),
        }
    }
}

impl Credentials for Identities {
    fn find(&self, view: &dyn View, access_key_id: &str, session_token: Option<&str>) -> Found {
        let Some(key) = self.known_key(view, access_key_id) else {
            let session = session_token.and_then(|token| self.find_session(access_key_id, token));
            return session.unwrap_or_else(|| self.find_unknown(view, access_key_id));
        };

        // Long-term access keys have no session token.
        if session_token.is_some() {
            return Found::Unknown;
        }
        if !key.is_active() {
            return Found::Inactive;
        }

        let caller = key.caller.clone();
        Found::Key { caller, signer: Box::new(KeySigner { vault: self.vault.clone(), key }) }
    }

    fn note_use(&self, caller: &Caller, region: &str, service: &str, at: Timestamp) {
        self.uses.note(caller, region, service, at);
    }
}

impl Directory for Identities {
    fn rights(&self, view: &dyn View, caller: &Caller) -> Option<Arc<Rights>> {
        // Deferred work brings its own rights, which replace those in the tables.
        if caller.carried.is_some() {
            return caller.carried.clone();
        }
        let rights = self.principal_rights(view, caller)?;
        let Some(policies) = caller.session_policies() else { return Some(rights) };

        let session_policies = self.resolve_session_policies(view, policies)?;
        Some(Arc::new(Rights { session_policies, ..Rights::clone(&rights) }))
    }

    fn principal_id(&self, view: &dyn View, arn: &Arn) -> Option<String> {
        let account = arn.account().parse().ok()?;
        let (kind, path_and_name) = arn.resource().split_once('/')?;
        let name = path_and_name.rsplit('/').next()?;

        let (id, stored_resource) = match (arn.service(), kind) {
            ("iam", "user") => {
                let user = tables::user(view, &account, name)?;
                (user.id, format!("user{}{}", user.path, user.name))
            }
            ("iam", "role") => {
                let role = tables::role(view, &account, name)?;
                (role.id, format!("role{}{}", role.path, role.name))
            }
            // The ARN of a session contains no path.
            ("sts", "assumed-role") => {
                let (role, session) = path_and_name.split_once('/')?;
                let role = tables::role(view, &account, role)?;
                (format!("{}:{session}", role.id), format!("assumed-role/{}/{session}", role.name))
            }
            _ => return None,
        };

        // The look-up ignores the path and the case of the name, but only the exact ARN names the principal.
        let is_exact =
            arn.partition() == self.partition.as_str() && arn.region().is_empty() && arn.resource() == stored_resource;
        is_exact.then_some(id)
    }

    fn trusts(&self, view: &dyn View, role: &Arn, service: &str, conditions: Conditions<'_>) -> bool {
        self.allows_service(view, role, service, &[], &["sts:AssumeRole"], conditions)
    }

    fn start_session(&self, view: &dyn View, wanted: &ServiceSession<'_>) -> Option<Caller> {
        self.service_session(view, wanted)
    }

    fn issue_session(&self, view: &dyn View, wanted: &ServiceSession<'_>) -> Result<IssuedSession, IssueError> {
        self.issue_service_session(view, wanted)
    }

    fn seal_report(&self, report: &DenialReport) -> Option<String> {
        // If sealing fails, the denial is sent without its encoded message.
        self.vault.seal_token(&DENIAL_SCOPE, &report.to_bytes()).ok()
    }
}
