//! The operations of iam.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::iam::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "iam",
    target_prefix: "",
    grpc_service: "",
    api_version: "2010-05-08",
    xml_namespace: "https://iam.amazonaws.com/doc/2010-05-08/",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 126] = [
    OperationInfo { name: "AddClientIDToOpenIDConnectProvider", has_output: false, http: None },
    OperationInfo { name: "AddRoleToInstanceProfile", has_output: false, http: None },
    OperationInfo { name: "AddUserToGroup", has_output: false, http: None },
    OperationInfo { name: "AttachGroupPolicy", has_output: false, http: None },
    OperationInfo { name: "AttachRolePolicy", has_output: false, http: None },
    OperationInfo { name: "AttachUserPolicy", has_output: false, http: None },
    OperationInfo { name: "CreateAccessKey", has_output: true, http: None },
    OperationInfo { name: "CreateAccountAlias", has_output: false, http: None },
    OperationInfo { name: "CreateGroup", has_output: true, http: None },
    OperationInfo { name: "CreateInstanceProfile", has_output: true, http: None },
    OperationInfo { name: "CreateOpenIDConnectProvider", has_output: true, http: None },
    OperationInfo { name: "CreatePolicy", has_output: true, http: None },
    OperationInfo { name: "CreatePolicyVersion", has_output: true, http: None },
    OperationInfo { name: "CreateRole", has_output: true, http: None },
    OperationInfo { name: "CreateServiceLinkedRole", has_output: true, http: None },
    OperationInfo { name: "CreateUser", has_output: true, http: None },
    OperationInfo { name: "CreateVirtualMFADevice", has_output: true, http: None },
    OperationInfo { name: "DeactivateMFADevice", has_output: false, http: None },
    OperationInfo { name: "DeleteAccessKey", has_output: false, http: None },
    OperationInfo { name: "DeleteAccountAlias", has_output: false, http: None },
    OperationInfo { name: "DeleteAccountPasswordPolicy", has_output: false, http: None },
    OperationInfo { name: "DeleteGroup", has_output: false, http: None },
    OperationInfo { name: "DeleteGroupPolicy", has_output: false, http: None },
    OperationInfo { name: "DeleteInstanceProfile", has_output: false, http: None },
    OperationInfo { name: "DeleteLoginProfile", has_output: false, http: None },
    OperationInfo { name: "DeleteOpenIDConnectProvider", has_output: false, http: None },
    OperationInfo { name: "DeletePolicy", has_output: false, http: None },
    OperationInfo { name: "DeletePolicyVersion", has_output: false, http: None },
    OperationInfo { name: "DeleteRole", has_output: false, http: None },
    OperationInfo { name: "DeleteRolePermissionsBoundary", has_output: false, http: None },
    OperationInfo { name: "DeleteRolePolicy", has_output: false, http: None },
    OperationInfo { name: "DeleteServiceLinkedRole", has_output: true, http: None },
    OperationInfo { name: "DeleteUser", has_output: false, http: None },
    OperationInfo { name: "DeleteUserPermissionsBoundary", has_output: false, http: None },
    OperationInfo { name: "DeleteUserPolicy", has_output: false, http: None },
    OperationInfo { name: "DeleteVirtualMFADevice", has_output: false, http: None },
    OperationInfo { name: "DetachGroupPolicy", has_output: false, http: None },
    OperationInfo { name: "DetachRolePolicy", has_output: false, http: None },
    OperationInfo { name: "DetachUserPolicy", has_output: false, http: None },
    OperationInfo { name: "EnableMFADevice", has_output: false, http: None },
    OperationInfo { name: "GenerateCredentialReport", has_output: true, http: None },
    OperationInfo { name: "GetAccessKeyLastUsed", has_output: true, http: None },
    OperationInfo { name: "GetAccountAuthorizationDetails", has_output: true, http: None },
    OperationInfo { name: "GetAccountPasswordPolicy", has_output: true, http: None },
    OperationInfo { name: "GetAccountSummary", has_output: true, http: None },
    OperationInfo { name: "GetContextKeysForCustomPolicy", has_output: true, http: None },
    OperationInfo { name: "GetContextKeysForPrincipalPolicy", has_output: true, http: None },
    OperationInfo { name: "GetCredentialReport", has_output: true, http: None },
    OperationInfo { name: "GetGroup", has_output: true, http: None },
    OperationInfo { name: "GetGroupPolicy", has_output: true, http: None },
    OperationInfo { name: "GetInstanceProfile", has_output: true, http: None },
    OperationInfo { name: "GetLoginProfile", has_output: true, http: None },
    OperationInfo { name: "GetMFADevice", has_output: true, http: None },
    OperationInfo { name: "GetOpenIDConnectProvider", has_output: true, http: None },
    OperationInfo { name: "GetPolicy", has_output: true, http: None },
    OperationInfo { name: "GetPolicyVersion", has_output: true, http: None },
    OperationInfo { name: "GetRole", has_output: true, http: None },
    OperationInfo { name: "GetRolePolicy", has_output: true, http: None },
    OperationInfo { name: "GetServiceLinkedRoleDeletionStatus", has_output: true, http: None },
    OperationInfo { name: "GetUser", has_output: true, http: None },
    OperationInfo { name: "GetUserPolicy", has_output: true, http: None },
    OperationInfo { name: "ListAccessKeys", has_output: true, http: None },
    OperationInfo { name: "ListAccountAliases", has_output: true, http: None },
    OperationInfo { name: "ListAttachedGroupPolicies", has_output: true, http: None },
    OperationInfo { name: "ListAttachedRolePolicies", has_output: true, http: None },
    OperationInfo { name: "ListAttachedUserPolicies", has_output: true, http: None },
    OperationInfo { name: "ListEntitiesForPolicy", has_output: true, http: None },
    OperationInfo { name: "ListGroupPolicies", has_output: true, http: None },
    OperationInfo { name: "ListGroups", has_output: true, http: None },
    OperationInfo { name: "ListGroupsForUser", has_output: true, http: None },
    OperationInfo { name: "ListInstanceProfileTags", has_output: true, http: None },
    OperationInfo { name: "ListInstanceProfiles", has_output: true, http: None },
    OperationInfo { name: "ListInstanceProfilesForRole", has_output: true, http: None },
    OperationInfo { name: "ListMFADeviceTags", has_output: true, http: None },
    OperationInfo { name: "ListMFADevices", has_output: true, http: None },
    OperationInfo { name: "ListOpenIDConnectProviderTags", has_output: true, http: None },
    OperationInfo { name: "ListOpenIDConnectProviders", has_output: true, http: None },
    OperationInfo { name: "ListPolicies", has_output: true, http: None },
    OperationInfo { name: "ListPoliciesGrantingServiceAccess", has_output: true, http: None },
    OperationInfo { name: "ListPolicyTags", has_output: true, http: None },
    OperationInfo { name: "ListPolicyVersions", has_output: true, http: None },
    OperationInfo { name: "ListRolePolicies", has_output: true, http: None },
    OperationInfo { name: "ListRoleTags", has_output: true, http: None },
    OperationInfo { name: "ListRoles", has_output: true, http: None },
    OperationInfo { name: "ListSAMLProviders", has_output: true, http: None },
    OperationInfo { name: "ListSSHPublicKeys", has_output: true, http: None },
    OperationInfo { name: "ListServerCertificates", has_output: true, http: None },
    OperationInfo { name: "ListServiceSpecificCredentials", has_output: true, http: None },
    OperationInfo { name: "ListSigningCertificates", has_output: true, http: None },
    OperationInfo { name: "ListUserPolicies", has_output: true, http: None },
    OperationInfo { name: "ListUserTags", has_output: true, http: None },
    OperationInfo { name: "ListUsers", has_output: true, http: None },
    OperationInfo { name: "ListVirtualMFADevices", has_output: true, http: None },
    OperationInfo { name: "PutGroupPolicy", has_output: false, http: None },
    OperationInfo { name: "PutRolePermissionsBoundary", has_output: false, http: None },
    OperationInfo { name: "PutRolePolicy", has_output: false, http: None },
    OperationInfo { name: "PutUserPermissionsBoundary", has_output: false, http: None },
    OperationInfo { name: "PutUserPolicy", has_output: false, http: None },
    OperationInfo { name: "RemoveClientIDFromOpenIDConnectProvider", has_output: false, http: None },
    OperationInfo { name: "RemoveRoleFromInstanceProfile", has_output: false, http: None },
    OperationInfo { name: "RemoveUserFromGroup", has_output: false, http: None },
    OperationInfo { name: "ResyncMFADevice", has_output: false, http: None },
    OperationInfo { name: "SetDefaultPolicyVersion", has_output: false, http: None },
    OperationInfo { name: "SetSecurityTokenServicePreferences", has_output: false, http: None },
    OperationInfo { name: "SimulateCustomPolicy", has_output: true, http: None },
    OperationInfo { name: "SimulatePrincipalPolicy", has_output: true, http: None },
    OperationInfo { name: "TagInstanceProfile", has_output: false, http: None },
    OperationInfo { name: "TagMFADevice", has_output: false, http: None },
    OperationInfo { name: "TagOpenIDConnectProvider", has_output: false, http: None },
    OperationInfo { name: "TagPolicy", has_output: false, http: None },
    OperationInfo { name: "TagRole", has_output: false, http: None },
    OperationInfo { name: "TagUser", has_output: false, http: None },
    OperationInfo { name: "UntagInstanceProfile", has_output: false, http: None },
    OperationInfo { name: "UntagMFADevice", has_output: false, http: None },
    OperationInfo { name: "UntagOpenIDConnectProvider", has_output: false, http: None },
    OperationInfo { name: "UntagPolicy", has_output: false, http: None },
    OperationInfo { name: "UntagRole", has_output: false, http: None },
    OperationInfo { name: "UntagUser", has_output: false, http: None },
    OperationInfo { name: "UpdateAccessKey", has_output: false, http: None },
    OperationInfo { name: "UpdateAccountPasswordPolicy", has_output: false, http: None },
    OperationInfo { name: "UpdateAssumeRolePolicy", has_output: false, http: None },
    OperationInfo { name: "UpdateGroup", has_output: false, http: None },
    OperationInfo { name: "UpdateOpenIDConnectProviderThumbprint", has_output: false, http: None },
    OperationInfo { name: "UpdateRole", has_output: true, http: None },
    OperationInfo { name: "UpdateRoleDescription", has_output: true, http: None },
    OperationInfo { name: "UpdateUser", has_output: false, http: None },
];

