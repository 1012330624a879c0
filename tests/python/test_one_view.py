"""`exec`, `render`, `export` and `compare` never see half of a change. Writers call one node, and readers another."""

import json
import os
import subprocess
import threading

import pytest
from test_daily_commands import PROGRAM, VARIABLES, failure, lockstep, run
from test_environments import place, profile, secrets, store
from waiting import SECONDS_MAX, wait_for

READER = {"AWS_ENDPOINT_URL": os.environ["LOCKSTEP_READER_ENDPOINT"]}
OLDER = {"AWS_ENDPOINT_URL": os.environ["LOCKSTEP_OLDER_ENDPOINT"]}
WARNING = b"were read one by one"
#: Enough for several pages and calls.
NAMES = [f"N{number}" for number in range(25)]
CHANGES = 6


def import_all(kind, path, names, value, **variables):
    lockstep(kind, "import", path, "-", "--overwrite", given=json.dumps(dict.fromkeys(names, value)).encode(), **variables)


def reads_during(change, read):
    """Returns what `read` has seen while `change` was called with 1 to CHANGES."""
    seen = []

    def write():
        for number in range(1, CHANGES + 1):
            change(number)
            # A slow reader would otherwise miss most changes.
            reads = len(seen)
            wait_for(lambda reads=reads: len(seen) > reads)

    writer = threading.Thread(target=write, daemon=True)
    writer.start()
    while writer.is_alive():
        seen.append(read())
    return [*seen, read()]


def test_an_import_below_exec_follow_causes_one_restart(unique, tmp_path):
    names = [f"V_{number}" for number in range(150)]
    # An import is split if the node needs three seconds to prepare it. A starved one needs that long for so many SecureStrings.
    lockstep("parameter", "import", f"/{unique}", "-", "--type", "String", given=json.dumps(dict.fromkeys(names, "old")).encode())
    # One line for each start, with its distinct values and their numbers.
    script = "echo $(env | sed -n 's/^V_[0-9]*=//p' | sort | uniq -c) >> starts; exec sleep 600"
    command = [PROGRAM, "exec", "--follow", "--path", f"/{unique}", "--", "sh", "-c", script]

    def starts():
        return (tmp_path / "starts").read_text().splitlines()

    with subprocess.Popen(command, env={**os.environ, **VARIABLES, **READER}, cwd=tmp_path, stdin=subprocess.DEVNULL) as following:
        try:
            wait_for(starts)
            # The second import shows that the first has caused no late restart.
            for value in "new", "newest":
                import_all("parameter", f"/{unique}", names, value)
                wait_for(starts, lambda lines, value=value: f"150 {value}" in lines)
        finally:
            following.terminate()
            following.wait(SECONDS_MAX)
    assert starts() == ["150 old", "150 new", "150 newest"]


@pytest.mark.parametrize("reader", ["exec", "render", "export", "export-by-path", "export-secrets", "compare"])
def test_a_reader_sees_all_of_a_change_or_none(reader, unique, tmp_path):
    kind, path = place("secrets" if reader == "export-secrets" else "parameters", f"/{unique}")
    names = [f"{folder}/{folder}{name}" for folder in "AB" for name in NAMES]
    variables = dict(READER)
    if reader == "export-by-path":
        statement = {"Effect": "Allow", "Action": "ssm:GetParametersByPath", "Resource": "*"}
        variables |= profile(tmp_path, unique, statement)

    def read():
        if reader == "exec":
            words = ["exec", "--path", f"{path}/A", "--path", f"{path}/B", "--", "printenv", *(name[2:] for name in names)]
            return lockstep(*words, **variables).decode().split()
        if reader == "render":
            template = " ".join(f"{{{{ssm-secure:{path}/{name}}}}}" for name in names)
            return lockstep("render", "-", given=template.encode(), **variables).decode().split()
        if reader == "compare":
            rows = json.loads(lockstep(kind, "compare", path, f"{path}-none", "--show-values", "-o", "json", **variables))
            return [row["from"]["value"] for row in rows]
        options = ["--profile", "other"] if reader == "export-by-path" else []
        return list(json.loads(lockstep(kind, "export", path, "--format", "json", *options, **variables)).values())

    import_all(kind, path, names, "0")
    seen = reads_during(lambda number: import_all(kind, path, names, str(number)), read)
    assert [values for values in seen if values != [values[0]] * len(names)] == []
    assert len({values[0] for values in seen}) > 2 and seen[-1][0] == str(CHANGES)


@pytest.mark.parametrize("layout", ["parameters", "secrets"])
def test_an_export_has_the_names_that_belong_to_its_values(layout, unique):
    kind, path = place(layout, f"/{unique}")

    def grow(count):
        import_all(kind, path, NAMES[:count + 1], str(count + 1))

    def read():
        done = run(kind, "export", path, "--format", "json", **READER)
        assert done.returncode == 0, done.stderr
        return None if WARNING in done.stderr else list(json.loads(done.stdout).values())

    grow(0)
    seen = [values for values in reads_during(grow, read) if values]
    assert [values for values in seen if set(values) != {str(len(values))}] == []
    assert len(seen[-1]) == CHANGES + 1


def test_exec_needs_only_the_permissions_of_its_reads(unique, tmp_path):
    store("parameters", f"/{unique}", {"a": "1"})
    store("members", unique, {"b": "2"})
    store("members", f"{unique}-denied", {"c": "3"})
    variables = profile(
        tmp_path, unique,
        {"Effect": "Allow", "Action": "ssm:GetParametersByPath", "Resource": f"arn:aws:ssm:*:*:parameter/{unique}"},
        {"Effect": "Allow", "Action": "secretsmanager:GetSecretValue", "Resource": secrets.describe_secret(SecretId=unique)["ARN"]},
    )
    words = ["exec", "--profile", "other", "--path", f"/{unique}", "--secret", unique]
    assert lockstep(*words, "--", "printenv", "A", "B", **variables) == b"1\n2\n"
    assert f"{unique}-denied: AccessDenied" in failure(*words, "--secret", f"{unique}-denied", "--", "echo", "ran", **variables)


def test_values_above_the_limit_are_read_with_a_warning(unique):
    values = {f"N{number}": "x" * 65_000 for number in range(260)}
    store("secrets", f"{unique}/", values)
    template = "".join(f"{{{{resolve:secretsmanager:{unique}/{name}}}}}" for name in values).encode()
    exported, rendered = run("secret", "export", f"{unique}/", "--format", "json"), run("render", "-", given=template)
    assert WARNING in exported.stderr and WARNING in rendered.stderr
    assert json.loads(exported.stdout) == values and len(rendered.stdout) == 260 * 65_000


def test_an_older_node_is_read_by_single_calls(unique):
    for kind, path in ("parameter", f"/{unique}"), ("secret", f"{unique}/"):
        import_all(kind, path, NAMES, "1", **OLDER)
        done = run(kind, "export", path, "--format", "json", **OLDER)
        assert (json.loads(done.stdout), done.stderr) == (dict.fromkeys(NAMES, "1"), b"")

    done = run("exec", "--path", f"/{unique}", "--secret", f"{unique}/N0", "--", "printenv", *NAMES, **OLDER)
    assert (done.stdout, done.stderr) == (b"1\n" * len(NAMES), b"")
    template = f"{{{{ssm-secure:/{unique}/N1}}}} {{{{resolve:secretsmanager:{unique}/N1}}}}"
    assert lockstep("render", "-", given=template.encode(), **OLDER) == b"1 1"
