"""Rollbacks, renames and copies keep the key of a value or name it, and each write names its change."""

import json

import pytest
from conftest import ACCOUNT, make_client
from test_daily_commands import failure, lockstep, run
from test_folders import Folder, editor, user_with
from test_value_changes import document

kms = make_client("kms")
ROLLBACKS = pytest.mark.parametrize("is_folder", [False, True], ids=["name", "folder"])


class World(Folder):
    """A folder, and a user who may do everything but decrypt with the key `strict`."""

    def __init__(self, ssm, unique):
        super().__init__(ssm, f"/{unique}/shop")
        self.alias = f"alias/{unique}"
        self.keys = {name: kms.create_key()["KeyMetadata"]["Arn"] for name in ("strict", "open")}
        kms.create_alias(AliasName=self.alias, TargetKeyId=self.keys["strict"])
        self.keys |= {"alias": self.alias, "default": "alias/aws/ssm"}
        self.eve = user_with(unique, ("Allow", "*", "*"), ("Deny", "kms:Decrypt", self.keys["strict"]))

    def write(self, steps, name="a"):
        """Each step is the key of a new version, or `>KEY` to move the alias. The values are v1, v2 and so on."""
        version = 0
        for step in steps.split():
            if step.startswith(">"):
                kms.update_alias(AliasName=self.alias, TargetKeyId=self.keys[step[1:]])
                continue
            version += 1
            request = {"Name": f"{self.path}/{name}", "Value": f"v{version}", "Type": "SecureString", "KeyId": self.keys[step]}
            self.ssm.put_parameter(**request, Overwrite=True)

    def rollback(self, is_folder):
        return self.command("rollback", "--yes") if is_folder else ["parameter", "rollback", f"{self.path}/a"]

    def eve_reads(self, name="a"):
        return run("parameter", "get", f"{self.path}/{name}", **self.eve).returncode == 0


@pytest.fixture
def world(ssm, unique):
    return World(ssm, unique)


def told(*words, **more):
    done = run(*words, **more)
    assert done.returncode == 0, done.stderr
    return done.stderr.decode()


@ROLLBACKS
@pytest.mark.parametrize(("steps", "reads_next"), [
    ("strict default", False),
    ("default strict", False),
    ("alias >open default", False),
    ("alias alias >open", True),
])
def test_a_rollback_stores_under_the_customers_key(world, is_folder, steps, reads_next):
    world.write(steps)
    assert "Does not restore the key" not in told(*world.rollback(is_folder)) or steps == "default strict"
    assert world.values() == {"a": "v1"} and not world.eve_reads()

    lockstep("parameter", "put", f"{world.path}/a", "next")
    assert world.eve_reads() == reads_next


@ROLLBACKS
@pytest.mark.parametrize("steps", ["strict open", "open strict", "alias >open alias"])
@pytest.mark.parametrize("options", [[], ["--dry-run"]])
def test_a_rollback_between_two_customer_keys_is_rejected(world, is_folder, steps, options):
    world.write(steps)
    assert "version 1 has another customer managed key" in failure(*world.rollback(is_folder), *options)
    assert world.values() == {"a": "v2"}


def test_a_rollback_of_one_name_needs_only_to_read_and_write_it(world, unique):
    world.write("strict default")
    user = user_with(f"{unique}-narrow", ("Allow", ["ssm:GetParameter", "ssm:PutParameter", "kms:Encrypt", "kms:Decrypt"], "*"))
    assert "warning" not in told(*world.rollback(is_folder=False), **user)
    assert world.values() == {"a": "v1"} and not world.eve_reads()


@pytest.mark.parametrize("command", ["edit", "import"])
def test_a_rename_names_the_guards_of_the_previous_name(world, ssm, command):
    world.write("strict", name="tpyo")
    ssm.add_tags_to_resource(ResourceType="Parameter", ResourceId=f"{world.path}/tpyo", Tags=[{"Key": "team", "Value": "a"}])
    if command == "edit":
        output = told(*world.command("edit", "--yes"), EDITOR=editor("values['typo'] = values.pop('tpyo')"))
    else:
        output = told("parameter", "import", world.path, "-", "--prune", "--yes", given=b"typo=v1")

    key, tag = [line for line in output.splitlines() if f"{world.path}/tpyo to {world.path}/typo: " in line]
    assert world.keys["strict"] in key and 'tag "team"' in tag
    assert world.values() == {"typo": "v1"}


def test_values_that_are_equal_swapped_or_corrected_name_their_guards(world, ssm):
    world.store(a="same", b="same")
    ssm.add_tags_to_resource(ResourceType="Parameter", ResourceId=f"{world.path}/a", Tags=[{"Key": "team", "Value": "a"}])
    world.write("strict", name="secret")
    world.put("plain", "public", "String")
    world.write("strict strict", name="pasword")
    change = "values = {'a2': 'same', 'b2': 'same', 'secret': 'public', 'plain': 'v1', 'password': 'new'}"

    output = told(*world.command("edit", "--dry-run"), EDITOR=editor(change)).replace(world.path, "")
    assert 'warning: parameter /a to /a2, /b2: its tag "team" is not carried' in output
    for guard in "type SecureString", f"own KMS key {world.keys['strict']}":
        assert f"warning: parameter /secret to /plain: its {guard} is not carried" in output
    assert "customer managed key of the deleted /pasword" in output


