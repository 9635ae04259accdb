package io.miso.redis.pubsub;

import io.miso.redis.command.EventClass;
import io.miso.redis.resp.RedisException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;

/**
 * A value of {@code notify-keyspace-events}.
 *
 * @param byKey true if events are published on {@code __keyspace@<db>__:<key>}
 * @param byEvent true if events are published on {@code __keyevent@<db>__:<event>}
 */
record EventSelection(Set<EventClass> classes, boolean byKey, boolean byEvent) {
  /** The classes that the letter A stands for. */
  private static final Set<EventClass> ALL =
      EnumSet.complementOf(EnumSet.of(EventClass.KEY_MISS, EventClass.NEW_KEY));

  /** The order of the letters before K and E. */
  private static final String ORDER = "g$lshzxetdn";

  static EventSelection parse(String letters) {
    Set<EventClass> classes = EnumSet.noneOf(EventClass.class);
    for (int i = 0; i < letters.length(); i++) {
      char letter = letters.charAt(i);
      if (letter == 'A') {
        classes.addAll(ALL);
      } else if (letter != 'K' && letter != 'E') {
        classes.add(classOf(letter));
      }
    }
    return new EventSelection(classes, letters.contains("K"), letters.contains("E"));
  }

  private static EventClass classOf(char letter) {
    return Arrays.stream(EventClass.values())
        .filter(type -> type.letter() == letter)
        .findAny()
        .orElseThrow(
            () -> new RedisException("ERR Invalid event class character. Use 'Ag$lshzxeKEtmdn'."));
  }

  boolean includes(EventClass type) {
    return (byKey || byEvent) && classes.contains(type);
  }

  /** Returns the canonical form, which {@code CONFIG GET} shows. */
  String letters() {
    boolean hasAll = classes.containsAll(ALL);
    StringBuilder letters = new StringBuilder(hasAll ? "A" : "");
    for (int i = 0; i < ORDER.length(); i++) {
      EventClass type = classOf(ORDER.charAt(i));
      if (classes.contains(type) && !(hasAll && ALL.contains(type))) {
        letters.append(type.letter());
      }
    }
    return letters
        + (byKey ? "K" : "")
        + (byEvent ? "E" : "")
        + (classes.contains(EventClass.KEY_MISS) ? "m" : "");
  }
}
