//! What operations do, in our own words, for the comments of the protos.

use super::model::Service;
use anyhow::{Result, ensure};

/// The signing names of the services whose operations all have a description.
const FULLY_DESCRIBED: [&str; 3] = ["kms", "secretsmanager", "ssm"];

/// Each row has the service's signing name, the operation, and its description.
#[rustfmt::skip]
const DESCRIPTIONS: &[(&str, &str, &str)] = &[
    ("kms", "CancelKeyDeletion", "Keeps a key that is scheduled for deletion. It stays unusable until EnableKey."),
    ("kms", "ConnectCustomKeyStore", "Tries to reach a key store. The call succeeds even if that fails: DescribeCustomKeyStores has the result."),
    ("kms", "CreateAlias", "Gives a key a name, such as alias/app, that other calls accept in place of its id."),
    ("kms", "CreateCustomKeyStore", "Registers a key manager outside the cluster. It can hold keys after ConnectCustomKeyStore."),
    ("kms", "CreateGrant", "Lets one principal use a key for the listed operations, without a change of the key's policy."),
    ("kms", "CreateKey", "Creates a key. Without options, it is a symmetric key for Encrypt and Decrypt."),
    ("kms", "Decapsulate", "Returns the shared secret in a ciphertext of ML-KEM, such as one from Encapsulate."),
    ("kms", "Decrypt", "Returns the plaintext of a ciphertext. The encryption context must be the one that it was encrypted with."),
    ("kms", "DeleteAlias", "Removes an alias, and leaves its key as it is."),
    ("kms", "DeleteCustomKeyStore", "Removes a key store that is disconnected and has no keys. Nothing changes in the key manager itself."),
    ("kms", "DeleteImportedKeyMaterial", "Erases imported material at once. What it has encrypted is unreadable until it is imported again."),
    ("kms", "DeriveSharedSecret", "Computes the ECDH secret of a key pair and a peer's public key on the same curve."),
    ("kms", "DescribeCustomKeyStores", "Returns a page of the account's key stores with the state of their connections, or the one that is named."),
    ("kms", "DescribeKey", "Returns the state, the kind and the ARN of a key."),
    ("kms", "DisableKey", "Makes all cryptographic operations with a key fail, until EnableKey."),
    ("kms", "DisableKeyRotation", "Ends the scheduled rotations of a key. All versions of its material stay."),
    ("kms", "DisconnectCustomKeyStore", "Makes all keys of a key store unavailable, until ConnectCustomKeyStore."),
    ("kms", "EnableKey", "Makes a disabled key usable again. For an enabled key, it changes nothing."),
    ("kms", "EnableKeyRotation", "Gives a symmetric key new material at an interval, by default every 365 days. Old ciphertexts still decrypt."),
    ("kms", "Encapsulate", "Returns a new shared secret, and a ciphertext from which an ML-KEM key pair recovers it."),
    ("kms", "Encrypt", "Encrypts up to 4,096 bytes under a key. For more, use GenerateDataKey."),
    ("kms", "GenerateDataKey", "Returns a new random key twice: in clear to encrypt data with, and encrypted to store beside that data."),
    ("kms", "GenerateDataKeyPair", "Returns a new key pair that is not stored. The private half comes twice: in clear, and encrypted under a key."),
    ("kms", "GenerateDataKeyPairWithoutPlaintext", "Like GenerateDataKeyPair, but the private half is returned only encrypted."),
    ("kms", "GenerateDataKeyWithoutPlaintext", "Like GenerateDataKey, but the new key is returned only encrypted."),
    ("kms", "GenerateMac", "Computes the HMAC of a message."),
    ("kms", "GenerateRandom", "Returns up to 1,024 random bytes."),
    ("kms", "GetKeyLastUsage", "Returns the time and the kind of a key's last successful use. Other nodes learn of a use within a minute."),
    ("kms", "GetKeyPolicy", "Returns the policy of a key, as JSON in a string."),
    ("kms", "GetKeyRotationStatus", "Returns whether a key rotates on a schedule, and if so its period and its next date."),
    ("kms", "GetParametersForImport", "Returns the public key that wraps material for ImportKeyMaterial, and the token for that call."),
    ("kms", "GetPublicKey", "Returns the public half of a key pair, in DER."),
    ("kms", "ImportKeyMaterial", "Gives a key of origin EXTERNAL wrapped material: its first, deleted material again, or that of its next rotation."),
    ("kms", "ListAliases", "Returns a page of the aliases of the account, or of one key."),
    ("kms", "ListGrants", "Returns a page of the grants on a key. The request can select one grant or one grantee."),
    ("kms", "ListKeyPolicies", "Returns the names of a key's policies. A key that is shared through RAM has two."),
    ("kms", "ListKeyRotations", "Returns a page of the rotations of a key, oldest first."),
    ("kms", "ListKeys", "Returns a page of the account's keys in this Region."),
    ("kms", "ListResourceTags", "Returns a page of the tags of a key."),
    ("kms", "ListRetirableGrants", "Returns a page of the grants that a principal may retire, also those on keys of other accounts."),
    ("kms", "PutKeyPolicy", "Replaces the whole policy of a key. By default, a policy that would lock the caller out is rejected."),
    ("kms", "ReEncrypt", "Moves a ciphertext to another key or encryption context, without returning its plaintext."),
    ("kms", "ReplicateKey", "Gives another Region a key with the same id and material as a multi-Region primary key."),
    ("kms", "RetireGrant", "Ends a grant, for a principal that the grant itself allows to. Administrators of the key use RevokeGrant."),
    ("kms", "RevokeGrant", "Ends a grant, for an administrator of its key. Grantees use RetireGrant."),
    ("kms", "RotateKeyOnDemand", "Switches a key to new material now, without a change of its schedule. Old ciphertexts still decrypt."),
    ("kms", "ScheduleKeyDeletion", "Makes a key unusable now, and deletes it after 7 to 30 days. Its ciphertexts are then lost."),
    ("kms", "Sign", "Signs a message, or its digest, with the private half of a key pair."),
    ("kms", "TagResource", "Sets tags of a key. A tag that exists gets the new value."),
    ("kms", "UntagResource", "Removes tags from a key. A tag that it does not have is no error."),
    ("kms", "UpdateAlias", "Moves an alias to another key of the same kind and usage."),
    ("kms", "UpdateCustomKeyStore", "Renames a key store, or changes how the cluster connects to it."),
    ("kms", "UpdateKeyDescription", "Replaces the description of a key."),
    ("kms", "UpdatePrimaryRegion", "Swaps the roles of a multi-Region primary key and one of its replicas."),
    ("kms", "Verify", "Checks a signature. A wrong one is an error, not a response."),
    ("kms", "VerifyMac", "Checks the HMAC of a message. A wrong one is an error, not a response."),
    ("secretsmanager", "AssociateCrossAccountReplica", "Starts to copy a secret into the replica that another account has created for it."),
    ("secretsmanager", "BatchGetSecretValue", "Returns the current values of up to 20 secrets, and an error for each that cannot be read."),
    ("secretsmanager", "CancelRotateSecret", "Ends the schedule of rotations, and a rotation that is running. The labels stay where they are."),
    ("secretsmanager", "CreateSecret", "Creates a secret. With a value, it needs a new UUID as ClientRequestToken, which becomes the version's id."),
    ("secretsmanager", "DeleteResourcePolicy", "Removes the policy of a secret. A secret without one is no error."),
    ("secretsmanager", "DeleteSecret", "Makes a secret unreadable now, and deletes it after 30 days by default. RestoreSecret cancels that."),
    ("secretsmanager", "DescribeSecret", "Returns the versions, tags and rotation of a secret, but no value."),
    ("secretsmanager", "DisassociateCrossAccountReplica", "Stops copying a secret to another account. The replica keeps the values that it has."),
    ("secretsmanager", "GetRandomPassword", "Returns a new random password, by default of 32 characters. It is not stored."),
    ("secretsmanager", "GetResourcePolicy", "Returns the policy of a secret, as JSON in a string."),
    ("secretsmanager", "GetSecretValue", "Returns the value of a secret: the version with the label AWSCURRENT, unless the request names another."),
    ("secretsmanager", "ListResourcePolicies", "Returns the names of a secret's policies. There is at most one."),
    ("secretsmanager", "ListSecretVersionIds", "Returns a page of a secret's versions with their labels, oldest first, without their values."),
    ("secretsmanager", "ListSecrets", "Returns a page of the account's secrets, without their values."),
    ("secretsmanager", "PutResourcePolicy", "Replaces the whole policy of a secret."),
    ("secretsmanager", "PutSecretValue", "Adds a version, and by default makes it AWSCURRENT. It needs a new UUID as ClientRequestToken."),
    ("secretsmanager", "RemoveRegionsFromReplication", "Deletes the replicas of a secret in these Regions. A Region without one is no error."),
    ("secretsmanager", "ReplicateSecretToRegions", "Gives other Regions replicas that follow a secret, or retries those that have failed."),
    ("secretsmanager", "RestoreSecret", "Keeps a secret that is scheduled for deletion, and makes it readable again."),
    ("secretsmanager", "RotateSecret", "Sets the function and the schedule that replace a secret's value, and by default starts a rotation."),
    ("secretsmanager", "StopReplicationToReplica", "Makes a replica an independent secret. Call it at the replica: it works while the primary's Region is down."),
    ("secretsmanager", "TagResource", "Sets tags of a secret. A tag that exists gets the new value."),
    ("secretsmanager", "UntagResource", "Removes tags from a secret. A tag that it does not have is no error."),
    ("secretsmanager", "UpdateSecret", "Changes the description or the key of a secret. With a value, it also adds a version, which becomes AWSCURRENT."),
    ("secretsmanager", "UpdateSecretVersionStage", "Adds, moves or removes one label. The version that loses AWSCURRENT becomes AWSPREVIOUS."),
    ("secretsmanager", "ValidateResourcePolicy", "Returns what is wrong with a policy for a secret, and stores nothing."),
    ("ssm", "AddTagsToResource", "Sets tags of a parameter. A tag that exists gets the new value."),
    ("ssm", "DeleteParameter", "Deletes a parameter and all its versions, at once."),
    ("ssm", "DeleteParameters", "Deletes up to ten parameters and all their versions. Names that do not exist are listed, and are no error."),
    ("ssm", "DeleteResourcePolicy", "Removes the policy of a parameter. It needs the id and the hash from GetResourcePolicies."),
    ("ssm", "DescribeParameters", "Returns a page of the parameters that pass the filters, without their values."),
    ("ssm", "GetParameter", "Returns a parameter. NAME:3 and NAME:LABEL select a version. A SecureString is decrypted only with WithDecryption."),
    ("ssm", "GetParameterHistory", "Returns a page of the versions of a parameter."),
    ("ssm", "GetParameters", "Returns up to ten parameters. Names that do not exist are listed, and are no error."),
    ("ssm", "GetParametersByPath", "Returns a page of the parameters below a path, and with Recursive also those further down."),
    ("ssm", "GetResourcePolicies", "Returns the policy of a parameter with its id and hash, if it has one."),
    ("ssm", "GetServiceSetting", "Returns one of the account's settings in this Region, such as the default tier."),
    ("ssm", "LabelParameterVersion", "Gives a version up to ten labels, for reads of NAME:LABEL. Another version that has one of them loses it."),
    ("ssm", "ListTagsForResource", "Returns the tags of a parameter."),
    ("ssm", "PutParameter", "Creates a parameter, or with Overwrite adds a version. Returns the version's number."),
    ("ssm", "PutResourcePolicy", "Sets or replaces the policy by which other accounts can read a parameter."),
    ("ssm", "RemoveTagsFromResource", "Removes tags from a parameter. A tag that it does not have is no error."),
    ("ssm", "ResetServiceSetting", "Gives one of the account's settings in this Region its default value again."),
    ("ssm", "UnlabelParameterVersion", "Removes labels from a version. Those that it does not have are listed, and are no error."),
    ("ssm", "UpdateServiceSetting", "Changes one of the account's settings in this Region, such as the default tier."),
    ("sts", "AssumeRole", "Returns temporary credentials of a role that trusts the caller. The request needs a signature, not a bearer token."),
    ("sts", "AssumeRoleWithWebIdentity", "Returns temporary credentials of a role for an OpenID Connect token. TokenService returns a bearer token instead."),
    ("sts", "GetCallerIdentity", "Returns the account and the ARN of the caller. Needs no permission."),
    ("tagging", "GetResources", "Returns a page of the keys, secrets, parameters, certificates and CAs with these tags. The last page has an empty token."),
];

/// The description of an operation of the service with this signing name.
pub fn of(service: &str, operation: &str) -> Option<&'static str> {
    let (_, _, description) = DESCRIPTIONS.iter().find(|(id, name, _)| *id == service && *name == operation)?;
    Some(*description)
}

/// Fails if an operation needs a description and has none, as after an update of AWS's model.
pub fn check_complete(service: &Service) -> Result<()> {
    let id = service.known.id;
    if !FULLY_DESCRIBED.contains(&id) {
        return Ok(());
    }

    for operation in &service.operations {
        let name = &operation.name;
        ensure!(of(id, name).is_some(), "{id} {name} needs a description in {}", file!());
    }
    Ok(())
}
