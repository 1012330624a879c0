//! When access to shared resources begins and ends, and the limits of shares.

use super::kit::PARAMETER;
use super::{ACCOUNT, OTHER_ACCOUNT, TestRam};
use crate::limits::{
    CLIENT_TOKEN_CHARACTERS_MAX, DELETED_SHARE_MILLIS, INVITATION_MILLIS, NAME_CHARACTERS_MAX,
    PRINCIPALS_PER_ACCOUNT_MAX, RESOURCES_MAX, SHARES_BYTES_MAX,
};
use crate::tables::{FORMAT, PrincipalRecord, ShareRecord};
use operation::FaultKind;
use operation::share::SharedResource;
use serde_json::{Value, json};
use state_machine::{Key, Table};

const ALLOW: &str =
    r#"{"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "ssm:*", "Resource": "*"}}"#;

#[test]
fn access_begins_with_the_acceptance_and_ends_with_each_part_of_the_share() {
    let test = TestRam::new();
    let other = || test.call(OTHER_ACCOUNT);
    // `end` names what the owner removes to end the access.
    for end in ["principal", "resource", "share", "parameter"] {
        let share = test.share(OTHER_ACCOUNT);
        assert!(!test.can_read(&other()), "{end}: nobody has accepted");
        test.accept().expect("accepted");
        assert!(test.can_read(&other()), "{end}");

        let part = |member: &str, value: &str| json!({"resourceShareArn": share, member: [value]});
        let by_owner = |operation: &str, body| test.run_by(ACCOUNT, operation, body).map(drop);
        match end {
            "principal" => by_owner("DisassociateResourceShare", part("principals", OTHER_ACCOUNT)),
            "resource" => by_owner("DisassociateResourceShare", part("resourceArns", PARAMETER)),
            "share" => by_owner("DeleteResourceShare", json!({"resourceShareArn": share})),
            _ => test.ssm(&test.call(ACCOUNT), "DeleteParameter", json!({"Name": "/a"})).map(drop),
        }
        .expect(end);

        // Recreate the parameter if it was deleted. A new one of the same name must not be shared.
        test.put_parameter();
        assert!(!test.can_read(&other()), "{end} has ended");

        // Clean up for the next round. This fails if the share is already deleted.
        let _ended_before = by_owner("DeleteResourceShare", json!({"resourceShareArn": share}));
    }
}

/// Terraform leaves the share when it destroys an `aws_ram_resource_share_accepter`.
///
/// <https://docs.aws.amazon.com/ram/latest/userguide/working-with-shared-leave.html>
#[test]
fn an_account_can_leave_an_empty_share() {
    let test = TestRam::new();
    let share = test.share(OTHER_ACCOUNT);
    let leave = || {
        let body = json!({"resourceShareArn": share, "principals": [OTHER_ACCOUNT]});
        test.run_by(OTHER_ACCOUNT, "DisassociateResourceShare", body).map(drop)
    };

    assert_eq!(leave(), Err("UnknownResourceException"), "nobody has accepted");
    test.accept().expect("accepted");
    // The share still has a resource.
    assert_eq!(leave(), Err("OperationNotPermittedException"));

    let parameter = json!({"resourceShareArn": share, "resourceArns": [PARAMETER]});
    test.run_by(ACCOUNT, "DisassociateResourceShare", parameter).expect("removed");
    assert_eq!(leave(), Ok(()));
    assert_eq!(leave(), Err("UnknownResourceException"), "it has left");
}

#[test]
fn a_share_with_a_user_is_for_that_user_alone() {
    let test = TestRam::new();
    let ann = test.create_principal(OTHER_ACCOUNT, "user/ann", &[ALLOW]);
    let bob = test.create_principal(OTHER_ACCOUNT, "user/bob", &[ALLOW]);
    test.share(&ann);
    test.accept().expect("accepted");
    assert!(
        test.can_read(&test.call_by(&ann))
            && !test.can_read(&test.call_by(&bob))
            && !test.can_read(&test.call(OTHER_ACCOUNT))
    );

    // A new user gets the same name.
    let ann = test.create_principal(OTHER_ACCOUNT, "user/ann", &[ALLOW]);
    assert!(!test.can_read(&test.call_by(&ann)));
}

