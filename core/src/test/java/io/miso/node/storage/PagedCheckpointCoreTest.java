package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Deadlines;
import io.miso.crdt.ORSet;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.Update;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.format.Scans;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A large set is stored in pages. */
final class PagedCheckpointCoreTest {
  private static final CrdtKey SET = NodeOnStorage.set("large");
  private final MemoryDisk disk = new MemoryDisk();

  @Test
  void checkpointAndLaterChange_surviveACrash() throws IOException {
    NodeOnStorage node = filled();
    node.addElements(SET, "late", 1);
    node.storage.commit();
    Set<Value> expected = Set.copyOf(((ORSet) node.state(SET)).elements());

    assertThat(Set.copyOf(((ORSet) new NodeOnStorage(disk.mount()).state(SET)).elements()))
        .hasSize(1_201)
        .isEqualTo(expected);
  }

  @Test
  void pagesOfADeletedSet_stayForItsReaders_andAreFreedWithoutThem() throws IOException {
    NodeOnStorage node = filled();
    ORSet held = (ORSet) node.state(SET);
    int pages = pages(node).size();
    node.update(SET, new Update.Delete());
    node.storage.commit();
    node.storage.sweepPages(bytes -> false);
    assertThat(pages(node)).isNotEmpty().hasSize(pages);
    assertThat(held.elements()).hasSize(1_200);

    NodeOnStorage restarted = new NodeOnStorage(disk.mount());
    restarted.storage.sweepPages(bytes -> false);
    assertThat(pages(restarted)).isEmpty();
  }

  @Test
  void purgeOfALargeSet_andLaterChanges_surviveACrash() throws IOException {
    NodeOnStorage node = filled();
    node.update(SET, new Update.Expire(1, true));
    node.pass(1_000);
    node.addElements(SET, "y".repeat(50_000), 30);
    node.skip(Deadlines.RETENTION_MS);
    node.pass(1_000);
    node.addElements(SET, "late", 1);
    node.storage.commit();

    assertThat(((ORSet) new NodeOnStorage(disk.mount()).state(SET)).elements()).hasSize(31);
  }

  private NodeOnStorage filled() throws IOException {
    NodeOnStorage node = new NodeOnStorage(disk.mount());
    for (int i = 0; i < 1_200; i++) {
      node.addElements(SET, i + "x".repeat(1_000), 1);
    }
    node.storage.commit();
    node.storage.drain(() -> true);
    return node;
  }

  private static List<byte[]> pages(NodeOnStorage node) throws IOException {
    List<byte[]> keys = new ArrayList<>();
    for (Keys.Family family : List.of(Keys.Family.PAGE, Keys.Family.TRANSIENT_PAGE)) {
      Scans.forEach(node.storage.store(), Keys.ofAllLives(family), (key, page) -> keys.add(key));
    }
    return keys;
  }
}
