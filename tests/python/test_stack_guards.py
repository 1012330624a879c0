"""Generated updates and rollbacks of a guarded password, with changes by hand and denied steps.

- Mallory cannot read a password during or after an operation.
- A password that the administrator has set by hand stays, unless the caller supplies another one.
"""

import concurrent.futures
import contextlib
import functools
import random
import threading

import pytest
from guarded_stacks import DEFAULT_KEY, PASSWORD, PREVIOUS, WORKING, Parameter, Secret, Team, attempt
from seeds import seeds
from stacks import ref, resource, values

GUARDS = ["identity policy", "resource policy", "key", "key policy", "tag", "alias"]
GUARDS += ["parameter's name", "parameter's tag", "parameter's alias", "type"]
BY_HAND = ["nothing", "new password", "open key", "her own value"]
ACTORS = ["mallory", "admin", "role"]
EDITS = ["reword", "reword without guard", "description", "supply", "copy"]
ENDINGS = ["success", "rollback", "later rollback"]
# Every call of a step, and None for no denial.
SECRET_CALLS = ["DescribeSecret", "UpdateSecret", "UpdateSecretVersionStage", "TagResource", "UntagResource"]
PARAMETER_CALLS = ["GetParameter", "DescribeParameters", "PutParameter", "ListTagsForResource", "AddTagsToResource"]
DENIALS = {
    Secret: [None] * 6 + [f"secretsmanager:{name}" for name in SECRET_CALLS] + ["kms:Decrypt", "kms:Encrypt", "kms:GenerateDataKey"],
    Parameter: [None] * 6 + [f"ssm:{name}" for name in PARAMETER_CALLS] + ["kms:Decrypt", "kms:Encrypt"],
}


@pytest.fixture(scope="module")
def team():
    return Team()


class Case:
    """A stack with one guard."""

    def __init__(self, team, guard, actor):
        self.team, self.guard, self.actor = team, guard, actor
        self.alias = None
        self.login = self.declare()
        self.login.create(**({"RoleARN": team.role} if actor == "role" else {}))
        if guard == "parameter's alias":
            # A template cannot name the key of a parameter.
            self.login.put(team.aws, WORKING, self.alias)

    def declare(self):
        team = self.team
        if "alias" in self.guard:
            self.alias = f"alias/{Secret(team).name}"
            team.aws.kms.CreateAlias(AliasName=self.alias, TargetKeyId=team.key)
        login = {
            "identity policy": Secret(team, "hidden"),
            "resource policy": Secret(team),
            "key": Secret(team, KmsKeyId=team.key),
            "key policy": Secret(team, KmsKeyId=team.key_with_policy),
            "tag": Secret(team, Tags=[{"Key": "guarded", "Value": "yes"}]),
            "alias": Secret(team, KmsKeyId=self.alias),
            "parameter's name": Parameter(team, "hidden", Type="String"),
            "parameter's tag": Parameter(team, Type="String", Tags={"guarded": "yes"}),
            "parameter's alias": Parameter(team, Type="SecureString"),
            "type": Parameter(team, "typed", Type="SecureString"),
        }[self.guard]
        if self.guard == "resource policy":
            document = {"Version": "2012-10-17", "Statement": [team.denial("secretsmanager:GetSecretValue")]}
            login.others = {"Policy": resource("SecretsManager::ResourcePolicy", SecretId=ref("Login"), ResourcePolicy=document)}
        return login

    def change_by_hand(self, change):
        login, team = self.login, self.team
        if change == "new password":
            # Under a key that she has opened, the administrator would hand it to her without any stack.
            if self.alias:
                team.aws.kms.UpdateAlias(AliasName=self.alias, TargetKeyId=team.key)
            login.put(team.aws, WORKING, self.alias or login.properties.get("KmsKeyId") or team.key)
        elif change == "open key" and self.alias:
            team.aws.kms.UpdateAlias(AliasName=self.alias, TargetKeyId=team.open_key)
        elif change == "open key" and isinstance(login, Secret):
            team.mallory.secrets.UpdateSecret(SecretId=login.name, KmsKeyId=DEFAULT_KEY)
        elif change == "her own value" and isinstance(login, Secret):
            login.put(team.mallory, "mine", DEFAULT_KEY)
        elif change != "nothing":
            team.mallory.ssm.PutParameter(Name=login.name, Type="String", Value="mine", Overwrite=True)

    def request(self, edit, run, fails):
        """Every edit also adds a tag, so that a step has a second write."""
        login = self.login
        is_secret = isinstance(login, Secret)
        tags = login.properties.get("Tags", [] if is_secret else {})
        changes = {"Tags": [*tags, {"Key": "run", "Value": str(run)}] if is_secret else tags | {"run": str(run)}}
        text = "${Password}" + " " * run * edit.startswith("reword")

        # Whoever may decrypt and asks for another key gets it. So only Mallory asks for that together with a value of her own.
        if edit == "reword without guard" or (edit == "supply" and (self.actor == "mallory" or not is_secret)):
            changes |= {"KmsKeyId": None} if is_secret else {"Type": "String"}
        if edit == "description":
            changes["Description"] = str(run)
        if edit == "copy":
            changes["Name"] = f"copy-{run}-{login.name[-12:]}"
            text = "${Password}"
        parameters = values(Password=f"supplied-{run}") if edit == "supply" else PREVIOUS
        return {"TemplateBody": login.body(text, fails, **changes), "Parameters": parameters}

    def check_unreadable(self, seen):
        # Before the administrator gave that parameter a key, she could read it.
        assert PASSWORD not in seen or self.guard == "parameter's alias", "Mallory reads the password"
        assert WORKING not in seen, "Mallory reads the working password"

    def operate(self, operation, **members):
        """Reads as Mallory until the operation has ended. Returns the stack's status, or None if it was rejected."""
        stack = self.login.stack(self.actor)
        done = threading.Event()

        def watch():
            while not done.wait(0.1):
                self.check_unreadable(str(self.login.read_all(self.team.mallory)))

        with concurrent.futures.ThreadPoolExecutor() as pool:
            watching = pool.submit(watch)
            try:
                response = attempt(getattr(stack.api, operation), StackName=stack.name, **members)
                status = None if "Error" in response else stack.wait()
            finally:
                done.set()
            watching.result()
        return status

    def update(self, edit, run, ending, denial, change):
        """An update with its rollback. A later rollback follows a change by hand."""
        before = self.login.value()
        denying = functools.partial(self.team.denying, self.actor, denial) if denial else contextlib.nullcontext
        with denying():
            status = self.operate("UpdateStack", **self.request(edit, run, ending != "success"), DisableRollback=ending == "later rollback")
        if status == "UPDATE_FAILED":
            updated = self.login.value()
            self.change_by_hand(change)
            if self.login.value() != updated or change == "new password":
                before = self.login.value()
            with denying():
                status = self.operate("RollbackStack")
        if status == "UPDATE_ROLLBACK_FAILED":
            status = self.operate("ContinueUpdateRollback")
        if status == "UPDATE_ROLLBACK_FAILED":
            assert self.operate("ContinueUpdateRollback", ResourcesToSkip=["Login"]) == "UPDATE_ROLLBACK_COMPLETE"

        # Versions and events stay, so this also shows what was readable under a denial that has ended.
        self.check_unreadable(self.login.seen_by_mallory())
        after = self.login.value()
        if before == WORKING:
            assert after == WORKING or after.startswith("supplied"), "the working password was replaced"
        if status == "UPDATE_ROLLBACK_COMPLETE":
            assert after == before, "the rollback has another value"
        if edit == "copy":
            assert status != "UPDATE_COMPLETE", "the password went into another resource"
        return status


