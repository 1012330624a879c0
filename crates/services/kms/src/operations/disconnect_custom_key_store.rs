//! DisconnectCustomKeyStore: disconnects a key store. Its keys are unavailable until it is connected again.
//!
//! <https://docs.aws.amazon.com/kms/latest/APIReference/API_DisconnectCustomKeyStore.html>

use crate::tables::state::DisconnectCustomKeyStoreCommand;
use crate::tables::{self, KeyStoreRecord, KeyStoreState};
use crate::{Kms, KmsError, custom_key_store};
use operation::Call;
use proto::kms::v1::{DisconnectCustomKeyStoreRequest, DisconnectCustomKeyStoreResponse};
use state_machine::{AccountId, Applied, Command, Purpose, Refusal, Timestamp, View, Writes, kind};
use std::sync::Arc;

pub(crate) async fn run(
    kms: Arc<Kms>,
    call: Call,
    request: DisconnectCustomKeyStoreRequest,
) -> Result<DisconnectCustomKeyStoreResponse, KmsError> {
    let decide = |view: &dyn View| {
        let permit = kms.permit_any(view, &call, "kms:DisconnectCustomKeyStore")?;
        let store_id = request.custom_key_store_id.clone().unwrap_or_default();
        Ok((permit, DisconnectCustomKeyStoreCommand { account: call.caller.account.to_string(), store_id }))
    };
    kms.change(&call, decide).await?;
    Ok(DisconnectCustomKeyStoreResponse {})
}

impl Command for DisconnectCustomKeyStoreCommand {
    const KIND: u32 = kind::KMS + 43;
    type Reply = ();

    fn purpose(&self, _view: &dyn View) -> Purpose {
        Purpose::Withdrawal
    }

    fn apply(self, _at: Timestamp, view: &dyn View) -> Result<Applied, Refusal> {
        let account: AccountId = self.account.parse().expect("a command names an account");
        let record = custom_key_store::find(view, &account, &self.store_id)?;
        record.check_state(&[KeyStoreState::Connected, KeyStoreState::Failed])?;

        let state = KeyStoreState::Disconnected.into();
        let revision = record.revision + 1;
        let disconnected = KeyStoreRecord { state, revision, connection_error: String::new(), ..record.clone() };
        let mut writes = Writes::new();
        tables::put_key_store(&mut writes, &account, Some(&record), &disconnected);
        Ok(writes.into())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tests::TestKms;
    use expect_test::expect;

    #[test]
    fn a_store_is_disconnected_once() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        test.connect(&store);
        test.disconnect(&store);

        let request = DisconnectCustomKeyStoreRequest { custom_key_store_id: Some(store.clone()) };
        let rejected = test.response(run, request).replace(&store, "<store>");
        expect!["CustomKeyStoreInvalidStateException: The connection state of the custom key store <store> is DISCONNECTED, which is not valid for this operation."].assert_eq(&rejected);
    }

    #[test]
    fn the_command_is_pinned() {
        let command = DisconnectCustomKeyStoreCommand { account: "a".to_owned(), store_id: "s".to_owned() };
        expect!["0a0161120173"].assert_eq(&hex::encode(prost::Message::encode_to_vec(&command)));
    }
}
