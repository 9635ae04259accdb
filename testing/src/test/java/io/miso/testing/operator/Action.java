package io.miso.testing.operator;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** The kinds of action of the {@link Operator}. */
enum Action {
  PARTITION,
  RESTART,
  PAUSE,
  /** Moves the primary, without force. */
  MOVE,
  BACKUP,
  RESTORE,
  ROLLBACK,
  CLONE,
  WIPE,
  /** Keeps a node offline until its peers or its parent remove it. */
  REMOVAL,
  /** Removes a prefix from a shop, and adds it again. */
  PREFIXES;

  /** Parses names that commas separate. The empty text stands for all kinds. */
  static List<Action> parse(String names) {
    return names.isEmpty()
        ? List.of(values())
        : Arrays.stream(names.toUpperCase(Locale.ROOT).split(",", -1))
            .map(Action::valueOf)
            .toList();
  }

  boolean appliesTo(Topology topology) {
    return switch (this) {
      case MOVE -> topology.hasPrimary();
      case PREFIXES -> topology.hasShops();
      default -> true;
    };
  }
}
