//! The outcomes of errors in production, through the real client and a scripted server.

use client::Client;
use consistency::workload::api_caller::ApiCaller;
use consistency::workload::resource_pool::ResourcePool;
use consistency::{Call, Resource};
use std::collections::HashMap;
use std::time::Duration;
use tokio::net::TcpListener;
use tonic::{Code, Status};
use tonic_types::{ErrorDetails, StatusExt as _};

/// Responds to the attempts of one call with these errors.
async fn serve(listener: TcpListener, errors: Vec<(Code, &'static str)>) {
    let (socket, _) = listener.accept().await.expect("the client connects");
    let mut connection = h2::server::handshake(socket).await.expect("the client speaks HTTP/2");
    let mut requests = Vec::new();
    while let Some(Ok((request, mut responder))) = connection.accept().await {
        let (code, reason) = errors[requests.len()];
        let details = ErrorDetails::with_error_info(reason, "test", HashMap::new());
        let response = Status::with_error_details(code, "text", details).into_http();
        responder.send_response(response, true).expect("the client waits");
        // Dropping a request would reset its stream.
        requests.push(request);
    }
}

#[tokio::test]
async fn only_an_error_about_the_resource_is_evidence() {
    let throttled = (Code::ResourceExhausted, "ThrottlingException");
    let unavailable = (Code::Unavailable, "ServiceUnavailableException");
    for (errors, expected, ends_run) in [
        (vec![throttled], "ThrottlingException (no effect)", false),
        (vec![unavailable, throttled], "unknown outcome (ResourceExhausted text)", false),
        (vec![(Code::Internal, "InternalServerError")], "unknown outcome (Internal text)", false),
        (vec![(Code::FailedPrecondition, "TooManyUpdates")], "TooManyUpdates (no effect)", false),
        (vec![(Code::PermissionDenied, "AccessDeniedException")], "AccessDeniedException (no effect)", true),
        (vec![unavailable, (Code::NotFound, "ParameterNotFound")], "ParameterNotFound", false),
    ] {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let endpoint = format!("http://{}", listener.local_addr().unwrap());
        tokio::spawn(serve(listener, errors));

        let client = Client::builder("us-east-1").endpoint(endpoint).credentials("id", "secret").build().unwrap();
        let caller = ApiCaller::new(client, Duration::from_secs(60));
        let pool = ResourcePool::for_production("test", &[], "values");
        let outcome = caller.call(&pool, Resource::Parameter(0), &Call::DeleteParameter, 0).await;
        assert_eq!(outcome.to_string(), expected);
        assert_eq!(pool.obstacle().is_some(), ends_run, "{expected}");
        assert_eq!(pool.defects().len(), usize::from(expected.contains("Internal")));
    }
}
