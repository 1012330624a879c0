//! AWS's strings for the enumerations of acm, by number.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acm::v1;
use crate::enumeration::Enumeration;

impl Enumeration for v1::DomainScopeOption {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::AcmeAuthorizationBehavior {
    const NAMES: &'static [&'static str] = &["", "PRE_APPROVED"];
}

impl Enumeration for v1::AcmeContact {
    const NAMES: &'static [&'static str] = &["", "REQUIRED", "NOT_REQUIRED"];
}

impl Enumeration for v1::PublicKeyAlgorithm {
    const NAMES: &'static [&'static str] = &["", "RSA_2048", "EC_prime256v1", "EC_secp384r1"];
}

impl Enumeration for v1::TimeType {
    const NAMES: &'static [&'static str] = &["", "MINUTES", "HOURS", "DAYS"];
}

impl Enumeration for v1::InventoryHighestFindingSeverityGroupBy {
    const NAMES: &'static [&'static str] = &["", "CERTIFICATE_TYPE"];
}

impl Enumeration for v1::CertificateStatus {
    const NAMES: &'static [&'static str] =
        &["", "PENDING_VALIDATION", "ISSUED", "INACTIVE", "EXPIRED", "VALIDATION_TIMED_OUT", "REVOKED", "FAILED"];
}

impl Enumeration for v1::CertificateKeyPairOrigin {
    const NAMES: &'static [&'static str] = &["", "AWS_MANAGED", "ACME", "CUSTOMER_PROVIDED"];
}

impl Enumeration for v1::RootHierarchyType {
    const NAMES: &'static [&'static str] = &["", "N2_AMAZON_MANAGED", "N2_SFG2_AMAZON_MANAGED"];
}

impl Enumeration for v1::ExtendedKeyUsageName {
    const NAMES: &'static [&'static str] = &[
        "",
        "TLS_WEB_SERVER_AUTHENTICATION",
        "TLS_WEB_CLIENT_AUTHENTICATION",
        "CODE_SIGNING",
        "EMAIL_PROTECTION",
        "TIME_STAMPING",
        "OCSP_SIGNING",
        "IPSEC_END_SYSTEM",
        "IPSEC_TUNNEL",
        "IPSEC_USER",
        "ANY",
        "NONE",
        "CUSTOM",
    ];
}

impl Enumeration for v1::KeyUsageName {
    const NAMES: &'static [&'static str] = &[
        "",
        "DIGITAL_SIGNATURE",
        "NON_REPUDIATION",
        "KEY_ENCIPHERMENT",
        "DATA_ENCIPHERMENT",
        "KEY_AGREEMENT",
        "CERTIFICATE_SIGNING",
        "CRL_SIGNING",
        "ENCIPHER_ONLY",
        "DECIPHER_ONLY",
        "ANY",
        "CUSTOM",
    ];
}

impl Enumeration for v1::KeyAlgorithm {
    const NAMES: &'static [&'static str] =
        &["", "RSA_1024", "RSA_2048", "RSA_3072", "RSA_4096", "EC_prime256v1", "EC_secp384r1", "EC_secp521r1"];
}

impl Enumeration for v1::CertificateExport {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::CertificateManagedBy {
    const NAMES: &'static [&'static str] = &["", "CLOUDFRONT"];
}

impl Enumeration for v1::SortBy {
    const NAMES: &'static [&'static str] = &["", "CREATED_AT"];
}

impl Enumeration for v1::SortOrder {
    const NAMES: &'static [&'static str] = &["", "ASCENDING", "DESCENDING"];
}

impl Enumeration for v1::FindingSeverity {
    const NAMES: &'static [&'static str] = &["", "CRITICAL", "HIGH", "MEDIUM", "LOW", "INFORMATIONAL"];
}

impl Enumeration for v1::RegionalScopeMode {
    const NAMES: &'static [&'static str] = &["", "ALL_REGIONS", "INCLUDE", "EXCLUDE"];
}

impl Enumeration for v1::AccountScopeMode {
    const NAMES: &'static [&'static str] = &["", "ALL_ACCOUNTS", "INCLUDE", "EXCLUDE"];
}

