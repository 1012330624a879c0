//! AWS's model of the messages of rolesanywhere.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_BLOB, ANY_NUMBER, ANY_TEXT, Blob, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};
use crate::rolesanywhere::v1;

static ALIAS_NAME: Text =
    Text::matching("(?!.*//)([A-Za-z]([A-Za-z0-9_/-]*[A-Za-z0-9_-])?)?", "([A-Za-z](/?[A-Za-z0-9_-])*)?").max(256);
static AMAZON_RESOURCE_NAME: Text = Text::any().min(1).max(1011);
static CREATE_PROFILE_REQUEST_DURATION_SECONDS_INTEGER: Number = Number::any().min(900).max(43200);
static CRL_IDENTIFIER: Text = Text::matching(
    "([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(crl|alias/crl)/.*)",
    "([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(crl|alias/crl)/.*)",
)
.min(1)
.max(1011);
static IMPORT_CRL_REQUEST_CRL_DATA_BLOB: Blob = Blob::any().min(1).max(300000);
static INSTANCE_PROPERTY_MAP_KEY_STRING: Text = Text::any().min(1).max(200);
static INSTANCE_PROPERTY_MAP_VALUE_STRING: Text = Text::any().min(1).max(200);
static LIST_REQUEST_NEXT_TOKEN_STRING: Text = Text::any().min(1).max(10000);
static MANAGED_POLICY_LIST_MEMBER_STRING: Text = Text::any().min(1).max(200);
static MAPPING_RULE_SPECIFIER_STRING: Text = Text::any().max(60);
static NOTIFICATION_SETTING_THRESHOLD_INTEGER: Number = Number::any().min(1).max(360);
static PROFILE_IDENTIFIER: Text = Text::matching(
    "([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(profile|alias/profile)/.*)",
    "([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(profile|alias/profile)/.*)",
)
.min(1)
.max(1011);
static RESOURCE_NAME: Text = Text::matching("[ a-zA-Z0-9-_]*", "[ a-zA-Z0-9-_]*").min(1).max(255);
static ROLE_ARN: Text =
    Text::matching("arn:aws(-[^:]+)?:iam(:.*){2}(:role.*)", "arn:aws(-[^:]+)?:iam(:.*){2}(:role.*)").min(1).max(1011);
static ROLE_SESSION_NAME: Text = Text::matching("[\\w+=,.@-]*", "[0-9A-Za-z_+=,.@-]*").min(2).max(64);
static SESSION_DURATION_SECONDS: Number = Number::any().min(900).max(43200);
static SESSION_NAME: Text = Text::any().max(64);
static SOURCE_DATA_X509_CERTIFICATE_DATA_STRING: Text = Text::any().min(1).max(204800);
static TAG_KEY: Text = Text::matching("[ a-zA-Z0-9_.:/=+@-]*", "[ a-zA-Z0-9_.:/=+@-]*").min(1).max(128).sensitive();
static TAG_VALUE: Text = Text::matching("[ a-zA-Z0-9_.:/=+@-]*", "[ a-zA-Z0-9_.:/=+@-]*").max(256).sensitive();
static TRUST_ANCHOR_IDENTIFIER: Text = Text::matching("([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(trust-anchor|alias/trust-anchor)/.*)", "([a-f0-9]{8}-([a-z0-9]{4}-){3}[a-z0-9]{12}|arn:aws(-[^:]+)?:rolesanywhere(:.*){2}:(trust-anchor|alias/trust-anchor)/.*)").min(1).max(1011);
static TRUST_ANCHOR_IDENTIFIER_ARN: Text = Text::matching(
    "arn:aws(-[^:]+)?:rolesanywhere(:.*){2}(:trust-anchor.*|:alias/trust-anchor/.*)",
    "arn:aws(-[^:]+)?:rolesanywhere(:.*){2}(:trust-anchor.*|:alias/trust-anchor/.*)",
)
.min(1)
.max(1011);
static UPDATE_CRL_REQUEST_CRL_DATA_BLOB: Blob = Blob::any().min(1).max(300000);
static UPDATE_PROFILE_REQUEST_DURATION_SECONDS_INTEGER: Number = Number::any().min(900).max(43200);
static UPDATE_PROFILE_REQUEST_SESSION_POLICY_STRING: Text = Text::any().min(1).max(100000);

