package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.codec.MalformedStateException;
import io.miso.node.replication.exchange.FrameCompression;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.simulation.core.Direction;
import io.miso.node.site.SitePermit;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One end of a stream. Frames cross as bytes, and the next one is read when the handler has finished the last. */
final class StreamEnd implements PeerStream {
  private static final long MAX_FRAME_BYTES = 100 << 20;

  final Machine remote;
  private final Fleet fleet;
  private final Machine local;
  private final Direction out;
  private final Deque<Runnable> unread = new ArrayDeque<>();
  private @Nullable StreamEnd other;
  private @Nullable Node node;
  private @Nullable StreamHandler handler;
  private boolean isReading;
  private boolean isClosed;
  private boolean isDeaf;

  private StreamEnd(Fleet fleet, Machine local, Machine remote) {
    this.fleet = fleet;
    this.local = local;
    this.remote = remote;
    this.out = fleet.network.direction(local, remote);
  }

  /** Returns the dialling end of a new stream. */
  static StreamEnd between(Fleet fleet, Machine from, Machine to) {
    StreamEnd dialling = new StreamEnd(fleet, from, to);
    StreamEnd accepting = new StreamEnd(fleet, to, from);
    dialling.other = accepting;
    accepting.other = dialling;
    return dialling;
  }

  StreamEnd other() {
    return requireNonNull(other);
  }

  void open(Node owner, StreamHandler receiver) {
    node = owner;
    handler = receiver;
  }

  boolean isClosed() {
    return isClosed || (node != null && node.isOver());
  }

  @Override
  public void send(PeerFrame frame) {
    if (isClosed) {
      return;
    }
    PeerFrame plain = inflated(frame);
    int size = frame.getSerializedSize();
    fleet.observers.forEach(observer -> observer.sent(local, remote, size, plain));
    if (!plain.hasHeartbeat()) {
      fleet.trace.note(() -> local + " > " + remote + " "
          + TextFormat.printer().emittingSingleLine(true).printToString(plain));
    }
    boolean isIntact = local.site == remote.site || fleet.variant == Variant.SOUND;
    for (PeerFrame each : isIntact ? List.of(frame) : fleet.variant.onUplink(plain)) {
      byte[] bytes = each.toByteArray();
      out.stream(bytes.length, () -> other().arrive(() -> other().read(bytes)));
    }
  }

  private static PeerFrame inflated(PeerFrame frame) {
    try {
      return FrameCompression.inflate(frame, MAX_FRAME_BYTES);
    } catch (MalformedStateException e) {
      throw new AssertionError("a frame does not survive its compression", e);
    }
  }

  @Override
  public void close() {
    if (!isClosed) {
      fleet.trace.note(() -> local + " closes its stream with " + remote);
      out.stream(0, () -> other().arrive(() -> other().end(null)));
      end(null);
    }
  }

  /** Tells the other end that the stream is broken, unless the network is partitioned. */
  void reset(String cause) {
    out.control(() -> {
      if (!other().isDeaf) {
        other().end(new IOException(cause));
      }
    });
  }

  /** Loses all frames from now on, in both directions. */
  void breakSilently() {
    isDeaf = true;
    other().isDeaf = true;
  }

  /** Both ends notice, each at its own time. */
  void breakWithNotice() {
    breakSilently();
    for (StreamEnd each : List.of(this, other())) {
      fleet.time.after(fleet.random.nextInt(500), () -> each.end(new IOException("broken")));
    }
  }

  private void end(@Nullable Throwable cause) {
    if (!isClosed && node != null) {
      node.later(0, () -> requireNonNull(handler).onClosed(cause));
    }
    isClosed = true;
    unread.clear();
  }

  private void arrive(Runnable input) {
    if (isDeaf || isClosed) {
      return;
    }
    if (node != null && node.isOver()) {
      if (local.node() != null) {
        reset("connection reset");
      }
      return;
    }
    unread.add(input);
    local.run(this::readNext);
  }

  private void readNext() {
    if (!isReading && handler != null && !isClosed() && !unread.isEmpty()) {
      unread.remove().run();
    }
  }

  private void read(byte[] bytes) {
    isReading = true;
    try {
      var unused = requireNonNull(handler)
          .onFrame(PeerFrame.parseFrom(bytes))
          .thenRun(() -> requireNonNull(node).later(0, () -> {
            isReading = false;
            readNext();
          }));
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError("a frame does not survive its encoding", e);
    }
  }

  @Override
  public Optional<SitePermit> permit() {
    Optional<SitePermit> permit = remote.site.permit(fleet.layout);
    return remote.site.parent == local.site ? fleet.variant.childPermit(permit) : permit;
  }

  @Override
  public String remote() {
    return remote.toString();
  }
}
