package io.miso.node.simulation.fleet;

import io.miso.grpc.replication.v1.PeerFrame;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** Counts the frames of each machine, and their bytes after compression. It leaves out the headers of gRPC, HTTP/2, TLS and TCP. */
final class Traffic implements Fleet.Observer {
  /** The counts of one machine. */
  static final class Counts {
    long sent;
    long received;
    long sentOnUplinks;
    long receivedOnUplinks;
    long framesOnUplinks;

    /** The bytes in both directions. */
    final Map<PeerFrame.FrameCase, Long> byKind = new TreeMap<>();
  }

  private final Map<Machine, Counts> counts = new HashMap<>();

  Counts of(Machine machine) {
    return counts.computeIfAbsent(machine, same -> new Counts());
  }

  @Override
  public void sent(Machine from, Machine to, int bytes, PeerFrame frame) {
    Counts sender = of(from);
    Counts receiver = of(to);
    sender.sent += bytes;
    receiver.received += bytes;
    sender.byKind.merge(frame.getFrameCase(), (long) bytes, Long::sum);
    receiver.byKind.merge(frame.getFrameCase(), (long) bytes, Long::sum);
    if (from.site != to.site) {
      sender.sentOnUplinks += bytes;
      receiver.receivedOnUplinks += bytes;
      sender.framesOnUplinks++;
      receiver.framesOnUplinks++;
    }
  }
}