impl Operation for v1::AddClientIdToOpenIdConnectProviderRequest {
    type Output = v1::AddClientIdToOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AddClientIDToOpenIDConnectProvider";
}

impl Operation for v1::AddRoleToInstanceProfileRequest {
    type Output = v1::AddRoleToInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AddRoleToInstanceProfile";
}

impl Operation for v1::AddUserToGroupRequest {
    type Output = v1::AddUserToGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AddUserToGroup";
}

impl Operation for v1::AttachGroupPolicyRequest {
    type Output = v1::AttachGroupPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AttachGroupPolicy";
}

impl Operation for v1::AttachRolePolicyRequest {
    type Output = v1::AttachRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AttachRolePolicy";
}

impl Operation for v1::AttachUserPolicyRequest {
    type Output = v1::AttachUserPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "AttachUserPolicy";
}

impl Operation for v1::CreateAccessKeyRequest {
    type Output = v1::CreateAccessKeyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateAccessKey";
}

impl Operation for v1::CreateAccountAliasRequest {
    type Output = v1::CreateAccountAliasResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateAccountAlias";
}

impl Operation for v1::CreateGroupRequest {
    type Output = v1::CreateGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateGroup";
}

impl Operation for v1::CreateInstanceProfileRequest {
    type Output = v1::CreateInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateInstanceProfile";
}

