//! The section `[seal]`, or several sections `[[seal]]`.

use super::Config;
use super::value::{ConfigError, invalid_value, is_https_or_loopback, require_absolute};
use crypto::SharesKey;
use keystore::SealModule;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use std::fmt;
use std::path::{Path, PathBuf};

/// The seals of a node. Each of them decrypts its secrets.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Seals(Vec<SealConfig>);

/// The seal that protects the secrets on a node's disk.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, tag = "kind", rename_all = "lowercase")]
pub enum SealConfig {
    /// A constant that everyone knows. For dev clusters alone.
    Dev,
    /// 32 bytes in a file that only this user may read.
    File {
        /// The key file, which `lockstep operator seal-key` creates.
        path: PathBuf,
    },
    /// A key in shares, which people keep.
    Shares {
        /// The public key, as `lockstep operator seal shares` prints it.
        public_key: String,
        /// Rejects snapshot files and backups that shares open, unless their MAC proves their origin.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        require_mac: bool,
    },
    /// The other nodes of the cluster. Only beside another seal.
    Peers,
    /// A key in a PKCS#11 token.
    Pkcs11(SealModule),
    /// A key of a KMS: AWS's, or another cluster's.
    Kms(KmsSeal),
}

/// A key of a KMS.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KmsSeal {
    /// The key's id, its ARN or an alias.
    pub key_id: String,
    /// The KMS, such as `https://kms.eu-central-1.amazonaws.com`.
    pub url: String,
    /// The Region for signatures.
    pub region: String,
    /// A file with an access key, of the form of `~/.aws/credentials`.
    pub credentials: PathBuf,
    /// Authorities of the server's certificate, as a PEM file; the system's if there is none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ca: Option<PathBuf>,
}

impl Seals {
    /// The seals, in the order of the configuration.
    pub fn iter(&self) -> impl Iterator<Item = &SealConfig> {
        self.0.iter()
    }

    /// The sets of shares among them.
    pub fn shares_keys(&self) -> Vec<SharesKey> {
        self.iter().filter_map(SealConfig::shares_key).collect()
    }

    /// True if one of them has `require_mac`.
    pub fn require_mac(&self) -> bool {
        self.iter().any(|seal| matches!(seal, SealConfig::Shares { require_mac: true, .. }))
    }
}

impl From<SealConfig> for Seals {
    fn from(seal: SealConfig) -> Self {
        Self(vec![seal])
    }
}

/// True if this is the only seal.
impl PartialEq<SealConfig> for Seals {
    fn eq(&self, seal: &SealConfig) -> bool {
        self.0 == [seal.clone()]
    }
}

impl Serialize for Seals {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self.0.as_slice() {
            [seal] => seal.serialize(serializer),
            several => several.serialize(serializer),
        }
    }
}

impl<'de> Deserialize<'de> for Seals {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        struct OneOrSeveral;

        impl<'de> Visitor<'de> for OneOrSeveral {
            type Value = Seals;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a section [seal], or sections [[seal]]")
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Seals, A::Error> {
                SealConfig::deserialize(MapAccessDeserializer::new(map)).map(Seals::from)
            }

            fn visit_seq<A: SeqAccess<'de>>(self, seq: A) -> Result<Seals, A::Error> {
                Vec::deserialize(SeqAccessDeserializer::new(seq)).map(Seals)
            }
        }

        deserializer.deserialize_any(OneOrSeveral)
    }
}

impl Config {
    /// This configuration with the seals of another file, whose other options are ignored.
    pub fn with_seals_of(&self, path: &Path) -> Result<Self, ConfigError> {
        #[derive(Deserialize)]
        struct Sections {
            seal: Seals,
        }

        let text =
            textfile::read(path).map_err(|error| ConfigError::Unreadable { path: error.path, cause: error.cause })?;
        let Sections { seal } = toml::from_str(&text).map_err(|mut cause| {
            // The error would quote a line, and the operator may have named a file with a PIN or credentials by mistake.
            cause.set_input(None);
            ConfigError::Shape { path: path.to_owned(), cause: Box::new(cause) }
        })?;
        let config = Self { seal, ..self.clone() };
        config.validate_seals()?;
        Ok(config)
    }

    pub(super) fn validate_seals(&self) -> Result<(), ConfigError> {
        let Seals(seals) = &self.seal;
        if seals.iter().all(|seal| *seal == SealConfig::Peers) {
            return Err(invalid_value(
                "seal",
                "peers",
                "a seal that opens the first node, too: file, shares, pkcs11 or kms",
            ));
        }
        if seals.len() > 1 && seals.contains(&SealConfig::Dev) {
            return Err(invalid_value("seal", "dev", "the only seal, or another kind"));
        }
        seals.iter().try_for_each(|seal| self.validate_seal(seal))
    }

    fn validate_seal(&self, seal: &SealConfig) -> Result<(), ConfigError> {
        match seal {
            SealConfig::Dev | SealConfig::Peers => Ok(()),
            SealConfig::File { path } => require_absolute("seal.path", path),
            SealConfig::Shares { public_key, .. } => {
                let rule = "the public key that `lockstep operator seal shares` prints";
                public_key
                    .parse::<SharesKey>()
                    .map(drop)
                    .map_err(|_| invalid_value("seal.public_key", public_key, rule))
            }
            SealConfig::Pkcs11(SealModule { library, token, key, pin }) => {
                require_absolute("seal.library", library)?;
                require_absolute("seal.pin", pin)?;
                if key.is_empty() {
                    return Err(invalid_value("seal.key", key, "the label of a key"));
                }
                // A login is for all sessions of a process. An account could otherwise use the seal's.
                let is_taken = self.security_modules.iter().any(|module| module.token == *token);
                if token.is_empty() || is_taken {
                    return Err(invalid_value(
                        "seal.token",
                        token,
                        "the label of a token that no [[security_modules]] has",
                    ));
                }
                Ok(())
            }
            SealConfig::Kms(KmsSeal { key_id, url, credentials, ca, .. }) => {
                require_absolute("seal.credentials", credentials)?;
                ca.iter().try_for_each(|ca| require_absolute("seal.ca", ca))?;
                if key_id.is_empty() {
                    return Err(invalid_value("seal.key_id", key_id, "the id of a KMS key, its ARN or an alias"));
                }
                if is_https_or_loopback(url) {
                    Ok(())
                } else {
                    Err(invalid_value("seal.url", url, "an https URL: keys are sent there"))
                }
            }
        }
    }
}

impl SealConfig {
    /// The set of a seal with shares.
    pub fn shares_key(&self) -> Option<SharesKey> {
        let Self::Shares { public_key, .. } = self else { return None };
        public_key.parse().ok()
    }

    /// The kind, as in the configuration.
    pub fn kind(&self) -> &'static str {
        match self {
            Self::Dev => "dev",
            Self::File { .. } => "file",
            Self::Shares { .. } => "shares",
            Self::Peers => "peers",
            Self::Pkcs11(_) => "pkcs11",
            Self::Kms(_) => "kms",
        }
    }
}
