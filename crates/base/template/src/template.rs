//! A template and its sections.

use crate::Problem;
use crate::budget::Budget;
use crate::document::{Content, Entry, Node};
use crate::expression::{CONDITION, Condition, Expression};
use crate::for_each::Loops;
use crate::inputs::{Definition, Mapping};
use crate::limits::{CONDITIONS_MAX, MAPPINGS_MAX, OUTPUTS_MAX, PARAMETERS_MAX, RESOURCES_MAX};
use crate::parameter::Parameter;
use crate::retention::{Policies, Retention};
use crate::rule::Rule;
use crate::types::{KEY_MATERIAL, Member, ResourceType, TypeName};
use crate::value::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The transforms that a template may declare. Their supported features also work without the declaration.
const TRANSFORMS: [&str; 4] =
    ["AWS::LanguageExtensions", "AWS::SecretsManager-2020-07-23", "AWS::SecretsManager-2024-09-16", SERVERLESS];

/// The transform of SAM. Its own types are not supported, and so its section `Globals` has no effect.
const SERVERLESS: &str = "AWS::Serverless-2016-10-31";

/// The attributes with a [`Retention`].
pub(crate) const RETENTIONS: [&str; 2] = ["DeletionPolicy", "UpdateReplacePolicy"];

/// What happens to resources of types that Lockstep does not have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UnknownTypes {
    /// The template is rejected.
    Reject,
    /// They are left out, and references to them get placeholders.
    Skip,
}

/// A type that only reports the CDK's version to AWS.
const CDK_METADATA: &str = "AWS::CDK::Metadata";

/// The key in `Metadata` with settings for Lockstep. AWS ignores it.
const LOCKSTEP_METADATA: &str = "Lockstep";

/// A template without parameter values.
#[derive(Default)]
pub struct Template {
    pub(crate) description: Option<String>,
    pub(crate) transforms: Vec<String>,
    /// The types of the skipped resources, by logical id.
    pub(crate) skipped: BTreeMap<String, String>,
    pub(crate) parameters: Vec<Parameter>,
    pub(crate) mappings: BTreeMap<String, Mapping>,
    pub(crate) conditions: Vec<Definition>,
    pub(crate) rules: Vec<Rule>,
    pub(crate) resources: Vec<Resource>,
    pub(crate) outputs: Vec<OutputDeclaration>,
    /// The default account of resources.
    pub(crate) account: Option<Expression>,
}

/// A resource.
pub struct Resource {
    /// Its name in the template.
    pub id: String,
    /// The first line.
    pub line: usize,
    /// Its type.
    pub kind: &'static ResourceType,
    pub(crate) properties: Vec<Property>,
    pub(crate) condition: Option<Condition>,
    /// The line and the logical id of each entry of `DependsOn`.
    pub(crate) depends_on: Vec<(usize, String)>,
    /// The logical ids in `DependsOn` and in references. Empty until a stack has evaluated the conditions.
    pub dependencies: BTreeSet<String>,
    /// Its retention policies. They are the defaults until a stack has evaluated them.
    pub policies: Policies,
    /// The values of [`RETENTIONS`].
    pub(crate) retentions: [Option<Expression>; 2],
    pub(crate) account: Option<Expression>,
}

/// An entry of the section `Outputs`.
pub(crate) struct OutputDeclaration {
    pub(crate) line: usize,
    pub(crate) name: String,
    pub(crate) value: Expression,
    pub(crate) condition: Option<Condition>,
    pub(crate) description: Option<String>,
    /// The name of its export.
    pub(crate) export: Option<Expression>,
}

pub(crate) struct Property {
    pub(crate) line: usize,
    pub(crate) member: &'static Member,
    pub(crate) value: Expression,
}

impl Template {
    /// Parses a template in YAML or JSON. Its loops use the `given` values of parameters.
    ///
    /// # Errors
    /// All unsupported parts.
    pub fn parse(text: &str, given: &BTreeMap<String, String>) -> Result<Self, Vec<Problem>> {
        Self::parse_with(text, given, UnknownTypes::Reject)
    }