impl Operation for v1::CreateOpenIdConnectProviderRequest {
    type Output = v1::CreateOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateOpenIDConnectProvider";
}

impl Operation for v1::CreatePolicyRequest {
    type Output = v1::CreatePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreatePolicy";
}

impl Operation for v1::CreatePolicyVersionRequest {
    type Output = v1::CreatePolicyVersionResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreatePolicyVersion";
}

impl Operation for v1::CreateRoleRequest {
    type Output = v1::CreateRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateRole";
}

impl Operation for v1::CreateServiceLinkedRoleRequest {
    type Output = v1::CreateServiceLinkedRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateServiceLinkedRole";
}

impl Operation for v1::CreateUserRequest {
    type Output = v1::CreateUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateUser";
}

impl Operation for v1::CreateVirtualMfaDeviceRequest {
    type Output = v1::CreateVirtualMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "CreateVirtualMFADevice";
}

impl Operation for v1::DeactivateMfaDeviceRequest {
    type Output = v1::DeactivateMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeactivateMFADevice";
}

impl Operation for v1::DeleteAccessKeyRequest {
    type Output = v1::DeleteAccessKeyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteAccessKey";
}

impl Operation for v1::DeleteAccountAliasRequest {
    type Output = v1::DeleteAccountAliasResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteAccountAlias";
}

