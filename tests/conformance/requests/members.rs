//! The kind of resource that each member of a request names, and values for the other members.

use super::account::Account;
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use prost::Message as _;
use prost_types::field_descriptor_proto::Type;
use prost_types::{DescriptorProto, FileDescriptorSet};
use proto::ServiceInfo;
use serde_json::{Value, json};
use std::sync::LazyLock;

/// A self-signed certificate that is valid until 2126, and its key.
const CERTIFICATE: &str = include_str!("certificate/certificate.pem");
const PRIVATE_KEY: &str = include_str!("certificate/key.pem");

/// The messages of the public API.
pub(super) static DESCRIPTORS: LazyLock<FileDescriptorSet> =
    LazyLock::new(|| FileDescriptorSet::decode(proto::FILE_DESCRIPTOR_SET).expect("the build wrote it"));

/// The kind of resource that a member names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    /// A key, in any of the four forms of its name.
    Key,
    /// An alias of the caller's account.
    Alias,
    /// The key of the ciphertext.
    Ciphertext,
    /// A custom key store.
    KeyStore,
    /// A parameter.
    Parameter,
    /// A parameter, only by its ARN.
    ParameterArn,
    /// A list of parameters.
    Parameters,
    /// A level of the caller's parameters.
    Path,
    /// A secret.
    Secret,
    /// A list of secrets.
    Secrets,
    /// A certificate of Certificate Manager.
    Certificate,
    /// An ACME endpoint.
    AcmeEndpoint,
    /// A domain validation of an ACME endpoint.
    AcmeDomain,
    /// An external account binding of an ACME endpoint.
    AcmeBinding,
    /// An alarm of CloudWatch, by its ARN.
    Alarm,
    /// A certificate authority.
    Authority,
    /// A certificate of an authority.
    Issued,
    /// An event bus, by its name or ARN.
    EventBus,
    /// A rule, by its ARN.
    Rule,
    /// A trail of CloudTrail.
    Trail,
    /// A trail, only by its ARN.
    TrailArn,
    /// A list of trails, only by their ARNs.
    TrailArns,
    /// No resource.
    Plain,
}