impl Enumeration for v1::InventoryStatus {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::LifecycleManagementStatus {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::InventoryNotificationChannel {
    const NAMES: &'static [&'static str] = &["", "SNS"];
}

impl Enumeration for v1::InventoryNotificationFrequency {
    const NAMES: &'static [&'static str] = &["", "ONCE", "DAILY", "WEEKLY"];
}

impl Enumeration for v1::InventoryTier {
    const NAMES: &'static [&'static str] = &["", "ESSENTIALS", "PRO"];
}

impl Enumeration for v1::ValidationMethod {
    const NAMES: &'static [&'static str] = &["", "EMAIL", "DNS", "HTTP"];
}

impl Enumeration for v1::CertificateTransparencyLoggingPreference {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::CertificateUsage {
    const NAMES: &'static [&'static str] = &["", "CLIENT_AND_SERVER_AUTH", "CLIENT_AUTH_ONLY"];
}

impl Enumeration for v1::RevocationReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "UNSPECIFIED",
        "KEY_COMPROMISE",
        "CA_COMPROMISE",
        "AFFILIATION_CHANGED",
        "SUPERCEDED",
        "SUPERSEDED",
        "CESSATION_OF_OPERATION",
        "CERTIFICATE_HOLD",
        "REMOVE_FROM_CRL",
        "PRIVILEGE_WITHDRAWN",
        "A_A_COMPROMISE",
    ];
}

impl Enumeration for v1::AcmRevocationReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "UNSPECIFIED",
        "KEY_COMPROMISE",
        "CA_COMPROMISE",
        "AFFILIATION_CHANGED",
        "SUPERCEDED",
        "SUPERSEDED",
        "CESSATION_OF_OPERATION",
        "CERTIFICATE_HOLD",
        "REMOVE_FROM_CRL",
        "PRIVILEGE_WITHDRAWN",
        "A_A_COMPROMISE",
    ];
}

impl Enumeration for v1::PrivateCaRevocationReason {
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

impl Enumeration for v1::ComparisonOperator {
    const NAMES: &'static [&'static str] = &["", "CONTAINS", "EQUALS"];
}

impl Enumeration for v1::RenewalStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING_AUTO_RENEWAL", "PENDING_VALIDATION", "SUCCESS", "FAILED"];
}

impl Enumeration for v1::CertificateType {
    const NAMES: &'static [&'static str] = &["", "IMPORTED", "AMAZON_ISSUED", "PRIVATE"];
}

impl Enumeration for v1::SearchCertificatesSortBy {
    const NAMES: &'static [&'static str] = &[
        "",
        "CREATED_AT",
        "NOT_AFTER",
        "STATUS",
        "RENEWAL_STATUS",
        "EXPORTED",
        "IN_USE",
        "NOT_BEFORE",
        "KEY_ALGORITHM",
        "TYPE",
        "CERTIFICATE_ARN",
        "COMMON_NAME",
        "REVOKED_AT",
        "RENEWAL_ELIGIBILITY",
        "ISSUED_AT",
        "MANAGED_BY",
        "EXPORT_OPTION",
        "VALIDATION_METHOD",
        "IMPORTED_AT",
        "ACME_ENDPOINT_ARN",
        "ACME_ACCOUNT_ID",
        "CERTIFICATE_KEY_PAIR_ORIGIN",
    ];
}

impl Enumeration for v1::SearchCertificatesSortOrder {
    const NAMES: &'static [&'static str] = &["", "ASCENDING", "DESCENDING"];
}

impl Enumeration for v1::MaterialType {
    const NAMES: &'static [&'static str] = &["", "X509_CERTIFICATE"];
}

impl Enumeration for v1::IssuanceType {
    const NAMES: &'static [&'static str] =
        &["", "AMAZON_ISSUED", "PRIVATE_CA_ISSUED", "IMPORTED", "EXTERNAL", "PRIVATE_CA_DIRECT"];
}

