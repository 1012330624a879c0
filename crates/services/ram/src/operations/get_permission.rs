//! GetPermission: the actions that a permission allows.
//!
//! <https://docs.aws.amazon.com/ram/latest/APIReference/API_GetPermission.html>

use crate::permission::{self, Permission, VERSION};
use crate::{Ram, RamError};
use operation::{Call, Conditions, Resource, ResourceArn, one};
use proto::ram::v1::{
    GetPermissionRequest, GetPermissionResponse, PermissionFeatureSet, PermissionStatus, PermissionType,
    ResourceSharePermissionDetail,
};
use serde_json::json;
use state_machine::Partition;
use std::sync::Arc;

pub(crate) async fn run(
    ram: Arc<Ram>,
    call: Call,
    request: GetPermissionRequest,
) -> Result<GetPermissionResponse, RamError> {
    let text = request.permission_arn.unwrap_or_default();
    let partition = Partition::of(&call.region);
    let permission = permission::find(&text, &partition)?;
    let arn = ResourceArn::aws_managed(operation::ResourceType::SharePermission, &partition, permission.name);

    let conditions = |key: &str| match key {
        "ram:PermissionArn" => one(&arn),
        "ram:PermissionResourceType" => one(permission.kind.name()),
        _ => None,
    };
    let view = ram.host.read().await?;
    ram.host.check(&*view, &call, "ram:GetPermission", Resource::untagged(&arn), Conditions::of(&conditions))?;

    if let Some(version) = request.permission_version.filter(|version| *version != VERSION) {
        return Err(RamError::Unknown { what: format!("Version {version} of permission {arn}") });
    }
    if !request.permission_template_parameters.is_empty() {
        return Err(RamError::invalid("The permission has no template parameters."));
    }
    Ok(GetPermissionResponse { permission: Some(shown(permission, &partition)) })
}

fn shown(permission: &Permission, partition: &Partition) -> ResourceSharePermissionDetail {
    let mut statement = json!({"Effect": "Allow", "Action": permission.actions});
    if let Some(condition) = permission.condition() {
        statement["Condition"] = condition;
    }
    ResourceSharePermissionDetail {
        arn: Some(permission.arn(partition)),
        version: Some(VERSION.to_string()),
        default_version: Some(true),
        name: Some(permission.name.to_owned()),
        resource_type: Some(permission.kind.name().to_owned()),
        permission: Some(statement.to_string()),
        is_resource_type_default: Some(permission.is_default),
        permission_type: Some(PermissionType::AwsManaged.into()),
        feature_set: Some(PermissionFeatureSet::Standard.into()),
        status: Some(PermissionStatus::Attachable.into()),
        ..ResourceSharePermissionDetail::default()
    }
}

#[cfg(test)]
mod tests {
    use crate::tests::{ACCOUNT, TestRam};
    use expect_test::expect;
    use serde_json::{Value, json};

    const ARN: &str = "arn:aws:ram::aws:permission/AWSRAMDefaultPermissionSSMParameterReadOnly";

    #[test]
    fn a_permission_shows_its_actions() {
        let test = TestRam::new();
        let get = |body: Value| test.run_by(ACCOUNT, "GetPermission", body);
        let found = get(json!({"permissionArn": ARN, "permissionVersion": 1})).expect("found");
        expect![[r#"{"Effect":"Allow","Action":["ssm:DescribeParameters","ssm:GetParameter","ssm:GetParameters"]}"#]]
            .assert_eq(found["permission"]["permission"].as_str().expect("a text"));
        let issuance = "AWSRAMSubordinateCACertificatePathLen0IssuanceCertificateAuthority";
        let found = get(json!({"permissionArn": format!("arn:aws:ram::aws:permission/{issuance}")})).expect("found");
        let statement = found["permission"]["permission"].as_str().expect("a text");
        let template = "arn:aws:acm-pca:::template/SubordinateCACertificate_PathLen0/V1";
        assert!(statement.contains(template), "{statement}");
        let parameters = json!([{"name": "a", "values": ["b"]}]);
        for (body, expected) in [
            (json!({"permissionArn": "x"}), "MalformedArnException"),
            (json!({"permissionArn": format!("{ARN}s")}), "UnknownResourceException"),
            (json!({"permissionArn": ARN, "permissionVersion": 2}), "UnknownResourceException"),
            (json!({"permissionArn": ARN, "permissionTemplateParameters": parameters}), "InvalidParameterException"),
        ] {
            assert_eq!(get(body.clone()), Err(expected), "{body}");
        }
    }
}
