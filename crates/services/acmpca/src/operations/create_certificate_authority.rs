//! CreateCertificateAuthority: generates the key of a new authority in KMS, and signs its certificate signing request
//! (CSR).
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_CreateCertificateAuthority.html>

use crate::authority::specs;
use crate::authority_arn::AuthorityArn;
use crate::authority_event::AuthorityEvent;
use crate::limits::CONFIGURATION_BYTES_MAX;
use crate::service::SERVICE;
use crate::tables::state::{CreateAuthorityCommand, CreateAuthorityReply};
use crate::tables::{self, AuthorityRecord, FORMAT};
use crate::{AcmPca, PcaError, idempotency_token, revocation_settings};
use crypto::KeyPairSpec;
use kms::GeneratedKey;
use operation::{Call, Conditions, Permit, Resource, Tag, tag};
use pki::{PublicKey, Request, SigningAlgorithm};
use prost::Message as _;
use proto::Enumeration as _;
use proto::acmpca::v1::{
    CertificateAuthorityConfiguration, CertificateAuthorityStatus, CertificateAuthorityUsageMode,
    CreateCertificateAuthorityRequest, CreateCertificateAuthorityResponse, KeyStorageSecurityStandard,
};
use proto::kms::v1::KeySpec;
use state_machine::{AccountId, Applied, Command, Partition, Refusal, Region, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: CreateCertificateAuthorityRequest,
) -> Result<CreateCertificateAuthorityResponse, PcaError> {
    if request.service_affiliation.is_some() || request.usage_mode() == CertificateAuthorityUsageMode::ServiceAffiliated
    {
        return Err(PcaError::InvalidArgs("Lockstep does not offer service-affiliated authorities.".to_owned()));
    }

    let configuration = request.certificate_authority_configuration.clone().unwrap_or_default();
    let Algorithms { kms_spec, pair_spec, signing } = algorithms(&configuration)?;
    if configuration.encoded_len() > CONFIGURATION_BYTES_MAX {
        return Err(PcaError::InvalidArgs("The configuration of the certificate authority is too long.".to_owned()));
    }
    let (subject, extensions) = signing_request(&configuration)?;
    check_standard(&call.region, request.key_storage_security_standard())?;
    let tags = tag::parse(request.tags.clone())?;

    let authority = AuthorityRecord {
        format: FORMAT,
        tags: call.with_stack_tags(&tags),
        configuration: configuration.encode_to_vec(),
        revocation: revocation_settings::validate_with_defaults(request.revocation_configuration.clone())?
            .encode_to_vec(),
        r#type: request.certificate_authority_type().into(),
        status: CertificateAuthorityStatus::PendingCertificate.into(),
        usage_mode: request.usage_mode.unwrap_or(CertificateAuthorityUsageMode::GeneralPurpose.into()),
        key_storage: request.key_storage_security_standard.unwrap_or(DEFAULT_STANDARD.into()),
        ..AuthorityRecord::default()
    };

    let decide = |view: &dyn View| permit(&pca, view, &call, &tags);
    let permit = pca.host.decide(&decide).await?;

    let generated = pca.kms.generate_service_key(&call.through(SERVICE, 0), kms_spec).await?;
    let csr = sign_request(&pca, &call, &generated, pair_spec, signing, subject, extensions)?;
    let id = operation::random_uuid().to_string();
    let command = CreateAuthorityCommand {
        account: call.caller.account.to_string(),
        arn: AuthorityArn::new(&call.region, &call.caller.account, &id).arn.to_string(),
        authority: Some(AuthorityRecord { authority_id: id, key_id: generated.key_id().to_owned(), csr, ..authority }),
        key: generated.encode(),
        key_spec: kms_spec.into(),
        token: request.idempotency_token.clone().unwrap_or_default(),
    };

    let with_command = |permit| (permit, command.clone());
    let first = with_command(permit);
    let reply = pca.host.change_reauthorized(&call, first, |view| decide(view).map(with_command)).await?;
    pca.host.wait_for_standby().await;

    let name = AuthorityArn::new(&call.region, &call.caller.account, &reply.authority_id);
    call.details.set_created(&name.arn);
    Ok(CreateCertificateAuthorityResponse { certificate_authority_arn: Some(name.arn.to_string()) })
}

/// The permission to create an authority with these tags in the Region of the call.
pub(super) fn permit(pca: &AcmPca, view: &dyn View, call: &Call, tags: &[Tag]) -> Result<Permit, PcaError> {
    // As in AWS, the resource is `certificate-authority/*`.
    let arn = call.all_resources(SERVICE, "certificate-authority/*");
    // The new authority has the tags of the request.
    let tag = |tag_key: &str| tag::values(tags, tag_key);
    let resource = Resource { tag: &tag, ..Resource::untagged(&arn) };
    let actions = ["acm-pca:CreateCertificateAuthority", "acm-pca:TagCertificateAuthority"];
    Ok(pca.host.permit_new(view, call, actions, resource, tags, Conditions::NONE)?)
}

