//! AWS's model of the messages of acm.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acm::v1;
use crate::constraints::{ANY_NUMBER, ANY_TEXT, Blob, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};

static ACCOUNT_ID: Text = Text::matching("[0-9]{12}", "[0-9]{12}").min(12).max(12);
static ACME_ACCOUNT_ID: Text = Text::any().min(36).max(36);
static ACME_DOMAIN_VALIDATION_ARN: Text = Text::matching(
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+/acme-domain-validation/[a-zA-Z0-9-]+",
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+/acme-domain-validation/[a-zA-Z0-9-]+",
)
.min(1)
.max(200);
static ACME_ENDPOINT_ARN: Text = Text::matching(
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+",
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+",
)
.min(1)
.max(200);
static ACME_EXTERNAL_ACCOUNT_BINDING_ARN: Text = Text::matching(
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+/acme-external-account-binding/[a-zA-Z0-9-]+",
    "arn:aws[a-z-]*:acm:[a-z0-9-]+:[0-9]{12}:acme-endpoint/[a-zA-Z0-9-]+/acme-external-account-binding/[a-zA-Z0-9-]+",
)
.min(1)
.max(200);
static ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm:[\\w+=/,.@-]*:[0-9]+:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm:[0-9A-Za-z_+=/,.@-]*:[0-9]+:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(20)
.max(2048);
static CERTIFICATE_ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm:[\\w+=/,.@-]*:[0-9]+:certificate/[\\w+=,.@-]+.*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm:[0-9A-Za-z_+=/,.@-]*:[0-9]+:certificate/[0-9A-Za-z_+=,.@-]+.*",
)
.min(20)
.max(2048);
static CERTIFICATE_BODY_BLOB: Blob = Blob::any().min(1).max(32768);
static CERTIFICATE_CHAIN_BLOB: Blob = Blob::any().min(1).max(2097152);
static CERTIFICATE_SERIAL_NUMBER: Text = Text::any().max(128);
static CONTENT_HASH_IDENTIFIER: Text = Text::matching("[a-z0-9]{1,64}", "[a-z0-9]{1,64}").min(1).max(64);
static DELETE_MEMBER_CERTIFICATE_AUTHORITY_INPUT_PERMANENT_DELETION_TIME_IN_DAYS_INTEGER: Number =
    Number::any().min(7).max(30);
static DOMAIN_NAME: Text = Text::matching(
    "((?!-)[a-z0-9-]{0,62}[a-z0-9]\\.)+(?!-)[a-z0-9-]{1,62}[a-z0-9]",
    "([a-z0-9]([a-z0-9-]*[a-z0-9])?\\.)*[a-z0-9]([a-z0-9-]*[a-z0-9])?",
)
.min(1)
.max(253);
static DOMAIN_NAME_STRING: Text = Text::matching(
    "(\\*\\.)?(((?!-)[A-Za-z0-9-]{0,62}[A-Za-z0-9])\\.)+((?!-)[A-Za-z0-9-]{1,62}[A-Za-z0-9])",
    "(\\*\\.)?([A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?\\.)+[A-Za-z0-9][A-Za-z0-9-]{0,61}[A-Za-z0-9]",
)
.min(1)
.max(253);
static EXPIRATION_VALUE_LONG: Number = Number::any().min(1);
static FILTER_STRING: Text = Text::any().min(1).max(256);
static HOSTED_ZONE_ID: Text = Text::matching("Z[A-Z0-9]+", "Z[A-Z0-9]+").min(1).max(32);
static IDEMPOTENCY_TOKEN: Text = Text::matching("\\w+", "[0-9A-Za-z_]+").min(1).max(32);
static INVENTORY_ACCOUNT_ID: Text = Text::matching("[0-9]{12}", "[0-9]{12}").min(12).max(12);
static INVENTORY_CERTIFICATE_AUTHORITY_ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm-pca:[\\w+=/,.@-]*:[0-9]+:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm-pca:[0-9A-Za-z_+=/,.@-]*:[0-9]+:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(5)
.max(200);
static INVENTORY_DOMAIN_NAME: Text = Text::any().min(1).max(253);
static INVENTORY_EXPIRY_NOTIFICATION_LEAD_TIME_DAYS_INTEGER: Number = Number::any().min(7).max(90);
static INVENTORY_ISSUER_DN: Text = Text::any().min(1).max(1024);
static INVENTORY_NOTIFICATION_TOPIC_ARN: Text = Text::matching(
    "arn:aws(-[a-z]+)*:sns:[a-z]{2,}(-[a-z]+)+-[0-9]+:[0-9]{12}:([A-Za-z0-9_-]{1,256}|[A-Za-z0-9_-]{1,251}\\.fifo)",
    "arn:aws(-[a-z]+)*:sns:[a-z]{2,}(-[a-z]+)+-[0-9]+:[0-9]{12}:([A-Za-z0-9_-]{1,256}|[A-Za-z0-9_-]{1,251}\\.fifo)",
)
.min(1)
.max(1024);
static INVENTORY_REGION: Text =
    Text::matching("[a-z]{2,4}(-[a-z]+)+-[0-9]+", "[a-z]{2,4}(-[a-z]+)+-[0-9]+").min(1).max(32);
static INVENTORY_SIGNATURE_ALGORITHM: Text = Text::any().min(1).max(128);
static LIST_ACME_ACCOUNTS_REQUEST_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_ACME_DOMAIN_VALIDATIONS_REQUEST_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_ACME_ENDPOINTS_REQUEST_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_REQUEST_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_INVENTORY_FINDINGS_INPUT_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_INVENTORY_FINDINGS_INPUT_NEXT_TOKEN_STRING: Text = Text::any().min(1).max(2048);
static LIST_INVENTORY_RELATED_RESOURCES_INPUT_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_INVENTORY_RELATED_RESOURCES_INPUT_NEXT_TOKEN_STRING: Text = Text::any().min(1).max(2048);
static LIST_INVENTORY_USAGES_INPUT_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static LIST_INVENTORY_USAGES_INPUT_NEXT_TOKEN_STRING: Text = Text::any().min(1).max(2048);
static MAX_ITEMS: Number = Number::any().min(1).max(1000);
static MEMBER_CERTIFICATE_ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm:[\\w+=/,.@-]*:[0-9]+:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm:[0-9A-Za-z_+=/,.@-]*:[0-9]+:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(20)
.max(2048);
static MEMBER_CERTIFICATE_AUTHORITY_ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm-pca:[\\w+=/,.@-]*:[0-9]+:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm-pca:[0-9A-Za-z_+=/,.@-]*:[0-9]+:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(5)
.max(200);
static NEXT_TOKEN: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]*", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]*")
        .min(1)
        .max(10000);
static ORGANIZATIONAL_UNIT_ID: Text =
    Text::matching("ou-[0-9a-z]{4,32}-[a-z0-9]{8,32}", "ou-[0-9a-z]{4,32}-[a-z0-9]{8,32}").min(16).max(68);
static PASSPHRASE_BLOB: Blob = Blob::any().min(4).max(128).sensitive();
static PCA_ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm-pca:[\\w+=/,.@-]*:[0-9]+:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm-pca:[0-9A-Za-z_+=/,.@-]*:[0-9]+:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(20)
.max(2048);
static POSITIVE_INTEGER: Number = Number::any().min(1);
static PRIVATE_CA_CERTIFICATE_ARN: Text = Text::matching("arn:[\\w+=/,.@-]+:acm-pca:[\\w+=/,.@-]*:[0-9]+:certificate-authority/[\\w+=,.@-]+/certificate/[\\w+=,.@-]+", "arn:[0-9A-Za-z_+=/,.@-]+:acm-pca:[0-9A-Za-z_+=/,.@-]*:[0-9]+:certificate-authority/[0-9A-Za-z_+=,.@-]+/certificate/[0-9A-Za-z_+=,.@-]+").min(5).max(200);
static PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_CNAME_STRING: Text =
    Text::matching("[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*", "[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*").max(253);
static PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_PATH_STRING: Text = Text::matching(
    "(/|[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+(/[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+)*)",
    "(/|[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+(/[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+)*)",
)
.max(253);
static PRIVATE_CA_CRL_CONFIGURATION_EXPIRATION_IN_DAYS_INTEGER: Number = Number::any().min(1).max(5000);
static PRIVATE_CA_OCSP_CONFIGURATION_OCSP_CUSTOM_CNAME_STRING: Text =
    Text::matching("[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*", "[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*").max(253);
static PRIVATE_KEY_BLOB: Blob = Blob::any().min(1).max(8192).sensitive();
static PUT_INVENTORY_CONFIGURATION_INPUT_DATA_RETENTION_DAYS_INTEGER: Number = Number::any().min(90).max(365);
static REGION: Text = Text::matching("[a-z]{2,4}(-[a-z]+)+-[0-9]+", "[a-z]{2,4}(-[a-z]+)+-[0-9]+").min(6).max(32);
static ROLE_ARN: Text =
    Text::matching("arn:aws[a-z-]*:iam::[0-9]{12}:role/.+", "arn:aws[a-z-]*:iam::[0-9]{12}:role/.+").min(1).max(2048);
static SEARCH_INVENTORY_INPUT_MAX_RESULTS_INTEGER: Number = Number::any().min(1).max(100);
static SEARCH_INVENTORY_INPUT_NEXT_TOKEN_STRING: Text = Text::any().min(1).max(2048);
static SEARCH_MAX_RESULTS: Number = Number::any().min(1).max(500);
static SERIAL_NUMBER: Text =
    Text::matching("[0-9a-f]{2}(:[0-9a-f]{2}){1,19}", "[0-9a-f]{2}(:[0-9a-f]{2}){1,19}").min(2).max(59);
static TAG_KEY: Text =
    Text::matching("([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)", "([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)").min(1).max(128);
static TAG_VALUE: Text =
    Text::matching("([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)", "([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)").max(256);

static ADD_TAGS_TO_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::AddTagsToCertificateRequest {
    const MODEL: &'static Message = &ADD_TAGS_TO_CERTIFICATE_REQUEST;
}

static ADD_TAGS_TO_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddTagsToCertificateResponse {
    const MODEL: &'static Message = &ADD_TAGS_TO_CERTIFICATE_RESPONSE;
}

static CREATE_ACME_DOMAIN_VALIDATION_REQUEST: Message = Message {
    members: &[
        Member::one("IdempotencyToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
        Member::one("DomainName", 3, Kind::Text(&DOMAIN_NAME)).required(),
        Member::one("PrevalidationOptions", 4, Kind::Structure(&PREVALIDATION_OPTIONS)).required(),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::CreateAcmeDomainValidationRequest {
    const MODEL: &'static Message = &CREATE_ACME_DOMAIN_VALIDATION_REQUEST;
}

static CREATE_ACME_DOMAIN_VALIDATION_RESPONSE: Message =
    Message { members: &[Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CreateAcmeDomainValidationResponse {
    const MODEL: &'static Message = &CREATE_ACME_DOMAIN_VALIDATION_RESPONSE;
}

static CREATE_ACME_ENDPOINT_REQUEST: Message = Message {
    members: &[
        Member::one("IdempotencyToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("AuthorizationBehavior", 2, Kind::Enumeration(v1::AcmeAuthorizationBehavior::NAMES)).required(),
        Member::one("Contact", 3, Kind::Enumeration(v1::AcmeContact::NAMES)),
        Member::one("CertificateAuthority", 4, Kind::Structure(&CERTIFICATE_AUTHORITY)).required(),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().min(1).max(50)),
        Member::list("CertificateTags", 6, Kind::Structure(&TAG), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::CreateAcmeEndpointRequest {
    const MODEL: &'static Message = &CREATE_ACME_ENDPOINT_REQUEST;
}

static CREATE_ACME_ENDPOINT_RESPONSE: Message =
    Message { members: &[Member::one("AcmeEndpointArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CreateAcmeEndpointResponse {
    const MODEL: &'static Message = &CREATE_ACME_ENDPOINT_RESPONSE;
}

static CREATE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST: Message = Message {
    members: &[
        Member::one("IdempotencyToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
        Member::one("RoleArn", 3, Kind::Text(&ROLE_ARN)).required(),
        Member::one("Expiration", 4, Kind::Structure(&EXPIRATION)),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::CreateAcmeExternalAccountBindingRequest {
    const MODEL: &'static Message = &CREATE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST;
}

static CREATE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE: Message =
    Message { members: &[Member::one("ExternalAccountBinding", 1, Kind::Structure(&ACME_EXTERNAL_ACCOUNT_BINDING))] };
impl Model for v1::CreateAcmeExternalAccountBindingResponse {
    const MODEL: &'static Message = &CREATE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE;
}

static DELETE_ACME_DOMAIN_VALIDATION_REQUEST: Message = Message {
    members: &[Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ACME_DOMAIN_VALIDATION_ARN)).required()],
};
impl Model for v1::DeleteAcmeDomainValidationRequest {
    const MODEL: &'static Message = &DELETE_ACME_DOMAIN_VALIDATION_REQUEST;
}

static DELETE_ACME_DOMAIN_VALIDATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAcmeDomainValidationResponse {
    const MODEL: &'static Message = &DELETE_ACME_DOMAIN_VALIDATION_RESPONSE;
}

static DELETE_ACME_ENDPOINT_REQUEST: Message =
    Message { members: &[Member::one("AcmeEndpointArn", 1, Kind::Text(&ACME_ENDPOINT_ARN)).required()] };
impl Model for v1::DeleteAcmeEndpointRequest {
    const MODEL: &'static Message = &DELETE_ACME_ENDPOINT_REQUEST;
}

static DELETE_ACME_ENDPOINT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAcmeEndpointResponse {
    const MODEL: &'static Message = &DELETE_ACME_ENDPOINT_RESPONSE;
}

static DELETE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ACME_EXTERNAL_ACCOUNT_BINDING_ARN)).required()
    ],
};
impl Model for v1::DeleteAcmeExternalAccountBindingRequest {
    const MODEL: &'static Message = &DELETE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST;
}

static DELETE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAcmeExternalAccountBindingResponse {
    const MODEL: &'static Message = &DELETE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE;
}

static DELETE_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::DeleteCertificateRequest {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_REQUEST;
}

static DELETE_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteCertificateResponse {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_RESPONSE;
}

static DELETE_MEMBER_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&MEMBER_CERTIFICATE_ARN)).required()] };
impl Model for v1::DeleteMemberCertificateRequest {
    const MODEL: &'static Message = &DELETE_MEMBER_CERTIFICATE_REQUEST;
}

static DELETE_MEMBER_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteMemberCertificateResponse {
    const MODEL: &'static Message = &DELETE_MEMBER_CERTIFICATE_RESPONSE;
}

static DELETE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&MEMBER_CERTIFICATE_AUTHORITY_ARN)).required(),
        Member::one(
            "PermanentDeletionTimeInDays",
            2,
            Kind::Integer(&DELETE_MEMBER_CERTIFICATE_AUTHORITY_INPUT_PERMANENT_DELETION_TIME_IN_DAYS_INTEGER),
        ),
    ],
};
impl Model for v1::DeleteMemberCertificateAuthorityRequest {
    const MODEL: &'static Message = &DELETE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST;
}

