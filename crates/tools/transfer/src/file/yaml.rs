//! Parses a YAML file into a tree. Scalars stay as they are written, so `007` and `no` are strings.

use super::surrogates;
use super::tree::{self, Budget, Content, Node};
use anyhow::{Context as _, Result, anyhow, bail, ensure};
use saphyr_parser::{Event, Parser, ScalarStyle, ScanError, StrInput};
use std::collections::BTreeMap;

const NULLS: [&str; 5] = ["", "~", "null", "Null", "NULL"];

pub fn parse(text: &str) -> Result<Node> {
    let text = surrogates::join_pairs(text).map_err(|cause| syntax_error(&cause))?;
    let mut reader = Reader { parser: Parser::new_from_str(&text), line: 1, budget: Budget::default() };
    let mut root = None;
    let mut document_line = 1;
    loop {
        match reader.event()? {
            Event::StreamEnd => return root.context("the file has no settings"),
            Event::StreamStart | Event::DocumentEnd => {}
            Event::DocumentStart(_) => document_line = reader.line,
            // Generated manifests often have empty documents around them.
            Event::Scalar(text, ScalarStyle::Plain, 0, None) if NULLS.iter().any(|null| text == *null) => {}
            event => {
                ensure!(root.is_none(), "line {document_line}: a second document begins. Import one at a time");
                root = Some(reader.node(event, 0)?);
            }
        }
    }
}

fn syntax_error(cause: &ScanError) -> anyhow::Error {
    // One message of the parser ends with a character of the value.
    let reason = cause.info().split(": `").next().unwrap_or_default();
    anyhow!("line {}: this is not YAML: {reason}", cause.marker().line())
}

struct Reader<'a> {
    parser: Parser<'a, StrInput<'a>>,
    /// The line of the last event.
    line: usize,
    budget: Budget,
}

impl<'a> Reader<'a> {
    fn event(&mut self) -> Result<Event<'a>> {
        let Some(next) = self.parser.next_event() else { return Ok(Event::StreamEnd) };
        let (event, span) = next.map_err(|cause| syntax_error(&cause))?;
        self.line = span.start.line();
        Ok(event)
    }

    fn node(&mut self, first: Event<'a>, depth: usize) -> Result<Node> {
        let line = self.line;
        self.budget.spend(line, depth)?;

        // A password that begins with & or ! parses as an anchor or a tag, and would be lost. Anchor 0 means none.
        let content = match first {
            Event::Scalar(text, ScalarStyle::Plain, 0, None) if NULLS.iter().any(|null| text == *null) => Content::Null,
            Event::Scalar(text, _, 0, None) => Content::Text(text.into_owned()),
            Event::SequenceStart(0, None) => Content::List(self.list(depth)?),
            Event::MappingStart(0, None) => Content::Map(self.map(depth)?),
            _ => {
                bail!("line {line}: anchors, aliases and tags are not supported. Quote a value that begins with & * !")
            }
        };
        Ok(Node { line, content })
    }

    fn list(&mut self, depth: usize) -> Result<Vec<Node>> {
        let mut list = Vec::new();
        loop {
            match self.event()? {
                Event::SequenceEnd => return Ok(list),
                event => list.push(self.node(event, depth + 1)?),
            }
        }
    }

    fn map(&mut self, depth: usize) -> Result<BTreeMap<String, Node>> {
        let mut map = BTreeMap::new();
        loop {
            let name = match self.event()? {
                Event::MappingEnd => return Ok(map),
                Event::Scalar(name, _, 0, None) => name.into_owned(),
                _ => bail!("line {}: expected a name", self.line),
            };

            // Errors name the line of the name. The parser places an empty value at whatever follows it.
            let line = self.line;
            let first = self.event()?;
            self.line = line;
            tree::insert(&mut map, name, self.node(first, depth + 1)?)?;
        }
    }
}
