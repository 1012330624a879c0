//! Turns the paths and profiles of the command line into places.

use crate::args::{Caller, PathPair};
use crate::server::Server;
use crate::values::Kind;
use anyhow::{Context as _, Result};
use client::{Client, Settings};
use transfer::place::Place;

/// Returns the servers of the source and the destination.
pub fn servers(paths: &PathPair, caller: &Caller) -> Result<[Server; 2]> {
    let from = client_of(paths.from_profile.as_deref(), caller)?;
    let to = client_of(paths.to_profile.as_deref(), caller)?;
    Ok([from, to].map(Server::Cluster))
}

/// Returns the source and the destination.
pub fn pair<'a>(kind: Kind, paths: &PathPair, [from, to]: &'a [Server; 2]) -> Result<[Place<'a>; 2]> {
    let from = Place::new(kind.into(), &paths.from, from)?;
    let to = Place::new(kind.into(), &paths.to, to)?;
    from.check_layout(&to)?;
    Ok([from, to])
}

/// The profile has priority over variables. Otherwise AWS_ENDPOINT_URL would send both sides to one cluster.
fn client_of(profile: Option<&str>, caller: &Caller) -> Result<Client> {
    let Some(profile) = profile else { return caller.client() };
    let defaults = caller.settings()?.environment;
    let mut settings = Settings::of_profile(profile)?;

    let own = &mut settings.environment;
    own.endpoint = own.endpoint.take().or(defaults.endpoint);
    own.region = own.region.take().or(defaults.region);
    own.authorities = own.authorities.take().or(defaults.authorities);
    settings.client().build().with_context(|| format!("profile {profile}"))
}
