package io.miso.node.operation;

import io.miso.crdt.Field;
import io.miso.crdt.Value;
import java.util.List;

/** A test that a batch must pass; see {@link Step.Require}. Later releases may add kinds. */
public sealed interface Condition {
  /** The version of every CRDT without content. */
  String ABSENT_VERSION = "0";

  /** The maximum length of a version. */
  int MAX_VERSION_LENGTH = 64;

  /** Precedes a lock's name in the name of its register. The SDKs use the same text. */
  String LOCK_PREFIX = "miso:lock:";

  /** Precedes a lock's name in the name of its fence, a MaxRegister with the latest token. The SDKs use the same text. */
  String FENCE_PREFIX = "miso:fence:";

  /**
   * The CRDT or map field has no content.
   *
   * @param path the map fields that lead to the value, outermost first; empty for the CRDT itself
   */
  record Absent(List<Field> path) implements Condition {
    public Absent {
      path = List.copyOf(path);
    }
  }

  /**
   * The CRDT or map field has a value.
   *
   * @param value a number, a flag, a register's value, an array for a set, MVRegister, list or log, or an object for a map or sorted set
   */
  record Equal(List<Field> path, Value value) implements Condition {
    public Equal {
      path = List.copyOf(path);
    }
  }

  /** Returns the value that {@link Equal} would compare, as a {@link StepResult.Answer}. Its batch applies nothing. */
  record Preview(List<Field> path) implements Condition {
    public Preview {
      path = List.copyOf(path);
    }
  }

  /** The CRDT has a version that {@link Step.Look#VERSION} returned. */
  record Unchanged(String version) implements Condition {
    public Unchanged {
      if (version.isEmpty() || version.length() > MAX_VERSION_LENGTH) {
        throw new IllegalArgumentException("a version must have 1 to " + MAX_VERSION_LENGTH
            + " characters; pass one that a read returned");
      }
    }
  }

  /** The CRDT, an EWFlag, is absent. The step then enables it, with a TTL in milliseconds. */
  record Once(long ttlMs) implements Condition {
    /** Precedes the id in the name of the flag. The SDKs use the same text. */
    public static final String PREFIX = "miso:once:";

    public Once {
      if (ttlMs < 1) {
        throw new IllegalArgumentException("the TTL of once must be from 1 to 2^63 - 1 ms");
      }
    }
  }

  /** The function has a primary. No retry changes that, so the reason of a refusal is {@link Outcome.Reason#INVALID}. */
  record Primary() implements Condition {}
}
