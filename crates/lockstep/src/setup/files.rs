//! The files of a new node: its configuration, with the seal's key and the cluster's CA certificate beside it.

use super::found::Settings;
use crate::args::{DEFAULT_CONFIG, Machine};
use crate::status::DEFAULT_DATA;
use anyhow::{Context as _, Result, ensure};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use node::{Config, DataDirectory, JoinToken, SealConfig};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use toml::Value;

/// Ports of a new node.
const CLIENTS_PORT: u16 = 8443;
const PEERS_PORT: u16 = 8444;
const METRICS_PORT: u16 = 9464;
/// Characters in a line of PEM (RFC 7468).
const PEM_LINE: usize = 64;
/// systemd gives the files here to the unit's user. They are read-only, and exist only while the unit runs.
const SYSTEMD_CREDENTIALS: &str = "/run/credentials";

/// Returns the node's configuration. Writes it, and makes the seal's key, if they do not exist.
///
/// # Errors
/// If a file cannot be written, or the existing configuration contradicts the command line.
pub fn configuration(path: &Path, machine: &Machine, token: Option<&JoinToken>) -> Result<Config> {
    let path = std::path::absolute(path)?;
    if path.exists() {
        let config = Config::load(&path)?;
        agrees(&config, machine, token).with_context(|| format!("{} exists", path.display()))?;
        make_seal_keys(&config)?;
        return Ok(config);
    }

    let settings = Settings::complete(machine, token)?;
    let directory = path.parent().context("--config must name a file")?;
    let text = text(&settings, directory, &data_directory(&path));
    let config = Config::parse(&text, &path)?;

    let advice = || format!("cannot write {}: use root, or choose a writable file with --config", path.display());
    if !directory.exists() {
        std::fs::create_dir_all(directory).with_context(advice)?;
        // The umask of this process keeps everybody out. The node's user reads the configuration, and clients read ca.pem.
        std::fs::set_permissions(directory, std::fs::Permissions::from_mode(0o755)).with_context(advice)?;
    }
    make_seal_keys(&config).with_context(advice)?;
    DataDirectory::replace(&path, text.as_bytes()).with_context(advice)?;
    Ok(config)
}

/// Makes the missing key files of a new node's seals. No other key opens the data of an existing node.
fn make_seal_keys(config: &Config) -> Result<()> {
    if DataDirectory::identity_in(&config.data_dir).exists() {
        return Ok(());
    }
    for path in seal_keys(config).filter(|path| !path.exists()) {
        node::make_seal_key(path)?;
    }
    Ok(())
}

/// The key files of the node's seals, except those that systemd provides.
pub fn seal_keys(config: &Config) -> impl Iterator<Item = &Path> {
    config.seal.iter().filter_map(|seal| match seal {
        SealConfig::File { path } if !path.starts_with(SYSTEMD_CREDENTIALS) => Some(path.as_path()),
        _ => None,
    })
}

/// A new server on the default path has the default data directory. Otherwise, everything is beside the configuration.
fn data_directory(path: &Path) -> PathBuf {
    if path == Path::new(DEFAULT_CONFIG) { PathBuf::from(DEFAULT_DATA) } else { path.with_file_name("data") }
}

fn text(settings: &Settings, directory: &Path, data: &Path) -> String {
    let Settings { name, zone, region, address } = settings;
    let quoted = |text: &str| Value::from(text).to_string();
    let listen = |port| quoted(&SocketAddr::new(*address, port).to_string());
    // The metrics port has no authentication, so it listens on loopback.
    let metrics_address = if address.is_loopback() { *address } else { IpAddr::from(Ipv4Addr::LOCALHOST) };
    format!(
        "# This node's configuration. `lockstep server` wrote it once and does not change it. Changes take effect\n\
         # with `lockstep operator reload`, or when the node starts. Every option: https://{}/console/deploy/lockstep.toml\n\
         name = {}\nzone = {}\nregion = {}\ndata_dir = {}\n\n\
         [listen]\nclients = {}\npeers = {}\nmetrics = {}\n\n\
         # The cluster's own CA signs the certificate that clients see. They trust {}.\n[tls]\ncertificate = \"cluster\"\n\n\
         # Keep a copy of this key away from the machine: without it, the node's data cannot be decrypted.\n\
         [seal]\nkind = \"file\"\npath = {}\n",
        SocketAddr::new(*address, CLIENTS_PORT),
        quoted(name),
        quoted(zone),
        quoted(region),
        quoted(&data.display().to_string()),
        listen(CLIENTS_PORT),
        listen(PEERS_PORT),
        quoted(&SocketAddr::new(metrics_address, METRICS_PORT).to_string()),
        ca_file(directory).display(),
        quoted(&directory.join("seal.key").display().to_string()),
    )
}

