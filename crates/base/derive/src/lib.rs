//! `#[derive(ServiceError)]`: AWS's code, the kind and the number on disk of an error, beside its variant and its text.
//!
//! `operation::ServiceError` documents the attribute `#[aws(…)]`; `operation` re-exports the macro with the trait.

mod attribute;

use attribute::{AwsAttribute, RefusalCode};
use proc_macro::TokenStream;
use proc_macro2::{Span, TokenStream as Tokens};
use quote::{format_ident, quote};
use std::collections::BTreeSet;
use syn::{Data, DeriveInput, Error, Ident, Result, parse_macro_input};

/// Implements `operation::ServiceError`, and the conversions from `Unavailable` and `CryptoError` and into `Fault` and `Refusal`.
#[proc_macro_derive(ServiceError, attributes(aws))]
pub fn service_error(input: TokenStream) -> TokenStream {
    let input = parse_macro_input!(input as DeriveInput);
    expand(&input).unwrap_or_else(Error::into_compile_error).into()
}

fn expand(input: &DeriveInput) -> Result<Tokens> {
    let Data::Enum(data) = &input.data else {
        return Err(Error::new(Span::call_site(), "the errors of a service are one enum"));
    };
    let name = &input.ident;

    // Collect the match arms of three conversions: into `Fault`, into `Refusal`, and back from `Refusal`.
    let mut into_fault_arms = vec![];
    let mut into_refusal_arms = vec![];
    let mut from_refusal_arms = vec![];
    let mut numbers = BTreeSet::new();
    let mut from_crypto_impl = None;
    for variant in &data.variants {
        let ident = &variant.ident;
        let (kind, code, refusal) = match AwsAttribute::of(variant)? {
            AwsAttribute::Transparent { conversion } => {
                into_fault_arms.push(quote!(#name::#ident(cause) => #conversion));
                continue;
            }
            AwsAttribute::Own { kind, code, refusal } => (kind, code, refusal),
            AwsAttribute::Crypto { kind, code } => {
                from_crypto_impl = Some(from_crypto(name, ident));
                (kind, code, None)
            }
        };

        into_fault_arms.push(quote! {
            error @ #name::#ident { .. } => ::operation::Fault::of(::operation::FaultKind::#kind, #code, &error)
        });

        // Only errors that apply can return have a number.
        let Some(RefusalCode { number, starts_over }) = refusal else { continue };
        if !numbers.insert(number.base10_parse::<u32>()?) {
            return Err(Error::new(number.span(), "another error has this number"));
        }

        // A `Refusal` stores the variant's fields as strings, in order.
        let members: Vec<_> = variant.fields.members().collect();
        let bindings: Vec<_> = (0..members.len()).map(|n| format_ident!("arg{n}")).collect();
        into_refusal_arms.push(quote! {
            #name::#ident { #(#members: #bindings),* } => ::operation::Refusal {
                kind: #number,
                args: ::std::vec![#(::std::string::ToString::to_string(&#bindings)),*],
                starts_over: #starts_over,
            }
        });
        let error = quote!(#name::#ident { #(#members: #bindings.parse().ok()?),* });
        from_refusal_arms.push(quote!((#number, [#(#bindings),*]) => ::std::option::Option::Some(#error)));
    }

    Ok(quote! {
        impl ::std::convert::From<::operation::Unavailable> for #name {
            fn from(cause: ::operation::Unavailable) -> Self {
                ::operation::ProposeError::from(cause).into()
            }
        }

        #from_crypto_impl

        impl ::std::convert::From<#name> for ::operation::Fault {
            fn from(error: #name) -> Self {
                match error { #(#into_fault_arms),* }
            }
        }

        impl ::std::convert::From<#name> for ::operation::Refusal {
            fn from(error: #name) -> Self {
                #[allow(unreachable_patterns)]
                match error {
                    #(#into_refusal_arms,)*
                    error => ::std::panic!("apply cannot refuse with {error:?}: it has no number on disk"),
                }
            }
        }

        impl ::operation::ServiceError for #name {
            fn read(refusal: &::operation::Refusal) -> ::std::option::Option<Self> {
                match (refusal.kind, refusal.args.as_slice()) {
                    #(#from_refusal_arms,)*
                    _ => ::std::option::Option::None,
                }
            }
        }
    })
}

/// The conversion of errors of `crypto` into a variant with a `cause`. Another node can serve the call if this one has no key yet.
fn from_crypto(name: &Ident, variant: &Ident) -> Tokens {
    quote! {
        impl ::std::convert::From<::operation::CryptoError> for #name {
            fn from(cause: ::operation::CryptoError) -> Self {
                match cause {
                    ::operation::CryptoError::Locked | ::operation::CryptoError::EpochMissing => {
                        ::operation::Unavailable::NotReady.into()
                    }
                    cause => Self::#variant { cause: ::std::string::ToString::to_string(&cause) },
                }
            }
        }
    }
}