static CREATE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&RESOURCE_NAME)).required(),
        Member::one("requireInstanceProperties", 2, Kind::Truth),
        Member::one("sessionPolicy", 3, Kind::Text(&ANY_TEXT)),
        Member::list("roleArns", 4, Kind::Text(&ROLE_ARN), Length::any().max(250)).required(),
        Member::list("managedPolicyArns", 5, Kind::Text(&MANAGED_POLICY_LIST_MEMBER_STRING), Length::any().max(50)),
        Member::one("durationSeconds", 6, Kind::Integer(&CREATE_PROFILE_REQUEST_DURATION_SECONDS_INTEGER)),
        Member::one("enabled", 7, Kind::Truth),
        Member::list("tags", 8, Kind::Structure(&TAG), Length::any().max(200)),
        Member::one("acceptRoleSessionName", 9, Kind::Truth),
        Member::one("aliasName", 10, Kind::Text(&ALIAS_NAME)),
        Member::one("tipConfiguration", 11, Kind::Structure(&TIP_CONFIGURATION)),
    ],
};
impl Model for v1::CreateProfileRequest {
    const MODEL: &'static Message = &CREATE_PROFILE_REQUEST;
}

static CREATE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::CreateProfileResponse {
    const MODEL: &'static Message = &CREATE_PROFILE_RESPONSE;
}

static CREATE_TRUST_ANCHOR_REQUEST: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&RESOURCE_NAME)).required(),
        Member::one("source", 2, Kind::Structure(&SOURCE)).required(),
        Member::one("enabled", 3, Kind::Truth),
        Member::one("crlDpRevocationEnabled", 4, Kind::Truth),
        Member::list("tags", 5, Kind::Structure(&TAG), Length::any().max(200)),
        Member::list("notificationSettings", 6, Kind::Structure(&NOTIFICATION_SETTING), Length::any().max(50)),
        Member::one("aliasName", 7, Kind::Text(&ALIAS_NAME)),
    ],
};
impl Model for v1::CreateTrustAnchorRequest {
    const MODEL: &'static Message = &CREATE_TRUST_ANCHOR_REQUEST;
}

static CREATE_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::CreateTrustAnchorResponse {
    const MODEL: &'static Message = &CREATE_TRUST_ANCHOR_RESPONSE;
}

static DELETE_ATTRIBUTE_MAPPING_REQUEST: Message = Message {
    members: &[
        Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required(),
        Member::one("certificateField", 2, Kind::Enumeration(v1::CertificateField::NAMES)).required(),
        Member::list("specifiers", 3, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::DeleteAttributeMappingRequest {
    const MODEL: &'static Message = &DELETE_ATTRIBUTE_MAPPING_REQUEST;
}

static DELETE_ATTRIBUTE_MAPPING_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::DeleteAttributeMappingResponse {
    const MODEL: &'static Message = &DELETE_ATTRIBUTE_MAPPING_RESPONSE;
}

static DELETE_CRL_REQUEST: Message =
    Message { members: &[Member::one("crlId", 1, Kind::Text(&CRL_IDENTIFIER)).required()] };
impl Model for v1::DeleteCrlRequest {
    const MODEL: &'static Message = &DELETE_CRL_REQUEST;
}

static DELETE_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::DeleteCrlResponse {
    const MODEL: &'static Message = &DELETE_CRL_RESPONSE;
}

static DELETE_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required()] };
impl Model for v1::DeleteProfileRequest {
    const MODEL: &'static Message = &DELETE_PROFILE_REQUEST;
}

static DELETE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::DeleteProfileResponse {
    const MODEL: &'static Message = &DELETE_PROFILE_RESPONSE;
}

static DELETE_TRUST_ANCHOR_REQUEST: Message =
    Message { members: &[Member::one("trustAnchorId", 1, Kind::Text(&TRUST_ANCHOR_IDENTIFIER)).required()] };
impl Model for v1::DeleteTrustAnchorRequest {
    const MODEL: &'static Message = &DELETE_TRUST_ANCHOR_REQUEST;
}

static DELETE_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::DeleteTrustAnchorResponse {
    const MODEL: &'static Message = &DELETE_TRUST_ANCHOR_RESPONSE;
}

static DISABLE_CRL_REQUEST: Message =
    Message { members: &[Member::one("crlId", 1, Kind::Text(&CRL_IDENTIFIER)).required()] };
impl Model for v1::DisableCrlRequest {
    const MODEL: &'static Message = &DISABLE_CRL_REQUEST;
}

static DISABLE_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::DisableCrlResponse {
    const MODEL: &'static Message = &DISABLE_CRL_RESPONSE;
}

static DISABLE_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required()] };
impl Model for v1::DisableProfileRequest {
    const MODEL: &'static Message = &DISABLE_PROFILE_REQUEST;
}

