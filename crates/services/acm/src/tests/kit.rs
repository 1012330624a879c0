//! The test environment: the service with KMS and private CAs, on one node.

use crate::{Acm, PublicCertificates};
use acme::Network;
use acmpca::AcmPca;
use kms::Kms;
use operation::Service as _;
use proto::acm::v1::{
    CertificateDetail, DescribeCertificateRequest, ImportCertificateRequest, ImportCertificateResponse,
};
use rcgen::{
    BasicConstraints, CertificateParams, DnType, ExtendedKeyUsagePurpose, IsCa, KeyPair, KeyUsagePurpose, date_time_ymd,
};
use serde_json::Value;
use std::ops::Deref;
use std::sync::Arc;
pub(crate) use testkit::{ACCOUNT, OTHER_ACCOUNT};
use testkit::{TestCluster, TestService};

/// The service under test.
pub(crate) struct TestAcm(TestService<Acm>);

impl Deref for TestAcm {
    type Target = TestService<Acm>;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl TestAcm {
    /// Without any certificate.
    pub(crate) fn new() -> Self {
        Self::of(|acm| acm)
    }

    /// With an issuer of public certificates, and a DNS.
    pub(crate) fn with_public(public: PublicCertificates, network: Arc<dyn Network>) -> Self {
        Self::of(|acm| acm.with_acme(network, "https://localhost/acme".to_owned()).with_public(Some(public)))
    }

    fn of(configure: impl FnOnce(Acm) -> Acm) -> Self {
        let cluster = TestCluster::new(&[Acm::register, AcmPca::register, Kms::register]);
        let kms = Arc::new(Kms::new(cluster.host(), cluster.recorder(), cluster.regions()));
        let pca = Arc::new(AcmPca::new(cluster.host(), kms.clone(), cluster.recorder(), cluster.regions()));
        let acm = Arc::new(configure(Acm::new(cluster.host(), kms, pca)));
        Self(TestService::new(cluster, acm))
    }

    /// Runs an operation by name, with a body as in JSON: the response, or `code: message`.
    pub(crate) fn acm(&self, account: &str, operation: &str, body: Value) -> Result<Value, String> {
        let response = testkit::one(operation, &self.service(), self.call(account), body);
        response.map_err(|fault| format!("{}: {}", fault.code, fault.message))
    }

    /// Imports a certificate. Returns its ARN, or the error as `code: message`.
    pub(crate) fn import(&self, request: ImportCertificateRequest) -> Result<String, String> {
        let response: Result<ImportCertificateResponse, _> =
            self.run(crate::operations::import_certificate::run, request);
        let arn = response.map(|response| response.certificate_arn.expect("an ARN"));
        arn.map_err(|fault| format!("{}: {}", fault.code, fault.message))
    }

    /// Describes a certificate.
    pub(crate) fn describe(&self, arn: &str) -> CertificateDetail {
        let request = DescribeCertificateRequest { certificate_arn: Some(arn.to_owned()) };
        let response = self.run(crate::operations::describe_certificate::run, request).expect("described");
        response.certificate.expect("a certificate")
    }
}

/// A certificate authority, or the key and certificate of a server.
pub(crate) struct Issuer {
    pub(crate) params: CertificateParams,
    pub(crate) key: KeyPair,
    pub(crate) pem: String,
}

fn params(name: &str) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name.push(DnType::CommonName, name);
    // The clock of the tests starts on 14 November 2023, within this period.
    params.not_before = date_time_ymd(2023, 1, 1);
    params.not_after = date_time_ymd(2024, 1, 1);
    params
}

impl Issuer {
    /// A root authority.
    pub(crate) fn root() -> Self {
        let mut params = params("Test Root");
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.key_usages = vec![KeyUsagePurpose::KeyCertSign];
        let pem = params.self_signed(&key).expect("a certificate").pem();
        Self { params, key, pem }
    }

    /// An authority that this one certifies.
    pub(crate) fn subordinate(&self) -> Self {
        let mut params = params("Test Subordinate");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        self.issue(params)
    }

    /// A server's certificate.
    pub(crate) fn server(&self, name: &str, usages: &[KeyUsagePurpose]) -> Self {
        self.server_of(&[name.to_owned()], usages)
    }

    /// The certificate of a server with several names.
    pub(crate) fn server_of(&self, names: &[String], usages: &[KeyUsagePurpose]) -> Self {
        self.server_for(names, usages, &[ExtendedKeyUsagePurpose::ServerAuth])
    }

    /// The certificate of a server with these extended key usages.
    pub(crate) fn server_for(
        &self,
        names: &[String],
        usages: &[KeyUsagePurpose],
        extended: &[ExtendedKeyUsagePurpose],
    ) -> Self {
        let mut params = params(&names[0]);
        let name = |name: &String| rcgen::SanType::DnsName(name.as_str().try_into().expect("a name"));
        params.subject_alt_names = names.iter().map(name).collect();
        params.key_usages = usages.to_vec();
        params.extended_key_usages = extended.to_vec();
        self.issue(params)
    }

    /// A certificate with these parameters, and a new key.
    pub(crate) fn issue(&self, params: CertificateParams) -> Self {
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let issuer = rcgen::Issuer::from_params(&self.params, &self.key);
        let pem = params.signed_by(&key, &issuer).expect("a certificate").pem();
        Self { params, key, pem }
    }

    /// The request that imports this certificate with a chain.
    pub(crate) fn import(&self, chain: &[&Issuer]) -> ImportCertificateRequest {
        let chain: String = chain.iter().map(|issuer| issuer.pem.as_str()).collect();
        ImportCertificateRequest {
            certificate: Some(self.pem.clone().into_bytes().into()),
            private_key: Some(self.key.serialize_pem().into_bytes().into()),
            certificate_chain: (!chain.is_empty()).then(|| chain.into_bytes().into()),
            ..ImportCertificateRequest::default()
        }
    }
}
