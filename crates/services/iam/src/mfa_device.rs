//! Virtual MFA devices: apps that show a new code every 30 seconds. `mfa_code` accepts their codes.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_credentials_mfa_enable_virtual.html>

use crate::entity::EntityName;
use crate::limits::{MFA_DEVICES_BYTES_MAX, MFA_DEVICES_PER_USER_MAX, MFA_STEPS_SEARCHED, MFA_STEPS_TOLERATED};
use crate::tables::state::{MfaUseRecord, SyncMfaDeviceCommand, TagMfaDeviceCommand};
use crate::tables::{self, MfaDeviceRecord, TagKeyList, TagList, mfa_device_key, mfa_use_key, named_key};
use crate::user::no_such_user;
use crate::{Iam, IamError, tags};
use crypto::{RecordOwner, time_step};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, SealedRecords, tag};
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, KeyReader, Purpose, Refusal, Region, SealedRows, Table, Timestamp, View, Writes,
    get_message, kind, scan_all, table_size,
};

pub(crate) use crate::tables::state::tag_mfa_device_command::Change;

/// The MFA device with this serial number.
///
/// # Errors
/// [`IamError::NoSuchMfaDevice`]
pub(crate) fn find(view: &dyn View, account: &AccountId, serial_number: &str) -> Result<MfaDeviceRecord, IamError> {
    let device = get_message(view, mfa_device_key(account, serial_number).as_bytes());
    device.ok_or_else(|| IamError::NoSuchMfaDevice { serial_number: serial_number.to_owned() })
}

/// The MFA devices of an account. Their number is limited on creation.
pub(crate) fn all(view: &dyn View, account: &AccountId) -> Vec<MfaDeviceRecord> {
    let rows = scan_all(view, Key::of(Table::IamMfaDevices, account).as_bytes());
    rows.iter().map(|(_, row)| decode(row)).collect()
}

/// Checks that the devices of the account fit with their tags after these writes.
///
/// # Errors
/// [`IamError::QuotaExceeded`]
pub(crate) fn check_size(view: &dyn View, writes: &Writes, account: &AccountId) -> Result<(), IamError> {
    let max = MFA_DEVICES_BYTES_MAX;
    if !table_size::fits(view, writes, account, Table::IamMfaDevices, max) {
        return Err(IamError::QuotaExceeded { quota: "VirtualMFADevicesBytes".to_owned(), max });
    }
    Ok(())
}

/// Writes the row of an MFA device.
pub(crate) fn put(writes: &mut Writes, account: &AccountId, device: &MfaDeviceRecord) {
    writes.put_message(mfa_device_key(account, &device.serial_number), device);
}

/// The last used time step of an MFA device, and its wrong codes. A later synchronization overrides this Region's
/// record: it uses two codes and ends the wait after wrong ones, in every Region.
pub(crate) fn used(view: &dyn View, account: &AccountId, device: &MfaDeviceRecord) -> MfaUseRecord {
    let used: Option<MfaUseRecord> = get_message(view, mfa_use_key(account, &device.serial_number).as_bytes());
    let synced = MfaUseRecord { step: device.synced_step, ..MfaUseRecord::default() };
    used.filter(|used| used.step >= synced.step).unwrap_or(synced)
}

/// The sealed seeds.
pub(crate) fn sealed() -> SealedRecords {
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).sealed_seed).into_iter().collect();
    SealedRecords { rows: SealedRows { prefix: Key::cluster(Table::IamMfaDevices), epochs }, records }
}

fn records(_region: &Region, key: &[u8], row: &[u8]) -> Vec<(RecordOwner, Vec<u8>)> {
    let account = KeyReader::new(key, Table::IamMfaDevices).and_then(|mut parts| parts.text());
    let account = account.expect("a row of IamMfaDevices begins with its account");
    // A seed is sealed like a secret access key, with the serial number as its id.
    let MfaDeviceRecord { serial_number: access_key_id, sealed_seed, .. } = decode(row);
    vec![(RecordOwner::AccessKey { account, access_key_id }, sealed_seed)]
}

