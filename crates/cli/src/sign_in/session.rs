//! `lockstep credentials`, `logout` and `whoami`.

use super::cache::Cache;
use super::support::{self, NoAnswer, response};
use crate::args;
use crate::output::{self, Output};
use anyhow::{Context as _, Result, anyhow};
use proto::sts::v1::GetCallerIdentityRequest;
use serde_json::json;

/// Prints new credentials in the format of `credential_process`. None are kept on disk.
///
/// <https://docs.aws.amazon.com/sdkref/latest/guide/feature-process-credentials.html>
///
/// # Errors
/// If the profile has no sign-in, or it has ended.
pub async fn credentials(profile: &str) -> Result<()> {
    let advice = format!("Run: lockstep login --profile {profile}");
    let Some(Cache { cluster, sign_in: Some(sign_in) }) = Cache::read(profile)? else {
        return Err(anyhow!("you are not signed in. {advice}"));
    };

    let issued = sign_in.credentials(&cluster).await.map_err(|cause| match cause.is::<NoAnswer>() {
        true => anyhow!("{}: {cause}", cluster.endpoint),
        false => anyhow!("{cause:#}\n{advice}"),
    })?;
    Ok(output::print_json_line(&json!({
        "Version": 1,
        "AccessKeyId": issued.access_key_id,
        "SecretAccessKey": issued.secret_access_key,
        "SessionToken": issued.session_token,
        "Expiration": support::time(issued.expiration.unwrap_or_default().seconds),
    }))?)
}

/// Ends the sign-in at the cluster, and deletes its token in any case.
///
/// # Errors
/// If the cluster has not ended it.
pub async fn logout(profile: &str) -> Result<()> {
    let Some(Cache { cluster, sign_in: Some(sign_in) }) = Cache::read(profile)? else {
        output::note(&format!("The profile {profile} has no sign-in."));
        return Ok(());
    };

    Cache { cluster: cluster.clone(), sign_in: None }.write(profile)?;
    sign_in.end(&cluster).await.with_context(|| {
        format!("the token is deleted here, but a copy of it would work until {}", support::time(sign_in.expires_at))
    })?;
    output::note(&format!("{} is signed out.", sign_in.person));
    Ok(())
}

/// Prints the caller.
///
/// # Errors
/// If the caller has no valid credentials.
pub async fn whoami(arguments: args::Whoami) -> Result<()> {
    let identity = response(arguments.caller.client()?.sts().get_caller_identity(GetCallerIdentityRequest {}).await)?;

    let profile = arguments.caller.profile_name()?;
    let sign_in = Cache::read(profile.as_deref().unwrap_or("default")).ok().flatten().and_then(|cache| cache.sign_in);
    // An access key in the environment overrides the profile. So show the sign-in only if it is the caller's.
    let sign_in = sign_in.filter(|sign_in| identity.arn().ends_with(&format!("/{}", sign_in.person)));
    let (person, end) = sign_in.map(|sign_in| (sign_in.person, support::time(sign_in.expires_at))).unzip();

    if arguments.output == Output::Json {
        let document =
            json!({"account": identity.account, "arn": identity.arn, "person": person, "sign_in_ends_at": end});
        return Ok(output::print_json_line(&document)?);
    }
    let rows = [("Account", identity.account), ("ARN", identity.arn), ("Person", person), ("Sign-in ends", end)];
    let rows = rows.into_iter().filter_map(|(name, value)| Some([name.to_owned(), value?]));
    Ok(output::print(&output::table(&[], rows))?)
}
