package lockstep.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.protobuf.Message;
import io.grpc.Attributes;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/** A stream that is opened again after its last message, if it fails with an error that a call would retry. */
final class ResumedCall<Q, A> extends ClientCall<Q, A> {
  /** The field of a response that says how far the stream is, and the field of a request that resumes there. */
  private static final Map<String, String> RESUME_FIELDS = Map.of("position", "from_position", "version", "version");

  /** An attempt can block for a token, so it must not start in a timer's thread or the common pool. */
  private static final Executor THREADS = Executors.newCachedThreadPool(task -> {
    var thread = new Thread(task, "lockstep-streams");
    thread.setDaemon(true);
    return thread;
  });

  private final Client client;
  private final MethodDescriptor<Q, A> method;
  private final CallOptions options;
  private final Context context = Context.current();
  private Listener<A> listener;
  private Metadata metadata;

  // The monitor guards the fields below.
  /** It is null between attempts. */
  private Attempt current;
  private Q request;
  private boolean isHalfClosed;
  /** The messages that the caller has asked for, and not yet received. */
  private long demand;
  /** It is null unless the caller has cancelled. */
  private Status cancellation;
  /** It is null unless an attempt has failed since the last message. */
  private StreamRetries retries;
  /** Completes at the end of the latest pause. */
  private CompletableFuture<Void> pause = new CompletableFuture<>();

  private volatile boolean hasHeaders;

  ResumedCall(Client client, MethodDescriptor<Q, A> method, CallOptions options) {
    this.client = client;
    this.method = method;
    this.options = options;
  }

  @Override
  public void start(Listener<A> listener, Metadata metadata) {
    this.listener = listener;
    this.metadata = metadata;
    context.run(this::open);
  }

  @Override
  public synchronized void request(int messages) {
    demand += messages;
    if (current != null) {
      current.call.request(messages);
    }
  }

  @Override
  public synchronized void sendMessage(Q message) {
    request = message;
    if (current != null) {
      current.call.sendMessage(message);
    }
  }

  @Override
  public synchronized void halfClose() {
    isHalfClosed = true;
    if (current != null) {
      current.call.halfClose();
    }
  }

  @Override
  public synchronized void cancel(String message, Throwable cause) {
    cancellation = Status.CANCELLED.withDescription(message).withCause(cause);
    pause.complete(null);
    if (current != null) {
      current.call.cancel(message, cause);
    }
  }

  @Override
  public synchronized Attributes getAttributes() {
    return current == null ? Attributes.EMPTY : current.call.getAttributes();
  }

  private void open() {
    var attempt = new Attempt();
    var headers = new Metadata();
    headers.merge(metadata);
    attempt.call.start(attempt, headers);
    replay(attempt);
  }

  /** Repeats on a new attempt what the caller has done so far. */
  private synchronized void replay(Attempt attempt) {
    if (attempt.isClosed) {
      return;
    }
    current = attempt;
    if (cancellation != null) {
      attempt.call.cancel(cancellation.getDescription(), cancellation.getCause());
      return;
    }

    if (demand > 0) {
      attempt.call.request((int) Math.min(demand, Integer.MAX_VALUE));
    }
    if (request != null) {
      attempt.call.sendMessage(request);
    }
    if (isHalfClosed) {
      attempt.call.halfClose();
    }
  }

  @SuppressWarnings("unchecked") // The builder of a message builds the same type.
  private synchronized void advance(A received) {
    demand--;
    retries = null;
    if (request instanceof Message previous && received instanceof Message response) {
      RESUME_FIELDS.forEach((name, nameInRequest) -> {
        var field = response.getDescriptorForType().findFieldByName(name);
        if (field != null) {
          var requestField = previous.getDescriptorForType().findFieldByName(nameInRequest);
          request = (Q) previous.toBuilder().setField(requestField, response.getField(field)).build();
        }
      });
    }
  }

  /** Returns false if the end of this attempt is the end of the stream. */
  private synchronized boolean scheduleRetry(Attempt attempt, Status status, Metadata trailers) {
    attempt.isClosed = true;
    current = null;
    // With a marshaller of the caller's own, the position is unknown.
    boolean isResumable = request == null || request instanceof Message;
    if (!isResumable || cancellation != null || client.isClosed()) {
      return false;
    }

    if (retries == null) {
      retries = new StreamRetries(Client.first(options.getDeadline(), context.getDeadline()));
    }
    OptionalLong millis = retries.pauseMillis(status, trailers);
    if (millis.isPresent()) {
      pause = new CompletableFuture<Void>().completeOnTimeout(null, millis.getAsLong(), MILLISECONDS);
      pause.thenRunAsync(this::reopen, THREADS);
    }
    return millis.isPresent();
  }

  /** An attempt can fail at its start. A blocking stub notices that only in its own executor. */
  private void reopen() {
    Executor executor = Client.first(options.getExecutor(), Runnable::run);
    try {
      executor.execute(context.wrap(this::open));
    } catch (RejectedExecutionException rejected) {
      listener.onClose(Status.CANCELLED.withCause(rejected), new Metadata());
    }
  }

  /** One call, with the credentials of its time. */
  private final class Attempt extends Listener<A> {
    final ClientCall<Q, A> call = new AuthenticatedCall<>(client, method, options);
    boolean isClosed;

    @Override
    public void onHeaders(Metadata headers) {
      if (!hasHeaders) {
        hasHeaders = true;
        listener.onHeaders(headers);
      }
    }

    @Override
    public void onMessage(A message) {
      advance(message);
      listener.onMessage(message);
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      if (!scheduleRetry(this, status, trailers)) {
        listener.onClose(status, trailers);
      }
    }
  }
}
