package io.miso.node.storage;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.crdt.CountingRegister;
import io.miso.crdt.CrdtType;
import io.miso.crdt.PNCounter;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.Value;
import io.miso.node.TestNodes;
import io.miso.node.codec.record.Encodable;
import io.miso.node.engine.SimulatedObjects;
import io.miso.node.engine.object.EngineScope;
import io.miso.node.engine.replica.Operation;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.table.Intake.Incoming;
import io.miso.node.engine.table.RecordedReplication;
import io.miso.node.function.FunctionUses;
import io.miso.node.operation.BatchOutcome;
import io.miso.node.operation.BatchStep;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.SessionId;
import io.miso.node.operation.SessionRequest;
import io.miso.node.operation.Step;
import io.miso.node.operation.StepResult;
import io.miso.node.operation.Steps;
import io.miso.node.operation.Update;
import io.miso.node.runtime.SimulatedRunner;
import io.miso.node.session.SessionsOnDisk;
import io.miso.node.storage.format.Keys;
import io.miso.node.storage.journal.JournalEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What a session did is on disk with its effects, whenever the machine loses its power. */
final class SessionsOnDiskCoreTest {
  private static final ObjectKey OBJECT = ObjectKey.defaultOf("f");
  private static final CrdtKey COUNTER = new CrdtKey(OBJECT, "counter", CrdtType.PNCOUNTER);
  private static final CrdtKey OTHER = new CrdtKey(OBJECT, "other", CrdtType.PNCOUNTER);
  private static final SessionId SESSION = new SessionId(1, 2);

  /** A node in mode sync that writes at once what changed, in the middle of whatever it does, and a copy of its disk after each commit. */
  private static final class Node implements Storage.Committer {
    final MemoryDisk disk;
    final Storage storage;
    final SimulatedObjects objects;
    final List<MemoryDisk> crashes = new ArrayList<>();

    /** Where it decides on batches no other thread writes: it does so between two messages. */
    @Nullable
    SimulatedRunner<Runnable> writer;

    private boolean isWriting;
    private boolean isDue;

    Node(MemoryDisk disk) throws IOException {
      this(disk, disk.mount());
    }

    Node(MemoryDisk disk, Disk mounted) throws IOException {
      this.disk = disk;
      storage = new Storage(mounted, true, TestNodes.id(7), 0);
      objects = new SimulatedObjects(
          TestNodes.settings("replication.interval = 0"),
          storage.node().births(),
          () -> 0,
          new FunctionUses(() -> 0, 9),
          new RecordedReplication(true),
          storage.node().durability(),
          (delayMs, action) -> {
            if (delayMs == 0) {
              action.run();
            }
          },
          EngineScope.Observer.NOBODY);
      objects.load(storage.node().copies().take());
      storage.committedBy(this);
    }

    void writeBetweenMessages() {
      writer = objects.runner().beside(runner -> Runnable::run);
    }

    @Override
    public void soon() {
      if (writer == null) {
        write();
      } else {
        writer.tell(this::write);
      }
    }

    @Override
    public void maintain() {
      soon();
    }

    private void write() {
      isDue = true;
      while (isDue && !isWriting) {
        isDue = false;
        isWriting = true;
        try {
          storage.commit();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
        isWriting = false;
        crashes.add(disk.copied());
      }
    }

    @Override
    public void now() {
      soon();
    }

    List<StepResult> perform(CrdtKey key, long first, Update... updates) {
      List<Step> steps = new ArrayList<>();
      for (Update update : updates) {
        steps.add(new Step.Change(update));
      }
      CompletableFuture<List<StepResult>> reply = new CompletableFuture<>();
      objects.way().submit(key, new Operation.Perform(new Steps(SESSION, first, 0, steps), reply));
      return reply.join();
    }

    BatchOutcome transfer(long request) {
      CompletableFuture<BatchOutcome> reply = new CompletableFuture<>();
      objects
          .way()
          .batch(
              OBJECT,
              List.of(
                  new BatchStep(COUNTER, Step.Look.LOOK),
                  new BatchStep(
                      COUNTER,
                      new Step.Change(new Update.CounterSubtract(3)),
                      new SessionRequest(SESSION, request, 0)),
                  new BatchStep(OTHER, new Step.Change(new Update.CounterAdd(3)))),
              reply);
      return reply.join();
    }

    long value(CrdtKey key) {
      CrdtHandle copy = objects.table().get(key);
      return copy == null ? 0 : ((PNCounter) copy.published().state()).value();
    }
  }

  /** Commits states without what sessions did to them. */
  private static final class DiskWithoutSessions extends ForwardingDisk {
    private DiskWithoutSessions(Disk sound) {
      super(sound);
    }

