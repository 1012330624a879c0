//! An authorizer that records each request.

use access::policy::Decision;
use access::{DenialReport, Evaluator, Policies, Question, Rights};
use std::sync::{Mutex, PoisonError};

/// Decides like [`Evaluator`], and records every question.
#[derive(Default)]
pub(crate) struct WatchedPolicies {
    evaluator: Evaluator,
    asked: Mutex<Vec<String>>,
    conditions: Mutex<Vec<&'static str>>,
}

impl WatchedPolicies {
    /// Sets the condition keys whose values are recorded with later questions.
    pub(crate) fn look_up(&self, conditions: &[&'static str]) {
        *self.conditions.lock().unwrap_or_else(PoisonError::into_inner) = conditions.to_vec();
    }

    /// The questions since the last call: action, resource, and the recorded condition keys in the request.
    pub(crate) fn take(&self) -> Vec<String> {
        std::mem::take(&mut *self.asked.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Policies for WatchedPolicies {
    fn decide(&self, question: &Question<'_>, rights: &Rights) -> Decision {
        let conditions = self.conditions.lock().unwrap_or_else(PoisonError::into_inner);
        let value = |key: &&str| question.condition(key).map(|values| format!(" {key}={}", values.join(",")));
        let values: String = conditions.iter().filter_map(value).collect();
        let asked = format!("{} {}{values}", question.action, question.resource.arn);
        self.asked.lock().unwrap_or_else(PoisonError::into_inner).push(asked);
        self.evaluator.decide(question, rights)
    }

    fn denies(&self, question: &Question<'_>, rights: &Rights) -> bool {
        self.report(question, rights).is_some_and(|report| report.is_explicit)
    }

    fn report(&self, question: &Question<'_>, rights: &Rights) -> Option<DenialReport> {
        self.evaluator.report(question, rights)
    }

    fn depend_on_resource(&self, question: &Question<'_>, rights: &Rights) -> bool {
        self.evaluator.depend_on_resource(question, rights)
    }
}
