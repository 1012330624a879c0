//! Authorities shared with other accounts through AWS RAM.
//!
//! <https://docs.aws.amazon.com/privateca/latest/userguide/pca-ram.html>

use crate::authority_arn::AuthorityArn;
use crate::{AcmPca, PcaError, tables, template_arn};
use operation::share::SharedResource;
use operation::{Call, Conditions, Permit, Principal};
use state_machine::{AccountId, View};

/// The authority as a RAM resource.
pub(crate) fn resource(account: &AccountId, authority_id: &str) -> SharedResource {
    SharedResource::new(account, "acm-pca", format!("certificate-authority/{authority_id}"))
}

/// The policy that the authority has from its shares, as authorization reads it. `None` if it is not shared.
pub(crate) fn policy(view: &dyn View, name: &AuthorityArn) -> Option<String> {
    let text = resource(&name.account, &name.id).policy(view, |principal| principal.id.clone())?;
    // Shares store the ARNs of templates in the partition `aws`.
    Some(text.replace(&template_arn::prefix("aws"), &template_arn::prefix(name.arn.partition())))
}

/// True if the resource is an authority that is not deleted.
pub fn is_shareable(view: &dyn View, resource: &SharedResource) -> bool {
    let id = resource.name.strip_prefix("certificate-authority/");
    let record = id.and_then(|id| tables::authority(view, &resource.owner, id));
    record.is_some_and(|record| record.check_not_deleted().is_ok())
}

impl AcmPca {
    /// The permission to share the authority with this ARN, which is the permission to change its policy.
    ///
    /// # Errors
    /// [`PcaError`]
    pub fn permit_sharing(
        &self,
        view: &dyn View,
        call: &Call,
        arn: &str,
    ) -> Result<(Permit, SharedResource), PcaError> {
        let name = AuthorityArn::parse(Some(arn), call)?;
        let (authority, permit) = self.find(view, call, "acm-pca:PutPolicy", &name, Conditions::NONE)?;
        authority.record.check_not_deleted()?;
        Ok((permit, resource(&name.account, &name.id)))
    }

    /// The policy that the authority has from its shares, as AWS shows it: with the ARNs of the authority and of the principals.
    /// Deleted users and roles appear with their unique ids.
    pub(crate) fn shown_share_policy(&self, view: &dyn View, call: &Call, name: &AuthorityArn) -> Option<String> {
        let shown = |principal: &Principal| {
            let found = self.host.principal(view, call, principal.arn.as_str());
            if found.as_ref() == Some(principal) { principal.arn.to_string() } else { principal.id.clone() }
        };
        let text = resource(&name.account, &name.id).policy(view, shown)?;
        Some(text.replace(r#""Resource":"*""#, &format!(r#""Resource":"{}""#, name.arn)))
    }
}
