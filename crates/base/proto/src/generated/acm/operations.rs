//! The operations of acm.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::acm::v1;
use crate::operation::{Operation, OperationInfo, ServiceInfo};

pub(crate) static SERVICE: ServiceInfo = ServiceInfo {
    name: "acm",
    target_prefix: "CertificateManager",
    grpc_service: "lockstep.acm.v1.AcmService",
    api_version: "2015-12-08",
    xml_namespace: "",
    operations: &OPERATIONS,
};

static OPERATIONS: [OperationInfo; 55] = [
    OperationInfo { name: "AddTagsToCertificate", has_output: false, http: None },
    OperationInfo { name: "CreateAcmeDomainValidation", has_output: true, http: None },
    OperationInfo { name: "CreateAcmeEndpoint", has_output: true, http: None },
    OperationInfo { name: "CreateAcmeExternalAccountBinding", has_output: true, http: None },
    OperationInfo { name: "DeleteAcmeDomainValidation", has_output: false, http: None },
    OperationInfo { name: "DeleteAcmeEndpoint", has_output: false, http: None },
    OperationInfo { name: "DeleteAcmeExternalAccountBinding", has_output: false, http: None },
    OperationInfo { name: "DeleteCertificate", has_output: false, http: None },
    OperationInfo { name: "DeleteMemberCertificate", has_output: true, http: None },
    OperationInfo { name: "DeleteMemberCertificateAuthority", has_output: true, http: None },
    OperationInfo { name: "DescribeAcmeAccount", has_output: true, http: None },
    OperationInfo { name: "DescribeAcmeDomainValidation", has_output: true, http: None },
    OperationInfo { name: "DescribeAcmeEndpoint", has_output: true, http: None },
    OperationInfo { name: "DescribeAcmeExternalAccountBinding", has_output: true, http: None },
    OperationInfo { name: "DescribeCertificate", has_output: true, http: None },
    OperationInfo { name: "ExportCertificate", has_output: true, http: None },
    OperationInfo { name: "GetAccountConfiguration", has_output: true, http: None },
    OperationInfo { name: "GetAcmeExternalAccountBindingCredentials", has_output: true, http: None },
    OperationInfo { name: "GetCertificate", has_output: true, http: None },
    OperationInfo { name: "GetInventoryConfiguration", has_output: true, http: None },
    OperationInfo { name: "GetInventoryInsights", has_output: true, http: None },
    OperationInfo { name: "ImportCertificate", has_output: true, http: None },
    OperationInfo { name: "ListAcmeAccounts", has_output: true, http: None },
    OperationInfo { name: "ListAcmeDomainValidations", has_output: true, http: None },
    OperationInfo { name: "ListAcmeEndpoints", has_output: true, http: None },
    OperationInfo { name: "ListAcmeExternalAccountBindings", has_output: true, http: None },
    OperationInfo { name: "ListCertificateDomainValidations", has_output: true, http: None },
    OperationInfo { name: "ListCertificates", has_output: true, http: None },
    OperationInfo { name: "ListInventoryFindings", has_output: true, http: None },
    OperationInfo { name: "ListInventoryRelatedResources", has_output: true, http: None },
    OperationInfo { name: "ListInventoryUsages", has_output: true, http: None },
    OperationInfo { name: "ListTagsForCertificate", has_output: true, http: None },
    OperationInfo { name: "ListTagsForResource", has_output: true, http: None },
    OperationInfo { name: "PutAccountConfiguration", has_output: false, http: None },
    OperationInfo { name: "PutInventoryConfiguration", has_output: true, http: None },
    OperationInfo { name: "RemoveTagsFromCertificate", has_output: false, http: None },
    OperationInfo { name: "RenewCertificate", has_output: false, http: None },
    OperationInfo { name: "RenewMemberCertificate", has_output: true, http: None },
    OperationInfo { name: "RequestCertificate", has_output: true, http: None },
    OperationInfo { name: "ResendValidationEmail", has_output: false, http: None },
    OperationInfo { name: "RestoreMemberCertificateAuthority", has_output: true, http: None },
    OperationInfo { name: "RevokeAcmeAccount", has_output: false, http: None },
    OperationInfo { name: "RevokeAcmeExternalAccountBinding", has_output: false, http: None },
    OperationInfo { name: "RevokeCertificate", has_output: true, http: None },
    OperationInfo { name: "RevokeMemberCertificate", has_output: true, http: None },
    OperationInfo { name: "RevokeMemberIssuedCertificate", has_output: true, http: None },
    OperationInfo { name: "SearchCertificates", has_output: true, http: None },
    OperationInfo { name: "SearchInventory", has_output: true, http: None },
    OperationInfo { name: "TagResource", has_output: false, http: None },
    OperationInfo { name: "UntagResource", has_output: false, http: None },
    OperationInfo { name: "UpdateAcmeDomainValidation", has_output: false, http: None },
    OperationInfo { name: "UpdateAcmeEndpoint", has_output: false, http: None },
    OperationInfo { name: "UpdateCertificateOptions", has_output: false, http: None },
    OperationInfo { name: "UpdateMemberCertificateAuthority", has_output: true, http: None },
    OperationInfo { name: "UpdateMemberCertificateOptions", has_output: true, http: None },
];

