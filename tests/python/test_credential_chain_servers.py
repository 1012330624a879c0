"""Credential sources with servers, which have TLS and reject unknown keys, and the operator's report of long-lived keys."""

import json
import os
import subprocess

import identities
import pytest
import web_servers
import wires
from aws_home import PROGRAM, Home
from conftest import ACCOUNT
from test_certificate_follow import authority, certificate, command, wire  # noqa: F401
from waiting import wait_for

BUNDLE = os.environ["AWS_CA_BUNDLE"]


@pytest.fixture(scope="module")
def metadata():
    server = web_servers.start(web_servers.Handler)
    yield f"http://127.0.0.1:{server.server_port}"
    web_servers.stop(server)


@pytest.fixture
def home(tmp_path, metadata):
    return Home(tmp_path, metadata)


@pytest.fixture
def user(unique):
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    iam.PutUserPolicy(UserName=unique, PolicyName="all", PolicyDocument=identities.policy("*"))
    return unique


def new_key(user):
    key = identities.service().CreateAccessKey(UserName=user)["AccessKey"]
    return key["AccessKeyId"], key["SecretAccessKey"]


def test_a_role_is_assumed_with_the_ca_of_the_profile(home, user, ssm):
    iam = identities.service()
    arn = iam.CreateRole(RoleName=user, AssumeRolePolicyDocument=identities.trust(f"arn:aws:iam::{ACCOUNT}:root"))["Role"]["Arn"]
    iam.PutRolePolicy(RoleName=user, PolicyName="ssm", PolicyDocument=identities.policy("ssm:*"))
    ssm.put_parameter(Name=f"/{user}", Type="String", Value="read")
    config = f"[profile base]\ncredential_process = {home.process(*new_key(user))}\n[default]\nrole_arn = {arn}\nsource_profile = base\n"
    home.config.write_text(config)
    error = home.error("render", "-", text=f"{{{{ssm:/{user}}}}}")
    assert "failed to call STS" in error and "certificate" in error
    home.config.write_text(f"{config}ca_bundle = {BUNDLE}\n")
    assert home.run("render", "-", text=f"{{{{ssm:/{user}}}}}").stdout == "read"


def test_without_a_source_the_error_says_so(home):
    error = home.error("render", "-", text="{{ssm:/a}}", AWS_CA_BUNDLE=BUNDLE)
    assert "no credentials are configured, and this is not a development cluster" in error


def test_a_first_connection_names_the_missing_setting(home, user, monkeypatch):
    access_key, secret = new_key(user)
    complete = {"AWS_CA_BUNDLE": BUNDLE, "AWS_ACCESS_KEY_ID": access_key, "AWS_SECRET_ACCESS_KEY": secret}
    monkeypatch.chdir(home.folder)
    for words in (["secret", "list"], ["exec", "--path", "/a", "--", "true"], ["setup", "shop"]):
        for missing, named in [(["AWS_CA_BUNDLE"], "No CA certificate is set"), (["AWS_DEFAULT_REGION"], "No Region is set"),
                               (["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"], "No credentials are set")]:
            error = home.error(*words, **complete | dict.fromkeys(missing, ""))
            assert named in error and error.count(" set. ") + error.count(" set, ") == 1, error
        home.run(*words, **complete)


def test_a_follower_replaces_revoked_credentials(home, user, wire, certificate):  # noqa: F811
    first, files = new_key(user), home.folder / "tls"
    home.config.write_text(f"[default]\nca_bundle = {BUNDLE}\ncredential_process = {home.process(*first)}\n")
    with subprocess.Popen(command(certificate, files), env=home.variables) as follower:
        try:
            before = wait_for((files / "cert.pem").read_text, seconds=60)
            home.process(*new_key(user))
            identities.service().DeleteAccessKey(UserName=user, AccessKeyId=first[0])
            wire.acm.RenewCertificate(CertificateArn=certificate)
            wait_for(lambda: (files / "cert.pem").read_text() != before, seconds=60)
            assert home.runs() == 2
        finally:
            follower.terminate()


def test_the_operator_sees_every_key_and_its_last_use(user):
    def report(*options):
        words = [PROGRAM, "operator", "--node", os.environ["LOCKSTEP_DATA"], "credential", "report", *options]
        return subprocess.run(words, capture_output=True, text=True)

    used, unused = new_key(user), new_key(user)
    wires.Aws(used[1], used[0]).kms.ListKeys()
    identities.service().UpdateAccessKey(UserName=user, AccessKeyId=unused[0], Status="Inactive")
    ran = report("--output", "json")
    assert ran.returncode == 3, ran.stderr
    keys = {key["access_key_id"]: key for key in json.loads(ran.stdout)["access_keys"]}
    found = [[keys[one][name] for name in ("account", "user", "status", "last_used_service")] for one in (used[0], unused[0])]
    assert found == [[ACCOUNT, user, "enabled", "kms"], [ACCOUNT, user, "disabled", None]]
    assert keys[used[0]]["last_used_at"] >= keys[used[0]]["created_at"] and keys[unused[0]]["last_used_at"] is None
    assert keys[os.environ["AWS_ACCESS_KEY_ID"]]["user"] is None
    table = report("--account", ACCOUNT).stdout
    assert "<root>" in table and "never" in table and used[1] not in table
    unknown = report("--account", "999999999999")
    assert (unknown.returncode, unknown.stdout) == (1, "")
