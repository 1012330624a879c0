//! Data flow analysis of a template. An update can inherit secrets that its caller does not know: it must use them as before.
//!
//! A template is a graph of parameters, conditions, properties and outputs. A secret is used as before if no node that is derived from it
//! has changed, nor anything that such a node depends on. Nothing is evaluated for this, because an error could leak a secret.
//!
//! This keeps a secret out of new places, such as outputs and conditions. It says nothing of who can read a secret or parameter that
//! gets it again: that depends on the cluster, so the stack checks it when it writes.

use crate::expression::{Condition, Expression, Part, REF, Reference};
use crate::{Resource, Template, TypeName, property};
use std::collections::{BTreeMap, BTreeSet};

/// An inherited secret.
#[derive(Debug, Clone, Copy)]
pub enum SecretSource<'a> {
    /// A `NoEcho` parameter, by its name.
    Parameter(&'a str),
    /// The secret of an access key, by its logical id.
    AccessKey(&'a str),
}

/// The resources that get a secret, by their logical ids.
#[derive(Debug, Default)]
pub struct Destinations {
    /// All of them.
    pub all: BTreeSet<String>,
    /// Those in whose value the text around it has changed. The caller checks [`crate::Stack::has_braces_in_value`].
    pub reworded: BTreeSet<String>,
}

/// The graph of a template. It contains the values of parameters, so it has no Debug.
pub struct Flow(BTreeMap<Place, Node>);

/// A part of a template, which identifies a node of the graph.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Parameter(String),
    Constraint(String, &'static str),
    Mappings,
    Account,
    Condition(String),
    Rule(String),
    /// Whether a resource exists, and which one it is.
    Resource(String),
    Property(String, &'static str),
    AccessKey(String),
    Output(String),
}

#[derive(Default, PartialEq)]
struct Node {
    /// Its expressions in prefix notation.
    tokens: Vec<String>,
    /// What its value is derived from.
    inputs: BTreeSet<Place>,
    /// What else decides its value, or where that goes.
    context: BTreeSet<Place>,
    /// True for the value of a secret or parameter that only concatenates its inputs.
    only_stores: bool,
}

/// The edges that a search follows. A secret flows only along inputs, while a change also spreads along the context.
#[derive(Clone, Copy, PartialEq)]
enum Edges {
    Inputs,
    InputsAndContext,
}

impl Flow {
    /// The graph of a template with these values of its parameters and of Parameter Store.
    pub fn new(template: &Template, given: &BTreeMap<String, String>, stored: &BTreeMap<String, String>) -> Self {
        let mut nodes = BTreeMap::new();
        for parameter in &template.parameters {
            let name = &parameter.declared.name;
            let value = given.get(name).or(parameter.declared.default.as_ref());
            let stored = parameter.stored_name(value.map(String::as_str)).and_then(|name| stored.get(name));
            let tokens = vec![format!("{} {value:?} {stored:?}", parameter.declared.kind)];
            nodes.insert(Place::Parameter(name.clone()), Node { tokens, ..Node::default() });

            for (constraint, value) in parameter.constraints() {
                let inputs = [Place::Parameter(name.clone())].into();
                nodes.insert(
                    Place::Constraint(name.clone(), constraint),
                    Node { tokens: vec![value], inputs, ..Node::default() },
                );
            }
        }

        nodes.insert(Place::Mappings, mappings(template));
        nodes.insert(Place::Account, Node::of(&template.account, None));
        for condition in &template.conditions {
            nodes.insert(Place::Condition(condition.name.clone()), Node::of([&condition.expression], None));
        }
        for rule in &template.rules {
            nodes.insert(Place::Rule(rule.name.clone()), Node::of(rule.expressions(), None));
        }
        for output in &template.outputs {
            let node = Node::of(output.export.iter().chain([&output.value]), output.condition.as_ref());
            nodes.insert(Place::Output(output.name.clone()), node);
        }

        let mut flow = Self(nodes);
        let alarms = template.resources.iter().filter(|resource| resource.kind.name == TypeName::Alarm);
        let alarms = alarms.map(|alarm| alarm.id.as_str()).collect();
        template.resources.iter().for_each(|resource| flow.add(resource, &alarms));
        flow
    }

    fn add(&mut self, resource: &Resource, alarms: &BTreeSet<&str>) {
        let id = &resource.id;
        let mut identity = Node::of(
            resource
                .retentions
                .iter()
                .flatten()
                .chain(&resource.account)
                .filter(|value| !matches!(value, Expression::Scalar { .. })),
            resource.condition.as_ref(),
        );
        identity.tokens.push(resource.kind.aws_name.to_owned());

        for property in &resource.properties {
            let name = property.member.name;
            // The type and the pattern of a parameter decide who sees its value. A new serial only renews an access key.
            if (resource.kind.is_replaced_by(name) && name != "Serial")
                || ["Type", "AllowedPattern", "DataType"].contains(&name)
            {
                identity.context.insert(Place::Property(id.clone(), name));
            }

            let mut node = Node::of([&property.value], None);
            node.context.insert(Place::Resource(id.clone()));
            node.only_stores = ["SecretString", "Value"].contains(&name)
                && resource.property("AllowedPattern").is_none()
                && only_concatenates(&property.value, alarms);
            self.0.insert(Place::Property(id.clone(), name), node);
        }
        self.0.insert(Place::Resource(id.clone()), identity);
    }

    /// Returns where a secret goes.
    ///
    /// # Errors
    /// The name of a part of the template that uses it in another way than `previous` does.
    pub fn destinations(&self, previous: &Self, source: SecretSource<'_>) -> Result<Destinations, String> {
        let source = match source {
            SecretSource::Parameter(name) => Place::Parameter(name.to_owned()),
            SecretSource::AccessKey(id) => Place::AccessKey(id.to_owned()),
        };
        let derived_before = previous.dependents(vec![&source], Edges::Inputs);
        let edited = self.0.iter().filter(|(place, node)| **place != source && previous.0.get(place) != Some(node));
        let removed = previous.0.keys().filter(|place| !self.0.contains_key(place));
        let changed = self.dependents(edited.map(|(place, _)| place).chain(removed).collect(), Edges::InputsAndContext);

        let mut destinations = Destinations::default();
        for place in self.dependents(vec![&source], Edges::Inputs).into_iter().filter(|place| **place != source) {
            if let Place::Property(id, _) = place {
                destinations.all.insert(id.clone());
            }
            if !changed.contains(place) {
                continue;
            }

            // The only allowed change: the same resource still just stores the secret, with other text around it.
            let is_stored_as_before =
                derived_before.contains(place) && self.0[place].only_stores && previous.0[place].only_stores;
            match place {
                Place::Property(id, _) if is_stored_as_before && !changed.contains(&Place::Resource(id.clone())) => {
                    destinations.reworded.insert(id.clone());
                }
                _ => return Err(place.name()),
            }
        }
        Ok(destinations)
    }

    /// The places in `to_visit`, and all that depend on them.
    fn dependents<'a>(&'a self, mut to_visit: Vec<&'a Place>, edges: Edges) -> BTreeSet<&'a Place> {
        let mut users: BTreeMap<&Place, Vec<&Place>> = BTreeMap::new();
        for (place, node) in &self.0 {
            for used in node.inputs.iter().chain(node.context.iter().filter(|_| edges == Edges::InputsAndContext)) {
                users.entry(used).or_default().push(place);
            }
        }

        let mut reached = BTreeSet::new();
        while let Some(place) = to_visit.pop() {
            reached.insert(place);
            to_visit.extend(users.remove(place).unwrap_or_default());
        }
        reached
    }
}

impl Node {
    fn of<'a>(expressions: impl IntoIterator<Item = &'a Expression>, condition: Option<&Condition>) -> Self {
        let mut node = Self::default();
        if let Some(condition) = condition {
            node.add_condition("Only if", condition);
        }
        for expression in expressions {
            expression.walk(&BTreeMap::new(), &mut |part| node.add(part));
        }
        node
    }

    fn add(&mut self, part: &Expression) {
        let token = match part {
            Expression::Condition(condition) => return self.add_condition("Condition", condition),
            Expression::If(condition, _) => return self.add_condition("If", condition),
            Expression::Reference(reference) => return self.add_reference(reference),
            Expression::Scalar { text, .. } => format!("{text:?}"),
            Expression::List(list) => format!("List {}", list.len()),
            Expression::Map(entries) => format!("Map {:?}", entries.iter().map(|(name, _)| name).collect::<Vec<_>>()),
            Expression::Sub(parts, _) => parts.iter().fold("Sub".to_owned(), |token, part| match part {
                Part::Text(text) => token + &format!(" {text:?}"),
                Part::Variable(index) => token + &format!(" {index}"),
            }),
            Expression::Import(_) => "Import".to_owned(),
            Expression::Call(function, arguments) => format!("{} {}", function.name, arguments.len()),
            Expression::Lookup(_, default) => {
                self.context.insert(Place::Mappings);
                format!("Lookup {}", default.is_some())
            }
        };
        self.tokens.push(token);
    }

    fn add_condition(&mut self, keyword: &str, condition: &Condition) {
        self.tokens.push(format!("{keyword} {:?}", condition.name));
        self.inputs.insert(Place::Condition(condition.name.clone()));
    }

    fn add_reference(&mut self, Reference { name, attribute, .. }: &Reference) {
        self.tokens.push(format!("Reference {name:?} {attribute:?}"));
        // Only the attributes below can carry a secret. Others are public names and ids, and count only as context.
        self.context.insert(Place::Resource(name.clone()));
        self.inputs.extend(match attribute.as_str() {
            REF => Some(Place::Parameter(name.clone())),
            "Value" => Some(Place::Property(name.clone(), "Value")),
            "SecretAccessKey" => Some(Place::AccessKey(name.clone())),
            _ => None,
        });
    }
}

impl Place {
    fn name(&self) -> String {
        match self {
            Self::Constraint(name, member) | Self::Property(name, member) => format!("{member} of {name}"),
            Self::Parameter(name) | Self::Resource(name) | Self::AccessKey(name) => name.clone(),
            Self::Condition(name) => format!("the condition {name}"),
            Self::Rule(name) => format!("the rule {name}"),
            Self::Output(name) => format!("the output {name}"),
            Self::Mappings => "Mappings".to_owned(),
            Self::Account => "Metadata".to_owned(),
        }
    }
}

fn mappings(template: &Template) -> Node {
    let mut node = Node::default();
    for (name, mapping) in &template.mappings {
        for (first, values) in mapping {
            for (second, value) in values {
                node.tokens.push(format!("{name:?} {first:?} {second:?} {}", property::json(value.clone(), |_| None)));
            }
        }
    }
    node
}

/// True if the value only concatenates its inputs, without choosing by them. References to a `Value` or to an alarm do
/// not qualify, because that value or the alarm's name could turn the result into a dynamic reference.
fn only_concatenates(value: &Expression, alarms: &BTreeSet<&str>) -> bool {
    let mut is_plain = true;
    value.walk(&BTreeMap::new(), &mut |part| {
        is_plain &= match part {
            Expression::Scalar { .. } | Expression::List(_) | Expression::Sub(..) | Expression::Import(_) => true,
            Expression::Reference(reference) => {
                reference.attribute != "Value" && !alarms.contains(reference.name.as_str())
            }
            Expression::Call(function, _) => function.name == "Fn::Join",
            _ => false,
        };
    });
    is_plain
}
