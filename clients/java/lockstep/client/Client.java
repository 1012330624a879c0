package lockstep.client;

import com.google.gson.Gson;
import com.google.gson.reflect.TypeToken;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * A channel to all nodes behind a name, for the generated stubs. It fails over, and its retried writes take effect once. Threads can
 * share it. The call that refreshes the token blocks meanwhile.
 */
public final class Client extends Channel implements AutoCloseable {
  private final ManagedChannel channel;
  private final String region;
  private final String roleArn;
  private final Credentials credentials;
  private final Duration refresh;
  private String token;
  private Instant tokenAt = Instant.EPOCH;

  /** Returns a builder. Its defaults come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials. */
  public static Builder builder() {
    return new Builder();
  }

  private Client(Builder options) throws IOException {
    region = required(options.region, "no Region: set AWS_REGION");
    roleArn = options.roleArn;
    credentials = options.credentials == null && options.chain == null ? Credentials.ofEnvironment() : options.credentials;
    refresh = options.refresh;
    try (var file = Client.class.getResourceAsStream("service_config.json")) {
      String text = new String(file.readAllBytes(), StandardCharsets.UTF_8);
      Map<String, ?> config = new Gson().fromJson(text, new TypeToken<Map<String, Object>>() {}.getType());
      // Pings find a node that is frozen or cut off.
      channel = options.connect().defaultServiceConfig(config).enableRetry()
          .keepAliveTime(10, TimeUnit.SECONDS).keepAliveTimeout(5, TimeUnit.SECONDS).build();
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    return new ClientInterceptors.CheckedForwardingClientCall<>(channel.newCall(method, options)) {
      @Override
      protected void checkedStart(Listener<A> listener, Metadata metadata) throws IOException, GeneralSecurityException {
        metadata.put(key("amz-sdk-invocation-id"), UUID.randomUUID().toString());
        if (credentials != null) {
          metadata.put(key("authorization"), "Bearer " + token());
        } else {
          metadata.put(key("lockstep-region"), region);
          if (roleArn != null) {
            metadata.put(key("lockstep-role-arn"), roleArn);
          }
        }
        delegate().start(listener, metadata);
      }
    };
  }

  @Override
  public String authority() {
    return channel.authority();
  }

  /** Closes the connections, once their calls have ended. */
  @Override
  public void close() {
    channel.shutdown();
  }

  private synchronized String token() throws IOException, GeneralSecurityException {
    if (Duration.between(tokenAt, Instant.now()).abs().compareTo(refresh) >= 0) {
      token = credentials.token(region, channel);
      tokenAt = Instant.now();
    }
    return token;
  }

  static Metadata.Key<String> key(String name) {
    return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
  }

  static String variable(String name) {
    String value = System.getenv(name);
    return value == null || value.isEmpty() ? null : value;
  }

  static String required(String value, String otherwise) {
    if (value == null) {
      throw new IllegalArgumentException(otherwise);
    }
    return value;
  }

  /** The settings of a client. */
  public static final class Builder {
    private String endpoint = variable("AWS_ENDPOINT_URL");
    private String region = variable("AWS_REGION") == null ? variable("AWS_DEFAULT_REGION") : variable("AWS_REGION");
    private Path caFile = variable("AWS_CA_BUNDLE") == null ? null : Path.of(variable("AWS_CA_BUNDLE"));
    private Credentials credentials;
    private Path chain;
    private Path key;
    private String roleArn;
    private Duration refresh = Duration.ofMinutes(5);

    private Builder() {}

    /** The cluster's URL. */
    public Builder endpoint(String endpoint) {
      this.endpoint = endpoint;
      return this;
    }

    /** The Region. */
    public Builder region(String region) {
      this.region = region;
      return this;
    }

    /** The CAs to trust in place of the system's, in PEM. */
    public Builder caFile(Path caFile) {
      this.caFile = caFile;
      return this;
    }

    /** The source of bearer tokens. */
    public Builder credentials(Credentials credentials) {
      this.credentials = credentials;
      return this;
    }

    /** A certificate with its chain, and its key in PKCS#8, in place of credentials. The role may be null unless several accept it. */
    public Builder certificate(Path chain, Path key, String roleArn) {
      this.chain = chain;
      this.key = key;
      this.roleArn = roleArn;
      return this;
    }

    /** The time after which a token is replaced. The default is five minutes. */
    public Builder refresh(Duration refresh) {
      this.refresh = refresh;
      return this;
    }

    /** Returns the client, which connects at its first call. */
    public Client build() throws IOException {
      return new Client(this);
    }

    private ManagedChannelBuilder<?> connect() throws IOException {
      String rule = "the endpoint (AWS_ENDPOINT_URL) must be https://HOST:PORT, or http:// on this machine";
      URI url = URI.create(required(endpoint, rule));
      String target = "dns:///" + required(url.getRawAuthority(), rule).replace("[", "%5B").replace("]", "%5D");
      if ("http".equals(url.getScheme()) && List.of("localhost", "127.0.0.1", "[::1]").contains(required(url.getHost(), rule))) {
        return Grpc.newChannelBuilder(target, InsecureChannelCredentials.create()).proxyDetector(address -> null);
      }
      if (!"https".equals(url.getScheme())) {
        throw new IllegalArgumentException(rule);
      }
      // Nodes speak only TLS 1.3, which Netty before 4.1.52 does not offer by default.
      SslContextBuilder tls = GrpcSslContexts.forClient().protocols("TLSv1.3");
      if (caFile != null) {
        tls.trustManager(caFile.toFile());
      }
      if (chain != null) {
        tls.keyManager(chain.toFile(), key.toFile());
      }
      return NettyChannelBuilder.forTarget(target).sslContext(tls.build());
    }
  }
}
