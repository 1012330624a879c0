"""Steps that change the tags and the resource policy of a value."""

from .. import choices
from ..choices import PARAMETER, SECRET, existing
from ..step import ONLY_ADMIN, require, step
from ..world import EVE, HOME, Guard, resource_policy
from .writes import tag_list


def tagged(root):
    return existing(root, where=lambda value: {"restricted", "team"} & set(value.tags) and not value.is_deleted)


def with_policy(root, site=None):
    return existing(root, site, lambda value: value.policy)


def tag_key(dice):
    tags = dice.observation.values[dice.arguments["place"]].tags
    return dice.choice([key for key in ("restricted", "team") if key in tags])


def resource_of(place):
    return {"ResourceType": "Parameter", "ResourceId": place.name} if place.is_parameter else {"SecretId": place.name}


@step("ssm:AddTagsToResource", "guards", 2, place=existing(PARAMETER), tag=choices.tag)
@step("secretsmanager:TagResource", "guards", 2, place=existing(SECRET), tag=choices.tag)
def add_tag(turn, place, tag):
    require(not turn.value(place).has_tag(tag))
    turn.lifts(place, *{"deny": [], "harmless": [Guard.TAG], "admit": [Guard.ADMISSION]}[tag])
    turn.call(place.site, turn.step.name, Tags=tag_list(tag), **resource_of(place))


@step("ssm:RemoveTagsFromResource", "guards", 3, place=tagged(PARAMETER), key=tag_key)
@step("secretsmanager:UntagResource", "guards", 3, place=tagged(SECRET), key=tag_key)
def untag(turn, place, key):
    if key == "restricted":
        turn.lifts(place, Guard.TAG)
    turn.call(place.site, turn.step.name, TagKeys=[key], **resource_of(place))


@step("ssm:PutResourcePolicy", "guards", 2, place=existing(PARAMETER, where=lambda value: value.is_advanced), denied=choices.denied_user)
@step("secretsmanager:PutResourcePolicy", "guards", 2, place=existing(SECRET), denied=choices.denied_user, wildcard=[None, True])
def put_policy(turn, place, denied, wildcard=None):
    value = turn.value(place)
    if denied != EVE:
        turn.lifts(place, Guard.POLICY)

    policy = resource_policy("*" if wildcard else value.arn, denied)
    if place.is_parameter:
        turn.call(place.site, turn.step.name, ResourceArn=value.arn, Policy=policy, **value.policy_handle)
    else:
        turn.call(place.site, turn.step.name, SecretId=place.name, ResourcePolicy=policy)


@step("ssm:DeleteResourcePolicy", "guards", place=with_policy(PARAMETER))
@step("secretsmanager:DeleteResourcePolicy", "guards", place=with_policy(SECRET))
def delete_policy(turn, place):
    value = turn.value(place)
    turn.lifts(place, Guard.POLICY)
    members = {"ResourceArn": value.arn, **value.policy_handle} if place.is_parameter else {"SecretId": place.name}
    turn.call(place.site, turn.step.name, **members)


@step("operator reset-policy", "guards", 0.5, ONLY_ADMIN, place=with_policy(None, HOME))
def reset_policy(turn, place):
    turn.lifts(place, Guard.POLICY)
    turn.run_as_operator("reset-policy", turn.value(place).arn)
