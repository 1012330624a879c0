//! The resources in the audit record of a call: those that authorization saw, and those that the operation added.

use crate::{Event, Record, Resource};
use operation::{Call, ResourceArn, ResourceType, UsedResource};

impl<'a> Resource<'a> {
    /// `None` for a type that records do not list.
    pub fn of(arn: &'a ResourceArn) -> Option<Self> {
        Some(Self { account_id: arn.account().into(), kind: arn.kind().audit_name()?, arn: arn.as_str().into() })
    }

    /// The resources of a record. Keys come before aliases, because some tools read only the first resource.
    pub fn list(used: &'a [UsedResource]) -> Vec<Self> {
        let aliases = used.iter().filter(|used| used.arn.kind() == ResourceType::Alias);
        let others = used.iter().filter(|used| used.arn.kind() != ResourceType::Alias);
        others.chain(aliases).filter_map(|used| Self::of(&used.arn)).collect()
    }
}

impl<'a> Record<'a> {
    /// The record of a call with the resources that it `used`. Their owners get a record, too, unless the caller was denied.
    pub fn with_resources(call: &'a Call, event: Event<'a>, used: &'a [UsedResource]) -> Self {
        let owners = used.iter().filter(|used| used.is_permitted).map(|used| used.arn.account());
        Self::of(call, Event { resources: Resource::list(used), ..event }).with_owners(owners).with_versions_of(used)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::Value;
    use state_machine::Timestamp;

    #[test]
    fn only_owners_of_permitted_resources_get_a_record() {
        let region = "us-east-1".parse().unwrap();
        let used = |kind, account: &str, is_permitted| UsedResource {
            arn: ResourceArn::new(kind, &region, &account.parse().unwrap(), "a"),
            is_permitted,
            versions: Vec::new(),
        };
        let used = [
            used(ResourceType::Alias, "111122223333", true),
            used(ResourceType::Key, "444455556666", true),
            used(ResourceType::Key, "777788889999", false),
        ];
        let call = Call::by_service("ssm", &region, "111122223333".parse().unwrap(), Timestamp::from_millis(0));
        let event = Event {
            service: "kms",
            operation: "Encrypt",
            request: None,
            response: None,
            resources: vec![],
            error: None,
        };
        let record = Record::with_resources(&call, event, &used);

        // The first account is the caller's, which has the main record. The key of the third was denied.
        let json = |bytes: Vec<u8>| serde_json::from_slice::<Value>(&bytes).unwrap();
        let owners: Vec<_> = record.for_owners().map(|owners| json(owners)["recipientAccountId"].clone()).collect();
        assert_eq!(owners, ["444455556666"]);

        // All three resources are listed, and the alias has moved behind the keys.
        assert_eq!(json(record.to_json())["resources"][2]["type"], "AWS::KMS::Alias");
    }
}
