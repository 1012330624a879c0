//! Parameter tiers, which limit the size of the value. At AWS they differ in price.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-advanced-parameters.html>. The default
//! tier is a service setting.

use crate::SsmError;
use crate::limits::{ADVANCED_VALUE_CHARS_MAX, STANDARD_SECURE_BYTES_MAX, STANDARD_VALUE_CHARS_MAX};
use crate::tables::{ParameterType, VersionRecord};
use access::quota::{self, Quota};
use proto::ssm::v1::ParameterTier;
use state_machine::{AccountId, View};

/// The tier that a request asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RequestedTier {
    /// None. The account's default tier applies, see [`Self::or`].
    Unspecified,
    /// Standard.
    Standard,
    /// Advanced.
    Advanced,
    /// Intelligent-Tiering: standard if possible.
    Intelligent,
}

impl RequestedTier {
    /// Reads the request's member.
    pub(crate) fn parse(tier: Option<i32>) -> Self {
        match tier.map(ParameterTier::try_from) {
            Some(Ok(ParameterTier::Standard)) => Self::Standard,
            Some(Ok(ParameterTier::Advanced)) => Self::Advanced,
            Some(Ok(ParameterTier::IntelligentTiering)) => Self::Intelligent,
            Some(Ok(ParameterTier::Unspecified) | Err(_)) | None => Self::Unspecified,
        }
    }

    /// This tier, or the account's default tier if the request names none. If the default is Standard, an overwritten
    /// parameter keeps its tier.
    pub(crate) fn or(self, default_tier: &str) -> Self {
        match (self, default_tier) {
            (Self::Unspecified, "Advanced") => Self::Advanced,
            (Self::Unspecified, "Intelligent-Tiering") => Self::Intelligent,
            (tier, _) => tier,
        }
    }

    /// Whether the parameter becomes or stays advanced. An advanced parameter never becomes standard again.
    /// `needs_advanced` means that its value or policies require the advanced tier.
    pub(crate) fn resolve(
        self,
        view: &dyn View,
        account: &AccountId,
        existing: Option<&VersionRecord>,
        needs_advanced: bool,
    ) -> Result<bool, SsmError> {
        let is_advanced = existing.is_some_and(|existing| existing.advanced);
        match self {
            Self::Advanced => Ok(true),
            Self::Standard if is_advanced => Err(SsmError::validation(
                "This parameter uses the advanced-parameter tier. You can't downgrade a parameter from the \
                 advanced-parameter tier to the standard-parameter tier. If necessary, you can delete the advanced \
                 parameter and recreate it as a standard parameter.",
            )),
            Self::Standard => Ok(false),
            Self::Unspecified => Ok(is_advanced),
            Self::Intelligent => {
                Ok(is_advanced || needs_advanced || (existing.is_none() && standard_is_used_up(view, account)))
            }
        }
    }
}

fn standard_is_used_up(view: &dyn View, account: &AccountId) -> bool {
    let quota = Quota::SsmStandardParameters;
    quota::used(view, account, quota) >= quota::limit(view, account, quota)
}

/// The quota that counts parameters of the tier.
pub(crate) const fn quota_of(advanced: bool) -> Quota {
    if advanced { Quota::SsmAdvancedParameters } else { Quota::SsmStandardParameters }
}

/// The tier in the wire format.
pub(crate) const fn public(advanced: bool) -> ParameterTier {
    if advanced { ParameterTier::Advanced } else { ParameterTier::Standard }
}

