//! Changes of state: an operation decides on a view and proposes a command. If the data has changed before apply, it
//! decides again.
//!
//! `docs/decisions/0008-decide-first-on-local-tables.md` has the reasons.

use crate::{Call, Host, ServiceError};
use access::{CallerKind, Permit};
use state_machine::{Command, ProposeError, RequestId, Unavailable, View};
use std::future::{Future, ready};

/// Maximum number of attempts for one change. After that, the caller gets an error about concurrent changes.
const ATTEMPTS_MAX: u8 = 4;
/// Maximum number of attempts while the account's permissions change concurrently. Terraform makes ten changes at a
/// time.
const REAUTHORIZED_ATTEMPTS_MAX: u8 = 32;

/// The decision of an operation, based on a view.
pub trait Decided {
    /// The permission for the change.
    fn permit(&self) -> &Permit;
}

impl Decided for Permit {
    fn permit(&self) -> &Permit {
        self
    }
}

impl<C> Decided for (Permit, C) {
    fn permit(&self) -> &Permit {
        &self.0
    }
}

impl Host {
    /// Runs `decide` on this node's local tables, which may be stale. After an error, runs it again behind a read
    /// barrier, because only then is the error final.
    ///
    /// A successful decision needs no barrier: the proposal contains the access versions it was based on, and apply
    /// checks everything else again. Decisions that can depend on attributes of a resource, such as tags, always need
    /// one.
    ///
    /// Apply cannot undo a call to another server. An operation that makes one before it proposes must use [`Self::read`] instead.
    ///
    /// # Errors
    /// The error of `decide` behind the barrier, or [`Unavailable`] if the barrier fails.
    pub async fn decide<T: Decided, E: From<Unavailable>>(
        &self,
        decide: impl Fn(&dyn View) -> Result<T, E>,
    ) -> Result<T, E> {
        match decide(&*self.replica.local()) {
            Ok(decided) if !decided.permit().depends_on_resource() => return Ok(decided),
            _ => {}
        }
        decide(&*self.read().await?)
    }

    /// Proposes a command once, with the given permission.
    ///
    /// # Errors
    /// If apply rejects the command, or the proposal fails.
    pub async fn propose<C: Command, E: ServiceError>(
        &self,
        call: &Call,
        permit: Permit,
        command: C,
    ) -> Result<C::Reply, E> {
        let result = call.propose(&*self.replica, permit.into_access(), command).await?;
        result.map_err(|refusal| E::of_refusal(&refusal))
    }

    /// Proposes a command that no signed call asked for, such as that of a background job. It needs no permission.
    ///
    /// # Errors
    /// If apply rejects the command, or the proposal fails.
    pub async fn propose_without_call<C: Command, E: ServiceError>(&self, command: C) -> Result<C::Reply, E> {
        let result =
            state_machine::propose(&*self.replica, RequestId(crypto::random_bytes()), Vec::new(), command).await?;
        result.map_err(|refusal| E::of_refusal(&refusal))
    }

    /// Decides on a command and proposes it. If apply rejects it with an error that starts over, decides again behind a
    /// read barrier.
    ///
    /// All attempts use the call's own id. Such rejections are not remembered, so the call takes effect once, even if an
    /// SDK retries it.
    ///
    /// # Errors
    /// If `decide` fails, or apply rejects the command.
    pub async fn change<C: Command, E: ServiceError>(
        &self,
        call: &Call,
        decide: impl Fn(&dyn View) -> Result<(Permit, C), E>,
    ) -> Result<C::Reply, E> {
        let first = self.decide(&decide).await?;
        let prepare = |(permit, command)| ready(Ok((permit, command, ())));
        let ((), reply) = self.change_from(call, first, decide, prepare).await?;
        Ok(reply)
    }

    /// Like [`Self::change`], for a command that needs more than a view, such as a sealed value. `prepare` creates the
    /// command from each decision; the first decision is `first`. The additional result of `prepare` is returned with
    /// the reply.
    ///
    /// If permissions have changed since a decision, the gateway runs the call of a user again. The own calls of a service do not
    /// pass the gateway, so this function decides again.
    ///
    /// # Errors
    /// If `decide` or `prepare` fails, or apply rejects the command.
    pub async fn change_from<D, C: Command, K, E: ServiceError, F: Future<Output = Result<(Permit, C, K), E>>>(
        &self,
        call: &Call,
        first: D,
        decide: impl Fn(&dyn View) -> Result<D, E>,
        prepare: impl Fn(D) -> F,
    ) -> Result<(K, C::Reply), E> {
        let mut decided = first;
        let mut attempt = 1;
        let mut reauthorized = 1;

        loop {
            let (permit, command, extra) = prepare(decided).await?;
            // The outer error is a failed proposal. The inner one is a rejection by apply.
            match call.propose(&*self.replica, permit.into_access(), command).await {
                Ok(Ok(reply)) => return Ok((extra, reply)),
                Ok(Err(refusal)) if refusal.starts_over && attempt < ATTEMPTS_MAX => attempt += 1,
                Ok(Err(refusal)) => return Err(E::of_refusal(&refusal)),
                Err(ProposeError::Reauthorize)
                    if call.caller.kind == CallerKind::Service && reauthorized < REAUTHORIZED_ATTEMPTS_MAX =>
                {
                    reauthorized += 1;
                }
                Err(cause) => return Err(cause.into()),
            }

            decided = decide(&*self.read().await?)?;
        }
    }

    /// Like [`Self::change`], from the decision `first`. Also decides again if permissions have changed since; after
    /// [`Self::change`], the gateway runs the whole call again. So `decide` must check every permission of the call.
    ///
    /// # Errors
    /// As [`Self::change`].
    pub async fn change_reauthorized<C: Command, E: ServiceError>(
        &self,
        call: &Call,
        first: (Permit, C),
        decide: impl Fn(&dyn View) -> Result<(Permit, C), E>,
    ) -> Result<C::Reply, E> {
        let mut decided = first;
        for _ in 1..REAUTHORIZED_ATTEMPTS_MAX {
            let (permit, command) = decided;
            match call.propose(&*self.replica, permit.into_access(), command).await {
                Err(ProposeError::Reauthorize) => {}
                Ok(Err(refusal)) if refusal.starts_over => {}
                result => return result?.map_err(|refusal| E::of_refusal(&refusal)),
            }
            decided = decide(&*self.read().await?)?;
        }

        // The last attempt returns any error to the caller.
        let (permit, command) = decided;
        self.propose(call, permit, command).await
    }
}
