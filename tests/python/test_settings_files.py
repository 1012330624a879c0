"""`lockstep parameter import` reads the files of settings_files.toml, and what `export` writes."""

import json
import pathlib
import subprocess
import tomllib

import awkward_values as awkward
import pytest
from test_daily_commands import failure, lockstep
from test_environments import LAYOUTS, parameters, place, store, stored

HERE = pathlib.Path(__file__).parent
FILES = tomllib.loads((HERE / "settings_files.toml").read_text())


def encodings(text):
    if "\r" in text:
        return [text.encode()]
    return [text.encode(), text.replace("\n", "\r\n").encode("utf-16"), text.replace("\n", "\r").encode()]


@pytest.mark.parametrize("name", FILES)
def test_the_command_reads_a_file(name, unique, tmp_path):
    case, file = FILES[name], tmp_path / "settings"
    for number, content in enumerate(encodings(case["text"])):
        file.write_bytes(content)
        path = f"/{unique}/{number}"
        if "values" in case:
            rows = json.loads(lockstep("parameter", "import", path, file, "-o", "json"))
            assert {row["name"]: "" for row in rows if row["action"] == "empty"} | parameters(path) == case["values"]
        else:
            error = failure("parameter", "import", path, file)
            assert f"{file}: line {case['line']}: " in error and case.get("error", "") in error and "hunter2" not in error
            assert not parameters(path)


@LAYOUTS
@pytest.mark.parametrize("form", ["env", "json", "yaml"])
def test_an_export_imports_to_the_same_values(layout, form, unique, tmp_path):
    rng = awkward.generator(layout, form)
    values = {f"Name_{number}": awkward.text(rng) for number in range(15)} | {"shell": "'$(echo x)`echo y`\r\n\\"}
    if form != "env":
        values |= {"db": "\0", "db/a.b-c": "~"}
    if layout == "members":
        values["empty"] = ""
    kind, source = place(layout, f"/{unique}/from")
    _, destination = place(layout, f"/{unique}/to")
    store(layout, source, values)

    file = tmp_path / "export"
    lockstep(kind, "export", source, "--format", form, "--out", file)
    assert file.stat().st_mode & 0o777 == 0o600
    lockstep(kind, "import", destination, file)
    assert stored(layout, destination) == values
    if form == "env":
        script = '. "$0"; printf "%s\\0" ' + " ".join(f'"${name}"' for name in values)
        assert subprocess.check_output(["sh", "-c", script, file]).decode().split("\0")[:-1] == list(values.values())


def test_a_json_secret_keeps_its_types_and_nesting(unique):
    values = {"port": 10**30 + 1, "text": "1", "db": {"hosts": ["a,b"]}, "a b": None}
    store("members", unique, values)
    exported = lockstep("secret", "export", unique, "--format", "json")
    for name in unique, f"{unique}/copy":
        lockstep("secret", "import", name, "-", given=exported)
        assert stored("members", name) == values


@pytest.mark.parametrize("content", [b'{"a+b@c": "1", "d=e": "2"}', b"a+b@c: 1\nd=e: 2\n"])
def test_a_folder_of_secrets_takes_all_their_names(content, unique):
    lockstep("secret", "import", f"{unique}/", "-", given=content)
    exported = json.loads(lockstep("secret", "export", f"{unique}/", "--format", "json"))
    assert exported == {"a+b@c": "1", "d=e": "2"}
