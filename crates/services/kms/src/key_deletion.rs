//! Deletes a key at the end of its waiting period, by a command of the due queue.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/deleting-keys.html>. Deletes also all versions of the
//! material, the aliases, grants and tags. Data encrypted under the key can never be decrypted again.
//!
//! A key can have 50,000 grants. The command deletes some of them at a time and stays due, until the last ones go with the key.

use crate::key::Key;
use crate::key_event::{self, KeyEvent};
use crate::key_name::KeyPath;
use crate::key_spec::KeyKind;
use crate::limits::{GRANTS_DELETED_MAX, GRANTS_PER_READ};
use crate::tables::state::DeleteKeyCommand;
use crate::tables::{self, GrantRecord, KeyRecord, KeyState, MaterialRecord};
use crate::{Kms, forked_material, key_state, material_expiry, record_details, replica_deletion, sharing};
use access::quota::{self, Quota};
use operation::Fault;
use operation::page::{self, Page};
use prost::Message;
use proto::Enumeration as _;
use state_machine::shredding::{self, DeletedKey};
use state_machine::{
    AccountId, Applied, Command, Refusal, Timestamp, View, Writes, access_version, cluster, due, kind,
};
use std::sync::Arc;

/// Writes the audit record of the deletion, unless this command only deletes a batch of grants.
pub(crate) async fn prepare(kms: Arc<Kms>, command: DeleteKeyCommand) -> Result<DeleteKeyCommand, Fault> {
    let view = kms.host.read().await?;
    let account = command.account.parse().expect("a command names an account");
    if let Some(record) = command.waiting(&*view, &account).filter(|record| !has_many_grants(record)) {
        let path = KeyPath::new(&cluster::region(&*view), &account, &command.key_id);
        let details = record_details::of_deletion(&Key::of(&*view, path, record));
        kms.record_event(&*view, &account, &command.key_id, "DeleteKey", command.due_at, details)?;
    }
    Ok(command)
}

impl DeleteKeyCommand {
    /// The key, if it still waits for this deletion.
    fn waiting(&self, view: &dyn View, account: &AccountId) -> Option<KeyRecord> {
        let waits =
            |record: &KeyRecord| record.state() == KeyState::PendingDeletion && record.deletion_at == self.due_at;
        tables::key(view, account, &self.key_id).filter(waits)
    }
}

impl Command for DeleteKeyCommand {
    const KIND: u32 = kind::KMS + 9;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        let due_at = Timestamp::from_millis(self.due_at);
        if at < due_at {
            return Ok(writes.into());
        }

        let waiting = self.waiting(view, &account);
        // The due row stays, so the command runs again for the remaining grants.
        if let Some(record) = waiting.as_ref().filter(|record| has_many_grants(record)) {
            let deleted = delete_grants(view, &mut writes, &account, &self.key_id, GRANTS_DELETED_MAX);
            let grants = record.grants - deleted;
            tables::put_key(&mut writes, &account, &KeyRecord { grants, ..record.clone() });
            access_version::raise(view, &mut writes, &account);
            due::mark_begun(view, &mut writes, due_at, &self);
            return Ok(writes.into());
        }

        due::cancel(&mut writes, due_at, &self);
        if let Some(record) = waiting {
            erase(view, &mut writes, at, &account, &record);
            // AWS managed keys are not counted. They cannot be deleted, so none gets here.
            quota::give_back(view, &mut writes, &account, Quota::KmsKeys, 1);
            key_event::emit(view, &mut writes, at, &account, &self.key_id, KeyEvent::Deletion);
            replica_deletion::report(&mut writes, at, &account, &record);
        }
        Ok(writes.into())
    }
}

/// Deletes the key and all its rows. Copies of its material can be decrypted until the next shred run ends.
pub(crate) fn erase(view: &dyn View, writes: &mut Writes, at: Timestamp, account: &AccountId, record: &KeyRecord) {
    let key_id = &record.key_id;
    mark_for_shredding(view, writes, at, account, record, Deleted::WholeKey);
    forked_material::erase(view, writes, account, key_id);
    for (row, value) in state_machine::scan_all(view, tables::material_rows(account, key_id).as_bytes()) {
        let material = MaterialRecord::decode(value.as_slice()).expect("a row of material is material");
        let version = tables::key_of_material_row(&row).version;
        material_expiry::cancel(writes, account, key_id, version, &material);
        writes.evict(material.sealed);
        writes.delete(row);
    }

    for (row, _) in state_machine::scan_all(view, tables::key_alias_rows(account, key_id).as_bytes()) {
        tables::delete_alias(writes, account, key_id, &tables::alias_name_of_key_row(&row));
    }
    delete_grants(view, writes, account, key_id, u32::MAX);
    if !record.key_store_id.is_empty() {
        writes.delete(tables::stored_key_rows(account, &record.key_store_id).text(&record.stored_key_id));
    }
    sharing::resource(account, key_id).unshare(view, writes);

    writes.delete(tables::key_row(account, key_id));
    writes.delete(tables::key_use_row(account, key_id));
    writes.delete(tables::directory_row(key_id));
}

