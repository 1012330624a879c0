//! The letter case of header names in HTTP/1 responses.

use crate::http_client::Request;
use crate::world::World;

const COMMON: [&str; 6] = ["Cache-Control", "Connection", "Content-Length", "Content-Type", "Date", "x-amzn-RequestId"];

#[tokio::test]
async fn header_names_are_spelled_as_by_aws() {
    let world = World::new().await;
    let unsigned = |line| Request { line, headers: Vec::new(), body: Vec::new() };
    let encrypt = world.json("TrentService.Encrypt", r#"{"KeyId":"k","Plaintext":"YWJj"}"#);
    let not_found = world.json("TrentService.DescribeKey", r#"{"KeyId":"k"}"#).header("x-amzn-query-mode", "true");

    for (request, further) in [
        (encrypt, None),
        (not_found, Some("x-amzn-query-error")),
        (unsigned("POST /listresources HTTP/1.1"), Some("x-amzn-ErrorType")),
        (unsigned("GET /?Action=GetCallerIdentity&Version=2011-06-15 HTTP/1.1"), None),
    ] {
        let response = world.send(request).await;
        assert_eq!(response.header_names, COMMON.into_iter().chain(further).map(str::to_owned).collect());
    }
}
