//! IssueCertificate: signs a certificate with the key of an authority.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_IssueCertificate.html>. The certificate is signed before it is
//! proposed, and returned only after apply has recorded it. Apply rejects it if the authority was disabled meanwhile.

use super::get_certificate::with_chain;
use crate::authority::requester;
use crate::authority_arn::AuthorityArn;
use crate::authority_event::AuthorityEvent;
use crate::expiry_index::{self, Entry, ExpiryIndex};
use crate::limits::{
    CERTIFICATE_BYTES_MAX, CERTIFICATES_MAX, CERTIFICATES_PARTITIONED_MAX, SERIAL_BYTES, SHORT_LIVED_SECONDS,
};
use crate::tables::state::{IssueCertificateCommand, IssueCertificateReply};
use crate::tables::{self, AuthorityRecord, FORMAT, IssuedRecord};
use crate::{AcmPca, Authority, NAMES_NOT_PERMITTED, PcaError, idempotency_token, validity};
use operation::{Call, Conditions, Permit, one};
use pki::{Certificate, Content, Issuer, Request, SigningAlgorithm, Template};
use prost::Message as _;
use proto::Enumeration as _;
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, CertificateAuthorityUsageMode as UsageMode, CrlType, GetCertificateResponse,
    IssueCertificateRequest, IssueCertificateResponse, IssueCertificateReturnValue, RevocationConfiguration,
};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, feature_level, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: IssueCertificateRequest,
) -> Result<IssueCertificateResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let requested = ParsedRequest::parse(&request, &call)?;
    let returns_certificate = request.return_values() == IssueCertificateReturnValue::Certificate;
    let conditions = |key: &str| if key == "acm-pca:TemplateArn" { one(&requested.template_arn) } else { None };

    let decide = |view: &dyn View| -> Result<_, PcaError> {
        let (authority, mut permit) =
            pca.find(view, &call, "acm-pca:IssueCertificate", &name, Conditions::of(&conditions))?;
        if returns_certificate {
            permit = permit.and(pca.find(view, &call, "acm-pca:GetCertificate", &name, Conditions::NONE)?.1);
        }
        check_state(&authority.record, requested.template.is_root, call.time(view))?;
        Ok((permit, authority))
    };
    let prepare = |(permit, authority): (Permit, Authority)| {
        let command = requested.sign(&pca, &call, &authority);
        faults::point("acmpca.certificate.signed");
        async { Ok((permit, command?, ())) }
    };

    // An error of `prepare` is final, so it must not see a CA certificate that has been replaced.
    let first = decide(&*pca.host.read().await?)?;
    // If apply returns `Changed`, `change_from` decides and signs again.
    let ((), reply) = pca.host.change_from(&call, first, decide, prepare).await?;
    name.audit_certificate(&call, &reply.serial);

    let GetCertificateResponse { certificate, certificate_chain } = match returns_certificate {
        true => stored(&*pca.host.read().await?, &name, &reply.serial)?,
        false => GetCertificateResponse::default(),
    };
    Ok(IssueCertificateResponse {
        certificate_arn: Some(name.certificate(&reply.serial)),
        certificate,
        certificate_chain,
    })
}

/// The certificate in the tables. After a retry it is that of the first request, and not the one that this call has signed.
fn stored(view: &dyn View, name: &AuthorityArn, serial: &[u8]) -> Result<GetCertificateResponse, PcaError> {
    let record = tables::authority(view, &name.account, &name.id).ok_or_else(PcaError::no_authority)?;
    let issued = tables::issued(view, &name.account, &name.id, serial).ok_or_else(PcaError::no_certificate)?;
    Ok(with_chain(&Authority { name: name.clone(), record }, &issued))
}

/// A request that is well-formed.
struct ParsedRequest<'a> {
    request: &'a IssueCertificateRequest,
    csr: Request,
    template: Template,
    template_arn: String,
    /// `None` for the algorithm of the authority. Only other services leave it out.
    algorithm: Option<SigningAlgorithm>,
}

