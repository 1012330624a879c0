// Sends a request with credentials. grpc-js retries it on other nodes. This module retries once after a rejected token, and resumes streams.

import { randomUUID } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import * as grpc from "@grpc/grpc-js";
import { Backoff } from "./backoff.mjs";
import { conditionOf, unsupported } from "./condition.mjs";
import { LockstepError } from "./errors.mjs";

/** @import { DescMethod } from "@bufbuild/protobuf" */
/** @import { Connections } from "./connections.mjs" */
/** @import { CallOptions } from "./index.mjs" */
/** @import { Token, Tokens } from "./tokens.mjs" */
/** @typedef {{connections: Connections, tokens?: Tokens, headers?: Record<string, string | undefined>}} Transport */

/** The timeout in the service config. Here it includes the wait for a token. */
const CALL_MILLIS_MAX = 30_000;

/** The attempts of one request. Those of a unary call share its deadline and its invocation id. */
export class Call {
  #transport;
  #method;
  #request;
  #options;
  #condition;
  /** @type {Token | undefined} */
  #token;
  /** @type {LockstepError | undefined} */
  #rejection;

  /**
   * @param {Transport} transport
   * @param {DescMethod} method
   * @param {object} request
   * @param {CallOptions} options
   */
  constructor(transport, method, request, options = {}) {
    this.#transport = transport;
    this.#method = method;
    this.#request = { ...request };
    this.#options = options;
    this.#condition = conditionOf(request, options);
  }

  /** @returns {Promise<any>} */
  async unary() {
    const options = { ...this.#options, deadline: this.#callDeadline() };
    const invocationId = randomUUID();
    for (;;) {
      const metadata = await this.#metadata(invocationId, options.deadline);
      const connection = this.#transport.connections.acquire();
      try {
        return await new Promise((resolve, reject) => {
          connection.channel.makeUnaryRequest(...this.#codec(), this.#request, metadata, options, (error, response) =>
            error ? reject(error) : resolve(response),
          );
        });
      } catch (cause) {
        const error = this.#typed(cause);
        if (!this.#renewsToken(error)) throw error;
      } finally {
        this.#transport.connections.release(connection);
      }
    }
  }

  /** After an error that a call would retry, the stream is opened again after its last message. */
  async *stream() {
    /** @type {Backoff | undefined} */
    let backoff;
    for (let isFirst = true; ; isFirst = false) {
      const metadata = await this.#metadata(randomUUID(), this.#callDeadline());
      // A resumed stream that waited for a node would hide an outage forever.
      metadata.setOptions({ waitForReady: isFirst });
      try {
        for await (const message of this.#messages(metadata)) {
          backoff = undefined;
          this.#rejection = undefined;
          Object.assign(this.#request, "position" in message ? { fromPosition: message.position } : { version: message.version });
          yield message;
        }
        return;
      } catch (cause) {
        const error = this.#typed(cause);
        backoff ??= new Backoff(Number(this.#options.deadline ?? Infinity));
        if (!this.#renewsToken(error)) await backoff.waitOrThrow(error);
      }
    }
  }

  /**
   * Yields the messages of one attempt.
   * @param {grpc.Metadata} metadata
   */
  async *#messages(metadata) {
    const connection = this.#transport.connections.acquire();
    let messages;
    try {
      messages = connection.channel.makeServerStreamRequest(...this.#codec(), this.#request, metadata, this.#options);
      yield* messages;
    } finally {
      messages?.on("error", () => {}).cancel();
      this.#transport.connections.release(connection);
    }
  }

  #callDeadline() {
    return Math.min(Number(this.#options.deadline ?? Infinity), Date.now() + CALL_MILLIS_MAX);
  }

  /**
   * @param {string} invocationId
   * @param {number} deadline That of the wait for a token.
   */
  async #metadata(invocationId, deadline) {
    try {
      this.#token = await this.#transport.tokens?.get(deadline);
    } catch (error) {
      if (!this.#rejection) throw error;
      this.#rejection.message += ` Failed to refresh the credentials: ${error}`;
      throw this.#rejection;
    }

    const metadata = new grpc.Metadata({ waitForReady: true });
    for (const [name, value] of Object.entries(this.#transport.headers ?? {})) {
      if (value) metadata.set(name, value);
    }
    metadata.set("amz-sdk-invocation-id", invocationId);
    if (this.#token) metadata.set("authorization", `Bearer ${this.#token.value}`);
    if (this.#condition) metadata.set("lockstep-if-match", this.#condition);
    return metadata;
  }

  /** @returns {[string, (request: object) => Buffer, (bytes: Buffer) => object]} */
  #codec() {
    const { parent, name, input, output } = this.#method;
    // An older node ignores the header of a condition, but rejects this name.
    const path = `/${parent.typeName}/${name}${this.#condition ? "IfMatch" : ""}`;
    return [path, (request) => Buffer.from(toBinary(input, create(input, { ...request }))), (bytes) => fromBinary(output, bytes)];
  }

  /**
   * Returns the error of a failed attempt. Throws one that is not about the attempt.
   * @param {unknown} cause
   */
  #typed(cause) {
    if (!Object.hasOwn(Object(cause), "details")) throw cause;
    const error = new LockstepError(/** @type {grpc.ServiceError} */ (cause));
    if (this.#condition && ["UnknownOperationException", "UNIMPLEMENTED"].includes(error.name)) {
      throw unsupported(`The server does not support conditions on ${this.#method.name}.`);
    }
    return error;
  }

  /**
   * Drops a rejected token. Returns true if there is to be an attempt with a new one.
   * @param {LockstepError} error
   */
  #renewsToken(error) {
    if (error.status !== "UNAUTHENTICATED") return false;
    if (this.#token) this.#transport.tokens?.drop(this.#token);

    // Only a stream can outlast its certificate.
    const isRenewable = this.#token !== undefined || this.#method.methodKind !== "unary";
    // A node recognizes a retry only under the same access key, and an earlier attempt may have taken effect.
    const { metadata } = /** @type {grpc.ServiceError} */ (error.cause);
    const wasRetried = metadata.get("grpc-previous-rpc-attempts").length > 0;
    if (!isRenewable || wasRetried || this.#rejection) return false;

    this.#rejection = error;
    return true;
  }
}
