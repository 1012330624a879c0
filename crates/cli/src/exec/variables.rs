//! Reads the values of `exec` from one view, and turns them into variables.

use super::composed::Composed;
use super::mask;
use crate::args::Exec;
use crate::endpoints::Service;
use crate::follow::Changes;
use crate::loader_variables::controls_loading;
use crate::one_view::note_consistency;
use crate::output;
use crate::project::{Environment, Project, Variables};
use crate::values::{self, VersionedValue, with_remedy};
use anyhow::{Context as _, Result, bail, ensure};
use client::{CallError, Client, ReferenceReads, Referenced, ValueRead};
use proto::secretsmanager::v1::GetSecretValueRequest;
use proto::ssm::v1::{GetParametersByPathRequest, Parameter};
use serde_json::Value;
use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use transfer::variable::{self, Case};

/// Maximum number of parameters below a path. The system's limit on the size of an environment is usually reached first.
const PARAMETERS_MAX: usize = 10_000;

/// The sources of a command's variables, and their client.
pub(super) struct Reader<'a> {
    arguments: &'a Exec,
    environment: Environment,
    /// What the environment's own variables refer to.
    referenced: Referenced,
    client: Client,
    /// `--follow` reads again and again, and gives each warning once.
    warnings: RefCell<BTreeSet<String>>,
}

impl<'a> Reader<'a> {
    /// A command line with its own paths or secrets takes no values from a project.
    pub fn new(arguments: &'a Exec) -> Result<Self> {
        let environment = if arguments.path.is_empty() && arguments.secret.is_empty() {
            Project::required("--path or --secret")?.local_environment(arguments.env.as_deref())?
        } else {
            Environment { paths: arguments.path.clone(), secrets: arguments.secret.clone(), ..Environment::default() }
        };

        let mut referenced = Referenced::default();
        for text in environment.variables.values() {
            let Referenced { parameters, secrets } = client::referenced(text)?;
            referenced.parameters.extend(parameters);
            referenced.secrets.extend(secrets);
        }

        let mut services = Vec::new();
        if !environment.paths.is_empty() || !referenced.parameters.is_empty() {
            services.push(Service::Ssm);
        }
        if !environment.secrets.is_empty() || !referenced.secrets.is_empty() {
            services.push(Service::SecretsManager);
        }
        let client = arguments.caller.client_for(&services)?;

        if arguments.mask && !mask::is_possible() {
            output::warn("--mask has no effect without GITHUB_ACTIONS=true");
        }
        Ok(Self { arguments, environment, referenced, client, warnings: RefCell::default() })
    }

    /// Watches all sources.
    pub async fn watch(&self) -> Result<Changes> {
        let mut referenced = self.referenced.clone();
        referenced.secrets.extend(self.environment.secrets.iter().cloned());
        Changes::watch(&self.client, &self.environment.paths, referenced).await
    }

    /// Returns the variables of all sources, from one view. If two sources have the same variable, the later one wins.
    pub async fn read(&self) -> Result<Variables> {
        let Environment { paths, secrets, variables: texts } = &self.environment;
        let references = ReferenceReads::of(texts.values().map(String::as_str))?;
        let reads = paths.iter().map(|path| ValueRead::parameters_below(path));
        let reads = reads.chain(secrets.iter().map(|id| ValueRead::secret(id))).chain(references.reads());

        let mut values = self.client.read_values(&reads.collect::<Vec<_>>()).await?;
        note_consistency(values.consistency);
        let referenced = references.values(values.results.split_off(paths.len() + secrets.len()), values.consistency);

        let mut variables = self.stored_variables(values.results)?;
        let mut parts = Vec::new();
        for (name, text) in texts {
            let composed = Composed::of(text, &referenced).with_context(|| name.clone())?;
            variables.insert(name.clone(), composed.value);
            parts.extend(composed.parts);
        }

        // The program is looked up in the new `PATH`, so this check also protects the lookup.
        check_allowed(&variables, &self.arguments.allow_variable)?;
        if let Some((name, _)) = variables.iter().find(|(name, value)| name.is_empty() || value.contains('\0')) {
            bail!("the variable {name:?} has no name, or a NUL in its value");
        }
        if self.arguments.mask && mask::is_possible() {
            mask::announce(variables.values().chain(&parts))?;
        }
        Ok(variables)
    }

    /// Returns the variables in the results of the paths and the secrets.
    fn stored_variables(&self, results: Vec<Result<Value, CallError>>) -> Result<Variables> {
        let mut results = results.into_iter();
        let mut variables = Variables::new();
        let mut origins = BTreeMap::new();

        for (path, result) in self.environment.paths.iter().zip(&mut results) {
            for (name, value) in self.path_variables(path, result)? {
                origins.insert(name.clone(), path);
                variables.insert(name, value);
            }
        }

        // Paths are layered on purpose. The members of a database's login have common names, such as `port`.
        for (id, result) in self.environment.secrets.iter().zip(results) {
            for (name, value) in self.secret_variables(id, result).with_context(|| id.clone())? {
                let is_lost = variables.get(&name).is_some_and(|earlier| *earlier != value);
                let origin = origins.insert(name.clone(), id);
                if let Some(origin) = origin.filter(|_| is_lost && !self.environment.variables.contains_key(&name)) {
                    self.warn(format!("the secret {id} replaces the variable {name} of {origin}"));
                }
                variables.insert(name, value);
            }
        }
        Ok(variables)
    }