    static Node node() throws IOException {
      MemoryDisk disk = new MemoryDisk();
      return new Node(disk, new DiskWithoutSessions(disk.mount()));
    }

    @Override
    public void commit(Map<Long, byte[]> written, Collection<Long> removed) throws IOException {
      Map<Long, byte[]> without = new HashMap<>();
      for (Map.Entry<Long, byte[]> each : written.entrySet()) {
        DiskEntry stored = new DiskEntry(each.getValue());
        byte[] key = requireNonNull(stored.key());
        byte[] value = requireNonNull(stored.value());
        boolean isJournal = Keys.entries(0, Long.MAX_VALUE).contains(key);
        without.put(
            each.getKey(),
            DiskEntry.of(key, isJournal ? withoutSessions(value) : value).record());
      }
      super.commit(without, removed);
    }

    private static byte[] withoutSessions(byte[] entry) throws IOException {
      JournalEntry without = new JournalEntry();
      JournalEntry.decode(entry, (life, key, kind, body) -> {
        if (body == null) {
          without.addRemoval(life, key);
        } else {
          without.add(
              life,
              key,
              kind,
              Encodable.of(requireNonNull(body.state()).get()),
              body.writer(),
              List.of());
        }
      });
      return without.encode();
    }
  }

  @Test
  void operationsThatAreSentAgain_afterACrashAtAnyMoment_areAppliedOnce() throws Exception {
    assertOperationsAreAppliedOnce(new Node(new MemoryDisk()));
  }

  @Test
  void diskThatCommitsOperations_withoutTheirSession_isCaught() throws Exception {
    Node broken = DiskWithoutSessions.node();

    assertThatThrownBy(() -> assertOperationsAreAppliedOnce(broken))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(new StepResult.Count(3 + 5).toString());
  }

  private static void assertOperationsAreAppliedOnce(Node node) throws IOException {
    List<StepResult> first = node.perform(COUNTER, 1, add(5), add(-2));
    List<StepResult> second = node.perform(COUNTER, 3, add(4));

    assertThat(node.crashes).hasSizeGreaterThan(2);
    for (MemoryDisk left : node.crashes) {
      Node next = new Node(left);
      assertThat(next.perform(COUNTER, 1, add(5), add(-2))).isEqualTo(first);
      assertThat(next.perform(COUNTER, 3, add(4))).isEqualTo(second);
      assertThat(next.value(COUNTER)).isEqualTo(7);
    }
  }

  @Test
  void operationOnAView_thatIsSentAgainAfterACrashAtAnyMoment_isAppliedOnce() throws Exception {
    CrdtKey string = new CrdtKey(OBJECT, COUNTER.name(), CrdtType.COUNTING_REGISTER);
    CountingRegister ten = CountingRegister.empty()
        .assign(new ReplicaId(9, 9, 1), 1, Value.of("10"))
        .state();
    Node node = new Node(new MemoryDisk());
    node.writeBetweenMessages();
    node.objects.way().join(List.of(new Incoming(string, ten)), () -> {});
    int before = node.crashes.size();
    node.perform(COUNTER, 1, add(5));
    node.perform(COUNTER, 2, add(2));

    assertThat(node.crashes).hasSizeGreaterThan(before);
    for (MemoryDisk left : node.crashes.subList(before - 1, node.crashes.size())) {
      Node next = new Node(left);
      next.writeBetweenMessages();
      assertThat(next.perform(COUNTER, 1, add(5))).containsExactly(new StepResult.Count(15));
      assertThat(next.perform(COUNTER, 2, add(2))).containsExactly(new StepResult.Count(17));
      assertThat(requireNonNull(next.objects.table().get(string)).published().state())
          .isInstanceOfSatisfying(
              CountingRegister.class, state -> assertThat(state.value()).isEqualTo(Value.of(17)));
    }
  }

  @Test
  void batchThatIsAskedForAgain_afterACrashAtAnyMoment_isAppliedOnce() throws Exception {
    assertBatchIsAppliedOnce(new Node(new MemoryDisk()));
  }

  @Test
  void diskThatCommitsABatch_withoutItsSession_isCaught() throws Exception {
    Node broken = DiskWithoutSessions.node();

    assertThatThrownBy(() -> assertBatchIsAppliedOnce(broken))
        .isInstanceOf(AssertionError.class)
        .hasMessageContaining(new StepResult.Count(10 - 3 - 3).toString());
  }