fn decode(row: &[u8]) -> MfaDeviceRecord {
    MfaDeviceRecord::decode(row).expect("a row of IamMfaDevices is an MFA device")
}

/// A user's MFA device, with two consecutive codes that it has shown.
pub(crate) struct ConsecutiveCodes {
    pub user: EntityName,
    pub serial_number: String,
    pub codes: [String; 2],
}

impl Iam {
    /// The MFA device in a request, and the permission to do `action`. Only an authorized caller finds out whether it exists.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchMfaDevice`]
    pub(crate) fn authorize_device(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        serial_number: &str,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, MfaDeviceRecord), IamError> {
        let account = &call.caller.account;
        let device = find(view, account, serial_number);
        let own_arn = ResourceArn::parse(ResourceType::MfaDevice, &call.region, serial_number)
            .filter(|arn| arn.account() == account.as_str());
        // Any other serial number, such as that of a hardware device, is authorized as a device name in this account.
        let fallback_arn =
            || tables::entity_arn(&self.identities.partition, account, ResourceType::MfaDevice, "/", serial_number);
        let arn = own_arn.unwrap_or_else(fallback_arn);

        let tag = |key: &str| tag::values(&device.as_ref().ok()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(&arn) };
        let permit = self.host.permit(view, call, action, resource, conditions)?;
        Ok((permit, device?))
    }

    /// The permission to do `action`, and the command that sets the clock of the user's device by its codes.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`], [`IamError::NoSuchMfaDevice`], [`IamError::InvalidMfaCodes`]
    pub(crate) fn sync_device(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        shown: &ConsecutiveCodes,
    ) -> Result<(Permit, SyncMfaDeviceCommand), IamError> {
        let named = self.resolve_entity(view, call, &shown.user);
        let permit = self.permit(view, call, action, &named, Conditions::NONE)?;
        let user = named.entity?.into_user().name;

        let account = call.caller.account.to_string();
        let device = shown.serial_number.clone();
        let sealed = find(view, &call.caller.account, &device)?.sealed_seed;
        if let Some(arn) = ResourceArn::parse(ResourceType::MfaDevice, &call.region, &device) {
            call.details.add_resource(&arn);
        }

        let current_step = time_step(call.received_at.as_secs());
        let steps = current_step.saturating_sub(MFA_STEPS_SEARCHED)..=current_step + MFA_STEPS_SEARCHED;
        let codes = [shown.codes[0].as_str(), shown.codes[1].as_str()];
        let first_step = self.host.vault.find_mfa_codes(&sealed, &account, &device, steps, &codes)?;
        let step = first_step.ok_or(IamError::InvalidMfaCodes)? + 1;
        Ok((
            permit,
            SyncMfaDeviceCommand { account, device, user, is_new: false, step, drift: drift(step, current_step) },
        ))
    }

    /// Changes the tags of an MFA device.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchMfaDevice`], [`IamError::QuotaExceeded`]
    pub(crate) async fn tag_device(
        &self,
        call: &Call,
        action: &'static str,
        serial_number: Option<String>,
        change: Change,
    ) -> Result<(), IamError> {
        let serial_number = serial_number.unwrap_or_default();
        let conditions = |key: &str| match &change {
            Change::Tag(TagList { tags }) => tag::condition(tags, key),
            Change::Untag(TagKeyList { keys }) => tag::keys_condition(keys.iter(), key),
        };
        let decide = |view: &dyn View| {
            let (permit, device) =
                self.authorize_device(view, call, action, &serial_number, Conditions::of(&conditions))?;
            let account = call.caller.account.to_string();
            let device = device.serial_number;
            Ok((permit, TagMfaDeviceCommand { account, device, change: Some(change.clone()) }))
        };
        self.change(call, decide).await
    }
}

