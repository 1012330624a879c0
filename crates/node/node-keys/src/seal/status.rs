//! Compares the configured seals with the stanzas on a node's disk, for `lockstep operator seal status`.

use super::{SealError, shares_key, ticket, unwrap_stanza};
use crypto::{SharesKey, Stanza};
use futures::future::BoxFuture;
use node_config::{SealConfig, Seals};
use node_records::v1::SealStanding;
use std::path::Path;

const DROPPED: &str = "it is not in the configuration, but its key still opens the node's disk and new backups: use lockstep \
                       operator seal migrate once the node runs";

/// Reports for each configured seal whether it can unseal the node, and then the seals that only the disk has.
pub fn standing<'a>(seals: &'a Seals, data_dir: &'a Path, stanzas: &'a [Stanza]) -> BoxFuture<'a, Vec<SealStanding>> {
    Box::pin(async move {
        let mut standing = Vec::new();
        let mut unclaimed: Vec<&Stanza> = stanzas.iter().collect();
        let mut unreachable_kinds = Vec::new();
        for seal in seals.iter() {
            let (opens, detail) = if *seal == SealConfig::Peers {
                ticket::describe(data_dir)
            } else {
                match stanzas_of(seal, data_dir, stanzas).await {
                    Ok(own) => {
                        unclaimed.retain(|stanza| !own.contains(stanza));
                        (true, seal.shares_key().map(describe_shares).unwrap_or_default())
                    }
                    Err(cause) => {
                        if !matches!(cause, SealError::WrongKey | SealError::NotMigrated) {
                            unreachable_kinds.push(seal.kind());
                        }
                        (false, cause.to_string())
                    }
                }
            };
            standing.push(SealStanding { kind: seal.kind().to_owned(), opens, detail, is_dropped: false });
        }

        // A seal that could not be tried is reported already, and may own one stanza of its kind.
        for kind in unreachable_kinds {
            if let Some(index) = unclaimed.iter().position(|stanza| stanza.kind == kind) {
                unclaimed.remove(index);
            }
        }

        standing.extend(unclaimed.into_iter().map(|stanza| SealStanding {
            kind: stanza.kind.clone(),
            opens: false,
            detail: DROPPED.to_owned(),
            is_dropped: true,
        }));
        standing
    })
}

/// The stanzas that a seal opens: at least one, and more after an interrupted migration. Shares cannot be tried, so only their
/// public key is compared.
async fn stanzas_of<'a>(
    seal: &SealConfig,
    data_dir: &Path,
    stanzas: &'a [Stanza],
) -> Result<Vec<&'a Stanza>, SealError> {
    let mut own = Vec::new();
    let mut last_error = SealError::NotMigrated;
    for stanza in stanzas {
        if stanza.kind != seal.kind() || shares_key(stanza) != seal.shares_key() {
            continue;
        }
        match unwrap_stanza(seal, data_dir, stanza).await {
            Ok(_) | Err(SealError::NeedsShares) => own.push(stanza),
            Err(cause) => last_error = cause,
        }
    }
    if own.is_empty() { Err(last_error) } else { Ok(own) }
}

fn describe_shares(set: SharesKey) -> String {
    format!("with {} of {} shares", set.needed, set.total)
}
