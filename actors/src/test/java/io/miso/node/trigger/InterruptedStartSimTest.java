package io.miso.node.trigger;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

/** The node that has added a trigger ends before it has recorded the older data. */
final class InterruptedStartSimTest {
  @Test
  void stoppingNode_recordsTheOlderDataFirst() {
    try (Chain chain = new Chain(2, 0)) {
      // A node that has just started waits for absent peers.
      chain.pass(30_000);
      addAfterOlderData(chain);
      chain.stop(0);
      chain.append(1, "sales", 1);
      chain.pass(8_000);
      assertOnlyNewEntries(chain, "3");
    }
  }

  @Test
  void crashedNode_continues_andItsPeerWaits() {
    try (Chain chain = new Chain(2, 0)) {
      addAfterOlderData(chain);
      chain.crash(0);
      chain.append(1, "sales", 1);
      chain.pass(15_000);
      chain.start(0);
      chain.pass(10_000);
      assertOnlyNewEntries(chain, "3");
    }
  }

  @Test
  void logThatChangesBeforeTheScan_keepsItsOlderEntriesAfterACrash() {
    try (Chain chain = new Chain(2, 0)) {
      writeOlderData(chain);
      // The absent peer delays the scan.
      chain.crash(1);
      chain.stop(0);
      Map<String, Object> settings = chain.hubWith(Map.of(
          "miso.triggers.definitions.sales",
          Map.of(
              "function",
              Chain.FUNCTION,
              "objects",
              "till",
              "url",
              "http://127.0.0.1/",
              "secret",
              Chain.SECRET,
              "consume",
              true)));
      chain.cluster.restart(0, settings);
      chain.append(0, "sales", 1);
      chain.pass(2_000);
      assertStarting(chain);
      chain.crash(0);
      chain.cluster.restart(0, settings);
      chain.append(0, "sales", 1);
      chain.start(1);
      chain.pass(15_000);
      assertOnlyNewEntries(chain, "3", "4");
    }
  }

  @Test
  void writesJustBeforeACrash_areNotTakenForOlderData() {
    try (Chain chain = new Chain(1, 0)) {
      addAfterOlderData(chain);
      chain.append(0, "quiet", 1);
      chain.append(0, "busy", 1);
      chain.count(0, "visits");
      assertStarting(chain);
      chain.crash(0);
      chain.start(0);
      chain.append(0, "busy", 1);
      chain.awaitEntries("quiet");
      chain.awaitEntries("busy");
      assertThat(chain.receiver.values("visits")).containsExactly("2");
      assertThat(chain.receiver.of("sales")).isEmpty();
    }
  }

  @Test
  void nodeThatNeverReturns_onlyDelaysTheTrigger() {
    try (Chain chain = new Chain(2, 0)) {
      addAfterOlderData(chain);
      chain.crash(0);
      chain.append(1, "later", 1);
      chain.awaitEntries("later");
    }
  }

  private static void writeOlderData(Chain chain) {
    chain.append(0, "sales", 3);
    chain.count(0, "visits");
    chain.pass(2_000);
  }

  private static void addAfterOlderData(Chain chain) {
    writeOlderData(chain);
    chain.add(Chain.spec().setConsume(true));
    assertStarting(chain);
  }

  private static void assertStarting(Chain chain) {
    assertThat(chain.triggers(0).get(0).getState()).isEqualTo("starting");
  }

  private static void assertOnlyNewEntries(Chain chain, String... values) {
    assertThat(chain.receiver.accepted).extracting(Receiver.Seen::value).containsExactly(values);
    assertThat(chain.length(1, "sales")).isEqualTo(3);
  }
}
