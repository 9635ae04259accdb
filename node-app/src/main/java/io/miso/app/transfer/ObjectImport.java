package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.Content;
import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.Expiry;
import io.miso.app.export.ExportedValue;
import io.miso.app.export.RedisValue;
import io.miso.app.export.SpooledRows;
import io.miso.app.process.Stopwatch;
import io.miso.app.redisimport.NodePort;
import io.miso.app.terminal.UserFailure;
import io.miso.app.transfer.ObjectSnapshot.Reading.Shown;
import io.miso.app.value.ValueLines;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.MisoException;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Makes one object match a file, several CRDTs at a time. */
final class ObjectImport implements Closeable {
  /**
   * The options of an import.
   *
   * @param isExact whether data that the file lacks is removed from its objects
   * @param isDryRun whether the changes are only listed
   */
  record Choice(boolean isExact, boolean isDryRun) {}

  static final int MOST_AT_ONCE = 1000;
  static final long MOST_BYTES_AT_ONCE = 16 << 20;

  private final StatefulObject object;
  private final Choice choice;
  private final ImportTally tally;
  private final Consumer<String> notes;
  private final Consumer<String> planned;
  private final ObjectNames stored;
  private final RedisValueImport redis;

  /** The names that an exact import has yet to find in the file. */
  private final Set<String> surplus = new LinkedHashSet<>();

  private final List<ExportedCrdt> waiting = new ArrayList<>();
  private final Set<String> refused = new HashSet<>();
  private final Set<String> incomplete = new HashSet<>();
  private long bytes;

  /**
   * Starts an import. An exact import first lists the object's CRDTs.
   *
   * @param notes receives the differences from the file that will remain
   * @param planned receives the changes that a dry run would make
   */
  ObjectImport(
      ObjectNames stored,
      NodePort port,
      Choice choice,
      ImportTally tally,
      Consumer<String> notes,
      Consumer<String> planned) {
    this.stored = stored;
    this.object = stored.object();
    this.choice = choice;
    this.tally = tally;
    this.notes = notes;
    this.planned = planned;
    this.redis = new RedisValueImport(
        stored, port, choice, tally, notes, name -> planned.accept("change " + place(name)));
    if (choice.isExact()) {
      boolean isDatabase = new ObjectKey(object.function(), object.id()).isDatabase();
      surplus.addAll(ObjectSnapshot.kinds(stored.all().toList(), unknown -> {
            if (TypeViews.named(unknown.type()).isEmpty()) {
              throw new UserFailure("cannot compare " + place(unknown.name())
                  + " with the file: this release does not know the type " + unknown.type()
                  + ". Use the command line of the node's release");
            }
            if (!isDatabase) {
              throw new UserFailure(place(unknown.name()) + " is a Redis value that an export"
                  + " file cannot hold, so --exact would delete it. Import without --exact");
            }
            surplus.add(unknown.name());
          })
          .keySet());
    }
  }

  /** Imports one line. Expired data is treated as if the file did not contain it. */
  void add(ExportedValue line) throws IOException {
    if (line instanceof ExportedCrdt crdt) {
      addCrdt(crdt);
    } else if (line instanceof RedisValue value
        && value.expiresAt().map(Stopwatch.now()::isBefore).orElse(true)) {
      surplus.remove(value.name());
      redis.add(value);
    } else {
      tally.expired++;
    }
  }

  private void addCrdt(ExportedCrdt line) throws IOException {
    Optional<ExportedCrdt> unexpired = line.unexpiredAt(Stopwatch.now());
    if (unexpired.isEmpty()) {
      tally.expired++;
      return;
    }
    ExportedCrdt crdt = unexpired.get();
    waiting.add(crdt);
    bytes += Weight.of(crdt.content());
    surplus.remove(crdt.name());
    if (waiting.size() == MOST_AT_ONCE || bytes > MOST_BYTES_AT_ONCE) {
      apply();
    }
  }

  /** Completes the import after the object's last line. */
  void end() throws IOException {
    apply();
    redis.flush();
    for (String name : surplus) {
      delete(name);
      tally.deleted++;
      if (choice.isDryRun()) {
        planned.accept("delete " + place(name));
      }
    }
  }

  @Override
  public void close() throws IOException {
    redis.close();
  }

  private void apply() throws IOException {
    try (SpooledRows rows = new SpooledRows()) {
      apply(rows);
    }
  }

  /** @param rows holds the node's collections while they are compared */
  private void apply(SpooledRows rows) throws IOException {
    Set<String> ofOtherType = new HashSet<>();
    Map<String, Shown> present = present(ofOtherType, rows);
    Set<String> changed = choice.isExact() ? deleteReplaced(present, ofOtherType) : new HashSet<>();
    present.keySet().removeAll(changed);
    Changes changes = new Changes(object, this::refuse);
    for (ExportedCrdt crdt : accepted()) {
      compare(crdt, present.get(crdt.name()), change -> {
        changed.add(crdt.name());
        if (!choice.isDryRun()) {
          changes.add(crdt, change);
        }
      });
    }
    changes.apply();
    accepted().forEach(crdt -> count(crdt.name(), changed.contains(crdt.name())));
    waiting.clear();
    incomplete.clear();
    bytes = 0;
  }

  private List<ExportedCrdt> accepted() {
    return waiting.stream().filter(crdt -> !refused.contains(crdt.name())).toList();
  }

