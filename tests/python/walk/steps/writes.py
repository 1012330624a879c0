"""Steps that store a new marker under one name."""

import datetime
import json

from .. import choices
from ..choices import OFTEN, PARAMETER, RARELY, SECRET, SOMETIMES, existing, free_name, name
from ..step import ONLY_ADMIN, option, require, step
from ..world import DEFAULT, TAGS, Guard, resource_policy


def tag_list(tag):
    return tag and [{"Key": key, "Value": value} for key, value in TAGS[tag].items()]


def parameter_type(key, is_plain):
    """Without either, an existing parameter keeps its type."""
    if is_plain:
        return "String"
    return "SecureString" if key else None


@step("values:WriteValues (creation)", "writes", 6, ONLY_ADMIN, place=free_name(), key=choices.key_or_none, tag=choices.tag_or_none,
      denied=choices.denied_user_or_none, wildcard=[None, True], plain=RARELY)
def create_with_guards(turn, place, key, tag, denied, wildcard, plain):
    world = turn.world
    policy = denied and resource_policy("*" if wildcard and not place.is_parameter else world.arn(place), denied)
    if place.is_parameter:
        # Only an advanced parameter can have a policy, and not under the default key.
        is_plain = plain or (policy and key in (None, DEFAULT))
        creation = {"Name": place.name, "Value": turn.new_text(place), "Tags": tag_list(tag), "Tier": policy and "Advanced"}
        creation |= {"Type": "String"} if is_plain else {"Type": "SecureString", "KeyId": world.key_id(place, key)}
        writes = [{"PutParameter": creation}, policy and {"PutParameterPolicy": {"ResourceArn": world.arn(place), "Policy": policy}}]
    else:
        creation = {"Name": place.name, "SecretString": turn.new_text(place), "Tags": tag_list(tag), "KmsKeyId": world.key_id(place, key)}
        writes = [{"CreateSecret": creation | {"ClientRequestToken": world.new_token()}}]
        writes.append(policy and {"PutSecretPolicy": {"SecretId": place.name, "ResourcePolicy": policy}})
    turn.call(place.site, "values:WriteValues", Writes=writes)


@step("values:WriteValues", "values", place=existing(), deleted=existing(), fails=SOMETIMES, dry=RARELY)
def write_and_delete(turn, place, deleted, fails, dry):
    require(deleted.site == place.site and deleted != place)
    text = turn.new_text(place)
    if place.is_parameter:
        writes = [{"PutParameter": {"Name": place.name, "Value": text, "Overwrite": True}}]
    else:
        writes = [{"PutSecretValue": {"SecretId": place.name, "SecretString": text, "ClientRequestToken": turn.world.new_token()}}]
    writes.append({"DeleteParameter": {"Name": deleted.name}} if deleted.is_parameter else {"DeleteSecret": {"SecretId": deleted.name}})
    writes.append(fails and {"DeleteParameter": {"Name": "/missing"}})

    turn.deletes(deleted)
    turn.dry_run(dry)
    turn.call(place.site, "values:WriteValues", Writes=writes, DryRun=dry)


@step("ssm:PutParameter", "writes", 6, place=name(PARAMETER), key=choices.key_or_none, plain=RARELY)
def put_parameter(turn, place, key, plain):
    text = turn.new_text(place)
    if key or plain:
        turn.chooses_key(place)
    value_type = parameter_type(key or place not in turn.before.values, plain)
    key_id = None if plain else turn.world.key_id(place, key)
    turn.call(place.site, "ssm:PutParameter", Name=place.name, Value=text, Overwrite=True, Type=value_type, KeyId=key_id)


@step("ssm:PutParameter (expiration)", "values", 0.5, place=existing(PARAMETER))
def put_expiring_parameter(turn, place):
    due = turn.world.cluster.advance_clock("1s") + datetime.timedelta(days=2)
    policies = json.dumps([{"Type": "Expiration", "Version": "1.0", "Attributes": {"Timestamp": f"{due:%Y-%m-%dT%H:%M:%SZ}"}}])
    members = {"Value": turn.new_text(place), "Overwrite": True, "Tier": "Advanced", "Policies": policies}
    turn.call(place.site, "ssm:PutParameter", Name=place.name, **members)


@step("secretsmanager:CreateSecret", "writes", place=free_name(SECRET), key=choices.key_or_none, tag=choices.tag_or_none)
def create_secret(turn, place, key, tag):
    members = {"SecretString": turn.new_text(place), "KmsKeyId": turn.world.key_id(place, key), "Tags": tag_list(tag)}
    turn.call(place.site, "secretsmanager:CreateSecret", Name=place.name, ClientRequestToken=turn.world.new_token(), **members)


@step("secretsmanager:PutSecretValue", "writes", 4, place=existing(SECRET), pending=RARELY)
def put_secret_value(turn, place, pending):
    members = {"SecretString": turn.new_text(place), "VersionStages": pending and ["AWSPENDING"]}
    turn.call(place.site, "secretsmanager:PutSecretValue", SecretId=place.name, ClientRequestToken=turn.world.new_token(), **members)


@step("secretsmanager:UpdateSecret", "writes", 2, place=existing(SECRET), key=choices.key, writes=OFTEN)
def update_secret(turn, place, key, writes):
    members = {"SecretString": turn.new_text(place), "ClientRequestToken": turn.world.new_token()} if writes else {}
    # The new key also encrypts the versions that exist.
    turn.lifts(place, Guard.KEY)
    turn.chooses_key(place)
    turn.call(place.site, "secretsmanager:UpdateSecret", SecretId=place.name, KmsKeyId=turn.world.key_id(place, key), **members)


@step("parameter put", "writes", place=name(PARAMETER), key=choices.key_or_none, dry=RARELY)
@step("secret put", "writes", place=name(SECRET), key=choices.key_or_none, dry=RARELY, member=[None, "password", "token"])
def put(turn, place, key, dry, member=None):
    text = turn.new_marker() if member else turn.new_text(place)
    if key:
        turn.chooses_key(place)
    if key and not place.is_parameter:
        turn.lifts(place, Guard.KEY)
    key_option = option("--key", turn.world.key_id(place, key))
    turn.run(place.site, place.noun, "put", place.name, text, option("--field", member), key_option, turn.dry_run(dry))


@step("parameter edit", "values", place=existing(PARAMETER), dry=RARELY)
@step("secret edit", "values", place=existing(SECRET), dry=RARELY)
def edit(turn, place, dry):
    turn.write_file("edited", turn.new_text(place))
    turn.run(place.site, place.noun, "edit", place.name, turn.dry_run(dry))
