//! AWS's model of the messages of acmpca.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acmpca::v1;
use crate::constraints::{ANY_TEXT, Blob, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};

static ACCOUNT_ID: Text = Text::matching("[0-9]+", "[0-9]+").min(12).max(12);
static ARN: Text = Text::matching(
    "arn:[\\w+=/,.@-]+:acm-pca:[\\w+=/,.@-]*:[0-9]*:[\\w+=,.@-]+(/[\\w+=,.@-]+)*",
    "arn:[0-9A-Za-z_+=/,.@-]+:acm-pca:[0-9A-Za-z_+=/,.@-]*:[0-9]*:[0-9A-Za-z_+=,.@-]+(/[0-9A-Za-z_+=,.@-]+)*",
)
.min(5)
.max(200);
static ASN1_PRINTABLE_STRING64: Text = Text::matching("[a-zA-Z0-9'()+-.?:/= ]*", "[a-zA-Z0-9'()+-.?:/= ]*").max(64);
static ASSOCIATED_RESOURCE_ARN: Text = Text::matching(
    "arn:[a-z0-9][a-z0-9-]*:[a-z0-9-]+:[a-z0-9-]*:([0-9]{0,12}|o-[a-z0-9]{10,32}):.+",
    "arn:[a-z0-9][a-z0-9-]*:[a-z0-9-]+:[a-z0-9-]*:([0-9]{0,12}|o-[a-z0-9]{10,32}):.+",
)
.min(5)
.max(256);
static AUDIT_REPORT_ID: Text = Text::matching(
    "[a-z0-9]{8}-[a-z0-9]{4}-[a-z0-9]{4}-[a-z0-9]{4}-[a-z0-9]{12}",
    "[a-z0-9]{8}-[a-z0-9]{4}-[a-z0-9]{4}-[a-z0-9]{4}-[a-z0-9]{12}",
)
.min(36)
.max(36);
static AWS_POLICY: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1)
        .max(81920);
static AWS_REGION: Text = Text::matching("([a-z]+-){2,3}\\d+", "([a-z]+-){2,3}[0-9]+").min(1).max(64);
static BASE64_STRING1_TO4096: Text = Text::matching(
    "(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?",
    "(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?",
)
.min(1)
.max(4096);
static CERTIFICATE_BODY_BLOB: Blob = Blob::any().min(1).max(32768);
static CERTIFICATE_CHAIN_BLOB: Blob = Blob::any().max(2097152);
static CLIENT_TOKEN: Text = Text::matching("[!-~]+", "[!-~]+").min(1).max(64);
static CNAME_STRING: Text =
    Text::matching("[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*", "[-a-zA-Z0-9;/?:@&=+$,%_.!~*()']*").max(253);
static COUNTRY_CODE_STRING: Text = Text::matching("[A-Za-z]{2}", "[A-Za-z]{2}").min(2).max(2);
static CRL_PATH_STRING: Text = Text::matching(
    "(/|[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+(/[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+)*)",
    "(/|[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+(/[-a-zA-Z0-9;?:@&=+$,%_.!~*()']+)*)",
)
.max(253);
static CSR_BLOB: Blob = Blob::any().min(1).max(32768);
static CUSTOM_OBJECT_IDENTIFIER: Text = Text::matching(
    "([0-2])\\.([0-9]|([0-3][0-9]))((\\.([0-9]+)){0,126})",
    "([0-2])\\.([0-9]|([0-3][0-9]))((\\.([0-9]+)){0,126})",
)
.max(64);
static IDEMPOTENCY_TOKEN: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]*", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]*")
        .min(1)
        .max(36);
static INTEGER1_TO5000: Number = Number::any().min(1).max(5000);
static MAX_RESULTS: Number = Number::any().min(1).max(1000);
static NEXT_TOKEN: Text = Text::any().min(1).max(43739);
static PERMANENT_DELETION_TIME_IN_DAYS: Number = Number::any().min(7).max(30);
static POSITIVE_LONG: Number = Number::any().min(1);
static PRINCIPAL: Text = Text::matching("[^*]+", "[^*]+").max(128);
static S3_BUCKET_NAME: Text = Text::any().min(3).max(63);
static S3_BUCKET_NAME3_TO255: Text = Text::matching("[-a-zA-Z0-9._/]+", "[-a-zA-Z0-9._/]+").min(3).max(255);
static SERVICE_AFFILIATION_CODE: Text = Text::matching("[A-Z][A-Z0-9_]*", "[A-Z][A-Z0-9_]*").min(1).max(128);
static STRING128: Text = Text::any().max(128);
static STRING16: Text = Text::any().max(16);
static STRING1_TO256: Text = Text::any().min(1).max(256);
static STRING253: Text = Text::any().max(253);
static STRING256: Text = Text::any().max(256);
static STRING3: Text = Text::any().max(3);
static STRING39: Text = Text::any().max(39);
static STRING40: Text = Text::any().max(40);
static STRING5: Text = Text::any().max(5);
static STRING64: Text = Text::any().max(64);
static TAG_KEY: Text =
    Text::matching("([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)", "([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)").min(1).max(128);
