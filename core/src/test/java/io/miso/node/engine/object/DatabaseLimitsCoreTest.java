package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.Value;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.NotReadyException;
import io.miso.node.engine.TransactionRefusedException;
import io.miso.node.engine.heap.HeapUse;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class DatabaseLimitsCoreTest {
  private static final ObjectKey DATABASE = ObjectKey.database("f", 0);
  private static final String COMMITTED = "committed";
  private static final Value HALF_MIB = Value.of("x".repeat(512 * 1024));

  private final TestEngine node = TestEngine.withDisk("limits.value-bytes = 1 MiB");

  DatabaseLimitsCoreTest() throws IOException {
    node.time.heap.see(new HeapUse(0, 0, 20 << 20, 0), false);
  }

  @Test
  void largeWritesToOneUnsavedValue_waitForTheCommit() throws IOException {
    for (int i = 0; i < 4; i++) {
      assertThat(run(each -> push(each, 1))).isCompletedWithValue(COMMITTED);
    }

    CompletableFuture<String> next = run(each -> push(each, 1));
    assertThat(next).isNotDone();

    node.commit();
    node.time.passes(20);
    assertThat(next).isCompletedWithValue(COMMITTED);
  }

  @Test
  void transactionThatIsTooLargeForOneCommit_isRefusedWhole() {
    assertThat(run(each -> push(each, 5)).getNow("")).contains("free heap");

    assertThat(run(each -> assertThat(each.read(DATABASE, "list")).isNull()))
        .isCompletedWithValue(COMMITTED);
  }

  @Test
  void transactionThatCreatesTooManySmallKeys_isRefused() {
    Update assign = new Update.RegisterAssign(Value.of(1));

    CompletableFuture<String> result = run(each -> IntStream.range(0, 25_000)
        .forEach(i -> each.update(DATABASE, "key " + i, CrdtType.LWW_REGISTER, assign)));

    assertThat(result.getNow("")).contains("free heap");
  }

  @Test
  void transactionThatLoadsTooMuch_isRefused_andASmallerOneSucceeds() throws IOException {
    List<String> names = IntStream.range(0, 60).mapToObj(i -> "key " + i).toList();
    Value value = Value.of("x".repeat(100_000));
    for (String name : names) {
      CrdtKey key = new CrdtKey(DATABASE, name, CrdtType.LWW_REGISTER);
      node.apply(key, new Update.RegisterAssign(value));
      node.commit();
    }
    for (String name : names) {
      node.evict(new CrdtKey(DATABASE, name, CrdtType.LWW_REGISTER));
    }

    assertThat(run(each -> each.prepare(DATABASE, names)).getNow("")).contains("keys from disk");
    assertThat(run(each -> each.prepare(DATABASE, names.subList(40, 60))))
        .isCompletedWithValue(COMMITTED);
  }

  @Test
  void size_afterAListOfNames_leavesOutKeysThatHaveJustExpired() {
    Update assign = new Update.RegisterAssign(Value.of(1));
    node.apply(
        new CrdtKey(DATABASE, "key", CrdtType.LWW_REGISTER),
        new Update.Lasting(assign, new Update.Expire(10, true)));
    node.time.passes(20);

    assertThat(run(each -> {
          assertThat(each.names(DATABASE)).isEmpty();
          assertThat(each.size(DATABASE)).isZero();
        }))
        .isCompletedWithValue(COMMITTED);
  }

  @Test
  void nameThatIsRequestedManyTimes_waitsOnce() {
    node.replication.isAlone = false;

    CompletableFuture<String> result =
        run(each -> each.prepare(DATABASE, Collections.nCopies(100_000, "key")));
    answerFetches(result);

    assertThat(result).isCompletedWithValue(COMMITTED);
  }

  @Test
  void transactionThatWaitsForTooManyNames_isRefused() {
    node.replication.isAlone = false;
    List<String> names = IntStream.range(0, 10_000).mapToObj(i -> "key " + i).toList();

    CompletableFuture<String> result = run(each -> each.prepare(DATABASE, names));
    List.copyOf(node.replication.asked).forEach(fetch -> fetch.proceed().run());

    assertThat(node.replication.asked).hasSizeLessThan(names.size());
    assertThat(result.getNow("")).contains("more keys from disk or peers");
  }

  @Test
  void transactionThatNamesAKeyByTheTime_ends() {
    node.replication.isAlone = false;

    CompletableFuture<String> result =
        run(each -> each.read(DATABASE, "at " + each.repeatableNowMs()));
    answerFetches(result);

    assertThat(result).isCompletedWithValue(COMMITTED);
  }

  @Test
  void transactionThatNeedsANewKeyInEveryRun_isRefused() {
    node.replication.isAlone = false;

    CompletableFuture<String> result = run(each -> each.read(DATABASE, "at " + each.nowMs()));
    answerFetches(result);

    assertThat(result.getNow("")).contains("keeps needing more keys");
  }

  @Test
  void pagesOfAWaitingTransaction_areCounted_andLimited() {
    Update assign = new Update.RegisterAssign(Value.of(1));
    assertThat(run(each -> IntStream.range(0, 100)
            .forEach(
                i -> each.update(DATABASE, "k".repeat(1000) + i, CrdtType.LWW_REGISTER, assign))))
        .isCompletedWithValue(COMMITTED);

    assertThat(run(each -> readPages(each, 10))).isCompletedWithValue(COMMITTED);
    assertThat(run(each -> readPages(each, 30)).getNow("")).contains("lists more keys");
  }

  private static void readPages(DatabaseTransaction transaction, int count) {
    IntStream.range(0, count).forEach(i -> transaction.page(DATABASE, "", "", 100 + i));
    assertThat(transaction.waitingBytes()).isGreaterThan(count * 100_000L);
  }

  private void answerFetches(CompletableFuture<String> result) {
    for (int i = 0; i < 200 && !result.isDone(); i++) {
      node.time.passes(100);
      node.replication.asked.get(i).proceed().run();
    }
  }

  private static void push(DatabaseTransaction transaction, int count) {
    for (int i = 0; i < count; i++) {
      transaction.<ElementList>edit(
          DATABASE, "list", CrdtType.LIST, (list, writer) -> list.pushLast(writer, 1, HALF_MIB));
    }
  }

  /** Returns {@link #COMMITTED}, or the message of the refusal. */
  private CompletableFuture<String> run(Consumer<DatabaseTransaction> body) {
    CompletableFuture<String> result = new CompletableFuture<>();
    assertThat(node.objects.runner().tryEnter()).isTrue();
    attempt(node.engine.databases().transaction(), body, result);
    node.objects.runner().exit();
    return result;
  }

  private static void attempt(
      DatabaseTransaction transaction,
      Consumer<DatabaseTransaction> body,
      CompletableFuture<String> result) {
    transaction.begin();
    transaction.expect(true, false);
    try {
      body.accept(transaction);
      transaction.commit();
      result.complete(COMMITTED);
    } catch (NotReadyException e) {
      transaction.retryWhenReady(() -> attempt(transaction, body, result));
    } catch (TransactionRefusedException e) {
      transaction.close();
      result.complete(e.refused().message());
    }
  }
}
