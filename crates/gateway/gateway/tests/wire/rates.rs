//! Request rates: callers beyond their rate are throttled on both protocols, before their requests are decoded. The
//! toy service allows five calls per second of each operation. The clock stands still, so the sixth is throttled.

use crate::grpc_client::Connection;
use crate::signing::Signing;
use crate::world::World;
use expect_test::expect;
use proto::kms::v1::CreateKeyRequest;

const CREATE: &str = "TrentService.CreateKey";
const PATH: &str = "/lockstep.kms.v1.KmsService/CreateKey";

#[tokio::test]
async fn who_calls_too_often_is_throttled() {
    let world = World::rated().await;
    for _ in 0..5 {
        assert_eq!(world.send(world.json(CREATE, "{}")).await.status, 200);
    }

    let rejected = "400 ThrottlingException: Too many calls";
    assert_eq!(world.send(world.json(CREATE, "{}")).await.summary(), rejected);
    assert_eq!(world.last_record(), "Root AKIDEXAMPLE kms.amazonaws.com CreateKey ThrottlingException");
    assert_eq!(world.send(world.json(CREATE, "not JSON")).await.summary(), rejected, "nothing was read for it");

    // Another operation has its own rate.
    assert!(!world.send(world.json("TrentService.DescribeKey", "{}")).await.summary().contains("Throttling"));
}

#[tokio::test]
async fn a_throttled_grpc_call_gets_a_retry_delay() {
    let world = World::rated().await;
    let connection = Connection::open(&world).await;
    let call = async || {
        let signing = Signing { path: PATH, ..Signing::of("kms") };
        connection.call(PATH, &CreateKeyRequest::default(), Some(signing)).await
    };
    for _ in 0..5 {
        assert_eq!(call().await.code, tonic::Code::Ok);
    }
    expect!["ResourceExhausted: Too many calls [kms ThrottlingException] [retry]"].assert_eq(&call().await.summary());
}

#[tokio::test]
async fn a_stranger_takes_nothing_from_an_account() {
    let world = World::rated().await;
    // The changed date breaks the signature. These calls name the account's key, but must not use up its rate.
    for _ in 0..10 {
        let forged = world.json(CREATE, "{}").header("x-amz-date", "20261121T184904Z");
        assert!(!world.send(forged).await.summary().contains("Throttling"));
    }
    assert_eq!(world.send(world.json(CREATE, "{}")).await.status, 200);
}
