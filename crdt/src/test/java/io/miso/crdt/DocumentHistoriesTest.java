package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.DocumentPatch.Op;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Up to four replicas edit a nested record, and exchange and forward states, differences and deltas in any order. No reader ever sees a part of a record. */
final class DocumentHistoriesTest {
  private static final int STEPS = 60;

  /** Each adds to the one before it. */
  enum Workload {
    EDITS(9),
    REMOVALS(13),
    EXPIRY(16),
    CLOCK_SKEW(16),
    PURGES(16);

    private final int operations;

    Workload(int operations) {
      this.operations = operations;
    }
  }

  @ParameterizedTest
  @EnumSource(Workload.class)
  void replicasConverge_andShowOnlyWholeRecords(Workload workload) {
    Cases.forAll(
        getClass(),
        "replicasConverge_andShowOnlyWholeRecords",
        random -> new Run(workload, random).check());
  }

  private static final class Run {
    private final Workload workload;
    private final Random random;
    private final List<TimedReplica> nodes = new ArrayList<>();
    private final List<Crdt<?>> deltas = new ArrayList<>();
    private final List<Crdt<?>> earlierStates = new ArrayList<>();
    private long nowMs = 1_000;
    private long increments;
    private int insertions;

    Run(Workload workload, Random random) {
      this.workload = workload;
      this.random = random;
      int count = workload == Workload.PURGES ? 2 + random.nextInt(3) : 4;
      for (int node = 0; node < count; node++) {
        nodes.add(TimedReplica.of(node, CrdtType.DOCUMENT, false));
      }
    }

    void check() {
      for (int step = 0; step < STEPS; step++, nowMs++) {
        int node = random.nextInt(nodes.size());
        boolean receives = !deltas.isEmpty() && random.nextInt(100) < 45;
        long localMs = workload.compareTo(Workload.CLOCK_SKEW) >= 0 ? nowMs + 4L * node - 6 : nowMs;
        nodes.set(node, receives ? receive(nodes.get(node)) : write(nodes.get(node), localMs));
        assertWhole(nodes.get(node).state());
        if (workload == Workload.PURGES && random.nextInt(4) == 0) {
          nodes.set(node, purge(nodes.get(node), localMs));
        }
        earlierStates.add(nodes.get(node).state());
      }
      if (workload == Workload.PURGES) {
        checkEndAfterPurges();
      } else {
        checkConvergence();
      }
    }

    /** Any earlier state may return with a renewal. */
    private TimedReplica purge(TimedReplica node, long localMs) {
      TimedReplica purged = node.cleared(localMs);
      assertThat(((Document) purged.at(localMs)).value())
          .isEqualTo(((Document) node.at(localMs)).value());
      assertMayOvertake(purged.state());
      return purged;
    }

    /** Once the last document has expired, nothing is left of any. */
    private void checkEndAfterPurges() {
      TimedReplica last = nodes.get(0);
      for (TimedReplica node : nodes) {
        last = last.join(node);
        assertWhole(last.state());
      }
      long endMs = nowMs + 100;
      Crdt<?> rest =
          last.change(endMs, edit(Op.SET, "", record()), endMs + 1).state().cleared(endMs + 1);
      assertThat(rest.context().isEmpty()).as("%s", rest).isTrue();
      assertThat(((Document) rest).writerGroups()).isEmpty();
    }

    private void checkConvergence() {
      for (Crdt<?> state : earlierStates) {
        assertThat(((Document) state).store().groups().toList()).isEqualTo(groupsOf(state));
      }
      Crdt<?> all = null;
      for (TimedReplica node : nodes) {
        Collections.shuffle(deltas, random);
        Crdt<?> state = node.state();
        for (Crdt<?> delta : deltas) {
          state = Crdt.join(state, delta);
          if (all == null) {
            assertWhole(state);
          }
        }
        assertThat(state).isEqualTo(all == null ? state : all);
        all = state;
      }
      checkEnd((Document) Objects.requireNonNull(all));
    }

