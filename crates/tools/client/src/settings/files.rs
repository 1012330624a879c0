//! The credentials file and the config file of the AWS CLI, and the profiles in them.
//!
//! <https://docs.aws.amazon.com/cli/latest/userguide/cli-configure-files.html>. The files are read here, because `aws-config` takes an
//! unreadable file for an empty one.

use super::Variables;
use super::normalize::{Line, Normalized, encoded, normalize};
use crate::EnvironmentError;
use aws_config::profile::{ProfileFileLoadError, ProfileSet};
use aws_runtime::env_config::file::{EnvConfigFileKind, EnvConfigFiles};
use aws_runtime::env_config::property::PropertiesKey;
use aws_types::os_shim_internal::{Env, Fs};
use futures::FutureExt as _;
use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use zeroize::Zeroizing;

/// Both files.
pub(super) struct Files {
    pub(super) credentials: File,
    pub(super) config: File,
}

/// One file. It has no sections if it cannot be read.
#[derive(Default)]
pub(super) struct File {
    path: String,
    sections: ProfileSet,
    /// The place of each setting, by section and key.
    lines: BTreeMap<(String, String), Line>,
    /// Why it was not read. `None` for a missing file at the default path.
    failure: Option<io::Error>,
}

/// The settings of one profile in both files. The credentials file has priority.
pub(super) struct Profile<'a> {
    files: &'a Files,
    pub(super) name: &'a str,
}

impl Files {
    pub(super) fn read(variable: Variables<'_>) -> Result<Self, EnvironmentError> {
        let read = |name: &str, default: &str, kind| {
            let named = variable(name);
            let path = named.as_deref().unwrap_or(default);
            let path = match (path.strip_prefix("~/"), variable("HOME")) {
                (Some(rest), Some(home)) => format!("{home}/{rest}"),
                _ => path.to_owned(),
            };
            match std::fs::read(&path) {
                Ok(bytes) => File::parse(path, &Zeroizing::new(bytes), kind),
                Err(cause) if is_missing(&cause) && named.is_none() => Ok(File::default()),
                Err(cause) => Ok(File { path, failure: Some(cause), ..File::default() }),
            }
        };
        Ok(Self {
            credentials: read("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials", EnvConfigFileKind::Credentials)?,
            config: read("AWS_CONFIG_FILE", "~/.aws/config", EnvConfigFileKind::Config)?,
        })
    }

    /// Fails if a file exists and cannot be read.
    pub(super) fn check_readable(&self) -> Result<(), EnvironmentError> {
        self.check(|cause| !is_missing(cause))
    }

    /// Fails if a variable names a file that does not exist.
    pub(super) fn check_present(&self) -> Result<(), EnvironmentError> {
        self.check(is_missing)
    }

    fn check(&self, is_fatal: fn(&io::Error) -> bool) -> Result<(), EnvironmentError> {
        for file in [&self.credentials, &self.config] {
            if let Some(cause) = &file.failure
                && is_fatal(cause)
            {
                return Err(unreadable(&file.path, cause));
            }
        }
        Ok(())
    }

    pub(super) fn profile<'a>(&'a self, name: &'a str) -> Profile<'a> {
        Profile { files: self, name }
    }

    /// Returns a setting of an `sso-session` section.
    pub(super) fn sso_session(&self, name: &str, key: &str) -> Option<&str> {
        self.config.sections.sso_session(&encoded(name))?.get(key)
    }
}

impl File {
    pub(super) fn parse(path: String, bytes: &[u8], kind: EnvConfigFileKind) -> Result<Self, EnvironmentError> {
        let text = std::str::from_utf8(bytes).map_err(|cause| cause.valid_up_to());
        // Also reject NUL bytes: UTF-16 without a byte order mark can be valid UTF-8.
        let text = text.and_then(|text| text.find('\0').map_or(Ok(text), Err)).map_err(|position| {
            let number = bytes[..position].split(|byte| *byte == b'\n').count();
            unreadable(&path, &format!("line {number}: the text is not UTF-8. Save the file as UTF-8"))
        })?;

        let Normalized { text, lines } = normalize(text, matches!(kind, EnvConfigFileKind::Config));
        let files = EnvConfigFiles::builder().with_contents(kind, text.as_str()).build();
        let parsed =
            aws_config::profile::load(&Fs::from_slice(&[]), &Env::from_slice(&[]), &files, None).now_or_never();
        let sections = parsed.expect("parsing a string does not wait").map_err(|cause| syntax_error(&path, &cause))?;
        Ok(Self { path, sections, lines, failure: None })
    }

