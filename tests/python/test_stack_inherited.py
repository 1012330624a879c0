"""A stack writes a value that its caller has not supplied only where it is already, and never over a newer one."""

import concurrent.futures
import threading

import pytest
from guarded_stacks import DEFAULT_KEY, PASSWORD, PREVIOUS, WORKING, Parameter, Secret, Team
from stacks import att, broken, ref, resource, template, values
from test_secret_versions import destroy

ROLLED_BACK = "UPDATE_ROLLBACK_COMPLETE"
AGAIN = "Give the value of Password again"
REWORDED = "${Password} "


@pytest.fixture(scope="module")
def team():
    return Team()


def add_alias(team, unique):
    team.aws.kms.CreateAlias(AliasName=f"alias/{unique}", TargetKeyId=team.key)
    return f"alias/{unique}"


def roll_back(stack):
    stack.api.RollbackStack(StackName=stack.name)
    return stack.wait()


def continue_rollback(stack, **members):
    stack.api.ContinueUpdateRollback(StackName=stack.name, **members)
    return stack.wait()


def test_a_template_without_the_key_does_not_get_the_password(team):
    login = Secret(team, KmsKeyId=team.key).create()
    status = login.stack("mallory").update(login.body(REWORDED, KmsKeyId=None), Parameters=PREVIOUS)
    assert PASSWORD not in login.seen_by_mallory()
    assert status == ROLLED_BACK and AGAIN in login.reason()


@pytest.mark.parametrize("actor", ["mallory", "admin"])
@pytest.mark.parametrize("change", ["key", "alias"])
def test_a_key_that_was_changed_by_hand_does_not_get_the_password(team, unique, change, actor):
    alias = add_alias(team, unique)
    login = Secret(team, KmsKeyId=alias).create()
    if change == "key":
        team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)
    else:
        team.aws.kms.UpdateAlias(AliasName=alias, TargetKeyId=team.open_key)

    status = login.stack(actor).update(login.body(REWORDED), Parameters=PREVIOUS)
    assert PASSWORD not in login.seen_by_mallory()
    assert status == ROLLED_BACK and AGAIN in login.reason()


@pytest.mark.parametrize("change", ["key", "alias"])
def test_a_key_that_changes_during_the_write_does_not_get_the_password(team, unique, change):
    alias = add_alias(team, unique)
    login = Secret(team, KmsKeyId=alias).create()
    done = threading.Event()

    def flip():
        while not done.is_set():
            team.aws.kms.UpdateAlias(AliasName=alias, TargetKeyId=team.open_key)
            team.aws.kms.UpdateAlias(AliasName=alias, TargetKeyId=team.key)

    def change_key():
        # She cannot decrypt, so the version stays under its key. Going back needs somebody who may use that key.
        while not done.is_set():
            team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)
            team.aws.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=alias)

    with concurrent.futures.ThreadPoolExecutor() as pool:
        changing = pool.submit(flip if change == "alias" else change_key)
        try:
            statuses = {login.stack().update(login.body(f"{REWORDED}{number}"), Parameters=PREVIOUS) for number in range(10)}
        finally:
            done.set()
        changing.result()
    assert PASSWORD not in login.seen_by_mallory()
    assert statuses <= {"UPDATE_COMPLETE", ROLLED_BACK}


def with_access_key(login, text="${Key.SecretAccessKey}", serial=1, **changes):
    login.others = {"Admin": resource("IAM::User"), "Key": resource("IAM::AccessKey", UserName=ref("Admin"), Serial=serial)}
    return login.body(text, **changes)


@pytest.mark.parametrize(("actor", "is_by_hand"), [("mallory", False), ("mallory", True), ("admin", True)])
def test_an_access_key_stays_under_its_key(team, actor, is_by_hand):
    login = Secret(team, KmsKeyId=team.key)
    given = {"Parameters": values(Password="unused")}
    assert login.stack().create(with_access_key(login), **given) == "CREATE_COMPLETE"
    access_key = login.value()
    if is_by_hand:
        team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)

    changes = {} if is_by_hand else {"KmsKeyId": None}
    status = login.stack(actor).update(with_access_key(login, "${Key.SecretAccessKey} ", **changes), **given)
    assert access_key not in login.seen_by_mallory()
    assert status == ROLLED_BACK and "Raise the Serial of Key" in login.reason()


def test_an_access_key_can_be_reworded_renewed_and_copied_by_who_could_create_it(team):
    login = Secret(team, KmsKeyId=team.key)
    given = {"Parameters": values(Password="unused")}
    assert login.stack().create(with_access_key(login), RoleARN=team.role, **given) == "CREATE_COMPLETE"
    first = login.value()
    assert login.stack("role").update(with_access_key(login, "a ${Key.SecretAccessKey}"), **given) == "UPDATE_COMPLETE"
    assert login.value() == f"a {first}"
    assert login.stack("role").update(with_access_key(login, serial=2), **given) == "UPDATE_COMPLETE"
    assert login.value() != first

    login.others["Copy"] = resource("SecretsManager::Secret", SecretString=att("Key", "SecretAccessKey"))
    assert login.stack().update(login.body("${Key.SecretAccessKey}"), **given) == "UPDATE_COMPLETE"


