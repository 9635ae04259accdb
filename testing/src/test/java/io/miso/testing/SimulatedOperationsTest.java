package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.BoundedCounter;
import io.miso.sdk.LWWRegister;
import io.miso.sdk.ScoredMember;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The operations that depend on virtual time or on a partition. */
final class SimulatedOperationsTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(3);

  @Test
  void remainingTtl_followsVirtualTime() {
    LWWRegister<String> login = object(0).getLWWRegister("login");
    login.assign("ann");
    assertThat(login.getAndRenew(Duration.ofSeconds(60))).contains("ann");

    nodes.advance(Duration.ofSeconds(20));

    assertThat(login.ttl().orElseThrow()).isBetween(Duration.ofSeconds(39), Duration.ofSeconds(40));
  }

  @Test
  void isolatedNode_sellsItsShare_andItsScoresAddUpAfterwards() {
    for (int node = 0; node < 3; node++) {
      object(node).registerServerlessFunction();
    }
    nodes.advance(Duration.ofSeconds(5));
    BoundedCounter stock = object(0).getBoundedCounter("stock");
    stock.add(90);
    assertThat(stock.spread()).isEqualTo(30);
    nodes.advance(Duration.ofSeconds(5));

    nodes.isolate(2);
    assertThat(object(2).getBoundedCounter("stock").subtract(30)).isEqualTo(60);
    object(2).getSortedSet("sales").add("ann", 30);
    object(0).getSortedSet("sales").add("ann", 1);
    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));

    assertThat(stock.getValue()).isEqualTo(60);
    assertThat(object(1).getSortedSet("sales").top(1))
        .containsExactly(new ScoredMember<>("ann", 31));
  }

  private StatefulObject object(int node) {
    return nodes.miso(node, "shop").statefulObject();
  }
}
