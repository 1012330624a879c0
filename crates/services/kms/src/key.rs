//! A key as operations use it: found, permitted and in a usable state.

use crate::grant::Action;
use crate::key_name::{KeyName, KeyPath};
use crate::key_spec::{KeyKind, Material, usage_of};
use crate::key_state::{self, Needs};
use crate::tables::{self, KeyOrigin, KeyRecord, KeyState, KeyStoreRecord, KeyStoreState};
use crate::{Kms, KmsError, conditions, key_policy, sharing};
use access::policy::PolicyKind;
use access::{Denied, ResourcePolicy};
use crypto::{KeyPairSpec, MacHash};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, tag};
use proto::kms::v1::{
    CustomerMasterKeySpec, EncapsulationAlgorithmSpec, EncryptionAlgorithmSpec, ExpirationModelType,
    KeyAgreementAlgorithmSpec, KeyManagerType, KeyMetadata, MacAlgorithmSpec, OriginType, SigningAlgorithmSpec,
    XksKeyConfigurationType,
};
use proto::{Enumeration, maybe_timestamp, timestamp};
use state_machine::{AccountId, Command, Timestamp, View};

/// A key that exists.
#[derive(Debug, Clone)]
pub(crate) struct Key {
    /// The owner.
    pub(crate) account: AccountId,
    /// The key's ARN.
    pub(crate) arn: ResourceArn,
    /// Its record.
    pub(crate) record: KeyRecord,
    /// The custom key store that it is in.
    pub(crate) store: Option<Box<KeyStoreRecord>>,
}

/// A key and the name of an operation that its state and usage allow. Only [`Key::usable`] creates one.
#[derive(Debug, Clone)]
pub(crate) struct UsableKey {
    key: Key,
    operation: &'static str,
}

impl UsableKey {
    /// The key.
    pub(crate) fn key(&self) -> &Key {
        &self.key
    }

    /// Its key pair spec. Every key that signs, derives shared secrets or encapsulates has one.
    ///
    /// # Panics
    /// For a key without a public key.
    pub(crate) fn key_pair(&self) -> KeyPairSpec {
        self.key.kind().spec.key_pair().expect("the usage of the key is one of key pairs")
    }

    /// The hash of its MACs.
    ///
    /// # Panics
    /// For a key that is not an HMAC key.
    pub(crate) fn mac_hash(&self) -> MacHash {
        match self.key.kind().spec.material {
            Some(Material::Mac(hash)) => hash,
            _ => unreachable!("only HMAC keys have the usage of MACs"),
        }
    }

    /// The operation that uses it, such as `GenerateDataKey`.
    pub(crate) fn operation(&self) -> &'static str {
        self.operation
    }
}

impl Key {
    /// The key that `path` names, if it exists.
    pub(crate) fn find(view: &dyn View, path: KeyPath) -> Option<Self> {
        let record = tables::key(view, &path.account, &path.key_id)?;
        Some(Self::of(view, path, record))
    }

    /// The key with this record.
    pub(crate) fn of(view: &dyn View, path: KeyPath, record: KeyRecord) -> Self {
        let is_in_key_store = !record.key_store_id.is_empty();
        let store = is_in_key_store.then(|| tables::key_store(view, &path.account, &record.key_store_id)).flatten();
        Self { account: path.account, arn: path.arn, record, store: store.map(Box::new) }
    }

    /// Treats a key with expired material as pending import at once. The due queue deletes the material later, and
    /// waits with that after a jump of the clock.
    fn with_expiry(mut self, view: &dyn View, call: &Call) -> Self {
        let valid_to = self.record.expiration.map_or(0, |expiration| expiration.valid_to);
        let has_expired = valid_to > 0 && valid_to <= call.time(view).as_millis();
        let is_pending_import = match self.record.state() {
            KeyState::Enabled => has_expired,
            // The stored state remains `Updating` even after the due queue has deleted the material.
            KeyState::Updating => has_expired || self.has_deleted_material(view),
            _ => false,
        };
        if is_pending_import {
            self.record.set_state(KeyState::PendingImport);
        }
        self
    }

