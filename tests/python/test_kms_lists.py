"""Every list of KMS has pages of the requested size, and contains each entry once."""

import uuid

import pytest
import wires
from wires import ACCOUNT, create_key, flatten, refusal

SIZE = 2
LISTS = sorted(wires.MODELS.get_component("data_loader").load_service_model("kms", "paginators-1")["pagination"])


@pytest.fixture(scope="module", params=[wires.Aws, wires.Grpc], ids=["aws", "grpc"])
def lists(request):
    """Returns for each list: its arguments, the member that identifies its entries, and some of its entries."""
    wire, unique = request.param(), uuid.uuid4().hex[:12]
    tags = [{"TagKey": f"t{number}", "TagValue": ""} for number in range(5)]
    keys = [create_key(wire, Tags=tags)["KeyId"] for _ in range(3)]
    of_key = {"KeyId": keys[0]}
    aliases = [f"alias/{unique}-{number}" for number in range(5)]
    for alias in aliases:
        wire.kms.CreateAlias(AliasName=alias, TargetKeyId=keys[0])
    grants = [wire.kms.CreateGrant(**of_key, GranteePrincipal=ACCOUNT, RetiringPrincipal=ACCOUNT, Operations=["Encrypt"],
                                   Name=f"g{number}")["GrantId"] for number in range(5)]
    for _ in range(3):
        wire.kms.RotateKeyOnDemand(**of_key)
    materials = [rotation["KeyMaterialId"] for rotation in wire.kms.ListKeyRotations(**of_key)["Rotations"]]
    assert len(set(materials)) == 3
    return wire, {
        "DescribeCustomKeyStores": ({}, "CustomKeyStoreId", []),
        "ListAliases": ({}, "AliasName", aliases),
        "ListGrants": (of_key, "GrantId", grants),
        "ListKeyPolicies": (of_key, None, ["default"]),
        "ListKeyRotations": (of_key, "KeyMaterialId", materials),
        "ListKeys": ({}, "KeyId", keys),
        "ListResourceTags": (of_key, "TagKey", [tag["TagKey"] for tag in tags]),
        "ListRetirableGrants": ({"RetiringPrincipal": ACCOUNT}, "GrantId", grants),
    }


@pytest.mark.parametrize("operation", LISTS)
def test_each_entry_comes_once_in_pages_of_any_size(lists, operation):
    wire, rows = lists
    arguments, name, expected = rows[operation]
    pages = list(wire.kms.pages(operation, SIZE, **arguments))
    assert all(len(page) <= SIZE for page in pages)
    found = [entry[name] if name else entry for entry in flatten(pages)]
    assert {entry: found.count(entry) for entry in expected} == dict.fromkeys(expected, 1)


# AWS's model has no such error for ListKeyPolicies.
@pytest.mark.parametrize("operation", sorted(set(LISTS) - {"ListKeyPolicies"}))
def test_a_marker_that_no_answer_had_is_refused(lists, operation):
    wire, rows = lists
    arguments, _, _ = rows[operation]
    refused = refusal(wire.call, service="kms", operation=operation, Marker="nonsense", **arguments)
    assert refused[0] == "InvalidMarkerException"