impl Enumeration for v1::InventoryKeyAlgorithm {
    const NAMES: &'static [&'static str] = &[
        "",
        "RSA_1024",
        "RSA_2048",
        "RSA_3072",
        "RSA_4096",
        "EC_prime256v1",
        "EC_secp384r1",
        "EC_secp521r1",
        "ED25519",
        "ED448",
        "OTHER",
    ];
}

impl Enumeration for v1::InventoryUsageStatus {
    const NAMES: &'static [&'static str] = &["", "IN_USE", "NOT_IN_USE"];
}

impl Enumeration for v1::DomainMatch {
    const NAMES: &'static [&'static str] = &["", "EQUALS", "IN_DOMAIN", "CONTAINS"];
}

impl Enumeration for v1::RelatedResourceType {
    const NAMES: &'static [&'static str] = &["", "ACM_CERTIFICATE", "PCA_CERTIFICATE", "PCA_CERTIFICATE_AUTHORITY"];
}

impl Enumeration for v1::CertificateHealthSeverity {
    const NAMES: &'static [&'static str] =
        &["", "CRITICAL", "HIGH", "MEDIUM", "LOW", "INFORMATIONAL", "HEALTHY", "NOT_APPLICABLE", "NOT_EVALUATED"];
}

impl Enumeration for v1::AcmCertificateArnMatch {
    const NAMES: &'static [&'static str] = &["", "CURRENT", "ANY"];
}

impl Enumeration for v1::PrivateCaCertificateAuthorityRelationship {
    const NAMES: &'static [&'static str] = &["", "ISSUED_BY", "CA_CERTIFICATE"];
}

impl Enumeration for v1::SortField {
    const NAMES: &'static [&'static str] =
        &["", "NOT_AFTER", "NOT_BEFORE", "USAGE_COUNT", "SUBJECT", "HIGHEST_FINDING_SEVERITY"];
}

impl Enumeration for v1::InventorySortOrder {
    const NAMES: &'static [&'static str] = &["", "ASCENDING", "DESCENDING"];
}

impl Enumeration for v1::PrivateCaCertificateAuthorityStatus {
    const NAMES: &'static [&'static str] =
        &["", "CREATING", "PENDING_CERTIFICATE", "ACTIVE", "DELETED", "DISABLED", "EXPIRED", "FAILED"];
}

impl Enumeration for v1::PrivateCaS3ObjectAcl {
    const NAMES: &'static [&'static str] = &["", "PUBLIC_READ", "BUCKET_OWNER_FULL_CONTROL"];
}

impl Enumeration for v1::PrivateCaCrlType {
    const NAMES: &'static [&'static str] = &["", "COMPLETE", "PARTITIONED"];
}

impl Enumeration for v1::AcmCertificateExport {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::AcmValidationMethod {
    const NAMES: &'static [&'static str] = &["", "EMAIL", "DNS", "HTTP"];
}

impl Enumeration for v1::AcmeAccountStatus {
    const NAMES: &'static [&'static str] = &["", "VALID", "DEACTIVATED", "REVOKED"];
}

impl Enumeration for v1::PrevalidationType {
    const NAMES: &'static [&'static str] = &["", "DNS_PREVALIDATION", "DNS"];
}

impl Enumeration for v1::RecordType {
    const NAMES: &'static [&'static str] = &["", "CNAME"];
}

impl Enumeration for v1::AcmeDomainValidationStatus {
    const NAMES: &'static [&'static str] = &["", "VALIDATING", "VALID", "INVALID", "DELETING"];
}

impl Enumeration for v1::AcmeDomainValidationFailureReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "ACCESS_DENIED",
        "DOMAIN_MISMATCH",
        "DOMAIN_NOT_ALLOWED",
        "ENDPOINT_NOT_ACTIVE",
        "HOSTED_ZONE_NOT_FOUND",
        "INTERNAL_FAILURE",
        "INVALID_CHANGE_BATCH",
        "INVALID_PUBLIC_DOMAIN",
        "TIMED_OUT",
    ];
}

impl Enumeration for v1::AcmeEndpointStatus {
    const NAMES: &'static [&'static str] = &["", "CREATING", "ACTIVE", "DELETING", "FAILED"];
}

impl Enumeration for v1::DomainStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING_VALIDATION", "SUCCESS", "FAILED"];
}

