"""The console's grants, lists of readers and histories, in Chromium. `lockstep access` is the reference."""

import contextlib
import hashlib
import json
from urllib.parse import quote

import pytest
import wires
from identities import policy, service, session, signer, trust
from selenium.webdriver.support.ui import Select
from test_access_grants import IAM, ROOT, access, can_read, is_allowed, store
from test_access_history import chain, history, user
from test_console_access import Page
from test_daily_commands import lockstep

pytest_plugins = ["sso"]
ISSUER = "https://issuer.example.com/id/A1"
OUTCOME = "[data-outcome]"
ROWS = "return [...arguments[0].querySelectorAll('tbody tr')].map((row) => [...row.cells].map((cell) => cell.innerText))"

REPLACE_RESPONSES = """
const [status, body] = arguments;
window.realFetch = window.fetch;
const isChange = (request) => /[.](GrantAccess|RevokeAccess|OffboardPerson)$/.test(request?.headers?.['x-amz-target']);
window.fetch = async (url, request) => (isChange(request) ? new Response(body, { status }) : window.realFetch.call(window, url, request));
"""

#: The request is changed before it is signed.
SMALL_PAGES = """
const stringify = JSON.stringify;
JSON.stringify = (value, ...more) => stringify(value?.Person ? { ...value, MaxRecords: 1 } : value, ...more);
"""


class AccessPage(Page):
    def open(self, path):
        self.run("document.querySelectorAll('dialog').forEach((dialog) => dialog.remove())")
        super().open(path)

    def preview(self, job, path, kind, name, browse=True, **fields):
        self.open("access")
        self.press("Grant access…" if job == "Grant" else "Revoke by name…")
        Select(self.one("[name=kind]")).select_by_value(kind)
        for field, text in {"path": path, "name": name, **fields}.items():
            self.enter(f"[name={field}]", text)
        if not browse and job == "Grant":
            self.run("document.querySelector('[name=browse]').click()")
        self.press("Preview")
        return self.one(f"{OUTCOME} section, dialog .problem").text

    def confirm(self, job):
        self.press(f"{job} access", OUTCOME)
        self.wait_for(lambda: self.all("dialog .problem") or not self.all(f"{OUTCOME} [aria-busy]"))
        return self.one(OUTCOME).text

    @contextlib.contextmanager
    def responses_replaced(self, status, body):
        """The page gets this response to each call of GrantAccess, RevokeAccess and OffboardPerson."""
        self.run(REPLACE_RESPONSES, status, body)
        try:
            yield
        finally:
            self.run("window.fetch = window.realFetch")

    def texts(self, selector):
        return [one.get_property("textContent") for one in self.all(selector)]

    def rows(self, title):
        return self.run(ROWS, self.one(f"[aria-label^='{title}']"))


@pytest.fixture(scope="module")
def page():
    for url in (ISSUER, "https://token.actions.githubusercontent.com"):
        IAM.CreateOpenIDConnectProvider(Url=url, ClientIDList=["lockstep"], ThumbprintList=["0" * 40])
    IAM.CreateRole(RoleName="deploy", AssumeRolePolicyDocument=trust(wires.ACCOUNT))
    page = AccessPage(width=390)
    try:
        yield page.sign_in()
        assert page.breaches() == []
    finally:
        page.driver.quit()


@pytest.mark.usefixtures("provider")
@pytest.mark.parametrize(("path", "kind", "name", "fields"), [
    ("/prod/shop/", "user", "ann@example.com", {}),
    ("a_b+c/" + "long-" * 20, "role", "deploy", {"browse": False}),
    ("/Prod", "sso-group", "Büro <b>*", {}),
    ("db", "sso-group", "ops", {"provider": ISSUER, "claim": "cognito:groups"}),
    ("/prod/shop", "service-account", "shop/app", {"provider": ISSUER}),
    ("ci/npm", "github", "example/shop", {}),
    ("ci/npm", "github", "example@1/shop@2", {"branch": "release/1"}),
    ("ci/npm", "github", "example/shop", {"environment": "prod"}),
])
def test_grants_equal_those_of_the_command(page, path, kind, name, fields):
    words = [f"--{kind}", name, *(f"--{field}={text}" if text else "--no-console" for field, text in fields.items())]

    def planned():
        return access("grant", path, *words, "--dry-run")

    assert "Will attach" in page.preview("Grant", path, kind, name, **fields)
    expected = planned()
    assert page.texts(f"{OUTCOME} li") == [f"Will {change}" for change in expected["changes"]]
    documents = [expected["trust_policy"], expected["policies"][0]["document"]]
    assert [json.loads(text) for text in page.texts("pre")] == [one for one in documents if one]
    assert "Done: attach" in page.confirm("Grant")
    [warning] = page.texts(".finding.warn")
    assert "matches no parameter or secret" in warning
    assert planned()["changes"] == []

    assert "None that remains" in page.preview("Revoke", path, kind, name, **fields)
    assert planned()["changes"] == []
    assert "Done: detach" in page.confirm("Revoke")
    assert planned()["changes"] == expected["changes"][-1:]


