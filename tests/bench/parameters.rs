//! Requests of PutParameter and GetParameter.

use proto::ssm::v1::{GetParameterRequest, ParameterType, PutParameterRequest};

/// The operations' paths.
pub(crate) const PUT_PATH: &str = "/lockstep.ssm.v1.SsmService/PutParameter";
pub(crate) const GET_PATH: &str = "/lockstep.ssm.v1.SsmService/GetParameter";

/// Returns a request that writes the `n`th parameter.
pub(crate) fn put_request(n: usize) -> PutParameterRequest {
    let mut request = PutParameterRequest {
        name: Some(format!("/bench/{n}")),
        value: Some("v".repeat(256)),
        overwrite: Some(true),
        ..Default::default()
    };
    request.set_type(ParameterType::String);
    request
}

/// Returns a request that reads the `n`th parameter.
pub(crate) fn get_request(n: usize) -> GetParameterRequest {
    GetParameterRequest { name: Some(format!("/bench/{n}")), ..Default::default() }
}
