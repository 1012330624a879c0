//! Resolving access keys and session tokens to callers, and when their permissions end.

use super::*;
use crate::tables::state::{InlinePolicy, change_entity_command::Change, entity_ref::Entity};
use crate::tables::{
    ChangeEntityCommand, CredentialStatus, EntityRef, PolicySet, RoleRecord, SessionClaims, SessionKind, Tag,
    UserRecord, named_key,
};
use crate::testing::{Cluster, NOW, account, iam, region};
use access::{AuthError, PayloadHash, Session, SignedRequest, Verifier};
use operation::Conditions;
use state_machine::{Table, Writes, access_version};

const OWNER: &str = "111122223333";

/// Describes a lookup's result: "unknown", "inactive", or the caller's kind and ARN.
fn describe(found: &Found) -> String {
    match found {
        Found::Unknown => "unknown".to_owned(),
        Found::Inactive => "inactive".to_owned(),
        Found::Key { caller, .. } => format!("{:?} {}", caller.kind, caller.arn),
        Found::DevRoot { caller } => format!("{:?} {}", caller.kind, caller.arn),
    }
}

#[tokio::test]
async fn access_keys_are_found_as_they_stand() {
    for dev in [false, true] {
        let cluster = Cluster::bootstrapped(dev).await;
        let mut ids = Vec::new();
        for _ in 0..2 {
            let credential = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential");
            ids.push(credential.access_key_id);
        }
        let active_key = ids[0].as_str();
        let inactive_key = ids[1].as_str();
        let inactive = CredentialStatus::Inactive;
        cluster.iam.set_credential_status(&account(OWNER), inactive_key, inactive).await.expect("switched off");

        // A development cluster takes an unknown key for a root user: of the account with that id, or the default one.
        let dev_root = |owner: &str| match dev {
            true => format!("DevRoot arn:aws:iam::{owner}:root"),
            false => "unknown".to_owned(),
        };
        // An unknown id in IAM's own format counts as a deleted key, which no cluster accepts.
        let deleted = crate::AccessKeyId::generate();

        for (id, token, expected) in [
            (active_key, None, format!("Root arn:aws:iam::{OWNER}:root")),
            (active_key, Some("token"), "unknown".to_owned()),
            (inactive_key, None, "inactive".to_owned()),
            (deleted.as_str(), None, "unknown".to_owned()),
            ("AKIAIOSFODNN7EXAMPLE", None, dev_root("000000000000")),
            ("test", Some("test"), dev_root("000000000000")),
            ("", None, dev_root("000000000000")),
            ("444455556666", None, dev_root("444455556666")),
            ("4444555566667", None, dev_root("000000000000")),
        ] {
            let found = cluster.iam.identities.find(&*cluster.view(), id, token);
            assert_eq!(describe(&found), expected, "dev: {dev} {id} {token:?}");
        }
    }
}

