//! AWS's model of the messages of iam.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_BLOB, ANY_NUMBER, ANY_TEXT, Length, Number, Text};
use crate::enumeration::Enumeration;
use crate::iam::v1;
use crate::model::{Kind, Member, Message, Model};

static ACCESS_KEY_ID_TYPE: Text = Text::matching("[\\w]+", "[0-9A-Za-z_]+").min(16).max(128);
static ACCOUNT_ALIAS_TYPE: Text =
    Text::matching("^[a-z0-9]([a-z0-9]|-(?!-)){1,61}[a-z0-9]$", "[a-z0-9]+(-[a-z0-9]+)*").min(3).max(63);
static ACTION_NAME_TYPE: Text = Text::any().min(3).max(128);
static ARN_TYPE: Text = Text::any().min(20).max(2048);
static ATTACHMENT_NAME: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(128);
static AUTHENTICATION_CODE_TYPE: Text = Text::matching("[\\d]+", "[0-9]+").min(6).max(6);
static CLIENT_ID_TYPE: Text = Text::any().min(1).max(255);
static CONTEXT_KEY_NAME_TYPE: Text = Text::any().min(5).max(256);
static CONTEXT_PROVIDER_SOURCE_KEY_TYPE: Text = Text::any().min(1).max(128);
static CONTEXT_PROVIDER_TARGET_KEY_TYPE: Text = Text::any().min(1).max(128);
static CUSTOM_SUFFIX_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(64);
static DELETION_TASK_ID_TYPE: Text = Text::any().min(1).max(1000);
static EXISTING_USER_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(128);
static GROUP_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(128);
static IDENTITY_CENTER_INSTANCE_ARN_TYPE: Text = Text::any().min(10).max(1224);
static INSTANCE_PROFILE_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(128);
static MARKER_TYPE: Text = Text::matching("[\\u0020-\\u00FF]+", "[\\x{0020}-\\x{00FF}]+").min(1).max(320);
static MAX_ITEMS_TYPE: Number = Number::any().min(1).max(1000);
static MAX_PASSWORD_AGE_TYPE: Number = Number::any().min(1).max(1095);
static MAX_SIGNIN_SESSION_DURATION_TYPE: Number = Number::any().min(3600).max(7776000);
static MINIMUM_PASSWORD_LENGTH_TYPE: Number = Number::any().min(6).max(128);
static OPEN_ID_CONNECT_PROVIDER_URL_TYPE: Text = Text::any().min(1).max(255);
static PASSWORD_REUSE_PREVENTION_TYPE: Number = Number::any().min(1).max(24);
static PATH_PREFIX_TYPE: Text =
    Text::matching("\\u002F[\\u0021-\\u007F]*", "\\x{002F}[\\x{0021}-\\x{007F}]*").min(1).max(512);
static PATH_TYPE: Text = Text::matching(
    "(\\u002F)|(\\u002F[\\u0021-\\u007E]+\\u002F)",
    "(\\x{002F})|(\\x{002F}[\\x{0021}-\\x{007E}]+\\x{002F})",
)
.min(1)
.max(512);
static POLICY_DESCRIPTION_TYPE: Text = Text::any().max(1000);
static POLICY_DOCUMENT_TYPE: Text =
    Text::matching("[\\u0009\\u000A\\u000D\\u0020-\\u00FF]+", "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{00FF}]+")
        .min(1)
        .max(131072);
static POLICY_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(128);
static POLICY_PATH_TYPE: Text =
    Text::matching("((/[A-Za-z0-9\\.,\\+@=_-]+)*)/", "((/[A-Za-z0-9\\.,\\+@=_-]+)*)/").min(1).max(512);
static POLICY_VERSION_ID_TYPE: Text =
    Text::matching("v[1-9][0-9]*(\\.[A-Za-z0-9-]*)?", "v[1-9][0-9]*(\\.[A-Za-z0-9-]*)?");
static RESOURCE_HANDLING_OPTION_TYPE: Text = Text::any().min(1).max(64);
static RESOURCE_NAME_TYPE: Text = Text::any().min(1).max(2048);
static ROLE_DESCRIPTION_TYPE: Text = Text::matching(
    "[\\u0009\\u000A\\u000D\\u0020-\\u007E\\u00A1-\\u00FF]*",
    "[\\x{0009}\\x{000A}\\x{000D}\\x{0020}-\\x{007E}\\x{00A1}-\\x{00FF}]*",
)
.max(1000);
static ROLE_MAX_SESSION_DURATION_TYPE: Number = Number::any().min(3600).max(43200);
static ROLE_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(64);
static SERIAL_NUMBER_TYPE: Text = Text::matching("[\\w+=/:,.@-]+", "[0-9A-Za-z_+=/:,.@-]+").min(9).max(256);
static SERVICE_NAMESPACE_TYPE: Text = Text::matching("[\\w-]*", "[0-9A-Za-z_-]*").min(1).max(64);
static SUBJECT_TYPE_VALUE_TYPE: Text = Text::any().max(128);
static TAG_KEY_TYPE: Text =
    Text::matching("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]+", "[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]+").min(1).max(128);
static TAG_VALUE_TYPE: Text =
    Text::matching("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*", "[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*").max(256);
static THUMBPRINT_TYPE: Text = Text::any().min(40).max(40);
static USER_NAME_TYPE: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1).max(64);
static VIRTUAL_MFA_DEVICE_NAME: Text = Text::matching("[\\w+=,.@-]+", "[0-9A-Za-z_+=,.@-]+").min(1);

static ADD_CLIENT_ID_TO_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("ClientID", 2, Kind::Text(&CLIENT_ID_TYPE)).required(),
    ],
};
impl Model for v1::AddClientIdToOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &ADD_CLIENT_ID_TO_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static ADD_CLIENT_ID_TO_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddClientIdToOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &ADD_CLIENT_ID_TO_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static ADD_ROLE_TO_INSTANCE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::one("RoleName", 2, Kind::Text(&ROLE_NAME_TYPE)).required(),
    ],
};
impl Model for v1::AddRoleToInstanceProfileRequest {
    const MODEL: &'static Message = &ADD_ROLE_TO_INSTANCE_PROFILE_REQUEST;
}

static ADD_ROLE_TO_INSTANCE_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddRoleToInstanceProfileResponse {
    const MODEL: &'static Message = &ADD_ROLE_TO_INSTANCE_PROFILE_RESPONSE;
}

static ADD_USER_TO_GROUP_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("UserName", 2, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
    ],
};
impl Model for v1::AddUserToGroupRequest {
    const MODEL: &'static Message = &ADD_USER_TO_GROUP_REQUEST;
}

static ADD_USER_TO_GROUP_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AddUserToGroupResponse {
    const MODEL: &'static Message = &ADD_USER_TO_GROUP_RESPONSE;
}

static ATTACH_GROUP_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::AttachGroupPolicyRequest {
    const MODEL: &'static Message = &ATTACH_GROUP_POLICY_REQUEST;
}

static ATTACH_GROUP_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AttachGroupPolicyResponse {
    const MODEL: &'static Message = &ATTACH_GROUP_POLICY_RESPONSE;
}

static ATTACH_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::AttachRolePolicyRequest {
    const MODEL: &'static Message = &ATTACH_ROLE_POLICY_REQUEST;
}

static ATTACH_ROLE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AttachRolePolicyResponse {
    const MODEL: &'static Message = &ATTACH_ROLE_POLICY_RESPONSE;
}

static ATTACH_USER_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::AttachUserPolicyRequest {
    const MODEL: &'static Message = &ATTACH_USER_POLICY_REQUEST;
}

static ATTACH_USER_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::AttachUserPolicyResponse {
    const MODEL: &'static Message = &ATTACH_USER_POLICY_RESPONSE;
}

static CREATE_ACCESS_KEY_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE))] };
impl Model for v1::CreateAccessKeyRequest {
    const MODEL: &'static Message = &CREATE_ACCESS_KEY_REQUEST;
}

static CREATE_ACCESS_KEY_RESPONSE: Message =
    Message { members: &[Member::one("AccessKey", 1, Kind::Structure(&ACCESS_KEY))] };
impl Model for v1::CreateAccessKeyResponse {
    const MODEL: &'static Message = &CREATE_ACCESS_KEY_RESPONSE;
}

static CREATE_ACCOUNT_ALIAS_REQUEST: Message =
    Message { members: &[Member::one("AccountAlias", 1, Kind::Text(&ACCOUNT_ALIAS_TYPE)).required()] };
impl Model for v1::CreateAccountAliasRequest {
    const MODEL: &'static Message = &CREATE_ACCOUNT_ALIAS_REQUEST;
}

static CREATE_ACCOUNT_ALIAS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::CreateAccountAliasResponse {
    const MODEL: &'static Message = &CREATE_ACCOUNT_ALIAS_RESPONSE;
}

static CREATE_GROUP_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PATH_TYPE)),
        Member::one("GroupName", 2, Kind::Text(&GROUP_NAME_TYPE)).required(),
    ],
};
impl Model for v1::CreateGroupRequest {
    const MODEL: &'static Message = &CREATE_GROUP_REQUEST;
}

static CREATE_GROUP_RESPONSE: Message = Message { members: &[Member::one("Group", 1, Kind::Structure(&GROUP))] };
impl Model for v1::CreateGroupResponse {
    const MODEL: &'static Message = &CREATE_GROUP_RESPONSE;
}

static CREATE_INSTANCE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::one("Path", 2, Kind::Text(&PATH_TYPE)),
        Member::list("Tags", 3, Kind::Structure(&TAG), Length::any().max(50)),
    ],
};
impl Model for v1::CreateInstanceProfileRequest {
    const MODEL: &'static Message = &CREATE_INSTANCE_PROFILE_REQUEST;
}

static CREATE_INSTANCE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("InstanceProfile", 1, Kind::Structure(&INSTANCE_PROFILE))] };
impl Model for v1::CreateInstanceProfileResponse {
    const MODEL: &'static Message = &CREATE_INSTANCE_PROFILE_RESPONSE;
}

static CREATE_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message = Message {
    members: &[
        Member::one("Url", 1, Kind::Text(&OPEN_ID_CONNECT_PROVIDER_URL_TYPE)).required(),
        Member::list("ClientIDList", 2, Kind::Text(&CLIENT_ID_TYPE), Length::any()),
        Member::list("ThumbprintList", 3, Kind::Text(&THUMBPRINT_TYPE), Length::any()),
        Member::list("Tags", 4, Kind::Structure(&TAG), Length::any().max(50)),
        Member::one("ContextProvider", 5, Kind::Structure(&CONTEXT_PROVIDER)),
        Member::one("IdentityCenterInstanceArn", 6, Kind::Text(&IDENTITY_CENTER_INSTANCE_ARN_TYPE)),
    ],
};
impl Model for v1::CreateOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &CREATE_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static CREATE_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::CreateOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &CREATE_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static CREATE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&POLICY_NAME_TYPE)).required(),
        Member::one("Path", 2, Kind::Text(&POLICY_PATH_TYPE)),
        Member::one("PolicyDocument", 3, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
        Member::one("Description", 4, Kind::Text(&POLICY_DESCRIPTION_TYPE)),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any().max(50)),
    ],
};
impl Model for v1::CreatePolicyRequest {
    const MODEL: &'static Message = &CREATE_POLICY_REQUEST;
}

static CREATE_POLICY_RESPONSE: Message = Message { members: &[Member::one("Policy", 1, Kind::Structure(&POLICY))] };
impl Model for v1::CreatePolicyResponse {
    const MODEL: &'static Message = &CREATE_POLICY_RESPONSE;
}

static CREATE_POLICY_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("PolicyDocument", 2, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
        Member::one("SetAsDefault", 3, Kind::Truth),
    ],
};
impl Model for v1::CreatePolicyVersionRequest {
    const MODEL: &'static Message = &CREATE_POLICY_VERSION_REQUEST;
}

static CREATE_POLICY_VERSION_RESPONSE: Message =
    Message { members: &[Member::one("PolicyVersion", 1, Kind::Structure(&POLICY_VERSION))] };
impl Model for v1::CreatePolicyVersionResponse {
    const MODEL: &'static Message = &CREATE_POLICY_VERSION_RESPONSE;
}

