//! The ways to call an operation: alone, or as a step of WriteValues or GetValues.
//!
//! The steps come from `proto/api/values`, so a new member of `Write` or `Read` joins every sweep.

use super::members::DESCRIPTORS;
use anyhow::Result;
use proto::ServiceInfo;
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::sync::LazyLock;
use tests::{JsonClient, Refusal};

/// The parameter that the first step of [`Entrance::SecondWrite`] creates.
pub(crate) const FIRST_WRITE: &str = "/first-write";

/// A response, or AWS's error.
pub(crate) type Outcome = Result<Value, Refusal>;

/// A way to call an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Entrance {
    /// The operation's own call.
    Single,
    /// The only step of WriteValues.
    Write,
    /// The same in a dry run.
    DryRun,
    /// The second step of WriteValues, after one that creates [`FIRST_WRITE`].
    SecondWrite,
    /// The only step of GetValues.
    Read,
}

/// An operation that can be a step.
struct Step {
    /// Its member of `Write` or `Read`, such as `PutSecretPolicy`.
    member: String,
    entrances: &'static [Entrance],
}

/// By the operation's label, such as `secretsmanager:PutResourcePolicy`.
static STEPS: LazyLock<BTreeMap<String, Step>> = LazyLock::new(|| {
    use Entrance::{DryRun, Read, Single, Write};
    let files = DESCRIPTORS.file.iter().filter(|file| file.package() == "lockstep.values.v1");
    let messages: Vec<_> = files.flat_map(|file| &file.message_type).collect();

    // A dry run is first, so that it sees the same state as the single call.
    let mut steps = BTreeMap::new();
    for (name, entrances) in [("Write", &[DryRun, Single, Write][..]), ("Read", &[Read, Single][..])] {
        let message = messages.iter().find(|message| message.name() == name).expect("values.proto has the message");
        // RollBackParameter runs as PutParameter.
        let is_step = |name: &str| !["IfMatch", "RestoredVersion", "RollBackParameter"].contains(&name);
        for field in message.field.iter().filter(|field| is_step(field.json_name())) {
            let step = Step { member: field.json_name().to_owned(), entrances };
            let previous = steps.insert(label_of_request(field.type_name()), step);
            assert!(previous.is_none(), "{} is the second member of its operation", field.json_name());
        }
    }
    steps
});

/// Returns `ssm:PutParameter` for `.lockstep.ssm.v1.PutParameterRequest`.
fn label_of_request(type_name: &str) -> String {
    let label = |service: &&ServiceInfo| {
        let request = type_name.strip_prefix(&format!(".lockstep.{}.v1.", service.package()))?;
        Some(format!("{}:{}", service.name, request.strip_suffix("Request")?))
    };
    proto::all_services()
        .iter()
        .find_map(label)
        .unwrap_or_else(|| panic!("{type_name:?} is no request of an operation"))
}

impl Entrance {
    /// Returns the labels of all operations that can be a step.
    pub(crate) fn steps() -> impl Iterator<Item = &'static str> {
        STEPS.keys().map(String::as_str)
    }

    /// Returns the entrances of the operation with this label, in the order in which to call them.
    pub(crate) fn all_of(label: &str) -> &'static [Self] {
        STEPS.get(label).map_or(&[Self::Single][..], |step| step.entrances)
    }

    /// Calls an operation of AWS JSON. The outcome of a step is its result, or its error, or that of the whole call.
    pub(crate) async fn call(
        self,
        client: &JsonClient,
        service: &ServiceInfo,
        operation: &str,
        body: &Value,
    ) -> Result<Outcome> {
        let member = || STEPS[&format!("{}:{operation}", service.name)].member.as_str();
        let step = || json!({member(): body});
        let (outer_operation, request) = match self {
            Self::Single => return client.call_operation(service, operation, body).await,
            Self::Write => ("WriteValues", json!({"Writes": [step()]})),
            Self::DryRun => ("WriteValues", json!({"Writes": [step()], "DryRun": true})),
            Self::SecondWrite => {
                let first = json!({"PutParameter": {"Name": FIRST_WRITE, "Type": "String", "Value": "v"}});
                ("WriteValues", json!({"Writes": [first, step()]}))
            }
            Self::Read => ("GetValues", json!({"Reads": [step()]})),
        };

        let outcome = client.call_operation(&proto::values::SERVICE, outer_operation, &request).await?;
        let outcome = outcome.and_then(|response| {
            let result =
                response["Results"].as_array().and_then(|results| results.last()).expect("a step has a result");
            let text = |name: &str| result["Error"][name].as_str().map(str::to_owned);
            match text("Code") {
                Some(code) => Err(Refusal { code, message: text("Message").unwrap_or_default() }),
                None => Ok(result.get(member()).unwrap_or(result).clone()),
            }
        });

        // A step fails if its operation has succeeded and skipped a label. The caller was allowed, so the verdict is success.
        let has_skipped_labels = |error: &Refusal| error.message.contains("These labels are invalid");
        Ok(outcome.or_else(|error| if has_skipped_labels(&error) { Ok(json!({})) } else { Err(error) }))
    }
}

/// The outcomes of one request at several entrances.
#[derive(Default)]
pub(crate) struct Outcomes(pub(crate) Vec<(Entrance, Outcome)>);

impl Outcomes {
    /// Returns the outcome of the single call.
    pub(crate) fn single(&self) -> &Outcome {
        let single = self.0.iter().find(|(entrance, _)| *entrance == Entrance::Single);
        &single.expect("every operation has a call of its own").1
    }

    /// Describes the first entrance whose verdict is not that of the single call. A verdict is success, or an error's code.
    pub(crate) fn difference(&self) -> Option<String> {
        let verdict = |outcome: &Outcome| outcome.as_ref().err().map(|error| error.code.clone());
        let single = self.single();
        let (entrance, outcome) = self.0.iter().find(|(_, outcome)| verdict(outcome) != verdict(single))?;
        Some(format!(
            "{entrance:?} gives {:.300}, the single call {:.300}",
            format!("{outcome:?}"),
            format!("{single:?}")
        ))
    }
}
