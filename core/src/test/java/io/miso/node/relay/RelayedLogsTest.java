package io.miso.node.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CrdtType;
import io.miso.crdt.LogId;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.engine.read.WatchEvent;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.settings.ClientMemory;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RelayedLogsTest {
  private static final CrdtKey KEY =
      new CrdtKey(new ObjectKey("pos", "till"), "sales", CrdtType.LOG);
  private static final ReplicaId SHOP = new ReplicaId(1, 1, 1);

  private final ClientMemory.Account memory = new ClientMemory().open(400_000);
  private final PageEncoder sent = new PageEncoder(memory, true);
  private final RelayedLogs received = new RelayedLogs(memory);

  @Test
  void laterPages_haveOnlyTheChanges() {
    AppendLog log = append(AppendLog.empty(), SHOP, 100);
    assertThat(relay(log)).isGreaterThan(20_000);
    assertThat(relay(append(log, SHOP, 1))).isLessThan(500);

    AppendLog reloaded = append(AppendLog.empty(), SHOP, 102);
    assertThat(relay(reloaded)).isLessThan(500);
    assertThat(relay(reloaded.trim(SHOP, 5).state())).isLessThan(200);
  }

  @Test
  void logThatStartsAgain_replacesTheKeptOne_andADeletionFreesIt() {
    relay(append(AppendLog.empty(), SHOP, 3));
    relay(append(AppendLog.empty(), new ReplicaId(1, 1, 2), 1));
    relay(null);

    assertThat(memory.bytes()).isZero();
  }

  @Test
  void withoutMemory_theWholeLogIsSent() {
    AppendLog log = append(AppendLog.empty(), SHOP, 500);
    relay(log);

    assertThat(relay(append(log, SHOP, 1))).isGreaterThan(100_000);
    assertThat(memory.bytes()).isZero();
  }

  @Test
  void logThatExceedsAnAnswer_arrivesAsItsLastPage_untilItIsSmallAgain() {
    AppendLog small = append(AppendLog.empty(), SHOP, 3);
    relay(small);
    AppendLog large = append(small, SHOP, 1_000);
    WatchEvent seen = WatchEvent.ofState(KEY, large);
    AnswerWriter out = new AnswerWriter(0, 100_000);

    sent.encode(new Pages.Page(List.of(seen), true), out);
    Pages.Page page = RemotePages.decode(KEY.object(), out.build(), received);
    received.keep(page);
    WatchEventQueue queue = new WatchEventQueue(memory);
    queue.add(page, false);

    assertThat(Objects.requireNonNull(queue.poll()).value()).isEqualTo(seen.value());
    relay(large.trim(SHOP, 1_000).state());
  }

  @Test
  void watchOnThePrimary_isNotChargedForAllPages() {
    AppendLog log = append(AppendLog.empty(), SHOP, 6_000);
    WatchEventQueue queue = new WatchEventQueue(memory);

    queue.add(new Pages.Page(List.of(WatchEvent.ofState(KEY, log)), true), true);

    assertThat(memory.bytes()).isLessThan(log.weight());
    queue.clear();
    assertThat(memory.bytes()).isZero();
  }

  /** Checks that the state arrives, and returns the size of the answer. */
  private int relay(@Nullable AppendLog log) {
    AnswerWriter out = new AnswerWriter(0, 1 << 20);
    sent.encode(new Pages.Page(List.of(WatchEvent.ofState(KEY, log)), true), out);
    Pages.Page page = RemotePages.decode(KEY.object(), out.build(), received);
    received.keep(page);
    assertThat(page.events().get(0).state()).isEqualTo(log);
    return out.build().getSerializedSize();
  }

  private static AppendLog append(AppendLog before, ReplicaId writer, int entries) {
    AppendLog log = before;
    for (int i = 0; i < entries; i++) {
      log = log.append(writer, new LogId(log.size() + 1L, 0), Value.of("x".repeat(200)))
          .state();
    }
    return log;
  }
}