  private static void assertBatchIsAppliedOnce(Node node) throws IOException {
    node.perform(COUNTER, 1, add(10));
    node.writeBetweenMessages();
    int before = node.crashes.size();
    node.transfer(1);

    List<MemoryDisk> during = node.crashes.subList(before, node.crashes.size());
    assertThat(during).isNotEmpty();
    for (MemoryDisk left : during) {
      Node next = new Node(left);
      next.writeBetweenMessages();
      BatchOutcome.Applied again = (BatchOutcome.Applied) next.transfer(1);
      assertThat(again.results().subList(1, 3))
          .containsExactly(new StepResult.Count(7), new StepResult.Count(3));
      assertThat(List.of(next.value(COUNTER), next.value(OTHER))).containsExactly(7L, 3L);
      next.transfer(2);
      assertThat(List.of(next.value(COUNTER), next.value(OTHER))).containsExactly(4L, 6L);
    }
  }

  @Test
  void whatADeletionDid_staysOnDisk_untilItIsConfirmed() throws Exception {
    Node node = new Node(new MemoryDisk());
    node.perform(COUNTER, 1, add(5), new Update.Delete());

    Node next = new Node(node.disk.copied());
    assertThat(next.perform(COUNTER, 1, add(5), new Update.Delete()))
        .containsExactly(new StepResult.Count(5), new StepResult.Flag(true));
    assertThat(next.value(COUNTER)).isZero();

    assertThat(node.disk.states()).containsKey(COUNTER);
    node.objects.way().confirmed(COUNTER, SESSION, 2);
    assertThat(node.objects.table().get(COUNTER)).isNull();
    assertThat(node.disk.states()).isEmpty();
  }

  @Test
  void resultsThatWereConfirmed_takeNoRoom() throws Exception {
    Node node = new Node(new MemoryDisk());
    node.perform(COUNTER, 1, add(1));
    node.storage.drain(() -> true);
    long one = node.disk.bytes();
    for (int number = 2; number < 100; number++) {
      node.objects.way().confirmed(COUNTER, SESSION, number - 1);
      node.perform(COUNTER, number, add(1));
    }
    node.storage.drain(() -> true);

    assertThat(node.disk.bytes()).isLessThan(one + 10);
  }

  @Test
  void sessionGoesOn_whereTheDiskHasAllThatItsClientWasToldOf() throws Exception {
    Node first = new Node(new MemoryDisk());
    first.perform(COUNTER, 1, add(1));
    long told = first.storage.sessions().commit().getAsLong();
    MemoryDisk backup = first.disk.copied();
    first.perform(COUNTER, 2, add(1));
    long toldLast = first.storage.sessions().commit().getAsLong();
    assertThat(toldLast).isGreaterThan(told);

    SessionsOnDisk restarted = new Node(first.disk).storage.sessions();
    assertThat(restarted.goOn(1, toldLast)).isTrue();
    assertThat(restarted.goOn(1, 0)).as("of a client that was told of none").isFalse();
    assertThat(restarted.goOn(2, told)).as("of another process").isFalse();
    SessionsOnDisk older = new Node(backup).storage.sessions();
    assertThat(older.goOn(1, told)).isTrue();
    assertThat(older.goOn(1, toldLast)).as("of which the backup knows nothing").isFalse();
  }

  @Test
  void sessionGoesOn_overSeveralStarts_untilTheTimeForThatIsOver() throws Exception {
    Node first = new Node(new MemoryDisk());
    first.perform(COUNTER, 1, add(1));
    long told = first.storage.sessions().commit().getAsLong();
    new Node(first.disk);
    Node third = new Node(first.disk);
    assertThat(third.storage.sessions().goOn(1, told)).isTrue();

    assertThat(third.storage.sessions().endEarlier()).isTrue();

    assertThat(third.storage.sessions().goOn(1, told)).isFalse();
    assertThat(new Node(first.disk).storage.sessions().goOn(1, told)).isFalse();
  }

  /** What it did is recorded no more, and would be done again. */
  @Test
  void sessionThatWasOver_doesNotGoOnAfterARestart() throws Exception {
    Node first = new Node(new MemoryDisk());
    first.perform(COUNTER, 1, add(1));
    long told = first.storage.sessions().commit().getAsLong();
    first.storage.sessions().areOver(told);
    first.perform(COUNTER, 2, add(1));

    SessionsOnDisk restarted = new Node(first.disk).storage.sessions();
    assertThat(restarted.goOn(1, told)).isFalse();
    assertThat(restarted.goOn(1, told + 1)).isTrue();
  }

  private static Update add(long amount) {
    return amount < 0 ? new Update.CounterSubtract(-amount) : new Update.CounterAdd(amount);
  }
}