def test_bad_input_is_rejected_and_an_edit_discards_the_preview(page, unique):
    for path, kind, name, expected in [
        ("/prod/*", "user", unique, "no wildcard"),
        ("/", "user", unique, "expected a name"),
        ("/prod", "role", unique, "does not exist"),
        ("/prod", "sso-group", "${aws:username}", "must not"),
        ("/prod", "github", "example/*", "without wildcards"),
    ]:
        assert expected in page.preview("Grant", path, kind, name)
    assert "no grant of exactly" in page.preview("Revoke", "/typo", "role", "deploy")
    page.preview("Grant", "/prod", "user", unique)
    page.check_accessibility()
    page.fill("path", "/staging")
    assert page.one(OUTCOME).text == ""


@pytest.mark.parametrize("edited", ["policy", "trust"])
def test_a_document_edited_after_the_preview_stops_the_grant(page, unique, edited):
    words = (f"/{unique}", "--github", f"example/{unique}")
    granted = access("grant", *words)
    access("revoke", *words)
    role = granted["principal"].split("/")[-1]
    assert "Will attach" in page.preview("Grant", f"/{unique}", "github", f"example/{unique}")
    if edited == "policy":
        IAM.CreatePolicyVersion(PolicyArn=granted["policies"][0]["arn"], PolicyDocument=policy("*"), SetAsDefault=True)
    else:
        IAM.UpdateAssumeRolePolicy(RoleName=role, PolicyDocument=trust(wires.ACCOUNT))
    assert "Somebody else" in page.confirm("Grant")
    assert not IAM.ListAttachedRolePolicies(RoleName=role).get("AttachedPolicies")


def test_remaining_access_and_denials_are_reported(page, unique):
    path = f"/{unique}/shop"
    page.preview("Grant", path, "user", unique)
    page.confirm("Grant")
    above = f"arn:aws:ssm:*:*:parameter/{unique}"
    IAM.PutUserPolicy(UserName=unique, PolicyName="own", PolicyDocument=policy("ssm:GetParametersByPath", resource=above))
    assert "may still read" in page.preview("Revoke", path, "user", unique)
    assert "may still read" in page.confirm("Revoke")
    assert [row[:2] for row in page.rows("Remaining")] == [[f"parameter/{unique}", "ssm:GetParametersByPath"]]
    page.check_accessibility()
    IAM.PutUserPolicy(UserName=unique, PolicyName="own", PolicyDocument=policy("*", "Deny"))
    page.preview("Grant", path, "user", unique)
    assert "blocks reads" in page.confirm("Grant")


def test_a_grant_does_not_bypass_a_deny_below_its_path(page, unique):
    path = f"/{unique}"
    store(f"{path}/admin")
    access("grant", path, "--user", unique)
    IAM.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=policy("ssm:*", "Deny", f"arn:aws:ssm:*:*:parameter{path}/admin"))
    assert "blocks reads" in page.preview("Grant", path, "user", unique)
    assert not is_allowed(signer(IAM, unique).ssm.GetParametersByPath, Path=path)


def test_a_read_by_a_session_tag_remains_after_a_revocation(page, unique):
    path = f"/{unique}/shop"
    store(f"{path}/db")
    driver = IAM.CreateUser(UserName=unique)["User"]["Arn"]
    trusting = trust(driver).replace('"sts:AssumeRole"', '["sts:AssumeRole", "sts:TagSession"]')
    role = IAM.CreateRole(RoleName=unique, AssumeRolePolicyDocument=trusting)["Role"]["Arn"]
    by_tag = policy("secretsmanager:GetSecretValue", StringEquals={"aws:PrincipalTag/team": "shop"})
    IAM.PutRolePolicy(RoleName=unique, PolicyName="tagged", PolicyDocument=by_tag)
    access("grant", path, "--role", unique)

    assert "may still read" in page.preview("Revoke", path, "role", unique)
    assert "Done: detach" in page.confirm("Revoke")
    remaining = {tuple(row[1:]) for row in page.rows("Remaining")}
    assert remaining == {("secretsmanager:GetSecretValue", f"role_{unique}_tagged", "aws:PrincipalTag/team")}
    sts = wires.Service(signer(IAM, unique), "sts")
    tagged = session(sts.AssumeRole(RoleArn=role, RoleSessionName="ann", Tags=[{"Key": "team", "Value": "shop"}]))
    assert is_allowed(tagged.secrets.GetSecretValue, SecretId=f"{path}/db")