    /// True if the imported material of the current or an earlier version is missing.
    fn has_deleted_material(&self, view: &dyn View) -> bool {
        if self.record.origin() != KeyOrigin::External {
            return false;
        }
        let versions = tables::materials(view, &self.account, &self.record.key_id);
        versions.range(..=self.record.material_version).any(|(_, material)| material.sealed.is_empty())
    }

    /// AWS's state. A key in a custom key store is unavailable while the store is not connected.
    fn state(&self) -> proto::kms::v1::KeyState {
        match self.record.state() {
            KeyState::Enabled | KeyState::Disabled if !self.is_connected() => proto::kms::v1::KeyState::Unavailable,
            state => public_state(state),
        }
    }

    fn is_connected(&self) -> bool {
        self.store.as_ref().is_none_or(|store| store.state() == KeyStoreState::Connected)
    }

    /// Its spec and usage.
    pub(crate) fn kind(&self) -> KeyKind {
        KeyKind::of(&self.record)
    }

    /// The key, if its usage and state allow `action`, such as `kms:Encrypt`. As in AWS, the usage is checked first.
    ///
    /// <https://docs.aws.amazon.com/kms/latest/developerguide/key-state.html>, column of cryptographic operations.
    pub(crate) fn usable(self, action: &'static str) -> Result<UsableKey, KmsError> {
        let usage = self.kind().usage;
        let operation = operation_of(action);
        if usage != usage_of(operation) {
            let arn = self.arn.to_string();
            let usage = usage.aws_name();
            return Err(KmsError::IncompatibleUsage { arn, usage, operation });
        }

        if self.state() == proto::kms::v1::KeyState::Unavailable {
            return Err(match self.origin() {
                OriginType::ExternalKeyStore => KmsError::ProxyNotConnected,
                _ => KmsError::ModuleNotConnected { arn: self.arn.to_string() },
            });
        }
        self.check_state(Needs::Use)?;
        Ok(UsableKey { key: self, operation })
    }

    /// Rejects a key whose state does not allow an operation.
    pub(crate) fn check_state(&self, needs: Needs) -> Result<(), KmsError> {
        key_state::check(self.record.state(), needs, || self.arn.to_string())
    }

    /// The origin of its material.
    pub(crate) fn origin(&self) -> OriginType {
        match self.record.origin() {
            KeyOrigin::AwsKms => OriginType::AwsKms,
            KeyOrigin::External => OriginType::External,
            KeyOrigin::AwsCloudhsm => OriginType::AwsCloudhsm,
            KeyOrigin::ExternalKeyStore => OriginType::ExternalKeyStore,
        }
    }

    /// Rejects a key in a custom key store.
    pub(crate) fn check_not_in_key_store(&self) -> Result<(), KmsError> {
        match &self.store {
            None => Ok(()),
            Some(_) => {
                let arn = self.arn.to_string();
                let origin = self.origin().aws_name().to_owned();
                Err(KmsError::InvalidOrigin { arn, origin })
            }
        }
    }

    /// Rejects a key whose material does not rotate.
    pub(crate) fn check_rotates(&self) -> Result<(), KmsError> {
        self.check_not_in_key_store()?;
        if self.kind().spec.material == Some(Material::Aes256) { Ok(()) } else { Err(KmsError::NoRotation) }
    }

    /// The id of the current material, in hexadecimal. AWS shows it only for symmetric keys outside custom key stores.
    pub(crate) fn current_material_id(&self) -> Option<String> {
        let id = &self.record.material_id;
        let is_shown = self.kind().is_symmetric() && self.store.is_none() && !id.is_empty();
        is_shown.then(|| crypto::hex_text(id))
    }

