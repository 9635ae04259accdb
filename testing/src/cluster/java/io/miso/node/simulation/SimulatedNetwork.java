package io.miso.node.simulation;

import io.miso.grpc.replication.v1.EncodedStates;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.exchange.Frames;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SitePermit;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The network between simulated nodes. Like TCP connections, its streams deliver frames in order
 * and without loss while they are open. A network partition neither closes a stream nor notifies
 * its ends. Frames sent during the partition arrive after it heals, if both ends still have the
 * stream open. A lost frame breaks its stream.
 */
public final class SimulatedNetwork {
  private record Direction(Seed from, Seed to) {}

  /** Sees each frame when it is sent, and returns the frame to deliver. */
  public interface Tap {
    PeerFrame sent(Seed from, Seed to, PeerFrame frame);
  }

  private final SimulatedTime clock;
  private final SimulationExecutor executor;
  private final FrameFaults frames;
  private final Map<Seed, Function<PeerStream, StreamHandler>> listeners = new HashMap<>();
  private final List<SimulatedLink> links = new ArrayList<>();
  private final Set<Direction> cuts = new HashSet<>();
  private final Map<Direction, Duration> delays = new HashMap<>();
  private final Map<Direction, Long> delivered = new HashMap<>();
  private final Map<Direction, Long> bytesPerSecond = new HashMap<>();
  private final Map<Direction, Long> freeAtMs = new HashMap<>();
  private final Map<Seed, SitePermit> permits = new HashMap<>();
  private Tap tap = (from, to, frame) -> frame;

  SimulatedNetwork(SimulatedTime clock, SimulationExecutor executor, Random random) {
    this.clock = clock;
    this.executor = executor;
    this.frames = new FrameFaults(random);
  }

  /** Creates a network partition between two nodes, blocking traffic in both directions. */
  public synchronized void partition(SimulatedNode one, SimulatedNode other) {
    partitionOneWay(one, other);
    partitionOneWay(other, one);
  }

  /** Like the method above, for addresses whose nodes need not have started. */
  public synchronized void partition(Seed one, Seed other) {
    cuts.add(new Direction(one, other));
    cuts.add(new Direction(other, one));
  }

  /** Alias of {@link #partition}. */
  public synchronized void cut(SimulatedNode one, SimulatedNode other) {
    partition(one, other);
  }

  /** Blocks traffic from one node to another. The opposite direction stays open. */
  public synchronized void partitionOneWay(SimulatedNode from, SimulatedNode to) {
    cuts.add(new Direction(from.address(), to.address()));
  }

  /** Alias of {@link #partitionOneWay}. */
  public synchronized void cutOneWay(SimulatedNode from, SimulatedNode to) {
    partitionOneWay(from, to);
  }

  /** Partitions a node from all other nodes. */
  public synchronized void isolate(SimulatedNode node) {
    for (Seed other : List.copyOf(listeners.keySet())) {
      if (!other.equals(node.address())) {
        cuts.add(new Direction(node.address(), other));
        cuts.add(new Direction(other, node.address()));
      }
    }
  }

  /** Heals all network partitions. */
  public synchronized void heal() {
    cuts.clear();
  }

  /** Sets the latency of each frame from one node to another. */
  public synchronized void delay(SimulatedNode from, SimulatedNode to, Duration delay) {
    delays.put(new Direction(from.address(), to.address()), delay);
  }

  /**
   * Sets the probability that a frame breaks its stream. Later frames on that stream are lost too.
   */
  public void dropFrames(double probability) {
    frames.set(FrameFaults.Kind.BREAK, probability);
  }

  /** Returns the fault injector for single frames, which applies to all streams. */
  public FrameFaults frames() {
    return frames;
  }

  /** Limits the bandwidth from one node to another. */
  public synchronized void slow(SimulatedNode from, SimulatedNode to, long bytesEachSecond) {
    bytesPerSecond.put(new Direction(from.address(), to.address()), bytesEachSecond);
  }

  /**
   * Removes all partitions, delays, bandwidth limits and frame faults. Silently broken streams stay
   * broken.
   */
  public synchronized void restore() {
    heal();
    delays.clear();
    bytesPerSecond.clear();
    freeAtMs.clear();
    frames.clear();
  }

  /** Breaks the streams between two nodes immediately, like a connection reset. */
  public void breakStreams(SimulatedNode one, SimulatedNode other) {
    List<SimulatedLink> broken;
    synchronized (this) {
      broken =
          links.stream().filter(l -> l.joins(one.address(), other.address())).toList();
    }
    reset(broken);
  }

