//! Compares multi-Region keys with their related keys after a fork of either Region, or when a removed Region returns.
//! [`crate::material_exchange`] moves the material.

use crate::material_exchange::{has_materials, is_related, offer};
use crate::tables::state::{
    ExamineReplicaCommand, ExamineReplicaReply, ExchangeMaterialCommand, LeaveRemovedRegionsCommand, RequestKeyCommand,
};
use crate::tables::{self, KeyOrigin, KeyRecord};
use crate::{Kms, KmsError, forked_material};
use async_trait::async_trait;
use operation::Fault;
use operation::replicated::{Agreement, Replicated, Shared};
use prost::Message as _;
use state_machine::{Region, Timestamp, Unavailable, View, cluster, scan_lazily};

#[async_trait]
impl Replicated for Kms {
    fn kind(&self) -> &'static str {
        "key"
    }

    fn shared_with(&self, view: &dyn View, region: &Region) -> Vec<Shared> {
        keys_where(view, |record| is_related(record, region.as_str()))
    }

    async fn compare(&self, region: &Region, key: &Shared) -> Result<Agreement, Fault> {
        let record = self.read_shared(key).await?;
        let related = record.multi_region.clone().unwrap_or_default();
        let is_being_created = related.replica(region.as_str()).is_some_and(|replica| replica.settings.is_some());
        if !is_related(&record, region.as_str()) || is_being_created {
            return Ok(Agreement::Agrees);
        }

        if self.exchange_with(region, key).await?.is_some() {
            return Ok(Agreement::Agrees);
        }
        let repair = match record.origin() {
            KeyOrigin::External => "lost-writes merge".to_owned(),
            _ => format!("restore --key {} --account {} --from-region {}", key.name, key.account, related.region),
        };
        Ok(Agreement::Differs(format!("The related key does not exist. Run `lockstep operator {repair}` there.")))
    }

    async fn give_up(&self, region: &Region, key: &Shared) -> Result<&'static str, Fault> {
        let command = LeaveRemovedRegionsCommand { account: key.account.to_string(), key_id: key.name.clone() };
        self.host.propose_without_call::<_, KmsError>(command).await?;

        let related = self.read_shared(key).await?.multi_region.unwrap_or_default();
        Ok(if related.is_primary() {
            "no longer has a replica there"
        } else if related.primary_region == region.as_str() {
            "has lost its primary key: UpdatePrimaryRegion with this Region promotes it"
        } else {
            "waits until the Region is also removed at its primary key"
        })
    }

    async fn merge_material(&self, region: &Region) -> Result<Vec<Shared>, Fault> {
        // The removal has taken the Region off the keys' lists, so each key has to ask.
        let keys = keys_where(&*self.host.read().await?, |record| record.multi_region.is_some());
        let mut incomplete = Vec::new();
        for key in keys {
            if !self.merge_key(region, &key).await? {
                incomplete.push(key);
            }
        }
        Ok(incomplete)
    }
}

impl Kms {
    /// The record of a key. That of a missing one is empty.
    async fn read_shared(&self, key: &Shared) -> Result<KeyRecord, KmsError> {
        Ok(tables::key(&*self.host.read().await?, &key.account, &key.name).unwrap_or_default())
    }

    async fn examine_in(&self, region: &Region, key: &Shared) -> Result<ExamineReplicaReply, KmsError> {
        let command = ExamineReplicaCommand { account: key.account.to_string(), key_id: key.name.clone() };
        Ok(self.apply_in(region, &command).await?.outcome)
    }

    async fn offer_to(&self, region: &Region, key: &Shared) -> Result<(), KmsError> {
        self.send_offer(&offer(Timestamp::default(), key.account.as_str(), &key.name, region.as_str())).await
    }

    /// Exchanges material with the related key in `region`, and returns that key. Fails until its offer in return has arrived.
    pub(crate) async fn exchange_with(&self, region: &Region, key: &Shared) -> Result<Option<KeyRecord>, KmsError> {
        let Some(related) = self.examine_in(region, key).await?.key else { return Ok(None) };
        self.offer_to(region, key).await?;

        let view = self.host.read().await?;
        let will_offer =
            related.origin() != KeyOrigin::External && is_related(&related, cluster::region(&*view).as_str());
        let known = forked_material::own_and_forked(&*view, &key.account, &key.name);
        if will_offer && !forked_material::is_among(&known, related.material_version, &related.material_id) {
            return Err(Unavailable::Unknown.into());
        }
        Ok(Some(related))
    }

    /// Returns true once the key has all material of the related key in `region`, and that key has given way to a promoted one.
    async fn merge_key(&self, region: &Region, key: &Shared) -> Result<bool, KmsError> {
        let examined = self.examine_in(region, key).await?;
        let Some(related) = examined.key else { return Ok(true) };
        let record = self.read_shared(key).await?;
        let own = record.multi_region.clone().unwrap_or_default();

        // Once its Region is accepted, such a key could undo the promotion with a later revision. An offer would raise that
        // revision. If both Regions have removed each other, crossing offers make each key the other's rival. `node` then
        // lets only one Region demote the other's key (`gives_way_to`).
        let is_rival =
            !related.is_replica() && own.primary_region != region.as_str() && is_related(&related, &own.region);
        if !is_rival {
            self.offer_to(region, key).await?;
        }

        let request =
            RequestKeyCommand { account: key.account.to_string(), key_id: key.name.clone(), region: own.region };
        let mut material_ids = self.apply_in(region, &request).await?.outcome.material_ids;
        // A Region that has removed this one in turn lists nothing, but its own merge sends the material.
        if related.origin() != KeyOrigin::External {
            material_ids.extend(examined.imported);
        }
        if !has_materials(&*self.host.read().await?, &key.account, &key.name, &material_ids) {
            return Ok(false);
        }

        if !record.is_replica() && (is_rival || !is_related(&record, region.as_str())) {
            // An offer without material makes a primary key list its sender, and overtake that key's revision.
            let account = key.account.to_string();
            let offer = ExchangeMaterialCommand { account, key: Some(related), ..ExchangeMaterialCommand::default() };
            self.host.propose_without_call::<_, KmsError>(offer).await?;
            self.synchronize(&key.account, &key.name).await;
        }
        Ok(!is_rival)
    }
}

fn keys_where(view: &dyn View, is_wanted: impl Fn(&KeyRecord) -> bool) -> Vec<Shared> {
    let wanted = scan_lazily(view, tables::all_key_rows()).filter_map(|(row, value)| {
        let record = KeyRecord::decode(value.as_slice()).expect("a row of a key is a key record");
        is_wanted(&record).then(|| Shared { account: tables::account_of_key_row(&row), name: record.key_id })
    });
    wanted.collect()
}
