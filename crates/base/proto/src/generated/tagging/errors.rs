//! The errors of tagging.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 6] = [
    ErrorShape { code: "ConcurrentModificationException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "ConstraintViolationException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "InternalServiceException", http_status: 500, message_member: "Message", fault: true },
    ErrorShape { code: "InvalidParameterException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "PaginationTokenExpiredException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "ThrottledException", http_status: 400, message_member: "Message", fault: false },
];
