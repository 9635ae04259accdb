package io.miso.node.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.miso.grpc.replication.v1.CommitLogExtent;
import io.miso.grpc.replication.v1.CommitPosition;
import io.miso.grpc.replication.v1.FeedItem;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.store.Batch;
import io.miso.node.storage.store.KeyValueStore;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class CommitLogTest {
  private static final String FUNCTION = "jobs";

  private final KeyValueStore store;
  private CommitLogExtent extent = CommitLogExtent.getDefaultInstance();

  CommitLogTest() throws IOException {
    store = DiskStore.open(new MemoryDisk().mount());
  }

  @Test
  void trim_deletesOnlyDiscardableCommits() throws IOException {
    append(commits(1, 0, 50));

    trim(40, Long.MAX_VALUE);

    assertThat(CommitLog.read(store, FUNCTION, 39)).isEmpty();
    assertThat(CommitLog.read(store, FUNCTION, 40)).isEqualTo(commits(1, 40, 50));
    assertThat(extent.getBytes()).isEqualTo(CommitLog.cost(commits(1, 40, 50)));
  }

  @Test
  void logAboveItsLimit_losesItsOldestCommits() throws IOException {
    append(commits(1, 0, 50));

    trim(0, CommitLog.cost(commits(1, 45, 50)));

    assertThat(CommitLog.read(store, FUNCTION, 44)).isEmpty();
    assertThat(CommitLog.read(store, FUNCTION, 45)).isEqualTo(commits(1, 45, 50));
  }

  @Test
  void commitOfAnotherHistory_emptiesTheLog() throws IOException {
    append(commits(1, 0, 5));

    append(commits(2, 2, 3));

    assertThat(CommitLog.read(store, FUNCTION, 1)).isEmpty();
    assertThat(CommitLog.read(store, FUNCTION, 2)).isEqualTo(commits(2, 2, 3));
  }

  @Test
  void commitsThatRecoveryHasDeleted_areMissing_andLeaveTheExtent() throws IOException {
    append(commits(1, 0, 10));
    store.write(new Batch().deleteRange(Keys.COMMIT_LOGS));
    append(commits(1, 10, 12));
    assertThat(CommitLog.read(store, FUNCTION, 9)).isEmpty();

    trim(12, Long.MAX_VALUE);

    assertThat(extent.getBytes()).isZero();
  }

  private void append(List<FeedItem> commits) throws IOException {
    Batch batch = new Batch();
    CommitLog log = new CommitLog(FUNCTION, extent, batch);
    commits.forEach(log::append);
    store.write(batch);
    extent = log.extent();
  }

  private void trim(long discardable, long maxBytes) throws IOException {
    Batch batch = new Batch();
    CommitLog log = new CommitLog(FUNCTION, extent, batch);
    while (log.needsTrimming(discardable, maxBytes)) {
      log.trim(store, discardable, maxBytes, 0);
    }
    store.write(batch);
    extent = log.extent();
  }

  private static List<FeedItem> commits(long term, long after, long upTo) {
    return LongStream.range(after, upTo)
        .mapToObj(sequence -> FeedItem.newBuilder()
            .setPrevious(CommitPosition.newBuilder().setTerm(term).setSequence(sequence))
            .setPosition(CommitPosition.newBuilder().setTerm(term).setSequence(sequence + 1))
            .setRecords(ByteString.copyFrom(new byte[10_000]))
            .build())
        .toList();
  }
}
