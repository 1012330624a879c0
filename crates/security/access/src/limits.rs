//! Limits of authentication, policies and request rates.

use std::ops::RangeInclusive;

/// Maximum difference between a signature's date and this node's clock, in minutes.
///
/// AWS: <https://docs.aws.amazon.com/kms/latest/APIReference/CommonErrors.html>
pub const CLOCK_SKEW_MINUTES_MAX: u64 = 5;

/// Maximum age of a presigned URL, in minutes. Its `X-Amz-Expires` is ignored, as in AWS's STS: clients of EKS use a token for 14
/// minutes although its URL says 60 seconds.
///
/// <https://github.com/kubernetes-sigs/aws-iam-authenticator/blob/master/pkg/token/token.go>
pub const PRESIGNED_MINUTES_MAX: u64 = 15;

/// Maximum lifetime of a bearer token, in seconds: that of a role's session.
pub const BEARER_TOKEN_SECONDS_MAX: u64 = 12 * 60 * 60;

/// Maximum length of a bearer token, in bytes. It can contain a session token of up to 4,096 bytes.
pub const BEARER_TOKEN_BYTES_MAX: usize = 5_120;

/// Maximum lifetime of a token for the API of HashiCorp Vault, in seconds: a leap year. It is long because programs
/// keep such a token in their configuration, as they would keep an access key.
pub const VAULT_TOKEN_SECONDS_MAX: u64 = 366 * 24 * 60 * 60;

/// Valid values of `X-Amz-Expires`, in seconds: up to a week.
pub const PRESIGNED_SECONDS: RangeInclusive<u32> = 1..=604_800;

/// Maximum number of signed headers. SDKs sign up to a dozen. Bounds the work per request.
pub const SIGNED_HEADERS_MAX: usize = 100;

/// Maximum number of certificates in `X-Amz-X509-Chain`, as on AWS.
pub const X509_CHAIN_CERTIFICATES_MAX: usize = 5;

/// Maximum number of accounts whose request rates a node counts. Each takes a few hundred bytes. When the limit is reached,
/// accounts that made no call in the last second are dropped.
pub const RATED_ACCOUNTS_MAX: usize = 10_000;

/// Minimum time between two sweeps that drop idle accounts from the rate limiter, in milliseconds. A sweep takes
/// about a millisecond.
pub const RATES_SWEEP_MILLIS: u64 = 100;

/// Maximum length of a policy document in bytes, from IAM's model. Services have smaller limits, such as 32 KB for a key.
///
/// <https://docs.aws.amazon.com/IAM/latest/APIReference/API_CreatePolicy.html>
pub const POLICY_BYTES_MAX: usize = 131_072;

/// Maximum number of bytes that the wildcards and conditions of one request may compare. Beyond it, an Allow does not apply and a
/// Deny does. So no policy or encryption context keeps a thread busy for more than a millisecond.
pub const POLICY_STEPS_MAX: usize = 500_000;

/// Maximum number of comparisons in a search for statements that can never apply. Each item of Action takes one for each of the 1,200 known
/// actions, so this is enough for more items than a stored policy can have.
pub(crate) const POLICY_CHECK_STEPS_MAX: usize = 10_000_000;

/// Memory of the cached parsed policies, in bytes, as [`crate::policy::Policy::memory_bytes`] estimates it. Most take a few KB.
pub const PARSED_POLICY_BYTES_MAX: usize = 32 << 20;

/// Estimated memory of a parsed policy for each quote, wildcard or `$` in its text, in bytes.
pub(crate) const POLICY_PIECE_BYTES: usize = 128;

/// Size of a [`crate::DenialReport`] in its encoded message, in bytes. The size is fixed, because the length would disclose
/// something about policies, such as whether a role exists. The message has about 1,500 characters.
pub(crate) const DENIAL_REPORT_BYTES: usize = 1_024;

/// Maximum length of a string in a [`crate::DenialReport`], in bytes. Longer strings are truncated.
pub(crate) const DENIAL_REPORT_TEXT_BYTES_MAX: usize = 256;

/// Rows of one user or role in an access review. An administrator can assume thousands of roles.
pub const REVIEW_ROUTES_MAX: usize = 10;

/// Policy evaluations of one access review: 400 for each of 5,000 identities.
pub const REVIEW_EVALUATIONS_MAX: usize = 2_000_000;

/// The text in the result of an access review, which is one response.
pub const REVIEW_BYTES_MAX: usize = 16 << 20;

/// The length of a scope, which is that of the longest name of a secret.
pub(crate) const REVIEW_SCOPE_BYTES_MAX: usize = 512;

/// Parsing this much of a resource's policy counts as one of [`REVIEW_EVALUATIONS_MAX`].
pub(crate) const REVIEW_PARSED_BYTES_PER_EVALUATION: usize = 256;

/// The same for the search for statements that can never apply, which compares each item of Action with all known actions.
pub(crate) const REVIEW_CHECKED_BYTES_PER_EVALUATION: usize = 4;

/// In a plan, an evaluation counts once more for this much of the identity's policies, which is about ten grants.
pub(crate) const PLAN_POLICY_BYTES_PER_EVALUATION: usize = 16 << 10;

/// What an entry of a plan adds to [`REVIEW_BYTES_MAX`] besides its names: the action, and the names of the members.
pub(crate) const PLAN_ACCESS_BYTES: usize = 80;
