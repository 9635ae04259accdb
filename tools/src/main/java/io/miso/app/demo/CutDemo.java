package io.miso.app.demo;

import io.miso.app.child.Relay;
import io.miso.app.demo.Cluster.Member;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Two nodes that are cut apart, take changes on both sides, and agree once the cut is over. Each tells the other an address at which a relay of this
 * process listens, so that nothing goes between them that this process does not let through.
 */
record CutDemo(Progress progress) {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Five times as long as a change takes to the other node. */
  private static final Duration APART = Duration.ofSeconds(1);

  private static final String NODES = "127.0.0.1";

  /**
   * Shows it on a cluster that is still empty.
   *
   * @throws UserFailure where the nodes do not agree in time
   */
  List<Member> play(Cluster cluster) {
    progress.line("Two nodes, a function on each, and one counter that both add to");
    String told = otherLoopback();
    int first = Address.parse(cluster.startDaemon(1, told, "")).port();
    try (Relay toFirst = relay(told, first)) {
      int second = Address.parse(cluster.startDaemon(2, told, new Address(told, first).toString()))
          .port();
      try (Relay toSecond = relay(told, second);
          Miso here = function(first);
          Miso there = function(second)) {
        play(List.of(toFirst, toSecond), counter(here), counter(there));
      }
    } catch (IOException e) {
      throw new UserFailure("cannot set up the relay between the nodes: " + e.getMessage(), e);
    }
    return List.of();
  }

  private void play(List<Relay> ways, PNCounter here, PNCounter there) {
    progress.line("");
    progress.line("                                            node-1  node-2");
    here.add(1);
    there.add(1);
    awaitBoth(here, there, 2);
    show("connected: each adds 1", here, there);

    ways.forEach(Relay::closeOff);
    here.add(10);
    there.add(100);
    if (Stopwatch.await(APART, () -> here.getValue() != 12 || there.getValue() != 102)) {
      throw new UserFailure("a change crossed the network partition");
    }
    show("partition: node-1 adds 10, node-2 adds 100", here, there);

    ways.forEach(Relay::open);
    Stopwatch watch = Stopwatch.start();
    awaitBoth(here, there, 112);
    show("connected again, " + Progress.seconds(watch.elapsed()) + " later", here, there);
  }

  private void show(String what, PNCounter here, PNCounter there) {
    progress.line("  %-42s%6d  %6d".formatted(what, here.getValue(), there.getValue()));
  }

  private static void awaitBoth(PNCounter here, PNCounter there, long value) {
    if (!Stopwatch.await(LIMIT, () -> here.getValue() == value && there.getValue() == value)) {
      throw new UserFailure("after " + LIMIT.toSeconds() + " s the nodes have " + here.getValue()
          + " and " + there.getValue() + ", not " + value);
    }
  }

  private static Miso function(int port) {
    return Miso.builder()
        .environment(Map.of())
        .host(NODES)
        .port(port)
        .function("cut")
        .connect();
  }

  private static PNCounter counter(Miso miso) {
    return miso.statefulObject().getPNCounter("total");
  }

  private static Relay relay(String host, int port) throws IOException {
    return new Relay(InetAddress.getByName(host), port, port);
  }

  /** An address of this machine at which no node listens. On macOS loopback has but one of IPv4. */
  private static String otherLoopback() {
    for (String host : List.of("127.0.0.2", "::1")) {
      try (ServerSocket tried = new ServerSocket(0, 1, InetAddress.getByName(host))) {
        return tried.getInetAddress().getHostAddress();
      } catch (IOException e) {
        // Then the next one.
      }
    }
    throw new UserFailure("this machine has no second loopback address (127.0.0.2 or ::1)");
  }
}