  /**
   * Makes the streams between two nodes discard all further frames, without notifying either end.
   *
   * @return true if there was such a stream
   */
  public synchronized boolean breakSilently(SimulatedNode one, SimulatedNode other) {
    List<SimulatedLink> broken =
        links.stream().filter(l -> l.joins(one.address(), other.address())).toList();
    broken.forEach(SimulatedLink::swallow);
    return !broken.isEmpty();
  }

  /** Returns the number of replication batches delivered from one node to another. */
  public synchronized long statesDelivered(SimulatedNode from, SimulatedNode to) {
    return delivered.getOrDefault(new Direction(from.address(), to.address()), 0L);
  }

  /** Gives the node at an address a site certificate with these limits. The node must be down or not yet started. */
  public synchronized void certify(Seed address, SitePermit permit) {
    permits.put(address, permit);
  }

  synchronized Optional<SitePermit> permitOf(Seed address) {
    return Optional.ofNullable(permits.get(address));
  }

  PeerTransport transportOf(Seed address) {
    return new PeerTransport() {
      @Override
      public PeerStream dial(Seed to, Function<Seed, PeerFrame> hello, StreamHandler handler) {
        return SimulatedNetwork.this.dial(address, to, hello.apply(address), handler);
      }

      @Override
      public Optional<SitePermit> ownPermit() {
        return permitOf(address);
      }

      @Override
      public void acceptWith(Function<PeerStream, StreamHandler> acceptor) {
        listen(address, acceptor);
      }

      @Override
      public Seed ownAddressTowards(Seed peer) {
        return address;
      }
    };
  }

  /** The process at the address is gone: its streams break at the other end, but for those that swallow even that. */
  void crash(Seed address) {
    List<SimulatedLink> broken;
    synchronized (this) {
      listeners.remove(address);
      broken = links.stream()
          .filter(link -> link.touches(address) && !link.swallows())
          .toList();
      links.removeAll(broken);
    }
    reset(broken);
  }

  /** Both ends of all of them hear of it before anything else happens. */
  private void reset(List<SimulatedLink> broken) {
    executor.call(() -> {
      broken.forEach(link -> link.breakWith(new IOException("connection reset")));
      return broken;
    });
  }

  /** Delivers what is due; answers whether anything was. */
  boolean pump() {
    List<SimulatedLink> current;
    synchronized (this) {
      links.removeIf(SimulatedLink::over);
      current = List.copyOf(links);
    }
    boolean progressed = false;
    for (SimulatedLink link : current) {
      progressed |= link.pump();
    }
    return progressed;
  }

  /** When the next frame that can pass is due; the end of time where there is none. */
  synchronized long nextDueMs() {
    return links.stream().mapToLong(SimulatedLink::nextDueMs).min().orElse(Long.MAX_VALUE);
  }

  private synchronized void listen(Seed address, Function<PeerStream, StreamHandler> acceptor) {
    listeners.put(address, acceptor);
  }

  private synchronized PeerStream dial(Seed from, Seed to, PeerFrame hello, StreamHandler handler) {
    SimulatedLink link = new SimulatedLink(this, from, to, handler);
    link.outgoing().send(hello);
    links.add(link);
    return link.outgoing();
  }

  synchronized @Nullable Function<PeerStream, StreamHandler> listenerAt(Seed address) {
    return listeners.get(address);
  }

  synchronized boolean passes(Seed from, Seed to) {
    return !cuts.contains(new Direction(from, to));
  }

  synchronized long dueAt(Seed from, Seed to, int bytes) {
    Direction direction = new Direction(from, to);
    long leavesMs = clock.millis();
    Long rate = bytesPerSecond.get(direction);
    if (rate != null) {
      leavesMs = Math.max(leavesMs, freeAtMs.getOrDefault(direction, 0L)) + 1000L * bytes / rate;
      freeAtMs.put(direction, leavesMs);
    }
    return leavesMs + delays.getOrDefault(direction, Duration.ZERO).toMillis();
  }

  public synchronized void tap(Tap next) {
    tap = next;
  }

  synchronized PeerFrame tapped(Seed from, Seed to, PeerFrame frame) {
    return tap.sent(from, to, frame);
  }

  long now() {
    return clock.millis();
  }

  synchronized void count(Seed from, Seed to, PeerFrame frame) {
    if (frame.hasBatch() || frame.hasRestoreAnswer() || frame.hasFetchAnswer()) {
      long states =
          Frames.states(frame).stream().mapToLong(EncodedStates::getCount).sum();
      delivered.merge(new Direction(from, to), states, Long::sum);
    }
  }
}
