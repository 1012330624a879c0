"""The console for a developer with two grants, and for an administrator of people and roles, in Chromium at 390 pixels."""

import json
from urllib.parse import quote

import pytest
import wires
from browser import CONSOLE
from identities import document, policy, session, signer, trust
from test_access_grants import IAM, ROOT, access, can_read, create_user, is_allowed, listed, store, writing
from test_console_grants import OUTCOME, AccessPage
from test_sso_console import BUTTON, log_in

pytest_plugins = ["sso"]


class PeoplePage(AccessPage):
    def sign_in_as(self, name):
        key = IAM.CreateAccessKey(UserName=name)["AccessKey"]
        self.sign_in(key["AccessKeyId"], key["SecretAccessKey"])

    def why_disabled(self, text):
        [control] = [one for one in self.all("[aria-disabled=true]") if one.get_property("textContent") == text]
        return control.get_attribute("title")

    def press_in_row(self, text, row):
        script = "[...document.querySelectorAll('tbody tr')].find((row) => row.cells[0].textContent.startsWith(arguments[0])).id = 'chosen'"
        self.wait_for(lambda: self.run(script, row) or True)
        self.press(text, "#chosen")

    def waits_for_no_dialog(self):
        self.wait_for(lambda: not self.all("dialog"))


@pytest.fixture(scope="module")
def page():
    page = PeoplePage(dark=True, width=390)
    try:
        yield page
        assert page.breaches() == []
    finally:
        page.driver.quit()


def test_a_developer_starts_with_applications_and_the_rest_is_disabled(page, unique):
    staging, production = f"/staging/{unique}", f"/prod/{unique}"
    for path in (staging, production):
        store(f"{path}/db")
    writing("grant", staging, "--read", production, "--user", unique)
    page.sign_in_as(unique)
    page.sees(staging)
    assert page.one("main h1").text == "Applications" and not page.all(".problem")
    page.check_accessibility()
    page.press("Your access")
    assert [row[:2] for row in page.rows("Your grants")] == [[production, "Read"], [staging, "Read and write"]]
    assert page.texts(".rooms a:not([aria-disabled])") == ["Applications", "Secrets", "Parameters"]
    assert page.one("main a.primary").get_attribute("href").endswith(f"?path={quote(staging, safe='')}&path={quote(production, safe='')}")
    page.check_accessibility()

    page.press("Keys", ".rooms")
    page.sees("No policy allows you kms:ListKeys")
    assert page.one("main h1").text == "Your access"

    page.open(f"parameters?path={production}/")
    assert "ssm:PutParameter" in page.why_disabled("Create parameter")
    for room, edit in [("parameters", "Edit…"), ("secrets", "Edit…")]:
        page.open(f"{room}/{quote(f'{production}/db', safe='')}")
        assert "No policy allows you" in page.why_disabled(edit)
        assert page.why_disabled("Readers") and not page.all(".problem")
    page.check_accessibility()

    page.open(f"parameters?path={staging}/")
    page.press("Create parameter")
    page.fill("name", f"{staging}/new")
    page.fill("value", "secret")
    page.press("Create parameter", "form")
    page.sees("Stored encrypted")
    assert ROOT.ssm.GetParameter(Name=f"{staging}/new")["Parameter"]["Type"] == "SecureString"

    IAM.PutUserPolicy(UserName=unique, PolicyName="keys", PolicyDocument=policy("kms:List*"))
    page.press("Keys", ".rooms")
    page.wait_for(lambda: page.one("main h1").text == "Keys")


def test_a_person_without_a_grant_is_told_how_to_get_one(page, unique):
    create_user(unique)
    page.sign_in_as(unique)
    page.sees(f"lockstep access grant --read /prod/shop --user {unique}")
    assert not page.all(".problem, .rooms a:not([aria-disabled])")
    page.check_accessibility()


def test_a_person_who_may_list_nothing_starts_with_their_grants(page, unique):
    store(f"/prod/{unique}/db")
    access("grant", f"/prod/{unique}", "--user", unique, "--no-console")
    page.sign_in_as(unique)
    assert page.one("main h1").text == "Your access" and not page.all(".problem")
    page.press(f"Open {unique}")
    page.press("Read the names")
    page.one(".grid tbody tr")


def test_a_person_who_may_list_only_parameters_starts_without_an_error(page, unique):
    store(f"/prod/{unique}/db")
    create_user(unique, policy("ssm:*"))
    page.sign_in_as(unique)
    page.sees("The secrets were not searched")
    assert f"/prod/{unique}" in page.one("main").text and not page.all(".problem")


