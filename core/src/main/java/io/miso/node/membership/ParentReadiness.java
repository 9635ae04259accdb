package io.miso.node.membership;

import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.function.FunctionView;
import io.miso.node.function.NeighbourSite;
import io.miso.node.membership.PeerFinder.Candidate;
import io.miso.node.settings.NodeSettings.Seed;
import io.miso.node.site.SiteNames;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides whether this node can accept a child yet. A node that lacks its site's tombstones would forward the stale data of a child that was offline to
 * sites that have dropped theirs (docs/adr/0047-sites.md). Performs no I/O.
 */
final class ParentReadiness {
  private final AddressBook book;
  private final FirstRound firstRound;

  /** The latest result of each configured finder. The address book would also have addresses that have left the DNS. */
  private final Map<PeerFinder, List<Candidate>> configured = new LinkedHashMap<>();

  ParentReadiness(AddressBook book, FirstRound firstRound) {
    this.book = book;
    this.firstRound = firstRound;
  }

  void looked(PeerFinder finder, List<Candidate> candidates) {
    if (finder.configured()) {
      configured.put(finder, candidates);
    }
  }

  /**
   * Returns why a child must dial another node or try again later.
   *
   * @param isNew true if the child's site has never reached a parent
   */
  Optional<String> obstacle(FunctionView view, String site, boolean isNew) {
    NeighbourSite known = view.sites().get(site);
    if (known != null
        && known.record().getIsRemoved()
        && view.hasParent()
        && view.sites().get(SiteNames.PARENT) == null) {
      // The child would start over, find none of its data here, and export all of it.
      return Optional.of("the parent node has not reached its own parent yet");
    }
    if (view.ownRow().getHasSiteTombstones()) {
      return Optional.empty();
    }
    if (view.rows().values().stream().anyMatch(FunctionRow::getHasSiteTombstones)) {
      return Optional.of("the parent node is new, and has yet to get the tombstones from a peer");
    }
    if (!firstRound.isOver()) {
      return Optional.of("the parent node is still looking for its peers");
    }
    // A site that has had a parent, and has no record here, was a child of another node.
    return unreachedSeed()
        .filter(seed -> !isNew && known == null)
        .map(seed -> "the parent node is new, and waits for the tombstones of its seed " + seed
            + "; if that node is lost, remove it from MISO_SEEDS");
  }

  private Optional<Seed> unreachedSeed() {
    return configured.values().stream()
        .flatMap(List::stream)
        .map(Candidate::addresses)
        .filter(addresses -> addresses.stream().allMatch(book::isUnidentified))
        .flatMap(List::stream)
        .findFirst();
  }
}
