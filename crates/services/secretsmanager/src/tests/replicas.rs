//! Secrets with replicas in other Regions.

use super::{ACCOUNT, TOKEN, TOKEN_2, TOKEN_3, TestSecrets, create_request, open_to};
use crate::SecretsManager;
use crate::limits::MESSAGE_UNDER_WAY_MILLIS;
use crate::replication::{replica_record, synchronization};
use crate::tables;
use crate::tables::state::UpdateSecretReplicaCommand;
use futures::executor::block_on;
use operation::{Fault, Jobs, Lane, Service as _};
use serde_json::{Value, json};
use state_machine::{AccountId, Command as _, due};
use std::sync::Arc;
use testkit::TestRegions;

const US: &str = "us-east-1";
const EU: &str = "eu-west-1";

/// Two Regions. `us` starts with the secret `a`, whose value is `1`.
struct TwoRegions {
    regions: Arc<TestRegions>,
    us: TestSecrets,
    eu: TestSecrets,
}

impl TwoRegions {
    fn new() -> Self {
        let regions = Arc::<TestRegions>::default();
        let us = TestSecrets::in_region(US, &regions);
        let eu = TestSecrets::in_region(EU, &regions);
        us.create("a", "1");
        Self { regions, us, eu }
    }

    /// With a replica.
    fn replicated() -> Self {
        let two = Self::new();
        call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU}]})).expect("begun");
        two.settle();
        assert_eq!(status(&two.us), "eu-west-1 InSync Replication succeeded");
        two
    }

    /// Runs the due commands of both Regions.
    fn settle(&self) {
        for test in [&self.us, &self.eu].iter().cycle().take(10) {
            test.run_due(test.now().plus_millis(1));
        }
    }
}

/// Runs an operation as the owner. SecretId defaults to `a`.
fn call(test: &TestSecrets, operation: &str, mut body: Value) -> Result<Value, Fault> {
    let members = body.as_object_mut().expect("an object");
    if operation != "CreateSecret" && operation != "ListSecrets" {
        members.entry("SecretId").or_insert(json!("a"));
    }
    testkit::one::<SecretsManager>(operation, &test.service(), test.call(ACCOUNT), body)
}

fn error_of(test: &TestSecrets, operation: &str, body: Value) -> String {
    let fault = call(test, operation, body).expect_err("refused");
    format!("{}: {}", fault.code, fault.message)
}

fn put(test: &TestSecrets, token: &str, value: &str) {
    call(test, "PutSecretValue", json!({"ClientRequestToken": token, "SecretString": value})).expect("put");
}

fn read(test: &TestSecrets, stage: &str) -> Option<String> {
    let response = call(test, "GetSecretValue", json!({"VersionStage": stage})).ok()?;
    response["SecretString"].as_str().map(str::to_owned)
}

/// The replicas, from DescribeSecret.
fn status(test: &TestSecrets) -> String {
    let described = call(test, "DescribeSecret", json!({})).expect("described");
    let replicas = described["ReplicationStatus"].as_array().cloned().unwrap_or_default();
    let text = |replica: &Value, member: &str| replica[member].as_str().unwrap_or("-").to_owned();
    let line = |replica: Value| ["Region", "Status", "StatusMessage"].map(|member| text(&replica, member)).join(" ");
    replicas.into_iter().map(line).collect::<Vec<_>>().join("; ")
}

