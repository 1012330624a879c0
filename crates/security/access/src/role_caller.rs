//! Builds the assumed-role [`Caller`] for a service that acts as an IAM role. No credentials are issued.
//!
//! For a session with tags, policies or an expiry, see [`Authority::start_session`].

use crate::{Authority, Caller, CallerKind};
use state_machine::{AccountId, Arn, Partition, View};

impl Authority {
    /// The caller of a service that acts as `role` in `account`. `None` if the role does not exist.
    ///
    /// Does not check the role's trust policy: see [`Self::trusts`].
    pub fn role_caller(
        &self,
        view: &dyn View,
        role: &Arn,
        account: AccountId,
        partition: &Partition,
        session_name: &str,
    ) -> Option<Caller> {
        let id = self.principal_id(view, role)?;

        // The ARN of a session contains no path.
        let name = role.resource().rsplit('/').next().unwrap_or_default();
        Some(Caller {
            arn: format!("arn:{partition}:sts::{account}:assumed-role/{name}/{session_name}"),
            user_id: format!("{id}:{session_name}"),
            access_key_id: String::new(),
            kind: CallerKind::Role { role: role.to_string() },
            account,
            session: None,
            carried: None,
            inherited_origin: None,
        })
    }
}
