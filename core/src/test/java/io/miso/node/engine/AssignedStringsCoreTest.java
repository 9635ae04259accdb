package io.miso.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Value;
import io.miso.node.engine.types.Edit;
import io.miso.node.operation.ObjectKey;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Which steps need an initial fetch after a blind write of a Redis string. */
final class AssignedStringsCoreTest {
  private static final ObjectKey DATABASE = ObjectKey.database("f", 0);

  private final TestEngine node = new TestEngine("");

  AssignedStringsCoreTest() {
    node.replication.isAlone = false;
    node.replication.isCaughtUp = true;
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
