//! The limits of accounts and credentials.

// Limits without another source are AWS's: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>

/// Access keys of a user or of an account's root user. Two allow a rotation without downtime.
pub(crate) const ACCESS_KEYS_MAX: usize = 2;

/// Users of an account.
pub(crate) const USERS_PER_ACCOUNT_MAX: usize = 5_000;

/// Groups of an account.
pub(crate) const GROUPS_PER_ACCOUNT_MAX: usize = 300;

/// Roles of an account.
pub(crate) const ROLES_PER_ACCOUNT_MAX: usize = 1_000;

/// Instance profiles of an account.
pub(crate) const INSTANCE_PROFILES_PER_ACCOUNT_MAX: usize = 1_000;

/// Total size of the user records that renaming a group rewrites, in bytes. Apply takes a second for 10 MB. A user
/// without inline policies has about 300 bytes, so 5,000 members fit.
pub(crate) const RENAMED_BYTES_MAX: usize = 2 << 20;

/// Groups of a user.
pub(crate) const GROUPS_PER_USER_MAX: usize = 10;

/// Managed policies attached to one user, group or role.
pub(crate) const ATTACHED_POLICIES_MAX: usize = 10;

/// Policies of `lockstep access grant` attached to one user or role, besides the others. Not AWS's: it allows reads and
/// writes of 50 paths, and is as many policies as a user's groups can have.
pub(crate) const ATTACHED_GRANTS_MAX: usize = 100;

/// Characters of all inline policies of a user, without white space.
pub(crate) const USER_POLICY_CHARACTERS_MAX: usize = 2_048;

/// Like [`USER_POLICY_CHARACTERS_MAX`], for a group.
pub(crate) const GROUP_POLICY_CHARACTERS_MAX: usize = 5_120;

/// Like [`USER_POLICY_CHARACTERS_MAX`], for a role.
pub(crate) const ROLE_POLICY_CHARACTERS_MAX: usize = 10_240;

/// Characters of a role's trust policy, without white space.
pub(crate) const TRUST_POLICY_CHARACTERS_MAX: usize = 2_048;

/// White space in a stored policy, as a multiple of its other characters. Usual indentation has a ratio of about 1.
pub(crate) const WHITE_SPACE_MAX: usize = 4;

/// Characters of a role's name.
pub(crate) const ROLE_NAME_CHARACTERS_MAX: usize = 64;

/// The default maximum duration of a role's sessions, in seconds.
pub(crate) const SESSION_SECONDS_DEFAULT: u32 = 3_600;

/// Virtual MFA devices of an account: as many as users.
pub(crate) const MFA_DEVICES_PER_ACCOUNT_MAX: usize = USERS_PER_ACCOUNT_MAX;

/// Size of the MFA devices of an account, in bytes, with their tags. ListVirtualMFADevices reads all of them. Without tags, 5,000 devices
/// take 2 MB.
pub(crate) const MFA_DEVICES_BYTES_MAX: usize = 3 << 20;

/// MFA devices of a user.
pub(crate) const MFA_DEVICES_PER_USER_MAX: usize = 8;

/// Characters of the serial number of an MFA device, as in requests.
pub(crate) const SERIAL_NUMBER_CHARACTERS_MAX: usize = 256;

/// Time steps before and after the current one whose codes are accepted too, because clocks differ and typing takes time. RFC 6238
/// recommends one.
pub(crate) const MFA_STEPS_TOLERATED: u64 = 1;

/// TOTP time steps in each direction that are searched for the two codes that enable or resync a device: ten minutes.
pub(crate) const MFA_STEPS_SEARCHED: u64 = 20;

/// Wrong codes of an MFA device in a row before its user has to wait.
pub(crate) const WRONG_MFA_CODES_MAX: u32 = 5;

/// The first wait after too many wrong codes, in milliseconds. It doubles with each further one.
pub(crate) const MFA_WAIT_MILLIS: u64 = 30_000;

