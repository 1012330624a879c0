//! Starts the member that the data directory holds, and tries again after a failure.

use super::{StartFailure, Supervisor};
use crate::base::messages::v1::{RebuildResponse, Succession};
use crate::lifecycle::start::local_state::LocalState;
use crate::lifecycle::start::rebuild::{REBUILD, REPLACE_INSTEAD, Rebuilt, rebuild, resume};
use crate::lifecycle::start::{abandoned_rejoin, formats, member, migration, recovery, succession};
use crate::state::clone_check;
use crate::tasks::hosting::services;
use crate::{DataDirectory, NodeError};
use node_backup::snapshot_file::{Pieces, StoppedNode};
use node_backup::supersession;
use node_disk::quarantine::{self, Finding};
use node_disk::space::Space;
use node_keys::identity::Identity;
use node_state::succession::Next;
use raft::EngineView;
use std::sync::Arc;

impl Supervisor {
    /// Starts the member that the directory holds, if any.
    ///
    /// # Errors
    /// When it cannot start. A quarantine, a full disk and a seal that cannot decrypt are not errors: the node waits instead.
    pub(crate) async fn restart(self: &Arc<Self>) -> Result<(), NodeError> {
        if let Err(cause) = self.start_member().await {
            self.handle_start_error(cause)?;
        }
        if self.start_failure().is_some_and(|failure| failure.retry().is_some()) {
            tokio::spawn(self.clone().retry_until_started());
        }
        let _ = self.directory_read.set(());
        Ok(())
    }

    /// Keeps the process running after a failure that only an operator can fix.
    fn handle_start_error(&self, cause: NodeError) -> Result<(), NodeError> {
        if let Some(what) = cause.distrust() {
            quarantine::note(self.directory.root(), &what);
            let finding = quarantine::read(&self.directory)?.unwrap_or_else(|| Finding::new(&what));
            // Without its identity, the node cannot ask its peers.
            let advice = if matches!(self.identity(), Ok(Some(_))) { REBUILD } else { REPLACE_INSTEAD };
            self.set_start_failure(Some(StartFailure::Quarantined(finding, advice)));
            return Ok(());
        }

        if let NodeError::Clone(reason) = cause {
            tracing::error!("{reason}");
            self.set_start_failure(Some(StartFailure::Clone(reason)));
            return Ok(());
        }

        if cause.is_full() {
            tracing::error!(%cause, "failed to start the node: the disk is full");
            // Delete the reserve file, so that the next attempt has space.
            Space::new(&self.config()).delete_reserve();
            self.set_start_failure(Some(StartFailure::DiskFull));
            return Ok(());
        }

        let failure = match cause {
            NodeError::Sealed(_) => StartFailure::Sealed(cause.to_string()),
            _ if matches!(node_state::succession::read(self.directory.root()), Ok(Some((_, Next::Rejoin)))) => {
                StartFailure::Rejoining(format!(
                    "the standby site was promoted, and this node cannot rejoin yet: {cause}. If that site has lost its \
                     majority, run `lockstep operator recover` on the node that responds"
                ))
            }
            _ => return Err(cause),
        };
        if self.start_failure().is_none_or(|previous| previous.reason() != failure.reason()) {
            tracing::warn!("{}", failure.reason());
        }
        self.set_start_failure(Some(failure));
        Ok(())
    }

    async fn retry_until_started(self: Arc<Self>) {
        while let Some(pause) = self.start_failure().and_then(|failure| failure.retry()) {
            tokio::select! {
                () = tokio::time::sleep(pause) => {}
                () = self.stop.cancelled() => return,
            }
            if let Err(cause) = self.start_again().await {
                quarantine::fatal(self.directory.root()).end(cause);
            }
        }
    }

    pub(super) async fn start_again(&self) -> Result<(), NodeError> {
        match self.start_member().await {
            Ok(()) => {
                self.set_start_failure(None);
                Ok(())
            }
            Err(cause) => self.handle_start_error(cause),
        }
    }

