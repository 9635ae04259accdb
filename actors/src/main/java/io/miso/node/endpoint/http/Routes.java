package io.miso.node.endpoint.http;

import io.miso.crdt.CrdtType;
import io.miso.node.identity.NodeClock;
import io.miso.node.settings.LimitCounts;
import io.miso.node.settings.Names;
import io.miso.node.settings.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The table of all routes that concern a function's data. */
final class Routes {
  private static final int TYPE_SEGMENT = 2;
  private static final int OPERATION_SEGMENT = 4;

  private final List<Route> all = new ArrayList<>();

  Routes(NodeSettings settings, Names names, Watches watches, NodeClock clock, LimitCounts limits) {
    Deliveries deliveries = new Deliveries(settings.defaultSyncTimeout());
    Responses responses = new Responses(settings.limits().requestBytes(), limits);
    int maxBatch = settings.sessions().unanswered();
    all.addAll(new CrdtRoutes(names, deliveries, responses, clock).routes());
    all.add(new BatchRoute(maxBatch, names, deliveries, responses, clock).route());
    all.addAll(new ObjectRoutes(deliveries).routes());
    all.addAll(new LockRoutes(names).routes());
    all.addAll(watches.routes());
    all.addAll(new QueryRoutes(names, responses, watches).routes());
  }

  List<Route> all() {
    return List.copyOf(all);
  }

  /**
   * Returns the routes of all methods for the path after {@code /v1}.
   *
   * @throws Problem if there is none
   */
  List<Route> at(List<String> segments) {
    List<Route> found = find(segments);
    if (found.isEmpty()) {
      throw new Problem(ProblemType.NOT_FOUND, hint(segments));
    }
    return found;
  }

  /** Like {@link #at}, but the result may be empty. */
  List<Route> find(List<String> segments) {
    return all.stream().filter(route -> route.matches(segments)).toList();
  }

  private static String hint(List<String> segments) {
    boolean isCrdtPath =
        segments.size() == OPERATION_SEGMENT || segments.size() == OPERATION_SEGMENT + 1;
    if (!isCrdtPath || segments.contains("")) {
      return "no such route; a CRDT is at /v1/{function}/{object}/{type}/{name}, the default object"
          + " is '-', and " + OpenApi.PATH + " lists all routes";
    }
    if (segments.get(TYPE_SEGMENT).equals("Lock")) {
      return "no such route; a lock has the operations acquire, renew and release";
    }
    Optional<CrdtType> type = Types.find(segments.get(TYPE_SEGMENT));
    return type.isEmpty()
        ? Types.unknown(segments.get(TYPE_SEGMENT))
        : CrdtOperations.unknown(type.get(), segments.get(OPERATION_SEGMENT));
  }
}
