package io.miso.node.membership.rejoin;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReturnCoreTest {
  private static final PNCounter FIVE =
      PNCounter.empty().add(new ReplicaId(1, 1, 1), 5).state();
  private static final CrdtKey ONE = key("f", "one");
  private static final CrdtKey TWO = key("f", "two");
  private static final CrdtKey ELSEWHERE = key("g", "one");

  private final Recorded effects = new Recorded();

  @Test
  void whatOthersHave_isJoined_andTheRestExported_onceAllAreAsked() {
    Return core = core(Map.of(ONE, FIVE, TWO, FIVE, ELSEWHERE, FIVE));
    core.begin();
    assertThat(effects.asked).containsExactlyInAnyOrder(ONE.object(), ELSEWHERE.object());

    core.answered(ONE.object(), 0, (key, state) -> key.equals(ONE));
    core.joined(ONE);
    assertThat(effects.exports).as("one object is not asked for yet").isEmpty();
    core.answered(ELSEWHERE.object(), 2, (key, state) -> false);

    assertThat(effects.joins).containsExactly(ONE);
    assertThat(effects.exports).hasSize(1);
    assertThat(effects.exports.get(0)).containsOnlyKeys(TWO, ELSEWHERE);
    core.exported();
    assertThat(effects.outcomes).containsExactly(new Return.Outcome(1, 2, 2));
  }

  @Test
  void nothingIsOver_beforeWhatIsJoinedIsSaidToBe() {
    Return core = core(Map.of(ONE, FIVE));
    core.begin();
    core.answered(ONE.object(), 0, (key, state) -> true);
    assertThat(effects.outcomes).isEmpty();

    core.joined(ONE);

    assertThat(effects.exports).isEmpty();
    assertThat(effects.outcomes).containsExactly(new Return.Outcome(1, 0, 0));
  }

  @Test
  void whatADeletionLeft_isJoinedWhereOthersHaveIt_andExportedByNobody() {
    Crdt<?> deleted = FIVE.delete().state();
    Return core = core(Map.of(ONE, deleted, TWO, deleted));
    core.begin();

    core.answered(ONE.object(), 0, (key, state) -> key.equals(ONE));
    core.joined(ONE);

    assertThat(effects.exports).isEmpty();
    assertThat(effects.outcomes).containsExactly(new Return.Outcome(1, 0, 0));
  }

  @Test
  void fileThatCannotBeWritten_isTriedAgain_withAllThatItWasToHold() {
    Return core = core(Map.of(ONE, FIVE));
    core.begin();
    core.answered(ONE.object(), 0, (key, state) -> false);
    core.notExported();
    assertThat(effects.later).isOne();

    core.again();

    assertThat(effects.exports).hasSize(2);
    assertThat(effects.exports.get(1)).containsOnlyKeys(ONE);
    core.exported();
    assertThat(effects.outcomes).containsExactly(new Return.Outcome(0, 1, 0));
  }

  @Test
  void nodeThatLeaves_exportsWhatIsWaiting_beingAskedFor_orNotKnownToBeJoined() {
    Map<CrdtKey, Crdt<?>> many = new LinkedHashMap<>();
    for (int i = 0; i < 20; i++) {
      many.put(key("f" + i, "one"), FIVE);
    }
    Return core = core(many);
    core.begin();
    assertThat(effects.asked).as("a few at a time").hasSize(8);
    core.answered(effects.asked.get(0), 0, (key, state) -> true);

    core.leaving();
    core.answered(effects.asked.get(1), 0, (key, state) -> true);
    core.joined(effects.joins.get(0));

    assertThat(effects.exports).hasSize(1);
    assertThat(effects.exports.get(0)).hasSize(20);
    assertThat(effects.joins).hasSize(1);
  }

  @Test
  void nodeThatHeldNothing_isDoneAtOnce() {
    core(Map.of()).begin();

    assertThat(effects.outcomes).containsExactly(new Return.Outcome(0, 0, 0));
  }

  private Return core(Map<CrdtKey, Crdt<?>> held) {
    return new Return(held, effects);
  }

  private static CrdtKey key(String function, String name) {
    return new CrdtKey(ObjectKey.defaultOf(function), name, CrdtType.PNCOUNTER);
  }

  private static final class Recorded implements Return.Effects {
    final List<ObjectKey> asked = new ArrayList<>();
    final List<CrdtKey> joins = new ArrayList<>();
    final List<Map<CrdtKey, Crdt<?>>> exports = new ArrayList<>();
    final List<Return.Outcome> outcomes = new ArrayList<>();
    int later;

    @Override
    public void ask(ObjectKey object) {
      asked.add(object);
    }

    @Override
    public void join(CrdtKey key, Crdt<?> state) {
      joins.add(key);
    }

    @Override
    public void export(Map<CrdtKey, Crdt<?>> states) {
      exports.add(Map.copyOf(states));
    }

    @Override
    public void tryLater() {
      later++;
    }

    @Override
    public void over(Return.Outcome outcome) {
      outcomes.add(outcome);
    }
  }
}