/// Classifies each member that can contain a name. A row has a service, a kind, and members separated by spaces.
const KINDS: &[(&str, Kind, &str)] = &[
    // Pagination tokens. Unit tests of paging check that they are valid only in their account.
    ("*", Kind::Plain, "Marker NextToken"),
    ("kms", Kind::Key, "KeyId TargetKeyId SourceKeyId DestinationKeyId"),
    ("kms", Kind::Alias, "AliasName"),
    ("kms", Kind::Ciphertext, "CiphertextBlob"),
    ("kms", Kind::KeyStore, "CustomKeyStoreId"),
    ("kms", Kind::Plain, "Description Plaintext Policy PolicyName GrantTokens Tags TagKeys PrimaryRegion"),
    ("kms", Kind::Plain, "Message Mac PublicKey SharedSecretCiphertextBlob Signature ValidTo DryRunModifiers"),
    ("kms", Kind::Plain, "ImportToken EncryptedKeyMaterial KeyMaterialId KeyMaterialDescription ResourceOwners"),
    ("kms", Kind::Plain, "EncryptionContext SourceEncryptionContext DestinationEncryptionContext ReplicaRegion"),
    // Principals, and members of a grant. A grant is named together with its key.
    ("kms", Kind::Plain, "GranteePrincipal RetiringPrincipal GranteeServicePrincipal RetiringServicePrincipal"),
    ("kms", Kind::Plain, "Constraints GrantId GrantToken Name Operations"),
    // Names of things outside the cluster, and new names.
    ("kms", Kind::Plain, "XksKeyId CloudHsmClusterId CustomKeyStoreName NewCustomKeyStoreName XksProxyUriPath"),
    ("kms", Kind::Plain, "TrustAnchorCertificate KeyStorePassword XksProxyAuthenticationCredential"),
    ("kms", Kind::Plain, "XksProxyUriEndpoint XksProxyVpcEndpointServiceName XksProxyVpcEndpointServiceOwner"),
    // Not implemented: every caller is rejected.
    ("kms", Kind::Plain, "Recipient"),
    ("ssm", Kind::Key, "KeyId"),
    ("ssm", Kind::Parameter, "Name ResourceId"),
    ("ssm", Kind::ParameterArn, "ResourceArn"),
    ("ssm", Kind::Parameters, "Names"),
    ("ssm", Kind::Path, "Path"),
    ("ssm", Kind::Plain, "Value Description AllowedPattern Policies DataType Labels Tags TagKeys Filters"),
    ("ssm", Kind::Plain, "ParameterFilters Policy PolicyId PolicyHash SettingId SettingValue"),
    ("secretsmanager", Kind::Key, "KmsKeyId"),
    ("secretsmanager", Kind::Secret, "SecretId"),
    ("secretsmanager", Kind::Secrets, "SecretIdList"),
    // Name is the name of a new secret.
    ("secretsmanager", Kind::Plain, "Name ClientRequestToken RotationToken Description Type Filters Tags TagKeys"),
    ("secretsmanager", Kind::Plain, "SecretBinary SecretString VersionId VersionStage VersionStages"),
    ("secretsmanager", Kind::Plain, "RemoveFromVersionId MoveToVersionId ExcludeCharacters ResourcePolicy PolicyName"),
    ("secretsmanager", Kind::Plain, "RotationLambdaARN RotationRules ExternalSecretRotationMetadata"),
    ("secretsmanager", Kind::Plain, "ExternalSecretRotationRoleArn AddReplicaRegions RemoveReplicaRegions"),
    // Secrets of another account, and a role of the caller's. test_secretsmanager_other_accounts.py tests the consent of both accounts.
    ("secretsmanager", Kind::Plain, "CrossAccountPrimaryARN CrossAccountReplicaARN ReplicationRoleARN"),
    ("acm-pca", Kind::Authority, "CertificateAuthorityArn ResourceArn"),
    ("acm-pca", Kind::Issued, "CertificateArn"),
    ("acm-pca", Kind::Plain, "CertificateAuthorityConfiguration RevocationConfiguration IdempotencyToken Tags"),
    ("acm-pca", Kind::Plain, "S3BucketName Principal SourceAccount AuditReportId Policy Certificate CertificateChain"),
    ("acm-pca", Kind::Plain, "ApiPassthrough Csr TemplateArn Validity ValidityNotBefore CertificateSerial"),
    ("acm-pca", Kind::Plain, "ReplicaRegion Replicas"),
    // Not implemented: every caller is rejected.
    ("acm-pca", Kind::Plain, "ServiceAffiliation"),
    ("acm", Kind::Certificate, "CertificateArn"),
    ("acm", Kind::AcmeEndpoint, "AcmeEndpointArn ResourceArn"),
    ("acm", Kind::AcmeDomain, "AcmeDomainValidationArn"),
    ("acm", Kind::AcmeBinding, "AcmeExternalAccountBindingArn"),
    ("acm", Kind::Plain, "Certificate PrivateKey CertificateChain Passphrase Tags TagKeys IdempotencyToken"),
    ("acm", Kind::Plain, "ExpiryEvents Includes FilterStatement DomainName SubjectAlternativeNames"),
    ("acm", Kind::Plain, "DomainValidationOptions Options Domain ValidationDomain CertificateAuthority"),
    ("acm", Kind::Plain, "CertificateTags PrevalidationOptions Expiration"),
    // The authority must permit the service. The scenarios of Private CA test calls between accounts.
    ("acm", Kind::Plain, "CertificateAuthorityArn"),
    // An account is looked for in the endpoint that the request names, and a role must be one of the caller's account.
    ("acm", Kind::Plain, "AccountUrl RoleArn"),
    ("events", Kind::EventBus, "EventBusName"),
    ("events", Kind::Rule, "ResourceARN"),
    // Names in the caller's own account, and what is outside of the cluster.
    ("events", Kind::Plain, "Name NamePrefix Rule Ids TargetArn RoleArn EventSourceName Targets Entries EndpointId"),
    ("events", Kind::Plain, "Event EventPattern ScheduleExpression Tags TagKeys Description"),
    ("events", Kind::Plain, "Action Principal StatementId Condition Policy"),
    // Not built: every caller is rejected.
    ("events", Kind::Plain, "KmsKeyIdentifier DeadLetterConfig LogConfig"),
    ("cloudtrail", Kind::Trail, "Name TrailName"),
    ("cloudtrail", Kind::TrailArn, "ResourceId"),
    ("cloudtrail", Kind::TrailArns, "ResourceIdList"),
    // Searches only find resources of the caller's account.
    ("cloudtrail", Kind::Plain, "LookupAttributes StartTime EndTime"),
    ("cloudtrail", Kind::Plain, "EventSelectors AdvancedEventSelectors S3BucketName S3KeyPrefix SnsTopicName KmsKeyId"),
    ("cloudtrail", Kind::Plain, "TagsList CloudWatchLogsLogGroupArn CloudWatchLogsRoleArn"),
    // DescribeTrails leaves out names that the account does not have.
    ("cloudtrail", Kind::Plain, "trailNameList"),
    ("monitoring", Kind::Alarm, "ResourceARN"),
    // Metrics and their values. A request for another account's metrics returns no data.
    ("monitoring", Kind::Plain, "Namespace MetricName Dimensions EntityMetricData MetricData MetricDataQueries"),
    ("monitoring", Kind::Plain, "StartTime EndTime ExtendedStatistics LabelOptions OwningAccount"),
    // Alarms are named without their account.
    ("monitoring", Kind::Plain, "AlarmName AlarmNames AlarmNamePrefix AlarmDescription ActionPrefix"),
    ("monitoring", Kind::Plain, "ChildrenOfAlarmName ParentsOfAlarmName AlarmContributorId StateReason"),
    ("monitoring", Kind::Plain, "StateReasonData StartDate EndDate Tags TagKeys OKActions AlarmActions"),
    ("monitoring", Kind::Plain, "InsufficientDataActions ActionConfiguration ExtendedStatistic TreatMissingData"),
    ("monitoring", Kind::Plain, "EvaluateLowSampleCountPercentile Metrics ThresholdMetricId EvaluationWindow"),
    ("monitoring", Kind::Plain, "WarmUpConfiguration EvaluationCriteria"),
    // GetResources leaves out ARNs that the account does not have.
    ("tagging", Kind::Plain, "PaginationToken TagFilters ResourceTypeFilters ResourceARNList"),
];

