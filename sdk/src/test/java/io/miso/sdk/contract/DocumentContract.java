package io.miso.sdk.contract;

import static io.miso.sdk.contract.Recorder.COMPLETE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.sdk.Batch;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Document;
import io.miso.sdk.ElementType;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Watch;
import io.miso.sdk.jackson.JacksonElements;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

interface DocumentContract {
  Pair pair();

  record Alarm(String text, Instant at) {}

  record Device(String site, boolean online, long restarts, List<Alarm> alarms) {
    Device offline() {
      return new Device(site, false, restarts, alarms);
    }
  }

  Device NEW = new Device("vienna", true, 0, List.of());
  Alarm HOT = new Alarm("hot", Instant.parse("2027-01-02T03:04:05Z"));

  private static Document<Device> device(StatefulObject object) {
    return object.getDocument("state", JacksonElements.of(Device.class));
  }

  @Test
  default void aRecord_isEditedByPathsOnBothNodes() {
    Document<Device> here = device(pair().objectHere());
    Document<Device> there = device(pair().objectThere());
    assertThat(here.get()).isEmpty();
    assertThat(here.update(Device::offline)).isEmpty();
    here.set(NEW);
    pair().converge();

    assertThat(here.increment("/restarts", 2)).isEqualTo(2L);
    there.increment("/restarts", 3);
    here.append("/alarms", HOT);
    there.set("/site", "graz");
    there.update(Device::offline);
    pair().converge();

    assertThat(here.get())
        .isEqualTo(there.get())
        .contains(new Device("graz", false, 5, List.of(HOT)));
    assertThat(there.get("/alarms/0", JacksonElements.of(Alarm.class))).contains(HOT);
    here.insert("/alarms", 0, Map.of("text", "cold"));
    here.remove("/alarms/1");
    assertThat(here.get("/alarms/0/text", ElementType.STRING)).contains("cold");
    assertThat(here.get("/alarms/1/text", ElementType.STRING)).isEmpty();
    assertThat(pair().objectHere().list()).containsExactly(new CrdtEntry("state", "DOCUMENT"));
    assertThat(pair().objectHere().deleteCrdt("state")).isTrue();
    pair().converge();
    assertThat(there.get()).isEmpty();
  }

  @Test
  default void anUpdate_keepsTheFieldsThatItsTypeLacks() {
    Document<Map<String, Object>> raw = pair().objectHere().getDocument("state");
    raw.set(
        Map.of("site", "a", "owner", "ann", "alarms", List.of(Map.of("text", "old", "level", 3))));
    device(pair().objectHere())
        .update(d ->
            new Device("b", d.online(), d.restarts(), List.of(HOT, new Alarm("old", HOT.at()))));
    assertThat(raw.get().orElseThrow())
        .containsOnlyKeys("site", "owner", "alarms")
        .containsEntry("site", "b");
    assertThat(raw.get("/alarms/0/text", ElementType.STRING)).contains("hot");
    assertThat(raw.get("/alarms/1/level", ElementType.NUMBER)).contains(3L);
  }

  record Tagged(Set<String> tags) {}

  @Test
  default void anUpdateOfASet_removesTheRightElement() {
    Document<Tagged> tagged =
        pair().objectHere().getDocument("t", JacksonElements.of(Tagged.class));
    tagged.set(new Tagged(Set.of()));
    Stream.of("c", "a", "b", "a").forEach(tag -> tagged.append("/tags", tag));
    tagged.update(t -> {
      t.tags().remove("a");
      return t;
    });
    assertThat(tagged.get("/tags", ElementType.ARRAY)).contains(List.of("c", "b"));
  }

  @Test
  default void anUpdate_runsAgainIfTheDocumentHasChanged_butNotForEver() {
    Document<Device> device = device(pair().objectHere());
    AtomicInteger runs = new AtomicInteger();
    Device result = device.update(NEW, d -> {
      if (runs.incrementAndGet() == 1) {
        device.set(new Device("linz", true, 7, List.of()));
      }
      return new Device(d.site(), d.online(), d.restarts() + 1, d.alarms());
    });
    assertThat(device.get()).contains(result).map(Device::restarts).contains(8L);

    runs.set(0);
    assertThatThrownBy(() -> device.update(d -> {
          device.set("/restarts", runs.incrementAndGet());
          return d.offline();
        }))
        .isInstanceOf(MisoException.ConditionFailed.class);
    assertThat(device.get())
        .contains(new Device("linz", true, Document.MAX_UPDATE_ATTEMPTS, List.of()));
  }

