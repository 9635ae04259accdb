package io.miso.node.recovery;

import io.miso.grpc.replication.v1.KnownHistory;
import io.miso.grpc.replication.v1.KnownPosition;
import io.miso.grpc.replication.v1.Recollection;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.operation.CrdtKey;
import io.miso.node.site.Grant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How much of this node's data one neighbour has had, according to its {@link Recollection}. Immutable. */
final class Coverage {
  /** One position of the neighbour, under the present id and grant or under earlier ones. */
  private record Claim(
      @Nullable Grant grant,
      long scope,
      boolean isOfPresentId,
      long epoch,
      Lineage.Overlap overlap) {}

  private final Map<String, List<Claim>> claims = new TreeMap<>();

  /** The claims that only prove deliveries. They cause no review, and no scan continues from them. */
  private final Map<String, List<Claim>> proofs = new TreeMap<>();

  private final long scope;
  private final long forkedIn;
  private final boolean isSuperseded;
  private boolean knowsPresentId;
  private boolean knowsFormerId;
  private boolean isOnlyInherited;

  /**
   * Interprets a recollection.
   *
   * @param scope that of the stream
   * @param grants the grant of each scope that this node knows
   */
  Coverage(Recollection theirs, Lineage lineage, long scope, Map<Long, Grant> grants) {
    this.scope = scope;
    long fork = 0;
    boolean superseded = false;
    for (KnownHistory history : theirs.getHistoriesList()) {
      boolean isPresent = history.getNodeId().equals(lineage.id().toBytes());
      boolean isKnown = history.getStartsCount() + history.getPositionsCount() > 0;
      knowsPresentId |= isKnown && isPresent;
      knowsFormerId |= isKnown && !isPresent;
      if (isPresent) {
        fork = Math.max(fork, lineage.forkedIn(history.getStartsList()));
        superseded |= lineage.isSupersededBy(history.getStartsList());
      }
      for (KnownPosition position : history.getPositionsList()) {
        Lineage.Overlap overlap = lineage.overlap(position, history.getStartsList());
        superseded |= isPresent && lineage.isSupersededBy(position);
        Grant grant = grants.get(position.getScope());

        boolean predatesRollback =
            overlap.forkedIn() != 0 || position.getEpoch() < lineage.stored().getRolledBackIn();
        // Only a child knows its earlier grants, and says which values they include.
        if (grant != null || scope != 0) {
          (grant != null || predatesRollback ? claims : proofs)
              .computeIfAbsent(position.getFunction(), same -> new ArrayList<>())
              .add(new Claim(
                  grant,
                  position.getScope(),
                  isPresent,
                  position.getEpoch(),
                  unlessDropped(overlap, position)));
        }
        fork = Math.max(fork, isPresent ? overlap.forkedIn() : 0);
        isOnlyInherited |= isPresent
            && position.getScope() == scope
            && !overlap.isProven()
            && history.getStartsList().stream()
                .noneMatch(start -> start.getIncarnation() == position.getEpoch());
      }
    }
    this.forkedIn = fork;
    this.isSuperseded = superseded;
    theirs.getAbandonedList().forEach(history -> addAbandoned(history, lineage, grants));
  }

  private void addAbandoned(KnownHistory history, Lineage lineage, Map<Long, Grant> grants) {
    for (KnownPosition position : history.getPositionsList()) {
      Lineage.Overlap overlap =
          unlessDropped(lineage.overlap(position, history.getStartsList()), position);
      // A machine that was cloned with its memory shares the present start, but not its commits.
      if (overlap.isProven() && position.getEpoch() != lineage.presentStart().getIncarnation()) {
        proofs
            .computeIfAbsent(position.getFunction(), same -> new ArrayList<>())
            .add(new Claim(
                grants.get(position.getScope()),
                position.getScope(),
                false,
                position.getEpoch(),
                overlap));
      }
    }
  }

  /** If the other version of the directory dropped data after the two diverged, its later commits did not include that data. */
  private static Lineage.Overlap unlessDropped(Lineage.Overlap overlap, KnownPosition position) {
    return overlap.covered() < position.getCovered() && position.getDropped() > overlap.covered()
        ? new Lineage.Overlap(ChangeNumbers.NONE, true, overlap.forkedIn())
        : overlap;
  }

  /** See {@link Lineage.Overlap#forkedIn}. */
  long forkedIn() {
    return forkedIn;
  }

  /** See {@link Lineage#isSupersededBy}. */
  boolean isSuperseded() {
    return isSuperseded;
  }

  /** Returns true if a position is unproven because the neighbour has it from a third node, and was not told its start. */
  boolean isOnlyInherited() {
    return isOnlyInherited;
  }

  boolean knowsPresentId() {
    return knowsPresentId;
  }

  boolean knowsFormerId() {
    return knowsFormerId;
  }

  /** Returns true if the neighbour has had data of this directory only under ids that the directory does not know as its own. */
  boolean knowsOnlySuccessor() {
    return !knowsPresentId && !knowsFormerId && !proofs.isEmpty();
  }

  Set<String> functions() {
    return claims.keySet();
  }

  /** Returns true if the neighbour's position in a function is from this directory as it is now, under its present id, and under the present grant or one that was only narrowed since. It has then kept every tombstone for it. */
  boolean isCurrent(String function, long rolledBackIn, Set<Long> narrowedScopes) {
    return of(function)
        .anyMatch(claim -> claim.isOfPresentId()
            && (claim.scope() == scope || narrowedScopes.contains(claim.scope()))
            && claim.epoch() >= rolledBackIn
            && claim.overlap().forkedIn() == 0);
  }

  /**
   * Returns a number such that the neighbour has had the state that a key had at it.
   *
   * @param acknowledged an unproven overlap counts only up to this number, so that it never covers an undelivered write
   * @param sharedSince the unknown scopes that the neighbour says include the key
   */
  long covered(CrdtKey key, long acknowledged, List<Long> sharedSince) {
    String function = key.object().function();
    List<Claim> granted = Stream.concat(
            of(function), proofs.getOrDefault(function, List.of()).stream())
        .filter(claim -> claim.grant() == null
            ? sharedSince.contains(claim.scope())
            : claim.grant().mayRead(key))
        .toList();
    return Math.max(
        highest(granted.stream().filter(claim -> claim.overlap().isProven())),
        Math.min(acknowledged, highest(granted.stream())));
  }

  /** Returns the number from which a scan of a function can continue. */
  long proven(String function) {
    return highest(
        of(function).filter(claim -> claim.scope() == scope && claim.overlap().isProven()));
  }

  private Stream<Claim> of(String function) {
    return claims.getOrDefault(function, List.of()).stream();
  }

  private static long highest(Stream<Claim> claims) {
    return claims.mapToLong(claim -> claim.overlap().covered()).max().orElse(ChangeNumbers.NONE);
  }
}
