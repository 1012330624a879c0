//! Lists the parameters below a path, or the secrets with a prefix.

use crate::Kind;
use crate::describe::non_empty;
use crate::limits::PAGE_ENTRIES;
use crate::place::parameters::path_filter;
use crate::place::secrets::prefix_filter;
use crate::record::region_and_account;
use api::{Api, CallError};
use proto::secretsmanager::v1::{ListSecretsRequest, SecretListEntry};
use proto::ssm::v1::{DescribeParametersRequest, ParameterMetadata};

/// An entry of a list. It has no value. Two are equal if nothing that the list shows has changed.
#[derive(Debug, Clone, PartialEq)]
pub struct Listed {
    /// Its service.
    pub kind: Kind,
    /// Its full name.
    pub name: String,
    pub(super) entry: Entry,
}

/// What the list shows.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Entry {
    Parameter(Box<ParameterMetadata>),
    Secret(Box<SecretListEntry>),
}

impl Listed {
    fn of_parameter(entry: ParameterMetadata) -> Self {
        Self { kind: Kind::Parameter, name: entry.name().to_owned(), entry: Entry::Parameter(Box::new(entry)) }
    }

    fn of_secret(entry: SecretListEntry) -> Self {
        Self { kind: Kind::Secret, name: entry.name().to_owned(), entry: Entry::Secret(Box::new(entry)) }
    }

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
        region_and_account(self.arn().as_deref()).unwrap_or_else(|| "true".to_owned())
    }

    pub(super) fn arn(&self) -> Option<String> {
        match &self.entry {
            Entry::Parameter(entry) => non_empty(entry.arn.clone()),
            Entry::Secret(entry) => non_empty(entry.arn.clone()),
        }
    }

    /// `None` for a secret.
    pub(super) fn parameter(&self) -> Option<&ParameterMetadata> {
        match &self.entry {
            Entry::Parameter(entry) => Some(entry),
            Entry::Secret(_) => None,
        }
    }
}

/// Lists the parameters below a path, or the secrets with a prefix, sorted by name. `None` selects all.
///
/// # Errors
/// If the server rejects the list.
pub async fn list(api: &dyn Api, kind: Kind, within: Option<&str>) -> Result<Vec<Listed>, CallError> {
    let max_results = Some(PAGE_ENTRIES);
    let mut listed: Vec<Listed> = match kind {
        Kind::Parameter => {
            let parameter_filters = within.map(path_filter).into_iter().collect();
            let request = DescribeParametersRequest { parameter_filters, max_results, ..Default::default() };
            let entries = api::pages(api, request).all(|page| page.parameters).await?;
            entries.into_iter().map(Listed::of_parameter).collect()
        }
        Kind::Secret => {
            let filters = within.map(prefix_filter).into_iter().collect();
            let request = ListSecretsRequest { filters, max_results, ..Default::default() };
            let entries = api::pages(api, request).all(|page| page.secret_list).await?;
            entries.into_iter().map(Listed::of_secret).collect()
        }
    };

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
        let mark = |arn: &str| {
            Listed::of_secret(SecretListEntry { arn: Some(arn.into()), ..Default::default() }).mirror_mark()
        };
        assert_eq!(mark("arn:aws:ssm:eu-west-1:111122223333:parameter/a"), "eu-west-1:111122223333");
        assert_eq!(mark("arn:aws:secretsmanager:eu-west-1:444455556666:secret:a-AbCdEf"), "eu-west-1:444455556666");
        assert_eq!(mark(""), "true");
    }
}
