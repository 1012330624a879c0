//! The errors of cloudformation.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 31] = [
    ErrorShape { code: "AlreadyExistsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "CFNRegistryException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "ChangeSetNotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ConcurrentResourcesLimitExceeded", http_status: 429, message_member: "message", fault: false },
    ErrorShape { code: "ConditionalCheckFailed", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "CreatedButModifiedException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "GeneratedTemplateNotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "HookResultNotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "InsufficientCapabilitiesException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidChangeSetStatus", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidOperationException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidStateTransition", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceededException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "NameAlreadyExistsException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "OperationIdAlreadyExistsException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "OperationInProgressException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "OperationNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ResourceScanInProgress", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceScanLimitExceeded", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ResourceScanNotFound", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "StackInstanceNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "StackNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "StackRefactorNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "StackSetNotEmptyException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "StackSetNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "StaleRequestException", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "TokenAlreadyExistsException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "TypeConfigurationNotFoundException",
        http_status: 404,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "TypeNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "TypePolicyNotFoundException", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ValidationException", http_status: 400, message_member: "message", fault: false },
];
