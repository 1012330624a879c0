//! `lockstep kubernetes-kms`: the key management plugin of a Kubernetes API server, version 2 of its protocol.
//!
//! An API server encrypts its secrets with keys that it derives from a seed, and stores the seed as the plugin encrypted it. The
//! plugin has no key. It calls Encrypt and Decrypt of the cluster with the access key of its caller.
//! <https://kubernetes.io/docs/tasks/administer-cluster/kms-provider/>

mod authority;

use crate::endpoints::Service;
use crate::output::{complain, note};
use crate::{args, signals};
use anyhow::{Context as _, Result, ensure};
use client::{CallError, Client};
use futures::{StreamExt as _, TryStreamExt as _};
use proto::Operation;
use proto::kms::v1 as kms;
use std::os::unix::fs::FileTypeExt as _;
use std::os::unix::net::UnixStream;
use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;
use tokio::net::UnixListener;
use tokio_stream::wrappers::UnixListenerStream;
use tonic::{Request, Response, Status};
use v2::key_management_service_server::{KeyManagementService, KeyManagementServiceServer};
use v2::{DecryptRequest, DecryptResponse, EncryptRequest, EncryptResponse, StatusRequest, StatusResponse};

/// Generated from `proto/kubernetes/kms/v2/api.proto`.
#[allow(missing_docs, clippy::all)]
mod v2 {
    tonic::include_proto!("v2");
}

/// The version of the protocol.
const VERSION: &str = "v2";

/// The text that an API server expects of a plugin that works.
const HEALTHY: &str = "ok";

/// Is encrypted and decrypted to find out whether that works.
const PROBE: &[u8] = b"lockstep kubernetes-kms";

/// The pause after a failed `accept`.
const ACCEPT_RETRY: Duration = Duration::from_millis(100);

/// Serves the socket until a signal ends the process.
///
/// # Errors
/// If the client's settings are invalid, or the socket cannot be served.
pub fn run(arguments: &args::KubernetesKms) -> Result<ExitCode> {
    let socket = &arguments.socket;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let plugin = Plugin { client: arguments.caller.client_for(&[Service::Kms])?, key: arguments.key.clone() };
        let listener = listen(socket).with_context(|| socket.display().to_string())?;
        note(&format!("serving {}", socket.display()));

        let stopped = async {
            if let Err(cause) = signals::stop().await {
                complain(&cause.to_string());
            }
        };
        let server = tonic::transport::Server::builder().add_service(KeyManagementServiceServer::new(plugin));
        let accepted = UnixListenerStream::new(listener).then(pause_on_error).boxed();
        let connections = accepted.map_ok(authority::with_valid_authority);
        server.serve_with_incoming_shutdown(connections, stopped).await?;

        std::fs::remove_file(socket)?;
        Ok(ExitCode::SUCCESS)
    })
}

/// Returns the result of an `accept`, after a pause if it failed. Without a free file descriptor, the connection stays
/// in the backlog, and an immediate retry would spin.
async fn pause_on_error<T>(accepted: std::io::Result<T>) -> std::io::Result<T> {
    if accepted.is_err() {
        tokio::time::sleep(ACCEPT_RETRY).await;
    }
    accepted
}

/// Creates the socket and its directory. Only this user can connect, because the process has a strict umask. An unused socket is
/// replaced.
fn listen(socket: &Path) -> Result<UnixListener> {
    if let Some(directory) = socket.parent() {
        std::fs::create_dir_all(directory)?;
    }
    if let Ok(found) = std::fs::symlink_metadata(socket) {
        ensure!(found.file_type().is_socket(), "the file exists and is not a socket");
        ensure!(UnixStream::connect(socket).is_err(), "another process serves this socket");
        std::fs::remove_file(socket)?;
    }
    Ok(UnixListener::bind(socket)?)
}

struct Plugin {
    client: Client,
    /// As the user named it. An alias may change its key at any time.
    key: String,
}

/// A ciphertext, and the API server's id of its key.
struct Encrypted {
    ciphertext: Vec<u8>,
    /// See [`key_id`].
    key_id: String,
}

impl Plugin {
    /// Encrypts, and decrypts the result. Only Decrypt returns the key material's id, which changes with a rotation. The round
    /// trip also proves that the ciphertext can be decrypted, before all secrets of a Kubernetes cluster depend on it.
    async fn encrypt_and_verify(&self, plaintext: &[u8]) -> Result<Encrypted, Status> {
        let key = Some(self.key.clone());
        let request =
            kms::EncryptRequest { key_id: key, plaintext: Some(plaintext.to_vec().into()), ..Default::default() };
        let encrypted = self.call(&request).await?;

        let request = kms::DecryptRequest {
            key_id: encrypted.key_id,
            ciphertext_blob: encrypted.ciphertext_blob,
            ..Default::default()
        };
        let decrypted = self.call(&request).await?;
        if decrypted.plaintext() != plaintext {
            return Err(Status::internal("the ciphertext decrypts to another plaintext"));
        }
        let key_id = key_id(request.key_id(), decrypted.key_material_id());
        Ok(Encrypted { ciphertext: request.ciphertext_blob().to_vec(), key_id })
    }

