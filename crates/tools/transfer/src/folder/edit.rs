//! A folder as one JSON object for an editor, and the writes that an edited one stands for. JSON keeps every byte of a value.

use super::listing::{self, Listing, Snapshot};
use super::{Action, Error, Proposal, Step};
use crate::object::{Member, Object, quote};
use crate::place::Place;
use crate::place::parameters::is_valid_name;
use crate::variable;
use serde::de::IgnoredAny;
use std::collections::{BTreeMap, BTreeSet};

/// The values of a folder at one moment. It has no Debug.
pub struct Document {
    /// Ends with a slash.
    path: String,
    listing: Listing,
    /// By the name within the folder.
    parameters: BTreeMap<String, Parameter>,
}

struct Parameter {
    full_name: String,
    value: String,
}

impl Document {
    /// Reads it from one view. It is empty if the folder does not exist.
    ///
    /// # Errors
    /// If any parameter cannot be read.
    pub async fn read(place: &Place<'_>) -> Result<Self, Error> {
        let Snapshot { listing, responses } = listing::read_each(place, listing::read_value).await?;

        let mut parameters = BTreeMap::new();
        for (full_name, response) in responses {
            let value = listing::value_of(response)?;
            // A parameter directly below the root may lack its slash.
            let name = full_name.strip_prefix(place.path.as_str()).unwrap_or(&full_name).to_owned();
            parameters.insert(name, Parameter { full_name, value });
        }
        Ok(Self { path: place.path.clone(), listing, parameters })
    }

    /// Returns the object, with one parameter on each line.
    pub fn text(&self) -> String {
        let line =
            |(name, parameter): (&String, &Parameter)| format!("\n  {}: {}", quote(name), quote(&parameter.value));
        format!("{{{}\n}}\n", self.parameters.iter().map(line).collect::<Vec<_>>().join(","))
    }

    /// Returns the writes that give the folder the members of `edited`, and no others.
    ///
    /// # Errors
    /// [`Error::InvalidDocument`]
    pub fn propose(&self, edited: &str) -> Result<Proposal, Error> {
        let mut values = parse(edited).map_err(Error::InvalidDocument)?;
        self.check_variables(&values)?;

        let mut proposal = Proposal::new(self.listing.clone());
        for (name, parameter) in &self.parameters {
            let action = match values.remove(name) {
                Some(value) if value == parameter.value => continue,
                Some(value) => Action::Update { value, restored_version: None },
                None => Action::Delete,
            };
            proposal.steps.push(Step { name: parameter.full_name.clone(), action });
        }

        for (name, value) in values {
            proposal.steps.push(Step { name: format!("{}{name}", self.path), action: Action::Create { value } });
        }
        Ok(proposal)
    }

    /// Rejects a new name that has the variable of another one, because `exec` would no longer start.
    fn check_variables(&self, values: &BTreeMap<String, String>) -> Result<(), Error> {
        let mut clashes = variable::clashes(values.keys().map(String::as_str));
        clashes.retain(|name, _| !self.parameters.contains_key(*name));
        let problems: BTreeSet<String> = clashes.into_values().collect();
        if problems.is_empty() { Ok(()) } else { Err(Error::InvalidDocument(problems.into_iter().collect())) }
    }
}

/// Returns the values by name, or all problems.
fn parse(text: &str) -> Result<BTreeMap<String, String>, Vec<String>> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    // A syntax error has only a position, whereas the error for a wrong type would quote the value.
    serde_json::from_str::<IgnoredAny>(text).map_err(|cause| vec![format!("it is not valid JSON: {cause}")])?;
    let object: Object<'_> = serde_json::from_str(text).map_err(|_| vec!["it must be a JSON object".to_owned()])?;

    let mut values = BTreeMap::new();
    let mut problems = Vec::new();
    for Member { name, written } in object.members {
        let problem = match serde_json::from_str::<String>(written) {
            _ if !is_valid_name(&name) => "is not a name such as db/password",
            _ if values.contains_key(&name) => "is there twice",
            Err(_) => "must be a string in double quotes",
            Ok(value) if value.is_empty() => "is empty. To delete the parameter, remove its line",
            Ok(value) => {
                values.insert(name, value);
                continue;
            }
        };
        problems.push(format!("{} {problem}", quote(&name)));
    }
    if problems.is_empty() { Ok(values) } else { Err(problems) }
}
