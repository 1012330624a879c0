//! A folder as one JSON object for an editor, and the writes that an edited one stands for. JSON keeps every byte of a value.

use super::listing::{self, Listing, Snapshot, missing};
use super::{Error, Proposal, Step};
use crate::object::{Member, Object, quote};
use crate::place::parameters::{self, is_valid_name};
use crate::place::{Contents, Keep, Place};
use crate::update::{Planned, Replacement};
use crate::variable;
use serde::de::IgnoredAny;
use std::collections::{BTreeMap, BTreeSet};

/// The values of a folder at one moment. It has no Debug.
pub struct Document<'a> {
    place: &'a Place<'a>,
    listing: Listing,
    contents: Contents,
}

impl<'a> Document<'a> {
    /// Reads it from one view, with the permission for GetParameter. It is empty if the folder does not exist.
    ///
    /// # Errors
    /// If any parameter cannot be read.
    pub async fn read(place: &'a Place<'a>) -> Result<Self, Error> {
        let Snapshot { listing, mut responses, listed } = listing::read_each(place, listing::read_value).await?;

        let mut contents = Contents::default();
        for metadata in &listed {
            let parameter = responses.remove(metadata.name()).and_then(|response| response.parameter);
            let entry = parameters::entry_of(parameter.ok_or_else(|| missing("Parameter"))?, Some(metadata))?;
            contents.insert(place.relative_name(metadata.name()), entry, Keep::Value);
        }
        Ok(Self { place, listing, contents })
    }

    /// Returns the object, with one parameter on each line.
    pub fn text(&self) -> String {
        let entries = self.contents.entries.iter();
        let lines = entries.map(|(name, entry)| format!("\n  {}: {}", quote(name), quote(&entry.value)));
        format!("{{{}\n}}\n", lines.collect::<Vec<_>>().join(","))
    }

    /// Checks an edited text, without a call.
    ///
    /// # Errors
    /// [`Error::InvalidDocument`]
    pub fn check(&self, edited: &str) -> Result<(), Error> {
        self.replacement(edited).map(drop)
    }

    /// Returns the writes that give the folder the members of `edited`, and no others.
    ///
    /// # Errors
    /// [`Error::InvalidDocument`], or if the guards of a renamed parameter cannot be read.
    pub async fn propose(&self, edited: &str) -> Result<Proposal, Error> {
        let Planned { rows, plans, notes } = self.replacement(edited)?.plan().await?;
        let mut plans: BTreeMap<String, _> = plans.into_iter().map(|plan| (plan.name.clone(), plan)).collect();

        let mut proposal = Proposal::new(self.listing.clone());
        proposal.notes = notes;
        for row in rows {
            let full_name = self.place.full_name(&row.name);
            let plan = plans.remove(&full_name).expect("each name that changes has a plan");
            // A parameter directly below the root may lack its slash.
            let name = if self.listing.contains_key(&row.name) { row.name } else { full_name };
            proposal.steps.push(Step { name, action: row.action, restored_version: None, plan });
        }
        Ok(proposal)
    }

    fn replacement(&self, edited: &str) -> Result<Replacement<'_>, Error> {
        let values = parse(edited).map_err(Error::InvalidDocument)?;
        let mut problems = self.clashes(&values);
        let replacement = Replacement::new(self.place, &self.contents, values);
        problems.extend(replacement.problems());
        if problems.is_empty() { Ok(replacement) } else { Err(Error::InvalidDocument(problems)) }
    }

    /// Describes each new name that has the variable of another one, because `exec` would no longer start.
    fn clashes(&self, values: &BTreeMap<String, String>) -> Vec<String> {
        let mut clashes = variable::clashes(values.keys().map(String::as_str));
        clashes.retain(|name, _| !self.contents.entries.contains_key(*name));
        clashes.into_values().collect::<BTreeSet<String>>().into_iter().collect()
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