static TAG_VALUE: Text =
    Text::matching("([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)", "([\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*)").max(256);

static BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::list(
            "Replicas",
            2,
            Kind::Structure(&BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST_ENTRY),
            Length::any().min(1).max(20),
        )
        .required(),
    ],
};
impl Model for v1::BatchCreateCertificateAuthorityReplicaRequest {
    const MODEL: &'static Message = &BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST;
}

static BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_RESPONSE: Message = Message {
    members: &[
        Member::list("Successful", 1, Kind::Structure(&REPLICA), Length::any()),
        Member::list("Failed", 2, Kind::Structure(&FAILED_REPLICA), Length::any()),
    ],
};
impl Model for v1::BatchCreateCertificateAuthorityReplicaResponse {
    const MODEL: &'static Message = &BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_RESPONSE;
}

static CREATE_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityConfiguration", 1, Kind::Structure(&CERTIFICATE_AUTHORITY_CONFIGURATION))
            .required(),
        Member::one("RevocationConfiguration", 2, Kind::Structure(&REVOCATION_CONFIGURATION)),
        Member::one("CertificateAuthorityType", 3, Kind::Enumeration(v1::CertificateAuthorityType::NAMES)).required(),
        Member::one("IdempotencyToken", 4, Kind::Text(&IDEMPOTENCY_TOKEN)).hidden(),
        Member::one("KeyStorageSecurityStandard", 5, Kind::Enumeration(v1::KeyStorageSecurityStandard::NAMES)),
        Member::list("Tags", 6, Kind::Structure(&TAG), Length::any().min(1).max(50)),
        Member::one("UsageMode", 7, Kind::Enumeration(v1::CertificateAuthorityUsageMode::NAMES)),
        Member::one("ServiceAffiliation", 8, Kind::Structure(&SERVICE_AFFILIATION)),
    ],
};
impl Model for v1::CreateCertificateAuthorityRequest {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_REQUEST;
}

static CREATE_CERTIFICATE_AUTHORITY_RESPONSE: Message =
    Message { members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::CreateCertificateAuthorityResponse {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_RESPONSE;
}

static CREATE_CERTIFICATE_AUTHORITY_ASSOCIATION_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("AssociatedResourceArn", 2, Kind::Text(&ASSOCIATED_RESOURCE_ARN)).required(),
    ],
};
impl Model for v1::CreateCertificateAuthorityAssociationRequest {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_ASSOCIATION_REQUEST;
}

static CREATE_CERTIFICATE_AUTHORITY_ASSOCIATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::CreateCertificateAuthorityAssociationResponse {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_ASSOCIATION_RESPONSE;
}

static CREATE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("S3BucketName", 2, Kind::Text(&S3_BUCKET_NAME)).required(),
        Member::one("AuditReportResponseFormat", 3, Kind::Enumeration(v1::AuditReportResponseFormat::NAMES)).required(),
    ],
};
impl Model for v1::CreateCertificateAuthorityAuditReportRequest {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_REQUEST;
}

static CREATE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_RESPONSE: Message = Message {
    members: &[Member::one("AuditReportId", 1, Kind::Text(&ANY_TEXT)), Member::one("S3Key", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::CreateCertificateAuthorityAuditReportResponse {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_RESPONSE;
}

static CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("ReplicaRegion", 2, Kind::Text(&AWS_REGION)).required(),
        Member::list("Tags", 3, Kind::Structure(&TAG), Length::any().min(1).max(50)),
        Member::one("IdempotencyToken", 4, Kind::Text(&CLIENT_TOKEN)).hidden(),
    ],
};
impl Model for v1::CreateCertificateAuthorityReplicaRequest {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST;
}

static CREATE_CERTIFICATE_AUTHORITY_REPLICA_RESPONSE: Message =
    Message { members: &[Member::one("Replica", 1, Kind::Structure(&REPLICA))] };
impl Model for v1::CreateCertificateAuthorityReplicaResponse {
    const MODEL: &'static Message = &CREATE_CERTIFICATE_AUTHORITY_REPLICA_RESPONSE;
}

static CREATE_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Principal", 2, Kind::Text(&PRINCIPAL)).required(),
        Member::one("SourceAccount", 3, Kind::Text(&ACCOUNT_ID)),
        Member::list("Actions", 4, Kind::Enumeration(v1::ActionType::NAMES), Length::any().min(1).max(4)).required(),
    ],
};
impl Model for v1::CreatePermissionRequest {
    const MODEL: &'static Message = &CREATE_PERMISSION_REQUEST;
}

static CREATE_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::CreatePermissionResponse {
    const MODEL: &'static Message = &CREATE_PERMISSION_RESPONSE;
}

static DELETE_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("PermanentDeletionTimeInDays", 2, Kind::Integer(&PERMANENT_DELETION_TIME_IN_DAYS)),
    ],
};
impl Model for v1::DeleteCertificateAuthorityRequest {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_AUTHORITY_REQUEST;
}