static CREATE_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PATH_TYPE)),
        Member::one("RoleName", 2, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("AssumeRolePolicyDocument", 3, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
        Member::one("Description", 4, Kind::Text(&ROLE_DESCRIPTION_TYPE)),
        Member::one("MaxSessionDuration", 5, Kind::Integer(&ROLE_MAX_SESSION_DURATION_TYPE)),
        Member::one("PermissionsBoundary", 6, Kind::Text(&ARN_TYPE)),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any().max(50)),
        Member::one("MaxSigninSessionDuration", 8, Kind::Integer(&MAX_SIGNIN_SESSION_DURATION_TYPE)),
    ],
};
impl Model for v1::CreateRoleRequest {
    const MODEL: &'static Message = &CREATE_ROLE_REQUEST;
}

static CREATE_ROLE_RESPONSE: Message = Message { members: &[Member::one("Role", 1, Kind::Structure(&ROLE))] };
impl Model for v1::CreateRoleResponse {
    const MODEL: &'static Message = &CREATE_ROLE_RESPONSE;
}

static CREATE_SERVICE_LINKED_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("AWSServiceName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("Description", 2, Kind::Text(&ROLE_DESCRIPTION_TYPE)),
        Member::one("CustomSuffix", 3, Kind::Text(&CUSTOM_SUFFIX_TYPE)),
    ],
};
impl Model for v1::CreateServiceLinkedRoleRequest {
    const MODEL: &'static Message = &CREATE_SERVICE_LINKED_ROLE_REQUEST;
}

static CREATE_SERVICE_LINKED_ROLE_RESPONSE: Message =
    Message { members: &[Member::one("Role", 1, Kind::Structure(&ROLE))] };
impl Model for v1::CreateServiceLinkedRoleResponse {
    const MODEL: &'static Message = &CREATE_SERVICE_LINKED_ROLE_RESPONSE;
}

static CREATE_USER_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PATH_TYPE)),
        Member::one("UserName", 2, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("PermissionsBoundary", 3, Kind::Text(&ARN_TYPE)),
        Member::list("Tags", 4, Kind::Structure(&TAG), Length::any().max(50)),
    ],
};
impl Model for v1::CreateUserRequest {
    const MODEL: &'static Message = &CREATE_USER_REQUEST;
}

static CREATE_USER_RESPONSE: Message = Message { members: &[Member::one("User", 1, Kind::Structure(&USER))] };
impl Model for v1::CreateUserResponse {
    const MODEL: &'static Message = &CREATE_USER_RESPONSE;
}

static CREATE_VIRTUAL_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PATH_TYPE)),
        Member::one("VirtualMFADeviceName", 2, Kind::Text(&VIRTUAL_MFA_DEVICE_NAME)).required(),
        Member::list("Tags", 3, Kind::Structure(&TAG), Length::any().max(50)),
    ],
};
impl Model for v1::CreateVirtualMfaDeviceRequest {
    const MODEL: &'static Message = &CREATE_VIRTUAL_MFA_DEVICE_REQUEST;
}

static CREATE_VIRTUAL_MFA_DEVICE_RESPONSE: Message =
    Message { members: &[Member::one("VirtualMFADevice", 1, Kind::Structure(&VIRTUAL_MFA_DEVICE))] };
impl Model for v1::CreateVirtualMfaDeviceResponse {
    const MODEL: &'static Message = &CREATE_VIRTUAL_MFA_DEVICE_RESPONSE;
}

static DEACTIVATE_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("SerialNumber", 2, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
    ],
};
impl Model for v1::DeactivateMfaDeviceRequest {
    const MODEL: &'static Message = &DEACTIVATE_MFA_DEVICE_REQUEST;
}

static DEACTIVATE_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeactivateMfaDeviceResponse {
    const MODEL: &'static Message = &DEACTIVATE_MFA_DEVICE_RESPONSE;
}

static DELETE_ACCESS_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("AccessKeyId", 2, Kind::Text(&ACCESS_KEY_ID_TYPE)).required(),
    ],
};
impl Model for v1::DeleteAccessKeyRequest {
    const MODEL: &'static Message = &DELETE_ACCESS_KEY_REQUEST;
}

static DELETE_ACCESS_KEY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAccessKeyResponse {
    const MODEL: &'static Message = &DELETE_ACCESS_KEY_RESPONSE;
}

static DELETE_ACCOUNT_ALIAS_REQUEST: Message =
    Message { members: &[Member::one("AccountAlias", 1, Kind::Text(&ACCOUNT_ALIAS_TYPE)).required()] };
impl Model for v1::DeleteAccountAliasRequest {
    const MODEL: &'static Message = &DELETE_ACCOUNT_ALIAS_REQUEST;
}

static DELETE_ACCOUNT_ALIAS_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAccountAliasResponse {
    const MODEL: &'static Message = &DELETE_ACCOUNT_ALIAS_RESPONSE;
}

static DELETE_ACCOUNT_PASSWORD_POLICY_REQUEST: Message = Message { members: &[] };
impl Model for v1::DeleteAccountPasswordPolicyRequest {
    const MODEL: &'static Message = &DELETE_ACCOUNT_PASSWORD_POLICY_REQUEST;
}

static DELETE_ACCOUNT_PASSWORD_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteAccountPasswordPolicyResponse {
    const MODEL: &'static Message = &DELETE_ACCOUNT_PASSWORD_POLICY_RESPONSE;
}

static DELETE_GROUP_REQUEST: Message =
    Message { members: &[Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required()] };
impl Model for v1::DeleteGroupRequest {
    const MODEL: &'static Message = &DELETE_GROUP_REQUEST;
}

static DELETE_GROUP_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteGroupResponse {
    const MODEL: &'static Message = &DELETE_GROUP_RESPONSE;
}

static DELETE_GROUP_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::DeleteGroupPolicyRequest {
    const MODEL: &'static Message = &DELETE_GROUP_POLICY_REQUEST;
}

static DELETE_GROUP_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteGroupPolicyResponse {
    const MODEL: &'static Message = &DELETE_GROUP_POLICY_RESPONSE;
}

static DELETE_INSTANCE_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required()] };
impl Model for v1::DeleteInstanceProfileRequest {
    const MODEL: &'static Message = &DELETE_INSTANCE_PROFILE_REQUEST;
}

static DELETE_INSTANCE_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteInstanceProfileResponse {
    const MODEL: &'static Message = &DELETE_INSTANCE_PROFILE_RESPONSE;
}

static DELETE_LOGIN_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE))] };
impl Model for v1::DeleteLoginProfileRequest {
    const MODEL: &'static Message = &DELETE_LOGIN_PROFILE_REQUEST;
}

static DELETE_LOGIN_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteLoginProfileResponse {
    const MODEL: &'static Message = &DELETE_LOGIN_PROFILE_RESPONSE;
}

static DELETE_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message =
    Message { members: &[Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required()] };
impl Model for v1::DeleteOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &DELETE_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static DELETE_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &DELETE_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static DELETE_POLICY_REQUEST: Message =
    Message { members: &[Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required()] };
impl Model for v1::DeletePolicyRequest {
    const MODEL: &'static Message = &DELETE_POLICY_REQUEST;
}

static DELETE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeletePolicyResponse {
    const MODEL: &'static Message = &DELETE_POLICY_RESPONSE;
}

static DELETE_POLICY_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("VersionId", 2, Kind::Text(&POLICY_VERSION_ID_TYPE)).required(),
    ],
};
impl Model for v1::DeletePolicyVersionRequest {
    const MODEL: &'static Message = &DELETE_POLICY_VERSION_REQUEST;
}

static DELETE_POLICY_VERSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeletePolicyVersionResponse {
    const MODEL: &'static Message = &DELETE_POLICY_VERSION_RESPONSE;
}

static DELETE_ROLE_REQUEST: Message =
    Message { members: &[Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required()] };
impl Model for v1::DeleteRoleRequest {
    const MODEL: &'static Message = &DELETE_ROLE_REQUEST;
}

static DELETE_ROLE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteRoleResponse {
    const MODEL: &'static Message = &DELETE_ROLE_RESPONSE;
}

static DELETE_ROLE_PERMISSIONS_BOUNDARY_REQUEST: Message =
    Message { members: &[Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required()] };
impl Model for v1::DeleteRolePermissionsBoundaryRequest {
    const MODEL: &'static Message = &DELETE_ROLE_PERMISSIONS_BOUNDARY_REQUEST;
}

static DELETE_ROLE_PERMISSIONS_BOUNDARY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteRolePermissionsBoundaryResponse {
    const MODEL: &'static Message = &DELETE_ROLE_PERMISSIONS_BOUNDARY_RESPONSE;
}

static DELETE_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::DeleteRolePolicyRequest {
    const MODEL: &'static Message = &DELETE_ROLE_POLICY_REQUEST;
}

static DELETE_ROLE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteRolePolicyResponse {
    const MODEL: &'static Message = &DELETE_ROLE_POLICY_RESPONSE;
}

static DELETE_SERVICE_LINKED_ROLE_REQUEST: Message =
    Message { members: &[Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required()] };
impl Model for v1::DeleteServiceLinkedRoleRequest {
    const MODEL: &'static Message = &DELETE_SERVICE_LINKED_ROLE_REQUEST;
}

static DELETE_SERVICE_LINKED_ROLE_RESPONSE: Message =
    Message { members: &[Member::one("DeletionTaskId", 1, Kind::Text(&ANY_TEXT))] };
impl Model for v1::DeleteServiceLinkedRoleResponse {
    const MODEL: &'static Message = &DELETE_SERVICE_LINKED_ROLE_RESPONSE;
}

static DELETE_USER_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required()] };
impl Model for v1::DeleteUserRequest {
    const MODEL: &'static Message = &DELETE_USER_REQUEST;
}

static DELETE_USER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteUserResponse {
    const MODEL: &'static Message = &DELETE_USER_RESPONSE;
}

static DELETE_USER_PERMISSIONS_BOUNDARY_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)).required()] };
impl Model for v1::DeleteUserPermissionsBoundaryRequest {
    const MODEL: &'static Message = &DELETE_USER_PERMISSIONS_BOUNDARY_REQUEST;
}

static DELETE_USER_PERMISSIONS_BOUNDARY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteUserPermissionsBoundaryResponse {
    const MODEL: &'static Message = &DELETE_USER_PERMISSIONS_BOUNDARY_RESPONSE;
}

static DELETE_USER_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::DeleteUserPolicyRequest {
    const MODEL: &'static Message = &DELETE_USER_POLICY_REQUEST;
}

static DELETE_USER_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteUserPolicyResponse {
    const MODEL: &'static Message = &DELETE_USER_POLICY_RESPONSE;
}

static DELETE_VIRTUAL_MFA_DEVICE_REQUEST: Message =
    Message { members: &[Member::one("SerialNumber", 1, Kind::Text(&SERIAL_NUMBER_TYPE)).required()] };
impl Model for v1::DeleteVirtualMfaDeviceRequest {
    const MODEL: &'static Message = &DELETE_VIRTUAL_MFA_DEVICE_REQUEST;
}

static DELETE_VIRTUAL_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DeleteVirtualMfaDeviceResponse {
    const MODEL: &'static Message = &DELETE_VIRTUAL_MFA_DEVICE_RESPONSE;
}

static DETACH_GROUP_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::DetachGroupPolicyRequest {
    const MODEL: &'static Message = &DETACH_GROUP_POLICY_REQUEST;
}

static DETACH_GROUP_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DetachGroupPolicyResponse {
    const MODEL: &'static Message = &DETACH_GROUP_POLICY_RESPONSE;
}

static DETACH_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::DetachRolePolicyRequest {
    const MODEL: &'static Message = &DETACH_ROLE_POLICY_REQUEST;
}

static DETACH_ROLE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DetachRolePolicyResponse {
    const MODEL: &'static Message = &DETACH_ROLE_POLICY_RESPONSE;
}

static DETACH_USER_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::DetachUserPolicyRequest {
    const MODEL: &'static Message = &DETACH_USER_POLICY_REQUEST;
}

static DETACH_USER_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::DetachUserPolicyResponse {
    const MODEL: &'static Message = &DETACH_USER_POLICY_RESPONSE;
}

