//! The credentials of a client. Temporary ones are cached, and loaded again before they expire or after a server has rejected them.

use crate::limits::{EXPIRY_MARGIN_MAX, REFRESH_AHEAD_MAX, REFRESH_PAUSE};
use crate::settings::{Source, Sts};
use crate::transport::now;
use crate::{CallError, Credentials};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

/// AWS's codes for an access key or session that has ended or is unknown, without `Exception`.
const REJECTIONS: [&str; 3] = ["ExpiredToken", "InvalidClientTokenId", "UnrecognizedClient"];

/// Credentials, and the time at which they expire.
#[derive(Clone)]
pub struct Session {
    /// The access key.
    pub credentials: Credentials,
    /// `None` if they do not expire, or if their source does not say when.
    pub expires_at: Option<SystemTime>,
}

impl Session {
    /// The time until the credentials expire.
    pub fn remaining(&self) -> Option<Duration> {
        Some(self.expires_at?.duration_since(now()).unwrap_or_default())
    }
}

impl From<Credentials> for Session {
    fn from(credentials: Credentials) -> Self {
        Self { credentials, expires_at: None }
    }
}

/// The reason why a source gave no credentials. It contains no secret.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("failed to load credentials from {origin}: {cause}")]
pub struct CredentialsError {
    origin: String,
    cause: String,
}

impl CredentialsError {
    pub(crate) fn new(origin: &str, cause: &str) -> Self {
        Self { origin: origin.to_owned(), cause: cause.to_owned() }
    }
}

/// Provides the credentials for each call. [`crate::Settings`] creates it. Clones share their cache.
#[derive(Clone)]
pub struct CredentialProvider(Kind);

#[derive(Clone)]
enum Kind {
    Fixed(Session),
    /// No source is configured.
    Development(Session),
    Refreshing(Arc<Cache>),
}

struct Cache {
    source: Source,
    sts: Sts,
    state: Mutex<State>,
    /// Held during a load, so that concurrent calls share it.
    loading: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct State {
    cached: Option<Cached>,
    /// The last time at which rejected credentials were dropped.
    rejected_at: Option<SystemTime>,
}

struct Cached {
    session: Session,
    /// From then on, a call starts a load in the background.
    refresh_at: Option<SystemTime>,
    /// From then on, calls wait for new credentials.
    stale_at: Option<SystemTime>,
}

impl From<Credentials> for CredentialProvider {
    fn from(credentials: Credentials) -> Self {
        Self(Kind::Fixed(credentials.into()))
    }
}

impl CredentialProvider {
    pub(crate) fn new(source: Source, sts: Sts) -> Self {
        Self(match source.fixed() {
            Some(session) => Kind::Fixed(session),
            None => Kind::Refreshing(Arc::new(Cache { source, sts, state: Mutex::default(), loading: Arc::default() })),
        })
    }

    /// The root user of a development cluster's default account.
    pub(crate) fn development() -> Self {
        Self(Kind::Development(Credentials::development().into()))
    }

    /// Returns the current credentials, and loads them if necessary.
    ///
    /// # Errors
    /// [`CredentialsError`]
    pub async fn session(&self) -> Result<Session, CredentialsError> {
        let cache = match &self.0 {
            Kind::Fixed(session) | Kind::Development(session) => return Ok(session.clone()),
            Kind::Refreshing(cache) => Arc::clone(cache),
        };
        if let Some(session) = cache.fresh() {
            cache.refresh_if_due();
            return Ok(session);
        }

        let loading = Arc::clone(&cache.loading).lock_owned().await;
        // In its own task, a slow load survives the timeout of the call that started it.
        let load = tokio::spawn(async move {
            let _loading = loading;
            // Another call may have loaded credentials while this one waited for the lock.
            match cache.fresh() {
                Some(session) => Ok(session),
                None => cache.refresh().await,
            }
        });
        load.await
            .unwrap_or_else(|_| Err(CredentialsError::new("their source", "the task that loads them has stopped")))
    }

    /// The credentials that were loaded last.
    pub(crate) fn last(&self) -> Option<Session> {
        match &self.0 {
            Kind::Fixed(session) | Kind::Development(session) => Some(session.clone()),
            Kind::Refreshing(cache) => cache.state().cached.as_ref().map(|cached| cached.session.clone()),
        }
    }

