package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.ExportWriter;
import io.miso.app.process.Stopwatch;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Miso;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Writes what functions have on a node. */
final class Exporter {
  /** A node that is new to a function is sent its states as soon as it is asked; this is how long to wait for them. */
  private static final Duration ARRIVAL_LIMIT = Duration.ofSeconds(1);

  /** Of one answer, which may be a set of a million elements. */
  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);

  private final Address address;
  private final NodeConnection node;
  private final NodeInventory inventory;
  private final ExportWriter writer;
  private final ProgressLine progress;
  long written;

  /** CRDTs that have something and are not in the file; each was named. */
  long untold;

  private long alone;

  Exporter(
      Address address,
      NodeConnection node,
      NodeInventory inventory,
      ExportWriter writer,
      ProgressLine progress) {
    this.address = address;
    this.node = node;
    this.inventory = inventory;
    this.writer = writer;
    this.progress = progress;
  }

  /** A function on a node, as an instance of it has it. */
  static Miso open(Address address, String function) {
    return NodeConnection.ofFunction(address, function).callTimeout(CALL_LIMIT).connect();
  }

  /**
   * Exports the named functions, or all functions with data if none is named.
   *
   * @return whether every named function had data, and no CRDT was omitted
   */
  boolean exportAll(List<String> functions) throws IOException {
    boolean isComplete = true;
    for (String function : functions.isEmpty() ? inventory.names() : functions) {
      if (!export(function) && !functions.isEmpty()) {
        progress.note("function '" + function + "' has no data on " + address
            + ". Check the name, or export from a node that runs the function");
        isComplete = false;
      }
    }
    return isComplete && untold == 0;
  }

  /**
   * Writes all objects of a function.
   *
   * @return whether the function has any CRDT
   */
  boolean export(String function) throws IOException {
    inventory
        .doubt(function)
        .ifPresent(doubt -> progress.note(
            "function '" + function + "' does not run on " + address + ", and " + doubt));
    try (Miso miso = open(address, function)) {
      Stopwatch.await(ARRIVAL_LIMIT, () -> !node.objects(function).isEmpty());
      List<ObjectEntry> objects = node.objects(function);
      long all = objects.stream().mapToLong(ObjectEntry::getCrdts).sum();
      long before = written;
      long omittedBefore = untold;
      for (ObjectEntry object : objects) {
        export(miso.statefulObject(object.getObjectId()));
        progress.count(
            "exporting " + function + ":", Math.min(all, written - before), Math.max(1, all));
      }
      progress.end();
      return written > before || untold > omittedBefore;
    }
  }

  private void export(StatefulObject object) throws IOException {
    List<CrdtEntry> unknown = new ArrayList<>();
    SortedMap<String, CrdtKind> kinds = ObjectSnapshot.kinds(object, unknown);
    for (CrdtEntry entry : unknown) {
      leaveOut(object, entry.name(), "this release does not know the type " + entry.type());
    }
    if (kinds.size() > ObjectSnapshot.MAX_CRDTS) {
      progress.note("object '" + object.id() + "' of '" + object.function() + "' has "
          + kinds.size() + " CRDTs, too many for one snapshot: each group of "
          + ObjectSnapshot.MAX_CRDTS + " is read at a different time");
    }
    Map<String, CrdtKind> part = new LinkedHashMap<>();
    for (Map.Entry<String, CrdtKind> each : kinds.entrySet()) {
      part.put(each.getKey(), each.getValue());
      if (part.size() == ObjectSnapshot.MAX_CRDTS) {
        write(object, part);
        part.clear();
      }
    }
    write(object, part);
  }

  private void write(StatefulObject object, Map<String, CrdtKind> kinds) throws IOException {
    long before = alone;
    ObjectSnapshot.read(object, kinds, (name, kind, reading) -> {
      if (reading instanceof ObjectSnapshot.Reading.Shown shown) {
        writer.write(new ExportedCrdt(
            0, object.function(), object.id(), name, kind, shown.content(), shown.expiry()));
        written++;
        alone += shown.isAlone() ? 1 : 0;
      } else if (reading instanceof ObjectSnapshot.Reading.Untold reason) {
        leaveOut(object, name, reason.reason());
      } else {
        throw new IllegalStateException("unknown reading: " + reading);
      }
    });
    if (alone > before) {
      progress.note("object '" + object.id() + "' of '" + object.function()
          + "' is too large for one snapshot: " + Plural.of(alone - before, "large CRDT")
          + " had to be read later than the others");
    }
  }

  private void leaveOut(StatefulObject object, String name, String reason) {
    untold++;
    progress.note("'" + name + "' in object '" + object.id() + "' of '" + object.function()
        + "' was not exported: " + reason);
  }
}
