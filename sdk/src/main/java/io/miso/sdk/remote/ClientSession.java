package io.miso.sdk.remote;

import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.MisoException;
import io.miso.sdk.remote.session.Call;
import io.miso.sdk.remote.session.Endings;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import io.miso.sdk.remote.session.SessionCore;
import io.miso.sdk.remote.session.WatchFeed;
import io.miso.surroundings.TokenFile;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A session with a daemon that connects at once and comes back by itself: carries out what {@link SessionCore} decides. Thread-safe; nothing
 * blocks but {@link #awaitFirst} and {@link #close}.
 */
final class ClientSession {

  private static final Duration CLOSING_TIME = Duration.ofSeconds(1);
  private static final Duration LONGEST_TICK = Duration.ofMillis(50);
  private static final String CLOSED = "this Miso is closed";

  /** Completes the stages of calls. */
  final SessionThread thread = new SessionThread();

  final Endings endings;
  private final ConnectionSettings settings;
  private final Connection connection;
  private final Call.Inbox inbox = new Call.Inbox();
  private final SessionCore core;
  private final Duration tick;
  private final CompletableFuture<Boolean> first = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private volatile String lastFailure = "no response";

  // Of the thread of the session.
  private @Nullable GrpcStream stream;
  private boolean isTicking;
  private boolean hasEnded;

  ClientSession(ConnectionSettings settings) {
    this.settings = settings;
    this.endings = new Endings(settings.address());
    this.core = new SessionCore(settings, endings);
    this.connection = new Connection(settings, thread);
    Duration tenth = Duration.ofNanos(Call.nanos(settings.callTimeout()) / 10);
    this.tick = tenth.compareTo(LONGEST_TICK) < 0 ? tenth.plusMillis(1) : LONGEST_TICK;
    thread.execute(this::connect);
  }

  /**
   * Waits for the first welcome.
   *
   * @throws MisoException.NotAllowed if the node does not serve this program
   * @throws MisoException.Unavailable if none comes within the connect timeout
   */
  void awaitFirst() {
    long millis = settings.connectTimeout().toMillis();
    try {
      first.get(settings.connectTimeout().toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MisoException.Unavailable("interrupted while connecting", e);
    } catch (TimeoutException e) {
      throw new MisoException.Unavailable(
          Endings.notReached(settings.address(), lastFailure + "; tried for " + millis + " ms"), e);
    } catch (ExecutionException e) {
      throw new MisoException.NotAllowed(
          String.valueOf(Objects.requireNonNull(e.getCause()).getMessage()), e);
    }
  }

  /**
   * Hands over a call; those that one thread hands over for a CRDT are applied in that order.
   *
   * @throws IllegalStateException if this is closed
   */
  void hand(Call<?> call) {
    if (isClosed.get() || (inbox.put(call) && !execute(this::drain))) {
      throw new IllegalStateException(CLOSED);
    }
  }

  /** @throws IllegalStateException if this is closed */
  void watch(WatchFeed feed) {
    if (!tell(() -> core.watch(feed))) {
      throw new IllegalStateException(CLOSED);
    }
  }

  /** Does nothing once this is closed. */
  void unwatch(long number) {
    tell(() -> core.unwatch(number));
  }

  /** Says farewell once what is under way is answered, for a moment, then cuts it off. */
  void close() {
    if (!isClosed.compareAndSet(false, true)) {
      return;
    }
    thread.execute(this::leave);
    if (!thread.isCurrent()) {
      try {
        thread.awaitEnd(CLOSING_TIME.multipliedBy(3));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  private boolean tell(Runnable wish) {
    return !isClosed.get()
        && execute(() -> {
          wish.run();
          pump();
        });
  }

  private boolean execute(Runnable task) {
    try {
      thread.execute(task);
      return true;
    } catch (RejectedExecutionException closedMeanwhile) {
      return false;
    }
  }

  // From here on, everything is on the thread of the session.

  void received(GrpcStream from, ServerFrame frame) {
    if (from != stream) {
      return;
    }
    try {
      core.received(frame, System.nanoTime());
    } catch (ProtocolFault fault) {
      faulted(from, "protocol violation by the node: " + fault.getMessage());
      return;
    }
    if (frame.hasWelcome()) {
      connection.welcomed();
      first.complete(true);
    }
    pump();
  }

  /** The stream has a connection and can take frames, or can so again. */
  void writable() {
    core.connected();
    pump();
  }

  /**
   * The stream is over.
   *
   * @param isRefused whether the node does not serve this program
   */
  void closed(GrpcStream from, String reason, boolean isRefused) {
    if (from == stream) {
      stream = null;
      ended(reason, isRefused);
    }
  }

  private void ended(String reason, boolean isRefused) {
    endings.refused(isRefused ? reason : "");
    if (isRefused) {
      first.completeExceptionally(endings.notConnected(reason));
    }
    core.lost(reason, System.nanoTime());
    lost(reason);
  }

  private void connect() {
    if (hasEnded) {
      return;
    }
    String token;
    try {
      token = settings.tokenFile().isEmpty() ? "" : TokenFile.read(settings.tokenFile());
    } catch (IllegalArgumentException e) {
      ended(String.valueOf(e.getMessage()), true);
      return;
    }
    GrpcStream next = new GrpcStream(connection.channel, thread, this);
    stream = next;
    next.open(core.hello(), token);
    thread.schedule(
        () -> {
          if (stream == next && !core.isUp()) {
            next.cancel("no response within " + settings.connectTimeout().toMillis() + " ms");
          }
        },
        settings.connectTimeout());
  }

  private void faulted(GrpcStream by, String reason) {
    stream = null;
    by.cancel(reason);
    core.faulted(reason, System.nanoTime());
    lost(reason);
  }

  private void lost(String reason) {
    lastFailure = reason;
    if (isClosed.get()) {
      end();
    } else if (!hasEnded) {
      connection.again(this::connect, core.isExpected());
      keepTicking();
    }
  }

  private void drain() {
    takeCalls();
    pump();
  }

  private void takeCalls() {
    long now = System.nanoTime();
    inbox.drain(call -> core.take(call, now));
  }

  private void pump() {
    if (hasEnded) { // what was handed over meanwhile ends as well
      core.end(CLOSED, System.nanoTime());
      return;
    }
    GrpcStream to = stream;
    try {
      while (to != null && to.isWritable()) {
        ClientFrame frame = core.nextFrame();
        if (frame == null) {
          break;
        }
        to.send(frame);
      }
    } catch (ProtocolFault fault) {
      faulted(Objects.requireNonNull(to), String.valueOf(fault.getMessage()));
      return;
    }
    if (to != null && core.isStreamDone()) {
      to.halfClose();
    }
    keepTicking();
  }

  private void keepTicking() {
    if (!isTicking && !hasEnded && core.isBusy()) {
      isTicking = true;
      thread.schedule(
          () -> {
            isTicking = false;
            core.tick(System.nanoTime());
            pump();
          },
          tick);
    }
  }

  private void leave() {
    takeCalls();
    core.leave();
    if (core.isUp()) {
      pump();
      thread.schedule(this::end, CLOSING_TIME);
    } else {
      end();
    }
  }

  private void end() {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    GrpcStream last = stream;
    stream = null;
    if (last != null) {
      last.cancel(CLOSED);
    }
    takeCalls();
    core.end(CLOSED, System.nanoTime());
    connection.close();
    thread.end();
  }
}
