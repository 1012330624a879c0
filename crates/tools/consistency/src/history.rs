//! The history of a run: every call with its start, its end and its response, in nanoseconds of one monotonic clock.

use serde::Serialize;
use std::sync::Mutex;
use std::sync::PoisonError;
use std::sync::atomic::{AtomicU32, AtomicUsize, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};
use tokio::time::Instant;

/// A resource of the load. Numbers are unique within a kind and never reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Resource {
    /// A customer managed key.
    Key(u32),
    /// An alias.
    Alias(u32),
    /// A parameter.
    Parameter(u32),
    /// A secret.
    Secret(u32),
    /// Two parameters and a secret, which atomic calls write and read together.
    Folder(u32),
}

/// The contents of a folder.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
pub struct Folder {
    /// The newest version of each parameter, if it exists.
    pub parameters: [Option<Written>; 2],
    /// The secret's current value.
    pub secret: u32,
}

/// A version of a parameter.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize)]
pub struct Written {
    /// Its number.
    pub version: u64,
    /// Its value.
    pub value: u32,
}

/// A call on a resource. Numbers represent values and versions of secrets.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize)]
pub enum Call {
    /// DescribeKey.
    DescribeKey,
    /// EnableKey.
    EnableKey,
    /// DisableKey.
    DisableKey,
    /// ScheduleKeyDeletion.
    ScheduleKeyDeletion,
    /// CancelKeyDeletion.
    CancelKeyDeletion,
    /// RotateKeyOnDemand.
    RotateKey,
    /// Encrypt, Decrypt or GenerateDataKey.
    UseKey(&'static str),
    /// Decrypt with another encryption context than the ciphertext's.
    DecryptElsewhere,
    /// CreateAlias, to this key.
    CreateAlias(u32),
    /// UpdateAlias, to this key.
    UpdateAlias(u32),
    /// DeleteAlias.
    DeleteAlias,
    /// DescribeKey by the alias.
    ResolveAlias,
    /// PutParameter. In a folder, it writes only the second parameter.
    PutParameter {
        /// The value.
        value: u32,
        /// `Overwrite`.
        overwrite: bool,
    },
    /// GetParameter.
    GetParameter,
    /// DeleteParameter.
    DeleteParameter,
    /// GetParameterHistory.
    GetParameterHistory,
    /// PutSecretValue with this version, which becomes AWSCURRENT.
    PutSecretValue(u32),
    /// GetSecretValue with the stage AWSCURRENT.
    GetCurrent,
    /// GetSecretValue with the stage AWSPREVIOUS.
    GetPrevious,
    /// UpdateSecretVersionStage: moves AWSCURRENT from one version to another.
    MoveCurrent {
        /// The version that has it.
        from: u32,
        /// The version that gets it.
        to: u32,
    },
    /// DescribeSecret.
    DescribeSecret,
    /// ListSecretVersionIds, with the versions that have no label.
    ListVersions,
    /// WriteValues that gives a folder's parameters and its secret one value. It returns the second parameter's version.
    WriteValues {
        /// The value.
        value: u32,
        /// The version that the second parameter must have. 0 if it must not exist.
        if_version: Option<u64>,
    },
    /// WriteValues that deletes both parameters of a folder.
    DeleteValues,
    /// GetValues of a whole folder.
    GetValues,
    /// DeleteParameter or DeleteSecret after the last read. It ends the resource's history.
    Discard(&'static str),
}

/// A response.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize)]
pub enum Reply {
    /// Success without a result.
    Done,
    /// AWS's name of a key's state.
    State(String),
    /// The target of an alias.
    Target(u32),
    /// A parameter's version.
    Version(u64),
    /// A parameter's version and value.
    Value {
        /// The version.
        version: u64,
        /// The value.
        value: u32,
    },
    /// Values of all versions of a parameter, oldest first.
    Values(Vec<u32>),
    /// A version of a secret.
    SecretVersion(u32),
    /// All versions of a secret, in ascending order.
    SecretVersions(Vec<u32>),
    /// Versions with a staging label.
    Stages {
        /// The version with AWSCURRENT.
        current: u32,
        /// The version with AWSPREVIOUS.
        previous: Option<u32>,
    },
    /// The contents of a folder.
    Folder(Folder),
    /// An error code that depends on the resource's state.
    Refused(String),
}

/// The outcome of a call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub enum Outcome {
    /// A successful response, or an error about the resource.
    Answered(Reply),
    /// An error that had no effect and is not about the resource.
    Failed(String),
    /// The call may have taken effect, or may do so later.
    Unknown(String),
}

/// One call.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Record {
    /// Logical client. It makes one call at a time, and none after an unknown outcome.
    pub client: u32,
    /// Node of a pinned client. `None` for a client of all nodes.
    pub node: Option<usize>,
    /// Resource.
    pub resource: Resource,
    /// Call.
    pub call: Call,
    /// Start, in nanoseconds since the run began.
    pub invoked: u64,
    /// End, in the same unit.
    pub ended: Option<u64>,
    /// Outcome.
    pub outcome: Option<Outcome>,
}

