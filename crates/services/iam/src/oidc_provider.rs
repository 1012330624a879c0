//! OpenID Connect providers. Their users can assume the roles that trust them.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_roles_providers_create_oidc.html>

use crate::limits::{CLIENT_IDS_PER_PROVIDER_MAX, THUMBPRINTS_PER_PROVIDER_MAX};
use crate::tables::state::ChangeProviderCommand;
use crate::tables::{self, ProviderRecord, TagKeyList, TagList};
use crate::{Iam, IamError, tags};
use operation::{Call, Conditions, Permit, Resource, ResourceArn, ResourceType, Tag, tag};
use state_machine::{AccountId, Applied, Arn, Command, Refusal, Timestamp, View, Writes, kind};

pub(crate) use crate::tables::state::change_provider_command::Change;

/// A provider in a request, named by its ARN. Only an authorized caller may find out whether it exists.
pub(crate) struct NamedProvider {
    /// Without its scheme.
    pub url: String,
    pub record: Result<ProviderRecord, IamError>,
}

impl Iam {
    /// The ARN of the provider with this URL, given without its scheme.
    pub(crate) fn provider_arn(&self, account: &AccountId, url: &str) -> ResourceArn {
        ResourceArn::global(ResourceType::OidcProvider, &self.identities.partition, account, url)
    }

    /// The provider in a request, if the caller may do `action`.
    ///
    /// # Errors
    /// [`IamError::InvalidInput`], [`IamError::Denied`]
    pub(crate) fn authorize_provider(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: Option<&str>,
        conditions: Conditions<'_>,
    ) -> Result<(Permit, NamedProvider), IamError> {
        let text = arn.unwrap_or_default();
        let account = &call.caller.account;
        if !text.parse().is_ok_and(|arn: Arn| arn.resource().starts_with("oidc-provider/")) {
            return Err(IamError::InvalidInput { reason: format!("Invalid ARN: {text}") });
        }

        let unknown = || IamError::NoSuchProvider { arn: text.to_owned() };
        let arn = &ResourceArn::parse(ResourceType::OidcProvider, &call.region, text).ok_or_else(unknown)?;
        let url = arn.name();
        let is_own = arn.account() == account.as_str();
        let record = if is_own { tables::provider(view, account, url) } else { None };

        let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
        let permit =
            self.host.permit(view, call, action, Resource { tag: &tag, ..Resource::untagged(arn) }, conditions)?;
        if !is_own {
            return Err(unknown());
        }

        let record = record.ok_or_else(unknown);
        Ok((permit, NamedProvider { url: url.to_owned(), record }))
    }

    /// Changes the client ids or tags of a provider.
    ///
    /// # Errors
    /// Those of [`Self::authorize_provider`], [`IamError::NoSuchProvider`] and [`IamError::QuotaExceeded`].
    pub(crate) async fn change_provider(
        &self,
        call: &Call,
        action: &'static str,
        arn: Option<String>,
        change: Change,
    ) -> Result<(), IamError> {
        let conditions = |key: &str| match &change {
            Change::Tag(TagList { tags }) => tag::condition(tags, key),
            Change::Untag(TagKeyList { keys }) => tag::keys_condition(keys.iter(), key),
            Change::AddClientId(_) | Change::RemoveClientId(_) => None,
        };

        let decide = |view: &dyn View| {
            let (permit, provider) =
                self.authorize_provider(view, call, action, arn.as_deref(), Conditions::of(&conditions))?;
            let account = call.caller.account.to_string();
            let url = provider.record?.url;
            Ok((permit, ChangeProviderCommand { account, url, change: Some(change.clone()) }))
        };
        self.change(call, decide).await
    }
}

impl Command for ChangeProviderCommand {
    const KIND: u32 = kind::IAM + 63;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let no_such_provider = || IamError::NoSuchProvider { arn: self.url.clone() };
        let mut provider = tables::provider(view, &account, &self.url).ok_or_else(no_such_provider)?;
        match self.change.expect("a command changes something") {
            Change::AddClientId(id) => {
                provider.client_ids.push(id);
                provider.client_ids = parse_client_ids(provider.client_ids)?;
            }
            Change::RemoveClientId(id) => provider.client_ids.retain(|own| *own != id),
            Change::Tag(TagList { tags }) => tags::add(&mut provider.tags, tags)?,
            Change::Untag(TagKeyList { keys }) => tags::remove(&mut provider.tags, &keys),
        }

        let mut writes = Writes::new();
        writes.put_message(tables::provider_key(&account, &provider.url), &provider);
        Ok(writes.into())
    }
}

/// The URL in a request, without its scheme.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn parse_url(url: Option<String>) -> Result<String, IamError> {
    let url = url.unwrap_or_default();
    let rest = url.strip_prefix("https://").filter(|rest| {
        let host = rest.split('/').next().unwrap_or_default();
        !host.is_empty() && rest.bytes().all(|byte| byte.is_ascii_graphic() && !b"?#@".contains(&byte))
    });
    let invalid = || IamError::InvalidInput { reason: "Invalid Open ID Connect Provider URL".to_owned() };
    rest.map(str::to_owned).ok_or_else(invalid)
}

/// The tags of a provider in responses, which AWS sorts by key.
pub(crate) fn shown_tags<T: From<(String, String)>>(mut tags: Vec<Tag>) -> Vec<T> {
    tags.sort_by(|one, other| one.key.cmp(&other.key));
    tags::shown(&tags)
}

/// The client ids in a request, without duplicates.
///
/// # Errors
/// [`IamError::QuotaExceeded`]
pub(crate) fn parse_client_ids(mut ids: Vec<String>) -> Result<Vec<String>, IamError> {
    ids.sort();
    ids.dedup();
    if ids.len() > CLIENT_IDS_PER_PROVIDER_MAX {
        let quota = "ClientIdsPerOpenIdConnectProvider".to_owned();
        return Err(IamError::QuotaExceeded { quota, max: CLIENT_IDS_PER_PROVIDER_MAX });
    }
    Ok(ids)
}

/// The thumbprints in a request.
///
/// # Errors
/// [`IamError::InvalidInput`]
pub(crate) fn parse_thumbprints(thumbprints: Vec<String>) -> Result<Vec<String>, IamError> {
    let invalid = |reason: &str| IamError::InvalidInput { reason: reason.to_owned() };
    if thumbprints.len() > THUMBPRINTS_PER_PROVIDER_MAX {
        return Err(invalid("Thumbprint list must contain fewer than 5 entries."));
    }
    if !thumbprints.iter().flat_map(|thumbprint| thumbprint.bytes()).all(|byte| byte.is_ascii_hexdigit()) {
        return Err(invalid("Thumbprints must be hexadecimal."));
    }
    Ok(thumbprints.into_iter().map(|thumbprint| thumbprint.to_ascii_lowercase()).collect())
}
