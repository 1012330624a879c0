//! The operator's commands for accounts: access keys of root users, and quotas. AWS has console pages and support cases
//! for them, but no API.

pub(crate) mod create_root_credential;
mod create_user;
mod delete_credential;
pub(crate) mod list_credentials;
mod list_quotas;
pub(crate) mod report_access_keys;
mod set_credential_status;
mod set_quota;
mod set_quota_profile;
mod suspension;

/// The command numbers of this crate. Append-only.
mod kind {
    use state_machine::kind::{ACCOUNTS, IAM};

    pub(super) const CREATE_ROOT_CREDENTIAL: u32 = IAM;
    pub(super) const SET_CREDENTIAL_STATUS: u32 = IAM + 1;
    pub(super) const DELETE_CREDENTIAL: u32 = IAM + 2;
    pub(super) const SET_QUOTA: u32 = IAM + 3;
    pub(super) const SET_QUOTA_PROFILE: u32 = IAM + 4;
    pub(super) const SUSPEND_ACCOUNT: u32 = ACCOUNTS + 20;
    pub(super) const RESUME_ACCOUNT: u32 = ACCOUNTS + 21;
    pub(super) const MIRROR_ACCOUNT: u32 = ACCOUNTS + 22;
}
