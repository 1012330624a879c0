// The agent of the package for Node. See README.md.

import { createInterface } from "node:readline";
import { Client, LockstepError, pages } from "lockstep-kms-client";
import { KmsService } from "lockstep-kms-client/lockstep/kms/v1/service_pb.js";
import { SsmService } from "lockstep-kms-client/lockstep/ssm/v1/service_pb.js";
import { ParameterType } from "lockstep-kms-client/lockstep/ssm/v1/types_pb.js";
import { StsService } from "lockstep-kms-client/lockstep/sts/v1/service_pb.js";
import { WatchService } from "lockstep-kms-client/watch/v1/watch_pb.js";

let client;
let stream;

const operations = {
  connect({ certificate_file: chainFile, key_file: keyFile }) {
    client?.close();
    client = new Client({ credentials: chainFile ? { chainFile, keyFile } : undefined });
    return {};
  },

  async whoami() {
    const { arn } = await client.service(StsService).getCallerIdentity({});
    return { arn };
  },

  async get({ name }) {
    const { parameter } = await client.service(SsmService).getParameter({ name });
    return { value: parameter.value };
  },

  async put({ name, value, if_match: ifMatch }) {
    const request = { name, value, type: ParameterType.STRING, overwrite: true };
    const { version } = await client.service(SsmService).putParameter(request, ifMatch === undefined ? {} : { ifMatch });
    return { version: Number(version) };
  },

  async parameters({ path, page_size: maxResults }) {
    const names = [];
    for await (const page of pages(client.service(SsmService).getParametersByPath, { path, maxResults })) {
      names.push(...page.parameters.map((parameter) => parameter.name));
    }
    return { names };
  },

  async aliases({ key_id: keyId, page_size: limit }) {
    const names = [];
    for await (const page of pages(client.service(KmsService).listAliases, { keyId, limit })) {
      names.push(...page.aliases.map((alias) => alias.aliasName));
    }
    return { names };
  },

  async watch({ path }) {
    stream = client.service(WatchService).watch({ path });
    await stream.next();
    return {};
  },

  async changes() {
    for (;;) {
      const { changes } = (await stream.next()).value;
      if (changes.length > 0) return { names: changes.map((change) => change.name) };
    }
  },
};

async function main() {
  for await (const line of createInterface({ input: process.stdin })) {
    const command = JSON.parse(line);
    try {
      console.log(JSON.stringify(await operations[command.op](command)));
    } catch (error) {
      const codes = error instanceof LockstepError ? { status: error.cause.code, code: error.code } : {};
      console.log(JSON.stringify({ error: { ...codes, message: String(error) } }));
    }
  }
}

main();
