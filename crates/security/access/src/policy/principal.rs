//! Principals, and the elements Principal and NotPrincipal.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_principal.html>,
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_elements_notprincipal.html>

use super::element::texts;
use super::json::Json;
use super::malformed::Malformed;
use super::request::Context;
use super::statement::Effect;

/// The principal of a request.
#[derive(Debug, Clone, Copy)]
pub struct Principal<'a> {
    /// Its account, or the account that a service calls for. Empty for an identity provider, and for a service that assumes a role.
    pub account: &'a str,
    /// The kind.
    pub kind: PrincipalKind<'a>,
    /// Its ARN as in GetCallerIdentity. For a service or an identity provider, its name, such as `acm.amazonaws.com`.
    pub arn: &'a str,
    /// AWS's unique id, as in GetCallerIdentity: the account of a root, `AIDA...` of a user, `AROA...:<session>` of a role
    /// session, `<account>:<name>` of a federated user.
    pub user_id: &'a str,
    /// Tags of the user, or of the role and its session.
    pub tags: &'a [(String, String)],
}

/// Kinds of principals.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PrincipalKind<'a> {
    /// An account's root.
    Root,
    /// An IAM user, also with temporary credentials of GetSessionToken.
    User,
    /// A session of a role.
    RoleSession {
        /// The role's ARN.
        role: &'a str,
    },
    /// A session of GetFederationToken.
    FederatedUser {
        /// ARN of the user or root that created the session.
        user: &'a str,
        /// AWS's unique id of the user. Empty for a root.
        user_id: &'a str,
    },
    /// An AWS service on its own behalf.
    Service,
    /// An AWS service with the rights of an account's root. A Deny of the service applies, too.
    Delegate {
        /// The service's name, such as `acm.amazonaws.com`.
        service: &'a str,
    },
    /// A user of an identity provider, before assuming a role.
    IdentityProvider,
}

impl Principal<'_> {
    /// True if it is an account's root, or a session of one.
    pub(super) fn has_rights_of_root(&self) -> bool {
        match self.kind {
            PrincipalKind::Root | PrincipalKind::Delegate { .. } => true,
            PrincipalKind::FederatedUser { user, .. } => is_root(user, self.account),
            _ => false,
        }
    }

    /// True if it belongs to an account.
    pub(crate) fn has_account(&self) -> bool {
        !matches!(self.kind, PrincipalKind::Service | PrincipalKind::IdentityProvider)
    }

    /// True if an Allow of `*` applies. The default policies of topics and of AWS managed keys admit services in this way.
    fn is_among_everyone(&self) -> bool {
        self.has_account() || (self.kind == PrincipalKind::Service && !self.account.is_empty())
    }

    /// The service that uses the rights of an account.
    fn delegate(&self) -> Option<Identity<'_>> {
        if let PrincipalKind::Delegate { service } = self.kind { Some(Identity::Service(service)) } else { None }
    }

    /// The value of a condition key about the principal.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_variables.html#principaltable>
    pub(super) fn key(&self, key: &str) -> Option<String> {
        use PrincipalKind as Kind;
        if let Some(tag) = key.strip_prefix("aws:PrincipalTag/") {
            return self.tags.iter().find(|(name, _)| name.eq_ignore_ascii_case(tag)).map(|(_, value)| value.clone());
        }
        let value = match (key, self.kind) {
            ("aws:PrincipalIsAWSService", Kind::Service) => "true",
            ("aws:PrincipalIsAWSService", _) => "false",
            ("aws:PrincipalServiceName" | "aws:PrincipalServiceNamesList", Kind::Service) => self.arn,
            (_, Kind::Service | Kind::IdentityProvider) => return None,
            ("aws:PrincipalAccount", _) => self.account,
            // AWS compares the role, not its session.
            ("aws:PrincipalArn", Kind::RoleSession { role }) => role,
            ("aws:PrincipalArn", _) => self.arn,
            ("aws:PrincipalType", Kind::Root | Kind::Delegate { .. }) => "Account",
            ("aws:PrincipalType", Kind::User) => "User",
            ("aws:PrincipalType", Kind::RoleSession { .. }) => "AssumedRole",
            ("aws:PrincipalType", Kind::FederatedUser { .. }) => "FederatedUser",
            ("aws:userid", _) => self.user_id,
            ("aws:username", Kind::User) => self.arn.rsplit('/').next()?,
            _ => return None,
        };
        Some(value.to_owned())
    }

    /// The identities that the principal acts as, outermost first: the account, the user or role, the session.
    fn identities(&self) -> impl Iterator<Item = Identity<'_>> {
        use PrincipalKind as Kind;
        let account = self.has_account().then_some(Identity::Account(self.account));
        let entity = match self.kind {
            Kind::RoleSession { role } => Some(Identity::Entity { arn: role, id: self.user_id.split(':').next() }),
            Kind::FederatedUser { user, user_id } if !is_root(user, self.account) => {
                Some(Identity::Entity { arn: user, id: Some(user_id) })
            }
            _ => None,
        };
        let itself = match self.kind {
            Kind::Root | Kind::Delegate { .. } => None,
            Kind::User | Kind::RoleSession { .. } | Kind::FederatedUser { .. } => {
                Some(Identity::Itself { arn: self.arn, id: Some(self.user_id) })
            }
            Kind::Service => Some(Identity::Service(self.arn)),
            Kind::IdentityProvider => Some(Identity::Provider(self.arn)),
        };
        [account, entity, itself].into_iter().flatten()
    }
}

