//! Codes of MFA devices in requests of STS. The log remembers the time step of each accepted code, so no node accepts it again.
//!
//! <https://docs.aws.amazon.com/IAM/latest/UserGuide/id_credentials_mfa_configure-api-require.html>
//!
//! `docs/decisions/0118-the-log-accepts-a-code-of-an-mfa-device-once.md` has the reasons.

use crate::limits::{MFA_STEPS_TOLERATED, MFA_WAIT_MILLIS, MFA_WAIT_MILLIS_MAX, WRONG_MFA_CODES_MAX};
use crate::tables::state::{MfaUseRecord, UseMfaCodeCommand, UsedMfaCode};
use crate::tables::{FORMAT, mfa_use_key};
use crate::{Iam, IamError, mfa_device};
use crypto::time_step;
use operation::{Call, ServiceError as _};
use state_machine::{
    AccessVersion, AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, access_version, cluster,
    kind,
};

const INCOMPLETE: &str =
    "MultiFactorAuthentication failed, must provide both MFA serial number and one time pass code.";
const UNKNOWN: &str = "MultiFactorAuthentication failed, unable to validate MFA code.  Please verify your MFA serial number is \
                       valid and associated with this user.";
const WRONG: &str = "MultiFactorAuthentication failed with invalid MFA one time pass code.";

/// The step that a command has if its code is wrong.
const WRONG_CODE_STEP: u64 = 0;

/// Replaces the step of a right code whose call fails, so that the code stays unused. It is a time step in 1970, which
/// apply neither accepts nor counts as wrong.
const KEEP_UNUSED_STEP: u64 = 1;

impl Iam {
    /// Checks the code in a request, which must be of an MFA device of the caller. Returns the result of `respond`, which gets the time at
    /// which the code was accepted, or `None` if the request has no code. If `respond` fails, the code stays unused.
    ///
    /// # Errors
    /// [`IamError::NotForCaller`], [`IamError::TooManyMfaCodes`], and the errors of `respond`
    pub(crate) async fn with_mfa<T>(
        &self,
        call: &Call,
        serial_number: Option<String>,
        code: Option<String>,
        respond: impl Fn(&dyn View, Option<Timestamp>) -> Result<T, IamError>,
    ) -> Result<T, IamError> {
        let view = self.host.read().await?;
        let (serial_number, code) = match (serial_number, code) {
            (None, None) => return respond(&*view, None),
            (Some(serial_number), Some(code)) => (serial_number, code),
            _ => return Err(IamError::NotForCaller { reason: INCOMPLETE }),
        };

        let (access, mut command) = self.code_command(&*view, call, serial_number, &code)?;
        // A trial run finds out whether the call would fail anyway. It also runs for a wrong code, so that the timing
        // of a rejection does not show whether a code is right.
        let failure = respond(&*view, Some(call.received_at)).err();
        if failure.is_some() && command.step != WRONG_CODE_STEP {
            // The command is still proposed, so that apply rejects a user who is locked out. Otherwise, such a user
            // could tell from the error that a guessed code is right.
            command.step = KEEP_UNUSED_STEP;
        }

        // A retry of the call by an SDK has the same id, and gets the outcome of the first attempt, with its time. Otherwise, retries
        // could renew MFA without another code.
        let outcome = call.propose(&*self.host.replica, vec![access], command).await?;
        let outcome = outcome.map_err(|refusal| IamError::of_refusal(&refusal))?;

        match failure {
            // The log's outcome decides, not this attempt's code. Retries do not count as wrong codes, so they must not
            // reveal that a code is right if that of the first attempt was wrong.
            Some(failure) if outcome.is_unused || outcome.is_accepted => Err(failure),
            None if outcome.is_accepted => respond(&*view, Some(Timestamp::from_millis(outcome.at))),
            _ => Err(IamError::NotForCaller { reason: WRONG }),
        }
    }

    /// Checks a code against the caller's device. The command has the code's time step, or 0 if the code is wrong.
    fn code_command(
        &self,
        view: &dyn View,
        call: &Call,
        serial_number: String,
        code: &str,
    ) -> Result<(AccessVersion, UseMfaCodeCommand), IamError> {
        let account = &call.caller.account;
        let unknown = IamError::NotForCaller { reason: UNKNOWN };
        let Some(user) = call.caller.user_name() else { return Err(unknown) };
        let device = mfa_device::find(view, account, &serial_number).ok().filter(|device| device.user == user);
        let Some(device) = device else { return Err(unknown) };

        let device_step = time_step(call.received_at.as_secs()).saturating_add_signed(device.drift.into());
        let steps = device_step.saturating_sub(MFA_STEPS_TOLERATED)..=device_step + MFA_STEPS_TOLERATED;
        let vault = &self.host.vault;
        let step = vault.find_mfa_codes(&device.sealed_seed, account.as_str(), &serial_number, steps, &[code])?;

        let command = UseMfaCodeCommand {
            account: account.to_string(),
            device: serial_number,
            user: device.user,
            step: step.unwrap_or(WRONG_CODE_STEP),
        };
        Ok((AccessVersion { account: account.clone(), version: access_version::read(view, account) }, command))
    }
}

impl MfaUseRecord {
    /// True while the user has to wait after too many wrong codes.
    fn is_locked(&self, at: Timestamp) -> bool {
        let Some(doublings) = self.wrong_codes.checked_sub(WRONG_MFA_CODES_MAX) else { return false };
        // Each further wrong code doubles the wait. The limit of 16 keeps the shift from overflowing.
        let wait = (MFA_WAIT_MILLIS << doublings.min(16)).min(MFA_WAIT_MILLIS_MAX);
        at.millis_since(Timestamp::from_millis(self.wrong_at)) < wait
    }
}

impl Command for UseMfaCodeCommand {
    const KIND: u32 = kind::IAM + 35;
    type Reply = UsedMfaCode;

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, at: Timestamp, view: &dyn View) -> Result<Applied<UsedMfaCode>, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let device = mfa_device::find(view, &account, &self.device)?;
        if device.user != self.user {
            return Err(IamError::MfaDeviceOfOther.into());
        }

        let mut used = mfa_device::used(view, &account, &device);
        if used.is_locked(at) {
            return Err(IamError::TooManyMfaCodes.into());
        }

        let is_accepted = self.step > used.step;
        let is_wrong = self.step == WRONG_CODE_STEP;
        if is_accepted {
            used = MfaUseRecord { step: self.step, ..MfaUseRecord::default() };
        }
        if is_wrong {
            used.wrong_codes = used.wrong_codes.saturating_add(1);
            used.wrong_at = at.as_millis();
        }

        let mut writes = Writes::new();
        // A code that is used again changes nothing: scripts do this by mistake.
        if is_accepted || is_wrong {
            writes.put_message(mfa_use_key(&account, &self.device), &MfaUseRecord { format: FORMAT, ..used });
        }

        // The reply's time is compared with those of requests, which come from the nodes' clocks.
        let at = at.as_millis().saturating_sub(cluster::ahead(view));
        Ok(Applied { writes, reply: UsedMfaCode { is_accepted, at, is_unused: self.step == KEEP_UNUSED_STEP } })
    }
}
