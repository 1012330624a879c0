"""The commands take their credentials from the same sources as botocore. Each account has a parameter with its own number."""

import hashlib
import json
import os
import subprocess
import time
import urllib.request
import uuid

import boto3
import grpc
import identities
import pytest
import web_servers
import wires
from aws_home import PROGRAM, Home, in_seconds
from conftest import ACCOUNT, ENDPOINT, make_client
from test_kubernetes_kms import api, plugin  # noqa: F401
from test_sts_web_identity import provider, role  # noqa: F401
from waiting import wait_for

OTHER, DEVELOPMENT = "777788889999", "000000000000"
PATH = f"/chain-{uuid.uuid4().hex}"
KEY = "aws_access_key_id = {}\naws_secret_access_key = hidden\n"
REFERENCE = f"{{{{ssm:{PATH}/account}}}}"


@pytest.fixture(scope="module", autouse=True)
def parameters():
    for account in (ACCOUNT, OTHER, DEVELOPMENT):
        make_client("ssm", account).put_parameter(Name=f"{PATH}/account", Type="String", Value=account)


@pytest.fixture(scope="module")
def other_role():
    """A role of the other account, which the first may assume with an external id."""
    iam, name = identities.service(wires.Aws("any", OTHER)), PATH[1:]
    trust = json.loads(identities.trust(f"arn:aws:iam::{ACCOUNT}:root"))
    trust["Statement"][0]["Condition"] = {"StringEquals": {"sts:ExternalId": "ticket"}}
    arn = iam.CreateRole(RoleName=name, AssumeRolePolicyDocument=json.dumps(trust))["Role"]["Arn"]
    iam.PutRolePolicy(RoleName=name, PolicyName="all", PolicyDocument=identities.policy("*"))
    iam = identities.service()
    iam.CreateUser(UserName=name)
    iam.PutUserPolicy(UserName=name, PolicyName="roles", PolicyDocument=identities.policy("sts:AssumeRole"))
    key = iam.CreateAccessKey(UserName=name)["AccessKey"]
    return (f"[profile base]\naws_access_key_id = {key['AccessKeyId']}\naws_secret_access_key = {key['SecretAccessKey']}\n"
            f"[profile app]\nrole_arn = {arn}\nsource_profile = base\nexternal_id = ticket\nduration_seconds = 900\n")


@pytest.fixture(scope="module")
def issuer():
    """Stands for the instance metadata, a container's endpoint and single sign-on. All give a session of the other account."""
    issued = make_client("sts", OTHER).get_session_token()["Credentials"]
    key = {"AccessKeyId": issued["AccessKeyId"], "SecretAccessKey": issued["SecretAccessKey"], "Token": issued["SessionToken"],
           "Code": "Success", "Expiration": in_seconds(3600)}
    sso = {"accessKeyId": key["AccessKeyId"], "secretAccessKey": key["SecretAccessKey"], "sessionToken": key["Token"],
           "expiration": int(time.time() + 3600) * 1000}

    class Handler(web_servers.Handler):
        def do_PUT(self):
            server.paths.append(self.path)
            self.answer(b"token", headers={"x-aws-ec2-metadata-token-ttl-seconds": "21600"})

        def do_POST(self):
            assert (self.path, json.loads(self.body())["refreshToken"]) == ("/token", "refresh")
            self.answer(json.dumps({"accessToken": "current", "expiresIn": 3600, "tokenType": "Bearer"}).encode())

        def do_GET(self):
            server.paths.append(self.path)
            if self.path.startswith("/federation/credentials"):
                is_valid = self.headers["x-amz-sso_bearer_token"] == "current"
                self.answer(json.dumps({"roleCredentials": sso}).encode(), 200 if is_valid else 401)
            else:
                self.answer(b"app" if self.path.endswith("security-credentials/") else json.dumps(key).encode())

    server = web_servers.start(Handler)
    server.paths, server.url = [], f"http://127.0.0.1:{server.server_port}"
    yield server
    web_servers.stop(server)


@pytest.fixture
def home(tmp_path, issuer):
    issuer.paths.clear()
    home = Home(tmp_path, issuer.url)
    home.variables.update(AWS_ENDPOINT_URL_SSO=issuer.url, AWS_ENDPOINT_URL_SSO_OIDC=issuer.url)
    return home


def ours(home, profile=None, **variables):
    return home.run("render", *(["--profile", profile] if profile else []), "-", text=REFERENCE, **variables).stdout


def account(home, profile=None, **variables):
    """Returns the account as which `render` calls. botocore must call as the same."""
    found = ours(home, profile, **variables)
    with pytest.MonkeyPatch.context() as patch:
        for name in [name for name in os.environ if name.startswith("AWS_")]:
            patch.delenv(name)
        for name, value in {**home.variables, **variables}.items():
            patch.setenv(name, value)
        assert boto3.Session(profile_name=profile).client("sts").get_caller_identity()["Account"] == found
    return found


