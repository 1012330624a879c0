//! UntagCertificateAuthority: removes tags from an authority. A tag that names a value is only removed with this value.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_UntagCertificateAuthority.html>

use crate::authority_arn::AuthorityArn;
use crate::tables::state::{TagToRemove, UntagAuthorityCommand};
use crate::{AcmPca, Authority, PcaError, tables};
use operation::{Call, Conditions, tag};
use proto::acmpca::v1::{UntagCertificateAuthorityRequest, UntagCertificateAuthorityResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: UntagCertificateAuthorityRequest,
) -> Result<UntagCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let removed = |tag: proto::acmpca::v1::Tag| TagToRemove { key: tag.key.unwrap_or_default(), value: tag.value };
    let tags: Vec<TagToRemove> = request.tags.into_iter().map(removed).collect();
    tags.iter().try_for_each(|tag| tag::check_key(&tag.key))?;

    let command = |_: &dyn View, _: &Authority| {
        let account = name.account.to_string();
        let authority_id = name.id.clone();
        Ok(UntagAuthorityCommand { account, authority_id, tags: tags.clone() })
    };
    let conditions = |key: &str| tag::keys_condition(tags.iter().map(|tag| &tag.key), key);
    pca.change(&call, "acm-pca:UntagCertificateAuthority", &name, Conditions::of(&conditions), command).await?;
    Ok(UntagCertificateAuthorityResponse {})
}

impl Command for UntagAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 9;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        tables::change(view, &self.account, &self.authority_id, |record, _| {
            record.check_not_deleted()?;

            record.tags.retain(|tag| {
                let matches_tag = |requested: &TagToRemove| {
                    requested.key == tag.key && requested.value.as_ref().is_none_or(|value| *value == tag.value)
                };
                !self.tags.iter().any(matches_tag)
            });
            Ok(())
        })
    }
}
