package io.miso.node.socket;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.miso.direct.FrameReader;
import io.miso.direct.FrameWriter;
import java.io.IOException;
import java.nio.channels.ByteChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One direct connection on a loop. It takes a frame only while its endpoint wants one, and asks for
 * frames only while the socket takes them, so a slow side holds back the other.
 */
public final class FramedChannel {

  private static final Logger LOG = LoggerFactory.getLogger(FramedChannel.class);

  /** One turn writes about this much, so that the loop's other work is not starved. */
  private static final int TURN_BYTES = 48 * 1024;

  /** Peers are few, and send all the time, so each keeps an output buffer of up to this size. */
  private static final int PEER_BUFFER_BYTES = 128 * 1024;

  private static final int LINGER_TICKS = 2;

  /** The protocol on a connection. Its methods run on the loop, except that {@link #sendNow} calls {@link #nextFrame}; they never overlap. */
  public interface Endpoint {

    boolean wantsFrame();

    /** Returns true if the other side is a node rather than a client. */
    default boolean isPeer() {
      return false;
    }

    /** Returns false, and finishes, if a frame of this length is refused. */
    boolean admits(long length);

    /** Takes the next frame from the reader. */
    void receive(FrameReader reader) throws InvalidProtocolBufferException;

    /** Finishes because of the other side's bytes. */
    void rejected(InvalidProtocolBufferException cause);

    /** Finishes because the incomplete frames of all connections take too much heap. */
    void overBudget(long budgetBytes);

    /** Notes that the other side will send no more. */
    void inputEnded();

    /** Returns null if there is nothing to send now. */
    @Nullable
    MessageLite nextFrame();

    /** Returns true if the endpoint takes no more frames, and has returned its last one. */
    boolean isFinished();

    /** Returns true if the endpoint has returned its last frame, although it may still take frames. */
    default boolean hasSentAll() {
      return false;
    }

    /** Called once. The cause is null after an orderly end. */
    void closed(@Nullable Throwable cause);
  }

  private final SocketChannel channel;

  /** Null if the connection is not encrypted. */
  private final @Nullable TlsChannel tls;

  private final SocketLoop loop;
  private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isWoken = new AtomicBoolean();
  private final CompletableFuture<Void> closed = new CompletableFuture<>();
  private final Runnable runTasks = this::runTasks;
  private volatile @Nullable Link link;

  /** The number of {@link #tick}s since the last transfer. A lost update only delays a timeout. */
  private volatile int idleTicks;

  /** The ticks until a connection that is ending is closed by force; negative while it is not ending. */
  private volatile int ticksLeft = -1;

  /** Held by the loop during a turn, and by {@link #sendNow}. */
  private final ReentrantLock lock = new ReentrantLock();

  FramedChannel(SocketChannel channel, @Nullable TlsChannel tls, SocketLoop loop) {
    this.channel = channel;
    this.tls = tls;
    this.loop = loop;
  }

  /** Returns the session of a connection with TLS, whose handshake is complete. */
  public Optional<SSLSession> session() {
    return Optional.ofNullable(tls).map(TlsChannel::session);
  }

  /** Starts to serve an endpoint. Thread-safe. */
  void start(Endpoint endpoint, FrameBudget budget) {
    if (!loop.tryExecute(() -> open(endpoint, budget))) {
      closeChannel();
      endpoint.closed(new IOException("the event loop has stopped"));
    }
  }

  /** Runs a task on the loop, and then sends what the endpoint has. Does nothing once the connection is closed. Thread-safe. */
  public void execute(Runnable task) {
    if (!closed.isDone()) {
      tasks.add(task);
      wake();
    }
  }

  /** Has the endpoint asked for frames. Thread-safe. */
  public void wake() {
    if (!isWoken.get() && isWoken.compareAndSet(false, true)) {
      var unused = loop.tryExecute(runTasks);
    }
  }

  /** Like {@link #wake}, but writes on the calling thread if the loop is not using the connection. */
  public void sendNow() {
    Link present = link;
    if (present == null || lock.isHeldByCurrentThread() || !lock.tryLock()) {
      wake();
      return;
    }
    try {
      present.sendOutsideTurn();
    } finally {
      lock.unlock();
    }
  }

  /** Gives the connection one to two seconds to end in order. Thread-safe. */
  public void finishSoon() {
    if (ticksLeft < 0) {
      ticksLeft = LINGER_TICKS;
      wake();
    }
  }

  /** Closes the connection without sending what is left. Thread-safe. */
  public void abort(String reason) {
    var unused = loop.tryExecute(() -> {
      Link present = link;
      if (present != null) {
        present.close(new IOException(reason));
      }
    });
  }

  public CompletableFuture<Void> whenClosed() {
    return closed;
  }

  /** Counts a second. Closes the connection if it was idle or has lingered for too long. */
  @SuppressWarnings("NonAtomicVolatileUpdate") // see idleTicks
  void tick(long maxIdleSeconds) {
    if (ticksLeft > 0 && --ticksLeft == 0) {
      abort("the other side did not close the connection");
    } else if (++idleTicks > maxIdleSeconds) {
      abort("the connection was idle for " + maxIdleSeconds + " s");
    }
  }

  private void open(Endpoint endpoint, FrameBudget budget) {
    try {
      link = new Link(endpoint, budget);
      runTasks();
    } catch (IOException e) {
      closeChannel();
      endpoint.closed(e);
    }
  }

  private void runTasks() {
    isWoken.set(false);
    Link present = link;
    if (present != null) {
      present.turn(false);
    }
  }

  private void closeChannel() {
    try {
      channel.close();
    } catch (IOException e) {
      LOG.debug("cannot close a direct connection: {}", e.toString());
    }
    tasks.clear();
    closed.complete(null);
  }

