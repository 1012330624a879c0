//! The records of this service, the keys of their rows, and the commands that change them.

use crate::limits::{DELETED_KEPT_MILLIS, HANDOVER_MILLIS, STACKS_MAX};
use crate::{StackError, exports};
use crypto::{KeyIdentity, RecordOwner};
use operation::SealedRecords;
use prost::Message as _;
use proto::Enumeration as _;
use proto::cloudformation::v1::StackStatus;
use state_machine::{
    AccountId, Applied, Command, Key, KeyReader, Partition, Purpose, Refusal, Region, RequestId, SealedRows, Table,
    Timestamp, View, Writes, deduplication, due, feature_level, get_message, kind, scan_lazily,
};

/// The messages on disk.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.cloudformation.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/commands.rs"));
}

pub(crate) use state::{
    ForgetStackCommand, OperationRecord, PutStackCommand, PutStackReply, RunStackCommand, StackRecord,
};

/// The record format that this version writes.
pub(crate) const FORMAT: u32 = 1;

pub(crate) fn stack_rows(account: &AccountId) -> Key {
    Key::of(Table::Stacks, account)
}

/// The stacks that are not deleted. The value of a row is the stack's id.
pub(crate) fn name_rows(account: &AccountId) -> Key {
    Key::of(Table::StackNames, account)
}

pub(crate) fn part_rows(account: &AccountId, id: &str) -> Key {
    Key::of(Table::StackParts, account).text(id)
}

/// The key has a row of its own, so that sealing it again does not race with changes of the stack.
fn key_row(account: &AccountId, id: &str) -> Key {
    Key::of(Table::StackKeys, account).text(id)
}

pub(crate) fn stack(view: &dyn View, account: &AccountId, id: &str) -> Option<StackRecord> {
    get_message(view, stack_rows(account).text(id).as_bytes())
}

pub(crate) fn named(view: &dyn View, account: &AccountId, name: &str) -> Option<StackRecord> {
    stack(view, account, &String::from_utf8_lossy(&view.get(name_rows(account).text(name).as_bytes())?))
}

pub(crate) fn read(row: &[u8]) -> StackRecord {
    StackRecord::decode(row).expect("a row of stacks is a stack")
}

pub(crate) fn sealed_key(view: &dyn View, account: &AccountId, id: &str) -> Vec<u8> {
    view.get(key_row(account, id).as_bytes()).expect("a stack has a key")
}

/// The identity that a stack's key is sealed for. The account has a prefix, so that it is never that of a key of KMS.
pub(crate) fn key_identity(region: &Region, account: &str, id: &str) -> KeyIdentity {
    KeyIdentity {
        partition: Partition::of(region).as_str().to_owned(),
        region: region.to_string(),
        account: format!("stack:{account}"),
        key_id: id.to_owned(),
        material_version: 1,
    }
}

pub(crate) fn sealed_keys() -> SealedRecords {
    let records = |region: &Region, key: &[u8], row: &[u8]| {
        let mut reader = KeyReader::new(key, Table::StackKeys).expect("a row of its table");
        let [account, id] = [(); 2].map(|()| reader.text().expect("a row names its account and stack"));
        vec![(RecordOwner::KeyMaterial(key_identity(region, &account, &id)), row.to_vec())]
    };
    let epochs = |row: &[u8]| crypto::record_epoch(row).into_iter().collect();
    SealedRecords { rows: SealedRows { prefix: Key::cluster(Table::StackKeys), epochs }, records }
}

impl StackRecord {
    pub(crate) fn state(&self) -> StackStatus {
        StackStatus::try_from(self.status).unwrap_or_default()
    }

    /// True while an operation has steps left.
    pub(crate) fn is_running(&self) -> bool {
        self.state().aws_name().ends_with("_IN_PROGRESS") && self.state() != StackStatus::ReviewInProgress
    }

    /// The request id of the step that has begun.
    pub(crate) fn step_id(&self) -> Option<RequestId> {
        Some(RequestId(
            self.operation.as_ref()?.step.as_ref()?.id.as_slice().try_into().expect("a request id is 16 bytes"),
        ))
    }

    fn due(&self, account: &AccountId) -> Option<RunStackCommand> {
        let account = account.to_string();
        let id = self.id.clone();
        (self.run_at > 0).then_some(RunStackCommand { account, id, due_at: self.run_at, pause_millis: 0 })
    }

    /// Writes it, with its row of the due queue.
    fn put(&self, writes: &mut Writes, account: &AccountId, previous: &Self) {
        due::replace(writes, previous.due(account), self.due(account), |command| command.due_at);
        writes.put_message(stack_rows(account).text(&self.id), self);
    }
}

impl Command for PutStackCommand {
    const KIND: u32 = kind::CLOUDFORMATION;
    const LEVEL: u32 = feature_level::STACKS;
    type Reply = PutStackReply;

