//! CreateAcmeExternalAccountBinding: creates the credentials with which clients register at an endpoint. They have the
//! permissions of a role.
//!
//! <https://docs.aws.amazon.com/acm/latest/APIReference/API_CreateAcmeExternalAccountBinding.html>

use crate::Acm;
use crate::acme::{AcmeError, SERVICE, new_record, responses};
use crate::tables::state::acme_record::Content;
use crate::tables::state::{AcmeBindingContent, AcmeKind, AcmePlace};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, one, tag};
use proto::acm::v1::{
    CreateAcmeExternalAccountBindingRequest, CreateAcmeExternalAccountBindingResponse, Expiration, TimeType,
};
use state_machine::{MINUTE_MILLIS, Timestamp, View};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: CreateAcmeExternalAccountBindingRequest,
) -> Result<CreateAcmeExternalAccountBindingResponse, AcmeError> {
    let tags = tag::parse(request.tags.clone())?;
    let now = call.time(&*acm.host.replica.local());
    let id = operation::random_uuid().to_string();
    let key = mac_key(crypto::random_bytes());
    let mac_key = acm.host.vault.seal_access_key(call.caller.account.as_str(), &id, key.expose_secret())?;
    let binding = AcmeBindingContent {
        role_arn: request.role_arn().to_owned(),
        expires_at: request.expiration.as_ref().map_or(0, |expiration| expires_at(expiration, now)),
        mac_key,
        ..AcmeBindingContent::default()
    };
    let record = new_record(Content::Binding(binding), tags.clone(), request.idempotency_token.clone(), &request);

    let action = "acm:CreateAcmeExternalAccountBinding";
    let arn = request.acme_endpoint_arn.as_deref();
    let find = |view: &dyn View| {
        let found =
            acm.find_acme_record(view, &call, action, arn, Conditions::of(&|key| tag::condition(&tags, key)))?;
        found.check_exists()?;
        Ok::<_, AcmeError>(found)
    };
    let endpoint_id = find(&*acm.host.read().await?)?.place.endpoint_id;
    let place = AcmePlace::within(call.caller.account.as_str(), &endpoint_id, AcmeKind::Binding, &id);

    let permit = |view: &dyn View| Ok(find(view)?.permit.and(pass_role(&acm, view, &call, request.role_arn())?));
    let (place, record) = acm.acme_create(&call, &place, &record, permit).await?;
    let external_account_binding = Some(responses::binding(&call.region, &place, record));
    Ok(CreateAcmeExternalAccountBindingResponse { external_account_binding })
}

/// Makes a key whose base64 every client takes. 48 bytes need no padding, which dehydrated does not add. Without the
/// first bit, the text never starts with `-`, which certbot would read as an option.
fn mac_key(mut random: [u8; 48]) -> crypto::Secret {
    random[0] &= 0x7f;
    crypto::Secret::new(random.to_vec())
}

/// Rejects a role that the service cannot assume or that the caller may not pass.
///
/// <https://docs.aws.amazon.com/acm/latest/userguide/security-iam-acme.html>
fn pass_role(acm: &Acm, view: &dyn View, call: &Call, role: &str) -> Result<Permit, AcmeError> {
    let rejected = || AcmeError::invalid(format!("{SERVICE} cannot assume the role {role}."));
    let arn = ResourceArn::parse(ResourceType::Role, &call.region, role).ok_or_else(rejected)?;
    let conditions = |key: &str| if key == "iam:PassedToService" { one(SERVICE) } else { None };
    let permit = acm.host.permit(view, call, "iam:PassRole", Resource::untagged(&arn), Conditions::of(&conditions))?;

    let is_own = arn.account() == call.caller.account.as_str();
    match acm.acme_role_id(view, &arn, "acme-verification", "acm-acme-verification").filter(|_| is_own) {
        Some(_) => Ok(permit),
        None => Err(rejected()),
    }
}

fn expires_at(expiration: &Expiration, now: Timestamp) -> u64 {
    let minutes = match expiration.r#type() {
        TimeType::Days => 24 * 60,
        TimeType::Hours => 60,
        _ => 1,
    };
    let value = u64::try_from(expiration.value()).unwrap_or_default();
    now.as_millis().saturating_add(value.saturating_mul(minutes * MINUTE_MILLIS))
}

#[cfg(test)]
mod tests {
    use base64::prelude::{BASE64_URL_SAFE, Engine};

    #[test]
    fn a_key_is_no_option_on_a_command_line_and_has_no_padding() {
        for byte in 0..=u8::MAX {
            let text = BASE64_URL_SAFE.encode(super::mac_key([byte; 48]).expose_secret());
            assert!(!text.starts_with('-') && !text.ends_with('='), "{text}");
        }
    }
}
