//! The records of this service and the keys of their rows.

use crate::topic::TopicName;
use operation::SealedRecords;
use prost::Message as _;
use state_machine::delivery::Progress;
use state_machine::{
    AccountId, Command, Key, KeyReader, Region, SealedRows, Table, Timestamp, View, Writes, due, get_message,
    get_number, scan_all,
};

/// The messages as they are on disk.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.sns.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/commands.rs"));
}

pub(crate) use state::{SignerRecord, SubscriptionKey, SubscriptionRecord, SubscriptionSettings, TopicRecord};

use state::{DeliverNotificationsCommand, ExpireSubscriptionCommand, ProgressRecord};

/// The format of every record that this binary writes.
pub(crate) const FORMAT: u32 = 1;

/// Returns a topic.
pub(crate) fn topic(view: &(impl View + ?Sized), account: &AccountId, name: &str) -> Option<TopicRecord> {
    get_message(view, topics_of(account).text(name).as_bytes())
}

/// Returns the key prefix of an account's topics.
pub(crate) fn topics_of(account: &AccountId) -> Key {
    Key::of(Table::SnsTopics, account)
}

/// Sets a topic.
pub(crate) fn put_topic(writes: &mut Writes, account: &AccountId, record: &TopicRecord) {
    writes.put_message(topics_of(account).text(&record.name), record);
}

/// Returns the number of an account's topics.
pub(crate) fn topic_count(view: &dyn View, account: &AccountId) -> u64 {
    let stored = get_number(view, &Key::of(Table::SnsTopicCounts, account));
    // Early releases did not store the count.
    stored.unwrap_or_else(|| scan_all(view, topics_of(account).as_bytes()).len() as u64)
}

/// Sets [`topic_count`].
pub(crate) fn set_topic_count(writes: &mut Writes, account: &AccountId, count: u64) {
    let row = Key::of(Table::SnsTopicCounts, account);
    if count == 0 { writes.delete(row) } else { writes.put(row, count.to_be_bytes()) }
}

/// Deletes a topic with its subscriptions.
pub(crate) fn delete_topic(view: &dyn View, writes: &mut Writes, account: &AccountId, name: &str) {
    set_topic_count(writes, account, topic_count(view, account).saturating_sub(1));
    for (key, record) in subscriptions(view, account, name) {
        key.delete(writes, &key.with_progress(view, record));
    }
    writes.delete(last_message_row(account, name));
    writes.delete(topics_of(account).text(name));
}

/// Returns the position of a topic's last message in the event log; 0 without one.
pub(crate) fn last_message(view: &(impl View + ?Sized), account: &AccountId, topic: &str) -> u64 {
    get_number(view, &last_message_row(account, topic)).unwrap_or_default()
}

/// Sets [`last_message`].
pub(crate) fn set_last_message(writes: &mut Writes, account: &AccountId, topic: &str, position: u64) {
    writes.put(last_message_row(account, topic), position.to_be_bytes());
}

fn last_message_row(account: &AccountId, topic: &str) -> Key {
    Key::of(Table::SnsLastMessages, account).text(topic)
}

/// Returns the subscriptions of a topic, sorted by id. Confirmed ones are without their progress, which [`SubscriptionKey::get`] reads.
pub(crate) fn subscriptions(
    view: &(impl View + ?Sized),
    account: &AccountId,
    topic: &str,
) -> Vec<(SubscriptionKey, SubscriptionRecord)> {
    let rows = scan_all(view, subscriptions_of(account, topic).as_bytes()).into_iter();
    let read = |(_, row): (Vec<u8>, Vec<u8>)| {
        let record = SubscriptionRecord::decode(row.as_slice()).expect("a row of subscriptions is one");
        (SubscriptionKey { account: account.to_string(), topic: topic.to_owned(), id: record.id.clone() }, record)
    };
    rows.map(read).collect()
}

/// Returns the progress of a topic's confirmed subscriptions.
pub(crate) fn progress_of(
    view: &(impl View + ?Sized),
    account: &AccountId,
    topic: &str,
) -> Vec<(SubscriptionKey, Progress)> {
    let read = |(key, row): (Vec<u8>, Vec<u8>)| {
        let mut key = KeyReader::new(&key, Table::SnsProgress)?;
        let key = SubscriptionKey { account: key.text()?, topic: key.text()?, id: key.text()? };
        Some((key, ProgressRecord::decode(row.as_slice()).ok()?.progress.unwrap_or_default()))
    };
    let rows = scan_all(view, Key::of(Table::SnsProgress, account).text(topic).as_bytes()).into_iter();
    rows.map(|row| read(row).expect("a row of progress names its subscription")).collect()
}

