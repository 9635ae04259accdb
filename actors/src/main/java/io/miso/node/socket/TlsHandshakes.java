package io.miso.node.socket;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/** The TLS handshakes of direct connections. All methods run on the loop that accepts connections, which serves no requests. */
final class TlsHandshakes {

  /** Further handshakes fail, and their peers stay on gRPC. */
  static final int MAX_OPEN = 64;

  static final int MAX_TICKS = 3;

  private final SocketLoop loop;
  private final Set<Pending> open = new HashSet<>();

  TlsHandshakes(SocketLoop loop) {
    this.loop = loop;
  }

  /** Starts a handshake. If it succeeds, the socket has left this loop. If it fails, the caller closes the socket. */
  void start(
      SocketChannel socket, Supplier<SSLEngine> engine, CompletableFuture<TlsChannel> result) {
    if (open.size() >= MAX_OPEN) {
      result.completeExceptionally(new IOException(MAX_OPEN + " TLS handshakes are in progress"));
      return;
    }
    try {
      Pending pending = new Pending(new TlsChannel(socket, engine.get()), result);
      SelectionKey key = loop.register(socket, 0, pending);
      open.add(pending);
      pending.ready(key);
    } catch (IOException | RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  /** Counts a second. */
  void tick() {
    for (Pending each : List.copyOf(open)) {
      if (++each.ticks > MAX_TICKS) {
        each.fail(new SocketTimeoutException("no TLS handshake within " + MAX_TICKS + " s"));
      }
    }
  }

  private final class Pending implements SocketLoop.Handler {
    private final TlsChannel channel;
    private final CompletableFuture<TlsChannel> result;
    private int ticks;

    private Pending(TlsChannel channel, CompletableFuture<TlsChannel> result) {
      this.channel = channel;
      this.result = result;
    }

    @Override
    public void ready(SelectionKey key) {
      try {
        if (channel.handshake()) {
          key.cancel();
          open.remove(this);
          result.complete(channel);
        } else {
          key.interestOps(channel.hasUnsentOutput() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
        }
      } catch (IOException | RuntimeException e) {
        // The JDK reports some invalid messages with unchecked exceptions.
        fail(e);
      }
    }

    @Override
    public void abort() {
      fail(new IOException("the node has stopped"));
    }

    private void fail(Exception cause) {
      open.remove(this);
      result.completeExceptionally(cause);
    }
  }
}
