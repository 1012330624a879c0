//! An event, prepared for matching.

use crate::condition::Value;
use crate::json::{Malformed, Reader, Token, path_segments};
use crate::members::Members;
use crate::number::Number;

/// A JSON object. A dot in a name separates levels: `{"a.b": 1}` equals `{"a": {"b": 1}}`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event(pub(crate) Node);

/// A node of an event's tree.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Node {
    /// The value at this node, or the values of a list.
    pub values: Vec<Value>,
    /// The members of an object at this node.
    pub members: Members<Node>,
    /// The objects of a list at this node.
    pub entries: Vec<Node>,
}

impl Event {
    /// Reads an event.
    ///
    /// # Errors
    /// [`Malformed`], also for JSON that is no object
    pub fn parse(document: &str) -> Result<Self, Malformed> {
        let mut reader = Reader::new(document);
        let mut root = Node::default();
        match reader.next()? {
            Token::ObjectStart => root.read_object(&mut reader, 0)?,
            _ => return Err(reader.error("Event must be a JSON object")),
        }
        reader.end()?;
        Ok(Self(root))
    }
}

impl Node {
    /// Reads the members of an object. `depth` is the number of names above.
    fn read_object(&mut self, reader: &mut Reader<'_>, depth: usize) -> Result<(), Malformed> {
        while let Token::Name(name) = reader.next()? {
            // `path_segments` splits the name at its dots, and each part is one level of the tree.
            let member = path_segments(&name, depth).fold(&mut *self, |node, segment| node.members.entry(segment));
            let token = reader.next()?;
            member.read(reader, token, depth + path_segments(&name, depth).count())?;
        }
        Ok(())
    }

    fn read(&mut self, reader: &mut Reader<'_>, token: Token, depth: usize) -> Result<(), Malformed> {
        match token {
            Token::ObjectStart => self.read_object(reader, depth)?,
            Token::ListStart => loop {
                match reader.next()? {
                    Token::ListEnd => break,
                    Token::ObjectStart => {
                        let mut entry = Self::default();
                        entry.read_object(reader, depth)?;
                        self.entries.push(entry);
                    }
                    token => self.read(reader, token, depth)?,
                }
            },
            Token::Text => self.values.push(Value::Text(reader.text()?)),
            Token::Number(text) => self.values.push(Value::Number(Number::new(text))),
            Token::Word(word) => self.values.push(Value::Word(word)),
            Token::ObjectEnd | Token::ListEnd | Token::Name(_) => unreachable!("no value begins so"),
        }
        Ok(())
    }
}
