//! Tests of plans and folders. `test_access_verdicts.py` compares them with real calls.

use super::*;
use crate::policy::{Policy, PolicyKind};
use crate::{ResourceArn, ResourceType, Rights, Tag, one};
use serde_json::{Value, json};
use state_machine::{AccountId, Partition, Region};
use std::sync::Arc;

const GET: &str = "ssm:GetParameter";
const BY_PATH: &str = "ssm:GetParametersByPath";
const ADMIN: &str = "arn:aws:ssm:us-east-1:111122223333:parameter/shop/admin";

fn arn(kind: ResourceType, name: &str) -> ResourceArn {
    let region: Region = "us-east-1".parse().unwrap();
    let account: AccountId = "111122223333".parse().unwrap();
    match kind {
        ResourceType::User | ResourceType::Role => ResourceArn::global(kind, &Partition::of(&region), &account, name),
        _ => ResourceArn::new(kind, &region, &account, name),
    }
}

fn document(statements: &[Value]) -> String {
    json!({"Version": "2012-10-17", "Statement": statements}).to_string()
}

fn statement(effect: &str, action: &str, resource: &str) -> Value {
    json!({"Effect": effect, "Action": action, "Resource": resource})
}

fn when(mut statement: Value, operator: &str, key: &str, value: &str) -> Value {
    statement["Condition"] = json!({operator: {key: value}});
    statement
}

fn to(mut statement: Value, principal: &str) -> Value {
    statement["Principal"] = json!({"AWS": principal});
    statement
}

fn user(name: &str, statements: &[Value]) -> Identity {
    let mut rights = Rights { id: format!("AIDA{}EXAMPLEEXAMPLE", name.to_uppercase()), ..Rights::default() };
    if !statements.is_empty() {
        rights.policies.push(Arc::new(Policy::parse(PolicyKind::Identity, &document(statements)).unwrap()));
        rights.policy_names.push("own".to_owned());
    }
    Identity { arn: arn(ResourceType::User, name), rights: Arc::new(rights), trust: None }
}

fn role(trusted_action: &str, statements: &[Value]) -> Identity {
    let arn = arn(ResourceType::Role, "app");
    let mut trust = Check::new("sts:AssumeRole", &arn, &[]);
    let trusted = json!({"Effect": "Allow", "Action": trusted_action, "Principal": {"AWS": "111122223333"}});
    trust.set_policy(PolicyKind::Trust, &document(&[trusted]), "");
    Identity { arn, trust: Some(trust), ..user("app", statements) }
}

/// A parameter directly below `/shop`, with the tag `team=shop`.
fn parameter(name: &str) -> Target {
    let value = arn(ResourceType::Parameter, &format!("shop/{name}"));
    let mut get = Check::new(GET, &value, &[Tag { key: "team".to_owned(), value: "shop".to_owned() }]);
    get.is_main = true;
    let mut by_path = Check::new(BY_PATH, &arn(ResourceType::Parameter, "shop"), &[]);
    by_path.reach = Reach::Descendants;
    Target::new(value, vec![get, by_path])
}

fn plan_of(identity: &Identity, target: Target) -> Plan {
    Planner::new(identity, true).plan(&[], [target].into_iter()).unwrap()
}

/// Each action with what it depends on.
fn summary<'a>(accesses: impl IntoIterator<Item = &'a Access>) -> String {
    let line = |access: &Access| {
        let words = std::iter::once(access.action).chain(access.depends_on.iter().map(String::as_str));
        words.collect::<Vec<_>>().join(" ")
    };
    accesses.into_iter().map(line).collect::<Vec<_>>().join("; ")
}

#[test]
fn verdicts_and_bypasses_follow_the_denies() {
    let all = || statement("Deny", "*", "*");
    let admin = || statement("Deny", "ssm:*", ADMIN);
    let outside = |region| when(all(), "StringNotEquals", "aws:RequestedRegion", region);
    let remote = |deny| when(deny, "NotIpAddress", "aws:SourceIp", "10.0.0.0/8");
    let rows = [
        (vec![], Verdict::Sure, ""),
        (vec![outside("us-east-1")], Verdict::Sure, ""),
        (vec![outside("eu-west-1")], Verdict::Blocked, ""),
        (vec![outside("us-east-1"), admin()], Verdict::Blocked, GET),
        (vec![remote(all())], Verdict::Conditional, ""),
        (vec![remote(all()), admin()], Verdict::Blocked, GET),
        (vec![remote(admin())], Verdict::Conditional, "ssm:GetParameter aws:SourceIp"),
        (vec![remote(admin()), remote(statement("Deny", BY_PATH, "*"))], Verdict::Conditional, ""),
        (vec![statement("Deny", BY_PATH, ADMIN)], Verdict::Sure, BY_PATH),
        (vec![when(all(), "StringEquals", "aws:ResourceTag/team", "shop")], Verdict::Blocked, GET),
    ];
    for (mut statements, verdict, bypassed) in rows {
        statements.push(statement("Allow", "ssm:*", "*"));
        let plan = plan_of(&user("ann", &statements), parameter("admin"));
        assert_eq!((plan.verdict(), summary(&plan.bypassed_denies).as_str()), (verdict, bypassed), "{statements:?}");
    }
}

