//! The command `lockstep apply`, and `--seed` of `lockstep dev`.

use super::accounts::Access;
use crate::args::Apply;
use crate::output::{confirm, note, print, say, table};
use anyhow::{Context as _, Result, anyhow, bail};
use provision::{Plan, partition};
use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use template::{Environment, Known, Problem, Stack, TEMPLATE_BYTES_MAX, Template, UnknownTypes};

/// Exit code of `--check` if there is a difference.
const DIFFERS: u8 = 3;

/// The default account of a development cluster.
pub(super) const ACCOUNT_DEFAULT: &str = "000000000000";

/// A template with the values for its parameters.
pub struct StackFile {
    path: PathBuf,
    text: String,
    name: String,
    parameters: BTreeMap<String, String>,
    unknown: UnknownTypes,
}

/// Runs the command.
///
/// # Errors
/// If the template has an error, or the cluster rejects a call. Earlier changes are kept, and the next run continues.
pub fn run(arguments: Apply) -> Result<ExitCode> {
    let file = StackFile::read(
        &arguments.file,
        &arguments.parameter,
        arguments.stack.as_deref(),
        arguments.skip_unknown_types,
    )?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(apply(&arguments, file))
}

async fn apply(arguments: &Apply, file: StackFile) -> Result<ExitCode> {
    let mut caller = arguments.caller.clone();
    // A script that passes an unset variable gives an empty Region, which counts as none.
    caller.region.take_if(|region| region.is_empty());
    let access = Access::of(&caller.settings()?)?;
    let own_account = access.own_account().await?;

    let stack = file.stack_in(&access, own_account.as_deref().unwrap_or(ACCOUNT_DEFAULT)).await?;
    let accounts = access.accounts(stack.accounts(), own_account.as_deref())?;
    let plan = Plan::new(&stack, &accounts).await?;
    if arguments.check {
        say(&plan.text());
        return Ok(if plan.is_done() { ExitCode::SUCCESS } else { DIFFERS.into() });
    }

    note(&plan.text());
    if !plan.is_done() && !arguments.yes && !confirm("Make these changes?")? {
        bail!("nothing was changed");
    }
    print_outputs(&stack, &plan.execute(note).await?)?;
    Ok(ExitCode::SUCCESS)
}

/// Applies a template to a development cluster, as the root user of each account.
///
/// # Errors
/// If the cluster rejects a call.
pub async fn seed(file: &StackFile, endpoint: &str, region: &str, account: &str) -> Result<()> {
    let endpoint = endpoint.to_owned();
    let region = region.to_owned();
    let access = Access { endpoint, fallback_endpoints: Vec::new(), region, provider: None, authorities: None };
    let stack = &file.stack_in(&access, account).await?;
    let accounts = access.accounts(stack.accounts(), None)?;
    let known = Plan::new(stack, &accounts).await?.execute(note).await?;
    print_outputs(stack, &known)
}

impl StackFile {
    /// Reads a template. The default name of the stack is the file's name, with hyphens for characters that are not allowed.
    ///
    /// # Errors
    /// If the template has errors. The message lists each with its line.
    pub fn read(path: &Path, parameters: &[String], name: Option<&str>, skips_unknown_types: bool) -> Result<Self> {
        let file = File::open(path).with_context(|| format!("{} cannot be read", path.display()))?;
        let text = textfile::read_from(file, path, TEMPLATE_BYTES_MAX as u64)?.to_string();

        let name_from_file = || path.file_stem().unwrap_or_default().to_string_lossy().replace(is_no_name_part, "-");
        let name = name.map_or_else(name_from_file, str::to_owned);
        let parameter = |text: &String| {
            let (name, value) = text.split_once('=').context("--parameter must have the form NAME=VALUE")?;
            Ok((name.to_owned(), value.to_owned()))
        };
        let unknown = if skips_unknown_types { UnknownTypes::Skip } else { UnknownTypes::Reject };
        let parameters = parameters.iter().map(parameter).collect::<Result<_>>()?;

        let file = Self { path: path.to_owned(), text, name, parameters, unknown };
        file.template()?.skipped().iter().for_each(|(id, kind)| note(&format!("skipped {kind} {id}")));
        Ok(file)
    }

    fn template(&self) -> Result<Template> {
        Template::parse_with(&self.text, &self.parameters, self.unknown)
            .map_err(|problems| unusable(&self.path, &problems))
    }

    /// Validates the stack without a cluster, unless the template needs values from there.
    ///
    /// # Errors
    /// If a parameter has no value, a reference has no target, or the stack's name is invalid.
    pub fn check(&self, region: &str, account: &str) -> Result<()> {
        let template = self.template()?;
        if template.stored_parameters(&self.parameters).is_empty() && !template.has_imports() {
            let [stack, region, partition, account] =
                [&self.name, region, partition(region), account].map(str::to_owned);
            self.stack(template, Environment { stack, region, partition, account, ..Environment::default() })?;
        }
        Ok(())
    }

    /// Returns the stack for a cluster. `account` has the stored parameters, and gets the resources for which the template has no account.
    async fn stack_in(&self, access: &Access, account: &str) -> Result<Stack> {
        let template = self.template()?;
        let client = access.account(account)?;
        let mut environment = provision::environment(&client, &self.name, &template, &self.parameters).await?;
        if template.has_imports() {
            environment.exports = client.exports().await?;
        }
        self.stack(template, environment)
    }

    fn stack(&self, template: Template, environment: Environment) -> Result<Stack> {
        Stack::new(template, &self.parameters, environment).map_err(|problems| unusable(&self.path, &problems))
    }
}

fn is_no_name_part(letter: char) -> bool {
    !letter.is_ascii_alphanumeric()
}

fn unusable(path: &Path, problems: &[Problem]) -> anyhow::Error {
    let lines: Vec<String> = problems.iter().map(ToString::to_string).collect();
    anyhow!("the template {} cannot be used:\n{}", path.display(), lines.join("\n"))
}

/// Prints the outputs of the template, including secrets, because a secret access key cannot be read again.
fn print_outputs(stack: &Stack, known: &Known) -> Result<()> {
    let outputs = stack.outputs(known)?;
    if outputs.is_empty() {
        return Ok(());
    }
    let value = |value: Option<String>| value.unwrap_or_else(|| "(shown once, when it was created)".to_owned());
    print(&table(&[], outputs.into_iter().map(|output| [output.name, value(output.value)])))?;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stack_is_named_like_its_file() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("my_app.v2.yaml");
        std::fs::write(&path, "Resources: {K: {Type: 'AWS::KMS::Key'}}").expect("written");
        let read = |parameters: &[&str], name| {
            let parameters: Vec<String> = parameters.iter().map(|text| (*text).to_owned()).collect();
            StackFile::read(&path, &parameters, name, false)
                .and_then(|file| file.check("us-east-1", ACCOUNT_DEFAULT).map(|()| file.name))
        };
        for (parameters, name, expected) in [
            (&[][..], None, "my-app-v2"),
            (&[], Some("other"), "other"),
            (
                &[],
                Some("a_b"),
                "the template FILE cannot be used:\nthe stack cannot have the name a_b: it starts with a letter, and has letters, \
                 digits and hyphens",
            ),
            (&["Team"], None, "--parameter must have the form NAME=VALUE"),
            (&["Team=a=b"], None, "the template FILE cannot be used:\nthe template has no parameter Team"),
        ] {
            let found = read(parameters, name).unwrap_or_else(|cause| cause.to_string());
            assert_eq!(found, expected.replace("FILE", &path.display().to_string()));
        }
    }
}
