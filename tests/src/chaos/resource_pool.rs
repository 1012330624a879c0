//! The resources that the load calls. Only a few are in use at a time. Each is replaced before its history becomes too
//! long for the linearizability check.

use super::history::{Call, Outcome, Reply, Resource};
use super::rng::weighted;
use super::sequential::{FIRST_VERSION, VERSIONS_MAX};
use rand::Rng as _;
use rand::rngs::StdRng;
use std::collections::HashMap;
use std::sync::{Mutex, MutexGuard, PoisonError};

/// Maximum number of calls on one resource. With the final reads it stays below the limit of the search.
const CALLS: u32 = 2_000;
/// Maximum number of writes with an unknown outcome on one resource. Each may double the work of the search.
const UNKNOWN: u32 = 6;
/// Maximum number of versions of a parameter. They fit on one page of its history.
const PARAMETER_VERSIONS: u32 = 45;
/// Maximum number of writes to a folder. They are few, so that the search ends even if no outcome is known.
const FOLDER_WRITES: u32 = 16;
/// Numbers of resources in use at a time. They are small, so that calls overlap.
const KEYS: usize = 3;
const ALIASES: usize = 1;
const PARAMETERS: usize = 4;
const SECRETS: usize = 2;
const FOLDERS: usize = 1;
/// Targets of aliases. The load never disables them.
pub const ALIAS_TARGETS: [u32; 2] = [0, 1];

/// The resources, and facts from earlier responses.
pub struct ResourcePool {
    marker: String,
    known: Mutex<Known>,
    slots: Mutex<Vec<Slot>>,
}

#[derive(Default)]
struct Known {
    /// The ids of keys by number. `numbers` is the reverse.
    keys: Vec<String>,
    numbers: HashMap<String, u32>,
    ciphertexts: Vec<Ciphertext>,
    defects: Vec<String>,
    /// The next unused number of each kind.
    next_alias: u32,
    next_parameter: u32,
    next_secret: u32,
}

/// A ciphertext and its plaintext.
#[derive(Clone)]
pub struct Ciphertext {
    /// Number of the key.
    pub key: u32,
    /// Ciphertext.
    pub blob: bytes::Bytes,
    /// Plaintext.
    pub plaintext: Vec<u8>,
}

/// A resource in use.
struct Slot {
    resource: Option<Resource>,
    kind: Kind,
    calls: u32,
    unknown: u32,
    /// The number of versions that were requested, acknowledged or not.
    versions: u32,
    /// The acknowledged versions of a secret.
    acknowledged: Vec<u32>,
    /// The last known version of a secret with AWSCURRENT.
    current: u32,
    /// The last known version of a folder's second parameter. 0 if it does not exist.
    folder_version: u64,
    is_being_created: bool,
}

/// A kind of resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// Keys.
    Key,
    /// Aliases.
    Alias,
    /// Parameters.
    Parameter,
    /// Secrets.
    Secret,
    /// Folders.
    Folder,
}

/// The next step of a client. The number is the index of the resource's slot.
#[derive(Debug, Clone)]
pub enum Plan {
    /// Create a key, a secret, or the secret of a folder.
    Create(usize, Kind),
    /// Call.
    Call(usize, Resource, Call),
}

impl ResourcePool {
    /// An empty pool. All secret values will contain `marker`.
    pub fn new(marker: String) -> Self {
        let kinds = [
            (Kind::Key, KEYS),
            (Kind::Alias, ALIASES),
            (Kind::Parameter, PARAMETERS),
            (Kind::Secret, SECRETS),
            (Kind::Folder, FOLDERS),
        ];
        let slots =
            kinds.into_iter().flat_map(|(kind, count)| std::iter::repeat_with(move || Slot::empty(kind)).take(count));
        Self { marker, known: Mutex::default(), slots: Mutex::new(slots.collect()) }
    }

    /// The marker in every secret value.
    pub fn marker(&self) -> &str {
        &self.marker
    }

    /// Chooses the next step among resources of these kinds.
    pub fn plan(&self, rng: &mut StdRng, kinds: &[Kind], only_reads: bool) -> Plan {
        let mut slots = lock(&self.slots);
        let eligible: Vec<usize> = (0..slots.len())
            .filter(|slot_index| kinds.contains(&slots[*slot_index].kind) && !slots[*slot_index].is_being_created)
            .collect();
        let slot_index = eligible[rng.random_range(0..eligible.len())];
        let slot = &mut slots[slot_index];

        if slot.is_used_up() {
            match slot.kind {
                // These must exist before their first call. Aliases and parameters begin as unused names.
                Kind::Key | Kind::Secret | Kind::Folder => {
                    slot.is_being_created = true;
                    return Plan::Create(slot_index, slot.kind);
                }
                Kind::Alias => slot.take(Resource::Alias(self.next(slot.kind))),
                Kind::Parameter => slot.take(Resource::Parameter(self.next(slot.kind))),
            }
        }

        slot.calls += 1;
        let resource = slot.resource.expect("a slot that is not used up holds something");
        Plan::Call(slot_index, resource, slot.generate(rng, only_reads))
    }

