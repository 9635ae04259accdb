package io.miso.node.engine.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.Value;
import io.miso.node.engine.watch.SentEntries.Run;
import io.miso.node.operation.OperationResult.Item;
import io.miso.node.operation.OperationResult.Items;
import io.miso.node.settings.ClientMemory;
import org.junit.jupiter.api.Test;

final class SentEntriesTest {
  private final ClientMemory.Account memory = new ClientMemory().open(200);
  private final SentEntries sent = new SentEntries(memory);

  /** All entries have the same id, so only their elements distinguish them. */
  private static Items page(String letters) {
    return new Items(
        letters.chars().mapToObj(each -> new Item(Value.of(each), 0, "1-0", 0)).toList(),
        false,
        letters.length());
  }

  @Test
  void trimmedLogWithALateEntry_sendsOnlyTheNewEntries() {
    sent.next("log", page("abce"));
    SentEntries.News news = sent.next("log", page("bcdeef"));

    assertThat(news.page().items()).isEqualTo(page("def").items());
    assertThat(news.page().size()).isEqualTo(6);
    assertThat(news.known()).containsExactly(new Run(1, 0, 2), new Run(3, 3, 1));
  }

  @Test
  void withoutMemory_pagesAreSentWhole() {
    sent.next("first", page("a"));
    sent.next("second", page("a"));

    assertThat(sent.next("second", page("ab")).page()).isEqualTo(page("ab"));
    sent.clear();
    assertThat(memory.bytes()).isZero();
  }
}
