//! Names in GetParameter and GetParameters. They name a parameter or a secret of Secrets Manager.

use crate::public_parameter::is_public;
use crate::read_permit::ReadPermit;
use crate::referenced_secret::SecretReference;
use crate::selector::Reference;
use crate::tables::ParameterRecord;
use crate::{Ssm, SsmError};
use operation::{Call, Conditions, Resource};
use proto::ssm::v1::Parameter;
use state_machine::View;

/// The resource behind a name.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RequestedName {
    /// A parameter.
    Parameter(Reference),
    /// A secret.
    Secret(SecretReference),
}

impl RequestedName {
    /// Reads a name.
    fn parse(text: &str, call: &Call) -> Result<Self, SsmError> {
        match SecretReference::parse(text)? {
            Some(secret) => Ok(Self::Secret(secret)),
            None => {
                let reference = Reference::parse(text, call)?;
                // Other names that begin with `aws` are reserved. This checks the name only, not the caller.
                if !is_public(reference.name.as_str()) {
                    reference.name.check_no_aws_prefix()?;
                }
                Ok(Self::Parameter(reference))
            }
        }
    }

    /// Rejects a caller who may not read it by `action`. Returns the parameter; `None` for a secret or a missing parameter.
    pub(crate) fn check(
        &self,
        ssm: &Ssm,
        view: &dyn View,
        call: &Call,
        action: &'static str,
    ) -> Result<Option<(ParameterRecord, ReadPermit)>, SsmError> {
        match self {
            Self::Parameter(reference) => ssm.permit_read(view, call, action, reference),
            Self::Secret(reference) => {
                ssm.check_named(view, call, action, Resource::untagged(&reference.arn(call)))?;
                Ok(None)
            }
        }
    }
}

impl Ssm {
    /// Reads the name in a request for `action`. Before AWS rejects a malformed name, it asks for the permission to all
    /// resources of the account: <https://github.com/ClarkSource/k8t/issues/46>.
    pub(crate) async fn parse_named(
        &self,
        call: &Call,
        action: &'static str,
        text: &str,
    ) -> Result<RequestedName, SsmError> {
        let named = RequestedName::parse(text, call);
        if matches!(named, Err(SsmError::Validation(_) | SsmError::HierarchyLevels)) {
            let view = self.read(call).await?;
            let any = call.all_resources("ssm", "*");
            self.check(&view, call, action, &any, Conditions::NONE)?;
        }
        named
    }

    /// The parameter or secret in the wire format. `parameter` is the result of [`RequestedName::check`].
    pub(crate) async fn show_named(
        &self,
        view: &dyn View,
        call: &Call,
        named: &RequestedName,
        parameter: Option<(ParameterRecord, ReadPermit)>,
        decrypted: bool,
    ) -> Result<Parameter, SsmError> {
        match named {
            RequestedName::Parameter(reference) => {
                let (parameter, permit) = parameter.ok_or(SsmError::ParameterNotFound)?;
                let found = reference.find(view, Some(parameter))?;
                let shown = self.show(view, call, &permit, &found, decrypted).await?;
                // `x` and `/x` are the same parameter. The response echoes the request's spelling.
                let name = reference.name_as_given().map(str::to_owned).or(shown.name);
                Ok(Parameter { name, ..shown })
            }
            // Boxed, so that reads of plain parameters do not copy and wipe this future's state.
            RequestedName::Secret(reference) => Box::pin(self.show_secret(call, reference, decrypted)).await,
        }
    }
}