    /// The resources in use.
    pub fn current(&self) -> Vec<Resource> {
        lock(&self.slots).iter().filter_map(|slot| slot.resource).collect()
    }

    /// An unused number for a resource of this kind.
    pub fn next(&self, kind: Kind) -> u32 {
        let mut known = lock(&self.known);
        let next = match kind {
            Kind::Key | Kind::Alias => &mut known.next_alias,
            Kind::Parameter => &mut known.next_parameter,
            Kind::Secret | Kind::Folder => &mut known.next_secret,
        };
        *next += 1;
        *next - 1
    }

    /// Adds a created resource. `None` if the outcome is unknown.
    pub fn finish_creation(&self, slot_index: usize, resource: Option<Resource>) {
        let slot = &mut lock(&self.slots)[slot_index];
        slot.is_being_created = false;
        if let Some(resource) = resource {
            slot.take(resource);
        }
    }

    /// Records facts of an outcome that later calls depend on.
    pub fn learn(&self, slot_index: usize, resource: Resource, call: &Call, outcome: &Outcome) {
        let mut slots = lock(&self.slots);
        let slot = &mut slots[slot_index];
        // The resource may have been replaced during the call.
        if slot.resource != Some(resource) {
            return;
        }

        match (call, outcome) {
            (call, Outcome::Unknown(_)) => slot.unknown += u32::from(call.changes()),
            (Call::DeleteParameter, Outcome::Answered(Reply::Done)) => slot.versions = 0,
            (Call::PutSecretValue(version), Outcome::Answered(Reply::Done)) => {
                slot.acknowledged.push(*version);
                slot.current = *version;
            }
            (Call::MoveCurrent { to, .. }, Outcome::Answered(Reply::Done)) => slot.current = *to,
            (_, Outcome::Answered(Reply::SecretVersion(version))) if *call == Call::GetCurrent => {
                slot.current = *version;
            }
            (Call::WriteValues { .. }, Outcome::Answered(Reply::Version(version))) => slot.folder_version = *version,
            (Call::GetValues, Outcome::Answered(Reply::Folder(folder))) => {
                slot.folder_version = folder.parameters[1].map_or(0, |written| written.version);
            }
            _ => {}
        }
    }

    /// Assigns a number to a created key.
    pub fn add_key(&self, id: String) -> u32 {
        let mut known = lock(&self.known);
        let number = u32::try_from(known.keys.len()).expect("few keys");
        known.numbers.insert(id.clone(), number);
        known.keys.push(id);
        number
    }

    /// Id of a key.
    pub fn key_id(&self, number: u32) -> String {
        lock(&self.known).keys[number as usize].clone()
    }

    /// Number of created keys.
    pub fn keys(&self) -> u32 {
        u32::try_from(lock(&self.known).keys.len()).expect("few keys")
    }

    /// Number of the key with this id.
    pub fn key_number(&self, id: &str) -> Option<u32> {
        lock(&self.known).numbers.get(id).copied()
    }

    /// Adds a ciphertext.
    pub fn add_ciphertext(&self, ciphertext: Ciphertext) {
        lock(&self.known).ciphertexts.push(ciphertext);
    }

    /// Returns a random recent ciphertext of this key.
    pub fn random_ciphertext(&self, key: u32, chance: u32) -> Option<Ciphertext> {
        let known = lock(&self.known);
        let recent: Vec<&Ciphertext> =
            known.ciphertexts.iter().rev().take(400).filter(|text| text.key == key).collect();
        (!recent.is_empty()).then(|| recent[chance as usize % recent.len()].clone())
    }

    /// All ciphertexts.
    pub fn ciphertexts(&self) -> Vec<Ciphertext> {
        lock(&self.known).ciphertexts.clone()
    }

    /// Records a response that shows a defect.
    pub fn record_defect(&self, what: String) {
        lock(&self.known).defects.push(what);
    }

