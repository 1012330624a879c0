//! Finds the key that encrypted a ciphertext.

use crate::encryption::Encryption;
use crate::key::UsableKey;
use crate::key_name::{KeyName, KeyPath};
use crate::{KmsError, tables};
use access::Denied;
use crypto::BlobHeader;
use operation::Call;
use state_machine::{Arn, View};

/// Reads the header of the ciphertext.
pub(crate) fn header(blob: &[u8]) -> Result<BlobHeader, KmsError> {
    crypto::parse_blob(blob).ok_or(KmsError::InvalidCiphertext)
}

/// The key that the header names, for `action`. An unknown key gives the same error as another account's key.
pub(crate) fn key_path(
    view: &dyn View,
    call: &Call,
    action: &'static str,
    header: &BlobHeader,
) -> Result<KeyPath, KmsError> {
    let owner = tables::owner(view, &header.key_id).ok_or_else(|| no_key(call, action))?;
    Ok(KeyPath::new(&call.region, &owner, &header.key_id))
}

/// Returns the key that a request names in addition to the ciphertext, if `authorize_use` accepts it. As in AWS, any
/// key but the one that encrypted a symmetric ciphertext gives [`KmsError::IncorrectKey`], whatever its usage and spec.
pub(crate) fn named_key(
    view: &dyn View,
    call: &Call,
    action: &'static str,
    key_id: &str,
    blob: &[u8],
    encryption: &Encryption<'_>,
    authorize_use: impl Fn(&KeyName) -> Result<UsableKey, KmsError>,
) -> Result<UsableKey, KmsError> {
    if is_of_another_region(call, key_id, blob) {
        return Err(no_key(call, action));
    }
    let key = key_of_any_account(view, call, key_id, blob, authorize_use);
    if encryption.oaep().is_some() {
        return key;
    }

    // These errors are raised after authorization, so they reveal nothing to an unauthorized caller.
    match key {
        Err(KmsError::IncompatibleUsage { .. } | KmsError::IncompatibleAlgorithm { .. })
            if is_of_another_key(view, call, key_id, blob) =>
        {
            Err(KmsError::IncorrectKey)
        }
        // The symmetric algorithm is the default, also with an RSA key, and a ciphertext of RSA has no header.
        Err(KmsError::IncompatibleAlgorithm { .. }) if header(blob).is_err() => Err(KmsError::InvalidCiphertext),
        key => key,
    }
}

/// True if `key_id` is the ARN, in another Region, of the key that encrypted the ciphertext. It depends on the request
/// alone, so it reveals nothing about the keys here.
fn is_of_another_region(call: &Call, key_id: &str, blob: &[u8]) -> bool {
    let Ok(arn) = key_id.parse::<Arn>() else { return false };
    if arn.service() != "kms" || arn.region() == call.region.as_str() {
        return false;
    }
    header(blob).is_ok_and(|header| arn.resource().strip_prefix("key/") == Some(header.key_id.as_str()))
}

/// The key that `key_id` names, if `authorize_use` accepts it. As in AWS, a key id without an account can also be
/// that of another account's key, if that key encrypted the ciphertext.
fn key_of_any_account(
    view: &dyn View,
    call: &Call,
    key_id: &str,
    blob: &[u8],
    authorize_use: impl Fn(&KeyName) -> Result<UsableKey, KmsError>,
) -> Result<UsableKey, KmsError> {
    let in_own_account = authorize_use(&KeyName::parse(key_id, call)?);

    if !matches!(in_own_account, Err(KmsError::Denied(_) | KmsError::KeyNotFound { .. })) {
        return in_own_account;
    }
    let is_in_header = crypto::parse_blob(blob).is_some_and(|header| header.key_id == key_id);
    if !is_in_header {
        return in_own_account;
    }
    let Some(owner) = tables::owner(view, key_id) else { return in_own_account };

    match authorize_use(&KeyName::Key(KeyPath::new(&call.region, &owner, key_id))) {
        // The error must not reveal that another account has the key.
        Err(KmsError::Denied(_)) => in_own_account,
        other => other,
    }
}

/// True if `key_id` names another key than the one that encrypted the ciphertext, such as an alias that was moved.
pub fn is_of_another_key(view: &dyn View, call: &Call, key_id: &str, blob: &[u8]) -> bool {
    let named = KeyName::parse(key_id, call).ok().and_then(|name| name.target(view, &call.region));
    named.zip(crypto::parse_blob(blob)).is_some_and(|(named, header)| named.key_id != header.key_id)
}

/// Replaces an error that would reveal whether another account has the ciphertext's key. A denial within the account
/// names the key.
pub(crate) fn without_revealing_the_key(call: &Call, action: &'static str, error: KmsError) -> KmsError {
    match error {
        KmsError::Denied(Denied::Undisclosed { .. }) | KmsError::KeyNotFound { .. } => no_key(call, action),
        error => error,
    }
}

/// AWS's message for a key that is unknown or of another account: <https://github.com/metaps/genova/issues/375>
fn no_key(call: &Call, action: &'static str) -> KmsError {
    let text = format!(
        "User: {} is not authorized to perform: {action} on the resource associated with this ciphertext because the \
         resource does not exist in this Region, no resource-based policies allow access, or a resource-based policy \
         explicitly denies access",
        call.caller.arn
    );
    Denied::Reworded { text, message: None }.into()
}
