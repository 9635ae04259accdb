package io.miso.node.simulation;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.simulation.FrameFaults.Kind;
import io.miso.node.site.SitePermit;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One stream between two nodes: two halves, one per direction. It calls its network and is called by it, so that is the one lock of both. */
final class SimulatedLink {
  private record InFlight(long dueMs, @Nullable PeerFrame frame) {}

  /** One direction; a null frame is its end. */
  private final class Half implements PeerStream {
    private final Seed from;
    private final Seed to;
    private final Deque<InFlight> queue = new ArrayDeque<>();
    private @Nullable StreamHandler receiver;
    private boolean busy;
    private boolean ended;

    private Half(Seed from, Seed to) {
      this.from = from;
      this.to = to;
    }

    @Override
    public void send(PeerFrame frame) {
      synchronized (network) {
        if (!ended && !broken) {
          queue.add(new InFlight(
              network.dueAt(from, to, frame.getSerializedSize()), network.tapped(from, to, frame)));
        }
      }
    }

    @Override
    public void close() {
      synchronized (network) {
        if (!ended) {
          ended = true;
          queue.add(new InFlight(network.dueAt(from, to, 0), null));
        }
      }
    }

    @Override
    public Optional<SitePermit> permit() {
      return network.permitOf(to);
    }

    @Override
    public String remote() {
      return to.toString();
    }

    private long nextDueMs() {
      synchronized (network) {
        InFlight head = queue.peek();
        return head == null || busy || broken || !network.passes(from, to)
            ? Long.MAX_VALUE
            : head.dueMs();
      }
    }

    private @Nullable InFlight nextDue() {
      synchronized (network) {
        InFlight head = queue.peek();
        boolean due = head != null
            && !busy
            && !broken
            && head.dueMs() <= network.now()
            && network.passes(from, to);
        return due ? queue.poll() : null;
      }
    }

    /** The frame is the next one once more. */
    private void again(PeerFrame frame) {
      synchronized (network) {
        queue.addFirst(new InFlight(network.now(), frame));
      }
    }

    /** What comes next if the frame lets it pass; the frame itself where nothing follows but the end. */
    private PeerFrame overtaken(PeerFrame frame) {
      synchronized (network) {
        InFlight next = queue.peek();
        PeerFrame overtaking = next == null ? null : next.frame();
        if (overtaking == null || !network.frames().befalls(Kind.REORDERING, frame)) {
          return frame;
        }
        queue.poll();
        again(frame);
        return overtaking;
      }
    }
  }

  private final SimulatedNetwork network;
  private final Half outgoing;
  private final Half returning;
  private boolean accepted;
  private boolean broken;
  private boolean swallows;

  SimulatedLink(SimulatedNetwork network, Seed dialler, Seed dialled, StreamHandler handler) {
    this.network = network;
    this.outgoing = new Half(dialler, dialled);
    this.returning = new Half(dialled, dialler);
    this.returning.receiver = handler;
  }

  PeerStream outgoing() {
    return outgoing;
  }

  boolean touches(Seed address) {
    return outgoing.from.equals(address) || outgoing.to.equals(address);
  }

  boolean joins(Seed one, Seed other) {
    return touches(one) && touches(other);
  }

  boolean over() {
    synchronized (network) {
      return broken;
    }
  }

  long nextDueMs() {
    return Math.min(outgoing.nextDueMs(), returning.nextDueMs());
  }

  /** Whatever is sent from now on is lost, and nobody says so. */
  void swallow() {
    synchronized (network) {
      swallows = true;
    }
  }

  boolean swallows() {
    synchronized (network) {
      return swallows;
    }
  }

  /** Delivers at most one frame per direction; answers whether there was one. */
  boolean pump() {
    if (!accepted && !accept()) {
      return false;
    }
    boolean there = deliver(outgoing);
    boolean back = deliver(returning);
    return there || back;
  }

  void breakWith(@Nullable Throwable cause) {
    StreamHandler atDialler;
    StreamHandler atDialled;
    synchronized (network) {
      if (broken) {
        return;
      }
      broken = true;
      atDialler = returning.receiver;
      atDialled = outgoing.receiver;
    }
    if (atDialler != null) {
      atDialler.onClosed(cause);
    }
    if (atDialled != null) {
      atDialled.onClosed(cause);
    }
  }

  /** The first frame opens the stream at the other end, as Akka gRPC does. */
  private boolean accept() {
    if (outgoing.nextDueMs() > network.now()) {
      return false;
    }
    Function<PeerStream, StreamHandler> listener = network.listenerAt(outgoing.to);
    if (listener == null) {
      breakWith(new IOException("connection refused"));
      return false;
    }
    accepted = true;
    StreamHandler handler = listener.apply(returning);
    synchronized (network) {
      outgoing.receiver = handler;
    }
    return true;
  }

  private boolean deliver(Half half) {
    InFlight next = half.nextDue();
    StreamHandler receiver = half.receiver;
    if (next == null || receiver == null) {
      return false;
    }
    PeerFrame frame = next.frame();
    if (swallows()) {
      return true;
    }
    if (frame == null) {
      breakWith(null);
      return true;
    }
    FrameFaults faults = network.frames();
    if (faults.befalls(Kind.BREAK, frame)) {
      breakWith(new IOException("connection reset"));
      return true;
    }
    if (faults.befalls(Kind.LOSS, frame)) {
      return true;
    }
    PeerFrame first = half.overtaken(frame);
    if (faults.befalls(Kind.DUPLICATION, first)) {
      half.again(first);
    }
    network.count(half.from, half.to, first);
    synchronized (network) {
      half.busy = true;
    }
    var unused = receiver.onFrame(first).whenComplete((done, error) -> {
      synchronized (network) {
        half.busy = false;
      }
    });
    return true;
  }
}
