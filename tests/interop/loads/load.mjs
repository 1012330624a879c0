// Reads and writes at least 2,000 times, until the file `stop` exists. See grpc_clients.rs.

import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { Client, LockstepError } from "lockstep-kms-client";
import { SsmService } from "lockstep-kms-client/lockstep/ssm/v1/service_pb.js";
import { ParameterType } from "lockstep-kms-client/lockstep/ssm/v1/types_pb.js";
import { WatchService } from "lockstep-kms-client/watch/v1/watch_pb.js";
import { client } from "./example.mjs";

const ROUNDS_MIN = 334;
const clients = [
  client,
  new Client({ credentials: { roleArn: process.env.ROLE, tokenFile: "../token" }, refreshSeconds: 1 }),
  new Client({ credentials: { chain: readFileSync("../app.pem"), key: readFileSync("../app.key") } }),
];

async function work(own, number) {
  const [name, ssm] = [`/node/${number}`, own.service(SsmService)];
  const isNotFound = (error) => error instanceof LockstepError && error.code === "ParameterNotFound" && error.status === "NOT_FOUND";
  await assert.rejects(ssm.getParameter({ name }), isNotFound);
  for (let version = 1n; version <= ROUNDS_MIN || !existsSync("../stop"); version++) {
    const put = await ssm.putParameter({ name, value: `${version}`, type: ParameterType.STRING, overwrite: true });
    assert.equal(put.version, version, "a write took effect twice");
    assert.equal((await ssm.getParameter({ name })).parameter.value, `${version}`);
    if (number === 0 && version % 10n === 0n) console.log(`${version}`);
  }
  own.close();
}

for await (const message of client.service(WatchService).watch({ path: "/node" })) {
  assert.equal(message.changes.length, 0);
  break;
}
await Promise.all(clients.map(work));
