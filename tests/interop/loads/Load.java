/** Reads and writes at least 2,000 times, until the file `stop` exists. grpc_clients.rs appends this to the example. */
class Load {
  static final int ROUNDS_MIN = 334;

  static void run(Client example) throws Exception {
    var web = lockstep.client.Credentials.webIdentity(System.getenv("ROLE"), path("token"), null);
    Client[] clients = {
      example,
      Client.builder().credentials(web).refresh(java.time.Duration.ofSeconds(1)).build(),
      Client.builder().certificate(path("app.pem"), path("app.key"), null).build(),
    };
    var tasks = new java.util.concurrent.ExecutorCompletionService<Void>(java.util.concurrent.Executors.newCachedThreadPool());
    for (int number = 0; number < clients.length; number++) {
      int own = number;
      tasks.submit(() -> work(own, clients[own]), null);
    }
    try {
      for (Client client : clients) {
        tasks.take().get();
      }
    } catch (Exception failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  static java.nio.file.Path path(String name) {
    return java.nio.file.Path.of("..", name);
  }

  static void work(int number, Client client) {
    var ssm = lockstep.ssm.v1.SsmServiceGrpc.newBlockingStub(client);
    var get = lockstep.ssm.v1.Messages.GetParameterRequest.newBuilder().setName("/java/" + number).build();
    try {
      throw new AssertionError(ssm.getParameter(get));
    } catch (io.grpc.StatusRuntimeException failure) {
      if (!lockstep.client.LockstepError.of(failure).code().equals("ParameterNotFound")) {
        throw failure;
      }
    }
    var put = lockstep.ssm.v1.Messages.PutParameterRequest.newBuilder().setName(get.getName()).setOverwrite(true);
    put.setType(lockstep.ssm.v1.Types.ParameterType.PARAMETER_TYPE_STRING);
    for (int version = 1; version <= ROUNDS_MIN || !path("stop").toFile().exists(); version++) {
      if (ssm.putParameter(put.setValue("" + version).build()).getVersion() != version
          || !ssm.getParameter(get).getParameter().getValue().equals("" + version)) {
        throw new AssertionError("a write took effect twice, or was not read");
      }
      if (number == 0 && version % 10 == 0) {
        System.out.println(version);
      }
    }
  }
}
