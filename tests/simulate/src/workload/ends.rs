//! Setup and final reads of a workload: creates all resources, and reads them at the end.

use super::folders::{self, FOLDERS};
use super::keys::{grant_of, parameter_of_guest};
use super::rotation::{self, Rotated, Version};
use super::{KEYS, Outcome, PARAMETERS, SECRETS, SWITCHERS, SWITCHES, Worker};
use crate::shared::lock;
use serde_json::{Value, json};

impl Worker {
    /// Creates the resources of the workload.
    pub(crate) async fn prepare(mut self) -> Result<(), String> {
        for number in 0..PARAMETERS {
            let kind = if number.is_multiple_of(2) { "String" } else { "SecureString" };
            let body = json!({"Name": format!("/simulated/{number}"), "Value": "v0", "Type": kind});
            self.create("PutParameter", body).await?;
        }

        for number in 0..SECRETS {
            let name = format!("secret-{number}");
            let token = self.token();
            let body = json!({"Name": name, "SecretString": "v0", "ClientRequestToken": token});
            self.create("CreateSecret", body).await?;
        }

        for number in 0..FOLDERS {
            let body = self.new_folder(number);
            self.create("WriteValues", body).await?;
        }

        for _ in 0..KEYS {
            let key = self.create("CreateKey", json!({"Description": "v0"})).await?;
            lock(&self.shared.resources).keys.push(key);
        }

        for switcher in 1..=SWITCHERS {
            for number in 0..SWITCHES {
                let key = self.create("CreateKey", json!({})).await?;
                // The second key is switched by its grant, the first by its state.
                if number == 1 {
                    let grant = self.create("CreateGrant", grant_of(&key)).await?;
                    lock(&self.shared.resources).grants.insert(key.clone(), grant);
                    self.create("PutParameter", parameter_of_guest(&key)).await?;
                }
                lock(&self.shared.resources).switches.entry(switcher).or_default().push(key);
            }

            let name = rotation::name(switcher);
            let id = self.token();
            let body = json!({"Name": name, "SecretString": "v0", "ClientRequestToken": id});
            self.create("CreateSecret", body).await?;
            let rotated = Rotated { current: Version { id, value: 0 }, next: None };
            lock(&self.shared.resources).rotated.insert(switcher, rotated);
        }
        Ok(())
    }

    /// Creates a resource. Returns the id of a key or a grant.
    async fn create(&mut self, name: &str, body: Value) -> Result<String, String> {
        match self.call(name, body).await {
            Outcome::Succeeded(response) => {
                let id = response.pointer("/KeyMetadata/KeyId").or_else(|| response.get("GrantId"));
                Ok(id.and_then(Value::as_str).unwrap_or_default().to_owned())
            }
            Outcome::Rejected(fault) => Err(format!("{name}: {} {}", fault.code, fault.message)),
            Outcome::Unknown => Err(format!("{name} got no response")),
        }
    }

    /// Reads all resources once more, on this node. The read replicas of a large cluster only read the parameters.
    pub(crate) async fn read_everything(mut self) -> Result<(), String> {
        let missing = |what: String| move || format!("{what} cannot be read");
        for number in 0..PARAMETERS {
            let version = self.get_parameter(number).await.ok_or_else(missing(format!("parameter {number}")))?;
            lock(&self.shared.resources).versions.entry(format!("/simulated/{number}")).or_default().insert(version);
        }
        if self.shared.shape.is_large() && self.host.is_replica() {
            return Ok(());
        }

        for number in 0..SECRETS {
            self.get_secret(number).await.ok_or_else(missing(format!("secret {number}")))?;
        }
        for number in 0..FOLDERS {
            let version = self.read_folder(number).await.ok_or_else(missing(format!("folder {number}")))?;
            for name in folders::parameters(number) {
                lock(&self.shared.resources).versions.entry(name).or_default().insert(version);
            }
        }
        for node in 1..=SWITCHERS {
            self.get_rotated(node).await.ok_or_else(missing(rotation::name(node)))?;
        }
        for number in 0..KEYS {
            self.describe(number).await.ok_or_else(missing(format!("key {number}")))?;
        }

        self.read_all_short_lived().await;
        let pending_deletion = lock(&self.shared.resources).pending_deletion.clone();
        for key in pending_deletion {
            self.check_pending_deletion(&key).await;
        }
        for _ in 0..20 {
            self.decrypt().await;
            self.use_switched().await;
        }
        Ok(())
    }
}
