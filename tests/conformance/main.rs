//! Unmodified AWS clients with a cluster of three servers that verifies signatures. The scripts use different nodes, so
//! that followers are tested like the leader: the number after a script or service is the index of its node. Scripts about a
//! client have one server.
//!
//! The assertions are in the scripts, mostly in `tests/python`. "Both wires" are AWS's protocol and gRPC.

mod backup_vectors;
mod credentials;
mod cross_account;
mod programs;
mod requests;
mod services;
mod sweeps;
mod walk;
mod wycheproof;

use anyhow::{Context, Result};
use tests::{Cluster, Dev, Options, Pytest, node_test, pytest, pytest_in_dev};

/// Runs a script that also calls as the root user of another account.
fn between_accounts(script: &str, node: usize, other_account: &str) -> Result<()> {
    let cluster = Cluster::start()?;
    let (access_key_id, secret) = cluster.credential_of(other_account)?;
    let environment = [
        ("LOCKSTEP_OTHER_ACCOUNT", other_account),
        ("LOCKSTEP_OTHER_ACCESS_KEY_ID", &access_key_id),
        ("LOCKSTEP_OTHER_SECRET_ACCESS_KEY", &secret),
    ];
    let endpoint = &cluster.zones()[node].endpoint;
    pytest(&cluster, &Pytest { script, endpoint, arguments: &[], environment: &environment })
}

/// Runs a pytest script against one node of a new cluster of three servers.
fn conform(script: &str, node: usize) -> Result<()> {
    let cluster = Cluster::start()?;
    let endpoint = &cluster.zones()[node].endpoint;
    pytest(&cluster, &Pytest { script, endpoint, arguments: &[], environment: &[] })
}

/// Runs a pytest script against a single server. This is for scripts whose subject is a client, not replication.
fn conform_alone(script: &str) -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, ..Options::default() })?;
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(&cluster, &Pytest { script, endpoint, arguments: &[], environment: &[] })
}

/// Runs a pytest script against a development cluster.
fn conform_in_dev(script: &str, dev: &Dev) -> Result<()> {
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &[] })
}

/// Runs a script that also finds the development cluster by its directory.
fn conform_with_directory(script: &str, dev: &Dev) -> Result<()> {
    let directory = dev.directory().display().to_string();
    let environment = [("LOCKSTEP_DEV_FOLDER", directory.as_str())];
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment })
}

/// Runs a script on a development cluster of one node, whose default account is that of the tests.
fn on_one_node(script: &str) -> Result<()> {
    conform_with_directory(script, &Dev::start_with(&["--nodes", "1", "--account", tests::ACCOUNT])?)
}

#[test]
fn malformed_and_badly_signed_requests_are_rejected() -> Result<()> {
    conform("test_malformed_requests.py", 1)
}

