package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import io.miso.sdk.MisoException.ConditionFailed.Kind;
import java.util.List;

/** A test that a batch must pass, corresponding to {@code Condition} in the session protocol. */
public sealed interface Condition {
  /** Precedes the id in the name of the flag of {@link Once}. All SDKs and the HTTP API use the same prefixes. */
  String ONCE_PREFIX = "miso:once:";

  /** Precedes a lock's name in the name of the register that has its owner. */
  String LOCK_PREFIX = "miso:lock:";

  /** Precedes a lock's name in the name of the register with its latest fencing token. */
  String FENCE_PREFIX = "miso:fence:";

  /** Returns true if a CRDT belongs to a lock or to {@link Once}, so that the TTL of its object does not apply. */
  static boolean keepsOwnTtl(String name) {
    return name.startsWith(ONCE_PREFIX)
        || name.startsWith(LOCK_PREFIX)
        || name.startsWith(FENCE_PREFIX);
  }

  /** The CRDT or map field has no content. */
  record Absent(List<Op.Field> path) implements Condition {}

  /** The CRDT or map field has a value. */
  record Equal(List<Op.Field> path, Element value) implements Condition {}

  /** Returns the value that {@link Equal} would compare, or {@link OpResult.Done} if it would be refused. Its batch applies nothing. */
  record Preview(List<Op.Field> path) implements Condition {}

  /** The CRDT has a version. */
  record Unchanged(String version) implements Condition {
    private static final int MAX_LENGTH = 64;

    public Unchanged {
      if (version.isEmpty() || version.length() > MAX_LENGTH) {
        throw new MisoException.InvalidRequest(
            "version",
            "version: must have 1 to " + MAX_LENGTH + " characters; pass one that a read returned");
      }
    }
  }

  /** The CRDT, an EWFlag, is absent. The batch then enables it with a TTL. */
  record Once(long ttlMs) implements Condition {}

  /** The function has a primary. */
  record Primary() implements Condition {}

  /** Returns the error for the node's refusal of this condition on a CRDT. */
  default MisoException failure(CrdtRef crdt, String message) {
    String name = crdt.name();
    if (this instanceof Once) {
      String id = name.substring(ONCE_PREFIX.length());
      return failure(Kind.ONCE, id, "once '" + id + "': " + message);
    }
    if (this instanceof Equal && name.startsWith(LOCK_PREFIX)) {
      String lock = name.substring(LOCK_PREFIX.length());
      return failure(Kind.HELD, lock, "lock '" + lock + "': condition failed: the lease has ended");
    }
    Kind kind =
        this instanceof Absent ? Kind.ABSENT : this instanceof Equal ? Kind.EQUAL : Kind.UNCHANGED;
    List<Op.Field> path = this instanceof Absent absent
        ? absent.path()
        : this instanceof Equal equal ? equal.path() : List.of();
    StringBuilder place = new StringBuilder(crdt.kind().label() + " '" + name + "'");
    path.forEach(field -> place.append(" / ").append(field.key()));
    return failure(kind, name, place + ": " + message);
  }

  private static MisoException failure(Kind kind, String name, String message) {
    return new MisoException.ConditionFailed(kind, name, message + "; the batch was not applied");
  }
}
