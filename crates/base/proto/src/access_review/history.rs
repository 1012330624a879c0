//! The messages of GetAccessHistory.

use super::{TEXT, v1};
use crate::constraints::{ANY_NUMBER, Length, Number, Text};
use crate::model::{Kind, Member, Message};
use crate::{Model, Operation};

const LONG: Kind = Kind::Long(&ANY_NUMBER);

/// The limit of a value in LookupEvents.
static PERSON: Text = Text::any().min(1).max(2_000);
static RECORDS: Number = Number::any().min(1);

static REQUEST: Message = Message {
    members: &[
        Member::one("Person", 1, Kind::Text(&PERSON)).required(),
        Member::one("NextToken", 2, TEXT).hidden(),
        Member::one("MaxRecords", 3, Kind::Integer(&RECORDS)),
    ],
};

static RESPONSE: Message = Message {
    members: &[
        Member::one("Calls", 1, LONG),
        Member::list("UserIds", 2, TEXT, Length::any()).written_empty(),
        Member::list("Values", 3, Kind::Structure(&VALUE), Length::any()).written_empty(),
        Member::list("Credentials", 4, Kind::Structure(&CREDENTIAL), Length::any()).written_empty(),
        Member::list("Sessions", 5, Kind::Structure(&SESSION), Length::any()).written_empty(),
        Member::list("Warnings", 6, TEXT, Length::any()).written_empty(),
        Member::one("RecordsSince", 7, TEXT),
        Member::one("NextToken", 8, TEXT).hidden(),
        Member::one("HasSignIn", 9, Kind::Truth),
        Member::one("CoversAccount", 10, Kind::Truth),
    ],
};

static VALUE: Message = Message {
    members: &[
        Member::one("Kind", 1, TEXT),
        Member::one("Name", 2, TEXT),
        Member::one("Arn", 3, TEXT),
        Member::one("State", 4, TEXT),
        Member::one("LastRead", 5, TEXT),
        Member::one("Reads", 6, LONG),
        Member::one("Writes", 7, LONG),
        Member::list("Through", 8, TEXT, Length::any()).written_empty(),
    ],
};

static CREDENTIAL: Message =
    Message { members: &[Member::one("Kind", 1, TEXT), Member::one("Id", 2, TEXT), Member::one("Owner", 3, TEXT)] };

static SESSION: Message = Message {
    members: &[
        Member::one("AccessKeyId", 1, TEXT),
        Member::one("Role", 2, TEXT),
        Member::one("ExpiresAt", 3, LONG),
        Member::one("HasOrigin", 4, Kind::Truth),
    ],
};

impl Model for v1::GetAccessHistoryRequest {
    const MODEL: &'static Message = &REQUEST;
}

impl Model for v1::GetAccessHistoryResponse {
    const MODEL: &'static Message = &RESPONSE;
}

impl Operation for v1::GetAccessHistoryRequest {
    type Output = v1::GetAccessHistoryResponse;
    const SERVICE: &'static str = "lockstep";
    const NAME: &'static str = "GetAccessHistory";
}
