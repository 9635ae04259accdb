package io.miso.node.function;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.function.Connections.Gap;
import io.miso.node.identity.NodeId;
import io.miso.node.settings.NodeSettings;
import io.miso.node.site.SiteNames;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Chooses the functions that this node keeps in order to pass their changes on (docs/adr/0047-sites.md). */
final class ForwardedFunctions {
  private ForwardedFunctions() {}

  static Set<String> of(NodeSettings.Site settings, FunctionView view, Connections connections) {
    Set<String> kept = new TreeSet<>();
    view.sites().children().forEach(child -> kept.addAll(child.functions()));
    if (!settings.uplinks().isEmpty()) {
      kept.addAll(settings.functions());
      NeighbourSite parent = view.sites().get(SiteNames.PARENT);
      if (parent != null) {
        // The parent has taken these from the site's certificate.
        kept.addAll(parent.grant().functions());
      }
      view.rows().values().stream()
          .flatMap(row -> row.getFunctionsList().stream())
          .filter(entry -> entry.getRuns() || entry.getHolds())
          .forEach(entry -> kept.add(entry.getFunction()));
    }
    for (Gap gap : connections.lastingGaps()) {
      sharedAcross(gap, view).stream()
          .filter(function -> needsRelay(function, gap.one(), gap.other(), view, connections))
          .forEach(kept::add);
    }
    return kept;
  }

  /**
   * One of the nodes may only keep a function, or only hold replicas that await tombstones and a handover. If both could, relays would keep it for each other
   * forever.
   */
  private static Set<String> sharedAcross(Gap gap, FunctionView view) {
    Set<String> shared = new TreeSet<>(neededBy(gap.one(), view));
    shared.addAll(neededBy(gap.other(), view));
    shared.removeIf(
        function -> !view.holdingPeers(function).containsAll(List.of(gap.one(), gap.other())));
    return shared;
  }

  /** Returns the functions that a node runs, or keeps as a gateway. */
  private static Set<String> neededBy(NodeId node, FunctionView view) {
    FunctionRow row = view.row(node);
    return row != null && row.getHasUplinks() ? view.wantedBy(node) : view.runBy(node);
  }

  /** Only runners count as relays. If keepers did, two nodes could both stop keeping at the same time. */
  private static boolean needsRelay(
      String function, NodeId one, NodeId other, FunctionView view, Connections connections) {
    return view.interestedPeers(function).stream()
            .noneMatch(
                node -> view.runs(node, function) && connections.reachesBoth(node, one, other))
        && mayKeep(view.row(view.self()), function)
        && connections.isRelay(one, other, node -> mayKeep(view.row(node), function));
  }

  private static boolean mayKeep(@Nullable FunctionRow row, String function) {
    return row == null || !row.getWitnessedList().contains(function);
  }
}
