"""A Deny on a function inside the nodes holds, whichever Region or partition its ARN names."""

import json

import pytest
import wires
from identities import service, signer
from wires import ACCOUNT, REGION, code_of


def function(partition="aws", region=REGION, account=ACCOUNT):
    return f"arn:{partition}:lambda:{region}:{account}:function:lockstep-databases"


DENIALS = {
    "resource": {"Action": "lambda:InvokeFunction", "Resource": function()},
    "condition": {
        "Action": "secretsmanager:RotateSecret",
        "Resource": "*",
        "Condition": {"StringEquals": {"secretsmanager:RotationLambdaARN": function()}},
    },
}


@pytest.mark.parametrize("denial", DENIALS)
def test_a_deny_on_a_rotator_holds_for_every_spelling(unique, denial):
    iam = service()
    iam.CreateUser(UserName=unique)
    statements = [{"Effect": "Allow", "Action": "*", "Resource": "*"}, {"Effect": "Deny", **DENIALS[denial]}]
    document = json.dumps({"Version": "2012-10-17", "Statement": statements})
    iam.PutUserPolicy(UserName=unique, PolicyName="p", PolicyDocument=document)
    wires.Aws().secrets.CreateSecret(Name=unique, SecretString="{}")
    rotate = signer(iam, unique).secrets.RotateSecret
    for arn in [function(), function(partition="aws-cn"), function(region="eu-west-3"), function(account="")]:
        code = code_of(rotate, SecretId=unique, RotationLambdaARN=arn, ClientRequestToken=unique * 3)
        assert code == "AccessDeniedException", arn
