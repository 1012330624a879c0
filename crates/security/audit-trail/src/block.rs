//! A block: records with a common signature.
//!
//! It has two lines and then the records, compressed. The first line is its [`Header`] as JSON, and the second the signature of
//! the first in base64. The header contains the hash of the records and the hash of the previous block's header. So after any
//! change, removal or insertion, all later blocks would need new signatures.

use crate::journal::{is_damaged, is_whole};
use crate::limits::{HEADER_BYTES_MAX, RECORDS_BYTES_MAX};
use crate::record::{event_time, seconds};
use crate::{Extent, PublicKey, TrailName};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use crypto::{KeyPairSpec, Message, Sha, SignatureScheme, sha256};
use lz4_flex::frame::{BlockSize, FrameDecoder, FrameEncoder, FrameInfo};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::io::{self, BufRead, Read as _, Write as _};

/// The format of blocks.
const FORMAT: u32 = 1;

/// The first bytes of every block.
pub(crate) const HEADER_START: &[u8] = br#"{"format":"#;

/// Signs a header: ECDSA with P-256 and SHA-256, in DER.
pub type Sign<'a> = &'a dyn Fn(&[u8]) -> io::Result<Vec<u8>>;

/// The first line of a block.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    /// 1.
    pub format: u32,
    /// The id of the cluster.
    pub cluster: String,
    /// The trail.
    pub trail: TrailName,
    /// 1 for the trail's first block. Each further one has the next number.
    pub number: u64,
    /// SHA-256 of the header of the block before, hexadecimal; empty in the first.
    pub previous: String,
    /// `eventTime` of the earliest record; empty without records.
    pub from: String,
    /// `eventTime` of the latest record; empty without records.
    pub to: String,
    /// The number of records.
    pub records: u64,
    /// Length of the compressed records, in bytes.
    pub bytes: u64,
    /// SHA-256 of the compressed records, hexadecimal.
    pub sha256: String,
    /// True if the node ended without notice after the last record. If its machine lost power, records of the last second may be
    /// missing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub interrupted: bool,
    /// True in the last block of a node that is gone. Another node signed it, and records of the last second may be missing.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lost: bool,
    /// True if the journal had a damaged record. A keeper with an intact copy of it keeps that in a further trail.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unreadable: bool,
    /// The last blocks of the cluster's trails, as its log named them when this block was signed.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub others: Links,
    /// Present if this is an excerpt. `number` is then the last block that it stands for, `from` and `to` include the
    /// deleted records, and `records` includes its line of notes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub excerpt: Option<Extent>,
}

impl Header {
    /// The first block that it stands for.
    pub(crate) fn first(&self) -> u64 {
        self.excerpt.map_or(self.number, |extent| extent.first)
    }

    /// The number of audit records.
    pub(crate) fn record_count(&self) -> u64 {
        self.records.saturating_sub(u64::from(self.excerpt.is_some()))
    }

    /// `from` and `to` in seconds since 1970.
    pub(crate) fn times(&self) -> Option<(i64, i64)> {
        seconds(&self.from).zip(seconds(&self.to))
    }
}

/// The last known block of each trail.
pub type Links = BTreeMap<TrailName, Link>;

/// Names a block by its header.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Link {
    /// The block's number; 0 before the first one.
    pub number: u64,
    /// SHA-256 of its header, hexadecimal.
    pub sha256: String,
}

/// The header and signature of a block.
#[derive(Debug, Clone)]
pub(crate) struct Head {
    pub header: Header,
    /// The first line, without its end.
    pub line: Vec<u8>,
    pub signature: Vec<u8>,
    /// Length of both lines, in bytes.
    pub length: u64,
}

impl Head {
    /// Reads both lines; `None` at the end of the input.
    pub(crate) fn read(input: &mut impl BufRead) -> io::Result<Option<Self>> {
        let Some(line) = read_line(input)? else { return Ok(None) };
        check_format("a block", &line, FORMAT)?;
        let signature = read_line(input)?.ok_or(io::ErrorKind::UnexpectedEof)?;
        let header: Header = serde_json::from_slice(&line).map_err(io::Error::other)?;
        if header.format != FORMAT {
            return Err(io::Error::other("a block has no format"));
        }

        // Each of the two lines has a newline.
        let length = (line.len() + signature.len() + 2) as u64;
        let signature = BASE64_STANDARD.decode(signature).map_err(io::Error::other)?;
        Ok(Some(Self { header, line, signature, length }))
    }