/// Returns what a member names; `None` for a member without a kind.
pub(crate) fn kind(service: &str, member: &str) -> Option<Kind> {
    let mut rows = KINDS.iter().filter(|(of, ..)| [service, "*"].contains(of));
    rows.find(|(.., members)| members.split(' ').any(|name| name == member)).map(|(_, kind, _)| *kind)
}

/// The members of a request for a custom key store.
pub(crate) const KEY_STORE_MEMBERS: [&str; 7] = [
    "CustomKeyStoreName",
    "CustomKeyStoreType",
    "XksProxyConnectivity",
    "XksProxyUriEndpoint",
    "XksProxyUriPath",
    "XksProxyVpcEndpointServiceName",
    "XksProxyAuthenticationCredential",
];

/// The values that are the same for every caller, by operation and member.
static VALUES: LazyLock<Value> =
    LazyLock::new(|| serde_json::from_str(include_str!("values.json")).expect("the file is JSON"));

/// Returns a valid value for a member that names no resource. `None` leaves the member out of the request.
pub(crate) fn filler(operation: &str, member: &str, own: &Account) -> Option<Value> {
    Some(match (operation, member) {
        (_, "CertificateAuthorityConfiguration") => super::account::authority_configuration(),
        ("ImportCertificateAuthorityCertificate", "Certificate") => json!(own.authority.certificate),
        ("IssueCertificate", "Csr") => json!(own.authority.csr),
        ("PutPolicy", "Policy") => {
            let principal = json!({"AWS": own.id});
            let resource = &own.authority.arn;
            let action = "acm-pca:GetCertificate";
            let statement = json!({"Effect": "Allow", "Principal": principal, "Action": action, "Resource": resource});
            json!(json!({"Version": "2012-10-17", "Statement": [statement]}).to_string())
        }
        ("RevokeCertificate", "CertificateSerial") => {
            json!(own.authority.certificate_arn.rsplit('/').next().unwrap_or_default())
        }
        // 256 bytes in base64, the length of a ciphertext under an RSA-2048 wrapping key.
        (_, "EncryptedKeyMaterial") => json!(format!("{}==", "A".repeat(342))),
        // The account has prepared one such value with each of its special keys.
        (_, "ImportToken" | "Mac" | "PublicKey" | "SharedSecretCiphertextBlob" | "Signature") => {
            json!(own.special_keys[usage_of(operation)?].output)
        }
        ("CreateCustomKeyStore", "CustomKeyStoreName") => json!(own.new_name()),
        ("CreateCustomKeyStore", "XksProxyUriEndpoint") => json!(format!("https://{}.example.com", own.new_name())),
        ("CreateCustomKeyStore", "XksProxyVpcEndpointServiceName") => {
            json!(format!("com.amazonaws.vpce.us-east-1.vpce-svc-{}", own.new_name().replace('-', "")))
        }
        ("CreateCustomKeyStore", "XksProxyAuthenticationCredential") => {
            json!({"AccessKeyId": "ABCDEFGHIJKLMNOPQRSTUV", "RawSecretAccessKey": "x".repeat(43)})
        }
        ("UpdateCustomKeyStore", "NewCustomKeyStoreName") => json!(own.new_name()),
        ("CreateGrant", "GranteePrincipal") | ("ListRetirableGrants", "RetiringPrincipal") => json!(own.id),
        ("RetireGrant" | "RevokeGrant", "GrantId") => json!(own.grant_id),
        ("PutKeyPolicy", "Policy") => json!(policy(own, "kms:*")),
        ("PutResourcePolicy" | "ValidateResourcePolicy", "ResourcePolicy") => json!(policy(own, "secretsmanager:*")),
        ("PutResourcePolicy", "Policy") => json!(policy(own, "ssm:*")),
        ("CreateEventBus" | "DeleteEventBus", "Name") => json!(own.new_name()),
        ("DeleteRule" | "DescribeRule" | "DisableRule" | "EnableRule" | "PutRule", "Name") => json!(own.rule()),
        (_, "Rule") => json!(own.rule()),
        ("PutPermission", "Principal") => json!(own.id),
        ("PutTargets", "Targets") => json!([{"Id": "t", "Arn": own.events_arn("event-bus/default")}]),
        ("ListRuleNamesByTarget", "TargetArn") => json!(own.target()),
        ("TagResource", "Tags") if own.is_kms => json!([{"TagKey": "k", "TagValue": "v"}]),
        ("CreateSecret", "Name") => json!(own.new_name()),
        ("CreateSecret" | "PutSecretValue" | "RotateSecret" | "UpdateSecret", "ClientRequestToken") => {
            json!(own.new_token())
        }
        (_, "CrossAccountReplicaARN") => json!(own.secret_arn.replace(&own.id, "777788889999")),
        ("ImportCertificate", "Certificate") => json!(BASE64_STANDARD.encode(CERTIFICATE)),
        ("ImportCertificate", "PrivateKey") => json!(BASE64_STANDARD.encode(PRIVATE_KEY)),
        ("RequestCertificate", "CertificateAuthorityArn") => json!(nonexistent_authority(own)),
        ("CreateAcmeEndpoint", "Tags") => {
            json!([{"Key": "lockstep:certificate-authority", "Value": nonexistent_authority(own)}])
        }
        ("CreateAcmeExternalAccountBinding", "RoleArn") => json!(own.acme.role),
        ("UpdateSecretVersionStage", "MoveToVersionId") => json!(own.version_id),
        ("PutMetricAlarm" | "SetAlarmState", "AlarmName") => json!(super::account::ALARM),
        _ => return VALUES[operation].get(member).or_else(|| VALUES["*"].get(member)).cloned(),
    })
}

