//! Sets of strings, such as the ARNs of all keys, and whether a pattern matches any string of a set.
//!
//! [`Pattern`](super::pattern::Pattern) matches the one value of a request. This never authorizes a call.

use super::pattern::Budget;

/// A set of strings: a sequence of characters and open parts.
#[derive(Debug, Default)]
pub(super) struct Shape(Vec<Part>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Part {
    Char(char),
    /// Any string without a colon.
    Field,
    /// Any string.
    Rest,
}

impl Shape {
    /// Appends plain text.
    pub(super) fn text(mut self, text: &str) -> Self {
        self.0.extend(text.chars().map(Part::Char));
        self
    }

    /// Appends any string without a colon.
    pub(super) fn field(mut self) -> Self {
        self.0.push(Part::Field);
        self
    }

    /// Appends any string.
    pub(super) fn rest(mut self) -> Self {
        self.0.push(Part::Rest);
        self
    }

    /// True if `pattern`, with its `*` and `?`, matches at least one string of the set. Meaningless once `budget` is used up.
    pub(super) fn overlaps(&self, pattern: &str, budget: &Budget) -> bool {
        // `reached[i]` is true if the pattern so far can match a string that ends before part `i`, or inside of it.
        let mut reached = vec![false; self.0.len() + 1];
        reached[0] = true;
        self.skip_open_parts(&mut reached);

        for symbol in pattern.chars() {
            let Some(first) = reached.iter().position(|is_reached| *is_reached) else { return false };
            if !budget.take(reached.len()) {
                return false;
            }
            if symbol == '*' {
                reached[first..].fill(true);
            } else {
                self.consume(symbol, &mut reached);
                self.skip_open_parts(&mut reached);
            }
        }
        reached[self.0.len()]
    }

    /// Advances by one character, or by any one for `?`. It goes backwards, so that no position advances twice.
    fn consume(&self, symbol: char, reached: &mut [bool]) {
        reached[self.0.len()] = false;
        for (index, part) in self.0.iter().enumerate().rev() {
            let was_reached = std::mem::take(&mut reached[index]);
            match *part {
                Part::Char(expected) => reached[index + 1] |= was_reached && (symbol == expected || symbol == '?'),
                Part::Field => reached[index] = was_reached && symbol != ':',
                Part::Rest => reached[index] = was_reached,
            }
        }
    }

    /// An open part can end anywhere.
    fn skip_open_parts(&self, reached: &mut [bool]) {
        for (index, part) in self.0.iter().enumerate() {
            if reached[index] && matches!(part, Part::Field | Part::Rest) {
                reached[index + 1] = true;
            }
        }
    }
}
