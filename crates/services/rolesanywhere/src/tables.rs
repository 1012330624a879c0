//! The records of this service, the keys of their rows, and the two commands that change them.

use crate::TrustError;
use access::ResourceType;
use acmpca::trust_anchors::anchored_key_rows;
use prost::Message as _;
use state_machine::{
    AccountId, Applied, Command, Key, Purpose, Refusal, Table, Timestamp, View, Writes, access_version, feature_level,
    get_message, kind, scan_lazily,
};

/// The messages on disk.
#[allow(missing_docs)]
pub(crate) mod state {
    include!(concat!(env!("OUT_DIR"), "/lockstep.rolesanywhere.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/commands.rs"));
}

pub(crate) use state::{DeleteResourceCommand, PutResourceCommand, ResourceRecord};

/// The record format that this version writes.
pub(crate) const FORMAT: u32 = 1;

/// A kind of resource.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Kind {
    Anchor,
    Profile,
    Crl,
}

impl Kind {
    pub(crate) const ALL: [Self; 3] = [Self::Anchor, Self::Profile, Self::Crl];

    /// Its name in ARNs and on disk.
    pub(crate) fn label(self) -> &'static str {
        match self {
            Self::Anchor => "trust-anchor",
            Self::Profile => "profile",
            Self::Crl => "crl",
        }
    }

    pub(crate) fn resource_type(self) -> ResourceType {
        match self {
            Self::Anchor => ResourceType::TrustAnchor,
            Self::Profile => ResourceType::Profile,
            Self::Crl => ResourceType::Crl,
        }
    }

    /// The rows of an account's resources of this kind.
    pub(crate) fn rows(self, account: &AccountId) -> Key {
        Key::of(Table::TrustResources, account).text(self.label())
    }

    pub(crate) fn get(self, view: &dyn View, account: &AccountId, id: &str) -> Option<ResourceRecord> {
        get_message(view, self.rows(account).text(id).as_bytes())
    }

    pub(crate) fn all(self, view: &dyn View, account: &AccountId) -> impl Iterator<Item = ResourceRecord> {
        scan_lazily(view, self.rows(account)).map(|(_, row)| read(&row))
    }
}

pub(crate) fn read(row: &[u8]) -> ResourceRecord {
    ResourceRecord::decode(row).expect("a row of resources is a resource")
}

fn crl_rows(account: &AccountId, anchor_id: &str) -> Key {
    Key::of(Table::AnchorCrls, account).text(anchor_id)
}

/// The revocation lists of a trust anchor.
pub(crate) fn crls(view: &dyn View, account: &AccountId, anchor_id: &str) -> Vec<ResourceRecord> {
    let ids = scan_lazily(view, crl_rows(account, anchor_id));
    ids.filter_map(|(_, id)| Kind::Crl.get(view, account, &String::from_utf8_lossy(&id))).collect()
}

impl ResourceRecord {
    pub(crate) fn kind(&self) -> Kind {
        match (&self.anchor, &self.profile) {
            (Some(_), _) => Kind::Anchor,
            (_, Some(_)) => Kind::Profile,
            _ => Kind::Crl,
        }
    }

    fn row(&self, account: &AccountId) -> Key {
        self.kind().rows(account).text(&self.id)
    }

    /// The rows that point to it. Their value is its id.
    fn index_rows(&self, account: &AccountId) -> Vec<Key> {
        let keys = self.anchor.iter().flat_map(|anchor| &anchor.certificates);
        let keys = keys.map(|certificate| anchored_key_rows(account, &certificate.key_hash));
        let lists = self.crl.iter().map(|crl| crl_rows(account, &crl.anchor_id));
        keys.chain(lists).map(|rows| rows.text(&self.id)).collect()
    }

    fn delete(&self, writes: &mut Writes, account: &AccountId) {
        self.index_rows(account).into_iter().for_each(|row| writes.delete(row));
        writes.delete(self.row(account));
    }
}

impl Command for PutResourceCommand {
    const KIND: u32 = kind::ROLESANYWHERE;
    const LEVEL: u32 = feature_level::TRUST_ANCHORS;
    type Reply = ();

