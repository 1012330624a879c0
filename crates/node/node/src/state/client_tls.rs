//! The configured certificate of the clients' port. It is read at the start, when its files change, and on SIGHUP. Open
//! connections continue; new ones get the new certificate. An unusable pair is rejected, and the previous one stays. A certificate of
//! Certificate Manager comes from [`crate::state::client_port_certificate`].

use crate::base::limits;
use crate::{Config, NodeError, SystemClock};
use arc_swap::ArcSwapOption;
use crypto::Secret;
use node_base::pace;
use node_config::{Tls, TlsVersion};
use node_keys::expiry;
use rustls::crypto::{CryptoProvider, aws_lc_rs};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer};
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::version::{TLS12, TLS13};
use rustls::{ServerConfig, SupportedProtocolVersion};
use state_machine::Clock as _;
use std::os::unix::fs::MetadataExt as _;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::time::SystemTime;
use textfile::FileError;
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// Certificate and key for new connections.
#[derive(Debug)]
pub(crate) struct ClientCertificate {
    /// Of the certificate, and of the key. `None` with a certificate of Certificate Manager.
    files: Option<Files>,
    /// `None` until Certificate Manager has given one: there is no TLS until then.
    presented: ArcSwapOption<CertifiedKey>,
    /// Versions of the files that were read last, valid or not: a bad pair is reported once.
    read: Mutex<FileVersions>,
}

/// Paths of the certificate and of the key.
type Files = [PathBuf; 2];
/// Inode, length and modification time, which reveal a replaced or rewritten file. `None` if `stat` fails.
type FileVersion = Option<(u64, u64, Option<SystemTime>)>;
/// Of the certificate, and of the key.
type FileVersions = [FileVersion; 2];

/// TLS of the clients' port, and its certificate.
type PortTls = (Arc<ServerConfig>, Arc<ClientCertificate>);

/// TLS of the clients' port; `None` without TLS.
///
/// # Errors
/// When the files cannot be read, or do not belong together.
pub(crate) fn server(config: &Config) -> Result<Option<PortTls>, NodeError> {
    let Some(tls) = &config.tls else {
        return Ok(None);
    };
    let certificate = Arc::new(match &tls.key {
        Some(key) => ClientCertificate::read([PathBuf::from(&tls.certificate), key.clone()])?,
        None => ClientCertificate { files: None, presented: ArcSwapOption::empty(), read: Mutex::default() },
    });
    Ok(Some((server_config(tls, &certificate, tls.client_certificates)?, certificate)))
}

/// TLS of a port that shows `certificate`, and may ask for those of clients.
///
/// # Errors
/// When the provider lacks a version of TLS.
pub(crate) fn server_config(
    tls: &Tls,
    certificate: &Arc<ClientCertificate>,
    asks_for_client_certificate: bool,
) -> Result<Arc<ServerConfig>, NodeError> {
    let builder = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(if tls.min_version == TlsVersion::V1_2 { BOTH } else { NEWEST })?;
    let builder = match asks_for_client_certificate {
        true => builder.with_client_cert_verifier(gateway::any_client_certificate(&provider())),
        false => builder.with_no_client_auth(),
    };
    let mut server = builder.with_cert_resolver(certificate.clone());
    server.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(Arc::new(server))
}

const NEWEST: &[&SupportedProtocolVersion] = &[&TLS13];
const BOTH: &[&SupportedProtocolVersion] = &[&TLS13, &TLS12];

impl ClientCertificate {
    fn read(files: Files) -> Result<Self, NodeError> {
        // Before the files are read, so that a change meanwhile is noticed.
        let read = Mutex::new(file_versions(&files));
        Ok(Self { presented: ArcSwapOption::from_pointee(pair(&files)?), read, files: Some(files) })
    }

    /// Shows a certificate of Certificate Manager: DER, its chain behind it, and the key in PKCS#8.
    ///
    /// # Errors
    /// When they do not belong together.
    pub(crate) fn show(&self, chain: Vec<Vec<u8>>, key: &Secret) -> Result<(), NodeError> {
        let chain = chain.into_iter().map(CertificateDer::from).collect();
        let key = PrivatePkcs8KeyDer::from(key.expose_secret().to_vec()).into();
        let pair = CertifiedKey::from_der(chain, key, &provider())?;
        self.presented.store(Some(Arc::new(record_expiry(pair))));
        Ok(())
    }

