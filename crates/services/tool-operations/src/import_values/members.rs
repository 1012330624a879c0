//! The members that the requests and responses of several jobs have.

use operation::Fault;
use serde::Serialize;
use transfer::Kind;
use transfer::file::env::Dialect;

/// Checks that a request is either a dry run, or has the token of one.
pub(super) fn check_step(is_dry_run: bool, preview_token: Option<&str>) -> Result<(), Fault> {
    if is_dry_run == preview_token.is_some() {
        return Err(Fault::validation("Specify either DryRun, or the PreviewToken that a dry run has returned."));
    }
    Ok(())
}

pub(super) fn kind(name: &str) -> Result<Kind, Fault> {
    match name {
        "Parameter" => Ok(Kind::Parameter),
        "Secret" => Ok(Kind::Secret),
        _ => Err(Fault::validation("Kind must be Parameter or Secret.")),
    }
}

pub(super) fn dialect(name: Option<&str>) -> Result<Option<Dialect>, Fault> {
    let unknown = || Fault::validation(format!("Dialect must be one of {}.", Dialect::list(&Dialect::ALL)));
    name.map(|name| Dialect::named(name).ok_or_else(unknown)).transpose()
}

/// A digest for a token.
pub(super) fn digest(input: &serde_json::Value) -> String {
    hex::encode(crypto::sha256(input.to_string().as_bytes()))
}

/// The name that the commands print.
pub(super) fn name_of(variant: impl Serialize) -> String {
    serde_json::to_value(variant)
        .ok()
        .and_then(|name| name.as_str().map(str::to_owned))
        .expect("a variant without fields")
}

/// The number of a parameter's version.
pub(super) fn version(number: u64) -> i64 {
    number.try_into().expect("Parameter Store has returned it as a signed number")
}