    /** Returns the groups that the cells in a state's context have created, including the removed cells. */
    private List<List<ReplicaId>> groupsOf(Crdt<?> state) {
      List<Live<DocumentCell>> cells = new ArrayList<>();
      deltas.forEach(delta -> ((Document) delta).store().dots().forEach(cells::add));
      cells.removeIf(cell -> !state.context().contains(cell.dot()));
      return WriterGroups.of(cells).toList();
    }

    private void checkEnd(Document all) {
      assertThat(all.store().orphans()).isEmpty();
      Document rebuilt = Document.of(all.liveDots(), all.context(), all.writerGroups())
          .withMetadata(all.deadlines(), all.writeTimes());
      DeltaSeries series = null;
      for (Crdt<?> delta : deltas) {
        series = DeltaSeries.plus(series, delta);
      }
      assertThat(Objects.requireNonNull(series).join()).isEqualTo(all);
      for (long timeMs = 1_000; timeMs < nowMs + 50; timeMs += all.expires() ? 11 : 100) {
        assertThat(all.at(timeMs)).isEqualTo(rebuilt.at(timeMs));
        if (timeMs >= nowMs) {
          assertWhole(all.cleared(timeMs).at(timeMs).value().orElse(null));
          assertThat(all.cleared(timeMs).store().orphans()).isEmpty();
          assertThat(all.cleared(timeMs).at(timeMs).value())
              .isEqualTo(all.at(timeMs).value());
          assertThat(all.at(timeMs).isLive()).isEqualTo(all.isLive() && all.endMs() > timeMs);
        }
      }
      // The chunks of a very large document.
      List<Document> chunks = new ArrayList<>();
      new Chunks<>(all, all.context().ranges().iterator(), all.store(), 1 + random.nextInt(300))
          .forEachRemaining(chunks::add);
      Collections.shuffle(chunks, random);
      assertThat(chunks.stream().reduce(Document.empty(), Document::join)).isEqualTo(all);
      if (workload == Workload.EDITS) {
        assertThat(all.get(JsonPointer.parse("/count"))).contains(Value.of(increments));
        assertThat(items(all)).hasSize(insertions);
      }
    }

    private TimedReplica receive(TimedReplica node) {
      Crdt<?> other = nodes.get(random.nextInt(nodes.size())).state();
      int way = random.nextInt(4);
      if (way < 2) {
        return relay(node, deltas.get(random.nextInt(deltas.size())));
      }
      List<Crdt<?>> parts = new ArrayList<>();
      if (way == 2) {
        other.chunks(50).forEachRemaining(parts::add);
      } else {
        DifferenceChunks difference = DifferenceChunks.of(other, node.state().summary(3), 50);
        difference.writes().forEachRemaining(parts::add);
        difference.removals().forEachRemaining(parts::add);
      }
      Collections.shuffle(parts, random);
      TimedReplica joined = node;
      for (Crdt<?> part : parts) {
        joined = relay(joined, part);
        assertWhole(joined.state());
      }
      return joined;
    }

    /** Joins a message, which a gateway would also forward. */
    private TimedReplica relay(TimedReplica node, Crdt<?> received) {
      Crdt<?> forwarded = Removals.apply(node.state(), received);
      nodes.forEach(next -> assertWhole(Crdt.join(next.state(), forwarded)));
      return node.join(received);
    }

    private TimedReplica write(TimedReplica node, long localMs) {
      Document visible = (Document) node.at(localMs);
      int choice = random.nextInt(workload.operations);
      TimedReplica next;
      if (!visible.isLive() || choice == 9) {
        boolean isDefault = !visible.isLive() && random.nextBoolean();
        next = node.change(localMs, edit(isDefault ? Op.DEFAULT : Op.SET, "", record()));
      } else if (choice == 10) {
        next = node.delete(localMs);
        assertMayOvertake(next.delta());
      } else if (choice >= 13) {
        long deadlineMs = localMs + 1 + random.nextInt(12);
        next = choice == 13
            ? node.change(localMs, edit(Op.SET, "/owner/age", Value.of(nowMs)), deadlineMs)
            : node.expireAt(localMs, deadlineMs);
        assertMayOvertake(next.delta());
      } else {
        next = node.change(localMs, edit(choice, items(visible).size()));
      }
      deltas.add(next.delta());
      return next;
    }

