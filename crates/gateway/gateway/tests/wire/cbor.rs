//! Smithy RPC v2 with CBOR, and other requests of AWS's newer SDKs to CloudWatch.

use crate::http_client::{Request, Response};
use crate::signing::Signing;
use crate::toy::KEY_ARN;
use crate::world::World;
use flate2::Compression;
use flate2::write::GzEncoder;
use std::io::Write as _;

/// Sends a signed request for an operation of KMS.
async fn ask(world: &World, path: &'static str, body: &[u8]) -> Response {
    let headers = vec![("smithy-protocol", "rpc-v2-cbor"), ("x-amzn-query-mode", "true")];
    let signing = Signing { path, headers, ..Signing::of("kms") };
    let headers = signing.headers(&world.address.to_string(), body);
    let line: &'static str = format!("POST {path} HTTP/1.1").leak();
    world.send(Request { line, headers, body: body.to_vec() }).await
}

#[tokio::test]
async fn operations_respond_in_cbor() {
    let world = World::new().await;
    // The body is CBOR for {"KeyId": "k", "Plaintext": b"abc"}. The toy service reverses the plaintext.
    let response =
        ask(&world, "/service/TrentService/operation/Encrypt", b"\xa2\x65KeyId\x61k\x69Plaintext\x43abc").await;
    assert_eq!((response.status, response.headers["content-type"].as_str()), (200, "application/cbor"));
    assert_eq!(response.headers["smithy-protocol"], "rpc-v2-cbor");

    // Read as text, CBOR's marker for three bytes (0x43) is `C`. That for a string with a length byte (0x78) is `x`.
    assert!(response.body.contains("CiphertextBlobCcba"), "{response:?}");
    assert!(response.body.contains(&format!("KeyIdx{}{KEY_ARN}", char::from(KEY_ARN.len() as u8))), "{response:?}");
}

#[tokio::test]
async fn an_endpoint_may_end_with_a_slash() {
    let world = World::new().await;
    let signing = Signing { path: "/service/TrentService/operation/DisableKey", ..Signing::of("kms") };
    let signing = Signing { headers: vec![("smithy-protocol", "rpc-v2-cbor")], ..signing };
    let body = b"\xa1\x65KeyId\x61k";
    let headers = signing.headers(&world.address.to_string(), body);
    // The endpoint's trailing slash doubles the first slash of the path, but not in the signature.
    let line = "POST //service/TrentService/operation/DisableKey HTTP/1.1";
    let response = world.send(Request { line, headers, body: body.to_vec() }).await;
    assert_eq!(response.status, 200, "{response:?}");
}

#[tokio::test]
async fn errors_have_their_code_in_both_spellings() {
    let world = World::new().await;
    for (path, body, status, code, query_code) in [
        ("DescribeKey", &b"\xa1\x65KeyId\x61k"[..], 400, "NotFoundException", "NotFoundException;Sender"),
        ("DescribeKey", b"", 400, "ValidationException", "ValidationError;Sender"),
        ("DescribeKey", b"\xa1", 400, "SerializationException", "MalformedInput;Sender"),
        ("Nonsense", b"", 400, "UnknownOperationException", "InvalidAction;Sender"),
    ] {
        let path: &'static str = format!("/service/TrentService/operation/{path}").leak();
        let response = ask(&world, path, body).await;
        assert_eq!((response.status, response.headers["x-amzn-query-error"].as_str()), (status, query_code));
        assert!(response.body.contains(code), "{response:?}");
    }

    // AWS JSON also has the code of AWS Query, but only if the client asks for it.
    let json = world.json("TrentService.DescribeKey", r#"{"KeyId":"k"}"#).header("x-amzn-query-mode", "true");
    assert_eq!(world.send(json).await.headers["x-amzn-query-error"], "NotFoundException;Sender");
    let usual = world.send(world.json("TrentService.DescribeKey", r#"{"KeyId":"k"}"#)).await;
    assert!(!usual.headers.contains_key("x-amzn-query-error"));
}

fn compressed(text: &str) -> Vec<u8> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(text.as_bytes()).unwrap();
    encoder.finish().unwrap()
}

#[tokio::test]
async fn only_metrics_may_be_compressed_and_only_to_the_usual_size() {
    let world = World::new().await;
    let send = async |body: &[u8]| {
        let target = "GraniteServiceVersion20100801.PutMetricData";
        let request = world.json_signed(target, body, |_| {}, "monitoring").header("content-encoding", "gzip");
        world.send(request).await.summary()
    };

    // The toy service reports the number of metrics in an error, so "2 metrics" means that the body was decoded.
    let data = r#"{"Namespace": "n", "MetricData": [{"MetricName": "m"}, {"MetricName": "m"}]}"#;
    assert_eq!(send(&compressed(data)).await, "400 InvalidParameterValueException: 2 metrics");
    assert!(send(data.as_bytes()).await.starts_with("400 SerializationException"));
    assert!(send(&compressed(&" ".repeat(100_000_000))).await.starts_with("413 RequestEntityTooLargeException"));
}

/// SDKs from before CBOR send metrics as a form, and compress it from 10 KiB on.
#[tokio::test]
async fn forms_with_metrics_may_be_compressed_and_have_a_thousand() {
    let world = World::new().await;
    let send = async |service: &str, body: &[u8], encoding: &str| {
        let headers = vec![("content-encoding", encoding), ("content-type", "application/x-www-form-urlencoded")];
        let headers = Signing { headers, ..Signing::of(service) }.headers(&world.address.to_string(), body);
        let response = world.send(Request { line: "POST / HTTP/1.1", headers, body: body.to_vec() }).await;
        let (_, rest) = response.body.split_once("<Code>").unwrap();
        let (code, rest) = rest.split_once("</Code><Message>").unwrap();
        format!("{} {code}: {}", response.status, rest.split_once("</Message>").unwrap().0)
    };

    let metric = |number| {
        let name = format!("MetricData.member.{number}");
        let dimension = |at| format!("&{name}.Dimensions.member.{at}.Name=d{at}&{name}.Dimensions.member.{at}.Value=v");
        let dimensions: String = (1..=5).map(dimension).collect();
        format!("&{name}.MetricName=m&{name}.Value=1&{name}.Unit=Count{dimensions}")
    };
    let form = |action: &str| {
        let metrics: String = (1..=1000).map(metric).collect();
        format!("Action={action}{metrics}&Namespace=n&Version=2010-08-01")
    };

    // The toy service reports the number of decoded metrics in an error.
    let plain = form("PutMetricData");
    let packed = compressed(&form("PutMetricData"));
    assert_eq!(send("monitoring", plain.as_bytes(), "identity").await, "400 InvalidParameterValue: 1000 metrics");
    assert_eq!(send("monitoring", &packed, "gzip").await, "400 InvalidParameterValue: 1000 metrics");
    assert_eq!(
        world.last_record(),
        "Root AKIDEXAMPLE monitoring.amazonaws.com PutMetricData InvalidParameterValueException"
    );

    // The body claims to be gzip, and is not.
    assert!(send("monitoring", b"Action=PutMetricData", "gzip").await.starts_with("400 MalformedInput"));

    // No other operation or service accepts compression.
    for (service, body) in [("monitoring", compressed(&form("DeleteAlarms"))), ("iam", packed)] {
        let refusal = "415 UnsupportedMediaTypeException: Encoded request bodies are not accepted.";
        assert_eq!(send(service, &body, "gzip").await, refusal, "{service}");
    }
}