def test_a_grant_for_writing_is_not_reported_as_revoked(page, unique):
    path = f"/{unique}/shop"
    store(f"{path}/db")
    access("grant", path, "--write", path, "--user", unique)
    assert "may still read" in page.preview("Revoke", path, "user", unique)
    assert "may still read" in page.confirm("Revoke")
    assert "no grant of exactly" in page.preview("Revoke", path, "user", unique)
    assert can_read(signer(IAM, unique), f"{path}/db")


def test_at_an_older_node_the_page_names_the_command(page, unique):
    with page.responses_replaced(400, '{"__type": "UnknownOperationException"}'):
        for job in ("Grant", "Revoke"):
            assert "use the lockstep command" in page.preview(job, f"/{unique}/shop", "user", unique)


def test_a_response_that_is_cut_short_is_requested_again(page, unique):
    path = f"/{unique}/shop"
    access("grant", path, "--user", unique)
    page.preview("Revoke", path, "user", unique)
    with page.responses_replaced(200, '{"Changes": ['):
        page.press("Revoke access", OUTCOME)
        page.sees("No node answers yet")
    page.sees("Done: detach")


def test_without_a_permission_the_page_cannot_tell(unique):
    path, admin = f"/{unique}/shop", f"{unique}-admin"
    store(f"{path}/db")
    IAM.CreateUser(UserName=admin)
    IAM.PutUserPolicy(UserName=admin, PolicyName="all", PolicyDocument=policy("*"))
    credentials = IAM.CreateAccessKey(UserName=admin)["AccessKey"]
    own = AccessPage()
    try:
        own.sign_in(credentials["AccessKeyId"], credentials["SecretAccessKey"])
        for missing in ("iam:SimulatePrincipalPolicy", "secretsmanager:ListSecrets"):
            IAM.PutUserPolicy(UserName=admin, PolicyName="deny", PolicyDocument=policy(missing, "Deny"))
            for job in ("Grant", "Revoke"):
                for shown in (own.preview(job, path, "user", unique), own.confirm(job)):
                    assert "Cannot tell" in shown and missing in shown and "None that remains" not in shown
    finally:
        own.driver.quit()


def test_the_readers_of_a_key_name_a_statement_that_can_never_apply(page, key):
    document = json.loads(ROOT.kms.GetKeyPolicy(KeyId=key["KeyId"], PolicyName="default")["Policy"])
    alias = f"arn:aws:kms:{wires.REGION}:{wires.ACCOUNT}:alias/shop"
    document["Statement"].append({"Effect": "Deny", "Principal": "*", "Action": "kms:Decrypt", "Resource": alias})
    ROOT.kms.PutKeyPolicy(KeyId=key["KeyId"], PolicyName="default", Policy=json.dumps(document))
    page.open(f"keys/{key['KeyId']}")
    page.press("Readers")
    page.one("[data-readers]")
    [warning] = page.texts(".finding.warn")
    assert "alias" in warning
    page.check_accessibility()


def test_a_user_with_only_a_grant_browses_and_reads_the_path(page, unique, key):
    name, other = f"/{unique}/shop/db", f"/{unique}/shop2/db"
    store(name, key["Arn"])
    store(other)
    page.preview("Grant", f"/{unique}/shop", "user", unique)
    page.confirm("Grant")
    credentials = IAM.CreateAccessKey(UserName=unique)["AccessKey"]
    own = AccessPage()
    try:
        own.sign_in(credentials["AccessKeyId"], credentials["SecretAccessKey"])
        for room, reveal in [("parameters", "Show decrypted value"), ("secrets", "Retrieve secret value")]:
            own.open(room)
            own.sees(unique)
            own.open(f"{room}?path=/{unique}/shop/")
            own.press("db", "main")
            own.press(reveal)
            assert own.one(".secret").text == "v" and not own.all(".problem")
            own.press("Readers")
            own.sees("No policy allows you iam:GetAccountAuthorizationDetails")
            own.open(f"{room}/{quote(other, safe='')}")
            own.sees("not authorized")
    finally:
        own.driver.quit()
    page.preview("Revoke", f"/{unique}/shop", "user", unique)
    page.confirm("Revoke")
    assert not can_read(signer(IAM, unique), name)


