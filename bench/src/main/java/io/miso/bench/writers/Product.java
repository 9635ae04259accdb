package io.miso.bench.writers;

import io.miso.bench.comparison.Checkout;
import io.miso.bench.comparison.RedisServer;
import java.util.ArrayList;
import java.util.List;

/** The kind of servers in a {@link Cluster}. */
sealed interface Product {

  /** MISO daemons, which all take writes. */
  record Daemons(Checkout checkout, Api api, boolean hasCertificates) implements Product {}

  /** A primary with its replicas, started with a program such as {@code valkey-server}. */
  record Baseline(String program) implements Product {
    List<String> primaryOptions() {
      return program.equals(RedisServer.KVROCKS)
          ? List.of()
          : List.of("--appendonly", "yes", "--repl-diskless-sync-delay", "0");
    }

    List<String> replicaOptions(int primaryPort) {
      List<String> options = new ArrayList<>(primaryOptions());
      options.addAll(
          program.equals(RedisServer.KVROCKS)
              ? List.of("--slaveof", "127.0.0.1 " + primaryPort)
              : List.of("--replicaof", "127.0.0.1", Integer.toString(primaryPort)));
      return options;
    }
  }
}