static DELETE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteMemberCertificateAuthorityResponse {
    const MODEL: &'static Message = &DELETE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE;
}

static DESCRIBE_ACME_ACCOUNT_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeEndpointArn", 1, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
        Member::one("AccountUrl", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::DescribeAcmeAccountRequest {
    const MODEL: &'static Message = &DESCRIBE_ACME_ACCOUNT_REQUEST;
}

static DESCRIBE_ACME_ACCOUNT_RESPONSE: Message =
    Message { members: &[Member::one("AcmeAccount", 1, Kind::Structure(&ACME_ACCOUNT))] };
impl Model for v1::DescribeAcmeAccountResponse {
    const MODEL: &'static Message = &DESCRIBE_ACME_ACCOUNT_RESPONSE;
}

static DESCRIBE_ACME_DOMAIN_VALIDATION_REQUEST: Message = Message {
    members: &[Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ACME_DOMAIN_VALIDATION_ARN)).required()],
};
impl Model for v1::DescribeAcmeDomainValidationRequest {
    const MODEL: &'static Message = &DESCRIBE_ACME_DOMAIN_VALIDATION_REQUEST;
}

static DESCRIBE_ACME_DOMAIN_VALIDATION_RESPONSE: Message =
    Message { members: &[Member::one("AcmeDomainValidation", 1, Kind::Structure(&ACME_DOMAIN_VALIDATION))] };
impl Model for v1::DescribeAcmeDomainValidationResponse {
    const MODEL: &'static Message = &DESCRIBE_ACME_DOMAIN_VALIDATION_RESPONSE;
}

static DESCRIBE_ACME_ENDPOINT_REQUEST: Message =
    Message { members: &[Member::one("AcmeEndpointArn", 1, Kind::Text(&ACME_ENDPOINT_ARN)).required()] };
impl Model for v1::DescribeAcmeEndpointRequest {
    const MODEL: &'static Message = &DESCRIBE_ACME_ENDPOINT_REQUEST;
}

static DESCRIBE_ACME_ENDPOINT_RESPONSE: Message =
    Message { members: &[Member::one("AcmeEndpoint", 1, Kind::Structure(&ACME_ENDPOINT))] };
impl Model for v1::DescribeAcmeEndpointResponse {
    const MODEL: &'static Message = &DESCRIBE_ACME_ENDPOINT_RESPONSE;
}

static DESCRIBE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ACME_EXTERNAL_ACCOUNT_BINDING_ARN)).required()
    ],
};
impl Model for v1::DescribeAcmeExternalAccountBindingRequest {
    const MODEL: &'static Message = &DESCRIBE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST;
}

static DESCRIBE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE: Message =
    Message { members: &[Member::one("ExternalAccountBinding", 1, Kind::Structure(&ACME_EXTERNAL_ACCOUNT_BINDING))] };
impl Model for v1::DescribeAcmeExternalAccountBindingResponse {
    const MODEL: &'static Message = &DESCRIBE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE;
}

static DESCRIBE_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::DescribeCertificateRequest {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_REQUEST;
}

static DESCRIBE_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::one("Certificate", 1, Kind::Structure(&CERTIFICATE_DETAIL))] };
impl Model for v1::DescribeCertificateResponse {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_RESPONSE;
}

static EXPORT_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Passphrase", 2, Kind::Blob(&PASSPHRASE_BLOB)).required().hidden(),
    ],
};
impl Model for v1::ExportCertificateRequest {
    const MODEL: &'static Message = &EXPORT_CERTIFICATE_REQUEST;
}

static EXPORT_CERTIFICATE_RESPONSE: Message = Message {
    members: &[
        Member::one("Certificate", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateChain", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PrivateKey", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ExportCertificateResponse {
    const MODEL: &'static Message = &EXPORT_CERTIFICATE_RESPONSE;
}

static GET_ACCOUNT_CONFIGURATION_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetAccountConfigurationRequest {
    const MODEL: &'static Message = &GET_ACCOUNT_CONFIGURATION_REQUEST;
}

static GET_ACCOUNT_CONFIGURATION_RESPONSE: Message =
    Message { members: &[Member::one("ExpiryEvents", 1, Kind::Structure(&EXPIRY_EVENTS_CONFIGURATION))] };
impl Model for v1::GetAccountConfigurationResponse {
    const MODEL: &'static Message = &GET_ACCOUNT_CONFIGURATION_RESPONSE;
}

static GET_ACME_EXTERNAL_ACCOUNT_BINDING_CREDENTIALS_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ACME_EXTERNAL_ACCOUNT_BINDING_ARN)).required()
    ],
};
impl Model for v1::GetAcmeExternalAccountBindingCredentialsRequest {
    const MODEL: &'static Message = &GET_ACME_EXTERNAL_ACCOUNT_BINDING_CREDENTIALS_REQUEST;
}

static GET_ACME_EXTERNAL_ACCOUNT_BINDING_CREDENTIALS_RESPONSE: Message = Message {
    members: &[
        Member::one("KeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("MacKey", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetAcmeExternalAccountBindingCredentialsResponse {
    const MODEL: &'static Message = &GET_ACME_EXTERNAL_ACCOUNT_BINDING_CREDENTIALS_RESPONSE;
}

static GET_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::GetCertificateRequest {
    const MODEL: &'static Message = &GET_CERTIFICATE_REQUEST;
}

static GET_CERTIFICATE_RESPONSE: Message = Message {
    members: &[
        Member::one("Certificate", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateChain", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetCertificateResponse {
    const MODEL: &'static Message = &GET_CERTIFICATE_RESPONSE;
}

static GET_INVENTORY_CONFIGURATION_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetInventoryConfigurationRequest {
    const MODEL: &'static Message = &GET_INVENTORY_CONFIGURATION_REQUEST;
}

static GET_INVENTORY_CONFIGURATION_RESPONSE: Message =
    Message { members: &[Member::one("Configuration", 1, Kind::Structure(&INVENTORY_CONFIGURATION))] };
impl Model for v1::GetInventoryConfigurationResponse {
    const MODEL: &'static Message = &GET_INVENTORY_CONFIGURATION_RESPONSE;
}

static GET_INVENTORY_INSIGHTS_REQUEST: Message = Message {
    members: &[Member::list(
        "RequestedAggregates",
        1,
        Kind::Structure(&INVENTORY_AGGREGATE_REQUEST),
        Length::any().max(25),
    )
    .required()],
};
impl Model for v1::GetInventoryInsightsRequest {
    const MODEL: &'static Message = &GET_INVENTORY_INSIGHTS_REQUEST;
}

static GET_INVENTORY_INSIGHTS_RESPONSE: Message = Message {
    members: &[
        Member::one("CertificateCount", 1, Kind::Long(&ANY_NUMBER)),
        Member::one("UpdatedAt", 2, Kind::Time),
        Member::list("Aggregates", 3, Kind::Structure(&INVENTORY_AGGREGATE_RESULT), Length::any()),
    ],
};
impl Model for v1::GetInventoryInsightsResponse {
    const MODEL: &'static Message = &GET_INVENTORY_INSIGHTS_RESPONSE;
}

static IMPORT_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)),
        Member::one("Certificate", 2, Kind::Blob(&CERTIFICATE_BODY_BLOB)).required().hidden(),
        Member::one("PrivateKey", 3, Kind::Blob(&PRIVATE_KEY_BLOB)).required().hidden(),
        Member::one("CertificateChain", 4, Kind::Blob(&CERTIFICATE_CHAIN_BLOB)).hidden(),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().min(1).max(50)),
    ],
};
impl Model for v1::ImportCertificateRequest {
    const MODEL: &'static Message = &IMPORT_CERTIFICATE_REQUEST;
}

static IMPORT_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::ImportCertificateResponse {
    const MODEL: &'static Message = &IMPORT_CERTIFICATE_RESPONSE;
}

static LIST_ACME_ACCOUNTS_REQUEST: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_ACME_ACCOUNTS_REQUEST_MAX_RESULTS_INTEGER)),
        Member::one("AcmeEndpointArn", 3, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
    ],
};
impl Model for v1::ListAcmeAccountsRequest {
    const MODEL: &'static Message = &LIST_ACME_ACCOUNTS_REQUEST;
}

static LIST_ACME_ACCOUNTS_RESPONSE: Message = Message {
    members: &[
        Member::list("AcmeAccounts", 1, Kind::Structure(&ACME_ACCOUNT_SUMMARY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAcmeAccountsResponse {
    const MODEL: &'static Message = &LIST_ACME_ACCOUNTS_RESPONSE;
}

static LIST_ACME_DOMAIN_VALIDATIONS_REQUEST: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_ACME_DOMAIN_VALIDATIONS_REQUEST_MAX_RESULTS_INTEGER)),
        Member::one("AcmeEndpointArn", 3, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
    ],
};
impl Model for v1::ListAcmeDomainValidationsRequest {
    const MODEL: &'static Message = &LIST_ACME_DOMAIN_VALIDATIONS_REQUEST;
}

static LIST_ACME_DOMAIN_VALIDATIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("AcmeDomainValidations", 1, Kind::Structure(&ACME_DOMAIN_VALIDATION_SUMMARY), Length::any())
            .written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAcmeDomainValidationsResponse {
    const MODEL: &'static Message = &LIST_ACME_DOMAIN_VALIDATIONS_RESPONSE;
}

static LIST_ACME_ENDPOINTS_REQUEST: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_ACME_ENDPOINTS_REQUEST_MAX_RESULTS_INTEGER)),
    ],
};
impl Model for v1::ListAcmeEndpointsRequest {
    const MODEL: &'static Message = &LIST_ACME_ENDPOINTS_REQUEST;
}

static LIST_ACME_ENDPOINTS_RESPONSE: Message = Message {
    members: &[
        Member::list("AcmeEndpoints", 1, Kind::Structure(&ACME_ENDPOINT_SUMMARY), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAcmeEndpointsResponse {
    const MODEL: &'static Message = &LIST_ACME_ENDPOINTS_RESPONSE;
}

static LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_REQUEST: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_REQUEST_MAX_RESULTS_INTEGER)),
        Member::one("AcmeEndpointArn", 3, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
    ],
};
impl Model for v1::ListAcmeExternalAccountBindingsRequest {
    const MODEL: &'static Message = &LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_REQUEST;
}

static LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_RESPONSE: Message = Message {
    members: &[
        Member::list(
            "ExternalAccountBindings",
            1,
            Kind::Structure(&ACME_EXTERNAL_ACCOUNT_BINDING_SUMMARY),
            Length::any(),
        )
        .written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAcmeExternalAccountBindingsResponse {
    const MODEL: &'static Message = &LIST_ACME_EXTERNAL_ACCOUNT_BINDINGS_RESPONSE;
}

static LIST_CERTIFICATE_DOMAIN_VALIDATIONS_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&CERTIFICATE_ARN)).required(),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS)),
    ],
};
impl Model for v1::ListCertificateDomainValidationsRequest {
    const MODEL: &'static Message = &LIST_CERTIFICATE_DOMAIN_VALIDATIONS_REQUEST;
}

static LIST_CERTIFICATE_DOMAIN_VALIDATIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("DomainValidationSummaryList", 1, Kind::Structure(&DOMAIN_VALIDATION_SUMMARY), Length::any())
            .written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListCertificateDomainValidationsResponse {
    const MODEL: &'static Message = &LIST_CERTIFICATE_DOMAIN_VALIDATIONS_RESPONSE;
}

static LIST_CERTIFICATES_REQUEST: Message = Message {
    members: &[
        Member::list("CertificateStatuses", 1, Kind::Enumeration(v1::CertificateStatus::NAMES), Length::any()),
        Member::list(
            "CertificateKeyPairOrigins",
            2,
            Kind::Enumeration(v1::CertificateKeyPairOrigin::NAMES),
            Length::any().min(1).max(3),
        ),
        Member::one("Includes", 3, Kind::Structure(&FILTERS)),
        Member::one("NextToken", 4, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("MaxItems", 5, Kind::Integer(&MAX_ITEMS)),
        Member::one("SortBy", 6, Kind::Enumeration(v1::SortBy::NAMES)),
        Member::one("SortOrder", 7, Kind::Enumeration(v1::SortOrder::NAMES)),
        Member::list(
            "RootHierarchyTypes",
            8,
            Kind::Enumeration(v1::RootHierarchyType::NAMES),
            Length::any().min(1).max(5),
        ),
    ],
};
impl Model for v1::ListCertificatesRequest {
    const MODEL: &'static Message = &LIST_CERTIFICATES_REQUEST;
}

static LIST_CERTIFICATES_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("CertificateSummaryList", 2, Kind::Structure(&CERTIFICATE_SUMMARY), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListCertificatesResponse {
    const MODEL: &'static Message = &LIST_CERTIFICATES_RESPONSE;
}

static LIST_INVENTORY_FINDINGS_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateIdentifier", 1, Kind::Text(&CONTENT_HASH_IDENTIFIER)).required(),
        Member::one("Severity", 2, Kind::Enumeration(v1::FindingSeverity::NAMES)),
        Member::one("MaxResults", 3, Kind::Integer(&LIST_INVENTORY_FINDINGS_INPUT_MAX_RESULTS_INTEGER)),
        Member::one("NextToken", 4, Kind::Text(&LIST_INVENTORY_FINDINGS_INPUT_NEXT_TOKEN_STRING)).hidden(),
    ],
};
impl Model for v1::ListInventoryFindingsRequest {
    const MODEL: &'static Message = &LIST_INVENTORY_FINDINGS_REQUEST;
}

