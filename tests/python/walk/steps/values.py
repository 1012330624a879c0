"""Steps that choose among the versions of one value, or delete it."""

from ..choices import AGES, PARAMETER, RARELY, SECRET, SOMETIMES, existing, with_history
from ..step import require, step

deleted_secret = existing(SECRET, where=lambda value: value.is_deleted)


@step("parameter rollback", "values", 6, place=with_history(PARAMETER), age=AGES, dry=RARELY)
@step("secret rollback", "values", 2, place=with_history(SECRET), age=AGES, dry=RARELY)
def roll_back(turn, place, age, dry):
    version = [turn.version(place, age).id] if age else []
    turn.run(place.site, place.noun, "rollback", place.name, version, turn.dry_run(dry))


@step("ssm:LabelParameterVersion", "values", place=existing(PARAMETER), age=AGES)
def label(turn, place, age):
    turn.call(place.site, turn.step.name, Name=place.name, ParameterVersion=int(turn.version(place, age).id), Labels=["stable"])


@step("ssm:UnlabelParameterVersion", "values", 2, place=existing(PARAMETER, where=lambda value: any(old.labels for old in value.versions)))
def unlabel(turn, place):
    labelled = [int(version.id) for version in turn.value(place).versions if version.labels]
    require(labelled)
    turn.call(place.site, "ssm:UnlabelParameterVersion", Name=place.name, ParameterVersion=labelled[0], Labels=["stable"])


@step("secretsmanager:UpdateSecretVersionStage", "values", place=with_history(SECRET), age=AGES)
def move_current(turn, place, age):
    current = turn.value(place).current
    move = {"MoveToVersionId": turn.version(place, age).id, "RemoveFromVersionId": current and current.id}
    turn.call(place.site, "secretsmanager:UpdateSecretVersionStage", SecretId=place.name, VersionStage="AWSCURRENT", **move)


@step("ssm:DeleteParameter", "values", 0.7, place=existing(PARAMETER))
def delete_parameter(turn, place):
    turn.deletes(place)
    turn.call(place.site, "ssm:DeleteParameter", Name=place.name)


@step("ssm:DeleteParameters", "values", 0.7, place=existing(PARAMETER))
def delete_parameters(turn, place):
    turn.deletes(place)
    turn.call(place.site, "ssm:DeleteParameters", Names=[place.name, "/missing"])


@step("secretsmanager:DeleteSecret", "values", place=existing(SECRET), at_once=SOMETIMES)
def delete_secret(turn, place, at_once):
    turn.deletes(place)
    window = {"ForceDeleteWithoutRecovery": True} if at_once else {"RecoveryWindowInDays": 7}
    turn.call(place.site, "secretsmanager:DeleteSecret", SecretId=place.name, **window)


@step("parameter delete", "values", 0.7, place=existing(PARAMETER), dry=RARELY)
@step("secret delete", "values", 0.7, place=existing(SECRET), dry=RARELY)
def delete(turn, place, dry):
    turn.deletes(place)
    turn.run(place.site, place.noun, "delete", place.name, "--yes", turn.dry_run(dry))


@step("secretsmanager:RestoreSecret", "values", 2, place=deleted_secret)
def restore_secret(turn, place):
    turn.call(place.site, "secretsmanager:RestoreSecret", SecretId=place.name)


@step("secret restore", "values", 2, place=deleted_secret, dry=RARELY)
def restore(turn, place, dry):
    turn.run(place.site, "secret", "restore", place.name, turn.dry_run(dry))


def names_version(turn, place, age):
    named = turn.version(place, age)
    turn.deletes(place, lambda _, version: version.id == named.id)
    return named.id


@step("secret_versions:DestroySecretVersion", "values", place=with_history(SECRET), age=AGES, dry=RARELY)
def destroy_secret_version(turn, place, age, dry):
    turn.dry_run(dry)
    turn.call(place.site, turn.step.name, SecretId=place.name, VersionId=names_version(turn, place, age), DryRun=dry)


@step("secret destroy", "values", place=with_history(SECRET), age=AGES, dry=RARELY)
def destroy(turn, place, age, dry):
    turn.run(place.site, "secret", "destroy", place.name, names_version(turn, place, age), "--yes", turn.dry_run(dry))
