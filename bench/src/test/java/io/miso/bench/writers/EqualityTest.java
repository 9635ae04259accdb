package io.miso.bench.writers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class EqualityTest {
  /** Returns its entry for any key that is read, as a node does that fetches from a peer. */
  private record Node(Set<String> keys, String value, long expiresAtMs) implements Contents {
    @Override
    public Map<String, Entry> read(List<String> wanted) {
      return wanted.stream()
          .collect(Collectors.toMap(key -> key, key -> new Entry(value, expiresAtMs)));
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
    assertThat(Equality.check(List.of(node, empty), () -> 100)).isEmpty();
  }
}