#[test]
fn every_constraint_of_the_model_is_enforced_and_no_request_ends_in_an_internal_error() -> Result<()> {
    conform_in_dev("test_constraints.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn the_time_of_a_development_cluster_can_be_advanced() -> Result<()> {
    conform_in_dev("test_development.py", &Dev::start_in("us-east-1,eu-west-1")?)
}

/// Runs a script that contains the rotation function, on a port that the cluster calls at this path.
fn rotate_by_function(script: &str, path: &str) -> Result<()> {
    let port = tests::free_ports(1)?[0].to_string();
    let dev = Dev::start_with(&["--rotation-function", &format!("http://127.0.0.1:{port}{path}")])?;
    let environment = [("LOCKSTEP_FUNCTION_PORT", port.as_str())];
    let run = Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn secrets_rotate_by_their_function() -> Result<()> {
    rotate_by_function("test_rotation.py", "/")
}

/// Runs a script on a development cluster with a webhook for rotations and one for events, both named `webhook`, a command for
/// events named `write`, a function, and a mail server. The script creates the files that the configuration names: the certificate
/// authority of the databases and of web servers, and the webhook's key. `nodes` is the size of the cluster.
fn with_webhook(script: &str, nodes: &str) -> Result<()> {
    let ports = tests::free_ports(2)?;
    let port = ports[0].to_string();
    let mail_port = ports[1].to_string();
    let function = format!("http://127.0.0.1:{port}/function");
    let mut dev = Dev::start_with(&["--nodes", nodes, "--rotation-function", &function])?;
    let file = |name: &str| dev.directory().join(name).display().to_string();
    let authority = file("databases.pem");
    let key = file("webhook.key");
    let output = file("events.jsonl");

    // Add the targets to the configuration that `lockstep dev` has generated for each node, and restart it.
    let databases = "function = \"lockstep-databases\"\n";
    let webhook = format!("url = \"http://127.0.0.1:{port}/\"\nkey = \"{key}\"\n");
    for zone in ["a", "b", "c"].iter().take(nodes.parse()?) {
        let config = dev.directory().join(format!("data/us-east-1{zone}.toml"));
        let text = std::fs::read_to_string(&config)?;
        let text = text.replace(databases, &format!("{databases}ca = \"{authority}\"\n"));
        let rotator = format!("[[webhook_rotators]]\nfunction = \"webhook\"\n{webhook}");
        let for_events = format!("[[event_webhooks]]\nname = \"webhook\"\n{webhook}");
        // Events have no line break at their end.
        let write = format!(
            "[[event_commands]]\nname = \"write\"\naccount = \"{}\"\nprogram = \"/bin/sh\"\n\
             arguments = [\"-c\", \"{{ /bin/cat; echo; }} >> {output}\"]\n",
            tests::ACCOUNT
        );
        let mail = format!("mail = {{ url = \"smtp://127.0.0.1:{mail_port}\", from = \"sns@example.net\" }}");
        let text = text.replace("[notifications]\n", &format!("[notifications]\nca = \"{authority}\"\n{mail}\n"));
        std::fs::write(&config, format!("{text}\n{rotator}\n{for_events}\n{write}"))?;
    }
    dev.restart()?;

    let directory = dev.directory().display().to_string();
    let program = tests::program().display().to_string();
    let node = format!("{directory}/data/us-east-1a");
    let environment = [
        ("LOCKSTEP_DATABASE_CA", authority.as_str()),
        ("LOCKSTEP_WEBHOOK_KEY", &key),
        ("LOCKSTEP_WEBHOOK_PORT", &port),
        ("LOCKSTEP_MAIL_PORT", &mail_port),
        ("LOCKSTEP_COMMAND_OUTPUT", &output),
        ("LOCKSTEP_DEV_FOLDER", &directory),
        ("LOCKSTEP_DEV_NODE", &node),
        ("LOCKSTEP_TEST_PROGRAM", &program),
    ];
    let run = Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn a_rotation_outlives_its_leaders() -> Result<()> {
    with_webhook("test_rotation_failover.py", "3")
}

#[test]
fn events_reach_webhooks() -> Result<()> {
    with_webhook("test_event_delivery.py", "1")
}

#[test]
fn events_outlive_their_leaders() -> Result<()> {
    with_webhook("test_event_failover.py", "3")
}

/// The script serves the list of images, and the cluster requests it.
#[test]
fn parameters_of_machine_images_wait_for_them() -> Result<()> {
    let port = tests::free_ports(1)?[0].to_string();
    let dev = Dev::start_with(&["--nodes", "1", "--machine-images", &format!("http://127.0.0.1:{port}/images")])?;
    let environment = [("LOCKSTEP_IMAGES_PORT", port.as_str())];
    let run = Pytest {
        script: "test_machine_images.py",
        endpoint: dev.endpoint()?,
        arguments: &[],
        environment: &environment,
    };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn grpcio_gets_statuses_and_signs_messages() -> Result<()> {
    conform("test_grpc.py", 2)
}

#[test]
fn stock_clients_call_with_bearer_tokens() -> Result<()> {
    conform("test_grpc_tokens.py", 1)
}

/// This scenario needs SoftHSM.
#[test]
fn keys_are_used_in_a_security_module() -> Result<()> {
    between_accounts("test_kms_security_modules.py", 0, "222233334444")
}

/// This scenario's proxy has no TLS. Only development clusters accept that.
#[test]
fn keys_are_used_in_an_external_key_store() -> Result<()> {
    conform_in_dev("test_kms_custom_key_stores.py", &Dev::start()?)
}

#[test]
fn an_accepted_deny_applies() -> Result<()> {
    conform_in_dev("test_accepted_denies.py", &Dev::start_in("us-east-1,eu-west-1")?)
}

#[test]
fn stacks_write_inherited_secrets_only_where_they_are() -> Result<()> {
    conform("test_stack_inherited.py", 2)
}

#[test]
fn the_previous_template_of_a_stack_shows_no_password() -> Result<()> {
    conform_alone("test_stack_previous_template.py")
}

#[test]
fn a_stack_that_waits_can_be_cancelled_deleted_and_revoked() -> Result<()> {
    conform_with_directory("test_stack_waits.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
// An explicit Deny also applies to the Vault API and to watches.
fn vault_and_watch_pass_no_deny() -> Result<()> {
    conform_in_dev("test_route_sweeps.py", &Dev::start()?)
}

#[test]
fn stacks_keep_to_their_own_resources() -> Result<()> {
    conform_in_dev("test_stack_ownership.py", &Dev::start_everywhere(&["--nodes", "1"])?)
}

#[test]
fn copies_keep_to_the_rights_of_their_caller() -> Result<()> {
    conform_in_dev("test_copy_rights.py", &Dev::start_everywhere(&["--nodes", "1"])?)
}

#[test]
fn every_type_is_created_updated_rolled_back_and_deleted() -> Result<()> {
    let dev = Dev::start_everywhere(&["--nodes", "1"])?;
    conform_in_dev("test_stack_types.py", &dev)
}

#[test]
fn public_certificates_are_issued_and_renewed_in_development_clusters() -> Result<()> {
    conform_in_dev("test_public_certificates.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn access_reviews_agree_with_real_calls() -> Result<()> {
    between_accounts("test_access_review.py", 1, "444455556666")
}

#[test]
fn statements_that_never_apply_are_named() -> Result<()> {
    conform_alone("test_ineffective_statements.py")
}

#[test]
fn clients_see_the_state_of_the_cluster() -> Result<()> {
    between_accounts("test_cluster_status.py", 1, "444455556666")
}

#[test]
fn commands_guide_people_in_a_terminal() -> Result<()> {
    conform_with_directory("test_terminal.py", &Dev::start_everywhere(&["--nodes", "1"])?)
}

#[test]
fn skips_fail_and_free_ports_are_free() -> Result<()> {
    conform_alone("test_harness.py")
}

/// Runs a script that responds to the challenges of ACME clients.
fn conform_by_challenges(script: &str) -> Result<()> {
    let (dev, ports) = Dev::start_for_challenges(&["--nodes", "1"])?;
    let [web, tls, dns] = [ports.web, ports.tls, ports.dns].map(|port| port.to_string());
    let environment =
        [("LOCKSTEP_WEB_PORT", web.as_str()), ("LOCKSTEP_TLS_PORT", tls.as_str()), ("LOCKSTEP_DNS_PORT", dns.as_str())];
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment })
}

#[test]
fn acme_clients_prove_names_by_every_challenge() -> Result<()> {
    conform_by_challenges("test_acme_challenges.py")
}

/// Runs a script that reads revocation lists and asks for the status of certificates, at a follower or the leader.
fn conform_by_revocations(script: &str) -> Result<()> {
    let dev = Dev::start()?;
    let server = dev.ready()["nodes"][1]["revocation"].as_str().context("a node has a port for revocation lists")?;
    let environment = [("LOCKSTEP_REVOCATION", server)];
    let run = Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn openssl_sees_revocations() -> Result<()> {
    conform_by_revocations("test_revocation.py")
}

#[test]
fn a_suspension_stops_streams_and_scheduled_work() -> Result<()> {
    let port = tests::free_ports(1)?[0].to_string();
    let dev = Dev::start_everywhere(&["--nodes", "1", "--rotation-function", &format!("http://127.0.0.1:{port}/")])?;
    let server = dev.ready()["nodes"][0]["revocation"].as_str().context("a node has a port for revocation lists")?;
    let directory = dev.directory().display().to_string();
    let environment =
        [("LOCKSTEP_REVOCATION", server), ("LOCKSTEP_DEV_FOLDER", &directory), ("LOCKSTEP_FUNCTION_PORT", &port)];
    let script = "test_suspension.py";
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment })
}

#[test]
fn expired_certificates_are_deleted() -> Result<()> {
    let dev = Dev::start_with(&["--nodes", "1"])?;
    let node = dev.ready()["nodes"][0].to_string();
    let environment = [("LOCKSTEP_NODE", node.as_str())];
    let script = "test_expired_certificates.py";
    pytest_in_dev("us-east-1", &Pytest { script, endpoint: dev.endpoint()?, arguments: &[], environment: &environment })
}

#[test]
fn pkilint_finds_no_fault_in_issued_certificates() -> Result<()> {
    conform_by_revocations("test_pkilint.py")
}

/// Runs a script that gives the zones an issuer of public certificates. It has its own servers for DNS, e-mails and ACME.
fn issue_publicly(script: &str, nodes: &str) -> Result<()> {
    conform_with_directory(script, &Dev::start_with(&["--nodes", nodes])?)
}

#[test]
fn domains_are_validated_by_dns_and_e_mail() -> Result<()> {
    issue_publicly("test_domain_validation.py", "3")
}

#[test]
fn aws_cli_validates_the_log_files_of_a_trail() -> Result<()> {
    let directory = tests::scratch();
    let credentials = directory.path().join("credentials");
    let ports: Vec<String> = tests::free_ports(3)?.iter().map(ToString::to_string).collect();
    std::fs::write(
        &credentials,
        "aws_access_key_id = AKIDOFTHEBUCKET\naws_secret_access_key = secret-of-the-bucket\n",
    )?;

    // The script provides the S3 and syslog servers that the cluster delivers to.
    let dev = Dev::start_configured(&format!(
        "\n[[s3_buckets]]\nname = \"trail-logs\"\nurl = \"http://127.0.0.1:{}\"\nregion = \"us-east-1\"\n\
         credentials = {credentials:?}\n[[syslog_buckets]]\nname = \"trail-syslog\"\naddress = \"127.0.0.1:{}\"\n\
         [backup]\nbucket = \"trail-logs\"\n",
        ports[0], ports[1]
    ))?;

    let dev_directory = dev.directory().display().to_string();
    let program = tests::program().display().to_string();
    let environment = [
        ("LOCKSTEP_S3_PORT", ports[0].as_str()),
        ("LOCKSTEP_SYSLOG_PORT", &ports[1]),
        ("LOCKSTEP_COPY_PORT", &ports[2]),
        ("LOCKSTEP_DEV_FOLDER", &dev_directory),
        ("LOCKSTEP_TEST_PROGRAM", &program),
    ];
    let endpoint = dev.endpoint()?;
    let run = Pytest { script: "test_trail_delivery.py", endpoint, arguments: &[], environment: &environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn a_lost_node_loses_no_audit_record() -> Result<()> {
    let dev = Dev::start_in("us-east-1,eu-west-1")?;
    let directory = dev.directory().display().to_string();
    let program = tests::program().display().to_string();
    let environment = [("LOCKSTEP_TEST_PROGRAM", program.as_str()), ("LOCKSTEP_DEV_FOLDER", &directory)];
    let endpoint = dev.endpoint()?;
    let run = Pytest { script: "test_audit_trail.py", endpoint, arguments: &[], environment: &environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn each_wire_reads_resources_of_the_other() -> Result<()> {
    conform("test_wires.py", 2)
}

#[test]
fn sts_responds() -> Result<()> {
    conform("test_sts.py", 0)
}

#[test]
fn both_wires_offer_the_same_operations() -> Result<()> {
    between_accounts("test_operation_lists.py", 1, "555566667777")
}

#[test]
fn the_encryption_sdk_encrypts_and_decrypts() -> Result<()> {
    conform_alone("test_clients_encryption_sdk.py")
}

#[test]
fn the_caching_client_of_secrets_manager_caches() -> Result<()> {
    conform_alone("test_clients_secrets_cache.py")
}

#[test]
fn powertools_get_and_set_parameters_and_secrets() -> Result<()> {
    conform_alone("test_clients_powertools.py")
}

#[test]
fn scripts_read_parameters_and_secrets() -> Result<()> {
    conform_alone("test_references.py")
}

#[test]
fn conditional_writes_lose_no_update() -> Result<()> {
    at_every_node("test_conditional_writes.py")
}

#[test]
fn atomic_writes_commit_all_or_nothing() -> Result<()> {
    at_every_node("test_atomic_writes.py")
}

/// Runs a script that calls all three nodes.
fn at_every_node(script: &str) -> Result<()> {
    let cluster = Cluster::start()?;
    let endpoints: Vec<_> = cluster.zones().iter().map(|zone| zone.endpoint.as_str()).collect();
    let joined = endpoints.join(" ");
    let environment = &[("LOCKSTEP_ENDPOINTS", joined.as_str())];
    pytest(&cluster, &Pytest { script, endpoint: endpoints[0], arguments: &[], environment })
}

#[test]
fn exec_supervises_its_command() -> Result<()> {
    conform_in_dev("test_exec_supervision.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_write_files_safely() -> Result<()> {
    conform_in_dev("test_output_files.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_change_values_safely() -> Result<()> {
    conform_in_dev("test_value_changes.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_import_compare_and_copy_environments() -> Result<()> {
    conform_in_dev("test_environments.py", &Dev::start_with(&["--nodes", "1", "--request-rates"])?)
}

#[test]
fn console_and_command_agree_on_settings_files() -> Result<()> {
    conform_in_dev("test_settings_files.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn a_node_imports_values() -> Result<()> {
    conform_in_dev("test_import_values.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn a_node_changes_exports_and_rolls_back_values() -> Result<()> {
    conform_in_dev("test_change_values.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_prune_what_the_source_lacks() -> Result<()> {
    conform_in_dev("test_prune.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_read_from_one_view() -> Result<()> {
    let dev = Dev::start()?;
    let reader = dev.zone_endpoint(2)?;
    let older = tests::HttpRelay { endpoint: reader.clone(), unknown_targets: Some("LockstepValues.") }.start()?;
    let environment = &[("LOCKSTEP_READER_ENDPOINT", reader.as_str()), ("LOCKSTEP_OLDER_ENDPOINT", older.as_str())];
    let run = Pytest { script: "test_one_view.py", endpoint: dev.endpoint()?, arguments: &[], environment };
    pytest_in_dev("us-east-1", &run)
}

#[test]
fn commands_handle_values_and_keys() -> Result<()> {
    conform_in_dev("test_daily_commands.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn commands_grant_and_revoke_access() -> Result<()> {
    on_one_node("test_access_grants.py")
}

#[test]
fn commands_show_the_history_of_access() -> Result<()> {
    on_one_node("test_access_history.py")
}

#[test]
fn a_project_file_remembers_an_application() -> Result<()> {
    on_one_node("test_project.py")
}

#[test]
fn commands_use_the_credential_chain() -> Result<()> {
    conform_in_dev("test_credential_chain.py", &Dev::start_with(&["--nodes", "1"])?)
}

#[test]
fn kubernetes_encrypts_its_secrets_under_a_key() -> Result<()> {
    conform_alone("test_kubernetes_kms.py")
}

#[test]
fn transit_outlasts_a_moved_alias() -> Result<()> {
    conform("test_transit_aliases.py", 2)
}

#[test]
fn transit_outlasts_its_token() -> Result<()> {
    conform("test_transit_token_file.py", 2)
}

/// The script starts another cluster, which stands for AWS.
#[test]
fn parameters_and_secrets_are_copied_from_aws() -> Result<()> {
    conform("test_import.py", 0)
}

#[test]
fn copies_from_aws_keep_their_guards() -> Result<()> {
    conform("test_import_guards.py", 1)
}

#[test]
fn chamber_keeps_secrets_in_parameter_store() -> Result<()> {
    conform_alone("test_clients_chamber.py")
}

#[test]
fn external_secrets_polls_and_pushes() -> Result<()> {
    conform_alone("test_clients_external_secrets.py")
}

#[test]
fn callers_of_two_accounts_have_the_permissions_of_the_reference() -> Result<()> {
    between_accounts("test_permissions.py", 0, "333344445555")
}

#[test]
fn users_and_roles_have_the_permissions_of_their_policies() -> Result<()> {
    conform("test_clients_identities.py", 1)
}

#[test]
fn the_javascript_sdk_responses_match_aws() -> Result<()> {
    let cluster = Cluster::start()?;
    let scripts = ["kms.test.cjs", "ssm.test.cjs", "secrets_manager.test.cjs", "sts.test.cjs"];
    for (script, zone) in scripts.into_iter().zip(cluster.zones().iter().cycle()) {
        node_test(&cluster, script, &zone.endpoint)?;
    }
    Ok(())
}

#[test]
fn open_backup_script_reads_this_version_and_each_release() -> Result<()> {
    let cluster = Cluster::start_with(Options { nodes: 1, backups: true, ..Options::default() })?;
    let (access_key_id, secret) = cluster.credential_of("222233334444")?;
    let directory = cluster.directory().display().to_string();
    let environment = [
        ("LOCKSTEP_CLUSTER_DIRECTORY", directory.as_str()),
        ("LOCKSTEP_OTHER_ACCESS_KEY_ID", &access_key_id),
        ("LOCKSTEP_OTHER_SECRET_ACCESS_KEY", &secret),
    ];
    let endpoint = &cluster.zones()[0].endpoint;
    pytest(&cluster, &Pytest { script: "test_open_backup.py", endpoint, arguments: &[], environment: &environment })
}
