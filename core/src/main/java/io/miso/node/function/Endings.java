package io.miso.node.function;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks functions that will stop running here once their pending changes are sent. Performs no
 * I/O. Until then a function still runs, and a call to it cancels the ending.
 */
public final class Endings {
  private static final class Ending {
    private final long number;
    private final List<Runnable> waiting = new ArrayList<>();

    private Ending(long number) {
      this.number = number;
    }
  }

  private final Map<String, Ending> open = new HashMap<>();
  private long last;

  public boolean isUnderWay(String function) {
    return open.containsKey(function);
  }

  /** Returns whether the ending with this number is still in progress. */
  public boolean isUnderWay(String function, long number) {
    Ending ending = open.get(function);
    return ending != null && ending.number == number;
  }

  /** Starts ending a function, and returns the number of this ending. */
  public long begin(String function) {
    Ending ending = new Ending(++last);
    open.put(function, ending);
    return ending.number;
  }

  /** Runs the action once no ending of the function is in progress. */
  public void whenOver(String function, Runnable action) {
    Ending ending = open.get(function);
    if (ending == null) {
      action.run();
    } else {
      ending.waiting.add(action);
    }
  }

  /** Completes an ending, because the function has stopped or was used again. */
  public void over(String function) {
    Ending ending = open.remove(function);
    if (ending != null) {
      ending.waiting.forEach(Runnable::run);
    }
  }
}
