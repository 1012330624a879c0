//! GenerateCredentialReport: stores a list of all users with the state of their credentials, unless the account has one of the
//! last four hours. The report is complete on return. The first response is still STARTED, as in AWS, and the next one COMPLETE.
//!
//! <https://docs.aws.amazon.com/IAM/latest/APIReference/API_GenerateCredentialReport.html>

use crate::credential_report::{self, is_current, report_key};
use crate::tables::FORMAT;
use crate::tables::state::{CredentialReportRecord, StoreCredentialReportCommand};
use crate::{Iam, IamError};
use operation::Call;
use proto::iam::v1::{GenerateCredentialReportRequest, GenerateCredentialReportResponse, ReportStateType};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

const ACTION: &str = "iam:GenerateCredentialReport";

/// AWS's description of a new report.
const STARTED: &str = "No report exists. Starting a new report generation task";

pub(crate) async fn run(
    iam: Arc<Iam>,
    call: Call,
    _request: GenerateCredentialReportRequest,
) -> Result<GenerateCredentialReportResponse, IamError> {
    let account = &call.caller.account;
    let stored = {
        let view = iam.host.read().await?;
        iam.check_account(&*view, &call, ACTION)?;
        credential_report::find(&*view, account)
    };
    if stored.is_some_and(|report| is_current(&report, call.received_at)) {
        let state = Some(ReportStateType::Complete.into());
        return Ok(GenerateCredentialReportResponse { state, description: None });
    }

    let decide = |view: &dyn View| -> Result<_, IamError> {
        let permit = iam.permit_account(view, &call, ACTION)?;
        let content = iam.credential_report(view, account).into_bytes();
        Ok((permit, StoreCredentialReportCommand { account: account.to_string(), content }))
    };
    // Not `Iam::change`, which a cluster with copied identities rejects: each cluster stores its own report.
    iam.host.change(&call, decide).await?;

    let state = Some(ReportStateType::Started.into());
    let description = Some(STARTED.to_owned());
    Ok(GenerateCredentialReportResponse { state, description })
}

impl Command for StoreCredentialReportCommand {
    const KIND: u32 = kind::IAM + 95;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    /// Does nothing if another call has stored a current report meanwhile.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        if credential_report::find(view, &account).is_none_or(|report| !is_current(&report, at)) {
            let report = CredentialReportRecord { format: FORMAT, generated_at: at.as_millis(), content: self.content };
            writes.put_message(report_key(&account), &report);
        }
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;
    use prost::Message as _;

    #[test]
    fn the_record_and_the_command_are_pinned() {
        let account: AccountId = "111122223333".parse().expect("an account");
        let command = StoreCredentialReportCommand { account: "1".to_owned(), content: vec![7] };
        let record = CredentialReportRecord { format: FORMAT, generated_at: 5, content: vec![7] };
        let bytes = [command.encode_to_vec(), record.encode_to_vec(), report_key(&account).as_bytes().to_vec()];
        expect!["0a0131120107 080110051a0107 1f3131313132323232333333330001"]
            .assert_eq(&bytes.map(hex::encode).join(" "));
        assert_eq!(StoreCredentialReportCommand::KIND, 195);
    }
}