  @Test
  default void concurrentAsynchronousUpdates_loseNothingOnOneNode() {
    Document<Device> device = device(pair().objectHere());
    Stream.generate(() ->
            device.updateAsync(NEW, d -> new Device(d.site(), true, d.restarts() + 1, d.alarms())))
        .limit(10)
        .toList()
        .forEach(update -> update.toCompletableFuture().join());
    assertThat(device.get()).map(Device::restarts).contains(10L);
  }

  @Test
  default void aDefaultAtAPath_fillsOnlyAMissingField() {
    Document<Device> device = device(pair().objectHere());
    device.set(NEW);
    device.remove("/alarms");

    device.setDefault("/alarms", List.of(HOT));
    device.setDefault("/site", "graz");

    assertThat(device.get()).contains(new Device("vienna", true, 0, List.of(HOT)));
  }

  @Test
  default void aBatch_writesPathsAtomically_andATtlCoversAnUpdate() {
    StatefulObject object = pair().objectHere();
    Batch batch = object.batch();
    Document<Device> queued = batch.getDocument("state", JacksonElements.of(Device.class));
    var unused = queued.setDefaultAsync(NEW);
    batch.requireEqual(queued, NEW);
    CompletionStage<Number> restarts = queued.incrementAsync("/restarts", 1);
    assertThatThrownBy(() -> queued.updateAsync(Device::offline))
        .isInstanceOf(IllegalStateException.class);
    batch.apply();
    assertThat(restarts.toCompletableFuture().join()).isEqualTo(1L);

    Batch failing = object.batch();
    unused = failing.getDocument("state").setAsync("/site", "x");
    unused = failing.getDocument("state").appendAsync("/site", "y");
    assertThatThrownBy(failing::apply).hasMessageContaining("must be an array");
    assertThat(device(object).get()).map(Device::site).contains("vienna");

    object
        .withTtl(Duration.ofHours(1))
        .getDocument("state", JacksonElements.of(Device.class))
        .update(Device::offline);
    assertThat(device(object).ttl()).isPresent();
    device(object).expireAt(Instant.ofEpochMilli(1));
    assertThat(device(object).get()).isEmpty();
  }

  @Test
  default void aWatcher_getsTheRecordAfterARemoteEdit() throws InterruptedException {
    device(pair().objectThere()).set(NEW);
    pair().converge();
    Recorder<Optional<Device>> told = new Recorder<>();
    Watch watch = device(pair().objectHere()).watch(told);
    try (watch) {
      assertThat(told.until(COMPLETE)).containsExactly(Optional.of(NEW), COMPLETE);
      device(pair().objectThere()).update(Device::offline);
      pair().syncThere();
      assertThat(told.next()).isEqualTo(Optional.of(NEW.offline()));
    }
  }

  @Test
  default void impossibleWrites_failWithTheirReason() {
    Document<Device> device = device(pair().objectHere());
    assertThatThrownBy(() -> device.increment("/restarts", 1))
        .isInstanceOf(MisoException.InvalidRequest.class)
        .hasMessageContaining("the document does not exist");
    device.set(NEW);
    assertThatThrownBy(() -> device.set("site", "x")).hasMessageContaining("JSON pointer");
    assertThatThrownBy(() -> device.set("/site", "x".repeat(1 << 20)))
        .isInstanceOf(MisoException.LimitExceeded.class);
    device.set("/restarts", Long.MAX_VALUE);
    assertThatThrownBy(() -> device.increment("/restarts", 1))
        .isInstanceOf(MisoException.OutOfRange.class);
    assertThatThrownBy(() -> pair().objectHere().getLWWRegister("state").assign("x"))
        .isInstanceOf(MisoException.WrongType.class);
  }
}
