//! UnlabelParameterVersion: removes labels from a version of a parameter. The response lists labels that the version
//! does not have.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_UnlabelParameterVersion.html>

use crate::label;
use crate::parameter_name::ParameterName;
use crate::tables::state::{UnlabelParameterVersionCommand, UnlabelParameterVersionReply};
use crate::{Ssm, SsmError, tables};
use operation::{Call, Conditions};
use proto::ssm::v1::{UnlabelParameterVersionRequest, UnlabelParameterVersionResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    ssm: Arc<Ssm>,
    call: Call,
    request: UnlabelParameterVersionRequest,
) -> Result<UnlabelParameterVersionResponse, SsmError> {
    let name = ParameterName::parse(request.name.as_deref().unwrap_or_default())?;
    let version = label::version_number(request.parameter_version, &name)?.unwrap_or_default();
    let decide = |view: &dyn View| {
        let permit = ssm.permit_parameter(view, &call, "ssm:UnlabelParameterVersion", &name, Conditions::NONE)?;
        let account = call.caller.account.to_string();
        let name = name.as_str().to_owned();
        Ok((permit, UnlabelParameterVersionCommand { account, name, version, labels: request.labels.clone() }))
    };

    let UnlabelParameterVersionReply { removed } = ssm.change(&call, decide).await?;
    let invalid_labels = request.labels.into_iter().filter(|label| !removed.contains(label)).collect();
    Ok(UnlabelParameterVersionResponse { removed_labels: removed, invalid_labels })
}

impl Command for UnlabelParameterVersionCommand {
    const KIND: u32 = kind::SSM + 3;
    type Reply = UnlabelParameterVersionReply;

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied<UnlabelParameterVersionReply>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut parameter = tables::parameter(view, &account, &self.name).ok_or(SsmError::ParameterNotFound)?;
        label::check_version(view, &account, &parameter, &self.name, self.version)?;

        let mut removed = Vec::new();
        for label in self.labels {
            if parameter.labels.get(&label) == Some(&self.version) {
                parameter.labels.remove(&label);
                removed.push(label);
            }
        }

        let mut writes = Writes::new();
        if !removed.is_empty() {
            writes.put_message(tables::parameter_row(&account, &parameter.name), &parameter);
        }
        Ok(Applied { writes, reply: UnlabelParameterVersionReply { removed } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::label_parameter_version;
    use crate::tests::{ACCOUNT, TestSsm};
    use expect_test::{Expect, expect};
    use proto::ssm::v1::{LabelParameterVersionRequest, ParameterType};

    fn request(name: &str, version: Option<i64>, labels: &[&str]) -> UnlabelParameterVersionRequest {
        let labels = labels.iter().map(|label| (*label).to_owned()).collect();
        UnlabelParameterVersionRequest { name: Some(name.to_owned()), parameter_version: version, labels }
    }

    fn fixture() -> TestSsm {
        let test = TestSsm::new();
        test.put("/a", ParameterType::String, "1");
        test.put("/a", ParameterType::String, "2");
        for (version, label) in [(1, "one"), (1, "uno"), (2, "two")] {
            let request = LabelParameterVersionRequest {
                name: Some("/a".to_owned()),
                parameter_version: Some(version),
                labels: vec![label.to_owned()],
            };
            test.run(label_parameter_version::run, request).expect("labelled");
        }
        test
    }

    #[test]
    fn the_versions_own_labels_go_and_the_others_are_listed() {
        let test = fixture();
        let call = fixture().call(ACCOUNT);
        for _attempt in 0..2 {
            let response = test.run_as(&call, run, request("a", Some(1), &["two", "uno", "three"])).expect("done");
            assert_eq!(response.removed_labels, ["uno"]);
            assert_eq!(response.invalid_labels, ["two", "three"]);
        }
        let account = ACCOUNT.parse().expect("an account");
        let left = tables::parameter(&test.tables(), &account, "/a").expect("there").labels;
        assert_eq!(left.into_iter().collect::<Vec<_>>(), [("one".to_owned(), 1), ("two".to_owned(), 2)]);
    }

    #[test]
    fn nothing_is_written_if_the_version_has_none_of_the_labels() {
        let account = ACCOUNT.to_owned();
        let name = "/a".to_owned();
        let labels = vec!["two".to_owned()];
        let command = UnlabelParameterVersionCommand { account, name, version: 1, labels };
        let applied = command.apply(Timestamp::default(), &fixture().tables()).expect("applied");
        assert!(applied.writes.is_empty());
    }

    #[test]
    fn errors_match_aws_and_change_nothing() {
        let test = fixture();
        let check = |request, expected: Expect| {
            let table_prefix = [state_machine::Table::SsmParameters as u8];
            let before = test.tables().scan(&table_prefix, &[], usize::MAX);
            expected.assert_eq(&test.response(run, request));
            assert_eq!(test.tables().scan(&table_prefix, &[], usize::MAX), before);
        };
        check(request("/nobody", Some(1), &["one"]), expect!["ParameterNotFound: "]);
        check(
            request("/a", Some(3), &["one"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version 3 of /a. Verify the version and try again."
            ],
        );
        check(
            request("/a", Some(0), &["one"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version 0 of /a. Verify the version and try again."
            ],
        );
        check(
            request("/a", None, &["one"]),
            expect![
                "ParameterVersionNotFound: Systems Manager could not find version 0 of /a. Verify the version and try again."
            ],
        );
    }

    #[test]
    fn the_command_is_pinned() {
        let command = UnlabelParameterVersionCommand {
            account: "a".to_owned(),
            name: "n".to_owned(),
            version: 3,
            labels: vec!["l".to_owned()],
        };
        expect!["0a016112016e180322016c"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
