//! Places that could contain a secret: every file of every node, and its metrics.

use anyhow::{Result, ensure};
use memchr::memmem;
use tests::chaos::leak::{forms, read_each};
use tests::thief::DiskKeys;
use tests::{Cluster, metrics};

/// A secret to search for: its name in failure messages, and its bytes.
pub(super) type Secret = (&'static str, Vec<u8>);

/// Returns the files and metrics that contain a secret: plain, in hexadecimal, in base64 at each offset, or as Debug
/// prints it. The search has the disk keys, which must not suffice for a secret.
/// Each result is the name of a secret and the name of the place.
pub(super) async fn search(cluster: &Cluster, secrets: &[Secret]) -> Result<Vec<(&'static str, String)>> {
    let mut places: Vec<(String, Vec<u8>)> = Vec::new();
    let keys = DiskKeys::of_cluster(cluster)?;
    read_each(cluster.directory(), |path, bytes| {
        places.push((path.display().to_string(), keys.contents(path, bytes)))
    })?;
    for zone in cluster.zones() {
        places.push((format!("metrics of {}", zone.name), metrics(&zone.metrics).await?.into_bytes()));
    }

    // Finding nothing would prove nothing if these files were missing.
    for kind in [".log", "keyring"] {
        ensure!(places.iter().any(|(name, _)| name.ends_with(kind)), "there is no {kind} to search");
    }

    let cores: Vec<_> = places.iter().filter(|(name, _)| is_core(name)).map(|(name, _)| name).collect();
    ensure!(cores.is_empty(), "memory was written to disk: {cores:?}");

    let mut found = Vec::new();
    for (name, secret) in secrets {
        let forms = forms(secret);
        for (place, content) in &places {
            if forms.iter().any(|form| memmem::find(content, form).is_some()) {
                found.push((*name, place.clone()));
            }
        }
    }
    Ok(found)
}

/// Returns true if the file has the name of a core dump.
fn is_core(path: &str) -> bool {
    let name = path.rsplit('/').next().unwrap_or_default();
    name == "core" || name.starts_with("core.")
}
