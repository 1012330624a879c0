"""Generated updates of a stack with every type.

- After an update, the state equals a fresh creation from that template.
- After a rollback, it equals the state before.
- What the stack does not own is unchanged.
"""

import itertools
import json
import random

import pytest
import wires
from identities import policy, service, signer
from seeds import seeds
from stack_types import everything, inventory, settings
from stacks import Stack, allow, broken, ref, resource, template, trusting
from zones import Zones

SEEDS = [str(seed) for seed in seeds(1)]
ACCOUNTS = itertools.count(710000000000)
RENAMED = ["SecretPolicy", "ParameterPolicy", "Rotation", "Inline", "UserPolicy", "GroupPolicy", "RolePolicy", "Addition", "TopicPolicy"]
RENAMED += ["Borrower", "Managed", "Alarm", "Rule"]
WRITES = ["kms:PutKeyPolicy", "kms:UpdateAlias", "iam:PutRolePolicy", "iam:TagUser", "iam:AddUserToGroup", "iam:AttachUserPolicy"]
WRITES += ["events:PutTargets", "secretsmanager:TagResource", "secretsmanager:RotateSecret", "ssm:AddTagsToResource", "sns:TagResource"]
RIGHTS = allow("kms:ListKeys")


class World:
    """An account with a stack, and with the resources of another team."""

    def __init__(self):
        self.account = str(next(ACCOUNTS))
        self.aws = wires.Aws("any", self.account)
        self.iam = service(self.aws)
        self.iam.CreateUser(UserName="deployer")
        self.iam.PutUserPolicy(UserName="deployer", PolicyName="all", PolicyDocument=policy("*"))
        self.stack = Stack("app", signer(self.iam, "deployer"))
        self.primary = wires.Aws("any", self.account, region="eu-west-1").kms.CreateKey(MultiRegion=True)["KeyMetadata"]["Arn"]
        for value in ("v0", "v1", "v2", "app"):
            self.aws.ssm.PutParameter(Name=f"/text/{value}", Type="String", Value=value)

        self.iam.CreateGroup(GroupName="theirs")
        self.iam.AddUserToGroup(GroupName="theirs", UserName="deployer")
        self.iam.CreateRole(RoleName="theirs", AssumeRolePolicyDocument=json.dumps(trusting("sns")))
        self.iam.PutRolePolicy(RoleName="theirs", PolicyName="guard", PolicyDocument=policy("kms:*", "Deny"))
        self.aws.secrets.CreateSecret(Name="theirs", SecretString="theirs")
        self.aws.secrets.PutResourcePolicy(SecretId="theirs", ResourcePolicy=json.dumps(self.own("secretsmanager:DescribeSecret")))

    def own(self, action):
        return allow(action, Principal={"AWS": self.account}, Resource="*")

    def resources(self, seed):
        """Each resource has a random version, logical id and spelling of its references."""
        dice = random.Random(seed)
        resources = {name: everything(dice.randrange(3))[name] for name in everything(0)}
        secret = resources["Secret"]["Properties"]
        secret["Name"] = "app"
        secret["GenerateSecretString"]["PasswordLength"] = dice.randrange(20, 60)
        resources["User"]["Properties"]["UserName"] = "app"
        resources["SecretPolicy"] |= {"DependsOn": "Secret"}
        resources["SecretPolicy"]["Properties"]["SecretId"] = dice.choice(["app", ref("Secret")])
        text = f"v{dice.randrange(3)}"
        resources["Replica"] = resource("KMS::ReplicaKey", PrimaryKeyArn=self.primary, KeyPolicy=self.own("kms:*"), Description=text)
        if dice.random() < 0.6:
            resources["Borrower"] = resource("IAM::UserToGroupAddition", GroupName="theirs", Users=["deployer"])
        return {name + dice.choice(["", "2"]) * (name in RENAMED): respelled(dice, one) for name, one in resources.items()}

    def intruders(self):
        return [
            resource("IAM::RolePolicy", RoleName="Theirs", PolicyName="guard", PolicyDocument=RIGHTS),
            resource("IAM::Policy", Roles=["theirs"], PolicyName="guard", PolicyDocument=RIGHTS),
            resource("SecretsManager::ResourcePolicy", SecretId="theirs", ResourcePolicy=self.own("secretsmanager:*")),
        ]

    def state(self):
        ids = {name.removesuffix("2"): physical for name, physical in self.stack.ids().items()}
        replica = self.aws.kms.DescribeKey(KeyId=ids["Replica"])["KeyMetadata"]["Description"]
        return {**settings(self.aws, ids), "replica": replica, "length": len(self.password()), "inventory": inventory(self.aws)}

    def password(self):
        return json.loads(self.aws.secrets.GetSecretValue(SecretId="app")["SecretString"])["password"]

    def foreign(self):
        names = self.iam.ListRolePolicies(RoleName="theirs")["PolicyNames"]
        return (
            [self.iam.GetRolePolicy(RoleName="theirs", PolicyName=name) for name in names],
            self.iam.GetGroup(GroupName="theirs")["Users"],
            self.aws.secrets.GetResourcePolicy(SecretId="theirs"),
        )

    def fail_to_update(self, dice, resources, cause):
        """Returns the stack's status after the rollback."""
        entries = [*resources.items(), ("Broken", broken(*resources))]
        if cause == "intruder":
            entries.insert(dice.randrange(len(entries)), ("Intruder", dice.choice(self.intruders())))
        denied = dice.choice(WRITES) if cause == "denial" else "kms:GenerateRandom"
        self.iam.PutUserPolicy(UserName="deployer", PolicyName="deny", PolicyDocument=policy(denied, "Deny"))
        status = self.stack.update(template(dict(entries)))
        self.iam.DeleteUserPolicy(UserName="deployer", PolicyName="deny")
        if status == "UPDATE_ROLLBACK_FAILED" and cause == "denial":
            self.stack.api.ContinueUpdateRollback(StackName="app")
            status = self.stack.wait()
        return status


