package io.miso.node.replication.antientropy;

import io.miso.grpc.replication.v1.FunctionEntry;
import io.miso.grpc.replication.v1.FunctionRow;
import io.miso.node.function.FunctionView;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Derives from their membership records which functions this node and a peer replicate to each
 * other. A peer gets no updates of a function that it does not want. Pure.
 */
final class Sharing {
  private FunctionRow own;
  private Set<String> wantedHere;
  private Set<String> wantedThere = Set.of();
  private Set<String> onlyHeldThere = Set.of();
  private Set<String> emptyThere = Set.of();
  private boolean peerKnown;

  Sharing(FunctionRow own) {
    this.own = own;
    this.wantedHere = FunctionView.wantedIn(own);
  }

  void own(FunctionRow row) {
    own = row;
    wantedHere = FunctionView.wantedIn(row);
  }

  void peer(FunctionRow row) {
    peerKnown = true;
    wantedThere = FunctionView.wantedIn(row);
    emptyThere = row.getFunctionsList().stream()
        .filter(entry -> !entry.getHolds())
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toSet());
    onlyHeldThere = row.getFunctionsList().stream()
        .filter(entry -> entry.getHolds() && !FunctionView.wants(entry))
        .map(FunctionEntry::getFunction)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Forgets which functions the peer wants, until its next membership record arrives. */
  void peerUnknown() {
    peerKnown = false;
    wantedThere = Set.of();
    onlyHeldThere = Set.of();
    emptyThere = Set.of();
  }

  /** Returns true if the peer reports that it has no replica of the function. */
  boolean isEmptyThere(String function) {
    return emptyThere.contains(function);
  }

  /** Returns true if it is known which functions the peer wants. */
  boolean isPeerKnown() {
    return peerKnown;
  }

  /** Whether the peer is known not to want updates of the function. */
  boolean unwantedThere(String function) {
    return peerKnown && !wantedThere.contains(function);
  }

  /** Whether the peer wants updates of the function. */
  boolean wantedThere(String function) {
    return wantedThere.contains(function);
  }

  /** Returns true if the peer wants the function and this node does not. */
  boolean offers(String function) {
    return !wantedHere.contains(function) && wantedThere.contains(function);
  }

  /**
   * Returns the sorted functions that the peer holds but does not want. It gets only their
   * tombstones.
   */
  Set<String> onlyHeldThere() {
    return onlyHeldThere;
  }

  /** Returns the sorted functions that both nodes want. Their replicas are compared. */
  Set<String> compared() {
    Set<String> both = new TreeSet<>(wantedHere);
    both.retainAll(wantedThere);
    return both;
  }

  /**
   * Returns the sorted functions that this node holds and only the peer wants. The peer is sent the
   * replicas that it is not known to have.
   */
  Set<String> offered() {
    Set<String> offered = new TreeSet<>();
    for (FunctionEntry entry : own.getFunctionsList()) {
      String function = entry.getFunction();
      if (entry.getHolds() && offers(function)) {
        offered.add(function);
      }
    }
    return offered;
  }
}
