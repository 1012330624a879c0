//! The errors of acmpca.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 21] = [
    ErrorShape { code: "CertificateMismatchException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ConcurrentModificationException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ConflictException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidArgsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidArnException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidNextTokenException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidPolicyException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidRequestException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidStateException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidTagException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LockoutPreventedException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MalformedCSRException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MalformedCertificateException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "PermissionAlreadyExistsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "RequestAlreadyProcessedException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "RequestFailedException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "RequestInProgressException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceInUseException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFoundException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TooManyTagsException", http_status: 400, message_member: "message", fault: false },
];
