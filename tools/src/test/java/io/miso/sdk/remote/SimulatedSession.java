package io.miso.sdk.remote;

import io.miso.app.child.Relay;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.Miso;
import io.miso.sdk.RestoreMode;
import io.miso.sdk.SessionSettings;
import io.miso.sdk.WhileAway;
import io.miso.sdk.binding.proxy.BoundMiso;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.function.LongSupplier;

/** Connects to a simulated node. The SDK computes a remaining TTL with its own clock, which must therefore show the node's time. */
public final class SimulatedSession {
  private static final Duration TIMEOUT = Duration.ofSeconds(50);
  private static final int MAX_IN_FLIGHT = 4_096;
  private static final int MAX_QUEUED = 100_000;

  private SimulatedSession() {}

  public static Miso connect(Relay relay, String function, String replicaId, LongSupplier nowMs) {
    SessionSettings buffering =
        new SessionSettings(WhileAway.buffer(MAX_QUEUED, TIMEOUT), true, MAX_IN_FLIGHT, MAX_QUEUED);
    ConnectionSettings settings = new ConnectionSettings(
        relay.host(),
        relay.port(),
        function,
        "",
        replicaId,
        TIMEOUT,
        TIMEOUT,
        buffering,
        "",
        RestoreMode.NODE_DEFAULT);
    ClientSession session = new ClientSession(settings, System.nanoTime());
    session.awaitFirst();
    InstantSource time = () -> Instant.ofEpochMilli(nowMs.getAsLong());
    return new BoundMiso(new RemoteBinding(settings, session, time.withZone(ZoneOffset.UTC)));
  }
}
