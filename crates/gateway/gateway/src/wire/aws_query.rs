//! AWS Query: the request is a form, the response is XML or JSON. STS and IAM use it.
//!
//! <https://smithy.io/2.0/aws/protocols/aws-query-protocol.html>

use super::envelope::Envelope;
use super::{form, headers, status};
use crate::call::{precondition, signature};
use crate::failure::Failure;
use crate::overload::rejection_rate::CallDropped;
use crate::server::request::{GZIP, RawRequest, Target, text};
use crate::wire::codec::Form;
use crate::{Gateway, limits};
use bytes::Bytes;
use http::request::Parts;
use http::{Method, Response, StatusCode, header};
use http_body_util::Full;
use proto::model::{Arity, Kind, Message};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::collections::btree_map::Entry;
use std::sync::Arc;
use tonic::body::Body;

/// Maximum number of parts of a member's name, as in `Metrics.member.1.MetricStat.Metric.Dimensions.member.1.Name`. Each part of
/// each name needs memory.
const DEPTH_MAX: usize = 9;

/// Returns true for a request of this protocol: a form, or a query string with `Action`. Presigned requests have all
/// their members in the query string.
pub(crate) fn matches(head: &Parts) -> bool {
    let content_type = text(&head.headers, header::CONTENT_TYPE).unwrap_or_default();
    let is_get_or_post_at_root = head.uri.path() == "/" && matches!(head.method, Method::GET | Method::POST);
    let is_form = head.method == Method::POST && content_type.starts_with("application/x-www-form-urlencoded");
    is_get_or_post_at_root
        && (is_form || (is_in_query_string(head) && !content_type.starts_with("application/x-amz-json")))
}

/// Handles a request of this protocol. The response is JSON if the client asks for it.
pub(crate) async fn respond(gateway: &Arc<Gateway>, mut raw: Box<RawRequest>) -> Result<Response<Body>, CallDropped> {
    let accepted = text(&raw.head.headers, header::ACCEPT).unwrap_or_default();
    let types = accepted.split(',').map(|range| range.split(';').next().unwrap_or_default().trim());
    let envelope = if types.into_iter().any(|media_type| media_type == "application/json") {
        Envelope::Json
    } else {
        Envelope::Xml
    };
    raw.form = Form::Query(envelope);

    // The form names the operation. A compressed form is read only after authentication: see `target`.
    let form = parameters(&raw).ok().filter(|_| !raw.target.takes_gzip());
    if let Some(form) = form {
        raw.target = named(&form, &raw.head);
    }

    let reply = gateway.respond(raw).await?;
    let (status, body) = match &reply.outcome {
        Ok(result) => (StatusCode::OK, envelope.success(&reply, result)),
        Err(failure) => (status::query(reply.target.service(), failure), envelope.error(&reply, failure)),
    };

    let mut response = Response::new(Body::new(Full::new(Bytes::from(body))));
    *response.status_mut() = status;
    headers::insert(response.headers_mut(), envelope.content_type(), &reply.request_id);
    headers::insert_soft_denials(response.headers_mut(), &reply.soft_denials);
    Ok(response)
}

/// Returns the form of a request: its query string if that names the operation, or else its body.
///
/// # Errors
/// The reason why there is no body.
pub(crate) fn parameters(raw: &RawRequest) -> Result<Bytes, Failure> {
    let body = raw.body.clone()?;
    let query = raw.head.uri.query().filter(|_| is_in_query_string(&raw.head));
    Ok(query.map_or(body, |query| Bytes::copy_from_slice(query.as_bytes())))
}

fn is_in_query_string(head: &Parts) -> bool {
    head.uri.query().is_some_and(|query| form::value(query.as_bytes(), "Action").is_some())
}

/// Returns the operation of a request whose body is compressed. It is PutMetricData, the only one that accepts such a body, which is
/// decompressed and checked after authentication. The operation of any other request is in its form, and unknown here.
pub(crate) fn target(head: &Parts) -> Target {
    let is_compressed = text(&head.headers, header::CONTENT_ENCODING) == Some(GZIP) && !is_in_query_string(head);
    match signature::claimed(head) {
        Some(claimed) if is_compressed && claimed.service == "monitoring" => {
            Target::Known { service: "monitoring", operation: "PutMetricData" }
        }
        _ => Target::unknown(""),
    }
}

