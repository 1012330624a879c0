//! Generates the API: the committed protos and Rust tables, from AWS's own model.
//!
//! [`model::Service`] reads botocore's `service-2.json` at one pinned version. [`plan`] chooses messages, enumerations
//! and their numbers, which [`lock`] keeps stable. Each `write` turns the plan into text. AWS's documentation is
//! not copied, so comments contain the constraints, and our own [`descriptions`].

mod botocore;
mod descriptions;
mod enumerations;
mod errors;
mod lock;
mod messages;
mod model;
mod names;
mod operations;
mod output;
mod pattern;
mod plan;
mod protos;
mod rpc_comment;
mod services;

pub use botocore::model_directory;
pub use model::Service;
pub use services::SERVICES;

use crate::environment::checkout;
use anyhow::Result;
use std::path::Path;

/// Writes the committed protos and tables from the model in `botocore_data`. With `check` it only compares them.
pub fn generate(botocore_data: &Path, check: bool) -> Result<()> {
    let checkout = checkout();
    let mut lock = lock::Lock::read(&checkout.join(lock::PATH))?;
    let mut files = output::Files::default();
    let mut packages = Vec::new();
    for known in services::SERVICES {
        let service = model::Service::read(botocore_data, known)?;
        descriptions::check_complete(&service)?;
        let plan = plan::Plan::make(&service, &mut lock)?;
        protos::write(&plan, &lock, &mut files);
        operations::write(&plan, &mut files)?;
        enumerations::write(&plan, &mut files);
        errors::write(&plan, &mut files);
        messages::write(&plan, &mut files)?;
        output::service_list(&known.package(), &mut files);
        packages.push(known.package());
    }
    output::list_of_services(&packages, &mut files);
    files.add(lock::PATH, lock.text());
    files.finish(&checkout, check)
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    const KNOWN: services::Known =
        services::Known { id: "demo", name: "Demo", model: "", grpc: Some("DemoService"), operations: &[] };

    fn model(members: Value) -> Value {
        json!({
            "metadata": { "apiVersion": "2020-01-01", "uid": "demo-2020-01-01" },
            "operations": {
                "PutThing": { "input": { "shape": "PutThingInput" }, "errors": [{ "shape": "Full" }, { "shape": "Busy" }] },
            },
            "shapes": {
                "Full": { "type": "structure", "exception": true, "error": { "code": "LimitExceeded" } },
                "Busy": { "type": "structure", "exception": true },
                "PutThingInput": { "type": "structure", "required": ["Name"], "members": members },
                "NameType": { "type": "string", "min": 1, "max": 8, "pattern": "\\w+" },
                "Secret": { "type": "blob", "sensitive": true },
                "Color": { "type": "string", "enum": ["Red", "dark-blue"] },
                "Names": { "type": "map", "max": 3, "key": { "shape": "NameType" }, "value": { "shape": "NameType" } },
                "Small": { "type": "blob", "max": 8 },
                "Odd": { "type": "list", "member": { "shape": "Small" } },
            },
        })
    }

    /// Returns the generated protos and message tables, as one string, for a request with these members.
    fn written(members: Value, lock: &mut lock::Lock) -> Result<String> {
        let service = model::Service::of(&KNOWN, &model(members))?;
        let plan = plan::Plan::make(&service, lock)?;
        let mut files = output::Files::default();
        protos::write(&plan, lock, &mut files);
        messages::write(&plan, &mut files)?;
        Ok(files.texts().collect::<Vec<_>>().join("\n"))
    }

    #[track_caller]
    fn assert_has(text: &str, expected: &[&str]) {
        for part in expected {
            assert!(text.contains(part), "{part:?} is not in:\n{text}");
        }
    }

    #[test]
    fn a_model_becomes_messages_with_their_constraints() {
        let members = json!({ "Name": { "shape": "NameType" }, "Key": { "shape": "Secret" }, "Color": { "shape": "Color" }, "Names": { "shape": "Names" } });
        let text = written(members, &mut lock::Lock::default()).unwrap();
        assert_has(
            &text,
            &[
                "rpc PutThing(PutThingRequest) returns (PutThingResponse);",
                "optional string name = 1 [json_name = \"Name\"];",
                "optional bytes key = 2 [json_name = \"Key\", debug_redact = true];",
                "optional Color color = 3 [json_name = \"Color\"];",
                "COLOR_DARK_BLUE = 2;",
                "// Required. Characters: 1 to 8. Pattern: `\\w+`.",
                "Member::one(\"Name\", 1, Kind::Text(&NAME_TYPE)).required(),",
                "Member::one(\"Key\", 2, Kind::Blob(&SECRET)).hidden(),",
                "Member::one(\"Color\", 3, Kind::Enumeration(v1::Color::NAMES)),",
                "Text::matching(\"\\\\w+\", \"[0-9A-Za-z_]+\").min(1).max(8);",
                "Member::map(\"Names\", 4, Kind::Text(&NAME_TYPE)).keyed(&NAME_TYPE, Length::any().max(3)),",
            ],
        );
    }

    #[test]
    fn an_rpc_has_the_link_and_the_error_codes_of_its_operation() {
        let text = written(json!({}), &mut lock::Lock::default()).unwrap();
        let link = "// AWS's reference: <https://docs.aws.amazon.com/goto/WebAPI/demo-2020-01-01/PutThing>\n";
        assert_has(&text, &[link, "// Errors in AWS's model: Busy, LimitExceeded.\n  rpc PutThing("]);
    }

    #[test]
    fn a_new_operation_of_kms_needs_a_description() {
        const KMS: services::Known = services::Known { id: "kms", ..KNOWN };
        let service = model::Service::of(&KMS, &model(json!({}))).unwrap();
        let cause = descriptions::check_complete(&service).unwrap_err();
        assert!(cause.to_string().starts_with("kms PutThing needs a description"), "{cause}");
    }

    #[test]
    fn a_member_that_left_the_model_is_reserved() {
        let mut lock = lock::Lock::default();
        let both = json!({ "Name": { "shape": "NameType" }, "KeyId": { "shape": "NameType" } });
        written(both, &mut lock).unwrap();
        let other = json!({ "Other": { "shape": "NameType" }, "Name": { "shape": "NameType" } });
        let text = written(other, &mut lock).unwrap();
        assert_has(&text, &["reserved 2;", "reserved \"key_id\";", "string name = 1 ", "string other = 3 "]);
    }

    #[test]
    fn a_constraint_without_a_check_is_an_error() {
        let cause = written(json!({ "Odd": { "shape": "Odd" } }), &mut lock::Lock::default()).unwrap_err();
        assert!(cause.to_string().contains("its check is not written yet"), "{cause}");
    }
}