    async fn start_member(&self) -> Result<(), NodeError> {
        if self.directory.bootstrap_marker().exists() || migration::has_bootstrap_marker(&self.directory) {
            return Err(self.interrupted_bootstrap());
        }
        let database = formats::check(&self.config(), &self.directory)?;
        migration::lift_false_quarantine(&self.directory, &database)?;

        let Some(identity) = self.identity()? else {
            tracing::info!(socket = %self.directory.admin_socket().display(), "the node is empty, and waits for init or join");
            return Ok(());
        };

        let _starting = self.starting.lock().await;
        if self.member().is_some() {
            return Ok(()); // another attempt was faster
        }

        let pending_promotion = succession::pending(&self.directory, &identity)?;
        // A promotion cancels a pending recovery, unless the recovery was decided in spite of it.
        if pending_promotion
            .as_ref()
            .is_some_and(|(promotion, next)| promotion.ends(identity.incarnation) && *next != Next::Recover)
        {
            DataDirectory::remove(&self.directory.recovery())?; // the promotion was faster
        }

        let pending_recovery = recovery::decided(&self.directory)?;
        let previous_incarnation = identity.incarnation;
        let state = self.open_state(identity, pending_recovery, pending_promotion.as_ref()).await?;

        // A crash at the end of a join leaves this file. With it, a node that lost its identity would look empty.
        if pending_promotion.is_none() {
            DataDirectory::remove(&self.directory.joining_key())?;
        }

        let fatal = quarantine::fatal(self.directory.root());
        let no_clone_runs = clone_check::check(&state.identity, &EngineView::new(state.engine.view(), &fatal));
        no_clone_runs.await?;

        let ports = self.take_ports().await?;
        let member = member::start(&self.config(), state, ports.peers, self.clock.clone()).await?;

        // A recovered node is its own majority, so it can migrate before it serves.
        if pending_recovery.is_some() && migration::is_pending(&member) {
            migration::run(&member).await;
        }
        if let Some(decision) = pending_recovery {
            let abandoned = pending_promotion
                .filter(|(_, next)| *next == Next::Recover)
                .map(|(promotion, _)| promotion.incarnation_id)
                .or(decision.abandoned.map(|rejoined| rejoined.to_wire()));
            recovery::finish(&self.config(), &self.directory, &member, abandoned).await?;
        } else if let Some((promotion, Next::Continue)) = pending_promotion {
            succession::finish(&self.directory, &member, promotion).await?;
        }

        // A new incarnation does not wait for the nodes of the previous one.
        let (is_removed, is_fenced) =
            if pending_recovery.is_some() || previous_incarnation != member.identity.incarnation {
                (false, Ok(false))
            } else {
                tokio::join!(member.was_removed_while_away(), member.is_fenced())
            };
        let is_fenced = is_fenced?;
        let is_excluded = is_removed || is_fenced || supersession::is_superseded(&member, &self.config()).await;

        if pending_recovery.is_none() && !is_excluded && migration::is_pending(&member) {
            self.serve_after_migration(member, ports.clients);
            return Ok(());
        }

        self.serve_member(member.clone(), ports.clients.filter(|_| !is_excluded));
        if is_removed {
            tracing::error!("this node was removed from the cluster: it neither votes nor serves clients");
        }
        if is_excluded {
            // Its vote could elect another lost node that does not know of the recovery.
            member.node.shutdown().await;
        }
        Ok(())
    }

