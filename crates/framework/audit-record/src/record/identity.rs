//! The caller in a record: the members of `userIdentity`.

use super::json::{Object, write_time};
use access::{CallerKind, Session};

/// CloudTrail's type for users of identity providers.
const WEB_IDENTITY_USER: &str = "WebIdentityUser";

/// A user of an identity provider, from the response of AssumeRoleWithWebIdentity.
pub(super) struct WebIdentityUser<'a> {
    /// ARN of the provider.
    pub(super) provider: &'a str,
    pub(super) audience: &'a str,
    pub(super) subject: &'a str,
    /// The name of somebody who has signed in.
    pub(super) person: Option<&'a str>,
    pub(super) source_identity: Option<&'a str>,
}

impl WebIdentityUser<'_> {
    pub(super) fn write(&self, identity: &mut Object<'_>) {
        identity.unescaped("type", WEB_IDENTITY_USER);
        identity.text("principalId", &[self.provider, self.audience, self.subject].join(":"));
        identity.text("userName", self.person.unwrap_or(self.subject));
        identity.text("identityProvider", self.provider);
        identity.text("originId", &format!("person:{}", self.person.or(self.source_identity).unwrap_or(self.subject)));
    }
}

/// Writes the caller, with the members that CloudTrail has for each type of identity.
///
/// <https://docs.aws.amazon.com/awscloudtrail/latest/userguide/cloudtrail-event-reference-user-identity.html>
pub(super) fn write_principal(identity: &mut Object<'_>, caller: &access::Caller) {
    identity.unescaped(
        "type",
        match &caller.kind {
            CallerKind::Root | CallerKind::DevRoot => "Root",
            CallerKind::User => "IAMUser",
            CallerKind::Role { .. } => "AssumedRole",
            CallerKind::FederatedUser { .. } => "FederatedUser",
            CallerKind::WebIdentity => WEB_IDENTITY_USER,
            CallerKind::Service => "AWSService",
            CallerKind::Anonymous => "Unknown",
        },
    );
    if caller.kind == CallerKind::Service {
        return;
    }

    identity.text("principalId", &caller.user_id);
    identity.text("arn", &caller.arn);
    identity.unescaped("accountId", caller.account.as_str());
    identity.text("accessKeyId", &caller.access_key_id);
    if let Some(name) = caller.user_name() {
        identity.text("userName", name);
    }
    if let Some(origin) = caller.origin() {
        identity.text("originId", origin);
    }
    if let Some(session) = &caller.session {
        write_session(identity, caller, session);
    }
}

/// Writes the session of temporary credentials, and the role or user that it belongs to.
fn write_session(identity: &mut Object<'_>, caller: &access::Caller, session: &Session) {
    let mut context = Object::begin(identity.member("sessionContext"));
    let issuer = match &caller.kind {
        CallerKind::Role { role } => Some(("Role", role)),
        CallerKind::FederatedUser { user } if user.ends_with(":root") => Some(("Root", user)),
        CallerKind::FederatedUser { user } => Some(("IAMUser", user)),
        _ => None,
    };
    if let Some((kind, arn)) = issuer {
        let mut issuer = Object::begin(context.member("sessionIssuer"));
        issuer.unescaped("type", kind);
        match kind {
            // The id of a role session is `<role id>:<session name>`.
            "Role" => issuer.text("principalId", caller.user_id.split(':').next().unwrap_or_default()),
            "Root" => issuer.unescaped("principalId", caller.account.as_str()),
            _ => {}
        }
        issuer.text("arn", arn);
        issuer.unescaped("accountId", caller.account.as_str());
        if kind != "Root" {
            issuer.text("userName", arn.rsplit('/').next().unwrap_or_default());
        }
        issuer.end();
    }

    if let Some(provider) = &session.provider {
        let mut federation = Object::begin(context.member("webIdFederationData"));
        federation.text("federatedProvider", provider);
        federation.end();
    }

    let mut attributes = Object::begin(context.member("attributes"));
    write_time(attributes.member("creationDate"), session.issued_at);
    attributes.unescaped("mfaAuthenticated", if session.mfa_at.is_some() { "true" } else { "false" });
    attributes.end();

    if let Some(source_identity) = &session.source_identity {
        context.text("sourceIdentity", source_identity);
    }
    context.end();
}