    /// Returns a setting of a profile.
    pub(super) fn get(&self, profile: &str, key: &str) -> Option<&str> {
        self.sections.get_profile(&encoded(profile))?.get(key)
    }

    fn line(&self, profile: &str, key: &str) -> Option<Line> {
        let name = encoded(profile);
        let line = |section: String| self.lines.get(&(section, key.to_owned())).copied();
        // Only a section that the parser has accepted as a profile counts.
        self.sections.get_profile(&name)?;
        line(format!("profile {name}")).or_else(|| line(name))
    }
}

impl<'a> Profile<'a> {
    fn files(&self) -> [&'a File; 2] {
        [&self.files.credentials, &self.files.config]
    }

    pub(super) fn exists(&self) -> bool {
        self.files().iter().any(|file| file.sections.get_profile(&encoded(self.name)).is_some())
    }

    pub(super) fn get(&self, key: &str) -> Option<&'a str> {
        self.files().into_iter().find_map(|file| file.get(self.name, key))
    }

    /// The file and line of a setting.
    fn place(&self, key: &str) -> Option<(&'a str, Line)> {
        self.files().into_iter().find_map(|file| Some((file.path.as_str(), file.line(self.name, key)?)))
    }

    /// Names a setting and its place, for errors.
    pub(super) fn describe(&self, key: &str) -> String {
        let place = self.place(key).map(|(path, line)| format!(" ({path}, line {})", line.number));
        format!("{key} of profile {}{}", self.name, place.unwrap_or_default())
    }

    /// Returns an error at the line of a setting. `cause` must not contain a secret.
    pub(super) fn error(&self, key: &str, cause: &str) -> EnvironmentError {
        let (path, line) = self.place(key).map_or(("the profile", 0), |(path, line)| (path, line.number));
        unreadable(path, &format!("line {line}: {cause}"))
    }

    /// Fails if indentation hides one of these settings.
    pub(super) fn check_indentation(&self, keys: &[&str]) -> Result<(), EnvironmentError> {
        match keys.iter().find(|key| self.place(key).is_some_and(|(_, line)| line.is_continuation)) {
            Some(key) => Err(self.error(key, &format!("{key} is indented deeper than the setting before it"))),
            None => Ok(()),
        }
    }

    /// The URL of all services.
    pub(super) fn endpoint(&self) -> Option<String> {
        self.url_setting("endpoint_url").map(str::to_owned)
    }

    /// Returns the URLs in the profile's `services` section.
    ///
    /// <https://docs.aws.amazon.com/sdkref/latest/guide/feature-ss-endpoints.html>
    pub(super) fn service_endpoints(&self) -> BTreeMap<String, String> {
        let Some(name) = self.url_setting("services").map(encoded) else { return BTreeMap::new() };
        let config = &self.files.config;
        let section = format!("services {name}");

        let url = |service: &String| {
            let key = PropertiesKey::builder().section_key("services").section_name(&name).property_name(service);
            let key = key.sub_property_name("endpoint_url").build().ok()?;
            Some((service.clone(), config.sections.other_sections().get(&key)?.clone()))
        };
        config.lines.keys().filter(|(of, _)| *of == section).filter_map(|(_, service)| url(service)).collect()
    }

    /// With `ignore_configured_endpoint_urls`, a profile has no URLs.
    fn url_setting(&self, key: &str) -> Option<&'a str> {
        let ignores =
            self.get("ignore_configured_endpoint_urls").is_some_and(|value| value.eq_ignore_ascii_case("true"));
        self.get(key).filter(|_| !ignores)
    }
}

fn is_missing(cause: &io::Error) -> bool {
    matches!(cause.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory)
}

fn unreadable(path: &str, cause: &dyn std::fmt::Display) -> EnvironmentError {
    EnvironmentError::File { path: path.to_owned(), cause: cause.to_string() }
}

/// The parser's message is "error parsing  on line 3:" and the cause. It never quotes the line.
fn syntax_error(path: &str, cause: &ProfileFileLoadError) -> EnvironmentError {
    let message = std::error::Error::source(cause).map_or_else(|| cause.to_string(), ToString::to_string);
    let words: Vec<&str> = message.split_whitespace().collect();
    unreadable(path, &words.join(" ").trim_start_matches("error parsing on "))
}
