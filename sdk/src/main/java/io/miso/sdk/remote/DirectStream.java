package io.miso.sdk.remote;

import io.grpc.Status;
import io.miso.direct.FrameReader;
import io.miso.direct.FrameWriter;
import io.miso.grpc.session.v1.ClientFrame;
import io.miso.grpc.session.v1.ServerFrame;
import io.miso.sdk.remote.session.SessionCore;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A stream on a direct connection. The session's thread reads it, unless a blocking caller is alone:
 * that caller reads its own response, which saves two thread hand-offs.
 */
final class DirectStream implements NodeStream {

  private static final int SCRATCH_BYTES = 64 * 1024;

  /** Smaller frames are collected into one write. */
  private static final int FLUSH_BYTES = 8 * 1024;

  /** The next lone caller shares the selector, and may consume the wake-up that was meant for this one. */
  private static final long MAX_WAIT_MS = 50;

  private static final long LOCK_RETRY_NANOS = 10_000;

  private final SocketChannel channel;
  private final SessionThread thread;
  private final ClientSession session;
  private final FrameReader reader = new FrameReader(new byte[SCRATCH_BYTES]);
  private final FrameWriter writer = new FrameWriter();

  /** The selector on which {@link #reading} waits. */
  private final Selector callers;

  private final SelectionKey registration;

  /** The caller that reads instead of the session's thread. */
  private volatile @Nullable Thread reading;

  /** True while the session's thread does not read. This lasts from one lone call to the next. */
  private boolean isLent;

  private boolean isBlocked;
  private boolean isHalfClosed;
  private boolean isOver;
  private int silentIntervals;

  /** Must run on the session's thread. Closes the channel if it fails. */
  DirectStream(SocketChannel channel, SessionThread thread, ClientSession session)
      throws IOException {
    this.channel = channel;
    this.thread = thread;
    this.session = session;
    try {
      callers = Selector.open();
    } catch (IOException e) {
      channel.close();
      throw e;
    }
    channel.register(callers, SelectionKey.OP_READ);
    registration = thread.register(channel, this::serve);
    updateInterest();
    thread.schedule(this::keepAlive, Connection.KEEPALIVE_INTERVAL);
  }

  @Override
  public boolean isWritable() {
    return !isOver && !isBlocked;
  }

  @Override
  public void send(ClientFrame frame) {
    try {
      writer.add(frame);
    } catch (IOException e) {
      fail(e);
    }
    if (writer.size() >= FLUSH_BYTES) {
      flush();
    }
  }

  @Override
  public void flush() {
    if (isWritable() && writer.size() > 0) {
      write();
    }
  }

  private void write() {
    try {
      boolean wasBlocked = isBlocked;
      isBlocked = !writer.flush(channel);
      if (isBlocked != wasBlocked) {
        updateInterest();
      }
      if (isHalfClosed && !isBlocked) {
        channel.shutdownOutput();
      }
    } catch (IOException e) {
      // The node may have sent the reason before it closed the connection.
      isBlocked = true;
      thread.executeUnlessEnded(() -> {
        read();
        fail(e);
      });
    }
  }

  @Override
  public void halfClose() {
    if (!isOver && !isHalfClosed) {
      isHalfClosed = true;
      write();
    }
  }

  @Override
  public void cancel(String reason) {
    end(reason, false);
  }

  /** Lets the calling thread read, in {@link #readUntilDone}. No other call or watch may be waiting for a frame. */
  void lendToCaller() {
    reading = Thread.currentThread();
    if (!isLent) {
      isLent = true;
      updateInterest();
    }
  }

  /** Makes the session's thread read again. */
  void reclaim() {
    if (reading != null) {
      reading = null;
      callers.wakeup();
    }
    if (isLent) {
      isLent = false;
      updateInterest();
    }
  }

  boolean isLent() {
    return isLent;
  }

