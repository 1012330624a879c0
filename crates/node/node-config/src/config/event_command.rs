//! Commands on the node that rules of EventBridge can have as targets.

use super::Config;
use super::value::{ConfigError, invalid_value, require_absolute};
use serde::{Deserialize, Serialize};
use state_machine::AccountId;
use std::path::PathBuf;

/// A command that gets events on its standard input.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EventCommand {
    /// Its name in the ARN of a target, `arn:aws:ssm:REGION:ACCOUNT:document/NAME`.
    pub name: String,
    /// The only account whose rules can have it as a target.
    pub account: String,
    /// The program. The leader runs it, as the user of the node.
    pub program: PathBuf,
    /// Its arguments.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub arguments: Vec<String>,
}

impl Config {
    pub(super) fn validate_event_commands(&self) -> Result<(), ConfigError> {
        let mut names = Vec::new();
        for EventCommand { name, account, program, .. } in &self.event_commands {
            let is_name_byte = |b: u8| b.is_ascii_alphanumeric() || b"-_.".contains(&b);
            if name.is_empty() || !name.bytes().all(is_name_byte) || names.contains(&(name, account)) {
                return Err(invalid_value(
                    "event_commands.name",
                    name,
                    "a name that no other command of the account has",
                ));
            }
            if account.parse::<AccountId>().is_err() {
                return Err(invalid_value("event_commands.account", account, "twelve digits"));
            }
            require_absolute("event_commands.program", program)?;
            names.push((name, account));
        }
        Ok(())
    }
}
