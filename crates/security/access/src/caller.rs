//! Authenticated callers.
//!
//! A caller is authenticated before the read barrier, and connections, streams and stacks keep it. So it has only identifiers and the
//! facts that its credential fixes. What can change belongs to [`Rights`], which each authorization reads from its own view.
//!
//! `docs/decisions/0162-authentication-yields-identifiers.md` has the reasons.

use crate::{CertificateProof, Origin, ProviderClaims, Rights};
use state_machine::{AccountId, Partition, Timestamp};
use std::sync::Arc;

/// An authenticated caller.
#[derive(Debug, Clone, PartialEq)]
pub struct Caller {
    /// The account that the caller acts in.
    pub account: AccountId,
    /// The kind of caller.
    pub kind: CallerKind,
    /// The caller's ARN, such as `arn:aws:iam::000000000000:root`.
    pub arn: String,
    /// AWS's unique id of the principal, as GetCallerIdentity returns it: for a root, the account id.
    pub user_id: String,
    /// The access key id that signed the request.
    pub access_key_id: String,
    /// The session, for temporary credentials.
    pub session: Option<Session>,
    /// Rights that deferred work brings along, in place of those in this cluster's tables. `None` for every signed request.
    pub carried: Option<Arc<Rights>>,
    /// Who is behind a session or a stack's role. Read its id by [`Self::origin`], which covers all kinds of callers.
    pub inherited_origin: Option<Origin>,
}

/// Kinds of callers.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CallerKind {
    /// An account's root with its own credential.
    Root,
    /// A caller that a development cluster does not know. It acts as the root of an account, without a stored credential.
    DevRoot,
    /// An IAM user.
    User,
    /// A session of a role.
    Role {
        /// The role's ARN.
        role: String,
    },
    /// A session of GetFederationToken.
    FederatedUser {
        /// ARN of the user or root that created the session.
        user: String,
    },
    /// A user of an identity provider, who has no role yet. The caller's ARN is the provider's.
    WebIdentity,
    /// A service that calls for an account, such as `cloudwatch` to publish an alarm. Policies see the service principal, so the
    /// resource's policy must allow it. See also [`Caller::delegate`].
    Service,
    /// The sender of a request that needs no signature. Has no rights.
    Anonymous,
}

/// The session of temporary credentials.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Session {
    /// The access key that asked for the session.
    pub issued_by: String,
    /// When the credentials were issued: `aws:TokenIssueTime`.
    pub issued_at: Timestamp,
    /// When the credentials expire.
    pub expires_at: Timestamp,
    /// The session policies, which limit its rights. `None` if there are none.
    pub policies: Option<Vec<SessionPolicy>>,
    /// The session's own tags. They replace the role's tags of the same keys.
    pub tags: Vec<(String, String)>,
    /// Keys of the tags that are passed on to the sessions of further roles.
    pub transitive_tag_keys: Vec<String>,
    /// `aws:SourceIdentity`
    pub source_identity: Option<String>,
    /// `aws:FederatedProvider`: the identity provider that vouched for the caller.
    pub provider: Option<String>,
    /// The claims of the provider at the start of its chain of roles. Read them by [`Self::known_claims`].
    pub claims: Option<ProviderClaims>,
    /// When the user gave the code of an MFA device. `None` without one.
    pub mfa_at: Option<Timestamp>,
    /// For a caller with a client certificate in place of temporary credentials.
    pub certificate: Option<CertificateProof>,
    /// For temporary credentials of a role, which can be revoked.
    pub revocable: Option<Revocable>,
}

/// A session policy as a credential names it. Only [`Rights::session_policies`] can be evaluated.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionPolicy {
    /// The ARN of a managed policy, whose document can change during the session.
    Managed(String),
    /// A document that was given when the session began.
    Inline(String),
}

/// The place of a session among the revocations of its account.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Revocable {
    /// The number of the last revocation before it began. Only later ones end it.
    pub seen: u64,
    /// The sign-in at the start of its chain of roles.
    pub sign_in: Option<SignIn>,
    /// The earlier sessions of its chain, one for each role. It ends with any of them.
    pub ancestors: Vec<Ancestor>,
}

/// A session from which another one was assumed, as tokens and records store it.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct Ancestor {
    /// The account of its role.
    #[prost(string, tag = "1")]
    pub account: String,
    /// The unique id of its role.
    #[prost(string, tag = "2")]
    pub role_id: String,
    /// Its [`Revocable::seen`].
    #[prost(uint64, tag = "3")]
    pub seen: u64,
    /// The name of its role.
    #[prost(string, tag = "4")]
    pub role_name: String,
}

/// One sign-in of the person in a source identity.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignIn {
    /// The account with the provider.
    pub account: AccountId,
    /// A random id of this sign-in.
    pub id: u64,
    /// The number of the account's last revocation before it.
    pub seen: u64,
    /// `None` in a session that release 0.2.0 has issued.
    pub terms: Option<SignInTerms>,
}

