package io.miso.sdk.remote;

import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.Connector;
import io.miso.sdk.Miso;
import io.miso.sdk.binding.proxy.BoundMiso;
import java.time.Clock;

/** Connects to a daemon over gRPC. Public so that {@link java.util.ServiceLoader} can create it. */
public final class RemoteConnector implements Connector {

  public RemoteConnector() {}

  @Override
  public Miso open(ConnectionSettings settings) {
    return bound(settings, new ClientSession(settings));
  }

  @Override
  public Miso connect(ConnectionSettings settings) {
    ClientSession session = new ClientSession(settings);
    try {
      session.awaitFirst();
    } catch (RuntimeException e) {
      session.close();
      throw e;
    }
    return bound(settings, session);
  }

  private static Miso bound(ConnectionSettings settings, ClientSession session) {
    return new BoundMiso(new RemoteBinding(settings, session, Clock.systemUTC()));
  }
}
