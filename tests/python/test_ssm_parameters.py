"""Parameters: writing, reading one, many and by path, deleting."""

import datetime

import identities
import pytest
from wires import ACCOUNT, REGION, code_of, flatten, refusal

EXISTS = ("ParameterAlreadyExists",
          "The parameter already exists. To overwrite this value, set the overwrite option in the request to true.")


def put(wire, name, value="v", **arguments):
    arguments.setdefault("Type", "String")
    return wire.ssm.PutParameter(Name=name, Value=value, **arguments)


def value_of(wire, name, **arguments):
    return wire.ssm.GetParameter(Name=name, **arguments)["Parameter"]["Value"]


@pytest.mark.parametrize("kind, value", [("String", "plain ünïcode\n"), ("StringList", "a,b,,c"), ("String", "x" * 4096)])
def test_a_parameter_is_read_as_it_was_written(wire, unique, kind, value):
    name = f"/read/{unique}/{kind}"
    before = datetime.datetime.now(datetime.timezone.utc)
    assert put(wire, name, value, Type=kind) == {"Version": 1, "Tier": "Standard"}
    parameter = wire.ssm.GetParameter(Name=name)["Parameter"]
    assert abs(parameter.pop("LastModifiedDate") - before) < datetime.timedelta(minutes=2)
    assert parameter == {
        "Name": name, "Type": kind, "Value": value, "Version": 1, "DataType": "text",
        "ARN": f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter{name}"}
    assert value_of(wire, parameter["ARN"]) == value
    assert value_of(wire, name, WithDecryption=True) == value, "nothing to decrypt, nothing refused"


def test_a_parameter_is_overwritten_when_asked_for(wire, unique):
    name = f"over-{unique}"
    put(wire, name, "1")
    assert refusal(put, wire=wire, name=name, value="2") == EXISTS
    assert refusal(put, wire=wire, name=name, value="2", Overwrite=False) == EXISTS
    assert refusal(wire.ssm.PutParameter, Name=name, Value="2") == EXISTS, "without a type too"
    assert value_of(wire, name) == "1"
    assert wire.ssm.PutParameter(Name=name, Value="2", Overwrite=True)["Version"] == 2
    assert value_of(wire, name) == "2"


def test_overwriting_makes_what_is_not_there(wire, unique):
    assert put(wire, f"fresh-{unique}", Overwrite=True)["Version"] == 1


def test_both_spellings_name_one_parameter(wire, unique):
    put(wire, f"flat-{unique}", "1")
    for name in (f"flat-{unique}", f"/flat-{unique}"):
        assert wire.ssm.GetParameter(Name=name)["Parameter"]["Name"] == name, "as it was asked for"
        [parameter] = wire.ssm.GetParameters(Names=[name, name])["Parameters"]
        assert (parameter["Name"], parameter["Value"]) == (name, "1"), "once"
    assert refusal(put, wire=wire, name=f"/flat-{unique}") == EXISTS
    wire.ssm.DeleteParameter(Name=f"/flat-{unique}")
    assert code_of(wire.ssm.GetParameter, Name=f"flat-{unique}") == "ParameterNotFound"


def test_names_differ_in_case(wire, unique):
    put(wire, f"/case/{unique}a", "lower")
    put(wire, f"/case/{unique}A", "upper")
    assert (value_of(wire, f"/case/{unique}a"), value_of(wire, f"/case/{unique}A")) == ("lower", "upper")


@pytest.mark.parametrize("name, code", [
    ("has space", "ValidationException"), ("x/y", "ValidationException"), ("/a//b", "ValidationException"),
    ("ümlaut", "ValidationException"), ("", "ValidationException"), ("a:b", "ValidationException"),
    ("aws-x", "ValidationException"), ("/AWSx", "ValidationException"), ("ssm-x", "ValidationException"),
    ("/SSM/x", "ValidationException"), ("/aws/x", "AccessDeniedException"), ("x" * 1012, "ValidationException"),
    ("/" + "/".join("abcdefghijklmnopq"), "HierarchyLevelLimitExceededException"),
])
def test_names_that_are_refused(wire, name, code):
    assert code_of(put, wire=wire, name=name) == code


def test_a_name_has_16_levels_below_a_path_of_15(wire, unique):
    path = f"/{unique}" + "/level" * 14
    put(wire, f"{path}/name")
    assert value_of(wire, f"{path}/name") == "v"
    assert [found["Name"] for found in wire.ssm.GetParametersByPath(Path=path)["Parameters"]] == [f"{path}/name"]


@pytest.mark.parametrize("resource, fault", [
    (f"ssm:eu-north-1:{ACCOUNT}:parameter", "Incorrect region"),
    (f"ssm:{REGION}:{ACCOUNT}:document", "Incorrect resource type document"),
])
def test_an_arn_of_another_region_or_type_is_invalid(wire, unique, resource, fault):
    put(wire, f"/{unique}")
    arn = f"arn:aws:{resource}/{unique}"
    assert refusal(wire.ssm.GetParameter, Name=arn) == ("ValidationException", f"{fault} in: {arn}")
    assert wire.ssm.GetParameters(Names=[arn])["InvalidParameters"] == [arn]


def test_names_that_are_not_looked_up(wire):
    of_a_name, of_a_path = refusal(wire.ssm.GetParameter, Name="/x//y"), refusal(wire.ssm.GetParametersByPath, Path="/x//y")
    assert (of_a_name[0], of_a_path[0]) == ("ValidationException", "ValidationException")
    assert refusal(wire.ssm.GetParameter, Name="x/y") == of_a_name
    assert refusal(wire.ssm.GetParametersByPath, Path="//") == of_a_path
    for path in ("//", "/x//y"):
        filters = [{"Key": "Path", "Option": "Recursive", "Values": [path]}]
        assert refusal(wire.ssm.DescribeParameters, ParameterFilters=filters) == of_a_path


def test_reserved_prefixes_are_said(wire):
    code, text = refusal(put, wire=wire, name="/ssm/x/y")
    assert code == "ValidationException" and "can't be prefixed with \"ssm\" (case-insensitive)" in text


@pytest.mark.parametrize("arguments, code", [
    ({"Value": ""}, "ValidationException"),
    ({"Value": "x" * 4097}, "ValidationException"),
    ({"Value": "x" * 8193, "Tier": "Advanced"}, "ValidationException"),
    ({"Value": "{{ssm:other}}"}, "ValidationException"),
    ({"Value": "a {{ x }} b"}, "ValidationException"),
    ({"Type": "Number"}, "ValidationException"),
    ({"Tier": "Gold"}, "ValidationException"),
    ({"DataType": "Text"}, "ValidationException"),
    ({"AllowedPattern": "^\\d+$"}, "ParameterPatternMismatchException"),
    ({"AllowedPattern": "("}, "InvalidAllowedPatternException"),
    ({"AllowedPattern": "x" * 1025}, "ValidationException"),
    ({"Description": "x" * 1025}, "ValidationException"),
    ({"Overwrite": True, "Tags": [{"Key": "a", "Value": "b"}]}, "ValidationException"),
    ({"Tags": [{"Key": "a", "Value": "1"}, {"Key": "a", "Value": "2"}]}, "ValidationException"),
])
def test_parameters_that_are_refused(wire, unique, arguments, code):
    name = f"/refused/{unique}"
    assert code_of(wire.ssm.PutParameter, **{"Name": name, "Value": "v", "Type": "String", **arguments}) == code
    assert code_of(wire.ssm.GetParameter, Name=name) == "ParameterNotFound"


# https://github.com/ministryofjustice/cloud-platform-infrastructure/pull/3906 quotes the text for a long value.
@pytest.mark.parametrize("value, bound", [
    pytest.param("", "greater than or equal to 1", id="empty"),
    pytest.param("x" * 32769, "less than or equal to 32768", id="long"),
])
def test_the_length_of_a_value_is_refused_as_the_model_would(wire, unique, value, bound):
    text = refusal(put, wire=wire, name=f"/length/{unique}", value=value)[1]
    assert text == f"1 validation error detected: Value at 'value' failed to satisfy constraint: Member must have length {bound}"


@pytest.mark.parametrize("data_type, valid, invalid", [
    ("integer", "443", "https"), ("ipv4-address", "127.0.0.1", "localhost"), ("json", '{"a": 1}', "{a: 1}"),
])
def test_a_value_is_held_to_its_data_type(wire, unique, data_type, valid, invalid):
    name = f"/types/{unique}"
    arguments = {"Name": name, "Type": "String", "DataType": data_type, "Tier": "Intelligent-Tiering"}
    assert code_of(wire.ssm.PutParameter, Value=invalid, **arguments) == "ValidationException"
    tier = "Advanced" if data_type == "json" else "Standard"
    assert wire.ssm.PutParameter(Value=valid, **arguments)["Tier"] == tier
    assert wire.ssm.GetParameter(Name=name)["Parameter"]["DataType"] == data_type
    # A later version keeps the data type.
    assert code_of(wire.ssm.PutParameter, Name=name, Value=invalid, Overwrite=True) == "ValidationException"


def test_an_image_is_validated_after_the_response(wire, unique):
    for image, is_valid in [("ami-0123456789abcdef0", True), ("ami-12345abcdeEXAMPLE", True), ("ami-", False)]:
        name = f"/types/{unique}/{image}"
        assert put(wire, name, image, DataType="aws:ec2:image")["Version"] == 1
        if is_valid:
            assert value_of(wire, name) == image
        else:
            assert code_of(wire.ssm.GetParameter, Name=name) == "ParameterNotFound"


def test_a_type_is_needed_and_can_change(wire, unique):
    """Terraform changes the type of a parameter in place."""
    name = f"/type/{unique}"
    assert code_of(wire.ssm.PutParameter, Name=name, Value="v") == "ValidationException"
    kinds = ["String", "SecureString", "StringList", "SecureString", "String"]
    for kind in kinds:
        put(wire, name, kind, Type=kind, Overwrite=True)
        parameter = wire.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]
        assert (parameter["Type"], parameter["Value"]) == (kind, kind)
        wire.ssm.PutParameter(Name=name, Value=kind, Overwrite=True)  # keeps the type
    history = flatten(wire.ssm.pages("GetParameterHistory", Name=name, WithDecryption=True))
    assert [(entry["Type"], entry["Value"]) for entry in history] == [(kind, kind) for kind in kinds for _ in range(2)]


