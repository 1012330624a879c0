//! The operations of AWS's model.

use crate::{Model, generated};

/// An operation, identified by its request message.
pub trait Operation: Model {
    /// The response message.
    type Output: Model;
    /// The service's name in IAM actions and signatures, such as `kms`.
    const SERVICE: &'static str;
    /// The operation's name in AWS's spelling, such as `CreateKey`.
    const NAME: &'static str;
}

/// A service of AWS's model.
#[derive(Debug)]
pub struct ServiceInfo {
    /// Its name in signatures, such as `kms`. IAM actions have the same one, except for CloudWatch and tagging.
    pub name: &'static str,
    /// The prefix of `X-Amz-Target`, such as `TrentService`; empty for AWS Query and REST-JSON.
    pub target_prefix: &'static str,
    /// The gRPC service, such as `lockstep.kms.v1.KmsService`; empty if there is none.
    pub grpc_service: &'static str,
    /// AWS's version of the API, such as `2014-11-01`. AWS Query has it as `Version`.
    pub api_version: &'static str,
    /// The namespace of XML responses; empty for AWS JSON and REST-JSON.
    pub xml_namespace: &'static str,
    /// Every operation, in the order of AWS's model. For Systems Manager only those of Parameter Store.
    pub operations: &'static [OperationInfo],
}

impl ServiceInfo {
    /// Returns true if `prefix` stands for this service in `X-Amz-Target`. For CloudTrail, AWS's model has a namespace, which the
    /// SDKs for Go, JavaScript and Rust omit.
    pub fn is_target(&self, prefix: &str) -> bool {
        let without_namespace = self.target_prefix.rsplit('.').next();
        !prefix.is_empty() && (self.target_prefix == prefix || without_namespace == Some(prefix))
    }

    /// Returns the name of its package: `acmpca` for `acm-pca`. AWS signs requests to CloudWatch for `monitoring`.
    pub fn package(&self) -> String {
        if self.name == "monitoring" { "cloudwatch".to_owned() } else { self.name.replace('-', "") }
    }
}

/// An operation of AWS's model, implemented or not.
#[derive(Debug)]
pub struct OperationInfo {
    /// The name in AWS's spelling, such as `CreateKey`.
    pub name: &'static str,
    /// True if AWS's model has an output for it, even one without members.
    pub has_output: bool,
    /// The method and path, if the operation has its own: REST-JSON.
    pub http: Option<HttpBinding>,
}

/// The method and path of an operation of REST-JSON. Members that are neither in the path nor in the query string are
/// in the body.
#[derive(Debug, Clone, Copy)]
pub struct HttpBinding {
    /// The method, such as `POST`.
    pub method: &'static str,
    /// The path, such as `/tags/{resourceArn}`, with the names of the members in it.
    pub path: &'static str,
    /// The members in the query string.
    pub query: &'static [&'static str],
    /// Those of them that are integers.
    pub integers: &'static [&'static str],
    /// Those of them that are lists of strings. The name is repeated for each entry.
    pub lists: &'static [&'static str],
    /// The HTTP status of a success.
    pub status: u16,
}

/// Returns the services that AWS does not have. Those with a target prefix are also served over AWS JSON.
pub fn all_own_services() -> &'static [&'static ServiceInfo] {
    static SERVICES: &[&ServiceInfo] = &[
        &crate::watch::SERVICE,
        &crate::secret_watch::SERVICE,
        &crate::follow::SERVICE,
        &crate::cluster::SERVICE,
        &crate::sign_in::SERVICE,
        &crate::secret_versions::SERVICE,
        &crate::access_review::SERVICE,
        &crate::values::SERVICE,
        &crate::import_values::SERVICE,
    ];
    SERVICES
}

/// Returns five of [`all_own_services`]. The length is part of the public type, so this list cannot grow.
pub fn own_services() -> [&'static ServiceInfo; 5] {
    use crate::{cluster, follow, secret_watch, sign_in, watch};
    [&watch::SERVICE, &secret_watch::SERVICE, &follow::SERVICE, &cluster::SERVICE, &sign_in::SERVICE]
}

/// Returns every service of AWS.
pub fn all_services() -> &'static [&'static ServiceInfo] {
    static SERVICES: &[&ServiceInfo] = &[
        &generated::kms::operations::SERVICE,
        &generated::ssm::operations::SERVICE,
        &generated::secretsmanager::operations::SERVICE,
        &generated::sts::operations::SERVICE,
        &generated::iam::operations::SERVICE,
        &generated::ram::operations::SERVICE,
        &generated::acm::operations::SERVICE,
        &generated::acmpca::operations::SERVICE,
        &generated::events::operations::SERVICE,
        &generated::sns::operations::SERVICE,
        &generated::cloudtrail::operations::SERVICE,
        &generated::cloudwatch::operations::SERVICE,
        &generated::rolesanywhere::operations::SERVICE,
        &generated::cloudformation::operations::SERVICE,
        &generated::tagging::operations::SERVICE,
    ];
    SERVICES
}

/// Returns the first 14 of [`all_services`]. The length is part of the public type, so this list cannot grow.
pub fn services() -> [&'static ServiceInfo; 14] {
    std::array::from_fn(|index| all_services()[index])
}

/// Returns a service by its name.
pub fn service(name: &str) -> Option<&'static ServiceInfo> {
    all_services().iter().copied().find(|service| service.name == name)
}

/// Returns the service with this signing name that has an operation: one of Lockstep's own that is served over AWS JSON, or else AWS's.
pub fn json_service(name: &str, operation: &str) -> Option<&'static ServiceInfo> {
    let has_operation = |own: &&ServiceInfo| {
        own.name == name && !own.target_prefix.is_empty() && own.operations.iter().any(|info| info.name == operation)
    };
    all_own_services().iter().copied().find(has_operation).or_else(|| service(name))
}

/// Returns every operation of a service; empty for an unknown service.
pub fn operations(service_name: &str) -> &'static [OperationInfo] {
    service(service_name).map_or(&[], |service| service.operations)
}

/// Returns true if AWS's model has an output for an operation, and false for an unknown one.
pub fn has_output(service_name: &str, operation: &str) -> bool {
    operations(service_name).iter().any(|info| info.has_output && info.name == operation)
}
