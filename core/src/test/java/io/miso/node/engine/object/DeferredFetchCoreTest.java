package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.engine.types.Edit;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which steps need an initial fetch after a blind write of a Redis string. */
final class DeferredFetchCoreTest {
  private static final ObjectKey DATABASE = ObjectKey.database("f", 0);

  private TestEngine node = caughtUp("");

  DeferredFetchCoreTest() {

    writeBlindly("assigned", (state, writer) -> state.assign(writer, 1, Value.of("in")));
    writeBlindly("counted", (state, writer) -> state.increment(writer, Value.of(1)));
  }

  @Test
  void assignedString_isReadAndRenewedAtOnce_butItsRemovalWaitsForPeers() {
    assertThat(waits(false, each -> each.read(DATABASE, "assigned"))).isFalse();
    assertThat(waits(true, each -> {
          each.expectRenewal();
          assertThat(each.read(DATABASE, "assigned")).isNotNull();
        }))
        .isFalse();
    assertThat(node.replication.asked).isEmpty();

    assertThat(waits(true, each -> each.delete(DATABASE, "assigned"))).isTrue();
  }

  @Test
  void sumOfIncrements_isFetchedForItsFirstRead() {
    assertThat(waits(false, each -> each.read(DATABASE, "counted"))).isTrue();
  }

  @Test
  void ttlOfACounter_isSetAtOnce_andTheNextReadStillFetches() {
    assertThat(waits(true, each -> setTtl(each, "counted"))).isFalse();
    assertThat(node.replication.asked).isEmpty();

    assertThat(waits(false, each -> each.read(DATABASE, "counted"))).isTrue();
  }

  @Test
  void ttl_inTheTransactionThatCreatesTheKey_needsNoFetch() {
    assertThat(waits(true, each -> {
          each.expect(true, true);
          var unused = each.<CountingRegister>edit(
              DATABASE,
              "new",
              CrdtType.COUNTING_REGISTER,
              (state, writer) -> state.increment(writer, Value.of(1)));
          setTtl(each, "new");
        }))
        .isFalse();

    assertThat(waits(false, each -> each.read(DATABASE, "new"))).isTrue();
  }

  @Test
  void ttlOfAnUnknownKey_waitsForPeers() {
    assertThat(waits(true, each -> setTtl(each, "login"))).isTrue();
  }

  @Test
  void renewalThatReturnsASum_waitsForPeers() {
    assertThat(waits(true, each -> {
          each.expectRenewal();
          var unused = each.read(DATABASE, "counted");
        }))
        .isTrue();
  }

  @Test
  void ttl_onANodeThatIsCatchingUp_waitsForPeers() {
    node.replication.isCaughtUp = false;

    assertThat(waits(true, each -> setTtl(each, "counted"))).isTrue();
  }

  @Test
  void modeNever_asksOnlyWhileTheNodeCatchesUp() {
    node = caughtUp("restore.mode = never");

    assertThat(waits(false, each -> each.read(DATABASE, "read"))).isFalse();
    assertThat(waits(true, each -> each.delete(DATABASE, "deleted"))).isFalse();
    node.replication.isCaughtUp = false;
    assertThat(waits(false, each -> each.read(DATABASE, "later"))).isTrue();
  }

  @Test
  void keyThatIsWrittenAfterAMiss_becomesARecord_andStaysFetched() {
    node.replication.hasTargets = false;
    miss("cached");
    writeBlindly("cached", (state, writer) -> state.assign(writer, 1, Value.of("page")));

    assertIsFetchedRecord("cached");
  }

  @Test
  void keyThatArrivesAfterAMiss_becomesARecord_andStaysFetched() {
    miss("cached");
    node.join(
        string("cached"),
        CountingRegister.empty().increment(TestEngine.PEER, Value.of(1)).state());

    assertIsFetchedRecord("cached");
  }

  @Test
  void miss_isRemembered_afterAnotherTypeHasChangedNothing() {
    miss("absent");
    assertThat(waits(true, each -> setTtl(each, "absent"))).isFalse();

    assertThat(waits(false, each -> each.read(DATABASE, "absent"))).isFalse();
    assertThat(node.replication.asked).hasSize(1);
  }

  @Test
  void transactionAfterAMiss_cannotCreateTwoTypes() {
    miss("name");

    assertThat(waits(true, each -> {
          var unused = each.update(DATABASE, "name", CrdtType.PNCOUNTER, new Update.CounterAdd(1));
          assertThatThrownBy(
                  () -> each.update(DATABASE, "name", CrdtType.GCOUNTER, new Update.CounterAdd(1)))
              .isInstanceOf(TransactionRefusedException.class);
        }))
        .isFalse();
    assertThat(node.value(new CrdtKey(DATABASE, "name", CrdtType.PNCOUNTER))).isEqualTo(1);
  }

  private void miss(String name) {
    assertThat(waits(false, each -> each.read(DATABASE, name))).isTrue();
    node.replication.asked.get(0).proceed().run();
  }

  private void assertIsFetchedRecord(String name) {
    assertThat(node.replica(string(name)).isRecord()).isTrue();
    assertThat(node.replica(string(name)).isFetched()).isTrue();
  }

  private static CrdtKey string(String name) {
    return new CrdtKey(DATABASE, name, CrdtType.COUNTING_REGISTER);
  }

  private static TestEngine caughtUp(String settings) {
    TestEngine engine = new TestEngine(settings);
    engine.replication.isAlone = false;
    engine.replication.isCaughtUp = true;
    return engine;
  }

  private static void setTtl(DatabaseTransaction transaction, String name) {
    transaction.expect(true, false);
    transaction.expectOnlyTtl();
    var unused = transaction.update(
        DATABASE,
        name,
        CrdtType.COUNTING_REGISTER,
        new Update.Expire(transaction.nowMs() + 60_000, false));
  }

  private void writeBlindly(String name, Edit<CountingRegister> edit) {
    assertThat(waits(true, each -> {
          each.expect(true, true);
          var unused = each.edit(DATABASE, name, CrdtType.COUNTING_REGISTER, edit);
        }))
        .isFalse();
  }

  private boolean waits(boolean writes, Consumer<DatabaseTransaction> body) {
    assertThat(node.objects.runner().tryEnter()).isTrue();
    DatabaseTransaction transaction = node.engine.databases().transaction();
    transaction.begin();
    transaction.expect(writes, false);
    try {
      body.accept(transaction);
      transaction.commit();
      return false;
    } catch (NotReadyException e) {
      transaction.close();
      return true;
    } finally {
      node.objects.runner().exit();
    }
  }
}
