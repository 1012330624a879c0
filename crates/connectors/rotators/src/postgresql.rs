//! PostgreSQL. The server gets a SCRAM verifier and never the password, so its logs cannot contain the password.
//!
//! <https://www.postgresql.org/docs/current/sql-alterrole.html>

mod clone;

use crate::DatabaseRotator;
use crate::database::{Database, Lockout, Passwords};
use crate::limits::STATEMENT_TIMEOUT;
use crate::login::Login;
use async_trait::async_trait;
use operation::Probed;
use postgres_protocol::escape::{escape_identifier, escape_literal};
use postgres_protocol::password::scram_sha_256;
use rustls::pki_types::ServerName;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::TcpStream;
use tokio_postgres::config::SslMode;
use tokio_postgres::error::{DbError, SqlState};
use tokio_postgres::tls::{ChannelBinding, TlsConnect, TlsStream};
use tokio_postgres::{Client, Config, NoTls, SimpleQueryMessage};
use tokio_rustls::TlsConnector;

/// The default port and database.
const DEFAULTS: (u16, &str) = (5432, "postgres");

/// See the module.
pub(crate) struct PostgreSql;

#[async_trait]
impl Database for PostgreSql {
    fn username_bytes_max(&self) -> usize {
        63
    }

    async fn log_in(&self, network: &DatabaseRotator, login: &Login) -> Result<(), String> {
        open(network, login, DEFAULTS).await?.batch_execute("SELECT 1").await.map_err(cause)
    }

    async fn try_password(&self, network: &DatabaseRotator, login: &Login) -> Result<Probed, String> {
        try_password(network, login, DEFAULTS).await
    }

    async fn lockout(&self, network: &DatabaseRotator, login: &Login) -> Result<Lockout, String> {
        // PostgreSQL itself locks nobody out. The extension credcheck does.
        let client = open(network, login, DEFAULTS).await?;
        let limit = rows(&client, "SELECT pg_catalog.current_setting('credcheck.max_auth_failure', true)").await?;
        let is_unlimited = limit.iter().flatten().all(|limit| limit.is_empty() || limit == "0");
        Ok(if is_unlimited { Lockout::Never } else { Lockout::Possible })
    }

    fn passwords(&self) -> Passwords {
        Passwords::New
    }

    async fn set_password(
        &self,
        network: &DatabaseRotator,
        administrator: &Login,
        current: &Login,
        next: &Login,
    ) -> Result<(), String> {
        // Prefer the application's database, because the clone's objects can only be reassigned there.
        let mut in_app_database = administrator.clone();
        in_app_database.dbname.clone_from(&current.dbname);
        let client = match open(network, &in_app_database, DEFAULTS).await {
            Err(_) if in_app_database.dbname != administrator.dbname => open(network, administrator, DEFAULTS).await?,
            client => client?,
        };

        begin(&client).await?;
        // Pin the search path. Otherwise the database's owner could have its own functions run as the administrator.
        client.batch_execute("SET LOCAL search_path = pg_catalog, pg_temp").await.map_err(cause)?;
        if next.username != current.username {
            clone::prepare(&client, &current.username, &next.username).await?;
        }

        let user = escape_identifier(&next.username);
        let verifier = escape_literal(&scram_sha_256(next.password.as_bytes()));
        // The session may act as another role, as a clone's does. A user can change its password only as itself.
        let reset_role = if administrator.username == next.username { "SET LOCAL ROLE NONE; " } else { "" };
        client.batch_execute(&format!("{reset_role}ALTER ROLE {user} PASSWORD {verifier}; COMMIT")).await.map_err(cause)
    }
}

/// Begins a transaction. Nothing outlives it, because a pooler gives the session to other clients: no setting, and no prepared statement.
pub(crate) async fn begin(client: &Client) -> Result<(), String> {
    let statement = format!("BEGIN; SET LOCAL statement_timeout = {}", STATEMENT_TIMEOUT.as_millis());
    client.batch_execute(&statement).await.map_err(cause)
}