#[test]
fn a_replica_follows_the_primary_secret() {
    let two = TwoRegions::new();
    let request = json!({"AddReplicaRegions": [{"Region": EU}]});
    let response = call(&two.us, "ReplicateSecretToRegions", request).expect("begun");
    let begun = json!([{"Region": EU, "KmsKeyId": "alias/aws/secretsmanager", "Status": "InProgress"}]);
    assert_eq!(response["ReplicationStatus"], begun);
    assert_eq!(read(&two.eu, "AWSCURRENT"), None);
    two.settle();
    assert_eq!(status(&two.us), "eu-west-1 InSync Replication succeeded");
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("1"));

    // Values, tags, the description and the policy are replicated.
    put(&two.us, TOKEN_2, "2");
    call(&two.us, "TagResource", json!({"Tags": [{"Key": "team", "Value": "blue"}]})).expect("tagged");
    call(&two.us, "UpdateSecret", json!({"Description": "d"})).expect("described");
    call(&two.us, "PutResourcePolicy", json!({"ResourcePolicy": open_to(ACCOUNT)})).expect("put");
    assert_eq!(status(&two.us), "eu-west-1 InProgress -");
    two.settle();
    assert_eq!((read(&two.eu, "AWSCURRENT"), read(&two.eu, "AWSPREVIOUS")), (Some("2".into()), Some("1".into())));

    let [here, there] = [&two.us, &two.eu].map(|test| call(test, "DescribeSecret", json!({})).expect("described"));
    for member in ["Name", "Description", "Tags", "VersionIdsToStages", "PrimaryRegion"] {
        assert_eq!(here[member], there[member], "{member}");
        assert!(!here[member].is_null(), "{member}");
    }
    assert_eq!(there["ARN"].as_str(), here["ARN"].as_str().map(|arn| arn.replace(US, EU)).as_deref());
    assert_eq!(there.get("ReplicationStatus"), None);
    assert_eq!((here.get("KmsKeyId"), &there["KmsKeyId"]), (None, &json!("alias/aws/secretsmanager")));
    let policy = call(&two.eu, "GetResourcePolicy", json!({})).expect("read");
    assert_eq!(policy["ResourcePolicy"], open_to(ACCOUNT));

    // So is the move of a staging label.
    let move_back = json!({"VersionStage": "AWSCURRENT", "RemoveFromVersionId": TOKEN_2, "MoveToVersionId": TOKEN});
    call(&two.us, "UpdateSecretVersionStage", move_back).expect("moved");
    two.settle();
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("1"));
}

#[test]
fn a_secret_is_created_with_replicas() {
    let two = TwoRegions::new();
    let request = json!({
        "Name": "b", "ClientRequestToken": TOKEN, "SecretString": "v", "AddReplicaRegions": [{"Region": EU}],
    });
    let created = call(&two.us, "CreateSecret", request).expect("made");
    assert_eq!(created["ReplicationStatus"][0]["Status"], "InProgress");
    two.settle();
    let response = call(&two.eu, "GetSecretValue", json!({"SecretId": "b"})).expect("read");
    assert_eq!((&response["SecretString"], &response["VersionId"]), (&json!("v"), &json!(TOKEN)));

    // In both Regions, the filter `primary-region` finds the secret under US, and nothing under EU.
    let listed = |test: &TestSecrets, region: &str| {
        let filters = json!([{"Key": "primary-region", "Values": [region]}]);
        let response = call(test, "ListSecrets", json!({"Filters": filters})).expect("listed");
        response["SecretList"].as_array().map_or(0, Vec::len)
    };
    let found = [&two.us, &two.eu].map(|test| (listed(test, US), listed(test, EU)));
    assert_eq!(found, [(1, 0), (1, 0)]);
}

#[test]
fn a_region_that_is_down_catches_up() {
    let two = TwoRegions::replicated();
    two.regions.set_down(EU, true);
    put(&two.us, TOKEN_2, "2");
    two.settle();
    assert_eq!(status(&two.us), "eu-west-1 InProgress -");
    assert_eq!(two.us.unsent().len(), 1);
    put(&two.us, TOKEN_3, "3");

    two.regions.set_down(EU, false);
    two.settle();
    assert_eq!((read(&two.eu, "AWSCURRENT"), read(&two.eu, "AWSPREVIOUS")), (Some("3".into()), Some("2".into())));
    assert_eq!((two.us.unsent(), status(&two.us).as_str()), (vec![], "eu-west-1 InSync Replication succeeded"));
}

#[test]
fn changes_for_other_regions_do_not_hold_up_the_due_queue() {
    let two = TwoRegions::replicated();
    call(&two.us, "RemoveRegionsFromReplication", json!({"RemoveReplicaRegions": [EU]})).expect("removed");
    call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU}]})).expect("begun");

    let mut jobs = Jobs::new();
    two.us.service().jobs(&mut jobs);
    let due = due::until(&two.us.tables(), two.us.now().plus_millis(1_000), 9);
    let sending = due.iter().map(|row| (jobs.lane(row.kind), jobs.resource(row)));
    // The removal and the addition are both slow jobs, so the queue does not wait for them. They name the
    // same resource, so one is sent after the other.
    let change = (Lane::Changes, Some("a".to_owned()));
    assert_eq!(sending.collect::<Vec<_>>(), [change.clone(), change]);
}