static DELETE_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteCertificateAuthorityResponse {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_AUTHORITY_RESPONSE;
}

static DELETE_CERTIFICATE_AUTHORITY_ASSOCIATION_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("AssociatedResourceArn", 2, Kind::Text(&ASSOCIATED_RESOURCE_ARN)).required(),
    ],
};
impl Model for v1::DeleteCertificateAuthorityAssociationRequest {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_AUTHORITY_ASSOCIATION_REQUEST;
}

static DELETE_CERTIFICATE_AUTHORITY_ASSOCIATION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteCertificateAuthorityAssociationResponse {
    const MODEL: &'static Message = &DELETE_CERTIFICATE_AUTHORITY_ASSOCIATION_RESPONSE;
}

static DELETE_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Principal", 2, Kind::Text(&PRINCIPAL)).required(),
        Member::one("SourceAccount", 3, Kind::Text(&ACCOUNT_ID)),
    ],
};
impl Model for v1::DeletePermissionRequest {
    const MODEL: &'static Message = &DELETE_PERMISSION_REQUEST;
}

static DELETE_PERMISSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeletePermissionResponse {
    const MODEL: &'static Message = &DELETE_PERMISSION_RESPONSE;
}

static DELETE_POLICY_REQUEST: Message =
    Message { members: &[Member::one("ResourceArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::DeletePolicyRequest {
    const MODEL: &'static Message = &DELETE_POLICY_REQUEST;
}

static DELETE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeletePolicyResponse {
    const MODEL: &'static Message = &DELETE_POLICY_RESPONSE;
}

static DESCRIBE_CERTIFICATE_AUTHORITY_REQUEST: Message =
    Message { members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::DescribeCertificateAuthorityRequest {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_AUTHORITY_REQUEST;
}

static DESCRIBE_CERTIFICATE_AUTHORITY_RESPONSE: Message =
    Message { members: &[Member::one("CertificateAuthority", 1, Kind::Structure(&CERTIFICATE_AUTHORITY))] };
impl Model for v1::DescribeCertificateAuthorityResponse {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_AUTHORITY_RESPONSE;
}

static DESCRIBE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("AuditReportId", 2, Kind::Text(&AUDIT_REPORT_ID)).required(),
    ],
};
impl Model for v1::DescribeCertificateAuthorityAuditReportRequest {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_REQUEST;
}

static DESCRIBE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_RESPONSE: Message = Message {
    members: &[
        Member::one("AuditReportStatus", 1, Kind::Enumeration(v1::AuditReportStatus::NAMES)),
        Member::one("S3BucketName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("S3Key", 3, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedAt", 4, Kind::Time),
    ],
};
impl Model for v1::DescribeCertificateAuthorityAuditReportResponse {
    const MODEL: &'static Message = &DESCRIBE_CERTIFICATE_AUTHORITY_AUDIT_REPORT_RESPONSE;
}

static GET_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("CertificateArn", 2, Kind::Text(&ARN)).required(),
    ],
};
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

