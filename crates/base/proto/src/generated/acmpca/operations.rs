//! The operations of acm-pca.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acmpca::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "acm-pca",
    target_prefix: "ACMPrivateCA",
    grpc_service: "lockstep.acmpca.v1.AcmPcaService",
    api_version: "2017-08-22",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 29] = [
    OperationInfo { name: "BatchCreateCertificateAuthorityReplica", has_output: true, http: None },
    OperationInfo { name: "CreateCertificateAuthority", has_output: true, http: None },
    OperationInfo { name: "CreateCertificateAuthorityAssociation", has_output: false, http: None },
    OperationInfo { name: "CreateCertificateAuthorityAuditReport", has_output: true, http: None },
    OperationInfo { name: "CreateCertificateAuthorityReplica", has_output: true, http: None },
    OperationInfo { name: "CreatePermission", has_output: false, http: None },
    OperationInfo { name: "DeleteCertificateAuthority", has_output: false, http: None },
    OperationInfo { name: "DeleteCertificateAuthorityAssociation", has_output: false, http: None },
    OperationInfo { name: "DeletePermission", has_output: false, http: None },
    OperationInfo { name: "DeletePolicy", has_output: false, http: None },
    OperationInfo { name: "DescribeCertificateAuthority", has_output: true, http: None },
    OperationInfo { name: "DescribeCertificateAuthorityAuditReport", has_output: true, http: None },
    OperationInfo { name: "GetCertificate", has_output: true, http: None },
    OperationInfo { name: "GetCertificateAuthorityCertificate", has_output: true, http: None },
    OperationInfo { name: "GetCertificateAuthorityCsr", has_output: true, http: None },
    OperationInfo { name: "GetPolicy", has_output: true, http: None },
    OperationInfo { name: "ImportCertificateAuthorityCertificate", has_output: false, http: None },
    OperationInfo { name: "IssueCertificate", has_output: true, http: None },
    OperationInfo { name: "ListCertificateAuthorities", has_output: true, http: None },
    OperationInfo { name: "ListCertificateAuthorityAssociations", has_output: true, http: None },
    OperationInfo { name: "ListCertificateAuthorityReplicas", has_output: true, http: None },
    OperationInfo { name: "ListPermissions", has_output: true, http: None },
    OperationInfo { name: "ListTags", has_output: true, http: None },
    OperationInfo { name: "PutPolicy", has_output: false, http: None },
    OperationInfo { name: "RestoreCertificateAuthority", has_output: false, http: None },
    OperationInfo { name: "RevokeCertificate", has_output: false, http: None },
    OperationInfo { name: "TagCertificateAuthority", has_output: false, http: None },
    OperationInfo { name: "UntagCertificateAuthority", has_output: false, http: None },
    OperationInfo { name: "UpdateCertificateAuthority", has_output: false, http: None },
];

impl Operation for v1::BatchCreateCertificateAuthorityReplicaRequest {
    type Output = v1::BatchCreateCertificateAuthorityReplicaResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "BatchCreateCertificateAuthorityReplica";
}

impl Operation for v1::CreateCertificateAuthorityRequest {
    type Output = v1::CreateCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "CreateCertificateAuthority";
}

impl Operation for v1::CreateCertificateAuthorityAssociationRequest {
    type Output = v1::CreateCertificateAuthorityAssociationResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "CreateCertificateAuthorityAssociation";
}

impl Operation for v1::CreateCertificateAuthorityAuditReportRequest {
    type Output = v1::CreateCertificateAuthorityAuditReportResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "CreateCertificateAuthorityAuditReport";
}

impl Operation for v1::CreateCertificateAuthorityReplicaRequest {
    type Output = v1::CreateCertificateAuthorityReplicaResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "CreateCertificateAuthorityReplica";
}

impl Operation for v1::CreatePermissionRequest {
    type Output = v1::CreatePermissionResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "CreatePermission";
}

impl Operation for v1::DeleteCertificateAuthorityRequest {
    type Output = v1::DeleteCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DeleteCertificateAuthority";
}

impl Operation for v1::DeleteCertificateAuthorityAssociationRequest {
    type Output = v1::DeleteCertificateAuthorityAssociationResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DeleteCertificateAuthorityAssociation";
}

impl Operation for v1::DeletePermissionRequest {
    type Output = v1::DeletePermissionResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DeletePermission";
}

impl Operation for v1::DeletePolicyRequest {
    type Output = v1::DeletePolicyResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DeletePolicy";
}

impl Operation for v1::DescribeCertificateAuthorityRequest {
    type Output = v1::DescribeCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DescribeCertificateAuthority";
}

impl Operation for v1::DescribeCertificateAuthorityAuditReportRequest {
    type Output = v1::DescribeCertificateAuthorityAuditReportResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "DescribeCertificateAuthorityAuditReport";
}

impl Operation for v1::GetCertificateRequest {
    type Output = v1::GetCertificateResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "GetCertificate";
}

impl Operation for v1::GetCertificateAuthorityCertificateRequest {
    type Output = v1::GetCertificateAuthorityCertificateResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "GetCertificateAuthorityCertificate";
}

impl Operation for v1::GetCertificateAuthorityCsrRequest {
    type Output = v1::GetCertificateAuthorityCsrResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "GetCertificateAuthorityCsr";
}

impl Operation for v1::GetPolicyRequest {
    type Output = v1::GetPolicyResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "GetPolicy";
}

impl Operation for v1::ImportCertificateAuthorityCertificateRequest {
    type Output = v1::ImportCertificateAuthorityCertificateResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ImportCertificateAuthorityCertificate";
}

impl Operation for v1::IssueCertificateRequest {
    type Output = v1::IssueCertificateResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "IssueCertificate";
}

impl Operation for v1::ListCertificateAuthoritiesRequest {
    type Output = v1::ListCertificateAuthoritiesResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ListCertificateAuthorities";
}

impl Operation for v1::ListCertificateAuthorityAssociationsRequest {
    type Output = v1::ListCertificateAuthorityAssociationsResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ListCertificateAuthorityAssociations";
}

impl Operation for v1::ListCertificateAuthorityReplicasRequest {
    type Output = v1::ListCertificateAuthorityReplicasResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ListCertificateAuthorityReplicas";
}

impl Operation for v1::ListPermissionsRequest {
    type Output = v1::ListPermissionsResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ListPermissions";
}

impl Operation for v1::ListTagsRequest {
    type Output = v1::ListTagsResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "ListTags";
}

impl Operation for v1::PutPolicyRequest {
    type Output = v1::PutPolicyResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "PutPolicy";
}

impl Operation for v1::RestoreCertificateAuthorityRequest {
    type Output = v1::RestoreCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "RestoreCertificateAuthority";
}

impl Operation for v1::RevokeCertificateRequest {
    type Output = v1::RevokeCertificateResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "RevokeCertificate";
}

impl Operation for v1::TagCertificateAuthorityRequest {
    type Output = v1::TagCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "TagCertificateAuthority";
}

impl Operation for v1::UntagCertificateAuthorityRequest {
    type Output = v1::UntagCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "UntagCertificateAuthority";
}

impl Operation for v1::UpdateCertificateAuthorityRequest {
    type Output = v1::UpdateCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm-pca";
    const NAME: &'static str = "UpdateCertificateAuthority";
}