    /// Both lines, with their ends.
    pub(crate) fn lines(&self) -> Vec<u8> {
        let signature = BASE64_STANDARD.encode(&self.signature);
        [&self.line, b"\n".as_slice(), signature.as_bytes(), b"\n"].concat()
    }

    /// Names the block.
    pub(crate) fn link(&self) -> Link {
        Link { number: self.header.number, sha256: hex::encode(sha256(&self.line)) }
    }

    /// Reads the compressed records behind the lines.
    pub(crate) fn read_records(&self, input: &mut impl BufRead) -> io::Result<Vec<u8>> {
        let mut records = Vec::new();
        input.take(self.header.bytes).read_to_end(&mut records)?;
        if records.len() as u64 != self.header.bytes {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(records)
    }

    /// True if `records` are the ones that the header was signed for.
    pub(crate) fn matches_hash_of(&self, records: &[u8]) -> bool {
        hex::encode(sha256(records)) == self.header.sha256
    }

    pub(crate) fn is_signed_by(&self, key: &PublicKey) -> bool {
        let scheme = SignatureScheme::Ecdsa(Sha::Sha256);
        crypto::verify(KeyPairSpec::P256, scheme, &key.der, Message::Raw(&self.line), &self.signature)
    }

    /// True if one of `keys` has signed the header, or there is none to check it with.
    pub(crate) fn passes(&self, keys: &[PublicKey]) -> bool {
        keys.is_empty() || keys.iter().any(|key| self.is_signed_by(key))
    }
}

/// A block whose records have the hash that its header states.
pub(crate) struct Block {
    pub head: Head,
    pub encoded: Vec<u8>,
}

impl Block {
    /// Returns `None` for a damaged block.
    pub(crate) fn parse(encoded: Vec<u8>) -> Option<Self> {
        let mut records = encoded.as_slice();
        let head = Head::read(&mut records).ok()??;
        head.matches_hash_of(records).then_some(Self { head, encoded })
    }

    /// Its records, one to a line.
    pub(crate) fn lines(&self) -> io::Result<Vec<u8>> {
        decompress(self.records())
    }

    /// True if its records begin with `lines`. Decompresses no more than that.
    pub(crate) fn starts_with(&self, lines: &[u8]) -> io::Result<bool> {
        let mut start = Vec::with_capacity(lines.len());
        FrameDecoder::new(self.records()).take(lines.len() as u64).read_to_end(&mut start)?;
        Ok(start == lines)
    }

    fn records(&self) -> &[u8] {
        &self.encoded[self.head.length as usize..]
    }
}

/// Reads the head and the compressed records of the next block; `None` at the end of the input.
pub(crate) fn read_block(input: &mut impl BufRead) -> io::Result<Option<(Head, Vec<u8>)>> {
    let Some(head) = Head::read(input)? else { return Ok(None) };
    let compressed = head.read_records(input)?;
    Ok(Some((head, compressed)))
}

/// Rejects JSON of a later format, whose other members may differ, with [`io::ErrorKind::Unsupported`].
pub(crate) fn check_format(subject: &str, json: &[u8], known: u32) -> io::Result<()> {
    #[derive(Deserialize)]
    struct Format {
        format: u32,
    }
    match serde_json::from_slice(json) {
        Ok(Format { format }) if format > known => {
            let text = format!(
                "{subject} has format {format}, and this version reads formats up to {known}: install a version that reads it"
            );
            Err(io::Error::new(io::ErrorKind::Unsupported, text))
        }
        _ => Ok(()),
    }
}

/// Reads a line without its end; `None` at the end of the input.
fn read_line(input: &mut impl BufRead) -> io::Result<Option<Vec<u8>>> {
    let mut line = Vec::new();
    if input.take(HEADER_BYTES_MAX).read_until(b'\n', &mut line)? == 0 {
        return Ok(None);
    }
    match line.pop() {
        Some(b'\n') => Ok(Some(line)),
        _ => Err(io::ErrorKind::UnexpectedEof.into()),
    }
}

/// The position of a new block in its trail, and the other facts of its header that do not come from the records.
pub(crate) struct Place<'a> {
    pub cluster: &'a str,
    pub trail: &'a TrailName,
    pub previous: &'a Link,
    pub end: End,
    pub others: &'a Links,
}

