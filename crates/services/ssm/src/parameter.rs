//! Parameters in the wire format.

use crate::read_permit::ReadPermit;
use crate::selector::SelectedVersion;
use crate::tables::{ParameterType, VersionRecord};
use crate::{Ssm, SsmError, history};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD as BASE64;
use operation::{Call, ValueAccess};
use proto::ssm::v1::Parameter;
use proto::timestamp;
use state_machine::View;

impl Ssm {
    /// The parameter with its value. SecureStrings are returned as plaintext if `with_decryption`, otherwise as base64
    /// ciphertext.
    pub(crate) async fn show(
        &self,
        view: &dyn View,
        call: &Call,
        permit: &ReadPermit,
        selected: &SelectedVersion,
        with_decryption: bool,
    ) -> Result<Parameter, SsmError> {
        let SelectedVersion { parameter, version, selector } = selected;
        let value = self.value(view, call, permit, version, with_decryption).await?;
        Ok(Parameter {
            name: Some(parameter.name.clone()),
            r#type: Some(public_type(version.r#type()).into()),
            value: Some(value),
            version: Some(public_version(version.version)),
            selector: selector.clone(),
            source_result: None,
            last_modified_date: Some(timestamp(version.modified_at)),
            arn: Some(permit.arn().to_string()),
            data_type: Some(version.data_type.clone()),
        })
    }

    /// The value of one version.
    pub(crate) async fn value(
        &self,
        view: &dyn View,
        call: &Call,
        permit: &ReadPermit,
        version: &VersionRecord,
        with_decryption: bool,
    ) -> Result<String, SsmError> {
        let is_ciphertext = version.r#type() == ParameterType::SecureString && !with_decryption;
        let access = if is_ciphertext { ValueAccess::ReadCiphertext } else { ValueAccess::Read };
        history::record_version(call, permit.arn(), Some(version.version), version.r#type(), access);

        match (version.r#type(), with_decryption) {
            // Boxed, so that reads of other parameters do not copy and wipe the state of a decryption.
            (ParameterType::SecureString, true) => Box::pin(self.decrypt(view, call, permit, version)).await,
            (ParameterType::SecureString, false) => Ok(BASE64.encode(&version.value)),
            _ => Ok(String::from_utf8(version.value.clone()).expect("values in the clear are text")),
        }
    }
}

/// A stored type in the wire format.
pub(crate) fn public_type(stored: ParameterType) -> proto::ssm::v1::ParameterType {
    match stored {
        ParameterType::String | ParameterType::Unspecified => proto::ssm::v1::ParameterType::String,
        ParameterType::StringList => proto::ssm::v1::ParameterType::StringList,
        ParameterType::SecureString => proto::ssm::v1::ParameterType::SecureString,
    }
}

/// A type in the stored format; `None` for an unknown number.
pub(crate) fn stored_type(public: i32) -> Option<ParameterType> {
    match proto::ssm::v1::ParameterType::try_from(public).ok()? {
        proto::ssm::v1::ParameterType::Unspecified => None,
        proto::ssm::v1::ParameterType::String => Some(ParameterType::String),
        proto::ssm::v1::ParameterType::StringList => Some(ParameterType::StringList),
        proto::ssm::v1::ParameterType::SecureString => Some(ParameterType::SecureString),
    }
}

/// A version number in the wire format.
pub(crate) fn public_version(version: u64) -> i64 {
    i64::try_from(version).expect("versions are counted one by one")
}
