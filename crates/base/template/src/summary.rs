//! What CloudFormation's API shows of a template.

use crate::expression::Expression;
use crate::types::TypeName;
use crate::{Resource, Template};
use std::collections::{BTreeMap, BTreeSet};

/// The declaration of a parameter. Its default can be a secret, so it has no Debug.
#[derive(Clone, Default)]
pub struct Declaration {
    /// Its name.
    pub name: String,
    /// Such as `String`.
    pub kind: String,
    /// `Default`.
    pub default: Option<String>,
    /// `NoEcho`.
    pub is_secret: bool,
    /// `Description`.
    pub description: Option<String>,
    /// `AllowedValues`.
    pub allowed_values: Vec<String>,
}

/// What a template does to identities. Its caller has to acknowledge that.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum IamUse {
    /// `CAPABILITY_IAM`
    Unnamed,
    /// `CAPABILITY_NAMED_IAM`
    Named,
}

impl Template {
    /// The section `Description`.
    pub fn description(&self) -> Option<&str> {
        self.description.as_deref()
    }

    /// The section `Transform`.
    pub fn transforms(&self) -> &[String] {
        &self.transforms
    }

    /// The section `Parameters`.
    pub fn declarations(&self) -> impl Iterator<Item = &Declaration> {
        self.parameters.iter().map(|parameter| &parameter.declared)
    }

    /// The types of its resources, whatever their conditions.
    pub fn types(&self) -> BTreeSet<&'static str> {
        self.resources.iter().map(|resource| resource.kind.aws_name).collect()
    }

    /// The types of the resources that [`crate::UnknownTypes::Skip`] has left out, by logical id.
    pub fn skipped(&self) -> &BTreeMap<String, String> {
        &self.skipped
    }

    /// `None` if it has no resources of IAM.
    pub fn iam_use(&self) -> Option<IamUse> {
        self.resources.iter().filter_map(iam_use).max()
    }

    /// True if it needs [`crate::Environment::exports`].
    pub fn has_imports(&self) -> bool {
        let mut has_imports = false;
        for value in self.all_expressions() {
            value.walk(&BTreeMap::new(), &mut |part| has_imports |= matches!(part, Expression::Import(_)));
        }
        has_imports
    }

    /// The outermost expressions of all sections.
    fn all_expressions(&self) -> Vec<&Expression> {
        let mut expressions: Vec<&Expression> = self.account.iter().collect();
        expressions.extend(self.conditions.iter().map(|condition| &condition.expression));
        for rule in &self.rules {
            expressions.extend(rule.expressions());
        }
        for resource in &self.resources {
            expressions.extend(resource.properties.iter().map(|property| &property.value));
            expressions.extend(resource.retentions.iter().flatten());
            expressions.extend(resource.account.as_ref());
        }
        for output in &self.outputs {
            expressions.push(&output.value);
            expressions.extend(output.export.as_ref());
        }
        expressions
    }
}

fn iam_use(resource: &Resource) -> Option<IamUse> {
    use TypeName::{Group, ManagedPolicy, Role, User};
    let kind = resource.kind;
    let is_named = matches!(kind.name, User | Group | Role | ManagedPolicy) && !resource.has_generated_name();
    kind.aws_name.starts_with("AWS::IAM::").then_some(if is_named { IamUse::Named } else { IamUse::Unnamed })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn has_imports(section: &str) -> bool {
        let text = format!("Resources: {{Topic: {{Type: 'AWS::SNS::Topic'}}}}\n{section}");
        Template::parse(&text, &BTreeMap::new()).expect("a valid template").has_imports()
    }

    #[test]
    fn imports_are_found_in_export_names_and_conditions() {
        assert!(has_imports("Outputs: {Out: {Value: a, Export: {Name: {'Fn::ImportValue': b}}}}"));
        assert!(has_imports("Conditions: {IsA: {'Fn::Equals': [a, {'Fn::ImportValue': b}]}}"));
        assert!(!has_imports("Outputs: {Out: {Value: a, Export: {Name: b}}}"));
    }
}
