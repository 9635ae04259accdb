package io.miso.sdk.remote;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.miso.sdk.ConnectionSettings;
import io.miso.surroundings.Route;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The gRPC channel to one daemon, and its reconnect schedule. gRPC's own backoff grows to two
 * minutes, which is too long for a daemon on the same machine, so this class resets it.
 */
final class Connection {

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(50);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  /**
   * The maximum backoff if the daemon announced a restart. It can be short because a machine has
   * few functions, and they are waiting.
   */
  private static final Duration LONGEST_WHILE_EXPECTED = Duration.ofMillis(250);

  static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(20);

  /** A safety limit, above the largest value that a node accepts. */
  static final int LARGEST_FRAME_BYTES = 128 << 20;

  /** Whether gRPC's copy of Netty reports its buffers to the flight recorder. */
  private static final String RECORDER_EVENTS = "io.grpc.netty.shaded.io.netty.jfr.enabled";

  static {
    // Registering those events takes a large part of a short function's startup.
    if (System.getProperty(RECORDER_EVENTS) == null) {
      System.setProperty(RECORDER_EVENTS, "false");
    }
  }

  private final SessionThread thread;
  private final Route route;
  final ManagedChannel channel;
  private final Backoff backoff = new Backoff(SHORTEST_PAUSE, new SplittableRandom());
  private final Duration connectTimeout;
  private final PortProbe probe;
  private boolean isLost;
  private long restartedNanos = System.nanoTime();
  private int turn;

  Connection(ConnectionSettings settings, SessionThread thread) {
    this.thread = thread;
    connectTimeout = settings.connectTimeout();
    route = new Route(settings.host(), settings.port());
    ManagedChannelBuilder<?> builder = ManagedChannelBuilder.forTarget(Route.TARGET);
    route.configure(builder);
    channel = builder
        .usePlaintext()
        .disableServiceConfigLookUp()
        .keepAliveTime(KEEPALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS)
        .maxInboundMessageSize(LARGEST_FRAME_BYTES)
        .directExecutor()
        .build();
    probe = new PortProbe(
        thread, () -> isDialling() ? route.preferredAddress() : Optional.empty(), this::redial);
  }

  private boolean isDialling() {
    ConnectivityState state = channel.getState(false);
    return state == ConnectivityState.CONNECTING || state == ConnectivityState.TRANSIENT_FAILURE;
  }

  /** Replaces a pending attempt to connect. A call that waits for it continues on the new one. */
  private void redial() {
    if (isDialling()) {
      channel.enterIdle();
      channel.getState(true);
    }
  }

  /** Resets the backoff after the node has accepted the session. */
  void welcomed() {
    backoff.reset();
    isLost = false;
    probe.stop();
  }

  /**
   * Schedules the next attempt, for when the channel connects or the backoff ends, whichever is
   * first. An attempt is useful even without a connection: the channel does not expose why it
   * failed to connect, but a call on it fails immediately with the reason.
   *
   * @param isExpected whether the node announced a restart
   */
  void again(Runnable attempt, boolean isExpected) {
    int mine = ++turn;
    if (!isLost) {
      isLost = true;
      probe.start();
    }
    if (isExpected) {
      // The connection to the stopping process may stay open for a while.
      channel.enterIdle();
    }
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      onceConnected(state, mine, attempt);
    }
    thread.schedule(
        () -> {
          if (mine == turn) {
            reconnect();
            once(mine, attempt);
          }
        },
        backoff.next(isExpected ? LONGEST_WHILE_EXPECTED : LONGEST_PAUSE));
  }

  private void reconnect() {
    long nowNanos = System.nanoTime();
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE
        && nowNanos - restartedNanos > connectTimeout.toNanos()) {
      // This state can hide a pending attempt, which gRPC would pursue for 30 s.
      restartedNanos = nowNanos;
      channel.enterIdle();
    } else {
      channel.resetConnectBackoff();
    }
  }

  private void onceConnected(ConnectivityState last, int mine, Runnable attempt) {
    channel.notifyWhenStateChanged(
        last,
        () -> thread.executeUnlessEnded(() -> {
          ConnectivityState state = channel.getState(false);
          if (state == ConnectivityState.READY) {
            once(mine, attempt);
          } else if (mine == turn) {
            onceConnected(state, mine, attempt);
          }
        }));
  }

  private void once(int mine, Runnable attempt) {
    if (mine == turn) {
      turn++;
      attempt.run();
    }
  }

  /** Abandons a pending attempt to connect, for which gRPC has no configurable timeout. */
  void timedOut() {
    if (channel.getState(false) == ConnectivityState.CONNECTING) {
      route.preferNextAddress();
      channel.enterIdle();
    }
  }

  /** Closes the gRPC connection, which a session with a direct connection does not need. */
  void idle() {
    channel.enterIdle();
  }

  void close() {
    turn++;
    probe.stop();
    channel.shutdownNow();
  }

  /** Waits until gRPC has closed its sockets. */
  void awaitClosed(Duration timeout) {
    try {
      channel.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Capped exponential backoff, with jitter so that clients do not reconnect all at once. */
  static final class Backoff {

    /** A pause stays near a tenth of the outage so far, and so adds little to it. */
    private static final double GROWTH = 1.1;

    private final Duration shortest;
    private final RandomGenerator random;
    private long attempts;

    Backoff(Duration shortest, RandomGenerator random) {
      this.shortest = shortest;
      this.random = random;
    }

    /** Returns a random delay between half of the current backoff and all of it. */
    Duration next(Duration longest) {
      long full = (long)
          Math.min((double) shortest.toNanos() * Math.pow(GROWTH, (double) attempts++), (double)
              longest.toNanos());
      return Duration.ofNanos(full / 2 + random.nextLong(full / 2 + 1));
    }

    /** Returns to the shortest delay. */
    void reset() {
      attempts = 0;
    }
  }
}
