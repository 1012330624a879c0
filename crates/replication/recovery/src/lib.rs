//! Backups, snapshot files, restores, and the merge of lost writes.
