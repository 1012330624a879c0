//! `lockstep operator lost-writes`: lists, merges or discards lost writes.
//!
//! A restore, a recovery or a failover can drop writes that were acknowledged. They may survive in snapshot files and
//! backups. Such a source is released once its writes are merged or discarded.

use super::Supervisor;
use super::resources::{account_or_first, lock_scratch_database};
use crate::base::messages::v1::lost_write::State;
use crate::base::messages::v1::{BackupRecord, Inheritance, LostWritesRequest, LostWritesResponse, LostWritesSource};
use crate::state::member::Member;
use crate::tasks::cluster::membership::status;
use crate::tasks::identities::lost_identities::{self, Task};
use crate::{Config, DataDirectory, NodeError};
use node_backup::inheritance;
use node_keys::seal::FileOpener;
use node_state::succession;
use recovery::Past;
use recovery::inherited_backups;
use recovery::lost_writes::{self, Mode, Position};
use state_machine::{ProposeError, Replica as _, feature_level};
use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

/// A snapshot file or backup that may have lost writes.
enum Source {
    /// A file that this node has saved.
    NodeFile(PathBuf),
    /// A file of the operator, which is never deleted.
    OperatorFile(PathBuf),
    Backup(Box<BackupRecord>),
}

impl Supervisor {
    /// Merges lost writes, or lists them.
    pub(crate) async fn merge_lost_writes(
        &self,
        member: &Arc<Member>,
        request: &LostWritesRequest,
        is_dry_run: bool,
    ) -> Result<LostWritesResponse, NodeError> {
        let _claim = lock_scratch_database(member)?;
        let mut mode = Mode {
            is_dry_run,
            follows_open_revocation: false,
            ignores_revocations: request.ignore_revocations,
            trusts_names: request.trust_names,
        };
        let config = self.config();
        let opener = self.file_opener_with(&request.seal_key, &request.seal_config)?;
        let mut response = LostWritesResponse::default();
        let sources = find_sources(member, &config, &opener, request, &mut response).await?;

        response.elsewhere = status::files_of_peers(&status::of_peers(member).await);
        let has_only_backups = !sources.is_empty() && sources.iter().all(|source| matches!(source, Source::Backup(_)));
        if !is_dry_run
            && has_only_backups
            && request.sources.is_empty()
            && let Some(file) = response.elsewhere.first()
        {
            return Err(NodeError::Refused(format!(
                "{file} can have later revocations than the backups: merge on that node"
            )));
        }

        // Copies come first: they bring back the users and roles that the policies of lost keys name.
        let copies =
            lost_identities::sources(member, request, if is_dry_run { Task::List } else { Task::Merge }).await?;
        mode.follows_open_revocation |=
            copies.iter().flat_map(|copy| &copy.writes).any(|write| write.is_open_revocation());
        // A copy that is merged later can bring back an access key whose deletion only a file or backup knows.
        let may_release = !is_dry_run && copies.iter().all(|copy| copy.is_released);
        response.sources.extend(copies);

        // The newest source of each incarnation decides, because it knows what was deleted and revoked.
        let mut merged: Vec<Position> = Vec::new();
        let mut unfinished: Vec<Position> = Vec::new();
        let accepts_damage = request.accept_damage || is_dry_run;
        for source in newest_first(member, &config, &opener, sources, accepts_damage, &mut response).await {
            let past = source.open(member, &config, &opener, accepts_damage).await?;
            let position = Position::of(&past, &member.node.local());
            let settlement = position.settlement(&member.node.local());
            let has_newer_source = merged.iter().any(|newer| newer.includes(&position));
            merged.push(position.clone());
            let plan = lost_writes::plan(member.state.clone(), past.clone(), has_newer_source).await?;
            let services = self.both_services(member, past.clone(), None);
            let writes =
                lost_writes::merge(&services.context(member, account_or_first(member, "")?), plan, mode).await?;
            mode.follows_open_revocation |= writes.iter().any(|write| write.is_open_revocation());

            // Only the keys of an included source were compared. The rest is done when the newer source is.
            let is_complete = writes.iter().all(|write| write.state() == State::Merged);
            let is_done = may_release && is_complete && !unfinished.iter().any(|newer| newer.includes(&position));
            if !is_done {
                unfinished.push(position);
            }

            if is_done {
                // The settlement keeps an older file or backup from bringing back what these writes have deleted.
                member.propose(settlement).await?;
                source.release(member).await?;
            } else if !is_dry_run && let Source::Backup(backup) = &source {
                member.propose(backup.judged(lost_writes::examine(member.state.clone(), past).await?)).await?;
            }
            let is_released = is_done && !matches!(source, Source::OperatorFile(_));
            response.sources.push(LostWritesSource { writes, is_released, ..source.to_report() });
        }

        Ok(LostWritesResponse { warnings: opener.warnings(), ..response })
    }

    /// Gives up the lost writes in the sources that the request names.
    pub(crate) async fn discard_lost_writes(
        &self,
        member: &Arc<Member>,
        request: &LostWritesRequest,
    ) -> Result<LostWritesResponse, NodeError> {
        let _claim = lock_scratch_database(member)?;
        let config = self.config();
        let opener = self.file_opener_with(&request.seal_key, &request.seal_config)?;
        let mut response = LostWritesResponse::default();
        let sources = find_sources(member, &config, &opener, request, &mut response).await?;
        if request.sources.is_empty() || sources.iter().any(|source| matches!(source, Source::OperatorFile(_))) {
            return Err(NodeError::Refused(
                "the node discards only what it lists by itself: delete a file of your own yourself".to_owned(),
            ));
        }

        response.sources.extend(lost_identities::sources(member, request, Task::Discard).await?);
        let mut warnings = Vec::new();
        for source in sources {
            // An unreadable source is released too, but has no position to settle.
            if let Ok(past) = source.open(member, &config, &opener, true).await {
                let settlement = Position::of(&past, &member.node.local()).settlement(&member.node.local());
                member.propose(settlement).await?;
            } else {
                let name = source.to_report().name;
                warnings
                    .push(format!("{name} could not be read, so a merge of another source can bring back its writes"));
            }
            source.release(member).await?;
            response.sources.push(LostWritesSource { is_released: true, ..source.to_report() });
        }
        warnings.extend(opener.warnings());
        Ok(LostWritesResponse { warnings, ..response })
    }
}

