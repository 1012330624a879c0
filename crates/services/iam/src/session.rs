//! Temporary credentials: their policies and tags, and issuing them.
//!
//! The sealed session token contains everything about the credentials, so nodes store no sessions. `access::sigv4` rejects expired ones.

use crate::limits::{SESSION_POLICY_ARNS_MAX, SESSION_TOKEN_BYTES_MAX};
use crate::policy_document::malformed;
use crate::tables::{self, FORMAT, SessionClaims, Tag};
use crate::unique_id::IdKind;
use crate::user::timestamp;
use crate::{Iam, IamError, tags};
use access::ProviderClaims;
use access::policy::{Policy, PolicyKind};
use crypto::Vault;
use operation::Call;
use prost::Message as _;
use proto::sts::v1::{Credentials, PolicyDescriptorType};
use state_machine::{AccountId, Arn, View, feature_level};

/// Temporary credentials, and how much of a session token they take.
pub(crate) struct Issued {
    pub credentials: Credentials,
    /// The size of policies and tags, in percent of the available space. `None` without policies and tags.
    pub packed_policy_size: Option<i32>,
    /// The size of the token, in bytes.
    pub token_size: Option<i32>,
    /// The size of the token, in percent of the maximum.
    pub token_utilization: Option<i32>,
}

impl SessionClaims {
    /// Limits the session by policies: a document, and managed policies of `account` or of AWS.
    ///
    /// # Errors
    /// [`IamError::MalformedPolicy`], [`IamError::Validation`] for too many managed policies.
    pub(crate) fn limit(
        &mut self,
        view: &dyn View,
        account: &AccountId,
        policy: Option<String>,
        managed: Vec<PolicyDescriptorType>,
    ) -> Result<(), IamError> {
        if managed.len() > SESSION_POLICY_ARNS_MAX {
            let reason = format!(
                "1 validation error detected: Value at 'policyArns' failed to satisfy constraint: Member must have length \
                 less than or equal to {SESSION_POLICY_ARNS_MAX}"
            );
            return Err(IamError::Validation { reason });
        }

        self.is_limited = policy.is_some() || !managed.is_empty();
        for arn in managed.into_iter().filter_map(|policy| policy.arn) {
            let owner = arn.parse().ok().map(|arn: Arn| arn.account().to_owned());
            let is_own_or_aws = owner.is_some_and(|owner| owner == "aws" || owner == account.as_str());
            if !is_own_or_aws || tables::managed_policy(view, &arn).is_none() {
                return Err(IamError::MalformedPolicy { reason: format!("The managed policy {arn} does not exist.") });
            }
            self.policy_arns.push(arn);
        }

        if let Some(text) = policy {
            let policy = Policy::parse(PolicyKind::Identity, &text).map_err(malformed)?;
            policy.check_version().map_err(malformed)?;
            self.policies.push(text);
        }
        Ok(())
    }

    /// The size of policies and tags, in bytes.
    fn packed_bytes(&self) -> usize {
        let policy_bytes = self.policies.iter().chain(&self.policy_arns).map(String::len).sum::<usize>();
        policy_bytes + self.tags.iter().map(|tag| tag.key.len() + tag.value.len()).sum::<usize>()
    }
}

impl Iam {
    /// Issues credentials for `claims`, valid for `seconds`. The token has at least `token_bytes_min` bytes.
    ///
    /// # Errors
    /// [`IamError::PackedPolicyTooLarge`], [`IamError::SessionTagsTooLarge`], [`IamError::Crypto`] while the keyring is
    /// locked.
    pub(crate) fn issue(
        &self,
        call: &Call,
        seconds: u32,
        token_bytes_min: Option<i32>,
        claims: SessionClaims,
    ) -> Result<Issued, IamError> {
        let issued_at = call.received_at;
        // Whole seconds, because the response has no fractions.
        let expires_at = (issued_at.as_secs() + u64::from(seconds)) * 1000;
        let claims = SessionClaims {
            issued_by: call.caller.access_key_id.clone(),
            issued_at: issued_at.as_millis(),
            expires_at,
            ..claims
        };
        claims.seal(&*self.host.replica.local(), &self.host.vault, token_bytes_min)
    }
}