def test_the_previous_template_is_inherited(team):
    login = Secret(team, KmsKeyId=team.key).create(PASSWORD + "@${Host}")
    stack = login.stack("mallory")

    def update(host):
        stack.api.UpdateStack(StackName=stack.name, UsePreviousTemplate=True, Parameters=values(Password="unused", Host=host))
        return stack.wait()

    team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)
    with team.denying("mallory", "cloudformation:GetTemplate"):
        status = update("db2")
    assert PASSWORD not in login.seen_by_mallory()
    assert status == ROLLED_BACK and "Send the template again" in login.reason()

    login.put(team.aws, WORKING)
    assert (update("db3"), login.value()) == (ROLLED_BACK, WORKING)


def test_a_failed_creation_does_not_hand_its_password_on(team):
    login = Secret(team, KmsKeyId=team.key)
    with team.denying("admin", "secretsmanager:CreateSecret"):
        assert login.stack().create(login.body(), Parameters=values(Password=PASSWORD), DisableRollback=True) == "CREATE_FAILED"
    assert login.stack("mallory").update(login.body(KmsKeyId=None), Parameters=PREVIOUS, DisableRollback=True) == "UPDATE_FAILED"
    assert AGAIN in login.reason()


def test_a_password_that_was_never_written_does_not_follow_the_previous_one(team):
    login = Secret(team).create()
    with team.denying("admin", "secretsmanager:UpdateSecret"):
        status = login.stack().update(login.body(KmsKeyId=team.key), Parameters=values(Password=WORKING), DisableRollback=True)
    assert status == "UPDATE_FAILED"
    status = login.stack("mallory").update(login.body(), Parameters=PREVIOUS)
    assert WORKING not in login.seen_by_mallory()
    assert status == ROLLED_BACK and AGAIN in login.reason()


def test_a_rollback_that_may_not_move_labels_fails(team):
    login = Secret(team).create()
    login.put(team.aws, WORKING)
    stack = login.stack()
    with team.denying("admin", "secretsmanager:UpdateSecretVersionStage"):
        status = stack.update(login.body(fails=True), Parameters=values(Password="next"))
    assert (status, login.value()) == ("UPDATE_ROLLBACK_FAILED", "next")
    assert "secretsmanager:UpdateSecretVersionStage" in login.reason()
    assert (continue_rollback(stack), login.value()) == (ROLLED_BACK, WORKING)


def test_a_skipped_rollback_does_not_let_the_old_password_follow_the_new_key(team):
    login = Secret(team, KmsKeyId=team.key).create()
    stack = login.stack("mallory")
    assert stack.update(login.body(fails=True, KmsKeyId=None), Parameters=values(Password="mine")) == "UPDATE_ROLLBACK_FAILED"
    assert continue_rollback(stack, ResourcesToSkip=["Login"]) == ROLLED_BACK
    stack.update(login.body(REWORDED, KmsKeyId=None), Parameters=PREVIOUS)
    assert PASSWORD not in login.seen_by_mallory()


def test_a_destroyed_password_does_not_come_back(team):
    login = Secret(team).create("${Password}@${Host}")
    [leaked] = login.versions()
    login.put(team.aws, WORKING)
    assert destroy(login.name, leaked) is None

    body = login.body("${Password}@${Host}")
    assert (login.stack().update(body, Parameters=PREVIOUS + values(Host="db2")), login.value()) == (ROLLED_BACK, WORKING)
    assert AGAIN in login.reason()

    assert login.stack().update(body, Parameters=values(Password=WORKING, Host="db2")) == "UPDATE_COMPLETE"
    assert login.stack().update(body, Parameters=PREVIOUS + values(Host="db3")) == "UPDATE_COMPLETE"
    assert login.value() == f"{WORKING}@db3"


def test_a_rollback_does_not_write_a_destroyed_version_again(team):
    login = Secret(team).create()
    [leaked] = login.versions()
    assert login.stack().update(login.body(fails=True), Parameters=values(Password=WORKING), DisableRollback=True) == "UPDATE_FAILED"
    assert destroy(login.name, leaked) is None
    assert (roll_back(login.stack()), login.value()) == ("UPDATE_ROLLBACK_FAILED", WORKING)


@pytest.mark.parametrize(("kind", "properties"), [(Secret, {}), (Parameter, {"Type": "SecureString"}), (Parameter, {"Type": "String"})])
def test_a_rollback_leaves_a_password_that_was_set_after_the_update(team, kind, properties):
    login = kind(team, **properties).create()
    stack = login.stack()
    assert stack.update(login.body(fails=True), Parameters=values(Password="next"), DisableRollback=True) == "UPDATE_FAILED"
    login.put(team.aws, WORKING)
    assert (roll_back(stack), login.value()) == ("UPDATE_ROLLBACK_FAILED", WORKING)
    assert "changed outside of the stack" in login.reason()
    assert (continue_rollback(stack, ResourcesToSkip=["Login"]), login.value()) == (ROLLED_BACK, WORKING)


