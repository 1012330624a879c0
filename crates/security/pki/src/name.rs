//! Names of subjects, as the API has them.
//!
//! <https://docs.aws.amazon.com/privateca/latest/APIReference/API_ASN1Subject.html>

use crate::Malformed;
use der::asn1::{Any, BmpString, Ia5StringRef, ObjectIdentifier, PrintableStringRef, Utf8StringRef};
use der::{Decode, Encode, Tag, Tagged as _};
use proto::acmpca::v1::{Asn1Subject, CustomAttribute};
use x509_cert::attr::AttributeTypeAndValue;
use x509_cert::name::{Name, RdnSequence, RelativeDistinguishedName};

/// Attributes whose values are PrintableStrings (RFC 5280, appendix A.1): country, serial number, qualifier.
const PRINTABLE: [&str; 3] = ["2.5.4.6", "2.5.4.5", "2.5.4.46"];
/// Attributes that have names in RFC 2253: CN, L, ST, O, OU, C, STREET, DC, UID.
const NAMED: [&str; 9] = [
    "2.5.4.3",
    "2.5.4.7",
    "2.5.4.8",
    "2.5.4.10",
    "2.5.4.11",
    "2.5.4.6",
    "2.5.4.9",
    "0.9.2342.19200300.100.1.25",
    "0.9.2342.19200300.100.1.1",
];
/// Attributes whose values are IA5Strings: e-mail address, domain component.
const IA5: [&str; 2] = ["1.2.840.113549.1.9.1", "0.9.2342.19200300.100.1.25"];

/// The distinguished name of a subject, in AWS's order.
///
/// # Errors
/// [`Malformed`] for custom attributes beside others, an invalid identifier, or characters that an attribute cannot have.
pub fn subject(subject: &Asn1Subject) -> Result<Name, Malformed> {
    let standard = [
        ("2.5.4.6", &subject.country),
        ("2.5.4.10", &subject.organization),
        ("2.5.4.11", &subject.organizational_unit),
        ("2.5.4.46", &subject.distinguished_name_qualifier),
        ("2.5.4.8", &subject.state),
        ("2.5.4.3", &subject.common_name),
        ("2.5.4.5", &subject.serial_number),
        ("2.5.4.7", &subject.locality),
        ("2.5.4.12", &subject.title),
        ("2.5.4.4", &subject.surname),
        ("2.5.4.42", &subject.given_name),
        ("2.5.4.43", &subject.initials),
        ("2.5.4.65", &subject.pseudonym),
        ("2.5.4.44", &subject.generation_qualifier),
    ];
    let given = standard.into_iter().filter_map(|(oid, value)| Some((oid, value.as_deref()?)));
    let given: Vec<_> = given.filter(|(_, value)| !value.is_empty()).collect();
    if !given.is_empty() && !subject.custom_attributes.is_empty() {
        return Err(Malformed::new("Custom attributes cannot be used in combination with standard attributes."));
    }

    let custom = |custom: &CustomAttribute| attribute(custom.object_identifier(), custom.value());
    let attributes: Vec<_> = match subject.custom_attributes.as_slice() {
        [] => given.into_iter().map(|(oid, value)| attribute(oid, value)).collect::<Result<_, _>>()?,
        attributes => attributes.iter().map(custom).collect::<Result<_, _>>()?,
    };

    let names = attributes.into_iter().map(|attribute| RelativeDistinguishedName::try_from(vec![attribute]));
    let names: Vec<_> = names.collect::<Result<_, _>>()?;
    Ok(Name::from_der(&RdnSequence::from(names).to_der()?)?)
}

fn attribute(oid: &str, value: &str) -> Result<AttributeTypeAndValue, Malformed> {
    let invalid = |_| Malformed::new(format!("The value of the subject attribute {oid} has an invalid character."));
    let value = if PRINTABLE.contains(&oid) {
        Any::from(PrintableStringRef::new(value).map_err(invalid)?)
    } else if IA5.contains(&oid) {
        Any::from(Ia5StringRef::new(value).map_err(invalid)?)
    } else {
        Any::from(Utf8StringRef::new(value).map_err(invalid)?)
    };
    Ok(AttributeTypeAndValue { oid: identifier(oid)?, value })
}

/// The form in which names are compared (RFC 5280, 7.1): UTF8Strings in lower case, with single spaces between words. As in OpenSSL,
/// Unicode is not normalized.
pub(crate) fn canonical(name: &Name) -> der::Result<Name> {
    let mut rdns = Vec::new();
    for rdn in name.iter_rdn() {
        let attributes: Vec<_> = rdn.iter().map(canonical_attribute).collect::<der::Result<_>>()?;
        rdns.push(RelativeDistinguishedName::try_from(attributes)?);
    }
    Name::from_der(&RdnSequence::from(rdns).to_der()?)
}

fn canonical_attribute(attribute: &AttributeTypeAndValue) -> der::Result<AttributeTypeAndValue> {
    let Some(text) = decode_string(&attribute.value) else { return Ok(attribute.clone()) };
    let folded = text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase();
    Ok(AttributeTypeAndValue { oid: attribute.oid, value: Any::from(Utf8StringRef::new(&folded)?) })
}

/// `None` if the value is not a valid string.
pub(crate) fn decode_string(value: &Any) -> Option<String> {
    let bytes = value.value();
    match value.tag() {
        Tag::Utf8String => String::from_utf8(bytes.to_vec()).ok(),
        // In practice, a TeletexString is in Latin-1. The others are in ASCII.
        Tag::PrintableString | Tag::Ia5String | Tag::VisibleString | Tag::TeletexString => {
            Some(bytes.iter().copied().map(char::from).collect())
        }
        Tag::BmpString => value.decode_as::<BmpString>().ok().map(|text| text.to_string()),
        _ => None,
    }
}

/// A name as text (RFC 2253): the last part first, and DER for the attributes that have no name there.
pub fn rfc2253(name: &Name) -> String {
    let mut parts = Vec::new();
    for rdn in name.iter_rdn() {
        let attributes: Vec<_> = rdn.iter().map(format_attribute).collect();
        parts.push(attributes.join("+"));
    }
    parts.reverse();
    parts.join(",")
}

fn format_attribute(attribute: &AttributeTypeAndValue) -> String {
    let has_short_name = NAMED.contains(&attribute.oid.to_string().as_str());
    match attribute.value.to_der() {
        Ok(der) if !has_short_name => format!("{}=#{}", attribute.oid, hex::encode(der)),
        _ => attribute.to_string(),
    }
}

/// An object identifier of a request.
pub(crate) fn identifier(text: &str) -> Result<ObjectIdentifier, Malformed> {
    text.parse().map_err(|_| Malformed::new(format!("{text} is not a valid object identifier.")))
}