    /// Deletions and rollbacks add events, of which a stack keeps a limited number.
    fn purpose(&self, _view: &dyn View) -> Purpose {
        let record = self.stack.as_ref().expect("a command has its stack");
        let is_cancelled = record.operation.as_ref().is_some_and(|operation| !operation.cancellation.is_empty());
        let undoes = matches!(
            record.state(),
            StackStatus::DeleteInProgress | StackStatus::RollbackInProgress | StackStatus::UpdateRollbackInProgress
        );
        Purpose::withdrawal_if(undoes || (is_cancelled && record.is_running()))
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<PutStackReply>, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let mut record = self.stack.expect("a command has its stack");
        let mut writes = Writes::new();
        let previous = stack(view, &account, &record.id).unwrap_or_default();
        if previous.revision + 1 != record.revision {
            return Err(StackError::Contended.into());
        }

        if previous.revision == 0 {
            check_name_and_quota(view, &account, &record.name)?;
            writes.put(name_rows(&account).text(&record.name), record.id.as_bytes());
            writes.put(key_row(&account, &record.id), self.sealed_key);
        }

        exports::update(view, &mut writes, &account, &previous, &record)?;
        // Keep the outcome of the running step from expiring, so that its retry is deduplicated even after a long outage.
        deduplication::move_pin(view, &mut writes, at, previous.step_id(), record.step_id());

        for part in self.parts {
            let row = part_rows(&account, &record.id).text(&part.kind).text(&part.name);
            if part.value.is_empty() { writes.delete(row) } else { writes.put(row, part.value) }
        }

        if record.state() == StackStatus::DeleteComplete && previous.state() != StackStatus::DeleteComplete {
            writes.delete(name_rows(&account).text(&record.name));
            let due_at = at.plus_millis(DELETED_KEPT_MILLIS);
            due::schedule(
                &mut writes,
                due_at,
                &ForgetStackCommand { account: self.account, id: record.id.clone(), due_at: due_at.as_millis() },
            );
        }

        // `run_at` is when the leader continues, or 0 for never. The node that starts an operation gets a head start.
        record.run_at = match (record.is_running(), previous.run_at) {
            (false, _) => 0,
            (true, 0) => at.as_millis() + HANDOVER_MILLIS,
            (true, run_at) => run_at,
        };
        record.put(&mut writes, &account, &previous);
        Ok(Applied { writes, reply: self.reply.unwrap_or_default() })
    }
}

fn check_name_and_quota(view: &dyn View, account: &AccountId, name: &str) -> Result<(), StackError> {
    if named(view, account, name).is_some() {
        return Err(StackError::Exists(format!("Stack [{name}]")));
    }
    if scan_lazily(view, name_rows(account)).nth(STACKS_MAX - 1).is_some() {
        return Err(StackError::Limit(format!("Limit for stack has been exceeded: an account can have {STACKS_MAX}")));
    }
    Ok(())
}

impl Command for RunStackCommand {
    const KIND: u32 = kind::CLOUDFORMATION + 1;
    const LEVEL: u32 = feature_level::STACKS;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        match stack(view, &account, &self.id).filter(|record| record.run_at == self.due_at) {
            Some(previous) => {
                // Always later than `due_at`, so that a duplicate of this command no longer matches.
                let run_at = (at.as_millis() + self.pause_millis).max(self.due_at + 1);
                StackRecord { run_at, ..previous.clone() }.put(&mut writes, &account, &previous);
            }
            // The command is stale. Its row in the due queue has no pause.
            None => due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &Self { pause_millis: 0, ..self }),
        }
        Ok(writes.into())
    }
}

impl Command for ForgetStackCommand {
    const KIND: u32 = kind::CLOUDFORMATION + 2;
    const LEVEL: u32 = feature_level::STACKS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let mut writes = Writes::new();
        if stack(view, &account, &self.id).is_some() {
            scan_lazily(view, part_rows(&account, &self.id)).for_each(|(row, _)| writes.delete(row));
            writes.evict(sealed_key(view, &account, &self.id));
            writes.delete(key_row(&account, &self.id));
            writes.delete(stack_rows(&account).text(&self.id));
        }
        due::cancel(&mut writes, Timestamp::from_millis(self.due_at), &self);
        Ok(writes.into())
    }
}

/// Deletes the record of a closed account's stack, and lets the outcome of an interrupted step expire.
pub fn erase_stack_record(view: &dyn View, writes: &mut Writes, at: Timestamp, row: &[u8]) {
    let record: StackRecord = get_message(view, row).unwrap_or_default();
    deduplication::move_pin(view, writes, at, record.step_id(), None);
    writes.delete(row);
}

#[cfg(test)]
mod tests {
    use super::state::{Part, Step};
    use super::*;
    use expect_test::expect;
    use operation::ServiceError as _;
    use state_machine::testing::Tables;

    const ACCOUNT: &str = "111122223333";
    const AT: Timestamp = Timestamp::from_millis(1_000);

    fn record(id: &str, revision: u64, status: StackStatus) -> StackRecord {
        StackRecord {
            format: FORMAT,
            id: id.to_owned(),
            name: id.to_owned(),
            revision,
            status: status.into(),
            ..StackRecord::default()
        }
    }

    const ACCEPTED: &str = "";

