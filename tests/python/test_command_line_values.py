"""Commands that read or write a part of a value keep the rest of it byte for byte. LOCKSTEP_TEST_SEED repeats a run."""

import json
import os
import re
import subprocess

import awkward_values as awkward
import pytest
from conftest import ACCOUNT, ENDPOINT, REGION, make_client
from waiting import SECONDS_MAX

secrets, ssm = make_client("secretsmanager"), make_client("ssm")


def lockstep(*words, text=b""):
    environment = {**os.environ, "AWS_ENDPOINT_URL": ENDPOINT, "AWS_REGION": REGION}
    program = os.environ["LOCKSTEP_TEST_PROGRAM"]
    return subprocess.run([program, *words], input=text, env=environment, capture_output=True, timeout=SECONDS_MAX)


def apply(tmp_path, unique, kind, **properties):
    template = tmp_path / f"stack-{unique}.json"
    template.write_text(json.dumps({"Resources": {"It": {"Type": kind, "Properties": properties}}}, ensure_ascii=False))
    return lockstep("apply", "--yes", template)


def test_render_writes_a_member_as_it_is_stored(unique):
    rng = awkward.generator("render")
    text = awkward.text(rng)
    written = [*awkward.NUMBERS, awkward.json_object(rng, awkward.members(rng)), awkward.string(rng, text)]
    secrets.create_secret(Name=unique, SecretString=awkward.json_object(rng, [(f'"{at}"', one) for at, one in enumerate(written)]))
    references = "|".join(f"{{{{resolve:secretsmanager:{unique}:SecretString:{at}}}}}" for at in range(len(written)))
    ran = lockstep("render", "-", text=references.encode())
    assert ran.stdout.decode() == "|".join([*written[:-1], text]), ran.stderr


@pytest.mark.parametrize("number", range(3))
def test_a_generated_password_keeps_the_rest_of_its_template(tmp_path, unique, number):
    before, after = awkward.around(awkward.generator("generate", number), "password") if number else ('{"id": 1.10, "password": ', "}")
    how = {"SecretStringTemplate": f'{before}""{after}', "GenerateStringKey": "password", "ExcludePunctuation": True}
    ran = apply(tmp_path, unique, "AWS::SecretsManager::Secret", Name=unique, GenerateSecretString=how)
    assert ran.returncode == 0, ran.stderr
    stored = secrets.get_secret_value(SecretId=unique)["SecretString"]
    assert re.fullmatch(f'{re.escape(before)}"[A-Za-z0-9]{{32}}"{re.escape(after)}', stored)


def test_apply_rejects_null_as_a_value(tmp_path, unique):
    ran = apply(tmp_path, unique, "AWS::SSM::Parameter", Name=unique, Type="String", Value=None)
    assert ran.returncode != 0 and b"null" in ran.stderr
    assert ssm.get_parameters(Names=[unique])["Parameters"] == []


def test_apply_neither_rounds_the_numbers_of_a_policy_nor_drops_a_member(tmp_path, unique):
    secrets.create_secret(Name=unique)

    def applied(effect):
        policy = f"""{{"Version": "2012-10-17", "Statement": [{{{effect}, "Principal": {{"AWS": "{ACCOUNT}"}}, "Resource": "*",
            "Action": "secretsmanager:GetSecretValue", "Condition": {{"StringEquals": {{"aws:PrincipalTag/v": 1.10}}}}}}]}}"""
        return apply(tmp_path, unique, "AWS::SecretsManager::ResourcePolicy", SecretId=unique, ResourcePolicy=policy)

    assert b"Effect is there twice" in applied('"Effect": "Deny", "Effect": "Allow"').stderr
    assert applied('"Effect": "Allow"').returncode == 0
    assert "1.10" in secrets.get_resource_policy(SecretId=unique)["ResourcePolicy"]
