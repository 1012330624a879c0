"""Steps that store the values of another path or of a file, by a command or as the console does."""

import json

from .. import choices
from ..choices import OFTEN, PARAMETER, RARELY, SECRET, SOMETIMES, destination, destination_at_same_site, existing, folder, used_folder
from ..step import option, require, step
from ..world import EVE

#: What happens to a value that exists and differs. Without a mode, nothing is stored.
MODES = [None, "overwrite", "overwrite", "overwrite", "skip-existing"]


def mode_options(turn, mode, prunes=None):
    if mode != "overwrite":
        turn.intent.keeps_current = lambda value: not prunes and value.primary is None
    turn.intent.stores_all = mode != "skip-existing"
    return [*option(f"--{mode}", bool(mode)), *(["--prune", "--yes"] if prunes else [])]


def prunes_others(turn, place, leaves):
    """`--prune` asks for the deletion of everything below the path that the source lacks."""
    turn.deletes(place, lambda value, _: value.place.leaf not in leaves)


def readable_texts(turn, place):
    """Returns the current texts below a path that the user can read, by their leaves."""
    versions = {value.place.leaf: value.current for value in turn.before.below(place) if value.current and value.current.text}
    return {leaf: version.text for leaf, version in versions.items() if turn.actor != EVE or not version.guards}


def rename(turn, texts, place, leaf):
    """Gives a value another name in the file of a folder."""
    require(place.leaf in texts and place.folder.child(leaf) not in turn.before.values)
    texts[leaf] = texts.pop(place.leaf)
    turn.intent.moves = True


def call_with_preview(turn, site, dry, **request):
    """The console shows the notes of a dry run, and then sends its token."""
    turn.dry_run(dry)
    action = turn.step.name.split()[0]
    preview = turn.call(site, action, DryRun=True, **request)
    if not dry:
        turn.call(site, action, PreviewToken=preview.get("PreviewToken"), **request)


COPY_OPTIONS = {"mode": MODES, "guards": OFTEN, "prunes": RARELY, "key": choices.rare_key_or_none, "dry": RARELY}


@step("parameter copy", "copies", 4, source=used_folder(PARAMETER), place=destination, **COPY_OPTIONS)
@step("secret copy", "copies", 3, source=used_folder(SECRET), place=destination, **COPY_OPTIONS)
@step("secret copy (members)", "copies", source=existing(SECRET), place=destination, **COPY_OPTIONS)
def copy(turn, source, place, mode, guards, prunes, key, dry):
    turn.intent.moves = True
    if prunes and place.endswith("/"):
        prunes_others(turn, place, [value.place.leaf for value in turn.before.below(source) if not value.is_deleted])

    options = [*option("--with-guards", guards), *option("--key", turn.world.key_id(place, key)), *turn.dry_run(dry)]
    options += ["--from-profile", turn.world.profile(turn.actor, source.site)] if source.site != place.site else []
    turn.run(place.site, place.noun, "copy", source.argument, place.argument, mode_options(turn, mode, prunes), options)


@step("import_values:ImportValues (copy)", "copies", source=used_folder(), place=destination_at_same_site, mode=MODES, dry=RARELY)
def copy_in_console(turn, source, place, mode, dry):
    turn.intent.moves = True
    call_with_preview(turn, place.site, dry, SourcePath=source.argument, **import_request(turn, place, mode))


def import_request(turn, place, mode):
    mode_options(turn, mode)
    return {"Kind": place.noun.title(), "Path": place.argument, "Overwrite": mode == "overwrite", "SkipExisting": mode == "skip-existing"}


@step("import_values:ChangeValues", "copies", source=existing(PARAMETER), place=destination_at_same_site,
      action=["copy", "copy", "put", "delete"], dry=RARELY)
def change_in_console(turn, source, place, action, dry):
    def seen(name):
        return {"Version": turn.value(name).current.id} if name in turn.before.values else None

    edit = {"Action": action, "Path": place.folder.argument, "Name": place.leaf, "Seen": seen(place)}
    if action == "copy":
        turn.intent.moves = True
        edit |= {"SourcePath": source.folder.argument, "SourceSeen": seen(source)}
    elif action == "put":
        edit["Value"] = turn.new_marker()
    else:
        turn.deletes(place)
    call_with_preview(turn, place.site, dry, Kind="Parameter", Edits=[edit])


def settings_file(turn, texts):
    return turn.write_file("settings.json", json.dumps(texts))


FILE_OPTIONS = {"leaf": choices.leaf, "whole": OFTEN, "mode": MODES, "prunes": RARELY, "key": choices.key_or_none, "dry": RARELY}


@step("parameter import", "files", 3, place=folder(PARAMETER), plain=RARELY, **FILE_OPTIONS)
@step("secret import", "files", 2, place=folder(SECRET), **FILE_OPTIONS)
@step("secret import (members)", "files", place=choices.name(SECRET), **FILE_OPTIONS)
def import_file(turn, place, leaf, whole, mode, prunes, key, dry, plain=None):
    """The file has a new marker for one leaf. A whole file also has the other values, as they are."""
    is_folder = place.endswith("/")
    texts = (readable_texts(turn, place) if whole and is_folder else {}) | {leaf: turn.new_marker()}
    if prunes and is_folder:
        prunes_others(turn, place, texts)

    options = ["--type", "String"] if plain else option("--key", turn.world.key_id(place, key))
    options += [*mode_options(turn, mode, prunes), *turn.dry_run(dry)]
    turn.run(place.site, place.noun, "import", place.argument, settings_file(turn, texts), options)


@step("parameter import --prune", "files", 2, place=existing(PARAMETER), leaf=choices.any_leaf, dry=RARELY)
@step("secret import --prune", "files", 2, place=existing(SECRET), leaf=choices.any_leaf, dry=RARELY)
def rename_by_import(turn, place, leaf, dry):
    texts = readable_texts(turn, place.folder)
    rename(turn, texts, place, leaf)
    prunes_others(turn, place.folder, texts)
    turn.run(place.site, place.noun, "import", place.folder.argument, settings_file(turn, texts), "--prune", "--yes", turn.dry_run(dry))


@step("import_values:ImportValues", "files", place=folder(), leaf=choices.leaf, mode=MODES, key=choices.key_or_none, dry=SOMETIMES)
def import_in_console(turn, place, leaf, mode, key, dry):
    request = import_request(turn, place, mode) | {"Text": f"{leaf}={turn.new_marker()}\n", "KeyId": turn.world.key_id(place, key)}
    call_with_preview(turn, place.site, dry, **request)