impl Operation for v1::DeleteAccountPasswordPolicyRequest {
    type Output = v1::DeleteAccountPasswordPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteAccountPasswordPolicy";
}

impl Operation for v1::DeleteGroupRequest {
    type Output = v1::DeleteGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteGroup";
}

impl Operation for v1::DeleteGroupPolicyRequest {
    type Output = v1::DeleteGroupPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteGroupPolicy";
}

impl Operation for v1::DeleteInstanceProfileRequest {
    type Output = v1::DeleteInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteInstanceProfile";
}

impl Operation for v1::DeleteLoginProfileRequest {
    type Output = v1::DeleteLoginProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteLoginProfile";
}

impl Operation for v1::DeleteOpenIdConnectProviderRequest {
    type Output = v1::DeleteOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteOpenIDConnectProvider";
}

impl Operation for v1::DeletePolicyRequest {
    type Output = v1::DeletePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeletePolicy";
}

impl Operation for v1::DeletePolicyVersionRequest {
    type Output = v1::DeletePolicyVersionResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeletePolicyVersion";
}

impl Operation for v1::DeleteRoleRequest {
    type Output = v1::DeleteRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteRole";
}

impl Operation for v1::DeleteRolePermissionsBoundaryRequest {
    type Output = v1::DeleteRolePermissionsBoundaryResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteRolePermissionsBoundary";
}

impl Operation for v1::DeleteRolePolicyRequest {
    type Output = v1::DeleteRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteRolePolicy";
}

impl Operation for v1::DeleteServiceLinkedRoleRequest {
    type Output = v1::DeleteServiceLinkedRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteServiceLinkedRole";
}

impl Operation for v1::DeleteUserRequest {
    type Output = v1::DeleteUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteUser";
}

impl Operation for v1::DeleteUserPermissionsBoundaryRequest {
    type Output = v1::DeleteUserPermissionsBoundaryResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteUserPermissionsBoundary";
}

impl Operation for v1::DeleteUserPolicyRequest {
    type Output = v1::DeleteUserPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteUserPolicy";
}

impl Operation for v1::DeleteVirtualMfaDeviceRequest {
    type Output = v1::DeleteVirtualMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DeleteVirtualMFADevice";
}

impl Operation for v1::DetachGroupPolicyRequest {
    type Output = v1::DetachGroupPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DetachGroupPolicy";
}

impl Operation for v1::DetachRolePolicyRequest {
    type Output = v1::DetachRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DetachRolePolicy";
}

impl Operation for v1::DetachUserPolicyRequest {
    type Output = v1::DetachUserPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "DetachUserPolicy";
}

impl Operation for v1::EnableMfaDeviceRequest {
    type Output = v1::EnableMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "EnableMFADevice";
}

