//! Selects the resources for the restore of a path, an account or a confirmed preview.
//!
//! A selection has the form of a response. Only that of a preview has more than kinds and names.

use super::resources::{RestoreContext, UNCHANGED};
use crate::RestoreError;
use crate::messages::{RestoreResourcesResponse, RestoredResource};
use serde_json::json;
use state_machine::Replica as _;

/// Rows of a page of names.
const PAGE: u64 = 50;

impl RestoreContext<'_> {
    /// Keys first, since secrets and parameters may be encrypted with them.
    pub(super) async fn select_account(&self) -> Result<Vec<RestoredResource>, RestoreError> {
        let mut selection = of_kind("key", kms::customer_keys(&*self.past.local(), &self.account));
        selection.extend(of_kind("secret", self.names("secretsmanager", "ListSecrets", "SecretList").await?));
        selection.extend(self.parameters().await?);

        if selection.is_empty() {
            return Err(RestoreError::EmptyAccount(self.account.clone()));
        }
        Ok(selection)
    }

    /// Only parameters, as `parameter delete --recursive` deletes them.
    pub(super) async fn select_path(&self, path: &str) -> Result<Vec<RestoredResource>, RestoreError> {
        let mut selection = self.parameters().await?;
        selection.retain(|parameter| is_below(&parameter.name, path));

        if selection.is_empty() {
            let saved_at = self.past.saved_at.as_millis();
            return Err(RestoreError::EmptyPath { path: path.to_owned(), account: self.account.clone(), saved_at });
        }
        Ok(selection)
    }

    /// Fails if the backup of the preview has expired, or its file was replaced.
    pub(super) fn select_confirmed(
        &self,
        preview: &RestoreResourcesResponse,
    ) -> Result<Vec<RestoredResource>, RestoreError> {
        if preview.saved_at != self.past.saved_at.as_millis() {
            return Err(RestoreError::SourceChanged);
        }
        Ok(preview.resources.clone())
    }

    async fn parameters(&self) -> Result<Vec<RestoredResource>, RestoreError> {
        Ok(of_kind("parameter", self.names("ssm", "DescribeParameters", "Parameters").await?))
    }

    /// The names of all resources that an operation listed at that time.
    async fn names(&self, service: &str, operation: &str, member: &str) -> Result<Vec<String>, RestoreError> {
        let mut names = Vec::new();
        let mut request = json!({ "MaxResults": PAGE });
        loop {
            let page = self.call_past(service, operation, &request).await?;
            let listed = page[member].as_array().into_iter().flatten();
            names.extend(listed.filter_map(|resource| Some(resource["Name"].as_str()?.to_owned())));
            if page["NextToken"].is_null() {
                return Ok(names);
            }
            request["NextToken"] = page["NextToken"].clone();
        }
    }
}

/// True if a preview has shown no change of the resource, and no `state_before` can tell whether that still holds.
pub(super) fn is_left_alone(selected: &RestoredResource) -> bool {
    selected.failed || (selected.outcome == UNCHANGED && selected.state_before.is_none())
}

fn of_kind(kind: &str, names: Vec<String>) -> Vec<RestoredResource> {
    let selected = |name| RestoredResource { kind: kind.to_owned(), name, ..RestoredResource::default() };
    names.into_iter().map(selected).collect()
}

/// Compares whole segments. A parameter with the path's own name is not below it.
fn is_below(name: &str, path: &str) -> bool {
    // A name of one segment needs no leading slash.
    if path == "/" {
        return true;
    }
    let folder = path.strip_suffix('/').unwrap_or(path);
    !folder.is_empty() && name.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/'))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn is_below_compares_whole_segments() {
        for (name, path, expected) in [
            ("/shop/port", "/shop", true),
            ("/shop/db/host", "/shop/", true),
            ("/shop-api/port", "/shop", false),
            ("/shop", "/shop", false),
            ("/Shop/port", "/shop", false),
            ("port", "/", true),
            ("/shop/port", "", false),
            ("/shop/port", "//", false),
        ] {
            assert_eq!(is_below(name, path), expected, "{name} below {path}");
        }
    }

    #[test]
    fn a_failure_or_an_unchanged_key_of_a_preview_is_left_alone() {
        for (outcome, failed, state_before, expected) in [
            ("", false, None, false),
            ("restored, disabled", false, None, false),
            (UNCHANGED, false, None, true),
            (UNCHANGED, false, Some("present 1"), false),
            ("its key is disabled", true, None, true),
        ] {
            let state_before = state_before.map(str::to_owned);
            let selected = RestoredResource { outcome: outcome.to_owned(), failed, state_before, ..Default::default() };
            assert_eq!(is_left_alone(&selected), expected, "{selected:?}");
        }
    }
}
