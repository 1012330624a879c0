"""Steps that rotate a secret of the home account."""

from waiting import wait_for

from ..choices import RARELY, SECRET, existing
from ..cluster import HOME_REGION
from ..step import step
from ..world import ADMIN, HOME

secret = existing(SECRET, HOME)


def function_arn(turn):
    return f"arn:aws:lambda:{HOME_REGION}:{turn.world.accounts[HOME]}:function:walk"


@step("secretsmanager:RotateSecret", "rotations", place=secret)
def rotate_secret(turn, place):
    world, token = turn.world, turn.world.new_token()
    request = {"RotationLambdaARN": function_arn(turn), "RotationRules": {"AutomaticallyAfterDays": 7}, "ClientRequestToken": token}

    def has_ended():
        described = world.call(ADMIN, HOME, "secretsmanager:DescribeSecret", SecretId=place.name)
        return "AWSCURRENT" in described["VersionIdsToStages"].get(token, []) or "rotationError" in str(described.get("Tags"))

    with world.rotation.serving(world):
        turn.call(HOME, "secretsmanager:RotateSecret", SecretId=place.name, **request)
        # The node pauses between the steps of a rotation, unless its clock is advanced.
        wait_for(lambda: world.cluster.advance_clock("1s") and has_ended())


# The command waits for seconds.
@step("secret rotate", "rotations", 0.15, place=secret, dry=RARELY)
def rotate(turn, place, dry):
    with turn.world.rotation.serving(turn.world):
        turn.run(HOME, "secret", "rotate", place.name, "--function", function_arn(turn), turn.dry_run(dry))


@step("secretsmanager:CancelRotateSecret", "rotations", place=existing(SECRET, HOME, lambda value: value.rotates))
def cancel_rotation(turn, place):
    turn.call(HOME, "secretsmanager:CancelRotateSecret", SecretId=place.name)
