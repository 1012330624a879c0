"""The agent of the Python package. See README.md."""

import json
import sys

import grpc
from lockstep_kms_client import CertificateFiles, Client, LockstepError


class Agent:
    client = None

    def connect(self, certificate_file=None, key_file=None, nodes=None):
        if self.client:
            self.client.close()
        self.client = Client(credentials=CertificateFiles(certificate_file, key_file) if certificate_file else None)
        return {}

    def whoami(self):
        response = self.client.sts.GetCallerIdentity()
        return {"arn": response.arn}

    def get(self, name):
        response = self.client.ssm.GetParameter(name=name)
        return {"value": response.parameter.value}

    def put(self, **members):
        response = self.client.ssm.PutParameter(type="PARAMETER_TYPE_STRING", overwrite=True, **members)
        return {"version": response.version}

    def parameters(self, path, page_size):
        pages = self.client.ssm.GetParametersByPath.pages(path=path, max_results=page_size)
        return {"names": [parameter.name for page in pages for parameter in page.parameters]}

    def aliases(self, key_id, page_size):
        pages = self.client.kms.ListAliases.pages(key_id=key_id, limit=page_size)
        return {"names": [alias.alias_name for page in pages for alias in page.aliases]}

    def watch(self, path):
        self.stream = self.client.parameter_watch.Watch(path=path)
        next(self.stream)
        return {}

    def changes(self):
        changes = next(message.changes for message in self.stream if message.changes)
        return {"names": [change.name for change in changes]}


def main():
    agent = Agent()
    while line := sys.stdin.readline():
        command = json.loads(line)
        try:
            reply = getattr(agent, command.pop("op"))(**command)
        except LockstepError as error:
            reply = {"error": {"status": grpc.StatusCode[error.status].value[0], "code": error.code, "message": str(error)}}
        except Exception as error:
            reply = {"error": {"message": str(error)}}
        print(json.dumps(reply), flush=True)


main()