def test_a_member_of_a_group_finds_its_grant_and_is_listed(page, provider, unique):
    store(f"/prod/{unique}/db")
    access("grant", f"/prod/{unique}", "--sso-group", unique)
    login = provider.person(unique)
    page.driver.get(CONSOLE)
    page.press(BUTTON)
    log_in(page, login)
    page.press("Your access")
    page.sees(f"Open {unique}")
    page.press("Sign out")
    page.sees("You are signed out")

    page.sign_in()
    page.wait_for(lambda: page.open("access/people") or login in page.one("main").text)
    page.press_in_row("Offboard…", login)
    page.sees("Disable the person at the provider")


def test_an_administrator_lists_and_revokes_grants(page, unique):
    path = f"/{unique}/shop"
    store(f"{path}/db")
    writing("grant", path, "--user", unique)
    page.sign_in().open("access")
    shown = [(who.split()[0], path) for who, path, *_ in page.rows("Grants")]
    assert shown == [(name, path) for name, _, path in listed()]
    page.check_accessibility()

    page.press_in_row("Revoke…", unique)
    page.sees("Will detach")
    assert listed("--user", unique)
    page.check_accessibility()
    assert "Done: detach" in page.confirm("Revoke")
    page.press("Close", "dialog")
    page.wait_for(lambda: path not in page.one("main").text)
    assert not can_read(signer(IAM, unique), f"{path}/db")


def test_an_administrator_offboards_a_person(page, unique):
    name = f"/{unique}/db"
    store(name)
    access("grant", f"/{unique}", "--user", unique)
    person = signer(IAM, unique)
    person.ssm.GetParameter(Name=name, WithDecryption=True)
    page.sign_in().open("access/people")
    page.wait_for(lambda: [unique, f"/{unique} read", "1 active"] in [[cell.strip() for cell in row[:3]] for row in page.rows("Users")])
    page.check_accessibility()

    page.press_in_row("Offboard…", unique)
    page.sees("Nothing is changed yet")
    assert listed("--user", unique)
    page.press("Offboard…", OUTCOME)
    page.press("Offboard", "dialog")
    page.sees("Still valid or unknown: 1.")
    assert wires.code_of(person.ssm.GetParameter, Name=name) == "UnrecognizedClientException" and not listed("--user", unique)
    page.waits_for_no_dialog()
    page.check_accessibility()

    page.run("arguments[0].click()", page.one(f"[aria-label='Accept parameter:{name}']"))
    page.press("Offboard again")
    page.sees("has ended or was accepted.")


def test_an_offboarding_without_a_report_has_an_unknown_result(page, unique):
    create_user(unique)
    page.sign_in().open(f"access/offboard?person={unique}")
    page.press("Offboard…", OUTCOME)
    with page.responses_replaced(503, "{}"):
        page.press("Offboard", "dialog")
        page.sees("Some or all of its changes may have been made")
    assert page.texts(f"{OUTCOME} h2") == ["The last attempt has no report. This list is from before it."]


def test_a_membership_is_ended_on_the_page_of_the_group_or_of_the_user(page, unique):
    IAM.CreateGroup(GroupName=unique)
    names = [f"{unique}-{number}" for number in range(3)]
    for name in names:
        create_user(name)
        IAM.AddUserToGroup(GroupName=unique, UserName=name)
    page.sign_in()
    for path, row in [(f"groups/{unique}", names[0]), (f"users/{names[1]}", unique)]:
        page.open(f"iam/{path}")
        page.check_accessibility()
        page.press_in_row("Remove…", row)
        page.press("Remove", "dialog")
        page.waits_for_no_dialog()
    page.sees("No groups.")
    assert [member["UserName"] for member in IAM.GetGroup(GroupName=unique)["Users"]] == names[2:]


def test_a_trust_policy_is_edited_unless_a_colleague_was_first(page, unique):
    def stored():
        return json.loads(document(IAM.GetRole(RoleName=unique)["Role"]["AssumeRolePolicyDocument"]))["Statement"][0]["Principal"]["AWS"]

    own, other = (IAM.CreateUser(UserName=f"{unique}-{name}")["User"]["Arn"] for name in ("own", "other"))
    IAM.CreateRole(RoleName=unique, AssumeRolePolicyDocument=trust(wires.ACCOUNT))
    page.sign_in().open(f"iam/roles/{unique}")
    assert page.findings(trust(own)) == ["No findings"]
    IAM.UpdateAssumeRolePolicy(RoleName=unique, PolicyDocument=trust(other))
    page.press("Save trust policy")
    page.sees("The policy was changed while you edited it")
    assert stored() == other
    page.check_accessibility()

    page.press("I have merged this change")
    page.press("Save trust policy")
    page.sees("The trust policy is saved")
    assert stored() == own


