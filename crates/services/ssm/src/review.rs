//! The authorizations of a parameter's reads and writes, for an [access review](access::review).

use crate::parameter_name::{arn_of, is_path_segment};
use crate::path::ParameterPath;
use crate::selector::{Reference, Selector};
use crate::tables::state::EnvelopedValue;
use crate::tables::{self, ParameterRecord, ParameterType, VersionRecord};
use crate::{Ssm, SsmError, sharing};
use access::policy::PolicyKind;
use access::review::{Check, Purpose, Reach, Scope, Target};
use crypto::EncryptedDataKey;
use kms::Ciphertexts;
use operation::{Call, Conditions, Fault, ResourceArn, one};
use prost::Message as _;
use state_machine::{View, scan_all, scan_lazily};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The first of each list is the main one.
const READS: &[&str] = &["ssm:GetParameter", "ssm:GetParameters", "ssm:GetParameterHistory"];
const WRITES: &[&str] =
    &["ssm:PutParameter", "ssm:LabelParameterVersion", "ssm:DeleteParameter", "ssm:DeleteParameters"];

impl Ssm {
    /// The permission that a review needs.
    pub const LIST_ACTION: &'static str = "ssm:DescribeParameters";

    /// The reads of a parameter of the caller's account, if the caller may describe parameters.
    ///
    /// # Errors
    /// Those of DescribeParameters, and ParameterNotFound.
    pub fn review(&self, view: &dyn View, call: &Call, name: &str) -> Result<Target, Fault> {
        let reference = Reference::parse(name, call)?;
        let account = &call.caller.account;
        self.check_review(view, call)?;
        if reference.account != *account || reference.selector != Selector::Newest {
            return Err(Fault::validation("Name a parameter of your own account, without a version or label."));
        }

        call.details.add_resource(&reference.arn(&call.region));
        let parameter = tables::parameter(view, account, reference.name.as_str()).ok_or(SsmError::ParameterNotFound)?;
        Ok(self.target(view, call, &parameter, Purpose::Read))
    }

    /// The stored parameters of a scope, if the caller may describe parameters. Each is read when the iterator needs it.
    ///
    /// # Errors
    /// Those of DescribeParameters, unless the scope cannot have parameters.
    pub fn review_scope<'a>(
        &'a self,
        view: &'a dyn View,
        call: &'a Call,
        scope: &Scope,
        purpose: Purpose,
    ) -> Result<Box<dyn Iterator<Item = Target> + 'a>, Fault> {
        if !can_have_parameters(scope) {
            return Ok(Box::new(std::iter::empty()));
        }
        self.check_review(view, call)?;

        let account = &call.caller.account;
        let below = scan_lazily(view, tables::parameter_rows(account).text_prefix(&scope.prefix()));
        let below =
            below.map(|(_, row)| ParameterRecord::decode(row.as_slice()).expect("a row of names is a parameter"));
        let records = tables::parameter(view, account, scope.name()).into_iter().chain(below);
        let folder = arn_of(&call.region, account, scope.name());
        Ok(Box::new(records.map(move |parameter| {
            let mut target = self.target(view, call, &parameter, purpose);
            for read in &mut target.calls {
                read.is_of_scope = read.arn == folder && read.reach == Reach::Descendants;
            }
            target
        })))
    }

    /// The patterns that stand for the future parameters of a scope.
    pub fn review_patterns(call: &Call, scope: &Scope, purpose: Purpose) -> Vec<Target> {
        if !can_have_parameters(scope) {
            return Vec::new();
        }

        let folder = arn_of(&call.region, &call.caller.account, scope.name());
        let target = |name: &str| {
            let arn = arn_of(&call.region, &call.caller.account, name);
            let mut calls = calls_by_name(&arn, purpose);
            for check in &mut calls {
                check.has_any_tags = true;
            }
            if purpose == Purpose::Read {
                for mut read in reads_by_path(call, name, &calls[0]) {
                    read.is_main = read.arn == folder && read.reach == Reach::Descendants;
                    calls.push(read);
                }
            }
            Target::new(arn, calls)
        };
        vec![target(scope.name()), target(&format!("{}*", scope.prefix()))]
    }

    pub(crate) fn check_review(&self, view: &dyn View, call: &Call) -> Result<(), SsmError> {
        self.check(view, call, Self::LIST_ACTION, &call.all_resources("ssm", "*"), Conditions::NONE)
    }

    fn target(&self, view: &dyn View, call: &Call, parameter: &ParameterRecord, purpose: Purpose) -> Target {
        let account = &call.caller.account;
        let arn = arn_of(&call.region, account, &parameter.name);
        let mut calls = calls_by_name(&arn, purpose);
        add_attributes(view, call, parameter, &mut calls);
        let mut target = Target::new(arn, calls);
        if purpose == Purpose::Write {
            // No other PutParameter succeeds on a stored parameter.
            target.calls[0].fix("ssm:Overwrite", one(true));
            return target;
        }

        target.calls.extend(reads_by_path(call, &parameter.name, &target.calls[0]));
        let Some(current) = parameter.newest.as_ref().and_then(ciphertext) else { return target };

        let mut others = Vec::new();
        for (_, row) in scan_all(view, tables::previous_version_rows(account, &parameter.name).as_bytes()) {
            let version = VersionRecord::decode(row.as_slice()).expect("a row of versions is a version");
            if let Some(blob) = ciphertext(&version) {
                others.push(blob);
            } else {
                target.key_exceptions.insert("only earlier versions that are not encrypted".to_owned(), false);
            }
        }

        let context = BTreeMap::from([("PARAMETER_ARN".to_owned(), target.arn.to_string())]);
        let stored = Ciphertexts { service: "ssm", context, current: vec![current], others, are_returned: true };
        self.kms.review_ciphertexts(view, call, &stored, &mut target);
        target
    }
}

