//! Amazon Redshift, from AWS's documentation. It has PostgreSQL's protocol, but accepts no SCRAM verifier, and a user cannot act as another.
//!
//! <https://docs.aws.amazon.com/redshift/latest/dg/r_ALTER_USER.html>

use crate::DatabaseRotator;
use crate::database::{Database, Lockout, Passwords};
use crate::login::Login;
use crate::postgresql::{begin, cause, open, rows, try_password};
use async_trait::async_trait;
use operation::Probed;
use postgres_protocol::escape::{escape_identifier, escape_literal};

/// The default port and database.
const DEFAULTS: (u16, &str) = (5439, "dev");

/// Rotates the passwords of Redshift users.
pub(crate) struct Redshift;

#[async_trait]
impl Database for Redshift {
    fn username_bytes_max(&self) -> usize {
        127
    }

    async fn log_in(&self, network: &DatabaseRotator, login: &Login) -> Result<(), String> {
        open(network, login, DEFAULTS).await?.batch_execute("SELECT 1").await.map_err(cause)
    }

    async fn try_password(&self, network: &DatabaseRotator, login: &Login) -> Result<Probed, String> {
        try_password(network, login, DEFAULTS).await
    }

    async fn lockout(&self, network: &DatabaseRotator, login: &Login) -> Result<Lockout, String> {
        // No query for its rules has been tested against Redshift itself.
        self.log_in(network, login).await.map(|()| Lockout::Possible)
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
        let client = open(network, administrator, DEFAULTS).await?;
        begin(&client).await?;

        // For alternating-users rotation, the second user must exist already.
        let found = format!("SELECT 1 FROM pg_catalog.pg_user WHERE usename = {}", escape_literal(&next.username));
        if rows(&client, &found).await?.is_empty() {
            let model = &current.username;
            let clone = &next.username;
            return Err(format!("Redshift cannot copy a user. Create {clone} with the roles and groups of {model}"));
        }

        let user = escape_identifier(&next.username);
        let password = escape_literal(&next.password);
        let response = client.batch_execute(&format!("ALTER USER {user} WITH PASSWORD {password}; COMMIT")).await;
        // The statement has the password in plaintext, and the server's error may quote it.
        response.map_err(|error| cause(error).replace(&next.password, "…"))
    }
}
