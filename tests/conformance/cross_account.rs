//! No operation reaches a resource of another account.
//!
//! The tests call every operation that the server offers. For each member that names a resource, they try every form of
//! the name. Operations and members come from AWS's model, so a new operation needs no line here. A member without a
//! kind in `requests/members.rs` fails the test. An operation that can be a step of WriteValues or GetValues is also called as one.

mod forms;

use crate::requests::{Account, Entrance, Kind, Operation, Outcome, Outcomes};
use anyhow::{Context, Result, anyhow, bail, ensure};
use forms::Form;
use serde_json::{Value, json};
use tests::Refusal;

/// Returns the operations on resources that the server offers. IAM and STS use AWS Query and name identities. Their own
/// scenarios call them between accounts.
async fn implemented_operations(account: &Account) -> Result<Vec<Operation>> {
    let mut implemented_operations = Vec::new();
    for service in proto::all_services().iter().filter(|service| !service.target_prefix.is_empty()) {
        for operation in service.operations {
            if account.is_implemented(service, operation.name).await? {
                implemented_operations.push(Operation::of(service, operation.name)?);
            }
        }
    }
    Ok(implemented_operations)
}

/// Returns each of those operations with each of its entrances.
async fn operations_by_entrance(account: &Account) -> Result<Vec<(Operation, Entrance)>> {
    let mut all = Vec::new();
    for operation in implemented_operations(account).await? {
        all.extend(operation.entrances().iter().map(|entrance| (operation.clone(), *entrance)));
    }
    Ok(all)
}

/// Calls an operation as `other`, with one form of the name of a resource of `owner` in one member. All entrances must agree.
async fn try_form(operation: &Operation, member: &str, form: &Form, owner: &Account, other: &Account) -> Result<()> {
    let mut outcomes = Outcomes::default();
    for &entrance in operation.entrances() {
        outcomes.0.push((entrance, try_entrance(entrance, operation, member, form, owner, other).await?));
    }
    match outcomes.difference() {
        Some(difference) => bail!("{} with {member} by {}: {difference}", operation.name, form.name),
        None => Ok(()),
    }
}

/// Makes that call at one entrance, and checks its response.
async fn try_entrance(
    entrance: Entrance,
    operation: &Operation,
    member: &str,
    form: &Form,
    owner: &Account,
    other: &Account,
) -> Result<Outcome> {
    let what = format!("{}:{} ({entrance:?}) with {member} by {}", operation.service.name, operation.name, form.name);
    let body = operation.body(other, Some((member, &form.value)));
    let response = operation.call(entrance, other, &body).await?;

    // The call must reveal no value. It fails with AWS's error, unless it stays in the caller's own account.
    let response_text = format!("{response:?}");
    ensure!(!response_text.contains(&owner.value()), "{what} discloses a secret value: {response_text}");
    match &response {
        Ok(_) => ensure!(form.may_succeed || lists_as_missing(&response), "{what} succeeds: {response_text}"),
        Err(Refusal { code, .. }) => {
            let matches_aws = form.codes.contains(&code.as_str()) || forms::is_of_operation(operation.name, code);
            ensure!(matches_aws, "{what}: {response_text}, not {:?}", form.codes);
        }
    }

    if response.is_ok() && operation.name == "CreateAlias" {
        // The alias now exists in the calling account, where later calls would find it.
        let alias = json!({ "AliasName": form.value });
        other.call("kms", "DeleteAlias", &alias).await?.map_err(|refusal| anyhow!("{refusal:?}"))?;
    }

    // A resource that does not exist must get the same response, apart from its name.
    let Some(nonexistent) = &form.nonexistent else { return Ok(response) };
    let body = operation.body(other, Some((member, nonexistent)));
    let nonexistent_response = format!("{:?}", operation.call(entrance, other, &body).await?);
    // The owner's names contain "canary". They also occur inside of other names, as a bus does in the ARN of a rule.
    let same = nonexistent_response.replace(name_in(nonexistent), name_in(&form.value)).replace("imagined", "canary");
    ensure!(
        without_request_id(&same) == without_request_id(&response_text),
        "{what} discloses whether the resource exists: {response_text} and {nonexistent_response}"
    );
    Ok(response)
}

/// Returns true if a batch operation, such as GetParameters, has succeeded but lists names that it did not find.
fn lists_as_missing(response: &Result<Value, Refusal>) -> bool {
    let Ok(response) = response else { return false };
    let is_listed = |name: &str| response[name].as_array().is_some_and(|list| !list.is_empty());
    is_listed("InvalidParameters") || is_listed("Errors")
}

/// Parameter Store returns KMS's errors with the request id in the text.
fn without_request_id(response_text: &str) -> &str {
    response_text.split("Request ID: ").next().unwrap_or_default()
}

fn name_in(value: &Value) -> &str {
    value.as_str().or_else(|| value[0].as_str()).expect("a name or a list of one")
}

