//! The service and its dependencies.

use crate::CloudTrailError;
use crate::tables::{self, TrailRecord};
use async_trait::async_trait;
use audit_trail::{Page, Place, Query, Signed, TrailName};
use operation::{Call, Conditions, Host, Permit, Resource, ResourceArn, ResourceType, tag};
use state_machine::{AccountId, Arn, Command, View};
use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

/// The records of all nodes, which are on disk.
#[async_trait]
pub trait Trails: Send + Sync + 'static {
    /// Returns a page of the records that match `query`; see [`audit_trail::Archive::search`].
    ///
    /// # Errors
    /// When the disk fails.
    async fn search(&self, query: Query, from: Option<Place>, limit: usize) -> io::Result<Page>;

    /// Returns an account's records in the signed blocks that follow `after`; see [`audit_trail::Archive::signed`].
    ///
    /// # Errors
    /// When the disk fails.
    async fn signed(
        &self,
        account: String,
        after: BTreeMap<TrailName, u64>,
        since: i64,
        bytes_max: usize,
    ) -> io::Result<Signed>;
}

/// The kind of data that a bucket accepts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BucketKind {
    /// Log files and digests, as S3.
    Objects,
    /// Records, one by one, as syslog.
    Records,
}

/// The buckets that trails deliver to.
#[async_trait]
pub trait Buckets: Send + Sync + 'static {
    /// The kind of data that a bucket accepts. `None` if there is no such bucket.
    fn kind(&self, bucket: &str) -> Option<BucketKind>;

    /// Returns true if the operator allows the account to write to the bucket.
    fn admits(&self, bucket: &str, account: &AccountId) -> bool;

    /// Writes an object with metadata.
    ///
    /// # Errors
    /// Why it was not written, for operators.
    async fn put(
        &self,
        bucket: &str,
        key: &str,
        body: Vec<u8>,
        metadata: &[(&'static str, String)],
    ) -> Result<(), String>;

    /// Sends records, each in JSON.
    ///
    /// # Errors
    /// Why they were not sent, for operators. Some may have been.
    async fn send(&self, bucket: &str, records: Vec<String>) -> Result<(), String>;
}

/// CloudTrail of one cluster.
pub struct CloudTrail {
    pub(crate) host: Host,
    pub(crate) trails: Box<dyn Trails>,
    pub(crate) buckets: Arc<dyn Buckets>,
}

impl CloudTrail {
    /// The service on `host`, which searches `trails` and delivers to `buckets`.
    pub fn new(host: Host, trails: impl Trails, buckets: Arc<dyn Buckets>) -> Self {
        Self { host, trails: Box::new(trails), buckets }
    }

    /// The trail that a request names, and the permission to do `action` to it.
    pub(crate) fn find(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &Arn,
    ) -> Result<(TrailRecord, Permit), CloudTrailError> {
        self.find_with_conditions(view, call, action, arn, Conditions::NONE)
    }

    fn find_with_conditions(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &Arn,
        conditions: Conditions<'_>,
    ) -> Result<(TrailRecord, Permit), CloudTrailError> {
        let unknown = || no_trail(arn.as_str(), call.caller.account.as_str());
        let arn = &ResourceArn::parse(ResourceType::Trail, &call.region, arn.as_str()).ok_or_else(unknown)?;
        let name = arn.name();
        let is_own = call.owns(arn);
        let record = tables::trail(view, &call.caller.account, name).filter(|_| is_own);

        // Authorization comes first, so that a denied caller does not learn whether the trail exists.
        let tag = |key: &str| tag::values(&record.as_ref()?.tags, key);
        let resource = Resource { tag: &tag, ..Resource::untagged(arn) };
        let permit = self.host.permit(view, call, action, resource, conditions)?;

        let name = if is_own { name } else { arn.as_str() };
        Ok((record.ok_or_else(|| no_trail(name, call.caller.account.as_str()))?, permit))
    }

    /// As [`Self::find`], for the operations on tags. They have condition keys, and another error for a missing trail.
    pub(crate) fn find_tagged(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &Arn,
        conditions: Conditions<'_>,
    ) -> Result<(TrailRecord, Permit), CloudTrailError> {
        self.find_with_conditions(view, call, action, arn, conditions).map_err(|error| match error {
            CloudTrailError::NoTrail { .. } => CloudTrailError::NoResource { arn: arn.to_string() },
            error => error,
        })
    }

    /// As [`Self::find`], for the operations whose error has the trail's ARN even if the request has its name.
    pub(crate) fn find_by_arn(
        &self,
        view: &dyn View,
        call: &Call,
        action: &'static str,
        arn: &Arn,
    ) -> Result<(TrailRecord, Permit), CloudTrailError> {
        self.find(view, call, action, arn).map_err(|error| match error {
            CloudTrailError::NoTrail { account, .. } => CloudTrailError::NoTrail { name: arn.to_string(), account },
            error => error,
        })
    }

    /// Decides on a command and proposes it; see [`Host::change`].
    pub(crate) async fn change<C: Command>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), CloudTrailError>,
    ) -> Result<C::Reply, CloudTrailError> {
        self.host.change(call, decide).await
    }

    /// Rejects a bucket that the operator has not configured for the account.
    pub(crate) fn check_bucket(&self, bucket: &str, account: &AccountId) -> Result<(), CloudTrailError> {
        match self.buckets.kind(bucket) {
            _ if bucket.is_empty() => Err(CloudTrailError::BlankBucket),
            None => Err(CloudTrailError::NoBucket { bucket: bucket.to_owned() }),
            Some(_) if self.buckets.admits(bucket, account) => Ok(()),
            Some(_) => Err(CloudTrailError::BucketOfOthers { bucket: bucket.to_owned() }),
        }
    }
}

/// The error for a trail that the account does not have.
pub(crate) fn no_trail(name: &str, account: &str) -> CloudTrailError {
    CloudTrailError::NoTrail { name: name.to_owned(), account: account.to_owned() }
}