  /** The state that only the loop uses. */
  private final class Link implements SocketLoop.Handler {
    private final Endpoint endpoint;
    private final FrameBudget budget;
    private final FrameReader reader = new FrameReader(loop.readScratch());
    private final FrameWriter writer;
    private final ByteChannel bytes = tls == null ? channel : tls;
    private final SelectionKey key;
    private final SocketLoop.Interrupt poll = this::pollOnce;
    private int chargedBytes;
    private boolean reads = true;
    private boolean isAtEnd;
    private boolean reportedEnd;
    private boolean isRejected;
    private boolean owesPing;
    private boolean isOutputShut;
    private boolean isLingering;

    private Link(Endpoint endpoint, FrameBudget budget) throws IOException {
      this.budget = budget;
      this.writer = new FrameWriter(endpoint.isPeer() ? PEER_BUFFER_BYTES : 0);
      this.endpoint = endpoint;
      this.key = loop.register(channel, SelectionKey.OP_READ, this);
      if (endpoint.isPeer()) {
        loop.addPoll(poll);
      }
    }

    @Override
    public void ready(SelectionKey ready) {
      turn(ready.isValid() && ready.isReadable());
    }

    @Override
    public void abort() {
      close(new IOException("the node has stopped"));
    }

    private void pollOnce() {
      turn(reads);
    }

    private void turn(boolean isReadable) {
      if (closed.isDone()) {
        return;
      }
      lock.lock();
      try {
        if (isReadable || hasBufferedInput()) {
          isAtEnd = reader.readFrom(bytes) < 0;
          idleTicks = 0;
        }
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
          task.run();
        }
        receive();
        send();
        awaitNext();
      } catch (IOException e) {
        close(e);
      } catch (RuntimeException bug) {
        LOG.error("a direct connection failed; this is a bug", bug);
        close(bug);
      } catch (Error fatal) {
        // The reader may still point into the scratch buffer, which other connections overwrite.
        close(fatal);
        throw fatal;
      } finally {
        lock.unlock();
      }
    }

    /** Leaves a full socket and any failure to the next turn. */
    private void sendOutsideTurn() {
      try {
        if (!closed.isDone()) {
          send();
        }
      } catch (IOException e) {
        LOG.debug("cannot write to a direct connection: {}", e.toString());
      }
      if (hasUnsentOutput()) {
        wake();
      }
    }

    private void receive() {
      try {
        while (!isRejected && !isLingering && reader.nextLength() >= 0) {
          if (reader.takePing()) {
            owesPing = true;
            continue;
          }
          if (!endpoint.wantsFrame()) {
            break;
          }
          isRejected = !endpoint.admits(reader.nextLength());
          if (isRejected || !reader.hasFrame()) {
            break;
          }
          endpoint.receive(reader);
        }
      } catch (InvalidProtocolBufferException e) {
        isRejected = true;
        endpoint.rejected(e);
      }
      if (isRejected || isLingering) {
        reader.clear();
      }
      if (!charge(reader.releaseScratch())) {
        isRejected = true;
        reader.clear();
        endpoint.overBudget(budget.maxBytes());
      }
      if (isAtEnd && !reportedEnd && !reader.hasFrame()) {
        reportedEnd = true;
        endpoint.inputEnded();
      }
    }

    private boolean charge(int heldBytes) {
      boolean fits = heldBytes == chargedBytes || budget.change(chargedBytes, heldBytes);
      chargedBytes = heldBytes;
      return fits;
    }

    private void send() throws IOException {
      if (isOutputShut || (tls != null && !tls.flush()) || !writer.flush(bytes)) {
        return;
      }
      if (owesPing) {
        owesPing = false;
        writer.addPing();
      }
      MessageLite frame;
      while (writer.size() < TURN_BYTES && (frame = endpoint.nextFrame()) != null) {
        writer.add(frame);
        idleTicks = 0;
      }
      boolean mayHaveMore = writer.size() >= TURN_BYTES;
      if (writer.flush(bytes) && mayHaveMore) {
        wake();
      }
    }

    private void awaitNext() throws IOException {
      boolean isFinished = !isLingering && !hasUnsentOutput() && endpoint.isFinished();
      if (!isOutputShut && !hasUnsentOutput() && (isFinished || endpoint.hasSentAll())) {
        isOutputShut = true;
        channel.shutdownOutput();
      }
      if (isFinished) {
        // Closing with unread input would reset the connection, and could drop the last frames.
        isLingering = true;
        finishSoon();
        endpoint.closed(null);
      }
      if (isLingering && isAtEnd) {
        close(null);
        return;
      }
      boolean wants = !isLingering && (reader.nextLength() < 0 || endpoint.wantsFrame());

      // A small read ahead keeps the interest set unchanged while a frame is being handled.
      reads = !isAtEnd && (isLingering || chargedBytes == 0 || (wants && !reader.hasFrame()));
      if ((wants && reader.hasFrame()) || hasBufferedInput()) {
        wake();
      }
      key.interestOps(
          (reads ? SelectionKey.OP_READ : 0) | (hasUnsentOutput() ? SelectionKey.OP_WRITE : 0));
    }

    /** Returns true if the next turn should read input of which the selector knows nothing. */
    private boolean hasBufferedInput() {
      return reads && tls != null && tls.hasBufferedInput();
    }

    private boolean hasUnsentOutput() {
      return writer.size() > 0 || (tls != null && !isOutputShut && tls.hasUnsentOutput());
    }

    private void close(@Nullable Throwable cause) {
      if (!closed.isDone()) {
        var unused = charge(0);
        loop.removePoll(poll);
        closeChannel();
        if (!isLingering) {
          endpoint.closed(cause);
        }
      }
    }
  }
}
