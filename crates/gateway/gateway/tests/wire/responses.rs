//! A response uses the node's resources until its client has read it. The client has limited time for that.

use crate::http2_client::{Body, connect, outcome, request, whole};
use crate::raw_http2::{self as http2, Raw};
use crate::signing::Signing;
use crate::world::{World, until};
use gateway::Limits;
use http::Request;
use std::time::Duration;

/// A request that is rejected with a message.
fn rejected(world: &World) -> Request<Body> {
    let body = r#"{"KeyId":"k"}"#;
    let mut signing = Signing::of("kms");
    signing.headers =
        vec![("content-type", "application/x-amz-json-1.1"), ("x-amz-target", "TrentService.DescribeKey")];
    let headers = signing.headers(&world.address.to_string(), body.as_bytes());
    let headers: Vec<_> = headers.iter().map(|(name, value)| (name.as_str(), value.as_str())).collect();
    request(world, "POST", "/", &headers, whole(body))
}

// Calls on a new connection, and returns the recorded error code. NotFoundException means that the call was admitted.
async fn probe_error_code(world: &World) -> String {
    let mut sender = connect(world, 65_535).await;
    let response = sender.send_request(rejected(world)).await;
    outcome(response).await;
    world.last_record().rsplit(' ').next().unwrap().to_owned()
}

#[tokio::test]
async fn a_rejection_keeps_its_slot_until_it_has_been_read() {
    let world = World::with(Limits { calls_max: 1, waiting_max: 0, ..Limits::default() }, false).await;
    // A flow-control window of 0 keeps the server from sending the body.
    let mut slow = connect(&world, 0).await;
    let unread = slow.send_request(rejected(&world)).await.unwrap();
    assert_eq!(unread.status(), 400, "its head has come");
    assert_eq!(probe_error_code(&world).await, "ThrottlingException", "the only place is taken");

    drop((unread, slow));
    until("the place is free", async || probe_error_code(&world).await == "NotFoundException").await;
}

#[tokio::test]
async fn an_unread_response_ends_its_connection() {
    let world = World::with(Limits { response_time: Duration::from_millis(200), ..Limits::default() }, false).await;
    let mut slow = connect(&world, 0).await;
    let unread = slow.send_request(rejected(&world)).await;
    let ended = tokio::time::timeout(Duration::from_secs(60), outcome(unread)).await;
    assert_eq!(ended.expect("an end"), "reset");
    assert_eq!(probe_error_code(&world).await, "NotFoundException");
}

#[tokio::test]
async fn an_idle_connection_gets_a_goaway() {
    let world = World::with(Limits { idle_time: Duration::from_millis(200), ..Limits::default() }, false).await;
    let mut raw = Raw::open(&world).await;
    raw.send(http2::HEADERS, http2::END_HEADERS | http2::END_STREAM, 1, &http2::GOOD_HEAD).await.unwrap();
    let error_code = tokio::time::timeout(Duration::from_secs(60), raw.wait_for_goaway()).await.expect("told to go");
    assert_eq!(error_code, Some(0), "without an error");
}
