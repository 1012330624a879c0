//! Permits to read the values of a parameter. Decrypting a SecureString needs one, and only this file creates them.
//!
//! The permission to use the KMS key is not enough, because every principal of the account may use the default key.

use crate::parameter_name::arn_of;
use crate::path::ParameterPath;
use crate::selector::Reference;
use crate::tables::ParameterRecord;
use crate::{Ssm, SsmError};
use operation::{Call, ResourceArn};
use state_machine::View;

/// The proof that the caller may read one parameter. A SecureString is bound to its ARN, so the permit decrypts no other.
pub(crate) struct ReadPermit(ResourceArn);

impl ReadPermit {
    /// The parameter's ARN.
    pub(crate) fn arn(&self) -> &ResourceArn {
        &self.0
    }
}

impl Ssm {
    /// Authorizes a read by `action`. Returns the parameter with its permit; `None` if it does not exist.
    pub(crate) fn permit_read(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        reference: &Reference,
    ) -> Result<Option<(ParameterRecord, ReadPermit)>, SsmError> {
        let found = self.readable_parameter(view, call, action, &reference.account, &reference.name)?;
        Ok(found.map(|parameter| (parameter, ReadPermit(reference.arn(&call.region)))))
    }

    /// Authorizes GetParametersByPath to return these parameters, and pairs each with its permit. As in AWS, the path's permission
    /// covers them, unless it is that of an access grant: see [`crate::bypass`].
    ///
    /// <https://docs.aws.amazon.com/systems-manager/latest/APIReference/API_GetParametersByPath.html>
    pub(crate) fn permit_path(
        &self,
        view: &dyn View,
        call: &Call,
        path: &ParameterPath,
        recursive: bool,
        parameters: Vec<ParameterRecord>,
    ) -> Result<Vec<(ParameterRecord, ReadPermit)>, SsmError> {
        self.check_path(view, call, path, recursive, &parameters)?;
        let with_permit = |parameter: ParameterRecord| {
            let permit = ReadPermit(arn_of(&call.region, &call.caller.account, &parameter.name));
            (parameter, permit)
        };
        Ok(parameters.into_iter().map(with_permit).collect())
    }
}
