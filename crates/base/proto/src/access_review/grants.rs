//! The messages of GetOwnAccess, ListAccessGrants, GrantAccess, RevokeAccess and OffboardPerson.

use super::{ACCESS, COUNT, NAME, TEXT, v1};
use crate::constraints::{Length, Text};
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation};

const NAMED: Kind = Kind::Text(&NAME);

/// The limit of RevokeSessions.
static PERSON: Text = Text::any().min(1).max(255);
/// The id of a finding can have a kind and an ARN.
static FINDING_ID: Text = Text::any().max(4_096);

/// A list of strings in a response.
const fn texts(name: &'static str, number: u32) -> Member {
    Member::list(name, number, TEXT, Length::any()).written_empty()
}

static OWN_REQUEST: Message = Message {
    members: &[
        Member::list("Actions", 1, NAMED, Length::any().max(30)),
        Member::one("Resource", 2, NAMED),
        Member::one("ListGrants", 3, Kind::Truth),
    ],
};

static OWN_RESPONSE: Message = Message {
    members: &[
        Member::list("Denied", 1, Kind::Structure(&DENIED), Length::any()).written_empty(),
        Member::list("Grants", 2, Kind::Structure(&GRANT), Length::any()).written_empty(),
        Member::one("GrantsBindDenies", 3, Kind::Truth),
    ],
};

static DENIED: Message =
    Message { members: &[Member::one("Action", 1, TEXT), Member::one("Explicit", 2, Kind::Truth)] };

static LIST_REQUEST: Message = Message { members: &[Member::list("Paths", 1, NAMED, Length::any().max(50))] };

static LIST_RESPONSE: Message =
    Message { members: &[Member::list("Grants", 1, Kind::Structure(&GRANT), Length::any()).written_empty()] };

static GRANT: Message = Message {
    members: &[
        Member::one("Principal", 1, TEXT),
        Member::one("PolicyArn", 2, TEXT),
        Member::one("Access", 3, TEXT),
        Member::one("Path", 4, TEXT),
        Member::one("Region", 5, TEXT),
        Member::one("Console", 6, Kind::Truth),
        Member::one("BindsDenies", 7, Kind::Truth),
    ],
};

static GRANTEE: Message = Message {
    members: &[
        Member::one("Kind", 1, NAMED).required(),
        Member::one("Name", 2, NAMED).required(),
        Member::one("Provider", 3, NAMED),
        Member::one("Claim", 4, NAMED),
        Member::one("Branch", 5, NAMED),
        Member::one("Environment", 6, NAMED),
    ],
};

static GRANT_REQUEST: Message = Message {
    members: &[
        Member::one("Grantee", 1, Kind::Structure(&GRANTEE)).required(),
        Member::one("Path", 2, NAMED).required(),
        Member::one("Access", 3, NAMED).required(),
        Member::one("DryRun", 4, Kind::Truth),
        Member::one("NoConsole", 5, Kind::Truth),
    ],
};

static GRANT_RESPONSE: Message = Message {
    members: &[
        Member::one("Principal", 1, TEXT),
        texts("Changes", 2),
        texts("Warnings", 3),
        texts("Policies", 4),
        Member::one("TrustPolicy", 5, TEXT),
    ],
};

static REVOKE_REQUEST: Message = Message {
    members: &[
        Member::one("Grantee", 1, Kind::Structure(&GRANTEE)).required(),
        Member::one("Path", 2, NAMED).required(),
        Member::one("Access", 3, NAMED).required(),
        Member::one("DryRun", 4, Kind::Truth),
    ],
};

static REVOKE_RESPONSE: Message = Message {
    members: &[
        Member::one("Principal", 1, TEXT),
        texts("Changes", 2),
        texts("Warnings", 3),
        Member::list("Remaining", 4, Kind::Structure(&ACCESS), Length::any()).written_empty().hidden(),
        texts("Doubts", 5),
        texts("NotChecked", 6),
    ],
};

static OFFBOARD_REQUEST: Message = Message {
    members: &[
        Member::one("Person", 1, Kind::Text(&PERSON)).required(),
        Member::list("Accept", 2, Kind::Text(&FINDING_ID), Length::any().max(10_000)),
        Member::one("DryRun", 3, Kind::Truth),
    ],
};

static OFFBOARD_RESPONSE: Message = Message {
    members: &[
        Member::one("Remaining", 1, COUNT),
        Member::list("Findings", 2, Kind::Structure(&FINDING), Length::any()).written_empty().hidden(),
        texts("Errors", 3),
        texts("Warnings", 4),
        texts("NotChecked", 5),
        Member::one("RecordsSince", 6, TEXT),
    ],
};

static FINDING: Message = Message {
    members: &[
        Member::one("Kind", 1, TEXT),
        Member::one("Id", 2, TEXT),
        Member::one("State", 3, TEXT),
        Member::one("Acceptable", 4, Kind::Truth),
        Member::one("Accepted", 5, Kind::Truth),
        Member::one("Detail", 6, TEXT),
    ],
};

impl Model for v1::GetOwnAccessRequest {
    const MODEL: &'static Message = &OWN_REQUEST;
}

impl Model for v1::GetOwnAccessResponse {
    const MODEL: &'static Message = &OWN_RESPONSE;
}

impl Operation for v1::GetOwnAccessRequest {
    type Output = v1::GetOwnAccessResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "GetOwnAccess";
}

impl Model for v1::ListAccessGrantsRequest {
    const MODEL: &'static Message = &LIST_REQUEST;
}

impl Model for v1::ListAccessGrantsResponse {
    const MODEL: &'static Message = &LIST_RESPONSE;
}

impl Operation for v1::ListAccessGrantsRequest {
    type Output = v1::ListAccessGrantsResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "ListAccessGrants";
}

impl Model for v1::GrantAccessRequest {
    const MODEL: &'static Message = &GRANT_REQUEST;
    const SAFEGUARDS: &'static [&'static str] = &["DryRun"];
}

impl Model for v1::GrantAccessResponse {
    const MODEL: &'static Message = &GRANT_RESPONSE;
}

impl Operation for v1::GrantAccessRequest {
    type Output = v1::GrantAccessResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "GrantAccess";
}

impl Model for v1::RevokeAccessRequest {
    const MODEL: &'static Message = &REVOKE_REQUEST;
    const SAFEGUARDS: &'static [&'static str] = &["DryRun"];
}

impl Model for v1::RevokeAccessResponse {
    const MODEL: &'static Message = &REVOKE_RESPONSE;
}

impl Operation for v1::RevokeAccessRequest {
    type Output = v1::RevokeAccessResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "RevokeAccess";
}

impl Model for v1::OffboardPersonRequest {
    const MODEL: &'static Message = &OFFBOARD_REQUEST;
    const SAFEGUARDS: &'static [&'static str] = &["DryRun"];
}

impl Model for v1::OffboardPersonResponse {
    const MODEL: &'static Message = &OFFBOARD_RESPONSE;
}

impl Operation for v1::OffboardPersonRequest {
    type Output = v1::OffboardPersonResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "OffboardPerson";
}
