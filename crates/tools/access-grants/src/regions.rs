//! Asks whether the changes of an account have reached the other Regions that share its identities.

use serde::Serialize;
use serde_json::{Value, json};
use transfer::{Api, CallError, Request};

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
pub async fn ask_other_regions(api: &dyn Api) -> Result<Vec<OtherRegion>, CallError> {
    let response = api.send(Request::new("lockstep", "ListIdentityRegions", &json!({}))).await?;
    let read = |entry: &Value| OtherRegion {
        region: entry["Region"].as_str().unwrap_or_default().to_owned(),
        doubt: entry["Doubt"].as_str().map(str::to_owned),
    };
    Ok(response["Regions"].as_array().into_iter().flatten().map(read).collect())
}
