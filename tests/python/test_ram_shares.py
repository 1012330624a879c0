"""Resource shares: parameters and keys that another account uses after it has accepted an invitation."""

import json

import pytest
from wires import ACCOUNT, REGION, code_of, create_key, flatten, other_account

OWN, OTHERS = {"resourceOwner": "SELF"}, {"resourceOwner": "OTHER-ACCOUNTS"}
UNKNOWN = "UnknownResourceException"


def arn_of(kind, unique):
    return f"arn:aws:ram:{REGION}:{ACCOUNT}:{kind}/{unique}"


@pytest.fixture
def parameter(wire, unique):
    """Returns the ARN of an advanced parameter."""
    name = f"/shares/{unique}"
    wire.ssm.PutParameter(Name=name, Value="one", Type="String", Tier="Advanced")
    return f"arn:aws:ssm:{REGION}:{ACCOUNT}:parameter{name}"


def create(wire, unique, **members):
    return wire.ram.CreateResourceShare(name=f"share-{unique}", **members)["resourceShare"]["resourceShareArn"]


def invitation(other, share):
    (found,) = other.ram.GetResourceShareInvitations(resourceShareArns=[share])["resourceShareInvitations"]
    return found


def accept(other, share):
    arn = invitation(other, share)["resourceShareInvitationArn"]
    return other.ram.AcceptResourceShareInvitation(resourceShareInvitationArn=arn)["resourceShareInvitation"]


def test_an_account_reads_a_parameter_after_it_accepted(wire, parameter, unique):
    other, account = other_account(wire)
    read = {"Name": parameter}
    share = create(wire, unique, resourceArns=[parameter], principals=[account])
    pending = invitation(other, share)
    assert (pending["status"], pending["senderAccountId"], pending["receiverAccountId"]) == ("PENDING", ACCOUNT, account)
    assert code_of(other.ssm.GetParameter, **read) == "AccessDeniedException"
    assert other.ram.GetResourceShares(**OTHERS, name=f"share-{unique}")["resourceShares"] == []

    assert accept(other, share)["status"] == "ACCEPTED"
    assert other.ssm.GetParameter(**read)["Parameter"]["Value"] == "one"
    assert code_of(other.ssm.GetParameterHistory, **read) == "AccessDeniedException", "the permission has no history"
    assert code_of(accept, other=other, share=share) == "ResourceShareInvitationAlreadyAcceptedException"
    (received,) = other.ram.GetResourceShares(**OTHERS, resourceShareArns=[share])["resourceShares"]
    assert (received["name"], received["owningAccountId"], received["status"]) == (f"share-{unique}", ACCOUNT, "ACTIVE")
    listed = flatten(other.ssm.pages("DescribeParameters", size=10, Shared=True))
    assert parameter in [found["ARN"] for found in listed]
    (resource,) = other.ram.ListResources(**OTHERS, resourceShareArns=[share])["resources"]
    assert (resource["arn"], resource["type"]) == (parameter, "ssm:Parameter")
    (sender,) = other.ram.ListPrincipals(**OTHERS, resourceShareArns=[share])["principals"]
    assert sender["id"] == ACCOUNT

    assert wire.ram.DeleteResourceShare(resourceShareArn=share)["returnValue"] is True
    assert code_of(other.ssm.GetParameter, **read) == "AccessDeniedException"
    (deleted,) = wire.ram.GetResourceShares(**OWN, resourceShareArns=[share])["resourceShares"]
    assert deleted["status"] == "DELETED"
    assert code_of(wire.ram.DeleteResourceShare, resourceShareArn=share) == UNKNOWN


def test_an_account_sees_the_resources_before_it_accepts(wire, parameter, unique):
    other, account = other_account(wire)
    key = create_key(wire)["Arn"]
    share = create(wire, unique, resourceArns=[parameter, key], principals=[account])
    named = {"resourceShareInvitationArn": invitation(other, share)["resourceShareInvitationArn"]}
    pending = other.ram.ListPendingInvitationResources
    resources = pending(**named)["resources"]
    assert [(one["arn"], one["type"], one["resourceShareArn"]) for one in resources] == [
        (key, "kms:Key", share), (parameter, "ssm:Parameter", share)]
    first = pending(**named, maxResults=1)
    last = pending(**named, maxResults=1, nextToken=first["nextToken"])
    assert (first["resources"], last) == (resources[:1], {"resources": resources[1:]})
    assert pending(**named, resourceRegionScope="GLOBAL")["resources"] == []
    assert code_of(other.ssm.GetParameter, Name=parameter) == "AccessDeniedException"

    assert code_of(pending, resourceShareInvitationArn=share) == "MalformedArnException"
    assert code_of(wire.ram.ListPendingInvitationResources, **named) == "ResourceShareInvitationArnNotFoundException"
    other.ram.RejectResourceShareInvitation(**named)
    assert code_of(pending, **named) == "ResourceShareInvitationAlreadyRejectedException"