static DISABLE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::DisableProfileResponse {
    const MODEL: &'static Message = &DISABLE_PROFILE_RESPONSE;
}

static DISABLE_TRUST_ANCHOR_REQUEST: Message =
    Message { members: &[Member::one("trustAnchorId", 1, Kind::Text(&TRUST_ANCHOR_IDENTIFIER)).required()] };
impl Model for v1::DisableTrustAnchorRequest {
    const MODEL: &'static Message = &DISABLE_TRUST_ANCHOR_REQUEST;
}

static DISABLE_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::DisableTrustAnchorResponse {
    const MODEL: &'static Message = &DISABLE_TRUST_ANCHOR_RESPONSE;
}

static ENABLE_CRL_REQUEST: Message =
    Message { members: &[Member::one("crlId", 1, Kind::Text(&CRL_IDENTIFIER)).required()] };
impl Model for v1::EnableCrlRequest {
    const MODEL: &'static Message = &ENABLE_CRL_REQUEST;
}

static ENABLE_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::EnableCrlResponse {
    const MODEL: &'static Message = &ENABLE_CRL_RESPONSE;
}

static ENABLE_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required()] };
impl Model for v1::EnableProfileRequest {
    const MODEL: &'static Message = &ENABLE_PROFILE_REQUEST;
}

static ENABLE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::EnableProfileResponse {
    const MODEL: &'static Message = &ENABLE_PROFILE_RESPONSE;
}

static ENABLE_TRUST_ANCHOR_REQUEST: Message =
    Message { members: &[Member::one("trustAnchorId", 1, Kind::Text(&TRUST_ANCHOR_IDENTIFIER)).required()] };
impl Model for v1::EnableTrustAnchorRequest {
    const MODEL: &'static Message = &ENABLE_TRUST_ANCHOR_REQUEST;
}

static ENABLE_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::EnableTrustAnchorResponse {
    const MODEL: &'static Message = &ENABLE_TRUST_ANCHOR_RESPONSE;
}

static GET_CRL_REQUEST: Message =
    Message { members: &[Member::one("crlId", 1, Kind::Text(&CRL_IDENTIFIER)).required()] };
impl Model for v1::GetCrlRequest {
    const MODEL: &'static Message = &GET_CRL_REQUEST;
}

static GET_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::GetCrlResponse {
    const MODEL: &'static Message = &GET_CRL_RESPONSE;
}

static GET_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required()] };
impl Model for v1::GetProfileRequest {
    const MODEL: &'static Message = &GET_PROFILE_REQUEST;
}

static GET_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::GetProfileResponse {
    const MODEL: &'static Message = &GET_PROFILE_RESPONSE;
}

static GET_TRUST_ANCHOR_REQUEST: Message =
    Message { members: &[Member::one("trustAnchorId", 1, Kind::Text(&TRUST_ANCHOR_IDENTIFIER)).required()] };
impl Model for v1::GetTrustAnchorRequest {
    const MODEL: &'static Message = &GET_TRUST_ANCHOR_REQUEST;
}

static GET_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::GetTrustAnchorResponse {
    const MODEL: &'static Message = &GET_TRUST_ANCHOR_RESPONSE;
}

