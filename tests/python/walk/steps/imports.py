"""Steps that bring values from AWS or Vault into the home account. The other account stands for AWS."""

from .. import choices
from ..choices import OFTEN, RARELY, SECRET, SOMETIMES, existing, name
from ..step import ONLY_ADMIN, option, require, step
from ..world import HOME, OTHER, TAGS, VAULT, Guard, Place

IMPORT_OPTIONS = {"overwrites": SOMETIMES, "forgets": OFTEN, "key": choices.rare_key_or_none, "dry": RARELY}


def source_options(turn):
    profile = turn.world.profile(turn.actor, OTHER)
    return ["--from-profile", profile, "--from-endpoint", turn.world.cluster.endpoint, "--path", "/app", "--secrets", "app/"]


def key_option(turn, key):
    # The two services have different default keys.
    return option("--key", key != "default" and turn.world.key_id(Place(f"{HOME}:/"), key))


def run_import(turn, source, words, overwrites, forgets, key, dry):
    """An import that forgets has no state file, as in a job without a lasting home directory."""
    turn.intent.moves = True
    if not overwrites:
        turn.intent.keeps_current = lambda value: value.place.site == HOME and not has_come_from(turn, source, value)

    state = option("--state", forgets and f"state-{len(turn.trail.turns)}.json")
    turn.run(HOME, "import", words, option("--overwrite", overwrites), state, key_option(turn, key), turn.dry_run(dry))


def has_come_from(turn, source, value):
    return any(value.current_markers <= observation.markers_at(value.place.at(source)) for observation in turn.trail.observations)


@step("import --from-aws", "imports", **IMPORT_OPTIONS)
def import_from_aws(turn, **options):
    require(any(place.site == OTHER for place in turn.before.values))
    run_import(turn, OTHER, ["--from-aws", *source_options(turn)], **options)


@step("mirror", "mirrors", key=choices.rare_key_or_none)
def mirror(turn, key):
    require(any(place.site == OTHER for place in turn.before.values))
    turn.intent.moves = True
    turn.intent.deletions.append(lambda value, _: value.place.site == HOME and has_lost_its_source(turn, value.place))
    turn.run(HOME, "mirror", "--once", source_options(turn), key_option(turn, key))


def has_lost_its_source(turn, place):
    """A mirror is asked to delete the copies that a mirror has made, once their sources are gone."""
    source = turn.before.values.get(place.at(OTHER))
    was_mirrored = any(earlier.step.name == "mirror" and place.at(OTHER) in earlier.before.values for earlier in turn.trail.turns)
    return was_mirrored and (source is None or source.is_deleted)


@step("import --from-vault", "vault", 3, ONLY_ADMIN, **IMPORT_OPTIONS)
def import_from_vault(turn, **options):
    require(turn.world.vault.versions)
    run_import(turn, VAULT, ["--from-vault", "secret/app/"], **options)


@step("vault (put)", "vault", 3, ONLY_ADMIN, place=name(SECRET, VAULT), tag=choices.tag_or_none)
def put_in_vault(turn, place, tag):
    """Only a new secret gets the tag."""
    turn.world.vault.put(place.name, {"password": turn.new_marker()})
    if tag and place not in turn.before.values:
        turn.world.vault.set_metadata(place.name, TAGS[tag])


@step("vault (metadata)", "vault", 1.5, ONLY_ADMIN, place=existing(SECRET, VAULT), tag=choices.tag_or_none)
def set_metadata(turn, place, tag):
    turn.value(place)
    turn.lifts(place, Guard.TAG, Guard.ADMISSION)
    turn.world.vault.set_metadata(place.name, TAGS.get(tag, {}))