def test_history_is_a_permission_of_its_own(wire, parameter, unique):
    other, account = other_account(wire)
    permission = "arn:aws:ram::aws:permission/AWSRAMPermissionSSMParameterReadOnlyWithHistory"
    share = create(wire, unique, resourceArns=[parameter], principals=[account], permissionArns=[permission])
    accept(other, share)
    assert [found["Value"] for found in other.ssm.GetParameterHistory(Name=parameter)["Parameters"]] == ["one"]
    (found,) = wire.ram.GetResourceShares(**OWN, permissionArn=permission, resourceShareArns=[share])["resourceShares"]
    assert found["featureSet"] == "STANDARD"


def test_an_account_uses_a_shared_key(wire, unique):
    other, account = other_account(wire)
    key = create_key(wire)["Arn"]
    share = create(wire, unique)
    added = wire.ram.AssociateResourceShare(resourceShareArn=share, resourceArns=[key], principals=[account])
    # The answer of `aws ram associate-resource-share` in its documentation.
    of_share = {"resourceShareArn": share, "status": "ASSOCIATING"}
    assert added["resourceShareAssociations"] == [
        {**of_share, "associatedEntity": key, "associationType": "RESOURCE", "external": False},
        {**of_share, "associatedEntity": account, "associationType": "PRINCIPAL", "external": True},
    ]
    encrypt = {"KeyId": key, "Plaintext": b"x"}
    assert code_of(other.kms.Encrypt, **encrypt) == "AccessDeniedException"
    accept(other, share)
    blob = other.kms.Encrypt(**encrypt)["CiphertextBlob"]
    assert wire.kms.Decrypt(CiphertextBlob=blob)["Plaintext"] == b"x"
    assert code_of(other.kms.DisableKey, KeyId=key) == "AccessDeniedException"

    pages = other.kms.pages("ListKeys", size=100, ResourceOwners=["OTHER_ACCOUNTS_VIA_RAM"])
    assert key in [found["KeyArn"] for found in flatten(pages)]
    assert wire.kms.ListKeyPolicies(KeyId=key)["PolicyNames"] == ["default", "AWS_RAM"]
    policy = json.loads(wire.kms.GetKeyPolicy(KeyId=key, PolicyName="AWS_RAM")["Policy"])
    assert policy["Statement"][0]["Principal"] == {"AWS": [f"arn:aws:iam::{account}:root"]}
    assert code_of(wire.kms.PutKeyPolicy, KeyId=key, PolicyName="AWS_RAM", Policy=json.dumps(policy)) == (
        "ValidationException")

    # An explicit denial takes precedence.
    default = json.loads(wire.kms.GetKeyPolicy(KeyId=key)["Policy"])
    denial = {"Effect": "Deny", "Principal": {"AWS": account}, "Action": "kms:Encrypt", "Resource": "*"}
    wire.kms.PutKeyPolicy(KeyId=key, Policy=json.dumps({**default, "Statement": [*default["Statement"], denial]}))
    assert code_of(other.kms.Encrypt, **encrypt) == "AccessDeniedException"
    wire.kms.PutKeyPolicy(KeyId=key, Policy=json.dumps(default))
    other.kms.Encrypt(**encrypt)

    removed = wire.ram.DisassociateResourceShare(resourceShareArn=share, principals=[account])
    assert [one["status"] for one in removed["resourceShareAssociations"]] == ["DISASSOCIATING"]
    assert code_of(other.kms.Encrypt, **encrypt) == "AccessDeniedException"
    assert wire.kms.ListKeyPolicies(KeyId=key)["PolicyNames"] == ["default"]


def test_a_rejected_invitation_can_be_sent_again(wire, parameter, unique):
    other, account = other_account(wire)
    share = create(wire, unique, resourceArns=[parameter], principals=[account])
    arn = invitation(other, share)["resourceShareInvitationArn"]
    rejected = other.ram.RejectResourceShareInvitation(resourceShareInvitationArn=arn)["resourceShareInvitation"]
    assert rejected["status"] == "REJECTED"
    assert code_of(accept, other=other, share=share) == "ResourceShareInvitationAlreadyRejectedException"
    principals = {"associationType": "PRINCIPAL", "resourceShareArns": [share]}
    (found,) = wire.ram.GetResourceShareAssociations(**principals)["resourceShareAssociations"]
    assert (found["associatedEntity"], found["status"]) == (account, "FAILED")
    wire.ram.AssociateResourceShare(resourceShareArn=share, principals=[account])
    assert invitation(other, share)["resourceShareInvitationArn"] != arn
    accept(other, share)
    assert other.ssm.GetParameter(Name=parameter)["Parameter"]["Value"] == "one"
    (found,) = wire.ram.GetResourceShareAssociations(**principals)["resourceShareAssociations"]
    assert found["status"] == "ASSOCIATED"


