package io.miso.node.membership;

import io.miso.node.function.FunctionDirectory;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.identity.NodeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether this node can accept a child yet. A node that lacks its site's tombstones would forward the stale data of a child that was offline to
 * sites that have dropped theirs (docs/adr/0047-sites.md). Performs no I/O.
 */
final class ParentReadiness {
  /** @param isBrief true if it ends by itself within seconds */
  record Obstacle(String detail, boolean isBrief) {}

  private final FunctionDirectory directory;
  private final AddressBook book;
  private final FirstRound firstRound;

  ParentReadiness(FunctionDirectory directory, AddressBook book, FirstRound firstRound) {
    this.directory = directory;
    this.book = book;
    this.firstRound = firstRound;
  }

  /**
   * Returns why a child must dial another node or try again later.
   *
   * @param isNew true if the child's site has never reached a parent
   */
  Optional<Obstacle> obstacle(String site, boolean isNew) {
    FunctionView view = directory.view();
    NeighbourSite known = view.sites().get(site);

    if (view.ownRow().getHasSiteTombstones()) {
      return Optional.empty();
    }
    List<NodeId> sources = view.rows().entrySet().stream()
        .filter(row -> row.getValue().getHasSiteTombstones())
        .map(Map.Entry::getKey)
        .toList();
    if (sources.stream().anyMatch(directory.topology().connections()::reaches)) {
      return Optional.of(
          new Obstacle("the parent node is new, and is getting the tombstones from a peer", true));
    }
    if (!firstRound.isOver()) {
      return Optional.of(new Obstacle("the parent node is still looking for its peers", true));
    }
    // A site that has had a parent, and has no record here, was a child of another node.
    boolean hasSource = !sources.isEmpty() || (!isNew && known == null);
    // It waits only for seeds, so that an operator can end the wait.
    return Stream.concat(
            sources.stream().flatMap(node -> book.configuredAddressesOf(node).stream()),
            hasSource ? book.unidentifiedSeeds().stream() : Stream.empty())
        .findFirst()
        .map(seed -> new Obstacle(
            "the parent node is new, and waits for the tombstones of its seed " + seed
                + "; if that node is lost, remove it from MISO_SEEDS",
            false));
  }
}
