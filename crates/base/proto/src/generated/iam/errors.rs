//! The errors of iam.
//!
//! Written by `cargo xtask generate` from AWS's model; not edited by hand.

use crate::errors::ErrorShape;

/// In the order of their codes, which look-ups rely on.
pub(crate) static ERRORS: [ErrorShape; 39] = [
    ErrorShape {
        code: "AccountNotManagementOrDelegatedAdministratorException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape {
        code: "CallerIsNotManagementAccountException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "ConcurrentModification", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "DeleteConflict", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "DuplicateCertificate", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "DuplicateSSHPublicKey", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "EntityAlreadyExists", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "EntityTemporarilyUnmodifiable", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "FeatureDisabled", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "FeatureEnabled", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "InvalidAuthenticationCode", http_status: 403, message_member: "message", fault: false },
    ErrorShape { code: "InvalidCertificate", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidInput", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidPublicKey", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "InvalidUserType", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "KeyPairMismatch", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "LimitExceeded", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "MalformedCertificate", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "MalformedPolicyDocument", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "NameConflict", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "NoSuchEntity", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "NotSupportedService", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "OpenIdIdpCommunicationError", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "OrganizationLevelResourcesExistException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "OrganizationNotFoundException", http_status: 400, message_member: "message", fault: false },
    ErrorShape {
        code: "OrganizationNotInAllFeaturesModeException",
        http_status: 400,
        message_member: "message",
        fault: false,
    },
    ErrorShape { code: "PasswordPolicyViolation", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "PolicyEvaluation", http_status: 500, message_member: "message", fault: false },
    ErrorShape { code: "PolicyNotAttachable", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ReportExpired", http_status: 410, message_member: "message", fault: false },
    ErrorShape { code: "ReportGenerationLimitExceeded", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "ReportInProgress", http_status: 404, message_member: "message", fault: false },
    ErrorShape { code: "ReportNotPresent", http_status: 410, message_member: "message", fault: false },
    ErrorShape { code: "RoleModified", http_status: 409, message_member: "message", fault: false },
    ErrorShape { code: "RoleTemplateDisabled", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ServiceAccessNotEnabledException", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "ServiceFailure", http_status: 500, message_member: "message", fault: false },
    ErrorShape { code: "UnmodifiableEntity", http_status: 400, message_member: "message", fault: false },
    ErrorShape { code: "UnrecognizedPublicKeyEncoding", http_status: 400, message_member: "message", fault: false },
];
