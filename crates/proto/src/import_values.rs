//! ImportValues, which AWS does not have. Its messages are in `proto/api/import_values`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Text};
pub use crate::messages::importvalues::v1;
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The service, over gRPC and AWS JSON.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "lockstep",
    target_prefix: "LockstepImport",
    grpc_service: "lockstep.importvalues.v1.ImportValuesService",
    api_version: "",
    xml_namespace: "",
    operations: &[OperationInfo { name: v1::ImportValuesRequest::NAME, has_output: true, http: None }],
};

/// Maximum number of values in a call.
pub const VALUES_MAX: usize = 10_000;

const TEXT: Kind = Kind::Text(&ANY_TEXT);

static NAME: Text = Text::any().min(1).max(2048);
static SECRET: Text = Text::any().sensitive();

// Audit records omit the lists, because each write and read has a record of its own.
static REQUEST: Message = Message {
    members: &[
        Member::one("Kind", 1, Kind::Text(&NAME)).required(),
        Member::one("Path", 2, Kind::Text(&NAME)).required(),
        Member::one("Text", 3, Kind::Text(&SECRET)).hidden(),
        Member::one("SourcePath", 4, Kind::Text(&NAME)),
        Member::list("Names", 5, TEXT, Length::any().max(VALUES_MAX)).hidden(),
        Member::one("ParameterType", 6, Kind::Text(&NAME)),
        Member::one("Overwrite", 7, Kind::Truth),
        Member::one("SkipExisting", 8, Kind::Truth),
        Member::one("KeyId", 9, Kind::Text(&NAME)),
        Member::one("DryRun", 10, Kind::Truth),
        Member::one("PreviewToken", 11, Kind::Text(&NAME)).hidden(),
    ],
};

static RESPONSE: Message = Message {
    members: &[
        Member::list("Rows", 1, Kind::Structure(&ROW), Length::any()).written_empty().hidden(),
        Member::list("Notes", 2, TEXT, Length::any()).written_empty().hidden(),
        Member::list("Problems", 3, TEXT, Length::any()).written_empty().hidden(),
        Member::one("PreviewToken", 4, TEXT).hidden(),
    ],
};

static ROW: Message = Message {
    members: &[
        Member::one("Name", 1, TEXT),
        Member::one("Action", 2, TEXT),
        Member::one("ValueType", 3, TEXT),
        Member::one("Tier", 4, TEXT),
        Member::one("Excerpt", 5, Kind::Text(&SECRET)).hidden(),
        Member::one("Line", 6, Kind::Integer(&ANY_NUMBER)),
        Member::one("Problem", 7, TEXT),
    ],
};

impl Model for v1::ImportValuesRequest {
    const MODEL: &'static Message = &REQUEST;
}

impl Model for v1::ImportValuesResponse {
    const MODEL: &'static Message = &RESPONSE;
}

impl Operation for v1::ImportValuesRequest {
    type Output = v1::ImportValuesResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "ImportValues";
}
