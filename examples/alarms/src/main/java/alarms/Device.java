package alarms;

import java.util.List;
import java.util.stream.IntStream;

/** The document of one device. Its fields merge separately. */
record Device(
    String site,
    String name,
    String note,
    int temperature,
    long reports,
    long inspections,
    List<Alarm> alarms) {

  /** An alarm is open while {@code acknowledgedBy} is null. */
  record Alarm(String id, String text, String acknowledgedBy) {
    boolean open() {
      return acknowledgedBy == null;
    }
  }

  /** Returns -1 if the alarm is missing or acknowledged. */
  int indexOfOpenAlarm(String id) {
    return IntStream.range(0, alarms.size())
        .filter(i -> alarms.get(i).id().equals(id) && alarms.get(i).open())
        .findFirst()
        .orElse(-1);
  }

  Device withNote(String text) {
    return new Device(site, name, text, temperature, reports, inspections, alarms);
  }

  Device withOnlyOpenAlarms() {
    List<Alarm> open = alarms.stream().filter(Alarm::open).toList();
    return new Device(site, name, note, temperature, reports, inspections, open);
  }
}