def test_a_policy_is_promoted_to_a_share(wire, parameter, unique):
    other, account = other_account(wire)
    actions = ["ssm:DescribeParameters", "ssm:GetParameter", "ssm:GetParameters"]
    statement = {"Effect": "Allow", "Principal": {"AWS": account}, "Action": actions, "Resource": parameter}
    wire.ssm.PutResourcePolicy(ResourceArn=parameter, Policy=json.dumps({"Version": "2012-10-17", "Statement": statement}))
    (resource,) = wire.ram.ListResources(**OWN, resourceArns=[parameter])["resources"]
    share = {"resourceShareArn": resource["resourceShareArn"]}

    def feature_set():
        (found,) = wire.ram.GetResourceShares(**OWN, resourceShareArns=[share["resourceShareArn"]])["resourceShares"]
        return found["featureSet"]

    assert feature_set() == "CREATED_FROM_POLICY"
    assert code_of(wire.ram.DeleteResourceShare, **share) == "OperationNotPermittedException"
    listed = {"Shared": True, "ParameterFilters": [{"Key": "Name", "Values": [f"/shares/{unique}"]}]}
    assert other.ssm.DescribeParameters(**listed)["Parameters"] == []
    assert wire.ram.PromoteResourceShareCreatedFromPolicy(**share)["returnValue"] is True
    assert feature_set() == "STANDARD"
    assert [found["ARN"] for found in other.ssm.DescribeParameters(**listed)["Parameters"]] == [parameter]
    assert other.ssm.GetParameter(Name=parameter)["Parameter"]["Value"] == "one"
    assert code_of(wire.ram.PromoteResourceShareCreatedFromPolicy, **share) == "InvalidStateTransitionException"
    wire.ram.DeleteResourceShare(**share)
    assert code_of(other.ssm.GetParameter, Name=parameter) == "AccessDeniedException"


def test_pages_hold_every_share_once(wire, unique):
    shares = {create(wire, f"{unique}-{number}") for number in range(3)}
    pages = [[share["resourceShareArn"] for share in page] for page in wire.ram.pages("GetResourceShares", size=1, **OWN)]
    assert {len(page) for page in pages} == {1}
    assert shares <= set(flatten(pages)) and len(set(flatten(pages))) == len(pages)


def test_refusals_are_awss(wire, parameter, unique):
    other, account = other_account(wire)
    share = create(wire, unique, resourceArns=[parameter], clientToken=unique)
    assert create(wire, unique, resourceArns=[parameter], clientToken=unique) == share
    none = arn_of("resource-share", "none")
    named = {"name": "x", "clientToken": unique}
    for call, members, code in [
        (wire.ram.CreateResourceShare, named, "IdempotentParameterMismatchException"),
        (wire.ram.CreateResourceShare, {"name": "x", "principals": ["1234"]}, "InvalidParameterException"),
        (wire.ram.CreateResourceShare, {"name": "x", "principals": [ACCOUNT]}, "InvalidParameterException"),
        (wire.ram.CreateResourceShare, {"name": "x", "resourceArns": ["x"]}, "MalformedArnException"),
        (wire.ram.CreateResourceShare, {"name": "x", "resourceArns": [f"{parameter}-none"]}, UNKNOWN),
        (other.ram.CreateResourceShare, {"name": "x", "resourceArns": [parameter]}, "OperationNotPermittedException"),
        (wire.ram.AssociateResourceShare, {"resourceShareArn": none}, UNKNOWN),
        (other.ram.AssociateResourceShare, {"resourceShareArn": share}, "AccessDeniedException"),
        (wire.ram.DisassociateResourceShare, {"resourceShareArn": share, "principals": [account]}, UNKNOWN),
        (wire.ram.DeleteResourceShare, {"resourceShareArn": "x"}, "MalformedArnException"),
        (wire.ram.DeleteResourceShare, {"resourceShareArn": none}, UNKNOWN),
        (other.ram.DeleteResourceShare, {"resourceShareArn": share}, "AccessDeniedException"),
        (wire.ram.GetResourceShares, {**OWN, "resourceShareArns": [none]}, UNKNOWN),
        (wire.ram.GetResourceShareAssociations, {"associationType": "PRINCIPAL", "resourceArn": parameter},
         "InvalidParameterException"),
        (wire.ram.GetResourceShareInvitations, {"resourceShareInvitationArns": [none]},
         "ResourceShareInvitationArnNotFoundException"),
        (wire.ram.AcceptResourceShareInvitation, {"resourceShareInvitationArn": arn_of("resource-share-invitation", "x")},
         "ResourceShareInvitationArnNotFoundException"),
        (wire.ram.RejectResourceShareInvitation, {"resourceShareInvitationArn": "x"}, "MalformedArnException"),
        (wire.ram.ListResources, {**OWN, "resourceShareArns": [none]}, UNKNOWN),
        (wire.ram.ListPrincipals, {**OWN, "nextToken": "x"}, "InvalidNextTokenException"),
    ]:
        assert code_of(call, **members) == code, members


