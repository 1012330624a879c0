//! RevokeGrant: deletes a grant. The caller needs permission by the key policy.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_RevokeGrant.html>. Calls that begin after the response
//! cannot use the grant: reads have a read barrier, and apply rejects changes with an older access version.

use crate::key_name::{KeyName, KeyPath};
use crate::symmetric::check_dry_run;
use crate::tables::state::DeleteGrantCommand;
use crate::tables::{self, KeyRecord};
use crate::{Kms, KmsError, grant, key_state};
use operation::{Call, Conditions};
use proto::kms::v1::{RevokeGrantRequest, RevokeGrantResponse};
use state_machine::{Applied, Command, Refusal, Timestamp, View, Writes, access_version, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: RevokeGrantRequest,
) -> Result<RevokeGrantResponse, KmsError> {
    let name = KeyName::Key(KeyPath::parse(request.key_id.as_deref().unwrap_or_default(), &call)?);
    let grant_id = request.grant_id.unwrap_or_default();
    grant::check_id(&grant_id)?;

    let conditions = |condition: &str| grant::is_for_service(&call, condition);
    let decide = |view: &dyn View| {
        let (key, permit) = kms.permitted_key(view, &call, "kms:RevokeGrant", &name, Conditions::of(&conditions))?;
        let account = key.account.to_string();
        let key_id = key.record.key_id;
        if tables::grant(view, &key.account, &key_id, &grant_id).is_none() {
            return Err(KmsError::GrantNotFound { grant_id: grant_id.clone() });
        }
        check_dry_run(request.dry_run)?;
        Ok((permit, DeleteGrantCommand { account, key_id, grant_id: grant_id.clone() }))
    };

    kms.change(&call, decide).await?;
    Ok(RevokeGrantResponse {})
}

impl Command for DeleteGrantCommand {
    const KIND: u32 = kind::KMS + 19;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let (account, key) = key_state::key_in_any_state(view, &self.account, &self.key_id)?;
        let Some(grant) = tables::grant(view, &account, &self.key_id, &self.grant_id) else {
            return Err(KmsError::GrantNotFound { grant_id: self.grant_id }.into());
        };

        let mut writes = Writes::new();
        tables::delete_grant(&mut writes, &account, &self.key_id, &grant);
        tables::put_key(&mut writes, &account, &KeyRecord { grants: key.grants - 1, ..key });
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, TestKms};
    use expect_test::expect;
    use proto::kms::v1::GrantOperation;

    #[test]
    fn a_grant_is_revoked_once() {
        let test = TestKms::new();
        let key = test.create_key();
        let before = test.state();
        let grant_id = test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]).grant_id.expect("given");
        let request =
            |dry_run| RevokeGrantRequest { key_id: Some(key.clone()), grant_id: Some(grant_id.clone()), dry_run };
        assert_eq!(test.run(run, request(Some(true))).expect_err("a dry run").code, "DryRunOperationException");
        test.run(run, request(None)).expect("revoked");
        let without_access_versions = |rows: Vec<state_machine::Row>| {
            let others = |(row, _): &state_machine::Row| row[0] != state_machine::Table::AccessVersions as u8;
            rows.into_iter().filter(others).collect::<Vec<_>>()
        };
        assert_eq!(
            without_access_versions(test.state()),
            without_access_versions(before),
            "nothing is left of the grant"
        );
        let fault = test.run(run, request(None)).expect_err("gone");
        assert_eq!((fault.code, fault.message), ("NotFoundException", format!("Grant ID {grant_id} not found")));
    }

    #[test]
    fn the_command_is_pinned() {
        let command = DeleteGrantCommand { account: "a".to_owned(), key_id: "k".to_owned(), grant_id: "g".to_owned() };
        expect!["0a016112016b1a0167"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
