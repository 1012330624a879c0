"""The console's policy editors and its deletion of users, in Chromium on a development cluster."""

import base64
import hmac
import json
import os
import pathlib
import re
import time
from urllib.parse import quote, unquote

import botocore.session
import pytest
from browser import Browser
from conftest import make_client, refusal
from selenium.webdriver.common.keys import Keys
from waiting import wait_for

AXE = pathlib.Path(os.environ["LOCKSTEP_TEST_NODE_MODULES"]) / "axe-core/axe.min.js"
ACCESS = pathlib.Path(__file__).parents[2] / "crates/security/access/src"
#: Operations that AWS authorizes by other actions.
NOT_ACTIONS = {"acm-pca:BatchCreateCertificateAuthorityReplica", "kms:ReEncrypt", "sns:PublishBatch"}
SCROLL_TO = """
const [text, inside] = arguments;
const found = [...document.querySelectorAll(`${inside} :is(a, button, summary)`)].find((one) => one.textContent === text);
found?.scrollIntoView({ block: "center" });
return Boolean(found);
"""


class Page(Browser):
    def press(self, text, inside="body"):
        """The driver does not scroll to a button that is behind the command line."""
        self.wait_for(lambda: self.run(SCROLL_TO, text, inside))
        super().press(text, inside)

    def enter(self, selector, text):
        self.run("const [box, text] = arguments; box.value = text; box.dispatchEvent(new Event('input', {bubbles: true}))",
                 self.one(selector), text)

    def findings(self, text):
        self.enter("[aria-label=Policy]", text)
        self.one("#findings:not([aria-busy])")
        return self.run("return [...document.querySelectorAll('.finding')].map((one) => one.textContent)")

    def check_accessibility(self):
        if not self.run("return 'axe' in window"):
            self.run(f"{AXE.read_text()}; window.axe = axe")
        found = self.driver.execute_async_script("axe.run().then(arguments[0])")["violations"]
        assert [(one["id"], [node["html"][:200] for node in one["nodes"]]) for one in found if one["impact"] != "minor"] == []
        assert self.run("return [document.documentElement, ...document.querySelectorAll('dialog')]"
                        ".every((one) => one.scrollWidth <= one.clientWidth)"), "the page is too wide"


@pytest.fixture(scope="module")
def page():
    page = Page(width=390)
    try:
        yield page.sign_in()
        assert page.breaches() == []
    finally:
        page.driver.quit()


@pytest.fixture(autouse=True)
def without_dialogs(page):
    page.run("document.querySelectorAll('dialog').forEach((dialog) => dialog.remove())")


@pytest.fixture(scope="module")
def iam():
    return make_client("iam")


def policy(action="kms:Decrypt", keys=(), **others):
    condition = {"Condition": {"StringEquals": dict.fromkeys(keys, "x")}} if keys else {}
    return json.dumps({"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": action, "Resource": "*", **condition, **others}})


