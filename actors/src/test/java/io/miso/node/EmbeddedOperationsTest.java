package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.Value;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.NamePage;
import io.miso.node.operation.NodeLeftException;
import io.miso.node.operation.NodeOperations;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Reason;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Transaction;
import io.miso.node.operation.Update;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** {@link MisoNode#operations} of a real node with one event loop. Each test has its own object. */
final class EmbeddedOperationsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(20);
  private static final MisoNode NODE = start();

  private final NodeOperations operations = NODE.operations();
  private final ObjectKey object;
  private final CrdtKey elsewhere;

  EmbeddedOperationsTest(TestInfo test) {
    this.object = new ObjectKey("f", test.getDisplayName());
    this.elsewhere = new CrdtKey(new ObjectKey("g", object.objectId()), "a", CrdtType.PNCOUNTER);
  }

  @AfterAll
  static void stop() {
    NODE.close();
  }

  @Test
  void callback_canWaitForAnotherResult_thatTheLoopCompletes() {
    CompletableFuture<StepResult> nested =
        inCallback(first -> await(inCallback(second -> await(operations.add(counter("a"), 1)))));

    assertThat(await(nested)).isEqualTo(new StepResult.Count(3));
  }

  @Test
  void callbacksThatEachStartTheNextOperation_doNotOverflowTheStack() {
    assertThat(await(addInAChain(20_000))).isEqualTo(new StepResult.Count(20_000));
  }

  private CompletionStage<StepResult> addInAChain(int left) {
    CompletionStage<StepResult> added = operations.add(counter("a"), 1);
    return left == 1 ? added : added.thenCompose(result -> addInAChain(left - 1));
  }

  /** More callbacks sleep than any of Akka's default pools has threads. */
  @Test
  void sleepingCallbacks_stopNeitherOtherObjects_norOtherCallbacks_norTheNode() throws Exception {
    int sleepers = 70;
    CountDownLatch asleep = new CountDownLatch(sleepers);
    CountDownLatch wake = new CountDownLatch(1);
    List<CompletableFuture<StepResult>> sleeping = new ArrayList<>();
    try {
      for (int i = 0; i < sleepers; i++) {
        sleeping.add(inCallback(result -> {
          asleep.countDown();
          while (wake.getCount() > 0) {
            LockSupport.parkNanos(50_000_000);
          }
          return result;
        }));
      }
      assertThat(asleep.await(20, TimeUnit.SECONDS)).as("all callbacks started").isTrue();

      assertThat(await(operations.add(elsewhere, 1))).isEqualTo(new StepResult.Count(1));
      StepResult later = await(inCallback(result -> result));
      assertThat(later).isEqualTo(new StepResult.Count(sleepers + 1));
      assertThat(operations.status()).succeedsWithin(PATIENCE);
    } finally {
      wake.countDown();
    }
    assertThat(sleeping).allSatisfy(each -> assertThat(each).succeedsWithin(PATIENCE));
  }

  @Test
  void transaction_readsDecidesAndWrites_withoutInterleaving() {
    await(operations.add(counter("from"), 50));
    List<CompletableFuture<Boolean>> transfers = new ArrayList<>();
    for (int i = 0; i < 80; i++) {
      transfers.add(CompletableFuture.supplyAsync(() ->
          await(operations.transact(object, List.of("from", "to"), transaction -> {
            if (value(transaction.lookup("from")) == 0) {
              return false;
            }
            transaction.update("from", CrdtType.PNCOUNTER, new Update.CounterSubtract(1));
            add(transaction, "to");
            return true;
          }))));
    }

    assertThat(transfers.stream().filter(EmbeddedOperationsTest::await)).hasSize(50);
    assertThat(value(await(operations.lookup(object, "from")))).isZero();
    assertThat(value(await(operations.lookup(object, "to")))).isEqualTo(50);
  }

  @Test
  void transaction_seesItsOwnChanges_untilItDiscardsThem() {
    List<Long> seen = await(operations.transact(object, List.of("a", "b"), transaction -> {
      add(transaction, "a");
      long before = value(transaction.lookup("a"));
      transaction.discard();
      add(transaction, "b");
      return List.of(before, value(transaction.lookup("a")));
    }));

    assertThat(seen).containsExactly(1L, 0L);
    assertThat(await(operations.list(object))).containsExactly(counter("b"));
  }

  @Test
  void transactionThatThrows_changesNothing_andTheNodeContinues() {
    for (Throwable thrown :
        List.of(new IllegalStateException(), new AssertionError(), new IOException())) {
      CompletionStage<?> failed = operations.transact(object, List.of("a"), transaction -> {
        add(transaction, "a");
        return EmbeddedOperationsTest.<RuntimeException>throwUnchecked(thrown);
      });

      assertFails(failed, thrown.getClass());
      assertThat(await(operations.lookup(object, "a"))).isEmpty();
    }
  }

  @Test
  void transaction_refusesUndeclaredAndEmptyNames_andUseAfterItsEnd() {
    assertFails(
        operations.transact(
            object,
            List.of("a"),
            transaction -> List.of(add(transaction, "a"), add(transaction, "b"))),
        IllegalArgumentException.class);
    assertFails(
        operations.transact(object, List.of(""), transaction -> 1), IllegalArgumentException.class);
    assertFails(operations.lookup(object, ""), IllegalArgumentException.class);
    Transaction ended =
        await(operations.transact(object, List.of("a"), transaction -> transaction));

    assertThatThrownBy(() -> add(ended, "a")).isInstanceOf(IllegalStateException.class);
    assertThat(await(operations.list(object))).isEmpty();
  }

  @Test
  void refusedStep_leavesTheOtherSteps_andADeletionFreesTheName() {
    await(operations.add(counter("a"), 1));
    Update element = new Update.SetAdd(Value.of(1));

    StepResult wrongType = await(operations.transact(object, List.of("a"), transaction -> {
      StepResult refused = transaction.update("a", CrdtType.OR_SET, element);
      transaction.update("a", CrdtType.PNCOUNTER, new Update.Delete());
      transaction.update("a", CrdtType.OR_SET, element);
      return refused;
    }));

    assertThat(((StepResult.Refused) wrongType).refused().reason()).isEqualTo(Reason.WRONG_TYPE);
    assertThat(await(operations.lookup(object, "a")).map(Crdt::type)).contains(CrdtType.OR_SET);
  }

  @Test
  void transaction_cannotPassTheLimitOfCrdts() {
    List<String> names = List.of("a", "b", "c", "d", "e", "f", "g");

    List<StepResult> results = await(operations.transact(
        object,
        names,
        transaction -> names.stream().map(name -> add(transaction, name)).toList()));

    assertThat(((StepResult.Refused) results.get(6)).refused().reason()).isEqualTo(Reason.LIMIT);
    assertThat(await(operations.list(object))).hasSize(6);
  }

  @Test
  void lookup_findsANameOfAnyType_untilItIsDeleted() {
    assertThat(await(operations.lookup(object, "a"))).isEmpty();
    await(operations.add(counter("a"), 4));
    assertThat(value(await(operations.lookup(object, "a")))).isEqualTo(4);

    await(operations.delete(object, "a"));

    assertThat(await(operations.lookup(object, "a"))).isEmpty();
  }

  @Test
  void names_arePagedInOrder_byPrefix_andFollowChangesDuringTheScan() {
    for (String name : List.of("p3", "q", "p1", "a", "p4", "p2")) {
      await(operations.add(counter(name), 1));
    }

    NamePage first = await(operations.names(object, "p", "", 2));
    await(operations.delete(object, "p3"));
    await(operations.add(counter("p5"), 1));
    NamePage last = await(operations.names(object, "p", first.next().orElseThrow(), 2));

    assertThat(first.crdts()).containsExactly(counter("p1"), counter("p2"));
    assertThat(last)
        .isEqualTo(new NamePage(List.of(counter("p4"), counter("p5")), Optional.empty()));
    assertThat(await(operations.names(object, "", "", NamePage.MAX_SIZE)).crdts())
        .hasSize(6);
    assertThat(await(operations.names(elsewhere.object(), "", "", 1)))
        .isEqualTo(new NamePage(List.of(), Optional.empty()));
  }

  @Test
  void names_refusesAPageSizeOutOfRange() {
    assertFails(operations.names(object, "", "", 0), IllegalArgumentException.class);
    assertFails(
        operations.names(object, "", "", NamePage.MAX_SIZE + 1), IllegalArgumentException.class);
  }

  @Test
  void closedNode_refusesTransactLookupAndNames() {
    MisoNode node = start();
    NodeOperations closed = node.operations();
    node.close();

    assertFails(closed.transact(object, List.of("a"), transaction -> 1), NodeLeftException.class);
    assertFails(closed.lookup(object, "a"), NodeLeftException.class);
    assertFails(closed.names(object, "", "", 1), NodeLeftException.class);
  }

  /**
   * Adds 1 to the counter "a", and runs a callback on the result. The addition starts inside the
   * event loop, so it cannot complete before the callback is attached.
   */
  private <T> CompletableFuture<T> inCallback(Function<StepResult, T> callback) {
    return await(operations.transact(
        object,
        List.of("a"),
        transaction -> operations.add(counter("a"), 1).thenApply(callback).toCompletableFuture()));
  }

  private CrdtKey counter(String name) {
    return new CrdtKey(object, name, CrdtType.PNCOUNTER);
  }

  private static StepResult add(Transaction transaction, String name) {
    return transaction.update(name, CrdtType.PNCOUNTER, new Update.CounterAdd(1));
  }

  private static long value(Optional<Crdt<?>> counter) {
    return counter.map(state -> ((PNCounter) state).value()).orElse(0L);
  }

  /** Throws a checked exception too, as a body in Kotlin or Scala can. */
  @SuppressWarnings("unchecked")
  private static <E extends Throwable> Object throwUnchecked(Throwable thrown) throws E {
    throw (E) thrown;
  }

  private static void assertFails(CompletionStage<?> stage, Class<? extends Throwable> cause) {
    assertThat(stage.toCompletableFuture())
        .failsWithin(PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(cause);
  }

  private static <T> T await(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(20, TimeUnit.SECONDS).join();
  }

  private static MisoNode start() {
    return MisoNode.start(TestNodes.settings("""
        grpc.port = 0
        discovery.methods = [config]
        engine.event-loops = 1
        limits.crdts-per-object = 6
        """));
  }
}
