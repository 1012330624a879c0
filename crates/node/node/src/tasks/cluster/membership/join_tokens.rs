//! Creates the join tokens that an operator asks for.

use crate::NodeError;
use crate::base::limits;
use crate::base::messages::v1::{CreateJoinTokenRequest, CreateJoinTokenResponse, MakeToken, NodeRecord};
use crate::state::member::Member;
use crypto::sha256;
use node_peers::join_token::{self, JoinToken};
use node_records::admission::new_role;
use node_records::{records, roles};
use state_machine::{NodeId, Replica as _, cluster};
use std::time::Duration;

impl Member {
    pub(crate) async fn join_token(
        &self,
        request: CreateJoinTokenRequest,
    ) -> Result<CreateJoinTokenResponse, NodeError> {
        let CreateJoinTokenRequest { valid_seconds, replaces, nodes, read_replica, site } = request;
        let site = Some(site).filter(|site| !site.is_empty()).map(|site| roles::parse_site(&site)).transpose()?;
        if read_replica || site.is_some() {
            self.require_level(state_machine::feature_level::READ_REPLICAS)?;
            // Fail now if the admission would reject this role.
            let role = new_role(&records::nodes(&self.node.local()), read_replica, site.as_deref());
            role.map_err(|refusal| NodeError::Refused(records::rejected(&refusal)))?;
        }

        let nodes = nodes.max(1);
        // `replaces` is 0 unless the token is for the replacement of one node.
        let nodes_max = match (replaces, read_replica) {
            (0, true) => node_records::limits::READ_REPLICAS_MAX,
            (0, false) => limits::JOIN_TOKEN_NODES_MAX,
            _ => 1,
        };
        if nodes > nodes_max {
            return Err(NodeError::Refused(format!("this token can admit at most {nodes_max} nodes")));
        }

        let belongs = |record: NodeRecord| record.belongs();
        if replaces != 0 && !records::node(&self.node.local(), NodeId(replaces)).is_some_and(belongs) {
            return Err(NodeError::Refused(format!("there is no node {replaces}")));
        }

        let validity = match valid_seconds {
            0 => limits::JOIN_TOKEN_VALID_DEFAULT,
            seconds => Duration::from_secs(seconds),
        };
        if validity > limits::JOIN_TOKEN_VALID_MAX {
            let text = format!("a join token is good for at most {} seconds", limits::JOIN_TOKEN_VALID_MAX.as_secs());
            return Err(NodeError::Refused(text));
        }
        let millis = u64::try_from(validity.as_millis()).expect("a week in milliseconds fits");
        let expires_at = self.time().plus_millis(millis);

        // Voters first. Dozens of read replicas would make the token too long.
        let mut members = self.node.members();
        let voters = self.node.status().voters;
        members.sort_by_key(|member| voters.iter().all(|voter| voter.id() != member.id()));
        let peers = members
            .into_iter()
            .take(voters.len().max(limits::JOIN_TOKEN_PEERS))
            .map(|member| member.peer_addr)
            .collect();

        let cluster = cluster::record(&self.node.local());
        let ca_fingerprint = sha256(&cluster.map(|cluster| cluster.ca_certificate).unwrap_or_default());
        let dev = self.identity.dev;
        let region = self.identity.region.clone();
        let secret = crypto::random_bytes();
        let token = JoinToken { peers, ca_fingerprint, secret, dev, region, nodes };

        // Each node that the token admits has its own secret and its own row.
        for secret in token.secrets() {
            let token_id = join_token::id(&secret);
            let expires_at = expires_at.as_millis();
            let command = MakeToken { token_id, expires_at, replaces, read_replica, site: site.clone() };
            self.propose(command).await?;
        }
        Ok(CreateJoinTokenResponse { token: token.to_text(), expires_at: expires_at.as_millis() })
    }
}
