//! The metrics of custom key stores that need no request to the store. The client of the stores measures its requests.
//!
//! <https://docs.aws.amazon.com/kms/latest/developerguide/monitoring-cloudwatch.html>

use crate::Kms;
use crate::key::UsableKey;
use crate::tables::KeyStoreRecord;
use operation::Sample;
use proto::Enumeration as _;
use state_machine::{AccountId, DAY_MILLIS, Timestamp};

impl Kms {
    /// Adds the days since an external key store got its credential.
    pub(crate) fn measure_credential(&self, owner: &AccountId, store: &KeyStoreRecord, now: Timestamp) {
        let days = now.millis_since(store.credential_since()) / DAY_MILLIS;
        let days = f64::from(u32::try_from(days).unwrap_or(u32::MAX));
        self.measure_store(owner, store, "XksProxyCredentialAge", vec![], days);
    }

    /// Counts a request that exceeds the rate of the key's store.
    pub(crate) fn measure_throttled(&self, key: &UsableKey, store: &KeyStoreRecord) {
        let name = if store.proxy.is_some() { "ExternalKeyStoreThrottle" } else { "CloudHSMKeyStoreThrottle" };
        let spec = key.key().kind().spec.name.aws_name();
        let dimensions = vec![("KmsOperation", key.operation().to_owned()), ("KeySpec", spec.to_owned())];
        self.measure_store(&key.key().account, store, name, dimensions, 1.0);
    }

    fn measure_store(
        &self,
        owner: &AccountId,
        store: &KeyStoreRecord,
        name: &'static str,
        mut dimensions: Vec<(&'static str, String)>,
        value: f64,
    ) {
        dimensions.push(("CustomKeyStoreId", store.store_id.clone()));
        let account = owner.clone();
        let namespace = "AWS/KMS";
        self.meter.add(Sample { account, namespace, name, dimensions, value, unit: "Count" });
    }
}

#[cfg(test)]
mod tests {
    use crate::limits::STORE_HEALTH_SECONDS;
    use crate::operations::update_custom_key_store;
    use crate::store_health;
    use crate::tests::{TestKms, proxy_request};
    use futures::executor::block_on;
    use proto::kms::v1::UpdateCustomKeyStoreRequest;

    #[test]
    fn the_age_of_a_credential_starts_again_when_it_is_replaced() {
        let test = TestKms::new();
        let store = test.create_key_store("a");
        test.connect(&store);
        let rename = |name: &str| UpdateCustomKeyStoreRequest {
            custom_key_store_id: Some(store.clone()),
            new_custom_key_store_name: Some(name.to_owned()),
            ..UpdateCustomKeyStoreRequest::default()
        };
        let replace = UpdateCustomKeyStoreRequest {
            xks_proxy_authentication_credential: proxy_request("a").xks_proxy_authentication_credential,
            ..rename("c")
        };

        // Days that pass before the change, the change, and the credential's age in days after it.
        for (days, change, age) in [(3, rename("b"), 3), (1, replace, 0), (2, rename("d"), 2)] {
            test.pass_days(days);
            test.run(update_custom_key_store::run, change).expect("changed");

            // Exactly one of these calls polls the store and measures the age.
            let tasks = (0..STORE_HEALTH_SECONDS).flat_map(|_| store_health::plan(&test.service()));
            tasks.for_each(|task| block_on(task.run));
            assert_eq!(test.samples(), [format!("XksProxyCredentialAge CustomKeyStoreId={store} {age}")]);
        }
    }
}