/// Runs a query. Null becomes an empty text.
pub(crate) async fn rows(client: &Client, query: &str) -> Result<Vec<Vec<String>>, String> {
    let texts = |message| match message {
        SimpleQueryMessage::Row(row) => {
            Some((0..row.len()).map(|at| row.get(at).unwrap_or_default().to_owned()).collect())
        }
        _ => None,
    };
    Ok(client.simple_query(query).await.map_err(cause)?.into_iter().filter_map(texts).collect())
}

/// Logs in. The last argument has the engine's default port and database.
pub(crate) async fn open(network: &DatabaseRotator, login: &Login, defaults: (u16, &str)) -> Result<Client, String> {
    handshake(network, login, defaults).await?.map_err(cause)
}

/// See [`Database::try_password`]. A rejection by `pg_hba.conf` or `NOLOGIN` has another code.
pub(crate) async fn try_password(
    network: &DatabaseRotator,
    login: &Login,
    defaults: (u16, &str),
) -> Result<Probed, String> {
    match handshake(network, login, defaults).await? {
        Ok(_) => Ok(Probed::Accepted),
        Err(error) if error.as_db_error().is_some_and(is_wrong_password) => Ok(Probed::Rejected),
        Err(error) => Err(cause(error)),
    }
}

/// PgBouncer has one code for all its errors, also for a full pool, which can end between the two control logins. So its message decides.
fn is_wrong_password(error: &DbError) -> bool {
    let is_of_pooler =
        *error.code() == SqlState::PROTOCOL_VIOLATION && error.message().contains("authentication failed");
    is_of_pooler || *error.code() == SqlState::INVALID_PASSWORD
}

/// The outer error is a failure to connect, and the inner one a failure of the login.
async fn handshake(
    network: &DatabaseRotator,
    login: &Login,
    (port, dbname): (u16, &str),
) -> Result<Result<Client, tokio_postgres::Error>, String> {
    let mut config = Config::new();
    config.user(&login.username).password(&login.password).dbname(login.dbname.as_deref().unwrap_or(dbname));
    config.application_name("lockstep");

    let stream = network.connect(login, port).await?;
    if login.ssl {
        let (connector, server) = network.tls(login)?;
        let session = config.ssl_mode(SslMode::Require).connect_raw(stream, Tls { connector, server }).await;
        return Ok(session.map(spawn_connection));
    }
    Ok(config.ssl_mode(SslMode::Disable).connect_raw(stream, NoTls).await.map(spawn_connection))
}

fn spawn_connection(
    (client, connection): (Client, impl Future<Output = Result<(), tokio_postgres::Error>> + Send + 'static),
) -> Client {
    tokio::spawn(connection);
    client
}

/// Returns an error with its causes. The server's errors may quote a statement.
pub(crate) fn cause(error: tokio_postgres::Error) -> String {
    let mut text = error.to_string();
    let mut source = std::error::Error::source(&error);
    while let Some(cause) = source {
        text += &format!(": {cause}");
        source = cause.source();
    }
    text
}

/// Connects the library to rustls. It has no TLS of its own.
struct Tls {
    connector: TlsConnector,
    server: ServerName<'static>,
}

impl TlsConnect<TcpStream> for Tls {
    type Stream = Encrypted;
    type Error = io::Error;
    type Future = Pin<Box<dyn Future<Output = io::Result<Encrypted>> + Send>>;

    fn connect(self, stream: TcpStream) -> Self::Future {
        Box::pin(async move { self.connector.connect(self.server, stream).await.map(Encrypted) })
    }
}

struct Encrypted(tokio_rustls::client::TlsStream<TcpStream>);

impl TlsStream for Encrypted {
    /// No channel binding is needed, because the certificate is verified.
    fn channel_binding(&self) -> ChannelBinding {
        ChannelBinding::none()
    }
}

impl AsyncRead for Encrypted {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_read(cx, buf)
    }
}

impl AsyncWrite for Encrypted {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, buf)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}