#[test]
fn a_replica_is_changed_through_its_primary_secret_alone() {
    let two = TwoRegions::replicated();
    let before = two.eu.state();
    let denied = "InvalidParameterException: Operation not permitted on a replica secret. Call must be made in primary \
                  secret's region.";
    for (operation, body) in [
        ("PutSecretValue", json!({"ClientRequestToken": TOKEN_2, "SecretString": "2"})),
        ("UpdateSecret", json!({"Description": "d"})),
        ("UpdateSecret", json!({"KmsKeyId": "alias/mine", "Description": "d"})),
        ("UpdateSecretVersionStage", json!({"VersionStage": "x", "MoveToVersionId": TOKEN})),
        ("TagResource", json!({"Tags": [{"Key": "k", "Value": "v"}]})),
        ("UntagResource", json!({"TagKeys": ["k"]})),
        ("PutResourcePolicy", json!({"ResourcePolicy": open_to(ACCOUNT)})),
        ("DeleteResourcePolicy", json!({})),
        ("DeleteSecret", json!({})),
        ("DeleteSecret", json!({"ForceDeleteWithoutRecovery": true})),
        ("RestoreSecret", json!({})),
        ("RotateSecret", json!({"ClientRequestToken": TOKEN_2})),
        ("CancelRotateSecret", json!({})),
        ("ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": "us-west-2"}]})),
        ("RemoveRegionsFromReplication", json!({"RemoveReplicaRegions": [US]})),
    ] {
        assert_eq!(error_of(&two.eu, operation, body), denied, "{operation}");
    }
    assert_eq!(two.eu.state(), before);
}

#[test]
fn each_replica_has_a_key_in_its_region() {
    let two = TwoRegions::new();
    let key = two.eu.create_key();
    let request = json!({"AddReplicaRegions": [{"Region": EU, "KmsKeyId": key}]});
    call(&two.us, "ReplicateSecretToRegions", request).expect("begun");
    two.settle();
    assert_eq!(two.eu.record("a").expect("there").versions[0].kms_key_id, key);
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("1"));

    // A disabled key makes only the replica unreadable, and fails the replication of the next value.
    two.eu.kms("DisableKey", json!({"KeyId": key}));
    assert_eq!((read(&two.eu, "AWSCURRENT"), read(&two.us, "AWSCURRENT")), (None, Some("1".into())));

    put(&two.us, TOKEN_2, "2");
    two.settle();
    let failed = status(&two.us);
    assert!(failed.starts_with("eu-west-1 Failed Replication failed: Secrets Manager can't encrypt"), "{failed}");

    // The replica gets another key. The next change of the primary secret replicates the missing value.
    two.eu.kms("EnableKey", json!({"KeyId": key}));
    let other = two.eu.create_key();
    call(&two.eu, "UpdateSecret", json!({"KmsKeyId": other})).expect("a replica's key may change");
    call(&two.us, "UpdateSecret", json!({"Description": "d"})).expect("changed");
    two.settle();
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("2"));
    let described = call(&two.us, "DescribeSecret", json!({})).expect("described");
    assert_eq!(described["ReplicationStatus"][0]["KmsKeyId"], other);
}

#[test]
fn another_secret_of_the_same_name_is_overwritten_on_request_alone() {
    let two = TwoRegions::new();
    two.eu.create("a", "other");
    let replicate = |force: bool| {
        let request = json!({"AddReplicaRegions": [{"Region": EU}], "ForceOverwriteReplicaSecret": force});
        call(&two.us, "ReplicateSecretToRegions", request).expect("begun");
        two.settle();
        status(&two.us)
    };
    let taken = "eu-west-1 Failed Replication failed: Secret name a already exists in region eu-west-1.";
    assert_eq!(replicate(false), taken);
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("other"));

    // Another change does not retry the replication.
    put(&two.us, TOKEN_2, "2");
    two.settle();
    assert_eq!(status(&two.us), taken);

    // With the force flag, which policies can see, the replica replaces the other secret.
    let asked = two.us.asked(&["secretsmanager:ForceOverwriteReplicaSecret"], || {
        assert_eq!(replicate(true), "eu-west-1 InSync Replication succeeded");
    });
    assert!(asked.iter().any(|question| question.ends_with("ForceOverwriteReplicaSecret=true")), "{asked:?}");
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("2"));
    let account: AccountId = ACCOUNT.parse().expect("an account");
    let used = access::quota::used(&two.eu.tables(), &account, access::quota::Quota::Secrets);
    assert_eq!(used, 1, "it takes the other one's place");
}

