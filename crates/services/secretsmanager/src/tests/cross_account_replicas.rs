//! Secrets with a replica in another account.

use super::{ACCOUNT, OTHER_ACCOUNT, TOKEN, TOKEN_2, TOKEN_3, TestSecrets};
use crate::tables::SecretRecord;
use crate::tables::state::{AccountPrimary, AccountReplica};
use operation::Call;
use prost::Message as _;
use serde_json::{Value, json};
use state_machine::account::{self, AccountRecord, AccountState};

/// The response, or the error code.
type Outcome = Result<Value, &'static str>;

/// The secret `a`, and its pending replica `b` in the other account.
struct Pair {
    test: TestSecrets,
    primary: String,
    replica: String,
    /// The replica's key.
    key: Value,
}

fn policy(statements: Value) -> String {
    json!({"Version": "2012-10-17", "Statement": statements}).to_string()
}

impl Pair {
    /// The replica's key allows nothing to the primary secret's account.
    fn with_closed_key() -> Self {
        let test = TestSecrets::new();
        let key = test.kms_in(OTHER_ACCOUNT, "CreateKey", json!({}))["KeyMetadata"]["Arn"].clone();
        let pair = Self { primary: test.create("a", "1"), test, replica: String::new(), key };
        Self { replica: pair.create_replica("b", &pair.primary), ..pair }
    }

    /// The primary secret has the value `1`, and its account may encrypt under the replica's key.
    fn new() -> Self {
        let pair = Self::with_closed_key();
        pair.grant(ACCOUNT);
        pair
    }

    fn associated() -> Self {
        let pair = Self::new();
        assert_eq!(pair.associate(json!({})).expect("associated")["ReplicationStatus"], "InSync");
        pair
    }

    fn create_replica(&self, name: &str, primary: &str) -> String {
        let body = json!({"Name": name, "CrossAccountPrimaryARN": primary, "KmsKeyId": self.key});
        self.on_replica("CreateSecret", body).expect("created")["ARN"].as_str().expect("an ARN").to_owned()
    }

    /// Allows `grantee` to encrypt under the replica's key. Returns the grant's id.
    fn grant(&self, grantee: &str) -> Value {
        let body = json!({"KeyId": self.key, "GranteePrincipal": grantee, "Operations": ["Encrypt"]});
        self.test.kms_in(OTHER_ACCOUNT, "CreateGrant", body)["GrantId"].clone()
    }

    fn run(&self, call: Call, operation: &str, mut body: Value, defaults: Value) -> Outcome {
        for (member, value) in defaults.as_object().expect("an object") {
            body.as_object_mut().expect("an object").entry(member).or_insert(value.clone());
        }
        testkit::one(operation, &self.test.service(), call, body).map_err(|fault| fault.code)
    }

    fn on_primary(&self, operation: &str, body: Value) -> Outcome {
        self.run(self.test.call(ACCOUNT), operation, body, json!({"SecretId": "a"}))
    }

    fn on_replica(&self, operation: &str, body: Value) -> Outcome {
        self.run(self.test.call(OTHER_ACCOUNT), operation, body, json!({"SecretId": "b"}))
    }

    fn associate_as(&self, call: Call, body: Value) -> Outcome {
        let defaults =
            json!({"SecretId": "a", "CrossAccountReplicaARN": self.replica, "ReplicaRestriction": "NoRestriction"});
        self.run(call, "AssociateCrossAccountReplica", body, defaults)
    }

    fn associate(&self, body: Value) -> Outcome {
        self.associate_as(self.test.call(ACCOUNT), body)
    }

    /// Returns `<status at the primary> <status at the replica> <value of the replica>`, with `-` for an absent part.
    fn state(&self) -> String {
        let primary = self.on_primary("DescribeSecret", json!({})).unwrap_or_default();
        let replica = self.on_replica("DescribeSecret", json!({})).unwrap_or_default();
        let value = self.on_replica("GetSecretValue", json!({})).unwrap_or_default();
        let here = &primary["CrossAccountReplicas"][0];
        let there = &replica["CrossAccountPrimary"];
        let parts = [&here["ReplicationStatus"], &there["ReplicationStatus"], &value["SecretString"]];
        parts.map(|part| part.as_str().unwrap_or("-")).join(" ")
    }
}

