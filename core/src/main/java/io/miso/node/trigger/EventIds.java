package io.miso.node.trigger;

import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.ReplicaId;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Derives the ids of one key's events from its replicated data. A change to this class makes receivers process repeats after an upgrade. */
final class EventIds {
  private static final int HASH_BYTES = 16;

  private final String path;
  private final Map<ReplicaId, String> writers = new HashMap<>();

  EventIds(String function, Key key) {
    this.path = function.length() + ":" + function + key.receiptName();
  }

  /** A node that was restored from a backup can repeat the id of an entry, but not its dot. */
  String ofEntry(Dot dot) {
    return writers.computeIfAbsent(dot.replica(), writer -> hash(writer + " " + path)) + "-"
        + dot.sequence();
  }

  /**
   * A key expires twice with the same fingerprint if a renewal arrives late, so the id includes the deadline.
   *
   * @param before distinguishes two expiries of which nothing is left
   */
  String ofState(KeyState state, Receipt before) {
    long expiredMs = state.expiredMs() == Deadlines.NEVER ? 0 : state.expiredMs();
    return hash(state.fingerprint() + " "
        + (state.equals(KeyState.PURGED) ? before.fingerprint() : expiredMs) + " " + path);
  }

  /** Returns the id of a request, which stays the same while it has the same events. */
  static String ofRequest(List<Event> events) {
    return events.size() == 1
        ? events.get(0).id()
        : hash(events.stream().map(Event::id).collect(Collectors.joining(" ")));
  }

  private static String hash(String text) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(text.getBytes(StandardCharsets.UTF_8)),
              0,
              HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every Java platform has SHA-256", e);
    }
  }
}
