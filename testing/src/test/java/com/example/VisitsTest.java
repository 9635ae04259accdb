package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.miso.sdk.PNCounter;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The example of a test in docs/sdk.md. */
final class VisitsTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @Test
  void countsDuringAPartition() {
    PNCounter here = nodes.miso(0, "shop").statefulObject().getPNCounter("visits");
    PNCounter there = nodes.miso(1, "shop").statefulObject().getPNCounter("visits");
    nodes.partition(0, 1);
    assertEquals(1, here.add(1));
    assertEquals(2, there.add(2));

    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    assertEquals(3, here.getValue());
  }
}
