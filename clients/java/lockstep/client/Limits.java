package lockstep.client;

import java.time.Duration;

/** The limits of this package, each with its reason. */
final class Limits {
  /** The longest wait for a token. The service config has the same timeout for a call. */
  static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(30);

  /** The pause after a failed refresh. It doubles as long as the previous token is valid. */
  static final Duration REFRESH_PAUSE_MIN = Duration.ofSeconds(1);
  static final Duration REFRESH_PAUSE_MAX = Duration.ofSeconds(30);

  /** The lifetime of a token that the client signs. Half of it outlasts a stream. */
  static final long TOKEN_SECONDS = 900;

  /** The token of a session lasts as long as the session, up to the limit of the nodes. */
  static final long SESSION_TOKEN_SECONDS_MAX = 12 * 60 * 60;

  /** The assumed lifetime of a token whose expiry is unknown. */
  static final Duration UNKNOWN_LIFETIME = Duration.ofMinutes(10);

  /** Pings find a node that is frozen or cut off. grpc-java allows no shorter interval. */
  static final Duration PING_INTERVAL = Duration.ofSeconds(10);
  static final Duration PING_TIMEOUT = Duration.ofSeconds(5);

  /** These two bound the delay after an outage. gRPC's own pause grows to two minutes. */
  static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  /** The first connection also loads the classes of Netty and TLS, which is slow on a busy machine. */
  static final Duration FIRST_CONNECT_TIMEOUT = Duration.ofSeconds(20);
  static final Duration RECONNECT_PAUSE_MAX = Duration.ofSeconds(1);

  /** The service config's retry policy, for streams. The ceiling of the random pause doubles with each failure. */
  static final Duration BACKOFF_MIN = Duration.ofMillis(200);
  static final Duration BACKOFF_MAX = Duration.ofSeconds(2);
  static final Duration STREAM_RETRY_TIMEOUT = Duration.ofSeconds(30);

  /** The pause before a health watch that has ended is started again. */
  static final Duration HEALTH_PAUSE = Duration.ofSeconds(1);

  /** Calls read the files of certificates at most this often. */
  static final Duration RELOAD_INTERVAL = Duration.ofSeconds(1);

  /** A replaced channel accepts calls this much longer, for those that were about to start on it. */
  static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(10);

  /** The most that is kept of each output of a credential_process. Credentials take a few kilobytes. */
  static final int PROCESS_OUTPUT_BYTES_MAX = 64 * 1024;

  private Limits() {}
}