/// The ARN of an authority that does not exist. Operations that only store the ARN accept it.
fn nonexistent_authority(own: &Account) -> String {
    format!("arn:aws:acm-pca:us-east-1:{}:certificate-authority/1234abcd-12ab-34cd-56ef-1234567890ab", own.id)
}

/// Returns a policy that allows an account an action on its own resource.
pub(crate) fn policy(own: &Account, action: &str) -> String {
    let principal = json!({"AWS": own.id});
    json!({"Statement": {"Effect": "Allow", "Principal": principal, "Action": action, "Resource": "*"}}).to_string()
}

/// Returns the caller's own resource of this kind.
pub(crate) fn own(operation: &str, kind: Kind, own: &Account) -> Value {
    match kind {
        Kind::Key => json!(usage_of(operation).map_or(&own.key_arn, |usage| &own.special_keys[usage].arn)),
        Kind::Alias if operation == "CreateAlias" => json!(format!("alias/{}", own.new_name())),
        Kind::Alias => json!(own.alias),
        Kind::Ciphertext => json!(own.ciphertext),
        // Both need a connected store.
        Kind::KeyStore if ["CreateKey", "GenerateRandom"].contains(&operation) => Value::Null,
        Kind::KeyStore => json!(own.key_store),
        Kind::Parameter => json!(own.parameter),
        Kind::ParameterArn => json!(own.parameter_arn),
        Kind::Parameters => json!([own.parameter]),
        Kind::Path => json!("/"),
        Kind::Secret => json!(own.secret_arn),
        Kind::Secrets => json!([own.secret_arn]),
        Kind::Certificate => json!(own.certificate_arn),
        Kind::AcmeEndpoint => json!(own.acme.endpoint),
        Kind::AcmeDomain => json!(own.acme.domain),
        Kind::AcmeBinding => json!(own.acme.binding),
        Kind::Alarm => json!(own.alarm_arn()),
        Kind::Authority => json!(own.authority.arn),
        Kind::Issued => json!(own.authority.certificate_arn),
        Kind::EventBus => json!("default"),
        Kind::Rule => json!(own.events_arn(&format!("rule/{}", own.rule()))),
        Kind::Trail if operation == "CreateTrail" => json!(own.new_name()),
        Kind::Trail => json!(own.trail),
        Kind::TrailArn => json!(own.trail_arn()),
        Kind::TrailArns => json!([own.trail_arn()]),
        Kind::Plain => unreachable!("a plain member names nothing"),
    }
}

