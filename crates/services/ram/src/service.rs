//! The state that all operations of Resource Access Manager share, and how they find and authorize a resource share.

use crate::share::{self, Share};
use crate::{RamError, tables};
use acmpca::AcmPca;
use kms::Kms;
use operation::{Call, Conditions, Host, Permit, Resource, one, tag};
use ssm::Ssm;
use state_machine::{Command, View};
use std::sync::Arc;

/// The Resource Access Manager of one cluster.
pub struct Ram {
    pub(crate) host: Host,
    pub(crate) kms: Arc<Kms>,
    pub(crate) ssm: Arc<Ssm>,
    pub(crate) pca: Arc<AcmPca>,
}

impl Ram {
    /// The service on `host`. It shares the keys of `kms`, the parameters of `ssm` and the authorities of `pca`.
    pub fn new(host: Host, kms: Arc<Kms>, ssm: Arc<Ssm>, pca: Arc<AcmPca>) -> Self {
        Self { host, kms, ssm, pca }
    }

    /// The share with this ARN, and the permission to do `action`.
    pub(crate) fn permitted_share(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Share, Permit), RamError> {
        let parsed = share::parse_arn(call, arn)?;
        // Only the caller's own shares are looked up, so that the response does not reveal other shares.
        let own = if call.owns(&parsed) { self.own_share(view, call, parsed.name()) } else { None };
        let record = own.as_ref().map(|share| &share.record);

        let tag = |key: &str| tag::values(&record?.tags, key);
        let conditions = |key: &str| match key {
            "ram:ResourceShareName" => one(&record?.name),
            "ram:AllowsExternalPrincipals" => one(!record?.internal),
            _ => conditions.get(key),
        };

        let resource = Resource { tag: &tag, ..Resource::untagged(&parsed) };
        let permit = self.host.permit(view, call, action, resource, Conditions::of(&conditions));
        let is_callers = parsed.account() == call.caller.account.as_str();
        let permit = permit.map_err(|denied| if is_callers { denied } else { denied.across_accounts(&parsed) })?;
        Ok((own.ok_or_else(|| RamError::UnknownShare { arn: arn.to_owned() })?, permit))
    }

    /// Like [`Self::permitted_share`], for a change. Rejects shares created from a policy.
    pub(crate) fn changeable_share(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Share, Permit), RamError> {
        let (share, permit) = self.permitted_share(view, call, action, arn, conditions)?;
        if share.policy.is_some() {
            let text =
                "The resource share was created from a resource-based policy. Promote it first, or change the policy.";
            return Err(RamError::NotPermitted(text.to_owned()));
        }
        Ok((share, permit))
    }

    fn own_share(&self, view: &dyn View, call: &Call, share_id: &str) -> Option<Share> {
        let account = &call.caller.account;
        let standard = tables::share(view, account, share_id).map(|record| Share::new(account, record));
        standard
            .or_else(|| self.shares_of_policies(view, call).into_iter().find(|share| share.record.share_id == share_id))
    }

    /// Decides on a command and proposes it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), RamError>,
    ) -> Result<C::Reply, RamError> {
        self.host.change(call, decide).await
    }
}