    /// Drops credentials that a server has rejected: a session can be revoked before it expires. True if a retry gets other ones.
    pub(crate) fn reject(&self, used: &Credentials) -> bool {
        let Kind::Refreshing(cache) = &self.0 else { return false };
        let mut state = cache.state();

        // Another call may have dropped or replaced them already.
        if state.cached.as_ref().is_none_or(|cached| cached.session.credentials.access_key_id != used.access_key_id) {
            return true;
        }

        // Limit the rate of loads if the server rejects new credentials, too.
        if state.rejected_at.is_some_and(|at| now() < at + REFRESH_PAUSE) {
            return false;
        }

        *state = State { cached: None, rejected_at: Some(now()) };
        true
    }

    /// Makes a call with the current credentials. If the server rejects them, it makes the call once more with new ones,
    /// unless it is in doubt.
    pub(crate) async fn call<T, F: Future<Output = Result<T, CallError>>>(
        &self,
        doubt: &Doubt,
        call: impl Fn(Credentials) -> F,
    ) -> Result<T, CallError> {
        let load = || async { self.session().await.map_err(|cause| CallError::NoAnswer(cause.to_string())) };
        let used = load().await?.credentials;
        let outcome = call(used.clone()).await;
        if !outcome.as_ref().is_err_and(|cause| REJECTIONS.iter().any(|code| cause.is(code))) {
            return outcome;
        }

        match outcome {
            Err(CallError::Refused { code, .. }) if matches!(self.0, Kind::Development(_)) => {
                let message = "no credentials are configured, and this is not a development cluster".to_owned();
                Err(CallError::Refused { code, message })
            }
            _ if self.reject(&used) && !doubt.is_raised() => call(load().await?.credentials).await,
            outcome => outcome,
        }
    }
}

/// Records that an attempt of a call got no response, and may have taken effect. Nodes recognize a retry only under
/// the same access key, so such a call must not be repeated with other credentials.
#[derive(Default)]
pub(crate) struct Doubt(AtomicBool);

impl Doubt {
    pub(crate) fn raise(&self) {
        self.0.store(true, Ordering::Relaxed);
    }

    pub(crate) fn is_raised(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }
}

impl Cache {
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn fresh(&self) -> Option<Session> {
        let state = self.state();
        let cached = state.cached.as_ref().filter(|cached| cached.stale_at.is_none_or(|at| now() < at))?;
        Some(cached.session.clone())
    }

    fn refresh_if_due(self: Arc<Self>) {
        let refresh_at = self.state().cached.as_ref().and_then(|cached| cached.refresh_at);
        if refresh_at.is_none_or(|at| now() < at) {
            return;
        }
        let Ok(loading) = Arc::clone(&self.loading).try_lock_owned() else { return };

        tokio::spawn(async move {
            let _loading = loading;
            // The cached credentials still work. If the source keeps failing, the first call after their end reports it.
            let _ = self.refresh().await;
        });
    }

    /// Loads new credentials. If that fails, it returns the cached ones unless they have expired.
    async fn refresh(&self) -> Result<Session, CredentialsError> {
        let cause = match self.load().await {
            Ok(session) => return Ok(session),
            Err(cause) => cause,
        };

        // Give up the margin: calls no longer wait for a failing source, which is tried again in the background.
        if let Some(cached) = &mut self.state().cached {
            cached.stale_at = cached.session.expires_at;
            cached.refresh_at = Some(now() + REFRESH_PAUSE);
        }
        self.fresh().ok_or(cause)
    }

    async fn load(&self) -> Result<Session, CredentialsError> {
        let session = self.source.load(&self.sts).await?;
        let lifetime = session.remaining();
        if lifetime.is_some_and(|lifetime| lifetime.is_zero()) {
            return Err(CredentialsError::new(&self.source.origin, "the credentials have already expired"));
        }

        // Each margin is at most a fraction of the lifetime, so that short-lived credentials are not stale at once.
        // `part` is the divisor: 2 for a half, and 4 for a quarter.
        let before_end = |margin_max: Duration, part: u32| Some(session.expires_at? - margin_max.min(lifetime? / part));
        let refresh_at = before_end(REFRESH_AHEAD_MAX, 2);
        let stale_at = before_end(EXPIRY_MARGIN_MAX, 4);
        self.state().cached = Some(Cached { session: session.clone(), refresh_at, stale_at });
        Ok(session)
    }
}
