//! Wycheproof's vectors with a private or secret key, tested through the API: the key is imported, and a client calls
//! KMS with it. The unit tests of `crypto` run all vectors, on the functions that the operations call.
//! [Decision 51](../../docs/decisions/0051-libraries-of-key-pairs.md) lists the exceptions, and what is decided about
//! "acceptable" vectors.

use anyhow::{Context, Result, ensure};
use aws_lc_rs::agreement::{self, ECDH_P256, ECDH_P384, ECDH_P521};
use aws_lc_rs::encoding::{AsDer, Pkcs8V1Der};
use aws_lc_rs::key_wrap::{AES_256, AesKek, KeyWrapPadded as _};
use aws_lc_rs::rsa::{OAEP_SHA256_MGF1SHA256, OaepPublicEncryptingKey, PublicEncryptingKey};
use client::Client;
use futures::future::try_join_all;
use proto::kms::v1::{
    AlgorithmSpec, CreateKeyRequest, DecapsulateRequest, DecryptRequest, DeriveSharedSecretRequest,
    EncapsulationAlgorithmSpec, EncryptionAlgorithmSpec, ExpirationModelType, GetParametersForImportRequest,
    GetParametersForImportResponse, GetPublicKeyRequest, ImportKeyMaterialRequest, KeyAgreementAlgorithmSpec, KeySpec,
    KeyUsageType, MacAlgorithmSpec, MessageType, OriginType, SignRequest, SigningAlgorithmSpec, VerifyMacRequest,
    VerifyRequest, WrappingKeySpec,
};
use std::collections::BTreeMap;
use std::fmt::Debug;
use tonic::{Response, Status};
use tonic_types::StatusExt as _;
use wycheproof::{HashFunction, TestResult, ecdh, keywrap, mac, mldsa_sign, mlkem, rsa_oaep};

/// Number of vectors per group of ML-KEM, where every vector has its own key. Every key needs a wrapping key, whose
/// generation takes a fifth of a second.
const ML_KEM_KEYS_PER_GROUP: usize = 8;
/// The panic message if the crate `wycheproof` fails to load a set of vectors.
const VECTORS: &str = "the crate reads its own vectors";

#[tokio::test]
async fn macs_match_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(0);
    let mut vector_count = 0;
    for (spec, algorithm, bits, name) in [
        (KeySpec::Hmac224, MacAlgorithmSpec::HmacSha224, 224, mac::TestName::HmacSha224),
        (KeySpec::Hmac256, MacAlgorithmSpec::HmacSha256, 256, mac::TestName::HmacSha256),
        (KeySpec::Hmac384, MacAlgorithmSpec::HmacSha384, 384, mac::TestName::HmacSha384),
        (KeySpec::Hmac512, MacAlgorithmSpec::HmacSha512, 512, mac::TestName::HmacSha512),
    ] {
        let groups = mac::TestSet::load(name).expect(VECTORS).test_groups.into_iter();
        let groups = groups.filter(|group| group.key_size == bits && group.tag_size == bits);
        let tests = groups.flat_map(|group| group.tests).filter(|test| !test.msg.is_empty());
        for (key, tests) in by_key(tests, |test| &test.key) {
            let key_id = import(&client, spec, KeyUsageType::GenerateVerifyMac, &key).await?;
            for test in tests {
                let request = VerifyMacRequest {
                    key_id: Some(key_id.clone()),
                    mac_algorithm: Some(algorithm.into()),
                    message: Some(test.msg.to_vec().into()),
                    mac: Some(test.tag.to_vec().into()),
                    ..Default::default()
                };
                let response = response(client.kms().verify_mac(request).await, "KMSInvalidMacException")?;
                check(test.result, response.is_some(), &test)?;
                vector_count += 1;
            }
        }
    }

    // Each test pins its number of vectors, so that a filter cannot drop some unnoticed.
    ensure!(vector_count == 108, "{vector_count} vectors");
    Ok(())
}