/// Returns the key prefix of a topic's subscriptions.
pub(crate) fn subscriptions_of(account: &AccountId, topic: &str) -> Key {
    Key::of(Table::SnsSubscriptions, account).text(topic)
}

/// Returns the key prefix of the subscriptions that an account owns.
pub(crate) fn subscribed_by(owner: &AccountId) -> Key {
    Key::of(Table::SnsSubscribers, owner)
}

/// Reads a row of [`subscribed_by`].
pub(crate) fn read_subscriber(row: &[u8]) -> SubscriptionKey {
    let read = || {
        let mut key = KeyReader::new(row, Table::SnsSubscribers)?;
        let _owner = key.text()?;
        Some(SubscriptionKey { account: key.text()?, topic: key.text()?, id: key.text()? })
    };
    read().expect("a row of subscribers names a subscription")
}

/// Deletes the subscription that a row of subscribers names, because its owner or the topic's owner is closed.
pub fn erase_subscription(view: &dyn View, writes: &mut Writes, subscriber_row: &[u8]) {
    let key = read_subscriber(subscriber_row);
    key.delete(writes, &key.get(view).expect("a row of subscribers belongs to a subscription"));
}

impl SubscriptionKey {
    /// The owner of the topic.
    pub(crate) fn account(&self) -> AccountId {
        self.account.parse().expect("a subscription's key names an account")
    }

    /// The name of the topic.
    pub(crate) fn topic(&self, region: &Region) -> TopicName {
        TopicName::new(region, &self.account(), &self.topic)
    }

    /// The ARN of the subscription.
    pub(crate) fn arn(&self, region: &Region) -> String {
        format!("{}:{}", self.topic(region).arn, self.id)
    }

    fn row(&self) -> Key {
        subscriptions_of(&self.account(), &self.topic).text(&self.id)
    }

    fn subscriber_row(&self, record: &SubscriptionRecord) -> Key {
        let owner = record.owner.parse().expect("a subscription names its owner");
        subscribed_by(&owner).text(&self.account).text(&self.topic).text(&self.id)
    }

    fn progress_row(&self) -> Key {
        Key::of(Table::SnsProgress, &self.account()).text(&self.topic).text(&self.id)
    }

    /// Returns the subscription.
    pub(crate) fn get(&self, view: &(impl View + ?Sized)) -> Option<SubscriptionRecord> {
        get_message(view, self.row().as_bytes()).map(|record| self.with_progress(view, record))
    }

    /// Adds the progress of a confirmed subscription to its record.
    fn with_progress(&self, view: &(impl View + ?Sized), record: SubscriptionRecord) -> SubscriptionRecord {
        if record.is_pending() {
            return record;
        }
        let found: Option<ProgressRecord> = get_message(view, self.progress_row().as_bytes());
        SubscriptionRecord { progress: found.and_then(|found| found.progress), ..record }
    }

    /// Replaces the stored record, and updates its rows in the due queue.
    pub(crate) fn put(&self, writes: &mut Writes, previous: Option<&SubscriptionRecord>, record: &SubscriptionRecord) {
        if previous.is_none() {
            writes.put(self.subscriber_row(record), [1]);
        }
        self.schedule(writes, previous, Some(record));

        // The progress of a pending subscription is in its record. A confirmed one has it in a separate row, so that
        // a delivery does not rewrite the record.
        if record.is_pending() {
            writes.delete(self.progress_row());
            return writes.put_message(self.row(), record);
        }

        let without_progress = |record: &SubscriptionRecord| SubscriptionRecord { progress: None, ..record.clone() };
        if previous
            .is_none_or(|previous| previous.is_pending() || without_progress(previous) != without_progress(record))
        {
            writes.put_message(self.row(), &without_progress(record));
        }
        writes.put_message(self.progress_row(), &ProgressRecord { format: FORMAT, progress: record.progress });
    }

    /// Replaces the progress of a confirmed subscription, and updates its row in the due queue.
    pub(crate) fn put_progress(&self, writes: &mut Writes, previous: &Progress, progress: Progress) {
        self.schedule_delivery(writes, previous.due_at, progress.due_at);
        writes.put_message(self.progress_row(), &ProgressRecord { format: FORMAT, progress: Some(progress) });
    }

    /// Deletes the subscription.
    pub(crate) fn delete(&self, writes: &mut Writes, record: &SubscriptionRecord) {
        self.schedule(writes, Some(record), None);
        writes.delete(self.subscriber_row(record));
        writes.delete(self.progress_row());
        writes.delete(self.row());
    }

