//! AWS::SecretsManager::SecretTargetAttachment: adds the address of a database to a secret.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/TemplateReference/aws-resource-secretsmanager-secrettargetattachment.html>. AWS
//! looks the address up in RDS. Here `TargetId` can be the address itself, as `ENGINE://HOST:PORT/DATABASE`.

use super::secret::{with_member, without_member};
use super::text;
use crate::{Account, Physical, Protection};
use anyhow::{Context as _, Result, ensure};
use serde_json::{Map, Value, json};
use template::{Attributes, Found, Version, Wanted};

const SERVICE: &str = "secretsmanager";
const TARGET: [&str; 2] = ["TargetId", "TargetType"];

/// An extra key in a target's `Version`. It lists the members of the secret that [`rewrite`] must not remove, each with
/// the value to restore, or with null to leave it as it is.
const SPARED: &str = "Spared";

/// The members that a target adds to its secret.
fn connection_members(target: &Map<String, Value>) -> Result<Map<String, Value>> {
    let [Some(id), Some(kind)] = TARGET.map(|name| target.get(name).and_then(Value::as_str)) else {
        return Ok(Map::new());
    };
    let Some((engine, rest)) = id.split_once("://") else {
        let name = if kind.ends_with("DBInstance") { "dbInstanceIdentifier" } else { "dbClusterIdentifier" };
        return Ok(Map::from_iter([(name.to_owned(), id.into())]));
    };

    let (address, database) = rest.split_once('/').unwrap_or((rest, ""));
    let parts = address.rsplit_once(':').and_then(|(host, port)| Some((host, port.parse::<u16>().ok()?)));
    let (host, port) =
        parts.filter(|(host, _)| !host.contains('@')).context("TargetId is a name, or ENGINE://HOST:PORT/DATABASE")?;
    let members = [
        ("engine", json!(engine)),
        ("host", json!(host.trim_matches(['[', ']']))),
        ("port", json!(port)),
        ("dbname", json!(database)),
    ];
    Ok(members.into_iter().filter(|(_, value)| *value != "").map(|(name, value)| (name.to_owned(), value)).collect())
}

pub(crate) fn target_members(version: &Version) -> impl Iterator<Item = String> {
    connection_members(&version.members).unwrap_or_default().into_iter().map(|(name, _)| name)
}

/// Adds a member to [`SPARED`].
pub(crate) fn spare_target_member(version: &mut Version, member: &str, restored: Option<&Value>) {
    version.members.entry(SPARED).or_insert(Value::Null)[member] = restored.cloned().unwrap_or_default();
}

pub(super) async fn member(account: &Account, secret: &str, name: &str) -> Result<Option<Value>> {
    let value: Value = read(account, secret).await?.and_then(|text| text.parse().ok()).unwrap_or_default();
    Ok(value.get(name).cloned())
}

async fn read(account: &Account, secret: &str) -> Result<Option<String>> {
    let value = account.find(SERVICE, "GetSecretValue", json!({ "SecretId": secret })).await?;
    Ok(value.map(|value| text(&value["SecretString"])))
}

/// The target counts as found if the secret has all its members, and none that only the previous target had.
pub(super) async fn find(account: &Account, wanted: &Wanted<'_>, secret: &str) -> Result<Option<Found>> {
    let Some(secret_value) = read(account, secret).await? else { return Ok(None) };
    let target = wanted.request(&TARGET);
    let secret_value: Value = serde_json::from_str(secret_value.trim_start_matches('\u{feff}')).unwrap_or_default();
    let is_attached = target.len() == TARGET.len()
        && connection_members(&target)?.iter().all(|(name, value)| secret_value[name] == *value);
    let has_surplus = target_members(&wanted.previous).any(|name| {
        secret_value.get(&name).is_some() && connection_members(&target).is_ok_and(|own| !own.contains_key(&name))
    });
    Ok((is_attached && !has_surplus).then(|| super::members(&target.into(), &TARGET)))
}

pub(super) async fn put(account: &Account, wanted: &Wanted<'_>, secret: &str) -> Result<Attributes> {
    let present = Present::read(account, secret).await?.with_context(|| format!("the secret {secret} has no value"))?;
    rewrite(account, secret, present, &wanted.previous, connection_members(&wanted.request(&TARGET))?).await?;
    Ok(Attributes::new())
}

pub(super) async fn delete(account: &Account, target: &Physical) -> Result<()> {
    let Some(present) = Present::read(account, target.address()).await? else { return Ok(()) };
    rewrite(account, target.address(), present, &target.version, Map::new()).await
}

/// The value that a target changes.
struct Present {
    value: String,
    /// `None` outside of a stack.
    protection: Option<Protection>,
}

impl Present {
    async fn read(account: &Account, secret: &str) -> Result<Option<Self>> {
        // The protection comes first, so that its condition covers the value.
        let protection = account.protection(SERVICE, secret, None).await?;
        Ok(read(account, secret).await?.map(|value| Self { value, protection }))
    }
}

/// Replaces the members of the `previous` target by `added`.
async fn rewrite(
    account: &Account,
    secret: &str,
    present: Present,
    previous: &Version,
    mut added: Map<String, Value>,
) -> Result<()> {
    let mut surplus = Vec::new();
    for name in target_members(previous) {
        match previous.members.get(SPARED).and_then(|spared| spared.get(&name)) {
            _ if added.contains_key(&name) => {}
            None => surplus.push(name),
            Some(Value::Null) => {}
            Some(restored) => drop(added.insert(name, restored.clone())),
        }
    }

    let mut value = present.value.clone();
    for name in &surplus {
        value = without_member(&value, name).context("the secret is not a JSON object")?;
    }
    for (name, member) in &added {
        value = with_member(&value, name, member).context("the secret is not a JSON object")?;
    }

    if value != present.value {
        ensure!(
            present.protection.as_ref().is_none_or(Protection::keeps_key),
            "the value of the secret {secret} would be written under another key than it has. Call UpdateSecret with its \
             KmsKeyId first, which encrypts the value again."
        );
        let account = account.with_condition(present.protection.map(|protection| protection.token));
        let request = json!({ "SecretId": secret, "SecretString": value, "ClientRequestToken": account.token() });
        account.call(SERVICE, "PutSecretValue", request).await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_target_is_an_address_or_a_name() {
        for (id, expected) in [
            (
                "postgres://db.internal:5432/shop",
                r#"{"engine":"postgres","host":"db.internal","port":5432,"dbname":"shop"}"#,
            ),
            ("mysql://[::1]:3306", r#"{"engine":"mysql","host":"::1","port":3306}"#),
            ("orders", r#"{"dbInstanceIdentifier":"orders"}"#),
            ("postgres://db.internal", "TargetId is a name, or ENGINE://HOST:PORT/DATABASE"),
            ("postgres://ann:pw@db:1", "TargetId is a name, or ENGINE://HOST:PORT/DATABASE"),
        ] {
            let target = json!({ "TargetId": id, "TargetType": "AWS::RDS::DBInstance" });
            let found = connection_members(target.as_object().expect("an object"));
            assert_eq!(found.map_or_else(|cause| cause.to_string(), |found| Value::from(found).to_string()), expected);
        }
    }
}
