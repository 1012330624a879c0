"""`lockstep access grant` and `revoke`, checked by the calls of those who get the access."""

import concurrent.futures
import json
import os
import random
import stat
import subprocess

import pytest
import sso
import wires
from documents import block, shell
from identities import policy, service, session, signer, trust
from seeds import seeds
from test_daily_commands import PROGRAM, VARIABLES, failure, lockstep, run
from test_sts_web_identity import AUDIENCE, Provider
from waiting import wait_for

pytest_plugins = ["sso"]
ROOT, IAM = wires.Aws(), service()
STS = wires.Service(ROOT, "sts")


def access(command, path, *words):
    return json.loads(lockstep("access", command, "--read", path, *words, "-o", "json"))


def store(name, key=None):
    ROOT.ssm.PutParameter(Name=name, Value="v", Type="SecureString", **({"KeyId": key} if key else {}))
    ROOT.secrets.CreateSecret(Name=name, SecretString="v", **({"KmsKeyId": key} if key else {}))


def is_allowed(call, **members):
    try:
        call(**members)
    except wires.Refused as error:
        assert "AccessDenied" in error.code, error
        return False
    return True


def can_read(caller, name):
    allowed = is_allowed(caller.ssm.GetParameter, Name=name, WithDecryption=True)
    assert is_allowed(caller.secrets.GetSecretValue, SecretId=name) == allowed, name
    return allowed


@pytest.fixture
def path(unique):
    store(f"/{unique}/shop/a")
    return f"/{unique}/shop"


@pytest.fixture(scope="module")
def issuer(tmp_path_factory):
    issuer = Provider(tmp_path_factory.mktemp("issuer"))
    IAM.CreateOpenIDConnectProvider(Url=issuer.url, ClientIDList=[AUDIENCE], ThumbprintList=[issuer.thumbprint])
    yield issuer
    issuer.server.shutdown()


def test_five_commands_lead_to_least_privilege(tmp_path):
    commands = block("onboarding.md", "parameter import")
    assert len(commands.splitlines()) == 5
    assert "8080" in shell(block("onboarding.md", "printf") + commands, tmp_path).splitlines()
    file = tmp_path / "shop.credentials"
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    for words in (["list"], ["get", "/prod/shop2/PORT"], ["put", "/prod/shop/PORT", "1"]):
        assert "user/shop is not authorized" in failure("parameter", *words, "--profile", "default", AWS_SHARED_CREDENTIALS_FILE=str(file))
    for words in ([], ["--dry-run"]):
        assert "exists" in failure("access", "grant", "--read", "/more", "--user", "shop", "--credentials-out", file, *words)
    assert len(IAM.ListAttachedUserPolicies(UserName="shop")["AttachedPolicies"]) == 1
    assert "aws_secret_access_key" in file.read_text()