static GET_CERTIFICATE_AUTHORITY_CERTIFICATE_REQUEST: Message =
    Message { members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::GetCertificateAuthorityCertificateRequest {
    const MODEL: &'static Message = &GET_CERTIFICATE_AUTHORITY_CERTIFICATE_REQUEST;
}

static GET_CERTIFICATE_AUTHORITY_CERTIFICATE_RESPONSE: Message = Message {
    members: &[
        Member::one("Certificate", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateChain", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetCertificateAuthorityCertificateResponse {
    const MODEL: &'static Message = &GET_CERTIFICATE_AUTHORITY_CERTIFICATE_RESPONSE;
}

static GET_CERTIFICATE_AUTHORITY_CSR_REQUEST: Message =
    Message { members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::GetCertificateAuthorityCsrRequest {
    const MODEL: &'static Message = &GET_CERTIFICATE_AUTHORITY_CSR_REQUEST;
}

static GET_CERTIFICATE_AUTHORITY_CSR_RESPONSE: Message =
    Message { members: &[Member::one("Csr", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::GetCertificateAuthorityCsrResponse {
    const MODEL: &'static Message = &GET_CERTIFICATE_AUTHORITY_CSR_RESPONSE;
}

static GET_POLICY_REQUEST: Message = Message { members: &[Member::one("ResourceArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::GetPolicyRequest {
    const MODEL: &'static Message = &GET_POLICY_REQUEST;
}

static GET_POLICY_RESPONSE: Message = Message { members: &[Member::one("Policy", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::GetPolicyResponse {
    const MODEL: &'static Message = &GET_POLICY_RESPONSE;
}

static IMPORT_CERTIFICATE_AUTHORITY_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Certificate", 2, Kind::Blob(&CERTIFICATE_BODY_BLOB)).required().hidden(),
        Member::one("CertificateChain", 3, Kind::Blob(&CERTIFICATE_CHAIN_BLOB)).hidden(),
    ],
};
impl Model for v1::ImportCertificateAuthorityCertificateRequest {
    const MODEL: &'static Message = &IMPORT_CERTIFICATE_AUTHORITY_CERTIFICATE_REQUEST;
}

static IMPORT_CERTIFICATE_AUTHORITY_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ImportCertificateAuthorityCertificateResponse {
    const MODEL: &'static Message = &IMPORT_CERTIFICATE_AUTHORITY_CERTIFICATE_RESPONSE;
}

static ISSUE_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("ApiPassthrough", 1, Kind::Structure(&API_PASSTHROUGH)),
        Member::one("CertificateAuthorityArn", 2, Kind::Text(&ARN)).required(),
        Member::one("Csr", 3, Kind::Blob(&CSR_BLOB)).required().hidden(),
        Member::one("SigningAlgorithm", 4, Kind::Enumeration(v1::SigningAlgorithm::NAMES)).required(),
        Member::one("TemplateArn", 5, Kind::Text(&ARN)),
        Member::one("Validity", 6, Kind::Structure(&VALIDITY)).required(),
        Member::one("ValidityNotBefore", 7, Kind::Structure(&VALIDITY)),
        Member::one("IdempotencyToken", 8, Kind::Text(&IDEMPOTENCY_TOKEN)).hidden(),
        Member::one("ReturnValues", 9, Kind::Enumeration(v1::IssueCertificateReturnValue::NAMES)),
    ],
};
impl Model for v1::IssueCertificateRequest {
    const MODEL: &'static Message = &ISSUE_CERTIFICATE_REQUEST;
}

static ISSUE_CERTIFICATE_RESPONSE: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Certificate", 2, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateChain", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::IssueCertificateResponse {
    const MODEL: &'static Message = &ISSUE_CERTIFICATE_RESPONSE;
}

static LIST_CERTIFICATE_AUTHORITIES_REQUEST: Message = Message {
    members: &[
        Member::one("MaxResults", 1, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("ResourceOwner", 3, Kind::Enumeration(v1::ResourceOwner::NAMES)),
    ],
};
impl Model for v1::ListCertificateAuthoritiesRequest {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITIES_REQUEST;
}

static LIST_CERTIFICATE_AUTHORITIES_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("CertificateAuthorities", 2, Kind::Structure(&CERTIFICATE_AUTHORITY), Length::any())
            .written_empty(),
    ],
};
impl Model for v1::ListCertificateAuthoritiesResponse {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITIES_RESPONSE;
}

static LIST_CERTIFICATE_AUTHORITY_ASSOCIATIONS_REQUEST: Message = Message {
    members: &[
        Member::one("MaxResults", 1, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("CertificateAuthorityArn", 3, Kind::Text(&ARN)).required(),
    ],
};
impl Model for v1::ListCertificateAuthorityAssociationsRequest {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITY_ASSOCIATIONS_REQUEST;
}

static LIST_CERTIFICATE_AUTHORITY_ASSOCIATIONS_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Associations", 2, Kind::Structure(&ASSOCIATION), Length::any()).written_empty(),
        Member::one("ServiceAffiliation", 3, Kind::Structure(&SERVICE_AFFILIATION)),
    ],
};
impl Model for v1::ListCertificateAuthorityAssociationsResponse {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITY_ASSOCIATIONS_RESPONSE;
}

static LIST_CERTIFICATE_AUTHORITY_REPLICAS_REQUEST: Message = Message {
    members: &[
        Member::one("MaxResults", 1, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("CertificateAuthorityArn", 3, Kind::Text(&ARN)).required(),
    ],
};
impl Model for v1::ListCertificateAuthorityReplicasRequest {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITY_REPLICAS_REQUEST;
}

static LIST_CERTIFICATE_AUTHORITY_REPLICAS_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Replicas", 2, Kind::Structure(&REPLICA), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListCertificateAuthorityReplicasResponse {
    const MODEL: &'static Message = &LIST_CERTIFICATE_AUTHORITY_REPLICAS_RESPONSE;
}

static LIST_PERMISSIONS_REQUEST: Message = Message {
    members: &[
        Member::one("MaxResults", 1, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("CertificateAuthorityArn", 3, Kind::Text(&ARN)).required(),
    ],
};
impl Model for v1::ListPermissionsRequest {
    const MODEL: &'static Message = &LIST_PERMISSIONS_REQUEST;
}

static LIST_PERMISSIONS_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Permissions", 2, Kind::Structure(&PERMISSION), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListPermissionsResponse {
    const MODEL: &'static Message = &LIST_PERMISSIONS_RESPONSE;
}

static LIST_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("MaxResults", 1, Kind::Integer(&MAX_RESULTS)),
        Member::one("NextToken", 2, Kind::Text(&NEXT_TOKEN)).hidden(),
        Member::one("CertificateAuthorityArn", 3, Kind::Text(&ARN)).required(),
    ],
};
impl Model for v1::ListTagsRequest {
    const MODEL: &'static Message = &LIST_TAGS_REQUEST;
}

static LIST_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::one("NextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListTagsResponse {
    const MODEL: &'static Message = &LIST_TAGS_RESPONSE;
}

static PUT_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("ResourceArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Policy", 2, Kind::Text(&AWS_POLICY)).required(),
    ],
};
impl Model for v1::PutPolicyRequest {
    const MODEL: &'static Message = &PUT_POLICY_REQUEST;
}

static PUT_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutPolicyResponse {
    const MODEL: &'static Message = &PUT_POLICY_RESPONSE;
}

static RESTORE_CERTIFICATE_AUTHORITY_REQUEST: Message =
    Message { members: &[Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required()] };
impl Model for v1::RestoreCertificateAuthorityRequest {
    const MODEL: &'static Message = &RESTORE_CERTIFICATE_AUTHORITY_REQUEST;
}

static RESTORE_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RestoreCertificateAuthorityResponse {
    const MODEL: &'static Message = &RESTORE_CERTIFICATE_AUTHORITY_RESPONSE;
}

static REVOKE_CERTIFICATE_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("CertificateSerial", 2, Kind::Text(&STRING128)).required(),
        Member::one("RevocationReason", 3, Kind::Enumeration(v1::RevocationReason::NAMES)).required(),
    ],
};
impl Model for v1::RevokeCertificateRequest {
    const MODEL: &'static Message = &REVOKE_CERTIFICATE_REQUEST;
}

