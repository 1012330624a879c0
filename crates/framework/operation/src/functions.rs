//! Functions that services call, such as rotation functions.

use async_trait::async_trait;
use crypto::Secret;
use state_machine::AccountId;

/// The functions that requests name by AWS Lambda ARNs.
#[async_trait]
pub trait Functions: Send + Sync {
    /// Whether the function with this ARN is configured, and `account` may use it.
    fn knows(&self, arn: &str, account: &AccountId) -> bool;

    /// The name of the IAM role for a function inside the node. `None` in development clusters, and for external
    /// functions, which have their own credentials.
    fn role(&self, arn: &str) -> Option<String>;

    /// Calls a function with a JSON document, like Lambda's Invoke. Functions inside the node use `secret`.
    ///
    /// # Errors
    /// Why it failed, for the operator's log.
    async fn invoke(&self, arn: &str, event: Vec<u8>, secret: &dyn RotatedSecret) -> Result<(), String>;

    /// What the function knows about the values that it replaces.
    ///
    /// # Errors
    /// Why it cannot know whether they still work, for the caller.
    fn logins(&self, arn: &str) -> Result<Box<dyn Logins>, String>;
}

/// A rotation function's knowledge of which values of a secret still log in.
#[async_trait]
pub trait Logins: Send + Sync {
    /// States what a rotation from `replaced` to `new` does to `old`, which can be `replaced` itself. Calls no server.
    fn fate(&self, old: &StoredLogin, replaced: &StoredLogin, new: &StoredLogin) -> LoginFate;

    /// True if the value has nothing that may be secret besides its password. A rotation copies all other members.
    fn has_only_login(&self, value: &Secret) -> bool;

    /// Tries `old` at its servers. The login of the same user in `current` or `previous` is the control.
    ///
    /// # Errors
    /// Why the result is unknown, without a password.
    async fn probe(&self, old: &Secret, current: &Secret, previous: Option<&Secret>) -> Result<Probed, String>;
}

/// A version of a secret that rotates.
pub struct StoredLogin {
    /// The id of the version.
    pub version_id: String,
    /// Its value.
    pub value: Secret,
    /// True if a rotation has created the version.
    pub is_generated: bool,
}

/// What a rotation does to an earlier value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LoginFate {
    /// It stays valid.
    Kept,
    /// Its password is overwritten.
    Ended,
    /// The function cannot tell.
    Unknown,
}

/// The response to a login.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Probed {
    /// The login succeeded.
    Accepted,
    /// It failed with the server's error for a wrong password.
    Rejected,
}

/// The secret of a running rotation, for functions inside the node. Each call is authorized and recorded as a call of
/// the function's role.
///
/// Errors are for the operator's log.
#[async_trait]
pub trait RotatedSecret: Send + Sync {
    /// The current value.
    async fn current(&self) -> Result<Secret, String>;

    /// The previous value; `None` if there is none.
    async fn previous(&self) -> Result<Option<Secret>, String>;

    /// The value created by this rotation; `None` if there is none yet.
    async fn pending(&self) -> Result<Option<Secret>, String>;

    /// Fails if the step is over because another node has completed it. A function checks this right before a change in
    /// another system: a late change would set the password of an earlier rotation.
    async fn check_step(&self) -> Result<(), String>;

    /// Stores the value created by this rotation, unless there is one already.
    async fn put_pending(&self, value: Secret) -> Result<(), String>;

    /// Makes the pending value current, unless it already is.
    async fn make_current(&self) -> Result<(), String>;

    /// Tells the secret's owner that a step may have harmed a server. Only the first warning of a step is kept.
    fn warn(&self, warning: &str);

    /// The current value of another secret of the same account, such as that of a database's administrator.
    async fn other(&self, id: &str) -> Result<Secret, String>;
}
