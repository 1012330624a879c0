//! FollowCertificate: the version of a certificate, for a machine that keeps a copy of it. AWS has no such operation.
//! The call returns the current version, and [`crate::renewal_stream`] the later ones.
//!
//! A follower uses the certificate, as AWS's load balancers do: it is in `InUseBy` until its lease ends.
//!
//! `docs/decisions/0089-a-follower-exports-the-certificate.md` has the reasons.

use crate::limits::{FOLLOWERS_MAX, LEASE_MILLIS, LEASE_RENEWAL_MILLIS};
use crate::operations::export_certificate::check_exportable;
use crate::service::Permitted;
use crate::tables::state::{FollowCertificateCommand, Follower};
use crate::tables::{self, CertificateRecord};
use crate::{Acm, AcmError};
use operation::{Call, Conditions};
use proto::follow::v1::{FollowCertificateRequest, FollowCertificateResponse};
use state_machine::{AccountId, Applied, Arn, Command, Purpose, Refusal, Region, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    acm: Arc<Acm>,
    call: Call,
    request: FollowCertificateRequest,
) -> Result<FollowCertificateResponse, AcmError> {
    let view = acm.host.read().await?;
    let found = followable(&acm, &*view, &call, &request)?;
    let now = call.time(&*view);
    drop(view);

    let follower = request.follower();
    let needs_write = match request.stops() {
        true => found.record.lease_end(follower, now).is_some(),
        false => !found.record.has_fresh_lease(follower, now),
    };
    let version = Some(found.record.version());
    if needs_write {
        let command = FollowCertificateCommand {
            account: call.caller.account.to_string(),
            id: found.record.id,
            follower: follower.to_owned(),
            stops: request.stops(),
        };
        acm.host.propose::<_, AcmError>(&call, found.permit, command).await?;
    }
    Ok(FollowCertificateResponse { version })
}

/// The certificate of a request, if the caller may export it.
pub(crate) fn followable(
    acm: &Acm,
    view: &dyn View,
    call: &Call,
    request: &FollowCertificateRequest,
) -> Result<Permitted, AcmError> {
    let arn = request.certificate_arn.as_deref();
    let found = acm.permitted(view, call, "acm:ExportCertificate", arn, Conditions::NONE)?;
    check_exportable(&found.record)?;
    Ok(found)
}

/// Rejects a certificate that is in use.
pub(crate) fn check_unused(
    region: &Region,
    account: &AccountId,
    record: &CertificateRecord,
    at: Timestamp,
) -> Result<(), AcmError> {
    if record.is_in_use(at) {
        let arn = Arn::new("acm", region, account, format!("certificate/{}", record.id)).to_string();
        return Err(AcmError::InUse { arn, account: account.to_string() });
    }
    Ok(())
}

impl CertificateRecord {
    /// A number that rises when the certificate is issued or imported again.
    pub(crate) fn version(&self) -> i64 {
        i64::try_from(self.issued_at).expect("milliseconds in 64 bits are milliseconds in 63")
    }

    /// True if the certificate is in use.
    pub(crate) fn is_in_use(&self, at: Timestamp) -> bool {
        self.users(at).next().is_some()
    }

    /// The ARNs of the certificate's users. `own` is the ARN of the certificate.
    pub(crate) fn in_use_by(&self, own: &Arn, at: Timestamp) -> Vec<String> {
        let prefix = own.as_str().strip_suffix(own.resource()).expect("an ARN ends with its resource");
        self.users(at).map(|follower| format!("{prefix}follower/{}", follower.name)).collect()
    }

    fn users(&self, at: Timestamp) -> impl Iterator<Item = &Follower> {
        self.followers.iter().filter(move |follower| follower.until > at.as_millis())
    }

    /// When the follower's lease ends, in milliseconds since the Unix epoch. `None` if it has none at `now`.
    pub(crate) fn lease_end(&self, name: &str, now: Timestamp) -> Option<u64> {
        self.users(now).find(|follower| follower.name == name).map(|follower| follower.until)
    }

    /// True if the follower has a lease that needs no renewal yet.
    pub(crate) fn has_fresh_lease(&self, name: &str, now: Timestamp) -> bool {
        self.lease_end(name, now).is_some_and(|end| end > now.as_millis() + LEASE_RENEWAL_MILLIS)
    }
}

