package io.miso.node.replication.rights;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.identity.NodeId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class RemoteNodesTest {
  private static final NodeId HUB = new NodeId(1, 1);

  private final RemoteNodes nodes = new RemoteNodes();

  @Test
  void keepersOfLongFunctionNames_areLimitedBySize() {
    String name = "f".repeat(300_000);

    IntStream.range(0, 10).forEach(i -> nodes.setKeeper(HUB, name + i, true));

    assertThat(IntStream.range(0, 10).filter(i -> nodes.isKeeper(HUB, name + i)))
        .containsExactly(7, 8, 9);
  }

  @Test
  void repeatedReports_displaceNoKeeper() {
    String name = "f".repeat(300_000);
    nodes.setKeeper(HUB, "shop", true);

    IntStream.range(0, 30).forEach(i -> nodes.setKeeper(HUB, name, i % 3 > 0));

    assertThat(nodes.isKeeper(HUB, "shop")).isTrue();
  }
}
