"""Generated values and lines go through `export`, `import` and the real readers of .env files."""

import json
import os
import re
import string
import subprocess

import awkward_values as awkward
import dotenv
import pytest
from test_daily_commands import lockstep, run
from test_environments import store, stored

#: The pieces of a line as a person may write it. WORD is set by the first line of each file.
SYNTAX = ["'", '"', "`", "\\", "\\n", "\\t", "\\\\", "\\'", '\\"', "\\$", "$", "$$", "$WORD", "${WORD}", "${NONE:-x}", "#", " #", " ",
          "=", ":", "!", "é", "a", "b", "1"]


def read_by_sh(file, names):
    script = '. "$0"; printf "%s\\0" ' + " ".join(f'"${name}"' for name in names)
    done = subprocess.run(["/bin/sh", "-c", script, file], capture_output=True, check=True, env={"PATH": ""}, cwd=file.parent)
    assert not done.stderr
    return dict(zip(names, done.stdout.decode().split("\0")[:-1], strict=True))


def read_by_node(file, _names):
    script = "console.log(JSON.stringify(require('dotenv').parse(require('fs').readFileSync(process.argv[1]))))"
    environment = {**os.environ, "NODE_PATH": os.environ["LOCKSTEP_TEST_NODE_MODULES"]}
    return json.loads(subprocess.check_output([os.environ["LOCKSTEP_TEST_NODE"], "-e", script, file], env=environment))


def read_by_python(file, _names):
    return dotenv.dotenv_values(file)


def read_by_compose(file, _names):
    project = {"services": {"app": {"image": "app", "env_file": str(file)}}}
    # `config` needs no daemon, and must not find the machine's own.
    environment = {"DOCKER_CONFIG": str(file.parent), "DOCKER_HOST": "unix:///nonexistent"}
    command = [os.environ["LOCKSTEP_TEST_COMPOSE"], "--project-name", "test", "--file", "-", "config", "--format", "json"]
    printed = subprocess.check_output(command, input=json.dumps(project).encode(), env=environment, cwd=file.parent)

    # It prints a Compose file, which has `$$` for `$`.
    return {name: value.replace("$$", "$") for name, value in json.loads(printed)["services"]["app"]["environment"].items()}


READERS = {"sh": read_by_sh, "node": read_by_node, "python": read_by_python, "compose": read_by_compose}
DIALECTS = pytest.mark.parametrize("dialect", READERS)


def read(dialect, file, names):
    values = READERS[dialect](file, names)
    return {name: values.get(name) for name in names}


def generated_values(rng):
    """Passwords with the characters of GetRandomPassword, and awkward text."""
    passwords = ["".join(rng.choices(string.ascii_letters + string.digits + string.punctuation, k=32)) for _ in range(60)]
    texts = [awkward.text(rng) for _ in range(60)] + ["".join(rng.choices(SYNTAX, k=rng.randint(1, 4))) for _ in range(60)]
    return {f"V{number}": value for number, value in enumerate([*passwords, *texts, "it's!", "ends\\", ""])}


@DIALECTS
def test_a_program_reads_the_export_for_its_dialect(dialect, unique, tmp_path):
    values, file = generated_values(awkward.generator(dialect)), tmp_path / "export.env"
    while True:
        lockstep("secret", "put", unique, "-", given=json.dumps(values).encode())
        done = run("secret", "export", unique, "--dialect", dialect, "--out", file)
        if done.returncode == 0:
            break

        # Only npm's dotenv lacks escapes. Single quotes hold everything but these.
        [name] = re.findall(r"no way to quote the value of (\w+)", done.stderr.decode())
        assert dialect == "node" and re.search(r"['\r]|\\\Z", values.pop(name))

    assert len(values) > 120 and read(dialect, file, values) == values
    lockstep("secret", "import", f"{unique}/back", file, "--dialect", dialect)
    assert stored("members", f"{unique}/back") == values


@DIALECTS
def test_a_program_reads_every_line_of_a_plain_export_that_has_no_warning(dialect, unique, tmp_path):
    values, file = generated_values(awkward.generator("plain", dialect)), tmp_path / "export.env"
    store("members", unique, values)
    done = run("secret", "export", unique, "--out", file)
    warnings = re.findall(r"warning: (.*): read differently by (.*?)\.", done.stderr.decode())
    warned = {name for names, dialects in warnings if dialect in dialects.split(", ") for name in names.split(", ")}
    assert done.returncode == 0 and len(warned) < (1 if dialect == "sh" else len(values) / 2)

    # A line that a program misreads can take the next ones with it.
    values = {name: value for name, value in values.items() if name not in warned}
    store("members", f"{unique}/rest", values)
    lockstep("secret", "export", f"{unique}/rest", "--out", file)
    assert read(dialect, file, values) == values


@DIALECTS
def test_an_import_reads_a_file_as_the_program_does(dialect, unique, tmp_path):
    rng, file = awkward.generator("lines", dialect), tmp_path / "written.env"
    lines = {"WORD": "sample"}
    for number in range(60):
        quote = rng.choice(["", "'", '"', '"'])
        lines[f"V{number}"] = quote + "".join(rng.choices(SYNTAX, k=rng.randint(1, 3))) + quote + rng.choice(["", " # note"])

    # An import may reject a line. What it accepts must have the program's meaning.
    while True:
        file.write_text("".join(f"{name}={written}\n" for name, written in lines.items()))
        done = run("secret", "import", unique, file, "--dialect", dialect)
        if done.returncode == 0:
            break
        [line] = re.findall(r"line (\d+): ", done.stderr.decode())
        del lines[list(lines)[int(line) - 1]]

    imported = stored("members", unique)
    assert len(imported) > 10 and read(dialect, file, imported) == imported


def test_an_import_reads_what_python_dotenv_writes(unique, tmp_path):
    file = tmp_path / "written.env"
    for name, value in generated_values(awkward.generator("set_key")).items():
        dotenv.set_key(file, name, value.replace("${", "$"))
    lockstep("secret", "import", unique, file, "--dialect", "python")
    assert stored("members", unique) == dotenv.dotenv_values(file)