impl Enumeration for v1::FailureReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "NO_AVAILABLE_CONTACTS",
        "ADDITIONAL_VERIFICATION_REQUIRED",
        "DOMAIN_NOT_ALLOWED",
        "INVALID_PUBLIC_DOMAIN",
        "DOMAIN_VALIDATION_DENIED",
        "CAA_ERROR",
        "PCA_LIMIT_EXCEEDED",
        "PCA_INVALID_ARN",
        "PCA_INVALID_STATE",
        "PCA_REQUEST_FAILED",
        "PCA_NAME_CONSTRAINTS_VALIDATION",
        "PCA_RESOURCE_NOT_FOUND",
        "PCA_INVALID_ARGS",
        "PCA_INVALID_DURATION",
        "PCA_ACCESS_DENIED",
        "SLR_NOT_FOUND",
        "OTHER",
    ];
}

impl Enumeration for v1::RenewalEligibility {
    const NAMES: &'static [&'static str] = &["", "ELIGIBLE", "INELIGIBLE"];
}

impl Enumeration for v1::UpdateStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING_DOMAIN_VALIDATION", "SUCCESS", "FAILED"];
}

impl Enumeration for v1::UpdateType {
    const NAMES: &'static [&'static str] = &["", "DOMAIN_VALIDATION_METHOD"];
}

impl Enumeration for v1::ProvisioningStatus {
    const NAMES: &'static [&'static str] = &["", "ENABLING", "ENABLED", "DISABLING", "DISABLED", "FAILED"];
}

impl Enumeration for v1::ProvisioningStatusReasonCode {
    const NAMES: &'static [&'static str] = &["", "TRUSTED_ACCESS_DISABLED", "INTERNAL_FAILURE"];
}

impl Enumeration for v1::InventoryNotificationDeliveryStatusCode {
    const NAMES: &'static [&'static str] =
        &["", "PENDING_VERIFICATION", "VERIFIED", "VERIFICATION_FAILED", "DELIVERED", "DELIVERY_FAILED"];
}

impl Enumeration for v1::InventoryTierStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING", "ACTIVE"];
}

impl Enumeration for v1::InventoryAggregate {
    const NAMES: &'static [&'static str] =
        &["", "EXPIRY_WINDOW", "ISSUANCE_TYPE", "REGION", "IN_USE", "KEY_ALGORITHM", "HIGHEST_FINDING_SEVERITY"];
}

impl Enumeration for v1::InventoryAggregateStatus {
    const NAMES: &'static [&'static str] = &["", "COMPLETE", "FAILED"];
}

impl Enumeration for v1::InventoryCertificateType {
    const NAMES: &'static [&'static str] = &["", "PUBLIC_TLS", "PRIVATE_TLS", "ACME", "IMPORTED", "OTHER"];
}

impl Enumeration for v1::FindingRuleId {
    const NAMES: &'static [&'static str] = &[
        "",
        "NO_VALID_CERTIFICATE",
        "ACM_RENEWAL_OVERDUE",
        "EXPIRING_SOON",
        "NO_USAGE_EVIDENCE",
        "EXPIRED_CERTIFICATE_IN_USE",
    ];
}

impl Enumeration for v1::FindingReason {
    const NAMES: &'static [&'static str] = &["", "USAGE_NOT_OBSERVABLE", "EXPIRED_NOT_IN_USE", "NOT_IN_USE"];
}

impl Enumeration for v1::TotalCountRelation {
    const NAMES: &'static [&'static str] = &["", "EXACT", "AT_LEAST"];
}

impl Enumeration for v1::InventoryAssociationStatus {
    const NAMES: &'static [&'static str] = &["", "CURRENT", "REPLACED"];
}

impl Enumeration for v1::AcmCertificateStatus {
    const NAMES: &'static [&'static str] =
        &["", "PENDING_VALIDATION", "ISSUED", "INACTIVE", "EXPIRED", "VALIDATION_TIMED_OUT", "REVOKED", "FAILED"];
}

impl Enumeration for v1::AcmCertificateType {
    const NAMES: &'static [&'static str] = &["", "IMPORTED", "AMAZON_ISSUED", "PRIVATE"];
}

