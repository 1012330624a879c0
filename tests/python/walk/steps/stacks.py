"""Steps on one stack of the home account. Its template has one value, whose text has the NoEcho parameter `Password`."""

import dataclasses
import json
import re
from typing import NamedTuple

from waiting import wait_for

from .. import choices
from ..choices import OFTEN, RARELY, SOMETIMES, free_name, name
from ..cluster import CallError
from ..step import EITHER, ONLY_ADMIN, require, step
from ..world import ADMIN, EVE, HOME, TAGS, Guard, Place, document, resource_policy, statement

STACK_NAME = "walk"
STACK_TAG = "aws:cloudformation:stack-name"
#: The template accepts this resource, and KMS rejects it.
BROKEN = {"Type": "AWS::KMS::Alias", "DependsOn": "Login", "Properties": {"AliasName": "alias/aws/reserved", "TargetKeyId": "0" * 8}}


class Template(NamedTuple):
    place: Place
    #: Only of a secret.
    key: str | None = None
    tag: str | None = None
    #: Only of a secret: whom its policy denies.
    denied: str | None = None
    #: Only of a parameter.
    plain: bool | None = None
    #: A change of this changes the text around the password.
    wording: int = 0
    description: int = 0
    shows_password: bool = False

    def text(self, world, fails=False):
        tags = TAGS.get(self.tag, {})
        properties = {"Name": self.place.name, "Description": str(self.description)}
        value = {"Fn::Sub": json.dumps({"password": "${Password}", "wording": str(self.wording)})}
        if self.place.is_parameter:
            properties |= {"Value": value, "Type": "String" if self.plain else "SecureString", "Tags": tags}
            resources = {"Login": {"Type": "AWS::SSM::Parameter", "Properties": properties}}
        else:
            properties |= {"SecretString": value, "Tags": [{"Key": key, "Value": text} for key, text in tags.items()]}
            properties |= {"KmsKeyId": world.key_id(self.place, self.key)} if self.key else {}
            resources = {"Login": {"Type": "AWS::SecretsManager::Secret", "Properties": properties}}
            if self.denied:
                policy = {"SecretId": {"Ref": "Login"}, "ResourcePolicy": json.loads(resource_policy("*", self.denied))}
                resources["Policy"] = {"Type": "AWS::SecretsManager::ResourcePolicy", "Properties": policy}

        sections = {"Parameters": {"Password": {"Type": "String", "NoEcho": True}}, "Resources": resources}
        resources |= {"Broken": BROKEN} if fails else {}
        sections |= {"Outputs": {"Password": {"Value": {"Ref": "Password"}}}} if self.shows_password else {}
        return json.dumps(sections)


@dataclasses.dataclass
class Stack:
    #: That of its last successful operation.
    template: Template
    has_role: bool
    #: That of an update that has failed, and is not rolled back yet.
    unfinished: Template | None = None
    #: That of a failed update whose rollback has skipped the value. The next update starts from its properties.
    skipped: Template | None = None
    seen_events: set[str] = dataclasses.field(default_factory=set)


def asks_for_change(turn, previous, template):
    """A template lifts the guards whose properties it changes, and deletes the stack's own value if it has another name."""
    differs = {
        Guard.KEY: previous.key != template.key or previous.plain != template.plain,
        Guard.TYPE: previous.plain != template.plain,
        Guard.TAG: previous.tag != template.tag,
        Guard.ADMISSION: previous.tag != template.tag,
        Guard.POLICY: previous.denied != template.denied,
    }
    turn.lifts(template.place, *(guard for guard in differs if differs[guard]))
    if previous.place != template.place:
        deletes_own_value(turn, previous.place)


def deletes_own_value(turn, place):
    turn.deletes(place, lambda value, _: STACK_TAG in value.tags)


def status(world):
    try:
        described = world.call(ADMIN, HOME, "cloudformation:DescribeStacks", StackName=STACK_NAME)
    except CallError as error:
        assert "does not exist" in str(error), error
        return "DELETE_COMPLETE"
    return re.search("<StackStatus>(.*?)<", described)[1]


