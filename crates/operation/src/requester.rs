//! The caller of deferred work, as records store it and messages carry it to another Region.
//!
//! The record has the caller, the session and the condition keys of the call. The policies of the user or role are read when the
//! work is sent, so that a revocation also stops work that waits for a Region.

use crate::{Call, Details, random_uuid};
use access::policy::{Policy, PolicyKind};
use access::{Caller, CallerKind, Rights, Session, Tag, VpcEndpoint};
use state_machine::{AccountId, Region, RequestId, Timestamp};
use std::sync::Arc;

/// The messages on disk.
#[allow(missing_docs)]
mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.requester.v1.rs"));
}

pub use state::{Requester, RequesterKind, RequesterRights, RequesterSession};

/// Characters of a requester's `User-Agent` that are stored. CloudTrail keeps as many.
const USER_AGENT_CHARS_MAX: usize = 1_024;

/// The caller of a call, with the condition keys of the call, for services that act for it later.
pub fn encode_requester(call: &Call) -> Vec<u8> {
    prost::Message::encode_to_vec(&Requester::of(call))
}

/// The call of [`encode_requester`] in `region`. `None` if this version cannot read it.
pub fn decode_requester(bytes: &[u8], region: &Region) -> Option<Call> {
    <Requester as prost::Message>::decode(bytes).ok()?.call(region, None)
}

impl Requester {
    /// The requester of a call.
    pub fn of(call: &Call) -> Self {
        let caller = &call.caller;
        let (kind, entity) = match &caller.kind {
            CallerKind::Root => (RequesterKind::Root, ""),
            CallerKind::DevRoot => (RequesterKind::DevRoot, ""),
            CallerKind::User => (RequesterKind::User, ""),
            CallerKind::Role { role } => (RequesterKind::Role, role.as_str()),
            CallerKind::FederatedUser { user } => (RequesterKind::FederatedUser, user.as_str()),
            CallerKind::WebIdentity | CallerKind::Service | CallerKind::Anonymous => (RequesterKind::Unspecified, ""),
        };
        Self {
            account: caller.account.to_string(),
            kind: kind.into(),
            entity: entity.to_owned(),
            arn: caller.arn.clone(),
            user_id: caller.user_id.clone(),
            access_key_id: caller.access_key_id.clone(),
            session: caller.session.as_ref().map(RequesterSession::of),
            request_id: call.request_id.clone(),
            received_at: call.received_at.as_millis(),
            source_ip: call.source_ip.to_string(),
            user_agent: call.user_agent.chars().take(USER_AGENT_CHARS_MAX).collect(),
            secure_transport: call.secure_transport,
            token_expires_at: call.token_expires_at.map(|at| at.as_millis()),
            endpoint_id: call.endpoint.as_ref().map(|endpoint| endpoint.id.clone()).unwrap_or_default(),
            vpc: call.endpoint.as_ref().map(|endpoint| endpoint.vpc.clone()).unwrap_or_default(),
        }
    }

    /// The requester without what only an authorization needs. It is enough for an audit record.
    #[must_use]
    pub fn for_record(self) -> Self {
        let small = |session| RequesterSession { policies: Vec::new(), tags: Vec::new(), ..session };
        Self { session: self.session.map(small), user_agent: String::new(), ..self }
    }