def test_a_rollback_of_an_update_that_wrote_nothing_writes_nothing(team):
    parameter = Parameter(team, Type="SecureString").create()
    parameter.put(team.aws, WORKING)
    status = parameter.stack().update(parameter.body(fails=True), Parameters=values(Password=WORKING))
    assert (status, parameter.value()) == (ROLLED_BACK, WORKING)

    secret = Secret(team).create()
    secret.put(team.aws, WORKING)
    status = secret.stack().update(secret.body(fails=True, SecretString=None), Parameters=PREVIOUS)
    assert (status, secret.value()) == (ROLLED_BACK, WORKING)


def test_a_rollback_does_not_put_the_new_password_under_the_old_key(team):
    login = Secret(team).create()
    status = login.stack().update(login.body(fails=True, KmsKeyId=team.key), Parameters=values(Password=WORKING))
    assert WORKING not in login.seen_by_mallory()
    assert (status, login.value()) == (ROLLED_BACK, PASSWORD)


def test_a_rollback_gives_a_parameter_its_own_key_back(team):
    login = Parameter(team, Type="SecureString").create()
    login.put(team.aws, WORKING, team.key)
    status = login.stack().update(login.body(fails=True, Type="String"), Parameters=values(Password="next"))
    assert WORKING not in login.seen_by_mallory()
    assert (status, login.value()) == (ROLLED_BACK, WORKING)


@pytest.mark.parametrize("change", [{"Type": "String"}, {"Description": "new"}])
def test_a_parameter_keeps_the_key_and_type_of_a_value_that_was_set_by_hand(team, unique, change):
    alias = add_alias(team, unique)
    login = Parameter(team, Type="SecureString").create()
    login.put(team.aws, WORKING, alias)
    team.aws.kms.UpdateAlias(AliasName=alias, TargetKeyId=team.open_key)
    status = login.stack().update(login.body(**change), Parameters=values(Password=PASSWORD))
    assert WORKING not in login.seen_by_mallory()
    assert status == ROLLED_BACK and "another key or type" in login.reason()


def test_a_parameter_that_was_created_again_does_not_get_the_password(team):
    login = Parameter(team, "typed", Type="SecureString").create()
    team.mallory.ssm.DeleteParameter(Name=login.name)
    team.mallory.ssm.PutParameter(Name=login.name, Type="String", Value="mine")
    # Without this right, the stack takes every parameter of the name for its own.
    with team.denying("mallory", "ssm:ListTagsForResource"):
        status = login.stack("mallory").update(login.body(REWORDED), Parameters=PREVIOUS)
    assert PASSWORD not in login.seen_by_mallory()
    assert status == ROLLED_BACK and AGAIN in login.reason()


def target(host):
    database = {"TargetId": f"postgres://{host}:5432", "TargetType": "AWS::RDS::DBInstance"}
    return resource("SecretsManager::SecretTargetAttachment", SecretId=ref("Login"), **database)


def test_a_target_does_not_move_a_generated_password_to_another_key(team):
    login = Secret(team)
    stack = login.stack()
    generated = {"SecretStringTemplate": "{}", "GenerateStringKey": "password", "ExcludePunctuation": True}
    secret = resource("SecretsManager::Secret", Name=login.name, KmsKeyId=team.key, GenerateSecretString=generated)
    assert stack.create(template({"Login": secret, "Target": target("db1")})) == "CREATE_COMPLETE"
    password = login.value().split('"')[3]

    team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)
    status = stack.update(template({"Login": secret, "Target": target("db2")}))
    assert password not in login.seen_by_mallory()
    assert status == ROLLED_BACK and "another key" in stack.failures()["Target"]

    team.aws.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=team.key)
    assert stack.update(template({"Login": secret, "Target": target("db2"), "Broken": broken("Target")})) == ROLLED_BACK
    assert stack.delete() == "DELETE_COMPLETE"


def test_the_stack_follows_its_own_writes(team):
    text = '{"password": "${Password}", "user": "${Host}"}'
    login = Secret(team, KmsKeyId=team.key)
    login.others = {"Target": target("db1")}
    stack = login.create(text).stack()

    assert stack.update(login.body(text), Parameters=PREVIOUS + values(Host="after-target")) == "UPDATE_COMPLETE"
    assert stack.update(login.body(text, fails=True), Parameters=values(Password="next")) == ROLLED_BACK
    assert stack.update(login.body(text), Parameters=PREVIOUS + values(Host="after-rollback")) == "UPDATE_COMPLETE"
    login.properties["KmsKeyId"] = team.key_with_policy
    assert stack.update(login.body(text), Parameters=PREVIOUS + values(Host="after-rollback")) == "UPDATE_COMPLETE"
    assert stack.update(login.body(text), Parameters=PREVIOUS + values(Host="after-key")) == "UPDATE_COMPLETE"
    assert all(part in login.value() for part in (PASSWORD, "after-key", "db1"))
