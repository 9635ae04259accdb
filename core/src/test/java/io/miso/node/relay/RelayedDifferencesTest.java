package io.miso.node.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CountingMap;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Field;
import io.miso.crdt.ORSet;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.read.DifferenceSink;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.LimitException;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.OperationResult;
import io.miso.node.settings.ClientMemory;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RelayedDifferencesTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("shop");
  private static final CrdtKey SET = new CrdtKey(OBJECT, "set", CrdtType.OR_SET);
  private static final CrdtKey HASH = new CrdtKey(OBJECT, "hash", CrdtType.OR_MAP);
  private static final ReplicaId WRITER = new ReplicaId(1, 1, 1);
  private static final int SIZE = 300;

  private final ClientMemory.Account memory = new ClientMemory().open(1 << 20);
  private final Set<Value> copy = new HashSet<>();
  private PageEncoder encoder = new PageEncoder(memory, true);

  @Test
  void setThatExceedsAnAnswer_arrivesInParts_withTheChangesMeanwhile() {
    ORSet set = largeSet();
    assertThat(relay(WatchEvent.ofState(SET, set)).isComplete()).isFalse();
    set = set.remove(element(0)).state().add(WRITER, element(-1)).state();
    relay(WatchEvent.ofState(SET, set));
    finish();
    assertThat(copy).isEqualTo(Set.copyOf(set.values()));

    relay(WatchEvent.ofState(SET, set.add(WRITER, element(SIZE)).state()));
    assertThat(encoder.isBehind()).isFalse();
    assertThat(copy).hasSize(SIZE + 1);
  }

  @Test
  void hash_reportsRemovedFields() {
    CountingMap hash = CountingMap.empty();
    for (int i = 0; i < SIZE; i++) {
      hash = hash.put(WRITER, 1, Value.of("f" + i), element(i)).state();
    }
    relay(WatchEvent.ofState(HASH, hash));
    finish();
    relay(WatchEvent.ofState(HASH, hash.remove(WRITER, Value.of("f7")).state()));

    assertThat(copy).hasSize(SIZE - 1).doesNotContain(Value.of("f7"));
  }

  @Test
  void deletion_endsTheParts_andFreesTheirMemory() {
    relay(WatchEvent.ofState(SET, largeSet()));
    Pages.Page page = relay(WatchEvent.ofState(SET, null));

    assertThat(page.events()).singleElement().matches(event -> !event.exists());
    assertThat(page.isComplete()).isTrue();
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void peerWithoutExcerpts_isRefused() {
    encoder = new PageEncoder(memory, false);

    assertThatThrownBy(() -> relay(WatchEvent.ofState(SET, largeSet())))
        .isInstanceOf(LimitException.class);
  }

  private void finish() {
    while (encoder.isBehind()) {
      assertThat(relay().isComplete()).isEqualTo(!encoder.isBehind());
    }
  }

  private Pages.Page relay(WatchEvent... events) {
    AnswerWriter out = new AnswerWriter(0, 200_000);
    encoder.encode(new Pages.Page(List.of(events), true), out);
    Pages.Page page = RemotePages.decode(OBJECT, out.build(), new RelayedLogs(memory));
    for (WatchEvent event : page.events()) {
      if (event.part() != null) {
        event.part().writeTo(new Copy());
      }
    }
    return page;
  }

  private static ORSet largeSet() {
    ORSet set = ORSet.empty();
    for (int i = 0; i < SIZE; i++) {
      set = set.add(WRITER, element(i)).state();
    }
    return set;
  }

  private static Value element(int number) {
    return Value.of(number + "x".repeat(1_000));
  }

  private final class Copy implements DifferenceSink {
    @Override
    public void begin() {
      copy.clear();
    }

    @Override
    public boolean element(Value element, boolean isPresent) {
      if (isPresent) {
        copy.add(element);
      } else {
        copy.remove(element);
      }
      return true;
    }

    @Override
    public boolean field(Field field, @Nullable OperationResult value) {
      return element(field.key(), value != null);
    }
  }
}
