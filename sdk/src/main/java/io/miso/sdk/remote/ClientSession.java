package io.miso.sdk.remote;

import io.miso.direct.DirectDialer;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.Redirect;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.sdk.ConnectionSettings;
import io.miso.sdk.MisoException;
import io.miso.sdk.binding.OpResult;
import io.miso.sdk.remote.session.Call;
import io.miso.sdk.remote.session.Endings;
import io.miso.sdk.remote.session.Endings.ProtocolFault;
import io.miso.sdk.remote.session.SessionCore;
import io.miso.sdk.remote.session.WatchFeed;
import io.miso.surroundings.TokenFile;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A session with a daemon, which connects immediately and reconnects automatically. It performs the
 * I/O for {@link SessionCore}. It is thread-safe, and only {@link #awaitFirst} and {@link #close}
 * block.
 */
final class ClientSession implements OpResult.Stage.Guard {

  private static final Duration CLOSING_TIME = Duration.ofSeconds(1);
  private static final Duration LONGEST_TICK = Duration.ofMillis(50);
  private static final Duration LONGEST_STARTUP = Duration.ofMinutes(1);
  private static final String CLOSED = "this Miso is closed";

  private final SessionThread thread;

  final Endings endings;
  private final ConnectionSettings settings;
  private final Connection connection;
  private final Call.Inbox inbox = new Call.Inbox();
  private final SessionCore core;
  private final Duration tick;
  private final CompletableFuture<Boolean> first = new CompletableFuture<>();
  private final CompletableFuture<Boolean> firstFailure = new CompletableFuture<>();
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private volatile String lastFailure = "no response";

  /** The thread whose next call blocks. A lost update only costs that call a hand-off. */
  private @Nullable Thread blockingCaller;

  /** True if the latest call found the session idle. Otherwise calls are collected by the session's thread. */
  private volatile boolean hasLoneCaller = true;

  /** The stream if it is direct, for callers without the lock. */
  private volatile @Nullable DirectStream direct;

  // Protected by the lock of the session's thread.
  private @Nullable NodeStream stream;
  private boolean mayRedirect;
  private boolean wasIdle;
  private boolean isTicking;
  private boolean hasEnded;

  /** @param launchedNanos when the creation of the client began */
  ClientSession(ConnectionSettings settings, long launchedNanos) {
    this.settings = settings;
    this.endings = new Endings(settings.address());
    this.core = new SessionCore(settings, endings);
    Duration tenth = Duration.ofNanos(Call.nanos(settings.callTimeout()) / 10);
    this.tick = tenth.compareTo(LONGEST_TICK) < 0 ? tenth.plusMillis(1) : LONGEST_TICK;
    this.thread = SessionThread.start(this::taskFailed);
    try {
      this.connection = new Connection(settings, thread);
    } catch (RuntimeException | Error e) {
      thread.end();
      thread.awaitEnd(CLOSING_TIME);
      throw e;
    }
    // The first connection attempt loads classes for about 0.6 times as long as the creation did,
    // which takes many seconds with a fraction of a core.
    long nowNanos = System.nanoTime();
    core.startsUntil(
        nowNanos + Math.min(2 * (nowNanos - launchedNanos), LONGEST_STARTUP.toNanos()));
    thread.executeUnlessEnded(this::connect);
  }

  private void taskFailed(Throwable failure) {
    System.getLogger(ClientSession.class.getName())
        .log(System.Logger.Level.ERROR, "a task of the MISO session failed", failure);
    first.completeExceptionally(failure);
  }

  /**
   * Waits for the node's first welcome frame.
   *
   * @throws MisoException.NotAllowed if the node denies this client access
   * @throws MisoException.Unavailable if no welcome arrives within the connect timeout
   */
  void awaitFirst() {
    long timeoutNanos = Call.nanos(settings.connectTimeout());
    long startNanos = System.nanoTime();
    long waitedNanos = timeoutNanos + core.startupLeftNanos(startNanos);
    try {
      CompletableFuture.anyOf(first, firstFailure).get(waitedNanos, TimeUnit.NANOSECONDS);
      long attemptNanos = System.nanoTime() - startNanos;
      waitedNanos = Math.max(timeoutNanos, attemptNanos);
      first.get(waitedNanos - attemptNanos, TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MisoException.Unavailable("interrupted while connecting", e);
    } catch (TimeoutException e) {
      long millis = TimeUnit.NANOSECONDS.toMillis(waitedNanos);
      throw new MisoException.Unavailable(
          Endings.notReached(settings.address(), lastFailure + "; tried for " + millis + " ms"), e);
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      throw cause instanceof MisoException
          ? new MisoException.NotAllowed(String.valueOf(cause.getMessage()), e)
          : RemoteConnector.startFailure(cause);
    }
  }

  /**
   * Submits a call. One thread's calls on one CRDT are applied in submission order.
   *
   * @throws IllegalStateException if the session is closed
   */
  void hand(Call<?> call) {
    if (isClosed.get()
        || (!sendOnCallersThread(call) && inbox.put(call) && !thread.tryExecute(this::drain))) {
      throw new IllegalStateException(CLOSED);
    }
  }

  /** Returns the time that the current connection attempt gets beyond the connect timeout. */
  Duration extraTime() {
    return Duration.ofNanos(core.startupLeftNanos(System.nanoTime()));
  }

  boolean findsVariants() {
    return core.findsVariants();
  }

  /** Notes that the calling thread will wait for its next call. */
  void expectBlockingCall() {
    if (hasLoneCaller) {
      blockingCaller = Thread.currentThread();
    }
  }

  /** Returns false if the call has to go through the session's thread. */
  private boolean sendOnCallersThread(Call<?> call) {
    boolean blocks = blockingCaller == Thread.currentThread();
    if (blocks) {
      blockingCaller = null;
    }
    if (!hasLoneCaller || direct == null || thread.isCurrent() || !thread.tryEnter()) {
      return false;
    }
    try {
      DirectStream to = direct;
      if (to == null || !core.isIdle() || !inbox.isEmpty()) {
        return false;
      }
      if (blocks && !core.hasWatches()) {
        to.lendToCaller();
      } else {
        to.reclaim();
      }
      core.take(call, System.nanoTime());
      pump();
      return true;
    } finally {
      thread.exit();
    }
  }

  /** The session's thread completes most calls, so it must not wait for one. */
  @Override
  public @Nullable String obstacle() {
    return thread.isCurrent() || thread.isEntered()
        ? "blocking call in a callback on the SDK's I/O thread; run the callback on your own executor (thenApplyAsync)"
        : null;
  }

  @Override
  public void help(Future<?> stage, long timeoutNanos) {
    DirectStream from = direct;
    if (from != null) {
      from.readUntilDone(stage, timeoutNanos);
    }
  }

  /** @throws IllegalStateException if this is closed */
  void watch(WatchFeed feed) {
    if (!tell(() -> core.watch(feed))) {
      throw new IllegalStateException(CLOSED);
    }
  }

  /** Cancels a watch. Has no effect after the session is closed. */
  void unwatch(long number) {
    tell(() -> core.unwatch(number));
  }

  /** Waits briefly for calls in flight, sends the close frame, and then disconnects. */
  void close() {
    if (!isClosed.compareAndSet(false, true)) {
      return;
    }
    thread.executeUnlessEnded(this::leave);
    if (!thread.isCurrent()) {
      thread.awaitEnd(CLOSING_TIME.multipliedBy(3));
      connection.awaitClosed(CLOSING_TIME);
    }
  }

  private boolean tell(Runnable wish) {
    return !isClosed.get()
        && thread.tryExecute(() -> {
          reclaim();
          wish.run();
          pump();
        });
  }

  // The following methods need the lock of the session's thread.

  void received(NodeStream from, ServerFrame frame) {
    if (from != stream) {
      return;
    }
    if (mayRedirect && frame.hasRedirect() && from instanceof GrpcStream offering) {
      follow(frame.getRedirect(), offering);
      return;
    }
    mayRedirect = false;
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

  boolean isIdle() {
    return core.isIdle();
  }

  /** Dials on a thread of its own, because that blocks. */
  private void follow(Redirect redirect, GrpcStream offering) {
    InetAddress host = offering.nodeAddress();
    setStream(null);
    offering.halfClose();
    Thread dialer = new Thread(() -> dial(host, redirect), "miso-connect");
    dialer.setDaemon(true);
    dialer.start();
  }

  private void dial(InetAddress host, Redirect redirect) {
    try {
      SocketChannel socket = DirectDialer.connect(host, redirect);
      if (!thread.tryExecute(() -> openDirect(socket))) {
        socket.close();
      }
    } catch (IOException unreachable) {
      thread.executeUnlessEnded(() -> openGrpc(false));
    }
  }

  private void openDirect(SocketChannel socket) {
    try {
      if (hasEnded) {
        socket.close();
        return;
      }
      DirectStream next = new DirectStream(socket, thread, this);
      connection.idle();
      awaitWelcome(next);
      next.send(core.hello());
      next.flush();
    } catch (IOException unusable) {
      openGrpc(false);
    }
  }

  private void setStream(@Nullable NodeStream next) {
    stream = next;
    direct = next instanceof DirectStream it ? it : null;
  }

  /** Makes the session's thread read, because a caller must not run the callbacks of other calls. */
  private void reclaim() {
    DirectStream present = direct;
    if (present != null) {
      present.reclaim();
    }
  }

  /** Handles a stream that has connected or has become writable again. */
  void writable() {
    core.connected();
    pump();
  }

  /**
   * Handles the end of a stream.
   *
   * @param isRefused whether the node denied this client access
   */
  void closed(NodeStream from, String reason, boolean isRefused) {
    if (from == stream) {
      setStream(null);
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
    openGrpc(true);
  }

  private void openGrpc(boolean acceptsRedirect) {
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
    mayRedirect = acceptsRedirect;
    awaitWelcome(next);
    ClientFrame.Builder hello = core.hello().toBuilder();
    hello.getHelloBuilder().setDialledPort(acceptsRedirect ? settings.port() : 0);
    next.open(hello.build(), token);
  }

  private void awaitWelcome(NodeStream next) {
    setStream(next);
    Duration timeout = Duration.ofNanos(Call.nanos(settings.connectTimeout())).plus(extraTime());
    thread.schedule(
        () -> {
          if (stream == next && !core.isUp()) {
            connection.timedOut();
            next.cancel("no response within " + timeout.toMillis() + " ms");
          }
        },
        timeout);
  }

  private void faulted(NodeStream by, String reason) {
    setStream(null);
    by.cancel(reason);
    core.faulted(reason, System.nanoTime());
    lost(reason);
  }

  private void lost(String reason) {
    lastFailure = reason;
    firstFailure.complete(true);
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
    if (inbox.isEmpty()) {
      return;
    }
    reclaim();
    inbox.drain(call -> {
      wasIdle = core.isIdle();
      core.take(call, now);
    });
    if (hasLoneCaller != wasIdle) {
      hasLoneCaller = wasIdle;
    }
  }

  private void pump() {
    if (hasEnded) { // also fails calls submitted in the meantime
      core.end(CLOSED, System.nanoTime());
      return;
    }
    NodeStream to = stream;
    try {
      while (to != null && to.isWritable()) {
        ClientFrame frame = core.nextFrame();
        if (frame == null) {
          break;
        }
        to.send(frame);
      }
      if (to != null) {
        to.flush();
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
    DirectStream present = direct;
    if (!isTicking && !hasEnded && (core.isBusy() || (present != null && present.isLent()))) {
      isTicking = true;
      thread.schedule(
          () -> {
            isTicking = false;
            // Between two lone calls, no thread would notice a frame or the end of the stream.
            reclaim();
            core.tick(System.nanoTime());
            pump();
          },
          tick);
    }
  }

  private void leave() {
    reclaim();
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
    NodeStream last = stream;
    setStream(null);
    if (last != null) {
      last.cancel(CLOSED);
    }
    takeCalls();
    core.end(CLOSED, System.nanoTime());
    connection.close();
    thread.end();
  }
}
