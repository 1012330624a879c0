//! `lockstep exec`: runs a command with parameters and secrets as environment variables.

use crate::args::Exec;
use crate::follow::{Changes, ChildOutcome, supervise};
use crate::loader_variables::controls_loading;
use crate::one_view::note_consistency;
use crate::output::{complain, note};
use crate::values::{self, VersionedValue, with_remedy};
use anyhow::{Context as _, Result, bail, ensure};
use client::{CallError, Client, ValueRead};
use proto::secretsmanager::v1::GetSecretValueRequest;
use proto::ssm::v1::{GetParametersByPathRequest, Parameter};
use serde_json::Value;
use std::collections::BTreeMap;
use std::io::ErrorKind;
use std::os::unix::process::CommandExt as _;
use std::process::{Command, ExitCode};
use transfer::variable::{self, Case};

/// Exit codes of shells for a command that cannot be run, and for a command that does not exist.
const CANNOT_RUN: u8 = 126;
const NOT_FOUND: u8 = 127;

/// Maximum number of parameters below a path. The system's limit on the size of an environment is usually reached first.
const PARAMETERS_MAX: usize = 10_000;

/// Replaces this process with the command. The command gets all signals, and its exit code is that of the process. Returns only
/// if this fails, or with `--follow`.
///
/// # Errors
/// If a parameter cannot be read, or would set a variable that controls loading and is not allowed.
pub fn run(arguments: &Exec) -> Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let client = runtime.block_on(async { arguments.caller.client() })?;
    let (program, rest) = arguments.command.split_first().expect("the command line requires a command");

    // Both branches yield a value only if the command could not be started.
    let cause = if arguments.follow {
        let command = |variables: &BTreeMap<String, String>| {
            let mut command = Command::new(program);
            command.args(rest).envs(variables);
            command
        };
        let following = async {
            let changes = Changes::watch(&client, &arguments.path, &arguments.secret).await?;
            supervise(&changes, async || variables(&client, arguments).await, command, arguments.signal.as_deref())
                .await
        };
        match runtime.block_on(following)? {
            ChildOutcome::Exited(code) => return Ok(code.into()),
            ChildOutcome::SpawnFailed(cause) => cause,
        }
    } else {
        let variables = runtime.block_on(variables(&client, arguments))?;
        drop((client, runtime));
        Command::new(program).args(rest).envs(variables).exec()
    };

    complain(&format!("{}: {cause}", program.display()));
    Ok(if cause.kind() == ErrorKind::NotFound { NOT_FOUND } else { CANNOT_RUN }.into())
}

/// Rejects variables that control loading, unless they are `allowed`. The right to write a parameter is no right to run code here.
fn check_allowed(variables: &BTreeMap<String, String>, allowed: &[String]) -> Result<()> {
    // Some programs, such as npm, read their variables in either case.
    let loading = variables
        .iter()
        .filter(|(name, value)| controls_loading(&name.to_ascii_uppercase(), value) && !allowed.contains(name));
    let names: Vec<&str> = loading.map(|(name, _)| name.as_str()).collect();
    if names.is_empty() {
        return Ok(());
    }
    bail!(
        "parameters would set variables that choose the code that the command loads: {}. If you trust everyone who can write these \
         parameters, add --allow-variable {}",
        names.join(", "),
        names.join(" --allow-variable ")
    )
}

/// Returns the variables of all paths and secrets, from one view. If two of them have the same variable, the later one wins.
async fn variables(client: &Client, arguments: &Exec) -> Result<BTreeMap<String, String>> {
    let paths = arguments.path.iter().map(|path| ValueRead::parameters_below(path));
    let secrets = arguments.secret.iter().map(|id| ValueRead::secret(id));
    let values = client.read_values(&paths.chain(secrets).collect::<Vec<_>>()).await?;
    note_consistency(values.consistency);
    let mut results = values.results.into_iter();

    let mut variables = BTreeMap::new();
    for (path, result) in arguments.path.iter().zip(&mut results) {
        let parameters_below = parameters_in(result).with_context(|| path.clone())?;
        if parameters_below.is_empty() {
            ensure!(!arguments.require, "there are no parameters below {path}");
            note(&format!("there are no parameters below {path}"));
        }
        variables.extend(by_variable_name(path, parameters_below, arguments.keep_case)?);
    }
    for (id, result) in arguments.secret.iter().zip(results) {
        variables.extend(secret_variables(id, result, arguments).with_context(|| id.clone())?);
    }

    // The program is looked up in the new `PATH`, so this check also protects the lookup.
    check_allowed(&variables, &arguments.allow_variable)?;
    if let Some((name, _)) = variables.iter().find(|(name, value)| name.is_empty() || value.contains('\0')) {
        bail!("the variable {name:?} has no name, or a NUL in its value");
    }
    Ok(variables)
}

/// A secret that is a JSON object gives one variable per member. Any other gives one, named after the secret.
fn secret_variables(id: &str, result: Result<Value, CallError>, arguments: &Exec) -> Result<BTreeMap<String, String>> {
    let response = result.map_err(|error| with_remedy(error, id))?;
    let found = VersionedValue::of_secret(api::decode::<GetSecretValueRequest>(&response)?);
    if let Some(cause) = values::json::error_in_object(&found.value) {
        // If its first name has no quotes, it can as well be a password, such as `{word:x}`.
        let text = String::from_utf8_lossy(&found.value);
        let is_quoted = text.split(':').next().is_some_and(|name| name.contains(['"', '\'', '\u{201c}']));
        ensure!(!arguments.require || !is_quoted, "the secret is not valid JSON: {cause}");
        complain(&format!("{id} is not valid JSON, so it becomes a single variable: {cause}"));
    }

    let pairs: Vec<(String, String)> = match values::json::members(&found.value) {
        Some(members) => {
            members.into_iter().map(|(name, value)| Ok((name, values::json::text(value)?))).collect::<Result<_>>()?
        }
        None => vec![(found.name, String::from_utf8(found.value).ok().context("the secret is binary")?)],
    };
    if pairs.is_empty() {
        ensure!(!arguments.require, "the secret has no members");
        complain(&format!("{id} has no members"));
    }
    by_variable_name("", pairs, arguments.keep_case)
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
fn by_variable_name(
    path: &str,
    parameters: Vec<(String, String)>,
    keep_case: bool,
) -> Result<BTreeMap<String, String>> {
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
