"""`import`, `export`, `compare` and `copy` of `lockstep parameter` and `lockstep secret`, with production's request rates."""

import json

import pytest
from conftest import ENDPOINT, make_client
from test_daily_commands import failure, lockstep, run

LAYOUTS = pytest.mark.parametrize("layout", ["parameters", "secrets", "members"])
ssm, secrets, iam = map(make_client, ["ssm", "secretsmanager", "iam"])


def place(layout, path):
    """Returns the command and its argument."""
    return "parameter" if layout == "parameters" else "secret", path + "/" if layout == "secrets" else path


def parameters(path):
    pages = ssm.get_paginator("get_parameters_by_path").paginate(Path=path, Recursive=True, WithDecryption=True)
    return {entry["Name"].removeprefix(f"{path}/"): entry["Value"] for entry in pages.search("Parameters")}


def secret(name):
    return secrets.get_secret_value(SecretId=name)["SecretString"]


def stored(layout, path):
    if layout == "secrets":
        listed = secrets.list_secrets(Filters=[{"Key": "name", "Values": [path]}])["SecretList"]
        return {entry["Name"].removeprefix(path): secret(entry["Name"]) for entry in listed}
    return parameters(path) if layout == "parameters" else json.loads(secret(path))


def store(layout, path, values):
    if layout == "members":
        secrets.create_secret(Name=path, SecretString=json.dumps(values))
        return
    for name, value in values.items():
        if layout == "secrets":
            secrets.create_secret(Name=path + name, SecretString=value)
        else:
            ssm.put_parameter(Name=f"{path}/{name}", Value=value, Type="SecureString")


def column(name, *words, **more):
    return {row["name"]: row[name] for row in json.loads(lockstep(*words, "-o", "json", **more))}


def profile(tmp_path, name, *statements):
    """Creates a user with the profile `other`. Returns the variable that names its file."""
    iam.create_user(UserName=name)
    iam.put_user_policy(UserName=name, PolicyName="own", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements}))
    key = iam.create_access_key(UserName=name)["AccessKey"]
    credentials = f"aws_access_key_id = {key['AccessKeyId']}\naws_secret_access_key = {key['SecretAccessKey']}\n"
    (tmp_path / "config").write_text(f"[profile other]\nendpoint_url = {ENDPOINT}\n{credentials}")
    return {"AWS_CONFIG_FILE": str(tmp_path / "config")}


@pytest.mark.parametrize(("kind", "option"), [("parameter", "--path"), ("secret", "--secret")])
def test_exec_returns_the_names_of_an_imported_file(kind, option, unique):
    done = run(kind, "import", f"/{unique}", "-", given=b"DB__URL=a\n_X=b\nTF_VAR_db=c\n")
    assert done.returncode == 0 and b"--keep-case" in done.stderr
    assert lockstep("exec", option, f"/{unique}", "--", "printenv", "DB__URL", "_X") == b"a\nb\n"
    assert lockstep("exec", "--keep-case", option, f"/{unique}", "--", "printenv", "DB__URL", "TF_VAR_db") == b"a\nc\n"


@LAYOUTS
def test_staging_is_promoted(layout, unique):
    kind, staging = place(layout, f"/{unique}/staging")
    _, prod = place(layout, f"/{unique}/prod")
    source, before = {"same": "1", "changed": "hunter2\x1b", "db/new": "2"}, {"same": "1", "changed": "old", "own": "3"}
    store(layout, staging, source)
    store(layout, prod, before)
    compare, copy = [kind, "compare", staging, prod], [kind, "copy", staging, prod]

    assert column("differences", *compare) == {"changed": ["value"], "db/new": ["missing"], "own": ["extra"]}
    assert b"hunter2" not in lockstep(*compare) and "value" not in column("from", *compare)["changed"]
    assert rb'"hunter2\u001b"' in lockstep(*compare, "--show-values")
    assert [run(kind, "compare", staging, other, "--check").returncode for other in (prod, staging)] == [3, 0]

    assert "--overwrite" in failure(*copy)
    assert "has no typo" in failure(*copy, "--only", "typo")
    assert "no values" in failure(kind, "copy", f"/typo{staging}", prod)
    assert column("action", *copy, "--overwrite", "--dry-run") == {"changed": "update", "db/new": "create", "same": "unchanged"}
    assert stored(layout, prod) == before
    lockstep(*copy, "--skip-existing")
    assert stored(layout, prod) == source | before
    assert column("action", *copy, "--overwrite", "--only", "changed") == {"changed": "update"}
    assert stored(layout, prod) == before | source