def test_a_pattern_holds_for_its_value(wire, unique):
    name = f"/pattern/{unique}"
    put(wire, name, "123", AllowedPattern="^\\d{3}$")
    assert code_of(put, wire=wire, name=name, value="12", Overwrite=True, AllowedPattern="^\\d{3}$") \
        == "ParameterPatternMismatchException"
    assert value_of(wire, name) == "123"


def test_many_are_read_at_once(wire, unique):
    names = [f"/many/{unique}/{letter}" for letter in "cab"]
    for name in names:
        put(wire, name, name[-1])
    answer = wire.ssm.GetParameters(Names=[*names, f"/many/{unique}/none", f"/many/{unique}/c:9"])
    assert [parameter["Name"] for parameter in answer["Parameters"]] == sorted(names)
    assert sorted(answer["InvalidParameters"]) == sorted([f"/many/{unique}/none", f"/many/{unique}/c:9"])
    assert wire.ssm.GetParameters(Names=[f"/many/{unique}/none"])["Parameters"] == []


@pytest.mark.parametrize("operation", ["GetParameters", "DeleteParameters"])
@pytest.mark.parametrize("names", [[], [f"n{n}" for n in range(11)], [""], ["x" * 2049]])
def test_lists_of_names(wire, operation, names):
    assert code_of(getattr(wire.ssm, operation), Names=names) == "ValidationException"


