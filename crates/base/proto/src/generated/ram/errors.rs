//! The errors of ram.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 28] = [
    ErrorShape {
        code: "IdempotentParameterMismatchException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "InvalidClientTokenException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidMaxResultsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidNextTokenException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidParameterException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidPolicyException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidResourceTypeException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidStateTransitionException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MalformedArnException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MalformedPolicyTemplateException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MissingRequiredParameterException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "OperationNotPermittedException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "PermissionAlreadyExistsException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "PermissionLimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "PermissionVersionsLimitExceededException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "ResourceArnNotFoundException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "ResourceShareInvitationAlreadyAcceptedException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape {
        code: "ResourceShareInvitationAlreadyRejectedException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape {
        code: "ResourceShareInvitationArnNotFoundException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape {
        code: "ResourceShareInvitationExpiredException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape {
        code: "ResourceShareLimitExceededException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "ServerInternalException", http_status: 500, message_member: "message", fault: false },
    ErrorShape { code: "ServiceUnavailableException", http_status: 503, message_member: "message", fault: false },
    ErrorShape { code: "TagLimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TagPolicyViolationException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ThrottlingException", http_status: 429, message_member: "message", fault: false },
    ErrorShape { code: "UnknownResourceException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "UnmatchedPolicyPermissionException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
];
