package io.miso.node.engine.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.Value;
import io.miso.node.operation.OperationResult;
import io.miso.node.operation.Question;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The operations whose effect or result depends on the local state: conditional writes, pops of sets, renewals and reversed ranges. */
final class ConditionalOperationsCoreTest {
  private static final Value A = Value.of("a");
  private static final Value B = Value.of("b");
  private static final StepResult TRUE = new StepResult.Flag(true);
  private static final StepResult FALSE = new StepResult.Flag(false);
  private static final Field FIELD = new Field(A, CrdtType.LWW_REGISTER);

  private long nowMs = 1_000;

  private final TestReplica register = replica(CrdtType.LWW_REGISTER);
  private final TestReplica map = replica(CrdtType.OR_MAP);

  @Test
  void declinedAssignment_keepsTheValueAndTheTtl_untilTheyExpire() {
    Update first = new Update.Lasting(new Update.RegisterAssignIfAbsent(A), ttl(100));
    Update second = new Update.Lasting(new Update.RegisterAssignIfAbsent(B), ttl(900));
    assertThat(register.write(first)).isEqualTo(TRUE);
    assertThat(map.write(new Update.MapUpdate(FIELD, first))).isEqualTo(TRUE);

    assertThat(register.write(second)).isEqualTo(FALSE);
    assertThat(map.write(new Update.MapUpdate(FIELD, second))).isEqualTo(FALSE);
    assertThat(register.target.replicated).hasSize(1);
    assertThat(map.target.replicated).hasSize(1);

    nowMs += 100;
    assertThat(register.write(second)).isEqualTo(TRUE);
    assertThat(map.write(new Update.MapUpdate(FIELD, second))).isEqualTo(TRUE);
  }

  @Test
  void set_reportsNewElements_andPopsThemInOrder() {
    for (CrdtType type : List.of(CrdtType.OR_SET, CrdtType.RW_SET)) {
      TestReplica set = replica(type);
      assertThat(set.write(new Update.SetAddNew(B))).isEqualTo(TRUE);
      assertThat(set.write(new Update.SetAddNew(B))).isEqualTo(FALSE);
      set.write(new Update.SetAdd(A));

      assertThat(set.write(new Update.Pop(true))).isEqualTo(new StepResult.Element(B));
      assertThat(set.write(new Update.Pop(true))).isEqualTo(new StepResult.Element(A));
      assertThat(set.write(new Update.Pop(false))).isEqualTo(new StepResult.Element(null));

      Field field = new Field(B, type);
      map.write(new Update.MapUpdate(field, new Update.SetAdd(A)));
      Update pop = new Update.MapUpdate(field, new Update.Pop(false));
      assertThat(map.write(pop)).isEqualTo(new StepResult.Element(A));
      assertThat(map.write(pop)).isEqualTo(new StepResult.Element(null));
    }
  }

  @Test
  void renewal_setsTheTtlOfWhatItReads_butCreatesNothing() {
    Question ofField = new Question(List.of(FIELD), new Question.Whole());
    register.perform(new Step.Renew(Question.WHOLE, ttl(100)));
    map.perform(new Step.Renew(ofField, ttl(100)));
    assertThat(register.target.replicated).isEmpty();
    assertThat(map.target.replicated).isEmpty();
    map.write(new Update.MapUpdate(FIELD, new Update.RegisterAssign(A)));

    assertThat(map.perform(new Step.Renew(ofField, ttl(100)))).isInstanceOf(StepResult.State.class);

    assertThat(map.read(new Question(List.of(FIELD), new Question.End())))
        .isEqualTo(new StepResult.Count(1_100));
    assertThat(map.read(new Question.End())).isEqualTo(new StepResult.Count(0));
  }

  @Test
  void renewalWithAnUnsupportedRead_renewsNothing() {
    register.write(new Update.RegisterAssign(A));

    assertThat(register.perform(
            new Step.Renew(new Question(List.of(), new Question.Count()), ttl(100))))
        .isInstanceOf(StepResult.Refused.class);
    assertThat(register.read(new Question.End())).isEqualTo(new StepResult.Count(0));
  }

  @Test
  void resentRenewal_onlyReads() {
    register.write(new Update.RegisterAssign(A));
    List<Step> renewal = List.of(new Step.Renew(Question.WHOLE, ttl(100)));
    Steps numbered = new Steps(new SessionId(1, 1), 1, 0, renewal);
    SessionRequest inSequence = new SessionRequest(new SessionId(2, 2), 1, 0);
    register.updater.perform(numbered);
    register.updater.perform(renewal, inSequence);
    register.write(ttl(900));

    assertThat(register.updater.perform(numbered)).hasOnlyElementsOfType(StepResult.State.class);
    assertThat(register.updater.perform(renewal, inSequence))
        .hasOnlyElementsOfType(StepResult.State.class);
    assertThat(register.read(new Question.End())).isEqualTo(new StepResult.Count(1_900));
  }

  @Test
  void reversedRange_isPagedByItsLimit_andSkipsRemovedElements() {
    TestReplica set = replica(CrdtType.RW_SET);
    List.of("a", "b1", "b2", "b3", "b4", "c")
        .forEach(element -> set.write(new Update.SetAdd(Value.of(element))));
    set.write(new Update.SetRemove(Value.of("b3")));
    Value b2 = Value.of("b2");

    assertThat(set.read(new Question.Range(null, null, "b", 1_000, true, 2)))
        .isEqualTo(new OperationResult.Range(List.of(Value.of("b4"), b2), b2));
    assertThat(set.read(new Question.Range(null, b2, "b", 1_000, true, 2)))
        .isEqualTo(new OperationResult.Range(List.of(Value.of("b1")), null));
    assertThat(set.read(new Question.Range(b2, null, "", 1_000, false, 1)))
        .isEqualTo(new OperationResult.Range(List.of(b2), Value.of("b4")));
  }

  private TestReplica replica(CrdtType type) {
    return new TestReplica(type, 1, () -> nowMs);
  }

  private static Update.Expire ttl(long ms) {
    return new Update.Expire(ms, true);
  }
}