/// Secrets can have more characters in their names, and need no leading slash.
fn can_have_parameters(scope: &Scope) -> bool {
    scope.name().strip_prefix('/').is_some_and(|levels| levels.split('/').all(is_path_segment))
}

fn calls_by_name(arn: &ResourceArn, purpose: Purpose) -> Vec<Check> {
    let actions = if purpose == Purpose::Read { READS } else { WRITES };
    let mut calls = Vec::new();
    for &action in actions {
        let mut check = Check::new(action, arn, &[]);
        check.is_main = calls.is_empty();
        check.fix("ssm:Recursive", None);
        calls.push(check);
    }
    calls
}

/// Adds the tags, the policy and the shares of a stored parameter.
fn add_attributes(view: &dyn View, call: &Call, parameter: &ParameterRecord, calls: &mut [Check]) {
    let resource = sharing::resource(&call.caller.account, &parameter.name);
    let shared = resource.policy(view, |principal| principal.id.clone());
    let with_arns = resource.policy(view, |principal| principal.arn.to_string()).unwrap_or_default();

    for check in calls {
        check.tags.clone_from(&parameter.tags);
        if let Some(policy) = &parameter.policy {
            check.set_policy(PolicyKind::Resource, &policy.text, &policy.as_given);
        }
        if let Some(shared) = &shared {
            check.set_shared(PolicyKind::Resource, shared, &with_arns);
        }
    }
}

/// Each ancestor, with and without its trailing slash. See [`Ssm::check_path`], which also authorizes watches.
fn reads_by_path(call: &Call, name: &str, by_name: &Check) -> Vec<Check> {
    let returned = [false, true].map(|recursive| {
        let mut returned = by_name.clone();
        returned.fix("ssm:Recursive", one(recursive));
        Arc::new(returned)
    });

    let ancestors = name.match_indices('/').filter(|(at, _)| *at > 0).flat_map(|(at, _)| [&name[..at], &name[..=at]]);

    let mut reads = Vec::new();
    for path in ancestors.chain(["/"]).filter_map(|text| ParameterPath::parse(text).ok()) {
        for recursive in [true, false].into_iter().filter(|recursive| path.has_below(name, *recursive)) {
            let [given, bare] = path.arns(&call.region, &call.caller.account);
            let mut read = Check::new("ssm:GetParametersByPath", &given, &[]);
            read.fix("ssm:Recursive", one(recursive));
            read.reach = if recursive { Reach::Descendants } else { Reach::Children };
            read.returned = Some(returned[usize::from(recursive)].clone());
            read.is_private = true;
            read.unless_denied = (given != bare).then_some(bare);
            reads.push(read);
        }
    }
    reads
}

/// What KMS decrypts in a read of the version. `None` unless it is a SecureString.
pub(crate) fn ciphertext(version: &VersionRecord) -> Option<Vec<u8>> {
    if version.r#type() != ParameterType::SecureString {
        return None;
    }
    if !version.advanced {
        return Some(version.value.clone());
    }
    Some(match EncryptedDataKey::of_message(&version.value) {
        Some(encrypted) => encrypted.ciphertext,
        None => EnvelopedValue::decode(&*version.value).expect("older advanced secrets are enveloped").data_key,
    })
}
