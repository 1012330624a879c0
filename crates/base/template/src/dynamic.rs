//! Dynamic references, such as `{{resolve:secretsmanager:db}}`. They are found in the evaluated value of a property, so functions can
//! compose them. A resolved secret is used by that property alone: attributes and outputs keep the reference.
//!
//! <https://docs.aws.amazon.com/AWSCloudFormation/latest/UserGuide/dynamic-references.html>

use crate::Problem;
use crate::value::Value;

const BEGIN: &str = "{{resolve:";
const END: &str = "}}";

/// Replaces each reference in a value by the result of `resolve`, which gets the reference and whether its value is a secret.
///
/// # Errors
/// Those of `resolve`, and an error for a malformed reference.
pub(crate) fn replace(
    value: &mut Value,
    resolve: &mut impl FnMut(&str, bool) -> Result<String, Problem>,
) -> Result<(), Problem> {
    match value {
        Value::Scalar { text, .. } if text.contains(BEGIN) => *value = Value::text(replaced(text, resolve)?),
        Value::Scalar { .. } | Value::Absent | Value::Unknown => {}
        Value::List(list) => list.iter_mut().try_for_each(|value| replace(value, resolve))?,
        Value::Map(entries) => entries.iter_mut().try_for_each(|(_, value)| replace(value, resolve))?,
    }
    Ok(())
}

fn replaced(
    mut rest: &str,
    resolve: &mut impl FnMut(&str, bool) -> Result<String, Problem>,
) -> Result<String, Problem> {
    let mut whole = String::new();
    while let Some(begin) = rest.find(BEGIN) {
        let (before, from) = rest.split_at(begin);
        // If `{{` comes first, the `}}` closes something else.
        let end = from.find(END).filter(|end| !from[BEGIN.len()..*end].contains("{{"));
        let end = end.ok_or_else(|| Problem::new(0, "a dynamic reference has no closing }}"))?;
        let (reference, after) = from.split_at(end + END.len());

        let is_secret = match reference[BEGIN.len()..].split_once(':') {
            Some(("ssm", _)) => false,
            Some(("ssm-secure" | "secretsmanager", _)) => true,
            _ => return Err(Problem::new(0, "a dynamic reference names ssm, ssm-secure or secretsmanager")),
        };

        whole += before;
        whole += &resolve(reference, is_secret)?;
        rest = after;
    }
    Ok(whole + rest)
}

/// True for a reference, with its braces, whose value is no secret.
pub fn is_public_reference(reference: &str) -> bool {
    reference.starts_with("{{resolve:ssm:")
}
