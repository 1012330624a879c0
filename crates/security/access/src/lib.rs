//! Authentication and authorization: signatures, callers, permissions. This crate uses no HTTP, disk or wall clock, and sees no
//! secret access keys.
//!
//! # Invariants
//!
//! - Authentication yields identifiers. Each authorization reads the caller's policies from its own view. (Decision 162)
//! - Only calls by a service have `aws:SourceAccount`, `aws:SourceArn` and `aws:SourceOwner`. No operation can set them.
//! - A bearer token cannot be exchanged for another credential. (Decision 147)
//! - A client certificate is checked again by each authorization. (Decision 148)
//! - Each authorization rejects a suspended account, as caller or as owner, on its own view. (Decision 208)

mod actions;
mod authority;
mod caller;
mod certificate_rejection;
mod client_certificate;
mod conditions;
mod credentials;
mod denial_report;
mod denied;
mod evaluator;
pub mod limits;
pub mod memory;
pub mod organization;
mod origin;
mod parsed_policies;
pub mod policy;
mod provider_claims;
pub mod quota;
mod rates;
mod resource_arn;
mod resource_type;
pub mod review;
mod role_caller;
mod sigv4;
mod soft_policies;
mod suspension;
pub mod tag;
mod vpc_endpoint;
mod web_token;

pub use actions::{Aftermath, Tokens, aftermath, known_action, resource_types, token_rights};
pub use authority::{
    Authority, Directory, IssueError, IssuedSession, Permit, Policies, Question, Resource, ResourcePolicy, Rights,
    ServiceSession, TagLookup, credential_stands,
};
pub use caller::{Ancestor, Caller, CallerKind, Revocable, Session, SessionPolicy, SignIn, SignInTerms};
pub use certificate_rejection::CertificateRejection;
pub use client_certificate::{CertificateProof, Certified, Presented, TrustAnchors};
pub use conditions::{Conditions, one};
pub use credentials::{Credentials, Found, Signer, SignerUnavailable};
pub use denial_report::{DenialReport, MESSAGE_PREFIX, ReportedStatement};
pub use denied::Denied;
pub use evaluator::Evaluator;
pub use origin::Origin;
pub use parsed_policies::ParsedPolicies;
pub use provider_claims::{Claim, ProviderClaims};
pub use rates::{Exceeded, NamedRate, Rate, RateOf, RateUse, Rates};
pub use resource_arn::ResourceArn;
pub use resource_type::ResourceType;
pub use sigv4::{
    AuthError, BearerToken, PayloadHash, SignedRequest, VaultToken, Verified, Verifier, X509Algorithm, X509Signature,
};
pub use soft_policies::{DenialObserver, SoftPolicies};
pub use suspension::check_active;
pub use tag::{Tag, TagRule};
pub use vpc_endpoint::VpcEndpoint;
pub use web_token::{UnreadableToken, UnverifiedToken, WebClaims, WebKeySet, WebTags};
