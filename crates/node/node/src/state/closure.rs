//! The stages of an account's closure in one Region, and the commands between them. Apply checks each step, because
//! the account can be resumed while the leader proposes one.

use crate::base::limits::CLOSURE_WAIT_MILLIS;
use crate::base::messages::v1::{AdvanceClosure, ClosureRecord, ClosureStep, OrderClosure};
use operation::replicated;
use prost::Message as _;
use state_machine::account::{self, AccountRecord, AccountState};
use state_machine::{AccountId, Applied, Command, Key, KeyReader, Refusal, Row, Table, Timestamp, View, Writes};
use state_machine::{cluster, feature_level, get_message, kind, scan_lazily, shredding, trusted_time};

const FORMAT: u32 = 1;

/// How far this Region has got.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Stage {
    NotClosing,
    /// No wait has begun in this incarnation. Writes that a fork has lost may have undone the closure.
    Unconfirmed,
    Waiting,
    /// The wait seems to be over, but the clocks have jumped.
    Held,
    Due,
    Deleting,
    Deleted,
    Shredded,
}

/// The records of an account and of its closure.
pub(crate) struct Closure {
    pub(crate) id: AccountId,
    pub(crate) account: AccountRecord,
    pub(crate) record: ClosureRecord,
    pub(crate) stage: Stage,
}

impl Closure {
    pub(crate) fn read(view: &dyn View, id: &AccountId, now: Timestamp) -> Self {
        let account = account::record(view, id.as_str());
        let record = get_message(view, row(id).as_bytes()).unwrap_or_default();
        Self { id: id.clone(), stage: stage(view, &account, &record, now), account, record }
    }

    fn of_command(view: &dyn View, account: &str, at: Timestamp) -> Self {
        Self::read(view, &account.parse().expect("a command names an account"), at)
    }

    /// True once the closure cannot be undone.
    pub(crate) fn is_final(&self) -> bool {
        self.account.state() == AccountState::Closed
    }

    /// True if this cluster may delete after the wait. Only an operator's order lets it make a closure final: a former
    /// copy may have missed that its home resumed the account.
    pub(crate) fn is_authorized(&self) -> bool {
        self.is_final() || self.record.is_ordered
    }

    pub(crate) fn command(&self, step: ClosureStep) -> AdvanceClosure {
        AdvanceClosure {
            account: self.id.to_string(),
            step: step.into(),
            closes_at: self.account.closes_at,
            is_forced: self.account.is_close_forced,
        }
    }
}

fn stage(view: &dyn View, account: &AccountRecord, record: &ClosureRecord, now: Timestamp) -> Stage {
    if account.state() < AccountState::Closing {
        return Stage::NotClosing;
    }
    if record.due_at == 0 || record.closes_at != account.closes_at {
        return Stage::Unconfirmed;
    }

    // A deletion that has begun continues after a fork: nobody can have undone it.
    let has_begun = account.state() == AccountState::Closed && record.began_at != 0;
    if has_begun {
        return match record {
            ClosureRecord { deleted_at: 0, .. } => Stage::Deleting,
            ClosureRecord { shredded_at: 0, .. } => Stage::Deleted,
            _ => Stage::Shredded,
        };
    }

    if record.began_at != 0 || record.incarnation_id != replicated::incarnation_id(view) {
        Stage::Unconfirmed
    } else if now.as_millis() < record.due_at {
        Stage::Waiting
    } else if trusted_time::settled(view, now).as_millis() < record.due_at {
        Stage::Held
    } else {
        Stage::Due
    }
}

/// What the deleted accounts need of the shred runs.
#[derive(Default)]
pub(crate) struct Unshredded {
    /// The commands for those that the last run has covered.
    pub(crate) covered: Vec<AdvanceClosure>,
    /// True if there are others.
    pub(crate) needs_run: bool,
}

pub(crate) fn unshredded(view: &dyn View) -> Unshredded {
    let mut unshredded = Unshredded::default();
    for closure in unfinished(view).filter(|closure| closure.stage == Stage::Deleted) {
        if is_shredded(view, &closure.record) {
            unshredded.covered.push(closure.command(ClosureStep::NoteShred));
        } else {
            unshredded.needs_run = true;
        }
    }
    unshredded
}

