package io.miso.node.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class JournalTest {
  @Test
  void burst_startsCheckpoints_butDelaysWritesOnlyAboveItsOwnLimit() {
    Journal journal = new Journal(new Journal.Limits(1_000, 10, 1_000, 40), 1);
    IntStream.range(0, 50).forEach(replica -> journal.countReplica(0));
    journal.appended(1, 1, 0);
    assertThat(journal.isFull()).isTrue();
    assertThat(journal.isOverdue()).isFalse();

    journal.countReplica(0);
    journal.appended(1, 1, 0);
    assertThat(journal.isOverdue()).isTrue();
  }

  @Test
  void deletedData_shortensTheJournal_ifThatFreesMoreThanItWrites() {
    Journal journal = new Journal(new Journal.Limits(1_000, 10), 1);
    journal.countDeleted(200);
    journal.appended(1, 1, 0);
    assertThat(journal.isWasteful(() -> 0)).isFalse();

    journal.countDeleted(200);
    assertThat(journal.isWasteful(() -> 100)).isFalse();
    assertThat(journal.isWasteful(() -> 99)).isTrue();
    journal.deletedBefore(journal.youngStart());
    assertThat(journal.isWasteful(() -> 99)).isTrue();
    journal.deletedBefore(journal.youngStart());
    assertThat(journal.isWasteful(() -> 0)).isFalse();
  }

  @Test
  void grownHalf_isWasteful_onceItsStatesAreCheckpointed() {
    Journal journal = new Journal(new Journal.Limits(1_000, 10, 100_000, 10), 1);
    journal.countReplica(10_000);
    journal.appended(10_000, 1, 0);

    assertThat(journal.isWasteful(() -> 10_000)).isFalse();
    assertThat(journal.isWasteful(() -> 100)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"0, 1000", "10, 1000", "30, 2400", "1000, 4000"})
  void half_growsWithItsStates_withinItsLimits(long stateBytes, long fullAtBytes) {
    Journal journal = new Journal(new Journal.Limits(1_000, 100, 4_000, 100), 1);
    for (int replica = 0; replica < 10; replica++) {
      journal.countReplica(stateBytes);
    }

    journal.appended(fullAtBytes - 1, 1, 0);
    assertThat(journal.isFull()).isFalse();
    journal.appended(1, 1, 0);
    assertThat(journal.isFull()).isTrue();
  }

  @Test
  void burst_postponesCheckpoints_upToItsOwnLimit() {
    Journal burst = new Journal(new Journal.Limits(1 << 20, 10, 1 << 20, 30), 1);
    burst.setBurst(true);
    IntStream.range(0, 29).forEach(i -> burst.countReplica(1));
    assertThat(burst.isFull() || burst.isCrowded(29)).isFalse();

    burst.setBurst(false);
    assertThat(burst.isFull() && burst.isCrowded(29)).isTrue();

    burst.setBurst(true);
    burst.countReplica(1);
    assertThat(burst.isFull()).isTrue();
  }

  @Test
  void half_stopsGrowing_atItsNumberOfRecords() {
    Journal journal = new Journal(new Journal.Limits(1_000, 10, 100_000, 10), 1);
    journal.countReplica(10_000);

    journal.appended(2_000, 29, 0);
    assertThat(journal.isFull()).isFalse();
    journal.appended(1, 1, 0);
    assertThat(journal.isFull()).isTrue();
  }
}
