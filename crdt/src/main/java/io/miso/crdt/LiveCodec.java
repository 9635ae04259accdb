package io.miso.crdt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import io.miso.crdt.page.Row;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The row of a live dot in its writer's tree. Pages are stored, so this form must never change.
 *
 * <pre>
 * key:     width, sequence number
 * value:   form and flags, [time in a map], payload
 * payload: element | stamp, element | key, stamp, element, [target], [time of the cell]
 *          | path, stamp, element, flags, count, (0 for the writer or 1 and a replica, sequence number)*
 * element: eight times its length plus its kind, content
 * </pre>
 */
final class LiveCodec {
  private static final int PLAIN = 0;
  private static final int STAMPED = 1;
  private static final int PRESENT = 2;
  private static final int ABSENT = 3;

  /** The number of a cell's kind is added to this form. */
  private static final int CELL = 4;

  private static final int FORM_MASK = 7;
  private static final int HAS_MAP_TIME = 8;
  private static final int HAS_TARGET = 16;
  private static final int HAS_CELL_TIME = 32;

  /** The form of a document's cell, which has no flags here. */
  private static final int DOCUMENT_CELL = 64;

  private static final int KIND_BITS = 3;
  private static final int NULL = 0;
  private static final int BOOLEAN = 1;
  private static final int WHOLE = 2;
  private static final int REAL = 3;
  private static final int TEXT = 4;
  private static final int BYTES = 5;
  private static final int ARRAY = 6;
  private static final int OBJECT = 7;

  private static final List<Cell.Kind> KINDS_BY_NUMBER =
      List.of(Cell.Kind.ASSIGNMENT, Cell.Kind.CONTRIBUTION, Cell.Kind.RESET, Cell.Kind.EXPIRY);

  private LiveCodec() {}

  /** Returns the key of an unsigned sequence number. */
  static byte[] key(long sequence) {
    int width = Long.BYTES - Long.numberOfLeadingZeros(sequence) / Byte.SIZE;
    return new ByteWriter(1 + width).putByte(width).putFixed(sequence, width).toArray();
  }

  static long sequence(Row row) {
    ByteReader in = row.key();
    return in.readFixed(in.readByte());
  }

  static byte[] encode(Live<?> live) {
    Write<?> write = live.write();
    ByteWriter out = new ByteWriter((int) write.weight() + Long.BYTES);
    if (write instanceof DocumentCell cell) {
      return writeDocumentCell(out.putByte(DOCUMENT_CELL), live.dot().replica(), cell)
          .toArray();
    }
    if (live.timeMs() == WriteTimes.UNKNOWN) {
      out.putByte(formOf(write));
    } else {
      out.putByte(formOf(write) | HAS_MAP_TIME).putVarint(live.timeMs());
    }
    if (write instanceof Cell cell) {
      writeCell(out, cell);
    } else {
      writeValue(
          write instanceof Stamped stamped ? out.putVarint(stamped.stamp()) : out, write.term());
    }
    return out.toArray();
  }

  private static int formOf(Write<?> write) {
    if (write instanceof Cell cell) {
      return (CELL + cell.kind().number())
          | (cell.target() == null ? 0 : HAS_TARGET)
          | (cell.writtenMs() == WriteTimes.UNKNOWN ? 0 : HAS_CELL_TIME);
    }
    if (write instanceof Mark mark) {
      return mark.present() ? PRESENT : ABSENT;
    }
    return write instanceof Stamped ? STAMPED : PLAIN;
  }

  @SuppressWarnings("unchecked") // a table has payloads of one class
  static <W extends Write<W>> Live<W> decode(ReplicaId writer, Row row) {
    ByteReader in = row.value();
    int form = in.readByte();
    long timeMs = (form & HAS_MAP_TIME) == 0 ? WriteTimes.UNKNOWN : in.readVarint();
    Write<?> write = switch (form & FORM_MASK) {
      case PLAIN -> form == DOCUMENT_CELL ? readDocumentCell(in, writer) : readValue(in);
      case STAMPED -> new Stamped(in.readVarint(), readValue(in));
      case PRESENT -> new Mark(readValue(in), true);
      case ABSENT -> new Mark(readValue(in), false);
      default -> readCell(in, form);
    };
    Live<W> live = Live.of(new Dot(writer, sequence(row)), (W) write);
    return timeMs == WriteTimes.UNKNOWN ? live : live.at(timeMs);
  }

  private static void writeCell(ByteWriter out, Cell cell) {
    writeValue(out, cell.key());
    writeValue(out.putVarint(cell.stamp()), cell.value());
    Dot target = cell.target();
    if (target != null) {
      writeReplica(out, target.replica()).putVarint(target.sequence());
    }
    if (cell.writtenMs() != WriteTimes.UNKNOWN) {
      out.putVarint(cell.writtenMs());
    }
  }

