//! AWS's model of the messages of tagging.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::constraints::{ANY_NUMBER, ANY_TEXT, Length, Text};
use crate::model::{Kind, Member, Message, Model};
use crate::tagging::v1;

static AMAZON_RESOURCE_TYPE: Text =
    Text::matching("[\\s\\S]*", "[\\t\\n\\x0B\\x0C\\r [^\\t\\n\\x0B\\x0C\\r ]]*").max(256);
static PAGINATION_TOKEN: Text = Text::matching("[\\s\\S]*", "[\\t\\n\\x0B\\x0C\\r [^\\t\\n\\x0B\\x0C\\r ]]*").max(2048);
static RESOURCE_ARN: Text =
    Text::matching("[\\s\\S]*", "[\\t\\n\\x0B\\x0C\\r [^\\t\\n\\x0B\\x0C\\r ]]*").min(1).max(1011);
static TAG_KEY: Text = Text::matching("[\\s\\S]*", "[\\t\\n\\x0B\\x0C\\r [^\\t\\n\\x0B\\x0C\\r ]]*").min(1).max(128);
static TAG_VALUE: Text = Text::matching("[\\s\\S]*", "[\\t\\n\\x0B\\x0C\\r [^\\t\\n\\x0B\\x0C\\r ]]*").max(256);

static GET_RESOURCES_REQUEST: Message = Message {
    members: &[
        Member::one("PaginationToken", 1, Kind::Text(&PAGINATION_TOKEN)).hidden(),
        Member::list("TagFilters", 2, Kind::Structure(&TAG_FILTER), Length::any().max(50)),
        Member::one("ResourcesPerPage", 3, Kind::Integer(&ANY_NUMBER)),
        Member::one("TagsPerPage", 4, Kind::Integer(&ANY_NUMBER)),
        Member::list("ResourceTypeFilters", 5, Kind::Text(&AMAZON_RESOURCE_TYPE), Length::any()),
        Member::one("IncludeComplianceDetails", 6, Kind::Truth),
        Member::one("ExcludeCompliantResources", 7, Kind::Truth),
        Member::list("ResourceARNList", 8, Kind::Text(&RESOURCE_ARN), Length::any().min(1).max(100)),
    ],
};
impl Model for v1::GetResourcesRequest {
    const MODEL: &'static Message = &GET_RESOURCES_REQUEST;
}

static GET_RESOURCES_RESPONSE: Message = Message {
    members: &[
        Member::one("PaginationToken", 1, Kind::Text(&ANY_TEXT)).hidden(),
        Member::list("ResourceTagMappingList", 2, Kind::Structure(&RESOURCE_TAG_MAPPING), Length::any())
            .written_empty(),
    ],
};
impl Model for v1::GetResourcesResponse {
    const MODEL: &'static Message = &GET_RESOURCES_RESPONSE;
}

static TAG_FILTER: Message = Message {
    members: &[
        Member::one("Key", 1, Kind::Text(&TAG_KEY)),
        Member::list("Values", 2, Kind::Text(&TAG_VALUE), Length::any().max(20)),
    ],
};
impl Model for v1::TagFilter {
    const MODEL: &'static Message = &TAG_FILTER;
}

static TAG: Message = Message {
    members: &[Member::one("Key", 1, Kind::Text(&ANY_TEXT)), Member::one("Value", 2, Kind::Text(&ANY_TEXT))],
};
impl Model for v1::Tag {
    const MODEL: &'static Message = &TAG;
}

static COMPLIANCE_DETAILS: Message = Message {
    members: &[
        Member::list("NoncompliantKeys", 1, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("KeysWithNoncompliantValues", 2, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::list("MissingTagKeys", 3, Kind::Text(&ANY_TEXT), Length::any()).written_empty(),
        Member::one("ComplianceStatus", 4, Kind::Truth),
    ],
};
impl Model for v1::ComplianceDetails {
    const MODEL: &'static Message = &COMPLIANCE_DETAILS;
}

static RESOURCE_TAG_MAPPING: Message = Message {
    members: &[
        Member::one("ResourceARN", 1, Kind::Text(&ANY_TEXT)),
        Member::list("Tags", 2, Kind::Structure(&TAG), Length::any()).written_empty(),
        Member::one("ComplianceDetails", 3, Kind::Structure(&COMPLIANCE_DETAILS)),
    ],
};
impl Model for v1::ResourceTagMapping {
    const MODEL: &'static Message = &RESOURCE_TAG_MAPPING;
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_pattern_compiles() {
        let texts: [&crate::constraints::Text; 5] = [
            &super::AMAZON_RESOURCE_TYPE,
            &super::PAGINATION_TOKEN,
            &super::RESOURCE_ARN,
            &super::TAG_KEY,
            &super::TAG_VALUE,
        ];
        for text in texts {
            assert!(text.has_sound_pattern());
        }
    }
}
