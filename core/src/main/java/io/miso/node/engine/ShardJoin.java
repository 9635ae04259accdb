package io.miso.node.engine;

import io.miso.node.engine.loop.Countdowns;
import io.miso.node.engine.object.JoinReport;
import io.miso.node.engine.object.Shard;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One shard's part of the states in a peer's frame. It joins them object by object. */
final class ShardJoin {

  /** Small objects share a task up to this many states, so that local calls run in between. */
  private static final int MAX_GROUPED = 64;

  private final Shard shard;
  private final Map<ObjectKey, List<Incoming>> byObject = new LinkedHashMap<>();

  ShardJoin(Shard shard) {
    this.shard = shard;
  }

  void add(Incoming state) {
    byObject.computeIfAbsent(state.key().object(), object -> new ArrayList<>(1)).add(state);
  }

  /** Hands the states to the shard's loop. The callbacks are those of {@link Engine#join}. */
  void start(JoinReport report, Runnable joined) {
    Runnable next = Countdowns.of(byObject.size(), joined);
    List<List<Incoming>> group = new ArrayList<>();
    int states = 0;
    for (List<Incoming> ofObject : byObject.values()) {
      if (states > 0 && states + ofObject.size() > MAX_GROUPED) {
        submit(group, report, next);
        group = new ArrayList<>();
        states = 0;
      }
      group.add(ofObject);
      states += ofObject.size();
    }
    submit(group, report, next);
  }

  /** A group is one object, or several with at most {@link #MAX_GROUPED} states. */
  private void submit(List<List<Incoming>> group, JoinReport report, Runnable joined) {
    shard.tell(() -> {
      for (List<Incoming> states : group) {
        Shard.route(
            shard.open(states.get(0).key().object()),
            object -> object.join(states, report, joined));
      }
    });
  }
}