#[test]
fn both_accounts_have_to_allow_a_call() {
    let test = TestRam::new();
    // Ann has no policy in her own account, so the share alone does not let her read.
    let ann = test.create_principal(OTHER_ACCOUNT, "user/ann", &[]);
    test.share(OTHER_ACCOUNT);
    test.accept().expect("accepted");
    assert!(test.can_read(&test.call(OTHER_ACCOUNT)) && !test.can_read(&test.call_by(&ann)));
}

#[test]
fn an_invitation_expires_after_seven_days() {
    let test = TestRam::new();
    let share = test.share(OTHER_ACCOUNT);
    test.pass_millis(INVITATION_MILLIS - 1);
    assert_eq!(test.invitations()[0].1, "PENDING");
    test.pass_millis(1);
    assert_eq!(test.invitations()[0].1, "EXPIRED");
    assert_eq!(test.accept(), Err("ResourceShareInvitationExpiredException"));

    // Associating the principal again renews the invitation.
    let again = json!({"resourceShareArn": share, "principals": [OTHER_ACCOUNT]});
    test.run_by(ACCOUNT, "AssociateResourceShare", again.clone()).expect("invited again");
    test.accept().expect("accepted");

    // An accepted invitation is not renewed, and does not expire.
    test.run_by(ACCOUNT, "AssociateResourceShare", again).expect("nothing changes");
    test.pass_millis(INVITATION_MILLIS);
    assert_eq!((test.invitations().len(), test.can_read(&test.call(OTHER_ACCOUNT))), (1, true));
}

#[test]
fn a_deleted_share_leaves_nothing_behind() {
    let test = TestRam::new();
    // Access versions only rise, so they are left out. The first byte of a row's key is its table.
    let rows = || {
        let is_version = |row: &[u8]| row[0] == state_machine::Table::AccessVersions as u8;
        test.state().into_iter().filter(|(row, _)| !is_version(row)).collect::<Vec<_>>()
    };

    let before = rows();
    for accepts in [false, true] {
        let share = test.share(OTHER_ACCOUNT);
        if accepts {
            test.accept().expect("accepted");
        }
        assert_ne!(rows(), before);
        test.run_by(ACCOUNT, "DeleteResourceShare", json!({"resourceShareArn": share})).expect("deleted");
        test.pass_millis(DELETED_SHARE_MILLIS);
        assert_eq!(rows(), before);
    }
}

/// Runs a listing as the owner, restricted to one share. Returns the status of each entry.
fn statuses(test: &TestRam, share: &str, operation: &str, mut body: Value) -> Result<Vec<Value>, &'static str> {
    body["resourceShareArns"] = json!([share]);
    let response = test.run_by(ACCOUNT, operation, body)?;
    // Each operation has another name for its list.
    let entries = response.as_object().and_then(|members| members.values().find_map(Value::as_array));
    Ok(entries.into_iter().flatten().map(|entry| entry["status"].clone()).collect())
}

/// <https://docs.aws.amazon.com/ram/latest/userguide/working-with-sharing-delete.html>
#[test]
fn the_owner_sees_a_deleted_share_for_two_hours() {
    let test = TestRam::new();
    let share = test.share(OTHER_ACCOUNT);
    test.accept().expect("accepted");

    let delete = || test.run_by(ACCOUNT, "DeleteResourceShare", json!({"resourceShareArn": share})).map(drop);
    assert_eq!(delete(), Ok(()));
    assert_eq!(delete(), Err("UnknownResourceException"));

    let own = json!({"resourceOwner": "SELF"});
    // `None` means that the list is empty.
    for (operation, body, expected) in [
        ("GetResourceShares", own.clone(), Some("DELETED")),
        ("GetResourceShares", json!({"resourceOwner": "SELF", "resourceShareStatus": "ACTIVE"}), None),
        ("GetResourceShareAssociations", json!({"associationType": "PRINCIPAL"}), Some("DISASSOCIATED")),
        ("GetResourceShareAssociations", json!({"associationType": "RESOURCE"}), Some("DISASSOCIATED")),
        ("ListResources", own.clone(), None),
        ("ListPrincipals", own.clone(), None),
    ] {
        let expected: Vec<Value> = expected.into_iter().map(Value::from).collect();
        assert_eq!(statuses(&test, &share, operation, body.clone()), Ok(expected), "{operation} {body}");
    }

    test.pass_millis(DELETED_SHARE_MILLIS);
    assert_eq!(statuses(&test, &share, "GetResourceShares", own), Err("UnknownResourceException"));
}