static REVOKE_CERTIFICATE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RevokeCertificateResponse {
    const MODEL: &'static Message = &REVOKE_CERTIFICATE_RESPONSE;
}

static TAG_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::TagCertificateAuthorityRequest {
    const MODEL: &'static Message = &TAG_CERTIFICATE_AUTHORITY_REQUEST;
}

static TAG_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagCertificateAuthorityResponse {
    const MODEL: &'static Message = &TAG_CERTIFICATE_AUTHORITY_RESPONSE;
}

static UNTAG_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)).required(),
    ],
};
impl Model for v1::UntagCertificateAuthorityRequest {
    const MODEL: &'static Message = &UNTAG_CERTIFICATE_AUTHORITY_REQUEST;
}

static UNTAG_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagCertificateAuthorityResponse {
    const MODEL: &'static Message = &UNTAG_CERTIFICATE_AUTHORITY_RESPONSE;
}

static UPDATE_CERTIFICATE_AUTHORITY_REQUEST: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ARN)).required(),
        Member::one("RevocationConfiguration", 2, Kind::Structure(&REVOCATION_CONFIGURATION)),
        Member::one("Status", 3, Kind::Enumeration(v1::CertificateAuthorityStatus::NAMES)),
    ],
};
impl Model for v1::UpdateCertificateAuthorityRequest {
    const MODEL: &'static Message = &UPDATE_CERTIFICATE_AUTHORITY_REQUEST;
}

static UPDATE_CERTIFICATE_AUTHORITY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateCertificateAuthorityResponse {
    const MODEL: &'static Message = &UPDATE_CERTIFICATE_AUTHORITY_RESPONSE;
}

static TAG: Message = Message {
    members: &[Member::one("Key", 1, Kind::Text(&TAG_KEY)).required(), Member::one("Value", 2, Kind::Text(&TAG_VALUE))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST_ENTRY: Message = Message {
    members: &[
        Member::one("ReplicaRegion", 1, Kind::Text(&AWS_REGION)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().min(1).max(50)),
        Member::one("IdempotencyToken", 3, Kind::Text(&CLIENT_TOKEN)).required().hidden(),
    ],
};
impl Model for v1::BatchCreateCertificateAuthorityReplicaRequestEntry {
    const MODEL: &'static Message = &BATCH_CREATE_CERTIFICATE_AUTHORITY_REPLICA_REQUEST_ENTRY;
}

static CUSTOM_ATTRIBUTE: Message = Message {
    members: &[
        Member::one("ObjectIdentifier", 1, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)).required(),
        Member::one("Value", 2, Kind::Text(&STRING1_TO256)).required(),
    ],
};
impl Model for v1::CustomAttribute {
    const MODEL: &'static Message = &CUSTOM_ATTRIBUTE;
}

static ASN1_SUBJECT: Message = Message {
    members: &[
        Member::one("Country", 1, Kind::Text(&COUNTRY_CODE_STRING)),
        Member::one("Organization", 2, Kind::Text(&STRING64)),
        Member::one("OrganizationalUnit", 3, Kind::Text(&STRING64)),
        Member::one("DistinguishedNameQualifier", 4, Kind::Text(&ASN1_PRINTABLE_STRING64)),
        Member::one("State", 5, Kind::Text(&STRING128)),
        Member::one("CommonName", 6, Kind::Text(&STRING64)),
        Member::one("SerialNumber", 7, Kind::Text(&ASN1_PRINTABLE_STRING64)),
        Member::one("Locality", 8, Kind::Text(&STRING128)),
        Member::one("Title", 9, Kind::Text(&STRING64)),
        Member::one("Surname", 10, Kind::Text(&STRING40)),
        Member::one("GivenName", 11, Kind::Text(&STRING16)),
        Member::one("Initials", 12, Kind::Text(&STRING5)),
        Member::one("Pseudonym", 13, Kind::Text(&STRING128)),
        Member::one("GenerationQualifier", 14, Kind::Text(&STRING3)),
        Member::list("CustomAttributes", 15, Kind::Structure(&CUSTOM_ATTRIBUTE), Length::any().min(1).max(150)),
    ],
};
impl Model for v1::Asn1Subject {
    const MODEL: &'static Message = &ASN1_SUBJECT;
}

static KEY_USAGE: Message = Message {
    members: &[
        Member::one("DigitalSignature", 1, Kind::Truth),
        Member::one("NonRepudiation", 2, Kind::Truth),
        Member::one("KeyEncipherment", 3, Kind::Truth),
        Member::one("DataEncipherment", 4, Kind::Truth),
        Member::one("KeyAgreement", 5, Kind::Truth),
        Member::one("KeyCertSign", 6, Kind::Truth),
        Member::one("CRLSign", 7, Kind::Truth),
        Member::one("EncipherOnly", 8, Kind::Truth),
        Member::one("DecipherOnly", 9, Kind::Truth),
    ],
};
impl Model for v1::KeyUsage {
    const MODEL: &'static Message = &KEY_USAGE;
}

static ACCESS_METHOD: Message = Message {
    members: &[
        Member::one("CustomObjectIdentifier", 1, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)),
        Member::one("AccessMethodType", 2, Kind::Enumeration(v1::AccessMethodType::NAMES)),
    ],
};
impl Model for v1::AccessMethod {
    const MODEL: &'static Message = &ACCESS_METHOD;
}

