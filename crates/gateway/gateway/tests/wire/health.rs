//! Public information about a node: health over gRPC and HTTP, and reflection.

use crate::grpc::channel;
use crate::http_client::Request;
use crate::world::World;
use gateway::Limits;
use std::sync::atomic::Ordering;
use std::time::Duration;
use tokio_stream::StreamExt as _;
use tonic::Code;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

#[tokio::test]
async fn load_balancers_find_health_where_they_look() {
    let world = World::new().await;
    let check = async |line: &'static str, expected: (u16, &str)| {
        let response = world.send(Request { line, headers: Vec::new(), body: Vec::new() }).await;
        assert_eq!((response.status, response.body.as_str()), expected, "{line}");
    };

    check("GET /healthz HTTP/1.1", (200, "ok\n")).await;
    check("GET /readyz HTTP/1.1", (200, "ready\n")).await;
    check("HEAD /readyz HTTP/1.1", (200, "")).await;

    // A node that is not ready is still alive.
    world.ready.unready.store(true, Ordering::SeqCst);
    check("GET /healthz HTTP/1.1", (200, "ok\n")).await;
    check("GET /readyz HTTP/1.1", (503, "a test said so\n")).await;
    assert!(world.recorder.records().is_empty(), "nobody called");
}

#[tokio::test]
async fn the_health_of_a_development_cluster_is_hidden_from_web_pages() {
    let world = World::with(Limits::default(), true).await;
    // A foreign host name is what a DNS rebinding attack sends.
    for (line, expected) in [
        ("GET http://evil.example/readyz HTTP/1.1", 403),
        ("GET http://localhost/readyz HTTP/1.1", 200),
        ("GET /readyz HTTP/1.1", 200),
    ] {
        let response = world.send(Request { line, headers: Vec::new(), body: Vec::new() }).await;
        assert_eq!(response.status, expected, "{line}");
    }
}

#[tokio::test]
async fn health_follows_readiness() {
    let world = World::new().await;
    let mut client = HealthClient::new(channel(&world).await);
    let mut check = async |service: &str| {
        let request = HealthCheckRequest { service: service.to_owned() };
        client.check(request).await.map(|response| response.into_inner().status())
    };

    // The empty name stands for the whole server.
    for service in ["", "lockstep.kms.v1.KmsService", "lockstep.ssm.v1.SsmService"] {
        assert_eq!(check(service).await.unwrap(), ServingStatus::Serving);
    }

    world.ready.unready.store(true, Ordering::SeqCst);
    for service in ["", "lockstep.kms.v1.KmsService", "lockstep.ssm.v1.SsmService"] {
        assert_eq!(check(service).await.unwrap(), ServingStatus::NotServing);
    }

    assert_eq!(check("nonsense").await.unwrap_err().code(), Code::NotFound);
}

#[tokio::test]
async fn a_watch_gets_each_change_without_any_check() {
    let world = World::new().await;
    let mut client = HealthClient::new(channel(&world).await);
    let mut watch = client.watch(HealthCheckRequest::default()).await.unwrap().into_inner();
    for expected in [ServingStatus::Serving, ServingStatus::NotServing, ServingStatus::Serving] {
        let next = tokio::time::timeout(Duration::from_secs(20), watch.next()).await.expect("a change is sent");
        assert_eq!(next.unwrap().unwrap().status(), expected);
        world.ready.unready.fetch_not(Ordering::SeqCst);
    }
}

#[tokio::test]
async fn reflection_lists_the_services() {
    use tonic_reflection::pb::v1::ServerReflectionRequest;
    use tonic_reflection::pb::v1::server_reflection_client::ServerReflectionClient;
    use tonic_reflection::pb::v1::server_reflection_request::MessageRequest;
    use tonic_reflection::pb::v1::server_reflection_response::MessageResponse;

    let world = World::new().await;
    let message_request = Some(MessageRequest::ListServices(String::new()));
    let request = ServerReflectionRequest { host: String::new(), message_request };
    let mut client = ServerReflectionClient::new(channel(&world).await);
    let responses = client.server_reflection_info(tokio_stream::iter([request])).await.unwrap();

    let response = responses.into_inner().next().await.unwrap().unwrap();
    let Some(MessageResponse::ListServicesResponse(list)) = response.message_response else { panic!("{response:?}") };
    let names: Vec<_> = list.service.iter().map(|service| service.name.as_str()).collect();
    for service in ["lockstep.kms.v1.KmsService", "lockstep.ssm.watch.v1.WatchService", "grpc.health.v1.Health"] {
        assert!(names.contains(&service), "{service} is not in {names:?}");
    }
}
