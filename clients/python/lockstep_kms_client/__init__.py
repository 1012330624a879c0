"""A gRPC client of Lockstep. The generated messages are in `lockstep_kms_client.api`."""

from .cache import SecretCache
from .client import Client, Service
from .credentials import AccessKey, Certificate, WebIdentity
from .errors import (
    AccessDenied,
    AlreadyExists,
    InvalidRequest,
    InvalidState,
    LimitExceeded,
    LockstepError,
    NotFound,
    Unauthenticated,
    Unavailable,
)

__all__ = [
    "AccessDenied", "AccessKey", "AlreadyExists", "Certificate", "Client", "InvalidRequest", "InvalidState", "LimitExceeded",
    "LockstepError", "NotFound", "SecretCache", "Service", "Unauthenticated", "Unavailable", "WebIdentity",
]
