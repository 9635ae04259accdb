package io.miso.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.crdt.TimedHistory.Place;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** States with deadlines form a lattice, and purging them changes nothing that a reader sees. */
class ExpiryLawsTest {

  /** The types differ here only in their stores. */
  static List<Place<?>> places() {
    return Place.all().stream()
        .filter(place -> List.of("OrSet", "UpDownCounter", "MapOfValues")
            .contains(place.subject().toString()))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("places")
  void statesWithDeadlines_keepTheLaws(Place<?> place) {
    Cases.forAll(getClass(), "statesWithDeadlines_keepTheLaws", random -> {
      List<Crdt<?>> states = history(place, random).states();
      for (int round = 0; round < 4; round++) {
        Crdt<?> a = pick(states, random);
        Crdt<?> b = pick(states, random);
        Crdt<?> c = pick(states, random);
        Crdt<?> both = Crdt.join(a, b);
        assertThat(both).isEqualTo(Crdt.join(b, a)).isEqualTo(Crdt.join(both, a));
        assertThat(both.digest()).isEqualTo(Crdt.join(b, a).digest());
        assertThat(Crdt.join(both, c)).isEqualTo(Crdt.join(a, Crdt.join(b, c)));
        assertThat(a.equals(b)).isEqualTo(a.digest() == b.digest());
        assertThat(Crdt.join(b, a.difference(b.summary(1 + random.nextInt(3))))).isEqualTo(both);
        Crdt<?>[] joined = {a.type().empty()};
        a.chunks(1 + random.nextInt(200)).forEachRemaining(chunk -> {
          assertThat(chunk.deadlines().lifetimes()).isEqualTo(a.deadlines().lifetimes());
          joined[0] = Crdt.join(joined[0], chunk);
        });
        assertThat(joined[0]).isEqualTo(a);
      }
    });
  }

  @Test
  void expiredCounter_isExpiredInEachOfItsChunks_althoughItsWritersClockIsAhead() {
    ReplicaId writer = new ReplicaId(1, 1, 1);
    TimedChange<PNCounter> write = TimedChange.of(PNCounter.empty(), TimedChange.Context.at(500));
    write.write(write.visible().add(writer, 1), writer);
    TimedChange<PNCounter> expiry = TimedChange.of(write.state(), TimedChange.Context.at(100));
    expiry.expireAt(new ReplicaId(2, 2, 1), 200);
    assertThat(expiry.state().at(600).isLive()).isFalse();

    PNCounter received = PNCounter.empty();
    for (Iterator<PNCounter> chunks = expiry.state().chunks(1); chunks.hasNext(); ) {
      PNCounter chunk = chunks.next();
      assertThat(chunk.at(600).isLive()).as("%s", chunk).isFalse();
      received = received.join(chunk);
    }
    assertThat(received).isEqualTo(expiry.state());
  }

  @ParameterizedTest
  @MethodSource("places")
  void purge_changesNoReading_andHappensExactlyWhenItIsDue(Place<?> place) {
    Cases.forAll(getClass(), "purge_changesNoReading_andHappensExactlyWhenItIsDue", random -> {
      Crdt<?> state =
          history(place, random).states().stream().reduce(Crdt::join).orElseThrow();
      long nowMs = 100 + random.nextInt(60) + random.nextInt(2) * Deadlines.RETENTION_MS;
      boolean inSync = random.nextBoolean();
      Crdt<?> purged = state.asOf(random.nextInt(200)).purged(nowMs, inSync);

      assertThat(purged.equals(state))
          .as("%s at %s", state, nowMs)
          .isEqualTo(state.purgeDueMs(inSync) > nowMs);
      assertThat(purged.purgeDueMs(inSync)).as("%s at %s", purged, nowMs).isGreaterThan(nowMs);
      for (long timeMs : List.of(nowMs, nowMs + 5, nowMs + 100)) {
        assertThat(read(place, purged, timeMs))
            .as("%s at %s", state, nowMs)
            .isEqualTo(read(place, state, timeMs));
      }
    });
  }

  @SuppressWarnings("unchecked") // the value has the subject's type
  private static <S extends Crdt<S>> Object read(Place<S> place, Crdt<?> state, long timeMs) {
    TimedReplica replica = TimedReplica.of(0, place.subject().empty().type(), place.inMap());
    return place.subject().read((S) replica.join(state).at(timeMs));
  }

  private static TimedHistory<?> history(Place<?> place, Random random) {
    TimedHistory<?> history = new TimedHistory<>(place, false, 0, 1, -1);
    for (int step = 0; step < 40; step++) {
      history.step(random);
    }
    return history;
  }

  private static Crdt<?> pick(List<Crdt<?>> states, Random random) {
    return states.get(random.nextInt(states.size()));
  }
}
