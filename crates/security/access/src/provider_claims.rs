//! The claims of an identity provider that a session carries, as condition keys such as `login.example.com:sub`.
//!
//! A claim that the session does not carry is withheld, never absent. So it is safe to lose claims: to the size limit of a token,
//! or to a node of release 0.3.0, which drops them.

use crate::Session;
use crate::policy::{is_key_of_service, withheld};
use std::borrow::Cow;

/// What a session knows about the user at the start of its chain of roles, as tokens and records store it.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct ProviderClaims {
    /// The provider's URL without its scheme. Empty if the chain did not begin at a provider.
    #[prost(string, tag = "1")]
    pub provider: String,
    /// The claims that are not withheld.
    #[prost(message, repeated, tag = "2")]
    pub known: Vec<Claim>,
}

/// One claim.
#[derive(Clone, PartialEq, Eq, Hash, prost::Message)]
pub struct Claim {
    /// Such as `sub`.
    #[prost(string, tag = "1")]
    pub name: String,
    /// Empty if the provider has not sent the claim.
    #[prost(string, repeated, tag = "2")]
    pub values: Vec<String>,
}

impl ProviderClaims {
    /// The same without the largest claim, which is then withheld. `None` if there is no claim left to drop.
    pub fn without_largest(mut self) -> Option<Self> {
        let (index, _) = self.known.iter().enumerate().max_by_key(|(_, claim)| prost::Message::encoded_len(*claim))?;
        self.known.remove(index);
        Some(self)
    }

    fn get(&self, key: &str) -> Option<Vec<String>> {
        let (provider, rest) = key.split_at_checked(self.provider.len())?;
        let name = rest.strip_prefix(':')?;
        if provider.is_empty() || !provider.eq_ignore_ascii_case(&self.provider) {
            return None;
        }

        match self.known.iter().find(|claim| claim.name.eq_ignore_ascii_case(name)) {
            None => withheld(),
            Some(claim) if claim.values.is_empty() => None,
            Some(claim) => Some(claim.values.clone()),
        }
    }
}

impl Session {
    /// Its [`Self::claims`], or what follows from its other fields if it has none. `None` if not even the provider is known.
    pub fn known_claims(&self) -> Option<Cow<'_, ProviderClaims>> {
        if let Some(claims) = &self.claims {
            return Some(Cow::Borrowed(claims));
        }
        if let Some(arn) = &self.provider {
            let (_, url) = arn.split_once(":oidc-provider/")?;
            return Some(Cow::Owned(ProviderClaims { provider: url.to_owned(), known: Vec::new() }));
        }

        // Nothing else in a chained session says where its chain began. Release 0.2.0 recorded only the sign-in of a chain.
        let is_chained = self.revocable.as_ref().is_some_and(|own| !own.ancestors.is_empty() || own.sign_in.is_some());
        if is_chained { None } else { Some(Cow::default()) }
    }

    /// The values of a condition key that is a claim. `None` if it is absent, or is no claim of this session's provider.
    pub(crate) fn claim(&self, key: &str) -> Option<Vec<String>> {
        match self.known_claims() {
            Some(claims) => claims.get(key),
            None => withheld().filter(|_| looks_like_claim(key)),
        }
    }
}

/// Tells the claim of any provider from the key of a service, such as `s3:prefix`. A provider's URL has a dot, a path or a port.
fn looks_like_claim(key: &str) -> bool {
    const CARRIED: [&str; 4] = ["sub", "aud", "amr", "groups"];
    let Some((start, rest)) = key.split_once(':') else { return false };
    let is_url = start.contains(['.', '/', '[']) || rest.starts_with(|letter: char| letter.is_ascii_digit());
    !is_key_of_service(key) && (is_url || CARRIED.iter().any(|name| name.eq_ignore_ascii_case(rest)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Ancestor, Revocable, one};

    const PROVIDER: &str = "id.example.com/realm";

    fn claims() -> ProviderClaims {
        let claim = |name: &str, values: Option<Vec<String>>| Claim {
            name: name.to_owned(),
            values: values.unwrap_or_default(),
        };
        let known = vec![claim("sub", one("ann")), claim("groups", one("developers")), claim("amr", None)];
        ProviderClaims { provider: PROVIDER.to_owned(), known }
    }

    fn chained(claims: Option<ProviderClaims>) -> Session {
        let revocable = Revocable { ancestors: vec![Ancestor::default()], ..Revocable::default() };
        Session { claims, revocable: Some(revocable), ..Session::default() }
    }

    #[test]
    fn other_claims_of_the_provider_are_withheld() {
        for (key, expected) in [
            ("id.example.com/realm:sub", one("ann")),
            ("ID.example.com/realm:Sub", one("ann")),
            ("id.example.com/realm:amr", None),
            ("id.example.com/realm:email", withheld()),
            ("id.example.com/realm2:sub", None),
            ("id.example.com:sub", None),
        ] {
            assert_eq!(chained(Some(claims())).claim(key), expected, "{key}");
        }
    }

    #[test]
    fn a_session_without_claims_withholds_those_that_it_may_have_had() {
        let provider = Some(format!("arn:aws:iam::111122223333:oidc-provider/{PROVIDER}"));
        for (session, of_provider, of_another) in [
            (Session::default(), None, None),
            (Session { provider, ..Session::default() }, withheld(), None),
            (chained(None), withheld(), withheld()),
            (chained(Some(ProviderClaims::default())), None, None),
        ] {
            assert_eq!(session.claim("id.example.com/realm:sub"), of_provider, "{session:?}");
            assert_eq!(session.claim("dex:sub"), of_another, "{session:?}");
            for key in ["aws:Unheard", "s3:x-amz-acl", "ec2:ResourceTag/example.com"] {
                assert_eq!(session.claim(key), None, "{key} of {session:?}");
            }
        }
    }

    #[test]
    fn the_largest_claim_is_dropped_first() {
        let session = chained(claims().without_largest());
        assert_eq!(session.claim("id.example.com/realm:groups"), withheld());
        assert_eq!(session.claim("id.example.com/realm:sub"), one("ann"));
        assert_eq!(ProviderClaims::default().without_largest(), None);
    }
}
