package io.miso.redis.context;

import io.miso.grpc.replication.v1.FunctionState;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Merges the parameters of a function with a primary with those of peers. The latest change of each parameter wins, so a change survives a takeover and the loss of
 * the primary's disk, and any node can accept it.
 */
public final class SharedParameters {
  private final ServerContext context;
  private final RuntimeConfig config;

  /** The times of the changes, by function and parameter. */
  private final Map<String, Map<String, Long>> times = new HashMap<>();

  SharedParameters(ServerContext context, RuntimeConfig config) {
    this.context = context;
    this.config = config;
  }

  /** Sets a parameter to a canonical value for a client. */
  public void set(String function, String name, String value) {
    if (context.node().primaries().hasPrimary(function)) {
      setTime(function, name, Math.max(context.clock().millis(), time(function, name) + 1));
    }
    config.set(function, name, value);
  }

  /** Sets a parameter to a canonical value from the disk or a peer. The time is 0 if the function had no primary. */
  public void adopt(String function, String name, String value, long timeMs) {
    if (timeMs > 0) {
      setTime(function, name, timeMs);
    }
    config.set(function, name, value);
  }

  /** Takes the newer parameters of a peer. The primary's value wins if the times are equal. */
  public void merge(FunctionState theirs, boolean isFromPrimary) {
    String function = theirs.getFunction();
    for (String name : config.names()) {
      if (theirs.containsParameters(name)) {
        String value = theirs.getParametersOrThrow(name);
        long timeMs = theirs.getParameterTimesOrDefault(name, 0);
        long ownMs = time(function, name);
        if (timeMs > ownMs
            || (timeMs == ownMs && isFromPrimary && !value.equals(config.get(function, name)))) {
          adopt(function, name, value, timeMs);
        }
      }
    }
  }

  /** Returns a function's changed parameters, including those that were changed back. */
  public FunctionState of(String function) {
    FunctionState.Builder state = FunctionState.newBuilder().setFunction(function);
    config.export(state);
    times
        .getOrDefault(function, Map.of())
        .forEach((name, timeMs) ->
            state.putParameters(name, config.get(function, name)).putParameterTimes(name, timeMs));
    return state.build();
  }

  /** Returns the functions that have changed parameters, sorted. */
  public Set<String> functions() {
    Set<String> all = new TreeSet<>(config.functions());
    all.addAll(times.keySet());
    return all;
  }

  private long time(String function, String name) {
    return times.getOrDefault(function, Map.of()).getOrDefault(name, 0L);
  }

  private void setTime(String function, String name, long timeMs) {
    times.computeIfAbsent(function, absent -> new TreeMap<>()).put(name, timeMs);
  }
}
