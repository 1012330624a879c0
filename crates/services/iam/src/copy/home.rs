//! The server side of IAM's replication between Regions, on the primary ("home") cluster. A replica ("copy") asks which
//! account has changed. Then it sends the hashes of its rows of that account, and gets the difference.
//! For a merge, a copy responds to its home in the same way.

use super::rows::{self, RowSecret};
use super::{changes, secret_context, versions};
use crate::limits::{COPY_GONE_MAX, COPY_RESPONSE_BYTES};
use crate::tables::state::copy_question::Question;
use crate::tables::state::{
    BaseAnswer, BaseQuestion, ChangeAnswer, CopyQuestion, IdentityRow, RowsAnswer, RowsQuestion, VersionsAnswer,
};
use crate::{Iam, IamError};
use crypto::CryptoError;
use operation::replicated;
use prost::Message as _;
use state_machine::{AccountId, View, cluster};
use std::collections::HashSet;

impl Iam {
    /// Serves a cluster that copies this cluster's identities. The response includes all changes acknowledged before the call.
    ///
    /// # Errors
    /// [`IamError::Malformed`] for bytes that are not a question, [`IamError::Crypto`] while the keyring is locked,
    /// [`IamError::Propose`] if the read barrier fails.
    pub async fn respond_to_copy(&self, question: &[u8]) -> Result<Vec<u8>, IamError> {
        let question = CopyQuestion::decode(question).ok().and_then(|question| question.question);
        let view = self.host.read().await?;
        match question.ok_or(IamError::Malformed)? {
            // Two clusters that name each other as their home must not copy each other.
            Question::Change(_) if self.home.is_some() => self.check_home().map(|()| Vec::new()),
            Question::Change(question) => {
                let (account, position) = match changes::next(&*view, question.position) {
                    Some((account, number)) => (account.to_string(), number),
                    // An empty account tells the copy that there is no later change.
                    None => (String::new(), question.position),
                };
                let has_versions = versions::are_kept(&*view);
                Ok(ChangeAnswer { home: history_id(&*view), account, position, has_versions }.encode_to_vec())
            }
            Question::Rows(question) => Ok(self.rows(&*view, question)?.encode_to_vec()),
            Question::Base(question) => Ok(base(&*view, &question)?.encode_to_vec()),
            Question::Versions(_) => {
                let accounts = versions::shared(&*view).map(|(account, record)| (account.to_string(), record.vector()));
                Ok(VersionsAnswer { accounts: accounts.collect() }.encode_to_vec())
            }
        }
    }

    /// The rows of an account that a copy does not have. Access keys and MFA devices come last: a response with one of them has all other
    /// rows that the copy lacks.
    fn rows(&self, view: &dyn View, question: RowsQuestion) -> Result<RowsAnswer, IamError> {
        let account: AccountId = question.account.parse().map_err(|_| IamError::Malformed)?;
        let mut known: HashSet<Vec<u8>> = question.known.iter().cloned().collect();
        let mut rows = Vec::new();
        let mut secrets = Vec::new();
        let mut bytes = 0;
        let mut is_complete = true;

        for row in rows::of_account(view, &account) {
            if known.remove(&row.hash()) {
                continue;
            }
            match row.secret() {
                Some(secret) => secrets.push((row, secret)),
                None if bytes < COPY_RESPONSE_BYTES => {
                    bytes += row.encoded_len();
                    rows.push(row);
                }
                None => is_complete = false,
            }
        }

        // The remaining hashes are of rows that were changed or deleted here.
        let mut gone: Vec<_> = known.into_iter().collect();
        is_complete &= gone.len() <= COPY_GONE_MAX;
        gone.truncate(COPY_GONE_MAX);

        // The reverse order puts MFA devices before access keys. If the new version of a device came after the commit
        // that deletes the old one, the copy would forget which codes were used.
        for (row, RowSecret { id, sealed }) in secrets.into_iter().rev() {
            is_complete &= bytes < COPY_RESPONSE_BYTES;
            if !is_complete {
                break;
            }
            bytes += row.encoded_len();

            let vault = &self.host.vault;
            let sealed = match vault.open_access_key(&sealed, account.as_str(), &id) {
                // Nobody can sign with such a key. The account's other keys must still be copied.
                Err(CryptoError::Damaged) => Vec::new(),
                secret => {
                    let context = secret_context(&question.region, &account, &id);
                    vault.seal_value_for_region(&secret?, &context, &question.region_key)?
                }
            };
            let value = row.value_with(sealed).expect("the row has a secret");
            rows.push(IdentityRow { value, ..row });
        }
        let version = versions::are_kept(view).then(|| versions::of(view, &account).vector());
        Ok(RowsAnswer { rows, gone, is_complete, version })
    }
}

fn base(view: &dyn View, question: &BaseQuestion) -> Result<BaseAnswer, IamError> {
    let account: AccountId = question.account.parse().map_err(|_| IamError::Malformed)?;
    let mut response = BaseAnswer { record: Some(versions::of(view, &account)), rows: Vec::new(), is_complete: true };
    let mut bytes = 0;
    for row in versions::base_rows(view, &account).filter(|row| row.key > question.after) {
        if bytes >= COPY_RESPONSE_BYTES {
            response.is_complete = false;
            break;
        }
        bytes += row.encoded_len();
        response.rows.push(row);
    }
    Ok(response)
}

/// Identifies this cluster and its history. After a fork, change numbers are used again.
pub(super) fn history_id(view: &dyn View) -> Vec<u8> {
    let record = cluster::record(view).unwrap_or_default();
    let parts = [&*record.cluster_id, &record.incarnation.to_be_bytes(), &record.ca_certificate];
    let mut id = crypto::sha256(&parts.concat()).to_vec();

    // Two restores of one backup differ only in this part. Nodes of release 0.3.0 leave it out, and all nodes must agree.
    if versions::are_kept(view) {
        id.extend(replicated::incarnation_id(view));
    }
    id
}
