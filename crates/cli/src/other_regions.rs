//! Tells whether a revocation has reached the other Regions that share the identities.

use crate::output;
pub use access_grants::OtherRegion;
use access_grants::ask_other_regions;
use client::Client;
use std::process::ExitCode;
use std::time::Duration;

/// The exit code while another Region may lack a revocation.
const UNCONFIRMED: u8 = 3;
/// The longest that the question before a revocation delays it.
const QUESTION_TIMEOUT: Duration = Duration::from_secs(2);

/// Reports a revocation. It begins before the change, because callers who revoke their own session cannot ask afterwards.
pub(crate) struct Confirmation<'a> {
    client: &'a Client,
    /// True if there is no other Region, or if the node is of a release without confirmations.
    has_none_to_ask: bool,
}

impl<'a> Confirmation<'a> {
    pub(crate) async fn begin(client: &'a Client) -> Self {
        let has_none_to_ask = match tokio::time::timeout(QUESTION_TIMEOUT, ask_other_regions(client)).await {
            Ok(Ok(regions)) => regions.is_empty(),
            Ok(Err(cause)) => cause.is("UnknownOperation"),
            Err(_elapsed) => false,
        };
        Self { client, has_none_to_ask }
    }

    /// Prints where the revocation has arrived, and returns the command's exit code.
    pub(crate) async fn report(self) -> ExitCode {
        let is_doubtful = match ask_other_regions(self.client).await {
            Ok(regions) => {
                regions.iter().for_each(|region| output::note(&region.describe()));
                regions.iter().any(|region| region.doubt.is_some())
            }
            Err(cause) => {
                output::note(&format!("Other Regions were not checked: {cause}"));
                !self.has_none_to_ask && !cause.is("UnknownOperation")
            }
        };
        if is_doubtful { UNCONFIRMED.into() } else { ExitCode::SUCCESS }
    }
}
