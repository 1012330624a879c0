//! Tests the validation of each option, and its error message.

use super::*;

const GOOD: &str = r#"
name = "node-1"
zone = "us-east-1a"
region = "us-east-1"
data_dir = "/var/lib/lockstep"
[listen]
clients = "127.0.0.1:8443"
peers = "127.0.0.1:8444"
metrics = "127.0.0.1:9464"
[seal]
kind = "file"
path = "/etc/lockstep/seal.key"
"#;

/// Parses [`GOOD`] with the first `from` replaced by `to`. `expected` is a part of the error, or "good" for none.
fn check((from, to): (&str, &str), expected: &str) {
    let text = GOOD.replacen(from, to, 1);
    assert!(from.is_empty() || text != GOOD, "replacing {from:?} changes nothing");
    let outcome = match Config::parse(&text, Path::new("t.toml")) {
        Ok(_) => "good".to_owned(),
        Err(error) => error.to_string(),
    };
    assert!(outcome.contains(expected), "{to:?} in place of {from:?} gave: {outcome}");
}

#[test]
fn invalid_top_level_options_are_rejected() {
    check(("", ""), "good");
    check(("", "colour = 1"), "unknown field `colour`");
    check(("[listen]", "[listen]\ntls = true"), "unknown field `tls`");
    check(("[seal]", "[limits]\nbodies = 1\n[seal]"), "unknown field `bodies`");
    check(("name = \"node-1\"\n", ""), "missing field `name`");
    check(("node-1", "Node_1"), "name is \"Node_1\", but must be 1 to 63 of a-z");
    check(("node-1", "-node"), "name is \"-node\"");
    check(("us-east-1a", ""), "zone is \"\"");
    check(("\"us-east-1\"", "\"us east\""), "region is \"us east\", but must be a Region's name");
    check(("/var/lib", "var/lib"), "data_dir is \"var/lib/lockstep\", but must be an absolute path");
}

#[test]
fn invalid_seals_are_rejected() {
    check(("/etc/lockstep", "etc"), "seal.path is \"etc/seal.key\"");
    check(("kind = \"file\"", "kind = \"hsm\""), "unknown variant `hsm`");
    check(("[seal]\nkind = \"file\"\n", "[[seal]]\nkind = \"file\"\n"), "good");
    for (more, expected) in [
        ("kind = \"peers\"", "good"),
        ("kind = \"hsm\"", "unknown variant `hsm`"),
        ("kind = \"file\"", "missing field `path`"),
        ("kind = \"dev\"", "seal is \"dev\", but must be the only seal"),
        ("kind = \"shares\"\npublic_key = \"lockstep-shares-01\"", "seal.public_key is"),
        ("kind = \"pkcs11\"\nlibrary = \"/l\"\ntoken = \"t\"\npin = \"/p\"", "good"),
        ("kind = \"pkcs11\"\nlibrary = \"/l\"\ntoken = \"t\"\npin = \"p\"", "seal.pin is \"p\""),
        ("kind = \"kms\"\nkey_id = \"k\"\nurl = \"https://k\"\nregion = \"r\"\ncredentials = \"/c\"", "good"),
        ("kind = \"kms\"\nkey_id = \"k\"\nurl = \"k\"\nregion = \"r\"\ncredentials = \"/c\"", "seal.url is \"k\""),
    ] {
        check(("[seal]", &format!("[[seal]]\n{more}\n[[seal]]")), expected);
    }
    check(
        ("kind = \"file\"\npath = \"/etc/lockstep/seal.key\"", "kind = \"peers\""),
        "a seal that opens the first node",
    );
}

