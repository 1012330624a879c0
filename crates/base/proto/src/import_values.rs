//! ImportValues and the other jobs on many values, which AWS does not have. Their messages are in `proto/api/import_values`.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Text};
pub use crate::messages::importvalues::v1;
use crate::model::{Kind, Member, Message};
use crate::values::WRITES_MAX;
use crate::{Model, Operation, OperationInfo, ServiceInfo};

/// The service, over gRPC and AWS JSON.
pub static SERVICE: ServiceInfo = ServiceInfo {
    name: "lockstep",
    target_prefix: "LockstepImport",
    grpc_service: "lockstep.importvalues.v1.ImportValuesService",
    api_version: "",
    xml_namespace: "",
    operations: &[
        OperationInfo { name: v1::ChangeValuesRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ExportValuesRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ImportValuesRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::ListValueChangesRequest::NAME, has_output: true, http: None },
        OperationInfo { name: v1::RollBackValuesRequest::NAME, has_output: true, http: None },
    ],
};

/// Maximum number of values in a call.
pub const VALUES_MAX: usize = 10_000;
/// Maximum number of changes in a response of ListValueChanges.
pub const CHANGES_MAX: usize = 1_000;

const TEXT: Kind = Kind::Text(&ANY_TEXT);

static NAME: Text = Text::any().min(1).max(2048);
static SECRET: Text = Text::any().sensitive();

// Audit records omit the lists, because each write and read has a record of its own.
static IMPORT_REQUEST: Message = Message {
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
        Member::one("Dialect", 12, Kind::Text(&NAME)),
    ],
};

