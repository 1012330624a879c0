//! `delete --recursive`: deletes all parameters below a path.

use super::commit::{commit, parameters, preview};
use crate::args::ChangeOptions;
use crate::endpoints::Service;
use crate::server::Server;
use anyhow::Result;
use transfer::Kind;
use transfer::folder::Proposal;
use transfer::place::Place;

pub async fn delete(path: &str, yes: bool, options: &ChangeOptions) -> Result<()> {
    let server = Server::Cluster(options.shown.caller.client_for(&[Service::Ssm])?);
    let place = Place::new(Kind::Parameter, path, &server)?;
    let proposal = Proposal::deletion(&place).await?;

    preview(&proposal);
    let mut report = commit(&place, &proposal, yes, options).await?;
    if !options.dry_run {
        report.summary = format!("Deleted {} below {}.", parameters(proposal.steps.len()), place.path);
    }
    report.print(options)
}