#[test]
fn new_and_removed_replicas_are_changes_of_the_secret() {
    let two = TwoRegions::new();
    for (operation, request) in [
        ("ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU}]})),
        ("RemoveRegionsFromReplication", json!({"RemoveReplicaRegions": [EU]})),
    ] {
        let now = two.us.now().plus_millis(1_000);
        two.us.set_time(now);
        call(&two.us, operation, request).expect(operation);
        assert_eq!(two.us.record("a").expect("there").changed_at, now.as_millis(), "{operation}");
    }
}

#[test]
fn a_removed_replica_is_deleted_and_a_secret_with_replicas_is_not() {
    let two = TwoRegions::replicated();
    let arn = call(&two.us, "DescribeSecret", json!({})).expect("described")["ARN"].clone();
    let expected = format!(
        "InvalidParameterException: You can't delete secret {} that still has replica regions [eu-west-1].",
        arn.as_str().expect("an ARN")
    );
    for force in [false, true] {
        assert_eq!(error_of(&two.us, "DeleteSecret", json!({"ForceDeleteWithoutRecovery": force})), expected);
    }

    // The primary can drop its replica and be deleted while the replica's Region is down.
    two.regions.set_down(EU, true);
    let remove = || call(&two.us, "RemoveRegionsFromReplication", json!({"RemoveReplicaRegions": [EU]}));
    assert_eq!(remove().expect("removed")["ReplicationStatus"], json!([]));
    remove().expect("a Region without a replica is no error");
    call(&two.us, "DeleteSecret", json!({"ForceDeleteWithoutRecovery": true})).expect("deleted");
    two.settle();
    assert!(two.eu.record("a").is_some());

    // The replica and its values are deleted when that Region is back.
    two.regions.set_down(EU, false);
    two.settle();
    assert_eq!(two.eu.record("a"), None);
    let account = ACCOUNT.parse().expect("an account");
    assert!(tables::version(&two.eu.tables(), &account, "a", TOKEN).is_none());
}

#[test]
fn a_secret_that_is_created_again_does_not_wait_for_the_deletion_of_the_previous_replica() {
    let two = TwoRegions::replicated();
    call(&two.us, "RemoveRegionsFromReplication", json!({"RemoveReplicaRegions": [EU]})).expect("removed");
    call(&two.us, "DeleteSecret", json!({"ForceDeleteWithoutRecovery": true})).expect("deleted");
    two.us.create("a", "2");
    call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU}]})).expect("begun");

    // Send the new replica by hand, so that it overtakes the deletion of the old one in the due queue.
    let record = two.us.record("a").expect("there");
    let command = synchronization(&ACCOUNT.parse().expect("an account"), &record).expect("the replica is outdated");
    let sent = block_on(two.us.service().synchronize(command)).expect("sent");
    assert_eq!(sent.synchronized[0].failure, "");
    let replica = two.eu.record("a").expect("there");
    assert_eq!(replica.suffix, record.suffix);

    two.settle();
    two.us.run_due(two.us.now().plus_millis(MESSAGE_UNDER_WAY_MILLIS));
    assert_eq!(two.eu.record("a"), Some(replica), "a late deletion of the former replica changes nothing");
    assert_eq!(status(&two.us), "eu-west-1 InSync Replication succeeded");
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("2"));
}

#[test]
fn a_promoted_replica_is_independent() {
    let two = TwoRegions::replicated();
    two.regions.set_down(US, true);
    let response = call(&two.eu, "StopReplicationToReplica", json!({})).expect("promoted");
    assert!(response["ARN"].as_str().is_some_and(|arn| arn.contains(EU)));

    put(&two.eu, TOKEN_2, "own");
    put(&two.us, TOKEN_3, "3");
    two.settle();
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("own"), "the primary secret changes it no more");

    // The primary's Region learns of the promotion when it is back.
    two.regions.set_down(US, false);
    two.settle();
    assert_eq!(status(&two.us), "");
    let again = error_of(&two.eu, "StopReplicationToReplica", json!({}));
    assert!(again.starts_with("InvalidRequestException: ") && again.ends_with(" isn't a replica."), "{again}");
    call(&two.us, "DeleteSecret", json!({})).expect("it has no replicas");
    let there = call(&two.eu, "DescribeSecret", json!({})).expect("described");
    assert_eq!(there.get("PrimaryRegion"), None);
}

