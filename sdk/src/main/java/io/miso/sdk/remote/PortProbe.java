package io.miso.sdk.remote;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects when an address stops dropping packets, as a Kubernetes Service does once its daemon is back. A pending attempt to connect notices that seconds
 * later, because TCP backs off. A short connect timeout would exclude slow links. All methods need the lock of the session's thread.
 */
final class PortProbe {
  private static final Duration INTERVAL = Duration.ofMillis(250);

  private final SessionThread thread;
  private final Supplier<Optional<InetSocketAddress>> target;
  private final Runnable onReturn;
  private @Nullable SocketChannel pending;
  private boolean isScheduled;
  private boolean wasSilent;
  private boolean isRunning;

  /**
   * Creates a stopped probe.
   *
   * @param target returns the address, or empty while no probe is needed
   * @param onReturn runs when the address accepts a connection after it has ignored one
   */
  PortProbe(SessionThread thread, Supplier<Optional<InetSocketAddress>> target, Runnable onReturn) {
    this.thread = thread;
    this.target = target;
    this.onReturn = onReturn;
  }

  void start() {
    isRunning = true;
    schedule();
  }

  void stop() {
    isRunning = false;
    wasSilent = false;
    closePending();
  }

  private void schedule() {
    if (!isScheduled) {
      isScheduled = true;
      thread.schedule(this::tick, INTERVAL);
    }
  }

  private void tick() {
    isScheduled = false;
    wasSilent |= pending != null;
    closePending();
    if (isRunning) {
      schedule();
      target.get().ifPresent(this::dial);
    }
  }

  private void dial(InetSocketAddress address) {
    try {
      SocketChannel socket = SocketChannel.open();
      pending = socket;
      socket.configureBlocking(false);
      if (socket.connect(address)) {
        accepted();
      } else {
        thread.register(socket, () -> finish(socket)).interestOps(SelectionKey.OP_CONNECT);
      }
    } catch (IOException | UnsupportedAddressTypeException refused) {
      closePending();
    }
  }

  private void finish(SocketChannel socket) {
    try {
      if (socket.finishConnect()) {
        accepted();
      }
    } catch (IOException refused) {
      closePending();
    }
  }

  private void accepted() {
    closePending();
    if (wasSilent) {
      wasSilent = false;
      onReturn.run();
    }
  }

  private void closePending() {
    SocketChannel socket = pending;
    pending = null;
    if (socket != null) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
