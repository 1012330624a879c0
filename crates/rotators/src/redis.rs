//! Users of Redis and Valkey. A user can have several passwords, so the current one works until the next rotation, and
//! no second user is needed. The server gets only hashes.
//!
//! Users are not replicated, so each replica and each node of a cluster is changed by itself. The secret lists them, because the
//! servers know only the addresses of those that are up, and certificates have names.
//!
//! <https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/>

use crate::DatabaseRotator;
use crate::database::Database;
use crate::limits::REDIS_ANSWER_BYTES_MAX;
use crate::login::Login;
use crate::network::Stream;
use async_trait::async_trait;
use crypto::sha256;
use std::collections::BTreeMap;
use tokio::io::{AsyncBufReadExt as _, AsyncReadExt as _, AsyncWriteExt as _};

/// The default port.
const PORT: u16 = 6379;

/// See the module.
pub(crate) struct Redis;

#[async_trait]
impl Database for Redis {
    fn username_bytes_max(&self) -> usize {
        usize::MAX
    }

    fn next_username(&self, current: &Login) -> String {
        current.username.clone()
    }

    async fn log_in(&self, network: &DatabaseRotator, login: &Login) -> Result<(), String> {
        Session::open(network, login).await.map(drop)
    }

    async fn set_password(
        &self,
        network: &DatabaseRotator,
        administrator: &Login,
        current: &Login,
        next: &Login,
    ) -> Result<(), String> {
        let (mut sessions, mut servers) = (Vec::new(), BTreeMap::new());
        for login in administrator.at_each_server() {
            let place = format!("{}:{}", login.host, login.port.unwrap_or(PORT));
            let prepared = async {
                let mut session = Session::open(network, &login).await?;
                let info = session.info().await?;
                // No password changes unless every server can keep it.
                session.save().await?;
                Ok::<_, String>((session, info))
            };
            let (session, info) = prepared.await.map_err(|cause| format!("{place}: {cause}"))?;
            servers.insert(info.text("run_id").to_owned(), info);
            sessions.push((place, session));
        }
        check_complete(&servers.into_values().collect::<Vec<_>>())?;
        let hash = |login: &Login| format!("#{}", hex::encode(sha256(login.password.as_bytes())));
        for (place, session) in &mut sessions {
            let at = |cause| format!("{place}: {cause}");
            session
                .ask(&["ACL", "SETUSER", &next.username, "resetpass", &hash(current), &hash(next)])
                .await
                .map_err(at)?;
            session.save().await.map_err(at)?;
        }
        Ok(())
    }
}

/// What a server says about itself: lines of `name:value`.
struct Info(String);

impl Info {
    fn text(&self, name: &str) -> &str {
        self.0.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(':')).unwrap_or_default()
    }

    fn number(&self, name: &str) -> usize {
        self.text(name).parse().unwrap_or_default()
    }
}

/// Fails unless these different servers include every primary, replica and cluster node that they know of.
fn check_complete(servers: &[Info]) -> Result<(), String> {
    let missing = |what: String| Err(format!("{what}. List every server in the secret's member servers, as HOST:PORT"));
    for server in servers {
        let nodes = server.number("cluster_known_nodes");
        if nodes > servers.len() {
            return missing(format!("the cluster has {nodes} nodes, and the secret names {}", servers.len()));
        }
        let group = servers.iter().filter(|other| other.text("master_replid") == server.text("master_replid"));
        let (primaries, replicas): (Vec<_>, Vec<_>) = group.clone().partition(|other| other.text("role") == "master");
        let connected: usize = group.map(|other| other.number("connected_slaves")).sum();
        if primaries.is_empty() {
            return missing("a server is a replica, and its primary is missing or not yet synchronized".to_owned());
        }
        if connected > replicas.len() {
            return missing(format!("the secret names {} of a primary's {connected} replicas", replicas.len()));
        }
    }
    Ok(())
}

/// A connection after its login.
struct Session(Stream);

impl Session {
    async fn open(network: &DatabaseRotator, login: &Login) -> Result<Self, String> {
        let mut session = Self(network.open(login, PORT).await?);
        session.ask(&["AUTH", &login.username, &login.password]).await?;
        Ok(session)
    }

    async fn info(&mut self) -> Result<Info, String> {
        let unknown = |cause| format!("its replicas are unknown: {cause}");
        let mut info = Info(self.ask(&["INFO"]).await.map_err(unknown)?);
        if [info.text("redis_mode"), info.text("server_mode")].contains(&"sentinel") {
            return Err("it is a sentinel. Name the primary and its replicas instead".to_owned());
        }
        if info.number("cluster_enabled") == 1 {
            info.0 += &self.ask(&["CLUSTER", "INFO"]).await.map_err(unknown)?;
        }
        Ok(info)
    }

    /// Saves the users in the file from which the server reads them at its next start.
    async fn save(&mut self) -> Result<(), String> {
        let saved = match self.ask(&["ACL", "SAVE"]).await {
            Err(cause) if cause.contains("not configured to use an ACL file") => self.ask(&["CONFIG", "REWRITE"]).await,
            saved => saved,
        };
        saved
            .map(drop)
            .map_err(|cause| format!("a restart would lose the password, because users cannot be saved: {cause}"))
    }

    /// Sends a command whose response is a status or a text.
    async fn ask(&mut self, words: &[&str]) -> Result<String, String> {
        let lost = |cause: std::io::Error| format!("the connection failed: {cause}");
        let mut command = format!("*{}\r\n", words.len());
        for word in words {
            command += &format!("${}\r\n{word}\r\n", word.len());
        }
        self.0.write_all(command.as_bytes()).await.map_err(lost)?;
        self.0.flush().await.map_err(lost)?;
        let mut line = String::new();
        (&mut self.0).take(REDIS_ANSWER_BYTES_MAX as u64).read_line(&mut line).await.map_err(lost)?;
        let malformed = || "the server's answer is no status or text".to_owned();
        match line.trim_end().split_at_checked(1) {
            Some(("+", status)) => Ok(status.to_owned()),
            // The error for an unknown command repeats its arguments.
            Some(("-", cause)) => Err(cause.split(", with args").next().unwrap_or_default().to_owned()),
            Some(("$", length)) => {
                let length = length.parse::<usize>().ok().filter(|length| *length <= REDIS_ANSWER_BYTES_MAX);
                let mut text = vec![0; length.ok_or_else(malformed)? + "\r\n".len()];
                self.0.read_exact(&mut text).await.map_err(lost)?;
                Ok(String::from_utf8_lossy(&text).into_owned())
            }
            _ => Err(malformed()),
        }
    }
}