/// One of the identities of a principal.
#[derive(Clone, Copy)]
enum Identity<'a> {
    Account(&'a str),
    /// The user or role behind a session.
    Entity {
        arn: &'a str,
        id: Option<&'a str>,
    },
    /// The user or the session.
    Itself {
        arn: &'a str,
        id: Option<&'a str>,
    },
    Service(&'a str),
    Provider(&'a str),
}

/// How directly a resource-based policy names the principal that it allows. Decides which other policies limit the
/// permission.
///
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_evaluation-logic.html#policy-eval-denyallow>
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum NamedAs {
    /// By its account. Then an identity-based policy must allow the request too.
    Account,
    /// By the user or role of the session. The permissions boundary and session policies limit it.
    Entity,
    /// By itself. Within its own account, no other policy limits it.
    Itself,
}

/// One name of a principal in a policy.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Name {
    Everyone,
    Account(String),
    /// A user, role, role session or federated user.
    Arn(String),
    /// A unique id, which AWS shows for a deleted user or role.
    Id(String),
    Service(String),
    Provider(String),
    /// A canonical user id of S3. No principal here has one.
    Canonical,
}

/// Principal or NotPrincipal.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct PrincipalElement {
    negated: bool,
    names: Vec<Name>,
}

impl PrincipalElement {
    pub(super) fn parse(negated: bool, json: Json) -> Result<Self, Malformed> {
        let mut names = Vec::new();
        match json {
            Json::Text(text) if text == "*" => names.push(Name::Everyone),
            Json::Text(text) => return Err(Malformed::Principal("AWS".to_owned(), text)),
            Json::Object(members) => {
                for (kind, json) in members {
                    let invalid = |text: &str| Malformed::Principal(kind.clone(), text.to_owned());
                    let texts = texts(json).filter(|texts| !texts.is_empty());
                    for text in texts.ok_or_else(|| invalid(""))? {
                        names.push(name(&kind, &text).ok_or_else(|| invalid(&text))?);
                    }
                }
            }
            _ => return Err(Malformed::Syntax("Principal is neither \"*\" nor an object".to_owned())),
        }
        if names.is_empty() {
            return Err(Malformed::NoPrincipal);
        }
        Ok(Self { negated, names })
    }

    /// Every name, and `*` if it also matches principals that it does not name.
    pub(super) fn names(&self) -> impl Iterator<Item = &str> {
        let named = self.names.iter().filter_map(|name| match name {
            Name::Account(name) | Name::Arn(name) | Name::Id(name) | Name::Service(name) | Name::Provider(name) => {
                Some(name.as_str())
            }
            Name::Everyone | Name::Canonical => None,
        });
        named.chain(self.names_everybody().then_some("*"))
    }