#[tokio::test]
async fn shared_secrets_match_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(1);
    let curves = [
        (KeySpec::EccNistP256, &ECDH_P256, 32, ecdh::TestName::EcdhSecp256r1),
        (KeySpec::EccNistP384, &ECDH_P384, 48, ecdh::TestName::EcdhSecp384r1),
        (KeySpec::EccNistP521, &ECDH_P521, 66, ecdh::TestName::EcdhSecp521r1),
    ];
    // Side by side, because this is one of the last tests, and a long one.
    let runs = curves.map(|(spec, algorithm, bytes, name)| shared_secrets(&client, spec, algorithm, bytes, name));
    let vector_count: usize = try_join_all(runs).await?.into_iter().sum();
    ensure!(vector_count == 2508, "{vector_count} vectors");
    Ok(())
}

/// Runs the vectors of one curve, and returns their number. `bytes` is the length of the curve's private keys.
async fn shared_secrets(
    client: &Client,
    spec: KeySpec,
    algorithm: &'static agreement::Algorithm,
    bytes: usize,
    name: ecdh::TestName,
) -> Result<usize> {
    let mut vector_count = 0;
    let tests = ecdh::TestSet::load(name).expect(VECTORS).test_groups.into_iter().flat_map(|group| group.tests);
    for (number, tests) in by_key(tests, |test| &test.private_key) {
        // The private key is a big-endian number, with or without leading zeros. Pad or cut it to `bytes`.
        let digits = [&vec![0; bytes], &*number].concat();
        let key = agreement::PrivateKey::from_private_key(algorithm, &digits[digits.len() - bytes..])?;
        let pkcs8: Pkcs8V1Der<'_> = key.as_der()?;
        let key_id = import(client, spec, KeyUsageType::KeyAgreement, pkcs8.as_ref()).await?;

        for test in tests {
            let request = DeriveSharedSecretRequest {
                key_id: Some(key_id.clone()),
                key_agreement_algorithm: Some(KeyAgreementAlgorithmSpec::Ecdh.into()),
                public_key: Some(test.public_key.to_vec().into()),
                ..Default::default()
            };
            let response = response(client.kms().derive_shared_secret(request).await, "ValidationException")?;
            let secret = response.and_then(|response| response.shared_secret);
            check(test.result, secret.is_some_and(|secret| secret[..] == test.shared_secret[..]), &test)?;
            vector_count += 1;
        }
    }
    Ok(vector_count)
}

#[tokio::test]
async fn ciphertexts_under_rsa_match_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(2);
    let mut vector_count = 0;
    for name in rsa_oaep::TestName::all() {
        for group in rsa_oaep::TestSet::load(name).expect(VECTORS).test_groups {
            let spec = match group.key_size {
                2048 => KeySpec::Rsa2048,
                3072 => KeySpec::Rsa3072,
                4096 => KeySpec::Rsa4096,
                _ => continue,
            };
            let algorithm = match (group.hash, group.mgf_hash) {
                (HashFunction::Sha1, HashFunction::Sha1) => EncryptionAlgorithmSpec::RsaesOaepSha1,
                (HashFunction::Sha2_256, HashFunction::Sha2_256) => EncryptionAlgorithmSpec::RsaesOaepSha256,
                _ => continue,
            };

            let key_id = import(&client, spec, KeyUsageType::EncryptDecrypt, &group.pkcs8).await?;
            // KMS does not support labels, and does not encrypt empty plaintexts.
            for test in group.tests.into_iter().filter(|test| test.label.is_empty() && !test.ct.is_empty()) {
                let request = DecryptRequest {
                    key_id: Some(key_id.clone()),
                    encryption_algorithm: Some(algorithm.into()),
                    ciphertext_blob: Some(test.ct.to_vec().into()),
                    ..Default::default()
                };
                let response = response(client.kms().decrypt(request).await, "InvalidCiphertextException")?;
                let plaintext = response.map(|response| response.plaintext.unwrap_or_default());
                check(test.result, plaintext.is_some_and(|plaintext| plaintext[..] == test.pt[..]), &test)?;
                vector_count += 1;
            }
        }
    }

    ensure!(vector_count == 130, "{vector_count} vectors");
    Ok(())
}