impl<'a> ParsedRequest<'a> {
    fn parse(request: &'a IssueCertificateRequest, call: &Call) -> Result<Self, PcaError> {
        let invalid = |message: &str| PcaError::InvalidArgs(message.to_owned());
        let csr = Request::from_pem(request.csr()).map_err(|cause| PcaError::MalformedCsr(cause.to_string()))?;
        let template = crate::template_arn::parse(request.template_arn.as_deref(), &call.region);
        let (template, template_arn) = template.ok_or_else(|| invalid("The template ARN is not valid."))?;
        let unsupported = || invalid("SM2 is not supported in this Region.");
        let algorithm = if request.signing_algorithm.is_some() {
            Some(SigningAlgorithm::named(request.signing_algorithm().aws_name()).ok_or_else(unsupported)?)
        } else {
            None
        };
        Ok(Self { request, csr, template, template_arn, algorithm })
    }

    /// The command with the certificate, signed.
    fn sign(&self, pca: &AcmPca, call: &Call, authority: &Authority) -> Result<IssueCertificateCommand, PcaError> {
        let view = pca.host.replica.local();
        let now = call.time(&*view);
        let algorithm = self.algorithm.unwrap_or_else(|| authority.algorithm());
        let spec = authority.key_pair_spec();
        if !algorithm.fits(spec) {
            return Err(PcaError::wrong_algorithm(algorithm, authority.configuration().key_algorithm(), spec));
        }

        let until = self.request.validity.unwrap_or_default();
        let validity = validity::parse(&until, self.request.validity_not_before.as_ref(), now.as_secs())?;
        let issuer = if self.template.is_root { None } else { authority.certificate() };
        match &issuer {
            Some(issuer) => self.check_issuer(authority, issuer, validity, now)?,
            None => self.check_self_signing(authority)?,
        }

        let serial = new_serial(authority);
        let key_identifier = issuer.as_ref().map(Certificate::key_identifier).unwrap_or_default();
        let content = Content {
            serial: &serial,
            template: &self.template,
            request: &self.csr,
            api: self.request.api_passthrough.as_ref(),
            issuer: issuer.as_ref().map(|issuer| Issuer {
                name: issuer.subject(),
                key_identifier: &key_identifier,
                revocation: authority.revocation_extensions(&call.region, &serial),
            }),
            validity,
        };

        let unsigned = content.unsigned(algorithm).map_err(|cause| PcaError::InvalidArgs(cause.to_string()))?;
        if issuer.is_some() && !unsigned.is_permitted_by(&authority.path()) {
            return Err(PcaError::Validation(NAMES_NOT_PERMITTED.to_owned()));
        }

        let certificate = pca.sign(&*view, &call.region, authority, Some(call), unsigned)?;
        if certificate.len() > CERTIFICATE_BYTES_MAX {
            return Err(PcaError::InvalidArgs("The certificate would be too long.".to_owned()));
        }

        Ok(IssueCertificateCommand {
            account: authority.account().to_string(),
            authority_id: authority.id().to_owned(),
            serial,
            certificate: Some(IssuedRecord {
                format: FORMAT,
                certificate,
                issued_at: 0,
                requested_by: requester(call),
                is_for_token: call.token_expires_at.is_some()
                    && feature_level::of(&*view) >= feature_level::CERTIFICATES_OF_TOKENS,
                template_arn: self.template_arn.clone(),
            }),
            is_own: self.template.is_root,
            token: idempotency_token::of_caller(
                self.request.idempotency_token.as_deref(),
                &call.caller.account,
                authority.account(),
            ),
            issuer_hash: crypto::sha256(&authority.record.certificate).to_vec(),
        })
    }

    /// Holds the certificate to the limits that the authority's own one sets.
    fn check_issuer(
        &self,
        authority: &Authority,
        issuer: &Certificate,
        validity: pki::Validity,
        now: Timestamp,
    ) -> Result<(), PcaError> {
        let invalid = |message: &str| Err(PcaError::Validation(message.to_owned()));
        if validity.not_after > issuer.not_after() {
            return invalid("The certificate validity specified exceeds the certificate authority validity.");
        }

        let is_short_lived = authority.record.usage_mode == i32::from(UsageMode::ShortLivedCertificate);
        if is_short_lived && validity.not_after > now.as_secs() + SHORT_LIVED_SECONDS {
            return invalid(
                "The requested certificate validity exceeds the maximum allowed by the usage mode. Reduce the requested \
                 validity period to be equal to or less than that supported by the usage mode for this CA or use a CA \
                 with a different usage mode.",
            );
        }

        let requested = self.template.constraints;
        let path_length_max = issuer.basic_constraints().and_then(|constraints| constraints.path_length);
        let is_too_deep = path_length_max
            .is_some_and(|path_length_max| requested.path_length.is_none_or(|length| length >= path_length_max));
        if requested.is_authority && is_too_deep {
            return invalid("The path length of the template exceeds the path length of the certificate authority.");
        }
        Ok(())
    }

