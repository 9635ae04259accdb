package io.miso.sdk.binding.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.Effort;
import io.miso.sdk.Element;
import io.miso.sdk.ElementType;
import io.miso.sdk.MapChange;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.Watcher;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtRef;
import io.miso.sdk.binding.Feed;
import io.miso.sdk.binding.Op;
import io.miso.sdk.binding.OpResult;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ToldMapTest {

  private static final CrdtRef MAP = new CrdtRef("o", "m", CrdtKind.OR_MAP);

  @SuppressWarnings("NullAway") // no operation leaves this place
  private static final Place PLACE = new Place(null, MAP, List.of());

  private final List<Object> told = new ArrayList<>();

  private final ToldMap<String, MapValue<String>> whole =
      new ToldMap.Whole<>(PLACE, ElementType.STRING, recorded());

  private final ToldMap<String, MapChange<String>> changes =
      new ToldMap.Changes<>(PLACE, ElementType.STRING, recorded());

  private <V> Watcher<V> recorded() {
    return new Watcher<>() {
      @Override
      public void changed(V value) {
        told.add(value);
      }

      @Override
      public void untold(MisoException why) {
        told.add(why);
      }
    };
  }

  /** Values as well as differences, of which some say what was known. */
  @Test
  void whoeverIsToldOfChanges_knowsTheMap_andWhoeverIsToldAllOfIt_keepsWhatItWas() {
    for (int seed = 0; seed < Effort.of(2, 5); seed++) {
      Random random = new Random(seed);
      Map<String, Long> map = new TreeMap<>();
      Map<String, Long> known = new TreeMap<>();
      List<Map<String, Long>> expected = new ArrayList<>();
      List<MapValue<String>> values = new ArrayList<>();
      for (int step = 0; step < 30; step++) {
        Feed.Event event = next(random, map, step == 0);
        told.clear();
        whole.tell(event);
        changes.tell(event);
        for (Object each : told) {
          if (each instanceof MapChange<?> change) {
            apply(change, known);
          } else {
            @SuppressWarnings("unchecked") // nothing else is told
            MapValue<String> value = (MapValue<String>) each;
            values.add(value);
            expected.add(new TreeMap<>(map));
          }
        }
        assertThat(known).as("seed %s, step %s", seed, step).isEqualTo(map);
      }
      assertThat(values.stream().map(ToldMapTest::content).toList())
          .as("seed %s", seed)
          .isEqualTo(expected);
      whole.tell(new Feed.Changed(MAP, null));
      changes.tell(new Feed.Changed(MAP, null));
    }
  }

  private static Feed.Event next(Random random, Map<String, Long> map, boolean isFirst) {
    Map<Op.Field, @Nullable OpResult> changed = new HashMap<>();
    for (int change = random.nextInt(1_500); change > 0; change--) {
      String key = "key " + random.nextInt(3_000);
      if (random.nextInt(3) == 0) {
        map.remove(key);
        changed.put(field(key), null);
      } else {
        long value = random.nextInt(3);
        map.put(key, value);
        changed.put(field(key), new OpResult.Count(value));
      }
    }
    if (!isFirst && random.nextInt(4) > 0) {
      return new Feed.FieldsDiffer(MAP, false, changed);
    }
    if (random.nextBoolean()) {
      Map<Op.Field, @Nullable OpResult> all = new HashMap<>();
      map.forEach((key, value) -> all.put(field(key), new OpResult.Count(value)));
      return new Feed.FieldsDiffer(MAP, true, all);
    }
    List<OpResult.Entry> entries = new ArrayList<>();
    map.forEach(
        (key, value) -> entries.add(new OpResult.Entry(field(key), new OpResult.Count(value))));
    return new Feed.Changed(MAP, new OpResult.Entries(entries));
  }

  private static void apply(MapChange<?> change, Map<String, Long> known) {
    @SuppressWarnings("unchecked") // the keys are texts
    MapChange<String> changes = (MapChange<String>) change;
    known.keySet().removeAll(changes.removed());
    known.putAll(content(changes.changed()));
  }

  private static Map<String, Long> content(MapValue<String> value) {
    Map<String, Long> content = new TreeMap<>();
    value.keys().forEach(key -> content.put(key, value.getPNCounter(key)));
    assertThat(List.copyOf(value.keys())).isEqualTo(List.copyOf(content.keySet()));
    return content;
  }

  @Test
  void mapWithAKeyOfAnotherType_isNotTold_untilThatIsGone() {
    Op.Field wrong = new Op.Field(Element.of(7), CrdtKind.PNCOUNTER);
    whole.tell(new Feed.FieldsDiffer(
        MAP, true, Map.of(field("a"), new OpResult.Count(1), wrong, new OpResult.Count(1))));
    whole.tell(new Feed.FieldsDiffer(MAP, false, Map.of(field("a"), new OpResult.Count(2))));
    Map<Op.Field, @Nullable OpResult> gone = new HashMap<>();
    gone.put(wrong, null);
    whole.tell(new Feed.FieldsDiffer(MAP, false, gone));

    assertThat(told).hasSize(3);
    assertThat(told.subList(0, 2)).hasOnlyElementsOfType(MisoException.WrongType.class);
    assertThat(((MapValue<?>) told.get(2)).keys()).hasToString("[a]");
  }

  @Test
  void mapThatWasNeverWritten_isReportedEmpty_andAsAnEmptyChange() {
    whole.tell(Feed.Complete.COMPLETE);
    changes.tell(Feed.Complete.COMPLETE);

    assertThat(told).hasSize(2);
    assertThat(((MapValue<?>) told.get(0)).keys()).isEmpty();
    assertThat(((MapChange<?>) told.get(1)).changed().keys()).isEmpty();
  }

  private static Op.Field field(String key) {
    return new Op.Field(Element.of(key), CrdtKind.PNCOUNTER);
  }
}