/// The longest wait after a wrong code, in milliseconds. It allows about 35 guesses a day. There are a million codes.
pub(crate) const MFA_WAIT_MILLIS_MAX: u64 = 60 * 60 * 1_000;

/// Calls that wait for identity providers, which the accounts share: half of the unsigned calls that a node runs by default.
pub(crate) const PROVIDER_CALLS_MAX: usize = 64;

/// Default number of entries on a page.
pub(crate) const PAGE_DEFAULT: usize = 100;

/// Maximum number of entries on a page.
pub(crate) const PAGE_MAX: usize = 1_000;

/// Entries in a node's cache of access keys, and in that of users and roles, about 1 KB each. A full cache is cleared.
pub(crate) const CACHE_ENTRIES_MAX: usize = 4_096;

/// Memory of the policies of the users and roles that a node caches, in bytes. A policy counts for each user or role that has it.
pub(crate) const CACHE_BYTES_MAX: usize = 128 << 20;

/// Minimum interval between records of the use of one access key or role, in milliseconds.
pub(crate) const USE_NOTED_MILLIS: u64 = 60_000;

/// Access keys and roles whose last use a node keeps in memory, about 200 bytes each. Uses of further ones are not recorded.
pub(crate) const NOTED_USES_MAX: usize = 4_096;

/// Cached signing keys per access key. There is one per service and day, and around midnight there are two days.
pub(crate) const SIGNING_KEYS_PER_ACCESS_KEY_MAX: usize = 8;

/// Longest session token, in bytes, as at AWS.
///
/// AWS: <https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html>
pub(crate) const SESSION_TOKEN_BYTES_MAX: usize = 4_096;

/// Managed policies that limit one session.
///
/// AWS: <https://docs.aws.amazon.com/STS/latest/APIReference/API_AssumeRole.html>
pub(crate) const SESSION_POLICY_ARNS_MAX: usize = 10;

/// Maximum duration of a session of a role assumed by another role, in seconds.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles.html#iam-term-role-chaining>
pub(crate) const CHAINED_SESSION_SECONDS_MAX: u32 = 3_600;

/// Maximum duration of a session of an account's root user, in seconds.
///
/// AWS: <https://docs.aws.amazon.com/STS/latest/APIReference/API_GetSessionToken.html>
pub(crate) const ROOT_SESSION_SECONDS_MAX: u32 = 3_600;

/// Allowed clock difference if an identity provider's clock is ahead of the node's, in seconds. Its tokens are used at once.
pub(crate) const WEB_TOKEN_LEEWAY_SECONDS: u64 = 60;

/// OpenID Connect providers of an account.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const PROVIDERS_PER_ACCOUNT_MAX: usize = 100;

/// Client ids of an OpenID Connect provider.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const CLIENT_IDS_PER_PROVIDER_MAX: usize = 100;

/// Thumbprints of an OpenID Connect provider.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const THUMBPRINTS_PER_PROVIDER_MAX: usize = 5;

/// Customer managed policies of an account.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const POLICIES_PER_ACCOUNT_MAX: usize = 1_500;

/// Characters of a managed policy, without white space.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const MANAGED_POLICY_CHARACTERS_MAX: usize = 6_144;

/// Stored versions of a managed policy.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_iam-quotas.html>
pub(crate) const POLICY_VERSIONS_MAX: usize = 5;

/// Policy versions of an account. The quotas of policies and of their versions keep accounts below it.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GetAccountSummary.html>
pub(crate) const POLICY_VERSIONS_PER_ACCOUNT_MAX: usize = 10_000;

/// Decisions in one response of a simulation. Most take a few microseconds, and at most a millisecond.
pub(crate) const SIMULATED_DECISIONS_MAX: usize = 1_000;

/// Policy bytes that one page of a policy simulation evaluates, counting a policy again for each decision. That takes
/// up to half a second, and up to 100 MB for the matched statements and keys.
pub(crate) const SIMULATED_BYTES_MAX: usize = 16 << 20;