static OTHER_NAME: Message = Message {
    members: &[
        Member::one("TypeId", 1, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)).required(),
        Member::one("Value", 2, Kind::Text(&STRING256)).required(),
    ],
};
impl Model for v1::OtherName {
    const MODEL: &'static Message = &OTHER_NAME;
}

static EDI_PARTY_NAME: Message = Message {
    members: &[
        Member::one("PartyName", 1, Kind::Text(&STRING256)).required(),
        Member::one("NameAssigner", 2, Kind::Text(&STRING256)),
    ],
};
impl Model for v1::EdiPartyName {
    const MODEL: &'static Message = &EDI_PARTY_NAME;
}

static GENERAL_NAME: Message = Message {
    members: &[
        Member::one("OtherName", 1, Kind::Structure(&OTHER_NAME)),
        Member::one("Rfc822Name", 2, Kind::Text(&STRING256)),
        Member::one("DnsName", 3, Kind::Text(&STRING253)),
        Member::one("DirectoryName", 4, Kind::Structure(&ASN1_SUBJECT)),
        Member::one("EdiPartyName", 5, Kind::Structure(&EDI_PARTY_NAME)),
        Member::one("UniformResourceIdentifier", 6, Kind::Text(&STRING253)),
        Member::one("IpAddress", 7, Kind::Text(&STRING39)),
        Member::one("RegisteredId", 8, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)),
    ],
};
impl Model for v1::GeneralName {
    const MODEL: &'static Message = &GENERAL_NAME;
}

static ACCESS_DESCRIPTION: Message = Message {
    members: &[
        Member::one("AccessMethod", 1, Kind::Structure(&ACCESS_METHOD)).required(),
        Member::one("AccessLocation", 2, Kind::Structure(&GENERAL_NAME)).required(),
    ],
};
impl Model for v1::AccessDescription {
    const MODEL: &'static Message = &ACCESS_DESCRIPTION;
}

static CSR_EXTENSIONS: Message = Message {
    members: &[
        Member::one("KeyUsage", 1, Kind::Structure(&KEY_USAGE)),
        Member::list("SubjectInformationAccess", 2, Kind::Structure(&ACCESS_DESCRIPTION), Length::any()),
    ],
};
impl Model for v1::CsrExtensions {
    const MODEL: &'static Message = &CSR_EXTENSIONS;
}

static CERTIFICATE_AUTHORITY_CONFIGURATION: Message = Message {
    members: &[
        Member::one("KeyAlgorithm", 1, Kind::Enumeration(v1::KeyAlgorithm::NAMES)).required(),
        Member::one("SigningAlgorithm", 2, Kind::Enumeration(v1::SigningAlgorithm::NAMES)).required(),
        Member::one("Subject", 3, Kind::Structure(&ASN1_SUBJECT)).required(),
        Member::one("CsrExtensions", 4, Kind::Structure(&CSR_EXTENSIONS)),
    ],
};
impl Model for v1::CertificateAuthorityConfiguration {
    const MODEL: &'static Message = &CERTIFICATE_AUTHORITY_CONFIGURATION;
}

static CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION: Message =
    Message { members: &[Member::one("OmitExtension", 1, Kind::Truth).required()] };