static LIST_INVENTORY_FINDINGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Findings", 1, Kind::Structure(&INVENTORY_FINDING), Length::any()).written_empty(),
        Member::one("HighestFindingSeverity", 2, Kind::Enumeration(v1::CertificateHealthSeverity::NAMES)),
        Member::one("NextToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("TotalCount", 4, Kind::Long(&ANY_NUMBER)),
        Member::one("TotalCountRelation", 5, Kind::Enumeration(v1::TotalCountRelation::NAMES)),
    ],
};
impl Model for v1::ListInventoryFindingsResponse {
    const MODEL: &'static Message = &LIST_INVENTORY_FINDINGS_RESPONSE;
}

static LIST_INVENTORY_RELATED_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateIdentifier", 1, Kind::Text(&CONTENT_HASH_IDENTIFIER)).required(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_INVENTORY_RELATED_RESOURCES_INPUT_MAX_RESULTS_INTEGER)),
        Member::one("NextToken", 3, Kind::Text(&LIST_INVENTORY_RELATED_RESOURCES_INPUT_NEXT_TOKEN_STRING)).hidden(),
    ],
};
impl Model for v1::ListInventoryRelatedResourcesRequest {
    const MODEL: &'static Message = &LIST_INVENTORY_RELATED_RESOURCES_REQUEST;
}

static LIST_INVENTORY_RELATED_RESOURCES_RESPONSE: Message = Message {
    members: &[
        Member::list("RelatedResources", 1, Kind::Structure(&INVENTORY_RELATED_RESOURCE), Length::any())
            .written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("TotalCount", 3, Kind::Long(&ANY_NUMBER)),
        Member::one("TotalCountRelation", 4, Kind::Enumeration(v1::TotalCountRelation::NAMES)),
    ],
};
impl Model for v1::ListInventoryRelatedResourcesResponse {
    const MODEL: &'static Message = &LIST_INVENTORY_RELATED_RESOURCES_RESPONSE;
}

static LIST_INVENTORY_USAGES_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateIdentifier", 1, Kind::Text(&CONTENT_HASH_IDENTIFIER)).required(),
        Member::one("MaxResults", 2, Kind::Integer(&LIST_INVENTORY_USAGES_INPUT_MAX_RESULTS_INTEGER)),
        Member::one("NextToken", 3, Kind::Text(&LIST_INVENTORY_USAGES_INPUT_NEXT_TOKEN_STRING)).hidden(),
    ],
};
impl Model for v1::ListInventoryUsagesRequest {
    const MODEL: &'static Message = &LIST_INVENTORY_USAGES_REQUEST;
}

static LIST_INVENTORY_USAGES_RESPONSE: Message = Message {
    members: &[
        Member::list("Usages", 1, Kind::Structure(&INVENTORY_USAGE), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("TotalCount", 3, Kind::Long(&ANY_NUMBER)),
        Member::one("TotalCountRelation", 4, Kind::Enumeration(v1::TotalCountRelation::NAMES)),
    ],
};
impl Model for v1::ListInventoryUsagesResponse {
    const MODEL: &'static Message = &LIST_INVENTORY_USAGES_RESPONSE;
}

static LIST_TAGS_FOR_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::ListTagsForCertificateRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_CERTIFICATE_REQUEST;
}

static LIST_TAGS_FOR_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForCertificateResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_CERTIFICATE_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message =
    Message { members: &[Member::one("ResourceArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static PUT_ACCOUNT_CONFIGURATION_REQUEST: Message = Message {
    members: &[
        Member::one("ExpiryEvents", 1, Kind::Structure(&EXPIRY_EVENTS_CONFIGURATION)),
        Member::one("IdempotencyToken", 2, Kind::Text(&IDEMPOTENCY_TOKEN)).required().hidden(),
    ],
};
impl Model for v1::PutAccountConfigurationRequest {
    const MODEL: &'static Message = &PUT_ACCOUNT_CONFIGURATION_REQUEST;
}

static PUT_ACCOUNT_CONFIGURATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutAccountConfigurationResponse {
    const MODEL: &'static Message = &PUT_ACCOUNT_CONFIGURATION_RESPONSE;
}

static PUT_INVENTORY_CONFIGURATION_REQUEST: Message = Message {
    members: &[
        Member::one("RegionalScope", 1, Kind::Structure(&REGIONAL_SCOPE)).required(),
        Member::one("AccountScope", 2, Kind::Structure(&ACCOUNT_SCOPE)).required(),
        Member::one(
            "DataRetentionDays",
            3,
            Kind::Integer(&PUT_INVENTORY_CONFIGURATION_INPUT_DATA_RETENTION_DAYS_INTEGER),
        ),
        Member::one("Status", 4, Kind::Enumeration(v1::InventoryStatus::NAMES)).required(),
        Member::one("LifecycleManagement", 5, Kind::Structure(&LIFECYCLE_MANAGEMENT)),
        Member::one("ExpiryNotification", 6, Kind::Structure(&INVENTORY_EXPIRY_NOTIFICATION)),
        Member::one("InventoryTier", 7, Kind::Enumeration(v1::InventoryTier::NAMES)),
    ],
};
impl Model for v1::PutInventoryConfigurationRequest {
    const MODEL: &'static Message = &PUT_INVENTORY_CONFIGURATION_REQUEST;
}

static PUT_INVENTORY_CONFIGURATION_RESPONSE: Message =
    Message { members: &[Member::one("Configuration", 1, Kind::Structure(&INVENTORY_CONFIGURATION))] };
impl Model for v1::PutInventoryConfigurationResponse {
    const MODEL: &'static Message = &PUT_INVENTORY_CONFIGURATION_RESPONSE;
}

static REMOVE_TAGS_FROM_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::RemoveTagsFromCertificateRequest {
    const MODEL: &'static Message = &REMOVE_TAGS_FROM_CERTIFICATE_REQUEST;
}

static REMOVE_TAGS_FROM_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveTagsFromCertificateResponse {
    const MODEL: &'static Message = &REMOVE_TAGS_FROM_CERTIFICATE_RESPONSE;
}

static RENEW_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::RenewCertificateRequest {
    const MODEL: &'static Message = &RENEW_CERTIFICATE_REQUEST;
}

static RENEW_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RenewCertificateResponse {
    const MODEL: &'static Message = &RENEW_CERTIFICATE_RESPONSE;
}

static RENEW_MEMBER_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&MEMBER_CERTIFICATE_ARN)).required()] };
impl Model for v1::RenewMemberCertificateRequest {
    const MODEL: &'static Message = &RENEW_MEMBER_CERTIFICATE_REQUEST;
}

static RENEW_MEMBER_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RenewMemberCertificateResponse {
    const MODEL: &'static Message = &RENEW_MEMBER_CERTIFICATE_RESPONSE;
}

static REQUEST_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("DomainName", 1, Kind::Text(&DOMAIN_NAME_STRING)).required(),
        Member::one("ValidationMethod", 2, Kind::Enumeration(v1::ValidationMethod::NAMES)),
        Member::list("SubjectAlternativeNames", 3, Kind::Text(&DOMAIN_NAME_STRING), Length::any().min(1).max(100)),
        Member::one("IdempotencyToken", 4, Kind::Text(&IDEMPOTENCY_TOKEN)).hidden(),
        Member::list(
            "DomainValidationOptions",
            5,
            Kind::Structure(&DOMAIN_VALIDATION_OPTION),
            Length::any().min(1).max(100),
        ),
        Member::one("Options", 6, Kind::Structure(&CERTIFICATE_OPTIONS)),
        Member::one("CertificateAuthorityArn", 7, Kind::Text(&PCA_ARN)),
        Member::list("Tags", 8, Kind::Structure(&TAG), Length::any().min(1).max(50)),
        Member::one("KeyAlgorithm", 9, Kind::Enumeration(v1::KeyAlgorithm::NAMES)),
        Member::one("ManagedBy", 10, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
        Member::one("CertificateUsage", 11, Kind::Enumeration(v1::CertificateUsage::NAMES)),
        Member::one("RootHierarchyType", 12, Kind::Enumeration(v1::RootHierarchyType::NAMES)),
    ],
};
impl Model for v1::RequestCertificateRequest {
    const MODEL: &'static Message = &REQUEST_CERTIFICATE_REQUEST;
}

static REQUEST_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RequestCertificateResponse {
    const MODEL: &'static Message = &REQUEST_CERTIFICATE_RESPONSE;
}

static RESEND_VALIDATION_EMAIL_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Domain", 2, Kind::Text(&DOMAIN_NAME_STRING)).required(),
        Member::one("ValidationDomain", 3, Kind::Text(&DOMAIN_NAME_STRING)).required(),
    ],
};
impl Model for v1::ResendValidationEmailRequest {
    const MODEL: &'static Message = &RESEND_VALIDATION_EMAIL_REQUEST;
}

static RESEND_VALIDATION_EMAIL_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ResendValidationEmailResponse {
    const MODEL: &'static Message = &RESEND_VALIDATION_EMAIL_RESPONSE;
}

static RESTORE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&MEMBER_CERTIFICATE_AUTHORITY_ARN)).required()],
};
impl Model for v1::RestoreMemberCertificateAuthorityRequest {
    const MODEL: &'static Message = &RESTORE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST;
}

static RESTORE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RestoreMemberCertificateAuthorityResponse {
    const MODEL: &'static Message = &RESTORE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE;
}

static REVOKE_ACME_ACCOUNT_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeEndpointArn", 1, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
        Member::one("AccountUrl", 2, Kind::Text(&ANY_TEXT)).required(),
    ],
};
impl Model for v1::RevokeAcmeAccountRequest {
    const MODEL: &'static Message = &REVOKE_ACME_ACCOUNT_REQUEST;
}

static REVOKE_ACME_ACCOUNT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RevokeAcmeAccountResponse {
    const MODEL: &'static Message = &REVOKE_ACME_ACCOUNT_RESPONSE;
}

static REVOKE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ACME_EXTERNAL_ACCOUNT_BINDING_ARN)).required()
    ],
};
impl Model for v1::RevokeAcmeExternalAccountBindingRequest {
    const MODEL: &'static Message = &REVOKE_ACME_EXTERNAL_ACCOUNT_BINDING_REQUEST;
}

static REVOKE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RevokeAcmeExternalAccountBindingResponse {
    const MODEL: &'static Message = &REVOKE_ACME_EXTERNAL_ACCOUNT_BINDING_RESPONSE;
}

static REVOKE_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::one("RevocationReason", 2, Kind::Enumeration(v1::RevocationReason::NAMES)).required(),
    ],
};
impl Model for v1::RevokeCertificateRequest {
    const MODEL: &'static Message = &REVOKE_CERTIFICATE_REQUEST;
}

static REVOKE_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RevokeCertificateResponse {
    const MODEL: &'static Message = &REVOKE_CERTIFICATE_RESPONSE;
}

static REVOKE_MEMBER_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&MEMBER_CERTIFICATE_ARN)).required(),
        Member::one("RevocationReason", 2, Kind::Enumeration(v1::AcmRevocationReason::NAMES)).required(),
    ],
};
impl Model for v1::RevokeMemberCertificateRequest {
    const MODEL: &'static Message = &REVOKE_MEMBER_CERTIFICATE_REQUEST;
}

static REVOKE_MEMBER_CERTIFICATE_RESPONSE: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RevokeMemberCertificateResponse {
    const MODEL: &'static Message = &REVOKE_MEMBER_CERTIFICATE_RESPONSE;
}

static REVOKE_MEMBER_ISSUED_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&MEMBER_CERTIFICATE_AUTHORITY_ARN)).required(),
        Member::one("CertificateSerial", 2, Kind::Text(&CERTIFICATE_SERIAL_NUMBER)).required(),
        Member::one("RevocationReason", 3, Kind::Enumeration(v1::PrivateCaRevocationReason::NAMES)).required(),
    ],
};
impl Model for v1::RevokeMemberIssuedCertificateRequest {
    const MODEL: &'static Message = &REVOKE_MEMBER_ISSUED_CERTIFICATE_REQUEST;
}

static REVOKE_MEMBER_ISSUED_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RevokeMemberIssuedCertificateResponse {
    const MODEL: &'static Message = &REVOKE_MEMBER_ISSUED_CERTIFICATE_RESPONSE;
}

