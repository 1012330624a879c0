//! Audit records in CloudTrail's form. The node records every response before it sends it.
//!
//! If the [`Recorder`] cannot store a [`Record`], the node withholds the response. Records omit secret members, which AWS's model
//! marks.

mod call_resources;
mod error_code;
mod kms_members;
mod log;
mod memory;
mod read_only;
mod record;
mod recorder;
mod stored_record;

pub use log::{LineFormat, LogLines};
pub use memory::MemoryRecorder;
pub use read_only::{has_response, is_read_only};
pub use record::{Event, Record, Resource, UnauthenticatedCall};
pub use recorder::{NotRecorded, Recorder};
pub use stored_record::{Members, StoredRecord, StoredResource, UserIdentity};
