package io.miso.node.voting;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.node.v1.VoterStatus;
import io.miso.grpc.node.v1.VotersStatus;
import io.miso.grpc.replication.v1.PeerFrame;
import io.miso.node.replication.stream.PeerIdentity;
import io.miso.node.replication.stream.PeerStream;
import io.miso.node.replication.stream.StreamLink;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.simulation.core.VirtualTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Simulated machines, and the ordered streams between them. */
final class VoterSite {
  static final List<String> VOTERS = List.of("a", "b", "c");

  final VirtualTime time = new VirtualTime();
  final Random random;
  int sentFrames;
  final List<VoterMachine> machines = new ArrayList<>();

  /** The pairs of a sender and a receiver whose frames are lost. */
  final Set<List<VoterMachine>> partitions = new HashSet<>();

  private final List<StreamEnd> ends = new ArrayList<>();

  VoterSite(long seed) {
    this.random = new Random(seed);
  }

  static VoterSite ofThree(long seed) {
    VoterSite site = new VoterSite(seed);
    VOTERS.forEach(name -> site.add(name, VOTERS));
    site.awaitVoters(VOTERS);
    return site;
  }

  VoterMachine add(String name, List<String> voters) {
    VoterMachine machine = new VoterMachine(name, voters, time, random);
    machines.add(machine);
    restart(machine);
    return machine;
  }

  void crash(VoterMachine machine) {
    machine.crash();
    ends.stream().filter(end -> end.machine == machine).forEach(StreamEnd::close);
    ends.removeIf(end -> !end.machine.isUp() || !end.other.machine.isUp());
  }

  void restart(VoterMachine machine) {
    crash(machine);
    advance(10);
    machine.start();
    for (VoterMachine peer : others(machine)) {
      StreamEnd here = new StreamEnd(machine);
      StreamEnd there = new StreamEnd(peer);
      here.other = there;
      there.other = here;
      ends.addAll(List.of(here, there));
      there.arrive(there::attach);
      here.attach();
    }
  }

  /** Cuts the links between these machines and all others. */
  void split(List<VoterMachine> side) {
    for (VoterMachine other : machines) {
      if (!side.contains(other)) {
        side.forEach(own -> partitions.addAll(List.of(List.of(own, other), List.of(other, own))));
      }
    }
  }

  List<VoterMachine> running() {
    return machines.stream().filter(VoterMachine::isUp).toList();
  }

  List<VoterMachine> others(VoterMachine machine) {
    return running().stream().filter(other -> other != machine).toList();
  }

  VoterMachine leader() {
    return running().stream()
        .filter(machine -> machine.status().getLeader().equals(machine.name))
        .findFirst()
        .orElseThrow();
  }

  void advance(long ms) {
    time.runUntil(time.nowMs() + ms);
  }

  /** Waits until all running machines have a leader, and see exactly these voters voting. */
  void awaitVoters(List<String> names) {
    List<VoterStatus> expected = names.stream()
        .map(name -> VoterStatus.newBuilder()
            .setName(name)
            .setState(VoterStatus.State.VOTING)
            .build())
        .toList();
    Predicate<VotersStatus> isSettled =
        status -> status.getFault().isEmpty() && status.getVotersList().equals(expected);
    long endMs = time.nowMs() + 60_000;
    do {
      advance(1_000);
    } while (time.nowMs() < endMs
        && !running().stream().map(VoterMachine::status).allMatch(isSettled));
    assertThat(running()).extracting(VoterMachine::status).allMatch(isSettled);
  }

  /** Reads a register and raises its version, with retries. Returns the new version, or 0 if no decision came in time. */
  long increment(VoterMachine at, long withinMs) {
    AtomicLong read = new AtomicLong(-1);
    AtomicLong written = new AtomicLong();
    for (long endMs = time.nowMs() + withinMs;
        written.get() == 0 && time.nowMs() < endMs;
        advance(50)) {
      if (read.get() < 0) {
        at.voting().read("jobs", entry -> read.compareAndSet(-1, entry.version()));
      } else {
        at.voting()
            .compareAndSet(
                "jobs", read.get(), ByteString.EMPTY, entry -> written.set(entry.version()));
      }
    }
    return written.get();
  }

  private final class StreamEnd implements PeerStream, StreamLink.Receiver {
    private final VoterMachine machine;
    private final StreamLink link = new StreamLink(true, this);
    private final Queue<Runnable> arriving = new ArrayDeque<>();
    private StreamEnd other = this;

    StreamEnd(VoterMachine machine) {
      this.machine = machine;
    }

    void attach() {
      link.bind(this);
      link.handTo(machine
          .voting()
          .attach(
              new PeerIdentity(other.machine.id, 1, remote(), new Seed(remote(), 1), 1 << 20, true),
              link,
              this));
    }

    void arrive(Runnable event) {
      arriving.add(event);
      machine.after(1 + random.nextInt(5), () -> arriving.remove().run());
    }

    @Override
    public void send(PeerFrame frame) {
      sentFrames++;
      if (!isClosed() && !partitions.contains(List.of(machine, other.machine))) {
        other.arrive(() -> other.link.onFrame(frame));
      }
    }

    private boolean isClosed() {
      return !ends.contains(this);
    }

    @Override
    public void close() {
      other.arrive(() -> other.link.onClosed(null));
    }

    @Override
    public String remote() {
      return other.machine.name;
    }

    @Override
    public void frame(StreamLink same, PeerFrame frame, Runnable handled) {
      throw new AssertionError(frame);
    }

    @Override
    public void closed(StreamLink same, @Nullable Throwable cause) {}
  }
}
