//! Authorities with replicas in other Regions.

use super::kit::{ACCOUNT, Outcome, TestPca, csr, parsed};
use crate::{ListAddress, tables, trust_anchors};
use serde_json::{Value, json};
use state_machine::DAY_MILLIS;
use std::sync::Arc;
use testkit::TestRegions;

const US: &str = "us-east-1";
const EU: &str = "eu-west-1";

/// Two Regions, with a root CA in `us`. `primary` is its ARN, and `replica` the ARN that it gets in `eu`.
struct TwoRegions {
    regions: Arc<TestRegions>,
    us: TestPca,
    eu: TestPca,
    primary: String,
    replica: String,
}

impl TwoRegions {
    fn new() -> Self {
        let regions = Arc::<TestRegions>::default();
        let [us, eu] = [US, EU].map(|region| TestPca::in_region(region, &regions));
        let primary = us.root();
        Self { regions, us, eu, replica: primary.replace(US, EU), primary }
    }

    fn replicated() -> Self {
        let setup = Self::new();
        setup.replicate(json!({"ReplicaRegion": EU})).expect("added");
        assert_eq!(setup.sync_and_list_statuses(), ["ACTIVE"]);
        setup
    }

    fn replicate(&self, members: Value) -> Outcome {
        self.us.run_on(&self.primary, "CreateCertificateAuthorityReplica", members)
    }

    /// Runs the due commands of both Regions, and returns the statuses of the replicas.
    fn sync_and_list_statuses(&self) -> Vec<Value> {
        for test in [&self.us, &self.eu] {
            test.run_due(test.now().plus_millis(1));
        }
        let listed = self.us.run_on(&self.primary, "ListCertificateAuthorityReplicas", json!({})).expect("listed");
        listed["Replicas"].as_array().expect("a list").iter().map(|replica| replica["Status"].clone()).collect()
    }
}

#[test]
fn a_replica_issues_with_the_key_of_its_primary_while_that_region_is_down() {
    let setup = TwoRegions::new();
    assert_eq!(setup.us.describe(&setup.primary)["MultiRegionConfiguration"], Value::Null);

    let tags = json!([{"Key": "a", "Value": "b"}]);
    let created = setup.replicate(json!({"ReplicaRegion": EU, "Tags": tags})).expect("added");
    assert_eq!(created, json!({"Replica": {"Arn": setup.replica, "Region": EU, "Status": "CREATING"}}));
    assert_eq!(setup.sync_and_list_statuses(), ["ACTIVE"]);

    // `set_down` only makes the Region unreachable for the other. The test can still call it, to compare the chains.
    setup.regions.set_down(US, true);
    let (certificate, chain) =
        parsed(&setup.eu.issue(&setup.replica, &csr("a"), "EndEntityCertificate", json!({})).expect("issued"));
    let (_, of_primary) =
        parsed(&setup.us.issue(&setup.primary, &csr("b"), "EndEntityCertificate", json!({})).expect("issued"));
    assert!(certificate.check_issued_by(&of_primary[0]).is_ok() && chain[0].der() == of_primary[0].der());

    assert_eq!(setup.us.describe(&setup.primary)["MultiRegionConfiguration"]["MultiRegionType"], "PRIMARY");
    assert_eq!(setup.eu.describe(&setup.replica)["MultiRegionConfiguration"]["MultiRegionType"], "REPLICA");
    assert_eq!(setup.eu.run_on(&setup.replica, "ListTags", json!({})).expect("listed")["Tags"], tags);
    // The format is "<operation> <error code>", and there was no error.
    assert_eq!(setup.eu.events()[0], "CreateCertificateAuthority ");
}

