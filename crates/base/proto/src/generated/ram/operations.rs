//! The operations of ram.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::operation::{HttpBinding, Operation, OperationInfo, ServiceInfo};
use crate::ram::v1;

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "ram",
    target_prefix: "",
    grpc_service: "lockstep.ram.v1.RamService",
    api_version: "2018-01-04",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 20] = [
    OperationInfo {
        name: "AcceptResourceShareInvitation",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/acceptresourceshareinvitation",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "AssociateResourceShare",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/associateresourceshare",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "CreateResourceShare",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/createresourceshare",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DeleteResourceShare",
        has_output: true,
        http: Some(HttpBinding {
            method: "DELETE",
            path: "/deleteresourceshare",
            query: &["resourceShareArn", "clientToken"],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DisassociateResourceShare",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/disassociateresourceshare",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetPermission",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/getpermission",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetResourceShareAssociations",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/getresourceshareassociations",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetResourceShareInvitations",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/getresourceshareinvitations",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetResourceShares",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/getresourceshares",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListPendingInvitationResources",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listpendinginvitationresources",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListPermissions",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listpermissions",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListPrincipals",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listprincipals",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListResourceSharePermissions",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listresourcesharepermissions",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListResourceTypes",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listresourcetypes",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListResources",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/listresources",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "PromoteResourceShareCreatedFromPolicy",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/promoteresourcesharecreatedfrompolicy",
            query: &["resourceShareArn"],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "RejectResourceShareInvitation",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/rejectresourceshareinvitation",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "TagResource",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/tagresource",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "UntagResource",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/untagresource",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "UpdateResourceShare",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/updateresourceshare",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
];

impl Operation for v1::AcceptResourceShareInvitationRequest {
    type Output = v1::AcceptResourceShareInvitationResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "AcceptResourceShareInvitation";
}

impl Operation for v1::AssociateResourceShareRequest {
    type Output = v1::AssociateResourceShareResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "AssociateResourceShare";
}

impl Operation for v1::CreateResourceShareRequest {
    type Output = v1::CreateResourceShareResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "CreateResourceShare";
}

impl Operation for v1::DeleteResourceShareRequest {
    type Output = v1::DeleteResourceShareResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "DeleteResourceShare";
}

impl Operation for v1::DisassociateResourceShareRequest {
    type Output = v1::DisassociateResourceShareResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "DisassociateResourceShare";
}

impl Operation for v1::GetPermissionRequest {
    type Output = v1::GetPermissionResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "GetPermission";
}

impl Operation for v1::GetResourceShareAssociationsRequest {
    type Output = v1::GetResourceShareAssociationsResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "GetResourceShareAssociations";
}

impl Operation for v1::GetResourceShareInvitationsRequest {
    type Output = v1::GetResourceShareInvitationsResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "GetResourceShareInvitations";
}

impl Operation for v1::GetResourceSharesRequest {
    type Output = v1::GetResourceSharesResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "GetResourceShares";
}

impl Operation for v1::ListPendingInvitationResourcesRequest {
    type Output = v1::ListPendingInvitationResourcesResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListPendingInvitationResources";
}

impl Operation for v1::ListPermissionsRequest {
    type Output = v1::ListPermissionsResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListPermissions";
}

impl Operation for v1::ListPrincipalsRequest {
    type Output = v1::ListPrincipalsResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListPrincipals";
}

impl Operation for v1::ListResourceSharePermissionsRequest {
    type Output = v1::ListResourceSharePermissionsResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListResourceSharePermissions";
}

impl Operation for v1::ListResourceTypesRequest {
    type Output = v1::ListResourceTypesResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListResourceTypes";
}

impl Operation for v1::ListResourcesRequest {
    type Output = v1::ListResourcesResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "ListResources";
}

impl Operation for v1::PromoteResourceShareCreatedFromPolicyRequest {
    type Output = v1::PromoteResourceShareCreatedFromPolicyResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "PromoteResourceShareCreatedFromPolicy";
}

impl Operation for v1::RejectResourceShareInvitationRequest {
    type Output = v1::RejectResourceShareInvitationResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "RejectResourceShareInvitation";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "UntagResource";
}

impl Operation for v1::UpdateResourceShareRequest {
    type Output = v1::UpdateResourceShareResponse;
    const SERVICE: &'static str = "ram";
    const NAME: &'static str = "UpdateResourceShare";
}
