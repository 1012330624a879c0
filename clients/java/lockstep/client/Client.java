package lockstep.client;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * A channel to all nodes behind a name, for the generated stubs. It fails over, and its retried writes take effect once. Threads can
 * share it. A call blocks for a refresh only if there is no valid token.
 */
public final class Client extends Channel implements AutoCloseable {
  private final Transport transport;
  private final String region;
  private final String roleArn;
  /** It is null if a certificate takes the place of tokens. */
  private final TokenCache tokens;

  /**
   * Returns a builder. Its defaults come from AWS_ENDPOINT_URL, AWS_REGION, AWS_CA_BUNDLE and the variables of credentials. If the
   * endpoint, the Region or the credentials are still missing, the rest comes from the AWS CLI's profile.
   */
  public static Builder builder() {
    return new Builder();
  }

  private Client(Builder options, Settings settings) throws IOException {
    region = required(settings.region(), "no Region: set AWS_REGION");
    roleArn = options.roleArn;
    transport = new Transport(settings.endpoint(), new TlsFiles(settings.caFile(), options.chain, options.key));

    Credentials credentials = settings.credentials();
    tokens = credentials == null ? null : new TokenCache(() -> credentials.token(region, channel()), options.refresh);
  }

  /**
   * Returns a view of the client whose writes take effect only if {@code token} is current. Nothing was written after the codes
   * {@code PreconditionFailedException} and {@code UnsupportedConditionException}.
   *
   * @param token the number of a parameter's version, the id of a secret's version, a {@link Condition#policyToken}, or
   *     {@link Condition#ABSENT}
   */
  public Channel ifMatch(String token) {
    return ClientInterceptors.intercept(this, new Condition(token));
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    if (method.getType() == MethodDescriptor.MethodType.SERVER_STREAMING && method.getFullMethodName().startsWith("lockstep.")) {
      return new ResumedCall<>(this, method, options);
    }
    return new AuthenticatedCall<>(this, method, options);
  }

  @Override
  public String authority() {
    return channel().authority();
  }

  /** Closes the connections, once their calls have ended. */
  @Override
  public void close() {
    transport.close();
  }

  boolean isClosed() {
    return transport.isClosed();
  }

  AuthenticatedCall.Identity identity(Deadline deadline) throws StatusException {
    var metadata = new Metadata();
    if (tokens != null) {
      String token = tokens.get(deadline);
      metadata.put(key("authorization"), "Bearer " + token);
      return new AuthenticatedCall.Identity(channel(), metadata, () -> tokens.reject(token));
    }

    metadata.put(key("lockstep-region"), region);
    if (roleArn != null) {
      metadata.put(key("lockstep-role-arn"), roleArn);
    }
    Channel used = channel();
    return new AuthenticatedCall.Identity(used, metadata, () -> transport.channel(Duration.ZERO) != used);
  }

  private Channel channel() {
    return transport.channel(Limits.RELOAD_INTERVAL);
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

  static <T> T first(T preferred, T fallback) {
    return preferred == null ? fallback : preferred;
  }

  /** Reads a file without its byte order mark. */
  static String readText(Path file) throws IOException {
    String text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    return text.startsWith("\ufeff") ? text.substring(1) : text;
  }

  /** The settings that a profile can supply. */
  private record Settings(String endpoint, String region, Path caFile, Credentials credentials) {}

  /** The settings of a client. */
  public static final class Builder {
    private String endpoint = variable("AWS_ENDPOINT_URL");
    private String region = variable("AWS_REGION") == null ? variable("AWS_DEFAULT_REGION") : variable("AWS_REGION");
    private Path caFile = variable("AWS_CA_BUNDLE") == null ? null : Path.of(variable("AWS_CA_BUNDLE"));
    private Credentials credentials;
    private Path chain;
    private Path key;
    private String roleArn;
    private Duration refresh;
    private String profile;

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

    /** The profile, in place of AWS_PROFILE and of the variables of credentials. */
    public Builder profile(String profile) {
      this.profile = profile;
      return this;
    }

    /**
     * A certificate with its chain, and its key in PKCS#8, in place of credentials. They are read again when they change. The role may
     * be null unless several accept the certificate.
     */
    public Builder certificate(Path chain, Path key, String roleArn) {
      this.chain = chain;
      this.key = key;
      this.roleArn = roleArn;
      return this;
    }

    /** The longest time after which a token is replaced. By default, it is replaced at half of its lifetime. */
    public Builder refresh(Duration refresh) {
      this.refresh = refresh;
      return this;
    }

    /** Returns the client, which connects at its first call. */
    public Client build() throws IOException {
      return new Client(this, settings());
    }

    private Settings settings() throws IOException {
      Credentials source = credentials;
      boolean hasVariables = variable("AWS_ACCESS_KEY_ID") != null || variable("AWS_WEB_IDENTITY_TOKEN_FILE") != null;
      if (source == null && chain == null && profile == null && hasVariables) {
        source = Credentials.ofEnvironment();
      }

      // Complete settings do not depend on files, which may be unreadable or meant for AWS.
      boolean hasIdentity = source != null || chain != null;
      if (profile == null && endpoint != null && region != null && hasIdentity) {
        return new Settings(endpoint, region, caFile, source);
      }

      var saved = new Profile(first(profile, first(variable("AWS_PROFILE"), variable("AWS_DEFAULT_PROFILE"))));
      Path bundle = saved.get("ca_bundle") == null ? null : Path.of(saved.get("ca_bundle"));
      return new Settings(
          first(endpoint, saved.get("endpoint_url")),
          first(region, saved.get("region")),
          first(caFile, bundle),
          hasIdentity ? source : saved.credentials());
    }
  }
}