  private static Cell readCell(ByteReader in, int form) {
    return new Cell(
        KINDS_BY_NUMBER.get((form & FORM_MASK) - CELL),
        readValue(in),
        in.readVarint(),
        readValue(in),
        (form & HAS_TARGET) == 0 ? null : new Dot(readReplica(in), in.readVarint()),
        (form & HAS_CELL_TIME) == 0 ? WriteTimes.UNKNOWN : in.readVarint());
  }

  private static ByteWriter writeDocumentCell(ByteWriter out, ReplicaId writer, DocumentCell cell) {
    writeValue(out, cell.path());
    writeValue(out.putVarint(cell.stamp()), cell.value());
    out.putByte(cell.flags()).putVarint(cell.parents().size());
    for (Dot parent : cell.parents()) {
      if (parent.replica().equals(writer)) {
        out.putByte(0);
      } else {
        writeReplica(out.putByte(1), parent.replica());
      }
      out.putVarint(parent.sequence());
    }
    return out;
  }

  private static DocumentCell readDocumentCell(ByteReader in, ReplicaId writer) {
    ByteValue path = (ByteValue) readValue(in);
    long stamp = in.readVarint();
    Value value = readValue(in);
    int flags = in.readByte();
    Dot[] parents = new Dot[in.readCount()];
    Arrays.setAll(
        parents, i -> new Dot(in.readByte() == 0 ? writer : readReplica(in), in.readVarint()));
    return new DocumentCell(path, value, stamp, flags, List.of(parents));
  }

  static ByteWriter writeReplica(ByteWriter out, ReplicaId replica) {
    return out.putFixed(replica.nodeHigh(), Long.BYTES)
        .putFixed(replica.nodeLow(), Long.BYTES)
        .putVarint(replica.birth());
  }

  static ReplicaId readReplica(ByteReader in) {
    return new ReplicaId(in.readFixed(Long.BYTES), in.readFixed(Long.BYTES), in.readVarint());
  }

  private static void writeValue(ByteWriter out, Value value) {
    if (value instanceof Value.Text text) {
      byte[] utf8 = text.value().getBytes(UTF_8);
      writeHead(out, TEXT, utf8.length).putBytes(utf8);
    } else if (value instanceof ByteValue bytes) {
      writeHead(out, BYTES, bytes.length()).putBytes(bytes.shared());
    } else if (value instanceof Value.Whole whole) {
      out.putByte(WHOLE).putVarint((whole.value() << 1) ^ (whole.value() >> (Long.SIZE - 1)));
    } else if (value instanceof Value.Real real) {
      out.putByte(REAL).putFixed(Double.doubleToLongBits(real.value()), Long.BYTES);
    } else if (value instanceof ArrayValue array) {
      writeHead(out, ARRAY, array.elements().size());
      array.elements().forEach(element -> writeValue(out, element));
    } else if (value instanceof ObjectValue object) {
      writeHead(out, OBJECT, object.members().size());
      object.members().forEach((name, member) -> {
        byte[] utf8 = name.getBytes(UTF_8);
        writeValue(out.putVarint(utf8.length).putBytes(utf8), member);
      });
    } else if (value instanceof Value.Bool bool) {
      writeHead(out, BOOLEAN, bool.value() ? 1 : 0);
    } else {
      out.putByte(NULL);
    }
  }

  private static ByteWriter writeHead(ByteWriter out, int kind, long length) {
    return out.putVarint(length << KIND_BITS | kind);
  }

  private static Value readValue(ByteReader in) {
    long head = in.readVarint();
    int length = (int) (head >>> KIND_BITS);
    return switch ((int) head & ((1 << KIND_BITS) - 1)) {
      case TEXT -> Value.of(in.readUtf8(length));
      case BYTES -> ByteValue.owning(in.readBytes(length));
      case WHOLE -> {
        long zigzag = in.readVarint();
        yield Value.of((zigzag >>> 1) ^ -(zigzag & 1));
      }
      case REAL -> Value.of(Double.longBitsToDouble(in.readFixed(Long.BYTES)));
      case ARRAY -> readArray(in, length);
      case OBJECT -> readObject(in, length);
      case BOOLEAN -> Value.of(length == 1);
      default -> Value.nullValue();
    };
  }

  private static Value readArray(ByteReader in, int size) {
    Value[] elements = new Value[size];
    Arrays.setAll(elements, i -> readValue(in));
    return Value.array(List.of(elements));
  }

  private static Value readObject(ByteReader in, int size) {
    Map<String, Value> members = new HashMap<>();
    for (int i = 0; i < size; i++) {
      members.put(in.readUtf8(in.readCount()), readValue(in));
    }
    return Value.object(members);
  }
}
