//! Customer managed policies with their versions, and AWS's own.

use super::{Client, allow, check};
use expect_test::expect;
use serde_json::{Value, json};
use state_machine::feature_level;
use std::time::Duration;

#[test]
fn a_policy_comes_and_goes() {
    // Names are unique regardless of case and path, but an ARN must match both exactly.
    check(
        r#"
        CreatePolicy {"PolicyName": "Keys", "PolicyDocument": "{allow kms:*}", "Path": "/a/", "Description": "d", "Tags": [{"Key": "k", "Value": "v"}]}
        CreatePolicy {"PolicyName": "keys", "PolicyDocument": "{allow kms:*}"}
        CreatePolicy {"PolicyName": "none", "PolicyDocument": "{allow *:x}"}
        GetPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/a/Keys"}
        GetPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/Keys"}
        GetPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/a/keys"}
        GetPolicy {"PolicyArn": "arn:aws:iam::111122223333:user/a/Keys"}
        GetPolicy {"PolicyArn": "arn:aws:iam::444455556666:policy/a/Keys"}
        ListPolicies {"Scope": "Local"}
        ListPolicies {"Scope": "Local", "PathPrefix": "/b/"}
        DeletePolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/a/Keys"}
        DeletePolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/a/Keys"}
        "#,
        expect![[r#"
            CreatePolicy: {"Policy":{"PolicyName":"Keys","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/a/Keys","Path":"/a/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true,"Tags":[{"Key":"k","Value":"v"}]}}
            CreatePolicy: EntityAlreadyExists: A policy called keys already exists. Duplicate names are not allowed.
            CreatePolicy: MalformedPolicyDocument: Vendor * is not valid
            GetPolicy: {"Policy":{"PolicyName":"Keys","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/a/Keys","Path":"/a/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true,"Description":"d","Tags":[{"Key":"k","Value":"v"}]}}
            GetPolicy: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/Keys was not found.
            GetPolicy: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/a/keys was not found.
            GetPolicy: InvalidInput: ARN arn:aws:iam::111122223333:user/a/Keys is not valid.
            GetPolicy: AccessDeniedException: User: arn:aws:iam::111122223333:root is not authorized to perform: iam:GetPolicy on resource: policy arn:aws:iam::444455556666:policy/a/Keys because no resource-based policy allows the iam:GetPolicy action
            ListPolicies: {"Policies":[{"PolicyName":"Keys","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/a/Keys","Path":"/a/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true}],"IsTruncated":false}
            ListPolicies: {"Policies":[],"IsTruncated":false}
            DeletePolicy: {}
            DeletePolicy: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/a/Keys was not found.
        "#]],
    );
}

#[test]
fn the_default_version_decides() {
    // The default version cannot be deleted. The number of a deleted version, here v3, is not used again.
    let arn = r#""PolicyArn": "arn:aws:iam::111122223333:policy/p""#;
    let script = r#"
        CreatePolicy {"PolicyName": "p", "PolicyDocument": "{allow kms:*}"}
        CreatePolicyVersion {ARN, "PolicyDocument": "{allow ssm:*}"}
        CreatePolicyVersion {ARN, "PolicyDocument": "{allow sts:*}", "SetAsDefault": true}
        CreatePolicyVersion {ARN, "PolicyDocument": "{allow *:x}"}
        ListPolicyVersions {ARN}
        GetPolicyVersion {ARN, "VersionId": "v2"}
        GetPolicyVersion {ARN, "VersionId": "v4"}
        DeletePolicyVersion {ARN, "VersionId": "v3"}
        SetDefaultPolicyVersion {ARN, "VersionId": "v4"}
        SetDefaultPolicyVersion {ARN, "VersionId": "v2"}
        DeletePolicyVersion {ARN, "VersionId": "v3"}
        DeletePolicy {ARN}
        DeletePolicyVersion {ARN, "VersionId": "v1"}
        CreatePolicyVersion {ARN, "PolicyDocument": "{allow kms:*}"}
        GetPolicy {ARN}
        "#;
    check(
        &script.replace("ARN", arn),
        expect![[r#"
        CreatePolicy: {"Policy":{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true}}
        CreatePolicyVersion: {"PolicyVersion":{"VersionId":"v2","IsDefaultVersion":false}}
        CreatePolicyVersion: {"PolicyVersion":{"VersionId":"v3","IsDefaultVersion":true}}
        CreatePolicyVersion: MalformedPolicyDocument: Vendor * is not valid
        ListPolicyVersions: {"Versions":[{"VersionId":"v3","IsDefaultVersion":true},{"VersionId":"v2","IsDefaultVersion":false},{"VersionId":"v1","IsDefaultVersion":false}],"IsTruncated":false}
        GetPolicyVersion: {"PolicyVersion":{"Document":"%7B%22Version%22%3A%20%222012-10-17%22%2C%20%22Statement%22%3A%20%5B%7B%22Effect%22%3A%20%22Allow%22%2C%20%22Action%22%3A%20%22ssm%3A%2A%22%2C%20%22Resource%22%3A%20%22%2A%22%7D%5D%7D","VersionId":"v2","IsDefaultVersion":false}}
        GetPolicyVersion: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/p version v4 does not exist or is not attachable.
        DeletePolicyVersion: DeleteConflict: Cannot delete the default version of a policy.
        SetDefaultPolicyVersion: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/p version v4 does not exist or is not attachable.
        SetDefaultPolicyVersion: {}
        DeletePolicyVersion: {}
        DeletePolicy: DeleteConflict: This policy has more than one version. Before you delete a policy, you must delete the policy's versions. The default version is deleted with the policy.
        DeletePolicyVersion: {}
        CreatePolicyVersion: {"PolicyVersion":{"VersionId":"v4","IsDefaultVersion":false}}
        GetPolicy: {"Policy":{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v2","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true,"Tags":[]}}
    "#]],
    );
}

#[test]
fn a_policy_in_use_stays() {
    // DeletePolicy fails while the policy is attached, and also while it is only a permissions boundary.
    check(
        r#"
        CreatePolicy {"PolicyName": "p", "PolicyDocument": "{allow kms:*}"}
        CreateUser {"UserName": "Ann", "Path": "/a/", "PermissionsBoundary": "arn:aws:iam::111122223333:policy/p"}
        CreateGroup {"GroupName": "ops"}
        AttachGroupPolicy {"GroupName": "ops", "PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        AttachUserPolicy {"UserName": "ann", "PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        AttachUserPolicy {"UserName": "ann", "PolicyArn": "arn:aws:iam::111122223333:policy/P"}
        AttachUserPolicy {"UserName": "ann", "PolicyArn": "arn:aws-cn:iam::111122223333:policy/p"}
        GetPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        ListEntitiesForPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        ListEntitiesForPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p", "EntityFilter": "Group"}
        ListEntitiesForPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p", "PolicyUsageFilter": "PermissionsBoundary"}
        ListEntitiesForPolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p", "PathPrefix": "/a/"}
        ListPolicies {"OnlyAttached": true}
        ListPolicies {"Scope": "AWS", "OnlyAttached": true}
        DeletePolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        DetachGroupPolicy {"GroupName": "ops", "PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        DetachUserPolicy {"UserName": "ann", "PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        DeletePolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        DeleteUserPermissionsBoundary {"UserName": "ann"}
        DeletePolicy {"PolicyArn": "arn:aws:iam::111122223333:policy/p"}
        "#,
        expect![[r#"
            CreatePolicy: {"Policy":{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true}}
            CreateUser: {"User":{"Path":"/a/","UserName":"Ann","UserId":"AIDA…","Arn":"arn:aws:iam::111122223333:user/a/Ann","PermissionsBoundary":{"PermissionsBoundaryType":"Policy","PermissionsBoundaryArn":"arn:aws:iam::111122223333:policy/p"}}}
            CreateGroup: {"Group":{"Path":"/","GroupName":"ops","GroupId":"AGPA…","Arn":"arn:aws:iam::111122223333:group/ops"}}
            AttachGroupPolicy: {}
            AttachUserPolicy: {}
            AttachUserPolicy: NoSuchEntity: Policy arn:aws:iam::111122223333:policy/P does not exist or is not attachable.
            AttachUserPolicy: NoSuchEntity: Policy arn:aws-cn:iam::111122223333:policy/p does not exist or is not attachable.
            GetPolicy: {"Policy":{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v1","AttachmentCount":2,"PermissionsBoundaryUsageCount":1,"IsAttachable":true,"Tags":[]}}
            ListEntitiesForPolicy: {"PolicyGroups":[{"GroupName":"ops","GroupId":"AGPA…"}],"PolicyUsers":[{"UserName":"Ann","UserId":"AIDA…"}],"PolicyRoles":[],"IsTruncated":false}
            ListEntitiesForPolicy: {"PolicyGroups":[{"GroupName":"ops","GroupId":"AGPA…"}],"PolicyUsers":[],"PolicyRoles":[],"IsTruncated":false}
            ListEntitiesForPolicy: {"PolicyGroups":[],"PolicyUsers":[{"UserName":"Ann","UserId":"AIDA…"}],"PolicyRoles":[],"IsTruncated":false}
            ListEntitiesForPolicy: {"PolicyGroups":[],"PolicyUsers":[{"UserName":"Ann","UserId":"AIDA…"}],"PolicyRoles":[],"IsTruncated":false}
            ListPolicies: {"Policies":[{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v1","AttachmentCount":2,"PermissionsBoundaryUsageCount":1,"IsAttachable":true}],"IsTruncated":false}
            ListPolicies: {"Policies":[],"IsTruncated":false}
            DeletePolicy: DeleteConflict: Cannot delete a policy attached to entities.
            DetachGroupPolicy: {}
            DetachUserPolicy: {}
            DeletePolicy: DeleteConflict: Cannot delete a policy attached to entities.
            DeleteUserPermissionsBoundary: {}
            DeletePolicy: {}
        "#]],
    );
}

#[test]
fn policies_of_aws_cannot_be_changed() {
    check(
        r#"
        GetPolicy {"PolicyArn": "arn:aws:iam::aws:policy/job-function/ViewOnlyAccess"}
        GetPolicy {"PolicyArn": "arn:aws:iam::aws:policy/ViewOnlyAccess"}
        GetPolicyVersion {"PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess", "VersionId": "v1"}
        ListPolicyVersions {"PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess"}
        DeletePolicy {"PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess"}
        TagPolicy {"PolicyArn": "arn:aws:iam::aws:policy/AdministratorAccess", "Tags": [{"Key": "k", "Value": "v"}]}
        "#,
        expect![[r#"
            GetPolicy: {"Policy":{"PolicyName":"ViewOnlyAccess","PolicyId":"ANPA…","Arn":"arn:aws:iam::aws:policy/job-function/ViewOnlyAccess","Path":"/job-function/","DefaultVersionId":"v46","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true,"Description":"This policy grants permissions to view resources and basic metadata across all AWS services.","Tags":[]}}
            GetPolicy: NoSuchEntity: Policy arn:aws:iam::aws:policy/ViewOnlyAccess was not found.
            GetPolicyVersion: {"PolicyVersion":{"Document":"%7B%0A%20%22Version%22%3A%20%222012-10-17%22%2C%0A%20%22Statement%22%3A%20%5B%0A%20%20%7B%0A%20%20%20%22Effect%22%3A%20%22Allow%22%2C%0A%20%20%20%22Action%22%3A%20%22%2A%22%2C%0A%20%20%20%22Resource%22%3A%20%22%2A%22%0A%20%20%7D%0A%20%5D%0A%7D%0A","VersionId":"v1","IsDefaultVersion":true}}
            ListPolicyVersions: {"Versions":[{"VersionId":"v1","IsDefaultVersion":true}],"IsTruncated":false}
            DeletePolicy: AccessDeniedException: Policy is outside your own account.
            TagPolicy: AccessDeniedException: Policy is outside your own account.
        "#]],
    );
}

#[test]
fn policies_have_tags() {
    let arn = r#""PolicyArn": "arn:aws:iam::111122223333:policy/p""#;
    let script = r#"
        CreatePolicy {"PolicyName": "p", "PolicyDocument": "{allow kms:*}"}
        TagPolicy {ARN, "Tags": [{"Key": "b", "Value": "1"}, {"Key": "a", "Value": "2"}]}
        TagPolicy {ARN, "Tags": [{"Key": "B", "Value": "3"}]}
        TagPolicy {ARN, "Tags": [{"Key": "aws:x", "Value": "3"}]}
        ListPolicyTags {ARN}
        UntagPolicy {ARN, "TagKeys": ["b", "c"]}
        ListPolicyTags {ARN}
        "#;
    check(
        &script.replace("ARN", arn),
        expect![[r#"
        CreatePolicy: {"Policy":{"PolicyName":"p","PolicyId":"ANPA…","Arn":"arn:aws:iam::111122223333:policy/p","Path":"/","DefaultVersionId":"v1","AttachmentCount":0,"PermissionsBoundaryUsageCount":0,"IsAttachable":true}}
        TagPolicy: {}
        TagPolicy: {}
        TagPolicy: InvalidInput: System tag keys cannot be changed. (aws: prefix is reserved for internal use)
        ListPolicyTags: {"Tags":[{"Key":"B","Value":"3"},{"Key":"a","Value":"2"}],"IsTruncated":false}
        UntagPolicy: {}
        ListPolicyTags: {"Tags":[{"Key":"a","Value":"2"}],"IsTruncated":false}
    "#]],
    );
}

#[test]
fn a_changed_policy_changes_its_users_permissions() {
    let mut client = Client::new();
    let arn = "arn:aws:iam::111122223333:policy/p";
    let mut root = |operation: &str, body: Value| client.as_root(operation, body).expect(operation);
    root("CreatePolicy", json!({"PolicyName": "p", "PolicyDocument": allow("iam:GetUser")}));
    root("CreatePolicyVersion", json!({"PolicyArn": arn, "PolicyDocument": allow("kms:*")}));
    root("CreateUser", json!({"UserName": "ann"}));
    root("CreateAccessKey", json!({"UserName": "ann"}));
    root("AttachUserPolicy", json!({"UserName": "ann", "PolicyArn": arn}));

    // Only v1 allows GetUser.
    for (version, expected) in [("v1", true), ("v2", false), ("v1", true)] {
        client.as_root("SetDefaultPolicyVersion", json!({"PolicyArn": arn, "VersionId": version})).expect("set");
        assert_eq!(client.call(Some("ann"), "GetUser", json!({})).is_ok(), expected, "{version}");
    }
}

/// <https://docs.aws.amazon.com/IAM/latest/APIReference/API_Policy.html>
#[test]
fn the_update_date_is_that_of_the_newest_version() {
    let mut client = Client::new();
    let arn = json!({"PolicyArn": "arn:aws:iam::111122223333:policy/p"});
    let with = |name: &str, value: String| json!({"PolicyArn": arn["PolicyArn"], name: value});
    let mut root = |operation: &str, body: Value| client.as_root(operation, body).expect(operation);
    root("CreatePolicy", json!({"PolicyName": "p", "PolicyDocument": allow("kms:*")}));
    let newest = root("CreatePolicyVersion", with("PolicyDocument", allow("ssm:*")));

    // A later change of the default version must not move the date.
    std::thread::sleep(Duration::from_millis(2)); // dates have milliseconds
    root("SetDefaultPolicyVersion", with("VersionId", "v2".to_owned()));
    assert_eq!(root("GetPolicy", arn.clone())["Policy"]["UpdateDate"], newest["PolicyVersion"]["CreateDate"]);
}

#[test]
fn quotas_are_those_of_aws() {
    let mut client = Client::new();
    let arn = "arn:aws:iam::111122223333:policy/p";
    // A document has `length` characters that count, and 9,000 more spaces that must not count.
    let empty = allow("kms:").split_whitespace().collect::<String>().len();
    let document = |length: usize| allow(&format!("kms:{}", "a".repeat(length - empty))) + &" ".repeat(9_000);
    let mut call = |operation: &str, body: Value| client.as_root(operation, body).map(drop);
    let create = |length: usize| json!({"PolicyName": "p", "PolicyDocument": document(length)});
    let too_long = Err("LimitExceeded: Cannot exceed quota for PolicySize: 6144".to_owned());

    // The size limit applies to the first version and to later ones.
    assert_eq!(call("CreatePolicy", create(6_145)), too_long);
    assert_eq!(call("CreatePolicy", create(6_144)), Ok(()));

    let version = |length: usize| json!({"PolicyArn": arn, "PolicyDocument": document(length)});
    assert_eq!(call("CreatePolicyVersion", version(6_145)), too_long);

    // Four more versions reach the limit of five. A deletion makes room again.
    for _ in 0..4 {
        assert_eq!(call("CreatePolicyVersion", version(100)), Ok(()));
    }
    let rejected = call("CreatePolicyVersion", version(100)).expect_err("a sixth version");
    assert!(rejected.starts_with("LimitExceeded: A managed policy can have up to 5 versions."), "{rejected}");
    assert_eq!(call("DeletePolicyVersion", json!({"PolicyArn": arn, "VersionId": "v2"})), Ok(()));
    assert_eq!(call("CreatePolicyVersion", version(100)), Ok(()));
}

#[test]
fn grants_have_their_own_limit_from_their_feature_level_on() {
    let mut client = Client::new();
    client.cluster.set_feature_level(feature_level::GRANTS_COUNTED_APART - 1);
    client.as_root("CreateUser", json!({"UserName": "ann"})).expect("created");
    client.as_root("CreateGroup", json!({"GroupName": "ann"})).expect("created");

    // Attaches new policies until one is rejected. Returns their number and the error.
    let mut number = 0;
    let mut fill = |client: &mut Client, entity: &str, path: &str| {
        let mut count = 0;
        loop {
            number += 1;
            let body = json!({"PolicyName": format!("p{number}"), "Path": path, "PolicyDocument": allow("kms:*")});
            let policy = client.as_root("CreatePolicy", body).expect("created");
            let body = json!({format!("{entity}Name"): "ann", "PolicyArn": policy["Policy"]["Arn"]});
            match client.as_root(&format!("Attach{entity}Policy"), body) {
                Ok(_) => count += 1,
                Err(error) => {
                    return format!("{count}, {}", error.replace("LimitExceeded: Cannot exceed quota for ", ""));
                }
            }
        }
    };
    assert_eq!(fill(&mut client, "User", "/lockstep-access/"), "10, PoliciesPerUser: 10");

    client.cluster.set_feature_level(feature_level::GRANTS_COUNTED_APART);
    assert_eq!(fill(&mut client, "User", "/lockstep-access/"), "90, GrantsPerUser: 100");
    assert_eq!(fill(&mut client, "User", "/"), "10, PoliciesPerUser: 10");
    assert_eq!(fill(&mut client, "Group", "/lockstep-access/"), "10, PoliciesPerGroup: 10");
}

#[test]
fn pages_of_policies_follow_each_other() {
    let mut client = Client::new();
    for number in 0..5 {
        let body = json!({"PolicyName": format!("p{number}"), "PolicyDocument": allow("kms:*")});
        client.as_root("CreatePolicy", body).expect("created");
    }

    // Collects the names from all pages of this size.
    let mut names = |size: usize, prefix: &str| {
        let mut names = Vec::new();
        let mut body = json!({"MaxItems": size, "PathPrefix": prefix});
        loop {
            let response = client.as_root("ListPolicies", body.clone()).expect("a page");
            let page = response["Policies"].as_array().expect("a list").clone();
            assert!(page.len() <= size);
            names.extend(page.into_iter().map(|policy| policy["PolicyName"].to_string()));
            if response["IsTruncated"] == json!(false) {
                return names;
            }
            body["Marker"] = response["Marker"].clone();
        }
    };

    // The list includes the AWS managed policies, so it exceeds one page.
    let all = names(1_000, "/");
    // The order of the example of `aws iam list-policies`.
    let first = ["p0", "p1", "p2", "p3", "p4", "AdministratorAccess", "PowerUserAccess"];
    assert!(all.len() > 1_000 && all.starts_with(&first.map(|name| format!("\"{name}\""))), "{all:?}");

    // The page size does not change the result.
    assert_eq!(names(300, "/"), all);
    let few = names(1_000, "/job-function/");
    for size in [1, 3, 7] {
        assert_eq!(names(size, "/job-function/"), few);
    }
}