/// Time steps that the clock of a device is ahead, if it shows the code of `step` now. A small difference can also come from typing,
/// and is tolerated anyway.
fn drift(step: u64, now: u64) -> i32 {
    if step.abs_diff(now) <= MFA_STEPS_TOLERATED {
        return 0;
    }
    let steps = i32::try_from(step.abs_diff(now)).expect("codes are only looked for near the present");
    if step > now { steps } else { -steps }
}

impl Command for SyncMfaDeviceCommand {
    const KIND: u32 = kind::IAM + 31;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut device = find(view, &account, &self.device)?;
        let mut user = tables::user(view, &account, &self.user).ok_or_else(|| no_such_user(&self.user))?;
        // `is_new` enables the device for the user. Otherwise, the user must have it already.
        if self.is_new && !device.user.is_empty() {
            return Err(IamError::MfaDeviceEnabled.into());
        }
        if !self.is_new && device.user != user.name {
            return Err(IamError::MfaDeviceOfOther.into());
        }

        // Both codes must be unused. `self.step` is that of the second one, and the first is one step older.
        if self.step <= used(view, &account, &device).step + 1 {
            return Err(IamError::InvalidMfaCodes.into());
        }

        let mut writes = Writes::new();
        if self.is_new {
            let max = MFA_DEVICES_PER_USER_MAX;
            if user.mfa_devices.len() >= max {
                return Err(IamError::QuotaExceeded { quota: "MFADevicesPerUser".to_owned(), max }.into());
            }
            user.mfa_devices.push(self.device.clone());
            writes.put_message(named_key(Table::IamUsers, &account, &user.name), &user);
            device.user = user.name;
            device.enabled_at = at.as_millis();
        }

        device.drift = self.drift;
        device.synced_step = self.step;
        put(&mut writes, &account, &device);
        Ok(writes.into())
    }
}

impl Command for TagMfaDeviceCommand {
    const KIND: u32 = kind::IAM + 34;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let mut device = find(view, &account, &self.device)?;
        match self.change.expect("a command changes something") {
            Change::Tag(TagList { tags }) => tags::add(&mut device.tags, tags)?,
            Change::Untag(TagKeyList { keys }) => tags::remove(&mut device.tags, &keys),
        }

        let mut writes = Writes::new();
        put(&mut writes, &account, &device);
        check_size(view, &writes, &account)?;
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::FORMAT;
    use crate::tables::state::{
        CreateMfaDeviceCommand, DeactivateMfaDeviceCommand, DeleteMfaDeviceCommand, UseMfaCodeCommand,
    };
    use access::Tag;
    use expect_test::expect;
    use state_machine::testing::Tables;