impl Command for FollowCertificateCommand {
    const KIND: u32 = kind::ACM + 15;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = tables::existing(view, &account, &self.id)?;
        let mut followers: Vec<Follower> =
            record.users(at).filter(|follower| follower.name != self.follower).cloned().collect();
        if !self.stops {
            if followers.len() >= FOLLOWERS_MAX {
                return Err(AcmError::TooManyFollowers.into());
            }
            followers.push(Follower { name: self.follower, until: at.plus_millis(LEASE_MILLIS).as_millis() });
            followers.sort_by(|a, b| a.name.cmp(&b.name));
        }

        let mut writes = Writes::new();
        let changed = CertificateRecord { followers, ..record.clone() };
        tables::put_certificate(view, &mut writes, &account, Some(&record), &changed);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tables::FORMAT;
    use operation::ServiceError as _;
    use state_machine::testing::Tables;
    use testkit::ACCOUNT;

    const CERTIFICATE_ARN: &str = "arn:aws:acm:us-east-1:111122223333:certificate/c";

    /// A certificate that machines follow.
    struct Followed(Tables);

    impl Followed {
        fn new() -> Self {
            let record = CertificateRecord { format: FORMAT, id: "c".to_owned(), r#type: 2, ..Default::default() };
            let mut tables = Tables::default();
            let mut writes = Writes::new();
            tables::put_certificate(&tables, &mut writes, &ACCOUNT.parse().expect("an account"), None, &record);
            tables.commit(&writes);
            Self(tables)
        }

        fn follow(&mut self, follower: &str, stops: bool, at: Timestamp) -> Result<(), AcmError> {
            let account = ACCOUNT.to_owned();
            let id = "c".to_owned();
            let command = FollowCertificateCommand { account, id, follower: follower.to_owned(), stops };
            let applied = command.apply(at, &self.0).map_err(|refusal| AcmError::of_refusal(&refusal))?;
            self.0.commit(&applied.writes);
            Ok(())
        }

        fn record(&self) -> CertificateRecord {
            tables::certificate(&self.0, &ACCOUNT.parse().expect("an account"), "c").expect("there")
        }

        fn users(&self, at: Timestamp) -> Vec<String> {
            let users = self.record().in_use_by(&CERTIFICATE_ARN.parse().expect("an ARN"), at);
            users.iter().map(|user| user.rsplit('/').next().expect("a name").to_owned()).collect()
        }
    }

    #[test]
    fn a_follower_uses_the_certificate_until_it_stops_or_its_lease_ends() {
        let mut test = Followed::new();
        let begin = Timestamp::from_millis(1_000_000);
        let later = begin.plus_millis(LEASE_MILLIS / 2);
        for name in ["web-2", "web-1", "web-3"] {
            test.follow(name, false, begin).expect("followed");
        }
        assert_eq!(test.users(begin), ["web-1", "web-2", "web-3"]);
        test.follow("web-3", true, begin).expect("stopped");
        assert!(test.record().has_fresh_lease("web-1", begin));
        assert_eq!(test.record().lease_end("web-3", begin), None);

        assert!(!test.record().has_fresh_lease("web-1", later), "its lease is to be renewed");
        test.follow("web-1", false, later).expect("renewed");
        assert_eq!(test.users(begin.plus_millis(LEASE_MILLIS)), ["web-1"]);
        let region = "us-east-1".parse().expect("a Region");
        let unused = |at| check_unused(&region, &ACCOUNT.parse().expect("an account"), &test.record(), at);
        let text = format!("Certificate {CERTIFICATE_ARN} in account {ACCOUNT} is in use.");
        assert_eq!(unused(later).expect_err("in use").to_string(), text);
        assert_eq!(unused(later.plus_millis(LEASE_MILLIS)), Ok(()));
    }

    #[test]
    fn a_certificate_has_a_thousand_followers() {
        let mut test = Followed::new();
        let begin = Timestamp::from_millis(1_000_000);
        for number in 0..FOLLOWERS_MAX {
            test.follow(&number.to_string(), false, begin).expect("followed");
        }
        assert_eq!(test.follow("more", false, begin), Err(AcmError::TooManyFollowers));
        assert_eq!(test.follow("7", false, begin), Ok(()), "it has a lease already");
        assert_eq!(test.follow("more", false, begin.plus_millis(LEASE_MILLIS)), Ok(()));
    }
}
