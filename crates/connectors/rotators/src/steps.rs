//! The four steps of a database rotation: create, set, test and finish. Each may run twice, even on two nodes at the same time.
//!
//! With one user, the current password stops working when the new one is set. A secret with `masterarn` has two users,
//! which get new passwords in turn, so the current password works until the next rotation.
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/rotation-strategy.html>

use crate::database::{self, Database};
use crate::event::Step;
use crate::limits::STEP_TIMEOUT;
use crate::login::Login;
use crate::{DatabaseRotator, password};
use operation::RotatedSecret;

impl DatabaseRotator {
    /// Runs the step that an event names.
    ///
    /// # Errors
    /// The reason of the failure, without a password.
    pub async fn run(&self, event: &[u8], secret: &dyn RotatedSecret) -> Result<(), String> {
        let step = Step::of_event(event)?;
        let steps = async {
            match step {
                Step::Create => create(secret).await,
                Step::Set => self.set(secret).await,
                Step::Test => self.test(secret).await,
                Step::Finish => secret.make_current().await,
            }
        };
        tokio::time::timeout(STEP_TIMEOUT, steps)
            .await
            .unwrap_or_else(|_| Err("the database takes too long".to_owned()))
    }

    async fn set(&self, secret: &dyn RotatedSecret) -> Result<(), String> {
        let current = Login::parse(&secret.current().await?)?;
        let next = pending(secret).await?.ok_or("the secret has no new value")?;
        let database = database::of(&next)?;
        if next.username != database.next_username(&current) || !next.has_same_servers(&current) {
            return Err("the new value is of another user or server than the current one".to_owned());
        }

        let administrator = match &current.masterarn {
            Some(arn) => self.administrator(database, secret, &current, arn).await?,
            // The current login comes first, because a server may lock an account after failed logins.
            None => match database.log_in(self, &current).await {
                Ok(()) => current.clone(),
                Err(_) if database.log_in(self, &next).await.is_ok() => return Ok(()), // an earlier attempt has set it
                Err(cause) => self.previous(database, secret, &current, &cause).await?,
            },
        };

        if let Some(warning) = database.check_servers(self, &administrator, &next.username).await? {
            secret.warn(&warning);
        }

        // Another node may have done this step during the logins. A late write could then undo a newer password.
        secret.check_step().await?;
        database.set_password(self, &administrator, &current, &next).await
    }

    /// Returns the administrator whose secret is `arn`. The current login must work. Otherwise a secret with the name
    /// of a user, but without its password, could take over that user.
    async fn administrator(
        &self,
        database: &dyn Database,
        secret: &dyn RotatedSecret,
        current: &Login,
        arn: &str,
    ) -> Result<Login, String> {
        database.log_in(self, current).await.map_err(|cause| format!("the current login fails: {cause}"))?;
        let administrator = Login::parse(&secret.other(arn).await?).map_err(|cause| format!("{arn}: {cause}"))?;
        if !administrator.has_same_servers(current) {
            return Err(format!("{arn} names other servers or another engine"));
        }
        Ok(administrator)
    }

    /// Returns the previous login, which works if a rotation was interrupted. `cause` is why the current one fails.
    async fn previous(
        &self,
        database: &dyn Database,
        secret: &dyn RotatedSecret,
        current: &Login,
        cause: &str,
    ) -> Result<Login, String> {
        if let Some(previous) = secret.previous().await? {
            let previous = Login::parse(&previous)?;
            let is_same = previous.username == current.username && previous.has_same_servers(current);
            if is_same && database.log_in(self, &previous).await.is_ok() {
                return Ok(previous);
            }
        }
        Err(format!("neither the current nor the previous login works: {cause}"))
    }

    /// Tests the new value. If there is none, it tests the current one, so that the configuration is checked before a
    /// schedule begins.
    async fn test(&self, secret: &dyn RotatedSecret) -> Result<(), String> {
        let Some(next) = pending(secret).await? else {
            let current = Login::parse(&secret.current().await?)?;
            let database = database::of(&current)?;
            database.log_in(self, &current).await?;
            let Some(arn) = &current.masterarn else { return Ok(()) };
            let administrator = self.administrator(database, secret, &current, arn).await?;
            return database.log_in(self, &administrator).await;
        };

        for login in next.at_each_server() {
            let outcome = database::of(&next)?.log_in(self, &login).await;
            outcome.map_err(|cause| format!("the new login fails at {}: {cause}", login.host))?;
        }
        Ok(())
    }
}

async fn create(secret: &dyn RotatedSecret) -> Result<(), String> {
    if secret.pending().await?.is_some() {
        return Ok(()); // an earlier attempt has created it
    }

    let current = Login::parse(&secret.current().await?)?;
    let database = database::of(&current)?;
    let username = database.next_username(&current);
    let max = database.username_bytes_max();
    if username.len() > max {
        return Err(format!("the user {username} would have a name of more than {max} bytes"));
    }

    secret.put_pending(current.with(&username, &password::generate())).await
}

async fn pending(secret: &dyn RotatedSecret) -> Result<Option<Login>, String> {
    secret.pending().await?.as_ref().map(Login::parse).transpose()
}