    fn schedule_delivery(&self, writes: &mut Writes, from: u64, to: u64) {
        reschedule(writes, from, to, |due_at| DeliverNotificationsCommand {
            key: Some(self.clone()),
            due_at,
            outcome: None,
        });
    }

    fn schedule(
        &self,
        writes: &mut Writes,
        previous: Option<&SubscriptionRecord>,
        record: Option<&SubscriptionRecord>,
    ) {
        let delivery = |record: Option<&SubscriptionRecord>| record.map_or(0, |record| record.progress().due_at);
        self.schedule_delivery(writes, delivery(previous), delivery(record));
        let expiry = |record: Option<&SubscriptionRecord>| record.map_or(0, |record| record.expires_at);
        reschedule(writes, expiry(previous), expiry(record), |expires_at| ExpireSubscriptionCommand {
            key: Some(self.clone()),
            expires_at,
        });
    }
}

/// Moves a row of the due queue. A time of 0 stands for no row.
fn reschedule<C: Command>(writes: &mut Writes, from: u64, to: u64, command: impl Fn(u64) -> C) {
    if from == to {
        return;
    }
    if from != 0 {
        due::cancel(writes, Timestamp::from_millis(from), &command(from));
    }
    if to != 0 {
        due::schedule(writes, Timestamp::from_millis(to), &command(to));
    }
}

impl SubscriptionRecord {
    /// The settings from its attributes.
    pub(crate) fn settings(&self) -> SubscriptionSettings {
        self.settings.clone().unwrap_or_default()
    }

    /// The length of its filter policy, in bytes.
    pub(crate) fn filter_bytes(&self) -> usize {
        self.settings.as_ref().map_or(0, |settings| settings.filter_policy.len())
    }

    /// How far it has got in the event log.
    pub(crate) fn progress(&self) -> Progress {
        self.progress.unwrap_or_default()
    }

    /// Returns true until the owner of the endpoint confirms the subscription, or restores an ended one.
    pub(crate) fn is_pending(&self) -> bool {
        self.expires_at != 0
    }
}

/// Returns the key that signs notifications.
pub(crate) fn signer(view: &(impl View + ?Sized)) -> Option<SignerRecord> {
    get_message(view, signer_row().as_bytes())
}

/// Sets [`signer`].
pub(crate) fn put_signer(writes: &mut Writes, record: &SignerRecord) {
    writes.put_message(signer_row(), record);
}

fn signer_row() -> Key {
    Key::cluster(Table::SnsSigner)
}

/// The row with the sealed key.
pub(crate) fn sealed_signer() -> SealedRecords {
    fn decode(row: &[u8]) -> SignerRecord {
        SignerRecord::decode(row).expect("the row of the signer is one")
    }
    let epochs = |row: &[u8]| crypto::record_epoch(&decode(row).sealed_key).into_iter().collect();
    let records = |region: &Region, _: &[u8], row: &[u8]| {
        vec![(crypto::RecordOwner::KeyMaterial(crate::signer::identity(region)), decode(row).sealed_key)]
    };
    SealedRecords { rows: SealedRows { prefix: signer_row(), epochs }, records }
}

#[cfg(test)]
mod tests {
    use super::*;
    use expect_test::expect;

    #[test]
    fn records_of_format_1_are_pinned() {
        let text = |text: &str| text.to_owned();
        let topic = TopicRecord {
            format: FORMAT,
            name: text("t"),
            display_name: text("d"),
            policy: text("p"),
            policy_as_given: text("g"),
            signature_version: 2,
            tags: vec![operation::Tag { key: text("k"), value: text("v") }],
            subscriptions_deleted: 3,
            ..TopicRecord::default()
        };
        expect!["08011201741a01642201702a016730023a060a016b1201764003"].assert_eq(&hex::encode(topic.encode_to_vec()));
        let subscription = SubscriptionRecord {
            format: FORMAT,
            id: text("i"),
            owner: text("o"),
            protocol: text("p"),
            endpoint: text("e"),
            expires_at: 1,
            was_authenticated: true,
            keeps_strangers_out: true,
            settings: Some(SubscriptionSettings {
                is_raw: true,
                filter_policy: text("f"),
                filters_body: true,
                ..SubscriptionSettings::default()
            }),
            progress: Some(Progress { position: 1, wanted: 2, due_at: 3, failures: 4 }),
            principal: text("r"),
            is_ended: true,
        };
        expect!["08011201691a016f2201702a01653001380140014a0708011201661801520808011002180320045a01726001"]
            .assert_eq(&hex::encode(subscription.encode_to_vec()));
        let progress = ProgressRecord { format: FORMAT, progress: subscription.progress };
        expect!["080112080801100218032004"].assert_eq(&hex::encode(progress.encode_to_vec()));
    }
}