def test_a_copy_with_guards_names_its_key_once_and_leaves_the_mirrors_tag(world, ssm):
    world.write("strict", name="a")
    world.write("strict", name="b")
    mark = {"Key": "lockstep:mirror", "Value": f"eu-west-1:{ACCOUNT}"}
    ssm.add_tags_to_resource(ResourceType="Parameter", ResourceId=f"{world.path}/a", Tags=[mark])

    tag, key, _change, _summary = told("parameter", "copy", world.path, f"{world.path}2", "--with-guards").splitlines()
    assert "lockstep:mirror" in tag and world.keys["strict"] in key and f"{world.path}2/a, {world.path}2/b" in key
    assert ssm.list_tags_for_resource(ResourceType="Parameter", ResourceId=f"{world.path}2/a")["TagList"] == []


def test_an_overwrite_names_the_options_that_it_ignores(world):
    world.put("plain", "1", "String")
    world.write("strict", name="same")
    words = ["parameter", "import", world.path, "-", "--overwrite", "--type", "SecureString", "--key", world.keys["strict"]]
    warnings = [line for line in told(*words, given=b"plain=2\nsame=2\nnew=2").splitlines() if "warning" in line]
    assert warnings == [f"lockstep: warning: --{option} applies only to new names. These keep their {option}: {world.path}/plain"
                        for option in ("type", "key")]


def test_a_copy_overwrites_no_value_in_another_folder(world):
    world.put("from/shop/api_key", "ours")
    world.put("to/shop-api/key", "theirs")
    assert "--exact-names" in failure("parameter", "copy", f"{world.path}/from", f"{world.path}/to", "--overwrite")
    assert world.values() == {"from/shop/api_key": "ours", "to/shop-api/key": "theirs"}


def test_edit_stores_what_import_stores(world):
    world.store(grows="1")
    lockstep(*world.command("edit", "--yes"), EDITOR=editor("values.update(grows='x' * 5000, new='y' * 5000)"))
    assert world.values() == {"grows": "x" * 5000, "new": "y" * 5000}


def test_each_write_prints_its_change_id_or_that_it_has_none(world):
    def newest():
        return world.changes()[-1]["change"]

    importing = ["parameter", "import", world.path, "-", "--overwrite"]
    output = told(*importing, given=b"a=1")
    assert f"The change id is {newest()}." in output
    assert "There is no change id." in told(*importing, given=b"a=1")
    rows = document(*importing, given=b"a=1\nb=1")
    assert [row["change_id"] for row in rows] == [None, newest()]

    edited = document(*world.command("edit", "--yes"), EDITOR=editor("values['a'] = '2'"))["change_id"]
    assert edited == newest()
    assert document(*world.command("rollback", edited, "--yes"))["change_id"] == newest() != edited
    assert "There is no change id." in told(*world.command("delete", "--yes"))


def test_the_rollback_of_a_batch_names_the_others(world):
    given = json.dumps({f"N{number:04}": "1" for number in range(1010)}).encode()
    rows = document("parameter", "import", world.path, "-", "--type", "String", given=given)
    # A starved node cannot prepare 1,000 writes in three seconds. The import then sends smaller batches, but a rollback is never split.
    *earlier, last = dict.fromkeys(row["change_id"] for row in rows)

    assert f"These are not undone: {', '.join(earlier)}\n" in told(*world.command("rollback", last, "--dry-run"))
    assert document(*world.command("rollback", "--dry-run"))["other_batches"] == earlier


def test_the_rollback_of_an_earlier_batch_names_the_later_one(world):
    def store(names):
        given = json.dumps(dict.fromkeys(names, "1")).encode()
        return document("parameter", "import", world.path, "-", "--type", "String", given=given)[0]["change_id"]

    # The history cannot tell these from the batches of one import: 64 parameters are the fewest that may fill a request.
    first = store(f"N{number:02}" for number in range(64))
    second = store(["N64"])

    assert f"These are not undone: {second}\n" in told(*world.command("rollback", first, "--dry-run"))


def test_a_history_exceeds_one_read(world):
    # Each character takes four bytes, so 600 versions exceed the 16 MiB of GetValues.
    for number in range(20):
        given = json.dumps({f"N{name}": f"{number:02}" + "😀" * 8000 for name in range(30)}, ensure_ascii=False).encode()
        lockstep("parameter", "import", world.path, "-", "--type", "String", "--overwrite", given=given)
    assert [len(change["parameters"]) for change in world.changes()] == [30] * 20

    lockstep(*world.command("rollback", "--yes"))
    assert {value[:2] for value in world.values().values()} == {"18"}