impl Operation for v1::GenerateCredentialReportRequest {
    type Output = v1::GenerateCredentialReportResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GenerateCredentialReport";
}

impl Operation for v1::GetAccessKeyLastUsedRequest {
    type Output = v1::GetAccessKeyLastUsedResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetAccessKeyLastUsed";
}

impl Operation for v1::GetAccountAuthorizationDetailsRequest {
    type Output = v1::GetAccountAuthorizationDetailsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetAccountAuthorizationDetails";
}

impl Operation for v1::GetAccountPasswordPolicyRequest {
    type Output = v1::GetAccountPasswordPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetAccountPasswordPolicy";
}

impl Operation for v1::GetAccountSummaryRequest {
    type Output = v1::GetAccountSummaryResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetAccountSummary";
}

impl Operation for v1::GetContextKeysForCustomPolicyRequest {
    type Output = v1::GetContextKeysForCustomPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetContextKeysForCustomPolicy";
}

impl Operation for v1::GetContextKeysForPrincipalPolicyRequest {
    type Output = v1::GetContextKeysForPrincipalPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetContextKeysForPrincipalPolicy";
}

impl Operation for v1::GetCredentialReportRequest {
    type Output = v1::GetCredentialReportResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetCredentialReport";
}

impl Operation for v1::GetGroupRequest {
    type Output = v1::GetGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetGroup";
}

impl Operation for v1::GetGroupPolicyRequest {
    type Output = v1::GetGroupPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetGroupPolicy";
}

impl Operation for v1::GetInstanceProfileRequest {
    type Output = v1::GetInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetInstanceProfile";
}

impl Operation for v1::GetLoginProfileRequest {
    type Output = v1::GetLoginProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetLoginProfile";
}

impl Operation for v1::GetMfaDeviceRequest {
    type Output = v1::GetMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetMFADevice";
}

impl Operation for v1::GetOpenIdConnectProviderRequest {
    type Output = v1::GetOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetOpenIDConnectProvider";
}

impl Operation for v1::GetPolicyRequest {
    type Output = v1::GetPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetPolicy";
}

impl Operation for v1::GetPolicyVersionRequest {
    type Output = v1::GetPolicyVersionResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetPolicyVersion";
}

impl Operation for v1::GetRoleRequest {
    type Output = v1::GetRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetRole";
}

impl Operation for v1::GetRolePolicyRequest {
    type Output = v1::GetRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetRolePolicy";
}

impl Operation for v1::GetServiceLinkedRoleDeletionStatusRequest {
    type Output = v1::GetServiceLinkedRoleDeletionStatusResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetServiceLinkedRoleDeletionStatus";
}

impl Operation for v1::GetUserRequest {
    type Output = v1::GetUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetUser";
}

impl Operation for v1::GetUserPolicyRequest {
    type Output = v1::GetUserPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "GetUserPolicy";
}

impl Operation for v1::ListAccessKeysRequest {
    type Output = v1::ListAccessKeysResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListAccessKeys";
}

impl Operation for v1::ListAccountAliasesRequest {
    type Output = v1::ListAccountAliasesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListAccountAliases";
}

impl Operation for v1::ListAttachedGroupPoliciesRequest {
    type Output = v1::ListAttachedGroupPoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListAttachedGroupPolicies";
}

impl Operation for v1::ListAttachedRolePoliciesRequest {
    type Output = v1::ListAttachedRolePoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListAttachedRolePolicies";
}

impl Operation for v1::ListAttachedUserPoliciesRequest {
    type Output = v1::ListAttachedUserPoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListAttachedUserPolicies";
}

impl Operation for v1::ListEntitiesForPolicyRequest {
    type Output = v1::ListEntitiesForPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListEntitiesForPolicy";
}

impl Operation for v1::ListGroupPoliciesRequest {
    type Output = v1::ListGroupPoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListGroupPolicies";
}

impl Operation for v1::ListGroupsRequest {
    type Output = v1::ListGroupsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListGroups";
}

impl Operation for v1::ListGroupsForUserRequest {
    type Output = v1::ListGroupsForUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListGroupsForUser";
}

