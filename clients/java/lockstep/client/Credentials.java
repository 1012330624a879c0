package lockstep.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.HexFormat;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import lockstep.sts.v1.Messages.AssumeRoleWithWebIdentityRequest;
import lockstep.token.v1.TokenServiceGrpc;

/** Gives a bearer token at each refresh. */
@FunctionalInterface
public interface Credentials {
  /** Returns a token. Calls on {@code channel} have no credentials. */
  String token(String region, Channel channel) throws IOException, GeneralSecurityException;

  /** An access key, which makes its own tokens. {@code sessionToken} may be null. */
  static Credentials accessKey(String id, String secret, String sessionToken) {
    return (region, channel) -> {
      String now = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").format(ZonedDateTime.now(ZoneOffset.UTC));
      // The lifetime outlasts the time until the refresh, and a stream that began just before.
      String signed = String.join(".", "lockstep1", id, region, now, "900", "all");
      byte[] key = ("AWS4" + secret).getBytes(UTF_8);
      for (String part : List.of(now.substring(0, 8), region, "bearer", "aws4_request", signed)) {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        key = mac.doFinal(part.getBytes(UTF_8));
      }
      return signed + "." + HexFormat.of().formatHex(key) + (sessionToken == null ? "" : "." + sessionToken);
    };
  }

  /** A role, and the file with a token of Kubernetes or a CI system. {@code sessionName} may be null. */
  static Credentials webIdentity(String roleArn, Path tokenFile, String sessionName) {
    return (region, channel) -> {
      var request = AssumeRoleWithWebIdentityRequest.newBuilder()
          .setRoleArn(roleArn)
          .setRoleSessionName(sessionName == null ? "lockstep-kms-client" : sessionName)
          .setWebIdentityToken(Files.readString(tokenFile).strip());
      return TokenServiceGrpc.newBlockingStub(channel).exchangeToken(request.build()).getToken();
    };
  }

  /** Reads the variables of AWS's SDKs. */
  static Credentials ofEnvironment() {
    String id = Client.variable("AWS_ACCESS_KEY_ID");
    if (id != null) {
      String secret = Client.required(Client.variable("AWS_SECRET_ACCESS_KEY"), "AWS_SECRET_ACCESS_KEY is not set");
      return accessKey(id, secret, Client.variable("AWS_SESSION_TOKEN"));
    }
    String none = "no credentials: set AWS_ACCESS_KEY_ID, or AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE";
    Path file = Path.of(Client.required(Client.variable("AWS_WEB_IDENTITY_TOKEN_FILE"), none));
    return webIdentity(Client.required(Client.variable("AWS_ROLE_ARN"), none), file, Client.variable("AWS_ROLE_SESSION_NAME"));
  }
}
