//! The hand-written model of FollowCertificate, an extension of ACM. Its messages are in `proto/api/follow`.

use crate::constraints::{ANY_NUMBER, Number, Text};
pub use crate::messages::follow::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The gRPC service. It is a part of Certificate Manager, and signed as such.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "acm",
    target_prefix: "",
    grpc_service: "lockstep.acm.follow.v1.FollowService",
    api_version: "",
    xml_namespace: "",
    operations: &[OperationInfo { name: v1::FollowCertificateRequest::NAME, has_output: true, http: None }],
};

static ARN: Text = Text::any().min(20).max(2_048);
static FOLLOWER: Text = Text::matching("[a-zA-Z0-9._:@/-]+", "[a-zA-Z0-9._:@/-]+").min(1).max(128);
static VERSION: Number = Number::any().min(0);

// Each member has its JSON name, its protobuf field number and its type. `Truth` is a bool.
static REQUEST: Message = Message {
    members: &[
        Member::one("CertificateArn", 1, Kind::Text(&ARN)).required(),
        Member::one("Follower", 2, Kind::Text(&FOLLOWER)).required(),
        Member::one("Version", 3, Kind::Long(&VERSION)),
        Member::one("Stops", 4, Kind::Truth),
    ],
};
static RESPONSE: Message = Message { members: &[Member::one("Version", 1, Kind::Long(&ANY_NUMBER))] };

impl Model for v1::FollowCertificateRequest {
    const MODEL: &'static Message = &REQUEST;
}

impl Model for v1::FollowCertificateResponse {
    const MODEL: &'static Message = &RESPONSE;
}

impl Operation for v1::FollowCertificateRequest {
    type Output = v1::FollowCertificateResponse;
    const SERVICE: &'static str = "acm";
    const NAME: &'static str = "FollowCertificate";
}
