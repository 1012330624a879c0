//! What the change of a row does to access. In doubt, it both grants and revokes.

use super::parts::Part;
use crate::tables::state::RowState;
use crate::tables::{AccountRecord, CredentialRecord, MfaDeviceRecord, ProviderRecord};
use crate::{permits_more, row_permissions};
use operation::Permission;
use state_machine::{AccountId, Table, View};

#[derive(Clone, Copy)]
pub(in crate::copy) struct Effect {
    /// Somebody may gain access, or the change is not about access.
    pub grants: bool,
    /// Somebody may lose access.
    pub revokes: bool,
}

impl Effect {
    /// The effect of replacing the row in `view` by `next`.
    pub fn of(view: &dyn View, account: &AccountId, next: &RowState) -> Self {
        let previous = RowState::read(view, &next.key);
        match next.table() {
            Table::IamRevocations => Self { grants: false, revokes: true },
            Table::IamAccounts => of_account(&previous, next),
            Table::IamAccountAliases | Table::IamPasswordPolicies | Table::IamInstanceProfiles => {
                Self { grants: true, revokes: false }
            }
            _ => Self {
                grants: exceeds(view, account, next, &previous),
                revokes: exceeds(view, account, &previous, next),
            },
        }
    }
}

fn of_account(previous: &RowState, next: &RowState) -> Effect {
    let previous: AccountRecord = previous.record().unwrap_or_default();
    let next: AccountRecord = next.record().unwrap_or_default();
    let suspends = !next.is_active() && next.state != previous.state;
    // A policy can allow or deny by the organization.
    let changes_organization = next.organization != previous.organization;
    Effect { grants: !suspends, revokes: suspends || changes_organization }
}

/// True if `row` may permit something that `other` does not.
fn exceeds(view: &dyn View, account: &AccountId, row: &RowState, other: &RowState) -> bool {
    // A group or policy is deleted only when nobody has it, so its Deny applied to nobody.
    if row.value.is_none() {
        return false;
    }

    let has_more_permissions = permits_more(&permissions(view, account, row), &permissions(view, account, other));
    match row.table() {
        Table::IamGroups | Table::IamPolicies => has_more_permissions,
        _ if other.value.is_none() => true,
        // The path and the id decide which policies of resources apply.
        Table::IamUsers | Table::IamRoles => {
            has_more_permissions || row.parts().get(&Part::Settings) != other.parts().get(&Part::Settings)
        }
        Table::IamCredentials => {
            let user = |row: &RowState| row.record::<CredentialRecord>().map(|key| key.user);
            has_more_permissions || user(row) != user(other)
        }
        Table::IamMfaDevices => row.record::<MfaDeviceRecord>().is_some_and(|device| !device.user.is_empty()),
        Table::IamProviders => {
            let provider: ProviderRecord = row.record().unwrap_or_default();
            let other: ProviderRecord = other.record().unwrap_or_default();
            provider.client_ids.iter().any(|id| !other.client_ids.contains(id))
                || provider.thumbprints != other.thumbprints
                || provider.tags != other.tags
        }
        _ => true,
    }
}

fn permissions(view: &dyn View, account: &AccountId, row: &RowState) -> Vec<Permission> {
    let list = match row.table() {
        Table::IamCredentials => row_permissions::of_credential,
        Table::IamUsers => row_permissions::of_user,
        Table::IamGroups => row_permissions::of_group,
        Table::IamRoles => row_permissions::of_role,
        Table::IamPolicies => row_permissions::of_policy,
        _ => return Vec::new(),
    };
    row.row().map(|row| list(view, account, &(row.key, row.value))).unwrap_or_default()
}
