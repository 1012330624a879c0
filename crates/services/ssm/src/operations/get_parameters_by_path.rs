//! GetParametersByPath: the parameters below a path, one level or all, in pages.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_GetParametersByPath.html>

use crate::filter::Filters;
use crate::limits::PATH_PAGE_MAX;
use crate::listing::{ParameterPage, page_token, walk};
use crate::path::ParameterPath;
use crate::{Ssm, SsmError};
use operation::{Call, page};
use proto::ssm::v1::{GetParametersByPathRequest, GetParametersByPathResponse};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: GetParametersByPathRequest,
) -> Result<GetParametersByPathResponse, SsmError> {
    let path = ParameterPath::parse(request.path.as_deref().unwrap_or_default())?;
    let filters = Filters::for_get_by_path(&request.parameter_filters)?;
    let recursive = request.recursive.unwrap_or_default();
    let account = &call.caller.account;
    let view = ssm.read(&call).await?;
    // A caller without any permission must not start a scan, or learn anything from its errors.
    ssm.check_path(&view, &call, &path, recursive, &[])?;

    // A page token is valid only for a request with the same `scope`.
    let depth = if recursive { "all" } else { "one" };
    let scope = ["ssm", "GetParametersByPath", account.as_str(), path.as_str(), depth, filters.as_str()];
    let pages = ssm.host.pages(&scope);
    let from = pages.start(page_token(request.next_token.as_deref()), SsmError::InvalidNextToken)?;
    let limit = page::limit(request.max_results, PATH_PAGE_MAX, PATH_PAGE_MAX);
    let spans = [path.span(account, recursive)];
    let ParameterPage { parameters, next } =
        walk(&view, account, &spans, from, limit, |record| filters.matches(record));

    let decrypted = request.with_decryption.unwrap_or_default();
    let mut response = GetParametersByPathResponse::default();
    for (parameter, permit) in ssm.permit_path(&view, &call, &path, recursive, parameters)? {
        call.details.add_resource(permit.arn());
        // Selects the version: the one with a label of the filters, or else the newest.
        let found = filters.select_version(&view, account, parameter);
        response.parameters.push(ssm.show(&view, &call, &permit, &found, decrypted).await?);
    }
    response.next_token = pages.marker(next)?;
    Ok(response)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, OTHER_ACCOUNT, TestSsm, arn_of};
    use proto::ssm::v1::{ParameterStringFilter, ParameterType};
    use serde_json::json;

    fn request(path: &str, recursive: bool) -> GetParametersByPathRequest {
        GetParametersByPathRequest {
            path: Some(path.to_owned()),
            recursive: Some(recursive),
            with_decryption: Some(true),
            ..GetParametersByPathRequest::default()
        }
    }

    /// Creates 13 parameters below `/app`, three more than a page holds, and one outside of it.
    fn fixture() -> TestSsm {
        let test = TestSsm::new();
        for n in 0..12 {
            test.put(&format!("/app/{n:02}"), ParameterType::String, "v");
        }
        test.put("/app/deep/secret", ParameterType::SecureString, "s");
        test.put("/other", ParameterType::String, "o");
        test
    }

    fn shown(response: &GetParametersByPathResponse) -> String {
        let show = |p: &proto::ssm::v1::Parameter| format!("{}={}", p.name(), p.value());
        response.parameters.iter().map(show).collect::<Vec<_>>().join(" ")
    }

    #[test]
    fn pages_hold_everything_below_the_path_once() {
        let test = fixture();
        let first = test.run(run, request("/app", true)).expect("a page");
        assert_eq!(first.parameters.len(), 10);

        let rest = GetParametersByPathRequest { next_token: first.next_token, ..request("/app", true) };
        let rest = test.run(run, rest).expect("a page");
        assert_eq!((shown(&rest).as_str(), rest.next_token), ("/app/10=v /app/11=v /app/deep/secret=s", None));

        let deep = test.run(run, request("/app/deep/", false)).expect("a page");
        assert_eq!(shown(&deep), "/app/deep/secret=s");
    }

    #[test]
    fn a_token_serves_its_own_listing_alone() {
        let test = fixture();
        let first = GetParametersByPathRequest { max_results: Some(1), ..request("/app", true) };
        let next_token = test.run(run, first).expect("a page").next_token;
        assert!(next_token.is_some());
        let with_token = |request| GetParametersByPathRequest { next_token: next_token.clone(), ..request };
        assert!(test.run(run, with_token(request("/app", true))).is_ok());

        // Another path, depth or filter invalidates the token.
        let filter = ParameterStringFilter {
            key: Some("Type".to_owned()),
            values: vec!["String".to_owned()],
            ..ParameterStringFilter::default()
        };
        let filtered = GetParametersByPathRequest { parameter_filters: vec![filter], ..request("/app", true) };
        for other in [request("/", true), request("/app", false), filtered] {
            let fault = test.run(run, with_token(other)).expect_err("another listing");
            assert_eq!(fault.code, "InvalidNextToken");
        }

        let foreign = test.run_as(&test.call(OTHER_ACCOUNT), run, with_token(request("/app", true)));
        assert_eq!(foreign.expect_err("another account").code, "InvalidNextToken");
        let forged = GetParametersByPathRequest { next_token: Some("x".to_owned()), ..request("/app", true) };
        assert_eq!(test.run(run, forged).expect_err("forged").code, "InvalidNextToken");
    }

    #[test]
    fn policies_are_asked_about_the_path_as_it_was_given() {
        let test = fixture();
        // `/app/*` in a policy covers the path `/app/`, but not `/app`. A Deny of `/app` holds for both.
        for (effect, resource, path, is_allowed) in [
            ("Allow", "/app/*", "/app/", true),
            ("Allow", "/app/*", "/app", false),
            ("Allow", "/app", "/app", true),
            ("Allow", "/app", "/app/", false),
            ("Deny", "/app", "/app", false),
            ("Deny", "/app", "/app/", false),
            ("Deny", "/app/*", "/app", true),
            ("Deny", "/app/*", "/app/", false),
        ] {
            let statement =
                |effect: &str, resource: &str| json!({"Effect": effect, "Action": "ssm:*", "Resource": resource});
            let mut statements = vec![statement(effect, &arn_of(resource))];
            if effect == "Deny" {
                statements.push(statement("Allow", "*"));
            }
            let policy = json!({"Version": "2012-10-17", "Statement": statements}).to_string();
            let ann = test.create_principal(ACCOUNT, "user/ann", &[&policy]);
            let plain = GetParametersByPathRequest { with_decryption: None, ..request(path, false) };
            let response = test.run_as(&test.call_by(&ann), run, plain);
            let expected = if is_allowed { None } else { Some("AccessDeniedException") };
            assert_eq!(response.err().map(|fault| fault.code), expected, "{effect} {resource} {path}");
        }
    }

    #[test]
    fn filters_choose_by_type() {
        let filter = ParameterStringFilter {
            key: Some("Type".to_owned()),
            values: vec!["SecureString".to_owned()],
            ..ParameterStringFilter::default()
        };
        let filtered = GetParametersByPathRequest { parameter_filters: vec![filter], ..request("/", true) };
        assert_eq!(shown(&fixture().run(run, filtered).expect("a page")), "/app/deep/secret=s");
    }
}
