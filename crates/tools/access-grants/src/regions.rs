//! Asks whether the changes of an account have reached the other Regions that share its identities.

use api::{Api, CallError};
use proto::cluster::v1::{IdentityRegion, ListIdentityRegionsRequest};
use serde::Serialize;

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
    let response = api::call(api, &ListIdentityRegionsRequest::default()).await?;
    let read = |entry: IdentityRegion| OtherRegion { region: entry.region().to_owned(), doubt: entry.doubt };
    Ok(response.regions.into_iter().map(read).collect())
}
