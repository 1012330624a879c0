//! The values that expressions evaluate to.

use crate::Problem;
use crate::document::{Content, Node, is_null};
use crate::limits::VALUE_BYTES;

/// Stands in for a string that is not known. It is as long as an ARN, so that the limit on expansion holds before anything is created.
const PLACEHOLDER_BYTES: usize = 128;

/// A value. It may be a secret, so it has no Debug.
#[derive(Clone, PartialEq)]
pub(crate) enum Value {
    /// A string, number or boolean. `is_plain` means without quotes in the template.
    Scalar {
        text: String,
        is_plain: bool,
    },
    List(Vec<Value>),
    Map(Vec<(String, Value)>),
    /// `AWS::NoValue`. Lists and maps leave it out.
    Absent,
    /// The result of a function whose arguments are not known yet. It may be a string or a list.
    Unknown,
}

/// What a value passes on to every value that is computed from it.
#[derive(Clone, Copy, Default, PartialEq)]
pub(crate) struct Marks {
    /// Only known when a resource exists, or when a dynamic reference is resolved.
    pub(crate) is_later: bool,
    /// The cluster showed it once, when it created a resource.
    pub(crate) is_withheld: bool,
    pub(crate) is_secret: bool,
}

/// A value with its marks.
#[derive(Clone, PartialEq)]
pub(crate) struct Evaluated {
    /// Contains placeholders if it is not known.
    pub(crate) value: Value,
    pub(crate) marks: Marks,
}

impl Marks {
    pub(crate) fn add(&mut self, other: Self) {
        self.is_later |= other.is_later;
        self.is_withheld |= other.is_withheld;
        self.is_secret |= other.is_secret;
    }

    pub(crate) fn is_known(self) -> bool {
        !self.is_later && !self.is_withheld
    }
}

impl Evaluated {
    pub(crate) fn public(value: Value) -> Self {
        Self { value, marks: Marks::default() }
    }

    pub(crate) fn later() -> Self {
        Self { value: Value::placeholder(), marks: Marks { is_later: true, ..Marks::default() } }
    }
}

impl Value {
    pub(crate) fn text(text: impl Into<String>) -> Self {
        Self::Scalar { text: text.into(), is_plain: false }
    }

    /// A number or boolean.
    pub(crate) fn plain(value: impl ToString) -> Self {
        Self::Scalar { text: value.to_string(), is_plain: true }
    }

    pub(crate) fn placeholder() -> Self {
        Self::text("?".repeat(PLACEHOLDER_BYTES))
    }

    /// A node as it is written, without evaluating functions.
    pub(crate) fn literal(node: Node) -> Self {
        match node.content {
            Content::Scalar { text, is_plain } => Self::Scalar { text, is_plain },
            Content::List(list) => Self::List(list.into_iter().map(Self::literal).collect()),
            Content::Map(map) => {
                Self::Map(map.into_iter().map(|entry| (entry.name, Self::literal(entry.value))).collect())
            }
        }
    }

    /// What a copy counts towards the limit on expansion.
    pub(crate) fn size(&self) -> usize {
        match self {
            Self::Scalar { text, .. } => text.len(),
            Self::List(list) => list.iter().map(|value| VALUE_BYTES + value.size()).sum(),
            Self::Map(map) => map.iter().map(|(name, value)| VALUE_BYTES + name.len() + value.size()).sum(),
            Self::Absent => 0,
            Self::Unknown => PLACEHOLDER_BYTES,
        }
    }

    /// The text of a scalar. `AWS::NoValue` is empty.
    pub(crate) fn into_text(self) -> Result<String, Problem> {
        match self {
            Self::Scalar { text, is_plain: true } if is_null(&text) => {
                Err(Problem::new(0, format!("a text is expected, and {text} without quotes is null")))
            }
            Self::Scalar { text, .. } => Ok(text),
            Self::Absent => Ok(String::new()),
            Self::Unknown => Self::placeholder().into_text(),
            Self::List(_) | Self::Map(_) => Err(Problem::new(0, "a text is expected")),
        }
    }

    pub(crate) fn into_list(self) -> Result<Vec<Self>, Problem> {
        match self {
            Self::List(list) => Ok(list),
            _ => Err(Problem::new(0, "a list is expected")),
        }
    }

    pub(crate) fn into_flag(self) -> Result<bool, Problem> {
        let flag = self.into_text().ok().and_then(|text| crate::property::flag(&text));
        flag.ok_or_else(|| Problem::new(0, "a condition is expected"))
    }

    pub(crate) fn into_number(self) -> Result<u32, Problem> {
        self.into_text()?.parse().map_err(|_| Problem::new(0, "a non-negative whole number is expected"))
    }

    /// Compares as `Fn::Equals`. YAML has several spellings of a boolean.
    pub(crate) fn equals(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Scalar { text, is_plain }, Self::Scalar { text: other, is_plain: is_other_plain }) => {
                let is_flag = |flag: &str| text.eq_ignore_ascii_case(flag) && other.eq_ignore_ascii_case(flag);
                text == other || ((*is_plain || *is_other_plain) && (is_flag("true") || is_flag("false")))
            }
            (Self::List(list), Self::List(other)) => {
                list.len() == other.len() && list.iter().zip(other).all(|(one, other)| one.equals(other))
            }
            (Self::Absent, Self::Absent) => true,
            _ => false,
        }
    }
}
