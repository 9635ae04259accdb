package io.miso.app.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.miso.app.export.Content;
import io.miso.app.transfer.ObjectSnapshot.Reading.Shown;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.Element;
import io.miso.sdk.Miso;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes a counter on a real node between the requests of a snapshot, at every possible position. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class ObjectSnapshotTest {
  private static final Instant LATER = Instant.parse("2200-01-01T00:00:00Z");
  private static final Instant PAST = Instant.parse("2001-01-01T00:00:00Z");
  private static final Content.Field FIELD = new Content.Field(Element.of("k"), CrdtKind.PNCOUNTER);

  /** At least as many requests as a snapshot of one CRDT takes. */
  private static final int STEPS = 9;

  private MisoNode node;
  private Miso miso;
  private int objects;

  /** Where the counter is. */
  enum Place {
    CRDT,
    FIELD;

    PNCounter counter(StatefulObject object) {
      return this == CRDT ? object.getPNCounter("n") : object.getORMap("n").getPNCounter("k");
    }
  }

  private record Counter(long value, Optional<Instant> expiry) {}

  @BeforeAll
  void start() {
    node = MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(
            Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
        .withFallback(ConfigFactory.load())));
    miso = Exporter.open(new Address(node.host(), node.port()), "snapshot");
  }

  @AfterAll
  void stop() {
    miso.close();
    node.close();
  }

  private StatefulObject newObject(Place place) {
    StatefulObject object = miso.statefulObject("o" + objects++);
    if (place == Place.FIELD) {
      object.getORMap("n").getPNCounter("permanent").add(1);
    }
    return object;
  }

  /** Takes a snapshot, and runs each action before the request with that number. Returns the counter if the snapshot has it. */
  private static List<Counter> read(
      StatefulObject object, Place place, Map<Integer, Runnable> actions) throws IOException {
    AtomicInteger step = new AtomicInteger();
    StatefulObject interleaved = (StatefulObject) Proxy.newProxyInstance(
        StatefulObject.class.getClassLoader(),
        new Class<?>[] {StatefulObject.class, CrdtKind.ObjectProxies.class},
        (proxy, method, arguments) -> {
          Optional.ofNullable(actions.get(step.getAndIncrement())).ifPresent(Runnable::run);
          return method.invoke(object, arguments);
        });
    List<Counter> found = new ArrayList<>();
    CrdtKind type = place == Place.CRDT ? CrdtKind.PNCOUNTER : CrdtKind.OR_MAP;
    ObjectSnapshot.read(
        new ExpiryLookup(interleaved, names -> interleaved.list()),
        Map.of("n", type),
        (name, kind, reading) -> {
          Shown shown = (Shown) reading;
          if (shown.content() instanceof Content.Count count) {
            found.add(new Counter(count.value(), shown.expiry().crdt()));
          } else if (((Content.Entries) shown.content()).all().get(FIELD)
              instanceof Content.Count count) {
            found.add(new Counter(count.value(), shown.expiry().of(FIELD)));
          }
        });
    return found;
  }

  @ParameterizedTest
  @EnumSource
  void dataThatIsWrittenAndExpiresDuringTheSnapshot_isNeverPermanent(Place place)
      throws IOException {
    List<Counter> found = new ArrayList<>();
    for (int written = 0; written < STEPS; written++) {
      for (int expired = written + 1; expired <= STEPS; expired++) {
        StatefulObject object = newObject(place);
        PNCounter counter = place.counter(object);
        Runnable write = () -> {
          counter.add(1);
          counter.expireAt(LATER);
        };
        found.addAll(
            read(object, place, Map.of(written, write, expired, () -> counter.expireAt(PAST))));
      }
    }
    assertThat(found).isNotEmpty().allMatch(counter -> counter.expiry().isPresent());
  }

  @ParameterizedTest
  @EnumSource
  void valueThatWasWrittenAfterPersist_hasNoExpiryTime(Place place) throws IOException {
    for (long amount : List.of(1L, -1L)) { // a counter at 0 reads like one that has expired
      List<Counter> found = new ArrayList<>();
      for (int step = 0; step < STEPS; step++) {
        StatefulObject object = newObject(place);
        PNCounter counter = place.counter(object);
        counter.add(1);
        counter.expireAt(LATER);
        found.addAll(read(object, place, Map.of(step, () -> {
          counter.persist();
          if (amount > 0) {
            counter.add(amount);
          } else {
            counter.subtract(-amount);
          }
        })));
      }
      assertThat(found)
          .hasSize(STEPS)
          .filteredOn(counter -> counter.value() != 1)
          .containsOnly(new Counter(1 + amount, Optional.empty()));
    }
  }

  /** Otherwise the snapshot would have neither half of a batch that moves a value to another key. */
  @Test
  void permanentFieldThatIsRemovedAfterTheValuesWereRead_staysInTheSnapshot() throws IOException {
    StatefulObject object = newObject(Place.FIELD);
    Place.FIELD.counter(object).add(1);
    int afterTheValues = 4;

    assertThat(read(
            object,
            Place.FIELD,
            Map.of(afterTheValues, () -> object.getORMap("n").remove("k"))))
        .containsExactly(new Counter(1, Optional.empty()));
    assertThat(object.getORMap("n").contains("k")).isFalse();
  }

  @Test
  void permanentDataWhoseEarlierExpiryTimeHasPassed_mayBeRecreated() {
    ExpiryWindow<String> window = new ExpiryWindow<>(
        Map.of("n", Optional.of(PAST), "expired", Optional.of(PAST)),
        Map.of("n", Optional.empty()));

    assertThat(window.mayBeRecreated("n", PAST.plusMillis(1))).isTrue();
    assertThat(window.mayBeRecreated("n", PAST.minusMillis(1))).isFalse();
    assertThat(window.mayBeRecreated("expired", PAST.plusMillis(1))).isFalse();
  }
}
