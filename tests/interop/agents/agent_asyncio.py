"""The agent of the Python package with asyncio. See README.md."""

import asyncio
import json
import sys

import grpc
from lockstep_kms_client import AsyncClient, CertificateFiles, LockstepError


class Agent:
    client = None

    async def connect(self, certificate_file=None, key_file=None, nodes=None):
        if self.client:
            await self.client.close()
        self.client = AsyncClient(credentials=CertificateFiles(certificate_file, key_file) if certificate_file else None)
        return {}

    async def whoami(self):
        response = await self.client.sts.GetCallerIdentity()
        return {"arn": response.arn}

    async def get(self, name):
        response = await self.client.ssm.GetParameter(name=name)
        return {"value": response.parameter.value}

    async def put(self, **members):
        response = await self.client.ssm.PutParameter(type="PARAMETER_TYPE_STRING", overwrite=True, **members)
        return {"version": response.version}

    async def parameters(self, path, page_size):
        pages = self.client.ssm.GetParametersByPath.pages(path=path, max_results=page_size)
        return {"names": [parameter.name async for page in pages for parameter in page.parameters]}

    async def aliases(self, key_id, page_size):
        pages = self.client.kms.ListAliases.pages(key_id=key_id, limit=page_size)
        return {"names": [alias.alias_name async for page in pages for alias in page.aliases]}

    async def watch(self, path):
        self.stream = self.client.parameter_watch.Watch(path=path)
        await anext(self.stream)
        return {}

    async def changes(self):
        changes = await anext(message.changes async for message in self.stream if message.changes)
        return {"names": [change.name for change in changes]}


async def main():
    agent = Agent()
    while line := await asyncio.to_thread(sys.stdin.readline):
        command = json.loads(line)
        try:
            reply = await getattr(agent, command.pop("op"))(**command)
        except LockstepError as error:
            reply = {"error": {"status": grpc.StatusCode[error.status].value[0], "code": error.code, "message": str(error)}}
        except Exception as error:
            reply = {"error": {"message": str(error)}}
        print(json.dumps(reply), flush=True)


asyncio.run(main())