#[test]
fn invalid_addresses_and_certificates_are_rejected() {
    check(("127.0.0.1:8443", "localhost"), "invalid socket address");
    check(("127.0.0.1:8443", "127.0.0.1:0"), "listen.clients is \"127.0.0.1:0\"");
    check(("127.0.0.1:8444", "127.0.0.1:8443"), "listen.peers is \"127.0.0.1:8443\", but must be an address that no");
    check(("metrics =", "revocation = \"127.0.0.1:80\"\nmetrics ="), "good");
    check(("metrics =", "revocation = \"127.0.0.1:0\"\nmetrics ="), "listen.revocation is");
    check(("metrics =", "revocation = \"127.0.0.1:8444\"\nmetrics ="), "listen.revocation is");
    check(("[seal]", "[acme]\nurl = \"lockstep.example\"\n[seal]"), "acme.url is");
    check(("127.0.0.1:8444", "0.0.0.0:8444"), "listen.peers_advertised is \"0.0.0.0:8444\"");
    check(("127.0.0.1:8443", "10.0.0.1:8443"), "but must be a loopback address without [tls]");
    check(("clients = \"127.0.0.1", "clients_in_clear = true\nclients = \"10.0.0.1"), "good");
    check(("[seal]", "[tls]\ncertificate = \"a.pem\"\nkey = \"/b.pem\"\n[seal]"), "tls.certificate is \"a.pem\"");
    check(("[seal]", "[tls]\ncertificate = \"/a.pem\"\nkey = \"/b.pem\"\n[seal]"), "good");
    check(("[seal]", "[tls]\ncertificate = \"/a.pem\"\n[seal]"), "a file with [tls] key");
    for (region, expected) in [("us-east-1", "good"), ("eu-west-1", "the ARN of a certificate in this Region")] {
        let arn = format!("[tls]\ncertificate = \"arn:aws:acm:{region}:111122223333:certificate/a\"\n");
        check(("[seal]", &format!("{arn}[seal]")), expected);
        check(("[seal]", &format!("{arn}key = \"/b.pem\"\n[seal]")), "tls.certificate is \"arn:");
    }
    check(("[seal]", "[tls]\ncertificate = \"cluster\"\nnames = [\"kms.example.com\", \"::1\"]\n[seal]"), "good");
    check(("[seal]", "[tls]\ncertificate = \"cluster\"\nnames = [\"a b\"]\n[seal]"), "tls.names is \"a b\"");
    check(("[seal]", "[tls]\ncertificate = \"cluster\"\nkey = \"/b.pem\"\n[seal]"), "tls.certificate is \"cluster\"");
    check(("metrics =", "peers_advertised = \"zone-a\"\nmetrics ="), "but must be host:port");
    check(("metrics =", "peers_advertised = \"zone-a:8444\"\nmetrics ="), "good");
}

#[test]
fn invalid_limits_logs_and_identity_providers_are_rejected() {
    check(("[seal]", "[limits]\nconnections = 0\n[seal]"), "limits.connections is \"0\", but must be from 1");
    check(("[seal]", "[log]\nformat = \"xml\"\n[seal]"), "unknown variant `xml`");
    check(("[seal]", "[log]\nfilter = \"info,=,\"\n[seal]"), "log.filter is");
    for (url, keys, expected) in [
        ("https://a", "/keys.json", "good"),
        ("a", "/keys.json", "identity_providers.url is \"a\""),
        ("https://a", "keys.json", "identity_providers.keys is"),
    ] {
        let provider = format!("[[identity_providers]]\nurl = \"{url}\"\nkeys = \"{keys}\"\n[seal]");
        check(("[seal]", &provider), expected);
    }
}

#[test]
fn a_peer_cluster_serves_another_region() {
    let entry = |region: &str, addresses: &str, ca: &str| {
        format!(
            "[[peer_clusters]]\nregion = \"{region}\"\naddresses = [{addresses}]\nca_fingerprint = \"{ca}\"\n[seal]"
        )
    };
    let ca = "ab".repeat(32);
    let address = "\"10.1.0.1:8444\"";
    let good = entry("eu-west-1", address, &ca);
    check(("[seal]", &good), "good");
    check(("[seal]", &good.replace("[seal]", &good)), "peer_clusters.region is \"eu-west-1\"");
    check(("[seal]", &entry("us-east-1", address, &ca)), "peer_clusters.region is \"us-east-1\"");
    check(("[seal]", &entry("EU", address, &ca)), "peer_clusters.region is \"EU\"");
    check(("[seal]", &entry("eu-west-1", "", &ca)), "peer_clusters.addresses is \"0\", but must be from 1");
    check(("[seal]", &entry("eu-west-1", "\"zone-a\"", &ca)), "peer_clusters.addresses is \"zone-a\"");
    check(("[seal]", &entry("eu-west-1", address, "abcd")), "but must be 64 hexadecimal digits");

    let with_home = |home: &str, peer: &str| {
        let text = GOOD.replace("[listen]", &format!("identities_from = \"{home}\"\n[listen]"));
        let parsed = Config::parse(&text.replace("[seal]", &entry(peer, address, &ca)), Path::new("t.toml"));
        parsed.map_or_else(|error| error.to_string(), |_| "good".to_owned())
    };
    assert_eq!(with_home("us-east-1", "eu-west-1"), "good");
    assert_eq!(with_home("eu-west-1", "eu-west-1"), "good");
    assert!(with_home("eu-west-2", "eu-west-1").contains("or that of a peer cluster"));
    assert!(with_home("cn-north-1", "cn-north-1").contains("of the same partition"));
}

