package io.miso.sdk.remote;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import io.miso.sdk.ConnectionSettings;
import io.miso.surroundings.Route;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The channel to one daemon, and when it is tried again. gRPC's own pauses between attempts grow to two minutes, too long for a daemon on the
 * same machine; so they are cut short here.
 */
final class Connection {

  private static final Duration SHORTEST_PAUSE = Duration.ofMillis(50);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(3);

  /** While a daemon is away that said it comes back: the functions of one machine are few, and wait for it. */
  private static final Duration LONGEST_WHILE_EXPECTED = Duration.ofMillis(250);

  static final Duration KEEPALIVE_INTERVAL = Duration.ofSeconds(20);

  /** Above what a node accepts of one value; a bound nevertheless. */
  static final int LARGEST_FRAME_BYTES = 128 << 20;

  private final SessionThread thread;
  final ManagedChannel channel;
  private final Backoff backoff = new Backoff(SHORTEST_PAUSE, new SplittableRandom());
  private int turn;

  Connection(ConnectionSettings settings, SessionThread thread) {
    this.thread = thread;
    int connectMillis =
        (int) Math.max(1, Math.min(settings.connectTimeout().toMillis(), Integer.MAX_VALUE));
    channel = Route.to(
            settings.host(), settings.port(), NettyChannelBuilder.forTarget(Route.TARGET))
        .usePlaintext()
        .disableServiceConfigLookUp()
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .keepAliveTime(KEEPALIVE_INTERVAL.toSeconds(), TimeUnit.SECONDS)
        .maxInboundMessageSize(LARGEST_FRAME_BYTES)
        .eventLoopGroup(thread.group())
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .build();
  }

  /** The node has welcomed the session: the next pause is the shortest. */
  void welcomed() {
    backoff.reset();
  }

  /**
   * Calls back for the next attempt: after a pause, and as soon as there is a connection. A channel does not tell why it has none, but a call
   * upon it ends at once with the reason, so attempts are made without one as well.
   *
   * @param isExpected whether the node said that it comes back
   */
  void again(Runnable attempt, boolean isExpected) {
    int mine = ++turn;
    if (isExpected) {
      // The connection may be open for a while, to the process that goes.
      channel.enterIdle();
    }
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      onceConnected(state, mine, attempt);
    }
    thread.schedule(
        () -> {
          if (mine == turn) {
            channel.resetConnectBackoff();
            once(mine, attempt);
          }
        },
        backoff.next(isExpected ? LONGEST_WHILE_EXPECTED : LONGEST_PAUSE));
  }

  private void onceConnected(ConnectivityState last, int mine, Runnable attempt) {
    channel.notifyWhenStateChanged(
        last,
        () -> thread.run(() -> {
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

  /** Closes the gRPC connection, which a session with a direct connection does not need. */
  void idle() {
    channel.enterIdle();
  }

  void close() {
    turn++;
    channel.shutdownNow();
  }

  /** Pauses between attempts: each up to twice the one before, up to a bound, spread so that many clients do not come at once. */
  static final class Backoff {

    private static final int MOST_DOUBLINGS = 20;

    private final Duration shortest;
    private final RandomGenerator random;
    private int attempts;

    Backoff(Duration shortest, RandomGenerator random) {
      this.shortest = shortest;
      this.random = random;
    }

    /** From half of the full pause to all of it. */
    Duration next(Duration longest) {
      int doublings = Math.min(attempts++, MOST_DOUBLINGS);
      long full = Math.min(shortest.toNanos() << doublings, longest.toNanos());
      return Duration.ofNanos(full / 2 + random.nextLong(full / 2 + 1));
    }

    /** The next pause is the shortest again. */
    void reset() {
      attempts = 0;
    }
  }
}
