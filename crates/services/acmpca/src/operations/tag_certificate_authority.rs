//! TagCertificateAuthority: adds tags to an authority, or replaces their values.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_TagCertificateAuthority.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::TagAuthorityCommand;
use crate::{AcmPca, Authority, PcaError, tables};
use operation::{Call, Conditions, tag};
use proto::acmpca::v1::{TagCertificateAuthorityRequest, TagCertificateAuthorityResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: TagCertificateAuthorityRequest,
) -> Result<TagCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let tags = tag::parse(request.tags)?;

    let command = |_: &dyn View, _: &Authority| {
        let account = name.account.to_string();
        let authority_id = name.id.clone();
        Ok(TagAuthorityCommand { account, authority_id, tags: tags.clone() })
    };
    let conditions = |key: &str| tag::condition(&tags, key);
    pca.change(&call, "acm-pca:TagCertificateAuthority", &name, Conditions::of(&conditions), command).await?;
    Ok(TagCertificateAuthorityResponse {})
}

impl Command for TagAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 8;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        tables::change(view, &self.account, &self.authority_id, |record, _| {
            record.check_not_deleted()?;
            Ok(tag::add(&mut record.tags, self.tags)?)
        })
    }
}