impl Model for v1::CrlDistributionPointExtensionConfiguration {
    const MODEL: &'static Message = &CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION;
}

static CRL_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth).required(),
        Member::one("ExpirationInDays", 2, Kind::Integer(&INTEGER1_TO5000)),
        Member::one("CustomCname", 3, Kind::Text(&CNAME_STRING)),
        Member::one("S3BucketName", 4, Kind::Text(&S3_BUCKET_NAME3_TO255)),
        Member::one("S3ObjectAcl", 5, Kind::Enumeration(v1::S3ObjectAcl::NAMES)),
        Member::one(
            "CrlDistributionPointExtensionConfiguration",
            6,
            Kind::Structure(&CRL_DISTRIBUTION_POINT_EXTENSION_CONFIGURATION),
        ),
        Member::one("CrlType", 7, Kind::Enumeration(v1::CrlType::NAMES)),
        Member::one("CustomPath", 8, Kind::Text(&CRL_PATH_STRING)),
    ],
};
impl Model for v1::CrlConfiguration {
    const MODEL: &'static Message = &CRL_CONFIGURATION;
}

static OCSP_CONFIGURATION: Message = Message {
    members: &[
        Member::one("Enabled", 1, Kind::Truth).required(),
        Member::one("OcspCustomCname", 2, Kind::Text(&CNAME_STRING)),
    ],
};
impl Model for v1::OcspConfiguration {
    const MODEL: &'static Message = &OCSP_CONFIGURATION;
}

static REVOCATION_CONFIGURATION: Message = Message {
    members: &[
        Member::one("CrlConfiguration", 1, Kind::Structure(&CRL_CONFIGURATION)),
        Member::one("OcspConfiguration", 2, Kind::Structure(&OCSP_CONFIGURATION)),
    ],
};
impl Model for v1::RevocationConfiguration {
    const MODEL: &'static Message = &REVOCATION_CONFIGURATION;
}

static SERVICE_AFFILIATION: Message =
    Message { members: &[Member::one("ServiceAffiliationCode", 1, Kind::Text(&SERVICE_AFFILIATION_CODE)).required()] };
impl Model for v1::ServiceAffiliation {
    const MODEL: &'static Message = &SERVICE_AFFILIATION;
}

static QUALIFIER: Message = Message { members: &[Member::one("CpsUri", 1, Kind::Text(&STRING256)).required()] };
impl Model for v1::Qualifier {
    const MODEL: &'static Message = &QUALIFIER;
}

static POLICY_QUALIFIER_INFO: Message = Message {
    members: &[
        Member::one("PolicyQualifierId", 1, Kind::Enumeration(v1::PolicyQualifierId::NAMES)).required(),
        Member::one("Qualifier", 2, Kind::Structure(&QUALIFIER)).required(),
    ],
};
impl Model for v1::PolicyQualifierInfo {
    const MODEL: &'static Message = &POLICY_QUALIFIER_INFO;
}

static POLICY_INFORMATION: Message = Message {
    members: &[
        Member::one("CertPolicyId", 1, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)).required(),
        Member::list("PolicyQualifiers", 2, Kind::Structure(&POLICY_QUALIFIER_INFO), Length::any().min(1).max(20)),
    ],
};
impl Model for v1::PolicyInformation {
    const MODEL: &'static Message = &POLICY_INFORMATION;
}

static EXTENDED_KEY_USAGE: Message = Message {
    members: &[
        Member::one("ExtendedKeyUsageType", 1, Kind::Enumeration(v1::ExtendedKeyUsageType::NAMES)),
        Member::one("ExtendedKeyUsageObjectIdentifier", 2, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)),
    ],
};
impl Model for v1::ExtendedKeyUsage {
    const MODEL: &'static Message = &EXTENDED_KEY_USAGE;
}

static CUSTOM_EXTENSION: Message = Message {
    members: &[
        Member::one("ObjectIdentifier", 1, Kind::Text(&CUSTOM_OBJECT_IDENTIFIER)).required(),
        Member::one("Value", 2, Kind::Text(&BASE64_STRING1_TO4096)).required(),
        Member::one("Critical", 3, Kind::Truth),
    ],
};
impl Model for v1::CustomExtension {
    const MODEL: &'static Message = &CUSTOM_EXTENSION;
}

static EXTENSIONS: Message = Message {
    members: &[
        Member::list("CertificatePolicies", 1, Kind::Structure(&POLICY_INFORMATION), Length::any().min(1).max(20)),
        Member::list("ExtendedKeyUsage", 2, Kind::Structure(&EXTENDED_KEY_USAGE), Length::any().min(1).max(20)),
        Member::one("KeyUsage", 3, Kind::Structure(&KEY_USAGE)),
        Member::list("SubjectAlternativeNames", 4, Kind::Structure(&GENERAL_NAME), Length::any().min(1).max(150)),
        Member::list("CustomExtensions", 5, Kind::Structure(&CUSTOM_EXTENSION), Length::any().min(1).max(150)),
    ],
};
impl Model for v1::Extensions {
    const MODEL: &'static Message = &EXTENSIONS;
}