#[test]
fn permissions_have_one_version() {
    let test = TestRam::new();
    test.share(OTHER_ACCOUNT);
    let shares = |version: i32| {
        let body = json!({"resourceOwner": "SELF", "permissionVersion": version});
        let response = test.run_by(ACCOUNT, "GetResourceShares", body).expect("listed");
        response["resourceShares"].as_array().map_or(0, Vec::len)
    };
    assert_eq!([shares(1), shares(2)], [1, 0]);
}

#[test]
fn no_change_comes_in_under_an_ended_share() {
    let test = TestRam::new();
    let create = test.kms(&test.call(ACCOUNT), "CreateKey", json!({})).expect("created");
    let key = create["KeyMetadata"]["Arn"].as_str().expect("an ARN").to_owned();
    let share = test.share(OTHER_ACCOUNT);
    let added = json!({"resourceShareArn": share, "resourceArns": [key]});
    test.run_by(ACCOUNT, "AssociateResourceShare", added).expect("added");
    test.accept().expect("accepted");

    // This node lags. Its own tables still have the share.
    test.freeze_local();
    test.run_by(ACCOUNT, "DeleteResourceShare", json!({"resourceShareArn": share})).expect("deleted");

    // The deletion has raised the access version, so apply rejects a write that was authorized on the stale tables.
    let again = json!({"name": "t", "resourceArns": [PARAMETER]});
    let fault = testkit::one("CreateResourceShare", &test.service(), test.call(ACCOUNT), again).expect_err("rejected");
    assert_eq!(fault.kind, FaultKind::Reauthorize);

    // A read waits for the read barrier, and sees that the share has ended.
    let encrypt = json!({"KeyId": key, "Plaintext": "AA=="});
    assert_eq!(test.kms(&test.call(OTHER_ACCOUNT), "Encrypt", encrypt), Err("AccessDeniedException"));
}

