//! The ARN that policies and audit records see.
//!
//! Policies compare ARNs as strings, so a resource with two spellings would pass a Deny. A [`ResourceArn`] is therefore never a
//! caller's string. It is assembled from a type, a Region, an account and the name under which the record is stored.
//!
//! `docs/decisions/0142-policies-see-the-resource-that-was-found.md` has the reasons.

use crate::ResourceType;
use state_machine::{AccountId, Arn, Partition, Region};
use std::fmt;
use std::ops::Deref;

/// The one ARN of a resource. There is no conversion from [`Arn`], which can be anything that a caller sent.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ResourceArn {
    kind: ResourceType,
    arn: Arn,
}

impl ResourceArn {
    /// The resource that `account` stores under `name`, or would store under it. A service that finds a record by another
    /// string, as IAM does when it ignores case, passes the record's own name.
    pub fn new(kind: ResourceType, region: &Region, account: &AccountId, name: &str) -> Self {
        if kind.is_global() {
            return Self::global(kind, &Partition::of(region), account, name);
        }
        assert!(kind != ResourceType::All, "a pattern is not a resource");
        Self { kind, arn: Arn::new(kind.service(), region, account, [kind.prefix(), name].concat()) }
    }

    /// Like [`Self::new`], for a type without a Region, such as a user.
    pub fn global(kind: ResourceType, partition: &Partition, account: &AccountId, name: &str) -> Self {
        assert!(kind.is_global(), "a {kind:?} has a Region");
        Self { kind, arn: Arn::global(kind.service(), partition, account, [kind.prefix(), name].concat()) }
    }

    /// A resource that belongs to no account, such as a public parameter.
    pub fn public(kind: ResourceType, region: &Region, name: &str) -> Self {
        Self { kind, arn: Arn::public(kind.service(), region, [kind.prefix(), name].concat()) }
    }

    /// A resource that AWS manages for all accounts, such as a managed policy.
    pub fn aws_managed(kind: ResourceType, partition: &Partition, name: &str) -> Self {
        let text = format!("arn:{partition}:{}::aws:{}{name}", kind.service(), kind.prefix());
        Self { kind, arn: text.parse().expect("it has six parts") }
    }

    /// Stands in for the resource of an action that has none. `pattern` is what AWS shows in a denial, such as `*` or `rule/*`.
    pub fn all(service: &str, region: &Region, account: &AccountId, pattern: &'static str) -> Self {
        Self { kind: ResourceType::All, arn: Arn::new(service, region, account, pattern) }
    }

    /// Like [`Self::all`], for IAM and STS. Their listings are authorized on a path, such as `user/ops/`.
    pub fn all_global(service: &str, partition: &Partition, account: &AccountId, pattern: &str) -> Self {
        Self { kind: ResourceType::All, arn: Arn::global(service, partition, account, pattern) }
    }

    /// Validates an ARN in a request to `region`. Returns `None` unless [`Self::new`] writes it in exactly this way, because no
    /// other string can name a record of this Region. Look the record up by [`Self::owner`] and [`Self::name`].
    pub fn parse(kind: ResourceType, region: &Region, text: &str) -> Option<Self> {
        let given: Arn = text.parse().ok()?;
        let name = given.resource().strip_prefix(kind.prefix())?;
        Some(Self::new(kind, region, &given.account().parse().ok()?, name)).filter(|built| built.arn == given)
    }

    /// The type.
    pub fn kind(&self) -> ResourceType {
        self.kind
    }

    /// The account. `None` for public resources and those that AWS manages.
    pub fn owner(&self) -> Option<AccountId> {
        self.arn.account().parse().ok()
    }

    /// The name, without the prefix of its type.
    pub fn name(&self) -> &str {
        &self.arn.resource()[self.kind.prefix().len()..]
    }
}

impl Deref for ResourceArn {
    type Target = Arn;

    fn deref(&self) -> &Arn {
        &self.arn
    }
}

impl From<ResourceArn> for Arn {
    fn from(resource: ResourceArn) -> Self {
        resource.arn
    }
}

impl PartialEq<Arn> for ResourceArn {
    fn eq(&self, other: &Arn) -> bool {
        self.arn == *other
    }
}

impl fmt::Display for ResourceArn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(&self.arn, f)
    }
}

impl fmt::Debug for ResourceArn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&self.arn, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use ResourceType::{Certificate, Role, Topic};

    fn parse(kind: ResourceType, region: &str, text: &str) -> Option<ResourceArn> {
        ResourceArn::parse(kind, &region.parse().expect("a Region"), text)
    }

    #[test]
    fn an_exact_arn_gives_its_owner_and_name() {
        for (kind, region, text, name) in [
            (Certificate, "us-east-1", "arn:aws:acm:us-east-1:111122223333:certificate/a", "a"),
            (Certificate, "cn-north-1", "arn:aws-cn:acm:cn-north-1:111122223333:certificate/a", "a"),
            (Role, "us-east-1", "arn:aws:iam::111122223333:role/ops/a", "ops/a"),
            (Topic, "us-east-1", "arn:aws:sns:us-east-1:111122223333:a", "a"),
        ] {
            let arn = parse(kind, region, text).expect(text);
            assert_eq!((arn.as_str(), arn.name(), arn.owner()), (text, name, "111122223333".parse().ok()));
        }
    }

    #[test]
    fn no_other_spelling_is_accepted() {
        for (kind, text) in [
            (Certificate, "arn:aws-cn:acm:us-east-1:111122223333:certificate/a"),
            (Certificate, "arn::acm:us-east-1:111122223333:certificate/a"),
            (Certificate, "arn:AWS:acm:us-east-1:111122223333:certificate/a"),
            (Certificate, "arn:aws:acm-pca:us-east-1:111122223333:certificate/a"),
            (Certificate, "arn:aws:acm:us-west-2:111122223333:certificate/a"),
            (Certificate, "arn:aws:acm::111122223333:certificate/a"),
            (Certificate, "arn:aws:acm:us-east-1:0111122223333:certificate/a"),
            (Certificate, "arn:aws:acm:us-east-1::certificate/a"),
            (Certificate, "arn:aws:acm:us-east-1:111122223333:Certificate/a"),
            (Certificate, " arn:aws:acm:us-east-1:111122223333:certificate/a"),
            (Role, "arn:aws:iam:us-east-1:111122223333:role/a"),
            (Role, "arn:aws:iam::aws:role/a"),
            (Role, "arn:aws:iam::111122223333:user/a"),
        ] {
            assert_eq!(parse(kind, "us-east-1", text), None, "{text}");
        }
    }
}