#[tokio::test]
async fn encapsulated_secrets_match_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(0);
    let mut vector_count = 0;
    for (spec, number, name) in [
        (KeySpec::MlKem512, 1, mlkem::TestName::MlKem512),
        (KeySpec::MlKem768, 2, mlkem::TestName::MlKem768),
        (KeySpec::MlKem1024, 3, mlkem::TestName::MlKem1024),
    ] {
        // The PKCS#8 bytes before a seed (RFC 9935). `number` is the last number of the object identifier.
        let head = hex::decode(format!("3054020100300b060960864801650304040{number}04428040"))?;
        for group in mlkem::TestSet::load(name).expect(VECTORS).test_groups {
            for test in group.tests.into_iter().take(ML_KEM_KEYS_PER_GROUP) {
                let pkcs8 = [&head[..], test.seed.as_ref().context("a seed")?].concat();
                let key_id = import(&client, spec, KeyUsageType::EncapsulateDecapsulate, &pkcs8).await?;
                let request = DecapsulateRequest {
                    key_id: Some(key_id),
                    encapsulation_algorithm: Some(EncapsulationAlgorithmSpec::MlKem.into()),
                    shared_secret_ciphertext_blob: Some(test.ct.as_ref().context("a ciphertext")?.to_vec().into()),
                    ..Default::default()
                };
                let response = response(client.kms().decapsulate(request).await, "InvalidCiphertextException")?;
                let secret = response.and_then(|response| response.shared_secret);
                let expected = test.shared_secret.as_ref();
                let is_right = secret.zip(expected).is_some_and(|(secret, expected)| secret[..] == expected[..]);
                check(test.result, is_right, &test)?;
                vector_count += 1;
            }
        }
    }

    ensure!(vector_count == 50, "{vector_count} vectors");
    Ok(())
}

/// Signatures are randomized, so they differ from the vectors. Both must verify with the key.
#[tokio::test]
async fn signatures_of_ml_dsa_match_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(1);
    let mut vector_count = 0;
    let mut rejected = 0;
    for (spec, number, name) in [
        (KeySpec::MlDsa44, 17, mldsa_sign::TestName::MlDsa44SignSeed),
        (KeySpec::MlDsa65, 18, mldsa_sign::TestName::MlDsa65SignSeed),
        (KeySpec::MlDsa87, 19, mldsa_sign::TestName::MlDsa87SignSeed),
    ] {
        let groups = mldsa_sign::TestSet::load(name).expect(VECTORS).test_groups.into_iter();
        // Imports are slow, so skip the keys that have only one vector, unless it is an invalid one.
        for group in groups.filter(|group| group.tests.len() > 1 || group.tests[0].result == TestResult::Invalid) {
            let pkcs8 = ml_dsa_pkcs8(number, group.privseed.as_ref().context("a seed")?)?;
            let Some(key_id) = try_import(&client, spec, KeyUsageType::SignVerify, &pkcs8).await? else {
                ensure!(group.tests.iter().all(|test| test.result == TestResult::Invalid), "{group:?}");
                rejected += group.tests.len();
                continue;
            };

            // The imported seed must yield the vector's public key.
            let request = GetPublicKeyRequest { key_id: Some(key_id.clone()), ..Default::default() };
            let public_key = client.kms().get_public_key(request).await?.into_inner().public_key;
            let expected = group.pubkey.as_ref().context("a public key")?;
            ensure!(public_key.is_some_and(|key| key.ends_with(expected)), "{group:?}");

            for test in &group.tests {
                // KMS signs a raw message only if it is not empty and has no context. An external mu, the hash of
                // public key, context and message (FIPS 204), covers the other vectors too.
                let is_plain = test.ctx.as_ref().is_none_or(|context| context.is_empty());
                let raw = test.msg.as_ref().filter(|message| is_plain && !message.is_empty());
                let raw = raw.map(|message| (MessageType::Raw, message.to_vec()));
                let mu = test.mu.as_ref().map(|mu| (MessageType::ExternalMu, mu.to_vec()));
                for (message_type, message) in raw.into_iter().chain(mu) {
                    let request = SignRequest {
                        key_id: Some(key_id.clone()),
                        message: Some(message.clone().into()),
                        message_type: Some(message_type.into()),
                        signing_algorithm: Some(SigningAlgorithmSpec::MlDsaShake256.into()),
                        ..Default::default()
                    };
                    let signature = client.kms().sign(request).await?.into_inner().signature;
                    let verify = |signature| VerifyRequest {
                        key_id: Some(key_id.clone()),
                        message: Some(message.clone().into()),
                        message_type: Some(message_type.into()),
                        signature,
                        signing_algorithm: Some(SigningAlgorithmSpec::MlDsaShake256.into()),
                        ..Default::default()
                    };

                    // Verify the signature of KMS first, then that of the vector.
                    client.kms().verify(verify(signature)).await?;
                    let given = client.kms().verify(verify(Some(test.sig.to_vec().into()))).await;
                    check(test.result, response(given, "KMSInvalidSignatureException")?.is_some(), &test)?;
                    vector_count += 1;
                }
            }
        }
    }

    ensure!((vector_count, rejected) == (366, 9), "{vector_count} vectors, {rejected} refused");
    Ok(())
}

