//! The operations for the gateway, in two groups.

use crate::access_review::{self, Reviewed};
use crate::runtime::Runtime;
use crate::{access_grants, access_history, import_values, own_access};
use iam::Iam;
use operation::Handlers;
use std::sync::Arc;

/// The operations that read and change only by calls in their caller's name, such as ImportValues and GrantAccess.
pub fn job_handlers(runtime: &Arc<dyn Runtime>) -> Handlers {
    let mut handlers = import_values::handlers(runtime.clone());
    handlers.extend(access_grants::handlers(runtime.clone()));
    handlers
}

/// The operations that read the tables and the audit trails, such as ListReaders. `iam` is that of the home Region.
pub fn review_handlers(reviewed: Reviewed, iam: &Arc<Iam>) -> Handlers {
    let mut handlers = own_access::handlers(reviewed.clone(), iam.clone());
    handlers.extend(access_review::handlers(reviewed.clone(), iam.clone()));
    handlers.extend(access_history::handlers(reviewed, iam.clone()));
    handlers
}