/// The accounts that are being closed, and still have data here.
pub(crate) fn closing_accounts(view: &dyn View) -> Vec<String> {
    let closing = unfinished(view).filter(|closure| !matches!(closure.stage, Stage::NotClosing | Stage::Deleted));
    closing.map(|closure| closure.id.to_string()).collect()
}

/// The closures that are not shredded, including undone ones.
fn unfinished(view: &dyn View) -> impl Iterator<Item = Closure> {
    scan_lazily(view, Key::cluster(Table::AccountClosures)).filter_map(move |(key, value): Row| {
        let record = ClosureRecord::decode(&*value).expect("a row of closures is a closure");
        let id: AccountId = KeyReader::new(&key, Table::AccountClosures)?.text()?.parse().ok()?;
        (record.shredded_at == 0).then(|| Closure::read(view, &id, view.applied_at()))
    })
}

/// A run ends when no node has its epoch, or an older one.
fn is_shredded(view: &dyn View, record: &ClosureRecord) -> bool {
    shredding::last_run(view).is_some_and(|run| run.ended_at != 0 && run.epoch >= record.epoch)
}

impl Command for OrderClosure {
    const KIND: u32 = kind::ACCOUNTS + 30;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let closure = Closure::of_command(view, &self.account, at);
        let mut writes = Writes::new();
        let mut account = AccountRecord { is_close_forced: self.is_forced, ..closure.account.clone() };

        // A repeated order keeps its date.
        if matches!(closure.stage, Stage::NotClosing | Stage::Unconfirmed) || !closure.is_authorized() {
            if !closure.is_final() {
                account.set_state(AccountState::Closing);
                account.closes_at = at.plus_millis(CLOSURE_WAIT_MILLIS).as_millis();
            }
            writes.put_message(row(&closure.id), &ClosureRecord { is_ordered: true, ..new_wait(view, at, &account) });
        }
        account::put(view, &mut writes, at, &closure.id, account);
        Ok(writes.into())
    }
}

impl Command for AdvanceClosure {
    const KIND: u32 = kind::ACCOUNTS + 31;
    const LEVEL: u32 = feature_level::ACCOUNT_STATES;
    type Reply = ();

    /// An outdated step changes nothing.
    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let closure = Closure::of_command(view, &self.account, at);
        if closure.command(self.step()) != self {
            return Ok(Writes::new().into());
        }

        let mut writes = Writes::new();
        let mut record = closure.record.clone();
        match (self.step(), closure.stage) {
            (ClosureStep::Follow, Stage::Unconfirmed) => record = new_wait(view, at, &closure.account),
            (ClosureStep::BeginDeletion, Stage::Due) if closure.is_authorized() => {
                record.began_at = at.as_millis();
                if !closure.is_final() {
                    let closed = AccountRecord { state: AccountState::Closed.into(), ..closure.account };
                    account::put(view, &mut writes, at, &closure.id, closed);
                }
            }
            (ClosureStep::EndDeletion, Stage::Deleting) => {
                record.deleted_at = at.as_millis();
                record.epoch = cluster::keyring(view).unwrap_or_default().newest_epoch;
                // Nodes may still have the account's secret access keys in memory.
                writes.evict_all();
            }
            (ClosureStep::NoteShred, Stage::Deleted) if is_shredded(view, &record) => {
                record.shredded_at = at.as_millis();
            }
            _ => return Ok(writes.into()),
        }
        writes.put_message(row(&closure.id), &record);
        Ok(writes.into())
    }
}

fn new_wait(view: &dyn View, at: Timestamp, account: &AccountRecord) -> ClosureRecord {
    ClosureRecord {
        format: FORMAT,
        closes_at: account.closes_at,
        incarnation_id: replicated::incarnation_id(view),
        due_at: at.plus_millis(CLOSURE_WAIT_MILLIS).as_millis(),
        ..ClosureRecord::default()
    }
}

fn row(account: &AccountId) -> Key {
    Key::of(Table::AccountClosures, account)
}