/// Returns the special key that an operation needs; `None` for operations on all keys or on symmetric ones.
fn usage_of(operation: &str) -> Option<&'static str> {
    match operation {
        "GenerateMac" | "VerifyMac" => Some("GENERATE_VERIFY_MAC"),
        "GetPublicKey" | "Sign" | "Verify" => Some("SIGN_VERIFY"),
        "DeriveSharedSecret" => Some("KEY_AGREEMENT"),
        "Decapsulate" | "Encapsulate" => Some("ENCAPSULATE_DECAPSULATE"),
        "DeleteImportedKeyMaterial" | "GetParametersForImport" | "ImportKeyMaterial" => Some("EXTERNAL"),
        _ => None,
    }
}

/// Returns the members of an operation's request. The flag is true for types that can contain a name: text, bytes, messages.
pub(crate) fn members(service: &ServiceInfo, operation: &str) -> Vec<(String, bool)> {
    let package = format!("lockstep.{}.v1", service.package());
    let name = format!("{operation}Request");
    let files = DESCRIPTORS.file.iter().filter(|file| file.package() == package);
    let named = |message: &&DescriptorProto| message.name().eq_ignore_ascii_case(&name);
    let message = files.flat_map(|file| &file.message_type).find(named).expect("every operation has a request");

    let member = |field: &prost_types::FieldDescriptorProto| {
        let might_name = matches!(field.r#type(), Type::String | Type::Bytes | Type::Message);
        (field.json_name().to_owned(), might_name)
    };
    message.field.iter().map(member).collect()
}