#[test]
fn after_a_promotion_the_primary_secret_can_be_replicated_again_at_once() {
    let two = TwoRegions::replicated();
    call(&two.eu, "StopReplicationToReplica", json!({})).expect("promoted");
    assert_eq!(status(&two.us), "");
    let again = json!({"AddReplicaRegions": [{"Region": EU}], "ForceOverwriteReplicaSecret": true});
    call(&two.us, "ReplicateSecretToRegions", again).expect("begun");
    two.settle();
    assert_eq!(status(&two.us), "eu-west-1 InSync Replication succeeded");
}

#[test]
fn regions_without_replicas_are_rejected() {
    let two = TwoRegions::new();
    let before = two.us.state();
    // The secret's own Region, one of another partition, and a duplicate.
    for regions in [json!([{"Region": US}]), json!([{"Region": "cn-north-1"}]), json!([{"Region": EU}, {"Region": EU}])]
    {
        let rejected = error_of(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": regions}));
        assert_eq!(rejected, "InvalidParameterException: Invalid replica region.", "{regions}");
        let create = json!({"Name": "b", "AddReplicaRegions": regions});
        assert_eq!(error_of(&two.us, "CreateSecret", create), rejected);
    }
    assert_eq!(two.us.state(), before);

    // A valid Region without a cluster is accepted, and its replication fails.
    call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": "ap-south-1"}]})).expect("begun");
    two.settle();
    assert_eq!(status(&two.us), "ap-south-1 Failed Replication failed: The Region ap-south-1 is not enabled.");
}

#[test]
fn many_large_values_arrive_in_several_messages() {
    let two = TwoRegions::new();
    let value = |n: usize| format!("{n}").repeat(60_000);
    for n in 2..7 {
        let body = json!({
            "ClientRequestToken": format!("{n:032}"), "SecretString": value(n), "VersionStages": [format!("stage-{n}")],
        });
        call(&two.us, "PutSecretValue", body).expect("put");
    }
    call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU}]})).expect("begun");
    two.settle();
    for n in 2..7 {
        assert_eq!(read(&two.eu, &format!("stage-{n}")), Some(value(n)), "{n}");
    }

    // Two of the five values would exceed `REPLICA_VALUES_BYTES_MAX`, so each has its own message.
    let sent = two.regions.sent();
    assert!(sent.len() > 5 && sent.iter().all(|message| message.len() < 128 * 1_024), "{}", sent.len());
}

#[test]
fn values_in_the_clear_never_leave_a_region() {
    let two = TwoRegions::replicated();
    put(&two.us, TOKEN_2, "canary-0123456789");
    two.settle();
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some("canary-0123456789"));
    let sent = two.regions.sent();
    let holds = |text: &str| sent.iter().any(|bytes| bytes.windows(text.len()).any(|window| window == text.as_bytes()));
    assert!(!holds("canary") && holds(TOKEN_2), "the search would find it");
    for test in [&two.us, &two.eu] {
        assert!(!test.written_anywhere("canary") && !test.records_as_json().contains("canary"));
    }
}

#[test]
fn a_caller_needs_the_key_of_the_secret() {
    let two = TwoRegions::new();
    let key = two.us.create_key();
    let request =
        proto::secretsmanager::v1::CreateSecretRequest { kms_key_id: Some(key), ..create_request("b", TOKEN, "v") };
    two.us.run(crate::operations::create_secret::run, request).expect("made");
    let replicate = |id: &str| {
        without_keys(
            &two.us,
            "ReplicateSecretToRegions",
            json!({"SecretId": id, "AddReplicaRegions": [{"Region": EU}]}),
        )
    };
    assert_eq!(replicate("b"), Err("AccessDeniedException"));
    replicate("a").expect("the service's key is everybody's");
}