impl Operation for v1::AddTagsToCertificateRequest {
    type Output = v1::AddTagsToCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "AddTagsToCertificate";
}

impl Operation for v1::CreateAcmeDomainValidationRequest {
    type Output = v1::CreateAcmeDomainValidationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "CreateAcmeDomainValidation";
}

impl Operation for v1::CreateAcmeEndpointRequest {
    type Output = v1::CreateAcmeEndpointResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "CreateAcmeEndpoint";
}

impl Operation for v1::CreateAcmeExternalAccountBindingRequest {
    type Output = v1::CreateAcmeExternalAccountBindingResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "CreateAcmeExternalAccountBinding";
}

impl Operation for v1::DeleteAcmeDomainValidationRequest {
    type Output = v1::DeleteAcmeDomainValidationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteAcmeDomainValidation";
}

impl Operation for v1::DeleteAcmeEndpointRequest {
    type Output = v1::DeleteAcmeEndpointResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteAcmeEndpoint";
}

impl Operation for v1::DeleteAcmeExternalAccountBindingRequest {
    type Output = v1::DeleteAcmeExternalAccountBindingResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteAcmeExternalAccountBinding";
}

impl Operation for v1::DeleteCertificateRequest {
    type Output = v1::DeleteCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteCertificate";
}

impl Operation for v1::DeleteMemberCertificateRequest {
    type Output = v1::DeleteMemberCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteMemberCertificate";
}

impl Operation for v1::DeleteMemberCertificateAuthorityRequest {
    type Output = v1::DeleteMemberCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DeleteMemberCertificateAuthority";
}

impl Operation for v1::DescribeAcmeAccountRequest {
    type Output = v1::DescribeAcmeAccountResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DescribeAcmeAccount";
}

impl Operation for v1::DescribeAcmeDomainValidationRequest {
    type Output = v1::DescribeAcmeDomainValidationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DescribeAcmeDomainValidation";
}

impl Operation for v1::DescribeAcmeEndpointRequest {
    type Output = v1::DescribeAcmeEndpointResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DescribeAcmeEndpoint";
}

impl Operation for v1::DescribeAcmeExternalAccountBindingRequest {
    type Output = v1::DescribeAcmeExternalAccountBindingResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DescribeAcmeExternalAccountBinding";
}

impl Operation for v1::DescribeCertificateRequest {
    type Output = v1::DescribeCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "DescribeCertificate";
}

impl Operation for v1::ExportCertificateRequest {
    type Output = v1::ExportCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ExportCertificate";
}

impl Operation for v1::GetAccountConfigurationRequest {
    type Output = v1::GetAccountConfigurationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "GetAccountConfiguration";
}

impl Operation for v1::GetAcmeExternalAccountBindingCredentialsRequest {
    type Output = v1::GetAcmeExternalAccountBindingCredentialsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "GetAcmeExternalAccountBindingCredentials";
}

impl Operation for v1::GetCertificateRequest {
    type Output = v1::GetCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "GetCertificate";
}

impl Operation for v1::GetInventoryConfigurationRequest {
    type Output = v1::GetInventoryConfigurationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "GetInventoryConfiguration";
}

impl Operation for v1::GetInventoryInsightsRequest {
    type Output = v1::GetInventoryInsightsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "GetInventoryInsights";
}

impl Operation for v1::ImportCertificateRequest {
    type Output = v1::ImportCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ImportCertificate";
}

impl Operation for v1::ListAcmeAccountsRequest {
    type Output = v1::ListAcmeAccountsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListAcmeAccounts";
}

impl Operation for v1::ListAcmeDomainValidationsRequest {
    type Output = v1::ListAcmeDomainValidationsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListAcmeDomainValidations";
}

impl Operation for v1::ListAcmeEndpointsRequest {
    type Output = v1::ListAcmeEndpointsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListAcmeEndpoints";
}

