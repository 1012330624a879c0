//! Requests beyond a limit are rejected, and all others are still served.

use crate::grpc_client::Connection;
use crate::signing::Signing;
use crate::world::{World, until};
use expect_test::expect;
use gateway::Limits;
use proto::watch::v1::WatchRequest;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// Blocks until `world.toy.gate` gets a permit.
const ENABLE: &str = "TrentService.EnableKey";
/// Fails at once with NotFoundException.
const DESCRIBE: &str = "TrentService.DescribeKey";
const BODY: &str = r#"{"KeyId":"k"}"#;

#[tokio::test]
async fn one_call_too_many_is_throttled() {
    let world = World::with(Limits { calls_max: 1, waiting_max: 0, ..Limits::default() }, false).await;
    let enable = world.send(world.json(ENABLE, BODY));
    let then = async {
        until("the first call", async || world.toy.waiting.load(Ordering::SeqCst) == 1).await;
        let throttled = world.send(world.json(DESCRIBE, BODY)).await;
        world.toy.gate.add_permits(1);
        throttled
    };
    let (enabled, throttled) = tokio::join!(enable, then);

    expect!["400 ThrottlingException: Rate exceeded"].assert_eq(&throttled.summary());
    assert_eq!(enabled.status, 200);

    // The slot is free again, so the call reaches the service.
    assert!(world.send(world.json(DESCRIBE, BODY)).await.summary().contains("NotFoundException"));
}

#[tokio::test]
async fn an_open_stream_does_not_count_as_a_call() {
    let world = World::with(Limits { calls_max: 1, waiting_max: 0, ..Limits::default() }, false).await;
    let connection = Connection::open(&world).await;
    let path = "/lockstep.ssm.watch.v1.WatchService/Watch";
    let request = WatchRequest { path: Some("/".to_owned()), ..Default::default() };
    let stream = connection.call(path, &request, Some(Signing { path, ..Signing::of("ssm") }));

    let other = async {
        until("the stream is open", async || world.toy.waiting.load(Ordering::SeqCst) == 1).await;
        world.send(world.json(DESCRIBE, BODY)).await.summary()
    };
    tokio::select! {
        response = stream => panic!("the stream ended: {response:?}"),
        response = other => assert!(response.contains("NotFoundException"), "{response}"),
    }
}

#[tokio::test]
async fn a_stream_ends_when_its_credentials_expire() {
    let world = World::new().await;
    let connection = Connection::open(&world).await;
    let path = "/lockstep.ssm.watch.v1.WatchService/Watch";
    let request = WatchRequest { path: Some("/".to_owned()), ..Default::default() };
    let signing = Signing { path, access_key_id: crate::world::TEMPORARY_KEY_ID, ..Signing::of("ssm") };

    let expire = async {
        until("the stream is open", async || world.toy.waiting.load(Ordering::SeqCst) == 1).await;
        // The temporary key expires after one second.
        world.clock.ahead_millis.store(1_000, Ordering::SeqCst);
    };

    let stream = tokio::time::timeout(Duration::from_secs(60), connection.call(path, &request, Some(signing)));
    let (ended, ()) = tokio::join!(stream, expire);
    let ended = format!("{:?}", ended.expect("the stream ends"));
    assert!(ended.contains("The security token included in the request is expired"), "{ended}");
}

#[tokio::test]
async fn a_call_that_takes_too_long_gets_a_response_in_time() {
    let world = World::with(Limits { call_time: Duration::from_millis(50), ..Limits::default() }, false).await;
    expect!["503 ServiceUnavailableException: The service is temporarily unavailable. Try again."]
        .assert_eq(&world.send(world.json(ENABLE, BODY)).await.summary());
}

