//! Polls the health of external key stores once a minute. The key store client turns the responses into metrics, so
//! that an alarm can fire before a call fails. The age of each store's credential is measured at the same time.

use crate::Kms;
use crate::key_stores::StoreRequest;
use crate::limits::STORE_HEALTH_SECONDS;
use crate::tables::{self, KeyStoreRecord, KeyStoreState};
use futures::future::join_all;
use operation::{AccountTask, Call};
use state_machine::{AccountId, View as _, cluster};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;

/// Runs once per second on the leader.
pub(crate) fn plan(kms: &Arc<Kms>) -> Vec<AccountTask> {
    // `seconds_as_leader` counts these calls, so that only one per interval polls.
    if !kms.seconds_as_leader.fetch_add(1, Ordering::Relaxed).is_multiple_of(STORE_HEALTH_SECONDS) {
        return Vec::new();
    }

    let mut by_account: BTreeMap<AccountId, Vec<KeyStoreRecord>> = BTreeMap::new();
    for (account, store) in tables::all_key_stores(&*kms.host.replica.local()) {
        // Only external key stores have a proxy.
        if store.proxy.is_some() && store.state() == KeyStoreState::Connected {
            by_account.entry(account).or_default().push(store);
        }
    }

    let task = |(account, stores): (AccountId, Vec<KeyStoreRecord>)| {
        let polls = join_all(stores.into_iter().map(|store| poll(kms.clone(), account.clone(), store)));
        AccountTask { account, run: Box::pin(async move { drop(polls.await) }) }
    };
    by_account.into_iter().map(task).collect()
}

async fn poll(kms: Arc<Kms>, account: AccountId, record: KeyStoreRecord) {
    let region = cluster::region(&*kms.host.replica.local());
    let now = kms.host.replica.local().applied_at();
    kms.measure_credential(&account, &record, now);

    let store = record.to_key_store(&account);
    let call = Call::by_service("kms", &region, account, now);
    let request = StoreRequest { store: &store, call: &call, operation: "KmsHealthCheck", key: None };
    // The client logs failures.
    let _ = kms.stores.check(&request).await;
}
