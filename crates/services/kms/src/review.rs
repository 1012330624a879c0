//! The authorizations of a key's uses, for an [access review](access::review).

use crate::key::Key;
use crate::key_name::{KeyName, KeyPath};
use crate::key_spec::usage_of;
use crate::symmetric::Context;
use crate::tables::{self, GrantRecord};
use crate::{Kms, KmsError, conditions, grant, key_policy, sharing};
use access::policy::{PolicyKind, withheld};
use access::review::{Check, Grant, Target};
use operation::{Call, Conditions, one};
use prost::Message as _;
use state_machine::{View, scan_all};
use std::collections::{BTreeMap, BTreeSet};

/// The actions that reveal a plaintext or act in the key's name.
const SECRET_USES: [&str; 6] =
    ["kms:Decrypt", "kms:ReEncryptFrom", "kms:Sign", "kms:GenerateMac", "kms:DeriveSharedSecret", "kms:Decapsulate"];

/// The condition keys that depend on the key alone.
const KEY_CONDITIONS: [&str; 6] = [
    "kms:ResourceAliases",
    "kms:KeyOrigin",
    "kms:KeySpec",
    "kms:KeyUsage",
    "kms:MultiRegion",
    "kms:MultiRegionKeyType",
];

/// The ciphertexts that another service stores for one resource.
pub struct Ciphertexts {
    /// Such as `ssm`.
    pub service: &'static str,
    /// Their encryption context. An empty value differs between versions.
    pub context: BTreeMap<String, String>,
    /// Those of the current version.
    pub current: Vec<Vec<u8>>,
    /// Those of other versions.
    pub others: Vec<Vec<u8>>,
    /// True if readers can get them, and call KMS themselves.
    pub are_returned: bool,
}

impl Kms {
    /// The uses of a key, if the caller may describe it.
    ///
    /// # Errors
    /// Those of DescribeKey.
    pub fn review(&self, view: &dyn View, call: &Call, key_id: &str) -> Result<Target, KmsError> {
        let key = self.checked_key(view, call, "kms:DescribeKey", &KeyName::parse(key_id, call)?, Conditions::NONE)?;
        let actions =
            SECRET_USES.into_iter().filter(|action| usage_of(action.trim_start_matches("kms:")) == key.kind().usage);
        let uses = actions.map(|action| Self::review_use(view, call, &key, action, None)).collect();
        Ok(Target::new(key.arn.clone(), uses))
    }

    /// Adds the keys that decrypt `stored` to `target`.
    pub fn review_ciphertexts(&self, view: &dyn View, call: &Call, stored: &Ciphertexts, target: &mut Target) {
        target.needs_key = true;
        let current = key_ids(&stored.current);
        let others = key_ids(&stored.others);
        for key_id in current.union(&others) {
            let path = tables::owner(view, key_id).map(|owner| KeyPath::new(&call.region, &owner, key_id));
            let Some(key) = path.and_then(|path| Key::find(view, path)) else { continue };

            // An evaluation would reveal the other account's policy and grants.
            if key.account != call.caller.account {
                let condition = format!("it may use {}, a key of another account", key.arn);
                target.key_exceptions.insert(condition, current.contains(key_id));
                continue;
            }

            let mut add = |action: &'static str, via: Option<String>| {
                let mut check = Self::review_use(view, call, &key, action, Some(&stored.context));
                check.is_main = via.is_some() && current.contains(key_id);
                check.fix("aws:ViaAWSService", one(via.is_some()));
                if !current.contains(key_id) {
                    check.condition = Some(format!("only versions that are encrypted under key/{key_id}"));
                } else if action != "kms:Decrypt" {
                    check.condition = Some("it re-encrypts the value under a key that it may use".to_owned());
                }
                check.fix("kms:ViaService", via.and_then(one));
                target.keys.push(check);
            };
            add("kms:Decrypt", call.through(stored.service, 0).via);
            if stored.are_returned {
                add("kms:Decrypt", None);
                add("kms:ReEncryptFrom", None);
            }
        }
    }

    /// `context` is `None` if the caller chooses it.
    fn review_use(view: &dyn View, call: &Call, key: &Key, action: &'static str, context: Option<&Context>) -> Check {
        let key_id = &key.record.key_id;
        let mut check = Check::new(action, &key.arn, &key.record.tags);
        check.is_private = !key.record.managed_by.is_empty();
        check.set_policy(PolicyKind::Key, &key_policy::text(key, &call.region), "");
        check.names.extend(key.record.policy_principals.iter().map(|named| (named.id.clone(), named.arn.clone())));
        if let Some(shared) = sharing::policy(view, key) {
            let with_arns = sharing::resource(&key.account, key_id).policy(view, |principal| principal.arn.to_string());
            check.set_shared(PolicyKind::Key, &shared, &with_arns.unwrap_or_default());
        }

        let name = KeyName::Key(KeyPath::new(&call.region, &key.account, key_id));
        for condition in KEY_CONDITIONS {
            check.fix(condition, conditions::of_key(view, call, &name, Some(key), condition));
        }
        if let Some(context) = context {
            check.fix("kms:EncryptionContextKeys", Some(context.keys().cloned().collect()));
            for (name, value) in context {
                check.fix(
                    &format!("kms:EncryptionContext:{name}"),
                    if value.is_empty() { withheld() } else { one(value) },
                );
            }
        }

        for (_, row) in scan_all(view, tables::grant_rows(&key.account, key_id).as_bytes()) {
            check.rows_read += 1;
            add_grant(&mut check, &GrantRecord::decode(row.as_slice()).expect("a row of grants is a grant"), context);
        }
        check
    }
}

fn key_ids(blobs: &[Vec<u8>]) -> BTreeSet<String> {
    blobs.iter().filter_map(|blob| Some(crypto::parse_blob(blob)?.key_id)).collect()
}

/// Adds a grant unless no request with this context can use it.
fn add_grant(check: &mut Check, record: &GrantRecord, context: Option<&Context>) {
    let Some(grantee) = &record.grantee else { return };
    if record.operations & grant::bit(check.action.trim_start_matches("kms:")) == 0 {
        return;
    }

    let mut is_conditional = !record.source_arn.is_empty();
    match (&record.constraint, context) {
        (None, _) => {}
        (Some(_), None) => is_conditional = true,
        (Some(constraint), Some(context)) => {
            let known: BTreeMap<_, _> = tables::context_pairs(context).collect();
            if constraint.is_exact && constraint.pairs.len() < known.len() {
                return;
            }
            for (name, required) in tables::context_pairs(&constraint.pairs) {
                match known.get(&name) {
                    Some(value) if value.is_empty() => is_conditional = true,
                    Some(value) if *value == required => {}
                    _ => return,
                }
            }
        }
    }

    check.names.insert(grantee.id.clone(), if grantee.is_service() { grantee.id.clone() } else { grantee.arn.clone() });
    if check.grants.get(&grantee.id).is_none_or(|known| known.is_conditional) {
        check.grants.insert(grantee.id.clone(), Grant { id: record.grant_id.clone(), is_conditional });
    }
}
