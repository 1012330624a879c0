//! Tests which credentials, Region and endpoint the AWS CLI's environment variables and files select.

use super::files::File;
use super::*;
use aws_runtime::env_config::file::EnvConfigFileKind;
use hyper_util::rt::TokioIo;
use std::collections::BTreeMap;

const CREDENTIALS: &str = "[default]\naws_access_key_id = d\naws_secret_access_key=ds\n\n# other\n[ops]\n\
                           aws_access_key_id=o\naws_secret_access_key=os\naws_session_token=ot\n[half]\naws_access_key_id=h\n";
const CONFIG: &str = "[default]\nregion = eu-west-1\ns3 =\n  region = nested\n[profile ops]\nregion=ap-south-1\n\
                      endpoint_url = https://kms.example.com\naws_access_key_id=ignored\nservices = private\n[ops]\nregion=none\n\
                      [services private]\nssm =\n  endpoint_url = https://ssm.example.com\nsecrets_manager=\n\tendpoint_url=https://s\n\
                      [profile direct]\nendpoint_url=https://e\nservices=private\nignore_configured_endpoint_urls = True\n";
const KEY: &str = "aws_access_key_id=k\naws_secret_access_key=s\n";

type Pairs<'a> = &'a [(&'a str, &'a str)];

fn load(credentials: &[u8], config: &str, profile: Option<&str>, variables: Pairs<'_>) -> Result<Settings, String> {
    let variable = |name: &str| variables.iter().find(|(key, _)| *key == name).map(|(_, value)| (*value).to_owned());
    let load = || {
        let credentials = File::parse("credentials".to_owned(), credentials, EnvConfigFileKind::Credentials)?;
        let config = File::parse("config".to_owned(), config.as_bytes(), EnvConfigFileKind::Config)?;
        Settings::of(profile, &variable, &Files { credentials, config })
    };
    load().map_err(|cause| cause.to_string())
}

/// Returns where the credentials come from, `none` if there are none, or the error message.
fn origin(loaded: Result<Settings, String>) -> String {
    loaded.map_or_else(|cause| cause, |found| found.source.map_or_else(|| "none".to_owned(), |source| source.origin))
}

/// Loads `CREDENTIALS` and `CONFIG`. `expected` is `id:secret+token region endpoint`, with `-` for an unset value.
fn check(profile: Option<&str>, variables: Pairs<'_>, expected: Result<&str, &str>) {
    let found =
        load(CREDENTIALS.as_bytes(), CONFIG, profile, variables).map(|Settings { environment: found, .. }| {
            let key = found.credentials.map(|key| {
                let token = key.session_token.map(|token| format!("+{}", *token)).unwrap_or_default();
                format!("{}:{}{token}", key.access_key_id, *key.secret_access_key)
            });
            [key, found.region, found.endpoint].map(|value| value.unwrap_or_else(|| "-".to_owned())).join(" ")
        });
    assert_eq!(found, expected.map(str::to_owned).map_err(str::to_owned));
}

#[test]
fn settings_are_found_as_the_aws_cli_finds_them() {
    let key = [("AWS_ACCESS_KEY_ID", "v"), ("AWS_SECRET_ACCESS_KEY", "vs")];
    let ops = "o:os+ot ap-south-1 https://kms.example.com";

    // A key in the environment overrides the default profile, but not a profile that is passed as an option.
    check(None, &[], Ok("d:ds eu-west-1 -"));
    check(None, &key, Ok("v:vs eu-west-1 -"));
    check(None, &[("AWS_PROFILE", "ops")], Ok(ops));
    check(None, &[("AWS_DEFAULT_PROFILE", "ops")], Ok(ops));
    check(Some("ops"), &key, Ok(ops));

    // Variables override the profile's Region, and `AWS_REGION` overrides `AWS_DEFAULT_REGION`.
    check(None, &[("AWS_DEFAULT_REGION", "a"), ("AWS_ENDPOINT_URL", "http://e")], Ok("d:ds a http://e"));
    check(None, &[("AWS_DEFAULT_REGION", "a"), ("AWS_REGION", "b")], Ok("d:ds b -"));

    // This profile sets `ignore_configured_endpoint_urls`.
    check(Some("direct"), &[], Ok("- - -"));
    // `AWS_ENDPOINT_URL` still applies, because a cluster has no other URL to fall back on.
    check(Some("direct"), &[("AWS_ENDPOINT_URL", "http://e")], Ok("- - http://e"));

    // A missing profile and an incomplete access key are errors.
    check(Some("none"), &[], Err("The config profile (none) could not be found"));
    let half = "credentials cannot be read: line 11: the access key is incomplete: aws_secret_access_key is not set";
    check(Some("half"), &[], Err(half));
    check(None, &key[1..], Err("the credentials are incomplete: AWS_ACCESS_KEY_ID is not set"));
}

