package io.miso.node.trigger;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.operation.GlobPattern;
import io.miso.node.operation.KeyNames;
import io.miso.node.operation.ObjectKey;
import io.miso.node.site.Prefixes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that a trigger selects. Immutable. */
final class Selection {
  final String function;
  private final GlobPattern names;
  private final String namePrefix;

  /** Null for the Redis databases. */
  private final @Nullable GlobPattern objects;

  Selection(TriggerSpec spec) {
    this.function = spec.getFunction();
    this.names = pattern(spec.getKeys().isEmpty() ? "*" : spec.getKeys());
    this.namePrefix = new String(names.prefix(), UTF_8);
    this.objects = spec.getObjects().isEmpty() ? null : pattern(spec.getObjects());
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
}
