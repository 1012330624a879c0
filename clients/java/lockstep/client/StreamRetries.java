package lockstep.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.OptionalLong;
import java.util.concurrent.ThreadLocalRandom;

/** The retry policy of calls, for the failures of a stream since its last message. It is created at the first of them. */
final class StreamRetries {
  private final Deadline givesUpAt;
  private long ceilingMillis = Limits.BACKOFF_MIN.toMillis();
  private boolean wasRejected;

  /** The deadline is that of the whole stream, or null. */
  StreamRetries(Deadline deadline) {
    Deadline timeout = TokenCache.after(Limits.STREAM_RETRY_TIMEOUT);
    givesUpAt = deadline == null ? timeout : timeout.minimum(deadline);
  }

  /** Returns the pause before the next attempt, if there is to be one. It is random, because all streams of a node fail together. */
  OptionalLong pauseMillis(Status status, Metadata trailers) {
    // A negative pushback marks an exceeded quota or size.
    String pushback = Client.first(trailers.get(Client.key("grpc-retry-pushback-ms")), "0");
    if (!isRetryable(status) || !pushback.matches("[0-9]{1,9}")) {
      return OptionalLong.empty();
    }

    long pause = Long.parseLong(pushback) + ThreadLocalRandom.current().nextLong(ceilingMillis);
    ceilingMillis = Math.min(2 * ceilingMillis, Limits.BACKOFF_MAX.toMillis());
    return pause < givesUpAt.timeRemaining(MILLISECONDS) ? OptionalLong.of(pause) : OptionalLong.empty();
  }

  private boolean isRetryable(Status status) {
    return switch (status.getCode()) {
      case UNAVAILABLE, RESOURCE_EXHAUSTED, UNKNOWN, INTERNAL -> !Node.isUntrusted(status.getCause());
      case UNAUTHENTICATED -> {
        // The stream may have outlasted its credentials, so new ones get one chance.
        boolean isFirst = !wasRejected;
        wasRejected = true;
        yield isFirst;
      }
      default -> false;
    };
  }
}
