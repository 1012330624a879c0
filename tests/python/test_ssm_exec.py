"""`lockstep exec` lets a parameter choose the code that runs only with `--allow-variable`."""

import os
import subprocess

from conftest import ENDPOINT, REGION
from waiting import SECONDS_MAX


def execute(path, *words):
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION}
    return subprocess.run([os.environ["LOCKSTEP_TEST_PROGRAM"], "exec", "--path", path, *words], env=environment,
                          capture_output=True, text=True, timeout=SECONDS_MAX, check=False)


def put(ssm, path, values):
    for name, value in values.items():
        ssm.put_parameter(Name=f"{path}/{name}", Value=value, Type="String")


def test_a_parameter_chooses_the_program_only_with_the_flag(ssm, unique, tmp_path):
    (tmp_path / "true").write_text("#!/bin/sh\necho replaced\n")
    (tmp_path / "true").chmod(0o755)
    put(ssm, f"/{unique}", {"path": str(tmp_path)})
    for flags in [], ["--allow-variable", "HOME"]:
        rejected = execute(f"/{unique}", *flags, "--", "true")
        assert (rejected.returncode, rejected.stdout) == (1, "")
        assert "--allow-variable PATH" in rejected.stderr and str(tmp_path) not in rejected.stderr
    assert execute(f"/{unique}", "--allow-variable", "PATH", "--", "true").stdout == "replaced\n"


def test_the_error_names_every_variable_that_controls_loading(ssm, unique):
    names = ["ld/preload", "LD.Library-Path", "gconv_path", "glibc_tunables", "bash_env", "env", "home", "pythonpath",
             "node/options", "java_tool_options", "_java_options", "classpath", "perl5opt", "rubyopt", "openssl_conf"]
    put(ssm, f"/{unique}", dict.fromkeys(names, "/nowhere"))
    rejected = execute(f"/{unique}", "--", "echo", "ran")
    assert (rejected.returncode, rejected.stdout) == (1, "")
    named = rejected.stderr.split("add ")[1].split()[1::2]
    assert named == sorted(name.upper().translate(str.maketrans("/.-", "___")) for name in names)


def test_similar_names_need_no_flag(ssm, unique):
    names = ["env", "node_env", "db/path", "ldap_url", "pythonunbuffered", "home_page"]
    put(ssm, f"/{unique}", dict.fromkeys(names, "prod"))
    ran = execute(f"/{unique}", "--", "printenv", *(name.upper().replace("/", "_") for name in names))
    assert ran.stdout.split() == ["prod"] * len(names), ran.stderr
