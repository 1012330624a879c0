//! `lockstep sso` and `lockstep sessions`.

use super::support::{NoAnswer, response};
use crate::output::{self, Output};
use crate::{args, other_regions};
use anyhow::{Context as _, Result, ensure};
use client::Client;
use proto::iam::v1 as iam;
use proto::sign_in::v1::{
    DeleteSignInProviderRequest, ListSignInProvidersRequest, ListSignedInPeopleRequest, ListSignedInPeopleResponse,
    PutSignInDeviceClientRequest, PutSignInProviderRequest, RevokeSessionsRequest,
};
use proto::sts::v1::GetCallerIdentityRequest;
use serde_json::json;
use std::path::Path;
use std::process::ExitCode;

/// More than any client secret has.
const SECRET_FILE_BYTES_MAX: u64 = 4_096;

/// Runs a command about providers.
///
/// # Errors
/// If a call fails.
pub async fn sso(command: args::Sso) -> Result<ExitCode> {
    match command {
        args::Sso::Connect(arguments) => connect(arguments).await.map(|()| ExitCode::SUCCESS),
        args::Sso::List(arguments) => list(&arguments).await.map(|()| ExitCode::SUCCESS),
        args::Sso::Disconnect { url, caller } => {
            let request = DeleteSignInProviderRequest { url: Some(url) };
            let client = caller.client()?;
            let confirmation = other_regions::Confirmation::begin(&client).await;
            response(client.sign_in().delete_sign_in_provider(request).await)?;
            Ok(confirmation.report().await)
        }
    }
}

/// Revokes sessions.
///
/// # Errors
/// If the call fails.
pub async fn sessions(args::Sessions::Revoke { person, role, caller }: args::Sessions) -> Result<ExitCode> {
    let client = caller.client()?;
    // The list comes first, because callers can revoke their own session. Its failure does not stop the revocation.
    let summary = match &person {
        Some(person) => revocation_summary(person, signed_in_people(&client, person).await),
        None => "All sessions of the role have ended, and those assumed from them. Whoever its trust policy accepts \
                 gets new ones, also people who are signed in."
            .to_owned(),
    };

    let confirmation = other_regions::Confirmation::begin(&client).await;
    response(client.sign_in().revoke_sessions(RevokeSessionsRequest { person, role_name: role }).await)?;
    output::note(&summary);
    Ok(confirmation.report().await)
}

/// The sign-ins and the IAM user that match `person`.
async fn signed_in_people(client: &Client, person: &str) -> Result<ListSignedInPeopleResponse> {
    let request = ListSignedInPeopleRequest::default().with_person(person);
    response(client.sign_in().list_signed_in_people(request).await)
}

/// The note to print after `person` was revoked.
fn revocation_summary(person: &str, matched: Result<ListSignedInPeopleResponse>) -> String {
    let matched = match matched {
        Ok(matched) => matched,
        Err(cause) => {
            return format!("warning: revoked the sessions of {person}, but failed to list who matched: {cause}");
        }
    };

    let mut lines = Vec::new();
    if !matched.people.is_empty() {
        lines.push(format!(
            "Ended the sign-ins of {}, with their sessions. To prevent new ones, disable the person at the provider.",
            matched.people.join(", ")
        ));
    } else if matched.user_id.is_none() {
        lines.push(format!(
            "warning: nobody is signed in as {person} at this cluster. Check the spelling.\n\
             Sessions of certificates, of web identities, of a user's unique id, of other clusters and of version \
             0.2.0 are not listed. If any has exactly this name, it has ended."
        ));
    }

    if !matched.revokes_by_origin() {
        lines.push(
            "warning: until every node is upgraded, the role sessions of an IAM user or a web identity end only by \
             --role, or by their source identity."
                .to_owned(),
        );
    } else if matched.user_id.is_some() {
        lines.push(format!("Ended the sessions of the IAM user {person}, except those from version 0.3.0 or older."));
    }
    if matched.has_active_access_key() {
        lines.push(format!(
            "warning: the access keys of {person} still work, and can start new sessions. To end them: lockstep \
             access offboard --person {person}"
        ));
    }
    lines.join("\n")
}

