//! The errors of events.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 13] = [
    ErrorShape { code: "AccessDeniedException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ConcurrentModificationException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "IllegalStatusException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InternalException", http_status: 500, message_member: "message", fault: true },
    ErrorShape { code: "InvalidEventPatternException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidStateException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ManagedRuleException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "OperationDisabledException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "PolicyLengthExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceAlreadyExistsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFoundException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ThrottlingException", http_status: 400, message_member: "message", fault: false },
];
