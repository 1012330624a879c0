"""`lockstep parameter import` reads the files of settings_files.toml, and what `export` writes."""

import json
import pathlib
import re
import subprocess
import tomllib

import awkward_values as awkward
import pytest
from test_daily_commands import failure, lockstep, run
from test_environments import LAYOUTS, parameters, place, secret, store, stored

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


@LAYOUTS
def test_a_name_goes_to_the_one_that_is_the_same_variable(layout, unique):
    kind, path = place(layout, f"/{unique}/app")
    _, source = place(layout, f"/{unique}/source")
    store(layout, path, {"db/pass-word": "old"})
    assert "--overwrite" in failure(kind, "import", path, "-", given=b"DB_PASS_WORD=new")
    done = run(kind, "import", path, "-", "--overwrite", given=b"DB_PASS_WORD=new")
    assert b"DB_PASS_WORD goes to db/pass-word" in done.stderr and stored(layout, path) == {"db/pass-word": "new"}

    exported = lockstep(kind, "export", path, "--dialect", "sh")
    assert exported == b"db_pass_word='new'\n"
    lockstep(kind, "import", path, "-", "--overwrite", given=exported.replace(b"new", b"edited"))
    assert stored(layout, path) == {"db/pass-word": "edited"}

    store(layout, source, {"DB.PASS.WORD": "copied"})
    lockstep(kind, "copy", source, path, "--overwrite")
    assert stored(layout, path) == {"db/pass-word": "copied"}


@LAYOUTS
def test_a_second_name_for_a_variable_needs_exact_names(layout, unique):
    kind, path = place(layout, f"/{unique}")
    store(layout, path, {"proxy": "1"})
    error = failure(kind, "import", path, "-", "--overwrite", given=b"Proxy=2\nPROXY=2\n")
    assert "line 2: proxy and Proxy and PROXY would be the same variable" in error
    assert stored(layout, path) == {"proxy": "1"}
    done = run(kind, "import", path, "-", "--exact-names", given=b"PROXY=2\n")
    assert b"warning: proxy and PROXY" in done.stderr and stored(layout, path) == {"proxy": "1", "PROXY": "2"}
    assert "same variable" in failure(kind, "import", path, "-", "--overwrite", given=b"Proxy=3")


def test_a_file_with_both_names_of_a_variable_is_stored_as_it_is(unique):
    store("parameters", f"/{unique}", {"proxy": "1"})
    done = run("parameter", "import", f"/{unique}", "-", given=b"proxy=1\nPROXY=2\n")
    assert b"warning: proxy and PROXY" in done.stderr and parameters(f"/{unique}") == {"proxy": "1", "PROXY": "2"}


def test_names_outside_ascii_are_never_matched(unique):
    store("members", unique, {"é": "1"})
    done = run("secret", "import", unique, "-", "--overwrite", given="ü: 2".encode())
    assert b"warning: " in done.stderr and stored("members", unique) == {"é": "1", "ü": "2"}


@LAYOUTS
def test_an_export_without_a_dialect_has_the_names_of_0_3_0(layout, unique):
    values = {"2fa": "1", "db-host": "2", "db.host": "3", "db_host": "4", "server.port": "5"}
    kind, source = place(layout, f"/{unique}/from")
    _, destination = place(layout, f"/{unique}/to")
    store(layout, source, values)

    done = run(kind, "export", source)
    assert done.stdout == b"2fa='1'\ndb-host='2'\ndb.host='3'\ndb_host='4'\nserver.port='5'\n"
    assert b"warning: 2fa, db-host, db.host, server.port: a shell has no such variable" in done.stderr
    for path in source, destination:
        lockstep(kind, "import", path, "-", given=done.stdout)
        assert stored(layout, path) == values


