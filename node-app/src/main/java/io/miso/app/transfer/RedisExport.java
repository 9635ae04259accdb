package io.miso.app.transfer;

import io.miso.app.connection.ObjectNames;
import io.miso.app.export.RedisValue;
import io.miso.app.redisimport.NodePort;
import io.miso.app.redisimport.RedisValueReader;
import io.miso.app.terminal.UserFailure;
import io.miso.node.operation.ObjectKey;
import io.miso.sdk.CrdtEntry;
import io.miso.sdk.binding.CrdtKind;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Exports the Redis values of one object through the node's Redis port. It connects only if there are any. */
final class RedisExport implements Closeable {
  private final NodePort port;
  private final ObjectNames names;
  private final Consumer<RedisValue> values;
  private final BiConsumer<String, String> failures;
  private final List<String> waiting = new ArrayList<>();
  private final Set<String> sketches = new HashSet<>();
  private @Nullable RedisValueReader reader;

  /** Why no value of the object can be read; null if there is no such reason. */
  @Nullable
  String obstacle;

  /** The number of values that were omitted because of the {@link #obstacle}. */
  long omitted;

  /** @param failures receives the name of each other value that cannot be read exactly, and the rest of a sentence that says why */
  RedisExport(
      NodePort port,
      ObjectNames names,
      Consumer<RedisValue> values,
      BiConsumer<String, String> failures) {
    this.port = port;
    this.names = names;
    this.values = values;
    this.failures = failures;
  }

  /** Exports a value, now or at a later {@link #flush}. */
  void add(CrdtEntry entry) throws IOException {
    waiting.add(entry.name());
    if (entry.type().equals(CrdtKind.HYPER_LOG_LOG.name())) {
      sketches.add(entry.name());
    }
    if (waiting.size() == RedisValueReader.MAX_NAMES) {
      flush();
    }
  }

  void flush() throws IOException {
    if (!waiting.isEmpty() && reader == null && obstacle == null) {
      connect();
    }
    if (reader == null) {
      omitted += waiting.size();
    } else {
      reader.read(waiting, sketches, values, failures);
    }
    waiting.clear();
    sketches.clear();
  }

  private void connect() throws IOException {
    ObjectKey object = new ObjectKey(names.object().function(), names.object().id());
    if (!object.isDatabase()) {
      obstacle = "an export file cannot hold Lua libraries, which FUNCTION DUMP saves";
      return;
    }
    try {
      reader = new RedisValueReader(port, names.node(), object);
    } catch (UserFailure e) {
      obstacle = String.valueOf(e.getMessage());
    }
  }

  @Override
  public void close() throws IOException {
    if (reader != null) {
      reader.close();
    }
  }
}
