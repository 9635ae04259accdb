package io.miso.app.transfer;

import io.miso.app.connection.NodeConnection;
import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.ExportWriter;
import io.miso.app.export.RedisValue;
import io.miso.app.export.SpooledRows;
import io.miso.app.process.Stopwatch;
import io.miso.app.redisimport.NodePort;
import io.miso.app.terminal.FileError;
import io.miso.app.terminal.Launcher;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.ProgressLine;
import io.miso.app.value.ValueLines;
import io.miso.grpc.node.v1.ObjectEntry;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Exports the data of functions from a node. */
final class Exporter {
  /** How long to wait for a function's first state, because release 0.4 does not report that it is catching up. */
  private static final Duration ARRIVAL_LIMIT = Duration.ofSeconds(1);

  /** The timeout of one response, which may be a set of a million elements. */
  private static final Duration CALL_LIMIT = Duration.ofMinutes(1);

  /** A set that would take more heap is read in pages. One response could also exceed its timeout. */
  private static final long MAX_SET_BYTES =
      Math.min(1L << 30, Runtime.getRuntime().maxMemory() / 2);

  private final Address address;
  private final NodeConnection node;
  private final NodeInventory inventory;
  private final NodePort port;
  private final ExportWriter writer;
  private final ProgressLine progress;
  long written;

  /** The number of values that the file lacks, wholly or in part. Each was reported. */
  long untold;

  private long alone;
  private boolean lacksData;

  Exporter(
      Address address,
      NodeConnection node,
      NodeInventory inventory,
      NodePort port,
      ExportWriter writer,
      ProgressLine progress) {
    this.address = address;
    this.node = node;
    this.inventory = inventory;
    this.port = port;
    this.writer = writer;
    this.progress = progress;
  }

