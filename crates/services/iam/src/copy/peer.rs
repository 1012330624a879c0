//! Reads identities from another cluster: a copy from its home, or the home from a copy.

use super::rows::{self, RowSecret};
use super::{CopyError, secret_context, versions};
use crate::tables::state::copy_question::Question;
use crate::tables::state::{
    AccountVersionRecord, BaseAnswer, BaseQuestion, CopyQuestion, IdentityRow, RowState, RowsAnswer, RowsQuestion,
};
use crate::{Iam, IamError};
use operation::Regions;
use prost::Message;
use state_machine::{AccountId, Region, cluster};
use std::collections::{BTreeMap, HashMap};

/// The other cluster.
pub(super) struct Peer<'a> {
    pub iam: &'a Iam,
    pub regions: &'a dyn Regions,
    pub region: &'a Region,
}

/// An account at one moment in the other cluster.
pub(super) struct PeerAccount {
    pub record: AccountVersionRecord,
    pub base_rows: Vec<RowState>,
    /// The rows that differ from this cluster's.
    pub rows: Vec<RowState>,
    /// The revision of this cluster's account that `rows` refers to.
    pub own_revision: u64,
}

impl Peer<'_> {
    pub async fn ask<A: Message + Default>(&self, question: Question) -> Result<A, CopyError> {
        let question = CopyQuestion { question: Some(question) }.encode_to_vec();
        let response = self.regions.ask(self.region, question).await?;
        A::decode(response.as_slice()).map_err(|_| CopyError::Malformed)
    }

    /// The next rows whose hashes are not `known`, with their secrets sealed under this cluster's keyring.
    pub async fn rows(&self, account: &AccountId, known: Vec<Vec<u8>>) -> Result<RowsAnswer, CopyError> {
        let own_region = cluster::region(&*self.iam.host.replica.local());
        let question = RowsQuestion {
            account: account.to_string(),
            region: own_region.to_string(),
            region_key: self.iam.host.vault.region_key().map_err(IamError::from)?,
            known,
        };
        let response: RowsAnswer = self.ask(Question::Rows(question)).await?;
        let rows = response.rows.into_iter().map(|row| self.validate_and_reseal(&own_region, account, row));
        Ok(RowsAnswer { rows: rows.collect::<Result<_, _>>()?, ..response })
    }

    /// Fetches all that differs in an account. Fails if it changes meanwhile.
    pub async fn account(&self, account: &AccountId) -> Result<PeerAccount, CopyError> {
        let (record, base_rows) = self.base(account).await?;
        let view = self.iam.host.read().await.map_err(IamError::from)?;
        let own_revision = versions::of(&*view, account).revision;
        let mut known: HashMap<_, _> = rows::of_account(&*view, account).map(|row| (row.hash(), row.key)).collect();
        drop(view);

        let mut received: HashMap<Vec<u8>, IdentityRow> = HashMap::new();
        let mut differences = BTreeMap::new();
        loop {
            let part = self.rows(account, known.keys().chain(received.keys()).cloned().collect()).await?;
            if part.version != Some(record.vector()) {
                return Err(CopyError::Changed);
            }
            for hash in &part.gone {
                differences.insert(known.remove(hash).ok_or(CopyError::Changed)?, None);
            }
            received.extend(part.rows.into_iter().map(|row| (row.hash(), row)));
            if part.is_complete {
                break;
            }
        }

        differences.extend(received.into_values().map(|row| (row.key, Some(row.value))));
        let rows = differences.into_iter().map(|(key, value)| RowState { key, value }).collect();
        Ok(PeerAccount { record, base_rows, rows, own_revision })
    }

    async fn base(&self, account: &AccountId) -> Result<(AccountVersionRecord, Vec<RowState>), CopyError> {
        let mut first_record = None;
        let mut base_rows: Vec<RowState> = Vec::new();
        loop {
            let after = base_rows.last().map(|row| row.key.clone()).unwrap_or_default();
            let part: BaseAnswer =
                self.ask(Question::Base(BaseQuestion { account: account.to_string(), after })).await?;
            let record = part.record.ok_or(CopyError::Malformed)?;
            if *first_record.get_or_insert_with(|| record.clone()) != record {
                return Err(CopyError::Changed);
            }
            if part.rows.iter().filter_map(RowState::row).any(|row| !row.is_of(account)) {
                return Err(CopyError::Malformed);
            }

            base_rows.extend(part.rows);
            if part.is_complete {
                return Ok((record, base_rows));
            }
        }
    }

    /// Checks a row, and seals its secret with this cluster's keyring.
    fn validate_and_reseal(
        &self,
        region: &Region,
        account: &AccountId,
        row: IdentityRow,
    ) -> Result<IdentityRow, CopyError> {
        if !row.is_of(account) {
            return Err(CopyError::Malformed);
        }
        let Some(RowSecret { id, sealed }) = row.secret().filter(|secret| !secret.sealed.is_empty()) else {
            return Ok(row);
        };

        let vault = &self.iam.host.vault;
        let context = secret_context(region.as_str(), account, &id);
        let secret = vault.open_value_from_region(&sealed, &context).map_err(IamError::from)?;
        let sealed = vault.seal_access_key(account.as_str(), &id, secret.expose_secret()).map_err(IamError::from)?;
        let value = row.value_with(sealed).expect("the row has a secret");
        Ok(IdentityRow { value, ..row })
    }
}
