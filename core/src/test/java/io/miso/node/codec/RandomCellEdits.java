package io.miso.node.codec;

import io.miso.crdt.AppendLog;
import io.miso.crdt.CellBased;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.Deadlines;
import io.miso.crdt.ElementList;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.Mutation;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;

/** One random mutation of a {@link CellBased} state. */
public final class RandomCellEdits {
  private final ReplicaId replica;
  private final Random random;
  private final Value value;
  private final Value key;
  private final long clock;

  private RandomCellEdits(ReplicaId replica, Random random, Value value) {
    this.replica = replica;
    this.random = random;
    this.value = value;
    this.key = Value.of("key " + random.nextInt(3));
    this.clock = random.nextInt(1000);
  }

  public static Mutation<? extends Crdt<?>> mutate(
      Crdt<?> crdt, ReplicaId replica, Random random, Value value) {
    RandomCellEdits edits = new RandomCellEdits(replica, random, value);
    if (random.nextInt(12) == 0) {
      return ((CellBased) crdt).clear(replica);
    }
    return switch (crdt.type()) {
      case COUNTING_REGISTER -> edits.of((CountingRegister) crdt);
      case COUNTING_MAP -> edits.of((CountingMap) crdt);
      case SORTED_SET -> edits.of((ScoredSet) crdt);
      case LIST -> edits.of((ElementList) crdt);
      case LOG -> edits.of((AppendLog) crdt);
      case HYPER_LOG_LOG ->
        ((HyperLogLog) crdt).add(replica, List.of(new byte[] {(byte) random.nextInt()}));
      default -> throw new IllegalArgumentException("not cell-based: " + crdt.type());
    };
  }

  private Value amount() {
    return random.nextBoolean()
        ? Value.of(random.nextLong() >> random.nextInt(64))
        : Value.of(random.nextInt(9) + ".25");
  }

  private Mutation<CountingRegister> of(CountingRegister register) {
    return random.nextInt(3) == 0
        ? register.assign(replica, clock, value)
        : register.increment(replica, amount());
  }

  private Mutation<CountingMap> of(CountingMap map) {
    return switch (random.nextInt(5)) {
      case 0 -> map.put(replica, clock, key, value);
      case 1 -> map.remove(replica, key);
      case 2 -> map.expire(replica, clock, key, random.nextBoolean() ? Deadlines.NEVER : clock + 1);
      default -> map.increment(replica, clock, key, amount());
    };
  }

  private Mutation<ScoredSet> of(ScoredSet set) {
    return switch (random.nextInt(5)) {
      case 0 -> set.put(replica, clock, value, Double.NEGATIVE_INFINITY);
      case 1 -> set.put(replica, clock, key, random.nextGaussian());
      case 2 -> set.remove(replica, key);
      default -> set.increment(replica, clock, key, random.nextGaussian());
    };
  }

  private Mutation<ElementList> of(ElementList list) {
    int index = list.isLive() ? random.nextInt(list.size()) : 0;
    return switch (random.nextInt(list.isLive() ? 5 : 2)) {
      case 0 -> list.pushFirst(replica, clock, value);
      case 1 -> list.pushLast(replica, clock, value);
      case 2 -> list.insert(replica, clock, index, random.nextBoolean(), value);
      case 3 -> list.set(replica, clock, index, value);
      default -> list.remove(replica, index, index + 1);
    };
  }

  private Mutation<AppendLog> of(AppendLog log) {
    LogId next = Objects.requireNonNull(log.nextId(replica, clock, random.nextBoolean()));
    LogGroup group = log.group("group");
    return switch (random.nextInt(10)) {
      case 0 -> log.trim(replica, random.nextInt(log.size() + 1));
      case 1 -> log.remove(replica, Set.of(log.lastId()));
      case 2 -> log.setCounters(replica, clock, next, clock, log.lastId());
      case 3, 4, 5 -> log.append(replica, next, value);
      default ->
        group == null
            ? log.createGroup(replica, "group", null, LogGroup.UNKNOWN)
            : of(group, log.lastId());
    };
  }

  private Mutation<AppendLog> of(LogGroup group, LogId id) {
    return switch (random.nextInt(6)) {
      case 0 -> group.markRead(replica, 2, clock);
      case 1 -> group.moveTo(replica, id, LogGroup.UNKNOWN);
      case 2 -> group.putConsumer(replica, clock, new LogGroup.Consumer("consumer", clock, -1));
      case 3 ->
        group.putPending(replica, clock, List.of(new LogGroup.Pending(id, "consumer", clock, 1)));
      case 4 -> group.acknowledge(replica, Set.of(id));
      default -> group.remove(replica);
    };
  }
}
