//! Implements `Paged` for the requests of gRPC methods that return a list in pages.

use protox::prost_reflect::MethodDescriptor;

/// The names of a page's token, in the request and in the previous response.
const TOKENS: [(&str, &str); 3] =
    [("next_token", "next_token"), ("marker", "next_marker"), ("pagination_token", "pagination_token")];

/// Returns the Rust source for the module of the method's package. `None` if the method has no pages.
pub fn implementation(method: &MethodDescriptor) -> Option<String> {
    let request = method.input();
    let response = method.output();
    let (token, next_token) = TOKENS.into_iter().find(|(token, next_token)| {
        request.get_field_by_name(token).is_some() && response.get_field_by_name(next_token).is_some()
    })?;

    let path = format!("/{}/{}", method.parent_service().full_name(), method.name());
    Some(format!(
        "impl crate::model::Paged for {} {{\n\
         const GRPC_PATH: &'static str = {path:?};\n\
         fn token_mut(&mut self) -> &mut Option<String> {{ &mut self.{token} }}\n\
         fn next_token(page: &Self::Output) -> &str {{ page.{next_token}() }}\n}}\n",
        request.name()
    ))
}
