//! The load's calls on a folder, as AWS JSON. Every client sends these requests, in its own protocol.

use super::names;
use super::resource_pool::ResourcePool;
use crate::history::{Call, Folder, Reply, Written};
use serde_json::{Value, json};

/// Returns the service's signing name, the operation and the request of a call.
pub fn request(pool: &ResourcePool, number: u32, call: &Call) -> (&'static str, &'static str, Value) {
    let [first, second] = names::folder_parameters(pool.prefix(), number);
    let secret = names::secret(pool.prefix(), number);
    let put_second = |value: u32| json!({"Name": second, "Value": names::secret_value(pool, value), "Type": "SecureString", "Overwrite": true});

    match *call {
        Call::WriteValues { value, if_version } => {
            let put_first =
                json!({"Name": first, "Value": format!("plain-{value}"), "Type": "String", "Overwrite": true});
            let put_secret = json!({
                "SecretId": secret,
                "ClientRequestToken": names::token(number, value),
                "SecretString": names::secret_value(pool, value),
            });

            // The condition is on the last step, so that it fails after others have run.
            let mut last = json!({"PutParameter": put_second(value)});
            match if_version {
                Some(0) => last["IfMatch"] = json!("none"),
                Some(version) => last["IfMatch"] = json!(version.to_string()),
                None => {}
            }
            let writes = json!([{"PutParameter": put_first}, {"PutSecretValue": put_secret}, last]);
            ("lockstep", "WriteValues", json!({"Writes": writes}))
        }
        Call::DeleteValues => {
            // The second parameter can exist alone. Then the later step fails.
            let writes = json!([{"DeleteParameter": {"Name": second}}, {"DeleteParameter": {"Name": first}}]);
            ("lockstep", "WriteValues", json!({"Writes": writes}))
        }
        Call::GetValues => {
            // Each parameter is on a page of its own.
            let list = json!({"Path": names::folder(pool.prefix(), number), "WithDecryption": true, "MaxResults": 1});
            let reads = json!([{"GetParametersByPath": list}, {"GetSecretValue": {"SecretId": secret}}]);
            ("lockstep", "GetValues", json!({"Reads": reads}))
        }
        Call::PutParameter { value, overwrite: true } => ("ssm", "PutParameter", put_second(value)),
        ref other => panic!("{other:?} is not an operation on a folder"),
    }
}

/// Converts the response of a successful call.
pub fn reply(pool: &ResourcePool, number: u32, call: &Call, response: &Value) -> Reply {
    let reply = match call {
        Call::WriteValues { .. } => response["Results"][2]["Version"].as_u64().map(Reply::Version),
        Call::GetValues => folder(pool, number, &response["Results"]).map(Reply::Folder),
        Call::PutParameter { .. } => response["Version"].as_u64().map(Reply::Version),
        _ => Some(Reply::Done),
    };
    reply.unwrap_or_else(|| Reply::Refused("a response that lacks a value".to_owned()))
}

fn folder(pool: &ResourcePool, number: u32, results: &Value) -> Option<Folder> {
    let value_of = |text: &Value| names::numeric_suffix(text.as_str()?);
    let secret = value_of(&results[1]["GetSecretValue"]["SecretString"])?;
    let mut folder = Folder { parameters: [None; 2], secret };

    let parameter_names = names::folder_parameters(pool.prefix(), number);
    for parameter in results[0]["GetParametersByPath"]["Parameters"].as_array()? {
        let index = parameter_names.iter().position(|name| parameter["Name"] == *name)?;
        let written = Written { version: parameter["Version"].as_u64()?, value: value_of(&parameter["Value"])? };
        folder.parameters[index] = Some(written);
    }
    Some(folder)
}
