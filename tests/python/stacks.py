"""Shared parts of the tests of CloudFormation: templates, and a stack that waits for its operations."""

import json

import wires
from waiting import wait_for


def resource(kind, attributes=None, **properties):
    return {"Type": f"AWS::{kind}", "Properties": properties, **(attributes or {})}


def parameter(name, value="v", attributes=None, **properties):
    return resource("SSM::Parameter", attributes, Name=name, Type="String", Value=value, **properties)


def ref(name):
    return {"Ref": name}


def att(name, attribute="Arn"):
    return {"Fn::GetAtt": [name, attribute]}


def allow(action, target="*", **members):
    return {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": action, **(members or {"Resource": target})}]}


def trusting(service):
    return allow("sts:AssumeRole", Principal={"Service": f"{service}.amazonaws.com"})


def broken(*after):
    """A resource that the template accepts and its service rejects."""
    return resource("KMS::Alias", {"DependsOn": list(after)}, AliasName="alias/aws/reserved", TargetKeyId="0" * 8)


def root_authority():
    """A CA that has signed its own certificate."""
    algorithm = {"SigningAlgorithm": "SHA256WITHECDSA"}
    return {
        "Ca": resource(
            "ACMPCA::CertificateAuthority", Type="ROOT", KeyAlgorithm="EC_prime256v1", Subject={"CommonName": "Root"}, **algorithm
        ),
        "CaCertificate": resource(
            "ACMPCA::Certificate",
            CertificateAuthorityArn=ref("Ca"),
            CertificateSigningRequest=att("Ca", "CertificateSigningRequest"),
            TemplateArn="arn:aws:acm-pca:::template/RootCACertificate/V1",
            Validity={"Type": "YEARS", "Value": 10},
            **algorithm,
        ),
        "Activation": resource(
            "ACMPCA::CertificateAuthorityActivation", CertificateAuthorityArn=ref("Ca"), Certificate=att("CaCertificate", "Certificate")
        ),
    }


def template(resources, **sections):
    return json.dumps({"Resources": resources, **sections})


def values(**given):
    return [{"ParameterKey": key, "ParameterValue": value} for key, value in given.items()]


class Stack:
    """Its operations return the status that they end in."""

    def __init__(self, name, wire=None):
        self.name, self.id, self.api = name, None, wires.Service(wire or wires.Aws(), "cloudformation")

    def create(self, body, **members):
        self.id = self.api.CreateStack(StackName=self.name, TemplateBody=body, **{"Capabilities": ["CAPABILITY_NAMED_IAM"], **members})[
            "StackId"
        ]
        return self.wait()

    def update(self, body, **members):
        self.api.UpdateStack(StackName=self.name, TemplateBody=body, **{"Capabilities": ["CAPABILITY_NAMED_IAM"], **members})
        return self.wait()

    def delete(self, **members):
        self.api.DeleteStack(StackName=self.name, **members)
        return self.wait()

    def describe(self):
        return self.api.DescribeStacks(StackName=self.id or self.name)["Stacks"][0]

    def wait(self):
        """Prints the reasons of failures, which pytest shows if the test fails."""
        status = wait_for(lambda: self.describe()["StackStatus"], lambda status: not status.endswith("_IN_PROGRESS"))
        print(self.name, status, self.failures())
        return status

    def events(self):
        """The oldest first."""
        return [event for page in self.api.pages("DescribeStackEvents", StackName=self.id or self.name) for event in page][::-1]

    def statuses(self, logical_id):
        return [event["ResourceStatus"] for event in self.events() if event["LogicalResourceId"] == logical_id]

    def failures(self):
        failed = [event for event in self.events() if event["ResourceStatus"].endswith("_FAILED")]
        return {event["LogicalResourceId"]: event["ResourceStatusReason"] for event in failed}

    def ids(self):
        pages = self.api.pages("ListStackResources", StackName=self.id or self.name)
        return {one["LogicalResourceId"]: one.get("PhysicalResourceId") for page in pages for one in page}

    def outputs(self):
        return {output["OutputKey"]: output["OutputValue"] for output in self.describe().get("Outputs", [])}
