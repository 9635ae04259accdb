package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.miso.testing.MisoNodes;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

final class VisitsTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @Test
  void nodesCountTogether_andAloneWhileTheyAreCutOff() {
    Visits here = new Visits(nodes.miso(0, "visits"));
    Visits there = new Visits(nodes.miso(1, "visits"));
    here.visit("/");
    nodes.advance(Duration.ofSeconds(1));
    assertEquals(2, there.visit("/"));

    nodes.partition(0, 1);
    assertEquals(3, there.visit("/"));
    nodes.advance(Duration.ofSeconds(5));
    assertEquals(2, here.visit("/"));

    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    assertEquals(5, here.visit("/"));
  }
}
