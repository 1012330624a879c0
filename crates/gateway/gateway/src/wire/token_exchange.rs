//! `TokenService/ExchangeToken`: AssumeRoleWithWebIdentity with a bearer token as its response, so that the client signs nothing. The
//! session's secret access key never leaves the node.

use super::grpc;
use access::BearerToken;
use bytes::Bytes;
use prost::Message as _;
use proto::sts::v1::AssumeRoleWithWebIdentityResponse;
use proto::token::v1::ExchangeTokenResponse;
use state_machine::{Region, Timestamp};

/// The gRPC path.
pub(super) const PATH: &str = "/lockstep.token.v1.TokenService/ExchangeToken";

/// Converts the response of AssumeRoleWithWebIdentity. Both have their frame.
pub(super) fn response(assumed: &Bytes, region: &Region, now: Timestamp) -> Bytes {
    const OWN: &str = "the operation's own response";
    let assumed = AssumeRoleWithWebIdentityResponse::decode(&assumed[grpc::FRAME_BYTES..]).expect(OWN);
    let credentials = assumed.credentials.expect(OWN);
    let expires_at = Timestamp::from_millis(credentials.expiration.expect(OWN).seconds.unsigned_abs() * 1_000);
    let parts = [credentials.access_key_id(), credentials.secret_access_key(), credentials.session_token()];
    let token = Some(BearerToken::issue(parts, region.as_str(), now, expires_at));
    grpc::framed(&ExchangeTokenResponse { token, expiration: credentials.expiration }.encode_to_vec()).into()
}
