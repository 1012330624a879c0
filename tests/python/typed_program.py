"""Checks the types of the Python package with mypy."""

import os
import pathlib
import re
import subprocess

from agents import PACKAGES
from waiting import SECONDS_MAX

#: Each line with a comment must have an error of that kind, and no other line may have one.
PROGRAM = """\
from lockstep_kms_client import AsyncClient, Client, SecretCache
from lockstep_kms_client.api.kms.v1.messages_pb2 import DecryptRequest, EncryptRequest
from lockstep_kms_client.api.ssm.v1.types_pb2 import PARAMETER_TYPE_STRING

client = Client()
blob: bytes = client.kms.Encrypt(key_id="a", plaintext=b"1", encryption_context={"a": "b"}, timeout=1).ciphertext_blob
client.kms.Encrypt(EncryptRequest(key_id="a"))
client.ssm.PutParameter(type="PARAMETER_TYPE_STRING", tags=[{"key": "a"}], if_match=1)
client.ssm.PutParameter(type=PARAMETER_TYPE_STRING)
client.kms.Encript(keyid=3)  # attr-defined
client.kms.Encrypt(keyid="a")  # call-overload
client.kms.Encrypt(key_id=3)  # call-overload
client.kms.Encrypt(DecryptRequest())  # call-overload
client.kms.Encrypt().plaintext  # attr-defined
client.kms.Encrypt.pages()  # attr-defined
client.ssm.PutParameter(type="String")  # call-overload
client.ssm.PutParameter(if_match=None)  # call-overload
blob = next(client.kms.ListAliases.pages(limit=1)).aliases[0].alias_name  # assignment
blob = next(client.parameter_watch.Watch(path="/")).position  # assignment
blob = SecretCache(client).get("a").secret_string  # assignment

async def main(client: AsyncClient) -> bytes:
    client.kms.Encrypt()  # unused-coroutine
    async for page in client.kms.ListAliases.pages():
        page.keys  # attr-defined
    return (await client.kms.Encrypt()).ciphertext_blob
"""


def check(directory: pathlib.Path, *options: str) -> None:
    (directory / "program.py").write_text(PROGRAM)
    command = [str(PACKAGES / "mypy"), "--strict", "--cache-dir", os.devnull, *options, "program.py"]
    result = subprocess.run(command, cwd=directory, capture_output=True, text=True, timeout=SECONDS_MAX)

    lines = enumerate(PROGRAM.splitlines(), 1)
    expected = {(f"program.py:{number}", line.split("# ")[1]) for number, line in lines if "#" in line}
    assert set(re.findall(r"(\S+): error: .*\[(.+)]$", result.stdout, re.MULTILINE)) == expected, result.stdout + result.stderr