#[test]
fn services_can_have_their_own_endpoints() {
    let found = |name| load(b"", CONFIG, Some(name), &[]).map(|found| found.environment.service_endpoints);
    assert_eq!([found("default"), found("direct")], [Ok(BTreeMap::new()), Ok(BTreeMap::new())]);

    let found = load(CREDENTIALS.as_bytes(), CONFIG, Some("ops"), &[]).expect("valid").environment.service_endpoints;
    let expected = [("secrets_manager", "https://s"), ("ssm", "https://ssm.example.com")];
    assert_eq!(found, BTreeMap::from(expected.map(|(name, url)| (name.to_owned(), url.to_owned()))));
}

#[test]
fn sources_have_the_order_of_botocore() {
    let web = [("AWS_WEB_IDENTITY_TOKEN_FILE", "f"), ("AWS_ROLE_ARN", "r")];
    let sso = "sso_account_id=1\nsso_role_name=r\nsso_region=r\nsso_start_url=u\n";
    let role = "role_arn=r\nsource_profile=default\n";
    let container = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    // Where a row sets up several sources of credentials, `expected` is the one that takes precedence.
    for (credentials, config, variables, expected) in [
        (KEY, role, &web as Pairs<'_>, "role_arn of profile default (config, line 2)"),
        (KEY, sso, &web, "AWS_WEB_IDENTITY_TOKEN_FILE"),
        (KEY, sso, &[], "sso_account_id of profile default (config, line 2)"),
        (KEY, "credential_process=p", &[], "aws_access_key_id of profile default (credentials, line 2)"),
        ("", &format!("{KEY}credential_process=p"), &[], "credential_process of profile default (config, line 4)"),
        ("", KEY, &[(container, "u")], "aws_access_key_id of profile default (config, line 2)"),
        ("", "", &[(container, "u")], container),
        ("", "", &[("AWS_EC2_METADATA_DISABLED", "false")], "the instance metadata"),
        ("", "", &[("AWS_EC2_METADATA_DISABLED", "true")], "none"),
        ("", "", &[], "none"),
        ("", "", &web[..1], "the credentials are incomplete: AWS_ROLE_ARN is not set"),
    ] {
        let [credentials, config] = [credentials, config].map(|settings| format!("[default]\n{settings}"));
        assert_eq!(origin(load(credentials.as_bytes(), &config, None, variables)), expected, "{config}");
    }
}

#[test]
fn an_incomplete_source_is_an_error_with_its_line() {
    for (settings, expected) in [
        ("role_arn=r", "2: role_arn needs either source_profile or credential_source"),
        ("role_arn=r\nsource_profile=p", "3: the source profile could not be found"),
        ("role_arn=r\nsource_profile=p\n[profile p]", "3: the source profile has no credentials"),
        ("role_arn=r\nsource_profile=default", "3: the source profiles form a loop"),
        ("role_arn=r\ncredential_source=Ec2", "3: credential_source must be"),
        ("role_arn=r\nduration_seconds=1h", "3: duration_seconds must be a number"),
        ("role_arn=r\nmfa_serial=m", "3: mfa_serial is not supported"),
        ("web_identity_token_file=f", "2: web_identity_token_file needs role_arn"),
        ("sso_session=s\nsso_account_id=1\nsso_role_name=r", "3: single sign-on needs sso_start_url"),
        ("aws_acess_key_id=k\naws_secret_access_key=SECRET", "3: the access key is incomplete"),
        ("aws_access_key_id=k\naws_secret_access_key=SECRET x", "3: aws_secret_access_key must be visible ASCII"),
        ("aws_access_key_id=k\naws_secret_access_key='SECRET'", "3: aws_secret_access_key must have no quotes"),
        ("output=json\n  credential_process=SECRET", "3: credential_process is indented deeper"),
        ("\nSECRET", "3: Expected an '=' sign"),
    ] {
        let found = origin(load(b"", &format!("[default]\n{settings}"), None, &[]));
        assert!(found.starts_with(&format!("config cannot be read: line {expected}")), "{found}");
        assert!(!found.contains("SECRET"), "{found}");
    }
}

#[test]
fn files_have_the_syntax_of_botocore() {
    for (name, text) in [
        ("a", "[a]\n  aws_access_key_id = k\n  aws_secret_access_key = s\n"),
        ("a", "\u{feff}[a]\r\naws_access_key_id = k\r\naws_secret_access_key = s\r\n"),
        ("a", " [a] \r\tAWS_ACCESS_KEY_ID: k\r\t\t# comment\r\taws_secret_access_key: s"),
        ("Jürgen's key", "[Jürgen's key]\naws_access_key_id=k\naws_secret_access_key=s"),
    ] {
        let key = load(text.as_bytes(), "", Some(name), &[]).expect(text).environment.credentials.expect(text);
        assert_eq!((key.access_key_id.as_str(), key.secret_access_key.as_str()), ("k", "s"), "{text}");
    }

    // UTF-16 with and without a byte order mark, and Latin-1.
    for (bytes, line) in [(b"\xff\xfe[\0" as &[u8], 1), (b"[\0a\0", 1), (b"[a]\n# J\xfcrgen", 2)] {
        let expected =
            format!("credentials cannot be read: line {line}: the text is not UTF-8. Save the file as UTF-8");
        assert_eq!(origin(load(bytes, "", None, &[])), expected);
    }
}

#[test]
fn an_environment_rejects_temporary_credentials_that_were_asked_for_or_hide_a_key() {
    let web = |name: &str| (name == "AWS_WEB_IDENTITY_TOKEN_FILE").then(|| "token".to_owned());
    // Each profile yields temporary credentials. In the first two, they take precedence over an access key.
    for (settings, is_default_accepted) in [
        (format!("{KEY}role_arn=r\nsource_profile=default"), false),
        (format!("{KEY}credential_process=p"), false),
        ("role_arn=r\nweb_identity_token_file=t".to_owned(), true),
        ("credential_process=p".to_owned(), true),
    ] {
        let parse = |text: &str, kind| File::parse("file".to_owned(), text.as_bytes(), kind).expect("valid");
        let credentials = parse("", EnvConfigFileKind::Credentials);
        let files = Files { credentials, config: parse(&format!("[default]\n{settings}"), EnvConfigFileKind::Config) };
        let has_key =
            |profile| Settings::with_access_key(profile, &web, &files).map(|found| found.credentials.is_some());

        // Naming the profile always fails. As the default profile it yields no key, and fails only if it hides one.
        let rejected = || Err(EnvironmentError::NoOwnKey("default".to_owned()));
        assert_eq!(has_key(Some("default")), rejected(), "{settings}");
        assert_eq!(has_key(None), if is_default_accepted { Ok(false) } else { rejected() }, "{settings}");
    }
}

/// Starts a mock of STS that always sends this response. Returns its endpoint.
async fn sts(status: u16, body: &'static str) -> String {
    let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let endpoint = format!("http://{}", listener.local_addr().expect("a bound port"));
    let respond = move |_| async move { http::Response::builder().status(status).body(body.to_owned()) };
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let server = hyper::server::conn::http1::Builder::new();
            let _ = server.serve_connection(TokioIo::new(stream), hyper::service::service_fn(respond)).await;
        }
    });
    endpoint
}