/// The sources that the request names, or all that the node knows.
async fn find_sources(
    member: &Member,
    config: &Config,
    opener: &FileOpener<'_>,
    request: &LostWritesRequest,
    response: &mut LostWritesResponse,
) -> Result<Vec<Source>, NodeError> {
    if member.superseded.get().is_some() || member.is_removed() {
        let text = "this node is not part of the cluster now. Unless it rejoins, copy its superseded.snapshot to a node that serves, and \
                    run the command there with --from FILE";
        return Err(NodeError::Refused(text.to_owned()));
    }

    drop(member.node.read().await.map_err(ProposeError::from)?);
    member.require_level(feature_level::FORKS)?;
    // Add the bucket's backups of other incarnations to the tables. A failure is listed like an unreadable source.
    if let Err(failure) = inheritance::inherit_backups(member, config, opener).await
        && request.sources.is_empty()
    {
        response.sources.push(LostWritesSource {
            name: "the bucket".to_owned(),
            failure: failure.to_string(),
            ..LostWritesSource::default()
        });
    }

    let kept = succession::kept_files(&member.data_dir);
    let kept: Vec<_> = kept.iter().filter_map(|file| file.canonicalize().ok()).collect();
    let backups = inherited_backups::all(&member.node.read().await.map_err(ProposeError::from)?);
    if request.sources.is_empty() {
        let open = backups.into_iter().rev().filter(|backup| backup.inheritance() != Inheritance::Settled);
        return Ok(kept
            .into_iter()
            .map(Source::NodeFile)
            .chain(open.map(|backup| Source::Backup(backup.into())))
            .collect());
    }

    let named = request.sources.iter().filter(|name| !name.starts_with(lost_identities::PREFIX)).map(|name| {
        if let Some(backup) = backups.iter().find(|backup| backup.source_name() == *name) {
            return Ok(Source::Backup(backup.clone().into()));
        }
        let path = std::fs::canonicalize(name).map_err(NodeError::file("the node cannot read", name.as_ref()))?;
        Ok(if kept.contains(&path) { Source::NodeFile(path) } else { Source::OperatorFile(path) })
    });
    named.collect()
}

/// Orders the sources that can be read, and reports the others. A backup that a readable one includes is left out.
async fn newest_first(
    member: &Member,
    config: &Config,
    opener: &FileOpener<'_>,
    sources: Vec<Source>,
    accepts_damage: bool,
    response: &mut LostWritesResponse,
) -> Vec<Source> {
    let mut readable: Vec<(Position, Source)> = Vec::new();
    let mut failed_directories = BTreeSet::new();
    for source in sources {
        // The backups of one incarnation share a directory. Each file counts as a directory of its own.
        let directory =
            if let Source::Backup(backup) = &source { backup.folder.clone() } else { source.to_report().name };
        if readable.iter().any(|(_, read)| read.includes(&source)) {
            continue;
        }
        match source.open(member, config, opener, accepts_damage).await {
            Ok(past) => {
                let position = Position::of(&past, &member.node.local());
                let place = readable.iter().position(|(other, _)| position.is_merged_before(other));
                readable.insert(place.unwrap_or(readable.len()), (position, source));
            }
            Err(cause) if failed_directories.insert(directory) => {
                response.sources.push(LostWritesSource { failure: cause.to_string(), ..source.to_report() });
            }
            Err(_) => {}
        }
    }

    readable.into_iter().map(|(_, source)| source).collect()
}

impl Source {
    fn includes(&self, other: &Self) -> bool {
        matches!((self, other), (Self::Backup(own), Self::Backup(other)) if own.includes(other))
    }

    fn to_report(&self) -> LostWritesSource {
        let name = match self {
            Self::NodeFile(path) | Self::OperatorFile(path) => path.display().to_string(),
            Self::Backup(backup) => backup.source_name(),
        };
        LostWritesSource { name, ..LostWritesSource::default() }
    }

    async fn open(
        &self,
        member: &Member,
        config: &Config,
        opener: &FileOpener<'_>,
        accepts_damage: bool,
    ) -> Result<Arc<Past>, NodeError> {
        match self {
            Self::NodeFile(path) | Self::OperatorFile(path) => {
                node_backup::open_file(member, config, opener, path, accepts_damage).await
            }
            Self::Backup(backup) => node_backup::open_backup(member, config, backup).await,
        }
    }

    /// Deletes a kept file, or lets a backup expire.
    async fn release(&self, member: &Member) -> Result<(), NodeError> {
        match self {
            Self::NodeFile(path) => {
                // The barrier ensures that this node has the merged writes before it deletes the file.
                drop(member.node.read().await.map_err(ProposeError::from)?);
                DataDirectory::remove(path)
            }
            Self::Backup(backup) => member.propose(backup.judged(Inheritance::Settled)).await,
            Self::OperatorFile(_) => Ok(()),
        }
    }
}
