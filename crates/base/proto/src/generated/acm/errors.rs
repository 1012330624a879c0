//! The errors of acm.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 18] = [
    ErrorShape { code: "AccessDeniedException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "ConflictException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InternalServerException", http_status: 500, message_member: "message", fault: true },
    ErrorShape { code: "InvalidArgsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidArnException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "InvalidDomainValidationOptionsException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "InvalidParameterException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidStateException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidTagException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "RequestInProgressException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceInUseException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFoundException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ServiceQuotaExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TagPolicyException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ThrottlingException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TooManyTagsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ValidationException", http_status: 400, message_member: "message", fault: false },
];
