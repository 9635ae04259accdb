package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ElementListTest {

  private static final ReplicaId A = new ReplicaId(1, 1, 1);
  private static final ReplicaId B = new ReplicaId(2, 1, 1);

  @Test
  void randomEditsOnThreeReplicas_actLikeAnArrayList_andJoinsKeepEveryOrder() {
    String name = "randomEditsOnThreeReplicas_actLikeAnArrayList_andJoinsKeepEveryOrder";
    Cases.forAll(getClass(), name, random -> {
      ElementList[] lists = {ElementList.empty(), ElementList.empty(), ElementList.empty()};
      for (int step = 0; step < 60; step++) {
        int replica = random.nextInt(lists.length);
        List<Value> before = List.copyOf(lists[replica].elements());
        if (random.nextInt(4) == 0) {
          lists[replica] = lists[replica].join(lists[random.nextInt(lists.length)]);
          List<Value> after = lists[replica].elements();
          assertThat(after.stream().filter(before::contains).toList())
              .isEqualTo(before.stream().filter(after::contains).toList());
        } else {
          List<Value> expected = new ArrayList<>(before);
          lists[replica] =
              edit(lists[replica], History.replica(replica), expected, Value.of(step), random);
          assertThat(lists[replica].elements()).isEqualTo(expected);
        }
      }
    });
  }

  /** Makes the same change to a list and to its model. The clocks are arbitrary. */
  private static ElementList edit(
      ElementList list, ReplicaId replica, List<Value> model, Value element, Random random) {
    long clock = random.nextInt(3);
    int choice = random.nextInt(model.isEmpty() ? 2 : 7);
    int index = model.isEmpty() ? 0 : random.nextInt(model.size());
    if (choice < 2) {
      model.add(choice == 0 ? 0 : model.size(), element);
      return (choice == 0
              ? list.pushFirst(replica, clock, element)
              : list.pushLast(replica, clock, element))
          .state();
    }
    if (choice == 2) {
      model.set(index, element);
      return list.set(replica, clock, index, element).state();
    }
    if (choice == 3) {
      model.remove(index);
      return list.remove(replica, index, index + 1).state();
    }
    boolean after = random.nextBoolean();
    model.add(after ? index + 1 : index, element);
    return list.insert(replica, clock, index, after, element).state();
  }

  @Test
  void concurrentPushes_areOrderedByTime() {
    ElementList one = ElementList.empty();
    ElementList other = ElementList.empty();
    for (long time = 1; time <= 4; time += 2) {
      one = one.pushLast(A, time, Value.of(time)).state();
      one = one.pushFirst(A, time, Value.of(-time)).state();
      other = other.pushLast(B, time + 1, Value.of(time + 1)).state();
      other = other.pushFirst(B, time + 1, Value.of(-time - 1)).state();
    }
    assertThat(one.join(other).elements())
        .isEqualTo(LongStream.of(-4, -3, -2, -1, 1, 2, 3, 4).mapToObj(Value::of).toList());
  }

  @Test
  void replacement_winsOverConcurrentRemoval_andTheLaterReplacementWins() {
    ElementList list = ElementList.empty().pushLast(A, 1, Value.of("old")).state();
    ElementList early = list.set(B, 2, 0, Value.of("early")).state();
    assertThat(list.remove(A, 0, 1).state().join(early).elements())
        .containsExactly(Value.of("early"));
    assertThat(list.set(A, 3, 0, Value.of("late")).state().join(early).elements())
        .containsExactly(Value.of("late"));
  }

  @Test
  void manyInsertionsAtOneElement_keepPositionsShort() {
    ElementList list = pair();
    for (int i = 0; i < 2_000; i++) {
      list = list.insert(A, 0, 0, true, Value.of(i)).state();
    }
    for (int i = 0; i < 2_000; i++) {
      list = list.insert(A, 0, list.size() - 1, false, Value.of(i)).state();
    }
    assertThat(list.weight() / list.size()).isLessThan(80);
  }

  @Test
  void splittingTheSameGapForEver_isRefused() {
    assertThatThrownBy(() -> {
          ElementList list = pair();
          while (list.size() < 20_000) {
            list = list.insert(A, 0, (list.size() - 1) / 2, true, Value.of(0)).state();
          }
        })
        .hasMessageContaining("no position is left");
  }

  private static ElementList pair() {
    ElementList first = ElementList.empty().pushLast(A, 1, Value.of("a")).state();
    return first.pushLast(A, 2, Value.of("z")).state();
  }
}