#[tokio::test]
async fn a_role_is_assumed_at_the_first_endpoint_that_is_available() {
    // The shapes are those of AWS's API reference for AssumeRole.
    let issued = "<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>issued</AccessKeyId>\
                  <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>\
                  <Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>";
    let denied = "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>";
    let config = format!("[default]\n{KEY}role_arn=r\nsource_profile=default");
    let session_after = async |first: String| {
        let settings = load(b"", &config, None, &[("AWS_ENDPOINT_URL", &first)]).expect("valid");
        let client = settings.client().endpoint(sts(200, issued).await).build().expect("complete");
        client.session().await.map(|session| session.expect("it signs").credentials.access_key_id)
    };

    assert_eq!(session_after(sts(503, "").await).await.as_deref(), Ok("issued"));
    let error = session_after(sts(403, denied).await).await.expect_err("a denial is final");
    assert!(error.to_string().contains("AccessDenied"), "{error}");
}

#[tokio::test]
async fn the_development_key_is_for_this_machine_only() {
    for (endpoint, is_local) in
        [("http://127.0.0.1:1", true), ("http://localhost:1", true), ("https://kms.invalid", false)]
    {
        let settings = load(b"", "", None, &[("AWS_ENDPOINT_URL", endpoint)]).expect("valid");
        assert_eq!(settings.cluster_provider().is_ok(), is_local);
        assert_eq!(settings.client().build().err(), (!is_local).then_some(crate::ConfigError::NoCredentials));
    }
}