    /// Returns the responses that show a defect.
    pub fn defects(&self) -> Vec<String> {
        lock(&self.known).defects.clone()
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Slot {
    fn empty(kind: Kind) -> Self {
        Self {
            resource: None,
            kind,
            calls: 0,
            unknown: 0,
            versions: 0,
            acknowledged: Vec::new(),
            current: FIRST_VERSION,
            folder_version: 0,
            is_being_created: false,
        }
    }

    fn take(&mut self, resource: Resource) {
        *self = Self { resource: Some(resource), ..Self::empty(self.kind) };
        if matches!(self.kind, Kind::Secret | Kind::Folder) {
            self.versions = FIRST_VERSION;
            self.acknowledged.push(FIRST_VERSION);
        }
    }

    fn is_used_up(&self) -> bool {
        let versions = match self.kind {
            Kind::Parameter => PARAMETER_VERSIONS,
            // Secrets Manager keeps a hundred versions that are younger than a day.
            Kind::Secret => VERSIONS_MAX.min(95),
            Kind::Folder => FIRST_VERSION + FOLDER_WRITES,
            Kind::Key | Kind::Alias => u32::MAX,
        };
        self.resource.is_none() || self.calls > CALLS || self.unknown >= UNKNOWN || self.versions >= versions
    }

    fn generate(&mut self, rng: &mut StdRng, only_reads: bool) -> Call {
        match self.kind {
            Kind::Key if only_reads => weighted(rng, &[(1, Call::DescribeKey), (1, Call::UseKey("Encrypt"))]),
            Kind::Alias if only_reads => Call::ResolveAlias,
            Kind::Parameter if only_reads => Call::GetParameter,
            Kind::Secret if only_reads => Call::GetCurrent,
            Kind::Folder if only_reads => Call::GetValues,
            Kind::Key => generate_key(rng),
            Kind::Alias => {
                let to = ALIAS_TARGETS[rng.random_range(0..ALIAS_TARGETS.len())];
                let calls = [
                    (15, Call::CreateAlias(to)),
                    (25, Call::UpdateAlias(to)),
                    (10, Call::DeleteAlias),
                    (50, Call::ResolveAlias),
                ];
                weighted(rng, &calls)
            }
            Kind::Parameter => self.generate_parameter(rng),
            Kind::Secret => self.generate_secret(rng),
            Kind::Folder => self.generate_folder(rng),
        }
    }

    fn generate_folder(&mut self, rng: &mut StdRng) -> Call {
        let value = self.versions + 1;
        let calls = [
            (16, Call::WriteValues { value, if_version: None }),
            (20, Call::WriteValues { value, if_version: Some(self.folder_version) }),
            (10, Call::PutParameter { value, overwrite: true }),
            (4, Call::DeleteValues),
            (50, Call::GetValues),
        ];
        let call = weighted(rng, &calls);
        self.versions += u32::from(call.changes());
        call
    }

    fn generate_parameter(&mut self, rng: &mut StdRng) -> Call {
        let value = rng.random_range(0..u32::MAX);
        let calls = [
            (33, Call::PutParameter { value, overwrite: true }),
            (7, Call::PutParameter { value, overwrite: false }),
            (43, Call::GetParameter),
            (12, Call::GetParameterHistory),
            (5, Call::DeleteParameter),
        ];
        let call = weighted(rng, &calls);
        self.versions += u32::from(matches!(call, Call::PutParameter { .. }));
        call
    }

    fn generate_secret(&mut self, rng: &mut StdRng) -> Call {
        let to = self.acknowledged[rng.random_range(0..self.acknowledged.len())];
        let from = self.current;
        let put = match rng.random_range(0..6) {
            // A late retry of an acknowledged call.
            0 => Call::PutSecretValue(to),
            _ => Call::PutSecretValue(self.versions + 1),
        };
        let moved = if to == from { Call::DescribeSecret } else { Call::MoveCurrent { from, to } };
        let calls =
            [(30, put), (35, Call::GetCurrent), (12, Call::GetPrevious), (10, moved), (13, Call::DescribeSecret)];
        let call = weighted(rng, &calls);
        self.versions += u32::from(call == Call::PutSecretValue(self.versions + 1));
        call
    }
}

fn generate_key(rng: &mut StdRng) -> Call {
    let calls = [
        (24, Call::UseKey("Encrypt")),
        (30, Call::UseKey("Decrypt")),
        (7, Call::UseKey("GenerateDataKey")),
        (3, Call::DecryptElsewhere),
        (8, Call::DescribeKey),
        (7, Call::DisableKey),
        (12, Call::EnableKey),
        (2, Call::ScheduleKeyDeletion),
        (5, Call::CancelKeyDeletion),
        (2, Call::RotateKey),
    ];
    weighted(rng, &calls)
}
