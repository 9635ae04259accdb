package io.miso.node.simulation.core;

import io.miso.crdt.Amounts;
import io.miso.crdt.AppendLog;
import io.miso.crdt.CountingMap;
import io.miso.crdt.CountingRegister;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.ElementList;
import io.miso.crdt.HyperLogLog;
import io.miso.crdt.LogGroup;
import io.miso.crdt.LogId;
import io.miso.crdt.ReplicaId;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.node.engine.DatabaseTransaction;
import io.miso.node.engine.types.Edit;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Update;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One transaction that writes all cell-based types in two databases. It remembers what its last run removed, so the final values follow from the set of
 * transactions that took effect.
 */
final class Order {
  static final String FUNCTION = Workload.FUNCTIONS.get(0);

  /** Has the id of every transaction. */
  static final CrdtKey LOG = key(0, "log", CrdtType.LOG);

  /** Expires soon after each increment. */
  static final CrdtKey WINDOW = key(0, "window", CrdtType.COUNTING_REGISTER);

  private static final CrdtKey TOTAL = key(0, "total", CrdtType.COUNTING_REGISTER);
  private static final CrdtKey QUEUE = key(1, "queue", CrdtType.LIST);
  private static final CrdtKey SCORES = key(1, "scores", CrdtType.SORTED_SET);
  private static final CrdtKey VISITORS = key(1, "visitors", CrdtType.HYPER_LOG_LOG);

  /** Each transaction adds its own bit to these two, so a value shows which increments it contains. */
  private static final CrdtKey BITS = key(0, "bits", CrdtType.COUNTING_REGISTER);

  private static final CrdtKey FIELDS = key(1, "fields", CrdtType.COUNTING_MAP);

  /** The keys without a TTL. */
  static final List<CrdtKey> KEYS = List.of(LOG, TOTAL, QUEUE, SCORES, VISITORS, BITS, FIELDS);

  private static final int MEMBERS = 3;
  private static final int REMOVAL_ODDS = 6;
  private static final String GROUP = "group";
  private static final Value ONE = Value.of(1);
  private static final Update TTL = new Update.Expire(1_500, true);

  private final int id;
  private final boolean deletes;
  private final boolean removesField;
  private final int pops;
  private final int reads;
  private BigInteger deletedBits = BigInteger.ZERO;
  private BigInteger removedBits = BigInteger.ZERO;
  private List<Value> popped = List.of();
  private List<Integer> delivered = List.of();

  Order(int id, Random random) {
    this.id = id;
    this.deletes = random.nextInt(REMOVAL_ODDS) == 0;
    this.removesField = random.nextInt(REMOVAL_ODDS) == 0;
    this.pops = random.nextInt(3);
    this.reads = random.nextInt(3);
  }

  private static CrdtKey key(int database, String name, CrdtType type) {
    return new CrdtKey(ObjectKey.database(FUNCTION, database), name, type);
  }

  int id() {
    return id;
  }

  private BigInteger bit() {
    return BigInteger.ONE.shiftLeft(id);
  }

  private Value member() {
    return Value.of(id % MEMBERS);
  }

  private byte[] visitor() {
    return Integer.toString(id).getBytes(StandardCharsets.UTF_8);
  }

  /** Makes one run, without committing it. */
  void apply(DatabaseTransaction transaction) {
    transaction.begin();
    transaction.expect(true, false);
    long clock = transaction.nextStamp();
    Order.<CountingRegister>edit(
        transaction, TOTAL, (total, writer) -> total.increment(writer, ONE));
    Order.<ScoredSet>edit(
        transaction, SCORES, (set, writer) -> set.increment(writer, clock, member(), 0.5));
    Order.<HyperLogLog>edit(
        transaction, VISITORS, (sketch, writer) -> sketch.add(writer, List.of(visitor())));
    addBits(transaction);
    useQueue(transaction, clock);
    useLog(transaction);
    Order.<CountingRegister>edit(
        transaction, WINDOW, (count, writer) -> count.increment(writer, ONE));
    transaction.update(WINDOW.object(), WINDOW.name(), WINDOW.type(), TTL);
  }

  private void addBits(DatabaseTransaction transaction) {
    Value amount = Amounts.of(new BigDecimal(bit()));
    CountingRegister bits = edit(transaction, BITS, (old, writer) -> old.increment(writer, amount));
    CountingMap fields =
        edit(transaction, FIELDS, (old, writer) -> old.increment(writer, member(), amount));
    if (deletes) {
      deletedBits = bits(bits.value());
      transaction.delete(BITS.object(), BITS.name());
    }
    if (removesField) {
      removedBits = bits(fields.get(member()));
      Order.<CountingMap>edit(transaction, FIELDS, (old, writer) -> old.remove(writer, member()));
    }
  }

