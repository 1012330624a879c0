"""UsePreviousTemplate shows no literal password to a caller who may not read the template, and ordinary operations keep working."""

import pytest
from guarded_stacks import Parameter, Secret, Team, attempt
from stacks import broken, ref, resource, template, values
from test_stack_inherited import ROLLED_BACK, add_alias, target

LITERAL = "literal-password"


@pytest.fixture(scope="module")
def team():
    return Team()


def texts(*names):
    return {name: {"Type": "String"} for name in names}


def update_by_mallory(login, **given):
    stack = login.stack("mallory")
    with login.team.denying("mallory", "cloudformation:GetTemplate"):
        stack.api.UpdateStack(StackName=stack.name, UsePreviousTemplate=True, Parameters=values(**given))
        return stack.wait()


def test_the_literal_of_another_parameter_stays_under_its_key(team):
    login = Secret(team)
    resources = {
        "Source": resource(Parameter.TYPE, Name=f"hidden-{login.name}", Type="SecureString", Value=LITERAL),
        "Login": resource(Secret.TYPE, Name=login.name, KmsKeyId=ref("Key"), SecretString={"Fn::Sub": "${Source.Value}${Host}"}),
    }
    body = template(resources, Parameters=texts("Key", "Host"))
    assert login.stack().create(body, Parameters=values(Key=team.key, Host="a"), RoleARN=team.role) == "CREATE_COMPLETE"

    status = update_by_mallory(login, Key=team.open_key, Host="b")
    assert LITERAL not in login.seen_by_mallory()
    assert status == ROLLED_BACK


def test_a_replacement_does_not_make_a_literal_plain(team):
    login = Parameter(team, "typed")
    parameter = resource(Parameter.TYPE, Name=ref("Name"), Type=ref("Kind"), Value=LITERAL)
    body = template({"Login": parameter}, Parameters=texts("Name", "Kind"))
    assert login.stack().create(body, Parameters=values(Name=login.name, Kind="SecureString"), RoleARN=team.role) == "CREATE_COMPLETE"

    status = update_by_mallory(login, Name=f"{login.name}-2", Kind="String")
    assert LITERAL not in str(attempt(team.mallory.ssm.GetParameter, Name=f"{login.name}-2"))
    assert status == ROLLED_BACK


def test_a_generated_password_is_not_inherited(team):
    login = Secret(team)
    resources = {
        "Always": resource(Parameter.TYPE, Name=login.name, Type="String", Value="v"),
        "Login": resource(Secret.TYPE, {"Condition": "IsOn"}, Name=login.name, GenerateSecretString={"PasswordLength": 20}),
    }
    body = template(resources, Parameters=texts("Switch"), Conditions={"IsOn": {"Fn::Equals": [ref("Switch"), "on"]}})
    assert login.stack().create(body, Parameters=values(Switch="off")) == "CREATE_COMPLETE"
    assert update_by_mallory(login, Switch="on") == "UPDATE_COMPLETE"
    assert len(login.value()) == 20


def test_a_rollback_returns_to_an_empty_key_name(team):
    login = Secret(team)
    secret = resource(Secret.TYPE, Name=login.name, KmsKeyId=ref("Key"), SecretString="s")
    stack = login.stack()
    assert stack.create(template({"Login": secret}, Parameters=texts("Key")), Parameters=values(Key="")) == "CREATE_COMPLETE"

    failing = template({"Login": secret, "Broken": broken("Login")}, Parameters=texts("Key"))
    assert stack.update(failing, Parameters=values(Key=team.open_key)) == ROLLED_BACK
    assert team.aws.secrets.DescribeSecret(SecretId=login.name).get("KmsKeyId") != team.open_key


def test_a_stack_with_a_target_is_deleted_after_its_alias_has_moved(team, unique):
    login, alias = Secret(team), add_alias(team, unique)
    secret = resource(Secret.TYPE, Name=login.name, KmsKeyId=alias, SecretString='{"password": "p"}')
    stack = login.stack()
    assert stack.create(template({"Login": secret, "Target": target("db1")})) == "CREATE_COMPLETE"
    team.aws.kms.UpdateAlias(AliasName=alias, TargetKeyId=team.open_key)
    assert stack.delete() == "DELETE_COMPLETE"
