//! Finds the project of this process, and its environments.

use super::file::{Environment, ProjectFile};
use super::trust::Candidate;
use super::{FILE_NAME, FILE_VARIABLE, LOCAL_FILE_NAME};
use crate::output;
use anyhow::{Context as _, Result, bail};
use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};
use std::sync::{LazyLock, Once};

/// One lookup serves the whole process, so that a command has the endpoints and the values of the same content.
static LOOKUP: LazyLock<Lookup> = LazyLock::new(look_up);

/// A project file that may be used.
pub(crate) struct Project {
    pub file: ProjectFile,
    path: PathBuf,
    /// True if the variable has named it. A job then gets no local overrides, which a repository could bring along.
    is_named: bool,
}

/// The error of a command line that has neither its own values nor a project. Its exit code is that of wrong arguments.
#[derive(Debug)]
pub struct NoProject(&'static str);

enum Lookup {
    None,
    /// Commands that do not need the file go on without it.
    Untrusted(String),
    /// The user has chosen the file, so no command goes on without it.
    Invalid(String),
    Trusted(Project),
}

impl Project {
    /// Returns the project of a command that also works without one.
    pub fn optional() -> Result<Option<&'static Self>> {
        static WARNING: Once = Once::new();
        match &*LOOKUP {
            Lookup::Trusted(project) => return Ok(Some(project)),
            Lookup::Invalid(cause) => bail!("{cause}"),
            // A person may expect the project's cluster. The output of scripts stays as it is without the file.
            Lookup::Untrusted(cause) if std::io::stderr().is_terminal() => {
                WARNING.call_once(|| output::warn(&format!("the project is ignored: {cause}")));
            }
            Lookup::Untrusted(_) | Lookup::None => {}
        }
        Ok(None)
    }

    /// Returns the project of a command line that lacks the arguments `missing`.
    pub fn required(missing: &'static str) -> Result<&'static Self> {
        match &*LOOKUP {
            Lookup::Trusted(project) => Ok(project),
            Lookup::Untrusted(cause) | Lookup::Invalid(cause) => bail!("{cause}"),
            Lookup::None => Err(NoProject(missing).into()),
        }
    }

    /// Returns the environment of this name, or the default one, with its name.
    pub fn environment(&self, name: Option<&str>) -> Result<(&str, &Environment)> {
        let environments = &self.file.environments;
        let names = Vec::from_iter(environments.keys().map(String::as_str));
        let path = self.path.display();

        let name = match (name.or(self.file.default_environment.as_deref()), names.as_slice()) {
            (_, []) => bail!("{path} has no environments"),
            (Some(name), _) => name,
            (None, [only]) => only,
            (None, _) => bail!("{path} has no default_environment. Choose one with --env: {}", names.join(", ")),
        };
        match environments.get_key_value(name) {
            Some((name, environment)) => Ok((name, environment)),
            None => bail!("{path} has no environment {name}. It has: {}", names.join(", ")),
        }
    }

    /// Returns an environment with the developer's overrides, and names those.
    pub fn local_environment(&self, name: Option<&str>) -> Result<Environment> {
        let (name, environment) = self.environment(name)?;
        let mut environment = environment.clone();
        let Some(path) = find_local(&self.path).filter(|_| !self.is_named) else { return Ok(environment) };

        let local = Candidate::read_accepted(&path)?;
        let mut overrides = self.file.parse_overrides(&local.text).with_context(|| path.display().to_string())?;
        if let Some(variables) = overrides.remove(name).filter(|variables| !variables.is_empty()) {
            let names = Vec::from_iter(variables.keys().map(String::as_str));
            output::complain(&format!("{LOCAL_FILE_NAME} overrides {}", names.join(", ")));
            environment.variables.extend(variables);
        }
        Ok(environment)
    }
}

fn look_up() -> Lookup {
    let named = std::env::var_os(FILE_VARIABLE).filter(|path| !path.is_empty());
    let is_named = named.is_some();
    let candidate = match named {
        Some(path) => Candidate::read(path.as_ref()).context(FILE_VARIABLE),
        None => match find().map(|path| Candidate::read_accepted(&path)) {
            None => return Lookup::None,
            Some(Err(cause)) => return Lookup::Untrusted(format!("{cause:#}")),
            Some(accepted) => accepted,
        },
    };

    let project = candidate.and_then(|Candidate { path, text }| {
        let file = ProjectFile::parse(&text).with_context(|| path.display().to_string())?;
        Ok(Project { file, path, is_named })
    });
    project.map_or_else(|cause| Lookup::Invalid(format!("{cause:#}")), Lookup::Trusted)
}

/// Returns the nearest project file. The working directory has no symbolic links, so a directory has only one path here.
pub(super) fn find() -> Option<PathBuf> {
    let directory = std::env::current_dir().ok()?;
    directory.ancestors().map(|directory| directory.join(FILE_NAME)).find(|path| path.symlink_metadata().is_ok())
}

/// Returns the file of overrides beside a project file, if there is one.
pub(super) fn find_local(project: &Path) -> Option<PathBuf> {
    Some(project.with_file_name(LOCAL_FILE_NAME)).filter(|path| path.symlink_metadata().is_ok())
}

impl std::fmt::Display for NoProject {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self(missing) = self;
        write!(formatter, "the command needs {missing}, unless `lockstep setup` has written {FILE_NAME} here or above")
    }
}

impl std::error::Error for NoProject {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_environment_is_named_the_default_or_the_only_one() {
        let one = "[environments.dev]\npaths = [\"/d\"]\n";
        let two = format!("{one}[environments.prod]\npaths = [\"/p\"]\n");
        let with_default = format!("default_environment = \"prod\"\n{two}");
        for (text, name, expected) in [
            (one, None, "dev"),
            (&with_default, None, "prod"),
            (&with_default, Some("dev"), "dev"),
            (&two, None, "F has no default_environment. Choose one with --env: dev, prod"),
            (one, Some("prod"), "F has no environment prod. It has: dev"),
            ("region = \"r\"", None, "F has no environments"),
        ] {
            let project = Project { file: ProjectFile::parse(text).unwrap(), path: "F".into(), is_named: true };
            let chosen = project.environment(name).map_or_else(|cause| cause.to_string(), |(name, _)| name.to_owned());
            assert_eq!(chosen, expected);
        }
    }
}
