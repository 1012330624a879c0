"""`lockstep secret`, `parameter` and `key`, and `exec` and `render` with --follow. AWS's Encryption SDK checks the files."""

import base64
import json
import os
import pty
import signal
import stat
import subprocess
import sys

import pytest
from aws_cryptographic_material_providers.mpl import AwsCryptographicMaterialProviders, models
from aws_cryptographic_material_providers.mpl.config import MaterialProvidersConfig
from aws_encryption_sdk import EncryptionSDKClient, StrictAwsKmsMasterKeyProvider
from aws_encryption_sdk.identifiers import AlgorithmSuite
from conftest import ENDPOINT, REGION, make_client
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from waiting import SECONDS_MAX, wait_for

PROGRAM = os.environ["LOCKSTEP_TEST_PROGRAM"]
VARIABLES = {"AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION, "VISUAL": ""}
BOTH = pytest.mark.parametrize("kind", ["secret", "parameter"])


def run(*words, given=b"", **variables):
    environment = {**os.environ, **VARIABLES, **variables}
    return subprocess.run([PROGRAM, *map(str, words)], env=environment, input=given, capture_output=True, timeout=SECONDS_MAX)


def lockstep(*words, **more):
    done = run(*words, **more)
    assert done.returncode == 0, done.stderr
    return done.stdout


def failure(*words, **more):
    done = run(*words, **more)
    assert (done.returncode, done.stdout) == (1, b""), done
    return done.stderr.decode()


@pytest.fixture
def start():
    started = []

    def start(*words):
        started.append(subprocess.Popen([PROGRAM, *map(str, words)], env={**os.environ, **VARIABLES}, start_new_session=True))
        return started[-1]

    yield start
    for process in (process for process in started if process.poll() is None):
        os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@BOTH
def test_a_value_has_its_bytes_and_versions(kind, unique, tmp_path):
    name, first, second = f"/{unique}/db", '{"user": "änn", "port": 1.10}\r\n'.encode(), b'{"port": 1.10, "user": "bob"}'
    lockstep(kind, "put", name, "-", "--description", "first", given=first)
    assert lockstep(kind, "get", name) == first
    (tmp_path / "value").write_bytes(second)
    newest = json.loads(lockstep(kind, "put", name, "--file", tmp_path / "value", "-o", "json"))["version"]
    assert [lockstep(kind, "get", name, "--field", field) for field in ("user", "port")] == [b"bob", b"1.10"]
    assert "It has: port, user" in failure(kind, "get", name, "--field", "password")
    versions = [entry["version"] for entry in json.loads(lockstep(kind, "history", name, "-o", "json"))]
    assert versions[1:] == [newest]
    assert lockstep(kind, "get", name, "--at", versions[0]) == first
    assert lockstep(kind, "diff", name).decode().splitlines()[3:] == [' "port": 1.10', '-"user": "änn"', '+"user": "bob"']
    expected = {"name": name, "from": versions[0], "to": newest, "diff": lockstep(kind, "diff", name).decode()}
    assert json.loads(lockstep(kind, "diff", name, "-o", "json")) == expected
    listed = json.loads(lockstep(kind, "list", f"/{unique}/", "-o", "json"))
    assert [(entry["name"], entry["description"]) for entry in listed] == [(name, "first")]
    assert "--yes" in failure(kind, "delete", name)
    assert lockstep(kind, "get", name) == second
    lockstep(kind, "delete", name, "-y")
    assert name in failure(kind, "get", name)


@BOTH
def test_bad_input_stores_nothing(kind, unique):
    assert "empty" in failure(kind, "put", unique, "-")
    assert "no terminal" in failure(kind, "put", unique)
    assert "65536 bytes" in failure(kind, "put", unique, "--file", "/dev/zero")
    assert "standard input has more than" in failure(kind, "put", unique, "-", given=b"x" * 65_537)
    assert "NotFound" in failure(kind, "get", unique)


def test_only_a_secret_can_be_binary_and_a_parameter_keeps_its_type(unique):
    lockstep("secret", "put", unique, "-", given=b"\xff\x00")
    assert lockstep("secret", "get", unique) == b"\xff\x00"
    assert make_client("secretsmanager").get_secret_value(SecretId=unique)["SecretBinary"] == b"\xff\x00"
    assert "UTF-8" in failure("parameter", "put", unique, "-", given=b"\xff")
    for name, options, kind in [(f"{unique}-a", [], "SecureString"), (f"{unique}-b", ["--type", "String"], "String")]:
        lockstep("parameter", "put", name, "1", *options)
        lockstep("parameter", "put", name, "2")
        found = make_client("ssm").get_parameter(Name=name, WithDecryption=True)["Parameter"]
        assert (found["Type"], found["Value"]) == (kind, "2")


@BOTH
def test_an_edit_is_stored_unless_it_is_broken_or_late(kind, unique):
    def kept(editor, reason):
        message = failure(kind, "edit", unique, EDITOR=editor)
        assert reason in message
        path = message.split("your edit is kept in ")[1].split()[0]
        assert stat.S_IMODE(os.stat(os.path.dirname(path)).st_mode) == 0o700
        os.remove(path)
        os.rmdir(os.path.dirname(path))

    lockstep(kind, "put", unique, '{"a": 1}')
    lockstep(kind, "edit", unique, EDITOR=r"sed -i 's/1}/2}\n/'")
    assert lockstep(kind, "get", unique) == b'{"a": 2}'
    kept("sed -i 's/}/,}/'", "line 1 column 9")
    kept(f"'{PROGRAM}' {kind} put {unique} other; sed -i s/2/3/", "meanwhile")
    assert lockstep(kind, "get", unique) == b"other"


def test_an_error_without_a_message_ends_with_its_code(unique):
    assert failure("parameter", "get", f"/{unique}") == f"lockstep: /{unique}: ParameterNotFound\n"
    assert failure("render", "-", given=b"{{ssm:/%s}}" % unique.encode()).endswith(": ParameterNotFound\n")


def test_a_deleted_secret_is_restored(unique):
    command = f"`lockstep secret restore {unique}`"
    assert "NotFound" in failure("secret", "restore", unique)
    lockstep("secret", "put", unique, "first")
    assert command in run("secret", "delete", unique, "-y").stderr.decode()
    assert command in failure("secret", "put", unique, "second")
    lockstep("secret", "restore", unique)
    assert lockstep("secret", "get", unique) == b"first"


def test_a_large_parameter_names_the_option_for_its_tier(unique):
    assert "--tier Advanced" in failure("parameter", "put", unique, "-", given=b"x" * 5000)


@BOTH
def test_a_terminal_offers_to_edit_broken_json_again(kind, unique):
    lockstep(kind, "put", unique, '{"a": 1}')
    # The first run adds a comma, and the second removes it.
    variables = {**os.environ, **VARIABLES, "EDITOR": "sed -i -e 's/1,}/2}/' -e 's/1}/1,}/'"}
    screen, terminal = pty.openpty()
    with open(screen, "r+b", buffering=0) as user, open(terminal, "rb"):
        user.write(b"y\n")
        subprocess.run([PROGRAM, kind, "edit", unique], env=variables, stdin=terminal, stderr=terminal, timeout=SECONDS_MAX, check=True)
    assert lockstep(kind, "get", unique) == b'{"a": 2}'


@pytest.fixture
def key(unique):
    return lockstep("key", "create", unique).decode().strip()


SUITES = pytest.mark.parametrize("suite", [
    AlgorithmSuite.AES_256_GCM_HKDF_SHA512_COMMIT_KEY, AlgorithmSuite.AES_256_GCM_HKDF_SHA512_COMMIT_KEY_ECDSA_P384])


@SUITES
def test_a_message_without_frames_is_printed_only_if_all_of_it_is_authentic(key, suite, monkeypatch):
    monkeypatch.setenv("AWS_ENDPOINT_URL", ENDPOINT)
    provider = StrictAwsKmsMasterKeyProvider(key_ids=[key])
    for plain in (b"", os.urandom(200_000)):
        message, _ = EncryptionSDKClient().encrypt(source=plain, key_provider=provider, algorithm=suite, frame_length=0)
        assert lockstep("key", "decrypt", given=message) == plain

    # `failure` checks that nothing is printed.
    length_at = message.index(len(plain).to_bytes(8))
    for at, cause in (length_at - 1, "damaged"), (length_at, "up to"), (length_at + 4, "truncated"), (150_000, "damaged"), (-1, "damaged"):
        changed = bytearray(message)
        changed[at] ^= 0x40
        assert cause in failure("key", "decrypt", given=changed)
    assert "truncated" in failure("key", "decrypt", given=message[:-1])
    assert "after the end" in failure("key", "decrypt", given=message + b"\0")


@SUITES
@pytest.mark.parametrize("frame_length", [0, 4096])
def test_a_required_context_must_be_given(key, suite, frame_length):
    library = AwsCryptographicMaterialProviders(config=MaterialProvidersConfig())
    keyring = library.create_aws_kms_keyring(models.CreateAwsKmsKeyringInput(kms_key_id=key, kms_client=make_client("kms")))
    default = library.create_default_cryptographic_materials_manager(
        models.CreateDefaultCryptographicMaterialsManagerInput(keyring=keyring))
    manager = library.create_required_encryption_context_cmm(
        models.CreateRequiredEncryptionContextCMMInput(required_encryption_context_keys=["tenant", "app"], underlying_cmm=default))
    context = {"tenant": "münchen", "app": "shop", "stored": "1"}
    message, _ = EncryptionSDKClient().encrypt(
        source=b"text", materials_manager=manager, encryption_context=context, algorithm=suite, frame_length=frame_length)

    decrypt = ["key", "decrypt", "--context", "tenant=münchen"]
    assert lockstep(*decrypt, "--context", "app=shop", given=message) == b"text"
    assert lockstep(*decrypt, "--context", "app=shop", "--context", "stored=1", given=message) == b"text"
    assert "needs --context" in failure("key", "decrypt", given=message)
    assert "needs a further --context" in failure(*decrypt, given=message)
    assert "does not have app=bank" in failure(*decrypt, "--context", "app=bank", given=message)
    assert "other=1" in failure(*decrypt, "--context", "app=shop", "--context", "other=1", given=message)


def test_the_encryption_sdk_opens_our_files_and_we_open_its(key, unique, tmp_path, monkeypatch):
    monkeypatch.setenv("AWS_ENDPOINT_URL", ENDPOINT)
    sdk, provider, plain = EncryptionSDKClient(), StrictAwsKmsMasterKeyProvider(key_ids=[key]), os.urandom(200_000)
    for length in (0, 65_536, len(plain)):
        ours = lockstep("key", "encrypt", unique, "--context", "é=1", "--context", "a=b=c", given=plain[:length])
        opened, header = sdk.decrypt(source=ours, key_provider=provider)
        assert (opened, header.encryption_context) == (plain[:length], {"a": "b=c", "é": "1"})
    for suite in (AlgorithmSuite.AES_256_GCM_HKDF_SHA512_COMMIT_KEY, AlgorithmSuite.AES_256_GCM_HKDF_SHA512_COMMIT_KEY_ECDSA_P384):
        theirs, _ = sdk.encrypt(source=plain, key_provider=provider, algorithm=suite)
        assert lockstep("key", "decrypt", "--key", unique, given=theirs) == plain
        (tmp_path / "out").write_text("before")
        assert "damaged" in failure("key", "decrypt", "--out", tmp_path / "out", given=theirs[:-1] + bytes([theirs[-1] ^ 1]))
        assert [path.read_text() for path in tmp_path.iterdir()] == ["before"]
    assert "does not have a=x" in failure("key", "decrypt", "--context", "a=x", given=ours)
    lockstep("key", "create", f"{unique}-other")
    assert "IncorrectKey" in failure("key", "decrypt", "--key", f"{unique}-other", given=ours)
    assert "exists" in failure("key", "create", unique)
    assert {"id": key.split("/")[1], "aliases": [f"alias/{unique}"]} in json.loads(lockstep("key", "list", "-o", "json"))


def test_a_large_file_needs_little_memory(key, tmp_path):
    # A child's peak includes that of its parent at the fork, so a small process starts the program.
    measure = "import resource, subprocess, sys; subprocess.run(sys.argv[1:], check=True); print(resource.getrusage(-1).ru_maxrss)"
    # The peak also includes the program's own pages, which depend on the build. So a small file is the baseline.
    peaks = {"encrypt": [], "decrypt": []}
    for size in (1 << 20, 100 << 20):
        with open(tmp_path / "plain", "wb") as plain:
            plain.truncate(size)
        for words in (["encrypt", key, "plain", "--out", "sealed"], ["decrypt", "sealed", "--out", "plain"]):
            command = [sys.executable, "-c", measure, PROGRAM, "key", *words]
            peaks[words[0]].append(int(subprocess.check_output(command, env={**os.environ, **VARIABLES}, cwd=tmp_path)))
    assert all(large - small < 48 * 1024 for small, large in peaks.values()), peaks
    assert (tmp_path / "plain").stat().st_size == 100 << 20 < (tmp_path / "sealed").stat().st_size
    for path in tmp_path.iterdir():
        path.unlink()


def test_others_verify_a_signature(unique, tmp_path):
    arn, message = lockstep("key", "create", unique, "--spec", "ECC_NIST_P256").decode().strip(), b"m" * 100_000
    signature = lockstep("key", "sign", unique, given=message)
    public = serialization.load_der_public_key(make_client("kms").get_public_key(KeyId=arn)["PublicKey"])
    public.verify(base64.b64decode(signature), message, ec.ECDSA(hashes.SHA256()))
    for saved in (signature, b"\xef\xbb\xbf" + signature.replace(b"\n", b"\r\n\r\n"), base64.b64decode(signature)):
        (tmp_path / "signature").write_bytes(saved)
        lockstep("key", "verify", unique, "--signature", tmp_path / "signature", given=message)
    assert "not valid" in failure("key", "verify", unique, "--signature", tmp_path / "signature", given=b"other")


def test_exec_takes_secrets(unique):
    lockstep("secret", "put", f"{unique}/db", '{"pass-word": "s", "port": 1}')
    lockstep("secret", "put", f"api/{unique}", "plain")
    printed = lockstep("exec", "--secret", f"{unique}/db", "--secret", f"api/{unique}", "--", "env").decode().splitlines()
    assert {"PASS_WORD=s", "PORT=1", f"API_{unique.upper().replace('-', '_')}=plain"} <= set(printed)
    lockstep("secret", "put", f"{unique}/db", '{"ld_preload": "/tmp/x.so"}')
    assert "--allow-variable LD_PRELOAD" in failure("exec", "--secret", f"{unique}/db", "--", "env")
    assert "no parameters below" in failure("exec", "--require", "--path", f"/{unique}", "--", "env")


@pytest.mark.parametrize("options, expected", [([], ["1 a", "2 a", "2 b"]), (["--signal", "USR1"], ["1 a", "signal", "signal"])])
def test_exec_follows_changes(unique, tmp_path, start, options, expected):
    log = tmp_path / "log"
    lockstep("parameter", "put", f"/{unique}/port", "1")
    lockstep("secret", "put", unique, '{"user": "a"}')
    script = f"trap 'echo signal >> {log}' USR1; trap 'exit 7' TERM; echo $PORT $USER >> {log}; while :; do sleep 0.05; done"
    process = start("exec", "--follow", *options, "--path", f"/{unique}", "--secret", unique, "--", "sh", "-c", script)
    wait_for(lambda: log.read_text().splitlines() == expected[:1])
    lockstep("parameter", "put", f"/{unique}/port", "2")
    wait_for(lambda: log.read_text().splitlines() == expected[:2])
    lockstep("secret", "put", unique, '{"user": "b"}')
    wait_for(lambda: log.read_text().splitlines() == expected)
    process.terminate()
    assert process.wait(SECONDS_MAX) == 7


def test_render_follows_changes_and_repeats_a_failed_reload(unique, tmp_path, start):
    template, out, loaded, ready = (tmp_path / name for name in ("template", "out", "loaded", "ready"))
    template.write_text(f"{{{{ssm-secure:/{unique}/a}}}} {{{{resolve:secretsmanager:{unique}}}}}")
    lockstep("parameter", "put", f"/{unique}/a", "1")
    lockstep("secret", "put", unique, "x")
    assert "template" in failure("render", template, "--out", template)
    reload = f"touch {tmp_path}/tried; test -e {ready} && cp {out} {loaded}"
    process = start("render", template, "--out", out, "--follow", "--exec", reload)
    wait_for((tmp_path / "tried").exists)
    assert stat.S_IMODE(out.stat().st_mode) == 0o600
    ready.touch()
    wait_for(lambda: loaded.read_text() == "1 x")
    out.chmod(0o640)
    lockstep("parameter", "put", f"/{unique}/a", "2")
    wait_for(lambda: loaded.read_text() == "2 x")
    lockstep("secret", "put", unique, "y")
    wait_for(lambda: loaded.read_text() == "2 y")
    assert stat.S_IMODE(out.stat().st_mode) == 0o640
    process.terminate()
    assert process.wait(SECONDS_MAX) == 0


def test_help_has_examples_and_other_tools_words_get_a_tip():
    assert b"Example:\n  lockstep parameter get /" in lockstep("parameter", "get", "-h")
    for typed, meant in [("run -- npm start", "exec"), ("set A=1", "parameter put"), ("secrets", "secret"),
                         ("secret set db", "secret put"), ("parameter set /a 1", "parameter put")]:
        done = run(*typed.split())
        assert done.returncode == 2 and f"use `lockstep {meant}" in done.stderr.decode(), done.stderr
        assert b"similar" not in done.stderr


def test_help_fits_a_terminal_and_shells_complete(tmp_path):
    for words in ([], ["exec"], ["secret", "put"], ["operator"]):
        assert max(map(len, lockstep(*words, "--help", COLUMNS="80").decode().splitlines())) <= 80
    complete = 'eval "$(cat)"; COMP_WORDS=(lockstep secret hi); COMP_CWORD=2; _lockstep lockstep hi secret; echo "${COMPREPLY[@]}"'
    assert subprocess.check_output(["bash", "-c", complete], input=lockstep("completions", "bash")) == b"history\n"
    lockstep("man", tmp_path)
    assert "byte for byte" in (tmp_path / "lockstep-secret-get.1").read_text()
