package io.miso.redis.net;

import io.miso.node.operation.ReplyGate;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The gates for which a connection's output waits. Positions count the bytes of all its output. */
final class HeldReplies {
  /** The estimated heap usage of a hold, with its action in the gate. */
  private static final int HOLD_BYTES = 128;

  private static final class Hold {
    private final ReplyGate gate;
    private final long from;
    private final long inputPosition;

    /** Null until the gate has answered. */
    private volatile @Nullable Boolean isAnswerable;

    private Hold(ReplyGate gate, long from, long inputPosition) {
      this.gate = gate;
      this.from = from;
      this.inputPosition = inputPosition;
    }
  }

  private final Deque<Hold> holds = new ArrayDeque<>(0);

  /** The last holds, whose gates have not been asked yet. */
  private final List<Hold> unasked = new ArrayList<>(0);

  /** Makes the output from a position on wait for a gate. */
  void add(ReplyGate gate, long from, long inputPosition) {
    for (int i = 0; i < unasked.size(); i++) {
      if (unasked.get(i).gate.equals(gate)) {
        return;
      }
    }
    Hold hold = new Hold(gate, from, inputPosition);
    holds.add(hold);
    unasked.add(hold);
  }

  /** Asks the gates of the new holds. The action runs on any thread, after each answer. */
  void ask(Runnable answered) {
    for (Hold hold : unasked) {
      hold.gate.whenAnswerable(isAnswerable -> {
        hold.isAnswerable = isAnswerable;
        answered.run();
      });
    }
    unasked.clear();
  }

  /** Ends the first holds whose gates have opened. Returns the gate of the next one if it has failed, and otherwise null. */
  @Nullable
  ReplyGate release() {
    for (Hold first = holds.peek(); first != null; first = holds.peek()) {
      Boolean isAnswerable = first.isAnswerable;
      if (isAnswerable == null) {
        return null;
      }
      if (!isAnswerable) {
        return first.gate;
      }
      holds.remove();
    }
    return null;
  }

  boolean isEmpty() {
    return holds.isEmpty();
  }

  /** Returns the position of the first byte that is held. There must be a hold. */
  long from() {
    return holds.element().from;
  }

  /** Returns how much input the connection has consumed since its oldest hold. */
  long unconfirmedInput(long inputPosition) {
    return holds.isEmpty() ? 0 : inputPosition - holds.element().inputPosition;
  }

  long heapBytes() {
    return (long) HOLD_BYTES * holds.size();
  }

  void clear() {
    holds.clear();
    unasked.clear();
  }
}
