//! `lockstep login`: leads a person through the provider's pages, and keeps the sign-in for a profile.

use super::cache::{self, Cache, Cluster, SignIn};
use super::support::{self, printable, response};
use super::{aws_config, browser};
use crate::project::Project;
use crate::{args, endpoints, output};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use client::Client;
use proto::sign_in::v1::{FinishSignInRequest, FinishSignInResponse, ListSignInProvidersRequest, StartSignInRequest};
use std::io::IsTerminal as _;
use std::path::PathBuf;
use std::time::Duration;

const PORT_DEFAULT: u16 = 8_251;

/// The node ends a flow after this time.
const WAIT_MAX: Duration = Duration::from_secs(15 * 60);

/// Lets the browser get its page before this process ends.
const PAGE_TIME: Duration = Duration::from_millis(200);

/// Signs in.
///
/// # Errors
/// If the provider or the cluster rejects the person, or a file cannot be written.
pub async fn login(arguments: args::Login) -> Result<()> {
    let profile = &arguments.signed_in.name();
    aws_config::check(profile)?;
    let mut cluster = cluster(&arguments, profile, Cache::read(profile).ok().flatten().map(|cache| cache.cluster))?;
    let client = cluster.client()?;

    let request = ListSignInProvidersRequest { account: cluster.account.clone() };
    let listed = response(client.sign_in().list_sign_in_providers(request).await).map_err(|cause| {
        let advice =
            if cause.to_string().contains("UnknownIssuer") { ". Name the cluster's CA with --ca-bundle" } else { "" };
        anyhow!("{}: {cause}{advice}", cluster.endpoint)
    })?;
    ensure!(
        !listed.providers.is_empty(),
        "the account {} at {} has no single sign-on. An administrator sets it up with `lockstep sso connect`",
        listed.account(),
        cluster.endpoint
    );

    let providers: Vec<_> = listed.providers.iter().map(|provider| (provider.name(), provider.url())).collect();
    let url = Some(choose("provider", &providers, arguments.provider.as_deref())?);
    let start = StartSignInRequest { account: listed.account.clone(), url, redirect_uri: None };

    // Over SSH, the browser cannot reach this machine's localhost, unless the person forwards a port and names it.
    let is_remote = support::variable("SSH_CONNECTION").is_some() && arguments.port.is_none();
    let done = match arguments.device || is_remote {
        true => by_device(&client, start).await?,
        false => by_redirect(&client, start, arguments.port.unwrap_or(PORT_DEFAULT)).await?,
    };

    let roles: Vec<_> =
        done.role_arns.iter().map(|arn| (arn.rsplit('/').next().unwrap_or(arn), arn.as_str())).collect();
    let sign_in = SignIn {
        role_arn: choose("role", &roles, arguments.role.as_deref())?,
        token: done.sign_in_token().to_owned(),
        person: printable(done.person()),
        expires_at: done.expiration.unwrap_or_default().seconds,
    };

    cluster.region = cluster.region.or(listed.region);
    let person = sign_in.person.clone();
    let role = printable(&sign_in.role_arn);
    let end = support::time(sign_in.expires_at);
    let endpoint = cluster.endpoint.clone();
    let path = aws_config::write(profile, &cluster)?;
    Cache { cluster, sign_in: Some(sign_in) }.write(profile)?;

    output::note(&format!("Signed in as {person} with the role {role} at {endpoint}, until {end}."));
    output::note(&format!(
        "The profile is in {}. Commands in a project use it. For all others:\n  export AWS_PROFILE={profile}",
        path.display()
    ));
    if support::variable("AWS_ACCESS_KEY_ID").is_some() {
        output::note("  unset AWS_ACCESS_KEY_ID AWS_SECRET_ACCESS_KEY AWS_SESSION_TOKEN");
    }
    Ok(())
}

/// The options, completed by the last sign-in at the same cluster, the variables and the project.
fn cluster(arguments: &args::Login, profile: &str, last: Option<Cluster>) -> Result<Cluster> {
    let project = Project::optional()?.map(|project| &project.file).filter(|file| !file.endpoints.is_empty());
    // Programs use the profile outside of the project too, so only --endpoint moves it to another cluster.
    let last = last.filter(|last| arguments.endpoint.as_ref().is_none_or(|endpoint| *endpoint == last.endpoint));
    let last = last.unwrap_or_else(|| {
        let endpoint = arguments.endpoint.clone().or_else(|| support::variable(endpoints::GENERAL_VARIABLE));
        let endpoint = endpoint.or(project.map(|file| file.endpoints[0].clone()));
        let endpoint = endpoint.or_else(|| endpoints::of_some(&endpoints::Service::MAIN, support::variable));
        let endpoint = endpoint.unwrap_or_else(|| client::Environment::default().cluster_endpoint().to_owned());
        Cluster { endpoint, ca_bundle: None, region: None, account: None }
    });

    let ca_bundle = arguments.ca_bundle.clone().or(last.ca_bundle);
    let ca_bundle = ca_bundle.or_else(|| support::variable("AWS_CA_BUNDLE").map(PathBuf::from));

    if arguments.endpoint.is_none() && project.is_some_and(|file| !file.has_endpoint(&last.endpoint)) {
        output::warn(&format!(
            "the project does not list {}. If it is another cluster, sign in there with a new --profile",
            last.endpoint
        ));
    }
    let project = project.filter(|file| file.has_endpoint(&last.endpoint));
    let ca_bundle = match project.and_then(|file| file.ca.as_deref()) {
        // The project's CA replaces that of the last sign-in, which may have expired.
        Some(pem) if arguments.ca_bundle.is_none() && support::variable("AWS_CA_BUNDLE").is_none() => {
            Some(cache::save_ca(profile, pem)?)
        }
        _ => ca_bundle,
    };
    Ok(Cluster {
        endpoint: last.endpoint,
        ca_bundle: ca_bundle.map(std::path::absolute).transpose()?,
        region: arguments.region.clone().or(last.region).or(project.and_then(|file| file.region.clone())),
        account: arguments.account.clone().or(last.account),
    })
}