  /** Deletes the values that cannot be changed into those of the file, if the node accepts their replacements. Returns their names. */
  private Set<String> deleteReplaced(Map<String, Shown> present, Set<String> ofOtherType) {
    Set<String> replaced = new HashSet<>(ofOtherType);
    List<ExportedCrdt> destructive = new ArrayList<>();
    for (ExportedCrdt crdt : accepted()) {
      @Nullable Shown shown = present.get(crdt.name());
      if (ofOtherType.contains(crdt.name())) {
        destructive.add(crdt);
      } else if (shown != null
          && Difference.removesFirst(crdt.kind(), shown.content(), crdt.content())) {
        destructive.add(crdt);
        if (Difference.needsDeletion(crdt.kind(), shown.content(), crdt.content())) {
          replaced.add(crdt.name());
        }
      }
    }
    if (!choice.isDryRun()) {
      TrialWrite.run(stored, destructive, this::refuse);
    }
    replaced.removeAll(refused);
    replaced.forEach(this::delete);
    return replaced;
  }

  private void compare(ExportedCrdt crdt, @Nullable Shown shown, Consumer<Changes.Change> changes) {
    Difference difference = new Difference(choice.isExact(), changes, note -> {
      incomplete.add(crdt.name());
      notes.accept("line " + crdt.line() + ": '" + crdt.name() + "' " + note);
    });
    @Nullable Content now = shown == null ? null : shown.content();
    Expiry expiry = shown == null ? Expiry.NONE : shown.expiry();
    difference.ofAnyType(stored, crdt, now, expiry);
  }

  private void count(String name, boolean isChanged) {
    if (incomplete.contains(name)) {
      tally.incomplete++;
    } else if (isChanged) {
      tally.changed++;
    } else {
      tally.same++;
    }
    if (isChanged && choice.isDryRun()) {
      planned.accept("change " + place(name));
    }
  }

  /**
   * Reads the node's values of the pending CRDTs that have the same type there.
   *
   * @param ofOtherType receives the names that have another type, if the import is exact. Otherwise they are refused
   */
  private Map<String, Shown> present(Set<String> ofOtherType, SpooledRows rows) throws IOException {
    Set<String> redisValues = new HashSet<>();
    Map<String, CrdtKind> kinds = ObjectSnapshot.kinds(
        stored.find(waiting.stream().map(ExportedCrdt::name).collect(Collectors.toSet())),
        unknown ->
            TypeViews.named(unknown.type()).ifPresent(type -> redisValues.add(unknown.name())));
    Map<String, CrdtKind> reading = new LinkedHashMap<>();
    Map<String, CrdtKind> collections = new LinkedHashMap<>();
    Map<String, ExportedCrdt> crdts = new HashMap<>();
    for (ExportedCrdt crdt : waiting) {
      crdts.put(crdt.name(), crdt);
      @Nullable CrdtKind kind = kinds.get(crdt.name());
      boolean isRedisValue = kind == null && redisValues.contains(crdt.name());
      if (isRedisValue && choice.isExact()) {
        ofOtherType.add(crdt.name());
      } else if (isRedisValue) {
        refuse(
            crdt,
            "is a Redis value on the node and a " + crdt.kind().label()
                + " in the file. Use --exact to replace it");
      } else if (kind == crdt.kind()) {
        (ValueLines.isCollection(crdt.kind()) ? collections : reading)
            .put(crdt.name(), crdt.kind());
      } else if (kind != null && choice.isExact()) {
        ofOtherType.add(crdt.name());
      } else if (kind != null) {
        refuse(
            crdt,
            "is a " + kind.label() + " on the node and a " + crdt.kind().label()
                + " in the file. Use --exact to replace it");
      }
    }
    Map<String, Shown> present = new HashMap<>();
    ObjectSnapshot.Receiver receiver = (name, kind, shown) -> {
      if (shown instanceof Shown content) {
        present.put(name, content);
      } else if (shown instanceof ObjectSnapshot.Reading.Untold untold) {
        refuse(
            Objects.requireNonNull(crdts.get(name)),
            "cannot be compared with the node's value: " + untold.reason());
      } else {
        throw new IllegalStateException("unknown reading: " + shown);
      }
    };
    CollectionAccess access = new CollectionAccess(stored);
    for (Map.Entry<String, CrdtKind> each : collections.entrySet()) {
      Optional<ObjectSnapshot.Reading> value = access.read(each.getKey(), each.getValue(), rows);
      if (value.isPresent()) {
        receiver.take(each.getKey(), each.getValue(), value.get());
      }
    }
    ObjectSnapshot.read(
        stored, reading, (name, kind) -> access.scanIfLarger(name, kind, 0, rows), receiver);
    return present;
  }

  private void delete(String name) {
    if (!choice.isDryRun()) {
      object.deleteCrdt(name);
    }
  }

  private void refuse(ExportedCrdt crdt, MisoException refusal) {
    refuse(crdt, "was refused: " + refusal.getMessage());
  }

  private void refuse(ExportedCrdt crdt, String reason) {
    refused.add(crdt.name());
    tally.refused++;
    notes.accept("line " + crdt.line() + ": '" + crdt.name() + "' " + reason);
  }

  private String place(String name) {
    return "'" + name + "' in object '" + object.id() + "' of '" + object.function() + "'";
  }
}
