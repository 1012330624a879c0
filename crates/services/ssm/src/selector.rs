//! References to parameters: a name or ARN, with an optional version or label.
//!
//! <https://docs.aws.amazon.com/systems-manager/latest/userguide/sysman-paramstore-versions.html>

use crate::SsmError;
use crate::parameter_name::ParameterName;
use crate::public_parameter::is_public;
use crate::tables::{self, ParameterRecord, VersionRecord};
use operation::{Call, ResourceArn};
use state_machine::{AccountId, Arn, Partition, Region, View};

/// The selected version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Selector {
    /// The newest.
    Newest,
    /// By number.
    Version(u64),
    /// By label.
    Label(String),
}

/// A reference to a parameter and its version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Reference {
    /// The owner.
    pub(crate) account: AccountId,
    /// The name.
    pub(crate) name: ParameterName,
    /// The version.
    pub(crate) selector: Selector,
    /// Whether the parameter is named by its ARN.
    by_arn: bool,
}

/// A version that was found.
#[derive(Debug, Clone)]
pub(crate) struct SelectedVersion {
    /// The parameter.
    pub(crate) parameter: ParameterRecord,
    /// The version.
    pub(crate) version: VersionRecord,
    /// The selector as responses echo it, `:3` or `:label`; `None` if the request has none.
    pub(crate) selector: Option<String>,
}

impl SelectedVersion {
    /// The parameter's newest version.
    pub(crate) fn newest(parameter: ParameterRecord) -> Self {
        let version = parameter.newest.clone().expect("a parameter has a newest version");
        Self { parameter, version, selector: None }
    }

    /// A version by its number, if it still exists.
    pub(crate) fn numbered(
        view: &dyn View,
        account: &AccountId,
        parameter: ParameterRecord,
        number: u64,
    ) -> Option<Self> {
        let newest = Self::newest(parameter);
        if newest.version.version == number {
            return Some(newest);
        }
        let version = tables::previous_version(view, account, &newest.parameter.name, number)?;
        Some(Self { version, ..newest })
    }
}

impl Reference {
    /// Reads `name`, `name:version`, or either form as an ARN. Spaces at the beginning and end are ignored.
    pub(crate) fn parse(text: &str, call: &Call) -> Result<Self, SsmError> {
        Self::read(text, &call.region, &call.caller.account)
    }

    fn read(text: &str, region: &Region, caller: &AccountId) -> Result<Self, SsmError> {
        let own = || caller.clone();
        let text = text.trim_matches(' ');
        let by_arn = text.starts_with("arn:");
        let (account, rest) = if by_arn {
            let arn: Arn = text.parse().map_err(|_| SsmError::ParameterNotFound)?;
            let name = name_in_arn(&arn, region)?;
            match arn.account() {
                // Public parameters have no account in their ARN, and are read as the caller's own.
                "" if is_public(&name) => (own(), name),
                account => (account.parse().map_err(|_| SsmError::ParameterNotFound)?, name),
            }
        } else {
            (own(), text.to_owned())
        };

        let (name, selector) = split(&rest)?;
        let selector = selector.map_or(Selector::Newest, Selector::of);
        Ok(Self { account, name: ParameterName::parse(name)?, selector, by_arn })
    }

    /// The parameter's ARN.
    pub(crate) fn arn(&self, region: &Region) -> ResourceArn {
        self.name.arn(region, &self.account)
    }

    /// The name in the request, `x` or `/x`; `None` if the request has an ARN.
    pub(crate) fn name_as_given(&self) -> Option<&str> {
        (!self.by_arn).then(|| self.name.as_str())
    }

    /// The selected version of `parameter`, which must be the one that this reference names.
    pub(crate) fn find(
        &self,
        view: &dyn View,
        parameter: Option<ParameterRecord>,
    ) -> Result<SelectedVersion, SsmError> {
        let name = self.name.as_str();
        let parameter = parameter.ok_or(SsmError::ParameterNotFound)?;
        let absent = |what: String| SsmError::VersionNotFound { what, name: name.to_owned() };
        let (number, text) = match &self.selector {
            Selector::Newest => return Ok(SelectedVersion::newest(parameter)),
            Selector::Version(number) => (*number, number.to_string()),
            Selector::Label(label) => match parameter.labels.get(label) {
                Some(number) => (*number, label.clone()),
                None => return Err(absent(format!("label {label}"))),
            },
        };

        let found = SelectedVersion::numbered(view, &self.account, parameter, number);
        let found = found.ok_or_else(|| absent(format!("version {number}")))?;
        Ok(SelectedVersion { selector: Some(format!(":{text}")), ..found })
    }
}