def wait(turn, expected):
    """Waits for the end of an operation, and shows the user the stack and its new events. Fails if it has another status."""
    stack = turn.world.stack
    ending = wait_for(lambda: status(turn.world), lambda status: not status.endswith("_IN_PROGRESS"))
    if ending != "DELETE_COMPLETE":
        turn.call(HOME, "cloudformation:DescribeStacks", StackName=STACK_NAME)
        newest_page = turn.world.call(turn.actor, HOME, "cloudformation:DescribeStackEvents", StackName=STACK_NAME)
        events = re.findall("<member>(.*?)</member>", newest_page, re.DOTALL)
        turn.output += [describe_event(event) for event in reversed(events) if event not in stack.seen_events]
        stack.seen_events.update(events)

    if ending in ("UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE"):
        stack.unfinished = None
    if ending != expected:
        turn.fail(ending)


def describe_event(event):
    members = dict(re.findall(r"<(\w+)>([^<]*)</", event))
    resource = re.sub("^arn:.*:secret:", "", members.get("PhysicalResourceId", ""))
    return f"{members['LogicalResourceId']} {resource} {members['ResourceStatus']} {members.get('ResourceStatusReason', '')}"


def password(turn, supplies):
    if supplies:
        return [{"ParameterKey": "Password", "ParameterValue": turn.new_marker()}]
    # An inherited password must never replace one that somebody has set since.
    turn.intent.keeps_current = lambda _: True
    return [{"ParameterKey": "Password", "UsePreviousValue": True}]


def stack_in(turn, *statuses):
    require(turn.world.stack and not turn.world.suspended_accounts and status(turn.world) in statuses)
    return turn.world.stack


