package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.RedisValue;
import io.miso.app.redisimport.NodePort;
import io.miso.app.redisimport.RedisValueWriter;
import io.miso.app.value.ValueLines;
import io.miso.node.operation.ObjectKey;
import io.miso.sdk.binding.CrdtKind;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Imports the Redis values of one object through the node's Redis port. It connects only if there are any. */
final class RedisValueImport implements Closeable {
  private final ObjectNames stored;
  private final NodePort port;
  private final ObjectImport.Choice choice;
  private final ImportTally tally;
  private final Consumer<String> notes;
  private final Consumer<String> planned;
  private final List<RedisValue> waiting = new ArrayList<>();
  private @Nullable RedisValueWriter writer;
  private long bytes;

  /**
   * @param notes receives the values that were refused
   * @param planned receives the names that a dry run would write
   */
  RedisValueImport(
      ObjectNames stored,
      NodePort port,
      ObjectImport.Choice choice,
      ImportTally tally,
      Consumer<String> notes,
      Consumer<String> planned) {
    this.stored = stored;
    this.port = port;
    this.choice = choice;
    this.tally = tally;
    this.notes = notes;
    this.planned = planned;
  }

  /** Imports a value, now or at a later {@link #flush}. */
  void add(RedisValue value) throws IOException {
    waiting.add(value);
    bytes += Weight.of(value.commands());
    if (waiting.size() == ObjectImport.MOST_AT_ONCE || bytes > ObjectImport.MOST_BYTES_AT_ONCE) {
      flush();
    }
  }

  void flush() throws IOException {
    if (waiting.isEmpty()) {
      return;
    }
    if (writer == null) {
      ObjectKey database =
          new ObjectKey(stored.object().function(), stored.object().id());
      writer = new RedisValueWriter(port, stored.node(), database);
    }
    long refusedBefore = tally.refused;
    List<RedisValue> accepted = choice.isExact() ? waiting : withoutTypeConflicts();
    if (choice.isDryRun()) {
      accepted.forEach(value -> planned.accept(value.name()));
    } else {
      writer.write(accepted, (value, reason) -> refuse(value, "was refused: " + reason));
    }
    tally.changed += waiting.size() - (tally.refused - refusedBefore);
    waiting.clear();
    bytes = 0;
  }

  /** Refuses the waiting values whose names have a type on the node that Redis clients cannot create, and returns the others. */
  private List<RedisValue> withoutTypeConflicts() {
    Map<String, CrdtKind> kinds = ObjectSnapshot.kinds(
        stored.find(waiting.stream().map(RedisValue::name).collect(Collectors.toSet())),
        replaceable -> {});
    List<RedisValue> accepted = new ArrayList<>();
    for (RedisValue value : waiting) {
      CrdtKind kind = kinds.get(value.name());
      if (kind == null || ValueLines.isCollection(kind)) {
        accepted.add(value);
      } else {
        refuse(
            value,
            "is a " + kind.label()
                + " on the node and a Redis value in the file. Use --exact to replace it");
      }
    }
    return accepted;
  }

  private void refuse(RedisValue value, String reason) {
    tally.refused++;
    notes.accept("line " + value.line() + ": '" + value.name() + "' " + reason);
  }

  @Override
  public void close() throws IOException {
    if (writer != null) {
      writer.close();
    }
  }
}
