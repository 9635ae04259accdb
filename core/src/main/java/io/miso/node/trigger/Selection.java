package io.miso.node.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.operation.GlobPattern;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The keys that a trigger selects. Immutable. */
final class Selection {
  private static final Pattern SPECIAL = Pattern.compile("[*?\\[\\]\\\\]");

  final String function;
  private final GlobPattern names;
  private final String namePrefix;
  private final String nameGlob;
  private final String objectGlob;

  /** Null for the Redis databases. */
  private final @Nullable GlobPattern objects;

  Selection(TriggerSpec spec) {
    this.function = spec.getFunction();
    this.nameGlob = spec.getKeys().isEmpty() ? "*" : spec.getKeys();
    this.objectGlob = spec.getObjects();
    this.names = pattern(nameGlob);
    this.namePrefix = new String(names.prefix(), UTF_8);
    this.objects = spec.getObjects().isEmpty() ? null : pattern(spec.getObjects());
  }

  static boolean isSame(TriggerSpec one, TriggerSpec other) {
    return one.getFunction().equals(other.getFunction())
        && one.getKeys().equals(other.getKeys())
        && one.getObjects().equals(other.getObjects());
  }

  private static GlobPattern pattern(String text) {
    return new GlobPattern(text.getBytes(UTF_8), false);
  }

  boolean contains(Key key) {
    return contains(key.object(function), key.name());
  }

  boolean contains(ObjectKey object, String name) {
    if (!name.startsWith(namePrefix) && !name.startsWith(KeyNames.ESCAPE)) {
      return false;
    }
    return objects == null
        ? object.isDatabase() && names.matches(KeyNames.bytes(name))
        : !object.isOnDatabaseLoop()
            && !object.isIndexes()
            && objects.matches(object.objectId().getBytes(UTF_8))
            && names.matches(name.getBytes(UTF_8));
  }

  /** Returns the ranges to which a scan can limit itself. */
  Prefixes prefixes() {
    if (objects == null) {
      return Prefixes.ofKeys(List.of(namePrefix));
    }
    String prefix = new String(objects.prefix(), UTF_8);
    // The id of a database does not cover all ids that start with it.
    return new ObjectKey(function, prefix).isDatabase() ? Prefixes.ALL : Prefixes.of(prefix);
  }

  /** Returns false if no key can be in both selections. Of two patterns with wildcards, it compares only the literal beginnings and endings. */
  boolean mayOverlap(Selection other) {
    return function.equals(other.function)
        && objectGlob.isEmpty() == other.objectGlob.isEmpty()
        && mayOverlap(objectGlob, other.objectGlob)
        && mayOverlap(nameGlob, other.nameGlob);
  }

  private static boolean mayOverlap(String one, String other) {
    String[] ours = SPECIAL.split(one, -1);
    String[] theirs = SPECIAL.split(other, -1);
    if (ours.length == 1 || theirs.length == 1) {
      return ours.length == 1
          ? pattern(other).matches(one.getBytes(UTF_8))
          : mayOverlap(other, one);
    }
    String ourEnding = ours[ours.length - 1];
    String theirEnding = theirs[theirs.length - 1];
    return (ours[0].startsWith(theirs[0]) || theirs[0].startsWith(ours[0]))
        && (ourEnding.endsWith(theirEnding) || theirEnding.endsWith(ourEnding));
  }
}