#[test]
fn a_key_store_proxy_is_allowed_by_its_host() {
    const PROXIES: &str = "region = \"us-east-1\"\nkey_store_proxies = [\"xks.example.com\", \"127.0.0.1\"]";
    const REGION: &str = "region = \"us-east-1\"";
    check((REGION, PROXIES), "good");
    for wrong in ["https://xks.example.com", "xks.example.com:443", "*", ""] {
        check((REGION, &PROXIES.replace("127.0.0.1", wrong)), "key_store_proxies is");
    }
    check((REGION, &format!("{PROXIES}\nkey_store_ca = \"/etc/xks.pem\"")), "good");
    check((REGION, &format!("{PROXIES}\nkey_store_ca = \"xks.pem\"")), "key_store_ca is");
}

#[test]
fn documents_about_aws_have_a_location() {
    const REGION: &str = "region = \"us-east-1\"";
    let check_line = |line: &str, expected| check((REGION, &format!("{REGION}\n{line}")), expected);
    check_line("public_parameters = \"/etc/public.json\"", "good");
    check_line("public_parameters = \"public.json\"", "public_parameters is");
    check_line("traces = { collector = \"http://127.0.0.1:4317\" }", "good");
    check_line("traces = { collector = \"https://otel.example.com\" }", "traces.collector is");
    check_line("traces = { collector = \"http://127.0.0.1:4317\", one_in = 0 }", "traces.one_in is");
    check_line("machine_images = \"/etc/images.json\"", "good");
    check_line("machine_images = \"http://127.0.0.1:9000/images\"", "good");
    for wrong in ["images.json", "ftp://example.com/images", "http://"] {
        check_line(&format!("machine_images = {wrong:?}"), "machine_images is");
    }
}

#[test]
fn backups_need_a_bucket() {
    const BACKUP: &str = "[backup]\nbucket = \"backups\"\n[seal]";
    const BUCKET: &str = "[[s3_buckets]]\nname = \"backups\"\nurl = \"https://s3.example.com\"\nregion = \"eu-central-1\"\n\
                          credentials = \"/etc/lockstep/s3.credentials\"\n";
    check(("[seal]", BACKUP), "backup.bucket is \"backups\"");
    check(("[seal]", &format!("{BUCKET}{BACKUP}")), "good");
    check(("[seal]", &format!("{BUCKET}{BACKUP}").replacen("backups", "other", 1)), "backup.bucket is \"backups\"");
    check(("[listen]", "buckets = \"/srv/buckets\"\nbackup = { bucket = \"backups\" }\n[listen]"), "good");
    let rare = BACKUP.replace("[seal]", "every_minutes = 0\n[seal]");
    check(("[seal]", &format!("{BUCKET}{rare}")), "backup.every_minutes is \"0\"");
}

#[test]
fn a_rotation_function_has_an_arn_and_an_http_url() {
    const FUNCTION: &str = "[[rotation_functions]]\narn = \"*\"\nurl = \"http://127.0.0.1:9000/invocations\"\n[seal]";
    check(("[seal]", FUNCTION), "good");
    check(("[seal]", &FUNCTION.replace('*', "rotate")), "rotation_functions.arn is");
    check(("[seal]", &FUNCTION.replace("http:", "ftp:")), "rotation_functions.url is");
}

#[test]
fn a_database_rotator_has_a_role_and_names_its_hosts() {
    const ROTATOR: &str = "[[database_rotators]]\nfunction = \"rotate\"\nrole = \"rotation\"\n\
                           hosts = [\"*.example.com\"]\nca = \"/etc/ca.pem\"\n[seal]";
    check(("[seal]", ROTATOR), "good");
    for (from, to, expected) in [
        ("rotate", "arn:aws:lambda", "function is \"arn:aws:lambda\""),
        ("[seal]", ROTATOR, "function is \"rotate\""),
        ("role = \"rotation\"", "", "role is"),
        ("*.example.com", "https://db", "database_rotators.hosts is"),
        ("/etc", "etc", "ca is"),
    ] {
        check(("[seal]", &ROTATOR.replace(from, to)), expected);
    }
}

