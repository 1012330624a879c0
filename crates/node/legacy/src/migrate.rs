//! The command that migrates legacy tables. It is one entry of the log, so every node migrates at the same index, in one commit.

use crate::messages::kms::KeyRecord;
use crate::messages::node::NodeRecord;
use crate::messages::secretsmanager::SecretRecord;
use crate::messages::ssm::ParameterRecord;
use crate::transaction::{Transaction, decode, parse_account, setting_row};
use crate::{MigrateTables, cluster, is_legacy, key_policy, outcomes, ssm};
use state_machine::cluster::KeyringRecord;
use state_machine::{
    AccountId, Applied, Command, Key, KeyReader, Partition, Refusal, Table, Timestamp, View, Writes, kind, scan_lazily,
};

impl Command for MigrateTables {
    const KIND: u32 = kind::MIGRATE_TABLES;
    type Reply = ();

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let mut tx = Transaction { at: at.as_millis(), view, writes: Writes::new() };
        if is_legacy(view) {
            record_epochs(&mut tx);
            clear_node_keys(&mut tx);
            outcomes::migrate(&mut tx);
            number_identity_changes(&mut tx);
            rewrite_key_policies(&mut tx);
            index_parameter_tags(&mut tx);
            index_secret_tags(&mut tx);
        }
        Ok(tx.writes.into())
    }
}

/// Each legacy version of the keyring added one epoch, and none was retired. Afterwards [`is_legacy`] is false.
fn record_epochs(tx: &mut Transaction<'_>) {
    let keyring = state_machine::cluster::keyring(tx.view).expect("legacy tables have a keyring");
    let newest_epoch = keyring.version.try_into().expect("an epoch has 32 bits");
    let keyring = KeyringRecord { newest_epoch, oldest_epoch: 1, sealing_since: tx.at, ..keyring };
    tx.writes.put_message(setting_row("keyring"), &keyring);
}

/// Legacy nodes renewed their keys without recording them. Each member registers its current key after the migration.
fn clear_node_keys(tx: &mut Transaction<'_>) {
    for node in cluster::nodes(tx.view).into_iter().filter(|node| node.removed_at == 0) {
        cluster::put_node(tx, &NodeRecord { public_key_hash: Vec::new(), ..node });
    }
}

/// Clusters of other Regions copy only accounts that have a change number.
fn number_identity_changes(tx: &mut Transaction<'_>) {
    for ((row, _), number) in scan_lazily(tx.view, Key::cluster(Table::IamAccounts)).zip(1_u64..) {
        let (account, _) = owner_and_label(&row, Table::IamAccounts);
        tx.writes.put(Key::of(Table::IdentityChanges, &account), number.to_be_bytes());
        // The row without an account ends up with the highest number.
        tx.writes.put(Key::cluster(Table::IdentityChanges), number.to_be_bytes());
    }
}

fn rewrite_key_policies(tx: &mut Transaction<'_>) {
    let partition = Partition::of(&state_machine::cluster::region(tx.view));
    for (row, value) in scan_lazily(tx.view, Key::cluster(Table::KmsKeys)) {
        let mut key: KeyRecord = decode(&value);
        if !key.policy.is_empty() {
            let (account, _) = owner_and_label(&row, Table::KmsKeys);
            key.policy = key_policy::rewrite(&key.policy, account.root_arn(&partition).as_str());
            tx.writes.put_message(row, &key);
        }
    }
}

fn index_parameter_tags(tx: &mut Transaction<'_>) {
    for (row, value) in scan_lazily(tx.view, Key::cluster(Table::SsmParameters)) {
        let (account, _) = owner_and_label(&row, Table::SsmParameters);
        let parameter: ParameterRecord = decode(&value);
        for tag in &parameter.tags {
            let rows = Key::of(Table::SsmParameters, &account).text("tag").text(&tag.key).text(&tag.value);
            tx.writes.put(rows.text(&ssm::canonical(&parameter.name)), []);
        }
    }
}

fn index_secret_tags(tx: &mut Transaction<'_>) {
    for (row, value) in scan_lazily(tx.view, Key::cluster(Table::Secrets)) {
        // The table also has the rows of the sort orders.
        let (account, label) = owner_and_label(&row, Table::Secrets);
        if label.as_deref() != Some("name") {
            continue;
        }
        let secret: SecretRecord = decode(&value);
        for (label, text) in secret.tags.iter().flat_map(|tag| [("tag-key", &tag.key), ("tag-value", &tag.value)]) {
            tx.writes.put(Key::of(Table::Secrets, &account).text(label).text(text).text(&secret.name), []);
        }
    }
}

/// The first two parts of a row's key.
fn owner_and_label(row: &[u8], table: Table) -> (AccountId, Option<String>) {
    let mut reader = KeyReader::new(row, table).expect("a row of its table");
    (parse_account(&reader.text().expect("the row is under an account")), reader.text())
}