/// Runs an operation as a user who has all rights of Secrets Manager, and none of KMS.
fn without_keys(test: &TestSecrets, operation: &str, body: Value) -> Result<(), &'static str> {
    let allow =
        r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "secretsmanager:*", "Resource": "*"}}"#;
    let call = test.call_by(&test.create_principal(ACCOUNT, "user/ann", &[allow]));
    testkit::one::<SecretsManager>(operation, &test.service(), call, body).map(drop).map_err(|fault| fault.code)
}

#[test]
fn a_replica_gives_nobody_a_value_that_a_key_keeps_from_them() {
    const DENIED: Result<(), &str> = Err("AccessDeniedException");
    let two = TwoRegions::new();
    let key = two.us.create_key();
    let default_key = "alias/aws/secretsmanager";
    let replicate = |id: &str| json!({"SecretId": id, "AddReplicaRegions": [{"Region": EU}]});
    // Replication needs the secret's key even before there is a value, because later values are copied too.
    call(&two.us, "CreateSecret", json!({"Name": "empty", "KmsKeyId": key})).expect("made");
    assert_eq!(without_keys(&two.us, "ReplicateSecretToRegions", replicate("empty")), DENIED, "later values");

    // Switching to the default key does not help: the previous version is still under the customer managed key.
    let create = json!({"Name": "b", "KmsKeyId": key, "SecretString": "kept", "ClientRequestToken": TOKEN});
    call(&two.us, "CreateSecret", create).expect("made");
    let update =
        json!({"SecretId": "b", "KmsKeyId": default_key, "SecretString": "own", "ClientRequestToken": TOKEN_2});
    without_keys(&two.us, "UpdateSecret", update).expect("the former value stays under its key");
    assert_eq!(without_keys(&two.us, "ReplicateSecretToRegions", replicate("b")), DENIED, "a former value");

    two.us.kms("DisableKey", json!({"KeyId": key}));
    assert_eq!(
        without_keys(&two.us, "ReplicateSecretToRegions", replicate("b")),
        DENIED,
        "the key may be enabled again"
    );
    call(&two.us, "ReplicateSecretToRegions", replicate("b")).expect("the owner may use the key");

    // Nor may the user switch a replica to the default key, under which she could read its later values.
    let key = two.eu.create_key();
    call(&two.us, "ReplicateSecretToRegions", json!({"AddReplicaRegions": [{"Region": EU, "KmsKeyId": key}]}))
        .expect("begun");
    two.settle();
    let update = json!({"SecretId": "a", "KmsKeyId": default_key});
    assert_eq!(without_keys(&two.eu, "UpdateSecret", update.clone()), DENIED, "later values of a replica");
    two.eu.kms("DisableKey", json!({"KeyId": key}));
    call(&two.eu, "UpdateSecret", update).expect("a replica can leave a disabled key");
}

/// Asks for a replica that overwrites, as a user who may do everything except to the `denied` resource. Returns the user's ARN.
fn overwrite_as_user(two: &TwoRegions, denied: &str) -> Result<String, &'static str> {
    let allow = json!({"Effect": "Allow", "Action": "*", "Resource": "*"});
    let deny = json!({"Effect": "Deny", "Action": "*", "Resource": denied});
    let policy = json!({"Version": "2012-10-17", "Statement": [allow, deny]}).to_string();
    let user = two.us.create_principal(ACCOUNT, "user/ann", &[&policy]);
    let body = json!({"SecretId": "a", "AddReplicaRegions": [{"Region": EU}], "ForceOverwriteReplicaSecret": true});
    let requested =
        testkit::one::<SecretsManager>("ReplicateSecretToRegions", &two.us.service(), two.us.call_by(&user), body);
    requested.map(|_| user).map_err(|fault| fault.code)
}

/// A resource for [`overwrite_as_user`] whose Deny has no effect.
const UNRELATED_RESOURCE: &str = "arn:aws:s3:::none";

/// Runs [`overwrite_as_user`] while EU is down. Returns the user's ARN.
fn overwrite_during_outage(two: &TwoRegions, denied: &str) -> String {
    two.regions.set_down(EU, true);
    let user = overwrite_as_user(two, denied).expect("begun");
    two.settle();
    assert_eq!(status(&two.us), "eu-west-1 InProgress -");
    user
}

