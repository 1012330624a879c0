// Spreads calls over the nodes that are ready. The `round_robin` of grpc-js checks no health, never gives up an attempt to connect,
// and lets calls wait for their deadline after a wrong CA.

import * as grpc from "@grpc/grpc-js";

const { experimental, connectivityState: State } = grpc;

/** The name of the policy in a service config. */
export const POLICY = "lockstep_ready_nodes";

/** Health is polled, because an open Watch would keep the process from exiting. */
const CHECK_INTERVAL_MILLIS = 1_000;
/** While calls wait, an attempt to connect starts over after this time. The kernel's own retries become rare. */
const CONNECT_MILLIS_MAX = 4_000;
/** A HealthCheckResponse with the status SERVING. */
const SERVING = Buffer.from([0x08, 0x01]);
/** How Node reports a failed handshake that waiting does not cure. */
export const TLS_FAILURE = /certificate|unknown ca|wrong version number/i;

/** The connection to one address. */
class Node {
  /** Undefined until a check of the current connection has ended. @type {boolean | undefined} */
  isServing;
  /** Why the last attempt to connect has failed. */
  error = "";
  /** @type {grpc.experimental.SubchannelInterface | undefined} */
  #subchannel;
  /** @type {ReturnType<grpc.ChannelInterface["createCall"]> | undefined} */
  #check;
  #changedAt = performance.now();
  #onChange;

