import com.google.gson.Gson;
import com.google.gson.JsonObject;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import lockstep.client.Client;
import lockstep.client.LockstepError;
import lockstep.client.Pages;
import lockstep.kms.v1.KmsServiceGrpc;
import lockstep.kms.v1.Messages.ListAliasesRequest;
import lockstep.ssm.v1.Messages.GetParameterRequest;
import lockstep.ssm.v1.Messages.GetParametersByPathRequest;
import lockstep.ssm.v1.Messages.PutParameterRequest;
import lockstep.ssm.v1.SsmServiceGrpc;
import lockstep.ssm.v1.Types.ParameterType;
import lockstep.ssm.watch.v1.Watch.WatchRequest;
import lockstep.ssm.watch.v1.Watch.WatchResponse;
import lockstep.ssm.watch.v1.WatchServiceGrpc;
import lockstep.sts.v1.Messages.GetCallerIdentityRequest;
import lockstep.sts.v1.StsServiceGrpc;

/** The agent of the Java package. README.md has the protocol. */
public final class Agent {
  private static Client client;
  private static Iterator<WatchResponse> stream;

  public static void main(String[] arguments) throws IOException {
    var gson = new Gson();
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    var output = new PrintStream(System.out, true, StandardCharsets.UTF_8);

    for (String line = input.readLine(); line != null; line = input.readLine()) {
      Map<String, ?> reply;
      try {
        reply = run(gson.fromJson(line, JsonObject.class));
      } catch (IOException | RuntimeException failure) {
        var error = LockstepError.of(failure);
        reply = Map.of("error", Map.of("status", error.status().value(), "code", error.code(), "message", failure.toString()));
      }
      output.println(gson.toJson(reply));
    }
  }

  private static Map<String, ?> run(JsonObject command) throws IOException {
    return switch (string(command, "op")) {
      case "connect" -> connect(command);
      case "whoami" -> Map.of("arn", whoami());
      case "get" -> Map.of("value", get(command));
      case "put" -> Map.of("version", put(command));
      case "parameters" -> Map.of("names", parameters(command));
      case "aliases" -> Map.of("names", aliases(command));
      case "watch" -> watch(command);
      case "changes" -> Map.of("names", changes());
      default -> throw new IllegalArgumentException("unknown op " + command.get("op"));
    };
  }

  private static Map<String, ?> connect(JsonObject command) throws IOException {
    if (client != null) {
      client.close();
    }

    var builder = Client.builder();
    if (string(command, "certificate_file") != null) {
      builder.certificate(Path.of(string(command, "certificate_file")), Path.of(string(command, "key_file")), null);
    }
    client = builder.build();
    return Map.of();
  }

  private static String whoami() {
    return StsServiceGrpc.newBlockingStub(client).getCallerIdentity(GetCallerIdentityRequest.getDefaultInstance()).getArn();
  }

  private static String get(JsonObject command) {
    var request = GetParameterRequest.newBuilder().setName(string(command, "name"));
    return SsmServiceGrpc.newBlockingStub(client).getParameter(request.build()).getParameter().getValue();
  }

  private static long put(JsonObject command) {
    var request = PutParameterRequest.newBuilder()
        .setName(string(command, "name"))
        .setValue(string(command, "value"))
        .setType(ParameterType.PARAMETER_TYPE_STRING)
        .setOverwrite(true);
    String token = string(command, "if_match");
    return SsmServiceGrpc.newBlockingStub(token == null ? client : client.ifMatch(token)).putParameter(request.build()).getVersion();
  }

  private static List<String> parameters(JsonObject command) {
    var request = GetParametersByPathRequest.newBuilder().setPath(string(command, "path")).setMaxResults(command.get("page_size").getAsInt());
    var names = new ArrayList<String>();
    for (var page : Pages.of(SsmServiceGrpc.newBlockingStub(client)::getParametersByPath, request.build())) {
      page.getParametersList().forEach(parameter -> names.add(parameter.getName()));
    }
    return names;
  }

  private static List<String> aliases(JsonObject command) {
    var request = ListAliasesRequest.newBuilder().setKeyId(string(command, "key_id")).setLimit(command.get("page_size").getAsInt());
    var names = new ArrayList<String>();
    for (var page : Pages.of(KmsServiceGrpc.newBlockingStub(client)::listAliases, request.build())) {
      page.getAliasesList().forEach(alias -> names.add(alias.getAliasName()));
    }
    return names;
  }

  private static Map<String, ?> watch(JsonObject command) {
    stream = WatchServiceGrpc.newBlockingStub(client).watch(WatchRequest.newBuilder().setPath(string(command, "path")).build());
    stream.next();
    return Map.of();
  }

  private static List<String> changes() {
    var names = new ArrayList<String>();
    while (names.isEmpty()) {
      stream.next().getChangesList().forEach(change -> names.add(change.getName()));
    }
    return names;
  }

  private static String string(JsonObject command, String member) {
    return command.has(member) && !command.get(member).isJsonNull() ? command.get(member).getAsString() : null;
  }
}
