package io.miso.bench.writers;

/** The kind of servers in a {@link Cluster}. */
sealed interface Product {

  /** MISO daemons, which all take writes. */
  record Daemons(Api api) implements Product {}

  /** A primary with its replicas, started with a program such as {@code valkey-server}. */
  record Baseline(String program) implements Product {}
}
