//! Generates `docs/reference.md` from the command line's definition. `UPDATE_EXPECT=1` rewrites the page.

use crate::args::Cli;
use clap::{Arg, Command, CommandFactory as _};
use std::fmt::Write as _;

const HEAD: &str = "# Command reference

Every command of the program, as `--help` describes it. Results go to standard output, everything else to standard error.

## Exit codes

| code | meaning |
| --- | --- |
| 0 | success |
| 1 | failure, or `audit verify` has found a fault |
| 2 | wrong arguments |
| 3 | a check has found something. `status`: a node is down, or not ready with `--ready`. `apply --check` and `import --dry-run`: there are differences. `check`: a violation. `bench`: no rate has held. `operator` commands: see their descriptions |

`exec` and `dev` exit with the code of their command.
";

/// Escapes text for a cell of a Markdown table.
fn escaped(text: Option<&clap::builder::StyledStr>) -> String {
    text.map(ToString::to_string).unwrap_or_default().replace('|', "\\|").replace('<', "&lt;").replace('\n', " ")
}

fn row(argument: &Arg) -> String {
    let defaults: Vec<_> = argument.get_default_values().iter().map(|value| value.to_string_lossy()).collect();
    let choices: Vec<_> = argument.get_possible_values().iter().map(|value| value.get_name().to_owned()).collect();
    let mut text = escaped(argument.get_help()).trim_end_matches('.').to_owned();
    for (label, values) in [("One of", choices.join(", ")), ("Default", defaults.join(","))] {
        if argument.get_action().takes_values() && !values.is_empty() {
            write!(text, ". {label}: {values}").unwrap();
        }
    }
    format!("| `{argument}` | {text} |\n")
}

/// `inherited` are the options that the parent has listed.
fn describe(command: &Command, name: &str, inherited: &[&str], page: &mut String) {
    write!(
        page,
        "\n{} {name}\n\n{}.\n",
        if name.matches(' ').count() > 1 { "###" } else { "##" },
        escaped(command.get_about()).trim_end_matches('.')
    )
    .unwrap();

    let own = command
        .get_arguments()
        .filter(|argument| !argument.is_hide_set() && !inherited.contains(&argument.get_id().as_str()));
    let rows: String = own.map(row).collect();
    if !rows.is_empty() {
        write!(page, "\n| argument | meaning |\n| --- | --- |\n{rows}").unwrap();
    }

    let global =
        command.get_arguments().filter(|argument| argument.is_global_set()).map(|argument| argument.get_id().as_str());
    let inherited: Vec<_> = global.chain(inherited.iter().copied()).collect();
    for inner in command.get_subcommands().filter(|inner| !inner.is_hide_set() && inner.get_name() != "help") {
        describe(inner, &format!("{name} {}", inner.get_name()), &inherited, page);
    }
}

#[test]
fn the_reference_is_current() {
    let mut program = Cli::command();
    let mut page = HEAD.to_owned();
    program.build();
    for command in program.get_subcommands().filter(|command| command.get_name() != "help") {
        describe(command, &format!("lockstep {}", command.get_name()), &["help", "version"], &mut page);
    }
    expect_test::expect_file![concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/reference.md")].assert_eq(&page);
}