  /** Connects to a node as an instance of a function. */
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
    return isComplete && !lacksData && untold == 0;
  }

  /**
   * Writes all objects of a function.
   *
   * @return false if the function has no CRDT, and none is arriving
   */
  boolean export(String function) throws IOException {
    inventory.warning(function, address).ifPresent(progress::note);
    try (Miso miso = open(address, function)) {
      Stopwatch.await(ARRIVAL_LIMIT, () -> node.objects(function).findAny().isPresent());
      Arrival arrival = Arrival.await(node, function, progress::note);
      lacksData |= arrival != Arrival.COMPLETE;
      if (arrival == Arrival.IN_PROGRESS) {
        return true;
      }
      long all = exportedObjects(function).mapToLong(ObjectEntry::getCrdts).sum();
      long before = written;
      long omittedBefore = untold;
      for (Iterator<ObjectEntry> objects = exportedObjects(function).iterator();
          objects.hasNext(); ) {
        ObjectEntry object = objects.next();
        export(new ObjectNames(node, miso.statefulObject(object.getObjectId())), object.getCrdts());
        progress.count(
            "exporting " + function + ":", Math.min(all, written - before), Math.max(1, all));
      }
      progress.end();
      return written > before || untold > omittedBefore;
    }
  }

  /** An imported record of a pop would get no receipt, so the next primary would repeat its job. */
  private Stream<ObjectEntry> exportedObjects(String function) {
    String popReplies = ObjectKey.popReplies(function).objectId();
    return node.objects(function).filter(object -> !object.getObjectId().equals(popReplies));
  }

  private void export(ObjectNames names, int crdts) throws IOException {
    StatefulObject object = names.object();
    if (crdts > ObjectSnapshot.MAX_CRDTS) {
      progress.note("object '" + object.id() + "' of '" + object.function() + "' has "
          + crdts + " CRDTs, too many for one snapshot: each group of "
          + ObjectSnapshot.MAX_CRDTS + " is read at a different time");
    }
    try (RedisExport redis =
        new RedisExport(port, names, this::write, (name, loss) -> reportLoss(object, name, loss))) {
      export(names, redis);
      if (redis.omitted > 0) {
        untold += redis.omitted;
        progress.note(Plural.of(redis.omitted, "Redis value") + " in object '" + object.id()
            + "' of '" + object.function() + "' could not be exported: " + redis.obstacle + ". '"
            + Launcher.command() + " backup' saves all data");
      }
    }
  }

  private void export(ObjectNames names, RedisExport redis) throws IOException {
    List<CrdtEntry> group = new ArrayList<>();
    CrdtEntry served = null;
    for (Iterator<CrdtEntry> all = names.allWithHidden().iterator(); all.hasNext(); ) {
      CrdtEntry entry = all.next();
      if (served != null && served.name().equals(entry.name())) {
        leaveOutHidden(names.object(), entry, served);
        continue;
      }
      served = entry;
      if (CollectionAccess.isRedisValue(names.object(), entry)) {
        redis.add(entry);
      } else if (TypeViews.named(entry.type()).isPresent()) {
        try (SpooledRows rows = new SpooledRows()) {
          writeCollection(names, entry.name(), ValueLines.kind(entry.type()).orElseThrow(), rows);
        }
      } else {
        group.add(entry);
      }
      if (group.size() == ObjectSnapshot.MAX_CRDTS) {
        write(names, group);
        group.clear();
      }
    }
    write(names, group);
    redis.flush();
  }

  private void write(RedisValue value) {
    try {
      writer.write(value);
      written++;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write the output: " + FileError.reason(e), e);
    }
  }

  private void writeCollection(ObjectNames names, String name, CrdtKind kind, SpooledRows rows)
      throws IOException {
    Optional<ObjectSnapshot.Reading> reading;
    try {
      reading = new CollectionAccess(names).read(name, kind, rows);
    } catch (MisoException.Unavailable damaged) {
      if (!NodeConnection.answers(address)) {
        throw damaged;
      }
      reading =
          Optional.of(new ObjectSnapshot.Reading.Untold(String.valueOf(damaged.getMessage())));
    }
    if (reading.isPresent()) {
      write(names.object(), name, kind, reading.get());
    }
  }

  private void write(
      StatefulObject object, String name, CrdtKind kind, ObjectSnapshot.Reading reading)
      throws IOException {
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
  }

  /** A damaged CRDT fails the read of its whole group. The group is then halved until that CRDT is alone. */
  private void write(ObjectNames names, List<CrdtEntry> group) throws IOException {
    long before = written + untold;
    try {
      writeSnapshot(names, group);
    } catch (MisoException.Unavailable e) {
      if (written + untold > before || !NodeConnection.answers(address)) {
        throw e;
      }
      if (group.size() == 1) {
        leaveOut(names.object(), group.get(0).name(), String.valueOf(e.getMessage()));
      } else {
        write(names, group.subList(0, group.size() / 2));
        write(names, group.subList(group.size() / 2, group.size()));
      }
    }
  }

  private void writeSnapshot(ObjectNames names, List<CrdtEntry> group) throws IOException {
    StatefulObject object = names.object();
    Map<String, CrdtKind> kinds = ObjectSnapshot.kinds(
        group,
        unknown -> leaveOut(
            object, unknown.name(), "this release does not know the type " + unknown.type()));
    long before = alone;
    try (SpooledRows rows = new SpooledRows()) {
      ObjectSnapshot.read(
          names,
          kinds,
          (name, kind) -> new CollectionAccess(names).scanIfLarger(name, kind, MAX_SET_BYTES, rows),
          (name, kind, reading) -> write(object, name, kind, reading));
    }
    if (alone > before) {
      progress.note("object '" + object.id() + "' of '" + object.function()
          + "' is too large for one snapshot: " + Plural.of(alone - before, "large CRDT")
          + " had to be read later than the others");
    }
  }

  private void leaveOutHidden(StatefulObject object, CrdtEntry hidden, CrdtEntry served) {
    reportLoss(
        object,
        hidden.name(),
        "has a type conflict: its " + label(hidden) + " was not exported, because its "
            + label(served)
            + " hides it. Delete the name, and write the value that you want to keep");
  }

  private static String label(CrdtEntry entry) {
    return TypeViews.named(entry.type())
        .map(TypeViews.StoredType::label)
        .orElseGet(() -> ValueLines.label(entry.type()));
  }

  private void leaveOut(StatefulObject object, String name, String reason) {
    reportLoss(object, name, "was not exported: " + reason);
  }

  private void reportLoss(StatefulObject object, String name, String loss) {
    untold++;
    progress.note(
        "'" + name + "' in object '" + object.id() + "' of '" + object.function() + "' " + loss);
  }
}
