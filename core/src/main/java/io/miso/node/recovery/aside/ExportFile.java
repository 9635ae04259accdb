package io.miso.node.recovery.aside;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.miso.crdt.Crdt;
import io.miso.crdt.DecodedSize;
import io.miso.crdt.PagedState;
import io.miso.crdt.page.PageLimits;
import io.miso.node.codec.StateCodec;
import io.miso.node.identity.NodeId;
import io.miso.node.inspection.ReadableValue;
import io.miso.node.operation.CrdtKey;
import io.miso.surroundings.OwnerAlone;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Writes states as JSON lines, readable by people and programs. Each line has one CRDT's value, its
 * expiry times, and its state as a {@code CrdtState} of {@code state.proto}. Only the owner can
 * read the file, and it gets its final name once it is completely on disk. A large collection has several lines, which are numbered by {@code part}.
 */
public final class ExportFile {
  private static final JsonFactory JSON = new JsonFactory();
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
  private static final boolean POSIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("posix");

  private static final Pattern NAME = Pattern.compile("miso-export-[0-9a-f]{32}-.*\\.jsonl");

  /** A collection that takes more heap is written in parts, because encoding or restoring a line makes several copies. */
  private static final long MAX_DECODED_BYTES = PageLimits.DECODED_BYTES / 8;

  private ExportFile() {}

  /** Returns true if a file is named like those of {@link #in}. */
  static boolean matches(Path file) {
    return NAME.matcher(file.getFileName().toString()).matches();
  }

  /** Returns the path of an export, named after the node id that held the states and the time. */
  public static Path in(Path directory, NodeId node, long atMs) {
    String name = "miso-export-" + node.hex() + "-" + TIME.format(Instant.ofEpochMilli(atMs));
    return directory.resolve(name + ".jsonl");
  }

  /**
   * Writes the states atomically: after a failure, no file has that name.
   *
   * @throws IOException if the directory cannot be created or the file cannot be written
   */
  public static void write(Path file, Map<CrdtKey, Crdt<?>> states) throws IOException {
    write(file, states, MAX_DECODED_BYTES);
  }

  static void write(Path file, Map<CrdtKey, Crdt<?>> states, long maxDecodedBytes)
      throws IOException {
    replace(file, out -> lines(states, maxDecodedBytes, out));
  }

  /** Writes the bytes of a file. */
  interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Creates or replaces a file atomically. */
  static void replace(Path file, Content content) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    Files.createDirectories(directory);
    Path unfinished = file.resolveSibling(file.getFileName() + ".unfinished");
    Files.deleteIfExists(unfinished);
    try {
      writeAll(unfinished, content);
      Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      Files.deleteIfExists(unfinished);
      throw e;
    }
    syncDirectoryOf(file);
  }

  static void delete(Path file) throws IOException {
    Files.delete(file);
    syncDirectoryOf(file);
  }

  /** A rename or a deletion is durable only once the directory is synced. */
  private static void syncDirectoryOf(Path file) throws IOException {
    Path directory = file.toAbsolutePath().getParent();
    if (POSIX) {
      try (FileChannel names = FileChannel.open(directory, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
  }

  private static void writeAll(Path file, Content content) throws IOException {
    try (FileChannel channel = FileChannel.open(
        file,
        Set.<OpenOption>of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
        OwnerAlone.with("rw-------"))) {
      OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel));
      content.writeTo(out);
      out.flush();
      channel.force(true);
    }
  }

  private static void lines(Map<CrdtKey, Crdt<?>> states, long maxDecodedBytes, OutputStream out)
      throws IOException {
    try (JsonGenerator json = JSON.createGenerator(out)) {
      json.disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);
      json.setPrettyPrinter(new MinimalPrettyPrinter("\n"));
      for (Map.Entry<CrdtKey, Crdt<?>> each : states.entrySet()) {
        value(each.getKey(), each.getValue(), maxDecodedBytes, json);
      }
      json.writeRaw('\n');
    }
  }

  private static void value(CrdtKey key, Crdt<?> state, long maxDecodedBytes, JsonGenerator json)
      throws IOException {
    long parts = PagedState.appliesTo(state) ? DecodedSize.of(state) / maxDecodedBytes + 1 : 1;
    if (parts == 1) {
      line(key, state, 0, json);
      return;
    }
    int part = 0;
    for (var chunks = state.chunks(state.weight() / parts + 1); chunks.hasNext(); ) {
      Crdt<?> chunk = chunks.next();
      if (chunk.entryCount() > 0) {
        line(key, chunk, ++part, json);
      }
    }
  }

  /** @param part 0 for a whole value */
  private static void line(CrdtKey key, Crdt<?> state, int part, JsonGenerator json)
      throws IOException {
    json.writeStartObject();
    json.writeStringField("function", key.object().function());
    json.writeStringField("object", key.object().objectId());
    json.writeStringField("name", key.name());
    json.writeStringField("type", key.type().label());
    if (part > 0) {
      json.writeNumberField("part", part);
    }
    json.writeFieldName("value");
    ReadableValue.write(state, json);
    ReadableValue.writeExpiry(state.endMs(), json);
    json.writeBinaryField("state", StateCodec.encode(state).toByteArray());
    json.writeEndObject();
  }
}
