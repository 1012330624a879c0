//! Decides whose share of the space a record uses. Only the record's text counts, so all nodes and versions agree.

use memchr::memmem::{Finder, FinderRev};
use std::sync::LazyLock;

static EVENT_TIME: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""eventTime":""#));
static TYPE: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""type":""#));
static ACCOUNT: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""accountId":""#));
static ERROR_CODE: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""errorCode":""#));
static REQUEST: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""requestParameters":"#));
static SHARED_ID: LazyLock<Finder<'static>> = LazyLock::new(|| Finder::new(r#""sharedEventID":""#));
static RECIPIENT: LazyLock<FinderRev<'static>> = LazyLock::new(|| FinderRev::new(r#""recipientAccountId":""#));

/// The digits of an account's id.
type Account = [u8; 12];

/// The records that one payer has caused in one account.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Claim {
    pub payer: Payer,
    recipient: Option<Account>,
    /// Failed calls are a claim of their own. They need no permission, and go on after a suspension.
    has_failed: bool,
}

/// The holder of a share.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Payer {
    Account(Account),
    Operators,
    /// A service's call from one account to another. The owner's record does not name the first account.
    Services,
    Unauthenticated,
}

impl Claim {
    pub(crate) fn of(record: &[u8]) -> Self {
        // The keys of an encryption context can imitate any member. They come after the caller, and before the recipient.
        let caller = &record[..EVENT_TIME.find(record).unwrap_or(0)];
        let tail = &record[RECIPIENT.rfind(record).map_or(record.len(), |start| start + RECIPIENT.needle().len())..];
        let recipient = account(tail);

        let payer = match value(&TYPE, caller) {
            b"Operator" => Payer::Operators,
            b"Unknown" => Payer::Unauthenticated,
            b"AWSService" if SHARED_ID.find(tail).is_some() => Payer::Services,
            b"AWSAccount" => account(value(&ACCOUNT, caller)).map_or(Payer::Unauthenticated, Payer::Account),
            _ => recipient.map_or(Payer::Unauthenticated, Payer::Account),
        };
        let has_failed = ERROR_CODE.find(&record[..REQUEST.find(record).unwrap_or(0)]).is_some();
        Self { payer, recipient, has_failed }
    }

    /// `recipientAccountId`. Empty for the records of no account.
    pub(crate) fn recipient(&self) -> String {
        self.recipient.map(|digits| String::from_utf8_lossy(&digits).into_owned()).unwrap_or_default()
    }
}

/// The string that follows the first `name`; empty without one.
fn value<'a>(name: &Finder<'_>, json: &'a [u8]) -> &'a [u8] {
    let rest = &json[name.find(json).map_or(json.len(), |start| start + name.needle().len())..];
    &rest[..memchr::memchr(b'"', rest).unwrap_or(0)]
}

/// The account at the beginning of `text`.
fn account(text: &[u8]) -> Option<Account> {
    let digits: Account = *text.first_chunk()?;
    digits.iter().all(u8::is_ascii_digit).then_some(digits)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_cannot_imitate_a_failure() {
        assert!(Claim::of(br#"{"errorCode":"AccessDenied","requestParameters":null}"#).has_failed);
        assert!(!Claim::of(br#"{"requestParameters":{"errorCode":"AccessDenied"}}"#).has_failed);
    }

    #[test]
    fn the_caller_pays_whatever_its_request_contains() {
        let forged =
            r#"{"type":"Operator","accountId":"333333333333","recipientAccountId":"333333333333","sharedEventID":"x"}"#;
        let owner = Payer::Account(*b"111111111111");
        for (kind, end, payer) in [
            ("IAMUser", "", owner),
            ("AWSService", "", owner),
            ("AWSService", r#","sharedEventID":"x""#, Payer::Services),
            ("AWSAccount", r#","sharedEventID":"x""#, Payer::Account(*b"222222222222")),
            ("Operator", "", Payer::Operators),
            ("Unknown", "", Payer::Unauthenticated),
        ] {
            let start = format!(r#""userIdentity":{{"type":"{kind}","accountId":"222222222222"}},"eventTime":"t""#);
            let record = format!(r#"{{{start},"context":{forged},"recipientAccountId":"111111111111"{end}}}"#);
            let claim = Claim::of(record.as_bytes());
            assert_eq!(claim.payer, payer, "{record}");
            assert_eq!(claim.recipient(), "111111111111");
        }
    }
}
