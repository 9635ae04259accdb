package io.miso.node.replication.exchange;

import io.miso.node.identity.NodeId;
import io.miso.node.replication.outbox.PeerTraffic.PeerEvents.Restored;
import java.time.Duration;
import java.util.List;

/**
 * One restore: pure. Asks every reachable holder at once and is over after the first full state, the last answer or the deadline. A state that
 * comes later is joined all the same, by whoever talks to the peer.
 */
public final class Restore {

  /** What follows from an input; called while it is handled, in order. */
  public interface Effects {

    /** Has {@link #deadlinePassed} called, unless the restore is over before. */
    void startDeadline(Duration timeout);

    /** Asks one holder; ends with {@link #answered} or {@link #unreachable}. */
    void ask(NodeId holder);

    /** Whoever waits may go on. Called once. */
    void proceed();

    /** Is called instead of {@link #proceed} after a timeout, or if no holder answered. */
    default void proceedUnanswered() {
      proceed();
    }
  }

  private final Duration timeout;
  private final Effects effects;
  private int open;
  private Restored result = Restored.NOTHING;
  private boolean anyAnswer;
  private boolean over;

  public Restore(Duration timeout, Effects effects) {
    this.timeout = timeout;
    this.effects = effects;
  }

  /** The first look for peers is over: these can be asked. */
  public void begin(List<NodeId> holders) {
    open = holders.size();
    if (holders.isEmpty()) {
      end();
    } else {
      effects.startDeadline(timeout);
      holders.forEach(effects::ask);
    }
  }

  /** A holder answered, and what it sent is joined. */
  public void answered(boolean hadFullState) {
    open--;
    anyAnswer = true;
    if (hadFullState && !over) {
      result = Restored.FOUND;
    }
    if (hadFullState || open == 0) {
      end();
    }
  }

  /** A holder will not answer. */
  public void unreachable() {
    if (--open == 0) {
      end();
    }
  }

  public void deadlinePassed() {
    if (!over) {
      result = Restored.TIMEOUT;
    }
    end();
  }

  public boolean isOver() {
    return over;
  }

  /** What came of it once it is over. */
  public Restored result() {
    return result;
  }

  private void end() {
    if (!over) {
      over = true;
      if (anyAnswer && result != Restored.TIMEOUT) {
        effects.proceed();
      } else {
        effects.proceedUnanswered();
      }
    }
  }
}
