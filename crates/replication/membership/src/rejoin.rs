//! What happens to the history that a fenced node has saved for its rejoin. It may have the last copy of a key.

/// A node that has such a file.
#[derive(Debug, Clone, Copy)]
pub struct Rejoin {
    /// True if the node has left the file's incarnation. The rejoin has deleted that database.
    pub has_left: bool,
    /// True if its tables have its own admission, and so everything before it, and if it has their keyring.
    pub has_caught_up: bool,
}

impl Rejoin {
    /// True if a recovery has to continue the file, because the database has only a part of the cluster's data.
    pub fn recovers_from_file(self) -> bool {
        self.has_left && !self.has_caught_up
    }

    /// True if the database has taken the file's place. A fenced node has all of its data too, but is about to delete it.
    pub fn may_delete_file(self, is_fenced: bool) -> bool {
        self.has_caught_up && !is_fenced
    }
}
