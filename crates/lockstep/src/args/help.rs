//! The program's first page of help, with the commands in groups.

use super::{Cli, examples};
use clap::{Command, CommandFactory as _};

const GROUPS: &[(&str, &str)] = &[
    ("Values and keys", "secret parameter key"),
    ("Applications", "setup accept exec render certificate token vault-token kubernetes-kms"),
    ("Access", "access login logout whoami credentials sso sessions explain"),
    ("Resources", "apply import mirror events"),
    #[cfg(feature = "server")]
    ("Clusters", "dev zone server status operator audit"),
    ("Tests", "check bench"),
    ("Shell", "completions man"),
];

const EXIT_CODES: &str = "Exit codes: 0 success, 1 failure, 2 wrong arguments, 3 a check has found something. `exec` and `dev` return their command's.";

/// The definition of the command line.
pub fn command() -> Command {
    let program = examples::attach(Cli::command(), "").max_term_width(100).after_help(EXIT_CODES);
    let mut template = "{about-with-newline}\n{usage-heading} {usage}\n".to_owned();
    for &(heading, names) in GROUPS {
        let listed =
            names.split(' ').filter_map(|name| Some(Command::new(name).about(summary(program.find_subcommand(name)?))));
        let group = Command::new("").subcommands(listed).disable_help_subcommand(true).max_term_width(100);
        template += &format!("\n{heading}:\n{}", group.help_template("{subcommands}").render_help());
    }
    program.help_template(template + "\nOptions:\n{options}{after-help}\n\n`lockstep COMMAND --help` says more.")
}

/// The first sentence about a command.
fn summary(command: &Command) -> String {
    let about = command.get_about().map(ToString::to_string).unwrap_or_default();
    about.split(". ").next().unwrap_or_default().to_owned()
}

#[cfg(test)]
#[cfg(feature = "server")]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_in_one_group() {
        let mut grouped: Vec<_> = GROUPS.iter().flat_map(|(_, names)| names.split(' ')).collect();
        let program = Cli::command();
        let mut all: Vec<_> = program.get_subcommands().map(Command::get_name).collect();
        grouped.sort_unstable();
        all.sort_unstable();
        assert_eq!(grouped, all);
    }
}
