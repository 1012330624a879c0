//! Patterns: strings of a policy with wildcards and policy variables.
//!
//! The value of a variable is plain text: a `*` in it matches only a `*`. Matching takes linear time in the value and the
//! pattern, except for segments with `?` after a `*`. [`Budget`] bounds the work of a whole request.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_variables.html>

use super::request::Context;
use super::statement::Effect;
use std::borrow::Cow;
use std::cell::Cell;

/// Text with wildcards and variables.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Pattern {
    pieces: Vec<Piece>,
}

#[derive(Debug, Clone, PartialEq)]
enum Piece {
    /// Plain text. Never empty, and never next to another text.
    Text(String),
    /// `?`: one character.
    AnyChar,
    /// `*`: any number of characters.
    AnyString,
    /// `${key}` or `${key, 'default'}`.
    Variable { key: String, default: Option<String> },
}

impl Piece {
    fn len(&self) -> usize {
        if let Self::Text(text) = self { text.len() } else { 1 }
    }
}

/// The cost of starting a search, as the number of bytes compared in the same time. Measured: 17 ns.
const SEARCH_COST: usize = 16;

/// Which characters of a string are special.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Syntax {
    /// `*` and `?` are wildcards.
    pub(super) wildcards: bool,
    /// `${...}` is a variable: since version 2012-10-17.
    pub(super) variables: bool,
}

/// The result of matching a value. Of several results, the greatest counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum MatchResult {
    /// It does not match.
    No,
    /// The pattern has a variable without a value, so it matches nothing.
    Undefined,
    /// Unknown: the value cannot be parsed, or the request's budget is used up.
    Unknown,
    /// It matches.
    Yes,
}

impl MatchResult {
    /// The greatest of several.
    pub(super) fn any(all: impl Iterator<Item = MatchResult>) -> MatchResult {
        let mut greatest = MatchResult::No;
        for found in all {
            greatest = greatest.max(found);
            if greatest == MatchResult::Yes {
                break;
            }
        }
        greatest
    }

    /// True if an element or condition holds. `negated` is true for elements such as NotResource. In doubt, a condition is false
    /// in an Allow and true in a Deny. An undefined variable matches nothing, and never makes a negated condition of an Allow
    /// true.
    pub(super) fn holds(self, negated: bool, effect: Effect) -> bool {
        match self {
            MatchResult::Yes => !negated,
            MatchResult::No => negated,
            MatchResult::Undefined => negated && effect == Effect::Deny,
            MatchResult::Unknown => effect == Effect::Deny,
        }
    }
}

/// The remaining work of a request, in compared bytes.
#[derive(Debug)]
pub(super) struct Budget(Cell<usize>);

impl Budget {
    pub(super) fn new(max: usize) -> Self {
        Self(Cell::new(max))
    }

    /// Subtracts `bytes`. Returns false if less was left.
    pub(super) fn take(&self, bytes: usize) -> bool {
        let left = self.0.get().checked_sub(bytes);
        self.0.set(left.unwrap_or(0));
        left.is_some()
    }

    /// True if nothing is left.
    pub(super) fn is_used_up(&self) -> bool {
        self.0.get() == 0
    }
}

impl Pattern {
    /// Parses a pattern. Returns `None` if a variable is not closed, has no name, or has a default without quotes.
    pub(super) fn parse(text: &str, syntax: Syntax) -> Option<Self> {
        let mut pattern = Self { pieces: Vec::new() };
        let mut rest = text;
        while let Some(next) = rest.chars().next() {
            let width = match next {
                '*' if syntax.wildcards => {
                    pattern.push(Piece::AnyString);
                    1
                }
                '?' if syntax.wildcards => {
                    pattern.push(Piece::AnyChar);
                    1
                }
                '$' if syntax.variables && rest.starts_with("${") => {
                    let (piece, width) = variable(rest)?;
                    pattern.push(piece);
                    width
                }
                _ => {
                    pattern.push_text(&rest[..next.len_utf8()]);
                    next.len_utf8()
                }
            };
            rest = &rest[width..];
        }
        Some(pattern)
    }

    /// True if it matches every text.
    pub(super) fn is_everything(&self) -> bool {
        self.pieces == [Piece::AnyString]
    }

    /// True if it matches only the empty text.
    pub(super) fn is_empty(&self) -> bool {
        self.pieces.is_empty()
    }

    /// True if it matches exactly one text, the same in every request.
    pub(super) fn is_fixed(&self) -> bool {
        self.pieces.iter().all(|piece| matches!(piece, Piece::Text(_)))
    }

