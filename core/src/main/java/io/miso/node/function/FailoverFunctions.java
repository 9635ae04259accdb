package io.miso.node.function;

import java.util.Set;

/** The functions that have failover, as function discovery reads them for this node's membership record. Thread-safe. */
public interface FailoverFunctions {
  Set<String> names();

  /** Replaces the listener, which must only send a message. */
  void onChange(Runnable listener);
}
