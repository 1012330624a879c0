//! The errors of requests that got no response.

use std::error::Error;

/// A request failed.
#[derive(Debug, thiserror::Error)]
pub enum HttpError {
    /// The URL has no host, or its scheme is not `http` or `https`.
    #[error("{0} is not an http or https URL")]
    Url(String),
    /// The file with certificate authorities cannot be used.
    #[error("{0}")]
    Authorities(String),
    /// The call timed out.
    #[error("it did not answer in time")]
    Timeout,
    /// The connection failed or broke.
    #[error("{0}")]
    Connection(#[from] std::io::Error),
    /// TLS rejected the server or its name.
    #[error("{0}")]
    Tls(rustls::Error),
    /// The server does not speak HTTP/1.1, or closed the connection.
    #[error("{0}")]
    Http(#[from] hyper::Error),
    /// The response's body is too long, or incomplete.
    #[error("failed to read the response: {0}")]
    Body(Box<dyn Error + Send + Sync>),
}

impl HttpError {
    /// True if another attempt may get a response.
    pub(crate) fn is_transient(&self) -> bool {
        match self {
            // This crate marks permanent errors, such as a forbidden address, with `PermissionDenied`.
            Self::Connection(cause) => cause.kind() != std::io::ErrorKind::PermissionDenied,
            Self::Http(_) => true,
            // A body that broke off is worth a retry. One that is too long is not.
            Self::Body(cause) => cause.is::<hyper::Error>(),
            Self::Url(_) | Self::Authorities(_) | Self::Timeout | Self::Tls(_) => false,
        }
    }

    /// Classifies a failed TLS handshake. Errors of rustls arrive wrapped in an I/O error.
    pub(crate) fn of_handshake(cause: std::io::Error) -> Self {
        match cause.get_ref().and_then(|cause| cause.downcast_ref::<rustls::Error>()) {
            Some(rejected) => Self::Tls(rejected.clone()),
            None => Self::Connection(cause),
        }
    }
}