/// Bytes that a value of the simulated context counts as: conditions copy and compare it.
pub(crate) const CONTEXT_VALUE_COST: usize = 512;

/// Clusters that replicate the identities of one home cluster. AWS has fewer Regions.
pub(crate) const COPIES_MAX: usize = 64;

/// Size of the rows in one response of the home cluster, in bytes. The last row may exceed it. A copy catches up only
/// when one response has all rows that it lacks, and an account of 400 MB can change by over 1 MB between responses.
pub(crate) const COPY_RESPONSE_BYTES: usize = 3 << 20;

/// Size of the rows and keys in a command that copies identities, in bytes. The log accepts 15 MB.
pub(crate) const COPY_COMMAND_BYTES: usize = 4 << 20;

/// A copy takes a revocation itself if its home does not respond within this time. A client's attempt has 4 s.
pub(crate) const HOME_PROBE_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(2);

/// Hashes of deleted rows in a response to a copy, 34 bytes each.
pub(crate) const COPY_GONE_MAX: usize = 30_000;

/// Changed accounts that may overtake a large account between two of its parts, so that neither starves. A part of the
/// largest accounts takes a second, because both clusters read all rows. A small account takes a few round trips.
pub(crate) const COPY_OVERTAKING_MAX: usize = 8;

/// How long a credential report is current, in milliseconds. Meanwhile no new one is generated.
///
/// AWS: <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_credentials_getting-report.html>
pub(crate) const CREDENTIAL_REPORT_MILLIS: u64 = 4 * 60 * 60 * 1_000;

/// How long a sign-in lasts unless its provider's settings say otherwise.
pub(crate) const SIGN_IN_SECONDS_DEFAULT: u32 = 8 * 3_600;
/// Duration of a role session from single sign-on. The trust policy is evaluated again for each new session.
pub(crate) const SIGN_IN_SESSION_SECONDS_MAX: u64 = 3_600;
/// Size of a person's OpenID Connect claims as JSON, in bytes. A sign-in token contains them.
pub(crate) const SIGN_IN_CLAIMS_BYTES_MAX: usize = 24_000;
/// Time from StartSignIn to FinishSignIn, in which the person logs in at the identity provider.
pub(crate) const FLOW_SECONDS_MAX: u64 = 15 * 60;
/// Single sign-outs that are stored per person. One more ends all of the person's sessions, and empties the list.
pub(crate) const ENDED_SIGN_INS_MAX: usize = 200;
/// People and roles with revocations.
pub(crate) const REVOCATIONS_PER_ACCOUNT_MAX: usize = 10_000;
/// Age after which a revocation may be evicted from a full table. It exceeds the life of any sign-in and session.
pub(crate) const REVOCATION_KEPT_MILLIS: u64 = 3 * 24 * 3_600_000;
/// Characters of a session name in a token. The model has the same limits for RoleSessionName.
pub(crate) const SESSION_NAME_CHARS: std::ops::RangeInclusive<usize> = 2..=64;

/// STS accepts a web token for so long after its expiry, as AWS does.
pub(crate) const WEB_TOKEN_GRACE_MILLIS: u64 = 5 * 60_000;
/// Distinct roles that can precede a session in role chaining. The session token lists them all.
pub(crate) const ANCESTORS_MAX: usize = 20;
/// Characters of a web identity's `sub` in its origin. OpenID Connect allows no longer subject.
pub(crate) const ORIGIN_SUBJECT_CHARS_MAX: usize = 255;
/// Size of an origin's name that fits into the room that compact claims leave, in bytes.
pub(crate) const ORIGIN_NAME_BYTES_FITTING: usize = 28;
/// Size of a person's alias, such as an email address, in bytes. Longer ones are dropped. Tokens contain up to four.
pub(crate) const ALIAS_BYTES_MAX: usize = 128;
