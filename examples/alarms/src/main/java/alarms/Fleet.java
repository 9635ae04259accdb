package alarms;

import static io.miso.sdk.Filter.field;

import alarms.Device.Alarm;
import io.miso.sdk.Batch;
import io.miso.sdk.Document;
import io.miso.sdk.Documents;
import io.miso.sdk.ElementType;
import io.miso.sdk.MatchChange;
import io.miso.sdk.Miso;
import io.miso.sdk.Query;
import io.miso.sdk.QueryPage;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.Versioned;
import io.miso.sdk.Watch;
import io.miso.sdk.Watcher;
import io.miso.sdk.jackson.JacksonElements;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The function. It runs at each site and in the cloud, and uses only the node beside it. */
final class Fleet {
  private static final String STATE = "state";
  private static final ElementType<Device> DEVICE = JacksonElements.of(Device.class);
  private static final int MAX_TEMPERATURE = 90;

  private final Miso miso;
  private final Documents<Device> devices;

  Fleet(Miso miso) {
    this.miso = miso;
    devices = miso.documents(STATE, DEVICE);
    devices.createIndex("/site", "-/temperature");
  }

  /** Creates a device unless it exists. The prefix of its id selects the site that holds it. */
  String register(String site, String name) {
    String id = site + "/" + name;
    device(id).setDefault(new Device(site, name, "", 0, 0, 0, List.of()));
    return id;
  }

  /** Records a measurement. Returns false, and changes nothing, if the report is a retry. */
  boolean report(String id, String reportId, int temperature) {
    Batch batch = miso.statefulObject(id).batch().once(reportId, Duration.ofMinutes(1));
    Document<Device> device = batch.getDocument(STATE, DEVICE);
    device.setAsync("/temperature", temperature);
    device.incrementAsync("/reports", 1);
    if (temperature > MAX_TEMPERATURE) {
      device.appendAsync("/alarms", new Alarm(reportId, "Hot: " + temperature + " °C", null));
    }
    return batch.tryApply();
  }

  /** Writes only the note, so concurrent reports and alarms stay. */
  void setNote(String id, String note) {
    device(id).update(device -> device.withNote(note)).orElseThrow();
  }

  /** Increments add up across sites, whereas assignments would overwrite each other. */
  void countInspection(String id) {
    device(id).increment("/inspections", 1);
  }

  /**
   * Takes charge of an alarm. Returns false if it is no longer open. The condition holds on this
   * node: two sites can both succeed before they hear of each other, and the later name then stays.
   */
  boolean acknowledge(String id, String alarmId, String operator) {
    StatefulObject object = miso.statefulObject(id);
    Batch batch;
    do {
      Versioned<Optional<Device>> read = device(id).getVersioned();
      int index = read.value().orElseThrow().indexOfOpenAlarm(alarmId);
      if (index < 0) {
        return false;
      }
      batch = object.batch().requireUnchanged(device(id), read.version());
      batch.getDocument(STATE, DEVICE).setAsync("/alarms/" + index + "/acknowledgedBy", operator);
    } while (!batch.tryApply());
    return true;
  }

  /** Removes the acknowledged alarms. An alarm that another site appends meanwhile stays. */
  void clearAcknowledged(String id) {
    device(id).update(Device::withOnlyOpenAlarms).orElseThrow();
  }

  /** With the index, the node reads only the document that it returns. */
  QueryPage<Device> hottest(String site) {
    return devices
        .where(field("/site").is(site))
        .orderByDescending("/temperature")
        .limit(1)
        .page();
  }

  /** Reports the devices, and then each one that enters the result, changes or leaves. */
  Watch watch(boolean onlyWithAlarms, Watcher<MatchChange<Device>> watcher) {
    Query<Device> query = onlyWithAlarms ? devices.where(field("/alarms/0").exists()) : devices;
    return query.watch(watcher);
  }

  private Document<Device> device(String id) {
    return miso.statefulObject(id).getDocument(STATE, DEVICE);
  }
}
