//! Log delivery: each record from while a trail was logging is delivered once, and digest files sign the log files.

use super::kit::{Object, TestCloudTrail};
use crate::digest::signed_text;
use crate::limits::{DELIVERY_MILLIS, DIGEST_MILLIS, SETTLE_MILLIS};
use crate::tables::{self, Digest, TrailRecord};
use crate::tests::kit::TestBuckets;
use crypto::{KeyPairSpec, Message, Sha, SignatureScheme, sha256};
use flate2::read::GzDecoder;
use serde_json::{Value, json};
use std::io::Read as _;
use std::sync::atomic::Ordering;
use testkit::{ACCOUNT, OTHER_ACCOUNT};

/// The time `minute` minutes and `second` seconds after 2023-11-14T22:13:00Z. The test's clock starts at `at(0, 20)`.
fn at(minute: u64, second: u64) -> String {
    let hour = 22 + (13 + minute) / 60;
    let minute = (13 + minute) % 60;
    format!("2023-11-14T{hour:02}:{minute:02}:{second:02}Z")
}

fn text(object: &Object) -> String {
    let mut text = String::new();
    GzDecoder::new(object.body.as_slice()).read_to_string(&mut text).expect("compressed");
    text
}

/// The ids of the records in all log files, sorted and concatenated: "13" means the records 1 and 3.
fn delivered(buckets: &TestBuckets) -> String {
    let objects = buckets.objects.lock().unwrap();
    let files = objects.iter().filter(|(key, _)| key.contains("/CloudTrail/"));
    let records = files.flat_map(|(_, file)| {
        let file: Value = serde_json::from_str(&text(file)).expect("JSON");
        file["Records"].as_array().expect("records").clone()
    });
    let mut ids: Vec<String> = records.map(|record| record["eventID"].as_str().expect("an id").to_owned()).collect();
    ids.sort();
    ids.concat()
}

// Creates the trail `t-1` with `more` settings, and starts it. Record 0 is from before the start, so it is left out.
fn started(more: Value) -> TestCloudTrail {
    let test = TestCloudTrail::new();
    let mut create = json!({"Name": "t-1", "S3BucketName": "logs"});
    create.as_object_mut().expect("members").extend(more.as_object().expect("members").clone());
    test.run_json("CreateTrail", create).expect("created");
    test.record("0", &at(0, 0), ACCOUNT);
    test.run_json("StartLogging", json!({"Name": "t-1"})).expect("started");
    test
}

#[test]
fn a_trail_delivers_the_records_of_its_account_while_it_is_on() {
    let test = started(json!({"S3KeyPrefix": "p"}));
    for (id, account) in [("1", ACCOUNT), ("2", OTHER_ACCOUNT), ("3", ACCOUNT)] {
        test.record(id, &at(1, 0), account);
    }
    test.seal();
    test.record("4", &at(2, 0), ACCOUNT);

    // Record 2 belongs to another account, and record 4 is not signed yet. `deliver` returns the failures.
    assert_eq!((test.deliver(), delivered(&test.buckets)), (vec![], String::new()), "it is not time yet");
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
    assert_eq!(delivered(&test.buckets), "13");

    // The object's key has AWS's layout, with a suffix of 16 characters.
    let key = test.buckets.objects.lock().unwrap().keys().next().expect("a file").clone();
    let start =
        format!("p/AWSLogs/{ACCOUNT}/CloudTrail/us-east-1/2023/11/14/{ACCOUNT}_CloudTrail_us-east-1_20231114T2218Z_");
    assert!(key.starts_with(&start) && key.len() == start.len() + 16 + ".json.gz".len(), "{key}");

    // Record 4 is from before the stop and is still delivered. Record 5 is from after it.
    test.run_json("StopLogging", json!({"Name": "t-1"})).expect("stopped");
    test.record("5", &at(6, 0), ACCOUNT);
    test.seal();
    test.pass_millis(SETTLE_MILLIS);
    assert_eq!(test.deliver(), []);
    assert_eq!(delivered(&test.buckets), "134");

    // A restart does not deliver record 5 either.
    test.run_json("StartLogging", json!({"Name": "t-1"})).expect("started");
    test.record("6", &at(8, 0), ACCOUNT);
    test.seal();
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
    assert_eq!(delivered(&test.buckets), "1346");

    let status = test.run_json("GetTrailStatus", json!({"Name": "t-1"})).expect("there");
    assert_eq!((&status["IsLogging"], &status["LatestDeliveryError"]), (&json!(true), &Value::Null));
}