def test_unknown_names_are_flagged_with_a_suggestion(page):
    page.open("iam/policies/~new")
    unknown_action, unknown_key = "{} is not a known action.", "{} is not a known condition key."
    for action, expected in [
        ("secretsmanager:GetSecretVaule", f"{unknown_action} Did you mean secretsmanager:GetSecretValue?"),
        ("kms:ReEncrypt", f"{unknown_action} Did you mean kms:ReEncryptTo?"),
        ("kms:LaunchRocket", unknown_action),
        ("kms:Gte*", "{} matches no known action."),
        (f"kms:{'*' * 60}q", "{} matches no known action."),
        ("s3:GetObject", "s3 is not a Lockstep service."),
        ("constructor:Get", "constructor is not a Lockstep service."),
    ]:
        # The valid action keeps the statement effective.
        assert page.findings(policy(["kms:Sign", action])) == [f"Statement 1: {expected.format(action)}"]
    for key, expected in [
        ("aws:SourceIpp", f"{unknown_key} Did you mean aws:SourceIp?"),
        ("aws:ResourceTags/Team", f"{unknown_key} Did you mean aws:ResourceTag/Team?"),
        ("kms:EncryptionContext/App", f"{unknown_key} Did you mean kms:EncryptionContext:App?"),
        ("aws:ResourceTag/", "{} needs a name at its end."),
        ("kms:<img src=x>", unknown_key),
    ]:
        assert page.findings(policy(keys=[key])) == [f"Statement 1: {expected.format(key)}"]
    spelling, rejection = page.findings(policy(keys=["SourceIp"]))
    assert spelling == "Statement 1: SourceIp is not a known condition key. Did you mean aws:SourceIp?"
    assert rejection.startswith("The policy was not checked, because it is not valid")
    page.check_accessibility()
    actions = ["KMS:decrypt", "kms:ReEncrypt*", "ssm:Get?arameter", "ssm:SendCommand", "iam:PassRole", "sns:*"]
    keys = ["AWS:SOURCEIP", "aws:VpceOrgID", "kms:EncryptionContext:aws:s3:arn", "login.example.com:groups", "s3:prefix"]
    assert page.findings(policy(actions, keys)) == ["No findings"]


def test_every_name_of_the_server_and_of_botocore_is_known(page):
    """A name that fails here is missing in crates/gateway/console/assets/policy_names.js."""
    rows = re.findall(r'\("([\w-]+)",\s*&\[[^\]]*\],\s*\w+,\s*\w+,\s*"([^"]*)"\)', (ACCESS / "actions.rs").read_text())
    actions = {f"{service}:{name}" for service, names in rows for name in re.findall(r"\w+", names)}
    for service in {service.lower() for service, _ in rows} - {"lambda", "lockstep"}:
        model = botocore.session.get_session().get_service_model("resourcegroupstaggingapi" if service == "tag" else service)
        actions |= {f"{service}:{name}" for name in model.operation_names}
    names = re.findall(r'^    \("([\w-]+:[^"]+)", ', (ACCESS / "policy/keys.rs").read_text(), re.MULTILINE)
    keys = [f"{name}own" if name[-1] in "/:" else name for name in names]
    assert {"lockstep:ListQuotas", "kms:ReEncryptFrom"} <= actions and {"lockstep:AuthType", "aws:RequestTag/own"} <= set(keys)
    page.open("iam/policies/~new")
    assert page.findings(policy(sorted(actions - NOT_ACTIONS), keys)) == ["No findings"]


def test_syntax_errors_have_a_line_and_a_column(page):
    page.open("iam/policies/~new")
    for text, expected in [
        ('{\n  "a": [1, 2,\n  ]\n}', "Line 2, column 13: remove the comma before ]"),
        ('{\n  "a": 1\n  "b": 2\n}', "Line 3, column 3: expected a comma or }"),
        ('{"a": {"b": "{"}, "b": 1,\n "a": 2}', 'Line 2, column 2: "a" occurs twice'),
        ('{"🔑": tru}', "Line 1, column 7: expected a value"),
        ('{"a": "b\n}', "Line 1, column 9: the string is not closed"),
        ('{"a": "\\x"}', "Line 1, column 8: this is not an escape"),
        ("{'a': 1}", "Line 1, column 2: expected a name in double quotes"),
        ('{\u00a0"a": 1}', "Line 1, column 2: expected a name in double quotes"),
        ('{"a": 1', "Line 1, column 8: expected a comma or }"),
        ("{}}", "Line 1, column 3: expected the end of the text"),
        ("[" * 20_000, "Line 1, column 20001: expected a value"),
        ("null", "A policy is a JSON object"),
        ('{"Version": "2012-10-17", "Statement": [null]}', "a statement is a JSON object"),
        (policy([["kms:Decrypt"]], Condition={"Bool": None}), "is not an action"),
    ]:
        (found,) = page.findings(text)
        assert expected in found


