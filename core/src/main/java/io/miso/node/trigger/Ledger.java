package io.miso.node.trigger;

import com.google.protobuf.InvalidProtocolBufferException;
import io.miso.crdt.CountingMap;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.crdt.Deadlines;
import io.miso.crdt.Dot;
import io.miso.crdt.MVRegister;
import io.miso.crdt.Value;
import io.miso.grpc.node.v1.TriggerFigures;
import io.miso.node.engine.LoadedNames;
import io.miso.node.engine.replica.Changes;
import io.miso.node.engine.table.ChangeCursor;
import io.miso.node.engine.table.ChangeNumbers;
import io.miso.node.engine.table.CrdtHandle;
import io.miso.node.engine.types.ByteStrings;
import io.miso.node.engine.types.Edit;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.Outcome.Refused;
import io.miso.node.operation.Update;
import io.miso.node.site.Prefixes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A trigger's receipts, dead letters and totals. They are CRDTs of one object in a reserved function, so the node stores, evicts and replicates them like any data. The
 * ledger has neither secrets nor values. Results reach their callbacks in the actor.
 */
final class Ledger {
  private static final Logger LOG = LoggerFactory.getLogger(Ledger.class);
  private static final String LETTERS = "dead-letters";
  private static final String TOTALS = "totals";
  private static final Value DELIVERED = Value.of("delivered");
  private static final Value TRIMMED = Value.of("trimmed");
  private static final Update NO_TTL = new Update.Expire(Deadlines.NEVER, false);

  /** The receipt of a deleted key must outlast its tombstone, which can wait for an offline site. This TTL applies only if a crash hides the drop. */
  private static final Update DELETED_TTL =
      new Update.Expire(Duration.ofDays(90).toMillis(), true);

  /** Once one node has dropped a tombstone, the others follow within this time. */
  private static final long DROPPED_TTL_MS = Duration.ofHours(1).toMillis();

  /**
   * A change of one receipt.
   *
   * @param before the receipt on which the change is based
   */
  record Entry(Key key, Receipt before, Receipt after) {}

  /** The changes of one write. */
  static final class Write {
    final List<Entry> receipts = new ArrayList<>();
    final List<Letter> resolved = new ArrayList<>();
    final List<Letter> rejected = new ArrayList<>();
    long delivered;
    long trimmed;
  }

  private interface Decoder<T> {
    T decode(byte[] bytes) throws InvalidProtocolBufferException;
  }

  final ObjectKey object;
  private final TriggerScope scope;

  // The object's event loop sets these at each access.
  private volatile CountingMap storedLetters = CountingMap.empty();
  private volatile CountingMap totals = CountingMap.empty();

  private long decodedDigest = CountingMap.empty().digest();
  private Map<Key, List<Letter>> letters = Map.of();

  Ledger(TriggerScope scope, long generation) {
    this.scope = scope;
    this.object = new ObjectKey(ObjectKey.TRIGGER_FUNCTION, HexFormat.of().toHexDigits(generation));
  }

  /** Returns the totals as of the last access. */
  TriggerFigures.Builder figures() {
    return TriggerFigures.newBuilder()
        .setDelivered(total(DELIVERED))
        .setTrimmed(total(TRIMMED))
        .setDeadLetters(storedLetters.size());
  }

  private long total(Value field) {
    return totals.get(field) instanceof Value.Whole count ? count.value() : 0;
  }

  boolean hasRoomForLetter() {
    return storedLetters.size() < Letter.MAX_LETTERS;
  }

  /** Returns the dead letters as of the last access, in the order of their writers. */
  Map<Key, List<Letter>> letters() {
    CountingMap stored = storedLetters;
    if (stored.digest() != decodedDigest) {
      decodedDigest = stored.digest();
      letters = stored.entries().stream()
          .flatMap(each -> decode(each.value(), Letter::decode))
          .sorted(Comparator.comparing(
              Letter::dot, Comparator.nullsFirst(Comparator.<Dot>naturalOrder())))
          .collect(Collectors.groupingBy(Letter::key, LinkedHashMap::new, Collectors.toList()));
    }
    return letters;
  }

  /** Reads the dead letters and the totals. */
  void refresh(Runnable then) {
    visit(List.of(LETTERS, TOTALS), (loaded, name) -> {}, then);
  }

  void read(Collection<Key> keys, Consumer<Map<Key, Receipt>> then) {
    Map<String, Key> byName = new LinkedHashMap<>();
    keys.forEach(key -> byName.put(key.receiptName(), key));
    Map<Key, Receipt> found = new HashMap<>();
    visit(
        List.copyOf(byName.keySet()),
        (loaded, name) ->
            found.put(byName.get(name), receiptIn(state(loaded, name, CrdtType.MV_REGISTER))),
        () -> then.accept(found));
  }

  /** @param then receives the reason if the write has failed */
  void write(Write write, Consumer<Optional<Refused>> then) {
    Map<String, Function<Changes, @Nullable Refused>> changes = new LinkedHashMap<>();
    if (!write.resolved.isEmpty() || !write.rejected.isEmpty()) {
      changes.put(LETTERS, map -> writeLetters(map, write));
    }
    if (write.delivered + write.trimmed > 0) {
      changes.put(TOTALS, map -> writeTotals(map, write));
    }
    write.receipts.forEach(
        entry -> changes.put(entry.key().receiptName(), register -> writeReceipt(register, entry)));
    List<Refused> refusals = new ArrayList<>();
    visit(
        List.copyOf(changes.keySet()),
        (loaded, name) -> {
          if (refusals.isEmpty()) {
            Optional.ofNullable(
                    loaded.change(name, typeOf(name), Objects.requireNonNull(changes.get(name))))
                .ifPresent(refusals::add);
          }
        },
        () -> then.accept(refusals.stream().findFirst()));
  }