#[test]
fn sharing_needs_the_right_to_change_the_resources_policy() {
    let test = TestRam::new();
    let create = json!({"name": "s", "resourceArns": [PARAMETER]});
    let invite = json!({"resourceShareArn": test.share(OTHER_ACCOUNT), "principals": ["777788889999"]});
    let allow = |actions: &str| {
        format!(
            r#"{{"Version": "2012-10-17", "Statement": {{"Effect": "Allow", "Action": {actions}, "Resource": "*"}}}}"#
        )
    };

    for (actions, expected) in [
        (r#""ram:*""#, Err("AccessDeniedException")),
        (r#""ssm:*""#, Err("AccessDeniedException")),
        (r#"["ram:*", "ssm:PutResourcePolicy"]"#, Ok(())),
    ] {
        let ann = test.create_principal(ACCOUNT, "user/ann", &[&allow(actions)]);
        for (operation, body) in [("CreateResourceShare", &create), ("AssociateResourceShare", &invite)] {
            let response = test.ram(&test.call_by(&ann), operation, body.clone());
            assert_eq!(response.map(drop), expected, "{operation} with {actions}");
        }
    }

    // Encrypted under the AWS managed key, the parameter cannot be added to shares any more. It stays in this one, so
    // inviting a principal must still need ssm:PutResourcePolicy.
    let put = json!({"Name": "/a", "Value": "v", "Type": "SecureString", "Overwrite": true});
    test.ssm(&test.call(ACCOUNT), "PutParameter", put).expect("put");
    let bob = test.create_principal(ACCOUNT, "user/bob", &[&allow(r#""ram:*""#)]);
    for (call, expected) in [(test.call_by(&bob), Err("AccessDeniedException")), (test.call(ACCOUNT), Ok(()))] {
        assert_eq!(test.ram(&call, "AssociateResourceShare", invite.clone()).map(drop), expected);
    }
}

/// <https://docs.aws.amazon.com/ram/latest/userguide/tshoot-sharing-outside-org.html>, and messages that users of Terraform quote.
#[test]
fn error_messages_match_aws() {
    let test = TestRam::new();
    let invite = |principal: &str, is_external: bool| {
        let create = json!({"name": "n", "principals": [principal], "allowExternalPrincipals": is_external});
        ("CreateResourceShare", create)
    };
    let organization = "arn:aws:organizations::111122223333:organization/o-a1b2c3";
    let unit = "arn:aws:organizations::111122223333:ou/o-a1b2c3/ou-a1b2-c3d4";
    let associations = json!({"associationType": "PRINCIPAL", "resourceShareArns": ["x"]});

    for ((operation, body), expected) in [
        (invite(organization, true), "UnknownResourceException: Organization o-a1b2c3 could not be found."),
        (
            invite(unit, true),
            "UnknownResourceException: OrganizationalUnit ou-a1b2-c3d4 in unknown organization could not be found.",
        ),
        (
            invite("o-a1b2c3", true),
            "InvalidParameterException: Principal ID o-a1b2c3 is malformed. Verify the ID and try again.",
        ),
        (
            invite(OTHER_ACCOUNT, false),
            "InvalidParameterException: Principal 444455556666 is not in your AWS organization. You do not have permission to \
             add external AWS accounts to a resource share.",
        ),
        (
            ("GetResourceShareAssociations", associations),
            "MalformedArnException: The specified resource share ARN is not valid. Verify the ARN and try again.",
        ),
    ] {
        let response = testkit::one(operation, &test.service(), test.call(ACCOUNT), body);
        let rejected = response.map_err(|fault| format!("{}: {}", fault.code, fault.message));
        assert_eq!(rejected, Err(expected.to_owned()));
    }
}

/// Stores a share that leaves room for one more principal in the account.
fn leave_room_for_one_principal(test: &TestRam) {
    let principals = vec![PrincipalRecord::default(); PRINCIPALS_PER_ACCOUNT_MAX - 1];
    let record = ShareRecord { format: FORMAT, share_id: "s".to_owned(), principals, ..ShareRecord::default() };
    let row = Key::of(Table::Shares, &ACCOUNT.parse().expect("an account")).text("s");
    test.commit(|writes| writes.put_message(row, &record));
}

#[test]
fn an_associated_principal_counts_once_at_the_limit() {
    let test = TestRam::new();
    leave_room_for_one_principal(&test);
    let share = test.share(OTHER_ACCOUNT);

    let again = json!({"resourceShareArn": share, "principals": [OTHER_ACCOUNT]});
    test.run_by(ACCOUNT, "AssociateResourceShare", again).expect("it needs no more room");
}

#[test]
fn an_associated_resource_counts_once_at_the_limit() {
    let test = TestRam::new();
    let share_arn = test.share(OTHER_ACCOUNT);
    let (_, id) = share_arn.rsplit_once('/').expect("the ARN ends in an id");
    let share = crate::tables::share_id(&ACCOUNT.parse().expect("an account"), id);
    // Fill the share, which already has one resource.
    test.commit(|writes| {
        for number in 1..RESOURCES_MAX {
            let resource = SharedResource::new(&share.owner, "ssm", format!("parameter/{number}"));
            share.add_resource(writes, &resource, &[], "", test.now());
        }
    });
    let associate = |resource: &str| {
        let body = json!({"resourceShareArn": share_arn, "resourceArns": [resource]});
        test.run_by(ACCOUNT, "AssociateResourceShare", body).map(drop)
    };

    test.set_feature_level(2);
    assert_eq!(associate(PARAMETER), Err("ResourceShareLimitExceededException"), "as on older nodes");
    test.finish_upgrade();
    assert_eq!(associate(PARAMETER), Ok(()));

    let key = test.kms(&test.call(ACCOUNT), "CreateKey", json!({})).expect("created");
    let key_arn = key["KeyMetadata"]["Arn"].as_str().expect("an ARN");
    assert_eq!(associate(key_arn), Err("ResourceShareLimitExceededException"));
}

#[test]
fn the_principals_of_all_shares_are_limited() {
    let test = TestRam::new();
    leave_room_for_one_principal(&test);

    let share = |principals: &[&str]| {
        test.run_by(ACCOUNT, "CreateResourceShare", json!({"name": "n", "principals": principals})).map(drop)
    };
    assert_eq!(share(&[OTHER_ACCOUNT]), Ok(()));
    assert_eq!(share(&[OTHER_ACCOUNT]), Err("ResourceShareLimitExceededException"));
    assert_eq!(share(&[]), Ok(()));
}

#[test]
fn shares_have_short_names_and_tokens() {
    let test = TestRam::new();
    let share = test.share(OTHER_ACCOUNT);
    let name = "n".repeat(NAME_CHARACTERS_MAX);
    let token = "t".repeat(CLIENT_TOKEN_CHARACTERS_MAX);
    let create = |name: &str, token: &str| ("CreateResourceShare", json!({"name": name, "clientToken": token}));
    let rename = |name: &str| ("UpdateResourceShare", json!({"resourceShareArn": share, "name": name}));
    let invalid = Err("InvalidParameterException");

    for ((operation, body), expected) in [
        (create(&name, &token), Ok(())),
        (create(&format!("{name}n"), "t"), invalid),
        (create("n", &format!("{token}t")), invalid),
        (rename(&name), Ok(())),
        (rename(&format!("{name}n")), invalid),
        (rename(""), invalid),
    ] {
        assert_eq!(test.run_by(ACCOUNT, operation, body.clone()).map(drop), expected, "{operation} {body}");
    }
}

/// An account can have 5,000 shares of 8 MB in total, so a scan would be slow.
#[test]
fn a_new_share_reads_no_others() {
    let test = TestRam::new();
    // This row cannot be decoded, so the calls succeed only if they do not read it.
    let row = Key::of(Table::Shares, &ACCOUNT.parse().expect("an account")).text("unreadable");
    test.commit(|writes| writes.put(row, [0xff]));

    let create = || {
        let created = test.run_by(ACCOUNT, "CreateResourceShare", json!({"name": "n", "clientToken": "t"}));
        created.expect("created")["resourceShare"]["resourceShareArn"].clone()
    };

    // The same client token finds the first share without a scan, until that share is deleted.
    let first = create();
    assert_eq!(create(), first);
    test.run_by(ACCOUNT, "DeleteResourceShare", json!({"resourceShareArn": first})).expect("deleted");
    assert_ne!(create(), first);
}

#[test]
fn the_shares_of_an_account_have_a_limited_size() {
    let test = TestRam::new();
    let share = test.share(OTHER_ACCOUNT);
    // Store a share that leaves less than 1,000 bytes: enough for one tag, but not for five or for 20 principals.
    let name = "n".repeat(SHARES_BYTES_MAX - 1_000);
    let record = ShareRecord { format: FORMAT, share_id: "s".to_owned(), name, ..ShareRecord::default() };
    let row = Key::of(Table::Shares, &ACCOUNT.parse().expect("an account")).text("s");
    test.commit(|writes| writes.put_message(row, &record));

    let tags: Vec<Value> = (0..5).map(|key| json!({"key": key.to_string(), "value": "v".repeat(250)})).collect();
    let principals: Vec<String> = (0..20).map(|number| format!("{number:012}")).collect();
    let limit = Err("ResourceShareLimitExceededException");
    for (operation, body, expected) in [
        ("CreateResourceShare", json!({"name": "n", "tags": tags}), limit),
        ("TagResource", json!({"resourceShareArn": share, "tags": tags}), limit),
        ("AssociateResourceShare", json!({"resourceShareArn": share, "principals": principals}), limit),
        ("TagResource", json!({"resourceShareArn": share, "tags": tags[..1]}), Ok(())),
        ("UntagResource", json!({"resourceShareArn": share, "tagKeys": ["0"]}), Ok(())),
    ] {
        assert_eq!(test.run_by(ACCOUNT, operation, body).map(drop), expected, "{operation}");
    }
}