static SEARCH_CERTIFICATES_REQUEST: Message = Message {
    members: &[
        Member::one("FilterStatement", 1, Kind::Structure(&CERTIFICATE_FILTER_STATEMENT)),
        Member::one("MaxResults", 2, Kind::Integer(&SEARCH_MAX_RESULTS)),
        Member::one("NextToken", 3, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("SortBy", 4, Kind::Enumeration(v1::SearchCertificatesSortBy::NAMES)),
        Member::one("SortOrder", 5, Kind::Enumeration(v1::SearchCertificatesSortOrder::NAMES)),
    ],
};
impl Model for v1::SearchCertificatesRequest {
    const MODEL: &'static Message = &SEARCH_CERTIFICATES_REQUEST;
}

static SEARCH_CERTIFICATES_RESPONSE: Message = Message {
    members: &[
        Member::list("Results", 1, Kind::Structure(&CERTIFICATE_SEARCH_RESULT), Length::any()).written_empty(),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::SearchCertificatesResponse {
    const MODEL: &'static Message = &SEARCH_CERTIFICATES_RESPONSE;
}

static SEARCH_INVENTORY_REQUEST: Message = Message {
    members: &[
        Member::one("Filter", 1, Kind::Structure(&INVENTORY_FILTER_STATEMENT)),
        Member::one("SortBy", 2, Kind::Enumeration(v1::SortField::NAMES)),
        Member::one("SortOrder", 3, Kind::Enumeration(v1::InventorySortOrder::NAMES)),
        Member::one("MaxResults", 4, Kind::Integer(&SEARCH_INVENTORY_INPUT_MAX_RESULTS_INTEGER)),
        Member::one("NextToken", 5, Kind::Text(&SEARCH_INVENTORY_INPUT_NEXT_TOKEN_STRING)).hidden(),
    ],
};
impl Model for v1::SearchInventoryRequest {
    const MODEL: &'static Message = &SEARCH_INVENTORY_REQUEST;
}

static SEARCH_INVENTORY_RESPONSE: Message = Message {
    members: &[
        Member::list("Certificates", 1, Kind::Structure(&INVENTORY_CERTIFICATE), Length::any()),
        Member::one("NextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("TotalCount", 3, Kind::Long(&ANY_NUMBER)),
        Member::one("TotalCountRelation", 4, Kind::Enumeration(v1::TotalCountRelation::NAMES)),
    ],
};
impl Model for v1::SearchInventoryResponse {
    const MODEL: &'static Message = &SEARCH_INVENTORY_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&ARN)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::TagResourceRequest {
    const MODEL: &'static Message = &TAG_RESOURCE_REQUEST;
}

static TAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagResourceResponse {
    const MODEL: &'static Message = &TAG_RESOURCE_RESPONSE;
}

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&ARN)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::UntagResourceRequest {
    const MODEL: &'static Message = &UNTAG_RESOURCE_REQUEST;
}

static UNTAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagResourceResponse {
    const MODEL: &'static Message = &UNTAG_RESOURCE_RESPONSE;
}

static UPDATE_ACME_DOMAIN_VALIDATION_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ACME_DOMAIN_VALIDATION_ARN)).required(),
        Member::one("PrevalidationOptions", 2, Kind::Structure(&PREVALIDATION_OPTIONS)),
    ],
};
impl Model for v1::UpdateAcmeDomainValidationRequest {
    const MODEL: &'static Message = &UPDATE_ACME_DOMAIN_VALIDATION_REQUEST;
}

static UPDATE_ACME_DOMAIN_VALIDATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAcmeDomainValidationResponse {
    const MODEL: &'static Message = &UPDATE_ACME_DOMAIN_VALIDATION_RESPONSE;
}

static UPDATE_ACME_ENDPOINT_REQUEST: Message = Message {
    members: &[
        Member::one("AcmeEndpointArn", 1, Kind::Text(&ACME_ENDPOINT_ARN)).required(),
        Member::one("AuthorizationBehavior", 2, Kind::Enumeration(v1::AcmeAuthorizationBehavior::NAMES)),
        Member::one("Contact", 3, Kind::Enumeration(v1::AcmeContact::NAMES)),
        Member::one("CertificateAuthority", 4, Kind::Structure(&CERTIFICATE_AUTHORITY)),
    ],
};
impl Model for v1::UpdateAcmeEndpointRequest {
    const MODEL: &'static Message = &UPDATE_ACME_ENDPOINT_REQUEST;
}

static UPDATE_ACME_ENDPOINT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAcmeEndpointResponse {
    const MODEL: &'static Message = &UPDATE_ACME_ENDPOINT_RESPONSE;
}

static UPDATE_CERTIFICATE_OPTIONS_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Options", 2, Kind::Structure(&CERTIFICATE_OPTIONS)).required(),
    ],
};
impl Model for v1::UpdateCertificateOptionsRequest {
    const MODEL: &'static Message = &UPDATE_CERTIFICATE_OPTIONS_REQUEST;
}

static UPDATE_CERTIFICATE_OPTIONS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateCertificateOptionsResponse {
    const MODEL: &'static Message = &UPDATE_CERTIFICATE_OPTIONS_RESPONSE;
}

static UPDATE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&MEMBER_CERTIFICATE_AUTHORITY_ARN)).required(),
        Member::one("Status", 2, Kind::Enumeration(v1::PrivateCaCertificateAuthorityStatus::NAMES)),
        Member::one("RevocationConfiguration", 3, Kind::Structure(&PRIVATE_CA_REVOCATION_CONFIGURATION)),
    ],
};
impl Model for v1::UpdateMemberCertificateAuthorityRequest {
    const MODEL: &'static Message = &UPDATE_MEMBER_CERTIFICATE_AUTHORITY_REQUEST;
}

static UPDATE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateMemberCertificateAuthorityResponse {
    const MODEL: &'static Message = &UPDATE_MEMBER_CERTIFICATE_AUTHORITY_RESPONSE;
}

static UPDATE_MEMBER_CERTIFICATE_OPTIONS_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&MEMBER_CERTIFICATE_ARN)).required(),
        Member::one("Options", 2, Kind::Structure(&ACM_CERTIFICATE_OPTIONS)).required(),
    ],
};
impl Model for v1::UpdateMemberCertificateOptionsRequest {
    const MODEL: &'static Message = &UPDATE_MEMBER_CERTIFICATE_OPTIONS_REQUEST;
}

static UPDATE_MEMBER_CERTIFICATE_OPTIONS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateMemberCertificateOptionsResponse {
    const MODEL: &'static Message = &UPDATE_MEMBER_CERTIFICATE_OPTIONS_RESPONSE;
}

static TAG: Message = Message {
    members: &[Member::one("Key", 1, Kind::Text(&TAG_KEY)).required(), Member::one("Value", 2, Kind::Text(&TAG_VALUE))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static DOMAIN_SCOPE: Message = Message {
    members: &[
        Member::one("ExactDomain", 1, Kind::Enumeration(v1::DomainScopeOption::NAMES)),
        Member::one("Subdomains", 2, Kind::Enumeration(v1::DomainScopeOption::NAMES)),
        Member::one("Wildcards", 3, Kind::Enumeration(v1::DomainScopeOption::NAMES)),
    ],
};
impl Model for v1::DomainScope {
    const MODEL: &'static Message = &DOMAIN_SCOPE;
}

static DNS_PREVALIDATION_OPTIONS: Message = Message {
    members: &[
        Member::one("DomainScope", 1, Kind::Structure(&DOMAIN_SCOPE)),
        Member::one("HostedZoneId", 2, Kind::Text(&HOSTED_ZONE_ID)),
    ],
};
impl Model for v1::DnsPrevalidationOptions {
    const MODEL: &'static Message = &DNS_PREVALIDATION_OPTIONS;
}

static PREVALIDATION_OPTIONS: Message =
    Message { members: &[Member::one("DnsPrevalidation", 1, Kind::Structure(&DNS_PREVALIDATION_OPTIONS))] };
impl Model for v1::PrevalidationOptions {
    const MODEL: &'static Message = &PREVALIDATION_OPTIONS;
}

static PUBLIC_CERTIFICATE_AUTHORITY: Message = Message {
    members: &[Member::list(
        "AllowedKeyAlgorithms",
        1,
        Kind::Enumeration(v1::PublicKeyAlgorithm::NAMES),
        Length::any(),
    )],
};
impl Model for v1::PublicCertificateAuthority {
    const MODEL: &'static Message = &PUBLIC_CERTIFICATE_AUTHORITY;
}

static CERTIFICATE_AUTHORITY: Message = Message {
    members: &[Member::one("PublicCertificateAuthority", 1, Kind::Structure(&PUBLIC_CERTIFICATE_AUTHORITY))],
};
impl Model for v1::CertificateAuthority {
    const MODEL: &'static Message = &CERTIFICATE_AUTHORITY;
}

static EXPIRATION: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Long(&EXPIRATION_VALUE_LONG)).required(),
        Member::one("Type", 2, Kind::Enumeration(v1::TimeType::NAMES)).required(),
    ],
};
impl Model for v1::Expiration {
    const MODEL: &'static Message = &EXPIRATION;
}

static INVENTORY_EXPIRY_WINDOW_OPTIONS: Message = Message { members: &[] };
impl Model for v1::InventoryExpiryWindowOptions {
    const MODEL: &'static Message = &INVENTORY_EXPIRY_WINDOW_OPTIONS;
}

static INVENTORY_ISSUANCE_TYPE_OPTIONS: Message = Message { members: &[] };
impl Model for v1::InventoryIssuanceTypeOptions {
    const MODEL: &'static Message = &INVENTORY_ISSUANCE_TYPE_OPTIONS;
}

static INVENTORY_REGION_OPTIONS: Message = Message { members: &[] };
impl Model for v1::InventoryRegionOptions {
    const MODEL: &'static Message = &INVENTORY_REGION_OPTIONS;
}

static INVENTORY_IN_USE_OPTIONS: Message = Message { members: &[] };
impl Model for v1::InventoryInUseOptions {
    const MODEL: &'static Message = &INVENTORY_IN_USE_OPTIONS;
}

static INVENTORY_KEY_ALGORITHM_OPTIONS: Message = Message { members: &[] };
impl Model for v1::InventoryKeyAlgorithmOptions {
    const MODEL: &'static Message = &INVENTORY_KEY_ALGORITHM_OPTIONS;
}

static INVENTORY_HIGHEST_FINDING_SEVERITY_OPTIONS: Message = Message {
    members: &[Member::one("GroupBy", 1, Kind::Enumeration(v1::InventoryHighestFindingSeverityGroupBy::NAMES))],
};
impl Model for v1::InventoryHighestFindingSeverityOptions {
    const MODEL: &'static Message = &INVENTORY_HIGHEST_FINDING_SEVERITY_OPTIONS;
}

static INVENTORY_AGGREGATE_REQUEST: Message = Message {
    members: &[
        Member::one("ExpiryWindow", 1, Kind::Structure(&INVENTORY_EXPIRY_WINDOW_OPTIONS)),
        Member::one("IssuanceType", 2, Kind::Structure(&INVENTORY_ISSUANCE_TYPE_OPTIONS)),
        Member::one("Region", 3, Kind::Structure(&INVENTORY_REGION_OPTIONS)),
        Member::one("InUse", 4, Kind::Structure(&INVENTORY_IN_USE_OPTIONS)),
        Member::one("KeyAlgorithm", 5, Kind::Structure(&INVENTORY_KEY_ALGORITHM_OPTIONS)),
        Member::one("HighestFindingSeverity", 6, Kind::Structure(&INVENTORY_HIGHEST_FINDING_SEVERITY_OPTIONS)),
    ],
};
impl Model for v1::InventoryAggregateRequest {
    const MODEL: &'static Message = &INVENTORY_AGGREGATE_REQUEST;
}

static FILTERS: Message = Message {
    members: &[
        Member::list("extendedKeyUsage", 1, Kind::Enumeration(v1::ExtendedKeyUsageName::NAMES), Length::any()),
        Member::list("keyUsage", 2, Kind::Enumeration(v1::KeyUsageName::NAMES), Length::any()),
        Member::list("keyTypes", 3, Kind::Enumeration(v1::KeyAlgorithm::NAMES), Length::any()),
        Member::one("exportOption", 4, Kind::Enumeration(v1::CertificateExport::NAMES)),
        Member::one("managedBy", 5, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
    ],
};
impl Model for v1::Filters {
    const MODEL: &'static Message = &FILTERS;
}

static EXPIRY_EVENTS_CONFIGURATION: Message =
    Message { members: &[Member::one("DaysBeforeExpiry", 1, Kind::Integer(&POSITIVE_INTEGER))] };
impl Model for v1::ExpiryEventsConfiguration {
    const MODEL: &'static Message = &EXPIRY_EVENTS_CONFIGURATION;
}

static REGIONAL_SCOPE: Message = Message {
    members: &[
        Member::one("Mode", 1, Kind::Enumeration(v1::RegionalScopeMode::NAMES)).required(),
        Member::list("Regions", 2, Kind::Text(&REGION), Length::any().min(1).max(100)),
    ],
};
impl Model for v1::RegionalScope {
    const MODEL: &'static Message = &REGIONAL_SCOPE;
}

static ACCOUNT_SCOPE: Message = Message {
    members: &[
        Member::one("Mode", 1, Kind::Enumeration(v1::AccountScopeMode::NAMES)).required(),
        Member::list("OrganizationalUnitIds", 2, Kind::Text(&ORGANIZATIONAL_UNIT_ID), Length::any().max(100)),
        Member::list("AccountIds", 3, Kind::Text(&ACCOUNT_ID), Length::any().max(500)),
    ],
};
impl Model for v1::AccountScope {
    const MODEL: &'static Message = &ACCOUNT_SCOPE;
}

static LIFECYCLE_MANAGEMENT: Message = Message {
    members: &[Member::one("Status", 1, Kind::Enumeration(v1::LifecycleManagementStatus::NAMES)).required()],
};
impl Model for v1::LifecycleManagement {
    const MODEL: &'static Message = &LIFECYCLE_MANAGEMENT;
}

static INVENTORY_EXPIRY_NOTIFICATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth),
        Member::one("Channel", 2, Kind::Enumeration(v1::InventoryNotificationChannel::NAMES)),
        Member::one("TopicArn", 3, Kind::Text(&INVENTORY_NOTIFICATION_TOPIC_ARN)),
        Member::one("LeadTimeDays", 4, Kind::Integer(&INVENTORY_EXPIRY_NOTIFICATION_LEAD_TIME_DAYS_INTEGER)),
        Member::one("Frequency", 5, Kind::Enumeration(v1::InventoryNotificationFrequency::NAMES)),
    ],
};
impl Model for v1::InventoryExpiryNotification {
    const MODEL: &'static Message = &INVENTORY_EXPIRY_NOTIFICATION;
}

static DOMAIN_VALIDATION_OPTION: Message = Message {
    members: &[
        Member::one("DomainName", 1, Kind::Text(&DOMAIN_NAME_STRING)).required(),
        Member::one("ValidationDomain", 2, Kind::Text(&DOMAIN_NAME_STRING)).required(),
    ],
};
impl Model for v1::DomainValidationOption {
    const MODEL: &'static Message = &DOMAIN_VALIDATION_OPTION;
}

