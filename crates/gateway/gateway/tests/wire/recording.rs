//! Every response is recorded before it is sent. A response that cannot be recorded is not sent.

use crate::grpc_client::Connection;
use crate::world::{World, until};
use expect_test::expect;
use futures::future::join_all;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Instant;
use tokio::io::AsyncWriteExt as _;
use tokio::net::TcpStream;

#[tokio::test]
async fn a_record_has_the_request_without_its_secrets() {
    let world = World::new().await;
    let body = r#"{"KeyId":"k","Plaintext":"c2VjcmV0","EncryptionContext":{"a":"b"},"GrantTokens":["t0ken"]}"#;
    let request = world.json("TrentService.Encrypt", body).header("user-agent", "aws-cli/2");
    let response = world.send(request).await;

    let mut record = world.recorder.records().pop().unwrap();
    assert_eq!(record.request_id, response.headers["x-amzn-requestid"]);
    // Replace the random ids. The record must have neither `Plaintext` nor `GrantTokens`.
    record.event_id = "e".to_owned();
    record.request_id = "r".to_owned();
    expect![[r#"
        {
          "eventVersion": "1.11",
          "userIdentity": {
            "type": "Root",
            "principalId": "111122223333",
            "arn": "arn:aws:iam::111122223333:root",
            "accountId": "111122223333",
            "accessKeyId": "AKIDEXAMPLE"
          },
          "eventTime": "2026-11-21T18:49:03Z",
          "eventSource": "kms.amazonaws.com",
          "eventName": "Encrypt",
          "awsRegion": "us-east-1",
          "sourceIPAddress": "127.0.0.1",
          "userAgent": "aws-cli/2",
          "requestParameters": {"keyId":"k","encryptionContext":{"a":"b"},"encryptionAlgorithm":"SYMMETRIC_DEFAULT"},
          "responseElements": null,
          "requestID": "r",
          "eventID": "e",
          "readOnly": true,
          "resources": [
            {
              "accountId": "111122223333",
              "type": "AWS::KMS::Key",
              "ARN": "arn:aws:kms:us-east-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab"
            }
          ],
          "eventType": "AwsApiCall",
          "managementEvent": true,
          "recipientAccountId": "111122223333",
          "eventCategory": "Management"
        }"#]]
    .assert_eq(&serde_json::to_string_pretty(&record).unwrap());
}

#[tokio::test]
async fn the_record_of_a_change_includes_the_response() {
    let world = World::new().await;
    world.send(world.json("TrentService.CreateKey", r#"{"Description":"d"}"#)).await;
    let record = world.recorder.records().pop().unwrap();
    assert!(!record.read_only);
    let request = record.request_parameters.to_string();
    assert!(request.starts_with(r#"{"description":"d","#), "{request}");
    let arn = format!(r#"{{"keyMetadata":{{"arn":"{}""#, crate::toy::KEY_ARN);
    assert!(record.response_elements.to_string().starts_with(&arn), "{}", record.response_elements);
    assert_eq!(record.resources[0].arn, crate::toy::KEY_ARN);
}

#[tokio::test]
async fn a_response_that_cannot_be_recorded_is_withheld() {
    let world = World::new().await;
    let encrypt = || world.json("TrentService.Encrypt", r#"{"KeyId":"k","Plaintext":"YWJj"}"#);

    world.recorder.set_failing(true);
    let withheld = world.send(encrypt()).await;
    expect!["500 InternalFailure: The request failed because of an internal error."].assert_eq(&withheld.summary());
    let rejected = world.json("TrentService.DescribeKey", r#"{"KeyId":"k"}"#);
    assert_eq!(world.send(rejected).await.status, 500, "refusals too");
    assert_eq!(world.send(encrypt().without("authorization")).await.status, 500, "refusals at the door too");

    world.recorder.set_failing(false);
    assert_eq!(world.send(encrypt()).await.status, 200);
}

#[tokio::test]
async fn a_client_that_hangs_up_does_not_stop_the_record() {
    let world = World::new().await;
    let request = world.json("TrentService.EnableKey", r#"{"KeyId":"k"}"#);
    let mut head = format!("{}\r\nhost: {}\r\ncontent-length: {}\r\n", request.line, world.address, request.body.len());
    for (name, value) in &request.headers {
        head += &format!("{name}: {value}\r\n");
    }

    // Disconnect while the call is blocked at the toy's gate.
    let mut stream = TcpStream::connect(world.address).await.unwrap();
    stream.write_all(format!("{head}\r\n").as_bytes()).await.unwrap();
    stream.write_all(&request.body).await.unwrap();
    until("the call began", async || world.toy.waiting.load(std::sync::atomic::Ordering::SeqCst) == 1).await;
    drop(stream);

    // A round trip on another connection lets the server notice the disconnect before the call goes on.
    assert_eq!(world.send(world.json("TrentService.DescribeKey", r#"{"KeyId":"k"}"#)).await.status, 400);
    world.toy.gate.add_permits(1);
    let recorded = async || world.last_record() == "Root AKIDEXAMPLE kms.amazonaws.com EnableKey OK";
    until("the record of the call", recorded).await;
}

#[tokio::test]
async fn a_flood_of_rejected_calls_is_recorded_at_a_bounded_rate() {
    const CONNECTIONS: usize = 4;
    const CALLS: usize = CONNECTIONS * 1_000;
    let world = World::new().await;
    let dropped = AtomicUsize::new(0);
    let connections = join_all((0..CONNECTIONS).map(|_| Connection::open(&world))).await;

    let begun = Instant::now();
    let flood = join_all((0..CALLS).map(|number| {
        let answered = connections[number % CONNECTIONS].gets_response("/lockstep.kms.v1.KmsService/EnableKey");
        async { dropped.fetch_add(usize::from(!answered.await), Ordering::SeqCst) }
    }));

    // On a slow machine, the first thousand take seconds.
    let is_limited = async || world.recorder.records().len() > 1_000 && dropped.load(Ordering::SeqCst) > 0;
    tokio::select! {
        _ = flood => panic!("none waits"),
        () = until("more than the burst is recorded, and some get no answer", is_limited) => {}
    }

    // The limit is a burst of 1,000 (`REJECTION_BURST`), and then 100 a second (`REJECTION_INTERVAL`).
    let recorded = world.recorder.records().len();
    let by_rate = 1_001 + 100 * (usize::try_from(begun.elapsed().as_secs()).unwrap() + 1);
    assert!(recorded <= by_rate, "{recorded} records, {by_rate} by the rate");

    // The limit does not affect valid calls.
    let from_the_same_address = world.send(world.json("TrentService.Encrypt", r#"{"KeyId":"k","Plaintext":"YWJj"}"#));
    assert_eq!(from_the_same_address.await.status, 200);
}