#[tokio::test]
async fn a_role_trusts_the_services_in_its_trust_policy() {
    let cluster = Cluster::production().await;
    let condition = format!(r#"{{"StringEquals": {{"aws:SourceAccount": "{OWNER}"}}}}"#);
    let principal = r#"{"Service": "events.amazonaws.com"}"#;
    let statement = format!(
        r#"{{"Effect": "Allow", "Principal": {principal}, "Action": "sts:AssumeRole", "Condition": {condition}}}"#
    );
    cluster.put_role(OWNER, "send", &format!(r#"{{"Version": "2012-10-17", "Statement": [{statement}]}}"#));

    for (role, service, source, expected) in [
        ("send", "events.amazonaws.com", OWNER, true),
        ("send", "events.amazonaws.com", "444455556666", false),
        ("send", "lambda.amazonaws.com", OWNER, false),
        ("gone", "events.amazonaws.com", OWNER, false),
    ] {
        let arn = format!("arn:aws:iam::{OWNER}:role/{role}").parse().expect("an ARN");
        let conditions = |key: &str| (key == "aws:SourceAccount").then(|| vec![source.to_owned()]);
        let trusts = cluster.iam.identities.trusts(&*cluster.view(), &arn, service, Conditions::of(&conditions));
        assert_eq!(trusts, expected, "{role} {service} {source}");
    }
}

#[tokio::test]
async fn a_root_has_its_rights_while_its_access_key_stands() {
    use CallerKind::{DevRoot, Root};
    // The key is active ("on"), inactive ("off") or unknown ("AKIANONE"). `expected` is whether the caller has rights.
    for (dev, kind, signed_with, expected) in [
        (false, Root, "on", true),
        (true, Root, "on", true),
        (false, Root, "off", false),
        (true, Root, "AKIANONE", false),
        (true, DevRoot, "AKIANONE", true),
        (false, DevRoot, "AKIANONE", false),
        // The key was created after a signature was accepted because the key was unknown.
        (true, DevRoot, "on", false),
        (true, DevRoot, "off", false),
    ] {
        let cluster = Cluster::bootstrapped(dev).await;
        let id = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential").access_key_id;
        if signed_with == "off" {
            let inactive = CredentialStatus::Inactive;
            cluster.iam.set_credential_status(&account(OWNER), id.as_str(), inactive).await.expect("switched off");
        }

        let id = if signed_with == "AKIANONE" { signed_with } else { id.as_str() };
        let caller = Caller::root(kind.clone(), account(OWNER), &Partition::of(&region()), id);
        let rights = cluster.iam.identities.rights(&*cluster.view(), &caller);
        assert_eq!(rights.is_some(), expected, "dev: {dev} {kind:?} {signed_with}");

        // A real key is valid only for its own account. An unknown key of a development cluster is valid for any.
        let of_other = Caller::root(kind.clone(), account("444455556666"), &Partition::of(&region()), id);
        let rights = cluster.iam.identities.rights(&*cluster.view(), &of_other);
        assert_eq!(rights.is_some(), expected && kind == DevRoot, "another account's, dev: {dev} {kind:?}");
    }
}

fn policy(action: &str) -> String {
    let statement = format!(r#"{{"Effect": "Allow", "Action": "{action}", "Resource": "*"}}"#);
    format!(r#"{{"Version": "2012-10-17", "Statement": {statement}}}"#)
}

// Writes the role `/ops/Deploy` with the unique id `id`, and an inline policy that allows `action`.
fn put_role(cluster: &Cluster, id: &str, action: &str) {
    let inline = vec![InlinePolicy { name: "p".to_owned(), document: policy(action) }];
    let role = RoleRecord {
        name: "Deploy".to_owned(),
        path: "/ops/".to_owned(),
        id: id.to_owned(),
        policies: Some(PolicySet { inline, managed: vec!["arn:aws:iam::aws:policy/AdministratorAccess".to_owned()] }),
        tags: vec![Tag { key: "team".to_owned(), value: "a".to_owned() }],
        ..RoleRecord::default()
    };
    let mut writes = Writes::new();
    writes.put_message(named_key(Table::IamRoles, &account(OWNER), &role.name), &role);
    access_version::raise(&*cluster.view(), &mut writes, &account(OWNER));
    cluster.local.commit(&writes);
}

// Issues a session of one minute. Returns its access key id, session token and secret access key.
fn session(cluster: &Cluster, kind: SessionKind, user_id: &str, entity: &str) -> (String, String, Vec<u8>) {
    let id = crate::unique_id::IdKind::TemporaryAccessKey.generate();
    let claims = SessionClaims {
        kind: kind.into(),
        account: OWNER.to_owned(),
        arn: format!("arn:aws:sts::{OWNER}:assumed-role/Deploy/s"),
        user_id: user_id.to_owned(),
        entity: entity.to_owned(),
        issued_by: "AKIANONE".to_owned(),
        issued_at: NOW.as_millis(),
        expires_at: NOW.as_millis() + 60_000,
        ..SessionClaims::default()
    };
    let bytes = prost::Message::encode_to_vec(&claims);
    let (secret, token) = cluster.iam.host.vault.new_session(&id, &bytes).expect("an open vault");
    (id, token, secret.expose_secret().to_vec())
}

#[tokio::test]
async fn a_session_has_the_rights_of_its_role_and_ends_with_it() {
    let cluster = Cluster::production().await;
    put_role(&cluster, "AROA1", "kms:Encrypt");
    let role = format!("arn:aws:iam::{OWNER}:role/ops/Deploy");
    let (id, token, secret) = session(&cluster, SessionKind::Role, "AROA1:s", &role);
    let Found::Key { caller, .. } = cluster.iam.identities.find(&*cluster.view(), &id, Some(&token)) else {
        panic!("the session is not found");
    };

    let rights = |caller: &Caller| cluster.iam.identities.rights(&*cluster.view(), caller);
    let found = rights(&caller).expect("the role exists");
    assert_eq!(found.policy_names, ["role/Deploy/p", "arn:aws:iam::aws:policy/AdministratorAccess"]);
    assert_eq!(found.tags, [("team".to_owned(), "a".to_owned())]);
    assert_eq!(found.policies[0].text(), policy("kms:Encrypt"));

    // A signature needs the session's own token, before its expiry.
    let verify = |token: &str, now| verify(&cluster, &id, &secret, Some(token), now);
    assert_eq!(verify(&token, NOW), Ok(OWNER.to_owned()));
    assert_eq!(verify("another", NOW), Err(AuthError::UnknownKey));
    let later = Timestamp::from_millis(NOW.as_millis() + 60_000);
    assert_eq!(verify(&token, later), Err(AuthError::ExpiredToken));

    // Only the exact ARN of the role, or of one of its sessions, resolves to a unique id.
    for (arn, id) in [
        (role.clone(), Some("AROA1")),
        (role.replace("ops", "dev"), None),
        (role.replace("Deploy", "deploy"), None),
        (role.replace("aws:iam", "aws-cn:iam"), None),
        (role.replace("role/", "user/"), None),
        (format!("arn:aws:sts::{OWNER}:assumed-role/Deploy/s"), Some("AROA1:s")),
        (format!("arn:aws:sts::{OWNER}:assumed-role/None/s"), None),
        (format!("arn:aws:iam::{OWNER}:root"), None),
    ] {
        let found = cluster.iam.identities.principal_id(&*cluster.view(), &arn.parse().expect("an ARN"));
        assert_eq!(found.as_deref(), id, "{arn}");
    }

    // The session follows a change of the role's policy, and ends if the role is recreated with a new id.
    put_role(&cluster, "AROA1", "kms:Decrypt");
    assert_eq!(rights(&caller).expect("the role exists").policies[0].text(), policy("kms:Decrypt"));
    put_role(&cluster, "AROA2", "kms:Decrypt");
    assert_eq!(rights(&caller), None, "another role of the same name");
}

#[tokio::test]
async fn a_policy_of_aws_that_only_later_builds_have_denies_everything() {
    let cluster = Cluster::production().await;
    put_role(&cluster, "AROA1", "kms:Encrypt");
    let entity = Entity::Role("Deploy".to_owned());
    let later = "arn:aws:iam::aws:policy/OfNextYear";
    // A node of a later version has proposed the command.
    let command = ChangeEntityCommand {
        account: OWNER.to_owned(),
        entity: Some(EntityRef { entity: Some(entity) }),
        change: Some(Change::AttachPolicy(later.to_owned())),
    };
    cluster.iam.propose(command).await.expect("apply does not look for it");

    let role = format!("arn:aws:iam::{OWNER}:role/ops/Deploy").parse().expect("an ARN");
    let rights = cluster.iam.identities.policies_of(&*cluster.view(), &account(OWNER), &role).expect("a role");
    assert_eq!(rights.policy_names.last().map(String::as_str), Some(later));
    assert!(rights.policies.last().is_some_and(|policy| policy.text().contains(r#""Deny", "Action": "*""#)));
}

#[tokio::test]
async fn a_users_session_ends_with_the_access_key_that_asked_for_it() {
    let cluster = Cluster::production().await;
    let (_, sealed_secret) = cluster.iam.host.vault.new_access_key(OWNER, "AKIAUSER").expect("an open vault");
    let put = |status: CredentialStatus| {
        let user = UserRecord {
            name: "ann".to_owned(),
            path: "/".to_owned(),
            id: "AIDA1".to_owned(),
            ..UserRecord::default()
        };
        let key = tables::CredentialRecord {
            account: OWNER.to_owned(),
            access_key_id: "AKIAUSER".to_owned(),
            kind: tables::CredentialKind::User.into(),
            user: "ann".to_owned(),
            status: status.into(),
            sealed_secret: sealed_secret.clone(),
            ..tables::CredentialRecord::default()
        };
        let mut writes = Writes::new();
        writes.put_message(named_key(Table::IamUsers, &account(OWNER), "ann"), &user);
        writes.put_message(tables::credential_key(&account(OWNER), "AKIAUSER"), &key);
        let owner = tables::AccessKeyRecord { account: OWNER.to_owned(), ..Default::default() };
        writes.put_message(tables::access_key_key("AKIAUSER"), &owner);
        access_version::raise(&*cluster.view(), &mut writes, &account(OWNER));
        cluster.local.commit(&writes);
    };
    put(CredentialStatus::Active);

    let arn = format!("arn:aws:iam::{OWNER}:user/ann");
    let session = Session {
        issued_by: "AKIAUSER".to_owned(),
        issued_at: NOW,
        expires_at: NOW,
        policies: None,
        tags: vec![],
        transitive_tag_keys: vec![],
        source_identity: None,
        provider: None,
        claims: None,
        mfa_at: None,
        certificate: None,
        revocable: None,
    };
    let of_user = Caller {
        account: account(OWNER),
        kind: CallerKind::User,
        arn: arn.clone(),
        user_id: "AIDA1".to_owned(),
        access_key_id: "ASIA".to_owned(),
        session: Some(session),
        carried: None,
        inherited_origin: None,
    };
    let federated =
        Caller { kind: CallerKind::FederatedUser { user: arn }, user_id: "f".to_owned(), ..of_user.clone() };
    let have_rights =
        || [&of_user, &federated].map(|caller| cluster.iam.identities.rights(&*cluster.view(), caller).is_some());

    assert_eq!(have_rights(), [true; 2]);
    put(CredentialStatus::Inactive);
    assert_eq!(have_rights(), [false; 2]);
}

/// Signs an STS request with SigV4, and verifies it as the gateway does. Returns the caller's account.
fn verify(
    cluster: &Cluster,
    id: &str,
    secret: &[u8],
    token: Option<&str>,
    now: Timestamp,
) -> Result<String, AuthError> {
    let day = "20150830";
    let date = "20150830T123600Z";
    let payload = crypto::sha256(b"");
    let mut headers = vec![("host", "localhost"), ("x-amz-date", date)];
    headers.extend(token.map(|token| ("x-amz-security-token", token)));
    let lines: String = headers.iter().map(|(name, value)| format!("{name}:{value}\n")).collect();
    let names = headers.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(";");
    let canonical = format!("POST\n/\n\n{lines}\n{names}\n{}", hex::encode(payload));

    let scope = format!("{day}/us-east-1/sts/aws4_request");
    let hash = hex::encode(crypto::sha256(canonical.as_bytes()));
    let mut key = [b"AWS4", secret].concat();
    for part in [day, "us-east-1", "sts", "aws4_request"] {
        key = crypto::hmac_sha256(&key, part.as_bytes()).to_vec();
    }
    let text = format!("AWS4-HMAC-SHA256\n{date}\n{scope}\n{hash}");
    let signature = hex::encode(crypto::hmac_sha256(&key, text.as_bytes()));
    let authorization =
        format!("AWS4-HMAC-SHA256 Credential={id}/{scope}, SignedHeaders={names}, Signature={signature}");
    headers.push(("authorization", &authorization));

    let headers: Vec<_> = headers.into_iter().map(|(name, value)| (name, value.as_bytes())).collect();
    let payload = PayloadHash::Sha256(payload);
    let request = SignedRequest {
        method: "POST",
        path: "/",
        query: "",
        headers: &headers,
        payload,
        service: Some("sts"),
        may_be_presigned: false,
    };

    let verifier = Verifier::new(region(), cluster.iam.identities.clone());
    verifier.verify(&*cluster.view(), &request, now).map(|verified| verified.caller.account.to_string())
}

#[tokio::test]
async fn the_secret_that_was_shown_signs() {
    let cluster = Cluster::development().await;
    let credential = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential");
    let id = credential.access_key_id.as_str();
    let secret = credential.secret.expose_secret();
    assert_eq!(verify(&cluster, id, secret, None, NOW), Ok(OWNER.to_owned()));
    assert_eq!(verify(&cluster, id, b"another", None, NOW), Err(AuthError::Mismatch), "even on a dev cluster");
    assert_eq!(verify(&cluster, "test", b"test", None, NOW), Ok("000000000000".to_owned()));

    cluster.iam.delete_credential(&account(OWNER), id).await.expect("deleted");
    let server = Cluster::production().await;
    assert_eq!(verify(&server, id, secret, None, NOW), Err(AuthError::UnknownKey));
}

#[tokio::test]
async fn a_locked_node_cannot_verify_signatures() {
    let cluster = Cluster::production().await;
    let credential = cluster.iam.create_root_credential(&account(OWNER)).await.expect("a credential");
    let locked = Cluster { iam: iam(&cluster.local, Arc::new(Vault::locked())), local: cluster.local.clone() };
    let id = credential.access_key_id.as_str();
    let secret = credential.secret.expose_secret();
    assert_eq!(verify(&locked, id, secret, None, NOW), Err(AuthError::Unavailable));
}
