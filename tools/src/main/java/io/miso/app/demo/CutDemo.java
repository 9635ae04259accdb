package io.miso.app.demo;

import io.miso.app.child.Relay;
import io.miso.app.demo.Cluster.Member;
import io.miso.app.demo.Cluster.Ports;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.UserFailure;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;

/**
 * Shows two nodes that are partitioned, accept writes on both sides, and converge when the
 * partition heals. Each advertises the address of a relay in this process, which therefore controls
 * all traffic between them.
 */
record CutDemo(Progress progress, boolean withRedis) {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  /** Five times the usual replication delay. */
  private static final Duration APART = Duration.ofSeconds(1);

  private static final String NODES = "127.0.0.1";

  /** The shared counter, as a client of one node sees it. */
  interface Counter extends AutoCloseable {
    void add(long amount);

    long value();

    @Override
    void close();
  }

  /**
   * Runs the demo on an empty cluster.
   *
   * @throws UserFailure if the nodes do not converge in time
   */
  List<Member> play(Cluster cluster) {
    progress.line(
        withRedis
            ? "Two nodes with Redis ports. A client of each counts with INCRBY total, and reads with GET total"
            : "Two nodes, a function on each, and one counter that both add to");
    String told = otherLoopback();
    Ports first = cluster.startDaemon(1, told, "", withRedis);
    try (Relay toFirst = relay(told, first.grpc())) {
      Ports second =
          cluster.startDaemon(2, told, new Address(told, first.grpc()).toString(), withRedis);
      try (Relay toSecond = relay(told, second.grpc());
          Counter here = counter(first);
          Counter there = counter(second)) {
        play(List.of(toFirst, toSecond), here, there);
      }
    } catch (IOException e) {
      throw new UserFailure("cannot set up the relay between the nodes: " + e.getMessage(), e);
    }
    return List.of();
  }

  private void play(List<Relay> ways, Counter here, Counter there) {
    progress.line("");
    progress.line("                                            node-1  node-2");
    here.add(1);
    there.add(1);
    awaitBoth(here, there, 2);
    show("connected: each adds 1", here, there);

    ways.forEach(Relay::closeOff);
    here.add(10);
    there.add(100);
    if (Stopwatch.await(APART, () -> here.value() != 12 || there.value() != 102)) {
      throw new UserFailure("a change crossed the network partition");
    }
    show("partition: node-1 adds 10, node-2 adds 100", here, there);

    ways.forEach(Relay::open);
    Stopwatch watch = Stopwatch.start();
    awaitBoth(here, there, 112);
    show("connected again, " + Progress.seconds(watch.elapsed()) + " later", here, there);
  }

  private void show(String what, Counter here, Counter there) {
    progress.line("  %-42s%6d  %6d".formatted(what, here.value(), there.value()));
  }

  private static void awaitBoth(Counter here, Counter there, long value) {
    if (!Stopwatch.await(LIMIT, () -> here.value() == value && there.value() == value)) {
      throw new UserFailure("after " + LIMIT.toSeconds() + " s the nodes have " + here.value()
          + " and " + there.value() + ", not " + value);
    }
  }

  private Counter counter(Ports node) {
    Address address = new Address(NODES, node.clients());
    return withRedis ? new RedisCounter(address) : new SdkCounter(address);
  }

  private static Relay relay(String host, int port) throws IOException {
    return new Relay(InetAddress.getByName(host), port, port);
  }

  /** Returns a second loopback address, on which no node listens. macOS has only one for IPv4. */
  private static String otherLoopback() {
    for (String host : List.of("127.0.0.2", "::1")) {
      try (ServerSocket tried = new ServerSocket(0, 1, InetAddress.getByName(host))) {
        return tried.getInetAddress().getHostAddress();
      } catch (IOException e) {
        // Try the next address.
      }
    }
    throw new UserFailure("this machine has no second loopback address (127.0.0.2 or ::1)");
  }
}
