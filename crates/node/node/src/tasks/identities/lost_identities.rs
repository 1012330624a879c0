//! The copies of identities in other Regions, as sources of `lockstep operator lost-writes`.

use super::other_regions::{self, Doubt};
use crate::NodeError;
use crate::base::messages::v1::lost_write::State;
use crate::base::messages::v1::{LostWrite, LostWritesRequest, LostWritesSource};
use crate::state::member::Member;
use crate::state::peer_clusters::heartbeat::Heard;
use crate::state::peer_clusters::link::Link;
use iam::{AccountAhead, CopyError, LostIdentity};
use state_machine::{AccountId, Region, Replica as _, feature_level};

/// The prefix of a copy's name as a source. Its Region follows.
pub(crate) const PREFIX: &str = "region:";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Task {
    List,
    Merge,
    Discard,
}

/// Why a copy cannot be read.
#[derive(Debug, thiserror::Error)]
enum SourceError {
    #[error(
        "it does not respond, and may have newer identities: {0}. If it is lost for good, run `lockstep operator region \
         remove`"
    )]
    Silent(String),
    #[error(transparent)]
    OtherHome(Doubt),
    #[error(transparent)]
    Copy(#[from] CopyError),
    #[error(transparent)]
    Node(#[from] NodeError),
    #[error(transparent)]
    Note(#[from] recovery::RestoreError),
}

/// Runs a task on the copies that the request names, or on all. Returns those that have anything, or may.
pub(crate) async fn sources(
    member: &Member,
    request: &LostWritesRequest,
    task: Task,
) -> Result<Vec<LostWritesSource>, NodeError> {
    let named: Vec<&str> = request.sources.iter().filter_map(|name| name.strip_prefix(PREFIX)).collect();
    let is_wanted = |region: &str| request.sources.is_empty() || named.contains(&region);
    let own_region = member.identity.region.as_str();
    let home = member.peer_clusters.copied_from();
    let links = if member.peer_clusters.is_home() { other_regions::links_in_use(member) } else { Vec::new() };

    for name in &named {
        let is_own_copy = home.is_some() && *name == own_region;
        if !is_own_copy && links.iter().all(|(region, _)| region.as_str() != *name) {
            return Err(NodeError::Refused(format!("{name:?} is not a Region that copies this cluster's identities")));
        }
    }

    let mut sources = Vec::new();
    if let Some(home) = home.filter(|_| is_wanted(own_region)) {
        sources.extend(own_copy(member, home, task).await?);
    }
    for (region, link) in links {
        if !is_wanted(region.as_str()) {
            continue;
        }

        let mut source = LostWritesSource { name: format!("{PREFIX}{region}"), ..LostWritesSource::default() };
        match accounts_ahead(member, region, link).await {
            Ok(accounts) if accounts.is_empty() => continue,
            Ok(accounts) => {
                for ahead in &accounts {
                    let writes = run(member, ahead, task, request.ignore_revocations).await;
                    source.writes.extend(writes.unwrap_or_else(|cause| vec![failed(&ahead.account, &cause)]));
                }
                if task != Task::List && source.writes.iter().all(|write| write.state() == State::Merged) {
                    release(member, region, link, &mut source).await;
                }
            }
            Err(cause) => source.failure = cause.to_string(),
        }
        sources.push(source);
    }
    Ok(sources)
}

async fn accounts_ahead(member: &Member, region: &Region, link: &Link) -> Result<Vec<AccountAhead>, SourceError> {
    let heard = link.heartbeat(&member.own_identity).await;
    let doubt = other_regions::lasting_doubt(member, &*member.node.local(), region, &heard, None);
    if let Some(doubt @ Doubt::OtherHome { .. }) = doubt {
        return Err(SourceError::OtherHome(doubt));
    }

    let accounts = match heard {
        Heard::Failed(cause) => return Err(SourceError::Silent(cause)),
        Heard::Beat(beat) if !beat.home.is_empty() && beat.feature_level >= feature_level::IDENTITY_VERSIONS => {
            member.iam.accounts_ahead(region).await?
        }
        // It has no copy, or one of an older release, which keeps nothing that its home lacks.
        _ => Vec::new(),
    };
    if !accounts.is_empty() {
        member.require_level(feature_level::IDENTITY_VERSIONS)?;
    }
    Ok(accounts)
}

async fn run(
    member: &Member,
    ahead: &AccountAhead,
    task: Task,
    ignores_revocations: bool,
) -> Result<Vec<LostWrite>, SourceError> {
    if task == Task::Discard {
        member.iam.discard(ahead).await?;
        return Ok(Vec::new());
    }

    let merge = member.iam.plan_merge(ahead, ignores_revocations).await?;
    let writes = merge.changes().iter().map(|change| line(&ahead.account, change, task)).collect();
    if task == Task::Merge {
        recovery::lost_writes::note_copied_rows(&*member.state, merge.rows()).await?;
        member.iam.commit_merge(merge).await?;
    }
    Ok(writes)
}

/// Asks the copy again, because it may have taken another revocation meanwhile.
async fn release(member: &Member, region: &Region, link: &Link, source: &mut LostWritesSource) {
    match accounts_ahead(member, region, link).await {
        Ok(accounts) => {
            source.is_released = accounts.is_empty();
            source.writes.extend(accounts.iter().map(|ahead| failed(&ahead.account, &CopyError::Changed)));
        }
        Err(cause) => source.failure = cause.to_string(),
    }
}

/// A cluster with a copy can only list its held accounts, or give them up.
async fn own_copy(member: &Member, home: &Region, task: Task) -> Result<Option<LostWritesSource>, NodeError> {
    let held = iam::held_accounts(&*member.node.local());
    let name = format!("{PREFIX}{}", member.identity.region);
    let mut source = LostWritesSource { name, is_released: task == Task::Discard, ..LostWritesSource::default() };
    for account in &held {
        if task == Task::Discard {
            member.iam.release_account(account).await.map_err(|cause| NodeError::Refused(cause.to_string()))?;
        } else {
            let detail = format!("{home} lacks changes of them, which can be revocations: list and merge them there");
            source
                .writes
                .push(LostWrite { kind: IDENTITY.to_owned(), ..whole_account(account, State::Manual, detail) });
        }
    }
    Ok((!held.is_empty()).then_some(source))
}

const IDENTITY: &str = "identity";
const REVOCATION: &str = "revocation";

fn line(account: &AccountId, change: &LostIdentity, task: Task) -> LostWrite {
    let happened = format!("it was {}", change.happened);
    let (state, detail) = match &change.obstacle {
        Some(obstacle) => (State::Manual, format!("{happened}, but {obstacle}")),
        None if task == Task::List => (State::Lost, happened),
        None => (State::Merged, happened),
    };
    let kind = if change.is_revocation { REVOCATION } else { IDENTITY };
    LostWrite { kind: kind.to_owned(), name: change.name.clone(), ..whole_account(account, state, detail) }
}

fn failed(account: &AccountId, cause: &impl std::fmt::Display) -> LostWrite {
    whole_account(account, State::Failed, cause.to_string())
}

/// Changes that are not known one by one count as revocations.
fn whole_account(account: &AccountId, state: State, detail: String) -> LostWrite {
    let name = "the identities".to_owned();
    LostWrite { kind: REVOCATION.to_owned(), account: account.to_string(), name, state: state.into(), detail }
}