    /// ARNs and unique ids of users, roles and sessions.
    pub(super) fn users_and_roles(&self) -> impl Iterator<Item = &str> {
        self.names.iter().filter_map(|name| match name {
            Name::Arn(name) | Name::Id(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// The identity providers in Principal. Those in NotPrincipal do not count.
    pub(super) fn providers(&self) -> impl Iterator<Item = &str> {
        self.names.iter().filter_map(|name| match name {
            Name::Provider(name) if !self.negated => Some(name.as_str()),
            _ => None,
        })
    }

    /// The services, also those in NotPrincipal.
    pub(super) fn services(&self) -> impl Iterator<Item = &str> {
        self.names.iter().filter_map(|name| match name {
            Name::Service(name) => Some(name.as_str()),
            _ => None,
        })
    }

    /// True if it matches everybody, or everybody except a few.
    pub(super) fn names_everybody(&self) -> bool {
        self.negated || self.names.contains(&Name::Everyone)
    }

    /// How the element names a principal. `None` if the statement does not apply to it.
    pub(super) fn named_as(&self, context: &Context<'_>, effect: Effect) -> Option<NamedAs> {
        let principal = context.request.principal;
        let named = |identity| self.names.iter().any(|name| *name == Name::Everyone || name.matches(identity));

        let applies = match (self.negated, effect) {
            (false, Effect::Allow) => return self.allowed(principal),
            (false, Effect::Deny) => principal.identities().chain(principal.delegate()).any(named),
            // An account in the list excludes all its principals. A service needs an explicit Allow.
            (true, Effect::Allow) => principal.has_account() && !principal.identities().any(named),
            // A principal is exempt only if its account, its role and its session are all named, and never if it has a permissions
            // boundary: <https://docs.aws.amazon.com/IAM/latest/UserGuide/access_policies_boundaries.html>
            (true, Effect::Deny) => context.has_boundary || !principal.identities().all(named),
        };
        applies.then_some(NamedAs::Itself)
    }

    /// The most direct way in which the Principal of an Allow names the principal.
    fn allowed(&self, principal: &Principal<'_>) -> Option<NamedAs> {
        self.names.iter().filter_map(|name| name.named_as(principal)).max()
    }
}

/// How a grant names a principal.
pub(super) fn grantee_names(grantee: &str, principal: &Principal<'_>) -> Option<NamedAs> {
    let is_service = grantee.contains('.') && !grantee.contains(':');
    let name = if is_service { Name::Service(grantee.to_owned()) } else { name("AWS", grantee)? };

    // A grant to a service also holds while the service uses the rights of an account.
    if principal.delegate().is_some_and(|service| name.matches(service)) {
        return Some(NamedAs::Itself);
    }
    PrincipalElement { negated: false, names: vec![name] }.allowed(principal)
}

impl Name {
    /// How directly this name in an Allow names the principal. `None` if it matches none of the principal's identities.
    fn named_as(&self, principal: &Principal<'_>) -> Option<NamedAs> {
        if *self == Name::Everyone {
            return principal.is_among_everyone().then_some(NamedAs::Itself);
        }
        let matching = principal.identities().filter(|identity| self.matches(*identity));
        matching.map(|identity| identity.named_as(principal)).max()
    }

    fn matches(&self, identity: Identity<'_>) -> bool {
        match (self, identity) {
            (Name::Account(name), Identity::Account(account)) => name == account,
            (Name::Arn(name), Identity::Entity { arn, .. } | Identity::Itself { arn, .. }) => name == arn,
            (Name::Id(name), Identity::Entity { id, .. } | Identity::Itself { id, .. }) => Some(name.as_str()) == id,
            (Name::Service(name), Identity::Service(service)) => name == service,
            (Name::Provider(name), Identity::Provider(provider)) => name == provider,
            _ => false,
        }
    }
}

impl Identity<'_> {
    fn named_as(self, principal: &Principal<'_>) -> NamedAs {
        let is_root = matches!(principal.kind, PrincipalKind::Root | PrincipalKind::Delegate { .. });
        match self {
            Identity::Account(_) if is_root => NamedAs::Itself,
            Identity::Account(_) => NamedAs::Account,
            Identity::Entity { .. } => NamedAs::Entity,
            Identity::Itself { .. } | Identity::Service(_) | Identity::Provider(_) => NamedAs::Itself,
        }
    }
}

/// Parses one name. Returns `None` if no principal can have it. Names cannot contain wildcards.
fn name(kind: &str, text: &str) -> Option<Name> {
    if text.is_empty() || (text.contains(['*', '?']) && text != "*") {
        return None;
    }
    match kind {
        "AWS" if text == "*" => Some(Name::Everyone),
        "AWS" if is_account(text) => Some(Name::Account(text.to_owned())),
        "AWS" if text.starts_with("arn:") => arn(text),
        "AWS" => is_unique_id(text).then(|| Name::Id(text.to_owned())),
        _ if text == "*" => None,
        "Service" => Some(Name::Service(text.to_owned())),
        "Federated" => Some(Name::Provider(text.to_owned())),
        "CanonicalUser" => Some(Name::Canonical),
        _ => None,
    }
}

fn arn(text: &str) -> Option<Name> {
    let parts: Vec<_> = text.splitn(6, ':').collect();
    let &[_, partition, service, "", account, resource] = &parts[..] else { return None };
    if partition.is_empty() || !is_account(account) {
        return None;
    }

    let (kind, path_and_name) = resource.split_once('/').unwrap_or((resource, ""));
    match (service, kind) {
        ("iam", "root") if path_and_name.is_empty() => Some(Name::Account(account.to_owned())),
        ("iam", "user" | "role") | ("sts", "assumed-role" | "federated-user") if !path_and_name.is_empty() => {
            Some(Name::Arn(text.to_owned()))
        }
        _ => None,
    }
}

fn is_account(text: &str) -> bool {
    text.len() == 12 && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Such as `AIDACKCEVSQ6C2EXAMPLE`, and `AROADBQP57FF2AEXAMPLE:my-session` for one session of a role.
///
/// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_identifiers.html#identifiers-unique-ids>
fn is_unique_id(text: &str) -> bool {
    let id = text.split_once(':').map_or(text, |(id, _session)| id);
    (16..=128).contains(&id.len()) && id.bytes().all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
}

fn is_root(arn: &str, account: &str) -> bool {
    arn.strip_suffix(":root").is_some_and(|start| start.ends_with(account))
}
