//! Partitions, Regions, accounts, and ARNs.
//!
//! Form: <https://docs.aws.amazon.com/IAM/latest/UserGuide/reference-arns.html>

use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

/// A string with the wrong format for its type.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0:?} is not a {1}")]
pub struct NotA(pub String, pub &'static str);

/// A partition of ARNs, such as `aws`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Partition(&'static str);

impl Partition {
    /// The partition that a Region belongs to.
    pub fn of(region: &Region) -> Self {
        Self(match region.as_str() {
            region if region.starts_with("cn-") => "aws-cn",
            region if region.starts_with("us-gov-") => "aws-us-gov",
            _ => "aws",
        })
    }

    /// As written in an ARN.
    pub fn as_str(&self) -> &'static str {
        self.0
    }

    /// The Region that requests to the partition's global services are signed for.
    ///
    /// <https://docs.aws.amazon.com/general/latest/gr/iam-service.html>
    pub fn global_region(&self) -> &'static str {
        match self.0 {
            "aws-cn" => "cn-north-1",
            "aws-us-gov" => "us-gov-west-1",
            _ => "us-east-1",
        }
    }

    /// Returns true if clients sign requests to the partition's global services for this name: [`Self::global_region`], or the name
    /// that SDKs have in its place, such as `aws-global`.
    pub fn is_global_region(&self, name: &str) -> bool {
        name == self.global_region() || name.strip_suffix("-global") == Some(self.0)
    }
}

impl fmt::Display for Partition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

/// A Region's name, such as `us-east-1`: 1 to 63 of `a-z`, `0-9` and `-`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Region(Arc<str>);

impl Region {
    /// Maximum length in bytes: the name must fit a DNS label.
    pub const BYTES_MAX: usize = 63;

    /// As written in an ARN.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Region {
    /// True if the name has the format of AWS Regions: words and a number, as in `us-gov-west-1`.
    pub fn is_of_aws_form(&self) -> bool {
        let Some((words, number)) = self.0.rsplit_once('-') else { return false };
        let area = words.split('-').next().is_some_and(|area| (2..=4).contains(&area.len()));
        let is_word = |word: &str| !word.is_empty() && word.bytes().all(|b| b.is_ascii_lowercase());
        let has_number = (1..=2).contains(&number.len()) && number.bytes().all(|b| b.is_ascii_digit());
        area && has_number && words.contains('-') && words.split('-').all(is_word)
    }
}

impl FromStr for Region {
    type Err = NotA;

    fn from_str(text: &str) -> Result<Self, NotA> {
        let has_valid_characters = text.bytes().all(|b| b.is_ascii_lowercase() || b.is_ascii_digit() || b == b'-');
        if text.is_empty() || text.len() > Self::BYTES_MAX || !has_valid_characters {
            return Err(NotA(text.to_owned(), "Region"));
        }
        Ok(Self(text.into()))
    }
}

impl fmt::Display for Region {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// An account: twelve decimal digits, as text.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AccountId([u8; 12]);

impl AccountId {
    /// `None` unless all bytes are digits.
    pub(crate) fn from_digits(digits: [u8; 12]) -> Option<Self> {
        digits.iter().all(u8::is_ascii_digit).then_some(Self(digits))
    }

    /// As written in an ARN.
    pub fn as_str(&self) -> &str {
        std::str::from_utf8(&self.0).expect("digits are text")
    }

    /// The same as bytes.
    pub(crate) fn as_bytes(&self) -> &[u8] {
        &self.0
    }

    /// The ARN of the account's root, `arn:aws:iam::<account>:root`.
    pub fn root_arn(&self, partition: &Partition) -> Arn {
        Arn::of([partition.as_str(), "iam", "", self.as_str()], "root")
    }
}

impl FromStr for AccountId {
    type Err = NotA;

    fn from_str(text: &str) -> Result<Self, NotA> {
        let digits = text.as_bytes().try_into().ok();
        digits.and_then(Self::from_digits).ok_or_else(|| NotA(text.to_owned(), "account id"))
    }
}

impl fmt::Display for AccountId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.as_str())
    }
}

impl fmt::Debug for AccountId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "AccountId({self})")
    }
}

/// An Amazon Resource Name. Parts may be empty. The resource may contain colons.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Arn {
    text: String,
    /// End offsets of the five parts before the resource, starting with `arn`.
    ends: [usize; 5],
}

impl Arn {
    /// The ARN of a resource of a regional service.
    pub fn new(service: &str, region: &Region, account: &AccountId, resource: impl AsRef<str>) -> Self {
        Self::of([Partition::of(region).as_str(), service, region.as_str(), account.as_str()], resource.as_ref())
    }

    /// The ARN of a resource that belongs to no Region, such as a user.
    pub fn global(service: &str, partition: &Partition, account: &AccountId, resource: impl AsRef<str>) -> Self {
        Self::of([partition.as_str(), service, "", account.as_str()], resource.as_ref())
    }