    /// Rejects a key that cannot rotate now. As in AWS, the origin is checked first, then the state, then the spec.
    pub(crate) fn check_rotates_now(&self) -> Result<(), KmsError> {
        self.check_not_in_key_store()?;
        self.check_state(Needs::Use)?;
        self.check_rotates()
    }

    /// Rejects a key whose rotation cannot be scheduled now: imported material cannot be generated here.
    pub(crate) fn check_rotates_on_schedule(&self) -> Result<(), KmsError> {
        self.check_generated()?;
        self.check_rotates_now()
    }

    /// Rejects a key whose material is imported or in a custom key store.
    pub(crate) fn check_generated(&self) -> Result<(), KmsError> {
        self.check_origin(OriginType::AwsKms)
    }

    /// Rejects a key whose material is not imported.
    pub(crate) fn check_imported(&self) -> Result<(), KmsError> {
        self.check_origin(OriginType::External)
    }

    fn check_origin(&self, needed: OriginType) -> Result<(), KmsError> {
        let origin = self.origin();
        let invalid = || KmsError::InvalidOrigin { arn: self.arn.to_string(), origin: origin.aws_name().to_owned() };
        if origin == needed { Ok(()) } else { Err(invalid()) }
    }

    /// The metadata that DescribeKey returns.
    pub(crate) fn metadata(&self) -> KeyMetadata {
        let record = &self.record;
        let manager = if record.managed_by.is_empty() { KeyManagerType::Customer } else { KeyManagerType::Aws };
        let is_in_state = |state| record.state() == state;
        let kind = self.kind();
        let spec = kind.spec.name.aws_name();
        KeyMetadata {
            aws_account_id: Some(self.account.to_string()),
            key_id: Some(record.key_id.clone()),
            arn: Some(self.arn.to_string()),
            creation_date: Some(timestamp(record.created_at)),
            enabled: Some(self.state() == proto::kms::v1::KeyState::Enabled),
            description: Some(record.description.clone()),
            key_usage: Some(kind.usage.into()),
            key_state: Some(self.state().into()),
            deletion_date: is_in_state(KeyState::PendingDeletion).then(|| timestamp(record.deletion_at)),
            origin: Some(self.origin().into()),
            key_manager: Some(manager.into()),
            customer_master_key_spec: CustomerMasterKeySpec::from_aws_name(spec).map(Into::into),
            key_spec: Some(kind.spec.name.into()),
            encryption_algorithms: algorithms::<EncryptionAlgorithmSpec>(kind),
            signing_algorithms: algorithms::<SigningAlgorithmSpec>(kind),
            key_agreement_algorithms: algorithms::<KeyAgreementAlgorithmSpec>(kind),
            encapsulation_algorithms: algorithms::<EncapsulationAlgorithmSpec>(kind),
            mac_algorithms: algorithms::<MacAlgorithmSpec>(kind),
            multi_region: Some(record.multi_region.is_some()),
            multi_region_configuration: record
                .multi_region
                .as_ref()
                .map(|related| related.configuration(&self.account, &record.key_id)),
            pending_deletion_window_in_days: is_in_state(KeyState::PendingReplicaDeletion)
                .then(|| record.deletion_window_days.try_into().expect("a waiting period has few days")),
            current_key_material_id: self.current_material_id(),
            custom_key_store_id: self.store.as_ref().map(|store| store.store_id.clone()),
            cloud_hsm_cluster_id: self.store.as_ref().and_then(|store| Some(store.module.as_ref()?.cluster_id.clone())),
            xks_key_configuration: (self.origin() == OriginType::ExternalKeyStore)
                .then(|| XksKeyConfigurationType { id: Some(record.stored_key_id.clone()) }),
            expiration_model: record.expiration.map(|expiration| expiration_model(expiration.valid_to).into()),
            valid_to: record.expiration.and_then(|expiration| maybe_timestamp(expiration.valid_to)),
        }
    }
}

/// The key's algorithms as numbers of one of AWS's enumerations. Empty if the enumeration belongs to another usage.
pub(crate) fn algorithms<A: Enumeration>(kind: KeyKind) -> Vec<i32> {
    kind.algorithms().iter().filter_map(|name| A::from_aws_name(name)).map(Into::into).collect()
}