    fn path_variables(&self, path: &str, result: Result<Value, CallError>) -> Result<Variables> {
        let parameters = parameters_in(result).with_context(|| path.to_owned())?;
        if parameters.is_empty() {
            ensure!(!self.arguments.require, "there are no parameters below {path}");
            self.warn(format!("there are no parameters below {path}"));
        }
        by_variable_name(path, parameters, self.arguments.keep_case)
    }

    /// A secret that is a JSON object gives one variable per member. Any other gives one, named after the secret.
    fn secret_variables(&self, id: &str, result: Result<Value, CallError>) -> Result<Variables> {
        let response = result.map_err(|error| with_remedy(error, id))?;
        let found = VersionedValue::of_secret(api::decode::<GetSecretValueRequest>(&response)?);
        if let Some(cause) = values::json::error_in_object(&found.value) {
            // If its first name has no quotes, it can as well be a password, such as `{word:x}`.
            let text = String::from_utf8_lossy(&found.value);
            let is_quoted = text.split(':').next().is_some_and(|name| name.contains(['"', '\'', '\u{201c}']));
            ensure!(!self.arguments.require || !is_quoted, "the secret is not valid JSON: {cause}");
            self.warn(format!("{id} is not valid JSON, so it becomes a single variable: {cause}"));
        }

        let pairs: Vec<(String, String)> = match values::json::members(&found.value) {
            Some(members) => members
                .into_iter()
                .map(|(name, value)| Ok((name, values::json::text(value)?)))
                .collect::<Result<_>>()?,
            None => vec![(found.name, String::from_utf8(found.value).ok().context("the secret is binary")?)],
        };
        if pairs.is_empty() {
            ensure!(!self.arguments.require, "the secret has no members");
            self.warn(format!("{id} has no members"));
        }
        by_variable_name("", pairs, self.arguments.keep_case)
    }

    fn warn(&self, text: String) {
        if self.warnings.borrow_mut().insert(text.clone()) {
            output::warn(&text);
        }
    }
}

/// Rejects variables that control loading, unless they are `allowed`. The right to write a parameter is no right to run code here.
fn check_allowed(variables: &Variables, allowed: &[String]) -> Result<()> {
    // Some programs, such as npm, read their variables in either case.
    let loading = variables
        .iter()
        .filter(|(name, value)| controls_loading(&name.to_ascii_uppercase(), value) && !allowed.contains(name));
    let names: Vec<&str> = loading.map(|(name, _)| name.as_str()).collect();
    if names.is_empty() {
        return Ok(());
    }
    bail!(
        "the values would set variables that choose the code that the command loads: {}. If you trust everyone who can write these \
         values, add --allow-variable {}",
        names.join(", "),
        names.join(" --allow-variable ")
    )
}

/// Returns the names and values in a result of GetParametersByPath.
fn parameters_in(result: Result<Value, CallError>) -> Result<Vec<(String, String)>> {
    let parameters = api::decode::<GetParametersByPathRequest>(&result?)?.parameters;
    ensure!(parameters.len() <= PARAMETERS_MAX, "there are more than {PARAMETERS_MAX} parameters");

    let pair =
        |parameter: Parameter| parameter.name.zip(parameter.value).context("a parameter has no name or no value");
    parameters.into_iter().map(pair).collect()
}

/// Returns the parameters by variable name: `/app/db/pass-word` below `/app` is `DB_PASS_WORD`.
fn by_variable_name(path: &str, parameters: Vec<(String, String)>, keep_case: bool) -> Result<Variables> {
    // Each variable keeps its parameter's name beside the value, for the error about a collision.
    let mut variables: BTreeMap<String, (String, String)> = BTreeMap::new();
    for (name, value) in parameters {
        let inner = name.strip_prefix(path.trim_end_matches('/')).unwrap_or(&name).trim_start_matches('/');
        let variable = variable::of(inner, if keep_case { Case::Kept } else { Case::Upper });
        if let Some((other, _)) = variables.get(&variable) {
            bail!("{other} and {name} would both be the variable {variable}");
        }
        variables.insert(variable, (name, value));
    }
    Ok(variables.into_iter().map(|(variable, (_, value))| (variable, value)).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn variables_are_named_as_chamber_names_them() {
        let check = |path: &str, names: &[&str], expected: Result<&[&str], &str>| {
            let parameters = names.iter().map(|name| ((*name).to_owned(), "v".to_owned())).collect();
            let found = by_variable_name(path, parameters, false).map(|found| found.into_keys().collect::<Vec<_>>());
            let expected = expected.map(|names| names.iter().map(|name| (*name).to_owned()).collect());
            assert_eq!(found.map_err(|cause| cause.to_string()), expected.map_err(str::to_owned));
        };
        check("/app", &["/app/port", "/app/db/pass-word"], Ok(&["DB_PASS_WORD", "PORT"]));
        check("/app/", &["/app/a.b"], Ok(&["A_B"]));
        check("/", &["/app/port", "plain"], Ok(&["APP_PORT", "PLAIN"]));
        check("/app", &["/app/a-b", "/app/a_b"], Err("/app/a-b and /app/a_b would both be the variable A_B"));
    }
}