/// Imports each vector of AES key wrap with padding (RFC 5649) as the material of a key pair. Every import fails, and
/// the error code shows whether the material was unwrapped.
#[tokio::test]
async fn wrapped_material_matches_wycheproof() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let client = cluster.client(2);
    let (key_id, parameters) = new_import(&client, KeySpec::EccNistP256, KeyUsageType::SignVerify).await?;
    let public_key = parameters.public_key.context("a public key")?;

    let mut vector_count = 0;
    let groups = keywrap::TestSet::load(keywrap::TestName::AesKeyWrapWithPadding).expect(VECTORS).test_groups;
    for test in groups.into_iter().filter(|group| group.key_size == 256).flat_map(|group| group.tests) {
        let request = ImportKeyMaterialRequest {
            key_id: Some(key_id.clone()),
            import_token: parameters.import_token.clone(),
            encrypted_key_material: Some([encrypt_key(&public_key, &test.key)?, test.ct.to_vec()].concat().into()),
            expiration_model: Some(ExpirationModelType::KeyMaterialDoesNotExpire.into()),
            ..Default::default()
        };
        // A valid vector unwraps, and is then rejected because its plaintext is no private key.
        let error_code = match test.result {
            TestResult::Valid => "IncorrectKeyMaterialException",
            TestResult::Invalid | TestResult::Acceptable => "InvalidCiphertextException",
        };
        let imported = response(client.kms().import_key_material(request).await, error_code)?;
        ensure!(imported.is_none(), "{test:?}");
        vector_count += 1;
    }

    ensure!(vector_count == 94, "{vector_count} vectors");
    Ok(())
}

/// A seed of ML-DSA in PKCS#8 (RFC 9881). `parameters` is the last number of its object identifier.
fn ml_dsa_pkcs8(parameters: u8, seed: &[u8]) -> Result<Vec<u8>> {
    let length = u8::try_from(seed.len())?;
    let algorithm = [0x30, 11, 6, 9, 0x60, 0x86, 0x48, 1, 0x65, 3, 4, 3, parameters];
    Ok([&[0x30, length + 20, 2, 1, 0], &algorithm[..], &[4, length + 2, 0x80, length], seed].concat())
}

/// Groups the vectors by their key. Leaves out keys with a single vector, because every import needs a new wrapping key.
fn by_key<T, K: AsRef<[u8]>>(tests: impl Iterator<Item = T>, key: impl Fn(&T) -> &K) -> BTreeMap<Vec<u8>, Vec<T>> {
    let mut keys: BTreeMap<Vec<u8>, Vec<T>> = BTreeMap::new();
    for test in tests {
        keys.entry(key(&test).as_ref().to_vec()).or_default().push(test);
    }
    keys.retain(|_, tests| tests.len() > 1);
    keys
}

/// Creates a KMS key with this material, and returns its id.
async fn import(client: &Client, spec: KeySpec, usage: KeyUsageType, material: &[u8]) -> Result<String> {
    try_import(client, spec, usage, material).await?.context("the material was refused")
}

