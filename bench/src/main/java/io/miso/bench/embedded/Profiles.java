package io.miso.bench.embedded;

import org.jspecify.annotations.Nullable;

/** One JVM's access to a replicated store with a profile per user. Thread-safe. */
interface Profiles {
  String HOST = "127.0.0.1";

  /** Returns true once writes reach the other JVM. */
  boolean hasPeer();

  @Nullable
  String get(String user);

  void put(String user, String profile);
}
