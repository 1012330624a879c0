//! AWS's model of the messages of sts.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};
use crate::sts::v1;

static ACCESS_KEY_ID_TYPE: Text = Text::matching("[\\w]*", "[0-9A-Za-z_]*").min(16).max(128);
static ARN_TYPE: Text = Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u007E\\u0085\\u00A0-\\uD7FF\\uE000-\\uFFFD\\u10000-\\u10FFFF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{007E}\\x{0085}\\x{00A0}-\\x{D7FF}\\x{E000}-\\x{FFFD}\\x{10000}-\\x{10FFFF}]+").min(20).max(2048);
static ATTESTATION_DOCUMENT_TYPE: Text = Text::any().min(1).max(2048);
static CERTIFICATE_SIGNING_REQUEST_TYPE: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1)
        .max(32768);
static CLIENT_TOKEN_TYPE: Text = Text::any().min(4).max(20000).sensitive();
static CONTEXT_ASSERTION_TYPE: Text = Text::any().min(4).max(3072);
static DURATION_SECONDS_TYPE: Number = Number::any().min(900).max(129600);
static ENCODED_MESSAGE_TYPE: Text = Text::any().min(1).max(10240);
static EXTERNAL_ID_TYPE: Text = Text::matching("[\\w+=,.@:\\/-]*", "[0-9A-Za-z_+=,.@:\\/-]*").min(2).max(1224);
static JWT_ALGORITHM_TYPE: Text = Text::any().min(5).max(5);
static MINIMUM_SESSION_TOKEN_SIZE_TYPE: Number = Number::any().min(0).max(4096);
static ROLE_DURATION_SECONDS_TYPE: Number = Number::any().min(900).max(43200);
static ROLE_SESSION_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]*", "[0-9A-Za-z_+=,.@-]*").min(2).max(64);
static ROOT_DURATION_SECONDS_TYPE: Number = Number::any().min(0).max(900);
static SAML_ASSERTION_TYPE: Text = Text::any().min(4).max(100000).sensitive();
static SCOPED_CREDENTIAL_DURATION_SECONDS_TYPE: Number = Number::any().min(1).max(129600);
static SCOPED_SESSION_DESCRIPTION_TYPE: Text = Text::matching(
    "[\\u0009\\u000A\\u000D\\u0020-\\u007E\\u00A1-\\u00FF]*",
    "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{007E}\\x{00A1}-\\x{00FF}]*",
)
.min(2)
.max(256);
static SERIAL_NUMBER_TYPE: Text = Text::matching("[\\w+=/:,.@-]*", "[0-9A-Za-z_+=/:,.@-]*").min(9).max(256);
static SESSION_POLICY_DOCUMENT_TYPE: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1)
        .max(2048);
static SOURCE_IDENTITY_TYPE: Text = Text::matching("[\\w+=,.@-]*", "[0-9A-Za-z_+=,.@-]*").min(2).max(256);
static TAG_KEY_TYPE: Text =
    Text::matching("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]+", "[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]+").min(1).max(128);
static TAG_VALUE_TYPE: Text =
    Text::matching("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*", "[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*").max(256);