#[test]
fn a_copy_waits_while_the_account_of_the_replica_is_suspended() {
    let pair = Pair::associated();
    pair.test.set_account_state(OTHER_ACCOUNT, AccountState::Suspended);
    pair.on_primary("PutSecretValue", json!({"SecretString": "2", "ClientRequestToken": TOKEN_2})).expect("stored");
    assert_eq!(pair.test.run_due(pair.test.now().plus_millis(1_000)), 0);

    pair.test.set_account_state(OTHER_ACCOUNT, AccountState::Active);
    pair.test.pass_millis(1_000);
    assert_eq!(pair.on_replica("GetSecretValue", json!({})).expect("copied")["SecretString"], "2");
}

#[test]
fn a_replica_follows_values_and_description_and_has_its_own_tags() {
    let pair = Pair::new();
    assert_eq!(pair.state(), "- Pending -");
    pair.associate(json!({})).expect("associated");
    assert_eq!(pair.state(), "InSync InSync 1");

    // New values and the description are replicated. Tags and the key are not.
    let tags = json!([{"Key": "own", "Value": "b"}]);
    pair.on_replica("TagResource", json!({"Tags": tags})).expect("tagged");
    pair.on_primary("TagResource", json!({"Tags": [{"Key": "k", "Value": "a"}]})).expect("tagged");
    pair.test.put("a", TOKEN_2, "second-value");
    pair.on_primary("UpdateSecret", json!({"Description": "d"})).expect("updated");
    assert_eq!(pair.state(), "InSync InSync second-value");
    assert_eq!(
        pair.on_replica("GetSecretValue", json!({"VersionStage": "AWSPREVIOUS"})).expect("read")["SecretString"],
        "1"
    );
    let described = pair.on_replica("DescribeSecret", json!({})).expect("described");
    assert_eq!(
        [&described["Description"], &described["Tags"], &described["KmsKeyId"]],
        [&json!("d"), &tags, &pair.key]
    );
    assert!(!pair.test.written_anywhere("second-value"));

    // While they are associated, the replica's value is read-only and neither secret can be deleted.
    let write = json!({"SecretString": "x", "ClientRequestToken": TOKEN_3});
    assert_eq!(pair.on_replica("PutSecretValue", write), Err("InvalidRequestException"));
    assert_eq!(pair.on_replica("DeleteSecret", json!({})), Err("InvalidRequestException"));
    assert_eq!(pair.on_primary("DeleteSecret", json!({})), Err("InvalidRequestException"));
}

#[test]
fn the_due_queue_copies_what_one_call_cannot() {
    let pair = Pair::new();
    // Only one value of this size fits into a copy command, so six of them exceed `COPIES_PER_CALL`.
    for label in 0..6 {
        let value = label.to_string().repeat(60_000);
        let body = json!({"SecretString": value, "ClientRequestToken": format!("{TOKEN_2}{label}"), "VersionStages": [format!("l{label}")]});
        pair.on_primary("PutSecretValue", body).expect("put");
    }

    assert_eq!(pair.associate(json!({})).expect("associated")["ReplicationStatus"], "InProgress");
    assert_eq!(pair.state(), "InProgress InProgress -");

    for _ in 0..3 {
        pair.test.run_due(pair.test.now().plus_millis(10));
    }
    assert_eq!(pair.state(), "InSync InSync 1");
    let read = pair.on_replica("GetSecretValue", json!({"VersionStage": "l5"})).expect("read");
    assert_eq!(read["SecretString"], "5".repeat(60_000));
}

#[test]
fn either_account_ends_the_replication() {
    let pair = Pair::associated();
    // The primary's account disassociates. The replica keeps its last value.
    pair.on_primary("DisassociateCrossAccountReplica", json!({"CrossAccountReplicaARN": pair.replica})).expect("ended");
    pair.test.put("a", TOKEN_2, "2");
    assert_eq!(pair.state(), "- Detached 1");

    // The replica's account promotes it. It becomes writable, and cannot be associated again.
    pair.associate(json!({})).expect("associated again");
    pair.on_replica("StopReplicationToReplica", json!({})).expect("promoted");
    pair.test.put("a", TOKEN_3, "3");
    assert_eq!(pair.state(), "Detached - 2");
    assert_eq!(pair.associate(json!({})), Err("InvalidRequestException"));
    pair.on_replica("PutSecretValue", json!({"SecretString": "own", "ClientRequestToken": TOKEN_3})).expect("put");
    pair.on_primary("DeleteSecret", json!({})).expect("scheduled");
}

