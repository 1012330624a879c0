//! Policies that are evaluated and not enforced, for development clusters.

use crate::policy::{Decision, Denial};
use crate::{Evaluator, Policies, Question, Rights};

/// Called with each authorization request that the policies deny.
pub type DenialObserver = dyn Fn(&Question<'_>, Denial) + Send + Sync;

/// Allows everything, and reports what the policies would have denied.
pub struct SoftPolicies {
    evaluator: Evaluator,
    observer: Box<DenialObserver>,
}

impl SoftPolicies {
    /// Reports denials to `observer`.
    pub fn new(observer: Box<DenialObserver>) -> Self {
        Self { evaluator: Evaluator::default(), observer }
    }
}

impl Policies for SoftPolicies {
    fn decide(&self, question: &Question<'_>, rights: &Rights) -> Decision {
        if let Decision::Denied(denial) = self.evaluator.decide(question, rights) {
            (self.observer)(question, denial);
        }
        Decision::Allowed
    }

    fn depend_on_resource(&self, _question: &Question<'_>, _rights: &Rights) -> bool {
        // The decision is always `Allowed`, whatever tags or aliases the resource has.
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Caller, CallerKind, Conditions, Resource, ResourceArn, ResourceType};
    use state_machine::{Partition, Region};
    use std::sync::{Arc, Mutex};

    #[test]
    fn a_denial_is_reported_and_let_through() {
        let region: Region = "us-east-1".parse().expect("a Region");
        let caller = |kind| {
            Caller::root(kind, "111122223333".parse().expect("an account"), &Partition::of(&region), "AKIDEXAMPLE")
        };

        let reported = Arc::new(Mutex::new(Vec::new()));
        let seen = reported.clone();
        let policies =
            SoftPolicies::new(Box::new(move |question: &Question<'_>, _| seen.lock().unwrap().push(question.action)));

        // Without any policy, the root is allowed and a user would be denied.
        let arn = ResourceArn::new(ResourceType::Key, &region, &"111122223333".parse().expect("an account"), "k");
        for (kind, action) in [(CallerKind::Root, "kms:Encrypt"), (CallerKind::User, "kms:Decrypt")] {
            let caller = caller(kind);
            let question = Question {
                caller: &caller,
                action,
                resource: Resource::untagged(&arn),
                conditions: Conditions::NONE,
                endpoint_policy: None,
            };
            assert_eq!(policies.decide(&question, &Rights::default()), Decision::Allowed);
        }

        assert_eq!(*reported.lock().unwrap(), ["kms:Decrypt"]);
    }
}
