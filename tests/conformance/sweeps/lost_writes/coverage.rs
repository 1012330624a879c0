//! Every operation that the server offers, and every operator command, has a case, only reads, or is exempt.

use super::cases::Cases;
use crate::sweeps::plan::Request;
use anyhow::{Result, ensure};
use proto::{OperationInfo, ServiceInfo};
use std::collections::BTreeSet;
use std::process::Command;

/// Returns the findings. `requests` has every implemented operation of AWS.
pub(super) fn check(cases: &Cases, requests: &[Request]) -> Result<Vec<String>> {
    let mut offered: BTreeSet<String> = requests.iter().map(Request::label).collect();
    offered.extend(own_operations().map(|(label, ..)| label));
    offered.extend(commands("operator")?);

    let steps = cases.together.iter().chain(&cases.alone).flat_map(|script| &script.steps);
    let tested: BTreeSet<&String> = steps.filter(|step| !step.prepares).map(|step| &step.call).collect();

    let mut findings = Vec::new();
    for label in &offered {
        let listings = [tested.contains(label), cases.read_only.has(label), cases.exempt.contains_key(label)];
        match listings.into_iter().filter(|is_listed| *is_listed).count() {
            0 => findings.push(format!("NO CASE {label}: add it to lost_writes/cases.toml")),
            1 => {}
            _ => findings.push(format!("LISTED TWICE {label}: it has a case, or only reads, or is exempt")),
        }
    }

    let unknown = tested.into_iter().chain(cases.exempt.keys()).filter(|label| !offered.contains(*label));
    findings.extend(unknown.map(|label| format!("NOT OFFERED {label}")));
    Ok(findings)
}

/// Returns the operations that AWS does not have, each with its label.
pub(super) fn own_operations() -> impl Iterator<Item = (String, &'static ServiceInfo, &'static OperationInfo)> {
    proto::all_own_services().iter().flat_map(|&service| {
        let operations = service.operations.iter();
        operations.map(move |operation| (format!("{}:{}", service.name, operation.name), service, operation))
    })
}

/// Returns a command and all below it, from the program's help. Leaves out those that need a subcommand.
fn commands(command: &str) -> Result<Vec<String>> {
    let output = Command::new(tests::program()).args(command.split(' ')).arg("-h").output()?;
    ensure!(output.status.success(), "{command} has no help");
    let help = String::from_utf8(output.stdout)?;

    let mut all = Vec::new();
    if !help.contains("<COMMAND>") {
        all.push(command.to_owned());
    }

    // A name is indented by two spaces, and the rest of a long description by more.
    let section = help.lines().skip_while(|line| *line != "Commands:").take_while(|line| !line.is_empty());
    let names = section.filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    for name in names.filter(|name| !["", "help"].contains(name)) {
        all.extend(commands(&format!("{command} {name}"))?);
    }
    Ok(all)
}