/// The operation of an action, as errors name it.
fn operation_of(action: &'static str) -> &'static str {
    match action {
        "kms:ReEncryptFrom" | "kms:ReEncryptTo" => "ReEncrypt",
        action => action.strip_prefix("kms:").unwrap_or(action),
    }
}

impl Kms {
    /// The key that `name` names, if the caller may do `action`, a read or a use.
    pub(crate) fn checked_key<'a>(
        &self,
        view: &dyn View,
        call: &Call,
        action: impl Into<Action<'a>>,
        name: &KeyName,
        conditions: Conditions<'_>,
    ) -> Result<Key, KmsError> {
        let action = action.into();
        let check = |resource: Resource<'_>, conditions: Conditions<'_>| {
            self.host.check(view, call, action.name, resource, conditions)
        };
        let (key, ()) = self.resolve(view, call, action, name, conditions, check)?;
        Ok(key)
    }

    /// The key that `name` names, if the caller may do `action` and the key's state and usage allow it.
    pub(crate) fn usable_key<'a>(
        &self,
        view: &dyn View,
        call: &Call,
        action: impl Into<Action<'a>>,
        name: &KeyName,
        conditions: Conditions<'_>,
    ) -> Result<UsableKey, KmsError> {
        let action = action.into();
        let key = self.checked_key(view, call, action, name, conditions)?.usable(action.name)?;
        // Key pairs and custom key stores have request rates of their own.
        self.admit_use(call, &key)?;
        Ok(key)
    }

    /// The permission to create a key with these tags. `tag` looks up those that policies see on the new key.
    ///
    /// By AWS's guide, TagResource on `key/*` suffices. So does one on `*`. A Deny on either holds.
    /// <https://docs.aws.amazon.com/kms/latest/developerguide/tag-permissions.html>
    pub(crate) fn permit_new_key(
        &self,
        view: &dyn View,
        call: &Call,
        tag: &access::TagLookup<'_>,
        tags: &[access::Tag],
        conditions: Conditions<'_>,
    ) -> Result<Permit, Denied> {
        const ADD_TAGS: &str = "kms:TagResource";
        let lookup = |key: &str| conditions.get(key).or_else(|| tag::condition(tags, key));
        let conditions = Conditions::of(&lookup);
        let [any, any_key] = ["*", "key/*"].map(|pattern| call.all_resources("kms", pattern));
        let [any, any_key] = [&any, &any_key].map(|arn| Resource { tag, ..Resource::untagged(arn) });

        let creation = self.host.permit(view, call, "kms:CreateKey", any, conditions)?;
        if tags.is_empty() {
            return Ok(creation);
        }

        let permit = |resource| self.host.permit(view, call, ADD_TAGS, resource, conditions);
        let is_denied = |resource: &Resource<'_>| self.host.denies(view, call, ADD_TAGS, *resource, conditions);
        let tagging = match [any, any_key].into_iter().find(is_denied) {
            Some(denied) => permit(denied),
            None => permit(any).or_else(|error| permit(any_key).map_err(|_| error)),
        };
        Ok(creation.and(tagging?))
    }

    /// Rejects a caller who may not do `action`, which names no key, such as `kms:ListKeys`.
    pub(crate) fn check_any(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<(), KmsError> {
        let any_key = call.all_resources("kms", "*");
        let conditions = |condition: &str| conditions::of_call(call, condition);
        Ok(self.host.check(view, call, action, Resource::untagged(&any_key), Conditions::of(&conditions))?)
    }

    /// The permission for a change that names no key, such as `kms:CreateCustomKeyStore`.
    pub(crate) fn permit_any(&self, view: &dyn View, call: &Call, action: &'static str) -> Result<Permit, KmsError> {
        let any_key = call.all_resources("kms", "*");
        let conditions = |condition: &str| conditions::of_call(call, condition);
        Ok(self.host.permit(view, call, action, Resource::untagged(&any_key), Conditions::of(&conditions))?)
    }

    /// The key that `name` names, and the permission to change it by `action`.
    pub(crate) fn permitted_key<'a>(
        &self,
        view: &dyn View,
        call: &Call,
        action: impl Into<Action<'a>>,
        name: &KeyName,
        conditions: Conditions<'_>,
    ) -> Result<(Key, Permit), KmsError> {
        let action = action.into();
        let permit = |resource: Resource<'_>, conditions: Conditions<'_>| {
            self.host.permit(view, call, action.name, resource, conditions)
        };
        self.resolve(view, call, action, name, conditions, permit)
    }

    /// Rejects a caller whom a policy explicitly denies `action`.
    pub(crate) fn check_not_denied(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        name: &KeyName,
        conditions: Conditions<'_>,
    ) -> Result<(), KmsError> {
        // `check` runs only after an explicit Deny, to build its error.
        let check = |resource: Resource<'_>, conditions: Conditions<'_>| {
            if !self.host.denies(view, call, action, resource, conditions) {
                return Ok(());
            }
            self.host.check(view, call, action, resource, conditions)
        };
        self.resolve(view, call, action.into(), name, conditions, check).map(drop)
    }

    /// The key that a read names by id or ARN, if the caller may do `action`.
    pub(crate) fn readable_key(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        key_id: Option<&str>,
    ) -> Result<Key, KmsError> {
        let name = KeyName::Key(KeyPath::parse(key_id.unwrap_or_default(), call)?);
        self.checked_key(view, call, action, &name, Conditions::NONE)
    }

    /// Proposes a command about the key that a request names by id or ARN, if the caller may do `action`. Returns the
    /// key's ARN and the reply.
    pub(crate) async fn change_key<C: Command>(
        &self,
        call: &Call,
        action: &'static str,
        key_id: Option<&str>,
        conditions: Conditions<'_>,
        command: impl Fn(Key) -> Result<C, KmsError>,
    ) -> Result<(String, C::Reply), KmsError> {
        let path = KeyPath::parse(key_id.unwrap_or_default(), call)?;
        let arn = path.arn.to_string();
        let name = KeyName::Key(path.clone());

        let decide = |view: &dyn View| {
            let (key, permit) = self.permitted_key(view, call, action, &name, conditions)?;
            Ok((permit, command(key)?))
        };
        let reply = self.change(call, decide).await?;

        // Updates the related keys of a multi-Region key. If that fails, the due queue continues.
        self.synchronize(&path.account, &path.key_id).await;
        Ok((arn, reply))
    }
}

