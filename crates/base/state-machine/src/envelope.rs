//! Proposals, log entries and their outcomes.

use crate::{AccountId, Attempt, Command, Malformed, NodeId, Refusal, RequestId, Timestamp};
use prost::Message as _;

/// Generated code of the messages on disk.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.replica.v1.rs"));
}

/// A command to propose.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proposal {
    /// Two proposals with the same id take effect once.
    pub id: RequestId,
    /// As in [`crate::Attempt`]. Used on the proposing node only, and not encoded.
    pub is_retry: bool,
    /// The access versions that its authorization used, the caller's account first. Empty for proposals of the cluster itself.
    pub access: Vec<AccessVersion>,
    /// The command's number.
    pub kind: u32,
    /// The command, encoded.
    pub body: Vec<u8>,
}

impl Proposal {
    /// The proposal of a command.
    pub fn new<C: Command>(attempt: Attempt, access: Vec<AccessVersion>, command: &C) -> Self {
        let Attempt { id, is_retry } = attempt;
        Self { id, is_retry, access, kind: C::KIND, body: command.encode_to_vec() }
    }

    /// The account of the caller; `None` for proposals of the cluster itself.
    pub fn account(&self) -> Option<&AccountId> {
        self.access.first().map(|seen| &seen.account)
    }
}

/// The access version of an account as an authorization saw it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccessVersion {
    /// The account.
    pub account: AccountId,
    /// The version.
    pub version: u64,
}

/// A proposal with the leader's time: the content of a log entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Envelope {
    /// The proposal.
    pub proposal: Proposal,
    /// The node that proposed it.
    pub origin: NodeId,
    /// The leader's clock.
    pub stamped_at: Timestamp,
    /// The leader's term; 0 until the leader has stamped the proposal.
    pub term: u64,
    /// W3C's trace context of the call; empty if it is not traced. It has no effect on apply.
    pub traceparent: String,
}

impl Envelope {
    /// The format number in the encoding.
    pub const FORMAT: u32 = 1;

    /// Encodes the envelope as it is.
    pub fn encode(&self) -> Vec<u8> {
        self.encode_for_log(self.stamped_at, self.term, self.traceparent.clone())
    }

    /// Encodes the envelope with the leader's time and term, and the trace context of the commit.
    pub fn encode_for_log(&self, stamped_at: Timestamp, term: u64, traceparent: String) -> Vec<u8> {
        let access = self.proposal.access.iter();
        state::Envelope {
            format: Self::FORMAT,
            request_id: self.proposal.id.0.to_vec(),
            origin: self.origin.0,
            stamped_at: stamped_at.as_millis(),
            term,
            access: access
                .map(|a| state::AccessVersion { account: a.account.to_string(), version: a.version })
                .collect(),
            kind: self.proposal.kind,
            body: self.proposal.body.clone(),
            traceparent,
        }
        .encode_to_vec()
    }

    /// Decodes the bytes of [`Envelope::encode`].
    ///
    /// # Errors
    /// [`Malformed::Envelope`]
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let message = state::Envelope::decode(bytes).map_err(|_| Malformed::Envelope)?;
        if message.format != Self::FORMAT {
            return Err(Malformed::Envelope);
        }

        let id = message.request_id.try_into().map_err(|_| Malformed::Envelope)?;
        let mut access = Vec::with_capacity(message.access.len());
        for seen in message.access {
            let account = seen.account.parse().map_err(|_| Malformed::Envelope)?;
            access.push(AccessVersion { account, version: seen.version });
        }

        Ok(Self {
            proposal: Proposal { id: RequestId(id), is_retry: false, access, kind: message.kind, body: message.body },
            origin: NodeId(message.origin),
            stamped_at: Timestamp::from_millis(message.stamped_at),
            term: message.term,
            traceparent: message.traceparent,
        })
    }
}

/// The outcome of a proposal.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Outcome {
    /// The command succeeded. Contains the encoded reply.
    Reply(Vec<u8>),
    /// The command was rejected. Nothing changed.
    Refused(Refusal),
    /// A permission that the proposal relied on has changed, or the epoch of its sealed records is retired. Nothing changed.
    Reauthorize,
}

impl Outcome {
    /// Encodes the outcome for the Requests table and for the proposing node.
    pub fn encode(&self) -> Vec<u8> {
        self.to_message().encode_to_vec()
    }

    /// Decodes the bytes of [`Outcome::encode`].
    ///
    /// # Errors
    /// [`Malformed::Envelope`]
    pub fn decode(bytes: &[u8]) -> Result<Self, Malformed> {
        let message = state::Outcome::decode(bytes).map_err(|_| Malformed::Envelope)?;
        Self::from_message(message)
    }

    pub(crate) fn to_message(&self) -> state::Outcome {
        use state::outcome::Result as R;
        let result = match self {
            Outcome::Reply(bytes) => R::Reply(bytes.clone()),
            Outcome::Refused(refusal) => R::Refused(refusal.clone()),
            Outcome::Reauthorize => R::Reauthorize(true),
        };
        state::Outcome { result: Some(result) }
    }

    pub(crate) fn from_message(message: state::Outcome) -> Result<Self, Malformed> {
        use state::outcome::Result as R;
        match message.result.ok_or(Malformed::Envelope)? {
            R::Reply(bytes) => Ok(Outcome::Reply(bytes)),
            R::Refused(refusal) => Ok(Outcome::Refused(refusal)),
            R::Reauthorize(_) => Ok(Outcome::Reauthorize),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn envelope_format_1_is_pinned() {
        let envelope = Envelope {
            proposal: Proposal {
                id: RequestId([7; 16]),
                is_retry: false,
                access: vec![AccessVersion { account: "000000000000".parse().expect("account"), version: 3 }],
                kind: 200,
                body: b"body".to_vec(),
            },
            origin: NodeId(2),
            stamped_at: Timestamp::from_millis(1_700_000_000_000),
            term: 0,
            traceparent: String::new(),
        };
        let bytes = envelope.encode();
        let golden = "080112100707070707070707070707070707070718022080d095ffbc31\
                      2a100a0c303030303030303030303030100330c8013a04626f6479";
        let hex: String = bytes.iter().map(|b| format!("{b:02x}")).collect();
        assert_eq!(hex, golden.replace([' ', '\n'], ""));
        assert_eq!(Envelope::decode(&bytes), Ok(envelope));
    }

    #[test]
    fn outcomes_read_as_they_are_written() {
        let refusal = Refusal::new(4, ["a".to_owned()]);
        for outcome in [Outcome::Reply(vec![1]), Outcome::Refused(refusal), Outcome::Reauthorize] {
            assert_eq!(Outcome::decode(&outcome.encode()), Ok(outcome));
        }
        assert_eq!(Outcome::decode(&[]), Err(Malformed::Envelope));
    }
}
