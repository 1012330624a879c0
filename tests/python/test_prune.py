"""`import --prune` and `copy --prune` delete what the source lacks, after a preview, in one atomic write."""

import json

import pytest
from test_daily_commands import failure, lockstep, run
from test_environments import LAYOUTS, column, parameters, place, profile, secret, secrets, ssm, store, stored
from test_value_changes import on_terminal

BEFORE = {"db/host": "1", "old": "hunter2", "port": "1"}


@LAYOUTS
@pytest.mark.parametrize("verb", ["import", "copy"])
def test_prune_deletes_what_the_source_lacks(layout, verb, unique, tmp_path):
    kind, path = place(layout, f"/{unique}/app")
    _, source = place(layout, f"/{unique}/source")
    _, sibling = place(layout, f"/{unique}/app2")
    values = {"DB_HOST": "1", "new": "2", "port": "2"}
    store(layout, path, BEFORE)
    store(layout, sibling, BEFORE)
    store(layout, source, values)
    (tmp_path / "file").write_text(json.dumps(values))
    words = [kind, verb, *([path, tmp_path / "file"] if verb == "import" else [source, path]), "--prune"]

    assert "--overwrite" in failure(*words, "--yes")
    actions = {"db/host": "unchanged", "new": "create", "old": "delete", "port": "update"}
    assert column("action", *words, "--overwrite", "--dry-run") == actions
    error = failure(*words, "--overwrite")
    assert "--yes" in error and "old" in error and "hunter2" not in error
    assert stored(layout, path) == BEFORE

    assert column("action", *words, "--overwrite", "--yes") == actions
    assert stored(layout, path) == {"db/host": "1", "new": "2", "port": "2"}
    assert stored(layout, sibling) == BEFORE
    assert set(column("action", *words).values()) == {"unchanged"}


def test_a_pruned_secret_can_be_restored(unique):
    store("secrets", f"{unique}/", BEFORE)
    secrets.create_secret(Name=f"{unique}/without-value")
    lockstep("secret", "import", f"{unique}/", "-", "--prune", "--yes", given=b"port=1")
    assert stored("secrets", f"{unique}/") == {"port": "1"}
    secrets.restore_secret(SecretId=f"{unique}/old")
    assert secret(f"{unique}/old") == "hunter2"


@pytest.mark.parametrize("meanwhile", ["nothing", "decline", "update", "create", "recreate", "source"])
def test_only_the_confirmed_changes_are_made(meanwhile, unique):
    path, source = f"/{unique}/app", f"/{unique}/source"
    store("parameters", path, BEFORE)
    store("parameters", source, {"port": "1"})
    with on_terminal("parameter", "copy", source, path, "--prune", code=int(meanwhile != "nothing")) as terminal:
        terminal.expect(b"[y/N]")
        if meanwhile == "recreate":
            ssm.delete_parameter(Name=f"{path}/old")
        written = {"update": f"{path}/old", "recreate": f"{path}/old", "create": f"{path}/new", "source": f"{source}/old"}
        if meanwhile in written:
            ssm.put_parameter(Name=written[meanwhile], Value="theirs", Type="SecureString", Overwrite=True)
        expected = {"port": "1"} if meanwhile == "nothing" else parameters(path)
        terminal.type(b"n\n" if meanwhile == "decline" else b"y\n")
    assert b"for good" in terminal.shown and parameters(path) == expected


@pytest.mark.parametrize("layout", ["parameters", "secrets"])
def test_a_denied_deletion_changes_nothing(layout, unique, tmp_path):
    kind, path = place(layout, f"/{unique}")
    store(layout, path, BEFORE)
    arns = ["arn:aws:ssm:*:*:parameter/*/old", "arn:aws:secretsmanager:*:*:secret:*/old-*"]
    deny = {"Effect": "Deny", "Action": ["ssm:DeleteParameter", "secretsmanager:DeleteSecret"], "Resource": arns}
    variables = profile(tmp_path, unique, {"Effect": "Allow", "Action": "*", "Resource": "*"}, deny)
    error = failure(kind, "import", path, "-", "--prune", "--yes", "--profile", "other", given=b"new=1", **variables)
    assert f"/{unique}/old: AccessDeniedException" in error
    assert stored(layout, path) == BEFORE


@LAYOUTS
@pytest.mark.parametrize("text", [b"", b"# nothing\n", b"{}", b"renamed=\n"])
def test_a_source_without_values_deletes_nothing(layout, text, unique):
    kind, path = place(layout, f"/{unique}/app")
    store(layout, path, BEFORE)
    failure(kind, "import", path, "-", "--prune", "--yes", given=text)
    assert "no values" in failure(kind, "copy", place(layout, f"/{unique}/typo")[1], path, "--prune", "--yes")
    assert stored(layout, path) == BEFORE


def test_an_empty_setting_stops_a_prune_only_if_its_parameter_exists(unique):
    store("parameters", f"/{unique}", BEFORE)
    words = ["parameter", "import", f"/{unique}", "-", "--prune", "--yes", "--overwrite"]
    assert "cannot become empty" in failure(*words, given=b"port=1\nold=")
    done = run(*words, given=b"port=1\nunused=")
    assert done.returncode == 0 and b"warning: unused: empty, and not stored" in done.stderr
    assert parameters(f"/{unique}") == {"port": "1"}


def test_a_copy_never_prunes_its_source(unique):
    store("parameters", f"/{unique}", BEFORE)
    assert "part of the source" in failure("parameter", "copy", f"/{unique}/db", f"/{unique}", "--prune", "--yes")
    assert run("parameter", "copy", f"/{unique}", f"/{unique}2", "--prune", "--only", "port").returncode == 2
    assert parameters(f"/{unique}") == BEFORE


def test_a_prune_is_never_split_into_batches(unique):
    store("parameters", f"/{unique}", BEFORE)
    given = json.dumps({f"N{number}": "1" for number in range(1000)}).encode()
    assert "one atomic write" in failure("parameter", "import", f"/{unique}", "-", "--prune", "--yes", given=given)
    assert parameters(f"/{unique}") == BEFORE