/// Returns the operation that `Action` names, in the service whose API has this `Version`.
pub(crate) fn named(form: &[u8], head: &Parts) -> Target {
    let value = |name: &str| form::value(form, name).unwrap_or_default();
    let action = value("Action");
    let version = value("Version");
    let has_version = |info: &&proto::ServiceInfo| !info.xml_namespace.is_empty() && info.api_version == version;
    match proto::all_services().iter().copied().find(has_version) {
        Some(info) => Target::of(info, precondition::plain_name(&action, &head.headers)),
        None => Target::unknown(&action),
    }
}

/// Returns the members of a form as JSON.
///
/// # Errors
/// If the form is malformed or too long, names a member twice, or has a value of another type than the member's.
pub(crate) fn members(form: &[u8], message: &Message) -> Result<Value, Failure> {
    let mut tree = Node::default();
    let mut names_left = limits::FORM_NAMES_MAX;
    for pair in form::pairs(form) {
        let (key, value) = pair.ok_or_else(|| Failure::serialization("The form is malformed"))?;
        tree.insert(&key, value, &mut names_left)?;
    }
    structure(&tree, message)
}

/// Returns the members of a form as JSON, as an operation reads them. `None` if the form is rejected.
pub fn query_to_json(form: &[u8], message: &Message) -> Option<Value> {
    members(form, message).ok()
}

/// The part of a form below one name. `Tags.member.1.Key` is four names deep.
#[derive(Default)]
struct Node {
    value: Option<String>,
    children: BTreeMap<String, Node>,
}

impl Node {
    /// Stores a value under a dotted key. Each new node uses up one of `names_left`.
    fn insert(&mut self, key: &str, value: String, names_left: &mut usize) -> Result<(), Failure> {
        let mut node = self;
        for name in key.splitn(DEPTH_MAX, '.') {
            node = match node.children.entry(name.to_owned()) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(_) if *names_left == 0 => {
                    return Err(Failure::serialization("The form has too many members"));
                }
                Entry::Vacant(new) => {
                    *names_left -= 1;
                    new.insert(Self::default())
                }
            };
        }

        match node.value.replace(value) {
            None => Ok(()),
            Some(_) => Err(given_twice()),
        }
    }
}

fn structure(node: &Node, message: &Message) -> Result<Value, Failure> {
    let mut members = Map::new();
    for (name, child) in &node.children {
        let Some((_, member)) = message.member(name) else { continue };
        let value = match member.arity {
            Arity::One => value(child, member.kind)?,
            Arity::List(_) => Value::Array(entries(child, "member", |entry| value(entry, member.kind))?),
            Arity::Map(..) => {
                let pair = |entry: &Node| Ok((key(entry)?, value(part(entry, "value", "Value")?, member.kind)?));
                let pairs = entries(child, "entry", pair)?;
                let count = pairs.len();
                let map = Map::from_iter(pairs);
                if map.len() < count {
                    return Err(given_twice());
                }
                Value::Object(map)
            }
        };
        members.insert(name.clone(), value);
    }
    Ok(Value::Object(members))
}

/// Reads `member.1`, `member.2` and so on, in the order of their numbers. Gaps are allowed.
fn entries<T>(node: &Node, name: &str, read: impl Fn(&Node) -> Result<T, Failure>) -> Result<Vec<T>, Failure> {
    let mut numbered = BTreeMap::new();
    for (number, entry) in node.children.get(name).into_iter().flat_map(|entries| &entries.children) {
        let number: u32 = number.parse().map_err(|_| wrong_type())?;
        // `1` and `01` are the same number.
        if numbered.insert(number, read(entry)?).is_some() {
            return Err(given_twice());
        }
    }
    Ok(numbered.into_values().collect())
}

/// Returns the key of a map's entry.
fn key(entry: &Node) -> Result<String, Failure> {
    part(entry, "key", "Name")?.value.clone().ok_or_else(wrong_type)
}

