//! The scenarios of each service, over AWS's protocol and over gRPC. They record the operations that they saw, for
//! `cargo xtask coverage`.

use crate::{between_accounts, conform_in_dev};
use anyhow::Result;
use tests::{Dev, scripts};

/// Returns the runner of a script at the node with this index.
fn at_node(node: usize) -> impl Fn(&str) -> Result<()> {
    move |script| between_accounts(script, node, "222233334444")
}

/// Runs a script that needs a development cluster: for two Regions, or for an identity provider on this machine.
fn in_two_regions(script: &str) -> Result<()> {
    conform_in_dev(script, &Dev::start_in("us-east-1,eu-west-1")?)
}

scripts!(at_node(0) => [
    test_acm_acme,
    test_acm_certificates,
    test_acm_damaged_certificates,
    test_acm_openssl,
    test_acm_requests,
]);

scripts!(at_node(1) => [
    test_acmpca_authorities,
    test_acmpca_damaged_requests,
    test_acmpca_openssl,
    test_acmpca_tokens,
]);

scripts!(at_node(2) => [
    test_cloudformation_change_sets,
    test_cloudformation_permissions,
    test_cloudformation_secrecy,
    test_cloudformation_stacks,
]);

scripts!(at_node(2) => [
    test_cloudtrail_events,
    test_cloudtrail_resources,
    test_cloudtrail_trails,
]);

scripts!(at_node(2) => [
    test_cloudwatch_alarms,
    test_cloudwatch_metrics,
]);

scripts!(at_node(0) => [
    test_events_accounts,
    test_events_bus_targets,
    test_events_rules,
]);

scripts!(at_node(0) => [
    test_iam_access_keys,
    test_iam_account,
    test_iam_instance_profiles,
    test_iam_managed_policies,
    test_iam_managed_simulation,
    test_iam_mfa_devices,
    test_iam_openid_connect,
    test_iam_policies,
    test_iam_refusals,
    test_iam_roles,
    test_iam_sign_in,
    test_iam_tags,
    test_iam_users,
]);

scripts!(at_node(0) => [
    test_kms_aliases,
    test_kms_asymmetric,
    test_kms_crypto,
    test_kms_deletion,
    test_kms_foreign_pairs,
    test_kms_grants,
    test_kms_import,
    test_kms_keys,
    test_kms_lists,
    test_kms_mac,
    test_kms_order_of_checks,
    test_kms_policies,
    test_kms_rotation,
    test_kms_tags,
    test_kms_usage,
]);

scripts!(at_node(2) => [
    test_ram_shares,
]);

scripts!(at_node(1) => [
    test_rolesanywhere_resources,
    test_rolesanywhere_sessions,
]);

scripts!(at_node(2) => [
    test_secretsmanager_batch,
    test_secretsmanager_keys,
    test_secretsmanager_lifecycle,
    test_secretsmanager_list,
    test_secretsmanager_other_accounts,
    test_secretsmanager_policies,
    test_secretsmanager_stages,
    test_secretsmanager_value_access,
    test_secretsmanager_values,
]);

scripts!(at_node(1) => [
    test_sns_permissions,
    test_sns_service_principals,
    test_sns_topics,
]);

scripts!(at_node(1) => [
    test_ssm_describe,
    test_ssm_exec,
    test_ssm_parameters,
    test_ssm_policies,
    test_ssm_public,
    test_ssm_secure,
    test_ssm_settings,
    test_ssm_tags,
    test_ssm_versions,
    test_ssm_watch,
]);

scripts!(at_node(1) => [
    test_sts_chaining,
    test_sts_federation,
    test_sts_grpc,
    test_sts_messages,
]);

scripts!(at_node(2) => [
    test_tagging_resources,
]);

scripts!(in_two_regions => [
    test_acmpca_replicas,
    test_kms_multi_region,
    test_replica_permissions,
    test_rotation_permissions,
    test_secret_versions,
    test_secretsmanager_replicas,
    test_sts_web_identity,
    test_tagging_regions,
]);