#[test]
fn a_webhook_has_tls_and_a_key() {
    const ROTATOR: &str = "[[webhook_rotators]]\nfunction = \"rotate\"\nrole = \"rotation\"\n\
                           url = \"https://example.com/rotate\"\nkey = \"/etc/webhook.key\"\n[seal]";
    check(("[seal]", ROTATOR), "good");
    check(("[seal]", &ROTATOR.replace("https://example.com", "http://127.0.0.1:8080")), "good");
    check(("[seal]", &ROTATOR.replace("https", "http")), "webhook_rotators.url is");
    check(("[seal]", &ROTATOR.replace("/etc", "etc")), "webhook_rotators.key is");
}

#[test]
fn invalid_and_duplicate_event_webhooks_are_rejected() {
    const WEBHOOK: &str = "[[event_webhooks]]\nname = \"on-call\"\nurl = \"https://example.com/events\"\n\
                           key = \"/etc/webhook.key\"\n[seal]";
    check(("[seal]", WEBHOOK), "good");
    check(("[seal]", &WEBHOOK.replace("[seal]", WEBHOOK)), "event_webhooks.name is");
    check(("[seal]", &WEBHOOK.replace("on-call", "on/call")), "event_webhooks.name is");
    check(("[seal]", &WEBHOOK.replace("https", "http")), "event_webhooks.url is");
    check(("[seal]", &WEBHOOK.replace("/etc", "etc")), "event_webhooks.key is");
}

#[test]
fn a_command_for_events_has_an_owner() {
    const COMMAND: &str =
        "[[event_commands]]\nname = \"page\"\naccount = \"111122223333\"\nprogram = \"/usr/bin/page\"\n[seal]";
    check(("[seal]", COMMAND), "good");
    check(("[seal]", &COMMAND.replace("[seal]", COMMAND)), "event_commands.name is");
    check(("[seal]", &COMMAND.replace("111122223333", "1")), "event_commands.account is");
    check(("[seal]", &COMMAND.replace("/usr", "usr")), "event_commands.program is");
}

#[test]
fn notifications_go_to_named_hosts() {
    const HOSTS: &str = "[notifications]\nhosts = [\"alerts.example.com\", \"*.internal\"]\n[seal]";
    check(("[seal]", HOSTS), "good");
    check(("[seal]", &HOSTS.replace("*.internal", "*")), "notifications.hosts is");
    check(("[seal]", &HOSTS.replace("alerts", "https://alerts")), "notifications.hosts is");
    let hosts = ["alerts.example.com", "*.internal"].map(str::to_owned).to_vec();
    let notifications = super::Notifications { hosts, ..Default::default() };
    let found = ["Alerts.example.com", "a.internal", "internal", ".internal", "example.com"]
        .map(|host| notifications.allows(host));
    assert_eq!(found, [true, true, false, false, false]);
}

#[test]
fn a_security_module_needs_an_owner_and_a_name_in_aws_format() {
    const MODULE: &str = "[[security_modules]]\ncluster_id = \"cluster-abcdefghijk\"\naccount = \"111122223333\"\n\
                          library = \"/usr/lib/hsm.so\"\ntoken = \"main\"\n[seal]";
    check(("[seal]", MODULE), "good");
    for (from, to, expected) in [
        ("cluster-abcdefghijk", "cluster-a1bcdefghij", "security_modules.cluster_id is"),
        ("cluster-abcdefghijk", "abcdefghijk", "security_modules.cluster_id is"),
        ("111122223333", "1", "security_modules.account is"),
        ("/usr/lib", "lib", "security_modules.library is"),
        ("main", "", "security_modules.token is"),
    ] {
        check(("[seal]", &MODULE.replace(from, to)), expected);
    }
}

const HOSTED: &str = r#"
[[regions]]
region = "eu-west-1"
name = "node-2"
zone = "eu-west-1a"
data_dir = "/var/lib/other"
peers = "127.0.0.1:8445"
"#;