    /// True if it is empty or consists of wildcard characters only, even if they are plain text here.
    pub(super) fn has_only_wildcards(&self) -> bool {
        self.pieces.iter().all(|piece| match piece {
            Piece::Text(text) => text.bytes().all(|byte| matches!(byte, b'*' | b'?')),
            Piece::AnyChar | Piece::AnyString => true,
            Piece::Variable { .. } => false,
        })
    }

    /// True if everything that it matches starts with `prefix`, before any wildcard.
    pub(super) fn starts_with(&self, prefix: &str) -> bool {
        matches!(self.pieces.first(), Some(Piece::Text(text)) if text.starts_with(prefix))
    }

    /// True if it matches everything that starts with `prefix`, and nothing else.
    pub(super) fn is_prefix(&self, prefix: &str) -> bool {
        matches!(&self.pieces[..], [Piece::Text(text), Piece::AnyString] if text == prefix)
    }

    /// The text before its first wildcard or variable.
    pub(super) fn fixed_prefix(&self) -> &str {
        if let Some(Piece::Text(text)) = self.pieces.first() { text } else { "" }
    }

    /// Its text, with wildcards as `*` and `?`. `None` if it has a variable.
    pub(super) fn text_without_variables(&self) -> Option<String> {
        let texts = self.pieces.iter().map(|piece| match piece {
            Piece::Text(text) => Some(text.as_str()),
            Piece::AnyChar => Some("?"),
            Piece::AnyString => Some("*"),
            Piece::Variable { .. } => None,
        });
        texts.collect()
    }

    /// The pattern with `*` in place of each variable.
    pub(super) fn widened(&self) -> Self {
        let mut widened = Self { pieces: Vec::new() };
        for piece in &self.pieces {
            widened.push(if matches!(piece, Piece::Variable { .. }) { Piece::AnyString } else { piece.clone() });
        }
        widened
    }

    /// True if it is one variable and nothing else.
    pub(super) fn is_variable(&self) -> bool {
        matches!(self.pieces[..], [Piece::Variable { .. }])
    }

    /// The condition keys of its variables, in AWS's spelling.
    pub(super) fn variables(&self) -> impl Iterator<Item = &str> {
        self.pieces.iter().filter_map(|piece| match piece {
            Piece::Variable { key, .. } => Some(key.as_str()),
            _ => None,
        })
    }

    /// Matches the whole value.
    pub(super) fn matches(&self, value: &str, context: &Context<'_>) -> MatchResult {
        match self.resolve(context) {
            Err(reason) => reason,
            Ok(pieces) => match glob(&pieces, value, &context.budget) {
                Err(BudgetExhausted) => MatchResult::Unknown,
                Ok(true) => MatchResult::Yes,
                Ok(false) => MatchResult::No,
            },
        }
    }

    /// Compares with the whole value, ignoring case. For patterns without wildcards.
    pub(super) fn equals_ignoring_case(&self, value: &str, context: &Context<'_>) -> MatchResult {
        let pieces = match self.resolve(context) {
            Err(reason) => return reason,
            Ok(pieces) => pieces,
        };
        let text = match &pieces[..] {
            [Piece::Text(text)] => text,
            _ => "",
        };
        let equal = text.chars().flat_map(char::to_lowercase).eq(value.chars().flat_map(char::to_lowercase));
        if equal { MatchResult::Yes } else { MatchResult::No }
    }

