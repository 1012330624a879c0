//! Numbers with AWS's precision: six decimal places, from minus to plus five billion.

/// Maximum absolute value for comparisons.
const NUMBER_MAX: f64 = 5e9;

/// A number of a pattern or an event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Number {
    /// As it was written.
    text: String,
    /// Its value in millionths. `None` outside the range, as for an account id.
    pub millionths: Option<i64>,
}

impl Number {
    pub fn new(text: String) -> Self {
        let value = text.parse::<f64>().ok().filter(|value| value.abs() <= NUMBER_MAX);
        #[allow(clippy::cast_possible_truncation, reason = "the range was checked")]
        let millionths = value.map(|value| (value * 1e6).round() as i64);
        Self { text, millionths }
    }

    /// Returns true if both numbers have the same value or the same text.
    pub fn equals(&self, other: &Self) -> bool {
        self.text == other.text || self.millionths.is_some() && self.millionths == other.millionths
    }
}

/// An interval of numbers in millionths.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Range {
    pub min: i64,
    pub max: i64,
}

impl Range {
    pub const ALL: Self = Self { min: i64::MIN, max: i64::MAX };

    pub fn has(self, number: &Number) -> bool {
        number.millionths.is_some_and(|value| (self.min..=self.max).contains(&value))
    }
}