def respelled(dice, value):
    if isinstance(value, list):
        return [respelled(dice, one) for one in value]
    if isinstance(value, dict) and "Ref" in value:
        return dice.choice([value, {"Fn::Sub": f"${{{value['Ref']}}}"}, {"Fn::Join": ["", [value]]}])
    if isinstance(value, dict):
        return {name: respelled(dice, one) for name, one in value.items()}
    return dice.choice([value, f"{{{{resolve:ssm:/text/{value}}}}}"]) if value in ("v0", "v1", "v2", "app") else value


def check(seed, causes):
    dice = random.Random(seed)
    world = World()
    foreign = world.foreign()
    assert world.stack.create(template(world.resources(dice.random()))) == "CREATE_COMPLETE"
    for cause in causes:
        edit = dice.random()
        if cause:
            before = world.state() | {"password": world.password()}
            status = world.fail_to_update(dice, world.resources(edit), cause)
            assert world.foreign() == foreign, "ownership"
            assert world.state() | {"password": world.password()} == before, "rollback"
            assert status == "UPDATE_ROLLBACK_COMPLETE"
        else:
            fresh = World()
            assert world.stack.update(template(world.resources(edit))) == "UPDATE_COMPLETE"
            assert fresh.stack.create(template(fresh.resources(edit))) == "CREATE_COMPLETE"
            assert world.state() == fresh.state(), "update"
            assert world.foreign() == foreign, "ownership"
    assert world.stack.delete() == "DELETE_COMPLETE"
    assert world.foreign() == foreign, "ownership"


@pytest.mark.parametrize("seed", SEEDS)
def test_updates_and_rollbacks_change_what_the_template_says_and_nothing_else(seed):
    check(seed, random.Random(seed).sample([None, None, "last step", "intruder", "denial"], 5))


@pytest.fixture(scope="module")
def zones():
    zones = Zones()
    yield zones
    zones.close()


BUGS = [("skip-tags", None, "update"), ("forget-prior-state", "last step", "rollback"), ("ignore-owners", "intruder", "ownership")]


@pytest.mark.parametrize(("bug", "cause", "violated"), BUGS)
def test_a_planted_bug_is_found(zones, bug, cause, violated):
    with zones.planted(bug), pytest.raises(AssertionError, match=f"^{violated}"):
        check("1", [cause])
