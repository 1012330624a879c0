//! ConnectCustomKeyStore: tests a key store and makes its keys usable. The call succeeds even if the connection fails:
//! DescribeCustomKeyStores shows the result.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_ConnectCustomKeyStore.html>

use crate::custom_key_store;
use crate::key_stores::StoreRequest;
use crate::store_failure::StoreFailure;
use crate::tables::state::ConnectCustomKeyStoreCommand;
use crate::tables::{self, KeyStoreRecord, KeyStoreState};
use crate::{Kms, KmsError, record_details};
use operation::{Call, Permit};
use proto::kms::v1::{ConnectCustomKeyStoreRequest, ConnectCustomKeyStoreResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: ConnectCustomKeyStoreRequest,
) -> Result<ConnectCustomKeyStoreResponse, KmsError> {
    let decide = |view: &dyn View| {
        let permit = kms.permit_any(view, &call, "kms:ConnectCustomKeyStore")?;
        let store_id = request.custom_key_store_id.as_deref().unwrap_or_default();
        let store = custom_key_store::find(view, &call.caller.account, store_id)?;
        store.check_state(&[KeyStoreState::Disconnected, KeyStoreState::Connected])?;
        Ok::<_, KmsError>((permit, store))
    };

    // `change_from` tests the store and proposes the result. If the store has changed meanwhile, it starts over.
    let first = decide(&*kms.host.read().await?)?;
    let prepare = |decided| connect(&kms, &call, decided);
    kms.host.change_from(&call, first, &decide, prepare).await?;
    Ok(ConnectCustomKeyStoreResponse {})
}

/// Tests the store, and returns the command with the result. Its `connection_error` is empty on success.
async fn connect(
    kms: &Kms,
    call: &Call,
    (permit, record): (Permit, KeyStoreRecord),
) -> Result<(Permit, ConnectCustomKeyStoreCommand, ()), KmsError> {
    record_details::note_store(call, &record);
    let account = &call.caller.account;
    let store = record.to_key_store(account);
    let request = StoreRequest { store: &store, call, operation: "ConnectCustomKeyStore", key: None };
    let connected = kms.stores.connect(&request).await;
    let connection_error = connected.err().map(StoreFailure::connection_error).unwrap_or_default().to_owned();

    let KeyStoreRecord { store_id, revision, .. } = record;
    Ok((
        permit,
        ConnectCustomKeyStoreCommand { account: account.to_string(), store_id, revision, connection_error },
        (),
    ))
}

impl Command for ConnectCustomKeyStoreCommand {
    const KIND: u32 = kind::KMS + 41;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Upkeep
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = custom_key_store::find(view, &account, &self.store_id)?;
        // The store has changed since it was tested, so the call starts over.
        if record.revision != self.revision {
            return Err(KmsError::Moved.into());
        }

        let state =
            if self.connection_error.is_empty() { KeyStoreState::Connected } else { KeyStoreState::Failed }.into();
        let revision = record.revision + 1;
        let connection_error = self.connection_error;
        let connected = KeyStoreRecord { state, revision, connection_error, ..record.clone() };

        let mut writes = Writes::new();
        tables::put_key_store(&mut writes, &account, Some(&record), &connected);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::expect;
    use proto::Enumeration as _;
    use proto::kms::v1::{ConnectionErrorCodeType, ConnectionStateType};

    fn request(store_id: &str) -> ConnectCustomKeyStoreRequest {
        ConnectCustomKeyStoreRequest { custom_key_store_id: Some(store_id.to_owned()) }
    }

    #[test]
    fn a_failed_connection_is_shown_by_the_store_and_not_by_the_call() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        test.stores().fail(Some(StoreFailure::TimedOut));
        assert_eq!(test.response(run, request(&store)), "{}");
        let described = test.key_store(&store);
        assert_eq!(described.connection_state, Some(ConnectionStateType::Failed.into()));
        let code = described.connection_error_code.and_then(ConnectionErrorCodeType::name_of);
        assert_eq!(code, Some("XKS_PROXY_TIMED_OUT"));
        test.stores().fail(None);
        let rejected = test.response(run, request(&store)).replace(&store, "<store>");
        expect!["CustomKeyStoreInvalidStateException: The connection state of the custom key store <store> is FAILED, which is not valid for this operation."].assert_eq(&rejected);
        test.disconnect(&store);
        test.connect(&store);
        let described = test.key_store(&store);
        assert_eq!(described.connection_state, Some(ConnectionStateType::Connected.into()));
        assert_eq!(described.connection_error_code, None);
        test.connect(&store);
    }

    #[test]
    fn a_store_that_changed_meanwhile_is_tried_again() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        for (revision, expected) in [(0, Err(KmsError::Moved.into())), (1, Ok(())), (2, Err(KmsError::Moved.into()))] {
            let command = ConnectCustomKeyStoreCommand {
                account: crate::tests::ACCOUNT.to_owned(),
                store_id: store.clone(),
                revision,
                connection_error: String::new(),
            };
            assert_eq!(command.apply(test.now(), &test.tables()).map(drop), expected, "{revision}");
        }
    }

    #[test]
    fn an_unknown_store_is_rejected() {
        expect!["CustomKeyStoreNotFoundException: The custom key store cks-1 does not exist."]
            .assert_eq(&TestKms::new().response(run, request("cks-1")));
    }

    #[test]
    fn the_command_is_pinned() {
        let command = ConnectCustomKeyStoreCommand {
            account: "a".to_owned(),
            store_id: "s".to_owned(),
            revision: 1,
            connection_error: "e".to_owned(),
        };
        expect!["0a01611201731801220165"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