    /// As [`Self::parse`], with a choice for unknown types.
    ///
    /// # Errors
    /// As [`Self::parse`].
    pub fn parse_with(
        text: &str,
        given: &BTreeMap<String, String>,
        unknown: UnknownTypes,
    ) -> Result<Self, Vec<Problem>> {
        let mut template = Self::default();
        let mut problems = Vec::new();
        let budget = Budget::default();
        let mut sections = Node::parse(text).and_then(Node::entries).map_err(|problem| vec![problem])?;

        // These two sections come first: loops need the parameters, and `Globals` needs the transforms.
        sections.sort_by_key(|section| !["Parameters", "Transform"].contains(&section.name.as_str()));
        for mut section in sections {
            let expanded = match section.name.as_str() {
                "Conditions" | "Resources" | "Outputs" => template.loops(given, &budget).expand(&mut section.value),
                _ => Ok(()),
            };
            if section.name == "Resources" {
                template.skip_unknown_types(&mut section.value, unknown);
            }
            if let Err(problem) = expanded.and_then(|()| template.read(section, &mut problems)) {
                problems.push(problem);
            }
        }

        problems.sort_by_key(|problem| problem.line);
        if template.resources.is_empty() && template.skipped.is_empty() && problems.is_empty() {
            problems.push(Problem::new(0, "the template has no Resources"));
        }
        if problems.is_empty() { Ok(template) } else { Err(problems) }
    }

    /// The names in Parameter Store whose values [`crate::Environment::stored`] needs.
    pub fn stored_parameters<'a>(&'a self, given: &'a BTreeMap<String, String>) -> BTreeSet<&'a str> {
        let name =
            |parameter: &'a Parameter| parameter.stored_name(given.get(&parameter.declared.name).map(String::as_str));
        self.parameters.iter().filter_map(name).collect()
    }

    fn loops<'a>(&'a self, given: &'a BTreeMap<String, String>, budget: &'a Budget) -> Loops<'a> {
        let list = |parameter: &'a Parameter| {
            Some((
                parameter.declared.name.as_str(),
                parameter.members(given.get(&parameter.declared.name).map(String::as_str))?,
            ))
        };
        Loops { lists: self.parameters.iter().filter_map(list).collect(), budget }
    }

    /// Takes the resources of unknown types out of their section.
    fn skip_unknown_types(&mut self, resources: &mut Node, unknown: UnknownTypes) {
        let (Content::Map(entries), UnknownTypes::Skip) = (&mut resources.content, unknown) else { return };
        entries.retain(|entry| {
            let kind = type_of(entry).filter(|kind| *kind != CDK_METADATA && ResourceType::find(kind).is_none());
            self.skipped.extend(kind.map(|kind| (entry.name.clone(), kind.to_owned())));
            kind.is_none()
        });
    }

    /// Reads a section. Errors in its entries go to `problems`.
    fn read(&mut self, section: Entry, problems: &mut Vec<Problem>) -> Result<(), Problem> {
        let Entry { line, name, value } = section;
        let heading = (line, name.as_str());
        match name.as_str() {
            "AWSTemplateFormatVersion" => {
                if value.text()? != "2010-09-09" {
                    return Err(Problem::new(line, "the only AWSTemplateFormatVersion is 2010-09-09"));
                }
            }
            "Description" => self.description = Some(value.text()?),
            "Globals" if self.transforms.iter().any(|name| name == SERVERLESS) => {}
            "Metadata" => {
                let settings = LockstepMetadata::read(value)?;
                if let Some((line, _)) = settings.key_material {
                    return Err(Problem::new(line, "KeyMaterial belongs to the metadata of a key"));
                }
                self.account = settings.account;
            }
            "Transform" => {
                self.transforms = value.texts()?;
                if let Some(other) = self.transforms.iter().find(|name| !TRANSFORMS.contains(&name.as_str())) {
                    return Err(Problem::new(line, format!("the transform {other} is not supported")));
                }
            }
            "Parameters" => self.parameters = read_entries(heading, value, PARAMETERS_MAX, problems, Parameter::read)?,
            "Mappings" => {
                self.mappings = read_entries(heading, value, MAPPINGS_MAX, problems, mapping)?.into_iter().collect()
            }
            "Conditions" => self.conditions = read_entries(heading, value, CONDITIONS_MAX, problems, condition)?,
            "Rules" => self.rules = read_entries(heading, value, CONDITIONS_MAX, problems, Rule::read)?,
            "Resources" => {
                let read = |entry| {
                    if type_of(&entry) == Some(CDK_METADATA) { Ok(None) } else { Resource::read(entry).map(Some) }
                };
                self.resources =
                    read_entries(heading, value, RESOURCES_MAX, problems, read)?.into_iter().flatten().collect();
            }
            "Outputs" => self.outputs = read_entries(heading, value, OUTPUTS_MAX, problems, output)?,
            _ => return Err(Problem::new(line, format!("the section {name} is not supported"))),
        }
        Ok(())
    }
}