    /** Deletions and deadlines name the writes of other replicas, so their order matters most. */
    private void assertMayOvertake(Crdt<?> delta) {
      earlierStates.forEach(state -> assertWhole(Crdt.join(state, delta)));
    }

    private TimedReplica.Edit edit(int choice, int items) {
      String item = "/items/" + random.nextInt(Math.max(1, items));
      Value number = Value.of(nowMs);
      int possible = items == 0 && (choice == 6 || choice == 11) ? 4 : choice;
      increments += possible == 3 ? 1 : 0;
      insertions += possible == 4 || possible == 5 ? 1 : 0;
      return switch (possible) {
        case 0 -> edit(Op.SET, "/owner/age", number);
        case 1 -> edit(Op.SET, "/place", Value.array(List.of(number, number)));
        case 2 -> edit(Op.SET, "/owner", owner());
        case 3 -> edit(Op.INCREMENT, "/count", Value.of(1));
        case 4 -> edit(Op.APPEND, "/items", Json.of("{sku:1,n:1}"));
        case 5 -> edit(Op.ADD, item, Json.of("{sku:1,n:1}"));
        case 6 -> edit(Op.SET, item + "/n", number);
        case 7 ->
          edit(Op.SET, "/any", List.of(owner(), Json.of("[1,1]"), number).get(random.nextInt(3)));
        case 8 -> edit(Op.UNSET, "/any", number);
        case 11 -> edit(Op.REMOVE, item, number);
        default -> edit(Op.SET, "/items", Json.of("[{sku:2,n:2}]"));
      };
    }

    private TimedReplica.Edit edit(Op op, String path, Value value) {
      DocumentPatch patch = DocumentPatch.of(op, JsonPointer.parse(path), value);
      return (state, id) ->
          ((Document) state).edit(id, nowMs << Cell.LOGICAL_BITS, patch, Document.MAX_WEIGHT);
    }

    private Value owner() {
      return Json.of("{id:%d,age:%d}".formatted(nowMs, nowMs));
    }

    private Value record() {
      return Json.of("{count:0,place:[%d,%d],owner:{id:1,age:1},items:[]}".formatted(nowMs, nowMs));
    }

    private static List<Value> items(Document document) {
      return ((ArrayValue) document.get(JsonPointer.parse("/items")).orElseThrow()).elements();
    }

    private void assertWhole(Crdt<?> state) {
      Document visible = (Document) state.at(nowMs);
      assertThat(visible.value().isPresent()).isEqualTo(visible.isLive());
      assertWhole(visible.value().orElse(null));
      // A reader whose clock is behind still sees the expired writes.
      assertWhole(((Document) state).value().orElse(null));
    }

    private static void assertWhole(@Nullable Value value) {
      if (value != null && !isWhole(((ObjectValue) value).members())) {
        throw new AssertionError("a reader sees " + value);
      }
    }

    private static boolean isWhole(Map<String, Value> record) {
      Value any = record.get("any");
      return record.get("count") instanceof Value.Whole
          && isPair(record.get("place"))
          && hasMembers(record.get("owner"), "age", "id")
          && record.get("items") instanceof ArrayValue items
          && items.elements().stream().allMatch(item -> hasMembers(item, "n", "sku"))
          && (any == null
              || any instanceof Value.Whole
              || isPair(any)
              || hasMembers(any, "age", "id"));
    }

    private static boolean isPair(@Nullable Value value) {
      return value instanceof ArrayValue pair
          && pair.elements().size() == 2
          && pair.elements().get(0).equals(pair.elements().get(1));
    }

    private static boolean hasMembers(@Nullable Value value, String... names) {
      return value instanceof ObjectValue object
          && List.copyOf(object.members().keySet()).equals(List.of(names));
    }
  }
}
