//! Checks the lists, maps and member names of a value whose strings are not all known yet, so that its mistakes are found before any change.

use crate::property::{Kind, PASSWORD, ROTATION_RULES};
use crate::value::Value;

/// Returns a description of the expected value if `value` cannot become one of this kind.
pub(crate) fn check(kind: Kind, value: Value) -> Result<(), String> {
    use Kind::{Dimensions, Document, NamedPolicies, Policy, Replicas, TagMap, Tags, Texts};
    match (kind, value) {
        // The outer shape fits. The content can only be checked once it is known.
        (_, Value::Unknown)
        | (Texts | Tags | NamedPolicies | Replicas | Dimensions, Value::List(_))
        | (TagMap | Policy | Document, Value::Map(_))
        | (Policy | Document | Kind::Number | Kind::Decimal | Kind::Flag | Kind::OneOf(_), Value::Scalar { .. }) => {
            Ok(())
        }
        (Kind::Password, value) => check(Kind::Object(&PASSWORD), value),
        (Kind::RotationRules, value) => check(Kind::Object(&ROTATION_RULES), value),
        (Kind::Object(known), Value::Map(members)) => members.into_iter().try_for_each(|(name, value)| {
            let known = known.iter().find(|(known, _)| *known == name);
            let (_, kind) = known.ok_or_else(|| format!("there is no member {name}"))?;
            check(*kind, value).map_err(|expected| format!("{name}: {expected}"))
        }),
        (Kind::List(kind), Value::List(list)) => list.into_iter().try_for_each(|value| check(*kind, value)),
        (Kind::Targets(kind), Value::List(list)) => list.into_iter().try_for_each(|mut target| {
            // Every target needs an `Id`. `kind` describes its other members.
            if let Value::Map(members) = &mut target {
                members.remove(members.iter().position(|(name, _)| name == "Id").ok_or("a target must have an Id")?);
            }
            check(*kind, target)
        }),
        // The full conversion decides the rest, and words the error.
        (kind, value) => kind.normal(value).map(drop),
    }
}
