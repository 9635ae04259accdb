package io.miso.node.simulation.fleet;

import static java.util.Objects.requireNonNull;

import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.PeerTransport;
import io.miso.node.replication.stream.StreamHandler;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.simulation.core.Direction;
import io.miso.node.site.SitePermit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Connects machines as TCP does. A machine can dial only its own site and its parent site. */
final class Network {
  private static final long UPLINK_DELAY_MS = 25;

  private record Pair(Machine from, Machine to) {}

  private record Listener(Node node, Function<PeerStream, StreamHandler> acceptor) {}

  private final Fleet fleet;
  private final Map<Seed, Machine> machines = new HashMap<>();
  private final Map<Machine, Listener> listeners = new HashMap<>();
  private final Map<Pair, Direction> directions = new HashMap<>();
  private final Map<Machine, List<StreamEnd>> streams = new HashMap<>();

  Network(Fleet fleet) {
    this.fleet = fleet;
  }

  void add(Machine machine) {
    machines.put(machine.address, machine);
    streams.put(machine, new ArrayList<>());
  }

  Direction direction(Machine from, Machine to) {
    return directions.computeIfAbsent(new Pair(from, to), pair -> {
      Direction direction =
          new Direction(fleet.time, fleet.random, fault -> fleet.count(fault.name()));
      direction.delayMs = from.site == to.site ? 0 : UPLINK_DELAY_MS;
      return direction;
    });
  }

  /** Returns a machine's ends of its open streams. */
  List<StreamEnd> streams(Machine machine) {
    List<StreamEnd> ends = requireNonNull(streams.get(machine));
    ends.removeIf(StreamEnd::isClosed);
    return ends;
  }

  PeerTransport transport(Node node) {
    return new PeerTransport() {
      @Override
      public PeerStream dial(Seed address, Function<Seed, PeerFrame> hello, StreamHandler handler) {
        return Network.this.dial(node, address, hello.apply(node.machine.address), handler);
      }

      @Override
      public Optional<SitePermit> ownPermit() {
        return node.machine.site.permit(fleet.layout);
      }

      @Override
      public void acceptWith(Function<PeerStream, StreamHandler> acceptor) {
        listeners.put(node.machine, new Listener(node, acceptor));
      }

      @Override
      public Seed ownAddressTowards(Seed peer) {
        return node.machine.address;
      }
    };
  }

  private PeerStream dial(Node node, Seed address, PeerFrame hello, StreamHandler handler) {
    Machine from = node.machine;
    Machine to = requireNonNull(machines.get(address), address::toString);
    if (to.site != from.site && (to.site != from.site.parent || !from.isGateway)) {
      fleet.fail("{} dials {}, which it cannot reach", from, to);
    }
    StreamEnd dialling = StreamEnd.between(fleet, from, to);
    open(dialling, node, same -> handler);
    direction(from, to).stream(0, () -> to.run(() -> accept(dialling, to)));
    dialling.send(hello);
    return dialling;
  }

  private void accept(StreamEnd dialling, Machine machine) {
    Listener listener = listeners.get(machine);
    if (listener == null || listener.node().isOver()) {
      dialling.other().reset("connection refused");
    } else if (!dialling.isClosed()) {
      open(dialling.other(), listener.node(), listener.acceptor());
    }
  }

  private void open(StreamEnd end, Node node, Function<PeerStream, StreamHandler> handler) {
    streams(node.machine).add(end);
    end.open(node, handler.apply(end));
  }
}
