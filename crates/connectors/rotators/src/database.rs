//! The operations that a rotation needs from a database.

use crate::DatabaseRotator;
use crate::documentdb::DocumentDb;
use crate::login::Login;
use crate::mysql::MySql;
use crate::postgresql::PostgreSql;
use crate::redis::Redis;
use crate::redshift::Redshift;
use async_trait::async_trait;
use operation::Probed;

/// The passwords that a user has after [`Database::set_password`].
pub(crate) enum Passwords {
    /// Only the new one.
    New,
    /// The new one and the one that it replaces.
    NewAndReplaced,
    /// The new one, and perhaps others that no rotation has set.
    NewAndManual,
}

/// Whether failed logins can lock an account.
pub(crate) enum Lockout {
    /// The server has no such rule for it.
    Never,
    /// It has one, or does not show its rules.
    Possible,
}

/// A kind of database. Errors are shown to those who can describe the secret, and never contain a password.
#[async_trait]
pub(crate) trait Database: Send + Sync {
    /// Returns the maximum length of a user's name, in bytes.
    fn username_bytes_max(&self) -> usize;

    /// Returns the user that gets the next password. A secret with `masterarn` has alternating-users rotation, which
    /// switches between `app` and `app_clone`. Any other has single-user rotation.
    fn next_username(&self, current: &Login) -> String {
        if current.masterarn.is_some() { current.alternate() } else { current.username.clone() }
    }

    /// Checks that the database accepts these credentials.
    async fn log_in(&self, network: &DatabaseRotator, login: &Login) -> Result<(), String>;

    /// Tries a login that is expected to fail. Any failure but the server's error for a wrong password is an error.
    async fn try_password(&self, network: &DatabaseRotator, login: &Login) -> Result<Probed, String>;

    /// Logs in, and finds out whether a wrong password could lock this user out.
    async fn lockout(&self, network: &DatabaseRotator, login: &Login) -> Result<Lockout, String>;

    /// States which passwords survive [`Self::set_password`].
    fn passwords(&self) -> Passwords;

    /// Runs before [`Self::set_password`], and changes no password. Fails if a new password would break the servers themselves. Returns a
    /// warning if it may.
    async fn check_servers(
        &self,
        _network: &DatabaseRotator,
        _administrator: &Login,
        _user: &str,
    ) -> Result<Option<String>, String> {
        Ok(None)
    }

    /// Sets the password of the user of `next`, as `administrator`. If that user is the clone of the user of `current`, it is
    /// created, or updated to match that user again. A second call with the same values changes nothing.
    async fn set_password(
        &self,
        network: &DatabaseRotator,
        administrator: &Login,
        current: &Login,
        next: &Login,
    ) -> Result<(), String>;
}

/// Returns the database of a secret, by AWS's name of its engine.
pub(crate) fn of(login: &Login) -> Result<&'static dyn Database, String> {
    match login.engine.as_str() {
        "mysql" | "mariadb" | "aurora-mysql" => Ok(&MySql),
        "mongo" | "docdb" => Ok(&DocumentDb),
        "redis" | "valkey" => Ok(&Redis),
        "postgres" | "aurora-postgresql" => Ok(&PostgreSql),
        "redshift" => Ok(&Redshift),
        other => Err(format!("the engine {other} is not supported")),
    }
}