/// Checks the size of a value against its tier. The error does not contain the value, which may be secret.
pub(crate) fn check_size(advanced: bool, r#type: ParameterType, value: &str) -> Result<(), SsmError> {
    let characters = value.chars().count();
    if advanced && characters > ADVANCED_VALUE_CHARS_MAX {
        return Err(SsmError::validation(
            "Advanced tier parameters support a maximum parameter value of 8192 characters.",
        ));
    }
    if !advanced && characters > STANDARD_VALUE_CHARS_MAX {
        return Err(SsmError::validation(
            "Standard tier parameters support a maximum parameter value of 4096 characters. To create a larger parameter \
             value, upgrade the parameter to use the advanced-parameter tier. For more information, see \
             https://docs.aws.amazon.com/systems-manager/latest/userguide/parameter-store-advanced-parameters.html",
        ));
    }
    if !advanced && r#type == ParameterType::SecureString && value.len() > STANDARD_SECURE_BYTES_MAX {
        return Err(SsmError::validation(
            "Standard tier parameters support a maximum SecureString value of 4096 bytes. To create a larger parameter \
             value, upgrade the parameter to use the advanced-parameter tier.",
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use proto::ssm::v1::ParameterTier::{Advanced, Standard};
    use state_machine::Writes;
    use state_machine::testing::Tables;

    /// The tier of a new version, or `None` if the request is rejected. `existing` is the parameter's current tier.
    fn new_tier(requested: RequestedTier, existing: Option<ParameterTier>, characters: usize) -> Option<ParameterTier> {
        let account = "111122223333".parse().expect("an account");
        let existing = existing.map(|tier| VersionRecord { advanced: tier == Advanced, ..VersionRecord::default() });
        let needs_advanced = characters > STANDARD_VALUE_CHARS_MAX;
        requested.resolve(&Tables::default(), &account, existing.as_ref(), needs_advanced).ok().map(public)
    }

    #[test]
    fn the_tier_follows_request_parameter_and_value() {
        for requested in [RequestedTier::Unspecified, RequestedTier::Standard] {
            assert_eq!(new_tier(requested, None, 5_000), Some(Standard), "{requested:?}");
            assert_eq!(new_tier(requested, Some(Standard), 1), Some(Standard), "{requested:?}");
        }
        assert_eq!(new_tier(RequestedTier::Unspecified, Some(Advanced), 1), Some(Advanced));
        assert_eq!(new_tier(RequestedTier::Standard, Some(Advanced), 1), None);
        for existing in [None, Some(Standard), Some(Advanced)] {
            assert_eq!(new_tier(RequestedTier::Advanced, existing, 1), Some(Advanced), "{existing:?}");
        }
        assert_eq!(new_tier(RequestedTier::Intelligent, None, 4_096), Some(Standard));
        assert_eq!(new_tier(RequestedTier::Intelligent, None, 4_097), Some(Advanced));
        assert_eq!(new_tier(RequestedTier::Intelligent, Some(Standard), 1), Some(Standard));
        assert_eq!(new_tier(RequestedTier::Intelligent, Some(Advanced), 1), Some(Advanced));
    }

    #[test]
    fn intelligent_tiering_goes_on_where_the_standard_quota_ends() {
        let mut tables = Tables::default();
        let account = "111122223333".parse().expect("an account");
        let mut writes = Writes::new();
        quota::set_limit(&mut writes, &account, Quota::SsmStandardParameters, Some(0));
        tables.commit(&writes);
        let standard = VersionRecord::default();
        let resolve = |requested: RequestedTier, existing| requested.resolve(&tables, &account, existing, false);
        assert_eq!(resolve(RequestedTier::Intelligent, None), Ok(true));
        assert_eq!(resolve(RequestedTier::Intelligent, Some(&standard)), Ok(false), "it has its place");
        assert_eq!(resolve(RequestedTier::Unspecified, None), Ok(false));
    }

    #[test]
    fn values_are_bounded_by_their_tier() {
        for (advanced, characters, good) in
            [(false, 4_096, true), (false, 4_097, false), (true, 8_192, true), (true, 8_193, false)]
        {
            assert_eq!(
                check_size(advanced, ParameterType::String, &"é".repeat(characters)).is_ok(),
                good,
                "{advanced} {characters}"
            );
        }
    }
}