#[test]
fn a_bucket_that_is_down_gets_everything_later() {
    let test = started(json!({}));
    test.record("1", &at(1, 0), ACCOUNT);
    test.seal();

    test.buckets.is_down.store(true, Ordering::Relaxed);
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver()[0].cause, "down");
    assert_eq!(test.deliver(), [], "it waits before the next attempt");
    let status = test.run_json("GetTrailStatus", json!({"Name": "t-1"})).expect("there");
    assert_eq!(status["LatestDeliveryError"], "The bucket could not be written to.");
    assert_eq!(status["StartLoggingTime"], json!(1_700_000_000.123));

    // The delivery is retried even after the trail has stopped.
    test.run_json("StopLogging", json!({"Name": "t-1"})).expect("stopped");
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver().len(), 1);

    test.buckets.is_down.store(false, Ordering::Relaxed);
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
    assert_eq!(delivered(&test.buckets), "1");
}

#[test]
fn a_trail_that_panics_stops_no_other() {
    let test = started(json!({}));
    for (operation, body) in
        [("CreateTrail", json!({"Name": "t-2", "S3BucketName": "logs"})), ("StartLogging", json!({"Name": "t-2"}))]
    {
        testkit::one(operation, &test.service(), test.call(OTHER_ACCOUNT), body).expect(operation);
    }

    test.record("1", &at(1, 0), ACCOUNT);
    test.record("2", &at(1, 0), OTHER_ACCOUNT);
    test.seal();
    test.pass_millis(DELIVERY_MILLIS);

    // Writing the first account's log file panics. The other account still gets its record.
    *test.buckets.panics_for_account.lock().unwrap() = Some(ACCOUNT);
    let failed: Vec<_> = test.deliver().into_iter().map(|failed| (failed.trail, failed.cause)).collect();
    assert_eq!(
        (failed, delivered(&test.buckets)),
        (vec![("t-1".to_owned(), "it panicked".to_owned())], "2".to_owned())
    );
}

#[test]
fn each_digest_signs_its_log_files_and_the_digest_before() {
    let test = started(json!({"EnableLogFileValidation": true}));
    for hour in 0..2_u64 {
        test.record(&hour.to_string(), &at(hour * 60 + 1, 0), ACCOUNT);
        test.seal();
        test.pass_millis(DELIVERY_MILLIS);
        assert_eq!(test.deliver(), []);
        test.pass_millis(DIGEST_MILLIS);
        assert_eq!(test.deliver(), []);
    }

    let keys = test.run_json("ListPublicKeys", json!({})).expect("keys")["PublicKeyList"].clone();
    let objects = test.buckets.objects.lock().unwrap().clone();
    let digests: Vec<_> = objects.iter().filter(|(key, _)| key.contains("CloudTrail-Digest")).collect();
    assert_eq!((digests.len(), keys.as_array().expect("a list").len()), (2, 1));
    let mut previous: Option<Digest> = None;
    for (key, object) in digests {
        let text = text(object);
        let signature = object.metadata["signature"].clone();
        let digest: Value = serde_json::from_str(&text).expect("JSON");
        assert_eq!(digest["digestPublicKeyFingerprint"], keys[0]["Fingerprint"]);
        assert_eq!(digest["previousDigestSignature"], json!(previous.as_ref().map(|digest| &digest.signature)));

        // The digest has the hash of its hour's only log file.
        let [file] = digest["logFiles"].as_array().expect("files").as_slice() else { panic!("{text}") };
        let log = self::text(&objects[file["s3Object"].as_str().expect("a key")]);
        assert_eq!(file["hashValue"], hex::encode(sha256(log.as_bytes())));

        // The signature verifies, but not for another bucket name.
        let end = digest["digestEndTime"].as_str().expect("a time").parse::<jiff::Timestamp>().expect("a time");
        let end = u64::try_from(end.as_second()).expect("after 1970");
        let signed = signed_text(end, "logs", key, &text, previous.as_ref());
        let public_key = crate::tables::digest_key(&test.tables()).expect("a key").public_key;
        let public_key = [crate::digest::RSA_2048.as_slice(), &public_key].concat();
        let scheme = SignatureScheme::RsaPkcs1(Sha::Sha256);
        let is_valid = |text: &str| {
            let signature = hex::decode(&signature).expect("hexadecimal");
            crypto::verify(KeyPairSpec::Rsa2048, scheme, &public_key, Message::Raw(text.as_bytes()), &signature)
        };
        assert!(is_valid(&signed) && !is_valid(&signed.replace("logs", "logz")));
        previous = Some(Digest { signature, ..Digest::default() });
    }
}