@pytest.mark.parametrize("malformed", ["bad name", "/a//b", "a/b", "/level" * 17])
def test_a_malformed_name_is_listed_and_fails_no_other(wire, unique, malformed):
    name = f"/many/{unique}"
    put(wire, name)
    read = wire.ssm.GetParameters(Names=[malformed, name])
    assert ([found["Name"] for found in read["Parameters"]], read["InvalidParameters"]) == ([name], [malformed])

    assert wire.ssm.DeleteParameters(Names=[malformed])["InvalidParameters"] == [malformed]
    assert wire.ssm.DeleteParameters(Names=[malformed, name]) == {"DeletedParameters": [name], "InvalidParameters": [malformed]}
    assert code_of(wire.ssm.GetParameter, Name=name) == "ParameterNotFound"


@pytest.mark.parametrize("operation", ["GetParameters", "DeleteParameters"])
def test_a_malformed_name_lets_nobody_past_a_deny(wire, unique, operation):
    name = f"/denied/{unique}"
    put(wire, name)
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    call = getattr(identities.signer(iam, unique).ssm, operation)
    assert code_of(call, Names=["bad name"]) == "AccessDeniedException"

    deny = identities.policy("ssm:*", "Deny", f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter{name}")
    iam.PutUserPolicy(UserName=unique, PolicyName="deny", PolicyDocument=deny)
    iam.PutUserPolicy(UserName=unique, PolicyName="allow", PolicyDocument=identities.policy("ssm:*"))
    assert call(Names=["bad name"])["InvalidParameters"] == ["bad name"]
    assert code_of(call, Names=["bad name", name]) == "AccessDeniedException"
    assert value_of(wire, name) == "v"


def test_the_right_to_a_folder_is_enough_to_delete_beside_a_malformed_name(wire, unique):
    name, malformed = f"/{unique}/name", f"/{unique}/bad name"
    put(wire, name)
    iam = identities.service()
    iam.CreateUser(UserName=unique)
    folder = identities.policy("ssm:DeleteParameters", "Allow", f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter/{unique}/*")
    iam.PutUserPolicy(UserName=unique, PolicyName="folder", PolicyDocument=folder)
    deleted = identities.signer(iam, unique).ssm.DeleteParameters(Names=[malformed, name])
    assert deleted == {"DeletedParameters": [name], "InvalidParameters": [malformed]}


@pytest.fixture(scope="module")
def tree(wire):
    import uuid
    root = f"/tree-{uuid.uuid4().hex[:8]}"
    for path in ("a", "b/c", "b/d/e", "f", "g"):
        put(wire, f"{root}/{path}", path, Type="StringList" if path == "g" else "String")
    put(wire, f"{root}/s", "hush", Type="SecureString")
    return root


@pytest.mark.parametrize("arguments, expected", [
    ({}, ["a", "f", "g", "s"]),
    ({"Recursive": True}, ["a", "b/c", "b/d/e", "f", "g", "s"]),
    ({"ParameterFilters": [{"Key": "Type", "Values": ["StringList"]}]}, ["g"]),
    ({"ParameterFilters": [{"Key": "Type", "Option": "Equals", "Values": ["String", "SecureString"]}]}, ["a", "f", "s"]),
])
def test_by_path(wire, tree, arguments, expected):
    for size in (None, 1, 3):
        pages = wire.ssm.pages("GetParametersByPath", size, Path=tree, **arguments)
        assert [parameter["Name"] for parameter in flatten(pages)] == [f"{tree}/{path}" for path in expected]


def test_by_path_decrypts_when_asked(wire, tree):
    for decrypt in (False, True):
        found = flatten(wire.ssm.pages("GetParametersByPath", Path=tree, WithDecryption=decrypt))
        [secure] = [parameter["Value"] for parameter in found if parameter["Type"] == "SecureString"]
        assert (secure == "hush") is decrypt


@pytest.mark.parametrize("arguments, code", [
    ({"Path": "no-slash"}, "ValidationException"),
    ({"Path": ""}, "ValidationException"),
    ({"MaxResults": 0}, "ValidationException"),
    ({"MaxResults": 11}, "ValidationException"),
    ({"NextToken": "guess"}, "InvalidNextToken"),
    ({"ParameterFilters": [{"Key": "Name", "Values": ["a"]}]}, "InvalidFilterKey"),
    ({"ParameterFilters": [{"Key": "Type", "Option": "Near", "Values": ["String"]}]}, "InvalidFilterOption"),
    ({"ParameterFilters": [{"Key": "Label", "Option": "BeginsWith", "Values": ["x"]}]}, "InvalidFilterOption"),
])
def test_paths_that_are_refused(wire, tree, arguments, code):
    assert code_of(wire.ssm.GetParametersByPath, **{"Path": tree, **arguments}) == code


def test_a_token_belongs_to_its_path(wire, tree):
    token = wire.ssm.GetParametersByPath(Path=tree, MaxResults=1)["NextToken"]
    assert code_of(wire.ssm.GetParametersByPath, Path=f"{tree}/b", NextToken=token) == "InvalidNextToken"


@pytest.mark.parametrize("blank", ["", " "])
def test_a_blank_token_begins_a_listing(wire, tree, blank):
    """Many scripts start with one: `token = " "`, then `while token is not None`."""
    for operation, arguments in {
        "GetParametersByPath": {"Path": tree}, "GetParameterHistory": {"Name": f"{tree}/a"},
        "DescribeParameters": {"ParameterFilters": [{"Key": "Path", "Values": [tree]}]},
    }.items():
        listing = getattr(wire.ssm, operation)
        first = listing(**arguments)
        assert first["Parameters"] and listing(NextToken=blank, **arguments) == first


def test_deleting(wire, unique):
    names = [f"/gone/{unique}/{n}" for n in range(3)]
    for name in names:
        put(wire, name)
    assert wire.ssm.DeleteParameter(Name=names[0]) == {}
    answer = wire.ssm.DeleteParameters(Names=[*names, f"{names[0]}-never"])
    assert sorted(answer["DeletedParameters"]) == names[1:]
    assert sorted(answer["InvalidParameters"]) == sorted([names[0], f"{names[0]}-never"])
    for name in names:
        assert code_of(wire.ssm.GetParameter, Name=name) == "ParameterNotFound"
        assert code_of(wire.ssm.DeleteParameter, Name=name) == "ParameterNotFound"
        assert put(wire, name)["Version"] == 1, "a new parameter of that name begins anew"


def test_only_names_are_deleted(wire, unique):
    put(wire, f"/kept/{unique}")
    arn = wire.ssm.GetParameter(Name=f"/kept/{unique}")["Parameter"]["ARN"]
    refused = ("ValidationException", "Parameter ARN is not supported for this operation.")
    assert refusal(wire.ssm.DeleteParameter, Name=arn) == refused
    assert refusal(wire.ssm.DeleteParameters, Names=[f"/kept/{unique}", arn]) == refused
    assert value_of(wire, arn) == "v"


def test_terraform_manages_a_parameter(wire, unique):
    """aws_ssm_parameter: put, read, describe by name, list tags; change value and tags; delete."""
    name = f"/terraform/{unique}"
    by_name = {"ParameterFilters": [{"Key": "Name", "Option": "Equals", "Values": [name]}]}

    def read():
        parameter = wire.ssm.GetParameter(Name=name, WithDecryption=True)["Parameter"]
        [described] = flatten(wire.ssm.pages("DescribeParameters", **by_name))
        tags = wire.ssm.ListTagsForResource(ResourceType="Parameter", ResourceId=name)["TagList"]
        return (parameter["Value"], described["Version"], described.get("Description"), described["Tier"],
                {tag["Key"]: tag["Value"] for tag in tags})

    put(wire, name, "1", Type="SecureString", Description="by terraform", Tags=[{"Key": "env", "Value": "test"}])
    assert read() == ("1", 1, "by terraform", "Standard", {"env": "test"})
    wire.ssm.PutParameter(Name=name, Value="2", Type="SecureString", Overwrite=True, Description="again")
    wire.ssm.AddTagsToResource(ResourceType="Parameter", ResourceId=name, Tags=[{"Key": "team", "Value": "a"}])
    wire.ssm.RemoveTagsFromResource(ResourceType="Parameter", ResourceId=name, TagKeys=["env"])
    assert read() == ("2", 2, "again", "Standard", {"team": "a"})
    wire.ssm.DeleteParameter(Name=name)
    assert code_of(wire.ssm.GetParameter, Name=name) == "ParameterNotFound"
    assert flatten(wire.ssm.pages("DescribeParameters", **by_name)) == []
