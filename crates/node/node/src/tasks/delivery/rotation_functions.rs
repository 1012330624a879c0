//! Calls the functions that rotate secrets, inside of the node or elsewhere.

use crate::tasks::delivery::invoke::{ExternalFunction, invoke};
use async_trait::async_trait;
use node_config::{LiveConfig, admits};
use operation::{Functions, Logins, RotatedSecret};
use rotators::{DatabaseRotator, WebhookRotator};
use state_machine::{AccountId, Arn};

/// The functions of the configuration.
pub(crate) struct ConfiguredFunctions {
    config: LiveConfig,
}

/// The account of the secret that a rotation event names.
fn account_of(event: &[u8]) -> String {
    let event: serde_json::Value = serde_json::from_slice(event).unwrap_or_default();
    let secret: Option<Arn> = event["SecretId"].as_str().and_then(|arn| arn.parse().ok());
    secret.map_or_else(String::new, |arn| arn.account().to_owned())
}

/// A function inside of the node.
enum BuiltIn {
    Database(DatabaseRotator),
    Webhook(WebhookRotator),
}

impl BuiltIn {
    fn accounts(&self) -> Option<&[String]> {
        match self {
            Self::Database(rotator) => rotator.accounts.as_deref(),
            Self::Webhook(rotator) => rotator.accounts.as_deref(),
        }
    }
}

impl ConfiguredFunctions {
    pub(crate) fn new(config: LiveConfig) -> Self {
        Self { config }
    }

    /// A function that runs elsewhere, if it serves the account.
    pub(crate) fn external(&self, arn: &str, account: &str) -> Option<ExternalFunction> {
        let config = self.config.get();
        let find = |name: &str| config.rotation_functions.iter().find(|function| function.arn == name);
        let function = find(arn).or_else(|| find("*"))?;
        let is_shared = config.is_function_url_shared(&function.url);
        admits(function.accounts.as_deref(), account).then(|| ExternalFunction { entry: function.clone(), is_shared })
    }

    /// The function inside of the node that an ARN names, in any Region and account.
    fn built_in(&self, arn: &str) -> Option<BuiltIn> {
        let config = self.config.get();
        let arn: Arn = arn.parse().ok().filter(|arn: &Arn| arn.service() == "lambda")?;
        let name = arn.resource().strip_prefix("function:")?;
        let database = config.database_rotators.iter().find(|rotator| rotator.function == name);
        let webhook = config.webhook_rotators.iter().find(|rotator| rotator.function == name);
        database.cloned().map(BuiltIn::Database).or_else(|| webhook.cloned().map(BuiltIn::Webhook))
    }
}

#[async_trait]
impl Functions for ConfiguredFunctions {
    /// An external function must be of the caller's account: it has its own permissions, which others could abuse.
    /// Functions inside of the node have those of a role in the secret's account.
    fn knows(&self, arn: &str, account: &AccountId) -> bool {
        let is_own = || arn.parse().is_ok_and(|arn: Arn| arn.account() == account.as_str());
        match self.built_in(arn) {
            Some(rotator) => admits(rotator.accounts(), account.as_str()),
            None => is_own() && self.external(arn, account.as_str()).is_some(),
        }
    }

    fn role(&self, arn: &str) -> Option<String> {
        match self.built_in(arn)? {
            BuiltIn::Database(rotator) => rotator.role,
            BuiltIn::Webhook(rotator) => rotator.role,
        }
    }

    async fn invoke(&self, arn: &str, event: Vec<u8>, secret: &dyn RotatedSecret) -> Result<(), String> {
        let account = account_of(&event);
        match self.built_in(arn) {
            Some(BuiltIn::Database(rotator)) => return rotator.run(&event, secret).await,
            Some(BuiltIn::Webhook(rotator)) => return rotator.run(&event, secret).await,
            None => {}
        }
        let function = self.external(arn, &account).ok_or("the configuration does not have this function")?;
        invoke(&function, &account, event).await
    }

    fn logins(&self, arn: &str) -> Result<Box<dyn Logins>, String> {
        match self.built_in(arn) {
            Some(BuiltIn::Database(rotator)) => Ok(Box::new(rotator)),
            Some(BuiltIn::Webhook(_)) => Err("only the webhook's service knows which values it has revoked".to_owned()),
            None => Err("only the external rotation function knows which values it has revoked".to_owned()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Config;
    use node_config::RotationFunction;

    #[test]
    fn a_function_elsewhere_is_for_its_own_account() {
        let function = |arn: &str| RotationFunction {
            arn: arn.to_owned(),
            url: "http://localhost".to_owned(),
            ..RotationFunction::default()
        };
        let built_in =
            DatabaseRotator { function: "inside".to_owned(), role: None, hosts: Vec::new(), ca: None, accounts: None };
        let own = "arn:aws:lambda:us-east-1:111122223333:function:rotate";
        for configured in [own, "*"] {
            let external = vec![function(configured)];
            let databases = vec![built_in.clone()];
            let functions = ConfiguredFunctions::new(LiveConfig::new(Config {
                rotation_functions: external,
                database_rotators: databases,
                ..Config::for_tests()
            }));
            for (arn, account, expected) in [
                (own, "111122223333", true),
                (own, "444455556666", false),
                ("arn:aws:lambda:us-east-1:111122223333:function:inside", "444455556666", true),
                ("rotate", "111122223333", false),
            ] {
                let account = account.parse().expect("an account");
                assert_eq!(functions.knows(arn, &account), expected, "{arn} for {account}, with {configured}");
            }
        }
    }
}
