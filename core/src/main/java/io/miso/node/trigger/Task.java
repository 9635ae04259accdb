package io.miso.node.trigger;

import io.miso.crdt.Dot;
import org.jspecify.annotations.Nullable;

/** A key that the delivering node is working on. It is ready, waiting, or in an {@link Attempt}, so a key never has two requests in flight. */
final class Task {
  final Key key;

  /** Orders the tasks that are due at the same time. */
  final long sequence;

  boolean isLog;
  Since since;

  /** The changes that the last read may not have seen. */
  Since later = Since.NEVER;

  /** The maximum size of a request with this key. Failures halve it, which isolates a bad event. */
  int maxEvents = Integer.MAX_VALUE;

  /** The failures that determine the backoff. */
  int failures;

  /** How often the receiver has rejected the next event alone. */
  int rejections;

  /** Empty unless the last attempt has failed. */
  String error = "";

  long pending = 1;
  long dueMs;

  @Nullable
  Dot gap;

  long gapSinceMs;

  Task(ChangedKeys.Change change, long sequence) {
    this.key = change.key();
    this.isLog = change.isLog();
    this.since = change.since();
    this.sequence = sequence;
  }

  boolean isFailing() {
    return !error.isEmpty();
  }
}