  /**
   * @param {grpc.experimental.Endpoint} endpoint
   * @param {grpc.experimental.ChannelControlHelper} channel
   * @param {grpc.ChannelOptions} options
   * @param {() => void} onChange
   */
  constructor(endpoint, channel, options, onChange) {
    this.#onChange = onChange;
    const helper = experimental.createChildChannelControlHelper(channel, {
      createSubchannel: (address, settings) => (this.#subchannel = channel.createSubchannel(address, settings)),
      updateState: (state, _picker, error) => {
        this.#cancelCheck();
        this.#changedAt = performance.now();
        this.isServing = undefined;
        this.error = error ?? "";
        this.checkHealth();
        onChange();

        if (state === State.IDLE) {
          channel.requestReresolution();
          this.leaf.exitIdle();
        }
      },
    });
    this.leaf = new experimental.LeafLoadBalancer(endpoint, helper, options, "");
  }

  get isStuck() {
    return this.#subchannel?.getConnectivityState() === State.CONNECTING && performance.now() - this.#changedAt > CONNECT_MILLIS_MAX;
  }

  /** Starts a check, unless one is running. On a silent connection, the keep-alive ends it. */
  async checkHealth() {
    if (this.#check || this.#subchannel?.getConnectivityState() !== State.READY) return;
    const check = this.#subchannel.getChannel().createCall("/grpc.health.v1.Health/Check", Infinity, null, null, null);
    this.#check = check;
    const isServing = await runCheck(check).catch(() => false);
    if (this.#check !== check) return;

    this.#check = undefined;
    if (isServing !== this.isServing) {
      this.isServing = isServing;
      this.#onChange();
    }
  }

  destroy() {
    this.#cancelCheck();
    this.leaf.destroy();
  }

  #cancelCheck() {
    this.#check?.cancelWithStatus(grpc.status.CANCELLED, "the connection has ended");
    this.#check = undefined;
  }
}

/**
 * Returns whether the node is ready. One that only rejects the check counts as ready: it may be throttled, or behind a proxy.
 * @param {ReturnType<grpc.ChannelInterface["createCall"]>} call
 * @returns {Promise<boolean>}
 */
function runCheck(call) {
  return new Promise((resolve, reject) => {
    const started = call.start(new grpc.Metadata(), {
      onReceiveMetadata() {},
      onReceiveMessage(/** @type {Buffer} */ response) {
        resolve(SERVING.equals(response));
        call.startRead();
      },
      onReceiveStatus: ({ code }) => resolve(code !== grpc.status.UNAVAILABLE),
    });
    // On a connection that is closing, `start` returns a rejected promise. `grpc.Client` would leave that unhandled.
    Promise.resolve(started).catch(reject);
    call.sendMessageWithContext({}, Buffer.alloc(0));
    call.halfClose();
    call.startRead();
  });
}

/** @implements {grpc.experimental.LoadBalancer} */
class Balancer {
  #channel;
  /** @type {Map<string, Node>} */
  #nodes = new Map();
  /** @type {grpc.ChannelOptions} */
  #options = {};
  #turn = Math.floor(Math.random() * 1000);
  #attempts = 0;
  #hasWaitingCalls = false;
  #timer = setInterval(() => this.#checkNodes(), CHECK_INTERVAL_MILLIS).unref();

  /** @param {grpc.experimental.ChannelControlHelper} channel */
  constructor(channel) {
    this.#channel = channel;
  }

  /** @type {grpc.experimental.LoadBalancer["updateAddressList"]} */
  updateAddressList(resolved, _config, options) {
    // Known nodes stay in use while DNS fails.
    if (resolved.ok) {
      this.#options = options;
      const endpoints = new Map(resolved.value.map((endpoint) => [experimental.endpointToString(endpoint), endpoint]));
      for (const [address, node] of this.#nodes) {
        if (endpoints.has(address)) continue;
        node.destroy();
        this.#nodes.delete(address);
      }
      for (const [address, endpoint] of endpoints) {
        if (!this.#nodes.has(address)) this.#connect(address, endpoint);
      }
    }
    this.#publish();
    return this.#nodes.size > 0;
  }

  // Nodes reconnect by themselves, so these two have nothing to do.
  exitIdle() {}
  resetBackoff() {}

  destroy() {
    clearInterval(this.#timer);
    for (const node of this.#nodes.values()) node.destroy();
    this.#nodes.clear();
  }

  getTypeName() {
    return POLICY;
  }

  /**
   * @param {string} address
   * @param {grpc.experimental.Endpoint} endpoint
   */
  #connect(address, endpoint) {
    // With equal options, the pool of grpc-js would return the previous attempt.
    const options = { ...this.#options, "lockstep.attempt": this.#attempts++ };
    const node = new Node(endpoint, this.#channel, options, () => this.#publish());
    this.#nodes.get(address)?.destroy();
    this.#nodes.set(address, node);
    node.leaf.startConnecting();
  }

  #checkNodes() {
    const isNeeded = this.#hasWaitingCalls;
    if (isNeeded) this.#channel.requestReresolution();
    for (const [address, node] of this.#nodes) {
      if (isNeeded && node.isStuck) this.#connect(address, node.leaf.getEndpoint());
      else node.checkHealth();
    }
  }

  /** Gives the channel a new picker, which it also asks about each waiting call. */
  #publish() {
    this.#hasWaitingCalls = false;
    const nodes = [...this.#nodes.values()];
    const pickers = nodes.filter((node) => node.isServing).map((node) => node.leaf.getPicker());
    if (pickers.length > 0) {
      this.#channel.updateState(State.READY, { pick: (call) => pickers[this.#turn++ % pickers.length].pick(call) }, null);
      return;
    }

    // One node with a bad certificate fails no call while another one may still serve it.
    const tlsFailure = nodes.every((node) => node.error) && nodes.find((node) => TLS_FAILURE.test(node.error))?.error;
    const details = tlsFailure || "no node is ready";
    const unavailable = new experimental.UnavailablePicker({ details });
    const { DROP, TRANSIENT_FAILURE } = experimental.PickResultType;
    /** @type {grpc.experimental.Picker["pick"]} */
    const pick = (call) => {
      this.#hasWaitingCalls = true;
      return { ...unavailable.pick(call), pickResultType: tlsFailure ? DROP : TRANSIENT_FAILURE };
    };
    this.#channel.updateState(State.TRANSIENT_FAILURE, { pick }, details);
  }
}

/** The policy has no settings. */
class Config {
  static createFromJson() {
    return new Config();
  }

  getLoadBalancerName() {
    return POLICY;
  }

  toJsonObject() {
    return { [POLICY]: {} };
  }
}

experimental.registerLoadBalancerType(POLICY, Balancer, Config);
