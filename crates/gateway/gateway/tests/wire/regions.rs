//! Which Region handles a request, and where its access key is looked up.

use crate::http_client::Request;
use crate::signing::Signing;
use crate::world::World;
use std::sync::atomic::{AtomicBool, Ordering};

const LIST_USERS: &str = "Action=ListUsers&Version=2010-05-08";
const IDENTITY: &str = "Action=GetCallerIdentity&Version=2011-06-15";

/// Returns a request to a service, signed for a Region.
fn request(world: &World, service: &str, region: &str) -> Request {
    let (content_type, target, body) = match service {
        "iam" => ("application/x-www-form-urlencoded", "", LIST_USERS),
        "sts" => ("application/x-www-form-urlencoded", "", IDENTITY),
        _ => ("application/x-amz-json-1.1", "TrentService.Encrypt", r#"{"KeyId":"k","Plaintext":"AA=="}"#),
    };
    let mut signing = Signing { region, ..Signing::of(service) };
    signing.headers = vec![("content-type", content_type)];
    signing.headers.extend((!target.is_empty()).then_some(("x-amz-target", target)));
    let headers = signing.headers(&world.address.to_string(), body.as_bytes());
    Request { line: "POST / HTTP/1.1", headers, body: body.as_bytes().to_vec() }
}

/// Returns the Region that responds, or `refused` if the signature's scope names the wrong one.
async fn serving_region(world: &World, service: &str, region: &str) -> String {
    let response = world.send(request(world, service, region)).await;
    if response.status == 200 {
        return world.recorder.records().pop().unwrap().aws_region;
    }
    assert!(response.body.contains("Credential should be scoped to a valid region"), "{response:?}");
    "refused".to_owned()
}

#[tokio::test]
async fn the_first_region_handles_global_services() {
    let production = World::of(&["eu-west-1", "eu-central-1"], false).await;
    let china = World::of(&["cn-northwest-1"], false).await;
    let development = World::of(&["eu-west-1"], true).await;
    for (world, service, region, expected) in [
        // Regional services.
        (&production, "kms", "eu-west-1", "eu-west-1"),
        (&production, "kms", "eu-central-1", "eu-central-1"),
        (&production, "kms", "us-east-1", "refused"),
        // IAM: signed for the partition's Region, or for the client's.
        (&production, "iam", "us-east-1", "eu-west-1"),
        (&production, "iam", "eu-west-1", "eu-west-1"),
        (&production, "iam", "eu-central-1", "eu-west-1"),
        (&production, "iam", "us-west-2", "refused"),
        (&china, "iam", "cn-north-1", "cn-northwest-1"),
        (&china, "iam", "us-east-1", "refused"),
        (&development, "iam", "us-west-2", "eu-west-1"),
        (&development, "iam", "nonsense", "refused"),
        // The name of `Region.AWS_GLOBAL` in the SDK for Java.
        (&production, "iam", "aws-global", "eu-west-1"),
        (&production, "sts", "aws-global", "eu-west-1"),
        (&production, "kms", "aws-global", "refused"),
        (&china, "iam", "aws-cn-global", "cn-northwest-1"),
        (&china, "iam", "aws-global", "refused"),
        // STS: regional, with a global endpoint.
        (&production, "sts", "eu-central-1", "eu-central-1"),
        (&production, "sts", "us-east-1", "eu-west-1"),
        (&production, "sts", "us-west-2", "refused"),
        (&china, "sts", "cn-north-1", "cn-northwest-1"),
    ] {
        assert_eq!(serving_region(world, service, region).await, expected, "{service} signed for {region}");
    }
}

#[tokio::test]
async fn requests_to_iam_start_no_region() {
    let world = World::of(&["eu-west-1"], true).await;
    for (service, region) in [("iam", "us-east-1"), ("sts", "us-east-1"), ("iam", "us-west-2"), ("kms", "us-west-2")] {
        serving_region(&world, service, region).await;
    }
    assert_eq!(*world.ready.starts.lock().unwrap(), ["us-east-1", "us-west-2"], "of sts and of kms");
}

#[tokio::test]
async fn access_keys_are_those_of_the_first_region() {
    let world = World::of(&["eu-west-1", "eu-central-1"], false).await;
    let first = &world.replica;
    let other = &world.other_replica;
    // The state of a replica, and the status of a call to the first Region and of one to the other.
    // Only a call to the other Region always waits for a read barrier in the first, and so sees its revocation or
    // outage. In the first Region that is left to the operation, and the toy's operations have no barrier.
    let rows: [(&AtomicBool, &str, [u16; 2]); 6] = [
        (&first.behind, "a key that this node does not know yet", [200, 200]),
        (&first.revoked, "a revocation that this node does not know yet", [200, 400]),
        (&first.cut_off, "no barrier in the first Region", [200, 503]),
        (&other.behind, "the other Region is behind", [200, 200]),
        (&other.revoked, "the other Region has no keys", [200, 200]),
        (&other.cut_off, "no barrier in the other Region", [200, 200]),
    ];
    for (state, what, expected) in rows {
        state.store(true, Ordering::SeqCst);
        for (region, status) in ["eu-west-1", "eu-central-1"].into_iter().zip(expected) {
            let response = world.send(request(&world, "kms", region)).await;
            assert_eq!(response.status, status, "{what}, in {region}: {response:?}");
        }
        state.store(false, Ordering::SeqCst);
    }
}
