package io.miso.node.voting;

import io.miso.grpc.replication.v1.VoterAnnouncement;
import io.miso.grpc.replication.v1.VoterGroup;
import io.miso.grpc.replication.v1.VoterId;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which group a node belongs to. The first node in MISO_VOTERS proposes a group if all named nodes are connected and no connected node knows of one. The
 * group starts once all of them have stored it. A node leaves its group only for that of an operator's reset, so a single surviving disk prevents a second group.
 */
final class Founding {
  private static final Logger LOG = LoggerFactory.getLogger(Founding.class);

  private final VoterScope scope;
  private final VoterDisk disk;
  private final VoterLinks links;
  private final RandomGenerator random;

  Founding(VoterScope scope, VoterDisk disk, VoterLinks links, RandomGenerator random) {
    this.scope = scope;
    this.disk = disk;
    this.links = links;
    this.random = random;
  }

  private VoterGroup group() {
    return disk.current().getGroup();
  }

  /** Takes note of a peer's group. */
  void learn(VoterGroup theirs) {
    if (theirs.getGeneration() > group().getGeneration()) {
      join(theirs);
    } else if (theirs.getId() == group().getId()
        && theirs.getIsConfirmed()
        && !group().getIsConfirmed()) {
      confirm();
    }
  }

  /** Proposes or confirms the group if that is possible now. */
  void advance() {
    if (!disk.current().hasGroup()) {
      if (scope.configured().get(0).equals(scope.name())
          && scope.hasDiscoveredPeers().getAsBoolean()
          && links.all().noneMatch(VoterLink::isAwaited)) {
        propose();
      }
    } else if (!group().getIsConfirmed()
        && group().getFoundersList().stream()
            .map(VoterId::getName)
            .allMatch(this::hasStoredGroup)) {
      confirm();
    }
  }

  private boolean hasStoredGroup(String name) {
    return name.equals(scope.name())
        || links.reachableIn(group()).anyMatch(link -> link.name().equals(name));
  }

  /** Returns the configured names that cannot found a group now. */
  List<String> missing() {
    return scope.configured().stream().filter(name -> founder(name).isEmpty()).toList();
  }

  private Optional<VoterId> founder(String name) {
    if (name.equals(scope.name())) {
      return disk.hasFailed() ? Optional.empty() : Optional.of(disk.current().getSelf());
    }
    return links
        .all()
        .filter(link -> link.name().equals(name) && link.isReachable())
        .map(VoterLink::state)
        .filter(state -> state.hasSelf() && state.getConfiguredList().equals(scope.configured()))
        .map(VoterAnnouncement::getSelf)
        .findFirst();
  }

  /** Proposes a group of the next generation. Returns false if a founder is {@linkplain #missing missing}. */
  boolean propose() {
    List<VoterId> founders =
        scope.configured().stream().flatMap(name -> founder(name).stream()).toList();
    boolean isComplete = founders.size() == scope.configured().size();
    if (isComplete) {
      join(VoterGroup.newBuilder()
          .setId(random.nextLong())
          .setGeneration(group().getGeneration() + 1)
          .addAllFounders(founders)
          .build());
    }
    return isComplete;
  }

  private void join(VoterGroup next) {
    if (disk.current().hasGroup()) {
      LOG.warn("an operator has reset the voters; this node discards their earlier decisions");
    }
    disk.update(record -> record.setGroup(next).clearRaft());
  }

  private void confirm() {
    disk.update(record -> record.setGroup(group().toBuilder().setIsConfirmed(true)));
  }
}