#[tokio::test]
async fn one_connection_too_many_is_closed() {
    let world =
        World::with(Limits { connections_per_network_max: 2, loopback_exempt: false, ..Limits::default() }, false)
            .await;
    let mut held = Vec::new();
    for _ in 0..2 {
        held.push(TcpStream::connect(world.address).await.unwrap());
    }

    let mut third = TcpStream::connect(world.address).await.unwrap();
    // This is well below `FIRST_REQUEST_TIME`, so only the connection limit can have closed it.
    let closed = tokio::time::timeout(Duration::from_secs(10), third.read(&mut [0])).await;
    assert_eq!(closed.expect("closed at once").unwrap_or(0), 0, "closed without a word");

    drop(held);
    until("the places are given back", async || {
        let mut stream = TcpStream::connect(world.address).await.unwrap();
        stream.write_all(b"GET / HTTP/1.1\r\nhost: x\r\nconnection: close\r\n\r\n").await.is_ok()
            && stream.read(&mut [0]).await.is_ok_and(|read| read == 1)
    })
    .await;
}

#[tokio::test]
async fn heads_are_bounded() {
    let world = World::new().await;
    let raw = async |head: String| {
        let mut stream = TcpStream::connect(world.address).await.unwrap();
        let _ = stream.write_all(head.as_bytes()).await;
        let mut response = String::new();
        let _ = stream.read_to_string(&mut response).await;
        response.lines().next().unwrap_or_default().to_owned()
    };

    // More than 100 header lines.
    let many: String = (0..101).map(|n| format!("x-{n}: y\r\n")).collect();
    assert_eq!(
        raw(format!("POST / HTTP/1.1\r\nhost: x\r\n{many}\r\n")).await,
        "HTTP/1.1 431 Request Header Fields Too Large"
    );

    // More than 32 KiB. The connection may be reset before the response is read.
    let long = "y".repeat(40_000);
    let call = format!("content-type: application/x-amz-json-1.1\r\nx-amz-target: {ENABLE}\r\nconnection: close");
    let response = raw(format!("POST / HTTP/1.1\r\nhost: x\r\n{call}\r\nx: {long}\r\n\r\n")).await;
    assert!(response.contains("431") || response.is_empty(), "{response}");

    // Malformed heads.
    assert_eq!(raw("nonsense\r\n\r\n".to_owned()).await, "HTTP/1.1 400 Bad Request");
    let smuggled = "POST / HTTP/1.1\r\nhost: x\r\ncontent-length: 1\r\ncontent-length: 2\r\n\r\n";
    assert_eq!(raw(smuggled.to_owned()).await, "HTTP/1.1 400 Bad Request");
}

#[tokio::test]
async fn shutdown_finishes_open_calls_and_accepts_no_new_ones() {
    let mut world = World::new().await;
    let stop = world.stop.take().unwrap();
    let shutdown = async {
        until("the call began", async || world.toy.waiting.load(Ordering::SeqCst) == 1).await;
        stop.send(()).unwrap();
        until("the port is closed", async || TcpStream::connect(world.address).await.is_err()).await;
        world.toy.gate.add_permits(1);
    };
    let (response, ()) = tokio::join!(world.send(world.json(ENABLE, BODY)), shutdown);
    assert_eq!(response.status, 200);
    tokio::time::timeout(Duration::from_secs(60), world.served).await.unwrap().unwrap().unwrap();
}

#[tokio::test]
async fn one_connection_carries_many_calls_at_once_and_those_beyond_the_share_wait() {
    let world = World::new().await;
    let connection = Connection::open(&world).await;
    let path = "/lockstep.kms.v1.KmsService/EnableKey";
    let message = proto::kms::v1::EnableKeyRequest { key_id: Some("k".to_owned()) };
    let signing = || Some(Signing { path, ..Signing::of("kms") });
    let calls: Vec<_> = (0..200).map(|_| connection.call(path, &message, signing())).collect();

    let open = async {
        let share = Limits::default().calls_per_account_max;
        until("a share of the calls", async || world.toy.waiting.load(Ordering::SeqCst) >= share).await;
        assert_eq!(world.toy.waiting.load(Ordering::SeqCst), share);
        world.toy.gate.add_permits(200);
    };
    let (responses, ()) = tokio::join!(futures::future::join_all(calls), open);
    assert!(responses.iter().all(|response| response.code == tonic::Code::Ok));
}
