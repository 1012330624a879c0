//! The operations of rolesanywhere.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::operation::{HttpBinding, Operation, OperationInfo, ServiceInfo};
use crate::rolesanywhere::v1;

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "rolesanywhere",
    target_prefix: "",
    grpc_service: "lockstep.rolesanywhere.v1.RolesAnywhereService",
    api_version: "2018-05-10",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 27] = [
    OperationInfo {
        name: "CreateProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/profiles",
            query: &[],
            integers: &[],
            lists: &[],
            status: 201,
        }),
    },
    OperationInfo {
        name: "CreateTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/trustanchors",
            query: &[],
            integers: &[],
            lists: &[],
            status: 201,
        }),
    },
    OperationInfo {
        name: "DeleteAttributeMapping",
        has_output: true,
        http: Some(HttpBinding {
            method: "DELETE",
            path: "/profiles/{profileId}/mappings",
            query: &["certificateField", "specifiers"],
            integers: &[],
            lists: &["specifiers"],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DeleteCrl",
        has_output: true,
        http: Some(HttpBinding {
            method: "DELETE",
            path: "/crl/{crlId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DeleteProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "DELETE",
            path: "/profile/{profileId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DeleteTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "DELETE",
            path: "/trustanchor/{trustAnchorId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DisableCrl",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/crl/{crlId}/disable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DisableProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/profile/{profileId}/disable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "DisableTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/trustanchor/{trustAnchorId}/disable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "EnableCrl",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/crl/{crlId}/enable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "EnableProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/profile/{profileId}/enable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "EnableTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/trustanchor/{trustAnchorId}/enable",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetCrl",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/crl/{crlId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/profile/{profileId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "GetTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/trustanchor/{trustAnchorId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ImportCrl",
        has_output: true,
        http: Some(HttpBinding { method: "POST", path: "/crls", query: &[], integers: &[], lists: &[], status: 201 }),
    },
    OperationInfo {
        name: "ListCrls",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/crls",
            query: &["nextToken", "pageSize"],
            integers: &["pageSize"],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListProfiles",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/profiles",
            query: &["nextToken", "pageSize"],
            integers: &["pageSize"],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListTagsForResource",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/ListTagsForResource",
            query: &["resourceArn"],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "ListTrustAnchors",
        has_output: true,
        http: Some(HttpBinding {
            method: "GET",
            path: "/trustanchors",
            query: &["nextToken", "pageSize"],
            integers: &["pageSize"],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "PutAttributeMapping",
        has_output: true,
        http: Some(HttpBinding {
            method: "PUT",
            path: "/profiles/{profileId}/mappings",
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
            path: "/TagResource",
            query: &[],
            integers: &[],
            lists: &[],
            status: 201,
        }),
    },
    OperationInfo {
        name: "UntagResource",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/UntagResource",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "UpdateCrl",
        has_output: true,
        http: Some(HttpBinding {
            method: "PATCH",
            path: "/crl/{crlId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "UpdateProfile",
        has_output: true,
        http: Some(HttpBinding {
            method: "PATCH",
            path: "/profile/{profileId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "UpdateTrustAnchor",
        has_output: true,
        http: Some(HttpBinding {
            method: "PATCH",
            path: "/trustanchor/{trustAnchorId}",
            query: &[],
            integers: &[],
            lists: &[],
            status: 200,
        }),
    },
    OperationInfo {
        name: "CreateSession",
        has_output: true,
        http: Some(HttpBinding {
            method: "POST",
            path: "/sessions",
            query: &["profileArn", "roleArn", "trustAnchorArn"],
            integers: &[],
            lists: &[],
            status: 201,
        }),
    },
];

impl Operation for v1::CreateProfileRequest {
    type Output = v1::CreateProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "CreateProfile";
}

impl Operation for v1::CreateTrustAnchorRequest {
    type Output = v1::CreateTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "CreateTrustAnchor";
}

impl Operation for v1::DeleteAttributeMappingRequest {
    type Output = v1::DeleteAttributeMappingResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DeleteAttributeMapping";
}

impl Operation for v1::DeleteCrlRequest {
    type Output = v1::DeleteCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DeleteCrl";
}

impl Operation for v1::DeleteProfileRequest {
    type Output = v1::DeleteProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DeleteProfile";
}

impl Operation for v1::DeleteTrustAnchorRequest {
    type Output = v1::DeleteTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DeleteTrustAnchor";
}

impl Operation for v1::DisableCrlRequest {
    type Output = v1::DisableCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DisableCrl";
}

impl Operation for v1::DisableProfileRequest {
    type Output = v1::DisableProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DisableProfile";
}

impl Operation for v1::DisableTrustAnchorRequest {
    type Output = v1::DisableTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "DisableTrustAnchor";
}

impl Operation for v1::EnableCrlRequest {
    type Output = v1::EnableCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "EnableCrl";
}

impl Operation for v1::EnableProfileRequest {
    type Output = v1::EnableProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "EnableProfile";
}

impl Operation for v1::EnableTrustAnchorRequest {
    type Output = v1::EnableTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "EnableTrustAnchor";
}

impl Operation for v1::GetCrlRequest {
    type Output = v1::GetCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "GetCrl";
}

impl Operation for v1::GetProfileRequest {
    type Output = v1::GetProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "GetProfile";
}

impl Operation for v1::GetTrustAnchorRequest {
    type Output = v1::GetTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "GetTrustAnchor";
}

impl Operation for v1::ImportCrlRequest {
    type Output = v1::ImportCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "ImportCrl";
}

impl Operation for v1::ListCrlsRequest {
    type Output = v1::ListCrlsResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "ListCrls";
}

impl Operation for v1::ListProfilesRequest {
    type Output = v1::ListProfilesResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "ListProfiles";
}

impl Operation for v1::ListTagsForResourceRequest {
    type Output = v1::ListTagsForResourceResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "ListTagsForResource";
}

impl Operation for v1::ListTrustAnchorsRequest {
    type Output = v1::ListTrustAnchorsResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "ListTrustAnchors";
}

impl Operation for v1::PutAttributeMappingRequest {
    type Output = v1::PutAttributeMappingResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "PutAttributeMapping";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "UntagResource";
}

impl Operation for v1::UpdateCrlRequest {
    type Output = v1::UpdateCrlResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "UpdateCrl";
}

impl Operation for v1::UpdateProfileRequest {
    type Output = v1::UpdateProfileResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "UpdateProfile";
}

impl Operation for v1::UpdateTrustAnchorRequest {
    type Output = v1::UpdateTrustAnchorResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "UpdateTrustAnchor";
}

impl Operation for v1::CreateSessionRequest {
    type Output = v1::CreateSessionResponse;
    const SERVICE: &'static str = "rolesanywhere";
    const NAME: &'static str = "CreateSession";
}
