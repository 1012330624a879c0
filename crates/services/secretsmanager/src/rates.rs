//! AWS's request rates.
//!
//! <https://docs.aws.amazon.com/secretsmanager/latest/userguide/reference_limits.html>

use operation::{Rate, Region};

/// Operations whose rates have the same name share one limit.
pub(crate) fn rate(_region: &Region, operation: &'static str) -> Option<Rate> {
    Some(match operation {
        "GetSecretValue" | "DescribeSecret" => Rate::per_second("secrets", 10_000),
        "ListSecrets" | "BatchGetSecretValue" => Rate::per_second(operation, 100),
        "GetResourcePolicy" | "PutResourcePolicy" | "DeleteResourcePolicy" | "ValidateResourcePolicy" => {
            Rate::per_second("policies", 50)
        }
        "PutSecretValue"
        | "UpdateSecret"
        | "UpdateSecretVersionStage"
        | "ReplicateSecretToRegions"
        | "RemoveRegionsFromReplication"
        | "StopReplicationToReplica" => Rate::per_second("changes", 50),
        // AWS has neither. They have the rates of DeleteSecret and ListSecretVersionIds.
        "DestroySecretVersion" | "ListSecretVersionAuthors" => Rate::per_second(operation, 50),
        "ListSecretLogins" => Rate::per_second(operation, 50),
        // A probe holds a connection to a database for up to 10 seconds.
        "ProbeSecretLogin" => Rate::per_second(operation, 10),
        "RotateSecret" | "CancelRotateSecret" => Rate::per_second("rotation", 50),
        "TagResource" | "UntagResource" => Rate::per_second("tags", 50),
        "CreateSecret" | "DeleteSecret" | "RestoreSecret" | "GetRandomPassword" | "ListSecretVersionIds" => {
            Rate::per_second(operation, 50)
        }
        _ => return None,
    })
}
