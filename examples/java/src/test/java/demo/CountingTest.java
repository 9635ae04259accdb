package demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.miso.sdk.Miso;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class CountingTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @Test
  void countsOnBothSidesOfAPartition() {
    Miso first = nodes.miso(0, "counting");
    Miso second = nodes.miso(1, "counting");
    nodes.partition(0, 1);
    assertEquals(100, Counting.add(first, 100));
    assertEquals(20, Counting.add(second, 20));

    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    assertEquals(121, Counting.add(first, 1));
  }
}
