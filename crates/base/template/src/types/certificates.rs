//! The types of Certificate Manager and Private CA.

use super::{Member, ResourceType, Source, TypeName, create_only, immutable, optional, required};
use crate::expression::REF;
use crate::property::Kind::{self, Flag, List, Number, Object, OneOf, Tags, Text, Texts};

const SUBJECT: Kind = Object(&[
    ("CommonName", Text),
    ("Country", Text),
    ("CustomAttributes", List(&Object(&[("ObjectIdentifier", Text), ("Value", Text)]))),
    ("DistinguishedNameQualifier", Text),
    ("GenerationQualifier", Text),
    ("GivenName", Text),
    ("Initials", Text),
    ("Locality", Text),
    ("Organization", Text),
    ("OrganizationalUnit", Text),
    ("Pseudonym", Text),
    ("SerialNumber", Text),
    ("State", Text),
    ("Surname", Text),
    ("Title", Text),
]);

const KEY_USAGE: Kind = Object(&[
    ("CRLSign", Flag),
    ("DataEncipherment", Flag),
    ("DecipherOnly", Flag),
    ("DigitalSignature", Flag),
    ("EncipherOnly", Flag),
    ("KeyAgreement", Flag),
    ("KeyCertSign", Flag),
    ("KeyEncipherment", Flag),
    ("NonRepudiation", Flag),
]);

const GENERAL_NAME: Kind = Object(&[
    ("DirectoryName", SUBJECT),
    ("DnsName", Text),
    ("EdiPartyName", Object(&[("NameAssigner", Text), ("PartyName", Text)])),
    ("IpAddress", Text),
    ("OtherName", Object(&[("TypeId", Text), ("Value", Text)])),
    ("RegisteredId", Text),
    ("Rfc822Name", Text),
    ("UniformResourceIdentifier", Text),
]);

const ACCESS_DESCRIPTION: Kind = Object(&[
    ("AccessLocation", GENERAL_NAME),
    ("AccessMethod", Object(&[("AccessMethodType", Text), ("CustomObjectIdentifier", Text)])),
]);

const CRL: Kind = Object(&[
    ("CrlDistributionPointExtensionConfiguration", Object(&[("OmitExtension", Flag)])),
    ("CrlType", Text),
    ("CustomCname", Text),
    ("CustomPath", Text),
    ("Enabled", Flag),
    ("ExpirationInDays", Number),
    ("S3BucketName", Text),
    ("S3ObjectAcl", Text),
]);

const OCSP: Kind = Object(&[("Enabled", Flag), ("OcspCustomCname", Text)]);

const POLICY_QUALIFIER: Kind = Object(&[("PolicyQualifierId", Text), ("Qualifier", Object(&[("CpsUri", Text)]))]);

const EXTENSIONS: Kind = Object(&[
    ("CertificatePolicies", List(&Object(&[("CertPolicyId", Text), ("PolicyQualifiers", List(&POLICY_QUALIFIER))]))),
    ("CustomExtensions", List(&Object(&[("Critical", Flag), ("ObjectIdentifier", Text), ("Value", Text)]))),
    ("ExtendedKeyUsage", List(&Object(&[("ExtendedKeyUsageObjectIdentifier", Text), ("ExtendedKeyUsageType", Text)]))),
    ("KeyUsage", KEY_USAGE),
    ("SubjectAlternativeNames", List(&GENERAL_NAME)),
]);

const VALIDITY: Kind = Object(&[("Type", Text), ("Value", Number)]);

const fn make_required(member: Member) -> Member {
    Member { is_required: true, ..member }
}

pub(super) static TYPES: [ResourceType; 5] = [
    ResourceType {
        name: TypeName::Authority,
        aws_name: "AWS::ACMPCA::CertificateAuthority",
        named_by: None,
        members: &[
            immutable(
                "CsrExtensions",
                Object(&[("KeyUsage", KEY_USAGE), ("SubjectInformationAccess", List(&ACCESS_DESCRIPTION))]),
            ),
            make_required(immutable("KeyAlgorithm", Text)),
            immutable("KeyStorageSecurityStandard", Text),
            optional("RevocationConfiguration", Object(&[("CrlConfiguration", CRL), ("OcspConfiguration", OCSP)])),
            make_required(immutable("SigningAlgorithm", Text)),
            make_required(immutable("Subject", SUBJECT)),
            optional("Tags", Tags),
            make_required(immutable("Type", Text)),
            immutable("UsageMode", Text),
        ],
        attributes: &[(REF, Source::Cluster), ("Arn", Source::Cluster), ("CertificateSigningRequest", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::IssuedCertificate,
        aws_name: "AWS::ACMPCA::Certificate",
        named_by: None,
        members: &[
            create_only("ApiPassthrough", Object(&[("Extensions", EXTENSIONS), ("Subject", SUBJECT)])),
            make_required(immutable("CertificateAuthorityArn", Text)),
            make_required(create_only("CertificateSigningRequest", Text)),
            make_required(create_only("SigningAlgorithm", Text)),
            create_only("TemplateArn", Text),
            make_required(create_only("Validity", VALIDITY)),
            create_only("ValidityNotBefore", VALIDITY),
        ],
        attributes: &[(REF, Source::Cluster), ("Arn", Source::Cluster), ("Certificate", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::Activation,
        aws_name: "AWS::ACMPCA::CertificateAuthorityActivation",
        named_by: Some("CertificateAuthorityArn"),
        members: &[
            required("Certificate", Text),
            required("CertificateAuthorityArn", Text),
            create_only("CertificateChain", Text),
            optional("Status", OneOf(&["ACTIVE", "DISABLED"])),
        ],
        attributes: &[(REF, Source::Name), ("CompleteCertificateChain", Source::Cluster)],
    },
    ResourceType {
        name: TypeName::AuthorityPermission,
        aws_name: "AWS::ACMPCA::Permission",
        named_by: Some("CertificateAuthorityArn"),
        members: &[
            required("Actions", Texts),
            required("CertificateAuthorityArn", Text),
            make_required(create_only("Principal", Text)),
            create_only("SourceAccount", Text),
        ],
        attributes: &[(REF, Source::Name)],
    },
    ResourceType {
        name: TypeName::Certificate,
        aws_name: "AWS::CertificateManager::Certificate",
        named_by: None,
        members: &[
            immutable("CertificateAuthorityArn", Text),
            create_only("CertificateExport", OneOf(&["ENABLED", "DISABLED"])),
            optional("CertificateTransparencyLoggingPreference", OneOf(&["ENABLED", "DISABLED"])),
            make_required(immutable("DomainName", Text)),
            create_only("DomainValidationOptions", List(&Object(&[("DomainName", Text), ("ValidationDomain", Text)]))),
            create_only("KeyAlgorithm", Text),
            immutable("SubjectAlternativeNames", Texts),
            optional("Tags", Tags),
            create_only("ValidationMethod", Text),
        ],
        attributes: &[(REF, Source::Cluster)],
    },
];