/// Actions that AWS allows on another account's key, if the key policy permits them.
///
/// <https://docs.aws.amazon.com/kms/latest/developerguide/key-policy-modifying-external-accounts.html>
const ACTIONS_ACROSS_ACCOUNTS: [&str; 22] = [
    "kms:CreateGrant",
    "kms:Decapsulate",
    "kms:Decrypt",
    "kms:DeriveSharedSecret",
    "kms:DescribeKey",
    "kms:Encapsulate",
    "kms:Encrypt",
    "kms:GenerateDataKey",
    "kms:GenerateDataKeyPair",
    "kms:GenerateDataKeyPairWithoutPlaintext",
    "kms:GenerateDataKeyWithoutPlaintext",
    "kms:GenerateMac",
    "kms:GetKeyRotationStatus",
    "kms:GetPublicKey",
    "kms:ListGrants",
    "kms:ReEncryptFrom",
    "kms:ReEncryptTo",
    "kms:RetireGrant",
    "kms:RevokeGrant",
    "kms:Sign",
    "kms:Verify",
    "kms:VerifyMac",
];

impl Kms {
    /// Finds the key that `name` names, then checks whether the key's policy or a grant permits `action`. The error
    /// does not reveal whether another account has such a key.
    fn resolve<T>(
        &self,
        view: &dyn View,
        call: &Call,
        action: Action<'_>,
        name: &KeyName,
        conditions: Conditions<'_>,
        authorize: impl FnOnce(Resource<'_>, Conditions<'_>) -> Result<T, Denied>,
    ) -> Result<(Key, T), KmsError> {
        let is_own = name.account() == &call.caller.account;
        let is_visible = is_own || ACTIONS_ACROSS_ACCOUNTS.contains(&action.name);
        let path = if is_visible { name.target(view, &call.region) } else { None };
        let key = path.and_then(|path| Key::find(view, path)).map(|key| key.with_expiry(view, call));

        let grantee = key.as_ref().and_then(|key| self.grantee(view, call, key, action, conditions));
        let authorize = |resource: Resource<'_>, conditions: Conditions<'_>| {
            authorize(Resource { grantee: grantee.as_deref(), ..resource }, conditions)
        };
        let decision = authorize_on_key(view, call, name, key.as_ref(), conditions, authorize);

        // The audit record names the alias, too, unless another account has denied the call.
        if name.alias().is_some() && (is_own || decision.is_ok()) {
            call.details.add_resource(name.arn());
        }

        let decision = decision.map_err(|denied| if is_own { denied } else { denied.undisclosed() })?;
        Ok((key.ok_or_else(|| name.not_found())?, decision))
    }
}