  private static CrdtType typeOf(String name) {
    return name.equals(LETTERS) || name.equals(TOTALS)
        ? CrdtType.COUNTING_MAP
        : CrdtType.MV_REGISTER;
  }

  private static @Nullable Refused writeReceipt(Changes register, Entry entry) {
    Receipt present = receiptIn(register.visible());
    Receipt next = present.equals(entry.before()) || present.equals(Receipt.NONE)
        ? entry.after()
        : entry.after().merge(present);
    Refused refused = register.editWithoutLimits(
        MVRegister.class, (state, writer) -> state.assign(writer, Value.of(next.encode())));
    return refused == null && (next.keyIsGone() || register.visible().endMs() != Deadlines.NEVER)
        ? register.make(next.keyIsGone() ? DELETED_TTL : NO_TTL)
        : refused;
  }

  private static @Nullable Refused writeLetters(Changes map, Write write) {
    List<Edit<CountingMap>> edits = new ArrayList<>();
    for (Letter letter : write.resolved) {
      edits.add(
          (state, writer) -> state.remove(writer, Value.of(letter.details().getEventId())));
    }
    for (Letter letter : write.rejected) {
      edits.add((state, writer) ->
          state.put(writer, 0, Value.of(letter.details().getEventId()), Value.of(letter.encode())));
    }
    return apply(map, edits);
  }

  private static @Nullable Refused writeTotals(Changes map, Write write) {
    return apply(
        map,
        List.of(
            (state, writer) -> state.increment(writer, DELIVERED, Value.of(write.delivered)),
            (state, writer) -> state.increment(writer, TRIMMED, Value.of(write.trimmed))));
  }

  private static @Nullable Refused apply(Changes map, List<Edit<CountingMap>> edits) {
    for (Edit<CountingMap> edit : edits) {
      Refused refused = map.editWithoutLimits(CountingMap.class, edit);
      if (refused != null) {
        return refused;
      }
    }
    return null;
  }

  /** Lets the receipts of keys expire whose tombstones were dropped. If the disk refuses that, their long TTL stays. */
  void expire(List<Key> keys, Runnable then) {
    visit(
        keys.stream().map(Key::receiptName).distinct().toList(),
        (loaded, name) -> {
          Crdt<?> register = state(loaded, name, CrdtType.MV_REGISTER);
          long endMs = scope.clock.millis() + DROPPED_TTL_MS;
          if (receiptIn(register).keyIsGone() && register.endMs() > endMs) {
            var unused = loaded.change(
                name,
                CrdtType.MV_REGISTER,
                changes -> changes.make(new Update.Expire(endMs, false)));
          }
        },
        then);
  }

  ChangeCursor changesAbove(long number) {
    return ChangeCursor.of(scope.table, object, Prefixes.ALL, number, scope.nowMs());
  }

  /** Deletes everything, and reports whether that has succeeded. */
  void delete(Consumer<Boolean> then) {
    scope.whenNumbered(() -> delete(changesAbove(ChangeNumbers.NONE), then));
  }

  private void delete(ChangeCursor cursor, Consumer<Boolean> then) {
    List<Refused> refusals = new ArrayList<>();
    visit(
        cursor.next(KeyScan.PAGE_KEYS, KeyScan.PAGE_WORK).stream()
            .map(CrdtKey::name)
            .distinct()
            .toList(),
        (loaded, name) -> Optional.ofNullable(
                loaded.change(name, typeOf(name), changes -> changes.make(new Update.Delete())))
            .ifPresent(refusals::add),
        () -> {
          if (cursor.isDone() || !refusals.isEmpty()) {
            then.accept(refusals.isEmpty());
          } else {
            scope.whenNumbered(() -> delete(cursor, then));
          }
        });
  }

  private void visit(List<String> names, BiConsumer<LoadedNames, String> visitor, Runnable then) {
    if (names.isEmpty()) {
      scope.execute(then);
      return;
    }
    scope
        .host
        .engine()
        .visit(
            object,
            names,
            loaded -> {
              for (String name : loaded.names()) {
                visitor.accept(loaded, name);
                if (name.equals(LETTERS)) {
                  storedLetters = (CountingMap) state(loaded, name, CrdtType.COUNTING_MAP);
                } else if (name.equals(TOTALS)) {
                  totals = (CountingMap) state(loaded, name, CrdtType.COUNTING_MAP);
                }
              }
              return true;
            },
            scope.inActor(then));
  }

  private Crdt<?> state(LoadedNames loaded, String name, CrdtType type) {
    for (CrdtHandle replica : loaded.replicas(name)) {
      if (replica.type() == type) {
        return replica.published().at(scope.clock.millis());
      }
    }
    return type.empty();
  }

  private static Receipt receiptIn(Crdt<?> register) {
    return ((MVRegister) register)
        .values().stream()
            .flatMap(value -> decode(value, Receipt::decode))
            .reduce(Receipt::merge)
            .orElse(Receipt.NONE);
  }

  private static <T> Stream<T> decode(Value value, Decoder<T> decoder) {
    try {
      return Stream.of(decoder.decode(ByteStrings.bytes(value)));
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      LOG.warn(
          "ignoring an invalid record of function '{}', so a trigger may repeat events: {}. Clients must not write to that function.",
          ObjectKey.TRIGGER_FUNCTION,
          e.getMessage());
      return Stream.empty();
    }
  }
}