#[test]
fn syslog_gets_single_records() {
    let test = started(json!({"S3BucketName": "siem"}));
    test.record("1", &at(1, 0), ACCOUNT);
    test.seal();
    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
    let sent = test.buckets.sent.lock().unwrap().clone();
    assert!(sent.len() == 1 && sent[0].contains("\"eventID\":\"1\""), "{sent:?}");
}

#[test]
fn an_existing_trail_waits_while_its_bucket_or_prefix_is_of_another_account() {
    let test = started(json!({}));
    test.record("1", &at(1, 0), ACCOUNT);
    test.seal();
    // Returns the causes of failures, and the ids delivered so far.
    let attempt = || {
        test.pass_millis(DELIVERY_MILLIS);
        let causes: String = test.deliver().into_iter().map(|failed| failed.cause).collect();
        (causes, delivered(&test.buckets))
    };

    test.buckets.denies_all_accounts.store(true, Ordering::Relaxed);
    assert_eq!(attempt(), ("the bucket is limited to other accounts".to_owned(), String::new()));
    test.buckets.denies_all_accounts.store(false, Ordering::Relaxed);

    // Version 0.1.0 has stored such prefixes.
    let account = ACCOUNT.parse().expect("an account");
    let trail = tables::trail(&test.tables(), &account, "t-1").expect("a trail");
    let trail = TrailRecord { key_prefix: format!("AWSLogs/{OTHER_ACCOUNT}"), ..trail };
    test.commit(|writes| writes.put_message(tables::trail_row(&account, "t-1"), &trail));
    assert_eq!(attempt(), ("the key prefix is below the objects of another account".to_owned(), String::new()));

    test.run_json("UpdateTrail", json!({"Name": "t-1", "S3KeyPrefix": "own"})).expect("updated");
    assert_eq!(attempt(), (String::new(), "1".to_owned()));
}

#[test]
fn a_trail_has_a_backlog_until_its_last_delivery() {
    let test = started(json!({}));
    let service = test.service();
    let backlogs = || crate::backlogs(&*service.host.replica.local());
    test.seal();
    assert!(backlogs()[0].after.is_empty());
    assert_eq!(backlogs()[0].periods, [(1_700_000_000, i64::MAX)]);

    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
    assert_eq!(backlogs()[0].after.values().copied().collect::<Vec<u64>>(), [1]);

    test.run_json("StopLogging", json!({"Name": "t-1"})).expect("stopped");
    assert_eq!(backlogs().len(), 1);
    test.pass_millis(SETTLE_MILLIS);
    assert_eq!(test.deliver(), []);
    assert!(backlogs().is_empty());
}

#[test]
fn a_delivery_reports_records_that_were_deleted_before_it() {
    let test = started(json!({}));
    for id in ["1", "2"] {
        test.record(id, &at(1, 0), ACCOUNT);
        test.seal_and_evict();
    }

    test.pass_millis(DELIVERY_MILLIS);
    let cause = test.deliver().remove(0).cause;
    assert!(cause.contains("deleted early"), "{cause}");
    assert_eq!(delivered(&test.buckets), "2");
    let status = test.run_json("GetTrailStatus", json!({"Name": "t-1"})).expect("there");
    assert_eq!(status["LatestDeliveryError"], cause);

    test.pass_millis(DELIVERY_MILLIS);
    assert_eq!(test.deliver(), []);
}
