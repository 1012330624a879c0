//! Registers the background jobs, and the commands that this service accepts from other Regions.

use crate::tables::state::{
    ExamineReplicaCommand, ForgetReplicaCommand, OfferMaterialCommand, ReportReplicaDeletionCommand, RequestKeyCommand,
    SynchronizeKeyCommand,
};
use crate::{
    Kms, key_deletion, key_rotation, material_exchange, material_expiry, replica_deletion, store_health,
    synchronization, tables,
};
use operation::Jobs;
use std::sync::Arc;

pub(crate) fn register(kms: &Arc<Kms>, jobs: &mut Jobs) {
    // Timed work on keys, from the due queue.
    jobs.add(kms.clone(), key_rotation::prepare);
    jobs.add(kms.clone(), key_deletion::prepare);
    jobs.add(kms.clone(), material_expiry::prepare);
    jobs.mark_irreversible::<tables::state::DeleteKeyCommand>();
    jobs.mark_irreversible::<tables::state::ExpireKeyMaterialCommand>();

    // Changes of multi-Region keys that are sent to other Regions.
    let key = |command: ReportReplicaDeletionCommand| command.key_id;
    jobs.add_replication(kms.clone(), key, replica_deletion::prepare);
    let key = |command: SynchronizeKeyCommand| command.key_id;
    jobs.add_replication(kms.clone(), key, synchronization::prepare);

    // Both run once per second: the first on every node, the second on the leader.
    jobs.repeat(kms.clone(), |kms| async move { kms.record_uses().await });
    jobs.lead_accounts(kms.clone(), store_health::plan);

    // Commands from other Regions. Those with `Ok(command)` need no preparation.
    jobs.accept(kms.clone(), synchronization::accept);
    jobs.accept(kms.clone(), |_, command: ForgetReplicaCommand| async { Ok(command) });
    jobs.accept(kms.clone(), |_, command: ExamineReplicaCommand| async { Ok(command) });
    jobs.count_unsent(synchronization::unsent);

    // After a Region has lost writes, related keys compare their material and exchange what is missing.
    let key = |command: OfferMaterialCommand| command.key_id;
    jobs.add_replication(kms.clone(), key, material_exchange::prepare);
    jobs.accept(kms.clone(), material_exchange::accept);
    jobs.accept(kms.clone(), material_exchange::accept_comparison);
    jobs.accept(kms.clone(), |_, command: RequestKeyCommand| async { Ok(command) });
}
