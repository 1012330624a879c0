//! Conditional writes of a secret's value and policy. See [`operation::Precondition`].

use crate::secret_value::account_of;
use crate::service::Permitted;
use crate::stages::{self, CURRENT};
use crate::tables::{self, SecretRecord};
use crate::{SecretsError, protection};
use operation::{Call, Host};
use state_machine::{Key, View};

impl Permitted {
    /// The secret, unless the call expects another current version.
    pub(crate) fn if_version_matches(self, view: &dyn View, call: &Call) -> Result<Self, SecretsError> {
        let current = || stages::holder(&self.record.versions, CURRENT).map(|version| version.version_id.clone());
        let read = |key: Option<&str>| protection::of_record(view, call, &account_of(&self.arn), &self.record, key);
        kms::Protection::check(view, call, || self.row(), current, read)?;
        Ok(self)
    }

    /// Like [`Self::if_version_matches`], for a command that only adds the version `token`. If that exists, apply adds nothing, and
    /// the request is a retry or an error whatever its condition.
    pub(crate) fn if_version_matches_or_exists(
        self,
        view: &dyn View,
        call: &Call,
        token: &str,
    ) -> Result<Self, SecretsError> {
        if stages::version(&self.record.versions, token).is_none_or(|version| version.lacks_value) {
            return self.if_version_matches(view, call);
        }
        call.check_precondition(view, || self.row(), |_| true)?;
        Ok(self)
    }

    /// The secret, unless the call expects another resource policy.
    pub(crate) fn if_policy_matches(self, host: &Host, view: &dyn View, call: &Call) -> Result<Self, SecretsError> {
        let SecretRecord { policy, policy_as_given, .. } = &self.record;
        let current = || (!policy.is_empty()).then(|| host.shown_policy(view, call, policy, policy_as_given));
        call.check_policy(view, || self.row(), current)?;
        Ok(self)
    }

    fn row(&self) -> Key {
        tables::secret_row(&account_of(&self.arn), &self.record.name)
    }
}
