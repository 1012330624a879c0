//! Where a place is, and how it is read.

use super::{Contents, Keep, members, parameters, secrets};
use crate::{Error, Kind, Progress, ReadError};
use api::Api;
use std::collections::BTreeSet;

/// How a place holds its values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layout {
    /// The parameters below a path.
    Parameters,
    /// The secrets with a prefix.
    Secrets,
    /// The members of one JSON secret.
    Members,
}

/// A place on a server.
#[derive(Clone)]
pub struct Place<'a> {
    pub(crate) api: &'a dyn Api,
    /// How it holds its values.
    pub layout: Layout,
    /// The name of the JSON secret, or a prefix that ends with a slash.
    pub path: String,
    /// The names that are read. `None` for all.
    pub(crate) only: Option<BTreeSet<String>>,
    /// Whether a restricted read also lists the parameters, for their tiers, patterns, descriptions and keys.
    pub(crate) is_described: bool,
    /// Whether a name that is written never stands for another one with the same variable.
    pub has_exact_names: bool,
}

impl<'a> Place<'a> {
    /// For secrets, a path that ends with a slash is a prefix, and any other names one JSON secret.
    ///
    /// # Errors
    /// [`Error::InvalidPath`]
    pub fn new(kind: Kind, path: &str, api: &'a dyn Api) -> Result<Self, Error> {
        let place = |layout, path| Self { api, layout, path, only: None, is_described: false, has_exact_names: false };
        if kind == Kind::Secret {
            let layout = if path.ends_with('/') { Layout::Secrets } else { Layout::Members };
            return Ok(place(layout, path.to_owned()));
        }

        let bare = path.strip_suffix('/').unwrap_or(path);
        let is_valid = path == "/" || bare.strip_prefix('/').is_some_and(parameters::is_valid_name);
        if !is_valid {
            return Err(Error::InvalidPath(path.to_owned()));
        }
        Ok(place(Layout::Parameters, format!("{bare}/")))
    }

    /// Makes reads return only these parameters or secrets. They then need no permission to list, and none on other values.
    /// Parameters have no tiers, patterns, descriptions or keys. A JSON secret is always read whole.
    #[must_use]
    pub fn restricted_to(self, names: BTreeSet<String>) -> Self {
        Self { only: Some(names), ..self }
    }

    /// As [`Self::restricted_to`], but parameters are also described if the caller may list them.
    pub(crate) fn described_only(&self, names: BTreeSet<String>) -> Self {
        Self { is_described: !names.is_empty(), only: Some(names), ..self.clone() }
    }

    /// The service that holds its values.
    pub fn kind(&self) -> Kind {
        if self.layout == Layout::Parameters { Kind::Parameter } else { Kind::Secret }
    }

    /// Checks that two places can be compared or copied.
    ///
    /// # Errors
    /// [`Error::InvalidOptions`]
    pub fn check_layout(&self, other: &Place<'_>) -> Result<(), Error> {
        if self.layout == other.layout {
            return Ok(());
        }
        Err(Error::InvalidOptions("end both names with / for prefixes, or neither for two JSON secrets"))
    }

    /// Reads the current values, from one view if the server can. A place that does not exist is empty.
    ///
    /// # Errors
    /// [`Error::Read`]
    pub async fn read(&self, keep: Keep, progress: Progress<'_>) -> Result<Contents, Error> {
        let contents = match self.layout {
            Layout::Parameters => parameters::read(self, keep, progress).await,
            Layout::Secrets => secrets::read(self, keep, progress).await,
            Layout::Members => members::read(self, keep).await,
        };
        contents.map_err(|cause| Error::Read { path: self.path.clone(), cause })
    }

    /// Reads a source. An empty one is an error, because its path is probably mistyped.
    ///
    /// # Errors
    /// [`Error::Read`], [`Error::EmptySource`]
    pub async fn read_source(&self, keep: Keep, progress: Progress<'_>) -> Result<Contents, Error> {
        let contents = self.read(keep, progress).await?;
        if contents.entries.is_empty() {
            let is_members = self.layout == Layout::Members;
            let hint = if is_members { members::PREFIX_HINT } else { "Check the path and the profile" };
            return Err(Error::EmptySource { path: self.path.clone(), hint });
        }
        Ok(contents)
    }

    /// Returns all its names, even if it is restricted, and reads no value. `None` if the caller may not list them.
    pub(crate) async fn list_names(&self) -> Result<Option<BTreeSet<String>>, Error> {
        let whole = Self { only: None, ..self.clone() };
        let names = match self.kind() {
            Kind::Parameter => parameters::names(&whole).await,
            Kind::Secret => secrets::names(&whole).await,
        };
        match names {
            Err(ReadError::Call(cause)) if cause.is("AccessDenied") => Ok(None),
            names => names.map(Some).map_err(|cause| Error::Read { path: self.path.clone(), cause }),
        }
    }

    /// Returns the name of the parameter or secret that a name within the place stands for.
    pub fn full_name(&self, name: &str) -> String {
        format!("{}{name}", self.path)
    }

    /// Returns the name within the place.
    pub fn relative_name<'n>(&self, full_name: &'n str) -> &'n str {
        // A parameter directly below the root may lack its slash.
        full_name.strip_prefix(self.path.as_str()).unwrap_or(full_name)
    }

    /// True unless the place is restricted to other names.
    pub(super) fn is_read(&self, full_name: &str) -> bool {
        self.only.as_ref().is_none_or(|names| names.contains(self.relative_name(full_name)))
    }
}

/// True for the characters of one level of a parameter's name.
pub fn is_name_character(character: char) -> bool {
    character.is_ascii_alphanumeric() || "._-".contains(character)
}
