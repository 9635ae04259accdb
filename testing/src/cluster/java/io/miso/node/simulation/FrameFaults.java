package io.miso.node.simulation;

import io.miso.grpc.replication.v1.PeerFrame;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;

/**
 * Injects random faults into single frames and counts them. TCP allows only {@code BREAK}; the
 * other faults verify that the protocol does not depend on the order or number of frames. They
 * spare the first frame in each direction, because nothing follows a failed handshake.
 */
public final class FrameFaults {
  /** The kinds of faults. */
  public enum Kind {
    /** The stream breaks, and both ends are notified. */
    BREAK,
    /** The frame is lost, and the stream continues. */
    LOSS,
    /** The frame is delivered twice. */
    DUPLICATION,
    /** The next frame overtakes this frame. */
    REORDERING
  }

  private final Random random;
  private final Map<Kind, Double> probabilities = new EnumMap<>(Kind.class);
  private final Map<Kind, Long> counts = new EnumMap<>(Kind.class);

  FrameFaults(Random random) {
    this.random = random;
  }

  /** Sets the probability that a frame suffers this fault. */
  public synchronized void set(Kind kind, double probability) {
    probabilities.put(kind, probability);
  }

  /** Stops injecting faults. */
  public synchronized void clear() {
    probabilities.clear();
  }

  /** Returns the number of frames that suffered this fault. */
  public synchronized long count(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /** Decides at random whether the frame suffers this fault. */
  synchronized boolean befalls(Kind kind, PeerFrame frame) {
    double probability = probabilities.getOrDefault(kind, 0.0);
    boolean befalls = probability > 0
        && (kind == Kind.BREAK || !frame.hasHello())
        && random.nextDouble() < probability;
    if (befalls) {
      counts.merge(kind, 1L, Long::sum);
    }
    return befalls;
  }
}