def test_a_role_is_deleted_and_no_failed_deletion_lifts_its_deny(page, unique):
    role = {"RoleName": unique}
    arn = IAM.CreateRole(**role, AssumeRolePolicyDocument=trust(wires.ACCOUNT))["Role"]["Arn"]
    store(f"/{unique}/db")
    managed = access("grant", f"/{unique}", "--role", unique)["policies"][0]["name"]
    IAM.PutRolePolicy(**role, PolicyName="no-reads", PolicyDocument=policy("ssm:*", "Deny"))
    IAM.CreateInstanceProfile(InstanceProfileName=f"profile-{unique}")
    IAM.AddRoleToInstanceProfile(**role, InstanceProfileName=f"profile-{unique}")
    create_user(unique, policy("*"), policy("iam:DetachRolePolicy", "Deny"))
    assumed = session(wires.Service(signer(IAM, unique), "sts").AssumeRole(RoleArn=arn, RoleSessionName="app"))

    page.sign_in_as(unique)
    page.open(f"iam/roles/{unique}")
    page.press("Delete role…")
    assert all(name in page.one("dialog").text for name in (managed, "no-reads", f"profile-{unique}", "key policy"))
    page.check_accessibility()
    page.press("Delete role", "dialog")
    page.sees("not authorized to perform: iam:DetachRolePolicy")
    assert not is_allowed(assumed.ssm.GetParameter, Name=f"/{unique}/db")

    IAM.DeleteUserPolicy(UserName=unique, PolicyName="inline1")
    page.press("Cancel", "dialog")
    page.waits_for_no_dialog()
    page.wait_for(lambda: "lockstep-deletion" in page.one("main").text)
    page.press("Delete role…")
    page.press("Delete role", "dialog")
    page.sees(f"The role {unique} is deleted")
    assert wires.code_of(IAM.GetRole, **role) == "NoSuchEntity"


def test_a_denied_lookup_is_not_shown_as_an_empty_result(page, unique, key):
    store(unique)
    managed = IAM.CreatePolicy(PolicyName=unique, PolicyDocument=policy("kms:Sign"))["Policy"]["Arn"]
    lookups = {
        f"iam/users/{unique}": ["iam:GetAccessKeyLastUsed"],
        "iam/users/~new": ["iam:ListPolicies"],
        f"iam/policies/{quote(managed, safe='')}": ["iam:ListEntitiesForPolicy"],
        f"keys/{key['KeyId']}": ["kms:ListAliases", "kms:GetKeyLastUsage", "kms:ListKeyRotations"],
        f"secrets/{unique}": ["secretsmanager:ListSecretVersionIds"],
        f"parameters/{unique}": ["ssm:GetParameterHistory"],
        "certificates/~new": ["acm-pca:ListCertificateAuthorities"],
    }
    denies = [action for actions in lookups.values() for action in actions]
    create_user(unique, policy("*"), policy([*denies, "iam:GetAccountAuthorizationDetails", "cloudtrail:LookupEvents"], "Deny"))
    page.sign_in_as(unique)
    for path, actions in lookups.items():
        page.open(path)
        for action in actions:
            expected = f"you may not call {action.partition(':')[2]}"
            page.wait_for(lambda expected=expected: expected in "".join(page.texts("[data-unknown]")))

    for path, failures in [("access", 1), ("access/people", 2)]:
        page.open(path)
        assert len(page.all(".problem")) == failures and not page.all("table")


def test_readers_link_to_their_identities_and_policies(page, unique):
    store(f"/{unique}/db")
    granted = access("grant", f"/{unique}", "--user", unique)["policies"][0]["name"]
    signer(IAM, unique).secrets.GetSecretValue(SecretId=f"/{unique}/db")
    readers = f"secrets/{quote(f'/{unique}/db', safe='')}/readers"
    page.sign_in()
    page.wait_for(lambda: page.open(readers) or page.all("[aria-label=Readers]"))
    page.check_accessibility()
    for text, table in [(unique, "Who can"), (granted, "Who can"), (unique, "Readers")]:
        page.open(readers)
        page.sees(f"The user {unique}, by a read grant on /{unique}")
        page.press("Roles, statements and conditions")
        page.press(text, f"[aria-label^='{table}']")
        page.wait_for(lambda text=text: page.one("main h1").text == text)


def test_a_comparison_fits_a_narrow_window(page, unique):
    for side in ("staging", "prod"):
        ROOT.ssm.PutParameter(Name=f"/{unique}/{side}/DATABASE_URL", Value=f"postgres://{side}.example.com:5432/shop", Type="SecureString")
    page.sign_in().open(f"parameters/~compare?path=/{unique}/staging/")
    page.fill("to", f"/{unique}/prod/")
    page.press("Compare", "form")
    page.press("Show values")
    values = page.wait_for(lambda: page.all("td .secret"))
    assert [value.rect["width"] > 300 for value in values] == [True, True]
    assert page.run("return arguments[0].scrollWidth <= arguments[0].clientWidth", page.one("[aria-label=Differences]"))
    page.check_accessibility()