/// Compares an existing configuration with the settings of the command line.
fn agrees(config: &Config, machine: &Machine, token: Option<&JoinToken>) -> Result<()> {
    let region = token.map(JoinToken::region).filter(|region| !region.is_empty()).or(machine.region.as_deref());
    let address = machine.address.map(|address| address.to_string());
    for (name, found, asked) in [
        ("name", &config.name, machine.name.as_deref()),
        ("zone", &config.zone, machine.zone.as_deref()),
        ("region", &config.region, region),
        ("listen.clients", &config.listen.clients.ip().to_string(), address.as_deref()),
    ] {
        let agrees = asked.is_none_or(|asked| asked == found);
        ensure!(agrees, "{name} is {found} in it, not {}. Change the file, or remove it", asked.unwrap_or_default());
    }
    Ok(())
}

/// Writes the certificate of the cluster's CA, for clients.
///
/// # Errors
/// If the file cannot be written.
pub fn write_ca(config: &Path, certificate: &[u8]) -> Result<PathBuf> {
    let path = ca_file(std::path::absolute(config)?.parent().context("--config must name a file")?);
    let text = BASE64_STANDARD.encode(certificate);
    let lines: Vec<&str> =
        (0..text.len()).step_by(PEM_LINE).map(|at| &text[at..text.len().min(at + PEM_LINE)]).collect();
    let pem = format!("-----BEGIN CERTIFICATE-----\n{}\n-----END CERTIFICATE-----\n", lines.join("\n"));

    DataDirectory::replace(&path, pem.as_bytes())?;
    std::fs::set_permissions(&path, std::fs::Permissions::from_mode(0o644))?;
    Ok(path)
}

fn ca_file(directory: &Path) -> PathBuf {
    directory.join("ca.pem")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine() -> Machine {
        Machine {
            account: None,
            region: Some("eu-central-1".to_owned()),
            nodes: 3,
            name: Some("zone-a".to_owned()),
            zone: None,
            address: Some(IpAddr::from([10, 0, 0, 1])),
        }
    }

    #[test]
    fn a_configuration_is_written_once_and_then_holds() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("näme \"1\"/lockstep.toml");
        let written = configuration(&path, &machine(), None).expect("written");
        assert_eq!((written.zone.as_str(), written.listen.metrics.to_string().as_str()), ("zone-a", "127.0.0.1:9464"));
        assert_eq!(written.data_dir, path.with_file_name("data"));
        node::check(&written).expect("its files can be used");
        let text = std::fs::read(&path).expect("there");
        let key = std::fs::read(path.with_file_name("seal.key"));
        assert_eq!(configuration(&path, &machine(), None).expect("read"), written);
        let other = Machine { name: Some("zone-b".to_owned()), ..machine() };
        let rejected = format!("{:#}", configuration(&path, &other, None).expect_err("another name"));
        assert!(rejected.contains("name is zone-a in it, not zone-b"), "{rejected}");
        assert_eq!(std::fs::read(&path).expect("there"), text);
        assert_eq!(std::fs::read(path.with_file_name("seal.key")).expect("there"), key.expect("there"));
    }

    #[test]
    fn only_a_node_without_data_gets_a_missing_seal_key() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("lockstep.toml");
        let key = temp.path().join("seal.key");
        let config = configuration(&path, &machine(), None).expect("written");
        for has_data in [false, true] {
            if has_data {
                std::fs::create_dir(&config.data_dir).expect("a directory");
                std::fs::write(DataDirectory::identity_in(&config.data_dir), "").expect("written");
            }
            std::fs::remove_file(&key).expect("there");
            configuration(&path, &machine(), None).expect("read");
            assert_eq!(key.exists(), !has_data);
        }
    }

    #[test]
    fn a_credential_of_systemd_is_left_alone() {
        let temp = tempfile::tempdir().expect("temp");
        let path = temp.path().join("lockstep.toml");
        let key = temp.path().join("seal.key");
        let config = configuration(&path, &machine(), None).expect("written");
        assert_eq!(seal_keys(&config).collect::<Vec<_>>(), [&key]);

        let text = std::fs::read_to_string(&path).expect("there");
        let text = text.replace(&key.display().to_string(), "/run/credentials/lockstep.service/seal.key");
        assert_eq!(seal_keys(&Config::parse(&text, &path).expect("valid")).count(), 0);
    }

    #[test]
    fn the_default_path_has_the_default_data_directory() {
        assert_eq!(data_directory(Path::new(DEFAULT_CONFIG)), Path::new(DEFAULT_DATA));
        assert_eq!(data_directory(Path::new("/srv/a.toml")), Path::new("/srv/data"));
    }
}
