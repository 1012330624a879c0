//! `lockstep certificate follow`: keeps the files of a certificate current, and notifies a program of changes.
//!
//! ExportCertificate encrypts the private key under a passphrase. It is random for each call and never leaves this process.

use super::files::{Bundle, Files};
use crate::args::FollowCertificate;
use crate::endpoints::Service;
use crate::follow::{is_throttled, jittered};
use crate::output::{complain, note};
use anyhow::{Context as _, Result, bail, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use client::{CallError, Client, FailureKind, Follow};
use crypto::Secret;
use proto::acm::v1::ExportCertificateRequest;
use std::process::ExitCode;
use std::time::Duration;
use tokio::process::Command;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::Instant;
use tonic::{Code, Status};

/// Pauses after failures. Each is twice as long as the one before.
const PAUSE_MIN: Duration = Duration::from_secs(1);
const PAUSE_MAX: Duration = Duration::from_secs(5 * 60);

/// Time that `--once` waits for a requested certificate.
const ISSUE_TIME_MAX: Duration = Duration::from_secs(30);

/// Timeout of the `--exec` command. A command that hangs would block the next renewal.
const COMMAND_TIME_MAX: Duration = Duration::from_secs(5 * 60);

/// Timeout for ending the lease of the certificate.
const STOP_TIME_MAX: Duration = Duration::from_secs(5);

/// Characters of a follower's name.
const NAME_CHARS_MAX: usize = 128;

/// Follows until SIGTERM or SIGINT, or writes the files once.
///
/// # Errors
/// When the cluster rejects the caller or the certificate before there are files, or the files cannot be written.
pub fn run(arguments: &FollowCertificate) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let files = Files::open(&arguments.out).with_context(|| arguments.out.display().to_string())?;
        let follower = Follower { client: arguments.caller.client_for(&[Service::Acm])?, files, arguments };
        if arguments.once { follower.update_once().await } else { follower.follow().await }
    })?;
    Ok(ExitCode::SUCCESS)
}

struct Follower<'a> {
    client: Client,
    files: Files,
    arguments: &'a FollowCertificate,
}

impl Follower<'_> {
    async fn follow(&self) -> Result<()> {
        let mut terminate = signal(SignalKind::terminate())?;
        let mut interrupt = signal(SignalKind::interrupt())?;
        let mut versions = self.client.follow_certificate(&self.arguments.arn, self.name());

        let ended = tokio::select! {
            ended = self.keep_current(&mut versions) => ended,
            _ = terminate.recv() => Ok(()),
            _ = interrupt.recv() => Ok(()),
        };

        // If this fails, the lease ends by itself.
        let _ = tokio::time::timeout(STOP_TIME_MAX, versions.stop()).await;
        ended
    }

    /// Updates the files, and waits for a certificate that is just being issued.
    async fn update_once(&self) -> Result<()> {
        let deadline = Instant::now() + ISSUE_TIME_MAX;
        let is_pending = |cause: &anyhow::Error| {
            cause.downcast_ref::<CallError>().is_some_and(|cause| cause.is("RequestInProgress"))
        };
        loop {
            match self.update().await {
                Err(cause) if is_pending(&cause) && Instant::now() < deadline => tokio::time::sleep(PAUSE_MIN).await,
                outcome => return outcome,
            }
        }
    }

    /// Updates the files for each version of the certificate. Returns only if the cluster rejects the first one.
    async fn keep_current(&self, versions: &mut Follow) -> Result<()> {
        let mut pause = PAUSE_MIN;
        let mut is_current = true;
        let mut has_succeeded_once = false;

        loop {
            let attempt = async {
                // After a failed update, retry it without waiting for another version.
                if is_current {
                    wait_for_version(versions).await?;
                    is_current = false;
                }
                self.update().await
            };
            match attempt.await {
                Ok(()) => {
                    pause = PAUSE_MIN;
                    is_current = true;
                    has_succeeded_once = true;
                }
                Err(cause) if !has_succeeded_once && is_permanent(&cause) => return Err(cause),
                Err(cause) => {
                    complain(&format!("{cause:#}; trying again in {} s", pause.as_secs()));
                    tokio::time::sleep(jittered(pause)).await;
                    pause = (pause * 2).min(PAUSE_MAX);
                }
            }
        }
    }

    /// Updates the files, and notifies programs of a change.
    async fn update(&self) -> Result<()> {
        let bundle = self.export().await?;
        if !self.files.have(&bundle.certificate) {
            let root = self.files.root().display();
            self.files.replace(&bundle).with_context(|| root.to_string())?;
            note(&format!("{root} has a new certificate"));
        }

        // The mark is on disk, so a notification that failed is retried even after a restart.
        if self.files.need_notification() {
            if let Some(command) = &self.arguments.exec {
                run_command(command).await.with_context(|| command.clone())?;
            }
            self.files.set_notified()?;
        }
        Ok(())
    }

    async fn export(&self) -> Result<Bundle> {
        let passphrase = Secret::new(BASE64_STANDARD.encode(crypto::random_bytes::<32>()).into_bytes());
        let request = ExportCertificateRequest {
            certificate_arn: Some(self.arguments.arn.clone()),
            passphrase: Some(passphrase.expose_secret().to_vec().into()),
        };
        let response = api::call(&self.client, &request).await?;

        let certificate = response.certificate().to_owned();
        let chain = response.certificate_chain().to_owned();
        ensure!(!certificate.is_empty(), "the response has no certificate");
        Ok(Bundle {
            certificate,
            chain,
            private_key: crypto::decrypt_private_key(response.private_key(), &passphrase)?,
        })
    }

    /// The name in `InUseBy`.
    fn name(&self) -> String {
        let own = || format!("{}{}", hostname().trim(), self.files.root().display());
        let name = self.arguments.name.clone().unwrap_or_else(own);
        let is_allowed = |letter: char| letter.is_ascii_alphanumeric() || "._:@/-".contains(letter);
        name.chars().map(|letter| if is_allowed(letter) { letter } else { '-' }).take(NAME_CHARS_MAX).collect()
    }
}