def test_a_share_is_renamed_and_tagged(wire, unique):
    """As Terraform changes an aws_ram_resource_share."""
    share = create(wire, unique, tags=[{"key": "team", "value": "a"}], allowExternalPrincipals=False)
    updated = wire.ram.UpdateResourceShare(resourceShareArn=share, name=f"new-{unique}", allowExternalPrincipals=True)
    assert (updated["resourceShare"]["name"], updated["resourceShare"]["allowExternalPrincipals"]) == (
        f"new-{unique}", True)
    wire.ram.TagResource(resourceShareArn=share, tags=[{"key": "cost", "value": "1"}])
    wire.ram.UntagResource(resourceShareArn=share, tagKeys=["team"])
    (found,) = wire.ram.GetResourceShares(**OWN, resourceShareArns=[share])["resourceShares"]
    assert (found["name"], found["tags"]) == (f"new-{unique}", [{"key": "cost", "value": "1"}])

    _, account = other_account(wire)
    wire.ram.AssociateResourceShare(resourceShareArn=share, principals=[account])
    assert code_of(wire.ram.UpdateResourceShare, resourceShareArn=share, allowExternalPrincipals=False) == (
        "OperationNotPermittedException")
    assert code_of(wire.ram.UpdateResourceShare, resourceShareArn=share, name="") == "InvalidParameterException"
    none = arn_of("resource-share", unique)
    for call, members in [
            (wire.ram.UpdateResourceShare, {"name": "x"}), (wire.ram.TagResource, {"tags": [{"key": "k", "value": ""}]}),
            (wire.ram.UntagResource, {"tagKeys": ["k"]}), (wire.ram.ListResourceSharePermissions, {})]:
        assert code_of(call, resourceShareArn=none, **members) == UNKNOWN


def test_a_share_has_a_permission_for_each_type(wire, parameter, unique):
    def permissions():
        found = wire.ram.ListResourceSharePermissions(resourceShareArn=share)["permissions"]
        return {one["resourceType"]: (one["arn"].split("/")[1], one["isResourceTypeDefault"]) for one in found}

    history = "AWSRAMPermissionSSMParameterReadOnlyWithHistory"
    share = create(wire, unique, permissionArns=[f"arn:aws:ram::aws:permission/{history}"])
    assert permissions() == {"ssm:Parameter": (history, False)}
    key = create_key(wire)["Arn"]
    wire.ram.AssociateResourceShare(resourceShareArn=share, resourceArns=[parameter, key])
    assert permissions() == {
        "ssm:Parameter": (history, False), "kms:Key": ("AWSRAMPermissionKMSKeySymmetricEncryption", True)}


def test_resource_types_are_listed(wire):
    found = wire.ram.ListResourceTypes()["resourceTypes"]
    assert [(one["resourceType"], one["serviceName"], one["resourceRegionScope"]) for one in found] == [
        ("acm-pca:CertificateAuthority", "acm-pca", "REGIONAL"), ("kms:Key", "kms", "REGIONAL"),
        ("ssm:Parameter", "ssm", "REGIONAL")]
    first = wire.ram.ListResourceTypes(maxResults=2)
    assert first["resourceTypes"] + wire.ram.ListResourceTypes(nextToken=first["nextToken"])["resourceTypes"] == found
    assert wire.ram.ListResourceTypes(resourceRegionScope="GLOBAL")["resourceTypes"] == []
    assert code_of(wire.ram.ListResourceTypes, nextToken="x") == "InvalidNextTokenException"


def test_permissions_show_their_actions(wire):
    found = wire.ram.ListPermissions(resourceType="ssm:Parameter")["permissions"]
    assert [(one["name"], one["isResourceTypeDefault"], one["status"]) for one in found] == [
        ("AWSRAMDefaultPermissionSSMParameterReadOnly", True, "ATTACHABLE"),
        ("AWSRAMPermissionSSMParameterReadOnlyWithHistory", False, "ATTACHABLE")]
    assert code_of(wire.ram.ListPermissions, nextToken="x") == "InvalidNextTokenException"
    permission = wire.ram.GetPermission(permissionArn=found[1]["arn"])["permission"]
    assert json.loads(permission["permission"]) == {"Effect": "Allow", "Action": [
        "ssm:DescribeParameters", "ssm:GetParameter", "ssm:GetParameterHistory", "ssm:GetParameters"]}
    assert code_of(wire.ram.GetPermission, permissionArn=found[1]["arn"] + "s") == UNKNOWN