/// Authorizes a request about `key`, which the request calls `name`, with the key's policy, tags and condition keys.
pub(crate) fn authorize_on_key<T>(
    view: &dyn View,
    call: &Call,
    name: &KeyName,
    key: Option<&Key>,
    conditions: Conditions<'_>,
    authorize: impl FnOnce(Resource<'_>, Conditions<'_>) -> Result<T, Denied>,
) -> Result<T, Denied> {
    let arn = key.map_or(name.arn(), |key| &key.arn);
    let tag = |tag_key: &str| tag::values(&key?.record.tags, tag_key);
    let policy = key.map(|key| key_policy::text(key, &call.region));
    let policy = policy.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Key, text });
    // Shares apply to other accounts only.
    let shared = key.filter(|key| key.account != call.caller.account).and_then(|key| sharing::policy(view, key));
    let shared = shared.as_deref().map(|text| ResourcePolicy { kind: PolicyKind::Key, text });

    authorize(
        Resource { policy, shared, tag: &tag, ..Resource::untagged(arn) },
        Conditions::of(&|condition| {
            conditions.get(condition).or_else(|| conditions::of_key(view, call, name, key, condition))
        }),
    )
}

/// Converts a date of a request. Dates before 1970 become millisecond 1, because records use 0 for no date.
pub(crate) fn parse_date(date: proto::Timestamp) -> Timestamp {
    let millis = date.seconds.saturating_mul(1_000).saturating_add(i64::from(date.nanos / 1_000_000));
    Timestamp::from_millis(u64::try_from(millis).unwrap_or_default().max(1))
}

/// AWS's expiration model for the `valid_to` of imported material.
pub(crate) fn expiration_model(valid_to: u64) -> ExpirationModelType {
    match valid_to {
        0 => ExpirationModelType::KeyMaterialDoesNotExpire,
        _ => ExpirationModelType::KeyMaterialExpires,
    }
}

/// AWS's name of a state.
pub(crate) fn public_state(state: KeyState) -> proto::kms::v1::KeyState {
    match state {
        KeyState::Enabled => proto::kms::v1::KeyState::Enabled,
        KeyState::Disabled | KeyState::Unspecified => proto::kms::v1::KeyState::Disabled,
        KeyState::PendingDeletion => proto::kms::v1::KeyState::PendingDeletion,
        KeyState::PendingImport => proto::kms::v1::KeyState::PendingImport,
        KeyState::PendingReplicaDeletion => proto::kms::v1::KeyState::PendingReplicaDeletion,
        KeyState::Updating => proto::kms::v1::KeyState::Updating,
    }
}