static API_PASSTHROUGH: Message = Message {
    members: &[
        Member::one("Extensions", 1, Kind::Structure(&EXTENSIONS)),
        Member::one("Subject", 2, Kind::Structure(&ASN1_SUBJECT)),
    ],
};
impl Model for v1::ApiPassthrough {
    const MODEL: &'static Message = &API_PASSTHROUGH;
}

static VALIDITY: Message = Message {
    members: &[
        Member::one("Value", 1, Kind::Long(&POSITIVE_LONG)).required(),
        Member::one("Type", 2, Kind::Enumeration(v1::ValidityPeriodType::NAMES)).required(),
    ],
};
impl Model for v1::Validity {
    const MODEL: &'static Message = &VALIDITY;
}

static REPLICA: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Region", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::CertificateAuthorityStatus::NAMES)),
        Member::one("FailureReason", 4, Kind::Enumeration(v1::FailureReason::NAMES)),
    ],
};
impl Model for v1::Replica {
    const MODEL: &'static Message = &REPLICA;
}

static FAILED_REPLICA: Message = Message {
    members: &[
        Member::one("Region", 1, Kind::Text(&ANY_TEXT)),
        Member::one("FailureReason", 2, Kind::Enumeration(v1::ReplicaFailureReason::NAMES)),
        Member::one("Message", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::FailedReplica {
    const MODEL: &'static Message = &FAILED_REPLICA;
}

static MULTI_REGION_CONFIGURATION: Message =
    Message { members: &[Member::one("MultiRegionType", 1, Kind::Enumeration(v1::MultiRegionType::NAMES))] };
impl Model for v1::MultiRegionConfiguration {
    const MODEL: &'static Message = &MULTI_REGION_CONFIGURATION;
}

static CERTIFICATE_AUTHORITY: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("OwnerAccount", 2, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedAt", 3, Kind::Time),
        Member::one("LastStateChangeAt", 4, Kind::Time),
        Member::one("Type", 5, Kind::Enumeration(v1::CertificateAuthorityType::NAMES)),
        Member::one("Serial", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 7, Kind::Enumeration(v1::CertificateAuthorityStatus::NAMES)),
        Member::one("NotBefore", 8, Kind::Time),
        Member::one("NotAfter", 9, Kind::Time),
        Member::one("FailureReason", 10, Kind::Enumeration(v1::FailureReason::NAMES)),
        Member::one("CertificateAuthorityConfiguration", 11, Kind::Structure(&CERTIFICATE_AUTHORITY_CONFIGURATION)),
        Member::one("RevocationConfiguration", 12, Kind::Structure(&REVOCATION_CONFIGURATION)),
        Member::one("RestorableUntil", 13, Kind::Time),
        Member::one("KeyStorageSecurityStandard", 14, Kind::Enumeration(v1::KeyStorageSecurityStandard::NAMES)),
        Member::one("UsageMode", 15, Kind::Enumeration(v1::CertificateAuthorityUsageMode::NAMES)),
        Member::one("ServiceAffiliation", 16, Kind::Structure(&SERVICE_AFFILIATION)),
        Member::one("MultiRegionConfiguration", 17, Kind::Structure(&MULTI_REGION_CONFIGURATION)),
    ],
};
impl Model for v1::CertificateAuthority {
    const MODEL: &'static Message = &CERTIFICATE_AUTHORITY;
}

static ASSOCIATION: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AssociatedResourceArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedAt", 3, Kind::Time),
    ],
};
impl Model for v1::Association {
    const MODEL: &'static Message = &ASSOCIATION;
}

static PERMISSION: Message = Message {
    members: &[
        Member::one("CertificateAuthorityArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CreatedAt", 2, Kind::Time),
        Member::one("Principal", 3, Kind::Text(&ANY_TEXT)),
        Member::one("SourceAccount", 4, Kind::Text(&ANY_TEXT)),
        Member::list("Actions", 5, Kind::Enumeration(v1::ActionType::NAMES), Length::any()),
        Member::one("Policy", 6, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::Permission {
    const MODEL: &'static Message = &PERMISSION;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 19] = [
            &super::ACCOUNT_ID,
            &super::ARN,
            &super::ASN1_PRINTABLE_STRING64,
            &super::ASSOCIATED_RESOURCE_ARN,
            &super::AUDIT_REPORT_ID,
            &super::AWS_POLICY,
            &super::AWS_REGION,
            &super::BASE64_STRING1_TO4096,
            &super::CLIENT_TOKEN,
            &super::CNAME_STRING,
            &super::COUNTRY_CODE_STRING,
            &super::CRL_PATH_STRING,
            &super::CUSTOM_OBJECT_IDENTIFIER,
            &super::IDEMPOTENCY_TOKEN,
            &super::PRINCIPAL,
            &super::S3_BUCKET_NAME3_TO255,
            &super::SERVICE_AFFILIATION_CODE,
            &super::TAG_KEY,
            &super::TAG_VALUE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