#[test]
fn a_copy_fails_without_the_key_and_an_association_repairs_it() {
    let pair = Pair::with_closed_key();
    assert_eq!((pair.associate(json!({})), pair.state().as_str()), (Err("AccessDeniedException"), "- Pending -"));

    let grant = pair.grant(ACCOUNT);
    pair.associate(json!({})).expect("associated");

    // Without the grant, the next value is not copied.
    pair.test.kms_in(OTHER_ACCOUNT, "RevokeGrant", json!({"KeyId": pair.key, "GrantId": grant}));
    pair.test.put("a", TOKEN_2, "2");
    assert_eq!(pair.state(), "Failed Failed 1");

    pair.grant(ACCOUNT);
    pair.associate(json!({})).expect("repaired");
    assert_eq!(pair.state(), "InSync InSync 2");
}

#[test]
fn a_grant_to_the_service_permits_the_copies_of_one_secret() {
    let pair = Pair::with_closed_key();
    let all = policy(json!({"Effect": "Allow", "Action": "*", "Resource": "*"}));
    let ann = pair.test.create_principal(ACCOUNT, "user/ann", &[&all]);
    pair.grant(&ann);

    // Ann's grant covers only her own call. The copies need a grant whose SourceArn is the primary secret.
    for (source, expected) in [(pair.replica.as_str(), Err("InvalidRequestException")), (&pair.primary, Ok(()))] {
        let body = json!({
            "KeyId": pair.key, "GranteeServicePrincipal": "secretsmanager.amazonaws.com", "RetiringPrincipal": OTHER_ACCOUNT,
            "Operations": ["Encrypt"], "Constraints": {"SourceArn": source},
        });
        pair.test.kms_in(OTHER_ACCOUNT, "CreateGrant", body);
        assert_eq!(pair.associate_as(pair.test.call_by(&ann), json!({})).map(drop), expected);
    }

    pair.test.put("a", TOKEN_2, "2");
    assert_eq!(pair.state(), "InSync InSync 2");
}

#[test]
fn an_association_needs_every_permission() {
    let pair = Pair::new();
    let allow = json!({"Effect": "Allow", "Action": "*", "Resource": "*"});
    let role = pair.test.create_principal(ACCOUNT, "role/copy", &[&policy(allow.clone())]);

    // A Deny of any one of these actions fails the association.
    for action in [
        "secretsmanager:AssociateCrossAccountReplica",
        "secretsmanager:GetSecretValue",
        "secretsmanager:AcceptCrossAccountReplication",
        "kms:Decrypt",
        "kms:Encrypt",
        "iam:PassRole",
    ] {
        let policy = policy(json!([allow, {"Effect": "Deny", "Action": action, "Resource": "*"}]));
        let ann = pair.test.call_by(&pair.test.create_principal(ACCOUNT, "user/ann", &[&policy]));
        assert_eq!(
            pair.associate_as(ann, json!({"ReplicationRoleARN": role})),
            Err("AccessDeniedException"),
            "{action}"
        );
    }

    // In testkit, no service may assume a role whose name begins with `closed`.
    let closed = pair.test.create_principal(ACCOUNT, "role/closed", &[&policy(allow)]);
    assert_eq!(pair.associate(json!({"ReplicationRoleARN": closed})), Err("InvalidRequestException"));

    // Copies run as the role, so they fail once it is deleted.
    pair.associate(json!({"ReplicationRoleARN": role})).expect("associated");
    pair.test.delete_principal(&role);
    pair.test.put("a", TOKEN_2, "2");
    assert_eq!(pair.state(), "Failed Failed 1");
}

