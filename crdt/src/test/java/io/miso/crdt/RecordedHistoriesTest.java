package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded histories produce the recorded states, deltas, write times and purge times.
 *
 * <p>The fingerprints were recorded without the compact forms for one writer, so they show that those forms change no result. An optimization must not change a
 * fingerprint. After an intended change of behaviour, record the new ones from the failure messages.
 */
class RecordedHistoriesTest {
  private static final int SEEDS = 60;
  private static final int STEPS = 40;

  @ParameterizedTest
  @CsvSource({
    "MvRegister, dac292c9b6d81cc1",
    "OrSet, 7ea395f9eb66bd6b",
    "GrowSet, 690cdb4921c12658",
    "UpCounter, caac3e1c349a1430",
    "UpDownCounter, 949a893f7d629b85",
    "EwFlag, 54c86aa8583be8af",
    "DwFlag, 388c10520538a99b",
    "RwSet, 16461bd14492f660",
    "LwwRegister, cf5b29c882046304",
    "Greatest, a982239c69192c0e",
    "Least, db6ddfb410f1aaf2",
    "Bounded, 7ac2147afdd62e7c",
    "MapOfValues, e9e719744fb2a1f8",
    "MapOfWinningRemovals, a12fdca09b26a394",
    "MapOfMaps, 202852b5e10d080b",
  })
  void seededHistories_haveTheRecordedFingerprint(String name, String recorded) {
    Subject<?> subject = Subjects.all().stream()
        .filter(each -> each.toString().equals(name))
        .findFirst()
        .orElseThrow();
    assertThat(fingerprint(subject)).isEqualTo(recorded);
  }

  private static String fingerprint(Subject<?> subject) {
    long fingerprint = 0;
    for (int seed = 0; seed < SEEDS; seed++) {
      fingerprint = Hash.of(fingerprint, history(subject, seed));
    }
    return Long.toHexString(fingerprint);
  }

  /** The seed also selects one to three nodes, a CRDT alone or in a map, and the rules of this release or of 0.2. */
  private static long history(Subject<?> subject, int seed) {
    Random random = new Random(seed);
    CrdtType type = subject.empty().type();
    boolean inMap = seed % 4 == 3 && type.isMapValue();
    List<TimedReplica> replicas = new ArrayList<>();
    for (int node = 0; node <= seed % 3; node++) {
      replicas.add(TimedReplica.of(node, type, inMap).withLegacyPeers(seed % 7 == 6));
    }
    Crdt<?> pending = replicas.get(0).delta();
    long nowMs = 100;
    StringBuilder trace = new StringBuilder();
    for (int step = 0; step < STEPS; step++) {
      nowMs += random.nextInt(40) == 0 ? Deadlines.RETENTION_MS : random.nextInt(3);
      int node = random.nextInt(replicas.size());
      TimedReplica other = replicas.get(random.nextInt(replicas.size()));
      TimedReplica after = step(subject, replicas.get(node), other, nowMs + node, random);
      replicas.set(node, after);
      pending = step % 5 == 0 ? after.delta() : Crdt.join(pending, after.delta());
      trace.append(after.id().birth());
      for (Crdt<?> each :
          List.of(after.state(), after.delta(), after.stored(), after.at(nowMs), pending)) {
        trace.append(describe(each.asOf(nowMs), nowMs));
      }
    }
    return Hash.XXH3.hashCharsToLong(trace);
  }

  @SuppressWarnings("unchecked") // the value has the subject's type
  private static <S extends Crdt<S>> TimedReplica step(
      Subject<S> subject, TimedReplica replica, TimedReplica other, long nowMs, Random random) {
    Action action = subject.actions().get(random.nextInt(subject.actions().size()));
    TimedReplica.Edit edit = (value, id) -> subject.mutate((S) value, id, action);
    boolean expires = subject.empty().type() != CrdtType.BOUNDED_COUNTER;
    return switch (random.nextInt(16)) {
      case 0 -> replica.delete(nowMs);
      case 1 -> replica.purged(nowMs, random.nextBoolean());
      case 2, 3 -> replica.join(other);
      case 4 -> replica.join(other.delta());
      case 5 -> expires ? replica.expireAt(nowMs, deadline(nowMs, random)) : replica;
      case 6, 7, 8, 9, 10 ->
        expires ? replica.change(nowMs, edit, deadline(nowMs, random)) : replica;
      default -> replica.change(nowMs, edit);
    };
  }

  private static long deadline(long nowMs, Random random) {
    return switch (random.nextInt(8)) {
      case 0 -> Deadlines.NEVER;
      case 1, 2 -> nowMs + random.nextInt(8) - 2;
      default -> nowMs + 10;
    };
  }

  private static List<Object> describe(Crdt<?> state, long nowMs) {
    return List.of(
        state.digest(),
        state.writeTimes().toMap(),
        state.weight(),
        state.isLive(),
        state.nextMs(nowMs),
        state.endMs(),
        state.purgeDueMs(true),
        state.purgeDueMs(false),
        new TreeSet<>(state.writers()),
        new TreeSet<>(state.replicas()));
  }
}