  private void useQueue(DatabaseTransaction transaction, long clock) {
    ElementList queue =
        edit(transaction, QUEUE, (old, writer) -> old.pushLast(writer, clock, Value.of(id)));
    popped = List.copyOf(queue.elements().subList(0, Math.min(pops, queue.size())));
    Order.<ElementList>edit(
        transaction, QUEUE, (old, writer) -> old.remove(writer, 0, popped.size()));
  }

  private void useLog(DatabaseTransaction transaction) {
    AppendLog log = edit(transaction, LOG, (old, writer) -> {
      LogId next = old.nextId(writer, transaction.nowMs(), transaction.hasPeers(LOG.object()));
      return old.append(writer, Objects.requireNonNull(next), Value.of(id));
    });
    LogGroup group = log.group(GROUP);
    delivered = group == null ? List.of() : ids(group.unread(reads));
    Order.<AppendLog>edit(
        transaction,
        LOG,
        (old, writer) -> group == null
            ? old.createGroup(writer, GROUP, LogId.MIN, LogGroup.UNKNOWN)
            : group.markRead(writer, reads, LogGroup.UNKNOWN));
  }

  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // each key has one class
  private static <S extends Crdt<S>> S edit(
      DatabaseTransaction transaction, CrdtKey key, Edit<S> edit) {
    return (S) transaction.edit(key.object(), key.name(), key.type(), edit);
  }

  static List<Integer> ids(List<AppendLog.Entry> entries) {
    return entries.stream().map(entry -> bits(entry.payload()).intValueExact()).toList();
  }

  private static BigInteger bits(@Nullable Value value) {
    return value == null
        ? BigInteger.ZERO
        : Objects.requireNonNull(Amounts.decimal(value)).toBigIntegerExact();
  }

  /** Compares the final states with the effects of these transactions, which are in the order of their ids. */
  static void checkValues(List<Order> orders, Function<CrdtKey, Crdt<?>> states) {
    same(TOTAL, bits(((CountingRegister) states.apply(TOTAL)).value()).intValue(), orders.size());
    same(
        BITS,
        bits(((CountingRegister) states.apply(BITS)).value()),
        union(orders, Order::bit).andNot(union(orders, order -> order.deletedBits)));
    for (int i = 0; i < MEMBERS; i++) {
      Value member = Value.of(i);
      List<Order> own =
          orders.stream().filter(order -> order.member().equals(member)).toList();
      same(SCORES, ((ScoredSet) states.apply(SCORES)).score(member), own.size() * 0.5);
      same(
          FIELDS,
          bits(((CountingMap) states.apply(FIELDS)).get(member)),
          union(own, Order::bit).andNot(union(own, order -> order.removedBits)));
    }
    List<Value> queued = new ArrayList<>();
    List<Integer> unread = new ArrayList<>();
    HyperLogLog sketch = HyperLogLog.empty();
    for (Order order : orders) {
      queued.add(Value.of(order.id));
      unread.add(order.id);
      sketch = sketch.add(new ReplicaId(1, 1, 1), List.of(order.visitor())).state();
    }
    orders.forEach(order -> queued.removeAll(order.popped));
    orders.forEach(order -> unread.removeAll(order.delivered));
    same(QUEUE, sorted(((ElementList) states.apply(QUEUE)).elements()), queued);
    same(VISITORS, ((HyperLogLog) states.apply(VISITORS)).count(), sketch.count());
    AppendLog log = (AppendLog) states.apply(LOG);
    same(LOG, log.entriesAdded(), (long) orders.size());
    same(LOG, sorted(ids(Objects.requireNonNull(log.group(GROUP)).unread(log.size()))), unread);
  }

  private static <T> List<T> sorted(List<T> elements) {
    return elements.stream().sorted().toList();
  }

  private static BigInteger union(List<Order> orders, Function<Order, BigInteger> bits) {
    return orders.stream().map(bits).reduce(BigInteger.ZERO, BigInteger::or);
  }

  private static void same(CrdtKey key, @Nullable Object actual, Object expected) {
    Violation.unless(
        expected.equals(actual), "{} is {}, not {}", key, String.valueOf(actual), expected);
  }

  @Override
  public String toString() {
    return "order " + id + (deletes ? ", deleting" : "") + (removesField ? ", removing" : "");
  }
}
