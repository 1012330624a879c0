//! The rules for the names in a new certificate (RFC 5280, 4.2.1.6), whichever source they come from.
//!
//! A client that reads names as C strings takes `bank.example\0.other.example` for `bank.example`, so no name may have a NUL.

use crate::Malformed;
use crate::name::decode_string;
use der::oid::AssociatedOid;
use der::{Decode, Encode};
use x509_cert::ext::Extension;
use x509_cert::ext::pkix::name::GeneralName;
use x509_cert::ext::pkix::{IssuerAltName, SubjectAltName};
use x509_cert::name::Name;

/// The lengths of IPv4 and IPv6 addresses, in bytes.
const ADDRESS_BYTES: [usize; 2] = [4, 16];

/// Checks the subject, and the alternative names of the subject and of the issuer.
pub(crate) fn check_names(subject: &Name, extensions: &[Extension]) -> Result<(), Malformed> {
    if has_nul(subject) {
        return Err(Malformed::new("The subject must not have a NUL character."));
    }

    for extension in extensions {
        if [SubjectAltName::OID, IssuerAltName::OID].contains(&extension.extn_id) {
            check_alternative_names(extension.extn_value.as_bytes())?;
        }
    }
    Ok(())
}

fn check_alternative_names(encoded: &[u8]) -> Result<(), Malformed> {
    let not_der = || Malformed::new("The alternative names are not valid DER.");
    let names = Vec::<GeneralName>::from_der(encoded).map_err(|_| not_der())?;
    // The decoder tolerates some encodings that are not DER, and the certificate gets the bytes as they are.
    if names.to_der()? != encoded {
        return Err(not_der());
    }

    if names.is_empty() {
        return Err(Malformed::new("The list of alternative names must not be empty."));
    }
    names.iter().try_for_each(check_alternative_name)
}

fn check_alternative_name(name: &GeneralName) -> Result<(), Malformed> {
    match name {
        GeneralName::DnsName(text) | GeneralName::Rfc822Name(text) | GeneralName::UniformResourceIdentifier(text) => {
            check_string(text.as_str())
        }
        GeneralName::OtherName(other) => decode_string(&other.value).map_or(Ok(()), |text| check_string(&text)),
        GeneralName::EdiPartyName(party) => {
            let mut parts = party.name_assigner.iter().chain([&party.party_name]);
            parts.try_for_each(|part| check_string(&part.value()))
        }
        GeneralName::DirectoryName(directory) if directory.is_empty() => Err(empty_name()),
        GeneralName::DirectoryName(directory) if has_nul(directory) => Err(name_with_nul()),
        GeneralName::IpAddress(address) if !ADDRESS_BYTES.contains(&address.as_bytes().len()) => {
            Err(Malformed::new("An IP address in the alternative names must have 4 or 16 bytes."))
        }
        GeneralName::DirectoryName(_) | GeneralName::IpAddress(_) | GeneralName::RegisteredId(_) => Ok(()),
    }
}

fn check_string(text: &str) -> Result<(), Malformed> {
    if text.trim().is_empty() {
        return Err(empty_name());
    }
    if text.contains('\0') {
        return Err(name_with_nul());
    }
    Ok(())
}

fn has_nul(name: &Name) -> bool {
    name.iter().filter_map(|attribute| decode_string(&attribute.value)).any(|text| text.contains('\0'))
}

fn empty_name() -> Malformed {
    Malformed::new("An alternative name must not be empty.")
}

fn name_with_nul() -> Malformed {
    Malformed::new("An alternative name must not have a NUL character.")
}
