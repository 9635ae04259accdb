package io.miso.node.storage;

import static io.miso.node.storage.NodeOnStorage.counter;
import static io.miso.node.storage.NodeOnStorage.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.ORSet;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.StoredReplicas;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeNumbersCoreTest {
  private static final CrdtKey A = counter("a");
  private static final CrdtKey B = counter("b");

  private final MemoryDisk disk = new MemoryDisk();
  private NodeOnStorage node;

  ChangeNumbersCoreTest() throws IOException {
    node = new NodeOnStorage(disk.mount());
    node.waitForOfflinePeer();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void numbers_surviveARestart_fromTheJournalOrFromCheckpoints(boolean checkpoints)
      throws IOException {
    long ofA = add(A);
    long ofB = add(B);
    assertThat(ofB).isGreaterThan(ofA);
    if (checkpoints) {
      node.idle();
      assertThat(node.isInMemory(A)).isFalse();
    }

    restart();
    restart();

    assertThat(node.number(A)).isEqualTo(ofA);
    assertThat(node.number(B)).isEqualTo(ofB);
    assertThat(node.objects.table().numbers().last()).isGreaterThanOrEqualTo(ofB);
    assertThat(add(A)).isGreaterThan(ofB);
  }

  @Test
  void load_keepsTheNumber() throws IOException {
    long number = add(A);
    add(B);
    node.idle();

    node.objects.read(A, outcome -> {});
    node.storage.commit();

    assertThat(node.isInMemory(A)).isTrue();
    assertThat(node.number(A)).isEqualTo(number);
    node.idle();
    assertThat(node.number(A)).isEqualTo(number);
  }

  @Test
  void changeAfterACheckpoint_isReplayedWithItsNumber() throws IOException {
    node.addElements(set("large"), "element ", 400);
    node.idle();
    node.addElements(set("large"), "later ", 1);
    node.storage.commit();
    long number = node.number(set("large"));
    add(A);

    restart();

    assertThat(node.number(set("large"))).isEqualTo(number);
    assertThat(((ORSet) node.state(set("large"))).size()).isEqualTo(401);
  }

  @Test
  void numbers_keepRising_afterTheJournalAndAllReplicasAreGone() throws IOException {
    add(A);
    node.update(A, new Update.Delete());
    node.idle();
    node.storage.drain(() -> true);
    long last = node.objects.table().numbers().last();
    assertThat(disk.states()).isEmpty();

    restart();

    assertThat(add(B)).isGreaterThan(last);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void expiry_givesTheTombstoneANewNumber_alsoIfTheValueWasEvicted(boolean evicts)
      throws IOException {
    expireAfter(evicts ? 200_000 : 5_000);
    node.pass(evicts ? 199_000 : 4_000);
    assertThat(node.isInMemory(A)).isEqualTo(!evicts);
    long beforeExpiry = add(B);

    node.pass(4_000);

    long number = node.number(A);
    assertThat(number).isGreaterThan(beforeExpiry);
    assertThat(node.objects.table().lastNumbers("f").ofTombstones()).isEqualTo(number);
    assertThat(add(B)).isGreaterThan(number);
    node.idle();
    assertThat(node.stored().tombstones("f", null, 9))
        .containsExactly(new StoredReplicas.Numbered(A, number, false));
  }

  @Test
  void expiryThatACrashTakesBack_getsAHigherNumberAgain() throws IOException {
    expireAfter(5_000);
    node.pass(8_000);
    long number = node.number(A);

    restart();
    node.pass(8_000);

    assertThat(node.objects.table().hasContent(A)).isFalse();
    assertThat(node.number(A)).isGreaterThanOrEqualTo(number);
  }

  private void expireAfter(long ms) {
    node.add(A, 1);
    node.objects.table().forEachHere("f", CrdtHandle::share);
    node.update(A, new Update.Expire(ms, true));
  }

  private long add(CrdtKey key) throws IOException {
    node.add(key, 1);
    node.storage.commit();
    return node.number(key);
  }

  private void restart() throws IOException {
    node = new NodeOnStorage(disk.mount());
    node.waitForOfflinePeer();
  }
}
