//! Authorization: decides whether a caller may perform an action on a resource.
//!
//! An operation builds a [`Question`] with AWS's action, resource and condition keys. [`Policies`] decide it.
//!
//! Revoked rights cannot be used, although a view can be stale. [`Authority::check`] is final only on a view that was taken after a
//! read barrier. A write carries a [`Permit`] with the access versions of its view, and apply rejects it if one of them has changed.

use crate::policy::{
    Availability, Calls, Decision, Denial, Layer, Policy, PolicyKind, Position, availability, withheld,
};
use crate::{
    Caller, CallerKind, Conditions, DenialReport, Denied, ResourceArn, Session, one, resource_types, suspension,
};
use state_machine::{AccessVersion, Arn, Timestamp, View, access_version};
use std::sync::{Arc, LazyLock};

/// The rights of callers. The crate `iam` implements it.
pub trait Directory: Send + Sync + 'static {
    /// The caller's rights from its own account, as of `view`. `None` if the credential that signed the request is not valid any
    /// more.
    fn rights(&self, view: &dyn View, caller: &Caller) -> Option<Arc<Rights>>;

    /// AWS's unique id of the user, role or role session with this ARN, such as `AIDACKCEVSQ6C2EXAMPLE`. `None` if there is none.
    /// A new user with the same name has another id.
    fn principal_id(&self, view: &dyn View, arn: &Arn) -> Option<String>;

    /// True if the trust policy of a role lets a service such as `events.amazonaws.com` assume it.
    fn trusts(&self, _view: &dyn View, _role: &Arn, _service: &str, _conditions: Conditions<'_>) -> bool {
        false
    }

    /// The caller of a session that a service starts. `None` if the role's trust policy does not allow it, or one of the session's
    /// policies does not exist.
    fn start_session(&self, _view: &dyn View, _wanted: &ServiceSession<'_>) -> Option<Caller> {
        None
    }

    /// As [`Self::start_session`], with temporary credentials. They expire with the session, or after the role's maximum duration.
    ///
    /// # Errors
    /// [`IssueError`]
    fn issue_session(&self, _view: &dyn View, _wanted: &ServiceSession<'_>) -> Result<IssuedSession, IssueError> {
        Err(IssueError::NotAllowed)
    }

    /// Encrypts a report into a message that the caller cannot read. `None` if messages are not supported.
    fn seal_report(&self, _report: &DenialReport) -> Option<String> {
        None
    }
}

/// A session of a role with tags and a source identity, which a service starts for somebody.
pub struct ServiceSession<'a> {
    /// Such as `rolesanywhere.amazonaws.com`.
    pub service: &'a str,
    /// The role.
    pub role: &'a Arn,
    /// The name of the session.
    pub name: &'a str,
    /// The session without policies. The trust policy sees its tags as those of the principal.
    pub session: &'a Session,
    /// A session policy; empty for none.
    pub policy: &'a str,
    /// Managed session policies.
    pub policy_arns: &'a [String],
    /// Further condition keys for the trust policy.
    pub conditions: Conditions<'a>,
}

/// The temporary credentials of a [`ServiceSession`]. They are secret, so there is no Debug.
pub struct IssuedSession {
    /// The ARN of the session.
    pub arn: String,
    /// The role's unique id, and the name of the session.
    pub user_id: String,
    /// The access key id.
    pub access_key_id: String,
    /// The secret access key.
    pub secret_access_key: String,
    /// The session token.
    pub session_token: String,
    /// When they expire.
    pub expires_at: Timestamp,
    /// The size of policies and tags, in percent of the space in the token.
    pub packed_percent: i32,
}

/// Why a [`ServiceSession`] got no credentials.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum IssueError {
    /// See [`Directory::start_session`].
    NotAllowed,
    /// Its policies and tags do not fit into a session token.
    TooLarge {
        /// Their size, in percent of the space.
        percent: usize,
    },
    /// This node cannot seal tokens now.
    Unavailable {
        /// The cause, for operators.
        cause: String,
    },
}

