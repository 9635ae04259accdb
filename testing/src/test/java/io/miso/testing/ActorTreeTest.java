package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.ActorStatus;
import io.miso.sdk.Batch;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class ActorTreeTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @Test
  void writtenObjects_areActorsWithTheirCrdtsAsChildren_untilTheyAreIdle() {
    nodes.miso(1, "shop");
    Miso miso = nodes.miso(0, "shop");
    for (int user = 0; user < 100; user++) {
      StatefulObject object = miso.statefulObject("user-" + user);
      object.getPNCounter("visits").add(1);
      Batch batch = object.batch();
      batch.getORSet("cart").addAsync("milk");
      batch.apply();
    }

    assertThat(actors("StatefulObjectActor")).hasSize(100).allSatisfy(object -> {
      assertThat(object.getSubject()).startsWith("shop user-");
      assertThat(object.getChildrenList())
          .map(ActorStatus::getSubject)
          .containsExactlyInAnyOrder("PNCounter visits", "ORSet cart");
    });
    assertThat(actors("CrdtActor")).hasSize(200);

    nodes.advance(Duration.ofSeconds(5));
    assertThat(actors("StatefulObjectActor")).isEmpty();
    assertThat(actors("FunctionDiscoveryActor")).hasSize(1);
  }

  private Stream<ActorStatus> actors(String behavior) {
    return flatten(nodes.cluster().await(nodes.cluster().node(0).operations().actors()))
        .filter(actor -> actor.getBehavior().equals(behavior));
  }

  private static Stream<ActorStatus> flatten(ActorStatus actor) {
    return Stream.concat(
        Stream.of(actor), actor.getChildrenList().stream().flatMap(ActorTreeTest::flatten));
  }
}
