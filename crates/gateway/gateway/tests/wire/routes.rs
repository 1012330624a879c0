//! Every route of the port has limits that apply before any signature is verified: on bytes, header lines, time and
//! concurrent requests.

use crate::http2_client::{Body, connect, endless, outcome, request, silent, whole};
use crate::world::{World, until};
use futures::future::join_all;
use gateway::{Limits, Route};
use http::Request;
use hyper::client::conn::http2::SendRequest;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, Instant};

// The default flow-control window of HTTP/2.
const WINDOW: u32 = 65_535;

struct Sample {
    method: &'static str,
    path: &'static str,
    headers: &'static [(&'static str, &'static str)],
    body: &'static [u8],
}

/// A request that the route accepts. A new route needs one here.
fn sample(route: Route) -> Sample {
    const GRPC: &[(&str, &str)] = &[("content-type", "application/grpc"), ("te", "trailers")];
    const JSON: &[(&str, &str)] =
        &[("content-type", "application/x-amz-json-1.1"), ("x-amz-target", "TrentService.Encrypt")];
    const FORM: &[(&str, &str)] = &[("content-type", "application/x-www-form-urlencoded")];
    const FRAME: &[u8] = &[0; 5];
    match route {
        Route::Health => Sample { method: "POST", path: "/grpc.health.v1.Health/Check", headers: GRPC, body: FRAME },
        Route::Reflection => Sample {
            method: "POST",
            path: "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
            headers: GRPC,
            body: b"",
        },
        Route::Grpc => {
            Sample { method: "POST", path: "/lockstep.kms.v1.KmsService/Encrypt", headers: GRPC, body: FRAME }
        }
        Route::Development => {
            Sample { method: "POST", path: "/_lockstep/reset", headers: &[("x-lockstep-reset", "1")], body: b"" }
        }
        Route::Probe => Sample { method: "GET", path: "/healthz", headers: &[], body: b"" },
        Route::Console => Sample { method: "GET", path: "/console/", headers: &[], body: b"" },
        Route::Site => Sample { method: "GET", path: "/toy/us-east-1/here", headers: &[], body: b"" },
        Route::Vault => Sample { method: "POST", path: "/v1/transit/encrypt/app", headers: &[], body: b"{}" },
        Route::Cbor => Sample {
            method: "POST",
            path: "/service/TrentService/operation/Encrypt",
            headers: &[("smithy-protocol", "rpc-v2-cbor")],
            body: b"\xa0",
        },
        Route::Query => {
            Sample { method: "POST", path: "/", headers: FORM, body: b"Action=GetCallerIdentity&Version=2011-06-15" }
        }
        Route::Rest => Sample { method: "POST", path: "/listresources", headers: &[], body: b"{}" },
        Route::Json => Sample { method: "POST", path: "/", headers: JSON, body: b"{}" },
    }
}

// Builds the route's sample request with more headers and another body.
fn sample_request(world: &World, route: Route, extra_headers: &[(&str, &str)], body: Body) -> Request<Body> {
    let Sample { method, path, headers, .. } = sample(route);
    request(world, method, path, &[headers, extra_headers].concat(), body)
}

// Sends the route's sample with more headers, and returns its status. In gRPC, 0 is OK, 7 is PERMISSION_DENIED,
// 8 is RESOURCE_EXHAUSTED, and 16 is UNAUTHENTICATED.
async fn send_sample(
    sender: &mut SendRequest<Body>,
    world: &World,
    route: Route,
    extra_headers: &[(&str, &str)],
) -> String {
    let request = sample_request(world, route, extra_headers, whole(sample(route).body));
    outcome(sender.send_request(request).await).await
}

/// The response of a route to its unsigned sample.
fn expected_status(route: Route) -> &'static str {
    match route {
        Route::Health | Route::Reflection => "grpc 0",
        Route::Grpc => "grpc 16",
        Route::Development | Route::Probe | Route::Console | Route::Site => "200",
        Route::Vault | Route::Query | Route::Rest => "403",
        Route::Cbor | Route::Json => "400",
    }
}

/// Creates a development cluster, which has every route.
async fn world(limits: Limits) -> World {
    World::with(limits, true).await
}

#[tokio::test]
async fn every_route_takes_its_sample() {
    let world = world(Limits::default()).await;
    let mut sender = connect(&world, WINDOW).await;
    for route in Route::ALL {
        assert_eq!(send_sample(&mut sender, &world, route, &[]).await, expected_status(route), "{route:?}");
    }
}

#[tokio::test]
async fn every_route_bounds_its_header_lines() {
    let world = world(Limits::default()).await;
    let mut sender = connect(&world, WINDOW).await;
    let many = vec![("x", "y"); 101];
    for route in Route::ALL {
        let status = send_sample(&mut sender, &world, route, &many).await;
        assert!(["431", "grpc 8"].contains(&status.as_str()), "{route:?}: {status}");
    }
}

#[tokio::test]
async fn every_route_bounds_its_bytes() {
    // 10 MiB, in pieces of 16 KiB.
    const PIECES_MAX: usize = 10 * 1024 / 16; // 8 MiB are read from the connection, and some more are in flight
    let world = world(Limits::default()).await;
    for route in Route::ALL {
        let mut sender = connect(&world, WINDOW).await;
        let sent = Arc::<AtomicUsize>::default();
        let body = endless({
            let sent = sent.clone();
            move || {
                sent.fetch_add(1, Ordering::SeqCst);
            }
        });

        let response = async { outcome(sender.send_request(sample_request(&world, route, &[], body)).await).await };
        let status = tokio::time::timeout(Duration::from_secs(60), response).await.expect("an end");

        // A stream breaks off, because it has no response yet that could be a rejection.
        let is_rejected = ["413", "grpc 8", "reset"].contains(&status.as_str()) || route == Route::Reflection;
        assert!(is_rejected, "{route:?}: {status}");
        assert!(sent.load(Ordering::SeqCst) < PIECES_MAX, "{route:?} took {} pieces", sent.load(Ordering::SeqCst));
    }
}

