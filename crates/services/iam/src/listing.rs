//! Pagination with `Marker`, `MaxItems` and `IsTruncated`.

use crate::limits::{PAGE_DEFAULT, PAGE_MAX};
use crate::tables::{GroupRecord, InstanceProfileRecord, RoleRecord, UserRecord};
use crate::{Iam, IamError};
use operation::{Call, Conditions, Resource, page};
use proto::iam::v1::Tag;
use state_machine::{Key, Row, Table, View};

/// The page that a request asks for.
pub(crate) struct PageRequest {
    pub marker: Option<String>,
    pub max_items: Option<i32>,
}

/// One page.
pub(crate) struct Page<T> {
    pub entries: Vec<T>,
    /// The marker of the next page; `None` on the last one.
    pub marker: Option<String>,
}

impl<T> Page<T> {
    /// The same page with other entries.
    pub(crate) fn map<U>(self, change: impl FnMut(T) -> U) -> Page<U> {
        Page { entries: self.entries.into_iter().map(change).collect(), marker: self.marker }
    }

    /// The value for the response's `IsTruncated`.
    pub(crate) fn is_truncated(&self) -> Option<bool> {
        Some(self.marker.is_some())
    }
}

impl Iam {
    /// A page of `entries`, which are sorted by their keys. `entries` gets the first key of the page, and may skip
    /// earlier entries. `scope` is the operation and its filter.
    ///
    /// # Errors
    /// [`IamError::Validation`] for a marker of another list.
    pub(crate) fn page<T, I: Iterator<Item = (Vec<u8>, T)>>(
        &self,
        call: &Call,
        scope: [&str; 2],
        range: PageRequest,
        entries: impl FnOnce(Vec<u8>) -> I,
    ) -> Result<Page<T>, IamError> {
        let scope = ["iam", call.caller.account.as_str(), scope[0], scope[1]];
        let pages = self.host.pages(&scope);
        let from =
            pages.start(range.marker.as_deref(), IamError::Validation { reason: "Invalid Marker.".to_owned() })?;

        let limit = page::limit(range.max_items, PAGE_DEFAULT, PAGE_MAX);
        let (listed, next) = page::cut(entries(from.clone()), |(key, _)| key, &from, limit);
        Ok(Page { entries: listed.into_iter().map(|(_, entry)| entry).collect(), marker: pages.marker(next)? })
    }

    /// Like [`Self::page`], for a short list, sorted by name.
    pub(crate) fn page_of<T>(
        &self,
        call: &Call,
        scope: [&str; 2],
        range: PageRequest,
        mut list: Vec<T>,
        name: impl Fn(&T) -> &str,
    ) -> Result<Page<T>, IamError> {
        list.sort_by(|a, b| name(a).cmp(name(b)));
        // Uses positions, because names can be longer than a marker allows.
        let entries = list.into_iter().zip(0_u32..).map(|(entry, position)| (position.to_be_bytes().to_vec(), entry));
        self.page(call, scope, range, |_| entries)
    }

    /// Like [`Self::page_of`], for the tags of a resource. Returns them in the wire format.
    pub(crate) fn page_of_tags(
        &self,
        call: &Call,
        scope: [&str; 2],
        range: PageRequest,
        tags: Vec<access::Tag>,
    ) -> Result<Page<Tag>, IamError> {
        let page = self.page_of(call, scope, range, tags, |tag| &tag.key)?;
        Ok(page.map(|tag| Tag { key: Some(tag.key), value: Some(tag.value) }))
    }
}

/// A record with a name and a path, listed by operations such as ListUsers.
pub(crate) trait Listed: prost::Message + Default {
    /// The table that contains only these records.
    const TABLE: Table;
    /// The prefix of the resource in ARNs.
    const KIND: &str;

    /// Such as `/ops/`.
    fn path(&self) -> &str;
}

impl Listed for UserRecord {
    const TABLE: Table = Table::IamUsers;
    const KIND: &str = "user";

    fn path(&self) -> &str {
        &self.path
    }
}

impl Listed for GroupRecord {
    const TABLE: Table = Table::IamGroups;
    const KIND: &str = "group";

    fn path(&self) -> &str {
        &self.path
    }
}

impl Listed for RoleRecord {
    const TABLE: Table = Table::IamRoles;
    const KIND: &str = "role";

    fn path(&self) -> &str {
        &self.path
    }
}

impl Listed for InstanceProfileRecord {
    const TABLE: Table = Table::IamInstanceProfiles;
    const KIND: &str = "instance-profile";

    fn path(&self) -> &str {
        &self.path
    }
}

impl Iam {
    /// The records of one kind whose path begins with `path_prefix`.
    ///
    /// # Errors
    /// [`IamError::Denied`]
    pub(crate) fn list<R: Listed>(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        path_prefix: Option<String>,
        range: PageRequest,
    ) -> Result<Page<R>, IamError> {
        let account = &call.caller.account;
        let prefix = path_prefix.unwrap_or_else(|| "/".to_owned());
        let arn = self.wildcard_arn(account, &[R::KIND, &prefix].concat());
        self.host.check(view, call, action, Resource::untagged(&arn), Conditions::NONE)?;

        let record = |(row, value): Row| (row, R::decode(value.as_slice()).expect("a row holds what its table is for"));
        self.page(call, [action, &prefix], range, |from| {
            let records = rows(view, Key::of(R::TABLE, account), from).map(record);
            records.filter(|(_, record)| record.path().starts_with(&prefix))
        })
    }
}

/// The rows with `prefix`, from the row `from` on. Their keys are returned without the prefix. Rows are read in pieces as needed.
pub(crate) fn rows(view: &dyn View, prefix: Key, from: Vec<u8>) -> impl Iterator<Item = Row> {
    let prefix_length = prefix.as_bytes().len();
    let mut next = Some([prefix.as_bytes(), &from].concat());
    let pieces = std::iter::from_fn(move || {
        let page::Page { rows, next: after } = page::read(view, &prefix, &next.take()?, PAGE_DEFAULT);
        next = after;
        Some(rows)
    });
    pieces.flatten().map(move |(row, value)| (row[prefix_length..].to_vec(), value))
}