static TARGET_PRINCIPAL_TYPE: Text = Text::any().min(12).max(2048);
static TOKEN_CODE_TYPE: Text = Text::matching("[\\d]*", "[0-9]*").min(6).max(6).sensitive();
static TRADE_IN_TOKEN_TYPE: Text = Text::any().sensitive();
static UNRESTRICTED_SESSION_POLICY_DOCUMENT_TYPE: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1);
static URL_TYPE: Text = Text::any().min(4).max(2048);
static USER_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]*", "[0-9A-Za-z_+=,.@-]*").min(2).max(32);
static WEB_IDENTITY_TOKEN_AUDIENCE_STRING_TYPE: Text = Text::any().min(1).max(1000);
static WEB_IDENTITY_TOKEN_DURATION_SECONDS_TYPE: Number = Number::any().min(60).max(3600);
static WEB_IDENTITY_TOKEN_SCOPE_TYPE: Text = Text::matching(
    "[\\x21\\x23-\\x2B\\x2D-\\x5B\\x5D-\\x7E]+( [\\x21\\x23-\\x2B\\x2D-\\x5B\\x5D-\\x7E]+)*",
    "[\\x21\\x23-\\x2B\\x2D-\\x5B\\x5D-\\x7E]+( [\\x21\\x23-\\x2B\\x2D-\\x5B\\x5D-\\x7E]+)*",
)
.min(1)
.max(256);
static WORKLOAD_IDENTITY_CERTIFICATE_MAX_DURATION_SECONDS_TYPE: Number = Number::any().min(3600).max(43200);
static WORKLOAD_IDENTITY_CONTEXT_DURATION_SECONDS_TYPE: Number = Number::any().min(60).max(300);
static WORKLOAD_IDENTITY_SESSION_DURATION_SECONDS_TYPE: Number = Number::any().min(900).max(43200);
static WORKLOAD_IDENTITY_TEMPLATE_ARN_TYPE: Text = Text::matching(
    "arn:[^:]+:iam::(\\d{12}|o-[a-z0-9]{10,32}):workload-identity-template/[\\w+=,.@/-]+",
    "arn:[^:]+:iam::([0-9]{12}|o-[a-z0-9]{10,32}):workload-identity-template/[0-9A-Za-z_+=,.@/-]+",
)
.min(20)
.max(2048);