#[test]
fn further_regions_are_for_development_and_share_no_storage() {
    let dev = GOOD.replace("kind = \"file\"\npath = \"/etc/lockstep/seal.key\"", "kind = \"dev\"") + HOSTED;
    let parse = |text: &str| Config::parse(text, Path::new("t.toml"));
    let config = parse(&dev).expect("good");
    let per_region = config.of_each_region();
    let nodes: Vec<_> =
        per_region.iter().map(|node| (node.region.as_str(), node.name.as_str(), node.listen.peers.port())).collect();
    assert_eq!(nodes, [("us-east-1", "node-1", 8444), ("eu-west-1", "node-2", 8445)]);
    assert!(config.loopback_only() && per_region.iter().all(|node| node.regions.is_empty()));
    let rejected = |text: &str, expected: &str| {
        let error = parse(text).expect_err(expected).to_string();
        assert!(error.contains(expected), "{error}");
    };
    rejected(&(GOOD.to_owned() + HOSTED), "regions is \"eu-west-1\", but must be absent without [seal] kind = \"dev\"");
    for (from, to, expected) in [
        ("region = \"eu-west-1\"", "region = \"us-east-1\"", "regions.region is \"us-east-1\""),
        ("region = \"eu-west-1\"", "region = \"EU\"", "regions.region is \"EU\""),
        ("/var/lib/other", "/var/lib/lockstep/x", "regions.data_dir is"),
        ("/var/lib/other", "other", "regions.data_dir is \"other\", but must be an absolute path"),
        ("8445", "8443", "regions.peers is"),
        ("8445", "0", "regions.peers is"),
        ("node-2", "Node", "regions.name is"),
        ("peers = \"127.0.0.1:8445\"", "peers = \"127.0.0.1:8445\"\nclients = \"x\"", "unknown field `clients`"),
    ] {
        rejected(&dev.replace(from, to), expected);
    }
    assert!(!parse(&dev.replace("127.0.0.1:8445", "10.0.0.1:8445")).expect("good").loopback_only());
    assert_eq!(parse(&toml::to_string(&config).expect("serialises")).expect("good"), config);
}

#[test]
fn a_configuration_round_trips() {
    for text in [GOOD.to_owned(), GOOD.replace("[seal]", "[[seal]]\nkind = \"peers\"\n[[seal]]")] {
        let config = Config::parse(&text, Path::new("t.toml")).expect("good");
        let text = toml::to_string(&config).expect("serialises");
        assert_eq!(Config::parse(&text, Path::new("t.toml")).expect("good"), config);
    }
}

#[test]
fn loopback_means_every_address() {
    let config = |text: &str| Config::parse(text, Path::new("t.toml")).expect("good");
    assert!(config(GOOD).loopback_only());
    assert!(!config(&GOOD.replace("127.0.0.1:9464", "10.0.0.1:9464")).loopback_only());
}

#[test]
fn a_certificate_of_the_cluster_has_every_name_of_the_node() {
    let names = |from: &str, to: &str| {
        let config = Config::parse(&GOOD.replace(from, to), Path::new("t.toml")).expect("valid");
        config.names_for_clients().join(" ")
    };
    assert_eq!(names("", ""), "node-1 127.0.0.1 localhost ::1");
    let tls = "[tls]\ncertificate = \"cluster\"\nnames = [\"kms.example.com\"]\n[seal]";
    assert_eq!(names("[seal]", tls), "node-1 127.0.0.1 kms.example.com localhost ::1");
    let advertised = "peers_advertised = \"[2001:db8::1]:8444\"\nmetrics =";
    assert_eq!(names("metrics =", advertised), "node-1 127.0.0.1 2001:db8::1 localhost ::1");
}

#[test]
fn urls_have_a_host_that_callers_can_reach() {
    // Rows: the listening address, the advertised host, the host in URLs.
    for (listens, advertised, host) in [
        ("10.0.0.1", "zone-a", "10.0.0.1"),
        ("0.0.0.0", "zone-a", "zone-a"),
        ("[::]", "[2001:db8::1]", "[2001:db8::1]"),
    ] {
        let added = format!("peers_advertised = \"{advertised}:1\"\n[tls]\ncertificate = \"cluster\"\n[seal]");
        let text = GOOD.replace("127.0.0.1", listens).replace("[seal]", &added);
        let config = Config::parse(&text, Path::new("t.toml")).expect("valid");

        assert_eq!(config.clients_url(), format!("https://{host}:8443"));
        assert_eq!(config.metrics_url(), format!("http://{host}:9464"));
        assert_eq!(config.site_url("acme"), format!("https://{host}:8443/acme/us-east-1"));
    }
}
