//! MySQL and MariaDB. MariaDB gets only the hash of a password, unless it validates passwords. MySQL does not accept a hash of its newer
//! kinds, but it hides passwords in its own logs.
//!
//! <https://mariadb.com/kb/en/set-password/>, <https://dev.mysql.com/doc/refman/8.4/en/password-logging.html>

mod account;

use crate::DatabaseRotator;
use crate::database::{Database, Lockout, Passwords};
use crate::limits::STATEMENT_TIMEOUT;
use crate::login::Login;
use account::Account;
use async_trait::async_trait;
use crypto::mysql_password_hash;
use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, Error, OptsBuilder, SslOpts};
use operation::Probed;
use outbound::authorities;

/// The server's error code for a wrong password. A locked account has other codes.
const ACCESS_DENIED: u16 = 1045;
/// The server's error code for a statement with a syntax error. Its text quotes the statement.
const PARSE_ERROR: u16 = 1064;
/// MariaDB's error codes for a hash while it validates passwords: of SET PASSWORD, and of ALTER USER.
const HASH_REJECTED: u16 = 1290;
const ALTER_FAILED: u16 = 1396;
/// MySQL's error code for a password in the account's history.
const IN_HISTORY: u16 = 3638;
/// MySQL's error code for a change without the current password, which the account requires.
const CURRENT_MISSING: u16 = 3892;

/// The SQL that sets a password. `fallback` runs if `statement` fails with the error code `fallback_on`.
struct PasswordChange {
    statement: String,
    fallback_on: u16,
    fallback: String,
}

/// Rotates the passwords of MySQL and MariaDB users.
pub(crate) struct MySql;

#[async_trait]
impl Database for MySql {
    fn username_bytes_max(&self) -> usize {
        32
    }

    async fn log_in(&self, network: &DatabaseRotator, login: &Login) -> Result<(), String> {
        open(network, login).await?.ping().await.map_err(cause)
    }

    async fn try_password(&self, network: &DatabaseRotator, login: &Login) -> Result<Probed, String> {
        match Conn::new(options(network, login)?).await {
            Ok(_) => Ok(Probed::Accepted),
            Err(Error::Server(error)) if error.code == ACCESS_DENIED => Ok(Probed::Rejected),
            Err(error) => Err(cause(error)),
        }
    }

    async fn lockout(&self, network: &DatabaseRotator, login: &Login) -> Result<Lockout, String> {
        let mut session = open(network, login).await?;
        // MariaDB has one limit for all accounts, which is off at its maximum. MySQL has one for each account.
        let limit: Option<(String, String)> =
            session.query_first("SHOW GLOBAL VARIABLES LIKE 'max_password_errors'").await.map_err(cause)?;
        let is_unlimited = if let Some((_, limit)) = limit {
            limit == u32::MAX.to_string()
        } else {
            let account: Option<Vec<u8>> =
                session.query_first("SHOW CREATE USER CURRENT_USER()").await.map_err(cause)?;
            account.is_some_and(|account| !String::from_utf8_lossy(&account).contains("FAILED_LOGIN_ATTEMPTS"))
        };
        Ok(if is_unlimited { Lockout::Never } else { Lockout::Possible })
    }

    fn passwords(&self) -> Passwords {
        // A secondary password stays, and so do the user's accounts for other hosts.
        Passwords::NewAndManual
    }

    async fn set_password(
        &self,
        network: &DatabaseRotator,
        administrator: &Login,
        current: &Login,
        next: &Login,
    ) -> Result<(), String> {
        let mut session = open(network, administrator).await?;
        let seconds = STATEMENT_TIMEOUT.as_secs();
        session.query_drop(format!("SET SESSION lock_wait_timeout = {seconds}")).await.map_err(cause)?;

        let version: Option<String> = session.query_first("SELECT VERSION()").await.map_err(cause)?;
        let is_mariadb = version.is_some_and(|version| version.contains("MariaDB"));
        let hash = format!("'{}'", mysql_password_hash(next.password.as_bytes()));
        let plain = literal(&next.password);

        let change = if administrator.username == next.username {
            // These forms need no permission.
            if is_mariadb {
                PasswordChange {
                    statement: format!("SET PASSWORD = {hash}"),
                    fallback_on: HASH_REJECTED,
                    fallback: format!("SET PASSWORD = PASSWORD({plain})"),
                }
            } else {
                let statement = format!("ALTER USER USER() IDENTIFIED BY {plain}");
                let fallback = format!("{statement} REPLACE {}", literal(&administrator.password));
                PasswordChange { statement, fallback_on: CURRENT_MISSING, fallback }
            }
        } else {
            let current_account = Account::of(&mut open(network, current).await?).await?;
            let next_account = current_account.with_user(&next.username);
            current_account.check_single_account(&mut session).await?;
            let plugin =
                current_account.prepare(&mut session, &next_account, next.is_clone_of(current), is_mariadb).await?;

            let alter = format!("ALTER USER {} IDENTIFIED", next_account.quoted());
            if is_mariadb {
                PasswordChange {
                    statement: format!("{alter} BY PASSWORD {hash}"),
                    fallback_on: ALTER_FAILED,
                    fallback: format!("{alter} BY {plain}"),
                }
            } else {
                let statement = match plugin {
                    None => format!("{alter} BY {plain}"),
                    Some(plugin) => format!("{alter} WITH {plugin} BY {plain}"),
                };
                // A password in the history was set by an earlier attempt, so the fallback is the no-op `DO 0`.
                PasswordChange { statement, fallback_on: IN_HISTORY, fallback: "DO 0".to_owned() }
            }
        };

        match session.query_drop(change.statement).await {
            Err(Error::Server(error)) if error.code == change.fallback_on => {
                session.query_drop(change.fallback).await.map_err(cause)
            }
            response => response.map_err(cause),
        }
    }
}

fn literal(text: &str) -> String {
    format!("'{}'", text.replace('\\', "\\\\").replace('\'', "''"))
}

async fn open(network: &DatabaseRotator, login: &Login) -> Result<Conn, String> {
    Conn::new(options(network, login)?).await.map_err(cause)
}

fn options(network: &DatabaseRotator, login: &Login) -> Result<OptsBuilder, String> {
    network.check(&login.host)?;
    let mut options = OptsBuilder::default()
        .ip_or_hostname(&login.host)
        .tcp_port(login.port.unwrap_or(3306))
        .user(Some(&login.username))
        .pass(Some(&login.password))
        .prefer_socket(false);
    if login.ssl {
        let authorities = authorities(network.ca.as_deref())?.into_iter();
        let authorities = authorities.map(|certificate| certificate.to_vec().into()).collect();
        options = options.ssl_opts(SslOpts::default().with_root_certs(authorities).with_disable_built_in_roots(true));
    }
    Ok(options)
}

/// Returns the text of an error, without the statement.
fn cause(error: Error) -> String {
    match error {
        Error::Server(error) if error.code == PARSE_ERROR => "the server cannot read a statement".to_owned(),
        other => other.to_string(),
    }
}