const DEFAULT_STANDARD: KeyStorageSecurityStandard = KeyStorageSecurityStandard::Fips1402Level3OrHigher;

/// Rejects the standard of China's Regions in any other Region.
fn check_standard(region: &Region, standard: KeyStorageSecurityStandard) -> Result<(), PcaError> {
    let is_of_china = standard == KeyStorageSecurityStandard::CcpcLevel1OrHigher;
    if !is_of_china || Partition::of(region).as_str() == "aws-cn" {
        return Ok(());
    }
    let message = "A certificate authority cannot be created in this region with the specified security standard.";
    Err(PcaError::InvalidArgs(message.to_owned()))
}

/// The algorithms of a new authority.
struct Algorithms {
    /// The type of its key in KMS's API.
    kms_spec: KeySpec,
    /// The same type in `crypto`.
    pair_spec: KeyPairSpec,
    signing: SigningAlgorithm,
}

fn algorithms(configuration: &CertificateAuthorityConfiguration) -> Result<Algorithms, PcaError> {
    let unsupported = || PcaError::InvalidArgs("SM2 is not supported in this Region.".to_owned());
    let (kms_spec, pair_spec) = specs(configuration.key_algorithm()).ok_or_else(unsupported)?;
    let algorithm = SigningAlgorithm::named(configuration.signing_algorithm().aws_name()).ok_or_else(unsupported)?;
    if !algorithm.fits(pair_spec) {
        return Err(PcaError::wrong_algorithm(algorithm, configuration.key_algorithm(), pair_spec));
    }
    Ok(Algorithms { kms_spec, pair_spec, signing: algorithm })
}

/// The name and the extensions of the signing request.
fn signing_request(
    configuration: &CertificateAuthorityConfiguration,
) -> Result<(pki::Name, Vec<pki::Extension>), PcaError> {
    let invalid = |cause: pki::Malformed| PcaError::InvalidArgs(cause.to_string());
    let subject = pki::subject(&configuration.subject.clone().unwrap_or_default()).map_err(invalid)?;
    if subject.is_empty() {
        return Err(PcaError::InvalidArgs("The subject of a certificate authority must not be empty.".to_owned()));
    }
    let extensions = pki::authority_extensions(&configuration.csr_extensions.clone().unwrap_or_default());
    Ok((subject, extensions.map_err(invalid)?))
}

fn sign_request(
    pca: &AcmPca,
    call: &Call,
    generated: &GeneratedKey,
    spec: KeyPairSpec,
    algorithm: SigningAlgorithm,
    subject: pki::Name,
    extensions: Vec<pki::Extension>,
) -> Result<Vec<u8>, PcaError> {
    let internal = |cause: pki::Malformed| PcaError::Internal { cause: cause.to_string() };
    let public_key = PublicKey::from_der(generated.public_key()).map_err(internal)?;
    let unsigned = Request { subject, public_key, extensions }.unsigned(algorithm).map_err(internal)?;
    let signature =
        pca.kms.sign_with_generated(&call.region, generated, &unsigned.kms_request(generated.key_id(), spec))?;
    unsigned.signed(&signature).map_err(internal)
}

impl Command for CreateAuthorityCommand {
    const KIND: u32 = kind::ACMPCA;
    type Reply = CreateAuthorityReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<CreateAuthorityReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        // There is no authority yet, so the token is stored under an empty authority id.
        if let Some(created_id) = idempotency_token::created_id(view, &account, "", &self.token) {
            let authority_id = String::from_utf8(created_id).expect("the id of an authority is text");
            return Ok(Applied { writes, reply: CreateAuthorityReply { authority_id } });
        }

        if tables::is_full(view, &account) {
            return Err(PcaError::too_many_authorities().into());
        }

        let spec = KeySpec::try_from(self.key_spec).expect("a command names the kind of its key");
        let new = self.authority.expect("a command carries its authority");
        let description = format!("Private key of {}", self.arn);
        let key = (spec, self.key.as_slice());
        if !kms::put_service_key(view, &mut writes, (&account, SERVICE), description, key, at) {
            // The random key id is already in use.
            return Err(PcaError::Changed.into());
        }

        let record = AuthorityRecord { created_at: at.as_millis(), status_changed_at: at.as_millis(), ..new };
        tables::put_authority(&mut writes, &account, &record);
        tables::put_names(&mut writes, &account, &record);
        AuthorityEvent::Creation.emit(view, &mut writes, at, &account, &record.authority_id);
        let authority_id = record.authority_id;
        idempotency_token::remember(&mut writes, &account, "", &self.token, authority_id.as_bytes(), at);
        Ok(Applied { writes, reply: CreateAuthorityReply { authority_id } })
    }
}
