package io.miso.node.replication.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

final class CurrentReplicationTest {
  @Test
  void everyMethodIsForwarded_soThatNoDefaultApplies() {
    assertThat(CurrentReplication.class.getMethods())
        .filteredOn(Method::isDefault)
        .isEmpty();
  }
}
