//! Errors of the storage engines.

/// The messages of strerror(3) for a full disk: ENOSPC and EDQUOT.
const NO_ROOM: [&str; 2] = ["No space left on device", "Disk quota exceeded"];
/// Those for a lack of descriptors or memory: EMFILE, ENFILE and ENOMEM.
const EXHAUSTED: [&str; 2] = ["Too many open files", "Cannot allocate memory"];
/// The first words of RocksDB's errors for changed or missing data (`Status::ToString`).
const DAMAGE: [&str; 2] = ["Corruption", "IO error: No such file or directory"];

/// An error of a storage engine. Nothing is retried on the same disk: a node whose disk fails ends. The exceptions are
/// [`StoreError::Full`] for a snapshot, and [`StoreError::Rejected`], where a peer sent an invalid one.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum StoreError {
    /// The operating system or the engine failed.
    #[error("{action}: {cause}")]
    Engine {
        /// The failed action.
        action: &'static str,
        /// The engine's message.
        cause: String,
    },
    /// The disk is full. The action had no effect and can be retried when there is space.
    #[error("{action}: the disk is full")]
    Full {
        /// The failed action.
        action: &'static str,
    },
    /// The data on disk differs from what was written.
    #[error("{what} is damaged")]
    Damaged {
        /// The damaged part.
        what: String,
    },
    /// A later version wrote the data. It is not damaged.
    #[error("{what} has format {found}, and this version reads formats up to {known}: install a version that reads it")]
    UnknownFormat {
        /// The part with that format.
        what: &'static str,
        /// Its format.
        found: u64,
        /// The newest format that this version reads.
        known: u64,
    },
    /// The received snapshot is invalid. Nothing has changed, and it can be received again.
    #[error("the received snapshot is rejected: {cause}")]
    Rejected {
        /// The reason.
        cause: &'static str,
    },
}

impl StoreError {
    /// An error of the engine or the operating system. The variant is derived from the text, because RocksDB reports errors as
    /// text only.
    pub(crate) fn engine(action: &'static str, cause: impl ToString) -> StoreError {
        let cause = cause.to_string();
        if NO_ROOM.iter().any(|words| cause.contains(words)) {
            return StoreError::Full { action };
        }
        if DAMAGE.iter().any(|words| cause.starts_with(words)) {
            return StoreError::damaged(format!("the database ({action}: {cause})"));
        }
        StoreError::Engine { action, cause }
    }

    /// Returns true if the process lacks descriptors or memory, which says nothing about the disk.
    pub(crate) fn is_exhaustion(&self) -> bool {
        matches!(self, StoreError::Engine { cause, .. } if EXHAUSTED.iter().any(|words| cause.contains(words)))
    }

    /// Wraps the error of a library: `.map_err(StoreError::during("sync the log"))`.
    pub(crate) fn during<E: ToString>(action: &'static str) -> impl FnOnce(E) -> StoreError {
        move |cause| StoreError::engine(action, cause)
    }

    /// The data on disk differs from what was written.
    pub(crate) fn damaged(what: impl Into<String>) -> StoreError {
        StoreError::Damaged { what: what.into() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_kind_of_an_error_is_read_from_its_words() {
        let check = |cause: &str, expected: &str| {
            assert_eq!(StoreError::engine("read the log", cause).to_string(), expected);
        };
        check(
            "Corruption: block checksum mismatch: stored = 1, computed = 2 in db/000012.sst",
            "the database (read the log: Corruption: block checksum mismatch: stored = 1, computed = 2 in \
             db/000012.sst) is damaged",
        );
        check(
            "IO error: No such file or directory: While open a file: db/MANIFEST-000005",
            "the database (read the log: IO error: No such file or directory: While open a file: db/MANIFEST-000005) \
             is damaged",
        );
        check("IO error: No space left on device: db/000013.log", "read the log: the disk is full");
        check("No space left on device (os error 28)", "read the log: the disk is full");
        check(
            "IO error: Input/output error: db/000013.log",
            "read the log: IO error: Input/output error: db/000013.log",
        );
    }
}
