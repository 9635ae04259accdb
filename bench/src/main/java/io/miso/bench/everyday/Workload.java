package io.miso.bench.everyday;

import java.time.Duration;
import java.util.Locale;

/** A kind of load: how many callers there are, which keys they use, and what they do to a key. */
enum Workload {
  ONE_COUNTER("one counter, 16 callers", Callers.SIXTEEN, Keys.ONE, Action.ADD, 0),
  ONE_CALLER("one counter, one caller", Callers.ONE, Keys.ONE, Action.ADD, 0),
  COUNTERS("many counters, 16 callers", Callers.SIXTEEN, Keys.MANY, Action.ADD, 0),
  SESSIONS("session store, 16 callers", Callers.SIXTEEN, Keys.MANY, Action.READ_OR_ASSIGN, 1_800),
  RATE_LIMITER("rate limiter, 16 callers", Callers.SIXTEEN, Keys.WINDOWED, Action.ADD, 60),
  COUNTERS_PIPELINED("many counters, pipelined", Callers.PIPELINED, Keys.MANY, Action.ADD, 0),
  COUNTERS_TASKS("many counters, 800 asyncio tasks", Callers.TASKS, Keys.MANY, Action.ADD, 0),
  TTL_PIPELINED("counters with a TTL, pipelined", Callers.PIPELINED, Keys.MANY, Action.ADD, 1_800),
  REGISTERS_PIPELINED("registers, pipelined", Callers.PIPELINED, Keys.MANY, Action.ASSIGN, 0),
  OBJECTS_PIPELINED(
      "one object per key, pipelined", Callers.PIPELINED, Keys.OBJECT_PER_KEY, Action.ADD, 0);

  /** Operations in flight in a pipelined workload. */
  static final int IN_FLIGHT = 800;

  /** The value of every register. */
  static final String PAYLOAD = "x".repeat(500);

  enum Callers {
    /** One blocking caller. */
    ONE,
    /** Sixteen blocking callers. */
    SIXTEEN,
    /** One caller with {@link Workload#IN_FLIGHT} operations in flight. */
    PIPELINED,
    /** Like {@link #PIPELINED}, but the Python SDK runs one asyncio task per operation in flight. redis-py still uses a pipeline. */
    TASKS;

    int count() {
      return this == SIXTEEN ? 16 : 1;
    }
  }

  enum Keys {
    ONE,
    /** Random keys, grouped into objects. */
    MANY,
    /** Like {@link #MANY}, but the names change before the TTL has passed. */
    WINDOWED,
    /** Random keys, each in its own object. */
    OBJECT_PER_KEY
  }

  enum Action {
    /** Adds 1 to a counter. */
    ADD,
    /** Assigns the payload to a register. */
    ASSIGN,
    /** Reads a register in half of the operations, and assigns it in the others. */
    READ_OR_ASSIGN
  }

  final String description;
  final Callers callers;
  final Keys keys;
  final Action action;

  /** The TTL that every write sets, or zero for none. */
  final Duration ttl;

  Workload(String description, Callers callers, Keys keys, Action action, int ttlSeconds) {
    this.description = description;
    this.callers = callers;
    this.keys = keys;
    this.action = action;
    this.ttl = Duration.ofSeconds(ttlSeconds);
  }

  /** Returns the name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