impl Enumeration for v1::AcmRenewalEligibility {
    const NAMES: &'static [&'static str] = &["", "ELIGIBLE", "INELIGIBLE"];
}

impl Enumeration for v1::AcmRenewalStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING_AUTO_RENEWAL", "PENDING_VALIDATION", "SUCCESS", "FAILED"];
}

impl Enumeration for v1::AcmFailureReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "NO_AVAILABLE_CONTACTS",
        "ADDITIONAL_VERIFICATION_REQUIRED",
        "DOMAIN_NOT_ALLOWED",
        "INVALID_PUBLIC_DOMAIN",
        "DOMAIN_VALIDATION_DENIED",
        "CAA_ERROR",
        "PCA_LIMIT_EXCEEDED",
        "PCA_INVALID_ARN",
        "PCA_INVALID_STATE",
        "PCA_REQUEST_FAILED",
        "PCA_NAME_CONSTRAINTS_VALIDATION",
        "PCA_RESOURCE_NOT_FOUND",
        "PCA_INVALID_ARGS",
        "PCA_INVALID_DURATION",
        "PCA_ACCESS_DENIED",
        "SLR_NOT_FOUND",
        "OTHER",
    ];
}

impl Enumeration for v1::AcmMetadataCertificateExport {
    const NAMES: &'static [&'static str] = &["", "ENABLED", "DISABLED"];
}

impl Enumeration for v1::AcmMetadataValidationMethod {
    const NAMES: &'static [&'static str] = &["", "EMAIL", "DNS", "HTTP"];
}

impl Enumeration for v1::AcmUpdateStatus {
    const NAMES: &'static [&'static str] = &["", "PENDING_DOMAIN_VALIDATION", "SUCCESS", "FAILED"];
}

impl Enumeration for v1::AcmUpdateType {
    const NAMES: &'static [&'static str] = &["", "DOMAIN_VALIDATION_METHOD"];
}

impl Enumeration for v1::AcmCertificateKeyPairOrigin {
    const NAMES: &'static [&'static str] = &["", "AWS_MANAGED", "ACME", "CUSTOMER_PROVIDED"];
}

impl Enumeration for v1::AcmCertificateManagedBy {
    const NAMES: &'static [&'static str] = &["", "CLOUDFRONT"];
}

impl Enumeration for v1::AcmMetadataRevocationReason {
    const NAMES: &'static [&'static str] = &[
        "",
        "UNSPECIFIED",
        "KEY_COMPROMISE",
        "CA_COMPROMISE",
        "AFFILIATION_CHANGED",
        "SUPERCEDED",
        "SUPERSEDED",
        "CESSATION_OF_OPERATION",
        "CERTIFICATE_HOLD",
        "REMOVE_FROM_CRL",
        "PRIVILEGE_WITHDRAWN",
        "A_A_COMPROMISE",
    ];
}

impl Enumeration for v1::PrivateCaMetadataCertificateAuthorityStatus {
    const NAMES: &'static [&'static str] =
        &["", "CREATING", "PENDING_CERTIFICATE", "ACTIVE", "DELETED", "DISABLED", "EXPIRED", "FAILED"];
}

impl Enumeration for v1::PrivateCaCertificateAuthorityType {
    const NAMES: &'static [&'static str] = &["", "ROOT", "SUBORDINATE"];
}

impl Enumeration for v1::PrivateCaCertificateAuthorityUsageMode {
    const NAMES: &'static [&'static str] = &["", "GENERAL_PURPOSE", "SHORT_LIVED_CERTIFICATE"];
}

impl Enumeration for v1::PrivateCaKeyStorageSecurityStandard {
    const NAMES: &'static [&'static str] =
        &["", "FIPS_140_2_LEVEL_2_OR_HIGHER", "FIPS_140_2_LEVEL_3_OR_HIGHER", "CCPC_LEVEL_1_OR_HIGHER"];
}

impl Enumeration for v1::UsageTargetResourceType {
    const NAMES: &'static [&'static str] = &["", "HOST", "EKS_POD"];
}