def test_the_editors_of_resources_lead_to_the_error(page, key, unique):
    make_client("secretsmanager").create_secret(Name=unique, SecretString="x")
    for path, service in [(f"keys/{key['KeyId']}/policy", "kms"), (f"secrets/{unique}/policy", "secretsmanager")]:
        page.open(path)
        assert f"Did you mean {service}:TagResource?" in page.findings(policy(f"{service}:TagResuorce", Principal={"AWS": "1"}))[0]
        page.findings('{\n"a": 1,\n}')
        page.reach("Go to the error").send_keys(Keys.ENTER)
        assert page.run("return document.activeElement.selectionStart") == 8
        page.press("Save policy")
        assert "Line 2, column 7" in page.one(".problem").text
    page.check_accessibility()


def test_the_editors_name_statements_that_can_never_apply(page, key, unique):
    secret = make_client("secretsmanager").create_secret(Name=unique, SecretString="x")["ARN"]
    deny = {"Effect": "Deny", "Principal": "*"}
    alias = "arn:aws:kms:*:*:alias/app"
    for path, text, cause in [
        (f"keys/{key['KeyId']}/policy", policy(Resource=alias, **deny), "names an alias"),
        (f"keys/{key['KeyId']}/policy", policy(Resource=f"{key['Arn']}0", **deny), "does not match this key"),
        (f"secrets/{unique}/policy", policy("secretsmanager:*", Resource=secret[:-7], **deny), "does not match this secret"),
        ("iam/policies/~new", policy(Resource=alias), "names an alias"),
    ]:
        page.open(path)
        assert page.findings(text)[-1].startswith(f"Statement 1 can never apply: its Resource {cause}")

    page.run("window.realFetch = fetch; window.fetch = () => Promise.reject(new TypeError('offline'))")
    try:
        (found,) = page.findings(policy())
    finally:
        page.run("window.fetch = window.realFetch")
    assert found.startswith("The policy was not checked")
    assert page.findings(policy()) == ["No findings"]


def test_the_sixth_version_replaces_the_oldest_that_is_not_in_effect(page, iam, unique):
    arn = iam.create_policy(PolicyName=unique, PolicyDocument=policy(Sid="V1"))["Policy"]["Arn"]
    for number in range(2, 6):
        iam.create_policy_version(PolicyArn=arn, PolicyDocument=policy(Sid=f"V{number}"))

    def versions():
        return sorted(one["VersionId"] for one in iam.list_policy_versions(PolicyArn=arn)["Versions"])

    page.open(f"iam/policies/{quote(arn, safe='')}")
    for rejected, code in [(policy(Effect="Maybe"), "MalformedPolicyDocument"), (policy(Sid="A" * 7000), "LimitExceeded")]:
        page.findings(rejected)
        page.press("Save policy")
        page.sees(code)
        assert not page.all("dialog")
    page.findings(policy(Sid="V6"))
    page.press("Save policy")
    page.press("Cancel", "dialog")
    page.wait_for(lambda: not page.all("dialog"))
    assert versions() == ["v1", "v2", "v3", "v4", "v5"]

    page.reach("Save policy").send_keys(Keys.ENTER)
    page.press("Show v2", "dialog")
    page.sees('"Sid": "V2"')
    page.check_accessibility()
    page.reach("Delete v2 and save").send_keys(Keys.ENTER)
    page.wait_for(lambda: not page.all("dialog"))
    assert versions() == ["v1", "v3", "v4", "v5", "v6"]
    saved = iam.get_policy_version(PolicyArn=arn, VersionId="v6")["PolicyVersion"]
    assert saved["IsDefaultVersion"] and unquote(saved["Document"]) == policy(Sid="V6")

    iam.create_group(GroupName=unique)
    iam.attach_group_policy(GroupName=unique, PolicyArn=arn)
    page.press("Delete…")
    page.press("Delete", "dialog")
    page.sees("DeleteConflict")
    assert len(versions()) == 5, "a policy in use keeps its versions"
    iam.detach_group_policy(GroupName=unique, PolicyArn=arn)
    page.press("Delete", "dialog")
    page.wait_for(lambda: not page.all("dialog"))
    assert refusal(iam.get_policy, PolicyArn=arn)[0] == "NoSuchEntity"