/// Returns the ARN of the parameter that a string from `caller` refers to, and its version or label. `None` if it names no parameter.
pub fn parameter_arn(text: &str, region: &Region, caller: &AccountId) -> Option<(Arn, Option<String>)> {
    let reference = Reference::read(text, region, caller).ok()?;
    let selector = match &reference.selector {
        Selector::Newest => None,
        Selector::Version(number) => Some(number.to_string()),
        Selector::Label(label) => Some(label.clone()),
    };
    Some((reference.arn(region).into(), selector))
}

/// Returns `/name` or `/name:selector` from the ARN of a parameter in this Region.
fn name_in_arn(arn: &Arn, region: &Region) -> Result<String, SsmError> {
    let kind = arn.resource().split(['/', ':']).next().unwrap_or_default();
    if arn.service() != "ssm" || kind != "parameter" {
        return Err(SsmError::IncorrectResourceType { kind: kind.to_owned(), arn: arn.to_string() });
    }
    if arn.region() != region.as_str() || arn.partition() != Partition::of(region).as_str() {
        return Err(SsmError::IncorrectRegion { arn: arn.to_string() });
    }

    let name = arn.resource().strip_prefix(kind).filter(|name| name.starts_with('/'));
    name.map(str::to_owned).ok_or(SsmError::ParameterNotFound)
}

/// Splits a reference into the name and the optional selector.
pub(crate) fn split(text: &str) -> Result<(&str, Option<&str>), SsmError> {
    let Some((name, selector)) = text.split_once(':') else { return Ok((text, None)) };
    if selector.is_empty() || selector.contains(':') {
        let message = "Invalid parameter name. Please use correct syntax for referencing a version/label \
                       <name>:<version/label>";
        return Err(SsmError::validation(message));
    }
    Ok((name, Some(selector)))
}

impl Selector {
    fn of(text: &str) -> Self {
        // Digits only. Rust's parser also accepts a leading plus sign.
        if text.bytes().all(|byte| byte.is_ascii_digit())
            && let Ok(number) = text.parse()
        {
            return Self::Version(number);
        }
        Self::Label(text.to_owned())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, call_of};
    use expect_test::{Expect, expect};

    fn check(text: &str, expected: Expect) {
        let call = call_of(ACCOUNT);
        let response = match Reference::parse(text, &call) {
            Ok(reference) => format!("{} {:?}", reference.arn(&call.region), reference.selector),
            Err(error) => format!("{error:?}"),
        };
        expected.assert_eq(&response);
    }

    #[test]
    fn names_and_arns_carry_selectors() {
        check("x", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x Newest"]);
        check(" x:prod ", expect![[r#"arn:aws:ssm:us-east-1:111122223333:parameter/x Label("prod")"#]]);
        check("/a/b:3", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/a/b Version(3)"]);
        check("x:prod", expect![[r#"arn:aws:ssm:us-east-1:111122223333:parameter/x Label("prod")"#]]);
        check(
            "arn:aws:ssm:us-east-1:111122223333:parameter/x",
            expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x Newest"],
        );
        check(
            "arn:aws:ssm:us-east-1:444455556666:parameter/a/b:7",
            expect!["arn:aws:ssm:us-east-1:444455556666:parameter/a/b Version(7)"],
        );
        check(
            "x:1:2",
            expect![[
                r#"Validation("Invalid parameter name. Please use correct syntax for referencing a version/label <name>:<version/label>")"#
            ]],
        );
        check(
            "x:",
            expect![[
                r#"Validation("Invalid parameter name. Please use correct syntax for referencing a version/label <name>:<version/label>")"#
            ]],
        );
        check("x:+1", expect![[r#"arn:aws:ssm:us-east-1:111122223333:parameter/x Label("+1")"#]]);
        check(
            " arn:aws:ssm:us-east-1:111122223333:parameter/x:2 ",
            expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x Version(2)"],
        );
        check(
            "arn:aws-cn:ssm:us-east-1:111122223333:parameter/x",
            expect![[r#"IncorrectRegion { arn: "arn:aws-cn:ssm:us-east-1:111122223333:parameter/x" }"#]],
        );
        check(
            "arn:aws:ssm:eu-west-1:111122223333:parameter/x",
            expect![[r#"IncorrectRegion { arn: "arn:aws:ssm:eu-west-1:111122223333:parameter/x" }"#]],
        );
        check(
            "arn:aws:ssm:us-east-1:111122223333:document/x",
            expect![[
                r#"IncorrectResourceType { kind: "document", arn: "arn:aws:ssm:us-east-1:111122223333:document/x" }"#
            ]],
        );
        check("arn:aws:ssm:us-east-1::parameter/x", expect!["ParameterNotFound"]);
        check(
            "arn:aws:ssm:us-east-1::parameter/aws/service/x",
            expect!["arn:aws:ssm:us-east-1::parameter/aws/service/x Newest"],
        );
        check("arn:aws:ssm", expect!["ParameterNotFound"]);
    }
}