impl SessionClaims {
    /// Issues credentials with these claims.
    ///
    /// # Errors
    /// Those of [`Iam::issue`].
    pub(crate) fn seal(self, view: &dyn View, vault: &Vault, token_bytes_min: Option<i32>) -> Result<Issued, IamError> {
        let mut claims = Self { format: FORMAT, ..self };
        // These two are added after the check of the size, so they never make a request fail.
        let origin = claims.origin.take();
        let provider_claims = claims.provider_claims.take();
        let id = IdKind::TemporaryAccessKey.generate();
        let (mut secret, mut token) = vault.new_session(&id, &claims.encode_to_vec())?;

        let packed_bytes = claims.packed_bytes();
        let percent = packed_percent(packed_bytes, token.len());
        if token.len() > SESSION_TOKEN_BYTES_MAX {
            // The percentage is rounded down, but the error must show more than 100.
            let percent = percent.max(101);
            return Err(match claims.is_limited {
                true => IamError::PackedPolicyTooLarge { percent },
                false => IamError::SessionTagsTooLarge { percent },
            });
        }

        if origin.is_some() || provider_claims.is_some() {
            // Base64 encodes three bytes as four characters.
            let bytes_max = claims.encoded_len() + (SESSION_TOKEN_BYTES_MAX - token.len()) / 4 * 3;
            claims.origin = origin;
            claims.provider_claims = provider_claims;
            claims.shrink_to(view, bytes_max);
            (secret, token) = vault.new_session(&id, &claims.encode_to_vec())?;
        }

        let token_bytes_min = usize::try_from(token_bytes_min.unwrap_or_default()).unwrap_or_default();
        let missing_bytes = token_bytes_min.saturating_sub(token.len());
        if missing_bytes > 0 {
            // In base64, three bytes of padding add four characters to the token.
            claims.padding = vec![0; missing_bytes.div_ceil(4) * 3];
            (secret, token) = vault.new_session(&id, &claims.encode_to_vec())?;
        }

        let token_percent = (token.len() * 100 / SESSION_TOKEN_BYTES_MAX).min(100);
        let secret = std::str::from_utf8(secret.expose_secret()).expect("a secret access key is ASCII");
        Ok(Issued {
            packed_policy_size: if packed_bytes > 0 { i32::try_from(percent).ok() } else { None },
            token_size: i32::try_from(token.len()).ok(),
            token_utilization: i32::try_from(token_percent).ok(),
            credentials: Credentials {
                access_key_id: Some(id),
                secret_access_key: Some(secret.to_owned()),
                session_token: Some(token),
                expiration: Some(timestamp(claims.expires_at)),
            },
        })
    }

    /// Drops the provider's claims that do not fit, which the session then withholds. The origin stays. It can exceed `bytes_max`
    /// only while an older node, which cannot read compact claims, is a member.
    fn shrink_to(&mut self, view: &dyn View, bytes_max: usize) {
        if self.encoded_len() > bytes_max && feature_level::of(view) >= feature_level::SESSION_ORIGINS {
            self.compact();
        }
        while self.encoded_len() > bytes_max && self.provider_claims.is_some() {
            self.provider_claims = self.provider_claims.take().and_then(ProviderClaims::without_largest);
        }
        if self.encoded_len() > bytes_max {
            self.shorten_origin();
        }
    }
}

/// The size of policies and tags, in percent of the space that the rest of the token leaves for them.
fn packed_percent(packed_bytes: usize, token_bytes: usize) -> usize {
    // Base64 encodes three bytes as four characters.
    let other_bytes = (token_bytes / 4 * 3).saturating_sub(packed_bytes);
    let available_bytes = (SESSION_TOKEN_BYTES_MAX / 4 * 3).saturating_sub(other_bytes);
    packed_bytes * 100 / available_bytes.max(1)
}

/// Reads and checks the tags of an STS request or of a web token.
pub(crate) fn session_tags<T: Into<(String, String)>>(tags: Vec<T>) -> Result<Vec<Tag>, IamError> {
    tags::parse(tags).map_err(|error| match error {
        IamError::InvalidInput { reason } => IamError::Validation { reason },
        other => other,
    })
}
