//! LabelParameterVersion: adds up to ten labels to a version of a parameter. A label of another version is moved.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_LabelParameterVersion.html>

use crate::change_event::{self, Change};
use crate::label;
use crate::limits::LABELS_BYTES_MAX;
use crate::parameter::public_version;
use crate::parameter_name::ParameterName;
use crate::tables::state::{LabelParameterVersionCommand, LabelParameterVersionReply};
use crate::{Ssm, SsmError, tables};
use access::quota::{self, Quota};
use operation::{Call, Conditions};
use proto::ssm::v1::{LabelParameterVersionRequest, LabelParameterVersionResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: LabelParameterVersionRequest,
) -> Result<LabelParameterVersionResponse, SsmError> {
    let name = ParameterName::parse(request.name.as_deref().unwrap_or_default())?;
    let (labels, invalid_labels): (Vec<_>, _) = request.labels.into_iter().partition(|label| label::is_valid(label));
    let version = label::version_number(request.parameter_version, &name)?;

    let decide = |view: &dyn View| {
        let permit = ssm.permit_parameter(view, &call, "ssm:LabelParameterVersion", &name, Conditions::NONE)?;
        let command = LabelParameterVersionCommand {
            account: call.caller.account.to_string(),
            name: name.as_str().to_owned(),
            version: version.unwrap_or_default(),
            labels: labels.clone(),
        };
        Ok((permit, command))
    };
    let reply = ssm.change(&call, decide).await?;
    Ok(LabelParameterVersionResponse { invalid_labels, parameter_version: Some(public_version(reply.version)) })
}

impl Command for LabelParameterVersionCommand {
    const KIND: u32 = kind::SSM + 2;
    type Reply = LabelParameterVersionReply;

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<LabelParameterVersionReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut parameter = tables::parameter(view, &account, &self.name).ok_or(SsmError::ParameterNotFound)?;
        // Version 0 means that the request names none.
        let version = if self.version == 0 { parameter.newest_version() } else { self.version };
        label::check_version(view, &account, &parameter, &self.name, version)?;

        for label in self.labels {
            parameter.labels.insert(label, version);
        }
        let label_count = parameter.labels.values().filter(|labelled| **labelled == version).count() as u64;
        let bytes: usize = parameter.labels.keys().map(String::len).sum();
        if label_count > quota::limit(view, &account, Quota::SsmLabelsPerVersion) || bytes > LABELS_BYTES_MAX {
            return Err(SsmError::LabelLimit.into());
        }

