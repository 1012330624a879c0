//! Users in requests and responses.

use crate::entity::EntityName;
use crate::tables::{self, UserRecord};
use crate::{Iam, IamError, tags};
use access::CallerKind;
use operation::{Call, Conditions, Permit, Resource, ResourceType};
use proto::iam::v1::{AttachedPermissionsBoundary, PermissionsBoundaryAttachmentType, User};
use state_machine::{AccountId, View};

/// The subject of a request whose user name is optional.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Subject {
    /// The account's root user, who is the caller.
    Root,
    User(String),
}

impl Subject {
    /// The user in the request, or the caller.
    ///
    /// # Errors
    /// [`IamError::Validation`] if the caller is neither a user nor a root user.
    pub(crate) fn of(call: &Call, user_name: Option<String>) -> Result<Self, IamError> {
        let caller = &call.caller;
        match (user_name.or_else(|| caller.user_name().map(str::to_owned)), &caller.kind) {
            (Some(name), _) => Ok(Self::User(name)),
            (None, CallerKind::Root | CallerKind::DevRoot) => Ok(Self::Root),
            (None, _) => {
                let reason = "Must specify userName when calling with non-User credentials".to_owned();
                Err(IamError::Validation { reason })
            }
        }
    }

    /// Empty for the root user, as in records and commands.
    pub(crate) fn user_name(&self) -> &str {
        match self {
            Self::Root => "",
            Self::User(name) => name,
        }
    }
}

impl Iam {
    /// The user, or `None` for the root user, if the caller may do `action`.
    ///
    /// # Errors
    /// [`IamError::Denied`], [`IamError::NoSuchEntity`]
    pub(crate) fn authorize_subject(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        subject: &Subject,
    ) -> Result<(Permit, Option<UserRecord>), IamError> {
        let Subject::User(name) = subject else {
            let arn = call.own_resource(ResourceType::Root, "");
            return Ok((self.host.permit(view, call, action, Resource::untagged(&arn), Conditions::NONE)?, None));
        };
        let named = self.resolve_entity(view, call, &EntityName::User(name.clone()));
        let permit = self.permit(view, call, action, &named, Conditions::NONE)?;
        let user = named.entity?.into_user();
        Ok((permit, Some(user)))
    }

    /// The user in the wire format.
    pub(crate) fn public_user(&self, account: &AccountId, user: &UserRecord) -> User {
        User {
            permissions_boundary: boundary(&user.boundary),
            tags: tags::shown(&user.tags),
            ..self.listed_user(account, user)
        }
    }

    /// The user as lists show it, without tags and permissions boundary.
    pub(crate) fn listed_user(&self, account: &AccountId, user: &UserRecord) -> User {
        User {
            path: Some(user.path.clone()),
            user_name: Some(user.name.clone()),
            user_id: Some(user.id.clone()),
            arn: Some(tables::user_arn(&self.identities.partition, account, user).to_string()),
            create_date: Some(timestamp(user.created_at)),
            ..User::default()
        }
    }
}

pub(crate) fn no_such_user(name: &str) -> IamError {
    IamError::NoSuchEntity { kind: "user".to_owned(), name: name.to_owned() }
}

/// A permissions boundary in the wire format.
pub(crate) fn boundary(arn: &str) -> Option<AttachedPermissionsBoundary> {
    let kind = PermissionsBoundaryAttachmentType::PermissionsBoundaryPolicy;
    (!arn.is_empty()).then(|| AttachedPermissionsBoundary {
        permissions_boundary_type: Some(kind.into()),
        permissions_boundary_arn: Some(arn.to_owned()),
    })
}

/// A time in the wire format, without fractions of a second, as in IAM's responses.
pub(crate) fn timestamp(millis: u64) -> proto::Timestamp {
    proto::timestamp(millis / 1_000 * 1_000)
}
