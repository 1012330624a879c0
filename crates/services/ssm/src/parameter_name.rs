//! Names of parameters.
//!
//! Rules: <https://docs.aws.amazon.com/systems-manager/latest/userguide/sysman-paramstore-su-create.html#sysman-parameter-name-constraints>

use crate::SsmError;
use crate::limits::{LEVELS_MAX, NAME_WITH_ARN_CHARS_MAX};
use crate::public_parameter::is_public;
use crate::tables::canonical;
use operation::{ResourceArn, ResourceType};
use state_machine::{AccountId, Region};

/// AWS's message for a name with invalid characters or a reserved prefix.
const MALFORMED_MESSAGE: &str = "Parameter name: can't be prefixed with \"ssm\" (case-insensitive). If formed as a path, it can consist \
                    of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and \
                    the following 3 symbols .-_";

/// AWS's message for an ARN where only a name is accepted.
const ARN: &str = "Parameter ARN is not supported for this operation.";

/// A well-formed name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ParameterName(String);

impl ParameterName {
    /// Reads the name of an existing parameter.
    pub(crate) fn parse(text: &str) -> Result<Self, SsmError> {
        let text = text.trim_matches(' ');
        Self::check_no_arn(text)?;

        let levels: Vec<&str> = text.strip_prefix('/').unwrap_or(text).split('/').collect();
        if !levels.iter().copied().all(is_path_segment) || !is_qualified(text) {
            return Err(SsmError::validation(MALFORMED_MESSAGE));
        }
        if levels.len() > LEVELS_MAX + 1 {
            return Err(SsmError::HierarchyLevels);
        }
        Ok(Self(text.to_owned()))
    }

    /// Rejects an ARN where only a name is accepted.
    pub(crate) fn check_no_arn(text: &str) -> Result<(), SsmError> {
        if text.trim_matches(' ').starts_with("arn:") { Err(SsmError::validation(ARN)) } else { Ok(()) }
    }

    /// Reads the name of a new parameter.
    pub(crate) fn parse_new(text: &str, region: &Region, account: &AccountId) -> Result<Self, SsmError> {
        if !is_qualified(text.trim_matches(' ')) {
            return Err(SsmError::validation("Parameter name must be a fully qualified name."));
        }

        let name = Self::parse(text)?;
        name.check_not_reserved()?;
        if name.arn(region, account).as_str().chars().count() > NAME_WITH_ARN_CHARS_MAX {
            let message = format!(
                "Parameter name: must not be longer than {NAME_WITH_ARN_CHARS_MAX} characters, the ARN before it included."
            );
            return Err(SsmError::validation(message));
        }
        Ok(name)
    }

    /// Rejects names that begin with `aws` or `ssm`. The cases differ only in their error.
    fn check_not_reserved(&self) -> Result<(), SsmError> {
        let canonical = canonical(&self.0).to_ascii_lowercase();
        let begins_with_aws = canonical.starts_with("/aws");
        if !begins_with_aws && !canonical.starts_with("/ssm") {
            return Ok(());
        }

        let is_path = self.0.matches('/').count() > 1;
        if !is_path {
            let message = "Parameter name: can't be prefixed with \"aws\" or \"ssm\" (case-insensitive).";
            return Err(SsmError::validation(message));
        }
        if begins_with_aws { self.check_no_aws_prefix() } else { Err(SsmError::validation(MALFORMED_MESSAGE)) }
    }

    /// Rejects a name that begins with `aws`.
    pub(crate) fn check_no_aws_prefix(&self) -> Result<(), SsmError> {
        let name = self.0.trim_start_matches('/');
        if name.to_ascii_lowercase().starts_with("aws") {
            return Err(SsmError::ReservedName { name: name.to_owned() });
        }
        Ok(())
    }

    /// As in the request: `x` or `/x`.
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    /// The parameter's ARN, which is the same for `x` and `/x`.
    pub(crate) fn arn(&self, region: &Region, account: &AccountId) -> ResourceArn {
        arn_of(region, account, &self.0)
    }
}