static IMPORT_RESPONSE: Message = Message {
    members: &[
        Member::list("Rows", 1, Kind::Structure(&ROW), Length::any()).written_empty().hidden(),
        Member::list("Notes", 2, TEXT, Length::any()).written_empty().hidden(),
        Member::list("Problems", 3, TEXT, Length::any()).written_empty().hidden(),
        Member::one("PreviewToken", 4, TEXT).hidden(),
        Member::list("ChangeIds", 5, TEXT, Length::any()),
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

static EXPORT_REQUEST: Message = Message {
    members: &[
        Member::one("Kind", 1, Kind::Text(&NAME)).required(),
        Member::one("Path", 2, Kind::Text(&NAME)).required(),
        Member::one("Format", 3, Kind::Text(&NAME)),
        Member::one("Dialect", 4, Kind::Text(&NAME)),
    ],
};

static EXPORT_RESPONSE: Message = Message {
    members: &[
        Member::one("Text", 1, Kind::Text(&SECRET)).hidden(),
        Member::one("Count", 2, Kind::Integer(&ANY_NUMBER)),
        Member::list("Notes", 3, TEXT, Length::any()).written_empty().hidden(),
    ],
};

static CHANGE_REQUEST: Message = Message {
    members: &[
        Member::one("Kind", 1, Kind::Text(&NAME)).required(),
        Member::list("Edits", 2, Kind::Structure(&EDIT), Length::any().max(WRITES_MAX)).hidden(),
        Member::one("DryRun", 3, Kind::Truth),
        Member::one("PreviewToken", 4, Kind::Text(&NAME)).hidden(),
    ],
};

static EDIT: Message = Message {
    members: &[
        Member::one("Action", 1, Kind::Text(&NAME)).required(),
        Member::one("Path", 2, Kind::Text(&NAME)).required(),
        Member::one("Name", 3, Kind::Text(&NAME)).required(),
        Member::one("Seen", 4, Kind::Structure(&SEEN)),
        Member::one("Value", 5, Kind::Text(&SECRET)).hidden(),
        Member::one("ValueType", 6, Kind::Text(&NAME)),
        Member::one("SourcePath", 7, Kind::Text(&NAME)),
        Member::one("SourceSeen", 8, Kind::Structure(&SEEN)),
    ],
};

static SEEN: Message = Message {
    members: &[Member::one("Version", 1, Kind::Text(&NAME)).required(), Member::one("LastModifiedDate", 2, Kind::Time)],
};

/// Also that of RollBackValues.
static CHANGE_RESPONSE: Message = Message {
    members: &[
        Member::list("Rows", 1, Kind::Structure(&CHANGE_ROW), Length::any()).written_empty().hidden(),
        Member::list("Notes", 2, TEXT, Length::any()).written_empty().hidden(),
        Member::list("Problems", 3, TEXT, Length::any()).written_empty().hidden(),
        Member::one("PreviewToken", 4, TEXT).hidden(),
        Member::one("ChangeId", 5, TEXT),
    ],
};

static CHANGE_ROW: Message = Message {
    members: &[
        Member::one("Path", 1, TEXT),
        Member::one("Name", 2, TEXT),
        Member::one("Action", 3, TEXT),
        Member::one("ValueType", 4, TEXT),
        Member::one("Problem", 5, TEXT),
        Member::one("IsConflict", 6, Kind::Truth),
        Member::one("RestoredVersion", 7, Kind::Long(&ANY_NUMBER)),
        Member::one("Obstacle", 8, TEXT),
    ],
};

static LIST_REQUEST: Message = Message { members: &[Member::one("Path", 1, Kind::Text(&NAME)).required()] };

static LIST_RESPONSE: Message = Message {
    members: &[
        Member::list("Changes", 1, Kind::Structure(&VALUE_CHANGE), Length::any()).written_empty().hidden(),
        Member::list("Notes", 2, TEXT, Length::any()).written_empty().hidden(),
    ],
};

static VALUE_CHANGE: Message = Message {
    members: &[
        Member::one("Id", 1, TEXT),
        Member::one("Date", 2, Kind::Time),
        Member::one("Author", 3, TEXT),
        Member::list("Parameters", 4, Kind::Structure(&CHANGED_PARAMETER), Length::any()).written_empty(),
    ],
};

static CHANGED_PARAMETER: Message = Message {
    members: &[
        Member::one("Name", 1, TEXT),
        Member::one("Version", 2, Kind::Long(&ANY_NUMBER)),
        Member::one("PreviousVersion", 3, Kind::Long(&ANY_NUMBER)),
    ],
};

static ROLLBACK_REQUEST: Message = Message {
    members: &[
        Member::one("Path", 1, Kind::Text(&NAME)).required(),
        Member::one("ChangeId", 2, Kind::Text(&NAME)).required(),
        Member::one("Partial", 3, Kind::Truth),
        Member::one("DryRun", 4, Kind::Truth),
        Member::one("PreviewToken", 5, Kind::Text(&NAME)).hidden(),
    ],
};

macro_rules! operations {
    ($($name:literal: $request:ident($request_model:ident) => $response:ident($response_model:ident),)*) => {$(
        impl Model for v1::$request {
            const MODEL: &'static Message = &$request_model;
        }

        impl Model for v1::$response {
            const MODEL: &'static Message = &$response_model;
        }

        impl Operation for v1::$request {
            type Output = v1::$response;
            const SERVICE: &'static str = "lockstep";
            const NAME: &'static str = $name;
        }
    )*};
}

operations! {
    "ChangeValues": ChangeValuesRequest(CHANGE_REQUEST) => ChangeValuesResponse(CHANGE_RESPONSE),
    "ExportValues": ExportValuesRequest(EXPORT_REQUEST) => ExportValuesResponse(EXPORT_RESPONSE),
    "ImportValues": ImportValuesRequest(IMPORT_REQUEST) => ImportValuesResponse(IMPORT_RESPONSE),
    "ListValueChanges": ListValueChangesRequest(LIST_REQUEST) => ListValueChangesResponse(LIST_RESPONSE),
    "RollBackValues": RollBackValuesRequest(ROLLBACK_REQUEST) => RollBackValuesResponse(CHANGE_RESPONSE),
}
