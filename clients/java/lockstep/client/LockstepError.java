package lockstep.client;

import io.grpc.Metadata;
import io.grpc.Status;

/**
 * The reason of a failed call.
 *
 * @param code AWS's code, such as {@code ParameterNotFound}; empty if no node has answered
 * @param status gRPC's status
 * @param message the text
 * @param requestId the id of the call in logs and audit records
 */
public record LockstepError(String code, Status.Code status, String message, String requestId) {
  /** Reads the exception of a generated stub. */
  public static LockstepError of(Throwable failure) {
    Status status = Status.fromThrowable(failure);
    Metadata trailers = Status.trailersFromThrowable(failure);
    String code = value(trailers, "x-amzn-errortype");
    return new LockstepError(code, status.getCode(), status.getDescription(), value(trailers, "x-amzn-requestid"));
  }

  private static String value(Metadata trailers, String name) {
    String value = trailers == null ? null : trailers.get(Client.key(name));
    return value == null ? "" : value;
  }
}