static ENABLE_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("SerialNumber", 2, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::one("AuthenticationCode1", 3, Kind::Text(&AUTHENTICATION_CODE_TYPE)).required().hidden(),
        Member::one("AuthenticationCode2", 4, Kind::Text(&AUTHENTICATION_CODE_TYPE)).required().hidden(),
    ],
};
impl Model for v1::EnableMfaDeviceRequest {
    const MODEL: &'static Message = &ENABLE_MFA_DEVICE_REQUEST;
}

static ENABLE_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::EnableMfaDeviceResponse {
    const MODEL: &'static Message = &ENABLE_MFA_DEVICE_RESPONSE;
}

static GENERATE_CREDENTIAL_REPORT_REQUEST: Message = Message { members: &[] };
impl Model for v1::GenerateCredentialReportRequest {
    const MODEL: &'static Message = &GENERATE_CREDENTIAL_REPORT_REQUEST;
}

static GENERATE_CREDENTIAL_REPORT_RESPONSE: Message = Message {
    members: &[
        Member::one("State", 1, Kind::Enumeration(v1::ReportStateType::NAMES)),
        Member::one("Description", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GenerateCredentialReportResponse {
    const MODEL: &'static Message = &GENERATE_CREDENTIAL_REPORT_RESPONSE;
}

static GET_ACCESS_KEY_LAST_USED_REQUEST: Message =
    Message { members: &[Member::one("AccessKeyId", 1, Kind::Text(&ACCESS_KEY_ID_TYPE)).required()] };
impl Model for v1::GetAccessKeyLastUsedRequest {
    const MODEL: &'static Message = &GET_ACCESS_KEY_LAST_USED_REQUEST;
}

static GET_ACCESS_KEY_LAST_USED_RESPONSE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AccessKeyLastUsed", 2, Kind::Structure(&ACCESS_KEY_LAST_USED)),
    ],
};
impl Model for v1::GetAccessKeyLastUsedResponse {
    const MODEL: &'static Message = &GET_ACCESS_KEY_LAST_USED_RESPONSE;
}

static GET_ACCOUNT_AUTHORIZATION_DETAILS_REQUEST: Message = Message {
    members: &[
        Member::list("Filter", 1, Kind::Enumeration(v1::EntityType::NAMES), Length::any()),
        Member::one("MaxItems", 2, Kind::Integer(&MAX_ITEMS_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::GetAccountAuthorizationDetailsRequest {
    const MODEL: &'static Message = &GET_ACCOUNT_AUTHORIZATION_DETAILS_REQUEST;
}

static GET_ACCOUNT_AUTHORIZATION_DETAILS_RESPONSE: Message = Message {
    members: &[
        Member::list("UserDetailList", 1, Kind::Structure(&USER_DETAIL), Length::any()).written_empty(),
        Member::list("GroupDetailList", 2, Kind::Structure(&GROUP_DETAIL), Length::any()).written_empty(),
        Member::list("RoleDetailList", 3, Kind::Structure(&ROLE_DETAIL), Length::any()).written_empty(),
        Member::list("Policies", 4, Kind::Structure(&MANAGED_POLICY_DETAIL), Length::any()).written_empty(),
        Member::one("IsTruncated", 5, Kind::Truth),
        Member::one("Marker", 6, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetAccountAuthorizationDetailsResponse {
    const MODEL: &'static Message = &GET_ACCOUNT_AUTHORIZATION_DETAILS_RESPONSE;
}

static GET_ACCOUNT_PASSWORD_POLICY_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetAccountPasswordPolicyRequest {
    const MODEL: &'static Message = &GET_ACCOUNT_PASSWORD_POLICY_REQUEST;
}

static GET_ACCOUNT_PASSWORD_POLICY_RESPONSE: Message =
    Message { members: &[Member::one("PasswordPolicy", 1, Kind::Structure(&PASSWORD_POLICY))] };
impl Model for v1::GetAccountPasswordPolicyResponse {
    const MODEL: &'static Message = &GET_ACCOUNT_PASSWORD_POLICY_RESPONSE;
}

static GET_ACCOUNT_SUMMARY_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetAccountSummaryRequest {
    const MODEL: &'static Message = &GET_ACCOUNT_SUMMARY_REQUEST;
}

static GET_ACCOUNT_SUMMARY_RESPONSE: Message =
    Message { members: &[Member::map("SummaryMap", 1, Kind::Integer(&ANY_NUMBER))] };
impl Model for v1::GetAccountSummaryResponse {
    const MODEL: &'static Message = &GET_ACCOUNT_SUMMARY_RESPONSE;
}

static GET_CONTEXT_KEYS_FOR_CUSTOM_POLICY_REQUEST: Message = Message {
    members: &[Member::list("PolicyInputList", 1, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()).required()],
};
impl Model for v1::GetContextKeysForCustomPolicyRequest {
    const MODEL: &'static Message = &GET_CONTEXT_KEYS_FOR_CUSTOM_POLICY_REQUEST;
}

static GET_CONTEXT_KEYS_FOR_CUSTOM_POLICY_RESPONSE: Message =
    Message { members: &[Member::list("ContextKeyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty()] };
impl Model for v1::GetContextKeysForCustomPolicyResponse {
    const MODEL: &'static Message = &GET_CONTEXT_KEYS_FOR_CUSTOM_POLICY_RESPONSE;
}

static GET_CONTEXT_KEYS_FOR_PRINCIPAL_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicySourceArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("PolicyInputList", 2, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()),
    ],
};
impl Model for v1::GetContextKeysForPrincipalPolicyRequest {
    const MODEL: &'static Message = &GET_CONTEXT_KEYS_FOR_PRINCIPAL_POLICY_REQUEST;
}

static GET_CONTEXT_KEYS_FOR_PRINCIPAL_POLICY_RESPONSE: Message =
    Message { members: &[Member::list("ContextKeyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty()] };
impl Model for v1::GetContextKeysForPrincipalPolicyResponse {
    const MODEL: &'static Message = &GET_CONTEXT_KEYS_FOR_PRINCIPAL_POLICY_RESPONSE;
}

static GET_CREDENTIAL_REPORT_REQUEST: Message = Message { members: &[] };
impl Model for v1::GetCredentialReportRequest {
    const MODEL: &'static Message = &GET_CREDENTIAL_REPORT_REQUEST;
}

static GET_CREDENTIAL_REPORT_RESPONSE: Message = Message {
    members: &[
        Member::one("Content", 1, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("ReportFormat", 2, Kind::Enumeration(v1::ReportFormatType::NAMES)),
        Member::one("GeneratedTime", 3, Kind::Time),
    ],
};
impl Model for v1::GetCredentialReportResponse {
    const MODEL: &'static Message = &GET_CREDENTIAL_REPORT_RESPONSE;
}

static GET_GROUP_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::GetGroupRequest {
    const MODEL: &'static Message = &GET_GROUP_REQUEST;
}

static GET_GROUP_RESPONSE: Message = Message {
    members: &[
        Member::one("Group", 1, Kind::Structure(&GROUP)),
        Member::list("Users", 2, Kind::Structure(&USER), Length::any()).written_empty(),
        Member::one("IsTruncated", 3, Kind::Truth),
        Member::one("Marker", 4, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetGroupResponse {
    const MODEL: &'static Message = &GET_GROUP_RESPONSE;
}

static GET_GROUP_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::GetGroupPolicyRequest {
    const MODEL: &'static Message = &GET_GROUP_POLICY_REQUEST;
}

static GET_GROUP_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyDocument", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetGroupPolicyResponse {
    const MODEL: &'static Message = &GET_GROUP_POLICY_RESPONSE;
}

static GET_INSTANCE_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required()] };
impl Model for v1::GetInstanceProfileRequest {
    const MODEL: &'static Message = &GET_INSTANCE_PROFILE_REQUEST;
}

static GET_INSTANCE_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("InstanceProfile", 1, Kind::Structure(&INSTANCE_PROFILE))] };
impl Model for v1::GetInstanceProfileResponse {
    const MODEL: &'static Message = &GET_INSTANCE_PROFILE_RESPONSE;
}

static GET_LOGIN_PROFILE_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE))] };
impl Model for v1::GetLoginProfileRequest {
    const MODEL: &'static Message = &GET_LOGIN_PROFILE_REQUEST;
}

static GET_LOGIN_PROFILE_RESPONSE: Message =
    Message { members: &[Member::one("LoginProfile", 1, Kind::Structure(&LOGIN_PROFILE))] };
impl Model for v1::GetLoginProfileResponse {
    const MODEL: &'static Message = &GET_LOGIN_PROFILE_RESPONSE;
}

static GET_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("SerialNumber", 1, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::one("UserName", 2, Kind::Text(&USER_NAME_TYPE)),
    ],
};
impl Model for v1::GetMfaDeviceRequest {
    const MODEL: &'static Message = &GET_MFA_DEVICE_REQUEST;
}

static GET_MFA_DEVICE_RESPONSE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SerialNumber", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EnableDate", 3, Kind::Time),
        Member::map("Certifications", 4, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetMfaDeviceResponse {
    const MODEL: &'static Message = &GET_MFA_DEVICE_RESPONSE;
}

static GET_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message =
    Message { members: &[Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required()] };
impl Model for v1::GetOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &GET_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static GET_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message {
    members: &[
        Member::one("Url", 1, Kind::Text(&ANY_TEXT)),
        Member::list("ClientIDList", 2, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("ThumbprintList", 3, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("CreateDate", 4, Kind::Time),
        Member::list("Tags", 5, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("ContextProvider", 6, Kind::Structure(&CONTEXT_PROVIDER)),
        Member::one("IdentityCenterInstanceArn", 7, Kind::Text(&ANY_TEXT)),
        Member::one("IdentityStoreArn", 8, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &GET_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static GET_POLICY_REQUEST: Message =
    Message { members: &[Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required()] };
impl Model for v1::GetPolicyRequest {
    const MODEL: &'static Message = &GET_POLICY_REQUEST;
}

static GET_POLICY_RESPONSE: Message = Message { members: &[Member::one("Policy", 1, Kind::Structure(&POLICY))] };
impl Model for v1::GetPolicyResponse {
    const MODEL: &'static Message = &GET_POLICY_RESPONSE;
}

static GET_POLICY_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("VersionId", 2, Kind::Text(&POLICY_VERSION_ID_TYPE)).required(),
    ],
};
impl Model for v1::GetPolicyVersionRequest {
    const MODEL: &'static Message = &GET_POLICY_VERSION_REQUEST;
}

static GET_POLICY_VERSION_RESPONSE: Message =
    Message { members: &[Member::one("PolicyVersion", 1, Kind::Structure(&POLICY_VERSION))] };
impl Model for v1::GetPolicyVersionResponse {
    const MODEL: &'static Message = &GET_POLICY_VERSION_RESPONSE;
}

static GET_ROLE_REQUEST: Message =
    Message { members: &[Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required()] };
impl Model for v1::GetRoleRequest {
    const MODEL: &'static Message = &GET_ROLE_REQUEST;
}

static GET_ROLE_RESPONSE: Message = Message { members: &[Member::one("Role", 1, Kind::Structure(&ROLE))] };
impl Model for v1::GetRoleResponse {
    const MODEL: &'static Message = &GET_ROLE_RESPONSE;
}

static GET_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::GetRolePolicyRequest {
    const MODEL: &'static Message = &GET_ROLE_POLICY_REQUEST;
}

static GET_ROLE_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyDocument", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetRolePolicyResponse {
    const MODEL: &'static Message = &GET_ROLE_POLICY_RESPONSE;
}

static GET_SERVICE_LINKED_ROLE_DELETION_STATUS_REQUEST: Message =
    Message { members: &[Member::one("DeletionTaskId", 1, Kind::Text(&DELETION_TASK_ID_TYPE)).required()] };
impl Model for v1::GetServiceLinkedRoleDeletionStatusRequest {
    const MODEL: &'static Message = &GET_SERVICE_LINKED_ROLE_DELETION_STATUS_REQUEST;
}

static GET_SERVICE_LINKED_ROLE_DELETION_STATUS_RESPONSE: Message = Message {
    members: &[
        Member::one("Status", 1, Kind::Enumeration(v1::DeletionTaskStatusType::NAMES)),
        Member::one("Reason", 2, Kind::Structure(&DELETION_TASK_FAILURE_REASON_TYPE)),
    ],
};
impl Model for v1::GetServiceLinkedRoleDeletionStatusResponse {
    const MODEL: &'static Message = &GET_SERVICE_LINKED_ROLE_DELETION_STATUS_RESPONSE;
}

static GET_USER_REQUEST: Message =
    Message { members: &[Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE))] };
impl Model for v1::GetUserRequest {
    const MODEL: &'static Message = &GET_USER_REQUEST;
}

static GET_USER_RESPONSE: Message = Message { members: &[Member::one("User", 1, Kind::Structure(&USER))] };
impl Model for v1::GetUserResponse {
    const MODEL: &'static Message = &GET_USER_RESPONSE;
}

static GET_USER_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
    ],
};
impl Model for v1::GetUserPolicyRequest {
    const MODEL: &'static Message = &GET_USER_POLICY_REQUEST;
}

static GET_USER_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyDocument", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::GetUserPolicyResponse {
    const MODEL: &'static Message = &GET_USER_POLICY_RESPONSE;
}

static LIST_ACCESS_KEYS_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListAccessKeysRequest {
    const MODEL: &'static Message = &LIST_ACCESS_KEYS_REQUEST;
}

static LIST_ACCESS_KEYS_RESPONSE: Message = Message {
    members: &[
        Member::list("AccessKeyMetadata", 1, Kind::Structure(&ACCESS_KEY_METADATA), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAccessKeysResponse {
    const MODEL: &'static Message = &LIST_ACCESS_KEYS_RESPONSE;
}

static LIST_ACCOUNT_ALIASES_REQUEST: Message = Message {
    members: &[
        Member::one("Marker", 1, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 2, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListAccountAliasesRequest {
    const MODEL: &'static Message = &LIST_ACCOUNT_ALIASES_REQUEST;
}

static LIST_ACCOUNT_ALIASES_RESPONSE: Message = Message {
    members: &[
        Member::list("AccountAliases", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAccountAliasesResponse {
    const MODEL: &'static Message = &LIST_ACCOUNT_ALIASES_RESPONSE;
}

static LIST_ATTACHED_GROUP_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PathPrefix", 2, Kind::Text(&POLICY_PATH_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 4, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListAttachedGroupPoliciesRequest {
    const MODEL: &'static Message = &LIST_ATTACHED_GROUP_POLICIES_REQUEST;
}

static LIST_ATTACHED_GROUP_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("AttachedPolicies", 1, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAttachedGroupPoliciesResponse {
    const MODEL: &'static Message = &LIST_ATTACHED_GROUP_POLICIES_RESPONSE;
}

static LIST_ATTACHED_ROLE_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PathPrefix", 2, Kind::Text(&POLICY_PATH_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 4, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListAttachedRolePoliciesRequest {
    const MODEL: &'static Message = &LIST_ATTACHED_ROLE_POLICIES_REQUEST;
}

static LIST_ATTACHED_ROLE_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("AttachedPolicies", 1, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAttachedRolePoliciesResponse {
    const MODEL: &'static Message = &LIST_ATTACHED_ROLE_POLICIES_RESPONSE;
}

static LIST_ATTACHED_USER_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("PathPrefix", 2, Kind::Text(&POLICY_PATH_TYPE)),
        Member::one("Marker", 3, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 4, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListAttachedUserPoliciesRequest {
    const MODEL: &'static Message = &LIST_ATTACHED_USER_POLICIES_REQUEST;
}

static LIST_ATTACHED_USER_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("AttachedPolicies", 1, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListAttachedUserPoliciesResponse {
    const MODEL: &'static Message = &LIST_ATTACHED_USER_POLICIES_RESPONSE;
}

static LIST_ENTITIES_FOR_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("EntityFilter", 2, Kind::Enumeration(v1::EntityType::NAMES)),
        Member::one("PathPrefix", 3, Kind::Text(&PATH_TYPE)),
        Member::one("PolicyUsageFilter", 4, Kind::Enumeration(v1::PolicyUsageType::NAMES)),
        Member::one("Marker", 5, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 6, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListEntitiesForPolicyRequest {
    const MODEL: &'static Message = &LIST_ENTITIES_FOR_POLICY_REQUEST;
}

static LIST_ENTITIES_FOR_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::list("PolicyGroups", 1, Kind::Structure(&POLICY_GROUP), Length::any()).written_empty(),
        Member::list("PolicyUsers", 2, Kind::Structure(&POLICY_USER), Length::any()).written_empty(),
        Member::list("PolicyRoles", 3, Kind::Structure(&POLICY_ROLE), Length::any()).written_empty(),
        Member::one("IsTruncated", 4, Kind::Truth),
        Member::one("Marker", 5, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListEntitiesForPolicyResponse {
    const MODEL: &'static Message = &LIST_ENTITIES_FOR_POLICY_RESPONSE;
}

static LIST_GROUP_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListGroupPoliciesRequest {
    const MODEL: &'static Message = &LIST_GROUP_POLICIES_REQUEST;
}

static LIST_GROUP_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("PolicyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListGroupPoliciesResponse {
    const MODEL: &'static Message = &LIST_GROUP_POLICIES_RESPONSE;
}

static LIST_GROUPS_REQUEST: Message = Message {
    members: &[
        Member::one("PathPrefix", 1, Kind::Text(&PATH_PREFIX_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListGroupsRequest {
    const MODEL: &'static Message = &LIST_GROUPS_REQUEST;
}

static LIST_GROUPS_RESPONSE: Message = Message {
    members: &[
        Member::list("Groups", 1, Kind::Structure(&GROUP), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListGroupsResponse {
    const MODEL: &'static Message = &LIST_GROUPS_RESPONSE;
}

static LIST_GROUPS_FOR_USER_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListGroupsForUserRequest {
    const MODEL: &'static Message = &LIST_GROUPS_FOR_USER_REQUEST;
}

static LIST_GROUPS_FOR_USER_RESPONSE: Message = Message {
    members: &[
        Member::list("Groups", 1, Kind::Structure(&GROUP), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListGroupsForUserResponse {
    const MODEL: &'static Message = &LIST_GROUPS_FOR_USER_RESPONSE;
}

static LIST_INSTANCE_PROFILE_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListInstanceProfileTagsRequest {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILE_TAGS_REQUEST;
}

static LIST_INSTANCE_PROFILE_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListInstanceProfileTagsResponse {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILE_TAGS_RESPONSE;
}

static LIST_INSTANCE_PROFILES_REQUEST: Message = Message {
    members: &[
        Member::one("PathPrefix", 1, Kind::Text(&PATH_PREFIX_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListInstanceProfilesRequest {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILES_REQUEST;
}

static LIST_INSTANCE_PROFILES_RESPONSE: Message = Message {
    members: &[
        Member::list("InstanceProfiles", 1, Kind::Structure(&INSTANCE_PROFILE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListInstanceProfilesResponse {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILES_RESPONSE;
}

static LIST_INSTANCE_PROFILES_FOR_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListInstanceProfilesForRoleRequest {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILES_FOR_ROLE_REQUEST;
}

static LIST_INSTANCE_PROFILES_FOR_ROLE_RESPONSE: Message = Message {
    members: &[
        Member::list("InstanceProfiles", 1, Kind::Structure(&INSTANCE_PROFILE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListInstanceProfilesForRoleResponse {
    const MODEL: &'static Message = &LIST_INSTANCE_PROFILES_FOR_ROLE_RESPONSE;
}

static LIST_MFA_DEVICE_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("SerialNumber", 1, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListMfaDeviceTagsRequest {
    const MODEL: &'static Message = &LIST_MFA_DEVICE_TAGS_REQUEST;
}

static LIST_MFA_DEVICE_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListMfaDeviceTagsResponse {
    const MODEL: &'static Message = &LIST_MFA_DEVICE_TAGS_RESPONSE;
}

static LIST_MFA_DEVICES_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListMfaDevicesRequest {
    const MODEL: &'static Message = &LIST_MFA_DEVICES_REQUEST;
}

static LIST_MFA_DEVICES_RESPONSE: Message = Message {
    members: &[
        Member::list("MFADevices", 1, Kind::Structure(&MFA_DEVICE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListMfaDevicesResponse {
    const MODEL: &'static Message = &LIST_MFA_DEVICES_RESPONSE;
}

static LIST_OPEN_ID_CONNECT_PROVIDER_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListOpenIdConnectProviderTagsRequest {
    const MODEL: &'static Message = &LIST_OPEN_ID_CONNECT_PROVIDER_TAGS_REQUEST;
}

static LIST_OPEN_ID_CONNECT_PROVIDER_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListOpenIdConnectProviderTagsResponse {
    const MODEL: &'static Message = &LIST_OPEN_ID_CONNECT_PROVIDER_TAGS_RESPONSE;
}

static LIST_OPEN_ID_CONNECT_PROVIDERS_REQUEST: Message = Message { members: &[] };
impl Model for v1::ListOpenIdConnectProvidersRequest {
    const MODEL: &'static Message = &LIST_OPEN_ID_CONNECT_PROVIDERS_REQUEST;
}

static LIST_OPEN_ID_CONNECT_PROVIDERS_RESPONSE: Message = Message {
    members: &[Member::list(
        "OpenIDConnectProviderList",
        1,
        Kind::Structure(&OPEN_ID_CONNECT_PROVIDER_LIST_ENTRY),
        Length::any(),
    )
    .written_empty()],
};
impl Model for v1::ListOpenIdConnectProvidersResponse {
    const MODEL: &'static Message = &LIST_OPEN_ID_CONNECT_PROVIDERS_RESPONSE;
}

static LIST_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("Scope", 1, Kind::Enumeration(v1::PolicyScopeType::NAMES)),
        Member::one("OnlyAttached", 2, Kind::Truth),
        Member::one("PathPrefix", 3, Kind::Text(&POLICY_PATH_TYPE)),
        Member::one("PolicyUsageFilter", 4, Kind::Enumeration(v1::PolicyUsageType::NAMES)),
        Member::one("Marker", 5, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 6, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListPoliciesRequest {
    const MODEL: &'static Message = &LIST_POLICIES_REQUEST;
}

static LIST_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("Policies", 1, Kind::Structure(&POLICY), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPoliciesResponse {
    const MODEL: &'static Message = &LIST_POLICIES_RESPONSE;
}

static LIST_POLICIES_GRANTING_SERVICE_ACCESS_REQUEST: Message = Message {
    members: &[
        Member::one("Marker", 1, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("Arn", 2, Kind::Text(&ARN_TYPE)).required(),
        Member::list("ServiceNamespaces", 3, Kind::Text(&SERVICE_NAMESPACE_TYPE), Length::any().min(1).max(200))
            .required(),
    ],
};
impl Model for v1::ListPoliciesGrantingServiceAccessRequest {
    const MODEL: &'static Message = &LIST_POLICIES_GRANTING_SERVICE_ACCESS_REQUEST;
}

static LIST_POLICIES_GRANTING_SERVICE_ACCESS_RESPONSE: Message = Message {
    members: &[
        Member::list(
            "PoliciesGrantingServiceAccess",
            1,
            Kind::Structure(&LIST_POLICIES_GRANTING_SERVICE_ACCESS_ENTRY),
            Length::any(),
        )
        .written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPoliciesGrantingServiceAccessResponse {
    const MODEL: &'static Message = &LIST_POLICIES_GRANTING_SERVICE_ACCESS_RESPONSE;
}

static LIST_POLICY_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListPolicyTagsRequest {
    const MODEL: &'static Message = &LIST_POLICY_TAGS_REQUEST;
}

static LIST_POLICY_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPolicyTagsResponse {
    const MODEL: &'static Message = &LIST_POLICY_TAGS_RESPONSE;
}

static LIST_POLICY_VERSIONS_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListPolicyVersionsRequest {
    const MODEL: &'static Message = &LIST_POLICY_VERSIONS_REQUEST;
}

static LIST_POLICY_VERSIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("Versions", 1, Kind::Structure(&POLICY_VERSION), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPolicyVersionsResponse {
    const MODEL: &'static Message = &LIST_POLICY_VERSIONS_RESPONSE;
}

static LIST_ROLE_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListRolePoliciesRequest {
    const MODEL: &'static Message = &LIST_ROLE_POLICIES_REQUEST;
}

static LIST_ROLE_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("PolicyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListRolePoliciesResponse {
    const MODEL: &'static Message = &LIST_ROLE_POLICIES_RESPONSE;
}

static LIST_ROLE_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListRoleTagsRequest {
    const MODEL: &'static Message = &LIST_ROLE_TAGS_REQUEST;
}

static LIST_ROLE_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListRoleTagsResponse {
    const MODEL: &'static Message = &LIST_ROLE_TAGS_RESPONSE;
}

static LIST_ROLES_REQUEST: Message = Message {
    members: &[
        Member::one("PathPrefix", 1, Kind::Text(&PATH_PREFIX_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListRolesRequest {
    const MODEL: &'static Message = &LIST_ROLES_REQUEST;
}

static LIST_ROLES_RESPONSE: Message = Message {
    members: &[
        Member::list("Roles", 1, Kind::Structure(&ROLE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListRolesResponse {
    const MODEL: &'static Message = &LIST_ROLES_RESPONSE;
}

static LIST_SAML_PROVIDERS_REQUEST: Message = Message { members: &[] };
impl Model for v1::ListSamlProvidersRequest {
    const MODEL: &'static Message = &LIST_SAML_PROVIDERS_REQUEST;
}

static LIST_SAML_PROVIDERS_RESPONSE: Message = Message {
    members: &[
        Member::list("SAMLProviderList", 1, Kind::Structure(&SAML_PROVIDER_LIST_ENTRY), Length::any()).written_empty()
    ],
};
impl Model for v1::ListSamlProvidersResponse {
    const MODEL: &'static Message = &LIST_SAML_PROVIDERS_RESPONSE;
}

static LIST_SSH_PUBLIC_KEYS_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListSshPublicKeysRequest {
    const MODEL: &'static Message = &LIST_SSH_PUBLIC_KEYS_REQUEST;
}

static LIST_SSH_PUBLIC_KEYS_RESPONSE: Message = Message {
    members: &[
        Member::list("SSHPublicKeys", 1, Kind::Structure(&SSH_PUBLIC_KEY_METADATA), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSshPublicKeysResponse {
    const MODEL: &'static Message = &LIST_SSH_PUBLIC_KEYS_RESPONSE;
}

static LIST_SERVER_CERTIFICATES_REQUEST: Message = Message {
    members: &[
        Member::one("PathPrefix", 1, Kind::Text(&PATH_PREFIX_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListServerCertificatesRequest {
    const MODEL: &'static Message = &LIST_SERVER_CERTIFICATES_REQUEST;
}

static LIST_SERVER_CERTIFICATES_RESPONSE: Message = Message {
    members: &[
        Member::list("ServerCertificateMetadataList", 1, Kind::Structure(&SERVER_CERTIFICATE_METADATA), Length::any())
            .written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListServerCertificatesResponse {
    const MODEL: &'static Message = &LIST_SERVER_CERTIFICATES_RESPONSE;
}

static LIST_SERVICE_SPECIFIC_CREDENTIALS_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)),
        Member::one("ServiceName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("AllUsers", 3, Kind::Truth),
        Member::one("Marker", 4, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 5, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListServiceSpecificCredentialsRequest {
    const MODEL: &'static Message = &LIST_SERVICE_SPECIFIC_CREDENTIALS_REQUEST;
}

static LIST_SERVICE_SPECIFIC_CREDENTIALS_RESPONSE: Message = Message {
    members: &[
        Member::list(
            "ServiceSpecificCredentials",
            1,
            Kind::Structure(&SERVICE_SPECIFIC_CREDENTIAL_METADATA),
            Length::any(),
        )
        .written_empty(),
        Member::one("Marker", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("IsTruncated", 3, Kind::Truth),
    ],
};
impl Model for v1::ListServiceSpecificCredentialsResponse {
    const MODEL: &'static Message = &LIST_SERVICE_SPECIFIC_CREDENTIALS_RESPONSE;
}

static LIST_SIGNING_CERTIFICATES_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListSigningCertificatesRequest {
    const MODEL: &'static Message = &LIST_SIGNING_CERTIFICATES_REQUEST;
}

static LIST_SIGNING_CERTIFICATES_RESPONSE: Message = Message {
    members: &[
        Member::list("Certificates", 1, Kind::Structure(&SIGNING_CERTIFICATE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListSigningCertificatesResponse {
    const MODEL: &'static Message = &LIST_SIGNING_CERTIFICATES_RESPONSE;
}

static LIST_USER_POLICIES_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListUserPoliciesRequest {
    const MODEL: &'static Message = &LIST_USER_POLICIES_REQUEST;
}

static LIST_USER_POLICIES_RESPONSE: Message = Message {
    members: &[
        Member::list("PolicyNames", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListUserPoliciesResponse {
    const MODEL: &'static Message = &LIST_USER_POLICIES_RESPONSE;
}

static LIST_USER_TAGS_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListUserTagsRequest {
    const MODEL: &'static Message = &LIST_USER_TAGS_REQUEST;
}

static LIST_USER_TAGS_RESPONSE: Message = Message {
    members: &[
        Member::list("Tags", 1, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListUserTagsResponse {
    const MODEL: &'static Message = &LIST_USER_TAGS_RESPONSE;
}

static LIST_USERS_REQUEST: Message = Message {
    members: &[
        Member::one("PathPrefix", 1, Kind::Text(&PATH_PREFIX_TYPE)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListUsersRequest {
    const MODEL: &'static Message = &LIST_USERS_REQUEST;
}

static LIST_USERS_RESPONSE: Message = Message {
    members: &[
        Member::list("Users", 1, Kind::Structure(&USER), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListUsersResponse {
    const MODEL: &'static Message = &LIST_USERS_RESPONSE;
}

static LIST_VIRTUAL_MFA_DEVICES_REQUEST: Message = Message {
    members: &[
        Member::one("AssignmentStatus", 1, Kind::Enumeration(v1::AssignmentStatusType::NAMES)),
        Member::one("Marker", 2, Kind::Text(&MARKER_TYPE)).hidden(),
        Member::one("MaxItems", 3, Kind::Integer(&MAX_ITEMS_TYPE)),
    ],
};
impl Model for v1::ListVirtualMfaDevicesRequest {
    const MODEL: &'static Message = &LIST_VIRTUAL_MFA_DEVICES_REQUEST;
}

static LIST_VIRTUAL_MFA_DEVICES_RESPONSE: Message = Message {
    members: &[
        Member::list("VirtualMFADevices", 1, Kind::Structure(&VIRTUAL_MFA_DEVICE), Length::any()).written_empty(),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListVirtualMfaDevicesResponse {
    const MODEL: &'static Message = &LIST_VIRTUAL_MFA_DEVICES_RESPONSE;
}

static PUT_GROUP_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
        Member::one("PolicyDocument", 3, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
    ],
};
impl Model for v1::PutGroupPolicyRequest {
    const MODEL: &'static Message = &PUT_GROUP_POLICY_REQUEST;
}

static PUT_GROUP_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutGroupPolicyResponse {
    const MODEL: &'static Message = &PUT_GROUP_POLICY_RESPONSE;
}

static PUT_ROLE_PERMISSIONS_BOUNDARY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PermissionsBoundary", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::PutRolePermissionsBoundaryRequest {
    const MODEL: &'static Message = &PUT_ROLE_PERMISSIONS_BOUNDARY_REQUEST;
}

static PUT_ROLE_PERMISSIONS_BOUNDARY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutRolePermissionsBoundaryResponse {
    const MODEL: &'static Message = &PUT_ROLE_PERMISSIONS_BOUNDARY_RESPONSE;
}

static PUT_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
        Member::one("PolicyDocument", 3, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
    ],
};
impl Model for v1::PutRolePolicyRequest {
    const MODEL: &'static Message = &PUT_ROLE_POLICY_REQUEST;
}

static PUT_ROLE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutRolePolicyResponse {
    const MODEL: &'static Message = &PUT_ROLE_POLICY_RESPONSE;
}

static PUT_USER_PERMISSIONS_BOUNDARY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&USER_NAME_TYPE)).required(),
        Member::one("PermissionsBoundary", 2, Kind::Text(&ARN_TYPE)).required(),
    ],
};
impl Model for v1::PutUserPermissionsBoundaryRequest {
    const MODEL: &'static Message = &PUT_USER_PERMISSIONS_BOUNDARY_REQUEST;
}

static PUT_USER_PERMISSIONS_BOUNDARY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutUserPermissionsBoundaryResponse {
    const MODEL: &'static Message = &PUT_USER_PERMISSIONS_BOUNDARY_RESPONSE;
}

static PUT_USER_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("PolicyName", 2, Kind::Text(&POLICY_NAME_TYPE)).required(),
        Member::one("PolicyDocument", 3, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
    ],
};
impl Model for v1::PutUserPolicyRequest {
    const MODEL: &'static Message = &PUT_USER_POLICY_REQUEST;
}

static PUT_USER_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::PutUserPolicyResponse {
    const MODEL: &'static Message = &PUT_USER_POLICY_RESPONSE;
}

static REMOVE_CLIENT_ID_FROM_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("ClientID", 2, Kind::Text(&CLIENT_ID_TYPE)).required(),
    ],
};
impl Model for v1::RemoveClientIdFromOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &REMOVE_CLIENT_ID_FROM_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static REMOVE_CLIENT_ID_FROM_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveClientIdFromOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &REMOVE_CLIENT_ID_FROM_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static REMOVE_ROLE_FROM_INSTANCE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::one("RoleName", 2, Kind::Text(&ROLE_NAME_TYPE)).required(),
    ],
};
impl Model for v1::RemoveRoleFromInstanceProfileRequest {
    const MODEL: &'static Message = &REMOVE_ROLE_FROM_INSTANCE_PROFILE_REQUEST;
}

static REMOVE_ROLE_FROM_INSTANCE_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveRoleFromInstanceProfileResponse {
    const MODEL: &'static Message = &REMOVE_ROLE_FROM_INSTANCE_PROFILE_RESPONSE;
}

static REMOVE_USER_FROM_GROUP_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("UserName", 2, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
    ],
};
impl Model for v1::RemoveUserFromGroupRequest {
    const MODEL: &'static Message = &REMOVE_USER_FROM_GROUP_REQUEST;
}

static REMOVE_USER_FROM_GROUP_RESPONSE: Message = Message { members: &[] };
impl Model for v1::RemoveUserFromGroupResponse {
    const MODEL: &'static Message = &REMOVE_USER_FROM_GROUP_RESPONSE;
}

static RESYNC_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("SerialNumber", 2, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::one("AuthenticationCode1", 3, Kind::Text(&AUTHENTICATION_CODE_TYPE)).required().hidden(),
        Member::one("AuthenticationCode2", 4, Kind::Text(&AUTHENTICATION_CODE_TYPE)).required().hidden(),
    ],
};
impl Model for v1::ResyncMfaDeviceRequest {
    const MODEL: &'static Message = &RESYNC_MFA_DEVICE_REQUEST;
}

static RESYNC_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::ResyncMfaDeviceResponse {
    const MODEL: &'static Message = &RESYNC_MFA_DEVICE_RESPONSE;
}

static SET_DEFAULT_POLICY_VERSION_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::one("VersionId", 2, Kind::Text(&POLICY_VERSION_ID_TYPE)).required(),
    ],
};
impl Model for v1::SetDefaultPolicyVersionRequest {
    const MODEL: &'static Message = &SET_DEFAULT_POLICY_VERSION_REQUEST;
}

static SET_DEFAULT_POLICY_VERSION_RESPONSE: Message = Message { members: &[] };
impl Model for v1::SetDefaultPolicyVersionResponse {
    const MODEL: &'static Message = &SET_DEFAULT_POLICY_VERSION_RESPONSE;
}

static SET_SECURITY_TOKEN_SERVICE_PREFERENCES_REQUEST: Message = Message {
    members: &[Member::one("GlobalEndpointTokenVersion", 1, Kind::Enumeration(v1::GlobalEndpointTokenVersion::NAMES))
        .required()],
};
impl Model for v1::SetSecurityTokenServicePreferencesRequest {
    const MODEL: &'static Message = &SET_SECURITY_TOKEN_SERVICE_PREFERENCES_REQUEST;
}

static SET_SECURITY_TOKEN_SERVICE_PREFERENCES_RESPONSE: Message = Message { members: &[] };
impl Model for v1::SetSecurityTokenServicePreferencesResponse {
    const MODEL: &'static Message = &SET_SECURITY_TOKEN_SERVICE_PREFERENCES_RESPONSE;
}

static SIMULATE_CUSTOM_POLICY_REQUEST: Message = Message {
    members: &[
        Member::list("PolicyInputList", 1, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()).required(),
        Member::list("PermissionsBoundaryPolicyInputList", 2, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()),
        Member::list(
            "OrderedOrganizationPolicyInputList",
            3,
            Kind::Structure(&ORDERED_ORGANIZATION_POLICY_TYPE),
            Length::any().max(7),
        ),
        Member::list("ActionNames", 4, Kind::Text(&ACTION_NAME_TYPE), Length::any()).required(),
        Member::list("ResourceArns", 5, Kind::Text(&RESOURCE_NAME_TYPE), Length::any()),
        Member::one("ResourcePolicy", 6, Kind::Text(&POLICY_DOCUMENT_TYPE)),
        Member::one("ResourceOwner", 7, Kind::Text(&RESOURCE_NAME_TYPE)),
        Member::one("CallerArn", 8, Kind::Text(&RESOURCE_NAME_TYPE)),
        Member::list("ContextEntries", 9, Kind::Structure(&CONTEXT_ENTRY), Length::any()),
        Member::one("ResourceHandlingOption", 10, Kind::Text(&RESOURCE_HANDLING_OPTION_TYPE)),
        Member::one("MaxItems", 11, Kind::Integer(&MAX_ITEMS_TYPE)),
        Member::one("Marker", 12, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::SimulateCustomPolicyRequest {
    const MODEL: &'static Message = &SIMULATE_CUSTOM_POLICY_REQUEST;
}

static SIMULATE_CUSTOM_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::list("EvaluationResults", 1, Kind::Structure(&EVALUATION_RESULT), Length::any()),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::SimulateCustomPolicyResponse {
    const MODEL: &'static Message = &SIMULATE_CUSTOM_POLICY_RESPONSE;
}

static SIMULATE_PRINCIPAL_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicySourceArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("PolicyInputList", 2, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()),
        Member::list("PermissionsBoundaryPolicyInputList", 3, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any()),
        Member::list("PolicyExclusionList", 4, Kind::Structure(&POLICY_IDENTIFIER), Length::any().max(256)),
        Member::list("ActionNames", 5, Kind::Text(&ACTION_NAME_TYPE), Length::any()).required(),
        Member::list("ResourceArns", 6, Kind::Text(&RESOURCE_NAME_TYPE), Length::any()),
        Member::one("ResourcePolicy", 7, Kind::Text(&POLICY_DOCUMENT_TYPE)),
        Member::one("ResourceOwner", 8, Kind::Text(&RESOURCE_NAME_TYPE)),
        Member::one("CallerArn", 9, Kind::Text(&RESOURCE_NAME_TYPE)),
        Member::list("ContextEntries", 10, Kind::Structure(&CONTEXT_ENTRY), Length::any()),
        Member::one("ResourceHandlingOption", 11, Kind::Text(&RESOURCE_HANDLING_OPTION_TYPE)),
        Member::one("MaxItems", 12, Kind::Integer(&MAX_ITEMS_TYPE)),
        Member::one("Marker", 13, Kind::Text(&MARKER_TYPE)).hidden(),
    ],
};
impl Model for v1::SimulatePrincipalPolicyRequest {
    const MODEL: &'static Message = &SIMULATE_PRINCIPAL_POLICY_REQUEST;
}

static SIMULATE_PRINCIPAL_POLICY_RESPONSE: Message = Message {
    members: &[
        Member::list("EvaluationResults", 1, Kind::Structure(&EVALUATION_RESULT), Length::any()),
        Member::one("IsTruncated", 2, Kind::Truth),
        Member::one("Marker", 3, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::SimulatePrincipalPolicyResponse {
    const MODEL: &'static Message = &SIMULATE_PRINCIPAL_POLICY_RESPONSE;
}

static TAG_INSTANCE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagInstanceProfileRequest {
    const MODEL: &'static Message = &TAG_INSTANCE_PROFILE_REQUEST;
}

static TAG_INSTANCE_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagInstanceProfileResponse {
    const MODEL: &'static Message = &TAG_INSTANCE_PROFILE_RESPONSE;
}

static TAG_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("SerialNumber", 1, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagMfaDeviceRequest {
    const MODEL: &'static Message = &TAG_MFA_DEVICE_REQUEST;
}

static TAG_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagMfaDeviceResponse {
    const MODEL: &'static Message = &TAG_MFA_DEVICE_RESPONSE;
}

static TAG_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &TAG_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static TAG_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &TAG_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static TAG_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagPolicyRequest {
    const MODEL: &'static Message = &TAG_POLICY_REQUEST;
}

static TAG_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagPolicyResponse {
    const MODEL: &'static Message = &TAG_POLICY_RESPONSE;
}

static TAG_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagRoleRequest {
    const MODEL: &'static Message = &TAG_ROLE_REQUEST;
}

static TAG_ROLE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagRoleResponse {
    const MODEL: &'static Message = &TAG_ROLE_RESPONSE;
}

static TAG_USER_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any().max(50)).required(),
    ],
};
impl Model for v1::TagUserRequest {
    const MODEL: &'static Message = &TAG_USER_REQUEST;
}

static TAG_USER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagUserResponse {
    const MODEL: &'static Message = &TAG_USER_RESPONSE;
}

static UNTAG_INSTANCE_PROFILE_REQUEST: Message = Message {
    members: &[
        Member::one("InstanceProfileName", 1, Kind::Text(&INSTANCE_PROFILE_NAME_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagInstanceProfileRequest {
    const MODEL: &'static Message = &UNTAG_INSTANCE_PROFILE_REQUEST;
}

static UNTAG_INSTANCE_PROFILE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagInstanceProfileResponse {
    const MODEL: &'static Message = &UNTAG_INSTANCE_PROFILE_RESPONSE;
}

static UNTAG_MFA_DEVICE_REQUEST: Message = Message {
    members: &[
        Member::one("SerialNumber", 1, Kind::Text(&SERIAL_NUMBER_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagMfaDeviceRequest {
    const MODEL: &'static Message = &UNTAG_MFA_DEVICE_REQUEST;
}

static UNTAG_MFA_DEVICE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagMfaDeviceResponse {
    const MODEL: &'static Message = &UNTAG_MFA_DEVICE_RESPONSE;
}

static UNTAG_OPEN_ID_CONNECT_PROVIDER_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagOpenIdConnectProviderRequest {
    const MODEL: &'static Message = &UNTAG_OPEN_ID_CONNECT_PROVIDER_REQUEST;
}

static UNTAG_OPEN_ID_CONNECT_PROVIDER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagOpenIdConnectProviderResponse {
    const MODEL: &'static Message = &UNTAG_OPEN_ID_CONNECT_PROVIDER_RESPONSE;
}

static UNTAG_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("PolicyArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagPolicyRequest {
    const MODEL: &'static Message = &UNTAG_POLICY_REQUEST;
}

static UNTAG_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagPolicyResponse {
    const MODEL: &'static Message = &UNTAG_POLICY_RESPONSE;
}

static UNTAG_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagRoleRequest {
    const MODEL: &'static Message = &UNTAG_ROLE_REQUEST;
}

static UNTAG_ROLE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagRoleResponse {
    const MODEL: &'static Message = &UNTAG_ROLE_RESPONSE;
}

static UNTAG_USER_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::list("TagKeys", 2, Kind::Text(&TAG_KEY_TYPE), Length::any().max(50)).required(),
    ],
};
impl Model for v1::UntagUserRequest {
    const MODEL: &'static Message = &UNTAG_USER_REQUEST;
}

static UNTAG_USER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagUserResponse {
    const MODEL: &'static Message = &UNTAG_USER_RESPONSE;
}

static UPDATE_ACCESS_KEY_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)),
        Member::one("AccessKeyId", 2, Kind::Text(&ACCESS_KEY_ID_TYPE)).required(),
        Member::one("Status", 3, Kind::Enumeration(v1::StatusType::NAMES)).required(),
    ],
};
impl Model for v1::UpdateAccessKeyRequest {
    const MODEL: &'static Message = &UPDATE_ACCESS_KEY_REQUEST;
}

static UPDATE_ACCESS_KEY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAccessKeyResponse {
    const MODEL: &'static Message = &UPDATE_ACCESS_KEY_RESPONSE;
}

static UPDATE_ACCOUNT_PASSWORD_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("MinimumPasswordLength", 1, Kind::Integer(&MINIMUM_PASSWORD_LENGTH_TYPE)),
        Member::one("RequireSymbols", 2, Kind::Truth),
        Member::one("RequireNumbers", 3, Kind::Truth),
        Member::one("RequireUppercaseCharacters", 4, Kind::Truth),
        Member::one("RequireLowercaseCharacters", 5, Kind::Truth),
        Member::one("AllowUsersToChangePassword", 6, Kind::Truth),
        Member::one("MaxPasswordAge", 7, Kind::Integer(&MAX_PASSWORD_AGE_TYPE)),
        Member::one("PasswordReusePrevention", 8, Kind::Integer(&PASSWORD_REUSE_PREVENTION_TYPE)),
        Member::one("HardExpiry", 9, Kind::Truth),
    ],
};
impl Model for v1::UpdateAccountPasswordPolicyRequest {
    const MODEL: &'static Message = &UPDATE_ACCOUNT_PASSWORD_POLICY_REQUEST;
}

static UPDATE_ACCOUNT_PASSWORD_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAccountPasswordPolicyResponse {
    const MODEL: &'static Message = &UPDATE_ACCOUNT_PASSWORD_POLICY_RESPONSE;
}

static UPDATE_ASSUME_ROLE_POLICY_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("PolicyDocument", 2, Kind::Text(&POLICY_DOCUMENT_TYPE)).required(),
    ],
};
impl Model for v1::UpdateAssumeRolePolicyRequest {
    const MODEL: &'static Message = &UPDATE_ASSUME_ROLE_POLICY_REQUEST;
}

static UPDATE_ASSUME_ROLE_POLICY_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateAssumeRolePolicyResponse {
    const MODEL: &'static Message = &UPDATE_ASSUME_ROLE_POLICY_RESPONSE;
}

static UPDATE_GROUP_REQUEST: Message = Message {
    members: &[
        Member::one("GroupName", 1, Kind::Text(&GROUP_NAME_TYPE)).required(),
        Member::one("NewPath", 2, Kind::Text(&PATH_TYPE)),
        Member::one("NewGroupName", 3, Kind::Text(&GROUP_NAME_TYPE)),
    ],
};
impl Model for v1::UpdateGroupRequest {
    const MODEL: &'static Message = &UPDATE_GROUP_REQUEST;
}

static UPDATE_GROUP_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateGroupResponse {
    const MODEL: &'static Message = &UPDATE_GROUP_RESPONSE;
}

static UPDATE_OPEN_ID_CONNECT_PROVIDER_THUMBPRINT_REQUEST: Message = Message {
    members: &[
        Member::one("OpenIDConnectProviderArn", 1, Kind::Text(&ARN_TYPE)).required(),
        Member::list("ThumbprintList", 2, Kind::Text(&THUMBPRINT_TYPE), Length::any()).required(),
    ],
};
impl Model for v1::UpdateOpenIdConnectProviderThumbprintRequest {
    const MODEL: &'static Message = &UPDATE_OPEN_ID_CONNECT_PROVIDER_THUMBPRINT_REQUEST;
}

static UPDATE_OPEN_ID_CONNECT_PROVIDER_THUMBPRINT_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateOpenIdConnectProviderThumbprintResponse {
    const MODEL: &'static Message = &UPDATE_OPEN_ID_CONNECT_PROVIDER_THUMBPRINT_RESPONSE;
}

static UPDATE_ROLE_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("Description", 2, Kind::Text(&ROLE_DESCRIPTION_TYPE)),
        Member::one("MaxSessionDuration", 3, Kind::Integer(&ROLE_MAX_SESSION_DURATION_TYPE)),
        Member::one("MaxSigninSessionDuration", 4, Kind::Integer(&MAX_SIGNIN_SESSION_DURATION_TYPE)),
        Member::one("ResetMaxSigninSessionDuration", 5, Kind::Truth),
    ],
};
impl Model for v1::UpdateRoleRequest {
    const MODEL: &'static Message = &UPDATE_ROLE_REQUEST;
}

static UPDATE_ROLE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateRoleResponse {
    const MODEL: &'static Message = &UPDATE_ROLE_RESPONSE;
}

static UPDATE_ROLE_DESCRIPTION_REQUEST: Message = Message {
    members: &[
        Member::one("RoleName", 1, Kind::Text(&ROLE_NAME_TYPE)).required(),
        Member::one("Description", 2, Kind::Text(&ROLE_DESCRIPTION_TYPE)).required(),
    ],
};
impl Model for v1::UpdateRoleDescriptionRequest {
    const MODEL: &'static Message = &UPDATE_ROLE_DESCRIPTION_REQUEST;
}

static UPDATE_ROLE_DESCRIPTION_RESPONSE: Message =
    Message { members: &[Member::one("Role", 1, Kind::Structure(&ROLE))] };
impl Model for v1::UpdateRoleDescriptionResponse {
    const MODEL: &'static Message = &UPDATE_ROLE_DESCRIPTION_RESPONSE;
}

static UPDATE_USER_REQUEST: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&EXISTING_USER_NAME_TYPE)).required(),
        Member::one("NewPath", 2, Kind::Text(&PATH_TYPE)),
        Member::one("NewUserName", 3, Kind::Text(&USER_NAME_TYPE)),
    ],
};
impl Model for v1::UpdateUserRequest {
    const MODEL: &'static Message = &UPDATE_USER_REQUEST;
}

static UPDATE_USER_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UpdateUserResponse {
    const MODEL: &'static Message = &UPDATE_USER_RESPONSE;
}

static TAG: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&TAG_KEY_TYPE)).required(),
        Member::one("Value", 2, Kind::Text(&TAG_VALUE_TYPE)).required(),
    ],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static CONTEXT_PROVIDER_KEY_DEFINITION: Message = Message {
    members: &[
        Member::one("SourceKey", 1, Kind::Text(&CONTEXT_PROVIDER_SOURCE_KEY_TYPE)).required(),
        Member::one("TargetKey", 2, Kind::Text(&CONTEXT_PROVIDER_TARGET_KEY_TYPE)),
    ],
};
impl Model for v1::ContextProviderKeyDefinition {
    const MODEL: &'static Message = &CONTEXT_PROVIDER_KEY_DEFINITION;
}

static CONTEXT_PROVIDER: Message = Message {
    members: &[
        Member::list("KeyDefinitionList", 1, Kind::Structure(&CONTEXT_PROVIDER_KEY_DEFINITION), Length::any().max(10)),
        Member::one("SubjectSourceKey", 2, Kind::Text(&CONTEXT_PROVIDER_SOURCE_KEY_TYPE)).required(),
        Member::one("SubjectTypeValue", 3, Kind::Text(&SUBJECT_TYPE_VALUE_TYPE)),
        Member::one("SubjectTypeSourceKey", 4, Kind::Text(&CONTEXT_PROVIDER_SOURCE_KEY_TYPE)),
    ],
};
impl Model for v1::ContextProvider {
    const MODEL: &'static Message = &CONTEXT_PROVIDER;
}

static ORDERED_ORGANIZATION_POLICY_TYPE: Message = Message {
    members: &[Member::list("ServiceControlPolicyInputList", 1, Kind::Text(&POLICY_DOCUMENT_TYPE), Length::any())],
};
impl Model for v1::OrderedOrganizationPolicyType {
    const MODEL: &'static Message = &ORDERED_ORGANIZATION_POLICY_TYPE;
}

static CONTEXT_ENTRY: Message = Message {
    members: &[
        Member::one("ContextKeyName", 1, Kind::Text(&CONTEXT_KEY_NAME_TYPE)),
        Member::list("ContextKeyValues", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("ContextKeyType", 3, Kind::Enumeration(v1::ContextKeyTypeEnum::NAMES)),
    ],
};
impl Model for v1::ContextEntry {
    const MODEL: &'static Message = &CONTEXT_ENTRY;
}

static INLINE_POLICY_IDENTIFIER_TYPE: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&POLICY_NAME_TYPE)).required(),
        Member::one("AttachmentType", 2, Kind::Enumeration(v1::AttachmentType::NAMES)).required(),
        Member::one("AttachmentName", 3, Kind::Text(&ATTACHMENT_NAME)).required(),
    ],
};
impl Model for v1::InlinePolicyIdentifierType {
    const MODEL: &'static Message = &INLINE_POLICY_IDENTIFIER_TYPE;
}

static POLICY_IDENTIFIER: Message = Message {
    members: &[
        Member::one("PolicyType", 1, Kind::Enumeration(v1::PolicyIdentifierPolicyType::NAMES)),
        Member::one("PolicyArn", 2, Kind::Text(&ARN_TYPE)),
        Member::one("InlinePolicyIdentifier", 3, Kind::Structure(&INLINE_POLICY_IDENTIFIER_TYPE)),
    ],
};
impl Model for v1::PolicyIdentifier {
    const MODEL: &'static Message = &POLICY_IDENTIFIER;
}

static ACCESS_KEY: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AccessKeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("SecretAccessKey", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("CreateDate", 5, Kind::Time),
    ],
};
impl Model for v1::AccessKey {
    const MODEL: &'static Message = &ACCESS_KEY;
}

static GROUP: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("GroupName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("GroupId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
    ],
};
impl Model for v1::Group {
    const MODEL: &'static Message = &GROUP;
}

static ATTACHED_PERMISSIONS_BOUNDARY: Message = Message {
    members: &[
        Member::one("PermissionsBoundaryType", 1, Kind::Enumeration(v1::PermissionsBoundaryAttachmentType::NAMES)),
        Member::one("PermissionsBoundaryArn", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::AttachedPermissionsBoundary {
    const MODEL: &'static Message = &ATTACHED_PERMISSIONS_BOUNDARY;
}

static ROLE_LAST_USED: Message =
    Message { members: &[Member::one("LastUsedDate", 1, Kind::Time), Member::one("Region", 2, Kind::Text(&ANY_TEXT))] };
impl Model for v1::RoleLastUsed {
    const MODEL: &'static Message = &ROLE_LAST_USED;
}

static SOURCE_ROLE_TEMPLATE: Message = Message {
    members: &[
        Member::one("TemplateArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("TemplateMinorVersion", 2, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::SourceRoleTemplate {
    const MODEL: &'static Message = &SOURCE_ROLE_TEMPLATE;
}

static ROLE: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("RoleName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RoleId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::one("AssumeRolePolicyDocument", 6, Kind::Text(&ANY_TEXT)),
        Member::one("Description", 7, Kind::Text(&ANY_TEXT)),
        Member::one("MaxSessionDuration", 8, Kind::Integer(&ANY_NUMBER)),
        Member::one("PermissionsBoundary", 9, Kind::Structure(&ATTACHED_PERMISSIONS_BOUNDARY)),
        Member::list("Tags", 10, Kind::Structure(&TAG), Length::any()),
        Member::one("RoleLastUsed", 11, Kind::Structure(&ROLE_LAST_USED)),
        Member::one("SourceRoleTemplate", 12, Kind::Structure(&SOURCE_ROLE_TEMPLATE)),
        Member::one("MaxSigninSessionDuration", 13, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::Role {
    const MODEL: &'static Message = &ROLE;
}

static INSTANCE_PROFILE: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("InstanceProfileName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("InstanceProfileId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::list("Roles", 6, Kind::Structure(&ROLE), Length::any()).written_empty(),
        Member::list("Tags", 7, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::InstanceProfile {
    const MODEL: &'static Message = &INSTANCE_PROFILE;
}

static POLICY: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Path", 4, Kind::Text(&ANY_TEXT)),
        Member::one("DefaultVersionId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("AttachmentCount", 6, Kind::Integer(&ANY_NUMBER)),
        Member::one("PermissionsBoundaryUsageCount", 7, Kind::Integer(&ANY_NUMBER)),
        Member::one("IsAttachable", 8, Kind::Truth),
        Member::one("Description", 9, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 10, Kind::Time),
        Member::one("UpdateDate", 11, Kind::Time),
        Member::list("Tags", 12, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::Policy {
    const MODEL: &'static Message = &POLICY;
}

static POLICY_VERSION: Message = Message {
    members: &[
        Member::one("Document", 1, Kind::Text(&ANY_TEXT)),
        Member::one("VersionId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("IsDefaultVersion", 3, Kind::Truth),
        Member::one("CreateDate", 4, Kind::Time),
    ],
};
impl Model for v1::PolicyVersion {
    const MODEL: &'static Message = &POLICY_VERSION;
}

static USER: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("UserName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("UserId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::one("PasswordLastUsed", 6, Kind::Time),
        Member::one("PermissionsBoundary", 7, Kind::Structure(&ATTACHED_PERMISSIONS_BOUNDARY)),
        Member::list("Tags", 8, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::User {
    const MODEL: &'static Message = &USER;
}

static VIRTUAL_MFA_DEVICE: Message = Message {
    members: &[
        Member::one("SerialNumber", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Base32StringSeed", 2, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("QRCodePNG", 3, Kind::Blob(&ANY_BLOB)).hidden(),
        Member::one("User", 4, Kind::Structure(&USER)),
        Member::one("EnableDate", 5, Kind::Time),
        Member::list("Tags", 6, Kind::Structure(&TAG), Length::any()),
    ],
};
impl Model for v1::VirtualMfaDevice {
    const MODEL: &'static Message = &VIRTUAL_MFA_DEVICE;
}

static ACCESS_KEY_LAST_USED: Message = Message {
    members: &[
        Member::one("LastUsedDate", 1, Kind::Time),
        Member::one("ServiceName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Region", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::AccessKeyLastUsed {
    const MODEL: &'static Message = &ACCESS_KEY_LAST_USED;
}

static POLICY_DETAIL: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyDocument", 2, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PolicyDetail {
    const MODEL: &'static Message = &POLICY_DETAIL;
}

static ATTACHED_POLICY: Message = Message {
    members: &[Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT)), Member::one("PolicyArn", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::AttachedPolicy {
    const MODEL: &'static Message = &ATTACHED_POLICY;
}

static USER_DETAIL: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("UserName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("UserId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::list("UserPolicyList", 6, Kind::Structure(&POLICY_DETAIL), Length::any()),
        Member::list("GroupList", 7, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("AttachedManagedPolicies", 8, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
        Member::one("PermissionsBoundary", 9, Kind::Structure(&ATTACHED_PERMISSIONS_BOUNDARY)),
        Member::list("Tags", 10, Kind::Structure(&TAG), Length::any()).written_empty(),
    ],
};
impl Model for v1::UserDetail {
    const MODEL: &'static Message = &USER_DETAIL;
}

static GROUP_DETAIL: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("GroupName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("GroupId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::list("GroupPolicyList", 6, Kind::Structure(&POLICY_DETAIL), Length::any()).written_empty(),
        Member::list("AttachedManagedPolicies", 7, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
    ],
};
impl Model for v1::GroupDetail {
    const MODEL: &'static Message = &GROUP_DETAIL;
}

static ROLE_DETAIL: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("RoleName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("RoleId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::one("AssumeRolePolicyDocument", 6, Kind::Text(&ANY_TEXT)),
        Member::list("InstanceProfileList", 7, Kind::Structure(&INSTANCE_PROFILE), Length::any()).written_empty(),
        Member::list("RolePolicyList", 8, Kind::Structure(&POLICY_DETAIL), Length::any()).written_empty(),
        Member::list("AttachedManagedPolicies", 9, Kind::Structure(&ATTACHED_POLICY), Length::any()).written_empty(),
        Member::one("PermissionsBoundary", 10, Kind::Structure(&ATTACHED_PERMISSIONS_BOUNDARY)),
        Member::list("Tags", 11, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("RoleLastUsed", 12, Kind::Structure(&ROLE_LAST_USED)),
    ],
};
impl Model for v1::RoleDetail {
    const MODEL: &'static Message = &ROLE_DETAIL;
}

static MANAGED_POLICY_DETAIL: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Path", 4, Kind::Text(&ANY_TEXT)),
        Member::one("DefaultVersionId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("AttachmentCount", 6, Kind::Integer(&ANY_NUMBER)),
        Member::one("PermissionsBoundaryUsageCount", 7, Kind::Integer(&ANY_NUMBER)),
        Member::one("IsAttachable", 8, Kind::Truth),
        Member::one("Description", 9, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 10, Kind::Time),
        Member::one("UpdateDate", 11, Kind::Time),
        Member::list("PolicyVersionList", 12, Kind::Structure(&POLICY_VERSION), Length::any()),
    ],
};
impl Model for v1::ManagedPolicyDetail {
    const MODEL: &'static Message = &MANAGED_POLICY_DETAIL;
}

static PASSWORD_POLICY: Message = Message {
    members: &[
        Member::one("MinimumPasswordLength", 1, Kind::Integer(&ANY_NUMBER)),
        Member::one("RequireSymbols", 2, Kind::Truth),
        Member::one("RequireNumbers", 3, Kind::Truth),
        Member::one("RequireUppercaseCharacters", 4, Kind::Truth),
        Member::one("RequireLowercaseCharacters", 5, Kind::Truth),
        Member::one("AllowUsersToChangePassword", 6, Kind::Truth),
        Member::one("ExpirePasswords", 7, Kind::Truth),
        Member::one("MaxPasswordAge", 8, Kind::Integer(&ANY_NUMBER)),
        Member::one("PasswordReusePrevention", 9, Kind::Integer(&ANY_NUMBER)),
        Member::one("HardExpiry", 10, Kind::Truth),
    ],
};
impl Model for v1::PasswordPolicy {
    const MODEL: &'static Message = &PASSWORD_POLICY;
}

static LOGIN_PROFILE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 2, Kind::Time),
        Member::one("PasswordResetRequired", 3, Kind::Truth),
        Member::one("MaxSigninSessionDuration", 4, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::LoginProfile {
    const MODEL: &'static Message = &LOGIN_PROFILE;
}

static ROLE_USAGE_TYPE: Message = Message {
    members: &[
        Member::one("Region", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Resources", 2, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::RoleUsageType {
    const MODEL: &'static Message = &ROLE_USAGE_TYPE;
}

static DELETION_TASK_FAILURE_REASON_TYPE: Message = Message {
    members: &[
        Member::one("Reason", 1, Kind::Text(&ANY_TEXT)),
        Member::list("RoleUsageList", 2, Kind::Structure(&ROLE_USAGE_TYPE), Length::any()),
    ],
};
impl Model for v1::DeletionTaskFailureReasonType {
    const MODEL: &'static Message = &DELETION_TASK_FAILURE_REASON_TYPE;
}

static ACCESS_KEY_METADATA: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("AccessKeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("CreateDate", 4, Kind::Time),
    ],
};
impl Model for v1::AccessKeyMetadata {
    const MODEL: &'static Message = &ACCESS_KEY_METADATA;
}

static POLICY_GROUP: Message = Message {
    members: &[Member::one("GroupName", 1, Kind::Text(&ANY_TEXT)), Member::one("GroupId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::PolicyGroup {
    const MODEL: &'static Message = &POLICY_GROUP;
}

static POLICY_USER: Message = Message {
    members: &[Member::one("UserName", 1, Kind::Text(&ANY_TEXT)), Member::one("UserId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::PolicyUser {
    const MODEL: &'static Message = &POLICY_USER;
}

static POLICY_ROLE: Message = Message {
    members: &[Member::one("RoleName", 1, Kind::Text(&ANY_TEXT)), Member::one("RoleId", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::PolicyRole {
    const MODEL: &'static Message = &POLICY_ROLE;
}

static MFA_DEVICE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SerialNumber", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EnableDate", 3, Kind::Time),
    ],
};
impl Model for v1::MfaDevice {
    const MODEL: &'static Message = &MFA_DEVICE;
}

static OPEN_ID_CONNECT_PROVIDER_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("IsTrustedIdentityPropagationEnabled", 2, Kind::Truth),
    ],
};
impl Model for v1::OpenIdConnectProviderListEntry {
    const MODEL: &'static Message = &OPEN_ID_CONNECT_PROVIDER_LIST_ENTRY;
}

static POLICY_GRANTING_SERVICE_ACCESS: Message = Message {
    members: &[
        Member::one("PolicyName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("PolicyType", 2, Kind::Enumeration(v1::PolicyType::NAMES)),
        Member::one("PolicyArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("EntityType", 4, Kind::Enumeration(v1::PolicyOwnerEntityType::NAMES)),
        Member::one("EntityName", 5, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PolicyGrantingServiceAccess {
    const MODEL: &'static Message = &POLICY_GRANTING_SERVICE_ACCESS;
}

static LIST_POLICIES_GRANTING_SERVICE_ACCESS_ENTRY: Message = Message {
    members: &[
        Member::one("ServiceNamespace", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Policies", 2, Kind::Structure(&POLICY_GRANTING_SERVICE_ACCESS), Length::any()).written_empty(),
    ],
};
impl Model for v1::ListPoliciesGrantingServiceAccessEntry {
    const MODEL: &'static Message = &LIST_POLICIES_GRANTING_SERVICE_ACCESS_ENTRY;
}

static SAML_PROVIDER_LIST_ENTRY: Message = Message {
    members: &[
        Member::one("Arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ValidUntil", 2, Kind::Time),
        Member::one("CreateDate", 3, Kind::Time),
        Member::one("IsTrustedIdentityPropagationEnabled", 4, Kind::Truth),
    ],
};
impl Model for v1::SamlProviderListEntry {
    const MODEL: &'static Message = &SAML_PROVIDER_LIST_ENTRY;
}

static SSH_PUBLIC_KEY_METADATA: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SSHPublicKeyId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 3, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("UploadDate", 4, Kind::Time),
    ],
};
impl Model for v1::SshPublicKeyMetadata {
    const MODEL: &'static Message = &SSH_PUBLIC_KEY_METADATA;
}

static SERVER_CERTIFICATE_METADATA: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ServerCertificateName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("ServerCertificateId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Arn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("UploadDate", 5, Kind::Time),
        Member::one("Expiration", 6, Kind::Time),
    ],
};
impl Model for v1::ServerCertificateMetadata {
    const MODEL: &'static Message = &SERVER_CERTIFICATE_METADATA;
}

static SERVICE_SPECIFIC_CREDENTIAL_METADATA: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 2, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("ServiceUserName", 3, Kind::Text(&ANY_TEXT)),
        Member::one("ServiceCredentialAlias", 4, Kind::Text(&ANY_TEXT)),
        Member::one("CreateDate", 5, Kind::Time),
        Member::one("ExpirationDate", 6, Kind::Time),
        Member::one("ServiceSpecificCredentialId", 7, Kind::Text(&ANY_TEXT)),
        Member::one("ServiceName", 8, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ServiceSpecificCredentialMetadata {
    const MODEL: &'static Message = &SERVICE_SPECIFIC_CREDENTIAL_METADATA;
}

static SIGNING_CERTIFICATE: Message = Message {
    members: &[
        Member::one("UserName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateId", 2, Kind::Text(&ANY_TEXT)),
        Member::one("CertificateBody", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Status", 4, Kind::Enumeration(v1::StatusType::NAMES)),
        Member::one("UploadDate", 5, Kind::Time),
    ],
};
impl Model for v1::SigningCertificate {
    const MODEL: &'static Message = &SIGNING_CERTIFICATE;
}

static POSITION: Message = Message {
    members: &[
        Member::one("Line", 1, Kind::Integer(&ANY_NUMBER)),
        Member::one("Column", 2, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::Position {
    const MODEL: &'static Message = &POSITION;
}

static STATEMENT: Message = Message {
    members: &[
        Member::one("SourcePolicyId", 1, Kind::Text(&ANY_TEXT)),
        Member::one("SourcePolicyType", 2, Kind::Enumeration(v1::PolicySourceType::NAMES)),
        Member::one("StartPosition", 3, Kind::Structure(&POSITION)),
        Member::one("EndPosition", 4, Kind::Structure(&POSITION)),
    ],
};
impl Model for v1::Statement {
    const MODEL: &'static Message = &STATEMENT;
}

static ORGANIZATIONS_DECISION_DETAIL: Message =
    Message { members: &[Member::one("AllowedByOrganizations", 1, Kind::Truth)] };
impl Model for v1::OrganizationsDecisionDetail {
    const MODEL: &'static Message = &ORGANIZATIONS_DECISION_DETAIL;
}

static PERMISSIONS_BOUNDARY_DECISION_DETAIL: Message =
    Message { members: &[Member::one("AllowedByPermissionsBoundary", 1, Kind::Truth)] };
impl Model for v1::PermissionsBoundaryDecisionDetail {
    const MODEL: &'static Message = &PERMISSIONS_BOUNDARY_DECISION_DETAIL;
}

static RESOURCE_SPECIFIC_RESULT: Message = Message {
    members: &[
        Member::one("EvalResourceName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EvalResourceDecision", 2, Kind::Enumeration(v1::PolicyEvaluationDecisionType::NAMES)),
        Member::list("MatchedStatements", 3, Kind::Structure(&STATEMENT), Length::any()).written_empty(),
        Member::list("MissingContextValues", 4, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::map("EvalDecisionDetails", 5, Kind::Enumeration(v1::PolicyEvaluationDecisionType::NAMES)),
        Member::one("PermissionsBoundaryDecisionDetail", 6, Kind::Structure(&PERMISSIONS_BOUNDARY_DECISION_DETAIL)),
    ],
};
impl Model for v1::ResourceSpecificResult {
    const MODEL: &'static Message = &RESOURCE_SPECIFIC_RESULT;
}

static EVALUATION_RESULT: Message = Message {
    members: &[
        Member::one("EvalActionName", 1, Kind::Text(&ANY_TEXT)),
        Member::one("EvalResourceName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("EvalDecision", 3, Kind::Enumeration(v1::PolicyEvaluationDecisionType::NAMES)),
        Member::list("MatchedStatements", 4, Kind::Structure(&STATEMENT), Length::any()).written_empty(),
        Member::list("MissingContextValues", 5, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("OrganizationsDecisionDetail", 6, Kind::Structure(&ORGANIZATIONS_DECISION_DETAIL)),
        Member::one("PermissionsBoundaryDecisionDetail", 7, Kind::Structure(&PERMISSIONS_BOUNDARY_DECISION_DETAIL)),
        Member::map("EvalDecisionDetails", 8, Kind::Enumeration(v1::PolicyEvaluationDecisionType::NAMES)),
        Member::list("ResourceSpecificResults", 9, Kind::Structure(&RESOURCE_SPECIFIC_RESULT), Length::any()),
    ],
};
impl Model for v1::EvaluationResult {
    const MODEL: &'static Message = &EVALUATION_RESULT;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 23] = [
            &super::ACCESS_KEY_ID_TYPE,
            &super::ACCOUNT_ALIAS_TYPE,
            &super::ATTACHMENT_NAME,
            &super::AUTHENTICATION_CODE_TYPE,
            &super::CUSTOM_SUFFIX_TYPE,
            &super::EXISTING_USER_NAME_TYPE,
            &super::GROUP_NAME_TYPE,
            &super::INSTANCE_PROFILE_NAME_TYPE,
            &super::MARKER_TYPE,
            &super::PATH_PREFIX_TYPE,
            &super::PATH_TYPE,
            &super::POLICY_DOCUMENT_TYPE,
            &super::POLICY_NAME_TYPE,
            &super::POLICY_PATH_TYPE,
            &super::POLICY_VERSION_ID_TYPE,
            &super::ROLE_DESCRIPTION_TYPE,
            &super::ROLE_NAME_TYPE,
            &super::SERIAL_NUMBER_TYPE,
            &super::SERVICE_NAMESPACE_TYPE,
            &super::TAG_KEY_TYPE,
            &super::TAG_VALUE_TYPE,
            &super::USER_NAME_TYPE,
            &super::VIRTUAL_MFA_DEVICE_NAME,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
