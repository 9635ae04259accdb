package io.miso.node.membership;

import io.miso.node.settings.NodeSettings.DiscoveryMethod;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A finder that returns the configured seeds. */
public final class SeedFinder implements PeerFinder {
  private final List<Candidate> candidates;

  public SeedFinder(List<Seed> seeds) {
    this.candidates = seeds.stream()
        .map(seed -> new Candidate(Optional.empty(), List.of(seed)))
        .toList();
  }

  /**
   * Creates a finder without this node's own address, since all nodes may share one seed list.
   * Dialling would detect that address too, but takes seconds on a cold JVM.
   */
  public static SeedFinder ofOthers(List<Seed> seeds, Seed own) {
    return new SeedFinder(seeds.stream().filter(seed -> !seed.equals(own)).toList());
  }

  @Override
  public String name() {
    return DiscoveryMethod.CONFIG.name();
  }

  @Override
  public boolean configured() {
    return true;
  }

  @Override
  public CompletionStage<List<Candidate>> look() {
    return CompletableFuture.completedFuture(candidates);
  }
}