def test_an_allowed_pattern_is_checked_before_the_first_write(unique, tmp_path):
    ssm.put_parameter(Name=f"/{unique}/PORT", Value="1", Type="String", AllowedPattern=r"\d+")
    file = tmp_path / "shop.env"
    file.write_text("HOST=a\nPORT=80hidden\n")
    message = failure("parameter", "import", f"/{unique}", str(file), "--overwrite")
    assert parameters(f"/{unique}") == {"PORT": "1"}
    assert "shop.env" in message and "allowed pattern" in message and "hidden" not in message
    file.write_text("HOST=a\nPORT=80\n")
    lockstep("parameter", "import", f"/{unique}", str(file), "--overwrite")
    assert parameters(f"/{unique}") == {"HOST": "a", "PORT": "80"}


def test_an_overwrite_keeps_the_tier_whatever_the_default(unique):
    setting = "/ssm/parameter-store/default-parameter-tier"
    for tier in ("Standard", "Advanced"):
        ssm.put_parameter(Name=f"/{unique}/a/{tier}", Value="new", Type="String")
        ssm.put_parameter(Name=f"/{unique}/b/{tier}", Value="old", Type="String", Tier=tier)
    ssm.update_service_setting(SettingId=setting, SettingValue="Advanced")
    try:
        lockstep("parameter", "copy", f"/{unique}/a", f"/{unique}/b", "--overwrite")
    finally:
        ssm.reset_service_setting(SettingId=setting)
    copies = ssm.describe_parameters(ParameterFilters=[{"Key": "Path", "Values": [f"/{unique}/b"]}])["Parameters"]
    assert sorted((copy["Tier"], copy["Version"]) for copy in copies) == [("Advanced", 2), ("Standard", 2)]


def test_copy_keeps_types_and_tiers(unique):
    for kind, tier in (("String", "Advanced"), ("StringList", "Standard"), ("SecureString", "Advanced")):
        ssm.put_parameter(Name=f"/{unique}/a/{kind}", Value="x", Type=kind, Tier=tier, Description="kept")
        lockstep("parameter", "copy", f"/{unique}/a", f"/{unique}/b")
        [copy] = ssm.describe_parameters(ParameterFilters=[{"Key": "Name", "Values": [f"/{unique}/b/{kind}"]}])["Parameters"]
        assert (copy["Type"], copy["Tier"], copy["Description"], copy["Version"]) == (kind, tier, "kept", 1)
    store("parameters", f"/{unique}/c", {"String": "x"})
    assert column("differences", "parameter", "compare", f"/{unique}/a", f"/{unique}/c")["String"] == ["type", "tier"]
    assert "no longer be encrypted" in failure("parameter", "copy", f"/{unique}/a", f"/{unique}/c", "--overwrite")


def test_a_binary_secret_is_copied_into_one_without_a_value(unique):
    secrets.create_secret(Name=f"{unique}/a/key", SecretBinary=b"text")
    secrets.create_secret(Name=f"{unique}/b/key")
    lockstep("secret", "copy", f"{unique}/a/", f"{unique}/b/")
    assert secrets.get_secret_value(SecretId=f"{unique}/b/key")["SecretBinary"] == b"text"
    assert "key is binary" in failure("secret", "export", f"{unique}/a/")


def test_import_keeps_the_rest_of_a_json_secret(unique):
    secrets.create_secret(Name=unique, SecretString='{"z": 1.10, "port": 1, "pin": null}')
    lockstep("secret", "import", unique, "-", "--overwrite", given=b"port=2\npin=3\nnew=\n")
    assert secret(unique) == '{"z": 1.10, "port": 2, "pin": "3","new":""}'