static IMPORT_CRL_REQUEST: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&RESOURCE_NAME)).required(),
        Member::one("crlData", 2, Kind::Blob(&IMPORT_CRL_REQUEST_CRL_DATA_BLOB)).required().hidden(),
        Member::one("enabled", 3, Kind::Truth),
        Member::list("tags", 4, Kind::Structure(&TAG), Length::any().max(200)),
        Member::one("trustAnchorArn", 5, Kind::Text(&TRUST_ANCHOR_IDENTIFIER_ARN)).required(),
        Member::one("aliasName", 6, Kind::Text(&ALIAS_NAME)),
    ],
};
impl Model for v1::ImportCrlRequest {
    const MODEL: &'static Message = &IMPORT_CRL_REQUEST;
}

static IMPORT_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::ImportCrlResponse {
    const MODEL: &'static Message = &IMPORT_CRL_RESPONSE;
}

static LIST_CRLS_REQUEST: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&LIST_REQUEST_NEXT_TOKEN_STRING)).hidden(),
        Member::one("pageSize", 2, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::ListCrlsRequest {
    const MODEL: &'static Message = &LIST_CRLS_REQUEST;
}

static LIST_CRLS_RESPONSE: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("crls", 2, Kind::Structure(&CRL_DETAIL), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListCrlsResponse {
    const MODEL: &'static Message = &LIST_CRLS_RESPONSE;
}

static LIST_PROFILES_REQUEST: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&LIST_REQUEST_NEXT_TOKEN_STRING)).hidden(),
        Member::one("pageSize", 2, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::ListProfilesRequest {
    const MODEL: &'static Message = &LIST_PROFILES_REQUEST;
}

static LIST_PROFILES_RESPONSE: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("profiles", 2, Kind::Structure(&PROFILE_DETAIL), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListProfilesResponse {
    const MODEL: &'static Message = &LIST_PROFILES_RESPONSE;
}

static LIST_TAGS_FOR_RESOURCE_REQUEST: Message =
    Message { members: &[Member::one("resourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required()] };
impl Model for v1::ListTagsForResourceRequest {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_REQUEST;
}

static LIST_TAGS_FOR_RESOURCE_RESPONSE: Message =
    Message { members: &[Member::list("tags", 1, Kind::Structure(&TAG), Length::any()).written_empty()] };
impl Model for v1::ListTagsForResourceResponse {
    const MODEL: &'static Message = &LIST_TAGS_FOR_RESOURCE_RESPONSE;
}

static LIST_TRUST_ANCHORS_REQUEST: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&LIST_REQUEST_NEXT_TOKEN_STRING)).hidden(),
        Member::one("pageSize", 2, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::ListTrustAnchorsRequest {
    const MODEL: &'static Message = &LIST_TRUST_ANCHORS_REQUEST;
}

static LIST_TRUST_ANCHORS_RESPONSE: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("trustAnchors", 2, Kind::Structure(&TRUST_ANCHOR_DETAIL), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListTrustAnchorsResponse {
    const MODEL: &'static Message = &LIST_TRUST_ANCHORS_RESPONSE;
}

static PUT_ATTRIBUTE_MAPPING_REQUEST: Message = Message {
    members: &[
        Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required(),
        Member::one("certificateField", 2, Kind::Enumeration(v1::CertificateField::NAMES)).required(),
        Member::list("mappingRules", 3, Kind::Structure(&MAPPING_RULE), Length::any()).required(),
    ],
};
impl Model for v1::PutAttributeMappingRequest {
    const MODEL: &'static Message = &PUT_ATTRIBUTE_MAPPING_REQUEST;
}

static PUT_ATTRIBUTE_MAPPING_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::PutAttributeMappingResponse {
    const MODEL: &'static Message = &PUT_ATTRIBUTE_MAPPING_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
        Member::list("tags", 2, Kind::Structure(&TAG), Length::any().max(200)).required(),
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
        Member::one("resourceArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
        Member::list("tagKeys", 2, Kind::Text(&TAG_KEY), Length::any().max(200)).required().hidden(),
    ],
};
impl Model for v1::UntagResourceRequest {
    const MODEL: &'static Message = &UNTAG_RESOURCE_REQUEST;
}

static UNTAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagResourceResponse {
    const MODEL: &'static Message = &UNTAG_RESOURCE_RESPONSE;
}

static UPDATE_CRL_REQUEST: Message = Message {
    members: &[
        Member::one("crlId", 1, Kind::Text(&CRL_IDENTIFIER)).required(),
        Member::one("name", 2, Kind::Text(&RESOURCE_NAME)),
        Member::one("crlData", 3, Kind::Blob(&UPDATE_CRL_REQUEST_CRL_DATA_BLOB)).hidden(),
        Member::one("aliasName", 4, Kind::Text(&ALIAS_NAME)),
    ],
};
impl Model for v1::UpdateCrlRequest {
    const MODEL: &'static Message = &UPDATE_CRL_REQUEST;
}

static UPDATE_CRL_RESPONSE: Message = Message { members: &[Member::one("crl", 1, Kind::Structure(&CRL_DETAIL))] };
impl Model for v1::UpdateCrlResponse {
    const MODEL: &'static Message = &UPDATE_CRL_RESPONSE;
}

static UPDATE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("profileId", 1, Kind::Text(&PROFILE_IDENTIFIER)).required(),
        Member::one("name", 2, Kind::Text(&RESOURCE_NAME)),
        Member::one("sessionPolicy", 3, Kind::Text(&UPDATE_PROFILE_REQUEST_SESSION_POLICY_STRING)),
        Member::list("roleArns", 4, Kind::Text(&ROLE_ARN), Length::any().max(250)).noting_empty(),
        Member::list("managedPolicyArns", 5, Kind::Text(&MANAGED_POLICY_LIST_MEMBER_STRING), Length::any().max(50))
            .noting_empty(),
        Member::one("durationSeconds", 6, Kind::Integer(&UPDATE_PROFILE_REQUEST_DURATION_SECONDS_INTEGER)),
        Member::one("acceptRoleSessionName", 7, Kind::Truth),
        Member::one("aliasName", 8, Kind::Text(&ALIAS_NAME)),
        Member::one("tipConfiguration", 9, Kind::Structure(&TIP_CONFIGURATION)),
    ],
};
impl Model for v1::UpdateProfileRequest {
    const MODEL: &'static Message = &UPDATE_PROFILE_REQUEST;
}

static UPDATE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("profile", 1, Kind::Structure(&PROFILE_DETAIL))] };
impl Model for v1::UpdateProfileResponse {
    const MODEL: &'static Message = &UPDATE_PROFILE_RESPONSE;
}

static UPDATE_TRUST_ANCHOR_REQUEST: Message = Message {
    members: &[
        Member::one("trustAnchorId", 1, Kind::Text(&TRUST_ANCHOR_IDENTIFIER)).required(),
        Member::one("name", 2, Kind::Text(&RESOURCE_NAME)),
        Member::one("source", 3, Kind::Structure(&SOURCE)),
        Member::one("crlDpRevocationEnabled", 4, Kind::Truth),
        Member::one("aliasName", 5, Kind::Text(&ALIAS_NAME)),
    ],
};
impl Model for v1::UpdateTrustAnchorRequest {
    const MODEL: &'static Message = &UPDATE_TRUST_ANCHOR_REQUEST;
}

static UPDATE_TRUST_ANCHOR_RESPONSE: Message =
    Message { members: &[Member::one("trustAnchor", 1, Kind::Structure(&TRUST_ANCHOR_DETAIL))] };
impl Model for v1::UpdateTrustAnchorResponse {
    const MODEL: &'static Message = &UPDATE_TRUST_ANCHOR_RESPONSE;
}

static CREATE_SESSION_REQUEST: Message = Message {
    members: &[
        Member::one("profileArn", 1, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
        Member::one("roleArn", 2, Kind::Text(&ROLE_ARN)).required(),
        Member::one("trustAnchorArn", 3, Kind::Text(&AMAZON_RESOURCE_NAME)).required(),
        Member::one("durationSeconds", 4, Kind::Integer(&SESSION_DURATION_SECONDS)),
        Member::one("roleSessionName", 5, Kind::Text(&ROLE_SESSION_NAME)),
        Member::map("instanceProperties", 6, Kind::Text(&INSTANCE_PROPERTY_MAP_VALUE_STRING))
            .keyed(&INSTANCE_PROPERTY_MAP_KEY_STRING, Length::any().max(50)),
        Member::one("sessionName", 7, Kind::Text(&SESSION_NAME)),
    ],
};
impl Model for v1::CreateSessionRequest {
    const MODEL: &'static Message = &CREATE_SESSION_REQUEST;
}

static CREATE_SESSION_RESPONSE: Message = Message {
    members: &[
        Member::list("credentialSet", 1, Kind::Structure(&CREDENTIAL_RESPONSE), Length::any()),
        Member::one("subjectArn", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CreateSessionResponse {
    const MODEL: &'static Message = &CREATE_SESSION_RESPONSE;
}

static TAG: Message = Message {
    members: &[
        Member::one("key", 1, Kind::Text(&TAG_KEY)).required().hidden(),
        Member::one("value", 2, Kind::Text(&TAG_VALUE)).required().hidden(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static TIP_CONFIGURATION: Message = Message {
    members: &[
        Member::one("status", 1, Kind::Enumeration(v1::TipStatus::NAMES)).required(),
        Member::one("subjectType", 2, Kind::Enumeration(v1::TipSubjectType::NAMES)),
        Member::one("subjectSource", 3, Kind::Enumeration(v1::TipSubjectSource::NAMES)),
    ],
};
impl Model for v1::TipConfiguration {
    const MODEL: &'static Message = &TIP_CONFIGURATION;
}

static SOURCE_DATA: Message = Message {
    members: &[
        Member::one("x509CertificateData", 1, Kind::Text(&SOURCE_DATA_X509_CERTIFICATE_DATA_STRING)).hidden(),
        Member::one("acmPcaArn", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::SourceData {
    const MODEL: &'static Message = &SOURCE_DATA;
}

static SOURCE: Message = Message {
    members: &[
        Member::one("sourceType", 1, Kind::Enumeration(v1::TrustAnchorType::NAMES)),
        Member::one("sourceData", 2, Kind::Structure(&SOURCE_DATA)),
    ],
};
impl Model for v1::Source {
    const MODEL: &'static Message = &SOURCE;
}

static NOTIFICATION_SETTING: Message = Message {
    members: &[
        Member::one("enabled", 1, Kind::Truth).required(),
        Member::one("event", 2, Kind::Enumeration(v1::NotificationEvent::NAMES)).required(),
        Member::one("threshold", 3, Kind::Integer(&NOTIFICATION_SETTING_THRESHOLD_INTEGER)),
        Member::one("channel", 4, Kind::Enumeration(v1::NotificationChannel::NAMES)),
    ],
};
impl Model for v1::NotificationSetting {
    const MODEL: &'static Message = &NOTIFICATION_SETTING;
}

static MAPPING_RULE: Message =
    Message { members: &[Member::one("specifier", 1, Kind::Text(&MAPPING_RULE_SPECIFIER_STRING)).required()] };
impl Model for v1::MappingRule {
    const MODEL: &'static Message = &MAPPING_RULE;
}

static ATTRIBUTE_MAPPING: Message = Message {
    members: &[
        Member::one("certificateField", 1, Kind::Enumeration(v1::CertificateField::NAMES)),
        Member::list("mappingRules", 2, Kind::Structure(&MAPPING_RULE), Length::any()),
    ],
};
impl Model for v1::AttributeMapping {
    const MODEL: &'static Message = &ATTRIBUTE_MAPPING;
}

static PROFILE_DETAIL: Message = Message {
    members: &[
        Member::one("profileId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("profileArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("name", 3, Kind::Text(&ANY_TEXT)),
        Member::one("requireInstanceProperties", 4, Kind::Truth),
        Member::one("enabled", 5, Kind::Truth),
        Member::one("createdBy", 6, Kind::Text(&ANY_TEXT)),
        Member::one("sessionPolicy", 7, Kind::Text(&ANY_TEXT)),
        Member::list("roleArns", 8, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("managedPolicyArns", 9, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("createdAt", 10, Kind::Time).iso_8601(),
        Member::one("updatedAt", 11, Kind::Time).iso_8601(),
        Member::one("durationSeconds", 12, Kind::Integer(&ANY_NUMBER)),
        Member::one("acceptRoleSessionName", 13, Kind::Truth),
        Member::list("attributeMappings", 14, Kind::Structure(&ATTRIBUTE_MAPPING), Length::any()),
        Member::one("aliasName", 15, Kind::Text(&ANY_TEXT)),
        Member::one("aliasArn", 16, Kind::Text(&ANY_TEXT)),
        Member::one("previousAliasName", 17, Kind::Text(&ANY_TEXT)),
        Member::one("tipConfiguration", 18, Kind::Structure(&TIP_CONFIGURATION)),
    ],
};
impl Model for v1::ProfileDetail {
    const MODEL: &'static Message = &PROFILE_DETAIL;
}

static NOTIFICATION_SETTING_DETAIL: Message = Message {
    members: &[
        Member::one("enabled", 1, Kind::Truth),
        Member::one("event", 2, Kind::Enumeration(v1::NotificationEvent::NAMES)),
        Member::one("threshold", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("channel", 4, Kind::Enumeration(v1::NotificationChannel::NAMES)),
        Member::one("configuredBy", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::NotificationSettingDetail {
    const MODEL: &'static Message = &NOTIFICATION_SETTING_DETAIL;
}

static TRUST_ANCHOR_DETAIL: Message = Message {
    members: &[
        Member::one("trustAnchorId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("trustAnchorArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("name", 3, Kind::Text(&ANY_TEXT)),
        Member::one("source", 4, Kind::Structure(&SOURCE)),
        Member::one("enabled", 5, Kind::Truth),
        Member::one("crlDpRevocationEnabled", 6, Kind::Truth),
        Member::one("createdAt", 7, Kind::Time).iso_8601(),
        Member::one("updatedAt", 8, Kind::Time).iso_8601(),
        Member::list("notificationSettings", 9, Kind::Structure(&NOTIFICATION_SETTING_DETAIL), Length::any()),
        Member::one("aliasName", 10, Kind::Text(&ANY_TEXT)),
        Member::one("aliasArn", 11, Kind::Text(&ANY_TEXT)),
        Member::one("previousAliasName", 12, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::TrustAnchorDetail {
    const MODEL: &'static Message = &TRUST_ANCHOR_DETAIL;
}

static CRL_DETAIL: Message = Message {
    members: &[
        Member::one("crlId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("crlArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("name", 3, Kind::Text(&ANY_TEXT)),
        Member::one("enabled", 4, Kind::Truth),
        Member::one("crlData", 5, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("trustAnchorArn", 6, Kind::Text(&ANY_TEXT)),
        Member::one("createdAt", 7, Kind::Time).iso_8601(),
        Member::one("updatedAt", 8, Kind::Time).iso_8601(),
        Member::one("aliasName", 9, Kind::Text(&ANY_TEXT)),
        Member::one("aliasArn", 10, Kind::Text(&ANY_TEXT)),
        Member::one("previousAliasName", 11, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CrlDetail {
    const MODEL: &'static Message = &CRL_DETAIL;
}

static ASSUMED_ROLE_USER: Message = Message {
    members: &[Member::one("arn", 1, Kind::Text(&ANY_TEXT)), Member::one("assumedRoleId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::AssumedRoleUser {
    const MODEL: &'static Message = &ASSUMED_ROLE_USER;
}

static CREDENTIALS: Message = Message {
    members: &[
        Member::one("accessKeyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("secretAccessKey", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("sessionToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("expiration", 4, Kind::Time).iso_8601(),
    ],
};
impl Model for v1::Credentials {
    const MODEL: &'static Message = &CREDENTIALS;
}

static CREDENTIAL_RESPONSE: Message = Message {
    members: &[
        Member::one("assumedRoleUser", 1, Kind::Structure(&ASSUMED_ROLE_USER)),
        Member::one("credentials", 2, Kind::Structure(&CREDENTIALS)),
        Member::one("packedPolicySize", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("roleArn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("sourceIdentity", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::CredentialResponse {
    const MODEL: &'static Message = &CREDENTIAL_RESPONSE;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 10] = [
            &super::ALIAS_NAME,
            &super::CRL_IDENTIFIER,
            &super::PROFILE_IDENTIFIER,
            &super::RESOURCE_NAME,
            &super::ROLE_ARN,
            &super::ROLE_SESSION_NAME,
            &super::TAG_KEY,
            &super::TAG_VALUE,
            &super::TRUST_ANCHOR_IDENTIFIER,
            &super::TRUST_ANCHOR_IDENTIFIER_ARN,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
