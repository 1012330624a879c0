//! The authorization requests of operations, and the condition keys that policies can use.
//!
//! <https://docs.aws.amazon.com/service-authorization/latest/reference/list_awssystemsmanager.html>

use super::{ACCOUNT, TestSsm};
use crate::Ssm;
use expect_test::expect;
use serde_json::{Value, json};

const CONDITIONS: [&str; 6] =
    ["aws:ResourceTag/team", "aws:RequestTag/team", "aws:TagKeys", "ssm:Overwrite", "ssm:Recursive", "kms:ViaService"];

#[test]
fn authorization_requests_name_action_resource_and_condition_keys() {
    let test = TestSsm::new();
    let run = |operation: &str, body: Value| {
        testkit::one::<Ssm>(operation, &test.service(), test.call(ACCOUNT), body).expect(operation)
    };
    let asked = test.asked(&CONDITIONS, || {
        let tags = json!([{"Key": "team", "Value": "x"}]);
        run("PutParameter", json!({"Name": "/a/b", "Value": "v", "Type": "SecureString", "Tags": tags}));
        run("GetParameter", json!({"Name": "/a/b", "WithDecryption": true}));
        run("GetParametersByPath", json!({"Path": "/a", "Recursive": true}));
        run("PutParameter", json!({"Name": "/a/b", "Value": "w", "Overwrite": true}));
        run("RemoveTagsFromResource", json!({"ResourceType": "Parameter", "ResourceId": "/a/b", "TagKeys": ["team"]}));
        run("DeleteParameter", json!({"Name": "/a/b"}));
    });

    // One line per authorization request: the action, the resource, and those of `CONDITIONS` that are set.
    expect![[r#"
        ssm:PutParameter arn:aws:ssm:us-east-1:111122223333:parameter/a/b aws:RequestTag/team=x aws:TagKeys=team ssm:Overwrite=false
        ssm:AddTagsToResource arn:aws:ssm:us-east-1:111122223333:parameter/a/b aws:RequestTag/team=x aws:TagKeys=team ssm:Overwrite=false
        kms:Encrypt arn:aws:kms:us-east-1:111122223333:key/<key id> kms:ViaService=ssm.us-east-1.amazonaws.com
        ssm:GetParameter arn:aws:ssm:us-east-1:111122223333:parameter/a/b aws:ResourceTag/team=x
        kms:Decrypt arn:aws:kms:us-east-1:111122223333:key/<key id> kms:ViaService=ssm.us-east-1.amazonaws.com
        ssm:GetParametersByPath arn:aws:ssm:us-east-1:111122223333:parameter/a ssm:Recursive=true
        ssm:GetParametersByPath arn:aws:ssm:us-east-1:111122223333:parameter/a ssm:Recursive=true
        ssm:PutParameter arn:aws:ssm:us-east-1:111122223333:parameter/a/b aws:ResourceTag/team=x ssm:Overwrite=true
        kms:Encrypt arn:aws:kms:us-east-1:111122223333:key/<key id> kms:ViaService=ssm.us-east-1.amazonaws.com
        ssm:RemoveTagsFromResource arn:aws:ssm:us-east-1:111122223333:parameter/a/b aws:ResourceTag/team=x aws:TagKeys=team
        ssm:DeleteParameter arn:aws:ssm:us-east-1:111122223333:parameter/a/b"#]].assert_eq(&asked.join("\n"));
}