#[test]
fn a_replica_within_the_organization_gets_no_value_after_its_account_has_left() {
    for (restriction, expected) in [("SameOrg", "Failed Failed 1"), ("NoRestriction", "InSync InSync 2")] {
        let pair = Pair::new();
        let set_organization = |id: &str, organization: &str| {
            let tables = pair.test.tables();
            let record = AccountRecord { organization: organization.to_owned(), ..account::record(&tables, id) };
            let id = id.parse().expect("an account");
            pair.test.commit(|writes| account::put(&tables, writes, pair.test.now(), &id, record));
        };
        set_organization(ACCOUNT, "o-a1b2c3d4e5");
        set_organization(OTHER_ACCOUNT, "o-a1b2c3d4e5");
        pair.associate(json!({"ReplicaRestriction": restriction})).expect("associated");

        set_organization(OTHER_ACCOUNT, "");
        pair.test.put("a", TOKEN_2, "2");
        assert_eq!(pair.state(), expected);
    }
}

#[test]
fn only_one_replica_that_names_the_secret_is_associated() {
    let pair = Pair::new();
    let of_other = pair.create_replica("c", &pair.test.create("other", "v"));
    for (body, expected) in [
        (json!({"CrossAccountReplicaARN": of_other}), "InvalidRequestException"),
        (json!({"CrossAccountReplicaARN": pair.primary}), "InvalidParameterException"),
        (json!({"ReplicaRestriction": "SameOrg"}), "InvalidRequestException"),
        (json!({"ReplicaRestriction": null}), "InvalidRequestException"),
    ] {
        assert_eq!(pair.associate(body.clone()), Err(expected), "{body}");
    }

    // A second replica is rejected, although it names the right primary secret.
    pair.associate(json!({})).expect("associated");
    let second = pair.create_replica("d", &pair.primary);
    assert_eq!(pair.associate(json!({"CrossAccountReplicaARN": second})), Err("LimitExceededException"));
}

#[test]
fn a_new_replica_has_a_key_and_no_value_and_waits_for_the_upgrade() {
    let pair = Pair::new();
    let create = |test: &TestSecrets, body| {
        testkit::one("CreateSecret", &test.service(), test.call(OTHER_ACCOUNT), body).map_err(|fault| fault.code)
    };
    let valid = json!({"Name": "c", "CrossAccountPrimaryARN": pair.primary, "KmsKeyId": pair.key});

    // A cluster that has not finished its upgrade rejects even the valid request.
    let upgrading = TestSecrets::new();
    upgrading.set_feature_level(state_machine::feature_level::CROSS_ACCOUNT_REPLICAS - 1);
    assert_eq!(create(&upgrading, valid.clone()), Err("InvalidRequestException"));

    // Each of these changes makes the request invalid.
    for (member, value) in [
        ("KmsKeyId", "alias/aws/secretsmanager"),
        ("SecretString", "v"),
        ("Description", "d"),
        ("CrossAccountPrimaryARN", &pair.replica),
    ] {
        let mut body = valid.clone();
        body[member] = value.into();
        assert_eq!(create(&pair.test, body), Err("InvalidParameterException"), "{member}");
    }
}

#[test]
fn the_links_are_pinned() {
    let text = str::to_owned;
    let replica = AccountReplica {
        arn: text("a"),
        role_arn: text("r"),
        revision: 2,
        copied: 1,
        failure: text("f"),
        is_detached: true,
        is_within_organization: false,
    };
    let primary = AccountPrimary { arn: text("p"), association: 2 };
    let record = SecretRecord { account_replica: Some(replica), account_primary: Some(primary), ..Default::default() };
    assert_eq!(hex::encode(record.encode_to_vec()), "b2010f0a0161120172180220012a01663001ba01050a01701002");
}

#[test]
fn destroy_secret_version_reports_and_retries_a_failed_replica() {
    let pair = Pair::with_closed_key();
    let grant = pair.grant(ACCOUNT);
    pair.associate(json!({})).expect("associated");
    pair.test.kms_in(OTHER_ACCOUNT, "RevokeGrant", json!({"KeyId": pair.key, "GrantId": grant}));
    pair.test.put("a", TOKEN_2, "2");

    let version = json!({"VersionId": TOKEN});
    assert_eq!(pair.on_primary("DestroySecretVersion", version.clone()), Err("InvalidRequestException"));
    assert_eq!(pair.state(), "Failed Failed 1");

    pair.grant(ACCOUNT);
    pair.on_primary("DestroySecretVersion", version.clone()).expect("confirmed");
    assert_eq!(pair.state(), "InSync InSync 2");
    assert_eq!(pair.on_replica("GetSecretValue", version), Err("InvalidRequestException"));
}