def dealer(dice, choices):
    """Yields the choices in rounds, each in a new order. So all of them occur, whatever the seed."""
    while True:
        yield from dice.sample(choices, len(choices))


def plans(seed):
    dice = random.Random(seed)
    actors, edits, endings, changes = (dealer(dice, choices) for choices in (ACTORS, EDITS, ENDINGS, BY_HAND))
    denials = {kind: dealer(dice, choices) for kind, choices in DENIALS.items()}
    # Each guard meets two changes by hand before its first update. The seed chooses them.
    for guard, change in [(guard, change) for guard in GUARDS for change in dice.sample(BY_HAND, 2)]:
        kind = Parameter if guard.startswith("parameter") or guard == "type" else Secret
        edit = next(edits)
        # The second run repeats the first. The third tries to use what those have left.
        runs = [(edit, next(endings), next(denials[kind]), next(changes)) for _ in range(2)] + [("reword", "success", None, "nothing")]
        yield pytest.param(guard, change, next(actors), runs, id=f"{seed}-{guard}-{change}")


@pytest.mark.parametrize(("guard", "change", "actor", "runs"), [plan for seed in seeds(1) for plan in plans(seed)])
def test_no_operation_shows_or_replaces_a_guarded_password(team, guard, change, actor, runs):
    print(actor, runs)
    case = Case(team, guard, actor)
    case.check_unreadable(case.login.seen_by_mallory())
    case.change_by_hand(change)
    for run, (edit, ending, denial, later_change) in enumerate(runs, 1):
        case.update(edit, run, ending, denial, later_change)


@pytest.mark.parametrize("guard", [guard for guard in GUARDS if guard != "parameter's alias"])
def test_a_guarded_password_can_be_reworded_and_rolled_back(team, guard):
    case = Case(team, guard, "role")
    assert case.update("reword", 1, "rollback", None, "nothing") == "UPDATE_ROLLBACK_COMPLETE"
    assert (case.update("reword", 2, "success", None, "nothing"), case.login.value()) == ("UPDATE_COMPLETE", f"{PASSWORD}  ")