#[test]
fn a_tag_counts_if_a_session_can_have_it() {
    let by_tag = when(statement("Allow", GET, "*"), "StringEquals", "aws:PrincipalTag/team", "shop");
    let federate = statement("Allow", "sts:GetFederationToken", "*");
    let possible = |identity: Identity| summary(plan_of(&identity, parameter("db")).possible.values());

    let statements = [by_tag, federate];
    assert_eq!(possible(role("sts:*", &statements[..1])), "ssm:GetParameter aws:PrincipalTag/team");
    assert_eq!(possible(role("sts:AssumeRole", &statements[..1])), "");
    assert_eq!(possible(user("ann", &statements[..1])), "");
    assert!(possible(user("ann", &statements)).contains("by sts:GetFederationToken"));
}

#[test]
fn a_resource_policy_can_name_one_session() {
    let session = "arn:aws:sts::111122223333:assumed-role/app/night";
    for (effect, own) in [("Allow", vec![]), ("Deny", vec![statement("Allow", GET, "*")])] {
        let mut target = parameter("db");
        target.calls[0].set_policy(PolicyKind::Resource, &document(&[to(statement(effect, GET, "*"), session)]), "");
        let plan = plan_of(&role("sts:AssumeRole", &own), target);
        assert_eq!(plan.verdict(), Verdict::Conditional);
        assert_eq!(summary(plan.possible.values()), "ssm:GetParameter the name of the session");
    }
}

#[test]
fn only_the_services_use_of_the_key_makes_a_read_sure() {
    let encrypted = || {
        let mut target = parameter("db");
        target.needs_key = true;
        for via in [one("ssm"), None] {
            let mut key = Check::new("kms:Decrypt", &arn(ResourceType::Key, "k"), &[]);
            key.is_main = via.is_some();
            key.fix("kms:ViaService", via);
            target.keys.push(key);
        }
        target
    };
    let decrypt = |is_direct| when(statement("Allow", "kms:Decrypt", "*"), "Null", "kms:ViaService", is_direct);
    let rows = [
        (None, Verdict::Blocked, ""),
        (Some(decrypt("false")), Verdict::Sure, GET),
        (Some(decrypt("true")), Verdict::Blocked, "ssm:GetParameter it decrypts the ciphertext itself"),
    ];
    for (key, verdict, possible) in rows {
        let statements: Vec<Value> = key.into_iter().chain([statement("Allow", GET, "*")]).collect();
        let plan = plan_of(&user("ann", &statements), encrypted());
        assert_eq!((plan.verdict(), summary(plan.possible.values()).as_str()), (verdict, possible));
    }
}

#[test]
fn a_pattern_can_have_any_tags() {
    let mut pattern = parameter("*");
    pattern.calls[0].has_any_tags = true;
    let ann = user("ann", &[when(statement("Allow", GET, "*"), "StringEquals", "aws:ResourceTag/stage", "test")]);
    let plan = Planner::new(&ann, true).plan(&[pattern], std::iter::empty()).unwrap();
    assert_eq!(plan.value_count, 0);
    assert_eq!(summary(plan.possible.values()), "ssm:GetParameter aws:ResourceTag/stage");
}

#[test]
fn too_much_work_is_an_error() {
    let costly = || {
        let mut target = parameter("db");
        target.calls[0].rows_read = crate::limits::REVIEW_EVALUATIONS_MAX / 2;
        target
    };
    let ann = user("ann", &[]);
    assert!(Planner::new(&ann, true).plan(&[], std::iter::repeat_with(costly).take(1)).is_ok());
    assert!(Planner::new(&ann, true).plan(&[], std::iter::repeat_with(costly).take(3)).is_err());
    assert!(folder_readers(&[ann], std::iter::repeat_with(costly).take(3)).is_err());
}

#[test]
fn a_folder_names_the_values_of_those_who_read_only_some() {
    let remote = when(statement("Deny", "*", ADMIN), "NotIpAddress", "aws:SourceIp", "10.0.0.0/8");
    let identities = [
        user("all", &[statement("Allow", GET, "*"), remote]),
        user("none", &[]),
        user("one", &[statement("Allow", GET, ADMIN)]),
    ];
    let folder = folder_readers(&identities, ["admin", "db"].map(parameter).into_iter()).unwrap();
    let row = |row: &FolderReader| {
        let name = row.reader.principal.rsplit(':').next().unwrap();
        format!("{name} {} {:?} {}", row.value_count, row.resources, row.reader.route.conditions.len())
    };
    let rows: Vec<String> = folder.readers.iter().map(row).collect();
    assert_eq!(folder.value_count, 2);
    assert_eq!(rows, ["root 2 [] 0".to_owned(), "user/all 2 [] 1".to_owned(), format!("user/one 1 [{ADMIN:?}] 0")]);
}