/// As [`import`]. Returns `None` if KMS rejects the material.
async fn try_import(client: &Client, spec: KeySpec, usage: KeyUsageType, material: &[u8]) -> Result<Option<String>> {
    let (key_id, parameters) = new_import(client, spec, usage).await?;
    let public_key = parameters.public_key.context("a public key")?;
    let wrap = if usage == KeyUsageType::GenerateVerifyMac { encrypt_key } else { wrap };
    let request = ImportKeyMaterialRequest {
        key_id: Some(key_id.clone()),
        import_token: parameters.import_token,
        encrypted_key_material: Some(wrap(&public_key, material)?.into()),
        expiration_model: Some(ExpirationModelType::KeyMaterialDoesNotExpire.into()),
        ..Default::default()
    };
    let imported = response(client.kms().import_key_material(request).await, "IncorrectKeyMaterialException")?;
    Ok(imported.map(|_| key_id))
}

/// Creates a KMS key without material, and returns its id and the parameters for an import.
async fn new_import(
    client: &Client,
    spec: KeySpec,
    usage: KeyUsageType,
) -> Result<(String, GetParametersForImportResponse)> {
    let request = CreateKeyRequest {
        key_spec: Some(spec.into()),
        key_usage: Some(usage.into()),
        origin: Some(OriginType::External.into()),
        ..Default::default()
    };
    let created = client.kms().create_key(request).await?.into_inner();
    let key_id = created.key_metadata.and_then(|metadata| metadata.key_id).context("a key id")?;

    // Only private keys may be wrapped with an AES key.
    let is_secret = usage == KeyUsageType::GenerateVerifyMac;
    let algorithm = if is_secret { AlgorithmSpec::RsaesOaepSha256 } else { AlgorithmSpec::RsaAesKeyWrapSha256 };
    let request = GetParametersForImportRequest {
        key_id: Some(key_id.clone()),
        wrapping_algorithm: Some(algorithm.into()),
        wrapping_key_spec: Some(WrappingKeySpec::Rsa2048.into()),
    };
    Ok((key_id, client.kms().get_parameters_for_import(request).await?.into_inner()))
}

/// Encrypts an AES key with RSA-OAEP, and the material with the AES key.
fn wrap(public_key: &[u8], material: &[u8]) -> Result<Vec<u8>> {
    let aes_key = [7; 32];
    // Wrapping adds 8 bytes, and up to 7 bytes of padding.
    let mut output = vec![0; material.len() + 15];
    let wrapped = AesKek::new(&AES_256, &aes_key)?.wrap_with_padding(material, &mut output)?;
    Ok([&encrypt_key(public_key, &aes_key)?, &*wrapped].concat())
}

/// Encrypts a secret key with RSA-OAEP.
pub(crate) fn encrypt_key(public_key: &[u8], key: &[u8]) -> Result<Vec<u8>> {
    let public_key = OaepPublicEncryptingKey::new(PublicEncryptingKey::from_der(public_key)?)?;
    let mut encrypted_key = vec![0; public_key.ciphertext_size()];
    public_key.encrypt(&OAEP_SHA256_MGF1SHA256, key, &mut encrypted_key, None)?;
    Ok(encrypted_key)
}

/// Returns the response, or `None` for an error with this code. Fails for any other.
fn response<T>(called: Result<Response<T>, Status>, error_code: &str) -> Result<Option<T>> {
    match called {
        Ok(response) => Ok(Some(response.into_inner())),
        Err(status) => {
            let reason = status.get_error_details().error_info().map(|info| info.reason.clone());
            ensure!(reason.as_deref() == Some(error_code), "{status:?}");
            Ok(None)
        }
    }
}

/// Compares an outcome with Wycheproof's verdict. `is_right` means that KMS accepted the input with the right result.
fn check(expected: TestResult, is_right: bool, test: &dyn Debug) -> Result<()> {
    let is_expected = match expected {
        TestResult::Valid => is_right,
        TestResult::Invalid => !is_right,
        TestResult::Acceptable => true,
    };
    ensure!(is_expected, "{test:?}");
    Ok(())
}
