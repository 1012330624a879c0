//! The members of an audit record that a history looks at.

use jiff::Timestamp;
use serde::de::Error as _;
use serde_json::Value;

/// An audit record in CloudTrail's JSON.
pub struct Record {
    json: Value,
    time: Timestamp,
}

impl Record {
    /// Parses a record.
    ///
    /// # Errors
    /// If it is not JSON, or has no time.
    pub fn parse(text: &str) -> serde_json::Result<Self> {
        let json: Value = serde_json::from_str(text)?;
        let time = json["eventTime"].as_str().unwrap_or_default().parse().map_err(serde_json::Error::custom)?;
        Ok(Self { json, time })
    }

    /// When the call arrived.
    pub fn time(&self) -> Timestamp {
        self.time
    }

    /// Tells records apart. Those that 0.2.0 wrote for one BatchGetSecretValue share their `eventID`.
    pub fn id(&self) -> String {
        format!("{}{}", self.json["eventID"], self.json["resources"])
    }

    /// The access key that signed the call.
    pub fn access_key_id(&self) -> Option<&str> {
        self.identity()["accessKeyId"].as_str()
    }

    pub(crate) fn identity(&self) -> &Value {
        &self.json["userIdentity"]
    }

    pub(crate) fn request(&self) -> &Value {
        &self.json["requestParameters"]
    }

    /// True if the request has this member, and it is no empty list.
    pub(crate) fn has_member(&self, name: &str) -> bool {
        self.request().get(name).is_some_and(|member| member.as_array().is_none_or(|list| !list.is_empty()))
    }

    pub(crate) fn response(&self) -> &Value {
        &self.json["responseElements"]
    }

    pub(crate) fn operation(&self) -> &str {
        text(&self.json["eventName"])
    }

    /// The name of the service in signatures.
    pub(crate) fn service(&self) -> &str {
        text(&self.json["eventSource"]).trim_end_matches(".amazonaws.com")
    }

    pub(crate) fn is_read_only(&self) -> bool {
        self.json["readOnly"] == true
    }

    /// True if the call has failed without learning whether its change was committed.
    pub(crate) fn may_have_succeeded(&self) -> bool {
        let code = text(&self.json["errorCode"]);
        code.starts_with("ServiceUnavailable") || code.starts_with("Internal")
    }

    pub(crate) fn has_failed(&self) -> bool {
        self.json["errorCode"].is_string()
    }

    pub(crate) fn changes_a_stack(&self) -> bool {
        self.service() == "cloudformation" && !self.is_read_only()
    }

    pub(crate) fn resources(&self) -> impl Iterator<Item = &str> {
        self.json["resources"].as_array().into_iter().flatten().map(|resource| text(&resource["ARN"]))
    }

    /// The versions that the call has returned or written. Records of 0.3.0 have none.
    pub(crate) fn value_versions(&self) -> Option<&Vec<Value>> {
        self.json["additionalEventData"]["valueVersions"].as_array()
    }

    /// Who began the caller's chain of sessions. Absent if 0.3.0 wrote the record, or issued one of those sessions.
    pub(crate) fn origin(&self) -> Option<&str> {
        self.identity()["originId"].as_str()
    }

    /// The unique id of a caller who is an IAM user.
    pub(crate) fn user_id(&self) -> Option<&str> {
        self.identity()["principalId"].as_str().filter(|_| self.identity()["type"] == "IAMUser")
    }

    /// The name of a role's session.
    pub(crate) fn session_name(&self) -> Option<&str> {
        self.identity()["arn"].as_str().filter(|_| self.identity()["type"] == "AssumedRole")?.rsplit('/').next()
    }

    /// The names by which LookupEvents finds the caller.
    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        let identity = self.identity();
        let root = (identity["type"] == "Root").then_some("root");
        let source_identity = identity["sessionContext"]["sourceIdentity"].as_str();
        [root, identity["userName"].as_str(), self.session_name(), source_identity].into_iter().flatten()
    }

    /// The ARN of the user or role that has called.
    pub(crate) fn principal(&self) -> &str {
        let identity = self.identity();
        identity["sessionContext"]["sessionIssuer"]["arn"].as_str().unwrap_or_else(|| text(&identity["arn"]))
    }

    /// The access key of the temporary credentials that the call has issued.
    pub(crate) fn issued_key(&self) -> Option<&str> {
        self.response()["credentials"]["accessKeyId"].as_str()
    }
}

/// A string in a record. Empty if it is absent.
pub(crate) fn text(member: &Value) -> &str {
    member.as_str().unwrap_or_default()
}

/// The account in an ARN.
pub(crate) fn account_of(arn: &str) -> &str {
    arn.split(':').nth(4).unwrap_or_default()
}