#[tokio::test]
async fn every_route_bounds_its_time() {
    let world = world(Limits::default()).await;
    let begun = Instant::now();
    let waiting = Route::ALL.map(async |route| {
        let mut sender = connect(&world, WINDOW).await;
        let response = sender.send_request(sample_request(&world, route, &[], silent()));
        let response = async { outcome(response.await).await };
        let status = tokio::time::timeout(Duration::from_secs(60), response).await;
        assert!(status.is_ok(), "{route:?} waits for ever");
    });
    join_all(waiting).await;
    // `BODY_GRACE` is five seconds.
    assert!(begun.elapsed() > Duration::from_secs(4), "the bodies were waited for");
}

#[tokio::test]
async fn every_route_bounds_its_number_at_once() {
    // `REQUEST_BYTES_RESERVED`: the memory that is counted for each open request.
    const BYTES_PER_REQUEST: usize = 16 * 1024;
    for route in Route::ALL {
        // There is memory for 16 requests, and one sender may use half. So eight stalled requests fill its share.
        let world = world(Limits { requests_bytes_max: 16 * BYTES_PER_REQUEST, ..Limits::default() }).await;
        let mut sender = connect(&world, WINDOW).await;
        let mut open = connect(&world, WINDOW).await;
        let waiting: Vec<_> = (0..8).map(|_| open.send_request(sample_request(&world, route, &[], silent()))).collect();
        let waiting = tokio::spawn(join_all(waiting));

        let rejected = async || {
            let status = send_sample(&mut sender, &world, route, &[]).await;
            status != expected_status(route) || (matches!(route, Route::Json | Route::Cbor) && is_throttled(&world))
        };
        until(&format!("the ninth of {route:?} is refused"), rejected).await;

        // Ending the stalled requests frees their memory.
        waiting.abort();
        drop(open);
        let mut sender = connect(&world, WINDOW).await;
        let is_served = async || send_sample(&mut sender, &world, route, &[]).await == expected_status(route);
        until(&format!("{route:?} has room again"), is_served).await;
    }
}

/// On AWS JSON and CBOR, an unsigned request and a throttled one have the same status.
fn is_throttled(world: &World) -> bool {
    world.last_record().ends_with("ThrottlingException")
}

#[tokio::test]
async fn every_route_of_a_development_cluster_rejects_web_pages() {
    for is_dev in [true, false] {
        let world = World::with(Limits::default(), is_dev).await;
        let mut sender = connect(&world, WINDOW).await;
        for route in Route::ALL.into_iter().filter(|route| is_dev || *route != Route::Development) {
            let status = send_sample(&mut sender, &world, route, &[("origin", "http://evil.example")]).await;
            if is_dev {
                let is_rejected = match route {
                    Route::Json | Route::Cbor => world.last_record().ends_with("AccessDenied"),
                    _ => ["403", "grpc 7"].contains(&status.as_str()),
                };
                assert!(is_rejected, "{route:?}: {status}");
                assert_eq!(world.ready.resets.load(Ordering::SeqCst), 0);
            } else {
                assert_eq!(status, expected_status(route), "{route:?}");
            }
        }
    }
}

#[tokio::test]
async fn other_sites_can_only_link_to_pages_of_a_development_cluster() {
    let world = world(Limits::default()).await;
    let mut sender = connect(&world, WINDOW).await;
    for route in Route::ALL {
        for site in ["cross-site", "same-site"] {
            let status = send_sample(&mut sender, &world, route, &[("sec-fetch-site", site)]).await;
            let is_expected = match route {
                Route::Probe | Route::Console | Route::Site => status == "200",
                Route::Json | Route::Cbor => world.last_record().ends_with("AccessDenied"),
                _ => ["403", "grpc 7"].contains(&status.as_str()),
            };
            assert!(is_expected, "{route:?} of {site}: {status}");
        }
    }
    assert_eq!(world.ready.resets.load(Ordering::SeqCst), 0);

    // An image of a page: its request has no `Origin`.
    let image = [("sec-fetch-site", "cross-site"), ("sec-fetch-dest", "image")];
    let path = "/?Action=GetCallerIdentity&Version=2011-06-15";
    let status = outcome(sender.send_request(request(&world, "GET", path, &image, whole(""))).await).await;
    assert_eq!(status, "403");
    assert!(world.last_record().contains("AccessDenied"), "{}", world.last_record());
}

#[tokio::test]
async fn streams_that_stay_open_are_counted() {
    const WATCH: &str = "/grpc.health.v1.Health/Watch";
    let world =
        World::with(Limits { connections_per_network_max: 4, loopback_exempt: false, ..Limits::default() }, false)
            .await;
    let mut sender = connect(&world, WINDOW).await;
    let mut watch = async || {
        let headers = sample(Route::Health).headers;
        sender.send_request(request(&world, "POST", WATCH, headers, whole(&[0; 5][..]))).await.unwrap()
    };

    // A network may have no more streams than connections. An open stream has no `grpc-status` yet.
    let mut open = Vec::new();
    for _ in 0..4 {
        let response = watch().await;
        assert!(!response.headers().contains_key("grpc-status"), "it goes on");
        open.push(response);
    }

    assert_eq!(outcome(Ok(watch().await)).await, "grpc 8");

    open.pop();
    until("a place is given back", async || !watch().await.headers().contains_key("grpc-status")).await;
}