    /// A new revocation list revokes, and so can any change but that of tags.
    fn purpose(&self, view: &dyn View) -> Purpose {
        let account = self.account.parse().expect("a command names an account");
        let record = self.record.as_ref().expect("a command has its record");
        let previous = record.kind().get(view, &account, &record.id);
        Purpose::withdrawal_if(previous.map_or(record.crl.is_some(), |previous| previous.tags == record.tags))
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let record = self.record.expect("a command has its record");

        let mut writes = Writes::new();
        if let Some(previous) = record.kind().get(view, &account, &record.id) {
            previous.index_rows(&account).into_iter().for_each(|row| writes.delete(row));
        }
        record.index_rows(&account).into_iter().for_each(|row| writes.put(row, record.id.as_bytes()));
        writes.put_message(record.row(&account), &record);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

impl Command for DeleteResourceCommand {
    const KIND: u32 = kind::ROLESANYWHERE + 1;
    const LEVEL: u32 = feature_level::TRUST_ANCHORS;
    type Reply = ();

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account = self.account.parse().expect("a command names an account");
        let kind = Kind::ALL.into_iter().find(|kind| kind.label() == self.kind).expect("a command names a kind");
        let record = kind.get(view, &account, &self.id).ok_or(TrustError::NotFound { what: self.id })?;

        let mut writes = Writes::new();
        // A trust anchor's revocation lists are deleted with it. Other kinds have none.
        for crl in crls(view, &account, &record.id) {
            crl.delete(&mut writes, &account);
        }
        record.delete(&mut writes, &account);
        access_version::raise(view, &mut writes, &account);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::state::{Anchor, AnchorCertificate, Crl, Mappings, Profile};
    use super::*;
    use expect_test::expect;
    use state_machine::testing::Tables;

    const ACCOUNT: &str = "111122223333";

    fn anchor(key: u8) -> ResourceRecord {
        let certificate = AnchorCertificate { der: vec![1], key_hash: vec![key], is_of_private_ca: true };
        let anchor = Anchor { certificates: vec![certificate], bundle: "b".to_owned(), authority_arn: "p".to_owned() };
        ResourceRecord { format: FORMAT, id: "a".to_owned(), anchor: Some(anchor), ..ResourceRecord::default() }
    }

    fn crl() -> Option<Crl> {
        Some(Crl { anchor_id: "a".to_owned(), data: vec![3], revoked: vec![4] })
    }

    #[test]
    fn records_are_pinned() {
        let profile = Profile {
            role_arns: vec!["r".to_owned()],
            session_policy: "s".to_owned(),
            managed_policy_arns: vec!["m".to_owned()],
            duration_seconds: 9,
            accept_role_session_name: true,
            require_instance_properties: true,
            created_by: "c".to_owned(),
            mappings: Some(Mappings { rules: vec!["x".to_owned()] }),
        };
        let name = "n".to_owned();
        let profile = Some(profile);
        let record =
            ResourceRecord { name, enabled: true, created_at: 5, updated_at: 6, profile, crl: crl(), ..anchor(2) };
        expect!["08011201611a016e20012805300642100a080a010112010218011201621a01704a170a01721201731a016d2009280130013a016342030a017852090a01611201031a0104"]
            .assert_eq(&hex::encode(record.encode_to_vec()));
    }

    #[test]
    fn a_deleted_anchor_leaves_no_row() {
        let mut tables = Tables::default();
        let at = Timestamp::default();
        let list = ResourceRecord { id: "c".to_owned(), crl: crl(), ..ResourceRecord::default() };
        for record in [anchor(1), anchor(2), anchor(2), list] {
            tables.apply(at, PutResourceCommand { account: ACCOUNT.to_owned(), record: Some(record) }).expect("put");
        }
        let rows = |tables: &Tables| {
            [Table::TrustResources, Table::AnchorCrls, Table::AnchoredKeys]
                .map(|table| scan_lazily(tables, Key::cluster(table)).count())
        };
        assert_eq!(rows(&tables), [2, 1, 1]);
        let account = ACCOUNT.to_owned();
        let kind = Kind::Anchor.label().to_owned();
        let id = "a".to_owned();
        tables.apply(at, DeleteResourceCommand { account, kind, id }).expect("deleted");
        assert_eq!(rows(&tables), [0, 0, 0]);
    }
}
