//! Temporary credentials: their caller, and signing with them.

use super::Identities;
use super::principal::pairs;
use crate::tables::{SessionClaims, SessionKind};
use access::{Caller, CallerKind, Found, Session, SessionPolicy, Signer, SignerUnavailable};
use crypto::{SessionToken, Vault};
use state_machine::Timestamp;
use std::sync::Arc;

impl Identities {
    /// The caller of a session token, if this cluster issued it for this access key.
    pub(super) fn find_session(&self, access_key_id: &str, token: &str) -> Option<Found> {
        let token = self.vault.open_session(access_key_id, token).ok()?;
        let claims = prost::Message::decode(token.claims.as_slice()).expect("a token that decrypts was issued here");
        let caller = Arc::new(Self::session_caller(access_key_id, claims)?);
        Some(Found::Key { caller, signer: Box::new(SessionSigner { vault: self.vault.clone(), token }) })
    }

    /// The caller of temporary credentials. It depends on the token alone, so it cannot become stale.
    fn session_caller(access_key_id: &str, claims: SessionClaims) -> Option<Caller> {
        let claims = claims.expand()?;
        let revocable = (claims.kind() == SessionKind::Role).then(|| claims.revocable());
        let kind = match claims.kind() {
            SessionKind::Root => CallerKind::Root,
            SessionKind::DevRoot => CallerKind::DevRoot,
            SessionKind::User => CallerKind::User,
            SessionKind::Role => CallerKind::Role { role: claims.entity },
            SessionKind::FederatedUser => CallerKind::FederatedUser { user: claims.entity },
            SessionKind::Unspecified => return None,
        };

        let managed = claims.policy_arns.into_iter().map(SessionPolicy::Managed);
        let policies = managed.chain(claims.policies.into_iter().map(SessionPolicy::Inline)).collect();
        let session = Session {
            issued_by: claims.issued_by,
            issued_at: Timestamp::from_millis(claims.issued_at),
            expires_at: Timestamp::from_millis(claims.expires_at),
            policies: claims.is_limited.then_some(policies),
            tags: pairs(claims.tags),
            transitive_tag_keys: claims.transitive_tag_keys,
            source_identity: Some(claims.source_identity).filter(|name| !name.is_empty()),
            provider: Some(claims.provider).filter(|name| !name.is_empty()),
            claims: claims.provider_claims,
            mfa_at: Some(claims.mfa_at).filter(|at| *at > 0).map(Timestamp::from_millis),
            certificate: None,
            revocable,
        };

        Some(Caller {
            account: claims.account.parse().expect("a token that decrypts was issued here"),
            kind,
            arn: claims.arn,
            user_id: claims.user_id,
            access_key_id: access_key_id.to_owned(),
            session: Some(session),
            carried: None,
            inherited_origin: claims.origin,
        })
    }
}

/// Signs with the sealed secret of temporary credentials.
struct SessionSigner {
    vault: Arc<Vault>,
    token: SessionToken,
}

impl Signer for SessionSigner {
    fn sign(&self, date: &str, region: &str, service: &str, text: &[u8]) -> Result<[u8; 32], SignerUnavailable> {
        let key = self.vault.session_signing_key(&self.token, [date, region, service]);
        key.map(|key| key.sign(text)).map_err(|_| SignerUnavailable)
    }
}
