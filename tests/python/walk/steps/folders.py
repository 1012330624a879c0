"""Steps that change all parameters below a path at once."""

import json

from .. import choices
from ..choices import PARAMETER, RARELY, SOMETIMES, existing, used_folder
from ..step import ONLY_ADMIN, option, require, step
from ..world import ADMIN
from .copies import call_with_preview, readable_texts, rename


@step("parameter edit --recursive", "folders", 5, place=existing(PARAMETER), action=["rename", "rename", "put", "put", "delete"],
      leaf=choices.any_leaf, dry=RARELY)
def edit_folder(turn, place, action, leaf, dry):
    texts = readable_texts(turn, place.folder)
    if action == "rename":
        rename(turn, texts, place, leaf)
    elif action == "put":
        texts |= {changed: turn.new_marker() for changed in sorted({place.leaf, leaf})}
    else:
        texts.pop(place.leaf, None)

    if action != "put":
        turn.deletes(place)
    turn.write_file("edited", json.dumps(texts))
    turn.run(place.site, "parameter", "edit", place.folder.argument, "--recursive", "--yes", turn.dry_run(dry))


@step("parameter delete --recursive", "folders", 0.7, place=used_folder(PARAMETER), dry=SOMETIMES)
def delete_folder(turn, place, dry):
    turn.deletes(place)
    turn.run(place.site, "parameter", "delete", place.argument, "--recursive", "--yes", turn.dry_run(dry))


def names_change(turn, place, age):
    """Returns the id of the change that has `age` newer ones. To name a change is to name the parameters that it has created."""
    require(not turn.world.is_suspended(place.site))
    changes = turn.world.call(ADMIN, place.site, "import_values:ListValueChanges", Path=place.argument).get("Changes", [])
    require((age or 0) < len(changes))

    change = changes[age or 0]
    for parameter in change["Parameters"]:
        if "PreviousVersion" not in parameter:
            turn.deletes(place.child(parameter["Name"]))
    return change["Id"]


@step("parameter rollback --recursive (with an id)", "folders", 2, place=used_folder(PARAMETER), age=[None, None, 1], partial=SOMETIMES,
      dry=RARELY)
def roll_back_change(turn, place, age, partial, dry):
    options = ["--recursive", "--yes", *option("--partial", partial), *turn.dry_run(dry)]
    turn.run(place.site, "parameter", "rollback", place.argument, names_change(turn, place, age), options)


@step("import_values:RollBackValues", "folders", 2, place=used_folder(PARAMETER), age=[None, None, 1], partial=SOMETIMES, dry=RARELY)
def roll_back_in_console(turn, place, age, partial, dry):
    call_with_preview(turn, place.site, dry, Path=place.argument, ChangeId=names_change(turn, place, age), Partial=partial)


# Eve may not watch a path, so her rollback warns that it cannot see deletions.
@step("parameter rollback --recursive", "folders", 2, ONLY_ADMIN, place=used_folder(PARAMETER), partial=SOMETIMES, dry=RARELY)
def roll_back_folder(turn, place, partial, dry):
    turn.deletes(place, lambda value, _: is_latest_addition(turn, place, value))
    turn.run(place.site, "parameter", "rollback", place.argument, "--recursive", "--yes", option("--partial", partial), turn.dry_run(dry))


def is_latest_addition(turn, folder, value):
    """Without an id, a user can only mean the last thing that happened: the addition of this value to a folder that had others."""
    values = turn.before.below(folder)
    newest = max(version.written_at for other in values for version in other.versions)
    if value.versions[0].written_at != newest or not turn.after.below(folder):
        return False

    for earlier in reversed(turn.trail.turns):
        if any(other.place not in earlier.after.values for other in earlier.before.below(folder)):
            return False
        if value.place not in earlier.before.values:
            return True
    return False