/// The policies of a caller in one view: those of a user and its groups, or of a role, and those of the session. A root needs none.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Rights {
    /// AWS's unique id of the user or role. Empty for a root.
    pub id: String,
    /// Inline and managed policies.
    pub policies: Vec<Arc<Policy>>,
    /// The name of each of [`Self::policies`]: the ARN of a managed policy, or `user/ann/inline-name`.
    pub policy_names: Vec<String>,
    /// The permissions boundary.
    pub boundary: Option<Arc<Policy>>,
    /// ARN of the permissions boundary; empty without one.
    pub boundary_name: String,
    /// Tags of the user or role.
    pub tags: Vec<(String, String)>,
    /// The documents of [`Caller::session_policies`], in their order.
    pub session_policies: Vec<Arc<Policy>>,
}

impl Rights {
    /// An estimate of the memory of the policies, in bytes.
    pub fn memory_bytes(&self) -> usize {
        self.policies.iter().chain(&self.boundary).map(|policy| policy.memory_bytes()).sum()
    }

    /// The rights of an account's root.
    pub fn of_root() -> Arc<Self> {
        static OF_ROOT: LazyLock<Arc<Rights>> = LazyLock::new(Arc::default);
        OF_ROOT.clone()
    }

    /// The ARN of the managed policy that explicitly denies a request. AWS's text ends with it. Inline policies have no ARN.
    ///
    /// AWS: <https://aws.amazon.com/blogs/security/enhanced-access-denied-error-messages-with-policy-arns>
    fn denying_policy(&self, denial: Denial) -> Option<&str> {
        let Denial::Explicit(Position { layer, policy, .. }) = denial else { return None };
        let name = match layer {
            Layer::Identity => self.policy_names.get(policy)?,
            Layer::Boundary => &self.boundary_name,
            Layer::Endpoint | Layer::ServiceControl | Layer::Resource | Layer::Session => return None,
        };
        Some(name.as_str()).filter(|name| name.starts_with("arn:"))
    }
}

/// An authorization request. An operation makes it after it has found the resource.
#[derive(Clone, Copy)]
pub struct Question<'a> {
    /// The caller.
    pub caller: &'a Caller,
    /// Such as `kms:Encrypt`.
    pub action: &'static str,
    /// The resource.
    pub resource: Resource<'a>,
    /// The condition keys of the request.
    pub conditions: Conditions<'a>,
    /// The policy of the VPC endpoint at which the request arrived.
    pub endpoint_policy: Option<&'a Policy>,
}

/// The resource of an action.
#[derive(Clone, Copy)]
pub struct Resource<'a> {
    /// Its ARN. Ends in `*` for an action without a resource, such as `kms:ListKeys`.
    pub arn: &'a ResourceArn,
    /// Looks up the values of its tags by key. Returns `None` also if the resource does not exist.
    pub tag: &'a TagLookup<'a>,
    /// Its policy, if it has one.
    pub policy: Option<ResourcePolicy<'a>>,
    /// The policy by which AWS RAM shares it with other accounts.
    pub shared: Option<ResourcePolicy<'a>>,
    /// The grantee of a KMS grant that permits the action and whose constraints are met: an ARN, an account or a unique id.
    pub grantee: Option<&'a str>,
}

/// The policy of a resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ResourcePolicy<'a> {
    /// The kind of resource. For a key or a role, everything that its policy does not allow is denied.
    pub kind: PolicyKind,
    /// The document.
    pub text: &'a str,
}

/// See [`Resource::tag`]. Policies ignore the case of tag keys, so several tags can match.
pub type TagLookup<'a> = dyn Fn(&str) -> Option<Vec<String>> + Send + Sync + 'a;

impl<'a> Resource<'a> {
    /// A resource without tags and policy, or one that does not exist.
    pub fn untagged(arn: &'a ResourceArn) -> Self {
        Self { arn, tag: &|_| None, policy: None, shared: None, grantee: None }
    }
}