    /// The call as if it had been made in `region`, with the `carried` rights or else those in this cluster's tables. `None` if this
    /// version cannot read the requester.
    pub fn call(&self, region: &Region, carried: Option<Arc<Rights>>) -> Option<Call> {
        let kind = match self.kind() {
            RequesterKind::Root => CallerKind::Root,
            RequesterKind::DevRoot => CallerKind::DevRoot,
            RequesterKind::User => CallerKind::User,
            RequesterKind::Role => CallerKind::Role { role: self.entity.clone() },
            RequesterKind::FederatedUser => CallerKind::FederatedUser { user: self.entity.clone() },
            RequesterKind::Unspecified => return None,
        };
        let session = match &self.session {
            Some(session) => Some(session.read()?),
            None => None,
        };
        let account: AccountId = self.account.parse().ok()?;
        let (arn, user_id, access_key_id) = (self.arn.clone(), self.user_id.clone(), self.access_key_id.clone());
        let endpoint = || Arc::new(VpcEndpoint { id: self.endpoint_id.clone(), vpc: self.vpc.clone(), policy: None });
        Some(Call {
            endpoint: (!self.endpoint_id.is_empty()).then(endpoint),
            request_id: self.request_id.clone(),
            caller: Arc::new(Caller { account, kind, arn, user_id, access_key_id, session, carried }),
            source_ip: self.source_ip.parse().ok()?,
            user_agent: self.user_agent.clone(),
            secure_transport: self.secure_transport,
            token_expires_at: self.token_expires_at.map(Timestamp::from_millis),
            x509_signature: None,
            via: None,
            event_id: random_uuid(),
            attempt: RequestId(random_uuid().into_bytes()).into(),
            region: region.clone(),
            received_at: Timestamp::from_millis(self.received_at),
            source_arn: None,
            details: Details::default(),
        })
    }
}

impl RequesterSession {
    fn of(session: &Session) -> Self {
        Self {
            issued_by: session.issued_by.clone(),
            issued_at: session.issued_at.as_millis(),
            expires_at: session.expires_at.as_millis(),
            is_limited: session.policies.is_some(),
            policies: texts(session.policies.as_deref().unwrap_or_default()),
            tags: tags(&session.tags),
            source_identity: session.source_identity.clone(),
            provider: session.provider.clone(),
            mfa_at: session.mfa_at.map(|at| at.as_millis()),
            has_certificate: session.certificate.is_some(),
        }
    }

    fn read(&self) -> Option<Session> {
        Some(Session {
            issued_by: self.issued_by.clone(),
            issued_at: Timestamp::from_millis(self.issued_at),
            expires_at: Timestamp::from_millis(self.expires_at),
            policies: self.is_limited.then_some(policies(&self.policies)?),
            tags: pairs(&self.tags),
            transitive_tag_keys: Vec::new(),
            source_identity: self.source_identity.clone(),
            provider: self.provider.clone(),
            mfa_at: self.mfa_at.map(Timestamp::from_millis),
            // Like temporary credentials, it was checked when the call was made.
            certificate: self
                .has_certificate
                .then(|| access::CertificateProof { issuers: Vec::new(), stands: Arc::new(|_| true) }),
            revocable: None,
        })
    }
}

impl RequesterRights {
    /// The rights for a message.
    pub fn of(rights: &Rights) -> Self {
        Self {
            id: rights.id.clone(),
            policies: texts(&rights.policies),
            policy_names: rights.policy_names.clone(),
            boundary: rights.boundary.as_ref().map(|policy| policy.text().to_owned()),
            boundary_name: rights.boundary_name.clone(),
            tags: tags(&rights.tags),
        }
    }

    /// `None` if this version cannot parse one of the policies. Ignoring it could lose a Deny.
    pub fn read(&self) -> Option<Arc<Rights>> {
        Some(Arc::new(Rights {
            id: self.id.clone(),
            policies: policies(&self.policies)?,
            policy_names: self.policy_names.clone(),
            boundary: policies(self.boundary.as_slice())?.pop(),
            boundary_name: self.boundary_name.clone(),
            tags: pairs(&self.tags),
        }))
    }
}

fn texts(policies: &[Arc<Policy>]) -> Vec<String> {
    policies.iter().map(|policy| policy.text().to_owned()).collect()
}

fn policies(texts: &[String]) -> Option<Vec<Arc<Policy>>> {
    texts.iter().map(|text| Policy::parse(PolicyKind::Identity, text).ok().map(Arc::new)).collect()
}

fn tags(pairs: &[(String, String)]) -> Vec<Tag> {
    pairs.iter().map(|(key, value)| Tag { key: key.clone(), value: value.clone() }).collect()
}

fn pairs(tags: &[Tag]) -> Vec<(String, String)> {
    tags.iter().map(|tag| (tag.key.clone(), tag.value.clone())).collect()
}