#[test]
fn a_replica_is_created_when_its_region_is_back() {
    let setup = TwoRegions::new();
    setup.replicate(json!({"ReplicaRegion": EU})).expect("added");
    setup.regions.set_down(EU, true);
    assert_eq!((setup.sync_and_list_statuses(), setup.us.unsent().len()), (vec![json!("CREATING")], 1));

    setup.regions.set_down(EU, false);
    assert_eq!((setup.sync_and_list_statuses(), setup.us.unsent().len()), (vec![json!("ACTIVE")], 0));
}

#[test]
fn the_primary_learns_the_status_and_a_removed_replica_can_be_created_again() {
    let setup = TwoRegions::replicated();
    let in_eu = |operation, members| setup.eu.run_on(&setup.replica, operation, members).expect("done");
    in_eu("UpdateCertificateAuthority", json!({"Status": "DISABLED"}));
    assert_eq!(setup.sync_and_list_statuses(), ["DISABLED"]);

    // A deleted replica is no longer listed, but blocks a new one until its 7 days of restoration have passed.
    in_eu("DeleteCertificateAuthority", json!({"PermanentDeletionTimeInDays": 7}));
    assert!(setup.sync_and_list_statuses().is_empty());
    assert_eq!(setup.replicate(json!({"ReplicaRegion": EU})), Err("ConflictException"));

    setup.eu.run_due(setup.eu.now().plus_millis(8 * DAY_MILLIS));
    setup.replicate(json!({"ReplicaRegion": EU})).expect("added");
    assert_eq!(setup.sync_and_list_statuses(), ["ACTIVE"]);
    assert_eq!(setup.eu.describe(&setup.replica)["Status"], "ACTIVE");
}

#[test]
fn a_token_finds_its_replica_and_other_requests_are_rejected() {
    let setup = TwoRegions::new();
    let with_token = |token| setup.replicate(json!({"ReplicaRegion": EU, "IdempotencyToken": token}));
    // The same idempotency token returns the same replica, also after it has become active.
    assert_eq!(with_token("a"), with_token("a"));
    assert_eq!(with_token("b"), Err("ConflictException"));
    setup.sync_and_list_statuses();
    assert_eq!(with_token("a").expect("found")["Replica"]["Status"], "ACTIVE");

    // The CA's own Region, a Region that is not enabled, and one of another partition.
    for region in [US, "eu-west-2", "cn-north-1"] {
        assert_eq!(setup.replicate(json!({"ReplicaRegion": region})), Err("InvalidArgsException"), "{region}");
    }

    // A replica cannot be replicated.
    let replicate =
        |test: &TestPca, arn, to| test.run_on(arn, "CreateCertificateAuthorityReplica", json!({"ReplicaRegion": to}));
    assert_eq!(replicate(&setup.eu, &setup.replica, US), Err("InvalidArgsException"));

    // This CA has no certificate yet.
    let pending = setup.us.create("ROOT", "EC_prime256v1", "SHA256WITHECDSA");
    assert_eq!(replicate(&setup.us, &pending, EU), Err("InvalidStateException"));

    // This cluster has not finished its upgrade.
    let upgrading = TestPca::new();
    upgrading.set_feature_level(state_machine::feature_level::AUTHORITY_REPLICAS - 1);
    let root = upgrading.root();
    assert_eq!(replicate(&upgrading, &root, EU), Err("InvalidStateException"));
}

#[test]
fn an_authority_with_a_single_region_key_is_not_replicated() {
    let setup = TwoRegions::new();
    let id = setup.primary.rsplit('/').next().expect("an id");
    let (account, mut record) = tables::existing_authority(&setup.us.tables(), ACCOUNT, id).expect("there");
    // The id of a multi-Region key would start with `mrk-`.
    record.key_id = "1234abcd-12ab-34cd-56ef-1234567890ab".to_owned();
    setup.us.commit(|writes| tables::put_authority(writes, &account, &record));
    assert_eq!(setup.replicate(json!({"ReplicaRegion": EU})), Err("InvalidStateException"));
}