impl Question<'_> {
    /// A Deny on the resource would not hold if an operation asked about another type of resource.
    fn assert_resource_type(&self) {
        let action = self.action;
        let kind = self.resource.arn.kind();
        assert!(resource_types(action).contains(&kind), "the table of actions does not list {kind:?} for {action}");
    }

    /// True if the caller may not call IAM at all, whatever policies allow. See [`Caller::may_call_iam`].
    fn is_forbidden_iam_call(&self) -> bool {
        self.action.starts_with("iam:") && !self.caller.may_call_iam()
    }

    /// The values of a condition key of the caller, the resource or the request.
    ///
    /// <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_condition-keys.html>
    pub fn condition(&self, key: &str) -> Option<Vec<String>> {
        if let Some(tag_key) = resource_tag(self.resource.arn, key) {
            return (self.resource.tag)(tag_key);
        }
        match availability(key) {
            Some(Availability::OfPrincipal | Availability::Supplied) => self.supplied(key),
            Some(Availability::Withheld(calls)) if self.is_among(calls) => withheld(),
            Some(Availability::Withheld(_)) => self.conditions.get(key),
            Some(Availability::Absent) => None,
            None => {
                // A provider's user has no session yet when a trust policy is evaluated. The operation then has the claims.
                let claim = self.caller.session.as_ref().and_then(|session| session.claim(key));
                claim.or_else(|| self.conditions.get(key))
            }
        }
    }

    fn is_among(&self, calls: Calls) -> bool {
        match calls {
            Calls::Of(action) => self.action == action,
            Calls::AtEndpoint => self.conditions.get("aws:SourceVpce").is_some(),
            Calls::InOrganization(id_key) => self.conditions.get(id_key).is_some(),
            Calls::OfStack => {
                // Only the user agent marks a stack's calls. A client that imitates it gains nothing from a withheld key.
                let is_by_stack = self.conditions.get("aws:UserAgent") == one("cloudformation.amazonaws.com");
                // A stack's own role has no credential. Its calls are direct ones, as in AWS.
                let has_credential = self.caller.session.is_some() || !self.caller.access_key_id.is_empty();
                self.caller.kind != CallerKind::Service && is_by_stack && has_credential
            }
        }
    }

    fn supplied(&self, key: &str) -> Option<Vec<String>> {
        match key {
            "aws:PrincipalArn" => one(&self.caller.arn),
            "aws:PrincipalAccount" => one(&self.caller.account),
            "aws:ResourceAccount" => one(self.resource.arn.account()),
            _ => {
                let session_value = self.caller.session.as_ref().and_then(|session| session.condition(key));
                match session_value {
                    Some(value) => one(value),
                    None => self.conditions.get(key),
                }
            }
        }
    }
}

/// The tag key in a condition key. Most services also have their own name for `aws:ResourceTag`. Systems Manager writes it in
/// lower case: `ssm:resourceTag`.
pub(crate) fn resource_tag<'k>(arn: &ResourceArn, key: &'k str) -> Option<&'k str> {
    let (service, name) = key.split_once(':')?;
    let tag = name.strip_prefix("ResourceTag/").or_else(|| name.strip_prefix("resourceTag/"))?;
    (service == "aws" || service == arn.service()).then_some(tag)
}