    /// Whether there is a certificate.
    pub(crate) fn is_loaded(&self) -> bool {
        self.presented.load().is_some()
    }

    /// When it expires, in seconds since 1970.
    pub(crate) fn ends_at(&self) -> Option<u64> {
        expiry::ends_at(self.presented.load_full()?.cert.first()?)
    }

    /// A line for the operator if the certificate of the files has expired.
    pub(crate) fn expiry_warning(&self) -> Option<String> {
        let [path, _] = self.files.as_ref()?;
        let ends_at = self.ends_at().filter(|ends_at| *ends_at <= SystemClock.now().as_secs())?;
        let time = jiff::Timestamp::from_second(ends_at.cast_signed()).unwrap_or_default();
        Some(format!("the certificate for clients in {} expired at {time}", path.display()))
    }

    /// Reads the files again if they have changed, or if the reload `is_forced` by SIGHUP.
    fn reload(&self, is_forced: bool) {
        let Some(files) = &self.files else { return };
        let current = file_versions(files);
        let previous = std::mem::replace(&mut *self.read.lock().unwrap_or_else(PoisonError::into_inner), current);
        if previous == current && !is_forced {
            return;
        }

        let outcome = match pair(files) {
            Ok(pair) => {
                tracing::info!("reloaded the TLS certificate");
                self.presented.store(Some(Arc::new(pair)));
                "taken"
            }
            Err(cause) => {
                tracing::error!(%cause, "failed to reload the TLS certificate; keeping the previous one");
                "refused"
            }
        };
        metrics::counter!(RELOADS, "outcome" => outcome).increment(1);
    }
}

impl ResolvesServerCert for ClientCertificate {
    fn resolve(&self, _client: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        self.presented.load_full()
    }
}

const RELOADS: &str = "lockstep_client_certificate_reloads_total";

/// Reloads the pair until `stop`, once there is one. Also keeps SIGHUP from ending a process without one.
pub(crate) async fn follow(certificate: Arc<OnceLock<Arc<ClientCertificate>>>, stop: CancellationToken) {
    // Both series exist before the first reload.
    for outcome in ["taken", "refused"] {
        metrics::counter!(RELOADS, "outcome" => outcome).increment(0);
    }

    let mut hang_up = match signal(SignalKind::hangup()) {
        Ok(hang_up) => hang_up,
        Err(cause) => {
            tracing::error!(%cause, "failed to register the SIGHUP handler for the TLS certificate");
            return;
        }
    };

    let mut logged_warning = None;
    loop {
        let is_forced = tokio::select! {
            _ = hang_up.recv() => true,
            () = pace::sleep(limits::CLIENT_CERTIFICATE_INTERVAL) => false,
            () = stop.cancelled() => return,
        };
        if let Some(certificate) = certificate.get().cloned() {
            // Files may lie on a disk that is slow.
            let _ = tokio::task::spawn_blocking(move || certificate.reload(is_forced)).await;
        }

        let warning = certificate.get().and_then(|certificate| certificate.expiry_warning());
        if let Some(warning) = warning.as_ref().filter(|_| warning != logged_warning) {
            tracing::error!("{warning}");
        }
        logged_warning = warning;
    }
}

/// Reads certificate and key, and checks that they match.
fn pair([certificate, key]: &Files) -> Result<CertifiedKey, NodeError> {
    let pair = textfile::pem::read_pair(certificate, key, &provider());
    let pair = pair.map_err(|FileError { path, cause }| NodeError::File { action: "cannot use", path, cause })?;
    Ok(record_expiry(pair))
}

fn record_expiry(pair: CertifiedKey) -> CertifiedKey {
    if let Some(presented) = pair.cert.first() {
        expiry::record("clients", presented);
    }
    pair
}

fn file_versions(files: &Files) -> FileVersions {
    files.each_ref().map(|path| {
        let found = std::fs::metadata(path).ok()?;
        Some((found.ino(), found.len(), found.modified().ok()))
    })
}

fn provider() -> Arc<CryptoProvider> {
    Arc::new(aws_lc_rs::default_provider())
}

#[cfg(test)]
mod tests {
    use super::*;
    use base64::prelude::{BASE64_STANDARD, Engine as _};
    use crypto::{DevSeal, KeyringFile, NodeKeyPair, Vault};
    use rustls::pki_types::pem::PemObject as _;
    use std::path::Path;

