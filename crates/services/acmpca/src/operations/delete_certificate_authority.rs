//! DeleteCertificateAuthority: schedules the deletion of an authority. This module also has the command that deletes it
//! when it is due.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_DeleteCertificateAuthority.html>

use crate::authority_arn::AuthorityArn;
use crate::limits::{RESTORE_DAYS_DEFAULT, ROWS_REMOVED_MAX};
use crate::tables::state::{DeleteAuthorityCommand, RemoveAuthorityCommand};
use crate::tables::{self, AuthorityRecord};
use crate::{AcmPca, Authority, PcaError, expiry_index, sharing};
use operation::{Call, Conditions};
use proto::acmpca::v1::{
    CertificateAuthorityStatus as Status, DeleteCertificateAuthorityRequest, DeleteCertificateAuthorityResponse,
};
use state_machine::{AccountId, Applied, Command, DAY_MILLIS, Purpose, Refusal, Timestamp, View, Writes, due, kind};
use std::sync::Arc;

pub(crate) async fn run(
    pca: Arc<AcmPca>,
    call: Call,
    request: DeleteCertificateAuthorityRequest,
) -> Result<DeleteCertificateAuthorityResponse, PcaError> {
    let name = AuthorityArn::parse(request.certificate_authority_arn.as_deref(), &call)?;
    let days = request.permanent_deletion_time_in_days.unwrap_or(RESTORE_DAYS_DEFAULT);
    let window_millis = u64::try_from(days).expect("the model wants 7 days or more") * DAY_MILLIS;
    let command = |_: &dyn View, _: &Authority| {
        let account = name.account.to_string();
        let authority_id = name.id.clone();
        Ok(DeleteAuthorityCommand { account, authority_id, window_millis })
    };
    pca.change(&call, "acm-pca:DeleteCertificateAuthority", &name, Conditions::NONE, command).await?;
    Ok(DeleteCertificateAuthorityResponse {})
}

impl Command for DeleteAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 5;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        tables::change(view, &self.account, &self.authority_id, |record, writes| {
            match record.status_at(at) {
                // As in AWS, deleting it again changes nothing.
                Status::Deleted => return Ok(()),
                Status::PendingCertificate | Status::Disabled | Status::Expired => {}
                _ => return Err(PcaError::InvalidState("is not in a valid state for deletion.".to_owned())),
            }

            let due_at = at.plus_millis(self.window_millis);
            record.former_status = record.status;
            record.status = Status::Deleted.into();
            record.status_changed_at = at.as_millis();
            record.deletion_due_at = due_at.as_millis();
            due::schedule(writes, due_at, &removal_command(&account, record));
            crate::trust_anchors::reauthorize(view, writes, &account);
            Ok(())
        })
    }
}

/// The command that deletes a marked authority.
pub(crate) fn removal_command(account: &AccountId, record: &AuthorityRecord) -> RemoveAuthorityCommand {
    let account = account.to_string();
    let authority_id = record.authority_id.clone();
    RemoveAuthorityCommand { account, authority_id, due_at: record.deletion_due_at }
}

impl Command for RemoveAuthorityCommand {
    const KIND: u32 = kind::ACMPCA + 7;
    type Reply = ();

    /// Deletes one batch of rows. The command stays due until the last batch, which also deletes the authority and key.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let due_at = Timestamp::from_millis(self.due_at);
        if at < due_at {
            return Ok(writes.into());
        }

        // The authority may have been restored, and deleted again with another date.
        let is_still_due = |record: &AuthorityRecord| {
            record.status == i32::from(Status::Deleted) && record.deletion_due_at == self.due_at
        };
        if let Some(record) = tables::authority(view, &account, &self.authority_id).filter(is_still_due) {
            if remove_rows(view, &mut writes, &account, &self.authority_id) {
                due::mark_begun(view, &mut writes, due_at, &self);
                return Ok(writes.into());
            }

            kms::delete_service_key(view, &mut writes, at, &account, &record.key_id);
            sharing::resource(&account, &self.authority_id).unshare(view, &mut writes);
            tables::delete_names(&mut writes, &record);
            if expiry_index::exists(view) {
                writes.delete(expiry_index::count_row(&account, &self.authority_id));
            }
            writes.delete(tables::authority_rows(&account).text(&self.authority_id));
        }

        due::cancel(&mut writes, due_at, &self);
        Ok(writes.into())
    }
}

/// Deletes rows that belong to an authority; `true` if there may be more.
fn remove_rows(view: &dyn View, writes: &mut Writes, account: &AccountId, id: &str) -> bool {
    let certificates = view.scan(tables::issued_rows(account, id).as_bytes(), &[], ROWS_REMOVED_MAX);
    if expiry_index::exists(view) {
        certificates.iter().for_each(|row| expiry_index::remove(writes, row));
    }
    let mut left = ROWS_REMOVED_MAX - certificates.len();
    certificates.into_iter().for_each(|(row, _)| writes.delete(row));

    for rows in [tables::revoked_rows, tables::report_rows, tables::token_rows] {
        let found = view.scan(rows(account, id).as_bytes(), &[], left);
        left -= found.len();
        found.into_iter().for_each(|(row, _)| writes.delete(row));
    }
    left == 0
}