    /// Opens the data directory, after the steps that a recovery, a promotion or a rebuild has left for this start.
    async fn open_state(
        &self,
        identity: Identity,
        pending_recovery: Option<recovery::Decision>,
        pending_promotion: Option<&(Succession, Next)>,
    ) -> Result<LocalState, NodeError> {
        let config = &self.config();
        let directory = &self.directory;
        let shares = &self.shares;
        match (quarantine::read(directory)?, pending_recovery, pending_promotion) {
            (Some(finding), ..) if finding.is_of_rebuilt(identity.node) => {
                resume(config, directory, identity, shares).await
            }
            (_, _, Some((_, Next::Rejoin))) => {
                // The node has saved its data before it recorded this step.
                let mut finding = Finding::new(abandoned_rejoin::FINDING);
                finding.may_delete_database = true;
                match rebuild(config, directory, finding, shares, false).await {
                    // No promoted node responds. Start on the old data, so that an operator can save it or recover.
                    Err(NodeError::NoSuccessor) => {
                        abandoned_rejoin::open_previous(config, directory, identity, shares).await
                    }
                    rebuilt => rebuilt.map(|rebuilt| rebuilt.state),
                }
            }
            (Some(finding), ..) => Err(NodeError::Quarantine(finding.what)),
            (None, Some(decision), _) => recovery::prepare(config, directory, identity, decision, shares).await,
            (None, None, Some((promotion, Next::Continue))) => {
                succession::prepare(config, directory, identity, promotion, shares).await
            }
            (None, None, _) => LocalState::from_disk(config, directory, identity, shares).await,
        }
    }

    /// The node's identity; `None` when the directory is empty, or a join was interrupted.
    fn identity(&self) -> Result<Option<Identity>, NodeError> {
        let damaged = |what: &str| NodeError::Quarantine(format!("{} {what}", self.directory.identity().display()));
        // A rebuild leaves a joining key too, beside a database with data.
        let is_joining = self.directory.joining_key().exists() && !self.directory.quarantine().exists();
        match Identity::read(&self.directory.identity()) {
            Err(NodeError::DataDirectory { .. }) => Err(damaged("is damaged")),
            Ok(None) if self.directory.database().exists() && !is_joining => {
                Err(damaged("is gone, and the database is there"))
            }
            read => read,
        }
    }

    /// Rebuilds this quarantined node from its peers.
    pub(crate) async fn rebuild(&self, accepts_loss: bool) -> Result<RebuildResponse, NodeError> {
        let busy = |_| NodeError::Refused("a rebuild is under way already".to_owned());
        let _starting = self.starting.try_lock().map_err(busy)?;
        let Some(StartFailure::Quarantined(finding, _)) = self.start_failure() else {
            return Err(NodeError::Refused(match self.start_failure() {
                Some(StartFailure::Clone(reason)) => reason,
                _ => "this node is not quarantined: there is nothing to rebuild".to_owned(),
            }));
        };
        let old = self.identity().map_err(|cause| NodeError::Refused(format!("{cause}. {REPLACE_INSTEAD}")))?;

        // Check that the ports are free, but close them again: the peers verify that this node does not run.
        drop(self.take_ports().await?);
        // An earlier attempt may have added to the finding.
        let finding = quarantine::read(&self.directory)?.unwrap_or(finding);
        let Rebuilt { state, kept } =
            rebuild(&self.config(), &self.directory, finding, &self.shares, accepts_loss).await?;

        let ports = self.take_ports().await?;
        let node_id = state.identity.node.0;
        let member = member::start(&self.config(), state, ports.peers, self.clock.clone()).await?;
        self.set_start_failure(None);
        self.serve_member(member, ports.clients);
        let (kept_file, unreadable) =
            kept.map(|kept| (kept.path.display().to_string(), kept.unreadable)).unwrap_or_default();
        Ok(RebuildResponse { node_id, replaces: old.map_or(0, |old| old.node.0), kept_file, unreadable })
    }

    /// Starts to save the directory of a node that cannot start. `None` for any other node.
    pub(crate) async fn save_without_start(&self) -> Result<Option<Pieces>, NodeError> {
        if self.member().is_some() || self.start_failure().is_none() {
            return Ok(None);
        }
        let _starting = self.starting.lock().await;
        let stopped = StoppedNode::open(&self.config(), &self.directory, &self.shares, services::machine()).await?;
        Ok(Some(stopped.into_pieces()))
    }
}