async fn by_redirect(client: &Client, start: StartSignInRequest, port: u16) -> Result<FinishSignInResponse> {
    let mut callbacks = browser::listen(port).await?;
    let start = StartSignInRequest { redirect_uri: Some(format!("http://localhost:{port}/callback")), ..start };
    let started = response(client.sign_in().start_sign_in(start).await)?;
    let url = started.authorization_url();
    ensure!(url.starts_with("https://"), "the provider's page is not an https URL");

    output::note(&format!(
        "Sign in on this page. Without a browser on this machine, use --device.\n{}",
        printable(url)
    ));
    browser::open(url);

    let callback = tokio::time::timeout(WAIT_MAX, callbacks.recv()).await.ok().flatten();
    let callback = callback.context("nobody signed in within 15 minutes")?;
    let request = FinishSignInRequest { flow: started.flow, callback: Some(callback.query) };
    let done = response(client.sign_in().finish_sign_in(request).await);

    let _ = callback.page.send(match &done {
        Ok(_) => "Lockstep knows who you are. Close this page, and continue in the terminal.".to_owned(),
        Err(cause) => format!("The sign-in to Lockstep failed. {cause}"),
    });
    tokio::time::sleep(PAGE_TIME).await;
    done
}

async fn by_device(client: &Client, start: StartSignInRequest) -> Result<FinishSignInResponse> {
    let advice = "If the provider has no device flow, connect with `ssh -L 8251:localhost:8251` and use --port 8251.";
    let started =
        response(client.sign_in().start_sign_in(start).await).map_err(|cause| anyhow!("{cause}\n{advice}"))?;
    let url = printable(started.authorization_url());
    let code = printable(started.user_code());
    output::note(&format!("Open this page on any machine, and confirm the code {code}\n{url}"));

    let base_interval = started.interval_seconds();
    let mut pause = started.interval_seconds();
    loop {
        tokio::time::sleep(Duration::from_secs(pause.clamp(1, 60).unsigned_abs().into())).await;
        let request = FinishSignInRequest { flow: started.flow.clone(), callback: None };
        let done = response(client.sign_in().finish_sign_in(request).await)?;
        // A response with an interval means that the person has not confirmed yet.
        match done.interval_seconds {
            // Each `slow_down` of the provider adds to all later pauses.
            Some(next) => pause = pause.saturating_add(next.saturating_sub(base_interval).max(0)),
            None => return Ok(done),
        }
    }
}

/// The id of the entry whose name or id is `wanted`, of the only entry, or of the one that the person picks.
fn choose(what: &str, entries: &[(&str, &str)], wanted: Option<&str>) -> Result<String> {
    let names = || entries.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    let chosen = match (wanted, entries) {
        (Some(wanted), _) => {
            let found = entries.iter().find(|(name, id)| name.eq_ignore_ascii_case(wanted) || *id == wanted);
            found.with_context(|| format!("you have no {what} {wanted}. You have: {}", names()))?
        }
        (None, [only]) => only,
        (None, _) if std::io::stdin().is_terminal() => ask(what, entries)?,
        (None, _) => bail!("choose a {what} with --{what}: {}", names()),
    };
    Ok(chosen.1.to_owned())
}

fn ask<'e, 't>(what: &str, entries: &'e [(&'t str, &'t str)]) -> Result<&'e (&'t str, &'t str)> {
    for (number, (name, _)) in (1..).zip(entries) {
        output::note(&format!("{number:>3}  {}", printable(name)));
    }
    loop {
        output::note(&format!("Enter the number of a {what}:"));
        let mut line = String::new();
        ensure!(std::io::stdin().read_line(&mut line)? > 0, "no {what} was chosen");
        if let Some(entry) = line.trim().parse().ok().and_then(|number: usize| entries.get(number.checked_sub(1)?)) {
            return Ok(entry);
        }
    }
}
