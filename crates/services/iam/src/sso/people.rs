//! Derives session names from OpenID Connect claims, and stores who has signed in. A revocation looks up a person's
//! subject here, to end their sessions under earlier names too.

use crate::IamError;
use crate::limits::ALIAS_BYTES_MAX;
use crate::tables::state::{NotePersonCommand, PersonRecord};
use crate::web_identity::{invalid, verified_email};
use access::WebClaims;
use state_machine::{
    AccountId, Applied, Command, Key, Refusal, Table, Timestamp, View, Writes, feature_level, kind, scan_lazily,
};

/// The length of a session name and of a source identity.
const PERSON_CHARS_MAX: usize = 64;
/// The number of rows that each sign-in checks for expiry, beginning at its own.
const ROWS_SWEPT: usize = 8;
/// A row outlasts its sign-in by the period of a history, which looks up the person's other names in it.
const HISTORY_MILLIS: u64 = 90 * 24 * 3_600 * 1_000;

/// The name of a person's sessions. `name_claim` is the configured claim, or empty. The fallback is the subject.
pub(super) fn person(claims: &WebClaims, name_claim: &str) -> Result<String, IamError> {
    let email = single_value(verified_email(claims));
    let name = match name_claim {
        // Only Microsoft Entra's tokens have `tid`. Their addresses are unverified, unless `xms_edov` says otherwise.
        "" if claims.values("tid").is_some() && claims.values("xms_edov").is_none() => user_name(claims),
        "" => email.or_else(|| user_name(claims)),
        "sub" => None,
        _ if name_claim.eq_ignore_ascii_case("email") => {
            Some(email.ok_or_else(|| invalid("The claim email is missing, or not verified."))?)
        }
        _ => Some(
            single_value(claims.values(name_claim))
                .ok_or_else(|| invalid(format!("The claim {name_claim} is missing.")))?,
        ),
    };
    Ok(session_name(name.as_ref().unwrap_or(&claims.subject)))
}

/// People can often choose their user name, so it must not look like an address, a hashed name or `CN=shop`. At Entra, whose tokens have
/// `tid`, it is an address that administrators assign.
fn user_name(claims: &WebClaims) -> Option<String> {
    let is_assigned = claims.values("tid").is_some();
    single_value(claims.values("preferred_username")).filter(|name| is_assigned || !name.contains(['@', '=']))
}

/// Makes a name valid for a session. If it has to be changed, its hash is appended, so that two people never share one.
pub(super) fn session_name(name: &str) -> String {
    if (2..=PERSON_CHARS_MAX).contains(&name.len()) && name.chars().all(is_allowed) {
        return name.to_owned();
    }

    let hash = hex::encode(&crypto::sha256(name.as_bytes())[..8]);
    let start = name.chars().map(|letter| if is_allowed(letter) { letter } else { '-' });
    format!("{}={hash}", start.take(PERSON_CHARS_MAX - hash.len() - 1).collect::<String>())
}

fn is_allowed(letter: char) -> bool {
    letter.is_ascii_alphanumeric() || "_+=,.@-".contains(letter)
}

fn single_value(values: Option<Vec<String>>) -> Option<String> {
    values.filter(|values| values.len() == 1)?.pop()
}

/// The other names by which an administrator may know a person.
pub(super) fn aliases(claims: &WebClaims, name_claim: &str, person: &str) -> Vec<String> {
    let names =
        ["email", "preferred_username", name_claim].into_iter().filter_map(|claim| single_value(claims.values(claim)));
    let mut aliases: Vec<_> = names.chain([claims.subject.clone()]).map(|name| name.to_lowercase()).collect();
    aliases.retain(|alias| alias.len() <= ALIAS_BYTES_MAX && !alias.eq_ignore_ascii_case(person));
    aliases.sort();
    aliases.dedup();
    aliases
}

/// The people with this name or alias whose last sign-in has not expired.
pub(super) fn matching(view: &dyn View, account: &AccountId, name: &str, now: Timestamp) -> Vec<PersonRecord> {
    let name = name.to_lowercase();
    scan_lazily(view, Key::of(Table::IamPeople, account))
        .map(|(_, row)| decode(&row))
        .filter(|person| person.expires_at > now.as_millis())
        .filter(|person| person.name.eq_ignore_ascii_case(&name) || person.aliases.contains(&name))
        .collect()
}

fn decode(row: &[u8]) -> PersonRecord {
    prost::Message::decode(row).expect("a row of IamPeople is a person")
}

impl Command for NotePersonCommand {
    const KIND: u32 = kind::IAM + 67;
    const LEVEL: u32 = feature_level::KNOWN_PEOPLE;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let person = self.person.expect("a command has its person");
        let rows = Key::of(Table::IamPeople, &account);
        // With hashes as keys, the sweeps spread over the table.
        let person_key = rows.clone().bytes(&crypto::sha256(person.name.as_bytes()));

        let is_remembered = feature_level::of(view) >= feature_level::REMEMBERED_PEOPLE;
        let kept_millis = if is_remembered { HISTORY_MILLIS } else { 0 };

        let mut writes = Writes::new();
        for (key, row) in view.scan(rows.as_bytes(), person_key.as_bytes(), ROWS_SWEPT) {
            if decode(&row).expires_at + kept_millis < at.as_millis() {
                writes.delete(key);
            }
        }
        writes.put_message(person_key, &person);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_person_has_a_valid_name_of_their_own() {
        let name = |more: &str, claim: &str| {
            let claims = format!(r#"{{"iss": "i", "sub": "auth0|1", "aud": "a", "exp": 1 {more}}}"#);
            person(&serde_json::from_str(&claims).expect("claims"), claim).map_err(|error| error.to_string())
        };
        let both = r#", "email": "ann@example.com", "preferred_username": "ann""#;
        assert_eq!(name(both, "").as_deref(), Ok("ann@example.com"));
        assert_eq!(name(both, "preferred_username").as_deref(), Ok("ann"));
        assert_eq!(name(&format!(r#"{both}, "email_verified": false"#), "").as_deref(), Ok("ann"));
        assert_eq!(name(both, "upn"), Err("The claim upn is missing.".to_owned()));
        assert!(name("", "").is_ok_and(|name| name.starts_with("auth0-1=") && name.len() == 24));
        let [one, other] = ["李明", "王芳"].map(|text| name(&format!(r#", "name": "{}""#, text.repeat(40)), "name"));
        assert!(one != other && one.is_ok_and(|name| name.len() == PERSON_CHARS_MAX));
    }
}