#[test]
fn a_batch_is_denied_as_a_whole_and_fails_by_region() {
    let setup = TwoRegions::new();
    let entries = [EU, "eu-west-2"].map(|region| json!({"ReplicaRegion": region, "IdempotencyToken": "t"}));
    let body = json!({"CertificateAuthorityArn": setup.primary, "Replicas": entries});

    // Ann may not use eu-west-2, so no replica is created at all.
    let condition = json!({"StringEquals": {"aws:RequestedRegion": [US, EU]}});
    let statement = json!({"Effect": "Allow", "Action": "acm-pca:*", "Resource": "*", "Condition": condition});
    let policy = json!({"Version": "2012-10-17", "Statement": statement}).to_string();
    let ann = setup.us.call_by(&setup.us.create_principal(ACCOUNT, "user/ann", &[&policy]));
    assert_eq!(
        setup.us.pca(&ann, "BatchCreateCertificateAuthorityReplica", body.clone()),
        Err("AccessDeniedException")
    );
    assert!(setup.sync_and_list_statuses().is_empty());

    // The root user may use both Regions. Only the entry of the Region that is not enabled fails.
    let response =
        setup.us.pca(&setup.us.call(ACCOUNT), "BatchCreateCertificateAuthorityReplica", body).expect("begun");
    let failed =
        json!({"Region": "eu-west-2", "FailureReason": "OTHER", "Message": "The Region eu-west-2 is not enabled."});
    assert_eq!((&response["Successful"][0]["Arn"], &response["Failed"]), (&json!(setup.replica), &json!([failed])));
    assert_eq!(setup.sync_and_list_statuses(), ["ACTIVE"]);
}

#[test]
fn a_certificate_is_a_credential_only_in_the_region_that_can_revoke_it() {
    let setup = TwoRegions::replicated();
    let (certificate, chain) =
        parsed(&setup.eu.issue(&setup.replica, &csr("a"), "EndEntityCertificate", json!({})).expect("issued"));
    let path: Vec<_> = [certificate].into_iter().chain(chain).collect();

    let check =
        |test: &TestPca| trust_anchors::check_path(&test.tables(), &test.call(ACCOUNT).region, test.now(), &path);
    assert!(check(&setup.eu).is_ok());
    assert!(check(&setup.us).is_err_and(|reason| reason.to_string().ends_with("was issued in another Region")));
}

#[test]
fn a_partitioned_list_never_states_a_url_of_the_other_region() {
    let setup = TwoRegions::replicated();
    let id = setup.primary.rsplit('/').next().expect("an id");
    let sides = [(&setup.us, &setup.primary, US), (&setup.eu, &setup.replica, EU)];
    for (test, arn, region) in sides {
        let lists = json!({
            "Enabled": true,
            "ExpirationInDays": 7,
            "S3BucketName": "lists",
            "CrlType": "PARTITIONED",
            "CustomCname": format!("{region}.example.com"),
        });
        let settings = json!({"RevocationConfiguration": {"CrlConfiguration": lists}});
        test.run_on(arn, "UpdateCertificateAuthority", settings).expect("configured");
    }

    for (test, _, region) in sides {
        for file in [format!("{id}.crl"), format!("{id}/0a.crl")] {
            for named in [US, EU] {
                for host in [format!("{named}.example.com"), format!("earlier.s3.{named}.amazonaws.com")] {
                    let requested = format!("http://{host}/earlier/{file}");
                    let address = ListAddress::parse(&requested).expect("the URL of a list");
                    let list = test.service().revocation_list(
                        &test.tables(),
                        &region.parse().expect("a Region"),
                        test.now(),
                        &address,
                    );
                    let list = list.expect("answered").expect("a list");

                    let states = |url: &str| list.windows(url.len()).any(|bytes| bytes == url.as_bytes());
                    assert_eq!(states(&requested), named == region, "{requested} in {region}");
                    assert!(states(&format!("http://{region}.example.com/crl/{file}")), "{requested} in {region}");
                }
            }
        }
    }
}
