//! Ends the process on unrecoverable errors: a failing disk, a damaged table, an unknown command in the log.

use std::sync::Arc;
use std::{fmt, io};
use store::StoreError;

/// The reaction to an unrecoverable error. A node that continued would respond from untrusted state, or diverge.
#[derive(Clone)]
pub struct Fatal {
    end: Hook,
    distrust: Hook,
}

type Hook = Arc<dyn Fn(&str) + Send + Sync>;

impl Fatal {
    /// Logs the reason and aborts the process.
    pub fn abort() -> Self {
        Self::hook(|_| std::process::abort())
    }

    /// Calls `hook` with the reason. For tests.
    pub fn hook(hook: impl Fn(&str) + Send + Sync + 'static) -> Self {
        Self { end: Arc::new(hook), distrust: Arc::new(|_| {}) }
    }

    /// Calls `hook` before the node ends because its disk is damaged or was rolled back. That disk must not be used again.
    pub fn on_distrust(self, hook: impl Fn(&str) + Send + Sync + 'static) -> Self {
        Self { distrust: Arc::new(hook), ..self }
    }

    /// Ends the node.
    ///
    /// # Panics
    /// Always, if the hook returns: the caller cannot continue.
    pub fn end(&self, reason: impl fmt::Display) -> ! {
        let error = self.error(reason);
        panic!("{error}");
    }

    /// Ends the node. If the hook returns, the returned error stops the consensus.
    pub(crate) fn error(&self, reason: impl fmt::Display) -> io::Error {
        let reason = reason.to_string();
        tracing::error!(reason, "fatal error; stopping the node");
        (self.end)(&reason);
        io::Error::other(format!("fatal error: {reason}"))
    }

    /// Ends the node because its disk failed.
    pub fn disk(&self, error: &StoreError) -> io::Error {
        if matches!(error, StoreError::Damaged { .. }) {
            (self.distrust)(&error.to_string());
        }
        self.error(error)
    }

    /// As [`Fatal::disk`], for callers that cannot return an error.
    ///
    /// # Panics
    /// Always, if the hook returns.
    pub(crate) fn end_by_disk(&self, error: &StoreError) -> ! {
        let error = self.disk(error);
        panic!("{error}");
    }

    /// Ends the node if its disk is damaged. For work that may fail for other reasons.
    pub fn if_damaged(&self, error: &StoreError) {
        if matches!(error, StoreError::Damaged { .. }) {
            self.distrust(error);
        }
    }

    /// Ends the node because its disk does not hold what it has written.
    pub fn distrust(&self, reason: impl fmt::Display) {
        let reason = reason.to_string();
        (self.distrust)(&reason);
        self.error(reason);
    }
}

impl fmt::Debug for Fatal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Fatal")
    }
}
