//! What the log and the tables do so that they can be copied while they change.
//!
//! Each change goes to the original and to the copy in one batch. Older values are copied page by page, and read without a lock.
//! A value that changes between the read and the write of its page is left out, because the copy has the newer one already.

use crate::rocks::generation::{Cursor, Generation};
use crate::{Row, StoreError};

/// The log, or the tables.
pub(in crate::rocks) trait Mirrored {
    /// Writes each change to `copy` as well from now on. `None` ends that.
    fn mirror_to(&self, copy: Option<Generation>);

    /// Cursors at the key `from`.
    fn cursors(&self, from: &[u8]) -> Cursors<'_>;

    /// Notes which keys change from now until [`Mirrored::end_page`].
    fn begin_page(&self);

    /// Writes encrypted values to the copy, except those whose keys have changed. They are durable only after a flush.
    fn end_page(&self, stored: &[Row]) -> Result<(), StoreError>;
}

/// The original and its copy at the same moment.
pub(in crate::rocks) struct Cursors<'a> {
    pub(in crate::rocks) original: Cursor<'a>,
    pub(in crate::rocks) copy: Option<Cursor<'a>>,
}
