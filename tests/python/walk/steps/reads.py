"""Eve's other ways to read a value. Rule 1 searches their output for markers."""

from ..choices import AGES, PARAMETER, SECRET, destination_at_same_site, existing, used_folder, with_history
from ..step import MOSTLY_EVE, option, step


def read_step(name, **choices):
    return step(name, "reads", actors=MOSTLY_EVE, **choices)


@read_step("parameter get", place=existing(PARAMETER), age=AGES)
@read_step("secret get", place=existing(SECRET), age=AGES)
def get(turn, place, age):
    turn.run(place.site, place.noun, "get", place.name, option("--at", age and turn.version(place, age).id))


@read_step("parameter diff", place=with_history(PARAMETER))
@read_step("secret diff", place=with_history(SECRET))
@read_step("parameter history", place=existing(PARAMETER))
@read_step("secret history", place=existing(SECRET))
@read_step("parameter export", place=used_folder(PARAMETER))
@read_step("secret export", place=used_folder(SECRET))
def run_on_name(turn, place):
    turn.run(place.site, turn.step.name.split(), place.argument)


@read_step("parameter compare", source=used_folder(PARAMETER), place=destination_at_same_site)
@read_step("secret compare", source=used_folder(SECRET), place=destination_at_same_site)
def compare(turn, source, place):
    turn.run(place.site, place.noun, "compare", source.argument, place.argument, "--show-values")


@read_step("exec", place=existing())
def print_variables(turn, place):
    selection = ["--path", place.folder.argument] if place.is_parameter else ["--secret", place.name]
    turn.run(place.site, "exec", selection, "--", "printenv")


@read_step("render", place=existing())
def render(turn, place):
    if place.is_parameter:
        reference = f"{'ssm-secure' if turn.value(place).key else 'ssm'}:{place.name}"
    else:
        reference = f"resolve:secretsmanager:{place.name}"
    turn.run(place.site, "render", turn.write_file("template", "{{" + reference + "}}"))


@read_step("import_values:ExportValues", place=used_folder())
def export_values(turn, place):
    turn.call(place.site, "import_values:ExportValues", Kind=place.noun.title(), Path=place.argument)


@read_step("ssm:GetParameterHistory", place=existing(PARAMETER), decrypts=[None, True])
def get_history(turn, place, decrypts):
    turn.call(place.site, "ssm:GetParameterHistory", Name=place.name, WithDecryption=decrypts)


@read_step("ssm:GetParameters", place=existing())
def get_parameters(turn, place):
    name = place.name if place.is_parameter else f"/aws/reference/secretsmanager/{place.name}"
    turn.call(place.site, "ssm:GetParameters", Names=[name], WithDecryption=True)


@read_step("secretsmanager:BatchGetSecretValue", place=used_folder(SECRET))
def batch_get(turn, place):
    turn.call(place.site, "secretsmanager:BatchGetSecretValue", Filters=[{"Key": "name", "Values": [place.name]}])
