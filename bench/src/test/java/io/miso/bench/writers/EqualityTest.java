package io.miso.bench.writers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class EqualityTest {
  /** Returns its entry for any key that is read, as a node does that fetches from a peer. The key {@code kept} has no TTL. */
  private record Node(Set<String> keys, String value, long expiresAtMs) implements Contents {
    @Override
    public Map<String, Entry> read(List<String> wanted) {
      return wanted.stream()
          .collect(Collectors.toMap(
              key -> key, key -> new Entry(value, key.equals("kept") ? NO_TTL : expiresAtMs)));
    }
  }

  private final Node node = new Node(Set.of("k"), "1", 100);
  private final Node empty = new Node(Set.of(), "1", 100);

  @Test
  void equalNodes_returnTheirValues() {
    assertThat(Equality.check(List.of(node, node), () -> 0)).containsExactly("1");
  }

  @Test
  void missingKey_otherValue_andOtherTtl_fail() {
    for (Node other :
        List.of(empty, new Node(Set.of("k"), "2", 100), new Node(Set.of("k"), "1", 101))) {
      assertThatIllegalStateException()
          .isThrownBy(() -> Equality.check(List.of(other, node), () -> 0))
          .withMessageContaining("differ in k");
    }
  }

  @Test
  void keyThatExpiresDuringTheCheck_isLeftOut() {
    Node both = new Node(Set.of("k", "kept"), "1", 100);
    Node one = new Node(Set.of("kept"), "1", 100);

    assertThat(Equality.check(List.of(both, one), () -> 100)).containsExactly("1");
  }

  @Test
  void checkThatComparesNothing_fails() {
    for (Node first : List.of(node, empty)) {
      assertThatIllegalStateException()
          .isThrownBy(() -> Equality.check(List.of(first, empty), () -> 100))
          .withMessageContaining("compared no key");
    }
  }
}