#[tokio::test]
async fn no_operation_reaches_a_resource_of_another_account() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let mut owner = Account::new(&cluster, "222200000001", "canary")?;
    let mut other = Account::new(&cluster, "333300000001", "own")?;
    owner.fill().await?;
    other.fill().await?;
    let before = owner.state().await?;

    // Try every form of the owner's names, in every member of every operation.
    let mut tried = 0;
    let mut failures = Vec::new();
    for operation in implemented_operations(&other).await? {
        other.is_kms = operation.service.name == "kms";
        for (member, kind) in &operation.members {
            for form in forms::forms(operation.service.name, *kind, &owner) {
                tried += 1;
                let outcome = try_form(&operation, member, &form, &owner, &other).await;
                failures.extend(outcome.err().map(|cause| format!("{cause:#}")));
            }
        }
    }

    ensure!(failures.is_empty(), "{} of {tried}:\n{}", failures.len(), failures.join("\n"));
    ensure!(tried > 100, "{tried} tries show nothing");
    ensure!(owner.state().await? == before, "another account changed something:\n{before}\n{}", owner.state().await?);
    Ok(())
}

#[tokio::test]
async fn operations_without_a_resource_disclose_nothing_of_another_account() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let mut owner = Account::new(&cluster, "222200000002", "canary")?;
    let mut other = Account::new(&cluster, "333300000002", "own")?;
    owner.fill().await?;

    for (operation, entrance) in operations_by_entrance(&other).await? {
        // Skip operations with a member that names a resource. The test above covers them.
        if operation.members.iter().any(|(_, kind)| *kind != Kind::Plain) {
            continue;
        }
        other.is_kms = operation.service.name == "kms";
        let response = operation.call(entrance, &other, &operation.body(&other, None)).await?;
        let response = response.map_err(|refusal| anyhow!("{}: {refusal:?}", operation.name))?.to_string();
        for word in [owner.id.as_str(), &owner.key_id, "canary"] {
            ensure!(!response.contains(word), "{} discloses {word}: {response}", operation.name);
        }
    }
    Ok(())
}

/// The requests of the tests above are valid, because they succeed for the owner of the resources.
#[tokio::test]
async fn every_operation_succeeds_for_the_owner() -> Result<()> {
    let cluster = tests::Cluster::start()?;
    let mut owner = Account::new(&cluster, "222200000003", "canary")?;
    let mut failures = Vec::new();
    let mut service = "";
    for (operation, entrance) in operations_by_entrance(&owner).await? {
        // The previous operation may have deleted resources, but only of its own service. Create them again.
        let filled = if operation.service.name == service { owner.refill(service).await } else { owner.fill().await };
        filled.context(operation.name)?;
        service = operation.service.name;
        owner.is_kms = operation.service.name == "kms";

        let body = operation.body(&owner, None);
        if let Err(refusal) = operation.call(entrance, &owner, &body).await? {
            // These errors are expected: the request is valid, but the resource is not in the state that it needs.
            // CancelKeyDeletion needs a key that is pending deletion, DisconnectCustomKeyStore a connected store,
            // DeleteResourcePolicy the id of a parameter's policy, ImportKeyMaterial material that is encrypted for its token,
            // StopReplicationToReplica a replica, and multi-Region keys and authorities a second Region.
            let is_about_state = [
                ("CancelKeyDeletion", "KMSInvalidStateException"),
                ("DisconnectCustomKeyStore", "CustomKeyStoreInvalidStateException"),
                ("ImportKeyMaterial", "InvalidCiphertextException"),
                // This cluster has no rotation functions.
                ("RotateSecret", "InvalidRequestException"),
                ("StopReplicationToReplica", "InvalidRequestException"),
                // No other account has created a replica.
                ("AssociateCrossAccountReplica", "InvalidRequestException"),
                ("DisassociateCrossAccountReplica", "InvalidRequestException"),
                ("DeleteResourcePolicy", "ResourcePolicyNotFoundException"),
                ("CreateCertificateAuthorityReplica", "InvalidArgsException"),
                ("ReplicateKey", "UnsupportedOperationException"),
                ("UpdatePrimaryRegion", "UnsupportedOperationException"),
                // It has no targets for events either.
                ("PutTargets", "ValidationException"),
                // Its certificate is imported.
                ("ExportCertificate", "ValidationException"),
                ("RenewCertificate", "ValidationException"),
                ("ResendValidationEmail", "InvalidStateException"),
                ("RevokeCertificate", "ValidationException"),
                ("UpdateCertificateOptions", "InvalidStateException"),
                // The authority is active, and has no policy, permission or report.
                ("DeleteCertificateAuthority", "InvalidStateException"),
                ("RestoreCertificateAuthority", "InvalidStateException"),
                ("GetPolicy", "ResourceNotFoundException"),
                ("DeletePermission", "ResourceNotFoundException"),
                ("DescribeCertificateAuthorityAuditReport", "ResourceNotFoundException"),
                // No client has registered with the ACME endpoint.
                ("DescribeAcmeAccount", "ResourceNotFoundException"),
                ("RevokeAcmeAccount", "ResourceNotFoundException"),
            ]
            .contains(&(operation.name, refusal.code.as_str()));
            if !is_about_state {
                failures.push(format!("{} ({entrance:?}) {body}: {refusal:?}", operation.name));
            }
        }
    }
    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    Ok(())
}
