package lockstep.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityStateInfo;
import io.grpc.Context;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer.CreateSubchannelArgs;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import io.grpc.protobuf.ProtoUtils;
import io.netty.handler.ssl.NotSslRecordException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** The balancer's connection to one address, with its health. Methods run in the channel's synchronization context. */
final class Node {
  /** On the wire, the request for the whole server is an Empty, and the response is an Int32Value. */
  private static final MethodDescriptor<Empty, Int32Value> WATCH_HEALTH = MethodDescriptor
      .newBuilder(ProtoUtils.marshaller(Empty.getDefaultInstance()), ProtoUtils.marshaller(Int32Value.getDefaultInstance()))
      .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
      .setFullMethodName("grpc.health.v1.Health/Watch")
      .build();
  private static final int SERVING = 1;

  private final Helper helper;
  private final EquivalentAddressGroup address;
  private final Runnable onChange;

  private Subchannel subchannel;
  private ScheduledHandle timer;
  private ClientCall<Empty, Int32Value> watch;
  /** OK if the node takes calls, and null while that is unknown. */
  private Status status;
  private Status handshake;

  Node(Helper helper, EquivalentAddressGroup address, Runnable onChange) {
    this.helper = helper;
    this.address = address;
    this.onChange = onChange;
    connect();
  }

  boolean isReady() {
    return status != null && status.isOk();
  }

  boolean isPending() {
    return status == null;
  }

  Status status() {
    return status;
  }

  /** The outcome of the last handshake that got as far as the server's certificate. */
  Optional<Status> handshake() {
    return Optional.ofNullable(handshake);
  }

  Subchannel subchannel() {
    return subchannel;
  }

  void shutdown() {
    cancelTasks();
    subchannel.shutdown();
    subchannel = null;
  }

  private void connect() {
    Subchannel created = helper.createSubchannel(CreateSubchannelArgs.newBuilder().setAddresses(address).build());
    subchannel = created;
    created.start(state -> {
      if (subchannel == created) {
        onState(state);
      }
    });
    created.requestConnection();
  }

  /** A new subchannel starts without backoff. */
  private void reconnect() {
    shutdown();
    connect();
  }

  private void onState(ConnectivityStateInfo state) {
    cancelTasks();
    switch (state.getState()) {
      case IDLE -> {
        helper.refreshNameResolution();
        subchannel.requestConnection();
        report(null);
      }
      case CONNECTING -> schedule(connectTimeout(), () -> {
        onFailure(unavailable("timed out connecting"));
        reconnect();
      });
      case READY -> {
        handshake = Status.OK;
        report(null);
        watchHealth();
      }
      case TRANSIENT_FAILURE -> {
        onFailure(state.getStatus());
        schedule(Limits.RECONNECT_PAUSE_MAX, this::reconnect);
      }
      case SHUTDOWN -> {}
    }
  }

  private Duration connectTimeout() {
    boolean isFirstAttempt = status == null && handshake == null;
    return isFirstAttempt ? Limits.FIRST_CONNECT_TIMEOUT : Limits.CONNECT_TIMEOUT;
  }

  /** True for a failure of a handshake that waiting does not cure. */
  static boolean isUntrusted(Throwable cause) {
    return cause instanceof CertificateException || cause instanceof NotSslRecordException;
  }

  private void onFailure(Status failure) {
    // Other causes, such as a reset, belong to an outage.
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (isUntrusted(cause)) {
        handshake = unavailable("failed to verify the server's certificate: " + cause.getMessage()).withCause(cause);
      }
    }
    helper.refreshNameResolution();
    report(failure);
  }

  private void watchHealth() {
    // This may be the thread of a call, whose deadline must not end the watch.
    Context.ROOT.run(() -> {
      watch = subchannel.asChannel().newCall(WATCH_HEALTH, CallOptions.DEFAULT.withExecutor(helper.getSynchronizationContext()));
      watch.start(new HealthListener(watch), new Metadata());
      watch.sendMessage(Empty.getDefaultInstance());
      watch.halfClose();
      watch.request(1);
    });
  }

  private final class HealthListener extends ClientCall.Listener<Int32Value> {
    private final ClientCall<Empty, Int32Value> call;
    private boolean hasResponse;

    HealthListener(ClientCall<Empty, Int32Value> call) {
      this.call = call;
    }

    @Override
    public void onMessage(Int32Value health) {
      if (watch == call) {
        hasResponse = true;
        report(health.getValue() == SERVING ? Status.OK : unavailable("the node is not ready"));
        call.request(1);
      }
    }

    @Override
    public void onClose(Status closed, Metadata trailers) {
      if (watch != call) {
        return;
      }
      // As in gRPC's own health checks, a server without the service counts as healthy.
      if (closed.getCode() == Status.Code.UNIMPLEMENTED) {
        report(Status.OK);
        return;
      }

      // Proxies end idle streams, which says nothing about the node.
      if (!hasResponse) {
        report(unavailable("the health check failed with " + closed.getCode()));
      }
      schedule(Limits.HEALTH_PAUSE, Node.this::watchHealth);
    }
  }

  private void report(Status changed) {
    status = changed;
    onChange.run();
  }

  private Status unavailable(String reason) {
    return Status.UNAVAILABLE.withDescription(address.getAddresses().get(0) + ": " + reason);
  }

  private void schedule(Duration delay, Runnable task) {
    timer = helper.getSynchronizationContext().schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS, helper.getScheduledExecutorService());
  }

  private void cancelTasks() {
    if (timer != null) {
      timer.cancel();
    }
    if (watch != null) {
      watch.cancel("the connection is no longer used", null);
      watch = null;
    }
  }
}