/// Reads the entries of a section. After an error, continues with the next entry.
fn read_entries<T>(
    (line, title): (usize, &str),
    section: Node,
    count_max: usize,
    problems: &mut Vec<Problem>,
    read: impl Fn(Entry) -> Result<T, Problem>,
) -> Result<Vec<T>, Problem> {
    let entries = section.entries()?;
    if entries.len() > count_max {
        return Err(Problem::new(line, format!("{title} has more than the limit of {count_max} entries")));
    }

    let mut list = Vec::new();
    for entry in entries {
        let name = entry.name.clone();
        match read(entry) {
            Ok(read) => list.push(read),
            Err(problem) => problems.push(problem.within(&name)),
        }
    }
    Ok(list)
}

impl Resource {
    fn read(entry: Entry) -> Result<Self, Problem> {
        let Entry { line, name: id, value } = entry;
        if id.is_empty() || !id.bytes().all(|byte| byte.is_ascii_alphanumeric()) {
            return Err(Problem::new(line, "the name of a resource consists of letters and digits"));
        }

        let mut kind = None;
        let mut properties = vec![];
        let mut depends_on = vec![];
        let mut settings = LockstepMetadata::default();
        let mut condition = None;
        let mut retentions = [None, None];
        for Entry { line, name, value } in value.entries()? {
            match name.as_str() {
                "Type" => {
                    let aws_name = value.text()?;
                    let unknown = || Problem::new(line, format!("the type {aws_name} is not supported"));
                    kind = Some(ResourceType::find(&aws_name).ok_or_else(unknown)?);
                }
                "Properties" => properties = value.entries()?,
                "DependsOn" => depends_on = value.texts()?.into_iter().map(|name| (line, name)).collect(),
                "Metadata" => settings = LockstepMetadata::read(value)?,
                CONDITION => condition = Some(Condition::of(value)?),
                "DeletionPolicy" | "UpdateReplacePolicy" => {
                    let policy = Expression::of(value)?;
                    if let Expression::Scalar { text, .. } = &policy {
                        Retention::parse(line, &name, text)?;
                    }
                    retentions[usize::from(name == RETENTIONS[1])] = Some(policy);
                }
                _ => return Err(Problem::new(line, format!("{name} is not supported"))),
            }
        }

        let kind = kind.ok_or_else(|| Problem::new(line, "Type is missing"))?;
        let properties = properties.into_iter().map(|entry| property(kind, entry));
        let mut properties = properties.collect::<Result<Vec<_>, _>>()?;
        if let Some((line, value)) = settings.key_material {
            if kind.name != TypeName::Key {
                return Err(Problem::new(line, "KeyMaterial belongs to the metadata of a key"));
            }
            properties.push(Property { line, member: &KEY_MATERIAL, value });
        }

        let dependencies = BTreeSet::new();
        let policies = Policies::default();
        let account = settings.account;
        let resource =
            Self { id, line, kind, properties, condition, depends_on, dependencies, policies, retentions, account };
        resource.check_required().map(|()| resource)
    }

    pub(crate) fn check_required(&self) -> Result<(), Problem> {
        match self.kind.members.iter().find(|member| member.is_required && self.property(member.name).is_none()) {
            Some(missing) => Err(Problem::new(self.line, format!("the property {} is missing", missing.name))),
            None => Ok(()),
        }
    }

    /// True if its type has names, and the template gives it none.
    pub fn has_generated_name(&self) -> bool {
        self.kind.generates_name(|member| self.property(member).is_some())
    }

    /// A property with its line and expression.
    pub(crate) fn property(&self, name: &str) -> Option<&Property> {
        self.properties.iter().find(|property| property.member.name == name)
    }
}

fn property(kind: &'static ResourceType, entry: Entry) -> Result<Property, Problem> {
    let Entry { line, name, value } = entry;
    let unknown = || Problem::new(line, format!("the property {name} of {kind} is not supported"));
    let member = kind.member(&name).ok_or_else(unknown)?;
    Ok(Property { line, member, value: Expression::of(value).map_err(|problem| problem.within(&name))? })
}

fn type_of(resource: &Entry) -> Option<&str> {
    let Content::Map(members) = &resource.value.content else { return None };
    match &members.iter().find(|member| member.name == "Type")?.value.content {
        Content::Scalar { text, .. } => Some(text),
        _ => None,
    }
}

fn mapping(entry: Entry) -> Result<(String, Mapping), Problem> {
    let values = |entry: Entry| {
        let values = entry.value.entries()?.into_iter().map(|entry| (entry.name, Value::literal(entry.value)));
        Ok((entry.name, values.collect()))
    };
    Ok((entry.name, entry.value.entries()?.into_iter().map(values).collect::<Result<_, Problem>>()?))
}