/// All calls of a run.
pub struct History {
    begun: Instant,
    records: Mutex<Records>,
    clients: AtomicU32,
    answered: AtomicUsize,
}

#[derive(Default)]
struct Records {
    /// The number of calls that were taken from the front.
    taken: usize,
    kept: Vec<Record>,
}

/// A pending call, by its index in the history.
#[derive(Debug, Clone, Copy)]
pub struct Pending(usize);

impl History {
    /// An empty history. Its clock starts now.
    pub fn begin() -> Self {
        let clients = AtomicU32::new(0);
        let answered = AtomicUsize::new(0);
        Self { begun: Instant::now(), records: Mutex::default(), clients, answered }
    }

    /// A history of these calls with the same clock.
    pub fn with_records(&self, records: Vec<Record>) -> Self {
        let clients = AtomicU32::new(self.clients.load(Ordering::Relaxed));
        let answered = AtomicUsize::new(records.iter().filter(|record| record.is_answered()).count());
        Self { begun: self.begun, records: Mutex::new(Records { taken: 0, kept: records }), clients, answered }
    }

    /// Nanoseconds since the run began.
    pub fn now(&self) -> u64 {
        nanos(self.begun.elapsed())
    }

    /// Converts a past wall-clock time, in milliseconds since the Unix epoch, to nanoseconds since the run began.
    #[allow(clippy::disallowed_methods, reason = "the nodes tell the time of a backup by this clock")]
    pub fn at(&self, millis: u64) -> u64 {
        let since = SystemTime::now().duration_since(UNIX_EPOCH + Duration::from_millis(millis)).unwrap_or_default();
        self.now().saturating_sub(nanos(since))
    }

    /// An unused client number.
    pub fn new_client(&self) -> u32 {
        self.clients.fetch_add(1, Ordering::Relaxed)
    }

    /// Records the start of a call.
    pub fn invoke(&self, client: u32, node: Option<usize>, resource: Resource, call: Call) -> Pending {
        let mut records = self.lock();
        records.kept.push(Record { client, node, resource, call, invoked: self.now(), ended: None, outcome: None });
        Pending(records.taken + records.kept.len() - 1)
    }

    /// Records the end of a call.
    pub fn end(&self, pending: Pending, outcome: Outcome) {
        let now = self.now();
        self.answered.fetch_add(usize::from(matches!(outcome, Outcome::Answered(_))), Ordering::Relaxed);
        let mut records = self.lock();
        let index = pending.0 - records.taken;
        let record = &mut records.kept[index];
        record.ended = Some(now);
        record.outcome = Some(outcome);
    }

    /// All calls so far.
    pub fn records(&self) -> Vec<Record> {
        self.lock().kept.clone()
    }

    /// Removes the calls before the first pending one, and returns them in the order of their starts.
    pub(crate) fn take_ended(&self) -> Vec<Record> {
        let mut records = self.lock();
        let count = records.kept.iter().take_while(|record| record.ended.is_some()).count();
        records.taken += count;
        records.kept.drain(..count).collect()
    }

    /// Number of responses so far.
    pub fn answered(&self) -> usize {
        self.answered.load(Ordering::Relaxed)
    }

    fn lock(&self) -> std::sync::MutexGuard<'_, Records> {
        self.records.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

fn nanos(time: Duration) -> u64 {
    u64::try_from(time.as_nanos()).expect("a run is shorter than 500 years")
}

impl Call {
    /// True for a write.
    pub fn changes(&self) -> bool {
        !matches!(
            self,
            Self::DescribeKey
                | Self::UseKey(_)
                | Self::DecryptElsewhere
                | Self::ResolveAlias
                | Self::GetParameter
                | Self::GetParameterHistory
                | Self::GetCurrent
                | Self::GetPrevious
                | Self::DescribeSecret
                | Self::ListVersions
                | Self::GetValues
        )
    }
}

impl Record {
    /// Its response.
    pub fn reply(&self) -> Option<&Reply> {
        match &self.outcome {
            Some(Outcome::Answered(reply)) => Some(reply),
            _ => None,
        }
    }

    /// True if it has a response that is no error.
    pub fn is_successful(&self) -> bool {
        !matches!(self.reply(), None | Some(Reply::Refused(_)))
    }

    /// True if it has a response, including errors about the resource.
    pub fn is_answered(&self) -> bool {
        matches!(self.outcome, Some(Outcome::Answered(_)))
    }
}
