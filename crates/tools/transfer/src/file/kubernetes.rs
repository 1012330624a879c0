//! The settings of a Kubernetes Secret or ConfigMap. Each has a section in base64 and one in plain text.

use super::Setting;
use super::env::LINE_ENDS;
use super::tree::Node;
use anyhow::{Context as _, Result, bail};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use std::collections::BTreeMap;

/// Returns `None` if the document is not the manifest of either.
pub fn settings(root: &Node, settings_max: usize) -> Result<Option<Vec<Setting>>> {
    // A flat export is never taken for a manifest, whatever its names are.
    let is_nested = |name: &str| root.get(name).is_some_and(|node| node.text().is_none());
    let has_body = ["metadata", "data", "stringData", "binaryData", "items"].into_iter().any(is_nested);
    let Some(version) = root.get("apiVersion").filter(|_| has_body) else { return Ok(None) };
    let line = root.get("kind").unwrap_or(version).line;
    let resembles_secret =
        version.text() == Some("v1") && is_nested("metadata") && (is_nested("data") || is_nested("stringData"));
    let [encoded, plain] = match root.get("kind").and_then(Node::text) {
        Some("Secret") => ["data", "stringData"],
        Some("ConfigMap") => ["binaryData", "data"],
        Some(other @ ("List" | "SecretList" | "ConfigMapList" | "SealedSecret")) => {
            bail!("line {line}: this is a {other}. Import one Secret: kubectl get secret NAME -o yaml")
        }
        _ if resembles_secret => {
            bail!("line {line}: this looks like a Kubernetes Secret, but lacks \"kind: Secret\"")
        }
        _ => return Ok(None),
    };

    let mut settings = BTreeMap::new();
    for section in [encoded, plain] {
        let Some(node) = root.get(section) else { continue };
        for mut setting in node.settings(settings_max)? {
            if section == encoded {
                setting.value = decode(&setting)?;
            }
            settings.insert(setting.name.clone(), setting);
        }
    }
    Ok(Some(settings.into_values().collect()))
}

fn decode(Setting { line, name, value, .. }: &Setting) -> Result<String> {
    let bytes = BASE64_STANDARD.decode(value.replace(LINE_ENDS, "")).ok();
    let bytes = bytes.with_context(|| format!("line {line}: {name} is not base64"))?;
    let text = String::from_utf8(bytes).ok();
    text.with_context(|| format!("line {line}: {name} is binary. Store it with `lockstep secret put --file`"))
}
