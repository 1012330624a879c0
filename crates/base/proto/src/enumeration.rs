//! AWS's strings for the values of enumerations.

/// An enumeration of the API. A value is a number in protobuf, and AWS's string in JSON and in error messages.
pub trait Enumeration: Copy + TryFrom<i32> + Into<i32> {
    /// AWS's strings by number. Empty for numbers without a value: 0, and values that the model no longer has.
    const NAMES: &'static [&'static str];

    /// Returns AWS's string; empty for the unspecified value.
    fn aws_name(self) -> &'static str {
        Self::name_of(self.into()).unwrap_or_default()
    }

    /// Returns the value with this string.
    fn from_aws_name(name: &str) -> Option<Self> {
        // An empty string would match a number without a value.
        if name.is_empty() {
            return None;
        }
        let number = Self::NAMES.iter().position(|known| *known == name)?;
        Self::try_from(i32::try_from(number).ok()?).ok()
    }

    /// Returns AWS's string for the number of a value.
    fn name_of(number: i32) -> Option<&'static str> {
        let name = Self::NAMES.get(usize::try_from(number).ok()?)?;
        (!name.is_empty()).then_some(*name)
    }
}