/// Evaluates policies.
pub trait Policies: Send + Sync + 'static {
    /// Decides with the policies of the caller and of the resource.
    fn decide(&self, question: &Question<'_>, rights: &Rights) -> Decision;

    /// True if the decision can depend on the tags or aliases of the resource.
    fn depend_on_resource(&self, question: &Question<'_>, rights: &Rights) -> bool;

    /// True if a policy explicitly denies the request.
    fn denies(&self, _question: &Question<'_>, _rights: &Rights) -> bool {
        false
    }

    /// Explains a denial. Evaluates the policies again.
    fn report(&self, _question: &Question<'_>, _rights: &Rights) -> Option<DenialReport> {
        None
    }
}

/// Authorizes callers.
#[derive(Clone)]
pub struct Authority {
    directory: Arc<dyn Directory>,
    policies: Arc<dyn Policies>,
}

impl Authority {
    /// An authority that reads rights from `directory`.
    pub fn new(directory: Arc<dyn Directory>, policies: Arc<dyn Policies>) -> Self {
        Self { directory, policies }
    }

    /// Returns an error if the caller is not allowed to do this, as of `view`. The result is final only if `view` was taken after
    /// a read barrier.
    ///
    /// # Errors
    /// [`Denied`], with AWS's message.
    pub fn check(&self, view: &dyn View, question: &Question<'_>) -> Result<(), Denied> {
        self.decide(view, question).map(drop)
    }

    /// True if a policy explicitly denies the request.
    pub fn denies(&self, view: &dyn View, question: &Question<'_>) -> bool {
        question.assert_resource_type();
        let Some(rights) = self.directory.rights(view, question.caller) else { return false };
        self.policies.denies(question, &rights)
    }

    fn decide(&self, view: &dyn View, question: &Question<'_>) -> Result<Arc<Rights>, Denied> {
        question.assert_resource_type();
        let rights = current_rights(&*self.directory, view, question.caller)?;
        if question.is_forbidden_iam_call() {
            return Err(Denied::Credential);
        }

        let denial = match self.policies.decide(question, &rights) {
            // Policies come first, or the error would show strangers which resources exist.
            Decision::Allowed => return suspension::check_owner(view, question).map(|()| rights),
            Decision::Denied(denial) => denial,
        };

        let mut because = denial.because(question.action);
        if let Some(arn) = rights.denying_policy(denial) {
            because = format!("{because}: {arn}");
        }
        Err(Denied::Policy {
            caller: question.caller.arn.clone(),
            action: question.action,
            resource: question.resource.arn.to_string(),
            because,
            message: self.message(question, &rights),
        })
    }

    /// See [`Directory::principal_id`].
    pub fn principal_id(&self, view: &dyn View, arn: &Arn) -> Option<String> {
        self.directory.principal_id(view, arn)
    }

    /// See [`Directory::rights`]. A suspended caller has none.
    pub fn rights(&self, view: &dyn View, caller: &Caller) -> Option<Arc<Rights>> {
        suspension::check_caller(view, caller).ok()?;
        self.directory.rights(view, caller)
    }

    /// See [`Directory::trusts`].
    pub fn trusts(&self, view: &dyn View, role: &Arn, service: &str, conditions: Conditions<'_>) -> bool {
        self.directory.trusts(view, role, service, conditions)
    }

    /// See [`Directory::start_session`].
    pub fn start_session(&self, view: &dyn View, wanted: &ServiceSession<'_>) -> Option<Caller> {
        self.directory.start_session(view, wanted)
    }

    /// See [`Directory::issue_session`].
    ///
    /// # Errors
    /// [`IssueError`]
    pub fn issue_session(&self, view: &dyn View, wanted: &ServiceSession<'_>) -> Result<IssuedSession, IssueError> {
        self.directory.issue_session(view, wanted)
    }

    /// The encoded message of a denial. Only the account that owns the resource learns about its policies.
    fn message(&self, question: &Question<'_>, rights: &Rights) -> Option<String> {
        if question.caller.account.as_str() != question.resource.arn.account() {
            return None;
        }
        self.directory.seal_report(&self.policies.report(question, rights)?)
    }

    /// As [`Self::check`], for an action that changes something. Apply rejects the change if permissions have changed since.
    ///
    /// # Errors
    /// [`Denied`], with AWS's message.
    pub fn permit(&self, view: &dyn View, question: &Question<'_>) -> Result<Permit, Denied> {
        let rights = self.decide(view, question)?;
        let depends_on_resource = self.policies.depend_on_resource(question, &rights);

        // The owner's access version covers the resource's policy.
        let owner = question.resource.arn.owner();
        let mut seen: Vec<AccessVersion> = Vec::new();
        for account in question.caller.revoking_accounts().chain(owner) {
            if seen.iter().all(|seen| seen.account != account) {
                seen.push(AccessVersion { version: access_version::read(view, &account), account });
            }
        }
        Ok(Permit { seen, depends_on_resource })
    }
}

/// Checks that the credential that signed the request is still valid in `view`. For operations that need no permission.
///
/// # Errors
/// [`Denied::Credential`], [`Denied::Suspended`]
pub fn credential_stands(directory: &dyn Directory, view: &dyn View, caller: &Caller) -> Result<(), Denied> {
    current_rights(directory, view, caller).map(drop)
}

/// The caller's rights, if its credential is still valid in `view`.
fn current_rights(directory: &dyn Directory, view: &dyn View, caller: &Caller) -> Result<Arc<Rights>, Denied> {
    let certificate_is_valid = caller.certificate().is_none_or(|proof| (proof.stands)(view));
    match directory.rights(view, caller) {
        Some(rights) if certificate_is_valid => suspension::check_caller(view, caller).map(|()| rights),
        _ => Err(Denied::Credential),
    }
}

/// The proof of an authorization, with the access versions that it used. A proposal contains them, and apply rejects it if one
/// has changed.
#[derive(Debug, Clone, PartialEq, Eq)]
#[must_use]
pub struct Permit {
    seen: Vec<AccessVersion>,
    depends_on_resource: bool,
}

impl Permit {
    /// True if the decision can depend on the tags or aliases of the resource. No access version covers them, so the view must be
    /// taken after a read barrier.
    pub fn depends_on_resource(&self) -> bool {
        self.depends_on_resource
    }

    /// Combines two permits for a change that needs both. Both must come from the same view.
    pub fn and(mut self, other: Self) -> Self {
        self.depends_on_resource |= other.depends_on_resource;
        self.seen.extend(other.seen);
        self.seen.sort_by(|a, b| a.account.cmp(&b.account));
        self.seen.dedup();
        self
    }

    /// The access versions for the proposal.
    pub fn into_access(self) -> Vec<AccessVersion> {
        self.seen
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Evaluator, ResourceType, Session};
    use state_machine::testing::Tables;
    use state_machine::{AccountId, Partition, Region, Timestamp, Writes};

    const ACTION: &str = "kms:Encrypt";

    /// Every caller has the same rights.
    struct All(Option<Rights>);

    impl Directory for All {
        fn rights(&self, _view: &dyn View, _caller: &Caller) -> Option<Arc<Rights>> {
            self.0.clone().map(Arc::new)
        }

        fn principal_id(&self, _view: &dyn View, _arn: &Arn) -> Option<String> {
            None
        }
    }

    fn account(text: &str) -> AccountId {
        text.parse().expect("an account")
    }

    fn region() -> Region {
        "us-east-1".parse().expect("a Region")
    }

    fn caller(kind: CallerKind) -> Caller {
        (*Caller::root(kind, account("111122223333"), &Partition::of(&region()), "AKIDEXAMPLE")).clone()
    }

    fn authorize(caller: &Caller, rights: Option<Rights>, owner: &str) -> Result<Permit, Denied> {
        let key = ResourceArn::new(ResourceType::Key, &region(), &account(owner), "k");
        authority(rights).permit(&Tables::default(), &question(caller, &key))
    }

    fn authority(rights: Option<Rights>) -> Authority {
        Authority::new(Arc::new(All(rights)), Arc::new(Evaluator::default()))
    }

    fn question<'a>(caller: &'a Caller, key: &'a ResourceArn) -> Question<'a> {
        Question {
            caller,
            action: ACTION,
            resource: Resource::untagged(key),
            conditions: Conditions::NONE,
            endpoint_policy: None,
        }
    }

    #[test]
    fn a_key_is_withheld_only_in_the_calls_in_which_aws_has_it() {
        let key = ResourceArn::new(ResourceType::Key, &region(), &account("111122223333"), "k");
        for (kind, (given, value), asked, expected) in [
            (CallerKind::User, ("aws:CalledVia", "ssm.amazonaws.com"), "aws:CalledVia", one("ssm.amazonaws.com")),
            (CallerKind::User, ("aws:ViaAWSService", "false"), "aws:CalledVia", None),
            (CallerKind::Service, ("aws:UserAgent", "cloudformation.amazonaws.com"), "aws:CalledVia", None),
            (CallerKind::User, ("aws:UserAgent", "cloudformation.amazonaws.com"), "aws:CalledViaFirst", withheld()),
            (CallerKind::User, ("aws:SourceVpce", "vpce-1"), "aws:VpceAccount", withheld()),
            (CallerKind::User, ("aws:SourceIp", "192.0.2.1"), "aws:VpceAccount", None),
            (CallerKind::User, ("aws:SourceIp", "192.0.2.1"), "iam:AssociatedResourceArn", None),
            (CallerKind::User, ("aws:VpceOrgID", "o-1"), "aws:VpceOrgID", None),
            (CallerKind::User, ("aws:PrincipalOrgID", "o-1"), "aws:PrincipalOrgPaths", withheld()),
            (CallerKind::User, ("aws:PrincipalOrgID", "o-1"), "aws:ResourceOrgPaths", None),
        ] {
            let caller = caller(kind);
            let lookup = |key: &str| one(value).filter(|_| key == given);
            let question = Question { conditions: Conditions::of(&lookup), ..question(&caller, &key) };
            assert_eq!(question.condition(asked), expected, "{asked} with {given}={value}");
        }
    }

    #[test]
    fn a_condition_key_is_of_the_caller_the_resource_or_the_request() {
        let mut caller = caller(CallerKind::Root);
        let key = ResourceArn::new(ResourceType::Key, &region(), &account("444455556666"), "k");
        caller.session = Some(Session {
            issued_by: "AKIDEXAMPLE".to_owned(),
            issued_at: Timestamp::from_millis(7_000),
            expires_at: Timestamp::from_millis(8_000),
            policies: None,
            tags: vec![],
            transitive_tag_keys: vec![],
            source_identity: Some("ann".to_owned()),
            provider: None,
            claims: None,
            mfa_at: None,
            certificate: None,
            revocable: None,
        });
        let question = Question {
            resource: Resource { tag: &|key| if key == "team" { one("a") } else { None }, ..Resource::untagged(&key) },
            conditions: Conditions::of(&|key| if key == "kms:ViaService" { one("ssm") } else { None }),
            ..question(&caller, &key)
        };

        for (key, expected) in [
            ("aws:PrincipalArn", Some("arn:aws:iam::111122223333:root")),
            ("aws:PrincipalAccount", Some("111122223333")),
            ("aws:ResourceAccount", Some("444455556666")),
            ("aws:ResourceTag/team", Some("a")),
            ("aws:ResourceTag/none", None),
            ("aws:TokenIssueTime", Some("7")),
            ("aws:SourceIdentity", Some("ann")),
            ("aws:FederatedProvider", None),
            ("kms:ViaService", Some("ssm")),
            ("kms:KeySpec", None),
        ] {
            assert_eq!(question.condition(key), expected.and_then(one), "{key}");
        }
    }

    #[test]
    fn a_tag_goes_by_the_name_that_its_service_has_for_it() {
        let caller = caller(CallerKind::Root);
        for (service, key, expected) in [
            ("secretsmanager", "secretsmanager:ResourceTag/team", true),
            ("secretsmanager", "aws:ResourceTag/team", true),
            ("secretsmanager", "ssm:resourceTag/team", false),
            ("ssm", "ssm:resourceTag/team", true),
            ("ssm", "aws:ResourceTag/team", true),
            ("iam", "iam:ResourceTag/team", true),
            ("iam", "aws:ResourceTag/team", true),
            ("kms", "secretsmanager:ResourceTag/team", false),
        ] {
            let arn = ResourceArn::all(service, &region(), &account("111122223333"), "*");
            let resource = Resource { tag: &|_| one("a"), ..Resource::untagged(&arn) };
            let question = Question { resource, ..question(&caller, &arn) };
            assert_eq!(question.condition(key).is_some(), expected, "{service} {key}");
        }
    }

    #[test]
    fn a_permit_records_whether_tags_and_aliases_count() {
        let arn = ResourceArn::new(ResourceType::Key, &region(), &account("111122223333"), "k");
        let document = |condition: &str| {
            let rest = format!(r#""Action": "*", "Resource": "*", "Condition": {{"StringLike": {{{condition}}}}}"#);
            (
                format!(r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Deny", {rest}}}}}"#),
                format!(r#"{{"Statement": {{"Effect": "Deny", "Principal": "*", {rest}}}}}"#),
            )
        };

        // `expected` is true if the condition reads an attribute of the resource.
        for (condition, expected) in [
            (r#""aws:username": "a""#, false),
            (r#""aws:RequestTag/a": "a""#, false),
            (r#""aws:resourcetag/a": "a""#, true),
            (r#""ssm:resourceTag/a": "a""#, true),
            (r#""aws:username": "${aws:ResourceTag/a}""#, true),
            (r#""kms:ResourceAliases": "alias/a""#, true),
            (r#""kms:MultiRegionKeyType": "REPLICA""#, true),
            (r#""kms:TrailingDaysWithoutKeyUsage": "90""#, true),
            (r#""secretsmanager:KmsKeyArn": "a""#, true),
            (r#""secretsmanager:SecretPrimaryRegion": "a""#, true),
            (r#""secretsmanager:resource/AllowRotationLambdaArn": "a""#, true),
            (r#""events:creatorAccount": "a""#, true),
            (r#""aws:\u0052esourceTag/a": "a""#, true),
        ] {
            let (identity, of_resource) = document(condition);
            let policy = Arc::new(Policy::parse(PolicyKind::Identity, &identity).expect("a policy"));
            let rights = Rights { policies: vec![policy.clone()], ..Rights::default() };
            let bounded = Rights { boundary: Some(policy), ..Rights::default() };
            let policy = Some(ResourcePolicy { kind: PolicyKind::Resource, text: &of_resource });
            // The condition is in an identity policy, in a permissions boundary, and in a resource policy.
            for (rights, policy) in [(rights, None), (bounded, None), (Rights::default(), policy)] {
                let caller = caller(CallerKind::Root);
                let resource = Resource { policy, ..Resource::untagged(&arn) };
                let question = Question { resource, ..question(&caller, &arn) };
                let depends = Evaluator::default().depend_on_resource(&question, &rights);
                assert_eq!(depends, expected, "{condition} {policy:?}");
            }
        }
    }

    #[test]
    fn a_root_may_do_everything_in_its_account_and_a_user_what_its_policies_allow() {
        use CallerKind::{DevRoot, Root, User};
        let allow =
            r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "kms:*", "Resource": "*"}}"#;
        let allow = Arc::new(Policy::parse(PolicyKind::Identity, allow).expect("a policy"));
        let allowed = || Some(Rights { policies: vec![allow.clone()], ..Rights::default() });
        let none = || Some(Rights::default());

        // The caller's account is 111122223333. `none()` is a caller without policies, and `None` a revoked credential.
        for (kind, rights, owner, expected) in [
            (Root, none(), "111122223333", "permitted"),
            (DevRoot, none(), "111122223333", "permitted"),
            (Root, none(), "444455556666", "policy"),
            (Root, None, "111122223333", "credential"),
            (User, none(), "111122223333", "policy"),
            (User, allowed(), "111122223333", "permitted"),
            (User, allowed(), "444455556666", "policy"),
            (User, None, "111122223333", "credential"),
        ] {
            let found = match authorize(&caller(kind.clone()), rights, owner) {
                Ok(_) => "permitted",
                Err(Denied::Policy { .. } | Denied::Undisclosed { .. }) => "policy",
                Err(Denied::Credential) => "credential",
                Err(Denied::Reworded { .. }) => "reworded",
                Err(Denied::Suspended { .. }) => "suspended",
            };
            assert_eq!(found, expected, "{kind:?} {owner}");
        }
    }

    #[test]
    #[should_panic(expected = "the table of actions does not list All for kms:Encrypt")]
    fn an_action_on_a_resource_cannot_be_authorized_on_a_pattern() {
        let caller = caller(CallerKind::Root);
        let all = ResourceArn::all("kms", &region(), &account("111122223333"), "*");
        let _ = authority(Some(Rights::default())).check(&Tables::default(), &question(&caller, &all));
    }

    #[test]
    fn a_denial_has_the_text_of_aws() {
        let denied =
            authorize(&caller(CallerKind::Root), Some(Rights::default()), "444455556666").expect_err("another account");
        assert_eq!(
            denied.to_string(),
            "User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Encrypt on resource: \
             arn:aws:kms:us-east-1:444455556666:key/k because no resource-based policy allows the kms:Encrypt action"
        );

        let named = Arn::new("kms", &region(), &account("444455556666"), "key/named");
        assert_eq!(
            denied.clone().across_accounts(&named).to_string(),
            "User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Encrypt on resource: \
             arn:aws:kms:us-east-1:444455556666:key/named because no resource-based policy allows the kms:Encrypt action"
        );
        assert_eq!(
            denied.undisclosed().to_string(),
            "User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Encrypt on this resource because the \
             resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy \
             explicitly denies access"
        );
        assert_eq!(Denied::Credential.to_string(), "The security token included in the request is invalid.");
    }

    #[test]
    fn an_explicit_denial_names_the_managed_policy() {
        let deny = r#"{"Version": "2012-10-17", "Statement": {"Effect": "Deny", "Action": "*", "Resource": "*"}}"#;
        let deny = Arc::new(Policy::parse(PolicyKind::Identity, deny).expect("a policy"));
        let arn = "arn:aws:iam::111122223333:policy/p";
        let own = |name: &str| Rights {
            policies: vec![deny.clone()],
            policy_names: vec![name.to_owned()],
            ..Rights::default()
        };
        let bounded = Rights { boundary: Some(deny.clone()), boundary_name: arn.to_owned(), ..Rights::default() };

        for (rights, expected) in [
            (own(arn), format!("an identity-based policy: {arn}")),
            (own("user/ann/p"), "an identity-based policy".to_owned()),
            (bounded, format!("a permissions boundary: {arn}")),
        ] {
            let denied = authorize(&caller(CallerKind::User), Some(rights), "111122223333").expect_err("denied");
            let expected = format!("key/k with an explicit deny in {expected}");
            assert!(denied.to_string().ends_with(&expected), "{denied}");
        }
    }

    #[test]
    fn each_authorization_checks_a_certificate_again_and_a_permit_covers_its_issuers() {
        let issuer = account("444455556666");
        let with_certificate = |stands: bool| {
            let proof = crate::CertificateProof { issuers: vec![issuer.clone()], stands: Arc::new(move |_| stands) };
            let session = Some(Session { certificate: Some(proof), ..Session::default() });
            authorize(&Caller { session, ..caller(CallerKind::Root) }, Some(Rights::default()), "111122223333")
        };
        assert_eq!(with_certificate(false), Err(Denied::Credential));
        // The caller's own account comes first.
        assert_eq!(with_certificate(true).expect("permitted").into_access()[1].account, issuer);
    }

    #[test]
    fn a_permit_covers_the_account_of_the_sign_in() {
        let sign_in = crate::SignIn { account: account("444455556666"), id: 1, seen: 0, terms: None };
        let revocable = Some(crate::Revocable { seen: 0, sign_in: Some(sign_in), ancestors: Vec::new() });
        let caller = Caller { session: Some(Session { revocable, ..Session::default() }), ..caller(CallerKind::Root) };

        let permit = authorize(&caller, Some(Rights::default()), "111122223333").expect("permitted");
        let accounts: Vec<_> = permit.into_access().into_iter().map(|seen| seen.account).collect();
        assert_eq!(accounts, ["111122223333", "444455556666"].map(account));
    }

    #[test]
    fn a_permit_carries_the_access_versions_that_were_seen() {
        let caller = caller(CallerKind::Root);
        let owner = account("111122223333");
        let other = account("444455556666");
        let authority = authority(Some(Rights::default()));
        let open = r#"{"Statement": {"Effect": "Allow", "Principal": "*", "Action": "*", "Resource": "*"}}"#;
        let policy = Some(ResourcePolicy { kind: PolicyKind::Key, text: open });
        let mut tables = Tables::default();

        // Each round raises the access version of the caller's account, `owner`. That of `other` stays 0.
        for version in 0..3 {
            for resource_account in [&owner, &other] {
                let key = ResourceArn::new(ResourceType::Key, &region(), resource_account, "k");
                let resource = Resource { policy, ..Resource::untagged(&key) };
                let request = Question { resource, ..question(&caller, &key) };
                let permit = authority.permit(&tables, &request).expect("permitted");

                let mut expected = vec![AccessVersion { account: owner.clone(), version }];
                if resource_account == &other {
                    expected.push(AccessVersion { account: other.clone(), version: 0 });
                }
                assert_eq!(permit.into_access(), expected);
            }

            let mut writes = Writes::new();
            access_version::raise(&tables, &mut writes, &owner);
            tables.commit(&writes);
        }
    }
}