/// The state after the last record of a block.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum End {
    /// The node went on.
    Open,
    /// The node ended without notice, and was started again.
    Interrupted,
    /// The node is gone.
    Lost,
}

/// Makes the block of a journal, one record to a line. A line that is cut off or damaged is left out.
pub(crate) fn encode(place: &Place<'_>, journal: impl BufRead, sign: Sign<'_>) -> io::Result<Vec<u8>> {
    let (header, records) = prepare(place, journal)?;
    assemble(&header, &records, sign)
}

/// Returns the header and the compressed records of a block.
pub(crate) fn prepare(place: &Place<'_>, journal: impl BufRead) -> io::Result<(Header, Vec<u8>)> {
    let Compressed { records, count, from, to, unreadable } = compress(journal, place.end)?;
    let header = Header {
        format: FORMAT,
        cluster: place.cluster.to_owned(),
        trail: place.trail.clone(),
        number: place.previous.number + 1,
        previous: place.previous.sha256.clone(),
        from,
        to,
        records: count,
        bytes: records.len() as u64,
        sha256: hex::encode(sha256(&records)),
        interrupted: place.end == End::Interrupted,
        lost: place.end == End::Lost,
        unreadable,
        others: place.others.clone(),
        excerpt: None,
    };
    Ok((header, records))
}

pub(crate) fn assemble(header: &Header, records: &[u8], sign: Sign<'_>) -> io::Result<Vec<u8>> {
    let mut block = serde_json::to_vec(header).expect("texts and numbers serialise");
    let signature = sign(&block)?;
    write!(block, "\n{}\n", BASE64_STANDARD.encode(signature))?;
    block.extend_from_slice(records);
    Ok(block)
}

/// Compressed records, with what their header says about them.
#[derive(Default)]
struct Compressed {
    records: Vec<u8>,
    count: u64,
    from: String,
    to: String,
    unreadable: bool,
}

/// Reads the journal line by line: on a busy node it has megabytes, which would not stay in the processor's caches.
fn compress(mut journal: impl BufRead, end: End) -> io::Result<Compressed> {
    // The encoder's buffers are as large as its blocks, and are wiped when they are freed.
    let frame = FrameInfo::new().block_size(BlockSize::Max64KB);
    let mut encoder = FrameEncoder::with_frame_info(frame, Vec::new());
    let mut compressed = Compressed::default();
    let mut line = Vec::new();

    while journal.read_until(b'\n', &mut line)? > 0 {
        // Parsing every line would slow a busy node down, and its open journal is at most a minute old.
        let is_suspect = end != End::Open || !is_whole(&line);
        compressed.unreadable |= is_suspect && is_damaged(&line);
        if !is_whole(&line) {
            line.clear();
            continue;
        }

        encoder.write_all(&line)?;
        compressed.count += 1;
        if let Some(time) = event_time(&line) {
            let Compressed { from, to, .. } = &mut compressed;
            if from.is_empty() || time < from.as_str() {
                time.clone_into(from);
            }
            if time > to.as_str() {
                time.clone_into(to);
            }
        }
        line.clear();
    }

    compressed.records = encoder.finish().map_err(io::Error::other)?;
    Ok(compressed)
}

/// The lines of compressed records.
pub(crate) fn decompress(records: &[u8]) -> io::Result<Vec<u8>> {
    let mut lines = Vec::new();
    FrameDecoder::new(records).take(RECORDS_BYTES_MAX).read_to_end(&mut lines)?;
    Ok(lines)
}
