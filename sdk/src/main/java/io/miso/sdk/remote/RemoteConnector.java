package io.miso.sdk.remote;

import io.miso.grpc.session.v1.SessionServiceGrpc;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.Connector;
import io.miso.sdk.Miso;
import io.miso.sdk.binding.proxy.BoundMiso;
import java.time.Clock;
import java.util.Objects;

/** Connects to a daemon over gRPC. Public so that {@link java.util.ServiceLoader} can create it. */
public final class RemoteConnector implements Connector {

  public RemoteConnector() {}

  @Override
  public Miso open(ConnectionSettings settings) {
    return bound(settings, start(settings));
  }

  @Override
  public Miso connect(ConnectionSettings settings) {
    ClientSession session = start(settings);
    try {
      session.awaitFirst();
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
    return bound(settings, session);
  }

  private static ClientSession start(ConnectionSettings settings) {
    long launchedNanos = System.nanoTime();
    try {
      // Runs protobuf's version check on the caller's thread, also if the caller does not wait.
      var unused = SessionServiceGrpc.getOpenMethod();
      return new ClientSession(settings, launchedNanos);
    } catch (LinkageError e) {
      throw startFailure(e);
    }
  }

  /** Explains a failure to start that the node did not cause. */
  static IllegalStateException startFailure(Throwable failure) {
    Throwable cause = failure instanceof ExceptionInInitializerError
        ? Objects.requireNonNullElse(failure.getCause(), failure)
        : failure;
    String advice = failure instanceof LinkageError
        ? "; check the versions of grpc-java and protobuf-java against docs/frameworks.md"
        : "";
    return new IllegalStateException("the MISO client cannot start: " + cause + advice, failure);
  }

  private static Miso bound(ConnectionSettings settings, ClientSession session) {
    return new BoundMiso(new RemoteBinding(settings, session, Clock.systemUTC()));
  }
}