    fn certificate(directory: &Path, keys: &NodeKeyPair) -> String {
        signed_at(directory, keys, 1_800_000_000)
    }

    fn signed_at(directory: &Path, keys: &NodeKeyPair, seconds: u64) -> String {
        let vault = Vault::locked();
        let seal = DevSeal::open(directory, true).expect("a dev seal");
        let file = KeyringFile { path: directory.join("keyring"), region: "r".into(), cluster_id: "c".into() };
        vault.generate(&seal, &file).expect("generated");
        let ca = vault.new_ca("c", seconds).expect("a CA");
        let request = keys.certificate_request().expect("a request");
        let names = ["kms.example".to_owned()];
        let der = vault.sign_node_certificate(&ca, "c", &request, &names, seconds).expect("signed");
        format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", BASE64_STANDARD.encode(der))
    }

    #[test]
    fn only_a_matching_certificate_and_key_are_accepted() {
        let temp = tempfile::tempdir().expect("temp");
        let own = NodeKeyPair::generate().expect("keys");
        let other = NodeKeyPair::generate().expect("keys");
        std::fs::write(temp.path().join("cert"), certificate(temp.path(), &own)).expect("written");
        for (name, keys) in [("own", &own), ("other", &other)] {
            std::fs::write(temp.path().join(name), keys.private_key_pem().expose_secret()).expect("written");
        }
        std::fs::write(temp.path().join("text"), "no PEM").expect("written");
        for (certificate, key, good) in [
            ("cert", "own", true),
            ("cert", "other", false),
            ("text", "own", false),
            ("cert", "text", false),
            ("cert", "missing", false),
        ] {
            let text = format!(
                "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = \"/d\"\n[seal]\nkind = \"dev\"\n\
                 [listen]\nclients = \"10.0.0.1:1\"\npeers = \"10.0.0.1:2\"\nmetrics = \"10.0.0.1:3\"\n\
                 [tls]\ncertificate = {:?}\nkey = {:?}\n",
                temp.path().join(certificate),
                temp.path().join(key),
            );
            let config = Config::parse(&text, Path::new("t.toml")).expect("valid");
            assert_eq!(server(&config).is_ok(), good, "{certificate} with {key}");
        }
    }

    /// Connects, and gives the certificate that is shown; `None` when nothing was agreed.
    fn presented(server: &Arc<ServerConfig>, version: &'static SupportedProtocolVersion) -> Option<Vec<u8>> {
        let roots = rustls::RootCertStore::empty();
        let client = rustls::ClientConfig::builder_with_provider(provider());
        let client = client.with_protocol_versions(&[version]).expect("a version");
        let mut client = client.with_root_certificates(roots).with_no_client_auth();
        let verifier = Arc::new(AcceptAnyServer);
        client.dangerous().set_certificate_verifier(verifier.clone());
        let name = rustls::pki_types::ServerName::try_from("kms.example").expect("a name");
        let mut client = rustls::ClientConnection::new(Arc::new(client), name).expect("a connection");
        let mut server = rustls::ServerConnection::new(server.clone()).expect("a connection");
        while client.is_handshaking() {
            let mut wire = Vec::new();
            client.write_tls(&mut wire).expect("memory");
            server.read_tls(&mut wire.as_slice()).expect("memory");
            server.process_new_packets().ok()?;
            let mut wire = Vec::new();
            server.write_tls(&mut wire).expect("memory");
            client.read_tls(&mut wire.as_slice()).expect("memory");
            client.process_new_packets().ok()?;
        }
        client.peer_certificates().map(|chain| chain[0].to_vec())
    }

    /// Trusts everyone.
    #[derive(Debug, Default)]
    struct AcceptAnyServer;