def test_files_are_read_as_botocore_reads_them(home):
    home.credentials.write_bytes(f"[default]\r\n  aws_access_key_id = {OTHER}\r\n  aws_secret_access_key: any\r\n".encode())
    assert account(home) == OTHER
    home.credentials.write_text("\ufeff[default]\n" + KEY.format(ACCOUNT))
    assert ours(home) == ACCOUNT


def test_sources_have_the_order_of_botocore(home):
    home.config.write_text(f"[profile app]\n{KEY.format(DEVELOPMENT)}credential_process = {home.process(OTHER)}\n")
    key = {"AWS_ACCESS_KEY_ID": ACCOUNT, "AWS_SECRET_ACCESS_KEY": "any"}
    assert account(home, "app", **key) == OTHER
    assert account(home, AWS_PROFILE="app", **key) == ACCOUNT
    home.credentials.write_text("[app]\n" + KEY.format(ACCOUNT))
    assert account(home, AWS_PROFILE="app") == ACCOUNT


def test_a_role_is_assumed_at_the_cluster(home, other_role, issuer):
    home.config.write_text(other_role)
    assert account(home, "app") == OTHER
    by_option = home.run("exec", "--profile", "app", "--endpoint", ENDPOINT, "--path", PATH, "--", "printenv", "ACCOUNT",
                         AWS_ENDPOINT_URL=issuer.url)
    assert by_option.stdout == f"{OTHER}\n"
    home.config.write_text(other_role.replace("ticket", "wrong"))
    error = home.error("render", "--profile", "app", "-", text=REFERENCE)
    assert f"role_arn of profile app ({home.config}, line 5): AccessDenied" in error


def test_a_web_identity_comes_from_variables_or_a_profile(home, provider, role):  # noqa: F811
    identities.service().PutRolePolicy(RoleName=role.split("/")[-1], PolicyName="ssm", PolicyDocument=identities.policy("ssm:*"))
    token = home.folder / "token"
    variables = {"AWS_ROLE_ARN": role, "AWS_WEB_IDENTITY_TOKEN_FILE": str(token)}
    command = ["exec", "--path", PATH, "--", "printenv", "ACCOUNT"]
    assert f"{token}: No such file" in home.error(*command, **variables)
    token.write_text(provider.token(sub="bob"))
    error = home.error(*command, **variables)
    assert "AccessDenied" in error and 'subject "bob"' in error and token.read_text().split(".")[2] not in error
    token.write_text(provider.token())
    assert account(home, **variables) == ACCOUNT
    token.write_text(f"\ufeff{provider.token()}\r\n")
    assert home.run(*command, **variables).stdout == f"{ACCOUNT}\n"
    home.config.write_text(f"[profile pod]\nrole_arn = {role}\nweb_identity_token_file = {token}\n")
    assert ours(home, "pod") == ACCOUNT


def test_single_sign_on_uses_and_refreshes_the_cached_token(home, monkeypatch):
    home.config.write_text(f"[profile app]\nsso_session = work\nsso_account_id = {OTHER}\nsso_role_name = app\n"
                           "[sso-session work]\nsso_region = us-east-1\nsso_start_url = https://sso.invalid/start\n")
    assert "aws sso login" in home.error("render", "--profile", "app", "-", text=REFERENCE)
    cache = home.folder / ".aws/sso/cache" / f"{hashlib.sha1(b'work').hexdigest()}.json"
    cache.parent.mkdir(parents=True)
    monkeypatch.setattr("botocore.tokens.SSOTokenProvider._SSO_TOKEN_CACHE_DIR", str(cache.parent))
    token = {"region": "us-east-1", "startUrl": "https://sso.invalid/start", "refreshToken": "refresh", "clientId": "id",
             "clientSecret": "secret", "registrationExpiresAt": in_seconds(86400)}
    cache.write_text(json.dumps({**token, "accessToken": "current", "expiresAt": in_seconds(3600)}))
    assert account(home, "app") == OTHER
    cache.write_text(json.dumps({**token, "accessToken": "previous", "expiresAt": in_seconds(-1)}))
    assert ours(home, "app") == OTHER


def test_the_instance_metadata_is_used_only_on_request(home, issuer):
    assert (ours(home), issuer.paths) == (DEVELOPMENT, [])
    assert account(home, AWS_EC2_METADATA_DISABLED="false") == OTHER
    issuer.paths.clear()
    assert account(home, AWS_CONTAINER_CREDENTIALS_FULL_URI=f"{issuer.url}/container") == OTHER
    assert set(issuer.paths) == {"/container"}


