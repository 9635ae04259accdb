package io.miso.testing.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watchable;
import io.miso.testing.MisoNodes;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node overwrites a part of a value, and forwards a peer's state with the old part before its own change has left. A reader never misses that part. */
final class ForwardedStatesSimTest {
  private static final int SENDER = 0;
  private static final int READER = 1;
  private static final int FORWARDER = 2;

  @RegisterExtension
  final MisoNodes nodes = MisoNodes.of(3);

  private interface Write {
    void to(StatefulObject object, String part, long number);
  }

  @Test
  void aDocument_keepsItsMember() {
    var seen = watched(object -> object.getDocument("value"), (object, part, number) -> {
      object.getDocument("value").setDefault(Map.of());
      object.getDocument("value").set("/" + part, number);
    });
    assertThat(seen).allSatisfy(value -> assertThat(value.orElseThrow()).containsKeys("x", "y"));
  }

  @Test
  void aMap_keepsItsField() {
    var seen = watched(
        object -> object.getORMap("value").getLWWRegister("x"),
        (object, part, number) ->
            object.getORMap("value").getLWWRegister(part).assign("value " + number));
    assertThat(seen).allSatisfy(value -> assertThat(value).isPresent());
  }

  @Test
  void aSet_keepsItsElement() {
    var seen = watched(
        object -> object.getORSet("value"),
        (object, part, number) -> object.getORSet("value").add(part));
    assertThat(seen).allSatisfy(value -> assertThat(value).containsOnly("x", "y"));
  }

  @Test
  void aSortedSet_keepsItsMember() {
    var seen = watched(
        object -> object.getSortedSet("value"),
        (object, part, number) -> object.getSortedSet("value").put(part, (double) number));
    assertThat(seen).allSatisfy(value -> assertThat(value.items()).hasSize(2));
  }

  private StatefulObject object(int node) {
    return nodes.miso(node, "fleet").statefulObject("device");
  }

  private <V> List<V> watched(Function<StatefulObject, Watchable<V>> value, Write write) {
    List.of(SENDER, READER, FORWARDER).forEach(this::object);
    nodes.advance(Duration.ofSeconds(2));
    nodes.crash(FORWARDER);
    write.to(object(SENDER), "x", 1);
    write.to(object(SENDER), "y", 1);
    nodes.advance(Duration.ofSeconds(2));
    List<V> seen = new CopyOnWriteArrayList<>();
    value.apply(object(READER)).watch(seen::add);

    // After its restart, the forwarder gets the sender's whole state.
    nodes.partition(SENDER, READER);
    nodes.partition(SENDER, FORWARDER);
    nodes.advance(Duration.ofSeconds(6));
    nodes.restart(FORWARDER);
    object(FORWARDER).list();
    nodes.advance(Duration.ofMillis(500));
    nodes.heal();
    write.to(object(SENDER), "y", 2);
    write.to(object(FORWARDER), "x", 2);
    nodes.advance(Duration.ofSeconds(4));
    assertThat(seen).isNotEmpty();
    return seen;
  }
}
