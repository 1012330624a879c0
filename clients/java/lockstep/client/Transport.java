package lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Holds the channel. A connection keeps the certificate of its handshake, so the channel is replaced when the files change. */
final class Transport {
  private static final String ENDPOINT_RULE = "the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine";

  private final String target;
  private final TlsFiles files;
  private ManagedChannel current;
  /** It is null without TLS. */
  private TlsFiles.Content content;
  private long readAtNanos = System.nanoTime();

  Transport(String endpoint, TlsFiles files) throws IOException {
    URI url = URI.create(Client.required(endpoint, ENDPOINT_RULE));
    this.target = "dns:///" + Client.required(url.getRawAuthority(), ENDPOINT_RULE).replace("[", "%5B").replace("]", "%5D");
    this.files = files;

    boolean isLocal = url.getHost() != null && List.of("localhost", "127.0.0.1", "[::1]").contains(url.getHost());
    if ("http".equals(url.getScheme()) && isLocal) {
      current = build(Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).proxyDetector(address -> null));
    } else if ("https".equals(url.getScheme())) {
      reload();
    } else {
      throw new IllegalArgumentException(ENDPOINT_RULE);
    }
  }

  /** Returns the current channel, whose files were read at most {@code ageMax} ago. Its calls have no token. */
  synchronized Channel channel(Duration ageMax) {
    if (content != null && !current.isShutdown() && System.nanoTime() - readAtNanos >= ageMax.toNanos()) {
      try {
        reload();
      } catch (IOException | IllegalArgumentException incomplete) {
        // During a renewal, a file can be missing or not match the other. The previous certificate stays in use.
      }
    }
    return current;
  }

  synchronized void close() {
    current.shutdown();
  }

  synchronized boolean isClosed() {
    return current.isShutdown();
  }

  private void reload() throws IOException {
    readAtNanos = System.nanoTime();
    TlsFiles.Content read = files.read();
    if (read.equals(content)) {
      return;
    }

    ManagedChannel previous = current;
    current = build(NettyChannelBuilder.forTarget(target).sslContext(files.context(read)));
    content = read;
    if (previous != null) {
      CompletableFuture.delayedExecutor(Limits.SHUTDOWN_DELAY.toMillis(), MILLISECONDS).execute(previous::shutdown);
    }
  }

  private static ManagedChannel build(ManagedChannelBuilder<?> builder) throws IOException {
    Map<String, Object> config;
    try (var file = Transport.class.getResourceAsStream("service_config.json")) {
      config = new Gson().fromJson(new String(file.readAllBytes(), UTF_8), new TypeToken<Map<String, Object>>() {}.getType());
    }
    config.put("loadBalancingConfig", List.of(Map.of(Balancer.POLICY, Map.of())));

    return builder
        .defaultServiceConfig(config)
        .enableRetry()
        .keepAliveTime(Limits.PING_INTERVAL.toMillis(), MILLISECONDS)
        .keepAliveTimeout(Limits.PING_TIMEOUT.toMillis(), MILLISECONDS)
        .build();
  }
}
