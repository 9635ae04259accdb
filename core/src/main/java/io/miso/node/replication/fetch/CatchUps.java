package io.miso.node.replication.fetch;

import io.miso.grpc.replication.v1.CatchUp;
import io.miso.grpc.replication.v1.PeerFrame;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Establishes on which functions this node has caught up with one peer, and the peer with this node. Only the sender knows what it has
 * yet to deliver, so each node asks the other. The result holds while the stream lasts and the node wants the function.
 */
final class CatchUps {
  /** Requests are repeated, because the peer ignores one that overtakes the membership record. */
  static final long RETRY_MS = 5_000;

  /** A quarter of the smallest frame limit, for three bytes per character. */
  private static final int MAX_FRAME_CHARS = 16 * 1024;

  private static final int ENTRY_CHARS = 8;

  /** A request of the peer. It also covers the data that this node is still receiving on the peer's behalf. */
  private final class Owed {
    private final long request;
    private final long intactSince;
    private @Nullable BooleanSupplier progress;

    private Owed(long request, long intactSince) {
      this.request = request;
      this.intactSince = intactSince;
    }

    private boolean hasArrived(String function) {
      if (progress == null && !link.isRelayingCatchUp(function)) {
        progress = link.progress(function);
      }
      return progress != null && progress.getAsBoolean();
    }
  }

  private final PeerFetches.Link link;
  private final Set<String> caughtUp;

  /** The number of this node's open request for each function. */
  private final Map<String, Long> awaited = new TreeMap<>();

  /** The peer's open requests. Bounded by the functions in its membership record. */
  private final Map<String, Owed> owed = new TreeMap<>();

  private long lastRequest;
  private long retryAtMs;

  /** @param caughtUp receives the functions on which this node has caught up */
  CatchUps(PeerFetches.Link link, Set<String> caughtUp) {
    this.link = link;
    this.caughtUp = caughtUp;
  }

  /** Forgets the other functions, and asks about those that are new. */
  void want(Set<String> functions, long nowMs) {
    caughtUp.retainAll(functions);
    awaited.keySet().retainAll(functions);
    Map<String, Long> added = new TreeMap<>();
    for (String function : functions) {
      if (!caughtUp.contains(function) && !awaited.containsKey(function)) {
        added.put(function, ++lastRequest);
      }
    }
    if (awaited.isEmpty()) {
      retryAtMs = nowMs + RETRY_MS;
    }
    awaited.putAll(added);
    request(added);
  }

  void retry(long nowMs) {
    if (nowMs >= retryAtMs) {
      retryAtMs = nowMs + RETRY_MS;
      request(awaited);
    }
  }

  /** Notes that this node may have missed writes of the peer to some functions. */
  void fellBehind(Predicate<String> functions) {
    caughtUp.removeIf(functions);
    awaited.keySet().removeIf(functions);
  }

  void streamEnded() {
    fellBehind(function -> true);
    owed.clear();
  }

  void confirmed(CatchUp answer) {
    answer.getFunctionsMap().forEach((function, request) -> {
      if (awaited.remove(function, request)) {
        caughtUp.add(function);
        link.caughtUp(function, answer.getIntactSinceOrDefault(function, 0));
      }
    });
  }

  /** Takes a request of the peer. The changes from before the request must be on disk. */
  void requested(CatchUp request) {
    request.getFunctionsMap().forEach((function, number) -> {
      Owed before = owed.get(function);
      if (link.replicates(function) && (before == null || before.request < number)) {
        owed.put(function, new Owed(number, link.intactSince(function)));
      }
    });
    confirm();
  }

  /** Tells the peer on which functions it has caught up since the last call. */
  void confirm() {
    if (owed.isEmpty()) {
      return;
    }
    Map<String, Long> reached = new HashMap<>();
    Map<String, Long> intactSince = new HashMap<>();
    for (Iterator<Map.Entry<String, Owed>> all = owed.entrySet().iterator(); all.hasNext(); ) {
      Map.Entry<String, Owed> each = all.next();
      if (!link.replicates(each.getKey())) {
        all.remove();
      } else if (each.getValue().hasArrived(each.getKey())) {
        reached.put(each.getKey(), each.getValue().request);
        intactSince.put(each.getKey(), each.getValue().intactSince);
        all.remove();
      }
    }
    send(reached, intactSince, part -> PeerFrame.newBuilder().setCaughtUp(part));
  }

  private void request(Map<String, Long> functions) {
    send(functions, Map.of(), part -> PeerFrame.newBuilder().setCatchUpRequest(part));
  }

  private void send(
      Map<String, Long> functions,
      Map<String, Long> intactSince,
      Function<CatchUp.Builder, PeerFrame.Builder> frame) {
    CatchUp.Builder part = CatchUp.newBuilder();
    int chars = 0;
    for (Map.Entry<String, Long> each : functions.entrySet()) {
      part.putFunctions(each.getKey(), each.getValue());
      chars += each.getKey().length() + ENTRY_CHARS;
      long since = intactSince.getOrDefault(each.getKey(), 0L);
      if (since != 0) {
        part.putIntactSince(each.getKey(), since);
        chars += each.getKey().length() + ENTRY_CHARS;
      }
      if (chars >= MAX_FRAME_CHARS) {
        link.send(frame.apply(part).build());
        part = CatchUp.newBuilder();
        chars = 0;
      }
    }
    if (chars > 0) {
      link.send(frame.apply(part).build());
    }
  }
}