    impl rustls::client::danger::ServerCertVerifier for AcceptAnyServer {
        fn verify_server_cert(
            &self,
            _: &CertificateDer<'_>,
            _: &[CertificateDer<'_>],
            _: &rustls::pki_types::ServerName<'_>,
            _: &[u8],
            _: rustls::pki_types::UnixTime,
        ) -> Result<rustls::client::danger::ServerCertVerified, rustls::Error> {
            Ok(rustls::client::danger::ServerCertVerified::assertion())
        }

        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &rustls::DigitallySignedStruct,
        ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
            let algorithms = provider().signature_verification_algorithms;
            rustls::crypto::verify_tls12_signature(message, certificate, signature, &algorithms)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &rustls::DigitallySignedStruct,
        ) -> Result<rustls::client::danger::HandshakeSignatureValid, rustls::Error> {
            let algorithms = provider().signature_verification_algorithms;
            rustls::crypto::verify_tls13_signature(message, certificate, signature, &algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<rustls::SignatureScheme> {
            provider().signature_verification_algorithms.supported_schemes()
        }
    }

    fn in_directory(directory: &Path, more: &str) -> Config {
        let text = format!(
            "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = \"/d\"\n[seal]\nkind = \"dev\"\n\
             [listen]\nclients = \"10.0.0.1:1\"\npeers = \"10.0.0.1:2\"\nmetrics = \"10.0.0.1:3\"\n\
             [tls]\ncertificate = {:?}\nkey = {:?}\n{more}",
            directory.join("cert"),
            directory.join("key"),
        );
        Config::parse(&text, Path::new("t.toml")).expect("valid")
    }

    #[test]
    fn the_check_warns_of_an_expired_certificate() {
        for (seconds, warnings) in [(SystemClock.now().as_secs(), 0), (1_500_000_000, 1)] {
            let temp = tempfile::tempdir().expect("temp");
            let keys = NodeKeyPair::generate().expect("keys");
            std::fs::write(temp.path().join("cert"), signed_at(temp.path(), &keys, seconds)).expect("written");
            std::fs::write(temp.path().join("key"), keys.private_key_pem().expose_secret()).expect("written");
            let found = crate::check(&in_directory(temp.path(), "")).expect("the node starts");
            assert_eq!(
                found.iter().filter(|warning| warning.contains("expired at 2018-")).count(),
                warnings,
                "{found:?}"
            );
        }
    }

    #[test]
    fn only_tls_1_3_is_accepted_unless_1_2_is_enabled() {
        let temp = tempfile::tempdir().expect("temp");
        let keys = NodeKeyPair::generate().expect("keys");
        std::fs::write(temp.path().join("cert"), certificate(temp.path(), &keys)).expect("written");
        std::fs::write(temp.path().join("key"), keys.private_key_pem().expose_secret()).expect("written");
        for (more, with_12) in [("", false), ("min_version = \"1.3\"\n", false), ("min_version = \"1.2\"\n", true)] {
            let (server, _) = server(&in_directory(temp.path(), more)).expect("taken").expect("configured");
            assert!(presented(&server, &TLS13).is_some(), "1.3 with {more:?}");
            assert_eq!(presented(&server, &TLS12).is_some(), with_12, "1.2 with {more:?}");
        }
    }

    #[test]
    fn a_replaced_pair_is_served_and_a_broken_one_is_not() {
        let temp = tempfile::tempdir().expect("temp");
        let place = |name: &str, content: &[u8]| {
            let aside = temp.path().join("aside");
            std::fs::write(&aside, content).expect("written");
            std::fs::rename(aside, temp.path().join(name)).expect("placed");
        };
        let first_keys = NodeKeyPair::generate().expect("keys");
        let second_keys = NodeKeyPair::generate().expect("keys");
        let directories = [tempfile::tempdir().expect("temp"), tempfile::tempdir().expect("temp")];
        let first = certificate(directories[0].path(), &first_keys);
        let second = certificate(directories[1].path(), &second_keys);
        let der = |pem: &str| CertificateDer::from_pem_slice(pem.as_bytes()).expect("PEM").to_vec();
        place("cert", first.as_bytes());
        place("key", first_keys.private_key_pem().expose_secret());
        let (server, certificate) = server(&in_directory(temp.path(), "")).expect("taken").expect("configured");
        let check = |what: &str, is_forced: bool, expected: &str| {
            certificate.reload(is_forced);
            assert_eq!(presented(&server, &TLS13), Some(der(expected)), "{what}");
        };
        check("nothing changed", false, &first);
        check("nothing changed, and it was asked for", true, &first);
        place("cert", second.as_bytes());
        check("half of the new pair", false, &first);
        check("half of the new pair, and it was asked for", true, &first);
        place("key", second_keys.private_key_pem().expose_secret());
        check("the whole new pair", false, &second);
        place("key", b"no PEM");
        check("a broken key", false, &second);
        std::fs::remove_file(temp.path().join("cert")).expect("removed");
        check("no certificate", false, &second);
        place("cert", first.as_bytes());
        place("key", first_keys.private_key_pem().expose_secret());
        check("the first pair again", false, &first);
    }
}
