//! Watch, which AWS does not have. Its messages are in `proto/api/watch`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
pub use crate::messages::watch::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The gRPC service. It is part of Parameter Store, and its requests are signed for that service.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "ssm",
    target_prefix: "",
    grpc_service: "lockstep.ssm.watch.v1.WatchService",
    api_version: "",
    xml_namespace: "",
    operations: &[OperationInfo { name: v1::WatchRequest::NAME, has_output: true, http: None }],
};

static PATH: Text = Text::any().min(1).max(2_048);
static POSITION: Number = Number::any().min(0);

static REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&PATH)).required(),
        Member::one("Recursive", 2, Kind::Truth),
        Member::one("FromPosition", 3, Kind::Long(&POSITION)),
    ],
};
static RESPONSE: Message = Message {
    members: &[
        Member::one("Position", 1, Kind::Long(&ANY_NUMBER)),
        Member::list("Changes", 2, Kind::Structure(&CHANGE), Length::any()),
    ],
};
static CHANGE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("Operation", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Time", 3, Kind::Time),
        Member::one("Position", 4, Kind::Long(&ANY_NUMBER)),
    ],
};

impl Model for v1::WatchRequest {
    const MODEL: &'static Message = &REQUEST;
}

impl Model for v1::WatchResponse {
    const MODEL: &'static Message = &RESPONSE;
}

impl Operation for v1::WatchRequest {
    type Output = v1::WatchResponse;
    const SERVICE: &'static str = "ssm";
    const NAME: &'static str = "Watch";
}
