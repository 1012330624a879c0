//! Sends one plan in several calls: in batches of its own if the server takes them, and otherwise as single calls.

use super::batch::{self, Rejection};
use super::destination::Destination;
use super::outcome::Failure;
use crate::Kind;
use crate::describe::secret::read_value;
use crate::plan::{Delivery, Plan, Write};
use api::{Api, CallError, Condition, rejected};
use proto::ssm::v1::GetParameterRequest;

/// Makes the writes in their order, up to the first that fails.
pub(super) async fn write(destination: &Destination<'_>, plan: &Plan) -> Result<(), Failure> {
    let mut writes = plan.writes.clone();
    let mut written = 0;
    // The most writes of one batch. `None` for single calls.
    let mut writes_max = (plan.delivery != Delivery::SingleCalls && destination.has_batches()).then_some(usize::MAX);

    while written < writes.len() {
        let rest = &writes[written..];
        let failure = move |write: &Write, cause| Failure { operation: write.operation(), cause, written };
        let count = writes_max.map_or(1, |max| resolved(rest).min(batch::fitting(rest)).min(max));
        if plan.delivery == Delivery::Atomic && (writes_max.is_none() || count < rest.len()) {
            return Err(failure(
                &rest[0],
                rejected("UnsupportedOperationException", "Its policy needs an atomic write."),
            ));
        }

        let created_arn = if writes_max.is_none() {
            let is_first = writes[..written].iter().all(|write| !write.parts.contains(&"version"));
            call(destination.api, plan, &rest[0], is_first).await.map_err(|cause| failure(&rest[0], cause))?
        } else {
            let part: Vec<&Write> = rest[..count].iter().collect();
            match batch::send(destination.api, &part, false).await {
                Ok(response) => response.results.into_iter().next().and_then(|first| first.arn),
                Err(Rejection::TooLarge(_)) if count > 1 => {
                    writes_max = Some(count / 2);
                    continue;
                }
                Err(Rejection::Write(index, cause)) if !batch::needs_single_call(&cause) => {
                    return Err(failure(part[index], cause));
                }
                // The error of a single call names what is invalid.
                Err(Rejection::Write(..) | Rejection::Unsupported | Rejection::Invalid(_)) => {
                    writes_max = None;
                    continue;
                }
                Err(Rejection::TooLarge(cause) | Rejection::Other(cause)) => return Err(failure(part[0], cause)),
            }
        };

        written += count;
        resolve(&mut writes[written..], created_arn.as_deref()).map_err(|cause| Failure {
            operation: "PutResourcePolicy",
            cause,
            written,
        })?;
    }
    Ok(())
}

/// Returns how many writes come before the first that waits for the ARN of its secret.
fn resolved(writes: &[Write]) -> usize {
    writes.iter().take_while(|write| write.unresolved.is_none()).count()
}

/// Gives the writes that wait for the ARN of a new secret the one in the response of CreateSecret, which is a plan's first write.
fn resolve(writes: &mut [Write], arn: Option<&str>) -> Result<(), CallError> {
    for write in writes.iter_mut().filter(|write| write.unresolved.is_some()) {
        let arn = arn.ok_or_else(|| rejected("ValidationException", "CreateSecret has returned no ARN."))?;
        *write =
            write.resolved(arn).map_err(|cause| rejected("MalformedPolicyDocumentException", cause.to_string()))?;
    }
    Ok(())
}

/// Makes a single call, and returns the ARN if it creates a secret. `is_first` is true if the plan has not written a version yet.
async fn call(api: &dyn Api, plan: &Plan, write: &Write, is_first: bool) -> Result<Option<String>, CallError> {
    let Some(condition) = &write.condition else { return write.request.call(api, None).await };
    match write.request.call(api, Some(condition)).await {
        Err(error) if error.is("UnsupportedCondition") => {}
        response => return response,
    }

    // The server cannot check the condition, so check it just before the write. AWS may not show the plan's own writes yet.
    if is_first && write.parts.contains(&"version") && is_outdated(api, plan, condition).await? {
        return Err(rejected("PreconditionFailedException", "The current version has changed."));
    }
    write.request.call(api, None).await
}

/// A caller who may not read the current version goes without the check.
async fn is_outdated(api: &dyn Api, plan: &Plan, condition: &Condition) -> Result<bool, CallError> {
    let version = match plan.kind {
        Kind::Parameter => {
            let request = GetParameterRequest { name: Some(plan.name.clone()), with_decryption: None };
            let response = api::call(api, &request).await;
            response.map(|response| Some(response.parameter?.version?.to_string()))
        }
        Kind::Secret => api::call(api, &read_value(&plan.name, None)).await.map(|response| response.version_id),
    };
    let current = match version {
        Ok(version) => version.map_or(Condition::Absent, Condition::Version),
        Err(error) if error.is("ParameterNotFound") || error.is("ResourceNotFound") => Condition::Absent,
        Err(error) if error.is("AccessDenied") => return Ok(false),
        Err(error) => return Err(error),
    };
    Ok(current != *condition)
}
