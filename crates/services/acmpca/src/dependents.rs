//! Finds the accounts and Regions that depend on an account's authorities.

use crate::authority_arn::AuthorityArn;
use crate::tables::{self, AuthorityRecord};
use operation::dependents::Dependents;
use pki::Certificate;
use proto::acmpca::v1::CertificateAuthorityStatus as Status;
use state_machine::{Key, KeyReader, Table, scan_lazily};

/// The certificates of an account's authorities.
pub struct Issuers(Vec<Certificate>);

impl Issuers {
    /// True if the account has none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// True if one of them has signed this certificate, which is in DER.
    pub fn have_issued(&self, der: &[u8]) -> bool {
        Certificate::from_der(der).is_ok_and(|issued| self.0.iter().any(|issuer| issued.is_issued_by(issuer)))
    }
}

/// Adds those that the policies of the owner's authorities name, and those that replicate them, trust them, or have an authority below one.
pub fn add_dependents(dependents: &mut Dependents<'_>) -> Issuers {
    let view = dependents.view;
    let mut issuers = Issuers(Vec::new());
    for (_, row) in scan_lazily(view, tables::authority_rows(&dependents.owner)) {
        let record = tables::read_authority(&row);
        add_users_and_regions(dependents, &record);
        issuers.0.extend(Certificate::from_der(&record.certificate));
    }
    if issuers.is_empty() {
        return issuers;
    }

    for (account, record) in tables::all_authorities(view) {
        if record.chain.iter().chain([&record.certificate]).any(|der| issuers.have_issued(der)) {
            let name = AuthorityArn::new(&dependents.region, &account, &record.authority_id);
            dependents.add_account(account.as_str(), "needs a CA above", &name.arn);
        }
    }
    add_trust_anchors(dependents);
    issuers
}

fn add_users_and_regions(dependents: &mut Dependents<'_>, record: &AuthorityRecord) {
    let name = AuthorityArn::new(&dependents.region, &dependents.owner, &record.authority_id);
    let replicas = record.replicas.iter().filter(|replica| !replica.is(Status::Deleted));
    let primary_region = record.origin.as_ref().map(|origin| &origin.primary_region);
    for region in replicas.map(|replica| &replica.region).chain(primary_region) {
        dependents.add_region(region, &name.arn);
    }
    dependents.add_stored_policy(&name.arn, &record.policy, &record.policy_as_given);
}

fn add_trust_anchors(dependents: &mut Dependents<'_>) {
    let view = dependents.view;
    for (row, _) in scan_lazily(view, Key::cluster(Table::AnchoredKeys)) {
        let mut parts = KeyReader::new(&row, Table::AnchoredKeys).expect("a row of its table");
        let account = parts.text().expect("an anchor has an account");
        let key_hash = parts.bytes().expect("an anchor has a key");
        if let Some((owner, id)) = tables::find_by_id_or_key_hash(view, &key_hash)
            && owner == dependents.owner
        {
            let name = AuthorityArn::new(&dependents.region, &owner, &id);
            dependents.add_account(&account, "has a trust anchor for", &name.arn);
        }
    }
}