    /// The pieces with variables replaced by their values, or the result if one has no value.
    fn resolve(&self, context: &Context<'_>) -> Result<Cow<'_, [Piece]>, MatchResult> {
        if !self.pieces.iter().any(|piece| matches!(piece, Piece::Variable { .. })) {
            return Ok(Cow::Borrowed(&self.pieces));
        }

        let mut resolved = Self { pieces: Vec::with_capacity(self.pieces.len()) };
        for piece in &self.pieces {
            match piece {
                Piece::Text(text) => resolved.push_text(text),
                Piece::Variable { .. } if context.budget.is_used_up() => return Err(MatchResult::Unknown),
                Piece::Variable { key, default } => match &context.key(key).as_deref() {
                    Some([value]) if !context.budget.take(value.len()) => return Err(MatchResult::Unknown),
                    Some([value]) => resolved.push_text(value),
                    // A key with several values cannot be used as a variable.
                    _ => resolved.push_text(default.as_ref().ok_or(MatchResult::Undefined)?),
                },
                wildcard => resolved.push(wildcard.clone()),
            }
        }
        Ok(Cow::Owned(resolved.pieces))
    }

    fn push(&mut self, piece: Piece) {
        match piece {
            Piece::Text(text) => self.push_text(&text),
            Piece::AnyString if self.pieces.last() == Some(&Piece::AnyString) => {}
            piece => self.pieces.push(piece),
        }
    }

    fn push_text(&mut self, text: &str) {
        match self.pieces.last_mut() {
            _ if text.is_empty() => {}
            Some(Piece::Text(last)) => last.push_str(text),
            _ => self.pieces.push(Piece::Text(text.to_owned())),
        }
    }
}

/// Parses the variable at the beginning of a string. Returns it with its length in bytes.
fn variable(text: &str) -> Option<(Piece, usize)> {
    const OPEN: usize = "${".len();

    // `${*}`, `${?}` and `${$}` are escapes for these characters.
    for special in ["*", "?", "$"] {
        if text[OPEN..].strip_prefix(special).is_some_and(|rest| rest.starts_with('}')) {
            return Some((Piece::Text(special.to_owned()), OPEN + special.len() + 1));
        }
    }

    let key =
        text[OPEN..].split([',', '}']).next().filter(|key| key.contains(':') && !key.contains(['$', '{', '\'']))?;
    let after = &text[OPEN + key.len()..];
    let (default, width) = if after.starts_with('}') {
        (None, 1)
    } else {
        let quoted = after.strip_prefix(',')?.trim_start_matches(' ').strip_prefix('\'')?;
        let default = &quoted[..quoted.find("'}")?];
        (Some(default.to_owned()), after.len() - quoted.len() + default.len() + "'}".len())
    };

    // Secrets Manager's guide has an example with spaces: `${ aws:PrincipalTag/AccessProject }`.
    let key = super::keys::spelling(key.trim_matches(' ')).into_owned();
    Some((Piece::Variable { key, default }, text.len() - after.len() + width))
}

/// The request's [`Budget`] ran out before a match was decided.
struct BudgetExhausted;

/// Returns whether the pieces match the whole value.
///
/// Finds the segments between the `*` in order, each at its leftmost match. A segment matches a fixed number of characters, so
/// the leftmost match leaves the most for the rest.
fn glob(pieces: &[Piece], value: &str, budget: &Budget) -> Result<bool, BudgetExhausted> {
    let mut segments = pieces.split(|piece| *piece == Piece::AnyString);
    // The first segment is anchored at the start, and the last one at the end. Without a `*`, there is only one.
    let Some(mut rest) = segments.next().and_then(|first| strip_prefix(first, value)) else { return Ok(false) };
    let Some(last) = segments.next_back() else { return Ok(rest.is_empty()) };

    for segment in segments {
        match find(segment, rest, budget)? {
            Some(after) => rest = after,
            None => return Ok(false),
        }
    }
    Ok(strip_suffix(last, rest).is_some())
}

/// Returns the rest of the value after the leftmost match of a segment, or `None` if it does not occur.
fn find<'v>(mut segment: &[Piece], mut value: &'v str, budget: &Budget) -> Result<Option<&'v str>, BudgetExhausted> {
    // `*?` matches the same as `?*`. So consume each leading `?`, until there is text to search for.
    while let [Piece::AnyChar, rest @ ..] = segment {
        let Some(after) = strip_prefix(&[Piece::AnyChar], value) else { return Ok(None) };
        segment = rest;
        value = after;
    }

    let [Piece::Text(text), rest @ ..] = segment else { return Ok(Some(value)) };
    let width: usize = segment.iter().map(Piece::len).sum();
    loop {
        // Taken before the search, so that no search starts without budget.
        if !budget.take(SEARCH_COST + width) {
            return Err(BudgetExhausted);
        }
        let at = value.find(text.as_str());
        if !budget.take(at.unwrap_or(value.len())) {
            return Err(BudgetExhausted);
        }

        let Some(at) = at else { return Ok(None) };
        if let Some(after) = strip_prefix(rest, &value[at + text.len()..]) {
            return Ok(Some(after));
        }

        // The rest of the segment does not match here. Search again from the next character.
        value = strip_prefix(&[Piece::AnyChar], &value[at..]).unwrap_or_default();
    }
}

fn strip_prefix<'v>(segment: &[Piece], mut value: &'v str) -> Option<&'v str> {
    for piece in segment {
        value = match piece {
            Piece::Text(text) => value.strip_prefix(text.as_str())?,
            _ => {
                let mut rest = value.chars();
                rest.next()?;
                rest.as_str()
            }
        };
    }
    Some(value)
}

fn strip_suffix<'v>(segment: &[Piece], mut value: &'v str) -> Option<&'v str> {
    for piece in segment.iter().rev() {
        value = match piece {
            Piece::Text(text) => value.strip_suffix(text.as_str())?,
            _ => {
                let mut rest = value.chars();
                rest.next_back()?;
                rest.as_str()
            }
        };
    }
    Some(value)
}
