//! The operator's commands about seals, and the keys with which commands open saved files.

use super::Supervisor;
use super::start_failure::StartFailure;
use crate::base::messages::v1::{GiveShareResponse, ListSealsResponse, MigrateSealsResponse};
use crate::state::member::Member;
use crate::{Config, NodeError};
use node_backup::shares_mac;
use node_config::SealConfig;
use node_keys::seal::{self, FileOpener};
use std::path::Path;

impl Supervisor {
    /// Takes a share. A sealed node tries to start with each one, so its status has the new number. An empty one keeps them for a
    /// bootstrap, restore or join. A running one stores their MAC key, and keeps them for a while to open files.
    ///
    /// # Errors
    /// When the share cannot be used.
    pub(crate) async fn give_share(&self, share: &str) -> Result<GiveShareResponse, NodeError> {
        let progress = self.shares.give(&seal::shares_keys(&self.config(), &self.directory), share)?;
        let mut response = GiveShareResponse {
            given: progress.given as u32,
            needed: progress.needed as u32,
            ..GiveShareResponse::default()
        };

        if let Some(member) = self.member() {
            self.forget_shares_later();
            response.kept_seconds = node_keys::limits::GIVEN_SHARES_LIFETIME.as_secs();

            let keys = shares_mac::given_mac_keys(member, &self.shares);
            if let Err(cause) = shares_mac::store_mac_keys(member, &keys).await {
                response.warnings.push(format!(
                    "failed to store the MAC key of the shares: {cause}. The node retries until it stops: see lockstep operator seal status"
                ));
                shares_mac::store_mac_keys_later(&member.state, keys);
            }
        } else if matches!(self.start_failure(), Some(StartFailure::Sealed(_))) {
            self.start_again().await?;
        }
        Ok(GiveShareResponse { is_open: self.member().is_some(), ..response })
    }

    /// The seals of this node, and whether each decrypts its secrets now.
    pub(crate) async fn seals(&self) -> ListSealsResponse {
        let member = self.member();
        let (seals, stanzas) = match member {
            Some(member) => (member.seals(), member.seal.stanzas()),
            None => (self.config().seal.clone(), seal::stanzas_on_disk(&self.directory)),
        };
        let mut standing = seal::standing(&seals, &self.config().data_dir, &stanzas).await;

        // A ticket on the disk proves nothing if the node is sealed: it has offered the ticket to every peer.
        if matches!(self.start_failure(), Some(StartFailure::Sealed(_))) {
            for peers in standing.iter_mut().filter(|seal| seal.kind == SealConfig::Peers.kind() && seal.opens) {
                peers.opens = false;
                "no peer has opened the node's ticket".clone_into(&mut peers.detail);
            }
        }

        let warnings = member.iter().flat_map(|member| [shares_mac::missing_mac(member), member.self_seal_warning()]);
        ListSealsResponse {
            seals: standing,
            is_open: member.is_some(),
            reason: self.start_failure().map(|failure| failure.reason()).unwrap_or_default(),
            warnings: warnings.flatten().collect(),
            lacks_required_mac: member.is_some_and(|member| shares_mac::missing_required_mac(member).is_some()),
        }
    }

    /// Changes to the seals of a configuration file, unless they would reject the node's next backup.
    pub(crate) async fn migrate_seals(&self, member: &Member, path: &Path) -> Result<MigrateSealsResponse, NodeError> {
        let config = Config::load(path).map_err(|cause| NodeError::Refused(cause.to_string()))?;
        // The migration rejects the file of another node.
        if config.data_dir == member.data_dir {
            shares_mac::prepare_mac_keys(member, &config.seal, &self.shares).await?;
        }
        member.migrate_seals(path).await
    }

    /// Opens files with all that this node has: its root key, its seals, and given shares.
    pub(super) fn file_opener(&self) -> FileOpener<'_> {
        let config = self.config();
        let opener = match self.member() {
            Some(member) => shares_mac::file_opener(member),
            None => FileOpener::new(&config.seal, &config.data_dir),
        };
        opener.with_shares(&self.shares)
    }

    /// As [`Self::file_opener`], and with a key file and the seals in a configuration file, unless their paths are empty.
    pub(super) fn file_opener_with(&self, key_path: &str, config_path: &str) -> Result<FileOpener<'_>, NodeError> {
        let mut opener = self.file_opener();
        if !key_path.is_empty() {
            // Fail early if the key file is unusable.
            seal::open_key_file(key_path.as_ref())?;
            opener = opener.with_seals(&SealConfig::File { path: key_path.into() }.into());
        }
        if !config_path.is_empty() {
            let config = self.config().with_seals_of(config_path.as_ref());
            let config = config.map_err(|cause| NodeError::Refused(cause.to_string()))?;
            seal::reject_dev_seal(&config, self.member().is_some_and(|member| member.identity.dev))?;
            opener = opener.with_seals(&config.seal);
        }
        Ok(opener)
    }

    /// The shares open every disk and backup of the cluster, so a running node must not keep them.
    fn forget_shares_later(&self) {
        let this = self.me.clone();
        tokio::spawn(self.stop.clone().run_until_cancelled_owned(async move {
            tokio::time::sleep(node_keys::limits::GIVEN_SHARES_LIFETIME).await;
            if let Some(this) = this.upgrade() {
                this.shares.forget_older_than(node_keys::limits::GIVEN_SHARES_LIFETIME);
            }
        }));
    }
}
