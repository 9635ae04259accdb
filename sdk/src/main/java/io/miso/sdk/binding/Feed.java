package io.miso.sdk.binding;

import io.miso.sdk.Element;
import io.miso.sdk.MisoException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The events of a watch, for a single reader. A feed keeps only the latest value of each CRDT, so
 * the backlog of a slow reader is bounded. The same value may be delivered more than once.
 */
public interface Feed {

  /** Returns the next event, or null. After null, the reader is notified of the next event. */
  @Nullable
  Event next();

  /**
   * Cancels the watch. Any thread may call this. It has no effect if the watch has ended or the
   * binding is closed.
   */
  void close();

  /** An event of a watch. */
  sealed interface Event {}

  /**
   * The current value of a CRDT.
   *
   * @param value the result of reading the whole CRDT, or {@link OpResult.Refused}; null if the
   *     CRDT no longer has content
   */
  record Changed(CrdtRef crdt, @Nullable OpResult value) implements Event {}

  /**
   * The changes to a large set, which may repeat earlier changes.
   *
   * @param isBeginning whether the changes are the entire content and replace all earlier events;
   *     true for the first such event, and for the first after a {@link Changed}
   * @param changes for each changed element, whether it is now in the set
   */
  record Differs(CrdtRef crdt, boolean isBeginning, Map<Element, Boolean> changes)
      implements Event {}

  /**
   * The changes to a large map, which may repeat earlier changes.
   *
   * @param isBeginning see {@link Differs}
   * @param changes the whole current value of each changed field, or null if the field has none
   */
  record FieldsDiffer(CrdtRef crdt, boolean isBeginning, Map<Op.Field, @Nullable OpResult> changes)
      implements Event {}

  /** Reports a CRDT whose value cannot be delivered. */
  record Untold(MisoException why) implements Event {}

  /** Sent once, after the initial values of all watched CRDTs. */
  enum Complete implements Event {
    COMPLETE
  }

  /** The last event of a watch that has ended. */
  record Ended(MisoException why) implements Event {}
}
