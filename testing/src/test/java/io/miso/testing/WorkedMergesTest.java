package io.miso.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.LogEntry;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.time.Duration;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The examples of docs/crdts.md. */
final class WorkedMergesTest {
  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(2);

  @Test
  void counters_addUp() {
    PNCounter a = nodes.miso(0, "shop").statefulObject().getPNCounter("likes");
    PNCounter b = nodes.miso(1, "shop").statefulObject().getPNCounter("likes");
    a.add(10);
    nodes.advance(Duration.ofSeconds(1));
    assertThat(b.getValue()).isEqualTo(10);

    nodes.partition(0, 1);
    assertThat(a.add(5)).isEqualTo(15);
    assertThat(b.subtract(2)).isEqualTo(8);

    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    assertThat(a.getValue()).isEqualTo(b.getValue()).isEqualTo(13);
  }

  @Test
  void boundedCounters_spendOnlyTheirRights() {
    partitionAfter(a -> {
      a.getBoundedCounter("stock").add(10);
      a.getBoundedCounter("stock").spread();
    });
    object(0).getBoundedCounter("stock").subtract(4);
    assertThat(object(1).getBoundedCounter("stock").getValue()).isEqualTo(10);
    assertThat(object(1).getBoundedCounter("stock").trySubtract(6)).isFalse();
    object(1).getBoundedCounter("stock").subtract(5);

    assertMerged(each -> assertThat(each.getBoundedCounter("stock").getValue()).isEqualTo(1));
  }

  @Test
  void sets_differInWhetherAnAdditionSurvivesARemoval() {
    partitionAfter(a -> addToSets(a, "milk"));
    object(0).getORSet("or").remove("milk");
    object(0).getRWSet("rw").remove("milk");
    addToSets(object(1), "milk");
    addToSets(object(1), "tea");

    assertMerged(each -> {
      assertThat(each.getORSet("or").getValue()).containsOnly("milk", "tea");
      assertThat(each.getRWSet("rw").getValue()).containsOnly("tea");
    });
  }

  @Test
  void registers_chooseByTheirType() {
    partitionAfter(a -> assignRegisters(a, "5"));
    assignRegisters(object(0), "7");
    nodes.advance(Duration.ofSeconds(1));
    assignRegisters(object(1), "3");

    assertMerged(each -> {
      assertThat(each.getLWWRegister("lww").getValue()).contains("3");
      assertThat(each.getMVRegister("mv").getValue()).containsOnly("3", "7");
      assertThat(each.getMaxRegister("max").getValue()).contains("7");
      assertThat(each.getMinRegister("min").getValue()).contains("3");
    });
  }

  @Test
  void flags_chooseByTheirType() {
    partitionAfter(a -> assignFlags(a, true));
    assignFlags(object(0), false);
    assignFlags(object(1), true);

    assertMerged(each -> {
      assertThat(each.getEWFlag("ew").getValue()).isTrue();
      assertThat(each.getDWFlag("dw").getValue()).isFalse();
    });
  }

  @Test
  void maps_removeOnlyObservedWrites() {
    partitionAfter(a -> {
      item(a, "milk").add(2);
      item(a, "tea").add(1);
    });
    object(0).getORMap("cart").remove("milk");
    item(object(0), "tea").add(1);
    item(object(1), "milk").add(1);
    item(object(1), "tea").add(1);

    assertMerged(each -> {
      assertThat(item(each, "milk").getValue()).isEqualTo(1);
      assertThat(item(each, "tea").getValue()).isEqualTo(3);
    });
  }

  @Test
  void sortedSets_keepConcurrentIncrements() {
    partitionAfter(a -> {
      a.getSortedSet("scores").put("ann", 10);
      a.getSortedSet("scores").put("bob", 10);
    });
    object(0).getSortedSet("scores").put("ann", 50);
    object(0).getSortedSet("scores").remove("bob");
    object(1).getSortedSet("scores").add("ann", 2);
    object(1).getSortedSet("scores").add("bob", 2);

    assertMerged(each -> {
      assertThat(each.getSortedSet("scores").score("ann")).hasValue(52);
      assertThat(each.getSortedSet("scores").score("bob")).hasValue(2);
    });
  }

  @Test
  void lists_keepAllPushes_andPopAnElementTwice() {
    partitionAfter(a -> a.getList("jobs").pushBack("job1"));
    object(0).getList("jobs").pushBack("job2");
    assertThat(object(0).getList("jobs").popFront()).contains("job1");
    nodes.advance(Duration.ofSeconds(1));
    object(1).getList("jobs").pushBack("job3");
    assertThat(object(1).getList("jobs").popFront()).contains("job1");

    assertMerged(each -> assertThat(each.getList("jobs").scan()).containsExactly("job2", "job3"));
  }

  @Test
  void logs_insertLateEntriesByTime() {
    partitionAfter(a -> a.getLog("events").append("ordered"));
    object(0).getLog("events").append("paid");
    nodes.advance(Duration.ofSeconds(1));
    object(1).getLog("events").append("packed");

    assertMerged(each -> assertThat(each.getLog("events").scan())
        .extracting(LogEntry::element)
        .containsExactly("ordered", "paid", "packed"));
  }

  @Test
  void hyperLogLogs_countASharedElementOnce() {
    nodes.partition(0, 1);
    object(0).getHyperLogLog("visitors").add("ann");
    object(0).getHyperLogLog("visitors").add("bob");
    object(1).getHyperLogLog("visitors").add("bob");
    object(1).getHyperLogLog("visitors").add("eve");

    assertMerged(each -> assertThat(each.getHyperLogLog("visitors").count()).isEqualTo(3));
  }

  /** Writes on the first node, and partitions the nodes once both have the writes. */
  private void partitionAfter(Consumer<StatefulObject> writes) {
    object(1).registerServerlessFunction();
    nodes.advance(Duration.ofSeconds(1));
    writes.accept(object(0));
    nodes.advance(Duration.ofSeconds(1));
    nodes.partition(0, 1);
  }

  private void assertMerged(Consumer<StatefulObject> check) {
    nodes.heal();
    nodes.advance(Duration.ofMinutes(1));
    check.accept(object(0));
    check.accept(object(1));
  }

  private StatefulObject object(int node) {
    return nodes.miso(node, "shop").statefulObject();
  }

  private static PNCounter item(StatefulObject object, String name) {
    return object.getORMap("cart").getPNCounter(name);
  }

  private static void addToSets(StatefulObject object, String element) {
    object.getORSet("or").add(element);
    object.getRWSet("rw").add(element);
  }

  private static void assignRegisters(StatefulObject object, String value) {
    object.getLWWRegister("lww").assign(value);
    object.getMVRegister("mv").assign(value);
    object.getMaxRegister("max").assign(value);
    object.getMinRegister("min").assign(value);
  }

  private static void assignFlags(StatefulObject object, boolean value) {
    object.getEWFlag("ew").assign(value);
    object.getDWFlag("dw").assign(value);
  }
}