def test_a_broken_source_never_leads_to_the_development_key(home):
    def error(**variables):
        message = home.error("render", "-", text=REFERENCE, **variables)
        assert "hidden" not in message
        return message

    assert f"{home.folder}/none cannot be read" in error(AWS_SHARED_CREDENTIALS_FILE=f"{home.folder}/none")
    assert f"{home.folder} cannot be read" in error(AWS_CONFIG_FILE=str(home.folder))
    assert "AWS_ROLE_ARN is not set" in error(AWS_WEB_IDENTITY_TOKEN_FILE="token")
    for content, cause in [
        (f"[default]\naws_access_key_id = {OTHER}\naws_secret_access_key hidden\n".encode(), " cannot be read: line 3"),
        (("[default]\n" + KEY.format(OTHER)).encode("utf-16"), " cannot be read: line 1: the text is not UTF-8"),
        (b"[default]\ncredential_process = sh -c 'echo sign in >&2; exit 1' hidden\n", ", line 2): "),
        (b"[default]\ncredential_process = echo '{\"SecretAccessKey\" \"hidden\"}'\n", ", line 2): the output must be JSON"),
    ]:
        home.credentials.write_bytes(content)
        assert f"{home.credentials}{cause}" in error()


def test_apply_writes_into_the_account_of_the_profile(home, other_role, unique):
    home.config.write_text(other_role)
    template = home.folder / "app.yaml"
    template.write_text(f"Resources: {{P: {{Type: 'AWS::SSM::Parameter', Properties: {{Name: /{unique}, Type: String, Value: v}}}}}}")
    home.run("apply", template, "--yes", AWS_PROFILE="app")
    assert make_client("ssm", OTHER).get_parameter(Name=f"/{unique}")["Parameter"]["Value"] == "v"
    home.run("apply", template, "--check", "--profile", "app")
    home.run("apply", template, "--check", code=3)


def test_import_and_mirror_take_both_ends_from_profiles(home, other_role, unique):
    home.config.write_text(f"{other_role}[profile target]\ncredential_process = {home.process(ACCOUNT)}\n")
    source, name = make_client("ssm", OTHER), f"/{unique}/a"
    options = ["--from-profile", "app", "--from-endpoint", ENDPOINT, "--profile", "target", "--path", f"/{unique}"]
    source.put_parameter(Name=name, Type="String", Value="1")
    home.run("import", "--from-aws", *options)
    assert make_client("ssm").get_parameter(Name=name)["Parameter"]["Value"] == "1"
    with subprocess.Popen([PROGRAM, "mirror", "--every", "1", *options], env=home.variables) as mirror:
        try:
            for target in ("121212121212", "343434343434"):
                home.process(target)
                ssm = make_client("ssm", target)

                def change_and_read(ssm=ssm):
                    source.put_parameter(Name=name, Value="2", Overwrite=True)
                    return ssm.get_parameter(Name=name)

                wait_for(change_and_read, seconds=60)
        finally:
            mirror.terminate()


def test_a_token_ends_with_its_session(home, other_role):
    home.config.write_text(other_role)
    ran = home.run("token", "--profile", "app", "--minutes", "60")
    assert 840 < int(ran.stdout.split(".")[4]) <= 900 and "expires with its session" in ran.stderr
    headers = {"authorization": f"Bearer {ran.stdout.strip()}", "x-amz-target": "AmazonSSM.GetParameter",
               "content-type": "application/x-amz-json-1.1"}
    with urllib.request.urlopen(urllib.request.Request(ENDPOINT, json.dumps({"Name": f"{PATH}/account"}).encode(), headers)) as response:
        assert json.load(response)["Parameter"]["Value"] == OTHER
    assert int(home.run("vault-token", "--profile", "app").stdout.split(".")[4]) <= 900
    assert home.run("token", "--profile", "app", "--minutes", "5").stdout.split(".")[4] == "300"
    exported = {"AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "any", "AWS_SESSION_TOKEN": "session"}
    assert int(home.run("token", AWS_CREDENTIAL_EXPIRATION=in_seconds(100), **exported).stdout.split(".")[4]) <= 100
    assert "the session has expired" in home.error("token", AWS_CREDENTIAL_EXPIRATION=in_seconds(-1), **exported)


def test_the_kubernetes_plugin_refreshes_credentials_that_expire(home, api, key):  # noqa: F811
    def encrypts():
        try:
            return bool(stub.Encrypt(api[0].EncryptRequest(plaintext=b"seed")).ciphertext)
        except grpc.RpcError as error:
            assert "AccessDenied" in error.details()
            return False

    home.config.write_text(f"[default]\ncredential_process = {home.process(ACCOUNT, seconds=3)}\n")
    with plugin(api, home.folder, key["Arn"], **home.variables, AWS_ACCESS_KEY_ID="", AWS_SECRET_ACCESS_KEY="") as stub:
        assert all(encrypts() for _ in range(10))
        assert home.runs() < 10, "credentials are not cached"
        home.process(OTHER)
        wait_for(lambda: not encrypts(), seconds=60)
