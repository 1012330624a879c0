//! Watch for secrets, which AWS does not have. Its messages are in `proto/api/secret_watch`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Number, Text};
pub use crate::messages::secret_watch::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The gRPC service. It is part of Secrets Manager, and its requests are signed for that service.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "secretsmanager",
    target_prefix: "",
    grpc_service: "lockstep.secretsmanager.watch.v1.WatchService",
    api_version: "",
    xml_namespace: "",
    operations: &[OperationInfo { name: v1::WatchRequest::NAME, has_output: true, http: None }],
};

/// The secrets that a request can name.
pub const SECRET_IDS_MAX: usize = 100;

static SECRET_ID: Text = Text::any().min(1).max(2_048);
static PREFIX: Text = Text::any().max(512);
static POSITION: Number = Number::any().min(0);

static REQUEST: Message = Message {
    members: &[
        Member::list("SecretIds", 1, Kind::Text(&SECRET_ID), Length::any().max(SECRET_IDS_MAX)),
        Member::one("NamePrefix", 2, Kind::Text(&PREFIX)),
        Member::one("FromPosition", 3, Kind::Long(&POSITION)),
    ],
};
static RESPONSE: Message = Message {
    members: &[
        Member::one("Position", 1, Kind::Long(&ANY_NUMBER)),
        Member::list("Changes", 2, Kind::Structure(&CHANGE), Length::any()),
        Member::one("CheckedAt", 3, Kind::Time),
        Member::one("IsBehind", 4, Kind::Truth),
    ],
};
static CHANGE: Message = Message {
    members: &[
        Member::one("Name", 1, Kind::Text(&ANY_TEXT)),
        Member::one("ARN", 2, Kind::Text(&ANY_TEXT)),
        Member::one("Operation", 3, Kind::Text(&ANY_TEXT)),
        Member::one("Time", 4, Kind::Time),
        Member::one("Position", 5, Kind::Long(&ANY_NUMBER)),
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
    const SERVICE: &'static str = "secretsmanager";
    const NAME: &'static str = "Watch";
}
