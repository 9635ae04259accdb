package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.miso.sdk.Batch;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

interface BatchContract {

  Pair pair();

  @Test
  default void batch_isAppliedTogether_andAnswersEachOperation() {
    StatefulObject object = pair().objectHere();
    object.getBoundedCounter("stock").add(10);
    Batch batch = object.batch();
    CompletionStage<Long> left = batch.getBoundedCounter("stock").subtractAsync(3);
    CompletionStage<Void> ordered = batch.getORSet("orders").addAsync("o-1");
    CompletionStage<Long> milk = batch.getORMap("cart").getPNCounter("milk").addAsync(2);
    CompletionStage<Set<String>> orders = batch.getORSet("orders").getValueAsync();
    assertThat(object.getBoundedCounter("stock").getValue()).isEqualTo(10);
    batch.apply();

    assertThat(left.toCompletableFuture()).isCompletedWithValue(7L);
    assertThat(ordered.toCompletableFuture()).isCompleted();
    assertThat(milk.toCompletableFuture()).isCompletedWithValue(2L);
    assertThat(orders.toCompletableFuture()).isCompletedWithValue(Set.of("o-1"));
    assertThat(object.getBoundedCounter("stock").getValue()).isEqualTo(7);
    pair().syncHere();
    assertThat(pair().objectThere().getBoundedCounter("stock").getValue()).isEqualTo(7);
    assertThat(pair().objectThere().getORSet("orders").getValue()).containsExactly("o-1");
  }

  @Test
  default void batchAndDeletion_followTheEarlierAsynchronousCalls() {
    StatefulObject object = pair().objectHere();
    for (int calls : List.of(1, 2, 1, 3, 3_000)) {
      for (int i = 0; i < calls; i++) {
        var unused = object.getORSet("set").addAsync("e" + i);
      }
      Batch batch = object.batch();
      CompletionStage<Integer> size = batch.getORSet("set").sizeAsync();
      batch.apply();
      assertThat(size.toCompletableFuture()).isCompletedWithValue(calls);

      var added = object.getORSet("set").addAsync("last");
      object.delete();
      added.toCompletableFuture().join();
      assertThat(object.getORSet("set").getValue()).isEmpty();
    }
  }

  @Test
  default void oneRefusal_refusesAll_andSaysWhich() {
    StatefulObject object = pair().objectHere();
    Batch batch = object.batch();
    CompletionStage<Void> ordered = batch.getORSet("orders").addAsync("o-1");
    CompletionStage<Long> left = batch.getBoundedCounter("stock").subtractAsync(1);

    assertThatExceptionOfType(MisoException.InsufficientRights.class)
        .isThrownBy(batch::apply)
        .withMessageContaining("BoundedCounter 'stock': ")
        .withMessageEndingWith("; the batch was not applied");
    for (CompletionStage<?> stage : List.of(ordered, left)) {
      assertThat(stage)
          .failsWithin(Wait.PATIENCE)
          .withThrowableThat()
          .withCauseInstanceOf(MisoException.InsufficientRights.class);
    }
    assertThat(object.getORSet("orders").isEmpty()).isTrue();
    assertThat(object.list()).isEmpty();
  }

  @Test
  default void anotherTypeUnderAName_refusesTheBatch() {
    StatefulObject object = pair().objectHere();
    object.getPNCounter("sum").add(1);
    Batch batch = object.batch();
    CompletionStage<Long> added = batch.getPNCounter("other").addAsync(1);
    CompletionStage<Void> wrong = batch.getORSet("sum").addAsync("x");

    assertThat(batch.applyAsync())
        .failsWithin(Wait.PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(MisoException.WrongType.class);
    assertThat(added.toCompletableFuture()).isCompletedExceptionally();
    assertThat(wrong.toCompletableFuture()).isCompletedExceptionally();
    assertThat(object.getPNCounter("other").getValue()).isZero();
  }

  @Test
  default void blockingMethodsOfABatch_areAMistake_andGatherNothing() {
    Batch batch = pair().objectHere().batch();
    PNCounter counter = batch.getPNCounter("sum");

    assertThatIllegalStateException()
        .isThrownBy(() -> counter.add(1))
        .withMessageContaining("apply()");
    assertThatIllegalStateException().isThrownBy(counter::getValue);
    assertThatIllegalStateException().isThrownBy(() -> counter.watch(value -> {}));
    CompletableFuture<Long> added = counter.addAsync(2).toCompletableFuture();
    assertThatIllegalStateException().isThrownBy(added::join);
    batch.apply();

    assertThat(added).isCompletedWithValue(2L);
    assertThat(pair().objectHere().getPNCounter("sum").getValue()).isEqualTo(2);
  }

  @Test
  default void nameThatTheNodeRefuses_endsTheBatch_andItsStages() {
    Batch batch = pair().objectHere().batch();
    CompletionStage<Long> added = batch.getGCounter("x".repeat(1025)).addAsync(1);

    assertThatExceptionOfType(MisoException.InvalidRequest.class).isThrownBy(batch::apply);
    assertThat(added)
        .failsWithin(Wait.PATIENCE)
        .withThrowableThat()
        .withCauseInstanceOf(MisoException.InvalidRequest.class);
  }

  @Test
  default void batch_isAppliedOnce() {
    Batch batch = pair().objectHere().batch();
    CompletionStage<Long> added = batch.getPNCounter("sum").addAsync(1);
    batch.apply();

    assertThatIllegalStateException().isThrownBy(batch::apply);
    assertThatIllegalStateException().isThrownBy(() -> batch.getPNCounter("sum").addAsync(1));
    assertThat(added.toCompletableFuture()).isCompletedWithValue(1L);
    assertThat(pair().objectHere().getPNCounter("sum").getValue()).isEqualTo(1);
    pair().objectHere().batch().apply(); // of nothing
  }

  @Test
  default void batchOfReads_seesAllOfAnotherBatchOrNothing() {
    StatefulObject object = pair().objectHere();
    List<CompletableFuture<Void>> writing = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Batch transfer = object.batch();
      CompletionStage<Long> one = transfer.getPNCounter("one").subtractAsync(1);
      CompletionStage<Long> other = transfer.getPNCounter("other").addAsync(1);
      writing.add(transfer.applyAsync().toCompletableFuture());
      Batch look = object.batch();
      CompletionStage<Long> seen = look.getPNCounter("one")
          .getValueAsync()
          .thenCombine(look.getPNCounter("other").getValueAsync(), Long::sum);
      look.apply();
      assertThat(seen.toCompletableFuture()).isCompletedWithValue(0L);
      assertThat(one).isNotSameAs(other);
    }
    CompletableFuture.allOf(writing.toArray(CompletableFuture[]::new)).join();

    assertThat(object.getPNCounter("other").getValue()).isEqualTo(200);
  }
}