def totp(seed, step):
    digest = hmac.digest(base64.b32decode(seed), step.to_bytes(8, "big"), "sha1")
    return f"{(int.from_bytes(digest[digest[-1] & 15:][:4], 'big') & 0x7FFFFFFF) % 1_000_000:06}"


def test_a_user_is_deleted_with_what_the_confirmation_lists(page, iam, unique):
    user = {"UserName": unique}
    iam.create_user(**user)
    keys = [iam.create_access_key(**user)["AccessKey"]["AccessKeyId"] for _ in range(2)]
    arn = iam.create_policy(PolicyName=f"managed-{unique}", PolicyDocument=policy())["Policy"]["Arn"]
    iam.attach_user_policy(**user, PolicyArn=arn)
    iam.put_user_policy(**user, PolicyName="inline-one", PolicyDocument=policy())
    iam.create_group(GroupName=f"group-{unique}")
    iam.add_user_to_group(**user, GroupName=f"group-{unique}")
    device = iam.create_virtual_mfa_device(VirtualMFADeviceName=unique)["VirtualMFADevice"]

    def enable_device():
        step = int(time.time()) // 30
        codes = {f"AuthenticationCode{number + 1}": totp(device["Base32StringSeed"], step - 1 + number) for number in range(2)}
        return iam.enable_mfa_device(**user, SerialNumber=device["SerialNumber"], **codes)

    wait_for(enable_device)  # codes expire
    page.open(f"iam/users/{unique}")
    page.reach("Delete user…").send_keys(Keys.ENTER)
    listed = page.one("dialog").text
    assert all(name in listed for name in [*keys, f"managed-{unique}", "inline-one", f"group-{unique}", device["SerialNumber"]]), listed
    page.check_accessibility()

    # What the confirmation did not list stays, and stops the deletion.
    iam.put_user_policy(**user, PolicyName="added-later", PolicyDocument=policy())
    assert page.driver.switch_to.active_element.text == "Cancel"
    page.driver.switch_to.active_element.send_keys(Keys.SHIFT, Keys.TAB)
    page.driver.switch_to.active_element.send_keys(Keys.ENTER)
    page.sees("DeleteConflict")
    assert iam.list_user_policies(**user)["PolicyNames"] == ["added-later"]
    page.press("Cancel", "dialog")
    page.sees("No access keys.")
    page.press("Delete user…")
    assert "added-later" in page.one("dialog").text
    page.press("Delete user", "dialog")
    page.wait_for(lambda: not page.all("dialog"))
    assert page.focused() == "Users and roles"
    assert refusal(iam.get_user, **user)[0] == "NoSuchEntity"
    assert iam.get_policy(PolicyArn=arn)["Policy"]["AttachmentCount"] == 0
    assert iam.get_group(GroupName=f"group-{unique}")["Users"] == []


def test_users_cannot_delete_themselves_or_without_permission(page, iam, unique):
    other = f"other-{unique}"
    arn = iam.create_user(UserName=unique)["User"]["Arn"]
    iam.create_user(UserName=other)
    statements = [{"Effect": "Allow", "Action": "iam:*", "Resource": "*"},
                  {"Effect": "Deny", "Action": "iam:DeleteUser", "NotResource": arn}]
    iam.put_user_policy(UserName=unique, PolicyName="own", PolicyDocument=json.dumps({"Version": "2012-10-17", "Statement": statements}))
    access = iam.create_access_key(UserName=unique)["AccessKey"]
    try:
        page.sign_in(access["AccessKeyId"], access["SecretAccessKey"])
        for name, reason in [(unique, "You are signed in as this user."), (other, "A policy denies you iam:DeleteUser here.")]:
            page.open(f"iam/users/{name}")
            assert reason in page.one("main button.danger[aria-disabled=true]").get_attribute("title")
    finally:
        page.sign_in()
