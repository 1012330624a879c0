"""Change sets show what an update would do, and do it when they are executed."""

import pytest
import wires
from stacks import Stack, parameter, ref, template
from wires import refusal

aws = wires.Aws()


@pytest.fixture
def stack(unique):
    return Stack(f"s{unique}")


def plan(stack, name, body, **members):
    arn = stack.api.CreateChangeSet(StackName=stack.name, ChangeSetName=name, TemplateBody=body, **members)["Id"]
    return stack.api.DescribeChangeSet(ChangeSetName=arn)


def changes(change_set):
    found = [change["ResourceChange"] for change in change_set["Changes"]]
    return {one["LogicalResourceId"]: (one["Action"], one.get("Replacement"), one.get("PolicyAction")) for one in found}


def test_a_change_set_creates_a_stack_when_it_is_executed(stack, unique):
    planned = plan(stack, "first", template({"A": parameter(f"/{unique}")}), ChangeSetType="CREATE")
    assert (planned["Status"], planned["ExecutionStatus"], changes(planned)) == ("CREATE_COMPLETE", "AVAILABLE", {"A": ("Add", None, None)})
    assert stack.describe()["StackStatus"] == "REVIEW_IN_PROGRESS" and aws.ssm.GetParameters(Names=[f"/{unique}"])["Parameters"] == []
    assert refusal(plan, stack, "first", template({"A": parameter("/a")}), ChangeSetType="CREATE")[0] == "AlreadyExistsException"
    stack.api.ExecuteChangeSet(StackName=stack.name, ChangeSetName="first")
    assert (stack.wait(), stack.describe()["ChangeSetId"]) == ("CREATE_COMPLETE", planned["ChangeSetId"])
    assert stack.api.DescribeChangeSet(StackName=stack.name, ChangeSetName="first")["ExecutionStatus"] == "EXECUTE_COMPLETE"
    assert refusal(stack.api.ExecuteChangeSet, ChangeSetName=planned["ChangeSetId"])[0] == "InvalidChangeSetStatus"
    stack.api.DeleteChangeSet(ChangeSetName=planned["ChangeSetId"])
    assert refusal(stack.api.DescribeChangeSet, ChangeSetName=planned["ChangeSetId"])[0] == "ChangeSetNotFound"
    assert "Resources" in stack.api.GetTemplate(StackName=stack.name)["TemplateBody"]


def test_a_change_set_names_each_change_and_outdates_the_others(stack, unique):
    def body(name, value, **more):
        resources = {
            "Renamed": parameter(f"/{unique}/{name}"),
            "Changed": parameter(f"/{unique}/c", value),
            "Same": parameter(f"/{unique}/s"),
        }
        return template({**resources, **more})

    before = body("old", "1", Removed=parameter(f"/{unique}/r", "v", {"DeletionPolicy": "Retain"}))
    assert stack.create(before) == "CREATE_COMPLETE"
    empty = plan(stack, "empty", before)
    assert (empty["Status"], empty["ExecutionStatus"]) == ("FAILED", "UNAVAILABLE") and "didn't contain changes" in empty["StatusReason"]
    planned = plan(stack, "next", body("new", "2", Added=parameter(f"/{unique}/a", ref("Renamed"))))
    assert changes(planned) == {
        "Renamed": ("Modify", "True", "ReplaceAndDelete"),
        "Changed": ("Modify", "False", None),
        "Added": ("Add", None, None),
        "Removed": ("Remove", None, "Retain"),
    }
    assert [one["ChangeSetName"] for one in stack.api.ListChangeSets(StackName=stack.name)["Summaries"]] == ["empty", "next"]
    assert "Added" in stack.api.GetTemplate(StackName=stack.name, ChangeSetName="next")["TemplateBody"]
    stack.api.ExecuteChangeSet(ChangeSetName=planned["ChangeSetId"])
    assert stack.wait() == "UPDATE_COMPLETE" and sorted(stack.ids()) == ["Added", "Changed", "Renamed", "Same"]
    assert [one["ChangeSetName"] for one in stack.api.ListChangeSets(StackName=stack.name)["Summaries"]] == ["next"]


def test_a_stack_in_review_can_be_deleted(stack):
    stack.id = plan(stack, "first", template({"A": parameter("/a")}), ChangeSetType="CREATE")["StackId"]
    assert stack.delete() == "DELETE_COMPLETE"
    assert "does not exist" in refusal(stack.api.DeleteChangeSet, StackName=stack.name, ChangeSetName="first")[1]