static CERTIFICATE_OPTIONS: Message = Message {
    members: &[
        Member::one(
            "CertificateTransparencyLoggingPreference",
            1,
            Kind::Enumeration(v1::CertificateTransparencyLoggingPreference::NAMES),
        ),
        Member::one("Export", 2, Kind::Enumeration(v1::CertificateExport::NAMES)),
        Member::one("ValidationMethod", 3, Kind::Enumeration(v1::ValidationMethod::NAMES)),
    ],
};
impl Model for v1::CertificateOptions {
    const MODEL: &'static Message = &CERTIFICATE_OPTIONS;
}

static COMMON_NAME_FILTER: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&FILTER_STRING)).required(),
        Member::one("ComparisonOperator", 2, Kind::Enumeration(v1::ComparisonOperator::NAMES)).required(),
    ],
};
impl Model for v1::CommonNameFilter {
    const MODEL: &'static Message = &COMMON_NAME_FILTER;
}

static SUBJECT_FILTER: Message =
    Message { members: &[Member::one("CommonName", 1, Kind::Structure(&COMMON_NAME_FILTER))] };
impl Model for v1::SubjectFilter {
    const MODEL: &'static Message = &SUBJECT_FILTER;
}

static DNS_NAME_FILTER: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&FILTER_STRING)).required(),
        Member::one("ComparisonOperator", 2, Kind::Enumeration(v1::ComparisonOperator::NAMES)).required(),
    ],
};
impl Model for v1::DnsNameFilter {
    const MODEL: &'static Message = &DNS_NAME_FILTER;
}

static SUBJECT_ALTERNATIVE_NAME_FILTER: Message =
    Message { members: &[Member::one("DnsName", 1, Kind::Structure(&DNS_NAME_FILTER))] };
impl Model for v1::SubjectAlternativeNameFilter {
    const MODEL: &'static Message = &SUBJECT_ALTERNATIVE_NAME_FILTER;
}

static TIMESTAMP_RANGE: Message =
    Message { members: &[Member::one("Start", 1, Kind::Time), Member::one("End", 2, Kind::Time)] };
impl Model for v1::TimestampRange {
    const MODEL: &'static Message = &TIMESTAMP_RANGE;
}

static X509_ATTRIBUTE_FILTER: Message = Message {
    members: &[
        Member::one("Subject", 1, Kind::Structure(&SUBJECT_FILTER)),
        Member::one("SubjectAlternativeName", 2, Kind::Structure(&SUBJECT_ALTERNATIVE_NAME_FILTER)),
        Member::one("ExtendedKeyUsage", 3, Kind::Enumeration(v1::ExtendedKeyUsageName::NAMES)),
        Member::one("KeyUsage", 4, Kind::Enumeration(v1::KeyUsageName::NAMES)),
        Member::one("KeyAlgorithm", 5, Kind::Enumeration(v1::KeyAlgorithm::NAMES)),
        Member::one("SerialNumber", 6, Kind::Text(&SERIAL_NUMBER)),
        Member::one("NotAfter", 7, Kind::Structure(&TIMESTAMP_RANGE)),
        Member::one("NotBefore", 8, Kind::Structure(&TIMESTAMP_RANGE)),
    ],
};
impl Model for v1::X509AttributeFilter {
    const MODEL: &'static Message = &X509_ATTRIBUTE_FILTER;
}

static ACM_CERTIFICATE_METADATA_FILTER: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::CertificateStatus::NAMES)),
        Member::one("RenewalStatus", 2, Kind::Enumeration(v1::RenewalStatus::NAMES)),
        Member::one("Type", 3, Kind::Enumeration(v1::CertificateType::NAMES)),
        Member::one("InUse", 4, Kind::Truth),
        Member::one("Exported", 5, Kind::Truth),
        Member::one("ExportOption", 6, Kind::Enumeration(v1::CertificateExport::NAMES)),
        Member::one("ManagedBy", 7, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
        Member::one("ValidationMethod", 8, Kind::Enumeration(v1::ValidationMethod::NAMES)),
        Member::one("CertificateKeyPairOrigin", 9, Kind::Enumeration(v1::CertificateKeyPairOrigin::NAMES)),
        Member::one("AcmeEndpointArn", 10, Kind::Text(&ARN)),
        Member::one("AcmeAccountId", 11, Kind::Text(&ACME_ACCOUNT_ID)),
        Member::one("RootHierarchyType", 12, Kind::Enumeration(v1::RootHierarchyType::NAMES)),
    ],
};
impl Model for v1::AcmCertificateMetadataFilter {
    const MODEL: &'static Message = &ACM_CERTIFICATE_METADATA_FILTER;
}

static CERTIFICATE_FILTER: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)),
        Member::one("X509AttributeFilter", 2, Kind::Structure(&X509_ATTRIBUTE_FILTER)),
        Member::one("AcmCertificateMetadataFilter", 3, Kind::Structure(&ACM_CERTIFICATE_METADATA_FILTER)),
    ],
};
impl Model for v1::CertificateFilter {
    const MODEL: &'static Message = &CERTIFICATE_FILTER;
}

static CERTIFICATE_FILTER_STATEMENT: Message = Message {
    members: &[
        Member::list("And", 1, Kind::Structure(&CERTIFICATE_FILTER_STATEMENT), Length::any().min(1).max(15)),
        Member::list("Or", 2, Kind::Structure(&CERTIFICATE_FILTER_STATEMENT), Length::any().min(1).max(15)),
        Member::one("Not", 3, Kind::Structure(&CERTIFICATE_FILTER_STATEMENT)),
        Member::one("Filter", 4, Kind::Structure(&CERTIFICATE_FILTER)),
    ],
};
impl Model for v1::CertificateFilterStatement {
    const MODEL: &'static Message = &CERTIFICATE_FILTER_STATEMENT;
}

static DOMAIN_PREDICATE: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&INVENTORY_DOMAIN_NAME)).required(),
        Member::one("Match", 2, Kind::Enumeration(v1::DomainMatch::NAMES)).required(),
    ],
};
impl Model for v1::DomainPredicate {
    const MODEL: &'static Message = &DOMAIN_PREDICATE;
}

static INVENTORY_TIME_RANGE: Message =
    Message { members: &[Member::one("After", 1, Kind::Time), Member::one("Before", 2, Kind::Time)] };
impl Model for v1::InventoryTimeRange {
    const MODEL: &'static Message = &INVENTORY_TIME_RANGE;
}

static ACM_CERTIFICATE_ARN_PREDICATE: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&MEMBER_CERTIFICATE_ARN)).required(),
        Member::one("Match", 2, Kind::Enumeration(v1::AcmCertificateArnMatch::NAMES)).required(),
    ],
};
impl Model for v1::AcmCertificateArnPredicate {
    const MODEL: &'static Message = &ACM_CERTIFICATE_ARN_PREDICATE;
}

static PRIVATE_CA_CERTIFICATE_AUTHORITY_ARN_PREDICATE: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&INVENTORY_CERTIFICATE_AUTHORITY_ARN)).required(),
        Member::one("Relationship", 2, Kind::Enumeration(v1::PrivateCaCertificateAuthorityRelationship::NAMES))
            .required(),
    ],
};
impl Model for v1::PrivateCaCertificateAuthorityArnPredicate {
    const MODEL: &'static Message = &PRIVATE_CA_CERTIFICATE_AUTHORITY_ARN_PREDICATE;
}

static INVENTORY_FILTER_PREDICATE: Message = Message {
    members: &[
        Member::one("Identifier", 1, Kind::Text(&CONTENT_HASH_IDENTIFIER)),
        Member::one("MaterialType", 2, Kind::Enumeration(v1::MaterialType::NAMES)),
        Member::one("AccountId", 3, Kind::Text(&INVENTORY_ACCOUNT_ID)),
        Member::one("Region", 4, Kind::Text(&INVENTORY_REGION)),
        Member::one("IssuanceType", 5, Kind::Enumeration(v1::IssuanceType::NAMES)),
        Member::one("KeyAlgorithm", 6, Kind::Enumeration(v1::InventoryKeyAlgorithm::NAMES)),
        Member::one("UsageStatus", 7, Kind::Enumeration(v1::InventoryUsageStatus::NAMES)),
        Member::one("Issuer", 8, Kind::Text(&INVENTORY_ISSUER_DN)),
        Member::one("Domain", 9, Kind::Structure(&DOMAIN_PREDICATE)),
        Member::one("NotAfter", 10, Kind::Structure(&INVENTORY_TIME_RANGE)),
        Member::one("RelatedResourceType", 11, Kind::Enumeration(v1::RelatedResourceType::NAMES)),
        Member::one("HighestFindingSeverity", 12, Kind::Enumeration(v1::CertificateHealthSeverity::NAMES)),
        Member::one("AcmCertificateArn", 13, Kind::Structure(&ACM_CERTIFICATE_ARN_PREDICATE)),
        Member::one("PcaCertificateArn", 14, Kind::Text(&PRIVATE_CA_CERTIFICATE_ARN)),
        Member::one("PcaCertificateAuthorityArn", 15, Kind::Structure(&PRIVATE_CA_CERTIFICATE_AUTHORITY_ARN_PREDICATE)),
        Member::one("IssuerWords", 16, Kind::Text(&INVENTORY_ISSUER_DN)),
        Member::one("SignatureAlgorithm", 17, Kind::Text(&INVENTORY_SIGNATURE_ALGORITHM)),
    ],
};
impl Model for v1::InventoryFilterPredicate {
    const MODEL: &'static Message = &INVENTORY_FILTER_PREDICATE;
}

static INVENTORY_FILTER_STATEMENT: Message = Message {
    members: &[
        Member::list("And", 1, Kind::Structure(&INVENTORY_FILTER_STATEMENT), Length::any().min(1).max(15)),
        Member::list("Or", 2, Kind::Structure(&INVENTORY_FILTER_STATEMENT), Length::any().min(1).max(15)),
        Member::one("Not", 3, Kind::Structure(&INVENTORY_FILTER_STATEMENT)),
        Member::one("Filter", 4, Kind::Structure(&INVENTORY_FILTER_PREDICATE)),
    ],
};
impl Model for v1::InventoryFilterStatement {
    const MODEL: &'static Message = &INVENTORY_FILTER_STATEMENT;
}

static PRIVATE_CA_CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION: Message =
    Message { members: &[Member::one("OmitExtension", 1, Kind::Truth).required()] };
impl Model for v1::PrivateCaCrlDistributionPointExtensionConfiguration {
    const MODEL: &'static Message = &PRIVATE_CA_CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION;
}

static PRIVATE_CA_CRL_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth).required(),
        Member::one("ExpirationInDays", 2, Kind::Integer(&PRIVATE_CA_CRL_CONFIGURATION_EXPIRATION_IN_DAYS_INTEGER)),
        Member::one("CustomCname", 3, Kind::Text(&PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_CNAME_STRING)),
        Member::one("S3ObjectAcl", 4, Kind::Enumeration(v1::PrivateCaS3ObjectAcl::NAMES)),
        Member::one(
            "CrlDistributionPointExtensionConfiguration",
            5,
            Kind::Structure(&PRIVATE_CA_CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION),
        ),
        Member::one("CrlType", 6, Kind::Enumeration(v1::PrivateCaCrlType::NAMES)),
        Member::one("CustomPath", 7, Kind::Text(&PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_PATH_STRING)),
    ],
};
impl Model for v1::PrivateCaCrlConfiguration {
    const MODEL: &'static Message = &PRIVATE_CA_CRL_CONFIGURATION;
}

static PRIVATE_CA_OCSP_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth).required(),
        Member::one("OcspCustomCname", 2, Kind::Text(&PRIVATE_CA_OCSP_CONFIGURATION_OCSP_CUSTOM_CNAME_STRING)),
    ],
};
impl Model for v1::PrivateCaOcspConfiguration {
    const MODEL: &'static Message = &PRIVATE_CA_OCSP_CONFIGURATION;
}

static PRIVATE_CA_REVOCATION_CONFIGURATION: Message = Message {
    members: &[
        Member::one("CrlConfiguration", 1, Kind::Structure(&PRIVATE_CA_CRL_CONFIGURATION)),
        Member::one("OcspConfiguration", 2, Kind::Structure(&PRIVATE_CA_OCSP_CONFIGURATION)),
    ],
};
impl Model for v1::PrivateCaRevocationConfiguration {
    const MODEL: &'static Message = &PRIVATE_CA_REVOCATION_CONFIGURATION;
}

static ACM_CERTIFICATE_OPTIONS: Message = Message {
    members: &[
        Member::one("Export", 1, Kind::Enumeration(v1::AcmCertificateExport::NAMES)),
        Member::one("ValidationMethod", 2, Kind::Enumeration(v1::AcmValidationMethod::NAMES)),
    ],
};
impl Model for v1::AcmCertificateOptions {
    const MODEL: &'static Message = &ACM_CERTIFICATE_OPTIONS;
}

static ACME_EXTERNAL_ACCOUNT_BINDING: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RoleArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ExpiresAt", 4, Kind::Time),
        Member::one("RevokedAt", 5, Kind::Time),
        Member::one("LastUsedAt", 6, Kind::Time),
        Member::one("CreatedAt", 7, Kind::Time),
        Member::one("UpdatedAt", 8, Kind::Time),
    ],
};
impl Model for v1::AcmeExternalAccountBinding {
    const MODEL: &'static Message = &ACME_EXTERNAL_ACCOUNT_BINDING;
}

