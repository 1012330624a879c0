//! The errors of sns.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 34] = [
    ErrorShape { code: "AuthorizationError", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "BatchEntryIdsNotDistinct", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "BatchRequestTooLong", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ConcurrentAccess", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "EmptyBatchRequest", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "EndpointDisabled", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "FilterPolicyLimitExceeded", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "InternalError", http_status: 500, message_member: "message", fault: true },
    ErrorShape { code: "InvalidBatchEntryId", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidParameter", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidSecurity", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "InvalidState", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KMSAccessDenied", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KMSDisabled", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KMSInvalidState", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KMSNotFound", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KMSOptInRequired", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "KMSThrottling", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "NotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "OptedOut", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ParameterValueInvalid", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "PlatformApplicationDisabled", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ReplayLimitExceeded", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "ResourceNotFound", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "StaleTag", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "SubscriptionLimitExceeded", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "TagLimitExceeded", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TagPolicy", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "Throttled", http_status: 429, message_member: "message", fault: false },
    ErrorShape { code: "TooManyEntriesInBatchRequest", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "TopicLimitExceeded", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "UserError", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ValidationException", http_status: 400, message_member: "Message", fault: false },
    ErrorShape { code: "VerificationException", http_status: 400, message_member: "Message", fault: false },
];
