package io.miso.node.replication.outbox;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The functions of which every local change is either with the peer or queued for it. For those, a
 * replica that never joined a state needs no record of what the peer has. Coverage begins when the peer
 * has caught up, and ends with the stream, or when any change is refused or dropped. Pure.
 */
public final class Coverage {
  private enum Stage {
    /** Changes from before the peer wanted the function may not be on disk yet. */
    QUEUING,
    /** All such changes are on disk, so a catch-up that starts now includes them. */
    SAVED,
    COVERED
  }

  /** An uninterrupted period in which a function's changes are queued. */
  private static final class Period {
    private Stage stage = Stage.QUEUING;
  }

  private final Map<String, Period> periods = new HashMap<>();

  /** Notes that the function's changes are being queued. Returns a callback for the next commit, which takes whether it succeeded. */
  public Consumer<Boolean> queuing(String function) {
    Period period = periods.computeIfAbsent(function, same -> new Period());
    return isSaved -> {
      if (isSaved && period.stage == Stage.QUEUING) {
        period.stage = Stage.SAVED;
      }
    };
  }

  /** Notes that a catch-up starts. Returns a callback for its completion. */
  public Runnable catchingUp(String function) {
    Period period = periods.get(function);
    return period == null || period.stage == Stage.QUEUING
        ? () -> {}
        : () -> period.stage = Stage.COVERED;
  }

  public boolean covers(String function) {
    Period period = periods.get(function);
    return period != null && period.stage == Stage.COVERED;
  }

  void end(String function) {
    periods.remove(function);
  }

  public void endIf(Predicate<String> functions) {
    periods.keySet().removeIf(functions);
  }
}