def test_nested_yaml_goes_into_the_object_of_a_json_secret(unique):
    lockstep("secret", "put", unique, '{"db": {"password": "old", "port": 1, "ids": [1], "kept": 1.10}}')
    given = b"db:\n  password: new\n  port: 2\n  ids: [2, 3]\n  tls:\n    mode: full\n"
    assert "--overwrite" in failure("secret", "import", unique, "-", given=given)
    lockstep("secret", "import", unique, "-", "--overwrite", given=given)
    expected = '{"db": {"password": "new", "port": 2, "ids": [2,3], "kept": 1.10,"tls":{"mode":"full"}}}'
    assert secret(unique) == expected
    assert b"unchanged" in lockstep("secret", "import", unique, "-", given=given)
    assert "does not fit" in failure("secret", "import", unique, "-", "--overwrite", given=b"db:\n  port:\n    a: 1\n")
    assert secret(unique) == expected


def test_the_output_of_vault_keeps_its_types_in_a_json_secret(unique):
    lockstep("secret", "import", unique, "-", given=FILES["vault_version_2"]["text"].replace('"sample"', "[1]").encode())
    assert stored("members", unique) == {"VALUE": [1]}


def test_many_small_objects_are_rejected_while_they_are_parsed(unique):
    assert "keys and items" in failure("parameter", "import", f"/{unique}", "-", given=b'{"a":[' + b"{}," * 300_000 + b"{}]}")


def test_a_warning_names_the_lines_that_dialects_read_differently(unique):
    given = b"WORD=hunter2\nURL=db:${WORD}@db\nOWNER=`O'Neil`\nPLAIN='a b'"
    warned = run("parameter", "import", f"/{unique}", "-", given=given).stderr.decode()
    assert "line 2 (URL): read differently by sh, python, compose\n" in warned
    assert "line 3 (OWNER): read differently by sh, node\n" in warned
    assert "line 1" not in warned and "line 4" not in warned and "hunter2" not in warned
    assert parameters(f"/{unique}") == {"WORD": "hunter2", "URL": "db:${WORD}@db", "OWNER": "`O'Neil`", "PLAIN": "a b"}


@pytest.mark.parametrize(("dialect", "written", "value"), [
    ("sh", "a\\ 'b'\"$WORD\"${NONE:-c}", "a bsamplec"),
    ("node", "`{\"owner\": \"O'Neil\"}`", "{\"owner\": \"O'Neil\"}"),
    ("python", "'${WORD} $WORD \\''", "sample $WORD '"),
    ("compose", "$WORD $$ ${WORD} # comment", "sample $ sample"),
    ("compose", '"\\$a \\t\\d"', "$a \t\\d"),
    ("compose", "'$WORD\\''", "$WORD'"),
    ("chamber", '"it\'s\\!"', "it's!"),
])
def test_a_dialect_gives_a_line_its_meaning(dialect, written, value, unique):
    lockstep("parameter", "import", f"/{unique}", "-", "--dialect", dialect, given=f"WORD=sample\nVALUE={written}\n".encode())
    assert parameters(f"/{unique}") == {"WORD": "sample", "VALUE": value}


@pytest.mark.parametrize("dialect", ["sh", "python", "compose"])
def test_the_own_environment_is_never_expanded(dialect, unique):
    error = failure("parameter", "import", f"/{unique}", "-", "--dialect", dialect, given=b"A=${hunter2}", hunter2="x")
    assert "line 1: the value refers to a variable" in error and "hunter2" not in error


def test_an_export_names_what_a_reader_would_get_wrong(unique):
    store("parameters", f"/{unique}", {"a": "it's!", "b": "'\"`#"})
    done = run("parameter", "export", f"/{unique}")
    assert done.stdout.startswith(b'a="it\'s!"\n') and b"warning: b: read differently by node" in done.stderr
    assert "no way to quote the value of b" in failure("parameter", "export", f"/{unique}", "--dialect", "node")
    store("parameters", f"/{unique}", {"2fa": "x"})
    assert "2fa begins with a digit" in failure("parameter", "export", f"/{unique}", "--dialect", "sh")


@pytest.mark.parametrize(("codec", "named"), [("utf-16", ["UTF-16"]), ("utf-16-le", ["UTF-16LE"]),
                                              ("cp1252", ["WINDOWS-1252"]), ("utf-8", [])])
def test_put_names_a_foreign_encoding(codec, named, unique):
    done = run("secret", "put", unique, "-", given='{"name": "Jürgen"}'.encode(codec))
    assert done.returncode == 0 and re.findall(r"iconv -f (\S+)", done.stderr.decode()) == named