async fn connect(arguments: args::Connect) -> Result<()> {
    let args::Connect {
        url,
        client_id,
        client_secret_file,
        name,
        thumbprint,
        scope,
        name_claim,
        hours,
        caller,
        device_client_id,
        device_client_secret_file,
    } = arguments;
    let host = url.strip_prefix("https://").context("the issuer must begin with https://")?;
    ensure!(!host.contains("/.well-known/"), "the issuer is the part of the URL before /.well-known/");

    let client_secret = client_secret_file.as_deref().map(secret).transpose()?;
    let client = caller.client()?;
    let device_client_secret = device_client_secret_file.as_deref().map(secret).transpose()?;

    let identity = response(client.sts().get_caller_identity(GetCallerIdentityRequest {}).await)?;
    let partition = identity.arn().split(':').nth(1).unwrap_or("aws");
    let arn = format!("arn:{partition}:iam::{}:oidc-provider/{host}", identity.account());
    let is_new = create_provider(&client, &url, &arn, &thumbprint).await?;

    let request = PutSignInProviderRequest {
        url: Some(url.clone()),
        client_id: Some(client_id),
        client_secret,
        name,
        scopes: scope,
        name_claim,
        duration_seconds: hours.map(|hours| hours * 3_600),
    };
    let put = response(client.sign_in().put_sign_in_provider(request).await);
    // Remove the new IAM provider after a rejection. Without a response, the call may have succeeded and need it.
    if is_new && put.as_ref().is_err_and(|cause| !cause.is::<NoAnswer>()) {
        let request = iam::DeleteOpenIdConnectProviderRequest { open_id_connect_provider_arn: Some(arn.clone()) };
        let _ = api::call(&client, &request).await;
    }
    put?;

    if device_client_id.is_some() {
        let mut request = PutSignInDeviceClientRequest::default().with_url(url);
        request.client_id = device_client_id;
        request.client_secret = device_client_secret;
        response(client.sign_in().put_sign_in_device_client(request).await)
            .context("connected the provider, but failed to set its client for the device flow")?;
    }

    let endpoint = caller.settings()?.environment.cluster_endpoint().trim_end_matches('/').to_owned();
    output::note(&format!(
        "Register these redirect URIs at the provider:\n  {endpoint}/console/callback\n  http://localhost:8251/callback\n\
         People get the roles whose trust policies allow sts:AssumeRoleWithWebIdentity for this Federated principal:"
    ));
    Ok(output::print(&arn)?)
}

/// Creates the OIDC provider in IAM if it is missing, and returns true if it was. An existing provider keeps its
/// thumbprints, because workloads may depend on them.
async fn create_provider(client: &Client, url: &str, arn: &str, thumbprints: &[String]) -> Result<bool> {
    let request = iam::GetOpenIdConnectProviderRequest { open_id_connect_provider_arn: Some(arn.to_owned()) };
    let found = match api::call(client, &request).await {
        Err(error) if error.is("NoSuchEntity") => {
            let url = Some(url.to_owned());
            let thumbprint_list = thumbprints.to_vec();
            api::call(client, &iam::CreateOpenIdConnectProviderRequest { url, thumbprint_list, ..Default::default() })
                .await?;
            return Ok(true);
        }
        found => found?,
    };

    ensure!(
        thumbprints.iter().all(|thumbprint| found.thumbprint_list.contains(thumbprint)),
        "{arn} exists with other thumbprints. Change them with `aws iam update-open-id-connect-provider-thumbprint`"
    );
    Ok(false)
}

/// The secret in a file, without what editors add.
fn secret(path: &Path) -> Result<String> {
    let name = crate::files::name(path);
    let text = textfile::read_from(crate::files::open(path)?, name, SECRET_FILE_BYTES_MAX)?;
    let secret = text.trim();
    ensure!(!secret.contains(char::is_control), "{} must have one line in UTF-8", name.display());
    Ok(secret.to_owned())
}

async fn list(arguments: &args::Whoami) -> Result<()> {
    let client = arguments.caller.client()?;
    let account = response(client.sts().get_caller_identity(GetCallerIdentityRequest {}).await)?.account;
    let providers =
        response(client.sign_in().list_sign_in_providers(ListSignInProvidersRequest { account }).await)?.providers;

    if arguments.output == Output::Json {
        let entries: Vec<_> =
            providers.iter().map(|provider| json!({"name": provider.name, "url": provider.url})).collect();
        return Ok(output::print_json_line(&json!({ "providers": entries }))?);
    }
    let rows = providers.iter().map(|provider| [provider.name().to_owned(), provider.url().to_owned()]);
    Ok(output::print(&output::table(&["NAME", "ISSUER"], rows))?)
}