/// Waits through outages and throttling. The stream has short pauses of its own, so it is back before its lease ends.
async fn wait_for_version(versions: &mut Follow) -> Result<(), CallError> {
    while let Err(status) = versions.next().await {
        if FailureKind::of(&status) == FailureKind::Rejected {
            return Err(to_call_error(status));
        }
        complain(&format!("{}; trying again", status.message()));
    }
    Ok(())
}

#[cfg(target_os = "linux")]
fn hostname() -> String {
    std::fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default()
}

#[cfg(not(target_os = "linux"))]
fn hostname() -> String {
    rustix::system::uname().nodename().to_string_lossy().into_owned()
}

/// Runs the command, and waits for its end.
async fn run_command(command: &str) -> Result<()> {
    let status = Command::new("sh").args(["-c", command]).kill_on_drop(true).status();
    match tokio::time::timeout(COMMAND_TIME_MAX, status).await {
        Ok(status) => {
            let status = status?;
            ensure!(status.success(), "{status}");
            Ok(())
        }
        Err(_) => bail!("timed out after {} s", COMMAND_TIME_MAX.as_secs()),
    }
}

/// Converts the error of a stream, so that [`is_permanent`] can classify it like the error of a call.
fn to_call_error(status: Status) -> CallError {
    let final_codes =
        [Code::InvalidArgument, Code::NotFound, Code::PermissionDenied, Code::Unauthenticated, Code::Unimplemented];
    let message = status.message().to_owned();
    match final_codes.contains(&status.code()) {
        true => CallError::Refused { code: format!("{:?}", status.code()), message },
        false => CallError::NoAnswer(message),
    }
}

/// Whether a retry would fail too: the caller or the certificate is rejected, or the directory is unusable.
fn is_permanent(cause: &anyhow::Error) -> bool {
    let is_rejected = cause.downcast_ref::<CallError>().is_some_and(|cause| matches!(cause, CallError::Refused { .. }));
    (is_rejected && !is_throttled(cause)) || cause.downcast_ref::<std::io::Error>().is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_rejection_ends_the_command() {
        let status = |code| anyhow::Error::from(to_call_error(Status::new(code, "text")));
        for (cause, expected) in [
            (status(Code::PermissionDenied), true),
            (status(Code::NotFound), true),
            (status(Code::Unavailable), false),
            (status(Code::FailedPrecondition), false), // not issued yet
            (CallError::Refused { code: "AccessDeniedException".to_owned(), message: String::new() }.into(), true),
            (CallError::Refused { code: "ThrottlingException".to_owned(), message: String::new() }.into(), false),
            (CallError::NoAnswer("none".to_owned()).into(), false),
        ] {
            assert_eq!(is_permanent(&cause), expected, "{cause:#}");
        }
    }
}