    /// The ARN of a regional resource that belongs to no account, such as a public parameter.
    pub fn public(service: &str, region: &Region, resource: impl AsRef<str>) -> Self {
        Self::of([Partition::of(region).as_str(), service, region.as_str(), ""], resource.as_ref())
    }

    /// `parts` are the partition, the service, the Region and the account.
    fn of(parts: [&str; 4], resource: &str) -> Self {
        let length: usize = parts.iter().map(|part| part.len() + 1).sum();
        let mut text = String::with_capacity(4 + length + resource.len());
        // `arn` ends at offset 3. The loop sets the other ends.
        let mut ends = [3; 5];
        text.push_str("arn");
        for (part, end) in parts.into_iter().zip(&mut ends[1..]) {
            text.push(':');
            text.push_str(part);
            *end = text.len();
        }
        text.push(':');
        text.push_str(resource);
        Self { text, ends }
    }

    fn part(&self, number: usize) -> &str {
        &self.text[self.ends[number - 1] + 1..self.ends[number]]
    }

    /// The whole name.
    pub fn as_str(&self) -> &str {
        &self.text
    }

    /// Such as `aws`.
    pub fn partition(&self) -> &str {
        self.part(1)
    }

    /// Such as `kms`.
    pub fn service(&self) -> &str {
        self.part(2)
    }

    /// Such as `us-east-1`; empty for global services.
    pub fn region(&self) -> &str {
        self.part(3)
    }

    /// Twelve digits; empty for some services.
    pub fn account(&self) -> &str {
        self.part(4)
    }

    /// The text after the fifth colon, such as `key/1234abcd-…`.
    pub fn resource(&self) -> &str {
        &self.text[self.ends[4] + 1..]
    }
}

impl FromStr for Arn {
    type Err = NotA;

    fn from_str(text: &str) -> Result<Self, NotA> {
        let not_an_arn = || NotA(text.to_owned(), "ARN");
        let mut colons = text.match_indices(':').map(|(at, _)| at);
        let mut ends = [0; 5];
        for end in &mut ends {
            *end = colons.next().ok_or_else(not_an_arn)?;
        }
        if &text[..ends[0]] == "arn" { Ok(Self { text: text.to_owned(), ends }) } else { Err(not_an_arn()) }
    }
}

impl fmt::Display for Arn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl fmt::Debug for Arn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Arn({self})")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn arns_read_as_they_are_written() {
        for text in [
            "arn:aws:kms:us-east-1:000000000000:key/1234abcd-12ab-34cd-56ef-1234567890ab",
            "arn:aws:iam::000000000000:root",
            "arn:aws:ssm:eu-west-1:111122223333:parameter/a/b:3",
        ] {
            assert_eq!(text.parse::<Arn>().expect(text).to_string(), text);
        }
        let arn: Arn = "arn:aws:ssm:eu-west-1:111122223333:parameter/a/b:3".parse().expect("an ARN");
        let parts = [arn.partition(), arn.service(), arn.region(), arn.account(), arn.resource()];
        assert_eq!(parts, ["aws", "ssm", "eu-west-1", "111122223333", "parameter/a/b:3"]);
        let region = "eu-west-1".parse().expect("a Region");
        let account = "111122223333".parse().expect("an account");
        assert_eq!(Arn::new("ssm", &region, &account, "parameter/a/b:3"), arn);
        assert_eq!(Arn::public("ssm", &region, "parameter/aws/x").as_str(), "arn:aws:ssm:eu-west-1::parameter/aws/x");
        for text in ["", "arn", "arn:aws:kms:us-east-1:0", "urn:aws:kms:us-east-1:0:key/x"] {
            assert!(text.parse::<Arn>().is_err(), "{text}");
        }
    }

    #[test]
    fn each_partition_has_a_region_for_its_global_services() {
        for (region, expected) in [
            ("eu-west-1", "us-east-1"),
            ("cn-northwest-1", "cn-north-1"),
            ("us-gov-east-1", "us-gov-west-1"),
            ("local", "us-east-1"),
        ] {
            assert_eq!(Partition::of(&region.parse().expect("a Region")).global_region(), expected);
        }
    }

    #[test]
    fn accounts_and_regions_are_held_to_their_form() {
        assert!("000000000000".parse::<AccountId>().is_ok());
        for text in ["", "00000000000", "0000000000000", "00000000000a"] {
            assert!(text.parse::<AccountId>().is_err(), "{text}");
        }
        assert!("us-east-1".parse::<Region>().is_ok());
        for text in ["", "US-EAST-1", "us east", "a:b"] {
            assert!(text.parse::<Region>().is_err(), "{text}");
        }
        let of_aws_form = |text: &str| text.parse::<Region>().expect("a Region").is_of_aws_form();
        for text in ["us-east-1", "us-gov-west-1", "ap-southeast-12", "cn-north-1", "eusc-de-east-1"] {
            assert!(of_aws_form(text), "{text}");
        }
        for text in ["nope", "us-east", "us-east-1a", "us-1", "-us-east-1", "us--1", "us-east-100", "1-2-3"] {
            assert!(!of_aws_form(text), "{text}");
        }
    }
}