impl Operation for v1::ListAcmeExternalAccountBindingsRequest {
    type Output = v1::ListAcmeExternalAccountBindingsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListAcmeExternalAccountBindings";
}

impl Operation for v1::ListCertificateDomainValidationsRequest {
    type Output = v1::ListCertificateDomainValidationsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListCertificateDomainValidations";
}

impl Operation for v1::ListCertificatesRequest {
    type Output = v1::ListCertificatesResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListCertificates";
}

impl Operation for v1::ListInventoryFindingsRequest {
    type Output = v1::ListInventoryFindingsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListInventoryFindings";
}

impl Operation for v1::ListInventoryRelatedResourcesRequest {
    type Output = v1::ListInventoryRelatedResourcesResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListInventoryRelatedResources";
}

impl Operation for v1::ListInventoryUsagesRequest {
    type Output = v1::ListInventoryUsagesResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListInventoryUsages";
}

impl Operation for v1::ListTagsForCertificateRequest {
    type Output = v1::ListTagsForCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListTagsForCertificate";
}

impl Operation for v1::ListTagsForResourceRequest {
    type Output = v1::ListTagsForResourceResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ListTagsForResource";
}

impl Operation for v1::PutAccountConfigurationRequest {
    type Output = v1::PutAccountConfigurationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "PutAccountConfiguration";
}

impl Operation for v1::PutInventoryConfigurationRequest {
    type Output = v1::PutInventoryConfigurationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "PutInventoryConfiguration";
}

impl Operation for v1::RemoveTagsFromCertificateRequest {
    type Output = v1::RemoveTagsFromCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RemoveTagsFromCertificate";
}

impl Operation for v1::RenewCertificateRequest {
    type Output = v1::RenewCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RenewCertificate";
}

impl Operation for v1::RenewMemberCertificateRequest {
    type Output = v1::RenewMemberCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RenewMemberCertificate";
}

impl Operation for v1::RequestCertificateRequest {
    type Output = v1::RequestCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RequestCertificate";
}

impl Operation for v1::ResendValidationEmailRequest {
    type Output = v1::ResendValidationEmailResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "ResendValidationEmail";
}

impl Operation for v1::RestoreMemberCertificateAuthorityRequest {
    type Output = v1::RestoreMemberCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RestoreMemberCertificateAuthority";
}

impl Operation for v1::RevokeAcmeAccountRequest {
    type Output = v1::RevokeAcmeAccountResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RevokeAcmeAccount";
}

impl Operation for v1::RevokeAcmeExternalAccountBindingRequest {
    type Output = v1::RevokeAcmeExternalAccountBindingResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RevokeAcmeExternalAccountBinding";
}

impl Operation for v1::RevokeCertificateRequest {
    type Output = v1::RevokeCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RevokeCertificate";
}

impl Operation for v1::RevokeMemberCertificateRequest {
    type Output = v1::RevokeMemberCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RevokeMemberCertificate";
}

impl Operation for v1::RevokeMemberIssuedCertificateRequest {
    type Output = v1::RevokeMemberIssuedCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "RevokeMemberIssuedCertificate";
}

impl Operation for v1::SearchCertificatesRequest {
    type Output = v1::SearchCertificatesResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "SearchCertificates";
}

impl Operation for v1::SearchInventoryRequest {
    type Output = v1::SearchInventoryResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "SearchInventory";
}

impl Operation for v1::TagResourceRequest {
    type Output = v1::TagResourceResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "TagResource";
}

impl Operation for v1::UntagResourceRequest {
    type Output = v1::UntagResourceResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UntagResource";
}

impl Operation for v1::UpdateAcmeDomainValidationRequest {
    type Output = v1::UpdateAcmeDomainValidationResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UpdateAcmeDomainValidation";
}

impl Operation for v1::UpdateAcmeEndpointRequest {
    type Output = v1::UpdateAcmeEndpointResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UpdateAcmeEndpoint";
}

impl Operation for v1::UpdateCertificateOptionsRequest {
    type Output = v1::UpdateCertificateOptionsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UpdateCertificateOptions";
}

impl Operation for v1::UpdateMemberCertificateAuthorityRequest {
    type Output = v1::UpdateMemberCertificateAuthorityResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UpdateMemberCertificateAuthority";
}

impl Operation for v1::UpdateMemberCertificateOptionsRequest {
    type Output = v1::UpdateMemberCertificateOptionsResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "UpdateMemberCertificateOptions";
}
