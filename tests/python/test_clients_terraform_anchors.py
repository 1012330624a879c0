"""Terraform's `aws_rolesanywhere_…` resources. TF_PLUGIN_DIR names the directory with the provider."""

import json
import os

import issuers
from test_clients_terraform import EMPTY, Terraform
from trust_anchors import client, create_session
from wires import refusal


def test_an_anchor_and_a_profile_are_created_changed_and_destroyed(tmp_path, unique):
    terraform, root = Terraform(tmp_path, unique, "terraform-anchors"), issuers.Authority("root")
    key, certificate = client(root)

    def apply(enabled, authority):
        (tmp_path / "ca.pem").write_bytes(issuers.pem(authority.certificate))
        terraform.environment |= {"TF_VAR_name": unique, "TF_VAR_enabled": enabled}
        terraform.run("apply", "-auto-approve")

    def session():
        return create_session("aws", key, [certificate, root.certificate], members)

    terraform.run("init", f"-plugin-dir={os.environ['TF_PLUGIN_DIR']}")
    apply("false", issuers.Authority("previous"))
    members = json.loads((tmp_path / "terraform.tfstate").read_text())["outputs"]["members"]["value"]
    assert "no enabled trust anchor" in refusal(session)[1]
    apply("true", root)
    terraform.run("plan", "-detailed-exitcode", code=EMPTY)
    assert session()["assumedRoleUser"]["arn"].split("/")[1] == unique
    assert "Destroy complete!" in terraform.run("destroy", "-auto-approve")
    assert "no enabled trust anchor" in refusal(session)[1]