def create_role(world):
    trust = document({"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"Service": "cloudformation.amazonaws.com"}})
    role_name = f"stack-{world.new_token()}"
    world.call(ADMIN, HOME, "iam:CreateRole", RoleName=role_name, AssumeRolePolicyDocument=trust)
    world.call(ADMIN, HOME, "iam:PutRolePolicy", RoleName=role_name, PolicyName="all", PolicyDocument=document(statement("Allow", "*")))
    return f"arn:aws:iam::{world.accounts[HOME]}:role/{role_name}"


PROPERTIES = {"key": choices.key_or_none, "tag": choices.tag_or_none, "denied": choices.denied_user_or_none, "plain": RARELY}


@step("cloudformation:CreateStack", "stacks", 8, ONLY_ADMIN, place=free_name(site=HOME), role=SOMETIMES, **PROPERTIES)
def create_stack(turn, place, role, **properties):
    world = turn.world
    require(world.stack is None and not world.suspended_accounts)
    template = Template(place, **properties)
    request = {"TemplateBody": template.text(world), "Parameters": password(turn, True), "RoleARN": role and create_role(world)}

    turn.call(HOME, "cloudformation:CreateStack", StackName=STACK_NAME, **request)
    world.stack = Stack(template, bool(role))
    wait(turn, "CREATE_COMPLETE")


CHANGES = ["wording", "wording", "description", "key", "key", "plain", "tag", "denied", "place", "shows_password"]
UPDATE_OPTIONS = {"change": CHANGES, "rewords": SOMETIMES, "supplies": SOMETIMES, "place": name(site=HOME), **PROPERTIES}


def prepare_update(turn, change, rewords, supplies, fails=False, **properties):
    """Changes one property of the template, and perhaps the wording. Returns the template and the request."""
    stack = stack_in(turn, "CREATE_COMPLETE", "UPDATE_COMPLETE", "UPDATE_ROLLBACK_COMPLETE")
    previous = stack.template
    require(properties["place"].is_parameter == previous.place.is_parameter or change != "place")
    # As on AWS, an output shows a password that its author has supplied.
    require(not (supplies and change == "shows_password"))

    number = len(turn.trail.turns)
    changes = properties | {"wording": number, "description": number, "shows_password": True}
    template = previous._replace(**{change: changes[change]} | ({"wording": number} if rewords else {}))
    for earlier in filter(None, [previous, stack.skipped]):
        asks_for_change(turn, earlier, template)
    request = {"StackName": STACK_NAME, "TemplateBody": template.text(turn.world, fails), "Parameters": password(turn, supplies)}
    if (template.key, template.plain) != (previous.key, previous.plain):
        turn.chooses_key(template.place)
    return template, request


def finish_update(turn, template):
    turn.world.stack.unfinished = template
    wait(turn, "UPDATE_COMPLETE")
    turn.world.stack.template, turn.world.stack.skipped = template, None


@step("cloudformation:UpdateStack", "stacks", 5, EITHER, fails=[None, True], stays=OFTEN, **UPDATE_OPTIONS)
def update_stack(turn, fails, stays, **options):
    template, request = prepare_update(turn, fails=fails, **options)
    turn.call(HOME, "cloudformation:UpdateStack", DisableRollback=stays, **request)
    finish_update(turn, template)


@step("cloudformation:ExecuteChangeSet", "stacks", 1.5, EITHER, **UPDATE_OPTIONS)
def execute_change_set(turn, **options):
    template, request = prepare_update(turn, **options)
    change_set = {"ChangeSetName": f"step-{len(turn.trail.turns)}"}
    turn.call(HOME, "cloudformation:CreateChangeSet", **request, **change_set)
    turn.call(HOME, "cloudformation:DescribeChangeSet", StackName=STACK_NAME, **change_set)
    turn.call(HOME, "cloudformation:ExecuteChangeSet", StackName=STACK_NAME, **change_set)
    finish_update(turn, template)


def roll_back(turn, stack, **request):
    if stack.unfinished:
        asks_for_change(turn, stack.unfinished, stack.template)
    turn.call(HOME, turn.step.name, StackName=STACK_NAME, **request)
    wait(turn, "UPDATE_ROLLBACK_COMPLETE")


@step("cloudformation:RollbackStack", "stacks", 2)
def roll_back_stack(turn):
    roll_back(turn, stack_in(turn, "UPDATE_FAILED"))


@step("cloudformation:ContinueUpdateRollback", "stacks", 6, skips=OFTEN)
def continue_rollback(turn, skips):
    stack = stack_in(turn, "UPDATE_ROLLBACK_FAILED")
    stack.skipped = stack.unfinished if skips else stack.skipped
    roll_back(turn, stack, **({"ResourcesToSkip.member.1": "Login"} if skips else {}))


@step("cloudformation:DeleteStack", "stacks", 0.6)
def delete_stack(turn):
    stack = turn.world.stack
    require(stack and not turn.world.suspended_accounts)
    for template in filter(None, [stack.template, stack.unfinished]):
        deletes_own_value(turn, template.place)
        turn.lifts(template.place, *([Guard.POLICY] if template.denied else []))

    turn.call(HOME, "cloudformation:DeleteStack", StackName=STACK_NAME)
    wait(turn, "DELETE_COMPLETE")
    turn.world.stack = None


@step("apply", "stacks", 1, place=name(site=HOME), checks=RARELY, **PROPERTIES)
def apply(turn, place, checks, **properties):
    """`apply` keeps no state, so its template asks for each property as it is written there."""
    template = Template(place, **properties)
    marker = turn.new_marker()
    is_lifted = {
        Guard.KEY: template.plain or not place.is_parameter,
        Guard.TYPE: template.plain,
        Guard.TAG: template.tag != "deny",
        Guard.ADMISSION: template.tag == "admit",
        Guard.POLICY: template.denied not in (None, EVE),
    }
    turn.lifts(place, *(guard for guard in is_lifted if is_lifted[guard]))
    if is_lifted[Guard.KEY]:
        turn.chooses_key(place)

    # The value of a template is only the first one of a secret that rotates.
    turn.intent.stores_all = not (place in turn.before.values and turn.value(place).rotates)

    turn.dry_run(checks)
    file = turn.write_file("template.json", template.text(turn.world))
    turn.run(HOME, "apply", file, "--parameter", f"Password={marker}", "--check" if checks else "--yes")
