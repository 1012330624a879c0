//! Join tokens, which an operator copies from a member to an empty node.
//!
//! A token names peers to ask and the CA's fingerprint, so that an empty node can authenticate the cluster. Its secret is random.
//! The tables hold the secret's hash: the keys on a node's disk cannot make another token.
//!
//! `docs/decisions/0030-the-cluster-records-the-tokens-it-makes.md` has the reasons.

use crate::limits;
use base64::prelude::{BASE64_URL_SAFE_NO_PAD, Engine as _};
use crypto::sha256;
use node_base::NodeError;
use node_records::v1::JoinTokenText;
use prost::Message as _;
use recovery::UnknownFormat;

/// Prefix of every token, for people and secret scanners.
const PREFIX: &str = "lockstep-join-";
/// Format version.
const FORMAT: u32 = 2;

/// A parsed join token. Its encoded form is a secret until it is used.
#[derive(Clone, PartialEq, Eq)]
pub struct JoinToken {
    /// Peers to ask, `host:port`.
    pub peers: Vec<String>,
    /// SHA-256 of the CA's certificate.
    pub ca_fingerprint: [u8; 32],
    /// Random. See [`JoinToken::secrets`].
    pub secret: [u8; 32],
    /// True for a dev cluster.
    pub dev: bool,
    /// The cluster's Region; empty in tokens of earlier versions.
    pub region: String,
    /// The number of nodes that it admits.
    pub nodes: u32,
}

/// The id of a token in the tables, from its secret.
pub fn id(secret: &[u8]) -> Vec<u8> {
    sha256(secret)[..16].to_vec()
}

impl JoinToken {
    /// The secret of each node that the token admits. A secret admits one node, and does not reveal the others.
    pub fn secrets(&self) -> Vec<[u8; 32]> {
        match self.nodes {
            1 => vec![self.secret],
            nodes => (0..nodes).map(|index| sha256(&[&self.secret[..], &index.to_be_bytes()].concat())).collect(),
        }
    }

    /// The encoded token, for the operator.
    pub fn to_text(&self) -> String {
        let message = JoinTokenText {
            format: FORMAT,
            peers: self.peers.clone(),
            ca_fingerprint: self.ca_fingerprint.to_vec(),
            secret: self.secret.to_vec(),
            dev: self.dev,
            region: self.region.clone(),
            nodes: self.nodes,
        };
        format!("{PREFIX}{}", BASE64_URL_SAFE_NO_PAD.encode(message.encode_to_vec()))
    }

    /// The cluster's Region; empty in tokens of earlier versions.
    pub fn region(&self) -> &str {
        &self.region
    }

    /// Addresses of members, `host:port`.
    pub fn peers(&self) -> &[String] {
        &self.peers
    }

    /// SHA-256 of the certificate of the cluster's CA, hexadecimal, as a node's status has it.
    pub fn ca_fingerprint(&self) -> String {
        hex::encode(self.ca_fingerprint)
    }

    /// Parses an encoded token.
    ///
    /// # Errors
    /// [`NodeError::Refused`]; [`NodeError::UnknownFormat`] for a token of a later version.
    pub fn parse(text: &str) -> Result<Self, NodeError> {
        let malformed = || NodeError::Refused("this is not a join token".to_owned());
        let message = Self::decode(text.trim()).ok_or_else(malformed)?;
        UnknownFormat::check("the join token", message.format, FORMAT)?;
        if message.format == 1 {
            let text =
                format!("the join token has format 1, and this version needs format {FORMAT}: create a new token");
            return Err(NodeError::Refused(text));
        }
        Self::from_message(message).ok_or_else(malformed)
    }

    fn decode(text: &str) -> Option<JoinTokenText> {
        if text.len() > limits::JOIN_TOKEN_BYTES_MAX {
            return None;
        }
        let bytes = BASE64_URL_SAFE_NO_PAD.decode(text.strip_prefix(PREFIX)?).ok()?;
        JoinTokenText::decode(bytes.as_slice()).ok()
    }

    fn from_message(message: JoinTokenText) -> Option<Self> {
        if message.format != FORMAT || message.peers.is_empty() {
            return None;
        }
        let ca_fingerprint = message.ca_fingerprint.try_into().ok()?;
        let secret = message.secret.try_into().ok()?;
        let nodes = message.nodes.max(1);
        let peers = message.peers;
        let dev = message.dev;
        let region = message.region;
        (nodes <= node_records::limits::READ_REPLICAS_MAX).then_some(Self {
            peers,
            ca_fingerprint,
            secret,
            dev,
            region,
            nodes,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_join_token_round_trips() {
        let token = JoinToken {
            peers: vec!["127.0.0.1:8444".to_owned(), "zone-b:8444".to_owned()],
            ca_fingerprint: [9; 32],
            secret: [3; 32],
            dev: true,
            region: "eu-central-1".to_owned(),
            nodes: 2,
        };
        let text = token.to_text();
        assert!(JoinToken::parse(&format!(" {text}\n")).expect("parsed") == token, "white space around it is nothing");
        for damaged in ["", PREFIX, &text[1..], &text[..text.len() - 4], &format!("{text}!")] {
            assert!(JoinToken::parse(damaged).is_err(), "{damaged}");
        }
        assert!(JoinToken::parse(&format!("{PREFIX}{}", "A".repeat(limits::JOIN_TOKEN_BYTES_MAX))).is_err());
        let greedy = JoinToken { nodes: node_records::limits::READ_REPLICAS_MAX + 1, ..token };
        assert!(JoinToken::parse(&greedy.to_text()).is_err());
    }

    #[test]
    fn format_2_is_pinned() {
        let token = JoinToken {
            peers: vec!["zone-b:8444".to_owned()],
            ca_fingerprint: [9; 32],
            secret: [3; 32],
            dev: false,
            region: "eu-central-1".to_owned(),
            nodes: 2,
        };
        let golden = "lockstep-join-CAISC3pvbmUtYjo4NDQ0GiAJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCQkJCSIgAwMDAwMDAwMDAwMDAw\
                      MDAwMDAwMDAwMDAwMDAwMDAwMyDGV1LWNlbnRyYWwtMTgC";
        assert_eq!(token.to_text(), golden);
        assert!(JoinToken::parse(golden).expect("parsed") == token);
    }

    #[test]
    fn each_node_of_a_token_has_its_own_secret() {
        let token = |nodes| JoinToken {
            peers: vec!["a:1".to_owned()],
            ca_fingerprint: [9; 32],
            secret: [3; 32],
            dev: false,
            region: String::new(),
            nodes,
        };
        assert_eq!(token(1).secrets(), [[3; 32]]);
        let secrets = token(3).secrets();
        assert!(secrets.len() == 3 && !secrets.contains(&[3; 32]), "one secret does not reveal the others");
        assert!(secrets[0] != secrets[1] && secrets[1] != secrets[2] && secrets[0] != secrets[2]);
        assert_eq!(token(2).secrets(), secrets[..2], "the bytes of a secret are pinned by the place alone");
    }
}
