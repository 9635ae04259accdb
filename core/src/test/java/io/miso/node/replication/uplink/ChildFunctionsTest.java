package io.miso.node.replication.uplink;

import static io.miso.node.replication.uplink.ChildFunctions.MIN_COUNTED_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.GCounter;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ChildFunctionsTest {
  private final ChildFunctions functions = new ChildFunctions();

  private boolean admit(String site, long nowMs, String... used) {
    return functions.admit(site, Set.of(used), 2, "stored"::equals, nowMs);
  }

  @Test
  void function_countsForItsSite_untilItIsNeitherUsedNorStored() {
    assertThat(admit("a", 0, "stored", "empty")).isTrue();

    assertThat(admit("a", 1, "third")).isFalse();
    assertThat(admit("b", 1, "third")).isTrue();
    assertThat(admit("a", MIN_COUNTED_MS, "third", "fourth")).isFalse();
    assertThat(admit("a", MIN_COUNTED_MS, "third")).isTrue();
    assertThat(admit("a", MIN_COUNTED_MS, "stored")).isTrue();
  }

  @Test
  void edit_isRemembered_forAsLongAsItsFunctionCounts() {
    assertThat(admit("a", 0, "pos")).isTrue();
    functions.changed("a", "pos", GCounter.empty(), writer -> false);
    assertThat(functions.appendOnly("a", List.of("pos"))).isEmpty();

    assertThat(admit("a", MIN_COUNTED_MS, "other")).isTrue();
    assertThat(functions.appendOnly("a", List.of("pos"))).containsExactly("pos");
  }
}