impl Operation for v1::ListInstanceProfileTagsRequest {
    type Output = v1::ListInstanceProfileTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListInstanceProfileTags";
}

impl Operation for v1::ListInstanceProfilesRequest {
    type Output = v1::ListInstanceProfilesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListInstanceProfiles";
}

impl Operation for v1::ListInstanceProfilesForRoleRequest {
    type Output = v1::ListInstanceProfilesForRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListInstanceProfilesForRole";
}

impl Operation for v1::ListMfaDeviceTagsRequest {
    type Output = v1::ListMfaDeviceTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListMFADeviceTags";
}

impl Operation for v1::ListMfaDevicesRequest {
    type Output = v1::ListMfaDevicesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListMFADevices";
}

impl Operation for v1::ListOpenIdConnectProviderTagsRequest {
    type Output = v1::ListOpenIdConnectProviderTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListOpenIDConnectProviderTags";
}

impl Operation for v1::ListOpenIdConnectProvidersRequest {
    type Output = v1::ListOpenIdConnectProvidersResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListOpenIDConnectProviders";
}

impl Operation for v1::ListPoliciesRequest {
    type Output = v1::ListPoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListPolicies";
}

impl Operation for v1::ListPoliciesGrantingServiceAccessRequest {
    type Output = v1::ListPoliciesGrantingServiceAccessResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListPoliciesGrantingServiceAccess";
}

impl Operation for v1::ListPolicyTagsRequest {
    type Output = v1::ListPolicyTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListPolicyTags";
}

impl Operation for v1::ListPolicyVersionsRequest {
    type Output = v1::ListPolicyVersionsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListPolicyVersions";
}

impl Operation for v1::ListRolePoliciesRequest {
    type Output = v1::ListRolePoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListRolePolicies";
}

impl Operation for v1::ListRoleTagsRequest {
    type Output = v1::ListRoleTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListRoleTags";
}

impl Operation for v1::ListRolesRequest {
    type Output = v1::ListRolesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListRoles";
}

impl Operation for v1::ListSamlProvidersRequest {
    type Output = v1::ListSamlProvidersResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListSAMLProviders";
}

impl Operation for v1::ListSshPublicKeysRequest {
    type Output = v1::ListSshPublicKeysResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListSSHPublicKeys";
}

impl Operation for v1::ListServerCertificatesRequest {
    type Output = v1::ListServerCertificatesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListServerCertificates";
}

impl Operation for v1::ListServiceSpecificCredentialsRequest {
    type Output = v1::ListServiceSpecificCredentialsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListServiceSpecificCredentials";
}

impl Operation for v1::ListSigningCertificatesRequest {
    type Output = v1::ListSigningCertificatesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListSigningCertificates";
}

impl Operation for v1::ListUserPoliciesRequest {
    type Output = v1::ListUserPoliciesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListUserPolicies";
}

impl Operation for v1::ListUserTagsRequest {
    type Output = v1::ListUserTagsResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListUserTags";
}

impl Operation for v1::ListUsersRequest {
    type Output = v1::ListUsersResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListUsers";
}

impl Operation for v1::ListVirtualMfaDevicesRequest {
    type Output = v1::ListVirtualMfaDevicesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ListVirtualMFADevices";
}

impl Operation for v1::PutGroupPolicyRequest {
    type Output = v1::PutGroupPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "PutGroupPolicy";
}

impl Operation for v1::PutRolePermissionsBoundaryRequest {
    type Output = v1::PutRolePermissionsBoundaryResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "PutRolePermissionsBoundary";
}

impl Operation for v1::PutRolePolicyRequest {
    type Output = v1::PutRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "PutRolePolicy";
}

impl Operation for v1::PutUserPermissionsBoundaryRequest {
    type Output = v1::PutUserPermissionsBoundaryResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "PutUserPermissionsBoundary";
}

impl Operation for v1::PutUserPolicyRequest {
    type Output = v1::PutUserPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "PutUserPolicy";
}