/// Whether one command cannot delete the key with all of its grants.
fn has_many_grants(record: &KeyRecord) -> bool {
    record.grants > GRANTS_DELETED_MAX
}

/// Deletes grants of a key until there are none, or at least `enough` are deleted. Returns how many.
fn delete_grants(view: &dyn View, writes: &mut Writes, account: &AccountId, key_id: &str, enough: u32) -> u32 {
    let mut deleted = 0;
    let mut from = Some(Vec::new());
    while let Some(start) = from.filter(|_| deleted < enough) {
        let Page { rows, next } = page::read(view, &tables::grant_rows(account, key_id), &start, GRANTS_PER_READ);
        for (_, value) in rows {
            let grant = GrantRecord::decode(value.as_slice()).expect("a row of grants is a grant");
            tables::delete_grant(writes, account, key_id, &grant);
            deleted += 1;
        }
        from = next;
    }
    deleted
}

/// What a command has deleted.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Deleted {
    WholeKey,
    /// Imported material. The key itself stays.
    MaterialOnly,
}

/// Marks deleted material for the next shred run, which destroys the keys that could decrypt old copies of it.
pub(crate) fn mark_for_shredding(
    view: &dyn View,
    writes: &mut Writes,
    at: Timestamp,
    account: &AccountId,
    record: &KeyRecord,
    deleted: Deleted,
) {
    // The dry run of a node without a cluster finds no Region. Its writes are discarded.
    if cluster::record(view).is_none() {
        return;
    }

    let kind = KeyKind::of(record);
    let key = DeletedKey {
        arn: key_state::arn(view, account, &record.key_id),
        spec: kind.spec.name.aws_name().to_owned(),
        usage: kind.usage.aws_name().to_owned(),
        created_at: record.created_at,
        is_material: deleted == Deleted::MaterialOnly,
        ..DeletedKey::default()
    };
    shredding::add(writes, at, key);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::operations::{cancel_key_deletion, decrypt};
    use crate::tests::{ACCOUNT, TestKms, context};
    use proto::kms::v1::{CancelKeyDeletionRequest, DecryptRequest, GrantOperation};
    use testkit::Watched;

    fn deletion_command(test: &TestKms, key_id: &str) -> DeleteKeyCommand {
        let account: AccountId = ACCOUNT.parse().expect("an account");
        let record = tables::key(&test.tables(), &account, key_id).expect("there");
        DeleteKeyCommand { account: account.to_string(), key_id: key_id.to_owned(), due_at: record.deletion_at }
    }

    #[test]
    fn a_deleted_key_leaves_nothing_behind() {
        let test = TestKms::new();
        let other = test.create_key();
        test.create_alias("alias/other", &other);
        let before = test.state();
        let key = test.create_key();
        test.create_alias("alias/a", &key);
        test.create_alias("alias/b", &key);
        test.rotate_on_demand(&key);
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        assert_eq!(test.state(), before);
        assert_eq!(test.aliases_of(&other), ["alias/other"]);
        let deleted: Vec<_> =
            shredding::waiting(&test.tables(), 9).into_iter().map(|key| (key.arn, key.spec)).collect();
        let arn = format!("arn:aws:kms:us-east-1:{ACCOUNT}:key/{key}");
        assert_eq!(deleted, [(arn, "SYMMETRIC_DEFAULT".to_owned())]);
    }

    #[test]
    fn the_deletion_of_a_key_reads_its_grants_in_pieces() {
        let test = TestKms::new();
        let key = test.create_key();
        (0..=2 * GRANTS_PER_READ).for_each(|_| drop(test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt])));
        let tables = Watched::new(test.tables());
        let account = ACCOUNT.parse().expect("an account");
        let record = tables::key(&tables, &account, &key).expect("created");
        erase(&tables, &mut Writes::new(), test.now(), &account, &record);
        assert_eq!(tables.most_rows(), GRANTS_PER_READ + 1);
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        for rows in [tables::grant_rows(&account, &key), tables::grantee_rows(&account, &key, ACCOUNT)] {
            assert_eq!(test.tables().scan(rows.as_bytes(), &[], 1), []);
        }
    }

    #[test]
    fn a_key_with_many_grants_is_deleted_in_steps() {
        const GRANTS: u32 = 2 * GRANTS_DELETED_MAX + 1;
        let test = TestKms::new();
        let key = test.create_key();
        let account = ACCOUNT.parse().expect("an account");
        test.create_grant(&key, ACCOUNT, &[GrantOperation::Encrypt]);
        let (_, grant) = test.tables().scan(tables::grant_rows(&account, &key).as_bytes(), &[], 1).remove(0);
        let grant = GrantRecord::decode(grant.as_slice()).expect("a grant");
        let record = tables::key(&test.tables(), &account, &key).expect("created");
        test.commit(|writes| {
            for number in 1..GRANTS {
                let grant_id = format!("{number:064}");
                tables::put_grant(writes, &account, &key, &GrantRecord { grant_id, ..grant.clone() });
            }
            tables::put_key(writes, &account, &KeyRecord { grants: GRANTS, ..record });
        });
        test.schedule_deletion(&key, 7);
        let due = test.now().plus_millis(7 * state_machine::DAY_MILLIS);
        for left in [Some(GRANTS_DELETED_MAX + 1), Some(1), None] {
            assert_eq!(test.run_due(due), 1);
            assert_eq!(tables::key(&test.tables(), &account, &key).map(|record| record.grants), left);
            let rows = test.tables().scan(tables::grant_rows(&account, &key).as_bytes(), &[], usize::MAX).len();
            assert_eq!(rows, left.unwrap_or_default() as usize);
            let cancel = CancelKeyDeletionRequest { key_id: Some(key.clone()) };
            assert!(test.run(cancel_key_deletion::run, cancel).is_err(), "grants are missing");
        }
        assert_eq!(test.run_due(due), 0);
        let recorded = test.events().into_iter().filter(|event| event.starts_with("DeleteKey "));
        assert_eq!(recorded.count(), 1);
    }

    #[test]
    fn a_key_is_not_deleted_a_moment_too_early() {
        let test = TestKms::new();
        let key = test.create_key();
        test.schedule_deletion(&key, 7);
        test.pass_millis(7 * state_machine::DAY_MILLIS - 1);
        assert!(test.describe(&key).deletion_date.is_some());
        let early = deletion_command(&test, &key).apply(test.now(), &test.tables());
        assert_eq!(early, Ok(Writes::new().into()));
        test.pass_millis(1);
        assert_eq!(test.describe_error_code(&key), "NotFoundException");
    }

    #[test]
    fn ciphertexts_of_a_deleted_key_name_no_key() {
        let test = TestKms::new();
        let key = test.create_key();
        let arn = test.describe(&key).arn;
        let blob = test.encrypt(&key, b"x", &context(&[]));
        let decrypt = |key_id| {
            let request =
                DecryptRequest { ciphertext_blob: Some(blob.clone().into()), key_id, ..DecryptRequest::default() };
            test.response(decrypt::run, request)
        };
        test.schedule_deletion(&key, 7);
        test.pass_days(7);
        expect_test::expect!["AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: kms:Decrypt on the resource associated with this ciphertext because the resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy explicitly denies access"].assert_eq(&decrypt(None));
        expect_test::expect!["NotFoundException: Key 'arn:aws:kms:us-east-1:111122223333:key/<key id>' does not exist"]
            .assert_eq(&decrypt(arn));
    }

    #[test]
    fn every_version_of_the_decrypted_material_is_evicted() {
        let test = TestKms::new();
        let key = test.create_key();
        let account = ACCOUNT.parse().expect("an account");
        test.rotate_on_demand(&key);
        test.schedule_deletion(&key, 7);
        let sealed =
            [1, 2].map(|version| tables::material(&test.tables(), &account, &key, version).expect("a version").sealed);
        let applied =
            deletion_command(&test, &key).apply(Timestamp::from_millis(u64::MAX), &test.tables()).expect("applied");
        assert_eq!(applied.writes.evictions(), sealed);
    }

    #[test]
    fn a_stale_command_only_deletes_its_queue_row() {
        let test = TestKms::new();
        let key = test.create_key();
        test.schedule_deletion(&key, 7);
        let stale = DeleteKeyCommand { due_at: 5, ..deletion_command(&test, &key) };
        let applied = stale.apply(test.now(), &test.tables()).expect("applied");
        assert_eq!(applied.writes.as_slice().len(), 1, "its own row");
        let gone = DeleteKeyCommand { key_id: "nobody".to_owned(), ..deletion_command(&test, &key) };
        let applied = gone.apply(Timestamp::from_millis(u64::MAX), &test.tables()).expect("applied");
        assert_eq!(applied.writes.as_slice().len(), 1, "its own row");
    }

    #[test]
    fn the_command_is_pinned() {
        let command = DeleteKeyCommand { account: "a".to_owned(), key_id: "k".to_owned(), due_at: 5 };
        expect_test::expect!["0a016112016b1805"].assert_eq(&hex::encode(command.encode_to_vec()));
    }
}
