//! Differences between two servers, as the calls that remove them.

use super::own_arn::{self, Arns};
use anyhow::{Context as _, Result};
use client::AwsClient;
use serde_json::{Value, json};
use std::fmt;

/// One call that removes a difference.
pub struct Step {
    /// What the call copies or removes, such as `version` or `removed tag`. [`summary`] counts steps by it.
    pub subject: &'static str,
    pub service: &'static str,
    pub operation: &'static str,
    pub request: Value,
    /// A second subject: the call that creates a parameter also copies its tags.
    pub also: Option<&'static str>,
    /// The ARN of the source, in the step that puts the policy of a new secret. The copy has no ARN until it exists.
    pub source_arn: Option<String>,
}

impl Step {
    pub fn new(subject: &'static str, service: &'static str, operation: &'static str, request: Value) -> Self {
        Self { subject, service, operation, request, also: None, source_arn: None }
    }

    pub async fn apply(&self, to: &AwsClient) -> Result<()> {
        let mut request = self.request.clone();
        if let Some(source) = &self.source_arn {
            let name = json!({ "SecretId": request["SecretId"] });
            let copy = to.call(self.service, "DescribeSecret", &name).await.context("DescribeSecret")?;
            let arns = Arns { source, copy: text(&copy, "ARN") };
            request["ResourcePolicy"] = own_arn::rewrite(text(&request, "ResourcePolicy"), arns)?.into();
        }

        to.call(self.service, self.operation, &request).await.with_context(|| self.operation)?;
        Ok(())
    }
}

/// The state of one parameter or secret.
pub enum Comparison {
    /// These calls make both equal; none if they are.
    Steps(Vec<Step>),
    /// The calls could undo a change of the copy.
    Conflict(Conflict),
}

/// A difference that only `--overwrite` and a mirror remove. An import keeps no state, so it cannot always tell which side has changed.
#[derive(Debug, PartialEq, Eq)]
pub enum Conflict {
    /// The next version does not follow from the copy's last one.
    Value,
    /// One side has made an earlier version current again.
    Rollback,
    Deleted,
    Policy,
    /// The tag with this key has another value.
    Tag(String),
}

impl fmt::Display for Conflict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value => write!(formatter, "was changed here"),
            Self::Rollback => write!(formatter, "was rolled back, here or in the source"),
            Self::Deleted => write!(formatter, "is scheduled for deletion here"),
            Self::Policy => write!(formatter, "has another resource policy here"),
            Self::Tag(key) => write!(formatter, "has another value of the tag {key:?} here"),
        }
    }
}

/// Lists the missing parts: `3 versions, 1 label`.
pub fn summary(steps: &[Step]) -> String {
    let mut counted: Vec<(&str, usize)> = Vec::new();
    for subject in steps.iter().flat_map(|step| [Some(step.subject), step.also]).flatten() {
        match counted.iter_mut().find(|(counted, _)| *counted == subject) {
            Some((_, count)) => *count += 1,
            None => counted.push((subject, 1)),
        }
    }
    let shown = |(subject, count): &(&str, usize)| match count {
        1 => format!("1 {subject}"),
        count => format!("{count} {subject}s"),
    };
    counted.iter().map(shown).collect::<Vec<_>>().join(", ")
}

/// The text of a member; empty if it has none.
pub fn text<'a>(value: &'a Value, member: &str) -> &'a str {
    value[member].as_str().unwrap_or_default()
}

/// The entries of a list; none if there is no list.
pub fn entries(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The tags in `wanted` that `known` has not, or with another value. AWS sets those that begin with `aws:` itself.
pub fn missing_tags(wanted: &[Value], known: &[Value]) -> Vec<Value> {
    wanted.iter().filter(|tag| !text(tag, "Key").starts_with("aws:") && !known.contains(tag)).cloned().collect()
}

/// The conflict of the first tag in `missing` whose key `known` has. A Deny can depend on its present value.
pub fn tag_conflict(missing: &[Value], known: &[Value]) -> Option<Conflict> {
    let changed = missing.iter().find(|tag| known.iter().any(|known| known["Key"] == tag["Key"]))?;
    Some(Conflict::Tag(text(changed, "Key").to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn differences_are_counted() {
        let steps = |subject: &[&'static str]| {
            let step = |subject: &&'static str| Step::new(subject, "", "", Value::Null);
            summary(&subject.iter().map(step).collect::<Vec<_>>())
        };
        assert_eq!(steps(&[]), "");
        assert_eq!(steps(&["version", "version", "label"]), "2 versions, 1 label");
    }

    #[test]
    fn tags_of_aws_are_left_out() {
        let tag = |key: &str, value: &str| json!({ "Key": key, "Value": value });
        let missing = missing_tags(&[tag("a", "1"), tag("b", "1"), tag("aws:x", "1")], &[tag("a", "1"), tag("b", "2")]);
        assert_eq!(missing, [tag("b", "1")]);
    }
}