    /// Only a root authority signs itself, and only with its own request.
    fn check_self_signing(&self, authority: &Authority) -> Result<(), PcaError> {
        let own = Request::from_der(&authority.record.csr).expect("an authority has a request");
        if authority.is_root() && own.public_key == self.csr.public_key {
            return Ok(());
        }
        Err(PcaError::InvalidArgs("The template is for the request of a root certificate authority itself.".to_owned()))
    }
}

/// A random number that begins with the bits 01, so that it is positive and has a fixed length.
fn new_serial(authority: &Authority) -> Vec<u8> {
    let mut serial = match faults::planted(faults::Bug::CountSerials) {
        true => u128::from(authority.record.issued).to_be_bytes(),
        false => crypto::random_bytes::<SERIAL_BYTES>(),
    };
    serial[0] = serial[0] & 0x3f | 0x40;
    serial.to_vec()
}

/// `is_own` is true for a root's self-signed certificate, which it needs before it can become active.
fn check_state(record: &AuthorityRecord, is_own: bool, now: Timestamp) -> Result<(), PcaError> {
    match record.status_at(now) {
        Status::Active => Ok(()),
        Status::PendingCertificate | Status::Expired if is_own => Ok(()),
        Status::Disabled if faults::planted(faults::Bug::IssueWhenDisabled) => Ok(()),
        _ => Err(PcaError::InvalidState("is not in a valid state for issuing certificates".to_owned())),
    }
}

impl Command for IssueCertificateCommand {
    const KIND: u32 = kind::ACMPCA + 2;
    type Reply = IssueCertificateReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<IssueCertificateReply>, Refusal> {
        let (account, mut record): (AccountId, _) =
            tables::existing_authority(view, &self.account, &self.authority_id)?;
        let mut writes = Writes::new();
        if let Some(serial) = idempotency_token::created_id(view, &account, &self.authority_id, &self.token) {
            return Ok(Applied { writes, reply: IssueCertificateReply { serial } });
        }

        check_state(&record, self.is_own, at)?;
        // Start over if the random serial number is taken, or if the authority got another certificate since signing.
        let is_taken = tables::issued(view, &account, &self.authority_id, &self.serial).is_some();
        let is_taken = is_taken && !faults::planted(faults::Bug::CountSerials);
        if is_taken || crypto::sha256(&record.certificate) != self.issuer_hash.as_slice() {
            return Err(PcaError::Changed.into());
        }

        let limit = certificates_max(&record);
        let has_index = expiry_index::exists(view);
        let counted =
            if has_index { expiry_index::count(view, &account, &self.authority_id).valid } else { record.issued };
        if counted >= limit {
            return Err(PcaError::Limit { limit, what: "certificates of a certificate authority".to_owned() }.into());
        }

        let new = self.certificate.expect("a command carries its certificate");
        let issued = IssuedRecord { issued_at: at.as_millis(), ..new };
        if has_index {
            let mut index = ExpiryIndex::open(view);
            index.add(&Entry::new(&account, &self.authority_id, &self.serial, &issued), at);
            writes.extend(index.into_writes());
        }

        let row = tables::issued_rows(&account, &self.authority_id).bytes(&self.serial);
        writes.put_message(row, &issued);
        record.issued += 1;
        tables::put_authority(&mut writes, &account, &record);
        idempotency_token::remember(&mut writes, &account, &self.authority_id, &self.token, &self.serial, at);
        AuthorityEvent::Issuance(&self.serial).emit(view, &mut writes, at, &account, &self.authority_id);
        Ok(Applied { writes, reply: IssueCertificateReply { serial: self.serial } })
    }
}

fn certificates_max(record: &AuthorityRecord) -> u64 {
    let revocation = RevocationConfiguration::decode(record.revocation.as_slice()).unwrap_or_default();
    let lists = revocation.crl_configuration.unwrap_or_default();
    if lists.crl_type() == CrlType::Partitioned { CERTIFICATES_PARTITIONED_MAX } else { CERTIFICATES_MAX }
}