    /// Applies a PutStack command. Returns its error message, or [`ACCEPTED`].
    fn put(tables: &mut Tables, stack: StackRecord) -> String {
        let parts = vec![Part { kind: "k".to_owned(), name: "n".to_owned(), value: vec![1] }];
        let command = PutStackCommand {
            account: ACCOUNT.to_owned(),
            stack: Some(stack),
            sealed_key: vec![2],
            parts,
            reply: None,
        };
        tables.apply(AT, command).err().map(|refusal| StackError::of_refusal(&refusal).to_string()).unwrap_or_default()
    }

    fn pair(name: &str, value: &str) -> std::collections::BTreeMap<String, String> {
        [(name.to_owned(), value.to_owned())].into()
    }

    #[test]
    fn records_are_pinned() {
        let text = str::to_owned;
        let operation = OperationRecord {
            id: text("o"),
            action: text("a"),
            token: text("t"),
            change_set: text("c"),
            on_failure: 1,
            deadline: 2,
            cancellation: text("x"),
            retains_except_on_create: true,
            is_forced: true,
            skipped: vec![text("s")],
            undeleted: vec![text("u")],
            step: Some(Step { id: vec![3], began_at: 4 }),
        };
        let exports = pair("e", "1");
        let imports = pair("i", "2");
        let operation = Some(operation);
        let record = StackRecord {
            created_at: 5,
            events: 6,
            run_at: 7,
            exports,
            imports,
            operation,
            ..record("s", 1, StackStatus::CreateComplete)
        };
        expect!["08011201731a017320012803380572060a01651201317a060a01691201328001068a01240a016f1201611a0174220163280130023a0178400148015201735a017562050a01031004900107"].assert_eq(&hex::encode(record.encode_to_vec()));
    }

    #[test]
    fn only_the_next_revision_is_written_and_a_name_is_taken_once() {
        let mut tables = Tables::default();
        assert_eq!(put(&mut tables, record("a", 1, StackStatus::CreateInProgress)), ACCEPTED);
        assert!(put(&mut tables, record("a", 1, StackStatus::CreateComplete)).contains("being changed"));
        let other = StackRecord { id: "b".to_owned(), ..record("a", 1, StackStatus::CreateInProgress) };
        assert_eq!(put(&mut tables, other.clone()), "Stack [a] already exists");
        assert_eq!(put(&mut tables, record("a", 2, StackStatus::DeleteComplete)), ACCEPTED);
        assert_eq!(put(&mut tables, other), ACCEPTED);
    }

    #[test]
    fn an_export_stays_while_it_is_imported() {
        let mut tables = Tables::default();
        let done = StackStatus::CreateComplete;
        let exporting = |id, revision, value| StackRecord { exports: pair("e", value), ..record(id, revision, done) };
        let importing = |revision, value| StackRecord { imports: pair("e", value), ..record("user", revision, done) };
        let stale = "Export e has changed since the template was evaluated";

        assert_eq!(put(&mut tables, importing(1, "1")), stale);
        assert_eq!(put(&mut tables, exporting("owner", 1, "1")), ACCEPTED);
        assert_eq!(
            put(&mut tables, exporting("other", 1, "1")),
            "Export with name e is already exported by stack owner"
        );

        assert_eq!(put(&mut tables, importing(1, "outdated")), stale);
        assert_eq!(put(&mut tables, importing(1, "1")), ACCEPTED);
        assert_eq!(put(&mut tables, exporting("owner", 2, "2")), "Export e cannot be updated as it is in use by user");
        assert_eq!(put(&mut tables, record("owner", 2, done)), "Export e cannot be deleted as it is in use by user");

        // Once the import is gone, the export can be deleted.
        assert_eq!(put(&mut tables, record("user", 2, done)), ACCEPTED);
        assert_eq!(put(&mut tables, record("owner", 2, done)), ACCEPTED);
    }

    #[test]
    fn a_running_stack_is_due_and_a_forgotten_one_leaves_no_row() {
        let mut tables = Tables::default();
        let end = Timestamp::from_millis(u64::MAX);
        let operation =
            Some(OperationRecord { step: Some(Step { id: vec![3; 16], began_at: 0 }), ..OperationRecord::default() });
        put(
            &mut tables,
            StackRecord { operation, exports: pair("e", "1"), ..record("a", 1, StackStatus::CreateInProgress) },
        );
        let next =
            |tables: &Tables| <[_; 1]>::try_from(due::until(tables, end, 9)).map(|[due]| due.body).expect("one row");
        let run = RunStackCommand::decode(&*next(&tables)).expect("a run");
        tables.apply(AT, RunStackCommand { pause_millis: 9_000, ..run }).expect("applied");
        assert_eq!(RunStackCommand::decode(&*next(&tables)).expect("a run").due_at, 10_000);
        put(&mut tables, record("a", 2, StackStatus::DeleteComplete));
        tables.apply(AT, ForgetStackCommand::decode(&*next(&tables)).expect("its end")).expect("applied");
        assert_eq!(tables.rows(), 0);
    }
}