def test_programs_follow_values_under_a_customer_key(path, unique, key, tmp_path):
    name, out = f"{path}/db/password", tmp_path / "out"
    store(name, key["Arn"])
    access("grant", path, "--user", unique, "--no-console", "--credentials-out", tmp_path / "key")
    own = {"AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "key")}
    for spelling in (path, f"{path}/"):
        lockstep("exec", "--profile", "default", "--follow", "--path", spelling, "--secret", name, "--", "true", **own)
    (tmp_path / "in").write_text("{{ssm-secure:NAME}} {{resolve:secretsmanager:NAME}}".replace("NAME", name))
    words = [PROGRAM, "render", tmp_path / "in", "--out", out, "--follow", "--profile", "default"]
    with subprocess.Popen(words, env={**os.environ, **VARIABLES, **own}) as render:
        try:
            wait_for(lambda: render.poll() or out.read_text() == "v v")
            lockstep("secret", "put", name, "new")
            wait_for(lambda: render.poll() or out.read_text() == "v new")
            assert render.poll() is None
        finally:
            render.kill()
    context = {"PARAMETER_ARN": ROOT.ssm.GetParameter(Name=name)["Parameter"]["ARN"]}
    blob = ROOT.kms.Encrypt(KeyId=key["Arn"], Plaintext=b"v", EncryptionContext=context)["CiphertextBlob"]
    assert not is_allowed(signer(IAM, unique).kms.Decrypt, CiphertextBlob=blob, EncryptionContext=context)


def test_render_follows_under_a_grant_of_one_parameter(path, unique, tmp_path):
    name, out = f"{path}/a", tmp_path / "out"
    access("grant", name, "--user", unique, "--no-console", "--credentials-out", tmp_path / "key")
    assert not is_allowed(signer(IAM, unique).ssm.GetParametersByPath, Path=path)
    (tmp_path / "in").write_text("{{ssm-secure:NAME}}".replace("NAME", name))
    # The command runs after the last read of the start, so only a periodic read can see the change.
    words = [PROGRAM, "render", "in", "--out", out, "--follow", "--exec", "touch started", "--profile", "default"]
    with subprocess.Popen(words, cwd=tmp_path, env={**os.environ, **VARIABLES, "AWS_SHARED_CREDENTIALS_FILE": "key"}) as render:
        try:
            wait_for(lambda: render.poll() or (tmp_path / "started").exists())
            lockstep("parameter", "put", name, "new")
            wait_for(lambda: render.poll() or out.read_text() == "new")
            assert render.poll() is None
        finally:
            render.kill()


def test_a_role_can_make_the_calls_of_the_console(path, unique):
    user = IAM.CreateUser(UserName=unique)["User"]["Arn"]
    IAM.CreateRole(RoleName=unique, AssumeRolePolicyDocument=trust(user))
    role = access("grant", path, "--role", unique)["principal"]
    caller = session(wires.Service(signer(IAM, unique), "sts").AssumeRole(RoleArn=role, RoleSessionName="ann"))
    caller.ssm.DescribeParameters()
    caller.ssm.GetParameterHistory(Name=f"{path}/a")
    caller.secrets.ListSecrets()
    caller.secrets.DescribeSecret(SecretId=f"{path}/a")
    caller.secrets.ListSecretVersionIds(SecretId=f"{path}/a")
    access("grant", path, "--role", unique, "--no-console")
    assert can_read(caller, f"{path}/a") and not is_allowed(caller.secrets.ListSecrets)


@pytest.mark.parametrize(("words", "subject"), [
    (["--service-account", "shop/app"], "system:serviceaccount:shop:app"),
    (["--github", "example/shop"], "repo:example/shop:ref:refs/heads/main"),
    (["--github", "example/shop", "--environment", "prod"], "repo:example/shop:environment:prod"),
])
def test_only_the_workload_gets_its_role(path, issuer, words, subject):
    words = [*words, "--provider", issuer.url]
    role = {"RoleArn": access("grant", path, *words)["principal"], "RoleSessionName": "job"}
    assert access("grant", path, *words)["changes"] == []
    assert not is_allowed(STS.AssumeRoleWithWebIdentity, **role, WebIdentityToken=issuer.token(sub=f"{subject}2"))
    caller = session(STS.AssumeRoleWithWebIdentity(**role, WebIdentityToken=issuer.token(sub=subject)))
    assert can_read(caller, f"{path}/a") and not is_allowed(caller.secrets.ListSecrets)
    access("revoke", path, *words)
    assert not can_read(caller, f"{path}/a")


def test_a_wildcard_in_a_group_is_text(path, provider):
    role = access("grant", path, "--sso-group", "dev*")["principal"]
    assert not is_allowed(sso.assume, sign_in=provider.sign_in(provider.person("developers")), role=role)
    member = sso.assume(provider.sign_in(provider.person("dev*")), role)
    assert can_read(member, f"{path}/a")
    access("revoke", path, "--sso-group", "dev*")
    assert not can_read(member, f"{path}/a")


def test_dry_runs_and_bad_input_change_nothing(path, unique, issuer):
    access("grant", path, "--user", unique)
    before = IAM.GetAccountSummary()["SummaryMap"]
    assert len(access("grant", f"{path}2", "--user", "new", "--dry-run")["changes"]) == 3
    assert access("revoke", path, "--user", unique, "--dry-run")["remaining"] == []
    assert "no grant" in failure("access", "revoke", "--read", path, "--read", "/typo", "--user", unique)
    for bad in ("/", "/a/*", "/a?", "/${aws:username}"):
        assert "--read" in failure("access", "grant", "--read", "/good", "--read", bad, "--user", "new")
    for words in (["--sso-group", "${aws:userid}"], ["--github", "a/*"], ["--github", "a/b", "--branch", "*"], ["--service-account", "a"]):
        failure("access", "grant", "--read", "/good", *words, "--provider", issuer.url)
    assert "does not exist" in failure("access", "grant", "--read", "/good", "--role", "missing")
    assert IAM.GetAccountSummary()["SummaryMap"] == before
    assert can_read(signer(IAM, unique), f"{path}/a")


def test_edited_roles_and_policies_are_left_alone(path, unique, issuer):
    words = ["--github", f"example/{unique}", "--provider", issuer.url]
    granted = access("grant", path, *words)
    IAM.UpdateAssumeRolePolicy(RoleName=granted["principal"].split("/")[-1], PolicyDocument=trust(wires.ACCOUNT))
    assert "somebody else" in failure("access", "grant", "--read", "/more", *words)
    IAM.CreatePolicyVersion(PolicyArn=granted["policies"][0]["arn"], PolicyDocument=policy("*"), SetAsDefault=True)
    assert "somebody else" in failure("access", "grant", "--read", path, "--user", unique, "--no-console")
    assert "somebody else" in failure("access", "revoke", "--read", path, *words)


@pytest.mark.parametrize("other", [
    policy("ssm:GetParameterHistory", resource="arn:aws:ssm:*:*:parameter/*/shop/a"),
    policy("ssm:GetParametersByPath", resource="arn:aws:ssm:*:*:parameter/"),
    policy("secretsmanager:GetSecretValue", StringEquals={"aws:ResourceTag/team": "shop"}),
], ids=["one value", "a path above", "a tag"])
def test_revoke_reports_other_policies(path, unique, other):
    access("grant", path, "--user", unique)
    IAM.PutUserPolicy(UserName=unique, PolicyName="other", PolicyDocument=other)
    done = run("access", "revoke", "--read", path, "--user", unique, "-o", "json")
    assert done.returncode == 1 and json.loads(done.stdout)["remaining"], done


def test_grant_warns_of_a_deny(path, unique):
    assert access("grant", path, "--user", unique)["warnings"] == []
    IAM.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=policy("ssm:*", "Deny"))
    assert "blocks" in access("grant", path, "--user", unique)["warnings"][0]


