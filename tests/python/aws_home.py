"""A home directory with the files of the AWS CLI. Commands run in it see no other AWS settings."""

import datetime
import json
import os
import subprocess

from conftest import ENDPOINT, REGION
from waiting import SECONDS_MAX

PROGRAM = os.environ["LOCKSTEP_TEST_PROGRAM"]


class Home:
    def __init__(self, folder, metadata_url):
        """`metadata_url` is a server of the test. It keeps every command away from the real instance metadata."""
        self.folder = folder
        (folder / ".aws").mkdir()
        self.config, self.credentials = folder / ".aws/config", folder / ".aws/credentials"
        self.variables = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        self.variables.update(HOME=str(folder), AWS_ENDPOINT_URL=ENDPOINT, AWS_DEFAULT_REGION=REGION,
                              AWS_EC2_METADATA_SERVICE_ENDPOINT=metadata_url)

    def run(self, *arguments, text=None, code=0, **variables):
        ran = subprocess.run([PROGRAM, *map(str, arguments)], env={**self.variables, **variables}, input=text, capture_output=True,
                             text=True, timeout=SECONDS_MAX)
        assert ran.returncode == code, ran.stdout + ran.stderr
        return ran

    def error(self, *arguments, **options):
        ran = self.run(*arguments, code=1, **options)
        assert ran.stdout == ""
        return ran.stderr

    def process(self, access_key, secret="any", seconds=3600):
        """Returns a credential_process that prints this key, valid for `seconds` from its start. Each run adds a line to `runs`."""
        self.folder.joinpath("next").write_text(json.dumps({"Version": 1, "AccessKeyId": access_key, "SecretAccessKey": secret,
                                                            "Expiration": "END"}))
        self.folder.joinpath("next").replace(self.folder / "output")
        script = self.folder / "process"
        if not script.exists():
            end = f"$(date -u -d '{seconds} seconds' +%Y-%m-%dT%H:%M:%S.%3NZ)"
            script.write_text(f'#!/bin/sh\ncd {self.folder}\necho >> runs\nsed "s/\\"END\\"/\\"{end}\\"/" output\n')
            script.chmod(0o700)
        return script

    def runs(self):
        return len(self.folder.joinpath("runs").read_text())


def in_seconds(seconds):
    """Returns a time in RFC 3339."""
    return (datetime.datetime.now(datetime.UTC) + datetime.timedelta(seconds=seconds)).strftime("%Y-%m-%dT%H:%M:%SZ")