static ASSUME_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("RoleArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("RoleSessionName", 2, Kind::Text(&ROLE_SESSION_NAME_TYPE)).required(),
        Member::list("PolicyArns", 3, Kind::Structure(&POLICY_DESCRIPTOR_TYPE), Length::any()),
        Member::one("Policy", 4, Kind::Text(&UNRESTRICTED_SESSION_POLICY_DOCUMENT_TYPE)),
        Member::one("DurationSeconds", 5, Kind::Integer(&ROLE_DURATION_SECONDS_TYPE)),
        Member::list("Tags", 6, Kind::Structure(&TAG), Length::any().max(50)),
        Member::list("TransitiveTagKeys", 7, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)),
        Member::one("ExternalId", 8, Kind::Text(&EXTERNAL_ID_TYPE)),
        Member::one("SerialNumber", 9, Kind::Text(&SERIAL_NUMBER_TYPE)),
        Member::one("TokenCode", 10, Kind::Text(&TOKEN_CODE_TYPE)).hidden(),
        Member::one("SourceIdentity", 11, Kind::Text(&SOURCE_IDENTITY_TYPE)),
        Member::list("ProvidedContexts", 12, Kind::Structure(&PROVIDED_CONTEXT), Length::any().min(1).max(5)),
        Member::one("MinimumSessionTokenSize", 13, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::AssumeRoleRequest {
    const MODEL: &'static Message = &ASSUME_ROLE_REQUEST;
}

static ASSUME_ROLE_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("AssumedRoleUser", 2, Kind::Structure(&ASSUMED_ROLE_USER)),
        Member::one("PackedPolicySize", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("SourceIdentity", 4, Kind::Text(&ANY_TEXT)),
        Member::one("SessionTokenUtilization", 5, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 6, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::AssumeRoleResponse {
    const MODEL: &'static Message = &ASSUME_ROLE_RESPONSE;
}

static ASSUME_ROLE_WITH_SAML_REQUEST: Message = Message {
    members: &[
        Member::one("RoleArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("PrincipalArn", 2, Kind::Text(&ARN_TYPE)).required(),
        Member::one("SAMLAssertion", 3, Kind::Text(&SAML_ASSERTION_TYPE)).required().hidden(),
        Member::list("PolicyArns", 4, Kind::Structure(&POLICY_DESCRIPTOR_TYPE), Length::any()),
        Member::one("Policy", 5, Kind::Text(&SESSION_POLICY_DOCUMENT_TYPE)),
        Member::one("DurationSeconds", 6, Kind::Integer(&ROLE_DURATION_SECONDS_TYPE)),
        Member::one("MinimumSessionTokenSize", 7, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::AssumeRoleWithSamlRequest {
    const MODEL: &'static Message = &ASSUME_ROLE_WITH_SAML_REQUEST;
}

static ASSUME_ROLE_WITH_SAML_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("AssumedRoleUser", 2, Kind::Structure(&ASSUMED_ROLE_USER)),
        Member::one("PackedPolicySize", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("Subject", 4, Kind::Text(&ANY_TEXT)),
        Member::one("SubjectType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Issuer", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Audience", 7, Kind::Text(&ANY_TEXT)),
        Member::one("NameQualifier", 8, Kind::Text(&ANY_TEXT)),
        Member::one("SourceIdentity", 9, Kind::Text(&ANY_TEXT)),
        Member::one("SessionTokenUtilization", 10, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 11, Kind::Integer(&ANY_NUMBER)),
        Member::one("TrustedIdentityPropagationContext", 12, Kind::Structure(&TRUSTED_IDENTITY_PROPAGATION_CONTEXT))
            .hidden(),
    ],
};
impl Model for v1::AssumeRoleWithSamlResponse {
    const MODEL: &'static Message = &ASSUME_ROLE_WITH_SAML_RESPONSE;
}

static ASSUME_ROLE_WITH_WEB_IDENTITY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("RoleSessionName", 2, Kind::Text(&ROLE_SESSION_NAME_TYPE)),
        Member::one("WebIdentityToken", 3, Kind::Text(&CLIENT_TOKEN_TYPE)).required().hidden(),
        Member::one("ProviderId", 4, Kind::Text(&URL_TYPE)),
        Member::list("PolicyArns", 5, Kind::Structure(&POLICY_DESCRIPTOR_TYPE), Length::any()),
        Member::one("Policy", 6, Kind::Text(&SESSION_POLICY_DOCUMENT_TYPE)),
        Member::one("DurationSeconds", 7, Kind::Integer(&ROLE_DURATION_SECONDS_TYPE)),
        Member::one("MinimumSessionTokenSize", 8, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::AssumeRoleWithWebIdentityRequest {
    const MODEL: &'static Message = &ASSUME_ROLE_WITH_WEB_IDENTITY_REQUEST;
}

static ASSUME_ROLE_WITH_WEB_IDENTITY_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("SubjectFromWebIdentityToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("AssumedRoleUser", 3, Kind::Structure(&ASSUMED_ROLE_USER)),
        Member::one("PackedPolicySize", 4, Kind::Integer(&ANY_NUMBER)),
        Member::one("Provider", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Audience", 6, Kind::Text(&ANY_TEXT)),
        Member::one("SourceIdentity", 7, Kind::Text(&ANY_TEXT)),
        Member::one("SessionTokenUtilization", 8, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 9, Kind::Integer(&ANY_NUMBER)),
        Member::one("TrustedIdentityPropagationContext", 10, Kind::Structure(&TRUSTED_IDENTITY_PROPAGATION_CONTEXT))
            .hidden(),
    ],
};
impl Model for v1::AssumeRoleWithWebIdentityResponse {
    const MODEL: &'static Message = &ASSUME_ROLE_WITH_WEB_IDENTITY_RESPONSE;
}

static ASSUME_ROOT_REQUEST: Message = Message {
    members: &[
        Member::one("TargetPrincipal", 1, Kind::Text(&TARGET_PRINCIPAL_TYPE)).required(),
        Member::one("TaskPolicyArn", 2, Kind::Structure(&POLICY_DESCRIPTOR_TYPE)).required(),
        Member::one("DurationSeconds", 3, Kind::Integer(&ROOT_DURATION_SECONDS_TYPE)),
        Member::one("MinimumSessionTokenSize", 4, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::AssumeRootRequest {
    const MODEL: &'static Message = &ASSUME_ROOT_REQUEST;
}

static ASSUME_ROOT_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("SourceIdentity", 2, Kind::Text(&ANY_TEXT)),
        Member::one("SessionTokenUtilization", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 4, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::AssumeRootResponse {
    const MODEL: &'static Message = &ASSUME_ROOT_RESPONSE;
}

static DECODE_AUTHORIZATION_MESSAGE_REQUEST: Message =
    Message { members: &[Member::one("EncodedMessage", 1, Kind::Text(&ENCODED_MESSAGE_TYPE)).required()] };
impl Model for v1::DecodeAuthorizationMessageRequest {
    const MODEL: &'static Message = &DECODE_AUTHORIZATION_MESSAGE_REQUEST;
}

static DECODE_AUTHORIZATION_MESSAGE_RESPONSE: Message =
    Message { members: &[Member::one("DecodedMessage", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::DecodeAuthorizationMessageResponse {
    const MODEL: &'static Message = &DECODE_AUTHORIZATION_MESSAGE_RESPONSE;
}

static GET_ACCESS_KEY_INFO_REQUEST: Message =
    Message { members: &[Member::one("AccessKeyId", 1, Kind::Text(&ACCESS_KEY_ID_TYPE)).required()] };
impl Model for v1::GetAccessKeyInfoRequest {
    const MODEL: &'static Message = &GET_ACCESS_KEY_INFO_REQUEST;
}

static GET_ACCESS_KEY_INFO_RESPONSE: Message = Message { members: &[Member::one("Account", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::GetAccessKeyInfoResponse {
    const MODEL: &'static Message = &GET_ACCESS_KEY_INFO_RESPONSE;
}

static GET_CALLER_IDENTITY_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetCallerIdentityRequest {
    const MODEL: &'static Message = &GET_CALLER_IDENTITY_REQUEST;
}

static GET_CALLER_IDENTITY_RESPONSE: Message = Message {
    members: &[
        Member::one("UserId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Account", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetCallerIdentityResponse {
    const MODEL: &'static Message = &GET_CALLER_IDENTITY_RESPONSE;
}

static GET_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateSigningRequest", 1, Kind::Text(&CERTIFICATE_SIGNING_REQUEST_TYPE)).required(),
        Member::one("MaxDurationSeconds", 2, Kind::Integer(&WORKLOAD_IDENTITY_CERTIFICATE_MAX_DURATION_SECONDS_TYPE)),
    ],
};
impl Model for v1::GetCertificateRequest {
    const MODEL: &'static Message = &GET_CERTIFICATE_REQUEST;
}

static GET_CERTIFICATE_RESPONSE: Message = Message {
    members: &[
        Member::one("Certificate", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateChain", 2, Kind::Text(&ANY_TEXT)),
        Member::one("NotBefore", 3, Kind::Time),
        Member::one("NotAfter", 4, Kind::Time),
        Member::one("Subject", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetCertificateResponse {
    const MODEL: &'static Message = &GET_CERTIFICATE_RESPONSE;
}

static GET_DELEGATED_ACCESS_TOKEN_REQUEST: Message =
    Message { members: &[Member::one("TradeInToken", 1, Kind::Text(&TRADE_IN_TOKEN_TYPE)).required().hidden()] };
impl Model for v1::GetDelegatedAccessTokenRequest {
    const MODEL: &'static Message = &GET_DELEGATED_ACCESS_TOKEN_REQUEST;
}

static GET_DELEGATED_ACCESS_TOKEN_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("PackedPolicySize", 2, Kind::Integer(&ANY_NUMBER)),
        Member::one("AssumedPrincipal", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetDelegatedAccessTokenResponse {
    const MODEL: &'static Message = &GET_DELEGATED_ACCESS_TOKEN_RESPONSE;
}

static GET_FEDERATION_TOKEN_REQUEST: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("Policy", 2, Kind::Text(&SESSION_POLICY_DOCUMENT_TYPE)),
        Member::list("PolicyArns", 3, Kind::Structure(&POLICY_DESCRIPTOR_TYPE), Length::any()),
        Member::one("DurationSeconds", 4, Kind::Integer(&DURATION_SECONDS_TYPE)),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().max(50)),
        Member::one("MinimumSessionTokenSize", 6, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::GetFederationTokenRequest {
    const MODEL: &'static Message = &GET_FEDERATION_TOKEN_REQUEST;
}

static GET_FEDERATION_TOKEN_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("FederatedUser", 2, Kind::Structure(&FEDERATED_USER)),
        Member::one("PackedPolicySize", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenUtilization", 4, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 5, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::GetFederationTokenResponse {
    const MODEL: &'static Message = &GET_FEDERATION_TOKEN_RESPONSE;
}

static GET_SCOPED_CREDENTIALS_REQUEST: Message = Message {
    members: &[
        Member::one("Policy", 1, Kind::Text(&SESSION_POLICY_DOCUMENT_TYPE)),
        Member::one("DurationSeconds", 2, Kind::Integer(&SCOPED_CREDENTIAL_DURATION_SECONDS_TYPE)),
        Member::one("MinimumSessionTokenSize", 3, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
        Member::one("ScopedSessionDescription", 4, Kind::Text(&SCOPED_SESSION_DESCRIPTION_TYPE)),
    ],
};
impl Model for v1::GetScopedCredentialsRequest {
    const MODEL: &'static Message = &GET_SCOPED_CREDENTIALS_REQUEST;
}

static GET_SCOPED_CREDENTIALS_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("SessionInfo", 2, Kind::Structure(&SCOPED_SESSION)),
        Member::one("SessionTokenUtilization", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 4, Kind::Integer(&ANY_NUMBER)),
        Member::one("ScopedPoliciesCount", 5, Kind::Integer(&ANY_NUMBER)),
        Member::one("SourceIdentity", 6, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetScopedCredentialsResponse {
    const MODEL: &'static Message = &GET_SCOPED_CREDENTIALS_RESPONSE;
}

static GET_SESSION_TOKEN_REQUEST: Message = Message {
    members: &[
        Member::one("DurationSeconds", 1, Kind::Integer(&DURATION_SECONDS_TYPE)),
        Member::one("SerialNumber", 2, Kind::Text(&SERIAL_NUMBER_TYPE)),
        Member::one("TokenCode", 3, Kind::Text(&TOKEN_CODE_TYPE)).hidden(),
        Member::one("MinimumSessionTokenSize", 4, Kind::Integer(&MINIMUM_SESSION_TOKEN_SIZE_TYPE)),
    ],
};
impl Model for v1::GetSessionTokenRequest {
    const MODEL: &'static Message = &GET_SESSION_TOKEN_REQUEST;
}

static GET_SESSION_TOKEN_RESPONSE: Message = Message {
    members: &[
        Member::one("Credentials", 1, Kind::Structure(&CREDENTIALS)),
        Member::one("SessionTokenUtilization", 2, Kind::Integer(&ANY_NUMBER)),
        Member::one("SessionTokenSize", 3, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::GetSessionTokenResponse {
    const MODEL: &'static Message = &GET_SESSION_TOKEN_RESPONSE;
}

static GET_TRUST_BUNDLES_REQUEST: Message =
    Message { members: &[Member::one("ProviderArn", 1, Kind::Text(&ARN_TYPE)).required()] };
impl Model for v1::GetTrustBundlesRequest {
    const MODEL: &'static Message = &GET_TRUST_BUNDLES_REQUEST;
}

static GET_TRUST_BUNDLES_RESPONSE: Message =
    Message { members: &[Member::list("TrustBundles", 1, Kind::Structure(&TRUST_BUNDLE_ENTRY), Length::any())] };
impl Model for v1::GetTrustBundlesResponse {
    const MODEL: &'static Message = &GET_TRUST_BUNDLES_RESPONSE;
}

static GET_WEB_IDENTITY_TOKEN_REQUEST: Message = Message {
    members: &[
        Member::list("Audience", 1, Kind::Text(&WEB_IDENTITY_TOKEN_AUDIENCE_STRING_TYPE), Length::any().min(1).max(10))
            .required(),
        Member::one("DurationSeconds", 2, Kind::Integer(&WEB_IDENTITY_TOKEN_DURATION_SECONDS_TYPE)),
        Member::one("SigningAlgorithm", 3, Kind::Text(&JWT_ALGORITHM_TYPE)).required(),
        Member::list("Tags", 4, Kind::Structure(&TAG), Length::any().max(50)),
        Member::one("Scope", 5, Kind::Text(&WEB_IDENTITY_TOKEN_SCOPE_TYPE)),
        Member::one("SubjectMode", 6, Kind::Enumeration(v1::WebIdentityTokenSubjectModeType::NAMES)),
        Member::one("TokenType", 7, Kind::Enumeration(v1::WebIdentityTokenTypeType::NAMES)),
    ],
};
impl Model for v1::GetWebIdentityTokenRequest {
    const MODEL: &'static Message = &GET_WEB_IDENTITY_TOKEN_REQUEST;
}

static GET_WEB_IDENTITY_TOKEN_RESPONSE: Message = Message {
    members: &[
        Member::one("WebIdentityToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Expiration", 2, Kind::Time),
    ],
};
impl Model for v1::GetWebIdentityTokenResponse {
    const MODEL: &'static Message = &GET_WEB_IDENTITY_TOKEN_RESPONSE;
}

static ISSUE_WORKLOAD_IDENTITY_CONTEXT_REQUEST: Message = Message {
    members: &[
        Member::one("WorkloadIdentityTemplateArn", 1, Kind::Text(&WORKLOAD_IDENTITY_TEMPLATE_ARN_TYPE)),
        Member::one("AttestationDocument", 2, Kind::Text(&ATTESTATION_DOCUMENT_TYPE)).required(),
        Member::one("TargetRoleArn", 3, Kind::Text(&ARN_TYPE)),
        Member::one("DurationSeconds", 4, Kind::Integer(&WORKLOAD_IDENTITY_CONTEXT_DURATION_SECONDS_TYPE)),
        Member::one("SessionDurationSeconds", 5, Kind::Integer(&WORKLOAD_IDENTITY_SESSION_DURATION_SECONDS_TYPE)),
    ],
};
impl Model for v1::IssueWorkloadIdentityContextRequest {
    const MODEL: &'static Message = &ISSUE_WORKLOAD_IDENTITY_CONTEXT_REQUEST;
}

static ISSUE_WORKLOAD_IDENTITY_CONTEXT_RESPONSE: Message = Message {
    members: &[
        Member::one("ProvidedContext", 1, Kind::Structure(&PROVIDED_CONTEXT)),
        Member::one("Subject", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Audience", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Expiration", 4, Kind::Time),
        Member::one("SessionExpiration", 5, Kind::Time),
    ],
};
impl Model for v1::IssueWorkloadIdentityContextResponse {
    const MODEL: &'static Message = &ISSUE_WORKLOAD_IDENTITY_CONTEXT_RESPONSE;
}

static POLICY_DESCRIPTOR_TYPE: Message = Message { members: &[Member::one("arn", 1, Kind::Text(&ARN_TYPE))] };
impl Model for v1::PolicyDescriptorType {
    const MODEL: &'static Message = &POLICY_DESCRIPTOR_TYPE;
}

static TAG: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&TAG_KEY_TYPE)).required(),
        Member::one("Value", 2, Kind::Text(&TAG_VALUE_TYPE)).required(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static PROVIDED_CONTEXT: Message = Message {
    members: &[
        Member::one("ProviderArn", 1, Kind::Text(&ARN_TYPE)),
        Member::one("ContextAssertion", 2, Kind::Text(&CONTEXT_ASSERTION_TYPE)),
    ],
};
impl Model for v1::ProvidedContext {
    const MODEL: &'static Message = &PROVIDED_CONTEXT;
}

static CREDENTIALS: Message = Message {
    members: &[
        Member::one("AccessKeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SecretAccessKey", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("SessionToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Expiration", 4, Kind::Time),
    ],
};
impl Model for v1::Credentials {
    const MODEL: &'static Message = &CREDENTIALS;
}

static ASSUMED_ROLE_USER: Message = Message {
    members: &[Member::one("AssumedRoleId", 1, Kind::Text(&ANY_TEXT)), Member::one("Arn", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::AssumedRoleUser {
    const MODEL: &'static Message = &ASSUMED_ROLE_USER;
}

static ORIGIN_IDENTITY: Message = Message {
    members: &[
        Member::one("Subject", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("SubjectType", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("Issuer", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("FederatedProviderArn", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::OriginIdentity {
    const MODEL: &'static Message = &ORIGIN_IDENTITY;
}

static TRANSACTION_CONTEXT: Message =
    Message { members: &[Member::map("IdentityProvider", 1, Kind::Text(&ANY_TEXT)).hidden()] };
impl Model for v1::TransactionContext {
    const MODEL: &'static Message = &TRANSACTION_CONTEXT;
}

static TRUSTED_IDENTITY_PROPAGATION_CONTEXT: Message = Message {
    members: &[
        Member::one("OriginIdentity", 1, Kind::Structure(&ORIGIN_IDENTITY)),
        Member::one("TransactionContext", 2, Kind::Structure(&TRANSACTION_CONTEXT)),
    ],
};
impl Model for v1::TrustedIdentityPropagationContext {
    const MODEL: &'static Message = &TRUSTED_IDENTITY_PROPAGATION_CONTEXT;
}

static FEDERATED_USER: Message = Message {
    members: &[Member::one("FederatedUserId", 1, Kind::Text(&ANY_TEXT)), Member::one("Arn", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::FederatedUser {
    const MODEL: &'static Message = &FEDERATED_USER;
}

static SCOPED_SESSION: Message = Message {
    members: &[Member::one("ScopedSessionId", 1, Kind::Text(&ANY_TEXT)), Member::one("Arn", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::ScopedSession {
    const MODEL: &'static Message = &SCOPED_SESSION;
}

static TRUST_BUNDLE_ENTRY: Message = Message {
    members: &[Member::one("TrustDomain", 1, Kind::Text(&ANY_TEXT)), Member::one("Bundle", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::TrustBundleEntry {
    const MODEL: &'static Message = &TRUST_BUNDLE_ENTRY;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 16] = [
            &super::ACCESS_KEY_ID_TYPE,
            &super::ARN_TYPE,
            &super::CERTIFICATE_SIGNING_REQUEST_TYPE,
            &super::EXTERNAL_ID_TYPE,
            &super::ROLE_SESSION_NAME_TYPE,
            &super::SCOPED_SESSION_DESCRIPTION_TYPE,
            &super::SERIAL_NUMBER_TYPE,
            &super::SESSION_POLICY_DOCUMENT_TYPE,
            &super::SOURCE_IDENTITY_TYPE,
            &super::TAG_KEY_TYPE,
            &super::TAG_VALUE_TYPE,
            &super::TOKEN_CODE_TYPE,
            &super::UNRESTRICTED_SESSION_POLICY_DOCUMENT_TYPE,
            &super::USER_NAME_TYPE,
            &super::WEB_IDENTITY_TOKEN_SCOPE_TYPE,
            &super::WORKLOAD_IDENTITY_TEMPLATE_ARN_TYPE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
