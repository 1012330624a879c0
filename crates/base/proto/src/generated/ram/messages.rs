//! AWS's model of the messages of ram.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number};
use crate::enumeration::Enumeration;
use crate::model::{Kind, Member, Message, Model};
use crate::ram::v1;

static MAX_RESULTS: Number = Number::any().min(1).max(500);

static ACCEPT_RESOURCE_SHARE_INVITATION_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareInvitationArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::AcceptResourceShareInvitationRequest {
    const MODEL: &'static Message = &ACCEPT_RESOURCE_SHARE_INVITATION_REQUEST;
}

static ACCEPT_RESOURCE_SHARE_INVITATION_RESPONSE: Message = Message {
    members: &[
        Member::one("resourceShareInvitation", 1, Kind::Structure(&RESOURCE_SHARE_INVITATION)),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::AcceptResourceShareInvitationResponse {
    const MODEL: &'static Message = &ACCEPT_RESOURCE_SHARE_INVITATION_RESPONSE;
}

static ASSOCIATE_RESOURCE_SHARE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("resourceArns", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("principals", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("clientToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("sources", 5, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::AssociateResourceShareRequest {
    const MODEL: &'static Message = &ASSOCIATE_RESOURCE_SHARE_REQUEST;
}

static ASSOCIATE_RESOURCE_SHARE_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceShareAssociations", 1, Kind::Structure(&RESOURCE_SHARE_ASSOCIATION), Length::any()),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::AssociateResourceShareResponse {
    const MODEL: &'static Message = &ASSOCIATE_RESOURCE_SHARE_RESPONSE;
}

static CREATE_RESOURCE_SHARE_REQUEST: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("resourceArns", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("principals", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("tags", 4, Kind::Structure(&TAG), Length::any()),
        Member::one("allowExternalPrincipals", 5, Kind::Truth),
        Member::one("clientToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("permissionArns", 7, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("sources", 8, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list(
            "permissionTemplateParameters",
            9,
            Kind::Structure(&PERMISSION_ARN_AND_TEMPLATE_PARAMETERS),
            Length::any(),
        ),
        Member::one("resourceShareConfiguration", 10, Kind::Structure(&RESOURCE_SHARE_CONFIGURATION)),
    ],
};
impl Model for v1::CreateResourceShareRequest {
    const MODEL: &'static Message = &CREATE_RESOURCE_SHARE_REQUEST;
}

static CREATE_RESOURCE_SHARE_RESPONSE: Message = Message {
    members: &[
        Member::one("resourceShare", 1, Kind::Structure(&RESOURCE_SHARE)),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::CreateResourceShareResponse {
    const MODEL: &'static Message = &CREATE_RESOURCE_SHARE_RESPONSE;
}

static DELETE_RESOURCE_SHARE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DeleteResourceShareRequest {
    const MODEL: &'static Message = &DELETE_RESOURCE_SHARE_REQUEST;
}

static DELETE_RESOURCE_SHARE_RESPONSE: Message = Message {
    members: &[
        Member::one("returnValue", 1, Kind::Truth),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DeleteResourceShareResponse {
    const MODEL: &'static Message = &DELETE_RESOURCE_SHARE_RESPONSE;
}

static DISASSOCIATE_RESOURCE_SHARE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::list("resourceArns", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("principals", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("clientToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("sources", 5, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::DisassociateResourceShareRequest {
    const MODEL: &'static Message = &DISASSOCIATE_RESOURCE_SHARE_REQUEST;
}

static DISASSOCIATE_RESOURCE_SHARE_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceShareAssociations", 1, Kind::Structure(&RESOURCE_SHARE_ASSOCIATION), Length::any()),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::DisassociateResourceShareResponse {
    const MODEL: &'static Message = &DISASSOCIATE_RESOURCE_SHARE_RESPONSE;
}

static GET_PERMISSION_REQUEST: Message = Message {
    members: &[
        Member::one("permissionArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("permissionVersion", 2, Kind::Integer(&ANY_NUMBER)),
        Member::list(
            "permissionTemplateParameters",
            3,
            Kind::Structure(&PERMISSION_TEMPLATE_PARAMETER_INPUT),
            Length::any(),
        ),
    ],
};
impl Model for v1::GetPermissionRequest {
    const MODEL: &'static Message = &GET_PERMISSION_REQUEST;
}

static GET_PERMISSION_RESPONSE: Message =
    Message { members: &[Member::one("permission", 1, Kind::Structure(&RESOURCE_SHARE_PERMISSION_DETAIL))] };
impl Model for v1::GetPermissionResponse {
    const MODEL: &'static Message = &GET_PERMISSION_RESPONSE;
}

static GET_RESOURCE_SHARE_ASSOCIATIONS_REQUEST: Message = Message {
    members: &[
        Member::one("associationType", 1, Kind::Enumeration(v1::ResourceShareAssociationType::NAMES)).required(),
        Member::list("resourceShareArns", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("resourceArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("principal", 4, Kind::Text(&ANY_TEXT)),
        Member::one("associationStatus", 5, Kind::Enumeration(v1::ResourceShareAssociationStatus::NAMES)),
        Member::one("nextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 7, Kind::Integer(&MAX_RESULTS)),
    ],
};
impl Model for v1::GetResourceShareAssociationsRequest {
    const MODEL: &'static Message = &GET_RESOURCE_SHARE_ASSOCIATIONS_REQUEST;
}

static GET_RESOURCE_SHARE_ASSOCIATIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceShareAssociations", 1, Kind::Structure(&RESOURCE_SHARE_ASSOCIATION), Length::any())
            .written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetResourceShareAssociationsResponse {
    const MODEL: &'static Message = &GET_RESOURCE_SHARE_ASSOCIATIONS_RESPONSE;
}

static GET_RESOURCE_SHARE_INVITATIONS_REQUEST: Message = Message {
    members: &[
        Member::list("resourceShareInvitationArns", 1, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("resourceShareArns", 2, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("nextToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 4, Kind::Integer(&MAX_RESULTS)),
    ],
};
impl Model for v1::GetResourceShareInvitationsRequest {
    const MODEL: &'static Message = &GET_RESOURCE_SHARE_INVITATIONS_REQUEST;
}

static GET_RESOURCE_SHARE_INVITATIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceShareInvitations", 1, Kind::Structure(&RESOURCE_SHARE_INVITATION), Length::any())
            .written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetResourceShareInvitationsResponse {
    const MODEL: &'static Message = &GET_RESOURCE_SHARE_INVITATIONS_RESPONSE;
}

static GET_RESOURCE_SHARES_REQUEST: Message = Message {
    members: &[
        Member::list("resourceShareArns", 1, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("resourceShareStatus", 2, Kind::Enumeration(v1::ResourceShareStatus::NAMES)),
        Member::one("resourceOwner", 3, Kind::Enumeration(v1::ResourceOwner::NAMES)).required(),
        Member::one("name", 4, Kind::Text(&ANY_TEXT)),
        Member::list("tagFilters", 5, Kind::Structure(&TAG_FILTER), Length::any()),
        Member::one("nextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 7, Kind::Integer(&MAX_RESULTS)),
        Member::one("permissionArn", 8, Kind::Text(&ANY_TEXT)),
        Member::one("permissionVersion", 9, Kind::Integer(&ANY_NUMBER)),
    ],
};
impl Model for v1::GetResourceSharesRequest {
    const MODEL: &'static Message = &GET_RESOURCE_SHARES_REQUEST;
}

static GET_RESOURCE_SHARES_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceShares", 1, Kind::Structure(&RESOURCE_SHARE), Length::any()).written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::GetResourceSharesResponse {
    const MODEL: &'static Message = &GET_RESOURCE_SHARES_RESPONSE;
}

static LIST_PENDING_INVITATION_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareInvitationArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 3, Kind::Integer(&MAX_RESULTS)),
        Member::one("resourceRegionScope", 4, Kind::Enumeration(v1::ResourceRegionScopeFilter::NAMES)),
    ],
};
impl Model for v1::ListPendingInvitationResourcesRequest {
    const MODEL: &'static Message = &LIST_PENDING_INVITATION_RESOURCES_REQUEST;
}

static LIST_PENDING_INVITATION_RESOURCES_RESPONSE: Message = Message {
    members: &[
        Member::list("resources", 1, Kind::Structure(&RESOURCE), Length::any()).written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPendingInvitationResourcesResponse {
    const MODEL: &'static Message = &LIST_PENDING_INVITATION_RESOURCES_RESPONSE;
}

static LIST_PERMISSIONS_REQUEST: Message = Message {
    members: &[
        Member::one("resourceType", 1, Kind::Text(&ANY_TEXT)),
        Member::one("resourceOwner", 2, Kind::Enumeration(v1::ResourceOwner::NAMES)),
        Member::one("nextToken", 3, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 4, Kind::Integer(&MAX_RESULTS)),
        Member::one("permissionType", 5, Kind::Enumeration(v1::PermissionTypeFilter::NAMES)),
        Member::one("permissionStatus", 6, Kind::Enumeration(v1::PermissionStatus::NAMES)),
    ],
};
impl Model for v1::ListPermissionsRequest {
    const MODEL: &'static Message = &LIST_PERMISSIONS_REQUEST;
}

static LIST_PERMISSIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("permissions", 1, Kind::Structure(&RESOURCE_SHARE_PERMISSION_SUMMARY), Length::any())
            .written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPermissionsResponse {
    const MODEL: &'static Message = &LIST_PERMISSIONS_RESPONSE;
}

static LIST_PRINCIPALS_REQUEST: Message = Message {
    members: &[
        Member::one("resourceOwner", 1, Kind::Enumeration(v1::ResourceOwner::NAMES)).required(),
        Member::one("resourceArn", 2, Kind::Text(&ANY_TEXT)),
        Member::list("principals", 3, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("resourceType", 4, Kind::Text(&ANY_TEXT)),
        Member::list("resourceShareArns", 5, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("nextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 7, Kind::Integer(&MAX_RESULTS)),
    ],
};
impl Model for v1::ListPrincipalsRequest {
    const MODEL: &'static Message = &LIST_PRINCIPALS_REQUEST;
}

static LIST_PRINCIPALS_RESPONSE: Message = Message {
    members: &[
        Member::list("principals", 1, Kind::Structure(&PRINCIPAL), Length::any()).written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListPrincipalsResponse {
    const MODEL: &'static Message = &LIST_PRINCIPALS_RESPONSE;
}

static LIST_RESOURCE_SHARE_PERMISSIONS_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 3, Kind::Integer(&MAX_RESULTS)),
    ],
};
impl Model for v1::ListResourceSharePermissionsRequest {
    const MODEL: &'static Message = &LIST_RESOURCE_SHARE_PERMISSIONS_REQUEST;
}

static LIST_RESOURCE_SHARE_PERMISSIONS_RESPONSE: Message = Message {
    members: &[
        Member::list("permissions", 1, Kind::Structure(&RESOURCE_SHARE_PERMISSION_SUMMARY), Length::any())
            .written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListResourceSharePermissionsResponse {
    const MODEL: &'static Message = &LIST_RESOURCE_SHARE_PERMISSIONS_RESPONSE;
}

static LIST_RESOURCE_TYPES_REQUEST: Message = Message {
    members: &[
        Member::one("nextToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 2, Kind::Integer(&MAX_RESULTS)),
        Member::one("resourceRegionScope", 3, Kind::Enumeration(v1::ResourceRegionScopeFilter::NAMES)),
    ],
};
impl Model for v1::ListResourceTypesRequest {
    const MODEL: &'static Message = &LIST_RESOURCE_TYPES_REQUEST;
}

static LIST_RESOURCE_TYPES_RESPONSE: Message = Message {
    members: &[
        Member::list("resourceTypes", 1, Kind::Structure(&SERVICE_NAME_AND_RESOURCE_TYPE), Length::any())
            .written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListResourceTypesResponse {
    const MODEL: &'static Message = &LIST_RESOURCE_TYPES_RESPONSE;
}

static LIST_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("resourceOwner", 1, Kind::Enumeration(v1::ResourceOwner::NAMES)).required(),
        Member::one("principal", 2, Kind::Text(&ANY_TEXT)),
        Member::one("resourceType", 3, Kind::Text(&ANY_TEXT)),
        Member::list("resourceArns", 4, Kind::Text(&ANY_TEXT), Length::any()),
        Member::list("resourceShareArns", 5, Kind::Text(&ANY_TEXT), Length::any()),
        Member::one("nextToken", 6, Kind::Text(&ANY_TEXT)).hidden(),
        Member::one("maxResults", 7, Kind::Integer(&MAX_RESULTS)),
        Member::one("resourceRegionScope", 8, Kind::Enumeration(v1::ResourceRegionScopeFilter::NAMES)),
    ],
};
impl Model for v1::ListResourcesRequest {
    const MODEL: &'static Message = &LIST_RESOURCES_REQUEST;
}

static LIST_RESOURCES_RESPONSE: Message = Message {
    members: &[
        Member::list("resources", 1, Kind::Structure(&RESOURCE), Length::any()).written_empty(),
        Member::one("nextToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::ListResourcesResponse {
    const MODEL: &'static Message = &LIST_RESOURCES_RESPONSE;
}

static PROMOTE_RESOURCE_SHARE_CREATED_FROM_POLICY_REQUEST: Message =
    Message { members: &[Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required()] };
impl Model for v1::PromoteResourceShareCreatedFromPolicyRequest {
    const MODEL: &'static Message = &PROMOTE_RESOURCE_SHARE_CREATED_FROM_POLICY_REQUEST;
}

static PROMOTE_RESOURCE_SHARE_CREATED_FROM_POLICY_RESPONSE: Message =
    Message { members: &[Member::one("returnValue", 1, Kind::Truth)] };
impl Model for v1::PromoteResourceShareCreatedFromPolicyResponse {
    const MODEL: &'static Message = &PROMOTE_RESOURCE_SHARE_CREATED_FROM_POLICY_RESPONSE;
}

static REJECT_RESOURCE_SHARE_INVITATION_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareInvitationArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::RejectResourceShareInvitationRequest {
    const MODEL: &'static Message = &REJECT_RESOURCE_SHARE_INVITATION_REQUEST;
}

static REJECT_RESOURCE_SHARE_INVITATION_RESPONSE: Message = Message {
    members: &[
        Member::one("resourceShareInvitation", 1, Kind::Structure(&RESOURCE_SHARE_INVITATION)),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::RejectResourceShareInvitationResponse {
    const MODEL: &'static Message = &REJECT_RESOURCE_SHARE_INVITATION_RESPONSE;
}

static TAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)),
        Member::list("tags", 2, Kind::Structure(&TAG), Length::any()).required(),
        Member::one("resourceArn", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::TagResourceRequest {
    const MODEL: &'static Message = &TAG_RESOURCE_REQUEST;
}

static TAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::TagResourceResponse {
    const MODEL: &'static Message = &TAG_RESOURCE_RESPONSE;
}

static UNTAG_RESOURCE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)),
        Member::list("tagKeys", 2, Kind::Text(&ANY_TEXT), Length::any()).required(),
        Member::one("resourceArn", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::UntagResourceRequest {
    const MODEL: &'static Message = &UNTAG_RESOURCE_REQUEST;
}

static UNTAG_RESOURCE_RESPONSE: Message = Message { members: &[] };
impl Model for v1::UntagResourceResponse {
    const MODEL: &'static Message = &UNTAG_RESOURCE_RESPONSE;
}

static UPDATE_RESOURCE_SHARE_REQUEST: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)).required(),
        Member::one("name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("allowExternalPrincipals", 3, Kind::Truth),
        Member::one("clientToken", 4, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::UpdateResourceShareRequest {
    const MODEL: &'static Message = &UPDATE_RESOURCE_SHARE_REQUEST;
}

static UPDATE_RESOURCE_SHARE_RESPONSE: Message = Message {
    members: &[
        Member::one("resourceShare", 1, Kind::Structure(&RESOURCE_SHARE)),
        Member::one("clientToken", 2, Kind::Text(&ANY_TEXT)).hidden(),
    ],
};
impl Model for v1::UpdateResourceShareResponse {
    const MODEL: &'static Message = &UPDATE_RESOURCE_SHARE_RESPONSE;
}

static TAG: Message = Message {
    members: &[Member::one("key", 1, Kind::Text(&ANY_TEXT)), Member::one("value", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static PERMISSION_TEMPLATE_PARAMETER_INPUT: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&ANY_TEXT)),
        Member::list("values", 2, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::PermissionTemplateParameterInput {
    const MODEL: &'static Message = &PERMISSION_TEMPLATE_PARAMETER_INPUT;
}

static PERMISSION_ARN_AND_TEMPLATE_PARAMETERS: Message = Message {
    members: &[
        Member::one("permissionArn", 1, Kind::Text(&ANY_TEXT)),
        Member::list(
            "permissionTemplateParameters",
            2,
            Kind::Structure(&PERMISSION_TEMPLATE_PARAMETER_INPUT),
            Length::any(),
        ),
    ],
};
impl Model for v1::PermissionArnAndTemplateParameters {
    const MODEL: &'static Message = &PERMISSION_ARN_AND_TEMPLATE_PARAMETERS;
}

static RESOURCE_SHARE_CONFIGURATION: Message =
    Message { members: &[Member::one("retainSharingOnAccountLeaveOrganization", 1, Kind::Truth)] };
impl Model for v1::ResourceShareConfiguration {
    const MODEL: &'static Message = &RESOURCE_SHARE_CONFIGURATION;
}

static TAG_FILTER: Message = Message {
    members: &[
        Member::one("tagKey", 1, Kind::Text(&ANY_TEXT)),
        Member::list("tagValues", 2, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::TagFilter {
    const MODEL: &'static Message = &TAG_FILTER;
}

static RESOURCE_SHARE_ASSOCIATION: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("resourceShareName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("associatedEntity", 3, Kind::Text(&ANY_TEXT)),
        Member::one("associationType", 4, Kind::Enumeration(v1::ResourceShareAssociationType::NAMES)),
        Member::one("status", 5, Kind::Enumeration(v1::ResourceShareAssociationStatus::NAMES)),
        Member::one("statusMessage", 6, Kind::Text(&ANY_TEXT)),
        Member::one("creationTime", 7, Kind::Time),
        Member::one("lastUpdatedTime", 8, Kind::Time),
        Member::one("external", 9, Kind::Truth),
    ],
};
impl Model for v1::ResourceShareAssociation {
    const MODEL: &'static Message = &RESOURCE_SHARE_ASSOCIATION;
}

static RESOURCE_SHARE_INVITATION: Message = Message {
    members: &[
        Member::one("resourceShareInvitationArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("resourceShareName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("resourceShareArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("senderAccountId", 4, Kind::Text(&ANY_TEXT)),
        Member::one("receiverAccountId", 5, Kind::Text(&ANY_TEXT)),
        Member::one("invitationTimestamp", 6, Kind::Time),
        Member::one("status", 7, Kind::Enumeration(v1::ResourceShareInvitationStatus::NAMES)),
        Member::list("resourceShareAssociations", 8, Kind::Structure(&RESOURCE_SHARE_ASSOCIATION), Length::any()),
        Member::one("receiverArn", 9, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::ResourceShareInvitation {
    const MODEL: &'static Message = &RESOURCE_SHARE_INVITATION;
}

static RESOURCE_SHARE: Message = Message {
    members: &[
        Member::one("resourceShareArn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("name", 2, Kind::Text(&ANY_TEXT)),
        Member::one("owningAccountId", 3, Kind::Text(&ANY_TEXT)),
        Member::one("allowExternalPrincipals", 4, Kind::Truth),
        Member::one("status", 5, Kind::Enumeration(v1::ResourceShareStatus::NAMES)),
        Member::one("statusMessage", 6, Kind::Text(&ANY_TEXT)),
        Member::list("tags", 7, Kind::Structure(&TAG), Length::any()),
        Member::one("creationTime", 8, Kind::Time),
        Member::one("lastUpdatedTime", 9, Kind::Time),
        Member::one("featureSet", 10, Kind::Enumeration(v1::ResourceShareFeatureSet::NAMES)),
        Member::one("resourceShareConfiguration", 11, Kind::Structure(&RESOURCE_SHARE_CONFIGURATION)),
    ],
};
impl Model for v1::ResourceShare {
    const MODEL: &'static Message = &RESOURCE_SHARE;
}

static PERMISSION_TEMPLATE_PARAMETER_DECLARATION: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("type", 2, Kind::Enumeration(v1::PermissionTemplateParameterType::NAMES)),
        Member::one("description", 3, Kind::Text(&ANY_TEXT)),
    ],
};
impl Model for v1::PermissionTemplateParameterDeclaration {
    const MODEL: &'static Message = &PERMISSION_TEMPLATE_PARAMETER_DECLARATION;
}

static RESOURCE_SHARE_PERMISSION_DETAIL: Message = Message {
    members: &[
        Member::one("arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("version", 2, Kind::Text(&ANY_TEXT)),
        Member::one("defaultVersion", 3, Kind::Truth),
        Member::one("name", 4, Kind::Text(&ANY_TEXT)),
        Member::one("resourceType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("permission", 6, Kind::Text(&ANY_TEXT)),
        Member::list(
            "permissionTemplateParameters",
            7,
            Kind::Structure(&PERMISSION_TEMPLATE_PARAMETER_DECLARATION),
            Length::any(),
        ),
        Member::one("creationTime", 8, Kind::Time),
        Member::one("lastUpdatedTime", 9, Kind::Time),
        Member::one("isResourceTypeDefault", 10, Kind::Truth),
        Member::one("permissionType", 11, Kind::Enumeration(v1::PermissionType::NAMES)),
        Member::one("featureSet", 12, Kind::Enumeration(v1::PermissionFeatureSet::NAMES)),
        Member::one("status", 13, Kind::Enumeration(v1::PermissionStatus::NAMES)),
        Member::list("tags", 14, Kind::Structure(&TAG), Length::any()),
        Member::one("resourceOwner", 15, Kind::Enumeration(v1::ResourceOwner::NAMES)),
    ],
};
impl Model for v1::ResourceSharePermissionDetail {
    const MODEL: &'static Message = &RESOURCE_SHARE_PERMISSION_DETAIL;
}

static RESOURCE: Message = Message {
    members: &[
        Member::one("arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("type", 2, Kind::Text(&ANY_TEXT)),
        Member::one("resourceShareArn", 3, Kind::Text(&ANY_TEXT)),
        Member::one("resourceGroupArn", 4, Kind::Text(&ANY_TEXT)),
        Member::one("status", 5, Kind::Enumeration(v1::ResourceStatus::NAMES)),
        Member::one("statusMessage", 6, Kind::Text(&ANY_TEXT)),
        Member::one("creationTime", 7, Kind::Time),
        Member::one("lastUpdatedTime", 8, Kind::Time),
        Member::one("resourceRegionScope", 9, Kind::Enumeration(v1::ResourceRegionScope::NAMES)),
    ],
};
impl Model for v1::Resource {
    const MODEL: &'static Message = &RESOURCE;
}

static PERMISSION_TEMPLATE_PARAMETER: Message = Message {
    members: &[
        Member::one("name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("type", 2, Kind::Enumeration(v1::PermissionTemplateParameterType::NAMES)),
        Member::one("description", 3, Kind::Text(&ANY_TEXT)),
        Member::list("values", 4, Kind::Text(&ANY_TEXT), Length::any()),
    ],
};
impl Model for v1::PermissionTemplateParameter {
    const MODEL: &'static Message = &PERMISSION_TEMPLATE_PARAMETER;
}

static RESOURCE_SHARE_PERMISSION_SUMMARY: Message = Message {
    members: &[
        Member::one("arn", 1, Kind::Text(&ANY_TEXT)),
        Member::one("version", 2, Kind::Text(&ANY_TEXT)),
        Member::one("defaultVersion", 3, Kind::Truth),
        Member::one("name", 4, Kind::Text(&ANY_TEXT)),
        Member::one("resourceType", 5, Kind::Text(&ANY_TEXT)),
        Member::one("status", 6, Kind::Text(&ANY_TEXT)),
        Member::one("creationTime", 7, Kind::Time),
        Member::one("lastUpdatedTime", 8, Kind::Time),
        Member::one("isResourceTypeDefault", 9, Kind::Truth),
        Member::one("permissionType", 10, Kind::Enumeration(v1::PermissionType::NAMES)),
        Member::one("featureSet", 11, Kind::Enumeration(v1::PermissionFeatureSet::NAMES)),
        Member::list(
            "permissionTemplateParameters",
            12,
            Kind::Structure(&PERMISSION_TEMPLATE_PARAMETER),
            Length::any(),
        ),
        Member::list("tags", 13, Kind::Structure(&TAG), Length::any()),
        Member::one("resourceOwner", 14, Kind::Enumeration(v1::ResourceOwner::NAMES)),
    ],
};
impl Model for v1::ResourceSharePermissionSummary {
    const MODEL: &'static Message = &RESOURCE_SHARE_PERMISSION_SUMMARY;
}

static PRINCIPAL: Message = Message {
    members: &[
        Member::one("id", 1, Kind::Text(&ANY_TEXT)),
        Member::one("resourceShareArn", 2, Kind::Text(&ANY_TEXT)),
        Member::one("creationTime", 3, Kind::Time),
        Member::one("lastUpdatedTime", 4, Kind::Time),
        Member::one("external", 5, Kind::Truth),
    ],
};
impl Model for v1::Principal {
    const MODEL: &'static Message = &PRINCIPAL;
}

static SERVICE_NAME_AND_RESOURCE_TYPE: Message = Message {
    members: &[
        Member::one("resourceType", 1, Kind::Text(&ANY_TEXT)),
        Member::one("serviceName", 2, Kind::Text(&ANY_TEXT)),
        Member::one("resourceRegionScope", 3, Kind::Enumeration(v1::ResourceRegionScope::NAMES)),
    ],
};
impl Model for v1::ServiceNameAndResourceType {
    const MODEL: &'static Message = &SERVICE_NAME_AND_RESOURCE_TYPE;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 0] = [];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