    async fn call<R: Operation>(&self, request: &R) -> Result<R::Output, Status> {
        api::call(&self.client, request).await.map_err(|cause| match cause {
            CallError::NoAnswer(_) => Status::unavailable(cause.to_string()),
            CallError::Refused { .. } => Status::failed_precondition(cause.to_string()),
        })
    }
}

#[tonic::async_trait]
impl KeyManagementService for Plugin {
    async fn status(&self, _: Request<StatusRequest>) -> Result<Response<StatusResponse>, Status> {
        let (healthz, key_id) = match self.encrypt_and_verify(PROBE).await {
            Ok(encrypted) => (HEALTHY.to_owned(), encrypted.key_id),
            Err(cause) => {
                complain(cause.message());
                (cause.message().to_owned(), String::new())
            }
        };
        Ok(Response::new(StatusResponse { version: VERSION.to_owned(), healthz, key_id }))
    }

    async fn encrypt(&self, request: Request<EncryptRequest>) -> Result<Response<EncryptResponse>, Status> {
        let Encrypted { ciphertext, key_id } = self.encrypt_and_verify(&request.into_inner().plaintext).await?;
        Ok(Response::new(EncryptResponse { ciphertext, key_id, ..EncryptResponse::default() }))
    }

    async fn decrypt(&self, request: Request<DecryptRequest>) -> Result<Response<DecryptResponse>, Status> {
        let DecryptRequest { ciphertext, key_id, .. } = request.into_inner();
        let key = key_of(&key_id, self.client.region())
            .ok_or_else(|| Status::invalid_argument("the key id is not from this plugin"))?;
        let request =
            kms::DecryptRequest { key_id: Some(key), ciphertext_blob: Some(ciphertext.into()), ..Default::default() };
        let decrypted = self.call(&request).await?;
        Ok(Response::new(DecryptResponse { plaintext: decrypted.plaintext().to_vec() }))
    }
}

/// The API server's id of a key: its ARN and its key material. A rotation changes the material, and the API server then has a new
/// seed encrypted. Keys in custom key stores have no material.
fn key_id(arn: &str, material: &str) -> String {
    format!("{arn}/{material}")
}

/// The ARN in a [`key_id`]. For a multi-Region key, that of the related key in `region`: KMS only finds keys of its own Region, and a
/// backup of the API server's data may be restored in another one.
fn key_of(key_id: &str, region: &str) -> Option<String> {
    let (arn, _) = key_id.rsplit_once('/')?;
    let parts: Vec<&str> = arn.splitn(6, ':').collect();
    let ["arn", partition, service, key_region, account, resource] = parts[..] else { return None };
    let region = if resource.starts_with("key/mrk-") { region } else { key_region };
    Some(format!("arn:{partition}:{service}:{region}:{account}:{resource}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_key_id_has_the_arn_of_its_key() {
        let arn = "arn:aws:kms:us-east-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab";
        for material in ["", "c1f3"] {
            assert_eq!(key_of(&key_id(arn, material), "eu-west-1").as_deref(), Some(arn));
        }
        for foreign in ["", "1", "alias/a", "a/b/c"] {
            assert_eq!(key_of(foreign, "us-east-1"), None, "{foreign}");
        }
    }

    #[test]
    fn a_multi_region_key_decrypts_in_each_of_its_regions() {
        let arn = |region| format!("arn:aws:kms:{region}:111122223333:key/mrk-1234abcd12ab34cd56ef1234567890ab");
        let stored = key_id(&arn("us-east-1"), "c1f3");
        for region in ["us-east-1", "eu-west-1"] {
            assert_eq!(key_of(&stored, region), Some(arn(region)));
        }
    }

    #[tokio::test]
    async fn a_failed_accept_pauses() {
        let started_at = tokio::time::Instant::now();
        pause_on_error::<()>(Err(std::io::Error::other("too many open files"))).await.unwrap_err();
        assert!(started_at.elapsed() >= ACCEPT_RETRY);
    }

    #[tokio::test]
    async fn only_an_abandoned_socket_is_replaced() {
        let directory = tempfile::tempdir().unwrap();
        let socket = directory.path().join("new/socket");
        let file = directory.path().join("file");
        let served = listen(&socket).unwrap();
        assert_eq!(listen(&socket).unwrap_err().to_string(), "another process serves this socket");
        drop(served);
        // A process that another test starts has a copy of the listener until its program runs.
        for _ in (0..1_000).take_while(|_| std::os::unix::net::UnixStream::connect(&socket).is_ok()) {
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
        listen(&socket).unwrap();
        std::fs::write(&file, "mine").unwrap();
        assert_eq!(listen(&file).unwrap_err().to_string(), "the file exists and is not a socket");
        assert_eq!(std::fs::read_to_string(file).unwrap(), "mine");
    }
}