fn condition(entry: Entry) -> Result<Definition, Problem> {
    Ok(Definition { line: entry.line, name: entry.name, expression: Expression::condition(entry.value)? })
}

fn output(entry: Entry) -> Result<OutputDeclaration, Problem> {
    let Entry { line, name, value } = entry;
    let [value, condition, description, export] = value.members(["Value", CONDITION, "Description", "Export"])?;
    let export = match export {
        Some(export) => {
            let [name] = export.members(["Name"])?;
            let name = name.ok_or_else(|| Problem::new(line, "an export must have a Name"))?;
            Some(Expression::of(name)?)
        }
        None => None,
    };
    let description = description.and_then(|description| description.text().ok());
    let value = Expression::of(value.ok_or_else(|| Problem::new(line, "Value is missing"))?)?;
    Ok(OutputDeclaration {
        line,
        name,
        value,
        description,
        export,
        condition: condition.map(Condition::of).transpose()?,
    })
}

/// The settings for Lockstep in `Metadata`. Other tools store their own metadata there.
#[derive(Default)]
struct LockstepMetadata {
    account: Option<Expression>,
    /// With its line number.
    key_material: Option<(usize, Expression)>,
}

impl LockstepMetadata {
    fn read(metadata: Node) -> Result<Self, Problem> {
        let mut settings = Self::default();
        for Entry { name, value, .. } in metadata.entries()? {
            if name != LOCKSTEP_METADATA {
                continue;
            }
            for Entry { line, name, value } in value.entries()? {
                match name.as_str() {
                    "Account" => settings.account = Some(Expression::of(value)?),
                    "KeyMaterial" => settings.key_material = Some((line, Expression::of(value)?)),
                    _ => return Err(Problem::new(line, format!("{LOCKSTEP_METADATA} has no member {name}"))),
                }
            }
        }
        Ok(settings)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsupported_parts_are_rejected_with_line_and_name() {
        let key = |more: &str| format!("Resources:\n  K:\n    Type: AWS::KMS::Key\n{more}");
        for (text, expected) in [
            (key(""), ""),
            (key("    DeletionPolicy: Retain"), ""),
            (key("    Metadata: {Lockstep: {Account: '111122223333'}, cfn-lint: {}}"), ""),
            (
                "Resources: {Q: {Type: 'AWS::SQS::Queue'}}".to_owned(),
                "line 1: Q: the type AWS::SQS::Queue is not supported",
            ),
            (key("    CreationPolicy: {}"), "line 4: K: CreationPolicy is not supported"),
            (
                key("    DeletionPolicy: Snapshot"),
                "line 4: K: DeletionPolicy is Delete, Retain or RetainExceptOnCreate",
            ),
            (
                key("    Properties:\n      Colour: red"),
                "line 5: K: the property Colour of AWS::KMS::Key is not supported",
            ),
            (
                key("    Properties:\n      Description: !Transform {}"),
                "line 5: K: Description: the function Fn::Transform is not supported",
            ),
            (key("    Metadata: {Lockstep: {KeyMaterial: a}}"), ""),
            (
                "Metadata: {Lockstep: {KeyMaterial: a}}".to_owned(),
                "line 1: KeyMaterial belongs to the metadata of a key",
            ),
            (
                "Resources: {U: {Type: 'AWS::IAM::User', Metadata: {Lockstep: {KeyMaterial: a}}}}".to_owned(),
                "line 1: U: KeyMaterial belongs to the metadata of a key",
            ),
            (key("    Metadata: {Lockstep: {Colour: a}}"), "line 4: K: Lockstep has no member Colour"),
            ("Resources: {A: {Type: 'AWS::KMS::Alias'}}".to_owned(), "line 1: A: the property AliasName is missing"),
            ("Resources: {A-B: {}}".to_owned(), "line 1: A-B: the name of a resource consists of letters and digits"),
            (key("Hooks: {}"), "line 4: the section Hooks is not supported"),
            (key("Transform: Macro"), "line 4: the transform Macro is not supported"),
            (key("AWSTemplateFormatVersion: 2020-01-01"), "line 4: the only AWSTemplateFormatVersion is 2010-09-09"),
            ("Description: none".to_owned(), "the template has no Resources"),
            (
                "Resources:\n  A: {Type: A}\n  B: {Type: B}".to_owned(),
                "line 2: A: the type A is not supported; line 3: B: the type B is not supported",
            ),
        ] {
            let problems = Template::parse(&text, &BTreeMap::new()).err().unwrap_or_default();
            let found: Vec<String> = problems.iter().map(ToString::to_string).collect();
            assert_eq!(found.join("; "), expected, "{text}");
        }
    }
}
