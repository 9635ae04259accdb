package io.miso.node.replication.uplink;

import static io.miso.node.replication.uplink.ChildFunctions.MIN_COUNTED_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.GCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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

  @ParameterizedTest
  @CsvSource({"true, false, true", "true, true, false", "false, false, false"})
  void scanOfTheParentsOwnData_isNoEdit(boolean isFull, boolean isOfChild, boolean isAppendOnly) {
    GCounter state = GCounter.empty().add(new ReplicaId(1, 1, 1), 3).state();
    CrdtKey key = new CrdtKey(new ObjectKey("pos", "shop"), "price", state.type());
    assertThat(admit("shop", 0, "pos")).isTrue();

    functions.received("shop", List.of(new Incoming(key, state, isFull)), writer -> isOfChild);

    assertThat(functions.appendOnly("shop", List.of("pos"))).hasSize(isAppendOnly ? 1 : 0);
  }
}
