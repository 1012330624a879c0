//! What the workload needs of a node, real or simulated, and the messages of both services.

use super::history::{Change, End, Kind, Message, Request};
use prost::Message as _;
use proto::secret_watch::v1 as secrets;
use proto::watch::v1 as parameters;
use serde_json::Value;

/// The names of the workload's parameters and secrets begin with this.
pub(super) const PATH: &str = "/streams";

/// One node. No call goes on to another one.
pub(crate) trait Node {
    type Stream: Stream;

    fn id(&self) -> u64;

    /// The correct time, in milliseconds since the Unix epoch.
    fn now(&self) -> u64;

    /// Calls an operation as the root user. `None` for any error.
    async fn call(&self, service: &str, operation: &str, body: Value) -> Option<Value>;

    /// Calls Watch as a user, or else as the root user.
    async fn open(&self, request: &Request, user: Option<&AccessKey>) -> Result<Self::Stream, End>;
}

/// One call of Watch. It does not resume.
pub(crate) trait Stream {
    async fn next(&mut self) -> Result<Message, End>;
}

/// The member `AccessKey` of CreateAccessKey's response.
pub(crate) type AccessKey = Value;

/// Returns a request in protobuf.
pub(crate) fn encode(request: &Request) -> Vec<u8> {
    let from_position = request.from.map(|from| from.position);
    let path = Some(PATH.to_owned());
    match request.kind {
        Kind::Parameters => parameters::WatchRequest { path, recursive: Some(true), from_position }.encode_to_vec(),
        Kind::Secrets => {
            let name_prefix = path.filter(|_| request.names.is_empty());
            secrets::WatchRequest { secret_ids: request.names.clone(), name_prefix, from_position }.encode_to_vec()
        }
    }
}

/// Reads a response in protobuf.
pub(crate) fn decode(kind: Kind, bytes: &[u8]) -> Message {
    let change = |name: &str, operation: &str| Change { kind, name: name.to_owned(), operation: operation.to_owned() };
    match kind {
        Kind::Parameters => {
            let response = parameters::WatchResponse::decode(bytes).expect("a response of Watch");
            let changes = response.changes.iter().map(|sent| (sent.position(), change(sent.name(), sent.operation())));
            Message { position: response.position(), changes: changes.collect(), checked_at: None }
        }
        Kind::Secrets => {
            let response = secrets::WatchResponse::decode(bytes).expect("a response of Watch");
            let changes = response.changes.iter().map(|sent| (sent.position(), change(sent.name(), sent.operation())));
            let checked_at = response.checked_at.filter(|_| !response.is_behind());
            let millis = checked_at.map(|time| time.seconds * 1_000 + i64::from(time.nanos) / 1_000_000);
            Message {
                position: response.position(),
                changes: changes.collect(),
                checked_at: millis.map(i64::cast_unsigned),
            }
        }
    }
}

impl End {
    /// Classifies an error that is neither a denial nor UNAVAILABLE. A lost position has no code of its own.
    pub(crate) fn of_error(message: &str) -> Self {
        if message.contains("without a position") { Self::PositionLost } else { Self::Failed(message.to_owned()) }
    }
}
