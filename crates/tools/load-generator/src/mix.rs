//! The mix of the headline: 95 % reads, spread over tenants, names and nodes.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

/// In the headline, each tenant has this many secrets, and as many parameters.
pub const NAMES: usize = 100;

/// The operations of twenty calls.
const SHARES: [(Operation, usize); 5] = [
    (Operation::ReadSecret, 8),
    (Operation::Encrypt, 3),
    (Operation::ReadParameter, 5),
    (Operation::Decrypt, 3),
    (Operation::WriteParameter, 1),
];

/// The size of a mix.
#[derive(Clone, Copy)]
pub struct Size {
    /// The number of callers with their own credentials and data.
    pub tenants: usize,
    /// See [`NAMES`].
    pub names: usize,
}

/// What a call does.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Operation {
    /// GetSecretValue.
    ReadSecret,
    /// GetParameter of a SecureString.
    ReadParameter,
    /// PutParameter of a SecureString, with the value that it has.
    WriteParameter,
    /// Encrypt of the tenant's [`plaintext`].
    Encrypt,
    /// Decrypt of the same.
    Decrypt,
}

/// One call, for any system.
#[derive(Clone, Copy)]
pub struct Step {
    /// What it does.
    pub operation: Operation,
    /// The number of the called node.
    pub node: usize,
    /// The number of the caller.
    pub tenant: usize,
    /// The number of the secret or parameter.
    pub name: usize,
}

/// Returns one cycle of the mix. It has every operation for every name of every tenant.
pub fn steps(Size { tenants, names }: Size, nodes: usize) -> Vec<Step> {
    let mut steps = Vec::new();
    for block in 0..tenants * names {
        let operations = SHARES.into_iter().flat_map(|(operation, share)| std::iter::repeat_n(operation, share));
        for (slot, operation) in operations.enumerate() {
            // Consecutive calls differ in node, tenant and name. Each block shifts by a node, so that all nodes get writes.
            let node = (slot + block * (nodes - 1)) % nodes;
            let tenant = (block + slot) % tenants;
            let name = (block / tenants + 5 * slot) % names;
            steps.push(Step { operation, node, tenant, name });
        }
    }
    steps
}

/// Returns 256 bytes that differ for each tenant and name, so that a wrong response is noticed.
pub fn value(tenant: usize, name: usize) -> String {
    format!("t{tenant:03}n{name:03}").repeat(32)
}

/// Returns what a tenant encrypts, in base64.
pub fn plaintext(tenant: usize) -> String {
    BASE64_STANDARD.encode(value(tenant, 0))
}

/// The data of one tenant in Lockstep.
pub struct Resources {
    /// The tenant's number.
    pub tenant: usize,
    /// Secrets are `PREFIX/0`, `PREFIX/1` and so on.
    pub secret_prefix: String,
    /// Parameters are `PATH/0`, `PATH/1` and so on.
    pub parameter_path: String,
    /// The key of the secrets and parameters. `None` for the account's default keys.
    pub storage_key: Option<String>,
    /// The key for Encrypt.
    pub key_arn: String,
    /// The tenant's [`plaintext`] under that key, in base64.
    pub ciphertext: String,
}

/// A request of AWS JSON, before it is signed.
pub struct JsonRequest {
    /// The signing name.
    pub service: &'static str,
    /// The value of `X-Amz-Target`.
    pub target: &'static str,
    /// The members.
    pub body: Value,
    /// What the response must contain.
    pub expected: String,
}

impl Resources {
    /// Returns the request of a step.
    pub fn request(&self, Step { operation, name, .. }: Step) -> JsonRequest {
        match operation {
            Operation::ReadSecret => JsonRequest {
                service: "secretsmanager",
                target: "secretsmanager.GetSecretValue",
                body: json!({"SecretId": self.secret_name(name)}),
                expected: value(self.tenant, name),
            },
            Operation::ReadParameter => JsonRequest {
                service: "ssm",
                target: "AmazonSSM.GetParameter",
                body: json!({"Name": self.parameter_name(name), "WithDecryption": true}),
                expected: value(self.tenant, name),
            },
            Operation::WriteParameter => JsonRequest {
                service: "ssm",
                target: "AmazonSSM.PutParameter",
                body: self.put_parameter(name),
                expected: "Version".to_owned(),
            },
            Operation::Encrypt => JsonRequest {
                service: "kms",
                target: "TrentService.Encrypt",
                body: json!({"KeyId": self.key_arn, "Plaintext": plaintext(self.tenant)}),
                expected: "CiphertextBlob".to_owned(),
            },
            Operation::Decrypt => JsonRequest {
                service: "kms",
                target: "TrentService.Decrypt",
                body: json!({"CiphertextBlob": self.ciphertext}),
                expected: plaintext(self.tenant),
            },
        }
    }

    /// Returns the members of the CreateSecret that sets a secret up.
    pub fn create_secret(&self, name: usize) -> Value {
        let body = json!({
            "Name": self.secret_name(name),
            "SecretString": value(self.tenant, name),
            "ClientRequestToken": format!("{name:032}"),
        });
        self.with_storage_key(body, "KmsKeyId")
    }

    /// Returns the members of the PutParameter that sets a parameter up, or overwrites it.
    pub fn put_parameter(&self, name: usize) -> Value {
        let body = json!({
            "Name": self.parameter_name(name),
            "Value": value(self.tenant, name),
            "Type": "SecureString",
            "Overwrite": true,
        });
        self.with_storage_key(body, "KeyId")
    }

    fn with_storage_key(&self, mut body: Value, member: &str) -> Value {
        if let Some(key) = &self.storage_key {
            body[member] = key.as_str().into();
        }
        body
    }

    fn secret_name(&self, name: usize) -> String {
        format!("{}/{name}", self.secret_prefix)
    }

    fn parameter_name(&self, name: usize) -> String {
        format!("{}/{name}", self.parameter_path)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_headline_calls_three_nodes_in_turn() {
        let steps = steps(Size { tenants: 4, names: NAMES }, 3);
        assert!(steps.iter().enumerate().all(|(number, step)| step.node == number % 3));
    }

    #[test]
    fn every_node_gets_the_same_shares() {
        for nodes in 1..=7 {
            let steps = steps(Size { tenants: nodes, names: 1 }, nodes);
            for (operation, share) in SHARES {
                let count = |node| steps.iter().filter(|step| step.node == node && step.operation == operation).count();
                assert!((0..nodes).all(|node| count(node) == share), "{nodes} nodes");
            }
        }
    }
}