impl Operation for v1::RemoveClientIdFromOpenIdConnectProviderRequest {
    type Output = v1::RemoveClientIdFromOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "RemoveClientIDFromOpenIDConnectProvider";
}

impl Operation for v1::RemoveRoleFromInstanceProfileRequest {
    type Output = v1::RemoveRoleFromInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "RemoveRoleFromInstanceProfile";
}

impl Operation for v1::RemoveUserFromGroupRequest {
    type Output = v1::RemoveUserFromGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "RemoveUserFromGroup";
}

impl Operation for v1::ResyncMfaDeviceRequest {
    type Output = v1::ResyncMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "ResyncMFADevice";
}

impl Operation for v1::SetDefaultPolicyVersionRequest {
    type Output = v1::SetDefaultPolicyVersionResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "SetDefaultPolicyVersion";
}

impl Operation for v1::SetSecurityTokenServicePreferencesRequest {
    type Output = v1::SetSecurityTokenServicePreferencesResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "SetSecurityTokenServicePreferences";
}

impl Operation for v1::SimulateCustomPolicyRequest {
    type Output = v1::SimulateCustomPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "SimulateCustomPolicy";
}

impl Operation for v1::SimulatePrincipalPolicyRequest {
    type Output = v1::SimulatePrincipalPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "SimulatePrincipalPolicy";
}

impl Operation for v1::TagInstanceProfileRequest {
    type Output = v1::TagInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagInstanceProfile";
}

impl Operation for v1::TagMfaDeviceRequest {
    type Output = v1::TagMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagMFADevice";
}

impl Operation for v1::TagOpenIdConnectProviderRequest {
    type Output = v1::TagOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagOpenIDConnectProvider";
}

impl Operation for v1::TagPolicyRequest {
    type Output = v1::TagPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagPolicy";
}

impl Operation for v1::TagRoleRequest {
    type Output = v1::TagRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagRole";
}

impl Operation for v1::TagUserRequest {
    type Output = v1::TagUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "TagUser";
}

impl Operation for v1::UntagInstanceProfileRequest {
    type Output = v1::UntagInstanceProfileResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagInstanceProfile";
}

impl Operation for v1::UntagMfaDeviceRequest {
    type Output = v1::UntagMfaDeviceResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagMFADevice";
}

impl Operation for v1::UntagOpenIdConnectProviderRequest {
    type Output = v1::UntagOpenIdConnectProviderResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagOpenIDConnectProvider";
}

impl Operation for v1::UntagPolicyRequest {
    type Output = v1::UntagPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagPolicy";
}

impl Operation for v1::UntagRoleRequest {
    type Output = v1::UntagRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagRole";
}

impl Operation for v1::UntagUserRequest {
    type Output = v1::UntagUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UntagUser";
}

impl Operation for v1::UpdateAccessKeyRequest {
    type Output = v1::UpdateAccessKeyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateAccessKey";
}

impl Operation for v1::UpdateAccountPasswordPolicyRequest {
    type Output = v1::UpdateAccountPasswordPolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateAccountPasswordPolicy";
}

impl Operation for v1::UpdateAssumeRolePolicyRequest {
    type Output = v1::UpdateAssumeRolePolicyResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateAssumeRolePolicy";
}

impl Operation for v1::UpdateGroupRequest {
    type Output = v1::UpdateGroupResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateGroup";
}

impl Operation for v1::UpdateOpenIdConnectProviderThumbprintRequest {
    type Output = v1::UpdateOpenIdConnectProviderThumbprintResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateOpenIDConnectProviderThumbprint";
}

impl Operation for v1::UpdateRoleRequest {
    type Output = v1::UpdateRoleResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateRole";
}

impl Operation for v1::UpdateRoleDescriptionRequest {
    type Output = v1::UpdateRoleDescriptionResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateRoleDescription";
}

impl Operation for v1::UpdateUserRequest {
    type Output = v1::UpdateUserResponse;
    const SERVICE: &'static str = "iam";
    const NAME: &'static str = "UpdateUser";
}
