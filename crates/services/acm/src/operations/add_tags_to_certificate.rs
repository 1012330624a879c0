//! AddTagsToCertificate: adds tags to a certificate, or replaces the values of existing ones.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_AddTagsToCertificate.html>

use crate::tables::state::TagCertificateCommand;
use crate::{Acm, AcmError, tables};
use operation::{Call, Conditions, tag};
use proto::acm::v1::{AddTagsToCertificateRequest, AddTagsToCertificateResponse};
use state_machine::{AccountId, Applied, Command, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: AddTagsToCertificateRequest,
) -> Result<AddTagsToCertificateResponse, AcmError> {
    let tags = tag::parse(request.tags)?;
    let arn = request.certificate_arn.as_deref();
    let conditions = |key: &str| tag::condition(&tags, key);
    let find =
        |view: &dyn View| acm.permitted(view, &call, "acm:AddTagsToCertificate", arn, Conditions::of(&conditions));

    let account = call.caller.account.to_string();
    let command = |id: &str| TagCertificateCommand { account: account.clone(), id: id.to_owned(), tags: tags.clone() };
    acm.change(&call, find, |record| Ok(command(&record.id))).await?;
    Ok(AddTagsToCertificateResponse {})
}

impl Command for TagCertificateCommand {
    const KIND: u32 = kind::ACM + 3;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;

        let mut changed = record.clone();
        let mut writes = Writes::new();
        tag::add(&mut changed.tags, self.tags).map_err(AcmError::from)?;
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}