@pytest.mark.parametrize("line", ["Z={{hunter2}}", "Z=" + "hunter2" * 1200, "Z" * 1000 + "=1", "OLD="], ids=range(4))
def test_everything_is_validated_before_the_first_write(line, unique):
    store("parameters", f"/{unique}", {"OLD": "1"})
    error = failure("parameter", "import", f"/{unique}", "-", "--overwrite", given=f"A=1\n{line}\n".encode())
    assert "standard input: line 2: " in error and "hunter2" not in error
    assert parameters(f"/{unique}") == {"OLD": "1"}


def test_env_export_rejects_names_that_collide(unique):
    store("parameters", f"/{unique}", {"db/host": "1"})
    assert lockstep("parameter", "export", f"/{unique}") == b"db_host='1'\n"
    store("parameters", f"/{unique}", {"db_host": "2"})
    assert "would both be db_host" in failure("parameter", "export", f"/{unique}")


def test_a_deny_fails_the_job_and_a_second_run_completes_it(unique, tmp_path):
    deny = {"Effect": "Deny", "Action": "ssm:*", "Resource": f"arn:aws:ssm:*:*:parameter/{unique}/*/denied"}
    variables = profile(tmp_path, unique, {"Effect": "Allow", "Action": "*", "Resource": "*"}, deny)
    store("parameters", f"/{unique}/a", {"allowed": "1", "denied": "2"})
    copy = ["parameter", "copy", f"/{unique}/a", f"/{unique}/b"]
    assert "failed to read" in failure(*copy, "--from-profile", "other", **variables)
    tried = run(*copy, "--to-profile", "other", "--dry-run", **variables)
    assert tried.returncode == 0 and f"warning: /{unique}/b/denied would fail: AccessDenied".encode() in tried.stderr
    assert "after 0 of 2 writes" in failure(*copy, "--to-profile", "other", **variables)
    assert column("action", *copy) == {"allowed": "create", "denied": "create"}


def test_a_job_exceeds_a_batch_and_the_request_rate(unique, tmp_path):
    values = {f"N{number}": str(number) for number in range(1100)} | {"LONG": "x" * 5000}
    done = run("parameter", "import", f"/{unique}", "-", given=json.dumps(values).encode())
    assert done.returncode == 0 and b"in batches" in done.stderr, done.stderr
    export = ["parameter", "export", f"/{unique}", "-o", "json"]
    assert json.loads(lockstep(*export)) == values
    by_path = {"Effect": "Allow", "Action": "ssm:GetParametersByPath", "Resource": f"arn:aws:ssm:*:*:parameter/{unique}"}
    assert json.loads(lockstep(*export, "--profile", "other", **profile(tmp_path, unique, by_path))) == values


def test_a_pending_deletion_is_found_before_the_first_write(unique):
    store("secrets", f"{unique}/", {"kept": "1", "old": "2"})
    secrets.delete_secret(SecretId=f"{unique}/old")
    assert "line 2: " in failure("secret", "import", f"{unique}/", "-", given=b"new=1\nold=3\n")
    assert lockstep("secret", "export", f"{unique}/") == b"kept='1'\n"


def test_a_key_is_not_dropped_silently(unique):
    key = make_client("kms").create_key()["KeyMetadata"]["Arn"]
    assert "--key is only" in failure("parameter", "import", f"/{unique}", "-", "--type", "String", "--key", key)
    for kind in "parameter", "secret":
        for name, options in ("default", []), ("own", ["--key", key]):
            lockstep(kind, "import", f"/{unique}/{name}/", "-", *options, given=b"A=1")
            done = run(kind, "copy", f"/{unique}/{name}/", f"/{unique}/copy/", "--dry-run")
            assert done.returncode == 0 and (b"own KMS key" in done.stderr) == bool(options)


def test_a_json_secret_without_a_value_gets_one(unique):
    secrets.create_secret(Name=unique)
    assert b"warning" not in run("secret", "import", unique, "-", "--dry-run", given=b"A=1").stderr
    lockstep("secret", "import", unique, "-", given=b"A=1")
    assert secret(unique) == '{"A":"1"}'