/// Returns the key or the value of a map's entry. The attributes of SNS's messages have other names for them.
fn part<'a>(entry: &'a Node, name: &str, sns_name: &str) -> Result<&'a Node, Failure> {
    entry.children.get(name).or_else(|| entry.children.get(sns_name)).ok_or_else(wrong_type)
}

fn value(node: &Node, kind: Kind) -> Result<Value, Failure> {
    if let Kind::Structure(message) = kind {
        return structure(node, message);
    }
    let text = node.value.as_deref().ok_or_else(wrong_type)?;
    match kind {
        Kind::Integer(_) | Kind::Long(_) => text.parse::<i64>().map(Value::from).map_err(|_| wrong_type()),
        Kind::Double => match text.parse::<f64>() {
            Ok(number) if number.is_finite() => Ok(Value::from(number)),
            // JSON has no NaN and no infinite numbers. Its reader accepts them as strings.
            Ok(_) => Ok(Value::from(text)),
            Err(_) => Err(wrong_type()),
        },
        Kind::Truth => text.parse::<bool>().map(Value::from).map_err(|_| wrong_type()),
        Kind::Time => time(text),
        _ => Ok(Value::from(text)),
    }
}

/// Reads a time such as `2026-01-01T00:00:00Z`. The reader of JSON takes it in seconds.
fn time(text: &str) -> Result<Value, Failure> {
    let time: jiff::Timestamp = text.parse().map_err(|_| wrong_type())?;
    #[allow(clippy::cast_precision_loss, reason = "2^53 ms are 285 thousand years")]
    Ok(Value::from(time.as_millisecond() as f64 / 1000.0))
}

fn given_twice() -> Failure {
    Failure::serialization("A member is given twice")
}

fn wrong_type() -> Failure {
    Failure::serialization("A member is of the wrong type")
}

#[cfg(test)]
mod tests {
    use super::*;
    use proto::Model as _;
    use proto::cloudwatch::v1::PutMetricAlarmRequest;
    use proto::sts::v1::AssumeRoleRequest;
    use serde_json::json;

    fn check(body: &str, expected: Result<Value, Failure>) {
        assert_eq!(members(body.as_bytes(), AssumeRoleRequest::MODEL), expected, "{body}");
    }

    #[test]
    fn the_longest_names_of_members_are_read() {
        let form = b"Metrics.member.1.MetricStat.Metric.Dimensions.member.1.Name=LoadBalancer";
        let metric = json!({"Dimensions": [{"Name": "LoadBalancer"}]});
        let expected = json!({"Metrics": [{"MetricStat": {"Metric": metric}}]});
        assert_eq!(members(form, PutMetricAlarmRequest::MODEL), Ok(expected));
    }

    #[test]
    fn forms_become_members_by_their_types() {
        check(
            "Action=AssumeRole&Version=2011-06-15&RoleArn=arn%3Ax&DurationSeconds=900&ExternalId=12&Nonsense=1",
            Ok(json!({"DurationSeconds": 900, "ExternalId": "12", "RoleArn": "arn:x"})),
        );
        check(
            "Tags.member.10.Key=b&Tags.member.2.Key=a&Tags.member.2.Value=v&TransitiveTagKeys.member.1=k",
            Ok(json!({"Tags": [{"Key": "a", "Value": "v"}, {"Key": "b"}], "TransitiveTagKeys": ["k"]})),
        );
        check("DurationSeconds=x", Err(wrong_type()));
        check("Tags.member.x.Key=a", Err(wrong_type()));
        check("RoleArn=a&RoleArn=b", Err(given_twice()));
        check("Tags.member.1.Key=a&Tags.member.01.Key=b", Err(given_twice()));
        let many: Vec<_> =
            (0..=limits::FORM_NAMES_MAX / 2).map(|number| format!("Tags.member.{number}.Key=a")).collect();
        check(&many.join("&"), Err(Failure::serialization("The form has too many members")));
        check("RoleArn=%", Err(Failure::serialization("The form is malformed")));
    }
}
