//! Calls a mock server.

use crate::{Api, CallError, Condition, Request, audit_loss, call, call_if, decode, encode, pages, rejected};
use futures::FutureExt as _;
use proto::cloudtrail::v1::LookupEventsRequest;
use proto::{iam::v1 as iam, kms::v1 as kms, ssm::v1 as ssm};
use serde_json::{Value, json};
use std::sync::Mutex;

/// Returns its responses in their order, and logs each request.
struct Mock {
    responses: Mutex<Vec<Result<Value, CallError>>>,
    log: Mutex<Vec<String>>,
}

impl Mock {
    fn new(responses: impl Into<Vec<Result<Value, CallError>>>) -> Self {
        Self { responses: Mutex::new(responses.into()), log: Mutex::default() }
    }

    fn log(&self) -> Vec<String> {
        self.log.lock().unwrap().clone()
    }
}

#[async_trait::async_trait]
impl Api for Mock {
    async fn send(&self, request: Request<'_>) -> Result<Value, CallError> {
        let Request { service, operation, body, condition } = request;
        let condition = condition.map(|condition| format!(" if {}", condition.token())).unwrap_or_default();
        self.log.lock().unwrap().push(format!("{service} {operation} {body}{condition}"));
        self.responses.lock().unwrap().remove(0)
    }

    fn region(&self) -> &'static str {
        "us-east-1"
    }
}

fn run<T>(future: impl Future<Output = T>) -> T {
    future.now_or_never().expect("the mock responds at once")
}

#[test]
fn call_sends_an_invalid_request_and_its_condition() {
    let server = Mock::new([Ok(json!({"Version": 2})), Err(rejected("ValidationException", "m"))]);
    let request = ssm::PutParameterRequest { name: Some("a".into()), ..Default::default() };

    assert_eq!(run(call_if(&server, &request, Some(&Condition::Absent))).unwrap().version, Some(2));
    assert!(run(call(&server, &request)).unwrap_err().is("Validation"));
    assert_eq!(server.log(), [r#"ssm PutParameter {"Name":"a"} if none"#, r#"ssm PutParameter {"Name":"a"}"#]);
}

#[test]
fn encode_keeps_empty_members_and_omits_absent_ones() {
    let request =
        ssm::PutParameterRequest { description: Some(String::new()), overwrite: Some(false), ..Default::default() };
    assert_eq!(encode(&request), json!({"Description": "", "Overwrite": false}));
}

#[test]
fn decode_keeps_empty_members_apart_from_absent_ones() {
    let description = |response| {
        decode::<ssm::DescribeParametersRequest>(&json!({"Parameters": [response]}))
            .unwrap()
            .parameters
            .remove(0)
            .description
    };
    assert_eq!(description(json!({"Description": ""})), Some(String::new()));
    assert_eq!(description(json!({"Description": null})), None);
}

#[test]
fn decode_tolerates_what_the_model_does_not_know() {
    let response = json!({"Parameter": {"Name": "", "Type": "Quantum", "Colour": {"Red": 1}}, "More": [null]});
    let parameter = decode::<ssm::GetParameterRequest>(&response).unwrap().parameter.unwrap();

    assert_eq!(parameter.name.as_deref(), Some(""));
    assert!(parameter.r#type.is_some_and(i32::is_negative));
    assert_eq!(parameter.r#type(), ssm::ParameterType::Unspecified);
}

#[test]
fn decode_rejects_a_wrong_type_without_quoting_it() {
    for response in [json!({"Grants": "hunter2"}), json!({"Grants": [null]}), json!(["hunter2"]), Value::Null] {
        let Err(CallError::NoAnswer(message)) = decode::<kms::ListGrantsRequest>(&response) else {
            panic!("{response} was accepted");
        };
        assert!(message.starts_with("failed to decode the response of ListGrants: "), "{message}");
        assert!(!message.contains("hunter2"), "{message}");
    }
}

#[test]
fn a_listing_without_its_list_is_an_error() {
    for response in [json!({}), json!({"grants": []}), json!({"Grants": null, "Truncated": false})] {
        let error = decode::<kms::ListGrantsRequest>(&response).unwrap_err();
        assert_eq!(error.to_string(), "failed to decode the response of ListGrants: it has no Grants");
    }
    assert!(decode::<kms::ListGrantsRequest>(&json!({"Grants": []})).is_ok());
    assert!(decode::<ssm::GetParametersRequest>(&json!({"Parameters": []})).is_ok());
}

#[test]
fn decode_needs_a_query_result_only_if_the_operation_has_members() {
    assert!(decode::<iam::DeleteUserRequest>(&Value::Null).is_ok());
    assert!(decode::<iam::ListUsersRequest>(&Value::Null).is_err());
}

#[test]
fn pages_follow_the_token_of_each_service() {
    let server = Mock::new([Ok(json!({"Keys": [], "NextMarker": "m"})), Ok(json!({"Keys": [{}], "NextMarker": ""}))]);
    let keys = run(pages(&server, kms::ListKeysRequest::default()).all(|page| page.keys));
    assert_eq!(keys.unwrap().len(), 1);
    assert_eq!(server.log(), ["kms ListKeys {}", r#"kms ListKeys {"Marker":"m"}"#]);

    let server = Mock::new([Ok(json!({"Users": [{}], "Marker": "m"})), Ok(json!({"Users": [{}]}))]);
    let users = run(pages(&server, iam::ListUsersRequest::default()).all(|page| page.users));
    assert_eq!(users.unwrap().len(), 2);
    assert_eq!(server.log(), ["iam ListUsers {}", r#"iam ListUsers {"Marker":"m"}"#]);
}

#[test]
fn a_list_without_an_end_is_an_error() {
    let server = Mock::new(vec![Ok(json!({"Keys": [], "NextMarker": "m"})); 20_000]);
    let keys = run(pages(&server, kms::ListKeysRequest::default()).all(|page| page.keys));
    assert_eq!(keys.unwrap_err().to_string(), "ListKeys has not returned its last page");
}

#[test]
fn a_failed_page_is_requested_again() {
    let server =
        Mock::new([Ok(json!({"Parameters": [], "NextToken": "t"})), Ok(json!({})), Ok(json!({"Parameters": []}))]);
    let mut pages = pages(&server, ssm::DescribeParametersRequest::default());

    assert!(run(pages.next()).is_ok());
    assert!(run(pages.next()).is_err() && !pages.is_done());
    assert!(run(pages.next()).is_ok() && pages.is_done());
    assert_eq!(run(pages.next()), Ok(None));
    assert_eq!(server.log()[1], server.log()[2]);
}

#[test]
fn audit_loss_is_that_of_the_latest_page() {
    let mut first = json!({"Events": [], "NextToken": "t"});
    audit_loss::attach(&mut first, "a hole");
    let server = Mock::new([Ok(first), Ok(json!({"Events": []}))]);
    let mut pages = pages(&server, LookupEventsRequest::default());

    run(pages.next()).unwrap();
    assert_eq!(pages.audit_loss(), Some("a hole"));
    run(pages.next()).unwrap();
    assert_eq!(pages.audit_loss(), None);
}

#[test]
fn a_policy_is_named_by_its_hash() {
    let token = Condition::Policy("abc".to_owned()).token();
    assert_eq!(token, "sha256:ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}

#[test]
fn a_code_matches_with_or_without_exception() {
    let missing = rejected("NotFoundException", "");
    assert!(missing.is("NotFound") && missing.is("NotFoundException") && !missing.is("Throttling"));
}
