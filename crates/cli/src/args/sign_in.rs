//! The arguments of single sign-on.

use super::Caller;
use crate::output::Output;
use clap::{Args, Subcommand};
use std::path::PathBuf;

#[derive(Args)]
pub struct SignedIn {
    /// The profile of the sign-in. The default is AWS_PROFILE if `login` has written that, and otherwise lockstep.
    #[arg(long, value_parser = profile)]
    pub profile: Option<String>,
}

#[derive(Args)]
pub struct Login {
    #[command(flatten)]
    pub signed_in: SignedIn,
    /// The URL of the cluster. The default is that of the profile's last sign-in, then AWS_ENDPOINT_URL, then that of the project
    /// file, then http://127.0.0.1:4566.
    #[arg(long)]
    pub endpoint: Option<String>,
    /// A file with the cluster's CA certificates. The default is that of the last sign-in, then AWS_CA_BUNDLE.
    #[arg(long)]
    pub ca_bundle: Option<PathBuf>,
    /// The Region of the profile. The default is the cluster's.
    #[arg(long)]
    pub region: Option<String>,
    /// The account. The default is the one that the cluster was created with.
    #[arg(long)]
    pub account: Option<String>,
    /// The name or URL of the identity provider, if there are several.
    #[arg(long)]
    pub provider: Option<String>,
    /// The name or ARN of the role, if there are several.
    #[arg(long)]
    pub role: Option<String>,
    /// Shows a code for a browser on another machine. This is the default over SSH, unless --port is given.
    #[arg(long, conflicts_with = "port")]
    pub device: bool,
    /// The port of the redirect URI http://localhost:PORT/callback. The default is 8251.
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..))]
    pub port: Option<u16>,
}

#[derive(Args)]
pub struct Whoami {
    #[command(flatten)]
    pub caller: Caller,
    /// The format of the result.
    #[arg(short, long, value_enum, default_value_t = Output::Table)]
    pub output: Output,
}

#[derive(Subcommand)]
pub enum Sso {
    /// Lets people sign in through an OpenID Connect provider, and creates it in IAM if it is missing. With the same client id as
    /// before, options that are left out keep their values.
    Connect(Connect),
    /// Lists the providers of the caller's account.
    List(Whoami),
    /// Disables sign-in through a provider, and ends its sign-ins with all their sessions at once. The provider stays in IAM.
    Disconnect {
        /// The issuer.
        url: String,
        #[command(flatten)]
        caller: Caller,
    },
}

#[derive(Args)]
pub struct Connect {
    /// The issuer, exactly as the provider spells it, such as https://login.example.com/realms/corp.
    pub url: String,
    /// The id of the cluster's client at the provider.
    #[arg(long)]
    pub client_id: String,
    /// A file with the client's secret, or - for standard input. A public client has none.
    #[arg(long)]
    pub client_secret_file: Option<PathBuf>,
    /// A second client for the device flow, as Google needs.
    #[arg(long)]
    pub device_client_id: Option<String>,
    /// A file with that client's secret.
    #[arg(long, requires = "device_client_id")]
    pub device_client_secret_file: Option<PathBuf>,
    /// The label of the sign-in button. The default is the issuer's host.
    #[arg(long)]
    pub name: Option<String>,
    /// The SHA-1 fingerprint of the provider's CA certificate, if the nodes do not trust it. Can be repeated.
    #[arg(long, value_parser = thumbprint)]
    pub thumbprint: Vec<String>,
    /// A scope to request in addition to openid. Can be repeated. The default is email and profile.
    #[arg(long)]
    pub scope: Vec<String>,
    /// The claim that names a person. The default is email, then preferred_username, then sub.
    #[arg(long)]
    pub name_claim: Option<String>,
    /// How many hours a sign-in lasts, up to 24. The default is 8.
    #[arg(long, value_parser = clap::value_parser!(i32).range(1..=24))]
    pub hours: Option<i32>,
    #[command(flatten)]
    pub caller: Caller,
}

#[derive(Subcommand)]
pub enum Sessions {
    /// Ends all sessions of a person or role at once, on every node. Does not prevent new sessions.
    #[command(group = clap::ArgGroup::new("whose").required(true))]
    Revoke {
        /// The person, as audit records have it in sourceIdentity, or an IAM user. Sign-ins end too, but access keys do not.
        #[arg(long, group = "whose")]
        person: Option<String>,
        /// The name of the role.
        #[arg(long, group = "whose")]
        role: Option<String>,
        #[command(flatten)]
        caller: Caller,
    },
}

/// The name becomes part of a file name and of a command line.
fn profile(name: &str) -> Result<String, &'static str> {
    let is_plain = name.chars().all(|letter| letter.is_ascii_alphanumeric() || "_.@+-".contains(letter));
    let fits = is_plain && name.len() <= 64 && name.starts_with(|letter: char| letter.is_ascii_alphanumeric());
    fits.then(|| name.to_owned()).ok_or("use up to 64 letters, digits and _.@+-, and begin with a letter or digit")
}

/// Also takes OpenSSL's line, `sha1 Fingerprint=59:0A:…`.
fn thumbprint(text: &str) -> Result<String, &'static str> {
    let digits = text.rsplit('=').next().unwrap_or(text).trim().replace(':', "").to_ascii_lowercase();
    let fits = digits.len() == 40 && digits.bytes().all(|digit| digit.is_ascii_hexdigit());
    fits.then_some(digits)
        .ok_or("a SHA-1 fingerprint has 40 hex digits: openssl x509 -noout -fingerprint -sha1 -in ca.pem")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_thumbprint_can_be_pasted_from_openssl() {
        assert_eq!(thumbprint(&format!("sha1 Fingerprint={}\n", ["0A"; 20].join(":"))), Ok("0a".repeat(20)));
        assert!(thumbprint(&"0a".repeat(32)).is_err());
    }

    #[test]
    fn a_profile_is_no_path_and_no_option() {
        assert_eq!(
            ["prod.eu", "../a", "-a", "a b", ""].map(|name| profile(name).is_ok()),
            [true, false, false, false, false]
        );
    }
}
