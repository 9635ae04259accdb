package io.miso.node.engine.heap;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The functions that must not grow on a node.
 *
 * @param isFull true if there is any such function
 * @param only their names; empty if it is every function
 */
public record Fullness(boolean isFull, Set<String> only) {
  public static final Fullness NONE = new Fullness(false, Set.of());
  public static final Fullness ALL = new Fullness(true, Set.of());

  /** Longer lists could exceed the smallest frame limit. */
  private static final int MAX_ANNOUNCED_CHARS = 8 * 1024;

  public static Fullness of(Collection<String> functions) {
    return new Fullness(!functions.isEmpty(), Set.copyOf(functions));
  }

  /** Reads the two fields of a peer's frame. */
  public static Fullness announced(boolean isFull, List<String> only) {
    return isFull ? new Fullness(true, Set.copyOf(only)) : NONE;
  }

  /** Returns the names for a frame. With too many, peers treat all functions as full. */
  public List<String> announcedNames() {
    return only.stream().mapToLong(String::length).sum() > MAX_ANNOUNCED_CHARS
        ? List.of()
        : only.stream().sorted().toList();
  }

  public boolean includes(String function) {
    return isFull && (only.isEmpty() || only.contains(function));
  }

  public Fullness and(Fullness other) {
    return equals(ALL) || other.equals(ALL)
        ? ALL
        : of(Stream.concat(only.stream(), other.only.stream()).toList());
  }
}