    #[test]
    fn the_records_and_commands_are_pinned() {
        let account = "1".to_owned();
        let device = "s".to_owned();
        let user = "u".to_owned();
        let record = MfaDeviceRecord {
            format: FORMAT,
            serial_number: device.clone(),
            created_at: 1_700_000_000_000,
            tags: vec![Tag { key: "k".to_owned(), value: "v".to_owned() }],
            sealed_seed: vec![7],
            user: user.clone(),
            enabled_at: 5,
            drift: -2,
            synced_step: 9,
            id: vec![8],
        };
        let used = MfaUseRecord { format: FORMAT, step: 3, wrong_codes: 2, wrong_at: 5 };
        let is_new = true;
        let step = 3;
        let drift = -2;
        let usage = UseMfaCodeCommand { account: account.clone(), device: device.clone(), user: user.clone(), step };
        let sync = SyncMfaDeviceCommand { account, device, user, is_new, step, drift };
        let written = [record.encode_to_vec(), used.encode_to_vec(), usage.encode_to_vec(), sync.encode_to_vec()];
        expect![[r#"
            08011201731880d095ffbc3122060a016b1201762a0107320175380540034809520108
            0801100318022005
            0a01311201731a01752003
            0a01311201731a0175200128033003"#]]
        .assert_eq(&written.map(hex::encode).join("\n"));
        let kinds = [
            CreateMfaDeviceCommand::KIND,
            SyncMfaDeviceCommand::KIND,
            DeactivateMfaDeviceCommand::KIND,
            DeleteMfaDeviceCommand::KIND,
            TagMfaDeviceCommand::KIND,
            UseMfaCodeCommand::KIND,
        ];
        assert_eq!(kinds, [130, 131, 132, 133, 134, 135]);
        let account = "111122223333".parse().expect("an account");
        let keys = [mfa_device_key(&account, "s"), mfa_use_key(&account, "s")].map(|key| hex::encode(key.as_bytes()));
        assert_eq!(keys, ["c13131313132323232333333330001730001", "c23131313132323232333333330001730001"]);
    }

    /// A copy of the account in another Region gets the device, but not its used codes.
    #[test]
    fn synchronization_counts_in_every_region() {
        let mut tables = Tables::default();
        let at = Timestamp::from_millis(1_000_000);
        let account: AccountId = "111122223333".parse().expect("an account");
        let serial_number = "s".to_owned();
        let user = "ann".to_owned();
        let device = MfaDeviceRecord { serial_number, user, synced_step: 20, ..MfaDeviceRecord::default() };
        let used = MfaUseRecord { format: FORMAT, step: 10, wrong_codes: 9, wrong_at: at.as_millis() };
        let mut writes = Writes::new();
        put(&mut writes, &account, &device);
        writes.put_message(mfa_use_key(&account, &device.serial_number), &used);
        tables.commit(&writes);
        for (step, expected) in [(20, false), (21, true), (21, false)] {
            let MfaDeviceRecord { serial_number: device, user, .. } = device.clone();
            let command = UseMfaCodeCommand { account: account.to_string(), device, user, step };
            assert_eq!(tables.apply(at, command).expect("no wait").is_accepted, expected, "{step}");
        }
    }

    /// Otherwise the account no longer fits into a message to another Region, and its revoked rights stay valid there.
    #[test]
    fn devices_with_their_tags_have_a_limited_size() {
        let mut tables = Tables::default();
        let at = Timestamp::from_millis(1_000_000);
        let account: AccountId = "111122223333".parse().expect("an account");
        let tag = |length: usize| Tag { key: "k".to_owned(), value: "v".repeat(length) };
        let device = |serial_number: &str, length| {
            let serial_number = serial_number.to_owned();
            MfaDeviceRecord { serial_number, tags: vec![tag(length)], ..MfaDeviceRecord::default() }
        };
        let mut writes = Writes::new();
        put(&mut writes, &account, &device("large", MFA_DEVICES_BYTES_MAX - 1_100));
        put(&mut writes, &account, &device("small", 1));
        tables.commit(&writes);
        let exceeds_size_quota =
            |outcome: Result<(), Refusal>| outcome.is_err_and(|refusal| refusal.args[0].contains("Bytes"));
        for (length, expected) in [(900, false), (1_100, true)] {
            let create = |tables: &mut Tables| {
                let device = Some(device("new", length));
                tables.apply(at, CreateMfaDeviceCommand { account: account.to_string(), device }).map(drop)
            };
            let change = Some(Change::Tag(TagList { tags: vec![tag(length)] }));
            let tagged = TagMfaDeviceCommand { account: account.to_string(), device: "small".to_owned(), change };
            assert_eq!(exceeds_size_quota(create(&mut tables.clone())), expected, "{length}");
            assert_eq!(exceeds_size_quota(tables.clone().apply(at, tagged)), expected, "{length}");
        }
    }

    #[test]
    fn only_a_large_difference_is_drift() {
        for (step, expected) in [(100, 0), (101, 0), (99, 0), (102, 2), (98, -2), (81, -19)] {
            assert_eq!(drift(step, 100), expected, "{step}");
        }
    }
}
