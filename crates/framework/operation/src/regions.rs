//! Commands between Regions. Each Region has its own tables, permissions and keyring. Resources that exist in several
//! Regions, such as multi-Region keys, are synchronized by commands between the services of the Regions.
//!
//! A service accepts commands of other Regions with [`Jobs::accept`]. Secrets in them are sealed to the receiving
//! Region's public key, which is in every response.

use crate::Jobs;
use access::{Caller, Rights};
use async_trait::async_trait;
use crypto::Vault;
use futures::future::BoxFuture;
use state_machine::{Command, Outcome, Proposal, Refusal, Region, Replica, RequestId, Unavailable, View};
use std::sync::Arc;
use std::time::Duration;

/// A command for another Region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionCommand {
    /// The command's number.
    pub kind: u32,
    /// The encoded command.
    pub body: Vec<u8>,
}

/// The response of another Region.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionResponse<T = Outcome> {
    /// The outcome of the command, or its reply.
    pub outcome: T,
    /// The Region's public key ([`Vault::region_key`]).
    pub region_key: Vec<u8>,
}

/// The Regions that this one can reach: those in the same process and those of peer clusters.
#[async_trait]
pub trait Regions: Send + Sync + 'static {
    /// Applies a command in a Region whose services accept it. A retry can take effect twice.
    ///
    /// # Errors
    /// [`NoRegion`]
    async fn apply(&self, region: &Region, command: RegionCommand) -> Result<RegionResponse, NoRegion>;

    /// Like [`Self::apply`], but a Region that does not respond at once is unavailable. Use it while a caller waits,
    /// for a command that the due queue retries anyway.
    ///
    /// # Errors
    /// [`NoRegion`]
    async fn apply_at_once(&self, region: &Region, command: RegionCommand) -> Result<RegionResponse, NoRegion> {
        self.apply(region, command).await
    }

    /// Runs `sending` for at most `timeout`. It sends changes that are also in the due queue, so it may be cancelled at any point.
    /// The default has no clock, so it does nothing and leaves the changes to the due queue.
    async fn wait_for(&self, _sending: BoxFuture<'_, ()>, _timeout: Duration) {}

    /// The current rights of a caller, for work in another Region, whose cluster may not know the caller. `None` if the caller's
    /// credential is no longer valid.
    fn rights_to_carry(&self, _view: &dyn View, _caller: &Caller) -> Option<Arc<Rights>> {
        None
    }

    /// Sends a query about identities to the home cluster in a Region. Only peer clusters respond.
    ///
    /// # Errors
    /// [`NoRegion`]
    async fn ask(&self, _region: &Region, _question: Vec<u8>) -> Result<Vec<u8>, NoRegion> {
        Err(NoRegion::Disabled)
    }
}

/// Why a Region did not respond.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum NoRegion {
    /// AWS has no Region of this name.
    #[error("the Region does not exist")]
    Unknown,
    /// The cluster does not serve the Region and has no peer for it.
    #[error("the Region is not enabled")]
    Disabled,
    /// The Region does not respond. The command may still take effect.
    #[error("the Region does not answer")]
    Unavailable,
}

/// Like [`Regions::apply`], for a typed command. Returns its reply or rejection.
///
/// # Errors
/// [`NoRegion`]
pub async fn apply_in<C: Command>(
    regions: &dyn Regions,
    region: &Region,
    command: &C,
) -> Result<Result<RegionResponse<C::Reply>, Refusal>, NoRegion> {
    use prost::Message as _;
    let command = RegionCommand { kind: C::KIND, body: command.encode_to_vec() };
    let RegionResponse { outcome, region_key } = regions.apply(region, command).await?;
    match outcome {
        Outcome::Reply(bytes) => {
            // Decoding fails if the other Region has a newer version, whose response this version cannot read.
            let outcome = C::Reply::decode(bytes.as_slice()).map_err(|_| NoRegion::Unavailable)?;
            Ok(Ok(RegionResponse { outcome, region_key }))
        }
        Outcome::Refused(refusal) => Ok(Err(refusal)),
        Outcome::Reauthorize => Err(NoRegion::Unavailable),
    }
}

/// Why a command from another Region was not applied, for the operators of both Regions.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RegionFailure {
    /// A retry may succeed.
    Unavailable(String),
    /// The command is not accepted.
    Refused(String),
}

/// Applies a command from another Region.
///
/// # Errors
/// [`RegionFailure`]
pub async fn receive(
    replica: &dyn Replica,
    vault: &Vault,
    jobs: &Jobs,
    command: RegionCommand,
) -> Result<RegionResponse, RegionFailure> {
    let RegionCommand { kind, body } = command;
    let unavailable = |cause: &dyn std::fmt::Display| RegionFailure::Unavailable(cause.to_string());
    let region_key = vault.region_key().map_err(|cause| unavailable(&cause))?;

    // Check for a quorum first. Without one, the other Region retries every second, and each preparation could
    // write audit records.
    drop(replica.read().await.map_err(|cause| unavailable(&cause))?);

    let body = jobs.prepare_accepted(kind, body).await.map_err(RegionFailure::Refused)?;
    let proposal = Proposal { id: RequestId(crypto::random_bytes()), is_retry: false, access: Vec::new(), kind, body };
    match replica.propose(proposal).await {
        Ok(outcome) => Ok(RegionResponse { outcome, region_key }),
        // The sender pauses all commands for an unavailable Region. Without space, revocations still have to arrive.
        Err(cause @ (Unavailable::Poison | Unavailable::DiskFull | Unavailable::AboveShare)) => {
            Err(RegionFailure::Refused(cause.to_string()))
        }
        Err(cause) => Err(unavailable(&cause)),
    }
}
