package io.miso.node.engine.object;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.node.TestNodes;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Durability;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.engine.tombstone.Holders;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Objects that were only read, were deleted or have expired count towards no limit, and leave memory. */
final class EmptyObjectsCoreTest {
  private static final Update ADD = new Update.CounterAdd(1);
  private static final long IDLE_MS = 90_000;
  private static final SessionId SESSION = new SessionId(1, 1);

  private RecordedReplication replication = new RecordedReplication(true);
  private TimedObjects time = new TimedObjects(replication);
  private SimulatedObjects objects = start();

  @Test
  void reads_takeNoPlace_andSucceedAtTheLimit() {
    IntStream.range(0, 10).forEach(this::read);

    assertThat(update(10, ADD)).isInstanceOf(Outcome.Done.class);
    assertThat(update(11, ADD)).isInstanceOf(Outcome.Done.class);
    assertThat(read(12)).isZero();
    assertRefused(0);
    assertRefused(12);
  }

  @Test
  void deletedObject_freesItsPlaceAtOnce_evenWhileAPeerLacksItsTombstone() {
    replication.holders = new Holders(true, List.of(TestNodes.id(2)), List.of(TestNodes.id(2)));
    update(0, ADD);
    update(1, ADD);
    objects.table().forEachHere(visitor(0).object().function(), CrdtHandle::share);

    update(0, new Update.Delete());

    assertThat(update(2, ADD)).isInstanceOf(Outcome.Done.class);
    time.passes(IDLE_MS);
    assertThat(objects.table().here(visitor(0))).as("the tombstone").isNotNull();
    assertRefused(0);
  }

  @Test
  void expiredObjects_freeTheirPlaces_roundAfterRound() {
    for (int visitor = 0; visitor < 10; visitor += 2) {
      Update expiring = new Update.Lasting(ADD, new Update.Expire(1_000, true));
      assertThat(update(visitor, expiring)).isInstanceOf(Outcome.Done.class);
      assertThat(update(visitor + 1, expiring)).isInstanceOf(Outcome.Done.class);
      assertRefused(99);
      time.passes(3_000);
    }
  }

  @Test
  void emptyObjects_leaveMemory_andCanBeUsedAgain() {
    int idleCores = objects.runner().cores();
    read(0);
    update(1, ADD);
    update(1, new Update.Delete());
    update(2, new Update.Lasting(ADD, new Update.Expire(1_000, true)));
    objects.way().ensureRestored(visitor(3).object(), "").join();

    time.passes(10 * IDLE_MS);

    assertThat(objects.runner().cores()).isEqualTo(idleCores);
    assertThat(objects.table().here(visitor(0))).isNull();
    update(0, ADD);
    update(1, ADD);
    assertThat(List.of(read(0), read(1), read(2))).containsExactly(1L, 1L, 0L);
    assertRefused(2);
  }

  @Test
  void absentNames_startNoActor_andTheOldestAreForgottenBeyondTheLimit() {
    int idleCores = objects.runner().cores();
    int visitors = 3 * AbsentNames.MAX;

    for (int visitor = 0; visitor < visitors; visitor++) {
      read(visitor);
      replication.asked.clear();
    }

    assertThat(objects.runner().cores()).isEqualTo(idleCores);
    assertThat(IntStream.range(0, visitors)
            .filter(each -> objects.table().here(visitor(each)) != null)
            .count())
        .as("two shards")
        .isEqualTo(2 * AbsentNames.MAX);
    assertThat(objects.table().here(visitor(0))).isNull();
  }

  @Test
  void emptyObjectThatIsPolled_fetchesFromPeersOnce() {
    for (int i = 0; i < 30; i++) {
      read(0);
      time.passes(10_000);
    }

    assertThat(replication.asked).hasSize(1);
  }

  @Test
  void readThatWaitsForPeers_keepsItsObject() {
    replication = new RecordedReplication(false);
    time = new TimedObjects(replication);
    objects = start();
    List<Outcome> answers = new ArrayList<>();
    objects.read(visitor(0), answers::add);

    time.passes(IDLE_MS);
    replication.asked.get(0).proceed().run();

    assertThat(answers).singleElement().isInstanceOf(Outcome.Done.class);
  }

  @Test
  void unconfirmedResults_keepTheirObject_untilTheClientConfirmsThem() {
    List<StepResult> first = addAndDeleteInASession();
    time.passes(IDLE_MS);

    assertThat(addAndDeleteInASession()).as("sent again").isEqualTo(first);
    time.passes(IDLE_MS);
    read(0);
    assertThat(objects.table().here(visitor(0))).isNotNull();
    objects.way().confirmed(visitor(0), SESSION, 2);
    time.passes(IDLE_MS);

    assertThat(objects.table().here(visitor(0))).isNull();
  }

  private List<StepResult> addAndDeleteInASession() {
    CompletableFuture<List<StepResult>> reply = new CompletableFuture<>();
    List<Step> steps = List.of(new Step.Change(ADD), new Step.Change(new Update.Delete()));
    objects.way().submit(visitor(0), new Operation.Perform(new Steps(SESSION, 1, 0, steps), reply));
    assertThat(reply).isDone();
    return reply.join();
  }

  private SimulatedObjects start() {
    return time.start("limits.objects-per-function = 2", Durability.NONE);
  }

  private void assertRefused(int visitor) {
    assertThat(update(visitor, ADD))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.message()).contains("miso.limits.objects-per-function"));
  }

  private Outcome update(int visitor, Update update) {
    List<Outcome> answers = new ArrayList<>();
    objects.update(visitor(visitor), update, answers::add);
    return answers.get(0);
  }

  private long read(int visitor) {
    List<Outcome> answers = new ArrayList<>();
    objects.read(visitor(visitor), answers::add);
    return ((PNCounter) ((Outcome.Done) answers.get(0)).state()).value();
  }

  private static CrdtKey visitor(int number) {
    return new CrdtKey(new ObjectKey("f", "visitor-" + number), "cart", CrdtType.PNCOUNTER);
  }
}