def guard(layout, path, kind, user):
    """Stores the value `a` with one guard. Returns the statement of an identity policy that this guard needs."""
    is_parameter = layout == "parameters"
    name = {"parameters": f"{path}/a", "secrets": f"{path}a", "members": path}[layout]
    key = make_client("kms").create_key()["KeyMetadata"]["Arn"]
    tags = [{"Key": "restricted", "Value": "yes"}] if kind == "tag" else []
    if is_parameter:
        encryption = {"Type": "SecureString", "KeyId": key} if kind == "key" else {"Type": "String"}
        ssm.put_parameter(Name=name, Value="1", Tier="Advanced", Tags=tags, **encryption)
        arn = ssm.get_parameter(Name=name)["Parameter"]["ARN"]
    else:
        value = '{"a": "1"}' if layout == "members" else "1"
        arn = secrets.create_secret(Name=name, SecretString=value, Tags=tags, **({"KmsKeyId": key} if kind == "key" else {}))["ARN"]

    statement = {"Effect": "Deny", "Principal": "*", "Action": "ssm:*" if is_parameter else "secretsmanager:*", "Resource": arn,
                 "Condition": {"StringEquals": {"aws:username": user}}}
    document = json.dumps({"Version": "2012-10-17", "Statement": [statement]})
    if kind == "policy" and is_parameter:
        ssm.put_resource_policy(ResourceArn=arn, Policy=document)
    elif kind == "policy":
        secrets.put_resource_policy(SecretId=arn, ResourcePolicy=document)

    if kind == "key":
        return {"Effect": "Deny", "Action": "kms:*", "Resource": key}
    return {"Effect": "Deny", "Action": "*", "Resource": "*", "Condition": {"StringEquals": {"aws:ResourceTag/restricted": "yes"}}}


@LAYOUTS
@pytest.mark.parametrize("kind", ["key", "tag", "policy"])
def test_copy_carries_a_guard_or_names_it(layout, kind, unique, tmp_path):
    command, source = place(layout, f"/{unique}/source")
    plain, guarded = (place(layout, f"/{unique}/{name}")[1] for name in ("plain", "guarded"))
    variables = profile(tmp_path, unique, {"Effect": "Allow", "Action": "*", "Resource": "*"}, guard(layout, source, kind, unique))

    def is_readable(path):
        return run(command, "export", path, "--profile", "other", **variables).returncode == 0

    def copy(*words):
        done = run(command, "copy", source, *words)
        assert done.returncode == 0, done.stderr
        return [line for line in done.stderr.decode().splitlines() if "warning" in line]

    assert not is_readable(source)
    [warning] = copy(plain)
    assert is_readable(plain) and kind in warning and "not carried" in warning and plain in warning
    assert copy(guarded, "--with-guards") == []
    assert not is_readable(guarded) and stored(layout, guarded) == {"a": "1"}
    assert column("action", command, "copy", source, guarded, "--with-guards") == {"a": "unchanged"}

    # A copy that exists gets a guard only with --overwrite.
    assert "--overwrite" in failure(command, "copy", source, plain, "--with-guards")
    assert column("action", command, "copy", source, plain, "--with-guards", "--skip-existing") == {"a": "skip"}
    assert column("action", command, "copy", source, plain, "--with-guards", "--overwrite") == {"a": "update"}
    assert not is_readable(plain) and copy(plain) == []


@LAYOUTS
def test_copy_names_the_guards_that_it_cannot_see(layout, unique, tmp_path):
    command, source = place(layout, f"/{unique}/source")
    guard(layout, source, "tag", unique)
    released = ["ssm:GetParametersByPath", "ssm:PutParameter", "secretsmanager:ListSecrets", "secretsmanager:GetSecretValue",
                "secretsmanager:CreateSecret"]
    variables = profile(tmp_path, unique, {"Effect": "Allow", "Action": released, "Resource": "*"})
    done = run(command, "copy", source, place(layout, f"/{unique}/copy")[1], "--profile", "other", **variables)
    assert done.returncode == 0, done.stderr
    assert b"cannot see the source's tags" in done.stderr and b"cannot see the source's resource policy" in done.stderr
