//! The errors of rolesanywhere.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 5] = [
    ErrorShape { code: "AccessDeniedException", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ServiceUnavailableException", http_status: 503, message_member: "message", fault: true },
    ErrorShape { code: "TooManyTagsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ValidationException", http_status: 400, message_member: "message", fault: false },
];