  /** Reads on the calling thread, if the stream is lent to it, until its call is done. Must be called without the lock. */
  void readUntilDone(Future<?> call, long timeoutNanos) {
    Thread self = Thread.currentThread();
    long beganNanos = System.nanoTime();
    while (reading == self) {
      long leftNanos = timeoutNanos - (System.nanoTime() - beganNanos);
      boolean waits = !call.isDone() && leftNanos > 0 && !self.isInterrupted() && await(leftNanos);
      // The holder of the lock may have reclaimed the stream, and may be running a slow callback.
      if (!thread.tryEnter()) {
        LockSupport.parkNanos(LOCK_RETRY_NANOS);
        continue;
      }
      try {
        if (reading == self && waits) {
          read();
        }
        if (reading == self && call.isDone() && session.isIdle()) {
          reading = null;
        } else if (reading == self && (call.isDone() || !waits)) {
          reclaim();
        }
      } finally {
        thread.exit();
      }
    }
  }

  /** Returns false if the selector has failed or is closed; the session's thread then finds out why. */
  private boolean await(long nanos) {
    try {
      callers.select(key -> {}, Math.min(MAX_WAIT_MS, TimeUnit.NANOSECONDS.toMillis(nanos) + 1));
      return true;
    } catch (IOException | IllegalStateException unusable) {
      return false;
    }
  }

  private void serve() {
    if (!isLent) {
      read();
    }
    if (isBlocked && !isOver) {
      write();
      if (!isBlocked) {
        session.writable();
      }
    }
  }

  private void read() {
    if (isOver) {
      return;
    }
    try {
      int count = reader.readFrom(channel);
      silentIntervals = count > 0 ? 0 : silentIntervals;
      while (!isOver && reader.hasFrame()) {
        if (!reader.takePing()) {
          receive(reader.take(ServerFrame.parser(), SessionCore.MESSAGE_DEPTH));
        }
      }
      if (reader.nextLength() > Connection.LARGEST_FRAME_BYTES) {
        cancel("the node sent a frame of " + reader.nextLength() + " bytes");
      } else if (count < 0) {
        cancel("the node closed the stream");
      }
      var unused = reader.releaseScratch();
    } catch (IOException e) {
      fail(e);
    }
  }

  private void receive(ServerFrame frame) {
    if (frame.hasClosed()) {
      Status status = Status.fromCodeValue(frame.getClosed().getCode())
          .withDescription(frame.getClosed().getMessage());
      end(GrpcStream.reason(status), GrpcStream.isRefusal(status));
    } else {
      session.received(this, frame);
    }
  }

  private void keepAlive() {
    if (isOver) {
      return;
    }
    // After this process was frozen, the answer may be waiting in the socket.
    reclaim();
    read();
    silentIntervals++;
    if (silentIntervals > 2) {
      cancel("the node did not answer a ping");
    } else {
      if (silentIntervals == 2 && !isHalfClosed) {
        writer.addPing();
        flush();
      }
      thread.schedule(this::keepAlive, Connection.KEEPALIVE_INTERVAL);
    }
  }

  private void updateInterest() {
    if (isOver) {
      return;
    }
    int operations = (isLent ? 0 : SelectionKey.OP_READ) | (isBlocked ? SelectionKey.OP_WRITE : 0);
    registration.interestOps(operations);
    if (operations != 0) {
      thread.keyChanged();
    }
  }

  private void fail(IOException cause) {
    cancel(GrpcStream.reason(Status.UNAVAILABLE.withCause(cause)));
  }

  private void end(String reason, boolean isRefused) {
    if (isOver) {
      return;
    }
    isOver = true;
    reading = null;
    String failure = "";
    try (channel;
        callers) {
      registration.cancel();
    } catch (IOException e) {
      failure = "; closing the connection failed: " + e.getMessage();
    }
    thread.keyChanged();
    session.closed(this, reason + failure, isRefused);
  }
}