@pytest.mark.parametrize(("action", "below"), [("ssm:*", "a"), ("ssm:GetParameter", "a"), ("ssm:GetParametersByPath", "*")])
def test_a_grant_does_not_bypass_a_deny_below_its_path(path, unique, action, below):
    access("grant", path, "--user", unique)
    IAM.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=policy(action, "Deny", f"arn:aws:ssm:*:*:parameter{path}/{below}"))
    assert "bypasses the Deny" in access("grant", path, "--user", unique, "--no-console")["warnings"][0]
    access("revoke", path, "--user", unique)
    for words in ([], ["--dry-run"]):
        assert "bypasses the Deny" in failure("access", "grant", "--read", path, "--user", unique, *words)
    assert not is_allowed(signer(IAM, unique).ssm.GetParametersByPath, Path=path)


def test_the_history_finds_an_address_that_iam_does_not_allow(path, unique, provider):
    address = f"o'brien-{unique}@example.com"
    role = access("grant", path, "--sso-group", unique)["principal"]
    assert can_read(sso.assume(provider.sign_in(provider.person(unique, email=address)), role), f"{path}/a")
    # This auditor cannot ask who is signed in. After the sign-in has expired, nobody can.
    IAM.CreateUser(UserName=unique)
    IAM.PutUserPolicy(UserName=unique, PolicyName="audit", PolicyDocument=policy("cloudtrail:LookupEvents"))
    key = IAM.CreateAccessKey(UserName=unique)["AccessKey"]
    own = {"AWS_ACCESS_KEY_ID": key["AccessKeyId"], "AWS_SECRET_ACCESS_KEY": key["SecretAccessKey"]}
    found = json.loads(lockstep("access", "history", "--person", address, "-o", "json", **own))
    assert [(value["name"], value["state"]) for value in found["values"]] == [(f"{path}/a", "unknown")] * 2


@pytest.mark.parametrize("seed", seeds(2))
def test_concurrent_changes_leave_exactly_the_granted_paths(seed, unique):
    paths = [f"/{unique}/{name}" for name in ("shop", "shop2", "shop-backup", "Shop")]
    names = {name: path for path in paths for name in (path, f"{path}/a/b")}
    for name in names:
        store(name)
    generator, granted, caller = random.Random(seed), set(), None
    for chosen in [paths[::3], *(generator.sample(paths, 3) for _ in range(4))]:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            changes = [pool.submit(access, "revoke" if path in granted else "grant", path, "--user", unique) for path in chosen]
        assert all(change.result() for change in changes)
        granted ^= set(chosen)
        caller = caller or signer(IAM, unique)
        assert {name for name in names if can_read(caller, name)} == {name for name in names if names[name] in granted}
