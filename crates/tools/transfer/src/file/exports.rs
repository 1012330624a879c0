//! Finds the settings in the output of other secret stores.

use super::Setting;
use super::tree::{Content, Node};
use anyhow::{Context as _, Result, ensure};

/// Returns the names that lead to the values in the output of `vault kv get`. Empty for any other document.
pub fn vault_path(root: &Node) -> Result<&'static [&'static str]> {
    let is_response = ["request_id", "lease_id", "lease_duration"].into_iter().all(|name| root.get(name).is_some());
    let Some(data) = root.get("data").filter(|_| is_response) else { return Ok(&[]) };

    // Version 2 of the engine wraps the values once more.
    let is_versioned = data.get("metadata").is_some_and(|metadata| metadata.get("version").is_some());
    let (path, values): (&[&str], _) = match data.get("data").filter(|_| is_versioned) {
        Some(values) => (&["data", "data"], values),
        None => (&["data"], data),
    };
    ensure!(matches!(values.content, Content::Map(_)), "line {}: this response of Vault has no values", values.line);
    Ok(path)
}

/// Returns the settings of Infisical's export, which is a list. `None` for any other document.
pub fn infisical(root: &Node) -> Result<Option<Vec<Setting>>> {
    let Content::List(items) = &root.content else { return Ok(None) };
    if items.first().is_none_or(|first| first.get("key").is_none()) {
        return Ok(None);
    }

    let setting = |item: &Node| {
        let field = |name: &str| {
            let text = item.get(name).and_then(Node::text).map(str::to_owned);
            text.with_context(|| format!("line {}: an item has no \"{name}\"", item.line))
        };
        ensure!(
            item.get("type").and_then(Node::text) != Some("personal"),
            "line {}: {} is one person's override, not the team's value. Export again with \
             `infisical export --format=json --secret-overriding=false`",
            item.line,
            field("key")?
        );
        Ok(Setting { line: item.line, name: field("key")?, value: field("value")?, value_type: None })
    };
    items.iter().map(setting).collect::<Result<_>>().map(Some)
}