static ACME_ACCOUNT: Message = Message {
    members: &[
        Member::one("AccountUrl", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PublicKeyThumbprint", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::AcmeAccountStatus::NAMES)),
        Member::one("CreatedAt", 4, Kind::Time),
        Member::one("AcmeExternalAccountBindingArn", 5, Kind::Text(&ANY_TEXT)),
        Member::list("Contacts", 6, Kind::Text(&ANY_TEXT), Length::any()).hidden(),
    ],
};
impl Model for v1::AcmeAccount {
    const MODEL: &'static Message = &ACME_ACCOUNT;
}

static RESOURCE_RECORD: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Type", 2, Kind::Enumeration(v1::RecordType::NAMES)),
        Member::one("Value", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ResourceRecord {
    const MODEL: &'static Message = &RESOURCE_RECORD;
}

static DNS_PREVALIDATION_DETAILS: Message = Message {
    members: &[
        Member::one("DomainScope", 1, Kind::Structure(&DOMAIN_SCOPE)),
        Member::one("HostedZoneId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceRecord", 3, Kind::Structure(&RESOURCE_RECORD)),
    ],
};
impl Model for v1::DnsPrevalidationDetails {
    const MODEL: &'static Message = &DNS_PREVALIDATION_DETAILS;
}

static PREVALIDATION_DETAILS: Message =
    Message { members: &[Member::one("DnsPrevalidation", 1, Kind::Structure(&DNS_PREVALIDATION_DETAILS))] };
impl Model for v1::PrevalidationDetails {
    const MODEL: &'static Message = &PREVALIDATION_DETAILS;
}

static FAILURE_DETAILS: Message = Message {
    members: &[
        Member::one("Reason", 1, Kind::Enumeration(v1::AcmeDomainValidationFailureReason::NAMES)),
        Member::one("Message", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::FailureDetails {
    const MODEL: &'static Message = &FAILURE_DETAILS;
}

static ACME_DOMAIN_VALIDATION: Message = Message {
    members: &[
        Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("DomainName", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PrevalidationType", 4, Kind::Enumeration(v1::PrevalidationType::NAMES)),
        Member::one("PrevalidationDetails", 5, Kind::Structure(&PREVALIDATION_DETAILS)),
        Member::one("Status", 6, Kind::Enumeration(v1::AcmeDomainValidationStatus::NAMES)),
        Member::one("FailureDetails", 7, Kind::Structure(&FAILURE_DETAILS)),
        Member::one("CreatedAt", 8, Kind::Time),
        Member::one("UpdatedAt", 9, Kind::Time),
    ],
};
impl Model for v1::AcmeDomainValidation {
    const MODEL: &'static Message = &ACME_DOMAIN_VALIDATION;
}

static ACME_ENDPOINT: Message = Message {
    members: &[
        Member::one("AcmeEndpointArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EndpointUrl", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::AcmeEndpointStatus::NAMES)),
        Member::one("FailureReason", 4, Kind::Text(&ANY_TEXT)),
        Member::one("AuthorizationBehavior", 5, Kind::Enumeration(v1::AcmeAuthorizationBehavior::NAMES)),
        Member::one("Contact", 6, Kind::Enumeration(v1::AcmeContact::NAMES)),
        Member::one("CertificateAuthority", 7, Kind::Structure(&CERTIFICATE_AUTHORITY)),
        Member::list("CertificateTags", 8, Kind::Structure(&TAG), Length::any()),
        Member::one("CreatedAt", 9, Kind::Time),
        Member::one("UpdatedAt", 10, Kind::Time),
    ],
};
impl Model for v1::AcmeEndpoint {
    const MODEL: &'static Message = &ACME_ENDPOINT;
}

static HTTP_REDIRECT: Message = Message {
    members: &[
        Member::one("RedirectFrom", 1, Kind::Text(&ANY_TEXT)),
        Member::one("RedirectTo", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::HttpRedirect {
    const MODEL: &'static Message = &HTTP_REDIRECT;
}

static DOMAIN_VALIDATION: Message = Message {
    members: &[
        Member::one("DomainName", 1, Kind::Text(&ANY_TEXT)),
        Member::list("ValidationEmails", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("ValidationDomain", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ValidationStatus", 4, Kind::Enumeration(v1::DomainStatus::NAMES)),
        Member::one("ResourceRecord", 5, Kind::Structure(&RESOURCE_RECORD)),
        Member::one("HttpRedirect", 6, Kind::Structure(&HTTP_REDIRECT)),
        Member::one("ValidationMethod", 7, Kind::Enumeration(v1::ValidationMethod::NAMES)),
    ],
};
impl Model for v1::DomainValidation {
    const MODEL: &'static Message = &DOMAIN_VALIDATION;
}

static RENEWAL_SUMMARY: Message = Message {
    members: &[
        Member::one("RenewalStatus", 1, Kind::Enumeration(v1::RenewalStatus::NAMES)),
        Member::list("DomainValidationOptions", 2, Kind::Structure(&DOMAIN_VALIDATION), Length::any()),
        Member::one("RenewalStatusReason", 3, Kind::Enumeration(v1::FailureReason::NAMES)),
        Member::one("UpdatedAt", 4, Kind::Time),
    ],
};
impl Model for v1::RenewalSummary {
    const MODEL: &'static Message = &RENEWAL_SUMMARY;
}

static KEY_USAGE: Message = Message { members: &[Member::one("Name", 1, Kind::Enumeration(v1::KeyUsageName::NAMES))] };
impl Model for v1::KeyUsage {
    const MODEL: &'static Message = &KEY_USAGE;
}

static EXTENDED_KEY_USAGE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Enumeration(v1::ExtendedKeyUsageName::NAMES)),
        Member::one("OID", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ExtendedKeyUsage {
    const MODEL: &'static Message = &EXTENDED_KEY_USAGE;
}

static DOMAIN_VALIDATION_METHOD_UPDATE_SUMMARY: Message = Message {
    members: &[
        Member::one("From", 1, Kind::Enumeration(v1::ValidationMethod::NAMES)),
        Member::one("To", 2, Kind::Enumeration(v1::ValidationMethod::NAMES)),
    ],
};
impl Model for v1::DomainValidationMethodUpdateSummary {
    const MODEL: &'static Message = &DOMAIN_VALIDATION_METHOD_UPDATE_SUMMARY;
}

static UPDATE_SUMMARY: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::UpdateStatus::NAMES)),
        Member::one("Type", 2, Kind::Enumeration(v1::UpdateType::NAMES)),
        Member::one(
            "DomainValidationMethodUpdateSummary",
            3,
            Kind::Structure(&DOMAIN_VALIDATION_METHOD_UPDATE_SUMMARY),
        ),
        Member::one("RequestedAt", 4, Kind::Time),
        Member::one("UpdatedAt", 5, Kind::Time),
    ],
};
impl Model for v1::UpdateSummary {
    const MODEL: &'static Message = &UPDATE_SUMMARY;
}

static CERTIFICATE_DETAIL: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("DomainName", 2, Kind::Text(&ANY_TEXT)),
        Member::list("SubjectAlternativeNames", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("ManagedBy", 4, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
        Member::list("DomainValidationOptions", 5, Kind::Structure(&DOMAIN_VALIDATION), Length::any()),
        Member::one("Serial", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Subject", 7, Kind::Text(&ANY_TEXT)),
        Member::one("Issuer", 8, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedAt", 9, Kind::Time),
        Member::one("IssuedAt", 10, Kind::Time),
        Member::one("ImportedAt", 11, Kind::Time),
        Member::one("Status", 12, Kind::Enumeration(v1::CertificateStatus::NAMES)),
        Member::one("RevokedAt", 13, Kind::Time),
        Member::one("RevocationReason", 14, Kind::Enumeration(v1::RevocationReason::NAMES)),
        Member::one("NotBefore", 15, Kind::Time),
        Member::one("NotAfter", 16, Kind::Time),
        Member::one(
            "KeyAlgorithm",
            17,
            Kind::Enumeration(&[
                "",
                "RSA-1024",
                "RSA-2048",
                "RSA-3072",
                "RSA-4096",
                "EC-prime256v1",
                "EC-secp384r1",
                "EC-secp521r1",
            ]),
        ),
        Member::one("SignatureAlgorithm", 18, Kind::Text(&ANY_TEXT)),
        Member::list("InUseBy", 19, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("FailureReason", 20, Kind::Enumeration(v1::FailureReason::NAMES)),
        Member::one("Type", 21, Kind::Enumeration(v1::CertificateType::NAMES)),
        Member::one("RenewalSummary", 22, Kind::Structure(&RENEWAL_SUMMARY)),
        Member::list("KeyUsages", 23, Kind::Structure(&KEY_USAGE), Length::any()).written_empty(),
        Member::list("ExtendedKeyUsages", 24, Kind::Structure(&EXTENDED_KEY_USAGE), Length::any()).written_empty(),
        Member::one("CertificateAuthorityArn", 25, Kind::Text(&ANY_TEXT)),
        Member::one("RenewalEligibility", 26, Kind::Enumeration(v1::RenewalEligibility::NAMES)),
        Member::one("Options", 27, Kind::Structure(&CERTIFICATE_OPTIONS)),
        Member::one("UpdateSummary", 28, Kind::Structure(&UPDATE_SUMMARY)),
        Member::one("CertificateKeyPairOrigin", 29, Kind::Enumeration(v1::CertificateKeyPairOrigin::NAMES)),
        Member::one("AcmeEndpointArn", 30, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeAccountId", 31, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateUsage", 32, Kind::Enumeration(v1::CertificateUsage::NAMES)),
        Member::one("RootHierarchyType", 33, Kind::Enumeration(v1::RootHierarchyType::NAMES)),
    ],
};
impl Model for v1::CertificateDetail {
    const MODEL: &'static Message = &CERTIFICATE_DETAIL;
}

static PROVISIONING_STATUS_REASON: Message = Message {
    members: &[
        Member::one("Code", 1, Kind::Enumeration(v1::ProvisioningStatusReasonCode::NAMES)),
        Member::one("Message", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ProvisioningStatusReason {
    const MODEL: &'static Message = &PROVISIONING_STATUS_REASON;
}

static LIFECYCLE_MANAGEMENT_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::LifecycleManagementStatus::NAMES)),
        Member::one("ProvisioningStatus", 2, Kind::Enumeration(v1::ProvisioningStatus::NAMES)),
        Member::one("ProvisioningStatusReason", 3, Kind::Structure(&PROVISIONING_STATUS_REASON)),
    ],
};
impl Model for v1::LifecycleManagementConfiguration {
    const MODEL: &'static Message = &LIFECYCLE_MANAGEMENT_CONFIGURATION;
}

static INVENTORY_NOTIFICATION_DELIVERY_STATUS: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::InventoryNotificationDeliveryStatusCode::NAMES)),
        Member::one("UpdatedAt", 2, Kind::Time),
        Member::one("Message", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::InventoryNotificationDeliveryStatus {
    const MODEL: &'static Message = &INVENTORY_NOTIFICATION_DELIVERY_STATUS;
}

static INVENTORY_TIER_SCHEDULED_CHANGE: Message = Message {
    members: &[
        Member::one("Tier", 1, Kind::Enumeration(v1::InventoryTier::NAMES)),
        Member::one("EffectiveAt", 2, Kind::Time),
    ],
};
impl Model for v1::InventoryTierScheduledChange {
    const MODEL: &'static Message = &INVENTORY_TIER_SCHEDULED_CHANGE;
}

static INVENTORY_TIER_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Tier", 1, Kind::Enumeration(v1::InventoryTier::NAMES)),
        Member::one("Status", 2, Kind::Enumeration(v1::InventoryTierStatus::NAMES)),
        Member::one("ScheduledChange", 3, Kind::Structure(&INVENTORY_TIER_SCHEDULED_CHANGE)),
    ],
};
impl Model for v1::InventoryTierConfiguration {
    const MODEL: &'static Message = &INVENTORY_TIER_CONFIGURATION;
}

static INVENTORY_CONFIGURATION: Message = Message {
    members: &[
        Member::one("RegionalScope", 1, Kind::Structure(&REGIONAL_SCOPE)),
        Member::one("AccountScope", 2, Kind::Structure(&ACCOUNT_SCOPE)),
        Member::one("DataRetentionDays", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("Status", 4, Kind::Enumeration(v1::InventoryStatus::NAMES)),
        Member::one("ProvisioningStatus", 5, Kind::Enumeration(v1::ProvisioningStatus::NAMES)),
        Member::one("ProvisioningStatusReason", 6, Kind::Structure(&PROVISIONING_STATUS_REASON)),
        Member::one("HomeRegion", 7, Kind::Text(&ANY_TEXT)),
        Member::one("LifecycleManagement", 8, Kind::Structure(&LIFECYCLE_MANAGEMENT_CONFIGURATION)),
        Member::one("ExpiryNotification", 9, Kind::Structure(&INVENTORY_EXPIRY_NOTIFICATION)),
        Member::one("LastDeliveryStatus", 10, Kind::Structure(&INVENTORY_NOTIFICATION_DELIVERY_STATUS)),
        Member::one("InventoryTierConfiguration", 11, Kind::Structure(&INVENTORY_TIER_CONFIGURATION)),
    ],
};
impl Model for v1::InventoryConfiguration {
    const MODEL: &'static Message = &INVENTORY_CONFIGURATION;
}

static INVENTORY_AGGREGATE_GROUP: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Count", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("MinDays", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("MaxDays", 4, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::InventoryAggregateGroup {
    const MODEL: &'static Message = &INVENTORY_AGGREGATE_GROUP;
}

static INVENTORY_CERTIFICATE_TYPE_GROUP: Message = Message {
    members: &[
        Member::one("CertificateType", 1, Kind::Enumeration(v1::InventoryCertificateType::NAMES)),
        Member::one("CertificateCount", 2, Kind::Long(&ANY_NUMBER)),
        Member::list("Groups", 3, Kind::Structure(&INVENTORY_AGGREGATE_GROUP), Length::any()),
    ],
};
impl Model for v1::InventoryCertificateTypeGroup {
    const MODEL: &'static Message = &INVENTORY_CERTIFICATE_TYPE_GROUP;
}

static INVENTORY_AGGREGATE_RESULT: Message = Message {
    members: &[
        Member::one("Aggregate", 1, Kind::Enumeration(v1::InventoryAggregate::NAMES)),
        Member::one("Status", 2, Kind::Enumeration(v1::InventoryAggregateStatus::NAMES)),
        Member::one("UpdatedAt", 3, Kind::Time),
        Member::list("Groups", 4, Kind::Structure(&INVENTORY_AGGREGATE_GROUP), Length::any()),
        Member::one("OtherCount", 5, Kind::Long(&ANY_NUMBER)),
        Member::list("CertificateTypeGroups", 6, Kind::Structure(&INVENTORY_CERTIFICATE_TYPE_GROUP), Length::any()),
    ],
};
impl Model for v1::InventoryAggregateResult {
    const MODEL: &'static Message = &INVENTORY_AGGREGATE_RESULT;
}

static ACME_ACCOUNT_SUMMARY: Message = Message {
    members: &[
        Member::one("AccountUrl", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PublicKeyThumbprint", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::AcmeAccountStatus::NAMES)),
        Member::one("CreatedAt", 4, Kind::Time),
        Member::one("AcmeExternalAccountBindingArn", 5, Kind::Text(&ANY_TEXT)),
        Member::list("Contacts", 6, Kind::Text(&ANY_TEXT), Length::any()).hidden(),
    ],
};
impl Model for v1::AcmeAccountSummary {
    const MODEL: &'static Message = &ACME_ACCOUNT_SUMMARY;
}

static ACME_DOMAIN_VALIDATION_SUMMARY: Message = Message {
    members: &[
        Member::one("AcmeDomainValidationArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("DomainName", 3, Kind::Text(&ANY_TEXT)),
        Member::one("PrevalidationType", 4, Kind::Enumeration(v1::PrevalidationType::NAMES)),
        Member::one("PrevalidationDetails", 5, Kind::Structure(&PREVALIDATION_DETAILS)),
        Member::one("Status", 6, Kind::Enumeration(v1::AcmeDomainValidationStatus::NAMES)),
        Member::one("FailureDetails", 7, Kind::Structure(&FAILURE_DETAILS)),
        Member::one("CreatedAt", 8, Kind::Time),
        Member::one("UpdatedAt", 9, Kind::Time),
    ],
};
impl Model for v1::AcmeDomainValidationSummary {
    const MODEL: &'static Message = &ACME_DOMAIN_VALIDATION_SUMMARY;
}

static ACME_ENDPOINT_SUMMARY: Message = Message {
    members: &[
        Member::one("AcmeEndpointArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EndpointUrl", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::AcmeEndpointStatus::NAMES)),
        Member::one("FailureReason", 4, Kind::Text(&ANY_TEXT)),
        Member::one("AuthorizationBehavior", 5, Kind::Enumeration(v1::AcmeAuthorizationBehavior::NAMES)),
        Member::one("Contact", 6, Kind::Enumeration(v1::AcmeContact::NAMES)),
        Member::one("CertificateAuthority", 7, Kind::Structure(&CERTIFICATE_AUTHORITY)),
        Member::list("CertificateTags", 8, Kind::Structure(&TAG), Length::any()),
        Member::one("CreatedAt", 9, Kind::Time),
        Member::one("UpdatedAt", 10, Kind::Time),
    ],
};
impl Model for v1::AcmeEndpointSummary {
    const MODEL: &'static Message = &ACME_ENDPOINT_SUMMARY;
}

static ACME_EXTERNAL_ACCOUNT_BINDING_SUMMARY: Message = Message {
    members: &[
        Member::one("AcmeExternalAccountBindingArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeEndpointArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RoleArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ExpiresAt", 4, Kind::Time),
        Member::one("RevokedAt", 5, Kind::Time),
        Member::one("LastUsedAt", 6, Kind::Time),
        Member::one("CreatedAt", 7, Kind::Time),
        Member::one("UpdatedAt", 8, Kind::Time),
    ],
};
impl Model for v1::AcmeExternalAccountBindingSummary {
    const MODEL: &'static Message = &ACME_EXTERNAL_ACCOUNT_BINDING_SUMMARY;
}

static EMAIL_VALIDATION_CHALLENGE: Message = Message {
    members: &[
        Member::list("ValidationEmails", 1, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("ValidationDomain", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::EmailValidationChallenge {
    const MODEL: &'static Message = &EMAIL_VALIDATION_CHALLENGE;
}

static DNS_VALIDATION_CHALLENGE: Message =
    Message { members: &[Member::one("ResourceRecord", 1, Kind::Structure(&RESOURCE_RECORD))] };
impl Model for v1::DnsValidationChallenge {
    const MODEL: &'static Message = &DNS_VALIDATION_CHALLENGE;
}

static VALIDATION_CHALLENGE: Message = Message {
    members: &[
        Member::one("EmailValidationChallenge", 1, Kind::Structure(&EMAIL_VALIDATION_CHALLENGE)),
        Member::one("DnsValidationChallenge", 2, Kind::Structure(&DNS_VALIDATION_CHALLENGE)),
    ],
};
impl Model for v1::ValidationChallenge {
    const MODEL: &'static Message = &VALIDATION_CHALLENGE;
}

static VALIDATION_CONFIGURATION: Message = Message {
    members: &[
        Member::one("ValidationMethod", 1, Kind::Enumeration(v1::ValidationMethod::NAMES)),
        Member::one("ValidationChallenge", 2, Kind::Structure(&VALIDATION_CHALLENGE)),
        Member::one("ValidationStatus", 3, Kind::Enumeration(v1::DomainStatus::NAMES)),
    ],
};
impl Model for v1::ValidationConfiguration {
    const MODEL: &'static Message = &VALIDATION_CONFIGURATION;
}

static DOMAIN_VALIDATION_SUMMARY: Message = Message {
    members: &[
        Member::one("DomainName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ActiveValidationConfiguration", 2, Kind::Structure(&VALIDATION_CONFIGURATION)),
        Member::one("RequestedValidationConfiguration", 3, Kind::Structure(&VALIDATION_CONFIGURATION)),
    ],
};
impl Model for v1::DomainValidationSummary {
    const MODEL: &'static Message = &DOMAIN_VALIDATION_SUMMARY;
}

static CERTIFICATE_SUMMARY: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("DomainName", 2, Kind::Text(&ANY_TEXT)),
        Member::list("SubjectAlternativeNameSummaries", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("HasAdditionalSubjectAlternativeNames", 4, Kind::Truth),
        Member::one("Status", 5, Kind::Enumeration(v1::CertificateStatus::NAMES)),
        Member::one("Type", 6, Kind::Enumeration(v1::CertificateType::NAMES)),
        Member::one(
            "KeyAlgorithm",
            7,
            Kind::Enumeration(&[
                "",
                "RSA-1024",
                "RSA-2048",
                "RSA-3072",
                "RSA-4096",
                "EC-prime256v1",
                "EC-secp384r1",
                "EC-secp521r1",
            ]),
        ),
        Member::list("KeyUsages", 8, Kind::Enumeration(v1::KeyUsageName::NAMES), Length::any()).written_empty(),
        Member::list("ExtendedKeyUsages", 9, Kind::Enumeration(v1::ExtendedKeyUsageName::NAMES), Length::any())
            .written_empty(),
        Member::one("ExportOption", 10, Kind::Enumeration(v1::CertificateExport::NAMES)),
        Member::one("InUse", 11, Kind::Truth),
        Member::one("Exported", 12, Kind::Truth),
        Member::one("RenewalEligibility", 13, Kind::Enumeration(v1::RenewalEligibility::NAMES)),
        Member::one("NotBefore", 14, Kind::Time),
        Member::one("NotAfter", 15, Kind::Time),
        Member::one("CreatedAt", 16, Kind::Time),
        Member::one("IssuedAt", 17, Kind::Time),
        Member::one("ImportedAt", 18, Kind::Time),
        Member::one("RevokedAt", 19, Kind::Time),
        Member::one("ManagedBy", 20, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
        Member::one("CertificateKeyPairOrigin", 21, Kind::Enumeration(v1::CertificateKeyPairOrigin::NAMES)),
        Member::one("CertificateUsage", 22, Kind::Enumeration(v1::CertificateUsage::NAMES)),
        Member::one("RootHierarchyType", 23, Kind::Enumeration(v1::RootHierarchyType::NAMES)),
    ],
};
impl Model for v1::CertificateSummary {
    const MODEL: &'static Message = &CERTIFICATE_SUMMARY;
}

static SERIES_FINDING_CONTEXT: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AccountId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Region", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::SeriesFindingContext {
    const MODEL: &'static Message = &SERIES_FINDING_CONTEXT;
}

static FINDING_SCOPE: Message =
    Message { members: &[Member::one("Series", 1, Kind::Structure(&SERIES_FINDING_CONTEXT))] };
impl Model for v1::FindingScope {
    const MODEL: &'static Message = &FINDING_SCOPE;
}

static INVENTORY_FINDING: Message = Message {
    members: &[
        Member::one("FindingId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateIdentifier", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RuleId", 3, Kind::Enumeration(v1::FindingRuleId::NAMES)),
        Member::one("Severity", 4, Kind::Enumeration(v1::FindingSeverity::NAMES)),
        Member::one("Scope", 5, Kind::Structure(&FINDING_SCOPE)),
        Member::one("Reason", 6, Kind::Enumeration(v1::FindingReason::NAMES)),
        Member::one("Expected", 7, Kind::Text(&ANY_TEXT)),
        Member::one("Actual", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Remediation", 9, Kind::Text(&ANY_TEXT)),
        Member::one("EvaluatedAt", 10, Kind::Time),
    ],
};
impl Model for v1::InventoryFinding {
    const MODEL: &'static Message = &INVENTORY_FINDING;
}

static ACM_RENEWAL_SUMMARY: Message = Message {
    members: &[
        Member::one("RenewalStatus", 1, Kind::Enumeration(v1::AcmRenewalStatus::NAMES)),
        Member::one("RenewalStatusReason", 2, Kind::Enumeration(v1::AcmFailureReason::NAMES)),
        Member::one("UpdatedAt", 3, Kind::Time),
    ],
};
impl Model for v1::AcmRenewalSummary {
    const MODEL: &'static Message = &ACM_RENEWAL_SUMMARY;
}

static ACM_METADATA_CERTIFICATE_OPTIONS: Message = Message {
    members: &[
        Member::one("Export", 1, Kind::Enumeration(v1::AcmMetadataCertificateExport::NAMES)),
        Member::one("ValidationMethod", 2, Kind::Enumeration(v1::AcmMetadataValidationMethod::NAMES)),
    ],
};
impl Model for v1::AcmMetadataCertificateOptions {
    const MODEL: &'static Message = &ACM_METADATA_CERTIFICATE_OPTIONS;
}

static ACM_UPDATE_SUMMARY: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::AcmUpdateStatus::NAMES)),
        Member::one("Type", 2, Kind::Enumeration(v1::AcmUpdateType::NAMES)),
        Member::one("RequestedAt", 3, Kind::Time),
        Member::one("UpdatedAt", 4, Kind::Time),
    ],
};
impl Model for v1::AcmUpdateSummary {
    const MODEL: &'static Message = &ACM_UPDATE_SUMMARY;
}

static ACM_METADATA_CERTIFICATE: Message = Message {
    members: &[
        Member::one("UpdatedAt", 1, Kind::Time),
        Member::one("DomainName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Serial", 3, Kind::Text(&ANY_TEXT)),
        Member::one("NotAfter", 4, Kind::Time),
        Member::one("Status", 5, Kind::Enumeration(v1::AcmCertificateStatus::NAMES)),
        Member::one("Type", 6, Kind::Enumeration(v1::AcmCertificateType::NAMES)),
        Member::one("InUseByCount", 7, Kind::Long(&ANY_NUMBER)),
        Member::one("RenewalEligibility", 8, Kind::Enumeration(v1::AcmRenewalEligibility::NAMES)),
        Member::one("RenewalSummary", 9, Kind::Structure(&ACM_RENEWAL_SUMMARY)),
        Member::one("Options", 10, Kind::Structure(&ACM_METADATA_CERTIFICATE_OPTIONS)),
        Member::one("UpdateSummary", 11, Kind::Structure(&ACM_UPDATE_SUMMARY)),
        Member::one("CertificateKeyPairOrigin", 12, Kind::Enumeration(v1::AcmCertificateKeyPairOrigin::NAMES)),
        Member::one("ManagedBy", 13, Kind::Enumeration(v1::AcmCertificateManagedBy::NAMES)),
        Member::one("CreatedAt", 14, Kind::Time),
        Member::one("IssuedAt", 15, Kind::Time),
        Member::one("ImportedAt", 16, Kind::Time),
        Member::one("RevokedAt", 17, Kind::Time),
        Member::one("RevocationReason", 18, Kind::Enumeration(v1::AcmMetadataRevocationReason::NAMES)),
        Member::one("CertificateAuthorityArn", 19, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeEndpointArn", 20, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeAccountId", 21, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::AcmMetadataCertificate {
    const MODEL: &'static Message = &ACM_METADATA_CERTIFICATE;
}

static PRIVATE_CA_METADATA_CERTIFICATE_AUTHORITY: Message = Message {
    members: &[
        Member::one("UpdatedAt", 1, Kind::Time),
        Member::one("Status", 2, Kind::Enumeration(v1::PrivateCaMetadataCertificateAuthorityStatus::NAMES)),
        Member::one("Type", 3, Kind::Enumeration(v1::PrivateCaCertificateAuthorityType::NAMES)),
        Member::one("UsageMode", 4, Kind::Enumeration(v1::PrivateCaCertificateAuthorityUsageMode::NAMES)),
        Member::one("KeyStorageSecurityStandard", 5, Kind::Enumeration(v1::PrivateCaKeyStorageSecurityStandard::NAMES)),
        Member::one("Serial", 6, Kind::Text(&ANY_TEXT)),
        Member::one("NotBefore", 7, Kind::Time),
        Member::one("NotAfter", 8, Kind::Time),
        Member::one("CreatedAt", 9, Kind::Time),
        Member::one("LastStateChangeAt", 10, Kind::Time),
        Member::one("RestorableUntil", 11, Kind::Time),
    ],
};
impl Model for v1::PrivateCaMetadataCertificateAuthority {
    const MODEL: &'static Message = &PRIVATE_CA_METADATA_CERTIFICATE_AUTHORITY;
}

static INVENTORY_RELATED_RESOURCE_METADATA: Message = Message {
    members: &[
        Member::one("AcmCertificate", 1, Kind::Structure(&ACM_METADATA_CERTIFICATE)),
        Member::one("PcaCertificateAuthority", 2, Kind::Structure(&PRIVATE_CA_METADATA_CERTIFICATE_AUTHORITY)),
    ],
};
impl Model for v1::InventoryRelatedResourceMetadata {
    const MODEL: &'static Message = &INVENTORY_RELATED_RESOURCE_METADATA;
}

static INVENTORY_RELATED_RESOURCE: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Enumeration(v1::RelatedResourceType::NAMES)),
        Member::one("ResourceArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("IssuanceType", 3, Kind::Enumeration(v1::IssuanceType::NAMES)),
        Member::one("AssociationStatus", 4, Kind::Enumeration(v1::InventoryAssociationStatus::NAMES)),
        Member::one("Metadata", 5, Kind::Structure(&INVENTORY_RELATED_RESOURCE_METADATA)),
    ],
};
impl Model for v1::InventoryRelatedResource {
    const MODEL: &'static Message = &INVENTORY_RELATED_RESOURCE;
}

static RESOURCE_IDENTIFIER: Message = Message {
    members: &[
        Member::one("ResourceType", 1, Kind::Enumeration(v1::UsageTargetResourceType::NAMES)),
        Member::one("Value", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ResourceIdentifier {
    const MODEL: &'static Message = &RESOURCE_IDENTIFIER;
}

static USAGE_TARGET: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ResourceIdentifier", 2, Kind::Structure(&RESOURCE_IDENTIFIER)),
    ],
};
impl Model for v1::UsageTarget {
    const MODEL: &'static Message = &USAGE_TARGET;
}

static AGENT_DISCOVERY_DETAIL: Message = Message {
    members: &[Member::one("Port", 1, Kind::Integer(&ANY_NUMBER)), Member::one("ServerName", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::AgentDiscoveryDetail {
    const MODEL: &'static Message = &AGENT_DISCOVERY_DETAIL;
}

static AGENT_AUTOMATION_DETAIL: Message =
    Message { members: &[Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::AgentAutomationDetail {
    const MODEL: &'static Message = &AGENT_AUTOMATION_DETAIL;
}

static AGENT_USAGE_DETAIL: Message = Message {
    members: &[
        Member::one("Discovery", 1, Kind::Structure(&AGENT_DISCOVERY_DETAIL)),
        Member::one("Automation", 2, Kind::Structure(&AGENT_AUTOMATION_DETAIL)),
    ],
};
impl Model for v1::AgentUsageDetail {
    const MODEL: &'static Message = &AGENT_USAGE_DETAIL;
}

static INVENTORY_USAGE: Message = Message {
    members: &[
        Member::one("CertificateIdentifier", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Target", 2, Kind::Structure(&USAGE_TARGET)),
        Member::one("LastObservedAt", 3, Kind::Time),
        Member::one("AccountId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("Region", 5, Kind::Text(&ANY_TEXT)),
        Member::one("AgentReported", 6, Kind::Structure(&AGENT_USAGE_DETAIL)),
    ],
};
impl Model for v1::InventoryUsage {
    const MODEL: &'static Message = &INVENTORY_USAGE;
}

static CUSTOM_ATTRIBUTE: Message = Message {
    members: &[
        Member::one("ObjectIdentifier", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Value", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CustomAttribute {
    const MODEL: &'static Message = &CUSTOM_ATTRIBUTE;
}

static DISTINGUISHED_NAME: Message = Message {
    members: &[
        Member::one("CommonName", 1, Kind::Text(&ANY_TEXT)),
        Member::list("DomainComponents", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("Country", 3, Kind::Text(&ANY_TEXT)),
        Member::list("CustomAttributes", 4, Kind::Structure(&CUSTOM_ATTRIBUTE), Length::any()),
        Member::one("DistinguishedNameQualifier", 5, Kind::Text(&ANY_TEXT)),
        Member::one("GenerationQualifier", 6, Kind::Text(&ANY_TEXT)),
        Member::one("GivenName", 7, Kind::Text(&ANY_TEXT)),
        Member::one("Initials", 8, Kind::Text(&ANY_TEXT)),
        Member::one("Locality", 9, Kind::Text(&ANY_TEXT)),
        Member::one("Organization", 10, Kind::Text(&ANY_TEXT)),
        Member::one("OrganizationalUnit", 11, Kind::Text(&ANY_TEXT)),
        Member::one("Pseudonym", 12, Kind::Text(&ANY_TEXT)),
        Member::one("SerialNumber", 13, Kind::Text(&ANY_TEXT)),
        Member::one("State", 14, Kind::Text(&ANY_TEXT)),
        Member::one("Surname", 15, Kind::Text(&ANY_TEXT)),
        Member::one("Title", 16, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::DistinguishedName {
    const MODEL: &'static Message = &DISTINGUISHED_NAME;
}

static OTHER_NAME: Message = Message {
    members: &[
        Member::one("ObjectIdentifier", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Value", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::OtherName {
    const MODEL: &'static Message = &OTHER_NAME;
}

static GENERAL_NAME: Message = Message {
    members: &[
        Member::one("DirectoryName", 1, Kind::Structure(&DISTINGUISHED_NAME)),
        Member::one("DnsName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("IpAddress", 3, Kind::Text(&ANY_TEXT)),
        Member::one("OtherName", 4, Kind::Structure(&OTHER_NAME)),
        Member::one("RegisteredId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("Rfc822Name", 6, Kind::Text(&ANY_TEXT)),
        Member::one("UniformResourceIdentifier", 7, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GeneralName {
    const MODEL: &'static Message = &GENERAL_NAME;
}

static X509_ATTRIBUTES: Message = Message {
    members: &[
        Member::one("Issuer", 1, Kind::Structure(&DISTINGUISHED_NAME)),
        Member::one("Subject", 2, Kind::Structure(&DISTINGUISHED_NAME)),
        Member::list("SubjectAlternativeNames", 3, Kind::Structure(&GENERAL_NAME), Length::any()),
        Member::list("ExtendedKeyUsages", 4, Kind::Enumeration(v1::ExtendedKeyUsageName::NAMES), Length::any()),
        Member::one("KeyAlgorithm", 5, Kind::Enumeration(v1::KeyAlgorithm::NAMES)),
        Member::list("KeyUsages", 6, Kind::Enumeration(v1::KeyUsageName::NAMES), Length::any()),
        Member::one("SerialNumber", 7, Kind::Text(&ANY_TEXT)),
        Member::one("NotAfter", 8, Kind::Time),
        Member::one("NotBefore", 9, Kind::Time),
    ],
};
impl Model for v1::X509Attributes {
    const MODEL: &'static Message = &X509_ATTRIBUTES;
}

static ACM_CERTIFICATE_METADATA: Message = Message {
    members: &[
        Member::one("CreatedAt", 1, Kind::Time),
        Member::one("Exported", 2, Kind::Truth),
        Member::one("ImportedAt", 3, Kind::Time),
        Member::one("InUse", 4, Kind::Truth),
        Member::one("IssuedAt", 5, Kind::Time),
        Member::one("RenewalEligibility", 6, Kind::Enumeration(v1::RenewalEligibility::NAMES)),
        Member::one("RevokedAt", 7, Kind::Time),
        Member::one("Status", 8, Kind::Enumeration(v1::CertificateStatus::NAMES)),
        Member::one("RenewalStatus", 9, Kind::Enumeration(v1::RenewalStatus::NAMES)),
        Member::one("Type", 10, Kind::Enumeration(v1::CertificateType::NAMES)),
        Member::one("ExportOption", 11, Kind::Enumeration(v1::CertificateExport::NAMES)),
        Member::one("ManagedBy", 12, Kind::Enumeration(v1::CertificateManagedBy::NAMES)),
        Member::one("ValidationMethod", 13, Kind::Enumeration(v1::ValidationMethod::NAMES)),
        Member::one("CertificateKeyPairOrigin", 14, Kind::Enumeration(v1::CertificateKeyPairOrigin::NAMES)),
        Member::one("AcmeEndpointArn", 15, Kind::Text(&ANY_TEXT)),
        Member::one("AcmeAccountId", 16, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateUsage", 17, Kind::Enumeration(v1::CertificateUsage::NAMES)),
        Member::one("RootHierarchyType", 18, Kind::Enumeration(v1::RootHierarchyType::NAMES)),
    ],
};
impl Model for v1::AcmCertificateMetadata {
    const MODEL: &'static Message = &ACM_CERTIFICATE_METADATA;
}

static CERTIFICATE_METADATA: Message =
    Message { members: &[Member::one("AcmCertificateMetadata", 1, Kind::Structure(&ACM_CERTIFICATE_METADATA))] };
impl Model for v1::CertificateMetadata {
    const MODEL: &'static Message = &CERTIFICATE_METADATA;
}

static CERTIFICATE_SEARCH_RESULT: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("X509Attributes", 2, Kind::Structure(&X509_ATTRIBUTES)),
        Member::one("CertificateMetadata", 3, Kind::Structure(&CERTIFICATE_METADATA)),
    ],
};
impl Model for v1::CertificateSearchResult {
    const MODEL: &'static Message = &CERTIFICATE_SEARCH_RESULT;
}

static VALIDITY_WINDOW: Message =
    Message { members: &[Member::one("NotBefore", 1, Kind::Time), Member::one("NotAfter", 2, Kind::Time)] };
impl Model for v1::ValidityWindow {
    const MODEL: &'static Message = &VALIDITY_WINDOW;
}

static INVENTORY_CERTIFICATE_IDENTITY: Message = Message {
    members: &[
        Member::one("Subject", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Identifiers", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("HasAdditionalIdentifiers", 3, Kind::Truth),
    ],
};
impl Model for v1::InventoryCertificateIdentity {
    const MODEL: &'static Message = &INVENTORY_CERTIFICATE_IDENTITY;
}

static FINDING_COUNTS: Message = Message {
    members: &[
        Member::one("Critical", 1, Kind::Long(&ANY_NUMBER)),
        Member::one("High", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("Medium", 3, Kind::Long(&ANY_NUMBER)),
        Member::one("Low", 4, Kind::Long(&ANY_NUMBER)),
        Member::one("Informational", 5, Kind::Long(&ANY_NUMBER)),
    ],
};
impl Model for v1::FindingCounts {
    const MODEL: &'static Message = &FINDING_COUNTS;
}

static INVENTORY_X509_DETAILS: Message = Message {
    members: &[
        Member::one("Issuer", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SerialNumber", 2, Kind::Text(&ANY_TEXT)),
        Member::one("NotBefore", 3, Kind::Time),
        Member::one("NotAfter", 4, Kind::Time),
        Member::list("SubjectAlternativeNames", 5, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("KeyAlgorithm", 6, Kind::Enumeration(v1::InventoryKeyAlgorithm::NAMES)),
        Member::one("IssuanceType", 7, Kind::Enumeration(v1::IssuanceType::NAMES)),
        Member::one("SignatureAlgorithm", 8, Kind::Text(&ANY_TEXT)),
        Member::one("KeySizeBits", 9, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::InventoryX509Details {
    const MODEL: &'static Message = &INVENTORY_X509_DETAILS;
}

static INVENTORY_CERTIFICATE: Message = Message {
    members: &[
        Member::one("Identifier", 1, Kind::Text(&ANY_TEXT)),
        Member::one("MaterialType", 2, Kind::Enumeration(v1::MaterialType::NAMES)),
        Member::one("Validity", 3, Kind::Structure(&VALIDITY_WINDOW)),
        Member::one("Identity", 4, Kind::Structure(&INVENTORY_CERTIFICATE_IDENTITY)),
        Member::one("UsageCount", 5, Kind::Long(&ANY_NUMBER)),
        Member::one("FindingCounts", 6, Kind::Structure(&FINDING_COUNTS)),
        Member::one("X509Details", 7, Kind::Structure(&INVENTORY_X509_DETAILS)),
        Member::one("HighestFindingSeverity", 8, Kind::Enumeration(v1::CertificateHealthSeverity::NAMES)),
        Member::one("RelatedResourceCount", 9, Kind::Long(&ANY_NUMBER)),
    ],
};
impl Model for v1::InventoryCertificate {
    const MODEL: &'static Message = &INVENTORY_CERTIFICATE;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 29] = [
            &super::ACCOUNT_ID,
            &super::ACME_DOMAIN_VALIDATION_ARN,
            &super::ACME_ENDPOINT_ARN,
            &super::ACME_EXTERNAL_ACCOUNT_BINDING_ARN,
            &super::ARN,
            &super::CERTIFICATE_ARN,
            &super::CONTENT_HASH_IDENTIFIER,
            &super::DOMAIN_NAME,
            &super::DOMAIN_NAME_STRING,
            &super::HOSTED_ZONE_ID,
            &super::IDEMPOTENCY_TOKEN,
            &super::INVENTORY_ACCOUNT_ID,
            &super::INVENTORY_CERTIFICATE_AUTHORITY_ARN,
            &super::INVENTORY_NOTIFICATION_TOPIC_ARN,
            &super::INVENTORY_REGION,
            &super::MEMBER_CERTIFICATE_ARN,
            &super::MEMBER_CERTIFICATE_AUTHORITY_ARN,
            &super::NEXT_TOKEN,
            &super::ORGANIZATIONAL_UNIT_ID,
            &super::PCA_ARN,
            &super::PRIVATE_CA_CERTIFICATE_ARN,
            &super::PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_CNAME_STRING,
            &super::PRIVATE_CA_CRL_CONFIGURATION_CUSTOM_PATH_STRING,
            &super::PRIVATE_CA_OCSP_CONFIGURATION_OCSP_CUSTOM_CNAME_STRING,
            &super::REGION,
            &super::ROLE_ARN,
            &super::SERIAL_NUMBER,
            &super::TAG_KEY,
            &super::TAG_VALUE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
