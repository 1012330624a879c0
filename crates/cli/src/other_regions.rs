//! Tells whether a revocation has reached the other Regions that share the identities.

use crate::output;
use client::{CallError, Client};
use serde::Serialize;
use serde_json::{Value, json};
use std::process::ExitCode;

/// The exit code while another Region may lack a revocation.
const UNCONFIRMED: u8 = 3;

/// Another Region that shares the identities.
#[derive(Serialize)]
pub struct OtherRegion {
    /// Its name.
    pub region: String,
    /// Why it may lack the change.
    pub doubt: Option<String>,
}

impl OtherRegion {
    /// A line for people.
    pub fn describe(&self) -> String {
        let region = &self.region;
        match &self.doubt {
            None => format!("{region} has the change, too."),
            Some(doubt) => format!("warning: not confirmed in {region}: {doubt}. Repeat a revocation there."),
        }
    }
}

/// Waits a few seconds for the Regions to get the changes of the caller's account.
pub(crate) async fn ask(client: &Client) -> Result<Vec<OtherRegion>, CallError> {
    let response = client.call("lockstep", "ListIdentityRegions", &json!({})).await?;
    let read = |entry: &Value| OtherRegion {
        region: entry["Region"].as_str().unwrap_or_default().to_owned(),
        doubt: entry["Doubt"].as_str().map(str::to_owned),
    };
    Ok(response["Regions"].as_array().into_iter().flatten().map(read).collect())
}

/// Prints where a revocation has arrived, and returns the command's exit code.
pub(crate) async fn report(client: &Client) -> ExitCode {
    let is_doubtful = match ask(client).await {
        Ok(regions) => {
            regions.iter().for_each(|region| output::note(&region.describe()));
            regions.iter().any(|region| region.doubt.is_some())
        }
        Err(cause) => {
            output::note(&format!("Other Regions were not checked: {cause}"));
            // An older node rejects the call, and so does any node after callers have revoked their own session.
            matches!(cause, CallError::NoAnswer(_))
        }
    };
    if is_doubtful { UNCONFIRMED.into() } else { ExitCode::SUCCESS }
}