        let mut writes = Writes::new();
        change_event::changed(view, &mut writes, at, &account, &parameter, Change::Label);
        writes.put_message(tables::parameter_row(&account, &parameter.name), &parameter);
        Ok(Applied { writes, reply: LabelParameterVersionReply { version } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::limits::LABEL_CHARS_MAX;
    use crate::operations::get_parameter;
    use crate::tests::{ACCOUNT, TestSsm};
    use expect_test::{Expect, expect};
    use proto::ssm::v1::{GetParameterRequest, ParameterType};

    fn request(name: &str, version: Option<i64>, labels: &[&str]) -> LabelParameterVersionRequest {
        let labels = labels.iter().map(|label| (*label).to_owned()).collect();
        LabelParameterVersionRequest { name: Some(name.to_owned()), parameter_version: version, labels }
    }

    fn fixture() -> TestSsm {
        let test = TestSsm::new();
        for n in 1..=3 {
            test.put("/a", ParameterType::String, &n.to_string());
        }
        test
    }

    fn labelled(test: &TestSsm) -> String {
        let account = ACCOUNT.parse().expect("an account");
        let parameter = tables::parameter(&test.tables(), &account, "/a").expect("there");
        parameter.labels.iter().map(|(label, version)| format!("{label}:{version}")).collect::<Vec<_>>().join(" ")
    }

    fn value(test: &TestSsm, name: &str) -> String {
        let request = GetParameterRequest { name: Some(name.to_owned()), with_decryption: None };
        let parameter = test.run(get_parameter::run, request).expect("found").parameter.expect("given");
        format!("{} {}", parameter.value(), parameter.selector())
    }

    #[test]
    fn a_label_is_on_one_version_and_moves() {
        let test = fixture();
        let label = |version, labels: &[&str]| {
            let response = test.run(run, request("a", version, labels)).expect("labelled");
            (response.parameter_version(), response.invalid_labels.join(" "))
        };
        assert_eq!(label(Some(1), &["prod", "blue"]), (1, String::new()));
        assert_eq!((labelled(&test).as_str(), value(&test, "/a:prod").as_str()), ("blue:1 prod:1", "1 :prod"));
        assert_eq!(label(None, &["prod", "1x", "aws-x", "prod"]), (3, "1x aws-x".to_owned()));
        assert_eq!((labelled(&test).as_str(), value(&test, "a:prod").as_str()), ("blue:1 prod:3", "3 :prod"));
        let by_arn = format!("arn:aws:ssm:us-east-1:{ACCOUNT}:parameter/a:blue");
        assert_eq!(value(&test, &by_arn), "1 :blue");
        assert_eq!(label(Some(2), &["SSM"]), (2, "SSM".to_owned()), "nothing is labelled, and the call succeeds");
        assert_eq!(labelled(&test), "blue:1 prod:3");
        test.put("/a", ParameterType::String, "4");
        assert_eq!(value(&test, "a:prod"), "3 :prod", "a new version leaves labels where they are");
    }

    #[test]
    fn a_retry_moves_no_label_again() {
        let test = fixture();
        let call = fixture().call(ACCOUNT);
        let first = test.run_as(&call, run, request("/a", None, &["prod"])).expect("labelled");
        test.put("/a", ParameterType::String, "4");
        assert_eq!(test.run_as(&call, run, request("/a", None, &["prod"])), Ok(first));
        assert_eq!(labelled(&test), "prod:3");
    }

    #[test]
    fn errors_match_aws_and_change_nothing() {
        let test = fixture();
        let ten: Vec<String> = (0..10).map(|n| format!("label-{n}")).collect();
        let ten: Vec<&str> = ten.iter().map(String::as_str).collect();
        test.run(run, request("/a", Some(2), &ten)).expect("ten labels");
        let before = labelled(&test);
        let check = |request, expected: Expect| {
            expected.assert_eq(&test.response(run, request));
            assert_eq!(labelled(&test), before);
        };
        check(request("/nobody", None, &["x"]), expect!["ParameterNotFound: "]);
        check(
            request("/a", Some(4), &["x"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version 4 of /a. Verify the version and try again."
            ],
        );
        check(
            request("/a", Some(0), &["x"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version 0 of /a. Verify the version and try again."
            ],
        );
        check(
            request("/a", Some(-1), &["x"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version -1 of /a. Verify the version and try again."
            ],
        );
        check(
            request("/a", Some(2), &["x"]),
            expect![
                "ParameterVersionLabelLimitExceeded: A parameter version can have maximum 10 labels. Move one or more labels to another version and try again."
            ],
        );
        check(
            request("/a:1", None, &["x"]),
            expect![[
                r#"ValidationException: Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        test.run(run, request("/a", Some(2), &["label-3"])).expect("one that it has");
        test.run(run, request("/a", Some(3), &["x"])).expect("on another version there is room");
    }

    #[test]
    fn the_labels_of_all_versions_have_a_limited_size() {
        let test = fixture();
        let account = ACCOUNT.parse().expect("an account");
        let mut tables = test.tables();
        let mut writes = Writes::new();
        let mut parameter = tables::parameter(&tables, &account, "/a").expect("there");
        let long = |n: usize| format!("{n:0>LABEL_CHARS_MAX$}");
        parameter.labels = (0..LABELS_BYTES_MAX / LABEL_CHARS_MAX).map(|n| (long(n), 1)).collect();
        writes.put_message(tables::parameter_row(&account, "/a"), &parameter);
        tables.commit(&writes);
        let label = |label: String| {
            let account = ACCOUNT.to_owned();
            let name = "/a".to_owned();
            let labels = vec![label];
            LabelParameterVersionCommand { account, name, version: 2, labels }.apply(Timestamp::default(), &tables)
        };
        assert!(label("x".to_owned()).is_ok(), "there is room for a short one");
        assert!(label(long(LABELS_BYTES_MAX)).is_err());
        assert!(label(long(7)).is_ok(), "an existing one moves");
    }

    #[test]
    fn the_command_is_pinned() {
        let command = LabelParameterVersionCommand {
            account: "a".to_owned(),
            name: "n".to_owned(),
            version: 3,
            labels: vec!["l".to_owned()],
        };
        expect!["0a016112016e180322016c"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
