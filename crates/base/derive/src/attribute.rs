//! Parses the `#[aws]` attribute that `#[derive(ServiceError)]` requires on each variant of an error enum.

use proc_macro2::TokenStream;
use quote::quote;
use syn::parse::{Parse, ParseStream};
use syn::{Error, Ident, LitInt, LitStr, Result, Token, Variant};

mod word {
    syn::custom_keyword!(crypto);
}

/// The attribute of one variant.
pub(crate) enum AwsAttribute {
    /// `#[aws(transparent)]` or `#[aws(transparent, limit = "LimitExceeded")]`, with the expression that makes a fault of `cause`.
    Transparent { conversion: TokenStream },
    /// `#[aws(State, "DisabledException", refusal = 5)]`
    Own { kind: Ident, code: LitStr, refusal: Option<RefusalCode> },
    /// `#[aws(Internal, "InternalFailure", crypto)]`
    Crypto { kind: Ident, code: LitStr },
}

/// `refusal = 5`: the number under which the state machine stores the error. With `, starts_over`, the operation is
/// retried before its caller gets the error.
pub(crate) struct RefusalCode {
    pub(crate) number: LitInt,
    pub(crate) starts_over: bool,
}

impl Parse for AwsAttribute {
    fn parse(input: ParseStream<'_>) -> Result<Self> {
        let kind: Ident = input.parse()?;
        if kind == "transparent" {
            if input.is_empty() {
                return Ok(Self::Transparent { conversion: quote!(cause.into()) });
            }
            input.parse::<Token![,]>()?;
            expect_word(input, "limit")?;
            input.parse::<Token![=]>()?;
            let code: LitStr = input.parse()?;
            return Ok(Self::Transparent { conversion: quote!(::operation::Fault::of_proposal(cause, #code)) });
        }

        input.parse::<Token![,]>()?;
        let code = input.parse()?;
        // The next token is a comma, so look at the one after it.
        if input.peek2(word::crypto) {
            input.parse::<Token![,]>()?;
            input.parse::<word::crypto>()?;
            return Ok(Self::Crypto { kind, code });
        }

        let refusal = if input.is_empty() { None } else { Some(input.parse()?) };
        Ok(Self::Own { kind, code, refusal })
    }
}

impl Parse for RefusalCode {
    fn parse(input: ParseStream<'_>) -> Result<Self> {
        input.parse::<Token![,]>()?;
        expect_word(input, "refusal")?;
        input.parse::<Token![=]>()?;
        let number = input.parse()?;

        let starts_over = !input.is_empty();
        if starts_over {
            input.parse::<Token![,]>()?;
            expect_word(input, "starts_over")?;
        }
        Ok(Self { number, starts_over })
    }
}

fn expect_word(input: ParseStream<'_>, word: &str) -> Result<()> {
    let found: Ident = input.parse()?;
    if found == word { Ok(()) } else { Err(Error::new(found.span(), format!("expected `{word}`"))) }
}

impl AwsAttribute {
    /// The attribute of `variant`.
    pub(crate) fn of(variant: &Variant) -> Result<Self> {
        let attribute = variant.attrs.iter().find(|attribute| attribute.path().is_ident("aws"));
        let missing =
            || Error::new(variant.ident.span(), "an error needs `#[aws(Kind, \"Code\")]` or `#[aws(transparent)]`");
        attribute.ok_or_else(missing)?.parse_args()
    }
}
