package io.miso.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.membership.PeerFinder.Candidate;
import io.miso.node.settings.NodeSettings.Seed;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class SeedFinderTest {

  @Test
  void seeds_areFoundAsTheyAreWritten_eachANodeOfItsOwn() {
    Seed named = new Seed("seed.example", 5001);
    Seed numbered = new Seed("10.0.0.8", 5002);
    SeedFinder finder = new SeedFinder(List.of(named, numbered));

    assertThat(finder.configured()).isTrue();
    assertThat(finder.look())
        .isCompletedWithValue(List.of(
            new Candidate(Optional.empty(), List.of(named)),
            new Candidate(Optional.empty(), List.of(numbered))));
    assertThat(SeedFinder.ofOthers(List.of(named, numbered), numbered).look())
        .isCompletedWithValue(List.of(new Candidate(Optional.empty(), List.of(named))));
  }
}
