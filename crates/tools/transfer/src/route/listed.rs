//! Lists the parameters below a path, or the secrets with a prefix.

use crate::describe::{all_pages, text};
use crate::record::region_and_account;
use crate::{Api, CallError, Kind};
use serde_json::{Value, json};

/// The tag of every copy that a mirror makes. Its value names the source.
pub(super) const MIRROR_TAG_KEY: &str = "lockstep:mirror";

/// An entry of a list. It has no value. Two are equal if nothing that the list shows has changed.
#[derive(Debug, Clone, PartialEq)]
pub struct Listed {
    /// Its service.
    pub kind: Kind,
    /// Its full name.
    pub name: String,
    pub(super) entry: Value,
}

impl Listed {
    /// Names it for people: `parameter /app/db`.
    pub fn subject(&self) -> String {
        format!("{} {}", self.kind.name(), self.name)
    }

    /// True for a secret that another service of AWS manages, such as `rds!db-…`. No caller can create a secret with its name.
    pub fn is_managed(&self) -> bool {
        self.kind == Kind::Secret && self.name.contains('!')
    }

    /// The value of the mirror's tag for its copy: the Region and the account of the source. A mirror must not delete the copies that
    /// another one made.
    pub fn mirror_mark(&self) -> String {
        // The value of a parameter's tag cannot be empty.
        region_and_account(self.entry["ARN"].as_str()).unwrap_or_else(|| "true".to_owned())
    }
}

/// Lists the parameters below a path, or the secrets with a prefix, sorted by name. `None` selects all.
///
/// # Errors
/// If the server rejects the list.
pub async fn list(api: &dyn Api, kind: Kind, within: Option<&str>) -> Result<Vec<Listed>, CallError> {
    let request = match (kind, within) {
        (_, None) => json!({}),
        (Kind::Parameter, Some(path)) => {
            json!({ "ParameterFilters": [{ "Key": "Path", "Option": "Recursive", "Values": [path] }] })
        }
        (Kind::Secret, Some(prefix)) => json!({ "Filters": [{ "Key": "name", "Values": [prefix] }] }),
    };
    let entries = match kind {
        Kind::Parameter => all_pages(api, "ssm", "DescribeParameters", request).await?["Parameters"].take(),
        Kind::Secret => all_pages(api, "secretsmanager", "ListSecrets", request).await?["SecretList"].take(),
    };
    let Value::Array(entries) = entries else { return Ok(Vec::new()) };

    let named = |entry: Value| Listed { kind, name: text(&entry, "Name").unwrap_or_default(), entry };
    let mut listed: Vec<Listed> = entries.into_iter().map(named).collect();
    // The server's filter for secrets ignores some characters, so check the prefix again.
    listed.retain(|listed| kind == Kind::Parameter || within.is_none_or(|prefix| listed.name.starts_with(prefix)));
    listed.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(listed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_names_the_region_and_the_account() {
        let mark =
            |arn: &str| Listed { kind: Kind::Secret, name: String::new(), entry: json!({"ARN": arn}) }.mirror_mark();
        assert_eq!(mark("arn:aws:ssm:eu-west-1:111122223333:parameter/a"), "eu-west-1:111122223333");
        assert_eq!(mark("arn:aws:secretsmanager:eu-west-1:444455556666:secret:a-AbCdEf"), "eu-west-1:444455556666");
        assert_eq!(mark(""), "true");
    }
}
