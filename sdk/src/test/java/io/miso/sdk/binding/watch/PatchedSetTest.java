package io.miso.sdk.binding.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PatchedSetTest {

  @Test
  void setsThatComeOfEachOther_eachKeepTheirElements() {
    Random random = new Random(7);
    Set<Integer> expected = new HashSet<>();
    PatchedSet<Integer> set = PatchedSet.of(List.of());
    List<Set<Integer>> copies = new ArrayList<>();
    List<PatchedSet<Integer>> sets = new ArrayList<>();
    for (int step = 0; step < 100; step++) {
      Map<Integer, Boolean> changes = new HashMap<>();
      for (int change = 0; change < 100; change++) {
        changes.put(random.nextInt(4_000), random.nextInt(3) > 0);
      }
      changes.forEach((element, isIn) -> {
        if (isIn) {
          expected.add(element);
        } else {
          expected.remove(element);
        }
      });
      set = set.with(changes);
      copies.add(Set.copyOf(expected));
      sets.add(set);
    }

    assertThat(sets).isEqualTo(copies);
    assertThat(List.copyOf(set)).doesNotHaveDuplicates().hasSize(expected.size());
  }
}
