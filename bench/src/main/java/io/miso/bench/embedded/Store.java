package io.miso.bench.embedded;

import io.miso.bench.comparison.Directories;
import io.miso.bench.comparison.HazelcastMembers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The stores that {@link UsersBenchmark} compares. */
enum Store {
  MISO("MISO"),
  MISO_READS("MISO in restore mode `reads`"),
  MISO_STORAGE("MISO with storage"),
  IMAP("Hazelcast `IMap`"),
  DDATA("Akka Distributed Data");

  final String label;

  Store(String label) {
    this.label = label;
  }

  /** Starts a node in this process. The first node is its own seed. */
  Profiles start(int port, int seedPort) throws IOException {
    return switch (this) {
      case MISO -> new MisoProfiles(port, seedPort, Map.of());
      case MISO_READS -> new MisoProfiles(port, seedPort, Map.of("MISO_RESTORE_MODE", "reads"));
      case MISO_STORAGE ->
        new MisoProfiles(
            port, seedPort, Map.of("MISO_DATA_DIR", Directories.create().toString()));
      case IMAP -> new HazelcastProfiles(port, seedPort);
      case DDATA -> new DistributedProfiles(port, seedPort);
    };
  }

  /** Returns only options that grant access. An application's JVM has none of a daemon's tuning. */
  List<String> jvmOptions() {
    List<String> options = new ArrayList<>();
    if (this == IMAP) {
      options.addAll(HazelcastMembers.JVM_OPTIONS);
    }
    if (Runtime.version().feature() >= 24) {
      options.add("--sun-misc-unsafe-memory-access=allow");
      options.add("--enable-native-access=ALL-UNNAMED");
    }
    return options;
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
