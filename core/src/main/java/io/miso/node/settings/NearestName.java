package io.miso.node.settings;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.stream.IntStream;

/** Finds the valid name that a mistyped one resembles most. */
final class NearestName {
  /** Bounds the work for a key that is really a misplaced value. */
  private static final int MAX_COMPARED = 100;

  private NearestName() {}

  /** @param names not empty; of equally near ones, the first wins */
  static String of(String typed, Collection<String> names) {
    String start = typed.substring(0, Math.min(typed.length(), MAX_COMPARED));
    return Collections.min(names, Comparator.comparingInt(name -> editDistance(start, name)));
  }

  static int editDistance(String one, String other) {
    int[] previous = IntStream.rangeClosed(0, other.length()).toArray();
    for (int i = 1; i <= one.length(); i++) {
      int[] current = new int[previous.length];
      current[0] = i;
      for (int j = 1; j < current.length; j++) {
        int replaced = previous[j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
      }
      previous = current;
    }
    return previous[other.length()];
  }
}
