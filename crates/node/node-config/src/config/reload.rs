//! The options that a running node reloads from its file, and the handle through which its tasks read them.

use super::{Config, ConfigError, Limits, Listen, Log, Tls};
use arc_swap::ArcSwap;
use serde_json::Value;
use std::collections::BTreeSet;
use std::sync::Arc;

/// The sections in which single options are named.
const SECTIONS: [&str; 4] = ["listen", "tls", "limits", "log"];

/// The configuration that a node runs with now. Code that supports a reload reads it for each use.
#[derive(Clone)]
pub struct LiveConfig(Arc<ArcSwap<Config>>);

impl LiveConfig {
    /// Begins with the configuration that the node has started with.
    pub fn new(config: Config) -> Self {
        Self(Arc::new(ArcSwap::from_pointee(config)))
    }

    /// The present configuration. A later reload does not change the returned value.
    pub fn get(&self) -> Arc<Config> {
        self.0.load_full()
    }

    /// Replaces the configuration for all clones.
    pub fn set(&self, config: Config) {
        self.0.store(Arc::new(config));
    }
}

impl Config {
    /// This configuration with those options of `file` that need no restart.
    ///
    /// # Errors
    /// [`ConfigError::Value`] if they do not fit the options that stay.
    pub fn reloaded(&self, file: &Self) -> Result<Self, ConfigError> {
        let own = self.clone();
        let file = file.clone();
        let Limits { snapshot_entries, log_tail_entries, heartbeat_ms, disk_reserve_bytes, .. } = own.limits;
        let Listen { trusted_proxies, proxy_protocol, .. } = file.listen;
        let names = file.tls.map(|tls| tls.names);
        let reloaded = Self {
            listen: Listen { trusted_proxies, proxy_protocol, ..own.listen.clone() },
            tls: own.tls.clone().map(|tls| Tls { names: names.unwrap_or_else(|| tls.names.clone()), ..tls }),
            limits: Limits { snapshot_entries, log_tail_entries, heartbeat_ms, disk_reserve_bytes, ..file.limits },
            log: Log { format: own.log.format, ..file.log },
            buckets: file.buckets,
            local_buckets: file.local_buckets,
            s3_buckets: file.s3_buckets,
            syslog_buckets: file.syslog_buckets,
            backup: file.backup,
            rotation_functions: file.rotation_functions,
            database_rotators: file.database_rotators,
            webhook_rotators: file.webhook_rotators,
            event_webhooks: file.event_webhooks,
            event_commands: file.event_commands,
            ..own
        };
        reloaded.validate()?;
        Ok(reloaded)
    }

    /// The names of the options in which two configurations differ, sorted.
    pub fn differences(&self, other: &Self) -> Vec<String> {
        // Only a path that is not UTF-8 cannot be serialized, and TOML has none.
        let [own, other] = [self, other].map(|config| serde_json::to_value(config).unwrap_or_default());
        let expand = |name: String| match (&own[&name], &other[&name]) {
            (own @ Value::Object(_), other @ Value::Object(_)) if SECTIONS.contains(&name.as_str()) => {
                differing(own, other).map(|option| format!("{name}.{option}")).collect()
            }
            _ => vec![name],
        };
        differing(&own, &other).flat_map(expand).collect()
    }
}

/// The members in which two objects differ.
fn differing<'a>(own: &'a Value, other: &'a Value) -> impl Iterator<Item = String> + 'a {
    let names: BTreeSet<&String> =
        [own, other].into_iter().filter_map(Value::as_object).flat_map(|one| one.keys()).collect();
    names.into_iter().filter(|name| own[*name] != other[*name]).cloned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(listen: &str, rest: &str) -> Config {
        let text = format!(
            "name = \"a\"\nzone = \"a\"\nregion = \"us-east-1\"\ndata_dir = \"/data\"\n[seal]\nkind = \"dev\"\n\
             [listen]\nclients = \"127.0.0.1:1\"\npeers = \"127.0.0.1:2\"\n{listen}\n{rest}"
        );
        Config::parse(&text, "t.toml".as_ref()).unwrap()
    }

    #[test]
    fn a_reload_takes_some_options_and_names_the_rest() {
        let running = config("metrics = \"127.0.0.1:3\"", "");
        let file = config(
            "metrics = \"127.0.0.1:4\"\ntrusted_proxies = [\"10.0.0.1\"]",
            "[limits]\nconnections = 7\nheartbeat_ms = 200\n[log]\nfilter = \"debug\"\nformat = \"json\"\n\
             [backup]\nbucket = \"b\"\n[tls]\ncertificate = \"cluster\"",
        );
        let reloaded = running.reloaded(&file).unwrap();
        assert_eq!(
            running.differences(&reloaded),
            ["backup", "limits.connections", "listen.trusted_proxies", "log.filter"]
        );
        assert_eq!(reloaded.differences(&file), ["limits.heartbeat_ms", "listen.metrics", "log.format", "tls"]);
    }
}
