package io.miso.node.engine.loop;

import io.miso.node.identity.NodeClock;

/** The node's time as of the start of the current message, so that an operation reads the system clock only once. */
public final class LoopClock implements NodeClock {
  private final NodeClock node;
  private final NodeClock machine;
  private long machineMs = Long.MIN_VALUE;
  private long millis;
  private long steadyMs;

  public LoopClock(NodeClock node) {
    this.node = node;
    this.machine = node.machine();
  }

  /** Updates the time. Every entry into the event loop calls this. */
  public void tick() {
    long nowMs = machine.millis();
    if (nowMs != machineMs) {
      machineMs = nowMs;
      millis = node.millis();
      steadyMs = node.steadyMillis();
    }
  }

  @Override
  public long millis() {
    return millis;
  }

  @Override
  public long steadyMillis() {
    return steadyMs;
  }
}
