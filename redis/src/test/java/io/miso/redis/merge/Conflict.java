package io.miso.redis.merge;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Two concurrent writes to a key, and their result by the table "How writes merge" in docs/redis.md.
 *
 * @param initial the content that both nodes had, with the given kind and expiry time; empty if the key did not exist
 * @param creator the node that wrote the initial content: 0 for that of the earlier write, 1 for the other
 * @param writes the earlier and the later write
 */
record Conflict(
    String key,
    Kind kind,
    Map<String, Long> initial,
    long expiry,
    int creator,
    List<Write> writes) {

  static Conflict random(Random random) {
    String key = Long.toHexString(random.nextLong());
    Kind kind = randomKind(random);
    boolean exists = random.nextInt(4) > 0;
    Map<String, Long> initial = new LinkedHashMap<>();
    if (exists) {
      initial.put(Kind.FIRST, 1L);
    }
    if (exists && kind != Kind.STRING) {
      initial.put("b", 2L);
    }
    long expiry = exists ? Write.randomExpiry(random) : Write.NO_TTL;
    List<Write> writes =
        List.of(randomWrite(random, kind, exists, 10), randomWrite(random, kind, exists, 200));
    return new Conflict(key, kind, initial, expiry, random.nextInt(2), writes);
  }

  private static Kind randomKind(Random random) {
    return random.nextInt(4) == 0 ? Kind.STRING : Write.oneOf(random, List.of(Kind.values()));
  }

  private static Write randomWrite(Random random, Kind kind, boolean exists, long number) {
    Kind written = random.nextInt(4) == 0 ? randomKind(random) : kind;
    return random.nextInt(3) == 0
        ? Write.replacement(random, written, number)
        : Write.change(random, exists ? kind : written, exists, number);
  }

  List<String> setUp() {
    List<String> commands = new ArrayList<>();
    initial.forEach((element, number) -> commands.add(kind.put(element, number)));
    // Half of the keys without a TTL have never had any expiry state.
    if (expiry != Write.NO_TTL || key.hashCode() % 2 == 0) {
      commands.add(Write.expire(expiry));
    }
    return commands;
  }

  /** Returns true if a value of this kind remains. XDEL records the deleted id, so it keeps a stream even without entries. */
  boolean leaves(Kind of) {
    return !mergedContent(of).isEmpty()
        || (of == Kind.STREAM
            && writesOf(of).stream().anyMatch(write -> write.effect() == Write.Effect.REMOVE));
  }

  /** Removals take only what their node saw, the later assignment wins, and increments are added to the result. */
  Map<String, Long> mergedContent(Kind of) {
    Map<String, Long> content = new LinkedHashMap<>(of == kind ? initial : Map.of());
    for (Write write : writes) {
      switch (write.effect()) {
        case DELETE, REPLACE -> content.clear();
        case REMOVE -> content.remove(write.element());
        case NONE, PUT, INCREMENT -> {}
      }
    }
    writesOf(of).stream()
        .filter(
            write -> write.effect() == Write.Effect.PUT || write.effect() == Write.Effect.REPLACE)
        .forEach(write -> content.put(write.element(), write.number()));
    writesOf(of).stream()
        .filter(write -> write.effect() == Write.Effect.INCREMENT)
        .forEach(write -> content.merge(write.element(), write.number(), Long::sum));
    return content;
  }

  /** The latest of the new expiry times wins. Without one, a write has the TTL that its node saw. */
  long mergedExpiry(Kind of) {
    return writesOf(of).stream()
        .mapToLong(Write::expiry)
        .filter(time -> time != Write.KEEP_TTL)
        .max()
        .orElse(expiry);
  }

  private List<Write> writesOf(Kind of) {
    return writes.stream().filter(write -> write.kind() == of).toList();
  }
}