/// Brings EU back, then checks a part of the replica's status and the value in EU.
#[track_caller]
fn assert_after_outage(two: &TwoRegions, status_part: &str, value: &str) {
    two.regions.set_down(EU, false);
    two.settle();
    assert!(status(&two.us).contains(status_part), "{}", status(&two.us));
    assert_eq!(read(&two.eu, "AWSCURRENT").as_deref(), Some(value));
    assert!(!two.eu.written_anywhere("AKIAUSER"), "the requester does not enter the log of the other Region");
}

#[test]
fn a_region_that_was_down_authorizes_the_caller_when_it_is_back() {
    let two = TwoRegions::new();
    two.eu.create("a", "other");
    overwrite_during_outage(&two, UNRELATED_RESOURCE);
    assert_after_outage(&two, "InSync", "1");
}

#[test]
fn a_region_that_was_down_rejects_a_denied_caller() {
    let two = TwoRegions::new();
    let protected = two.eu.create("a", "other");
    overwrite_during_outage(&two, &protected);
    assert_after_outage(&two, "with an explicit deny in an identity-based policy", "other");
}

#[test]
fn a_caller_who_is_deleted_during_an_outage_overwrites_nothing() {
    let two = TwoRegions::new();
    two.eu.create("a", "other");
    let user = overwrite_during_outage(&two, UNRELATED_RESOURCE);
    two.us.delete_principal(&user);
    assert_after_outage(&two, "are no longer valid.", "other");
}

#[test]
fn during_an_upgrade_the_caller_is_checked_at_once_and_not_stored() {
    let two = TwoRegions::new();
    two.us.set_feature_level(state_machine::feature_level::FIRST);
    let denied = overwrite_as_user(&two, "arn:aws:secretsmanager:eu-west-1:*:secret:a-*");
    assert_eq!(denied, Err("AccessDeniedException"));

    let user = overwrite_as_user(&two, UNRELATED_RESOURCE).expect("begun");
    two.settle();
    assert_eq!(status(&two.us), "eu-west-1 InSync Replication succeeded");
    assert!(!two.us.written_anywhere(&user), "nodes of 0.1.0 would write other bytes");
}

#[test]
fn no_secret_is_replaced_but_the_one_that_was_authorized() {
    let two = TwoRegions::new();
    two.eu.create("a", "authorized");
    // Build a command that overwrites `a` in EU. Its source has no versions, so the command needs no values.
    call(&two.us, "CreateSecret", json!({"Name": "empty", "AddReplicaRegions": [{"Region": EU}]})).expect("made");
    let record = tables::SecretRecord { name: "a".to_owned(), ..two.us.record("empty").expect("there") };
    let secret = Some(replica_record(&US.parse().expect("a Region"), &record, &record.replicas()[0]));
    let account = ACCOUNT.to_owned();
    let create = true;
    let overwrite = true;
    let command = UpdateSecretReplicaCommand { account, secret, create, overwrite, ..Default::default() };

    // The command is authorized against the existing secret, and would apply. Nothing is committed here.
    let accepted = block_on(two.eu.service().accept_replica(command)).expect("accepted");
    assert!(accepted.clone().apply(two.eu.now(), &two.eu.tables()).is_ok());

    // The race: another secret takes the name between the authorization and apply.
    call(&two.eu, "DeleteSecret", json!({"ForceDeleteWithoutRecovery": true})).expect("deleted");
    two.eu.create("a", "another");
    assert!(accepted.apply(two.eu.now(), &two.eu.tables()).is_err());
}

#[test]
fn destroy_secret_version_fails_until_the_replica_has_confirmed_it() {
    let two = TwoRegions::replicated();
    two.eu.set_feature_level(state_machine::feature_level::FIRST);
    put(&two.us, TOKEN_2, "2");
    two.settle();

    let version = json!({"VersionId": TOKEN});
    two.regions.set_down(EU, true);
    let error = error_of(&two.us, "DestroySecretVersion", version.clone());
    assert!(error.contains("may still return it: eu-west-1."), "{error}");
    assert_eq!(read(&two.us, "AWSPREVIOUS"), None);

    two.regions.set_down(EU, false);
    two.settle();
    call(&two.us, "DestroySecretVersion", version.clone()).expect("confirmed");
    call(&two.eu, "GetSecretValue", version).expect_err("destroyed");
    assert!(two.eu.record("a").expect("a replica").destroyed_versions.is_empty(), "its Region is not upgraded");
}