/// The ARN of the parameter that is stored under `name`.
pub(crate) fn arn_of(region: &Region, account: &AccountId, name: &str) -> ResourceArn {
    let kind = ResourceType::Parameter;
    let levels = name.strip_prefix('/').unwrap_or(name);
    if is_public(name) {
        ResourceArn::public(kind, region, levels)
    } else {
        ResourceArn::new(kind, region, account, levels)
    }
}

/// A name with several levels must begin with a slash.
fn is_qualified(text: &str) -> bool {
    text.starts_with('/') || !text.contains('/')
}

/// Whether a part between slashes has only valid characters.
pub(crate) fn is_path_segment(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|b| b.is_ascii_alphanumeric() || b"._-".contains(&b))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::{ACCOUNT, call_of};
    use expect_test::{Expect, expect};

    fn check(text: &str, expected: Expect) {
        let call = call_of(ACCOUNT);
        let response = match ParameterName::parse_new(text, &call.region, &call.caller.account) {
            Ok(name) => name.arn(&call.region, &call.caller.account).to_string(),
            Err(error) => error.to_string(),
        };
        expected.assert_eq(&response);
    }

    #[test]
    fn names_make_arns_without_a_double_slash() {
        check("x", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x"]);
        check("/x", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x"]);
        check(" x ", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/x"]);
        check("/a/b/c", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/a/b/c"]);
        check("A.b-c_9", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/A.b-c_9"]);
        check(
            "/1/2/3/4/5/6/7/8/9/10/11/12/13/14/15/16",
            expect!["arn:aws:ssm:us-east-1:111122223333:parameter/1/2/3/4/5/6/7/8/9/10/11/12/13/14/15/16"],
        );
        check("laws", expect!["arn:aws:ssm:us-east-1:111122223333:parameter/laws"]);
    }

    #[test]
    fn other_names_are_rejected_with_aws_messages() {
        check(
            "",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check(
            "/",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check("a/b", expect!["Parameter name must be a fully qualified name."]);
        check(
            "/a//b",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check(
            "/a/",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check(
            "a b",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check(
            "a:1",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check(
            "ä",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check("/1/2/3/4/5/6/7/8/9/10/11/12/13/14/15/16/17", expect!["A hierarchy can have a maximum of 15 levels."]);
        check("aws", expect![[r#"Parameter name: can't be prefixed with "aws" or "ssm" (case-insensitive)."#]]);
        check("/AWSx", expect![[r#"Parameter name: can't be prefixed with "aws" or "ssm" (case-insensitive)."#]]);
        check("ssm.x", expect![[r#"Parameter name: can't be prefixed with "aws" or "ssm" (case-insensitive)."#]]);
        check(
            "/SSM/x",
            expect![[
                r#"Parameter name: can't be prefixed with "ssm" (case-insensitive). If formed as a path, it can consist of sub-paths divided by slash symbol; each sub-path can be formed as a mix of letters, numbers and the following 3 symbols .-_"#
            ]],
        );
        check("/aws/x", expect!["No access to reserved parameter name: aws/x."]);
        check(
            &"x".repeat(967),
            expect!["Parameter name: must not be longer than 1011 characters, the ARN before it included."],
        );
    }

    #[test]
    fn invalid_names_in_lookups_get_the_same_message() {
        for text in ["x/y", "/x//y", "x//y", "/x/", "/", "a b"] {
            assert_eq!(ParameterName::parse(text), Err(SsmError::validation(MALFORMED_MESSAGE)), "{text}");
        }
        let arn = "arn:aws:ssm:us-east-1:111122223333:parameter/x";
        assert_eq!(ParameterName::parse(arn), Err(SsmError::validation(ARN)));
    }

    #[test]
    fn the_longest_name_fills_its_bound_with_the_arn_before_it() {
        let call = call_of(ACCOUNT);
        let name = ParameterName::parse_new(&"x".repeat(966), &call.region, &call.caller.account).expect("it fits");
        assert_eq!(name.arn(&call.region, &call.caller.account).to_string().len(), NAME_WITH_ARN_CHARS_MAX);
    }
}
