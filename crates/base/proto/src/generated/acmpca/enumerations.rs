//! AWS's strings for the enumerations of acmpca, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acmpca::v1;
use crate::enumeration::Enumeration;

impl Enumeration for v1::KeyAlgorithm {
    const NAMES: &'static [&'static str] = &[
        "",
        "RSA_2048",
        "RSA_3072",
        "RSA_4096",
        "EC_prime256v1",
        "EC_secp384r1",
        "EC_secp521r1",
        "ML_DSA_44",
        "ML_DSA_65",
        "ML_DSA_87",
        "SM2",
    ];
}

impl Enumeration for v1::SigningAlgorithm {
    const NAMES: &'static [&'static str] = &[
        "",
        "SHA256WITHECDSA",
        "SHA384WITHECDSA",
        "SHA512WITHECDSA",
        "SHA256WITHRSA",
        "SHA384WITHRSA",
        "SHA512WITHRSA",
        "SHA256WITHRSA_PSS",
        "SHA384WITHRSA_PSS",
        "SHA512WITHRSA_PSS",
        "SM3WITHSM2",
        "ML_DSA_44",
        "ML_DSA_65",
        "ML_DSA_87",
    ];
}

impl Enumeration for v1::AccessMethodType {
    const NAMES: &'static [&'static str] = &["", "CA_REPOSITORY", "RESOURCE_PKI_MANIFEST", "RESOURCE_PKI_NOTIFY"];
}

impl Enumeration for v1::S3ObjectAcl {
    const NAMES: &'static [&'static str] = &["", "PUBLIC_READ", "BUCKET_OWNER_FULL_CONTROL"];
}

impl Enumeration for v1::CrlType {
    const NAMES: &'static [&'static str] = &["", "COMPLETE", "PARTITIONED"];
}

impl Enumeration for v1::CertificateAuthorityType {
    const NAMES: &'static [&'static str] = &["", "ROOT", "SUBORDINATE"];
}

impl Enumeration for v1::KeyStorageSecurityStandard {
    const NAMES: &'static [&'static str] =
        &["", "FIPS_140_2_LEVEL_2_OR_HIGHER", "FIPS_140_2_LEVEL_3_OR_HIGHER", "CCPC_LEVEL_1_OR_HIGHER"];
}

impl Enumeration for v1::CertificateAuthorityUsageMode {
    const NAMES: &'static [&'static str] = &["", "GENERAL_PURPOSE", "SHORT_LIVED_CERTIFICATE", "SERVICE_AFFILIATED"];
}

impl Enumeration for v1::AuditReportResponseFormat {
    const NAMES: &'static [&'static str] = &["", "JSON", "CSV"];
}

impl Enumeration for v1::ActionType {
    const NAMES: &'static [&'static str] = &[
        "",
        "IssueCertificate",
        "GetCertificate",
        "ListPermissions",
        "CreateCertificateAuthorityAssociation",
        "DescribeCertificateAuthority",
        "GetCertificateAuthorityCertificate",
        "DeleteCertificateAuthorityAssociation",
    ];
}

impl Enumeration for v1::PolicyQualifierId {
    const NAMES: &'static [&'static str] = &["", "CPS"];
}

impl Enumeration for v1::ExtendedKeyUsageType {
    const NAMES: &'static [&'static str] = &[
        "",
        "SERVER_AUTH",
        "CLIENT_AUTH",
        "CODE_SIGNING",
        "EMAIL_PROTECTION",
        "TIME_STAMPING",
        "OCSP_SIGNING",
        "SMART_CARD_LOGIN",
        "DOCUMENT_SIGNING",
        "CERTIFICATE_TRANSPARENCY",
    ];
}

impl Enumeration for v1::ValidityPeriodType {
    const NAMES: &'static [&'static str] = &["", "END_DATE", "ABSOLUTE", "DAYS", "MONTHS", "YEARS"];
}

impl Enumeration for v1::IssueCertificateReturnValue {
    const NAMES: &'static [&'static str] = &["", "ARN", "CERTIFICATE"];
}

impl Enumeration for v1::ResourceOwner {
    const NAMES: &'static [&'static str] = &["", "SELF", "OTHER_ACCOUNTS"];
}

impl Enumeration for v1::RevocationReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "UNSPECIFIED",
        "KEY_COMPROMISE",
        "CERTIFICATE_AUTHORITY_COMPROMISE",
        "AFFILIATION_CHANGED",
        "SUPERSEDED",
        "CESSATION_OF_OPERATION",
        "PRIVILEGE_WITHDRAWN",
        "A_A_COMPROMISE",
    ];
}

impl Enumeration for v1::CertificateAuthorityStatus {
    const NAMES: &'static [&'static str] =
        &["", "CREATING", "PENDING_CERTIFICATE", "ACTIVE", "DELETED", "DISABLED", "EXPIRED", "FAILED"];
}

impl Enumeration for v1::FailureReason {
    const NAMES: &'static [&'static str] = &["", "REQUEST_TIMED_OUT", "UNSUPPORTED_ALGORITHM", "OTHER"];
}

impl Enumeration for v1::ReplicaFailureReason {
    const NAMES: &'static [&'static str] =
        &["", "REQUEST_TIMED_OUT", "LIMIT_EXCEEDED", "INVALID_TAG", "CONFLICT", "REQUEST_IN_PROGRESS", "OTHER"];
}

impl Enumeration for v1::MultiRegionType {
    const NAMES: &'static [&'static str] = &["", "PRIMARY", "REPLICA"];
}

impl Enumeration for v1::AuditReportStatus {
    const NAMES: &'static [&'static str] = &["", "CREATING", "SUCCESS", "FAILED"];
}
