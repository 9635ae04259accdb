package io.miso.testing.operator;

import java.util.Set;

/** The keys with a prefix, and the names of the sites that must have them and that may write them. */
record Scope(String function, String prefix, Set<String> readers, Set<String> writers) {
  boolean isReadBy(Machine machine) {
    return readers.contains(machine.site().name());
  }

  boolean isWrittenBy(Machine machine) {
    return writers.contains(machine.site().name());
  }

  /** Returns true if the machine's site shares these keys, but has removed their prefix for now. */
  boolean isSuspendedOn(Machine machine) {
    return readers.size() > 1
        && !machine.site().isRoot()
        && !machine.site().prefixes().contains(prefix);
  }
}