/// What else ends a sign-in, as tokens and records store it.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct SignInTerms {
    /// Milliseconds since the Unix epoch.
    #[prost(uint64, tag = "1")]
    pub expires_at: u64,
    /// The id of the connection to its provider.
    #[prost(uint64, tag = "2")]
    pub provider_id: u64,
    /// The person's other names, in lower case. They only serve to revoke it, so they need not be verified.
    #[prost(string, repeated, tag = "3")]
    pub aliases: Vec<String>,
}

impl Caller {
    /// False for temporary credentials of users and the root without MFA, and for federated users. So stolen temporary credentials
    /// cannot create permanent ones.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_credentials_sts-comparison.html>
    pub fn may_call_iam(&self) -> bool {
        match self.kind {
            CallerKind::Role { .. } => true,
            CallerKind::FederatedUser { .. } => false,
            _ => self.session.as_ref().is_none_or(|session| session.mfa_at.is_some()),
        }
    }

    /// The root of `account`, signing with `access_key_id`.
    pub fn root(kind: CallerKind, account: AccountId, partition: &Partition, access_key_id: &str) -> Arc<Self> {
        Arc::new(Self {
            arn: account.root_arn(partition).to_string(),
            user_id: account.to_string(),
            access_key_id: access_key_id.to_owned(),
            kind,
            account,
            session: None,
            carried: None,
            inherited_origin: None,
        })
    }
}

impl Caller {
    /// A service, such as `acm.amazonaws.com`, that calls on behalf of `account`.
    pub fn service(principal: &str, account: AccountId, partition: &Partition) -> Arc<Self> {
        let root = Arc::unwrap_or_clone(Self::root(CallerKind::Service, account, partition, ""));
        Arc::new(Self { arn: principal.to_owned(), user_id: principal.to_owned(), ..root })
    }

    /// A service to which `account` has delegated its rights, as AWS does with a grant or a service-linked role. A Deny of the
    /// account or of the service applies. Only for work that was authorized when a caller set it up.
    pub fn delegate(principal: &str, account: AccountId, partition: &Partition) -> Arc<Self> {
        let root = Arc::unwrap_or_clone(Self::root(CallerKind::Service, account, partition, ""));
        Arc::new(Self { user_id: principal.to_owned(), carried: Some(Rights::of_root()), ..root })
    }

    /// The sender of a request that needs no signature.
    pub fn anonymous() -> Self {
        Self {
            account: "000000000000".parse().expect("12 digits are an account"),
            kind: CallerKind::Anonymous,
            arn: "anonymous".to_owned(),
            user_id: String::new(),
            access_key_id: String::new(),
            session: None,
            carried: None,
            inherited_origin: None,
        }
    }

    /// True for an operator's restore or merge. Only they call as this service.
    pub fn is_restore(&self) -> bool {
        self.kind == CallerKind::Service && self.user_id == "backup.amazonaws.com"
    }

    /// The proof of its client certificate, if it has one.
    pub fn certificate(&self) -> Option<&CertificateProof> {
        self.session.as_ref()?.certificate.as_ref()
    }

    /// The policies that limit its session. `None` if it is not limited.
    pub fn session_policies(&self) -> Option<&[SessionPolicy]> {
        self.session.as_ref()?.policies.as_deref()
    }

    /// The accounts that can revoke its credential: its own, those of its sign-in and its chain, and the issuers of its certificate.
    pub(crate) fn revoking_accounts(&self) -> impl Iterator<Item = AccountId> {
        let issuers = self.certificate().into_iter().flat_map(|proof| &proof.issuers);
        let earlier = self.earlier_accounts().filter_map(|account| account.parse().ok());
        std::iter::once(&self.account).chain(issuers).cloned().chain(earlier)
    }

    /// The accounts through which its chain of credentials has come: those of its sign-in, its origin and its earlier roles.
    pub(crate) fn earlier_accounts(&self) -> impl Iterator<Item = &str> {
        let revocable = self.session.as_ref().and_then(|session| session.revocable.as_ref());
        let sign_in = revocable.and_then(|revocable| Some(revocable.sign_in.as_ref()?.account.as_str()));
        let origin = self.inherited_origin.as_ref().map(|origin| origin.account.as_str());
        let ancestors = revocable.into_iter().flat_map(|revocable| &revocable.ancestors);
        let accounts = sign_in.into_iter().chain(origin).chain(ancestors.map(|ancestor| ancestor.account.as_str()));
        accounts.filter(|account| !account.is_empty())
    }

    /// The name of the user. `None` if the caller is not a user.
    pub fn user_name(&self) -> Option<&str> {
        if self.kind == CallerKind::User { self.arn.rsplit('/').next() } else { None }
    }
}

impl Session {
    /// The value of a condition key about the session.
    pub(crate) fn condition(&self, key: &str) -> Option<String> {
        match key {
            "aws:TokenIssueTime" => Some(self.issued_at.as_secs().to_string()),
            "aws:SourceIdentity" => self.source_identity.clone(),
            "aws:FederatedProvider" => self.provider.clone(),
            _ => None,
        }
    }
}
