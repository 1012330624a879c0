//! The errors of cloudwatch.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 18] = [
    ErrorShape { code: "ConcurrentModificationException", http_status: 429, message_member: "message", fault: false },
    ErrorShape { code: "ConflictException", http_status: 409, message_member: "Message", fault: false },
    ErrorShape { code: "InternalServiceError", http_status: 500, message_member: "Message", fault: true },
    ErrorShape { code: "InvalidFormat", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidNextToken", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidParameterCombination", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidParameterInput", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidParameterValue", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KmsAccessDeniedException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "KmsKeyDisabledException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "KmsKeyNotFoundException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "LimitExceeded", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MissingParameter", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceConflict", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ValidationError", http_status: 400, message_member: "message", fault: false },
];