def test_a_reader_by_a_tag_is_listed_and_not_denied(page, unique, key):
    tags = [{"Key": "team", "Value": unique}]
    secret = ROOT.secrets.CreateSecret(Name=unique, SecretString="v", Tags=tags)["ARN"]
    ROOT.ssm.PutParameter(Name=unique, Value="v", Type="SecureString", Tags=tags)
    ROOT.kms.TagResource(KeyId=key["KeyId"], Tags=[{"TagKey": "team", "TagValue": unique}])
    arn = IAM.CreateUser(UserName=unique)["User"]["Arn"]
    IAM.PutUserPolicy(UserName=unique, PolicyName="tagged", PolicyDocument=policy("*", StringEquals={"aws:ResourceTag/team": unique}))
    assert can_read(signer(IAM, unique), unique)
    for kind, name in [("secret", unique), ("parameter", unique), ("key", key["KeyId"])]:
        page.open(f"{kind}s/{name}")
        page.press("Readers")
        page.sees(f"The user {unique}, by the ")
        page.press("Roles, statements and conditions")
        rows = page.rows("Who can")
        [(why, conditions)] = [row[1:] for row in rows if row[0].strip() == f"{unique} user"]
        assert "tagged" in why and not conditions
        assert len(rows) == len(json.loads(lockstep("access", "who", f"--{kind}", name, "-o", "json")))
    page.check_accessibility()

    for action, verdict in [("GetSecretValue", "This identity has access"), ("PutSecretValue", "This depends on conditions")]:
        page.open(f"iam/simulator?who={arn}")
        page.enter("[name=action]", f"secretsmanager:{action}")
        page.enter("[name=resource]", secret)
        page.press("Simulate", "form")
        assert page.one("main h2 .state").text == verdict


def test_the_history_follows_a_chain_of_roles_like_the_command(page, unique):
    roles = []
    for name in ("outer", "inner"):
        roles.append(IAM.CreateRole(RoleName=name, AssumeRolePolicyDocument=trust(wires.ACCOUNT))["Role"]["Arn"])
        IAM.PutRolePolicy(RoleName=name, PolicyName="all", PolicyDocument=policy("*"))
    kept, changed, deleted, hidden = (f"/{unique}/{name}" for name in ("app/kept", "app/changed", "app/deleted", "hidden"))
    for name in (kept, changed, deleted, hidden, unique):
        store(name)
    caller = chain(user(unique), roles)
    caller.ssm.GetParametersByPath(Path=f"/{unique}/app", WithDecryption=True)
    caller.ssm.GetParameter(Name=hidden)
    caller.secrets.GetSecretValue(SecretId=unique)
    # Another person's sessions have the same name.
    chain(user(f"{unique}-other"), roles).secrets.GetSecretValue(SecretId=hidden)

    def search(person):
        page.open(f"access/history?person={person}")
        page.press("Search")
        page.sees("go back to")
        return page.one(OUTCOME).text

    assert "Check the spelling" in search("nobody")
    lockstep("parameter", "put", changed, "new")
    ROOT.ssm.DeleteParameter(Name=deleted)
    search(unique)
    rows = page.rows("Values read")
    shown = sorted((name, state.strip().lower().replace(" ", "-")) for name, state, *_ in rows)
    assert dict(shown) == {kept: "current", unique: "current", changed: "new-version", deleted: "not-found", hidden: "not-decrypted"}
    assert {row[3].strip() for row in rows} == {"inner role"}
    page.check_accessibility()
    assert shown == sorted((value["name"], value["state"]) for value in history(unique)["values"])


def test_the_history_knows_hashed_names_versions_and_created_keys(page, unique):
    address = "o'brien@example.com"
    caller = user(f"o-brien@example.com={hashlib.sha256(address.encode()).hexdigest()[:16]}")
    store(unique)
    caller.secrets.GetSecretValue(SecretId=unique)
    ROOT.secrets.PutSecretValue(SecretId=unique, SecretString="new")
    IAM.CreateUser(UserName=unique)
    service(caller).CreateAccessKey(UserName=unique)
    page.open(f"access/history?person={quote(address)}")
    page.press("Search")
    page.sees("go back to")
    page.sees(f"access key for the user {unique}")
    assert [(name, state.strip()) for name, state, *_ in page.rows("Values read")] == [(unique, "New version")]


def test_the_history_joins_its_pages(page, unique):
    caller = user(unique)
    for value in ("old", "new"):
        caller.ssm.PutParameter(Name=f"/{unique}", Value=value, Type="String", Overwrite=True)
        caller.ssm.GetParameter(Name=f"/{unique}")
    page.open(f"access/history?person={unique}")
    page.run(SMALL_PAGES)
    page.press("Search")
    page.sees("go back to")
    [(name, state, *_, reads, writes)] = page.rows("Values read")
    assert (name, state.strip(), reads, writes) == (f"/{unique}", "Current", "2", "2")
