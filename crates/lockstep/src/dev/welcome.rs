//! The text on the screen when the cluster is ready.

use super::layout::Layout;
use crate::installation;
use crate::status::{NodeStatus, as_table};
use std::path::Path;

/// Returns the whole text.
pub fn text(endpoint: &str, layout: &Layout, nodes: &[NodeStatus], data: &Path, ephemeral: bool) -> String {
    let zones = match layout.zones.len() {
        1 => "1 zone".to_owned(),
        count => format!("{count} zones"),
    };
    let kept = if ephemeral { ", removed when this command ends" } else { "" };
    let starts: Vec<String> =
        layout.zones.iter().zip(nodes).map(|(zone, node)| kill_and_restart_commands(zone, node)).collect();
    format!(
        "\nLockstep is up: {zones} of {regions}, account {account}, endpoint {endpoint}\n\
         \n{table}\n\
         \nPoint a client at it:\n\
         \x20 export AWS_ENDPOINT_URL={endpoint} AWS_REGION={region} AWS_DEFAULT_REGION={region}\n\
         \x20 export AWS_ACCESS_KEY_ID=test AWS_SECRET_ACCESS_KEY=test\n\
         \x20 aws kms create-key --description demo\n\
         \nOr open the console: {endpoint}/console/\n\
         \nBreak a zone (also: kill, pause, delay), and heal it:\n\
         \x20 lockstep zone partition leader\n\
         \x20 lockstep zone heal\n\
         \nOr kill a zone by hand, and start it again:\n{starts}\n\
         \n`lockstep status` shows the nodes. The data is in {data}{kept}.\n\
         {path}{build}^C ends the cluster.\n",
        path = path_hint().unwrap_or_default(),
        build = installation::unoptimized_warning().map(|warning| format!("Note: {warning}.\n")).unwrap_or_default(),
        regions = layout.regions().join(", "),
        region = layout.region,
        account = layout.account,
        table = as_table(nodes),
        starts = starts.join("\n"),
        data = data.display(),
    )
}

/// Returns the line that puts this program on the `PATH`, if it is not there.
fn path_hint() -> Option<String> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let directory = installation::directory_missing_from(&path, &std::env::current_exe().ok()?)?;
    let directory = quoted(&[directory.to_str()?.to_owned()]);
    Some(format!("To run this program as `lockstep`:\n  export PATH={directory}:\"$PATH\"\n"))
}

/// Returns the shell commands that kill and restart a zone.
fn kill_and_restart_commands(zone: &super::layout::Zone, node: &NodeStatus) -> String {
    let pid = node.pid.map_or_else(|| "PID".to_owned(), |pid| pid.to_string());
    let line = zone.start_line().map(|line| quoted(&line)).unwrap_or_default();
    format!("  {}:  kill -9 {pid}\n      {line}", zone.zone)
}

/// Quotes a command line for a shell.
pub fn quoted(line: &[String]) -> String {
    let plain = |c: char| c.is_ascii_alphanumeric() || "/._-=:,+@%".contains(c);
    let quote = |word: &String| match !word.is_empty() && word.chars().all(plain) {
        true => word.clone(),
        false => format!("'{}'", word.replace('\'', r"'\''")),
    };
    line.iter().map(quote).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_shell_reads_a_quoted_line_as_it_was() {
        let line = ["/a b/c", "it's", "", "$HOME", "plain-1.2/x", "`x`;*"].map(str::to_owned);
        let script = format!("printf '%s\\n' {}", quoted(&line));
        let output = std::process::Command::new("sh").args(["-c", &script]).output().expect("sh runs");
        let read: Vec<String> = String::from_utf8(output.stdout).expect("text").lines().map(str::to_owned).collect();
        assert_eq!(read, line);
    }
}
