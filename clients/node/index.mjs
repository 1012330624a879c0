// A gRPC client of Lockstep. The generated services are beside this file, such as `lockstep/kms/v1/service_pb.js`.

import { createHmac, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import * as grpc from "@grpc/grpc-js";

/** @import { DescMessage, DescMethod, DescService, MessageInitShape, MessageShape } from "@bufbuild/protobuf" */

/** @typedef {{accessKeyId: string, secretAccessKey: string, sessionToken?: string}} AccessKey */
/** @typedef {{roleArn: string, tokenFile: string, sessionName?: string}} WebIdentity The file is read at each refresh. */
/** @typedef {{chain: Buffer, key: Buffer, roleArn?: string}} Certificate In PEM. The role is needed if several accept it. */
/**
 * A function is called at each refresh, and returns an access key or a bearer token. The providers of AWS's SDK are such functions.
 * @typedef {AccessKey | WebIdentity | Certificate | (() => Promise<AccessKey | string>)} Credentials
 */
/**
 * @template {DescService} S
 * @typedef {{[N in keyof S["method"]]: (request: MessageInitShape<S["method"][N]["input"]>, options?: grpc.CallOptions) =>
 *   S["method"][N]["methodKind"] extends "unary" ? Promise<MessageShape<S["method"][N]["output"]>>
 *   : AsyncIterable<MessageShape<S["method"][N]["output"]>>}} Service
 */

/** The lifetime of a token. It outlasts the time until its refresh, and a stream that began just before. */
const TOKEN_SECONDS = 900;

/** A failed call. */
export class LockstepError extends Error {
  /** @param {grpc.ServiceError} cause */
  constructor(cause) {
    super(cause.details, { cause });
    /** AWS's code, such as `ParameterNotFound`. Empty if no node has answered. */
    this.code = String(cause.metadata?.get("x-amzn-errortype")[0] ?? "");
    /** gRPC's status, such as `NOT_FOUND`. */
    this.status = /** @type {keyof typeof grpc.status} */ (grpc.status[cause.code]);
    this.requestId = String(cause.metadata?.get("x-amzn-requestid")[0] ?? "");
    /** @type {string} */
    this.name = this.code || this.status;
  }
}

/** A client of all nodes behind a name. It fails over, and its retried writes take effect once. */
export class Client {
  #channel;
  #region;
  #credentials;
  #refreshMillis;
  /** @type {{value: Promise<string>, at: number} | undefined} */
  #token;

  /**
   * Absent options come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials.
   * @param {{endpoint?: string, region?: string, credentials?: Credentials, caFile?: string, refreshSeconds?: number}} options
   */
  constructor({ endpoint, region, credentials, caFile, refreshSeconds = 300 } = {}) {
    const { env } = process;
    this.#region = region || env.AWS_REGION || env.AWS_DEFAULT_REGION || "";
    if (!this.#region) throw new Error("no Region: set AWS_REGION");
    this.#credentials = credentials ?? ofEnvironment();
    this.#refreshMillis = refreshSeconds * 1000;
    this.#channel = connect(endpoint || env.AWS_ENDPOINT_URL || "", caFile || env.AWS_CA_BUNDLE, this.#credentials);
  }

  /**
   * Returns the operations of a generated service.
   * @template {DescService} S
   * @param {S} service
   * @returns {Service<S>}
   */
  service(service) {
    const methods = service.methods.map((method) => [
      method.localName,

      method.methodKind === "unary"
        ? async (/** @type {object} */ request, options = {}) => this.#call(method, request, await this.#metadata(), options)
        : (/** @type {object} */ request, options = {}) => this.#stream(method, request, options),
    ]);
    return Object.fromEntries(methods);
  }

  /** Closes the connections. */
  close() {
    this.#channel.close();
  }

  /** @type {(method: DescMethod, request: object, metadata: grpc.Metadata, options: grpc.CallOptions) => Promise<any>} */
  #call = (method, request, metadata, options) =>
    new Promise((resolve, reject) => {
      this.#channel.makeUnaryRequest(...codec(method), request, metadata, options, (error, response) =>
        error ? reject(new LockstepError(error)) : resolve(response),
      );
    });

  /**
   * @param {DescMethod} method
   * @param {object} request
   * @param {grpc.CallOptions} options
   */
  async *#stream(method, request, options) {
    const call = this.#channel.makeServerStreamRequest(...codec(method), request, await this.#metadata(), options);
    try {
      yield* call;
    } catch (error) {
      throw new LockstepError(/** @type {grpc.ServiceError} */ (error));
    } finally {
      call.on("error", () => {}).cancel();
    }
  }

  async #metadata() {
    const [own, metadata] = [this.#credentials, new grpc.Metadata({ waitForReady: true })];
    metadata.set("amz-sdk-invocation-id", randomUUID());
    if ("chain" in own) {
      metadata.set("lockstep-region", this.#region);
      if (own.roleArn) metadata.set("lockstep-role-arn", own.roleArn);
      return metadata;
    }
    if (!this.#token || Math.abs(Date.now() - this.#token.at) >= this.#refreshMillis) {
      this.#token = { value: this.#newToken(own), at: Date.now() };
      this.#token.value.catch(() => (this.#token = undefined));
    }
    metadata.set("authorization", `Bearer ${await this.#token.value}`);
    return metadata;
  }

  /**
   * @param {Exclude<Credentials, Certificate>} credentials
   * @returns {Promise<string>}
   */
  async #newToken(credentials) {
    const source = typeof credentials === "function" ? await credentials() : credentials;
    if (typeof source === "string") return source;
    if ("accessKeyId" in source) return token(source, this.#region);
    const { TokenService } = await import(new URL("exchange/v1/exchange_pb.js", import.meta.url).href);
    const request = {
      roleArn: source.roleArn,
      roleSessionName: source.sessionName || "lockstep-kms-client",
      webIdentityToken: readFileSync(source.tokenFile, "utf8").trim(),
    };
    return (await this.#call(TokenService.method.exchangeToken, request, new grpc.Metadata({ waitForReady: true }), {})).token;
  }
}

/**
 * @param {DescMethod} method
 * @returns {[string, (request: object) => Buffer, (bytes: Buffer) => MessageShape<DescMessage>]}
 */
function codec({ parent, name, input, output }) {
  const serialize = (/** @type {object} */ request) => Buffer.from(toBinary(input, create(input, { ...request })));
  return [`/${parent.typeName}/${name}`, serialize, (bytes) => fromBinary(output, bytes)];
}

/**
 * @param {string} endpoint
 * @param {string | undefined} caFile
 * @param {Credentials} own
 */
function connect(endpoint, caFile, own) {
  const url = URL.canParse(endpoint) ? new URL(endpoint) : undefined;
  const options = {
    "grpc.service_config": readFileSync(new URL("service_config.json", import.meta.url), "utf8"),
    // Pings find a node that is frozen or cut off.
    "grpc.keepalive_time_ms": 10_000,
    "grpc.keepalive_timeout_ms": 5_000,
  };
  if (url?.protocol === "http:" && ["localhost", "127.0.0.1", "[::1]"].includes(url.hostname)) {
    const direct = { ...options, "grpc.enable_http_proxy": 0 };
    return new grpc.Client(`${url.hostname}:${url.port || 80}`, grpc.credentials.createInsecure(), direct);
  }
  if (url?.protocol !== "https:") throw new Error("the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine");
  const [key, chain] = "chain" in own ? [own.key, own.chain] : [];
  return new grpc.Client(url.host, grpc.credentials.createSsl(caFile ? readFileSync(caFile) : null, key, chain), options);
}

/**
 * @param {AccessKey} key
 * @param {string} region
 */
function token({ accessKeyId, secretAccessKey, sessionToken }, region) {
  const now = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  const signed = `lockstep1.${accessKeyId}.${region}.${now}.${TOKEN_SECONDS}.all`;
  let key = Buffer.from(`AWS4${secretAccessKey}`);
  for (const part of [now.slice(0, 8), region, "bearer", "aws4_request", signed]) key = createHmac("sha256", key).update(part).digest();
  return [signed, key.toString("hex"), sessionToken].filter(Boolean).join(".");
}

/** @returns {AccessKey | WebIdentity} */
function ofEnvironment() {
  const { env } = process;
  if (env.AWS_ACCESS_KEY_ID) {
    if (!env.AWS_SECRET_ACCESS_KEY) throw new Error("AWS_SECRET_ACCESS_KEY is not set");
    return { accessKeyId: env.AWS_ACCESS_KEY_ID, secretAccessKey: env.AWS_SECRET_ACCESS_KEY, sessionToken: env.AWS_SESSION_TOKEN };
  }
  if (env.AWS_ROLE_ARN && env.AWS_WEB_IDENTITY_TOKEN_FILE) {
    return { roleArn: env.AWS_ROLE_ARN, tokenFile: env.AWS_WEB_IDENTITY_TOKEN_FILE, sessionName: env.AWS_ROLE_SESSION_NAME };
  }
  throw new Error("no credentials: set AWS_ACCESS_KEY_ID, or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE");
}
