//! Views of the tables at a chosen index, so that nodes can compare them.
//!
//! Apply ends its batch at a requested index, and waits until the reader has taken a view. Neither is guaranteed: the batch may be
//! under way, a snapshot may skip the index, and the wait is bounded. So the reader checks the index in the view itself.

use super::core::Consensus;
use super::saved_state::SavedState;
use crate::limits::VIEW_WAIT_MAX;
use std::cmp::Ordering;
use std::sync::{Mutex, MutexGuard, PoisonError};
use store::TableView;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

/// The readers that wait for an index.
#[derive(Default)]
pub(super) struct ViewRequests(Mutex<Vec<ViewRequest>>);

struct ViewRequest {
    index: u64,
    reached: oneshot::Sender<Pause>,
}

/// Apply continues when every clone is dropped.
type Pause = mpsc::Sender<()>;

impl ViewRequests {
    /// True if a reader waits for exactly this index.
    pub(super) fn contains(&self, index: u64) -> bool {
        self.lock().iter().any(|request| request.index == index)
    }

    /// Wakes the readers of all indexes up to `applied`, and waits until they have their views.
    pub(super) async fn serve(&self, applied: Option<u64>) {
        let due: Vec<ViewRequest> = self.lock().extract_if(.., |request| Some(request.index) <= applied).collect();
        if due.is_empty() {
            return;
        }

        let (pause, mut resumed) = mpsc::channel(1);
        for request in due {
            // The reader may have given up.
            let _ = request.reached.send(pause.clone());
        }
        drop(pause);
        let _ = timeout(VIEW_WAIT_MAX, resumed.recv()).await;
    }

    fn add(&self, index: u64) -> oneshot::Receiver<Pause> {
        let (reached, receiver) = oneshot::channel();
        let mut requests = self.lock();
        requests.retain(|request| !request.reached.is_closed());
        requests.push(ViewRequest { index, reached });
        receiver
    }

    fn lock(&self) -> MutexGuard<'_, Vec<ViewRequest>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Consensus {
    /// As [`crate::Node::view_at`].
    pub(crate) async fn view_at(&self, index: u64) -> Option<Box<dyn TableView + '_>> {
        // The request comes before the first view, so that no commit is missed between the two.
        let reached = self.view_requests.add(index);
        let view = self.engine.view();
        match self.applied_in(&*view).cmp(&Some(index)) {
            Ordering::Equal => return Some(view),
            Ordering::Greater => return None,
            Ordering::Less => drop(view),
        }

        let pause = reached.await.ok()?;
        let view = self.engine.view();
        drop(pause);
        (self.applied_in(&*view) == Some(index)).then_some(view)
    }

    fn applied_in(&self, view: &dyn TableView) -> Option<u64> {
        let meta = view.meta().unwrap_or_else(|error| self.fatal.end_by_disk(&error))?;
        SavedState::read(&meta).map(|state| state.applied())
    }
}
