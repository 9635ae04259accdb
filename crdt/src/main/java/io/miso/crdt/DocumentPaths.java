package io.miso.crdt;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.crdt.page.ByteReader;
import io.miso.crdt.page.ByteWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;

/**
 * The keys of a {@link Document}'s cells. The members of an object are adjacent in their order, and so are the elements of an array, which sort by their
 * {@linkplain ListPositions positions}. Paths are stored, so this form must never change.
 *
 * <pre>
 * path:    depth, segment*
 * segment: MEMBER, length, name | ELEMENT, level+
 * level:   offset, NO | YES and a tag, YES if a level follows or else NO
 * </pre>
 */
final class DocumentPaths {
  static final ByteValue ROOT = ByteValue.owning(new byte[] {0});
  static final int MAX_BYTES = 4_096;

  // Sort keys would escape 0 and 1.
  private static final int MEMBER = 2;
  private static final int ELEMENT = 4;
  private static final int NO = 2;
  private static final int YES = 3;

  /** The offset of the first element of an assigned array. It lies below those of all appended elements. */
  private static final long FIRST_OFFSET = 0x4242_4242_4242_0202L;

  private static final int LEVEL_BYTES = 2 * Long.BYTES;

  private DocumentPaths() {}

  static int depth(ByteValue path) {
    return path.shared()[0];
  }

  static boolean isChild(ByteValue path, DocumentCell marker) {
    ByteValue parent = marker.path();
    int length = parent.length();
    return depth(path) == depth(parent) + 1
        && path.length() > length
        && path.shared()[length] == kindBelow(marker)
        && Arrays.equals(path.shared(), 1, length, parent.shared(), 1, length);
  }

  private static ByteWriter below(ByteValue parent, int kind, int moreBytes) {
    return new ByteWriter(parent.length() + 1 + moreBytes)
        .putByte(depth(parent) + 1)
        .putBytes(parent.shared(), 1, parent.length())
        .putByte(kind);
  }

  /** Returns a key below the paths of all children of a marker. */
  static ByteValue beforeChildren(DocumentCell marker) {
    return ByteValue.owning(below(marker.path(), kindBelow(marker), 0).toArray());
  }

  /** Returns a key above the paths of all children of a marker. */
  static ByteValue afterChildren(DocumentCell marker) {
    return ByteValue.owning(below(marker.path(), kindBelow(marker) + 1, 0).toArray());
  }

  private static int kindBelow(DocumentCell marker) {
    return marker.value() instanceof ObjectValue ? MEMBER : ELEMENT;
  }

  static ByteValue member(ByteValue parent, String name) {
    byte[] utf8 = name.getBytes(UTF_8);
    return ByteValue.owning(below(parent, MEMBER, utf8.length + 1)
        .putVarint(utf8.length)
        .putBytes(utf8)
        .toArray());
  }

  /** Reverses {@link #member}. */
  static String name(ByteValue parent, ByteValue member) {
    byte[] bytes = member.shared();
    int start = parent.length() + 1;
    while (bytes[start] < 0) {
      start++;
    }
    return new String(bytes, start + 1, bytes.length - start - 1, UTF_8);
  }

  /** Returns the path of an element that is assigned together with its array. */
  static ByteValue assignedElement(ByteValue parent, int index) {
    return element(
        parent,
        Value.of(ByteBuffer.allocate(LEVEL_BYTES).putLong(FIRST_OFFSET + index).array()));
  }

  static ByteValue element(ByteValue parent, Value position) {
    ByteBuffer levels = ByteBuffer.wrap(((ByteValue) position).shared());
    ByteWriter out = below(parent, ELEMENT, levels.limit() + 2);
    while (levels.hasRemaining()) {
      out.putFixed(levels.getLong(), Long.BYTES);
      long tag = levels.getLong();
      if (tag == 0) {
        out.putByte(NO);
      } else {
        out.putByte(YES).putFixed(tag, Long.BYTES);
      }
      out.putByte(levels.hasRemaining() ? YES : NO);
    }
    return ByteValue.owning(out.toArray());
  }

  /** Reverses {@link #element}. */
  static ByteValue position(ByteValue parent, ByteValue element) {
    return readPosition(new ByteReader(
        Arrays.copyOfRange(element.shared(), parent.length() + 1, element.length())));
  }

  private static ByteValue readPosition(ByteReader in) {
    ByteWriter levels = new ByteWriter(LEVEL_BYTES);
    do {
      levels.putFixed(readLong(in), Long.BYTES);
      boolean hasTag = readFlag(in);
      long tag = hasTag ? readLong(in) : 0;
      require(hasTag == (tag != 0));
      levels.putFixed(tag, Long.BYTES);
    } while (readFlag(in));
    return ByteValue.owning(levels.toArray());
  }

  private static long readLong(ByteReader in) {
    require(in.remaining() >= Long.BYTES);
    return in.readFixed(Long.BYTES);
  }

  private static boolean readFlag(ByteReader in) {
    int flag = readByte(in);
    require(flag == YES || flag == NO);
    return flag == YES;
  }

  private static int readByte(ByteReader in) {
    require(in.remaining() > 0);
    return in.readByte();
  }

  /** @throws IllegalArgumentException if the bytes are not the one encoding of a path */
  static void validate(ByteValue path) {
    ByteReader in = new ByteReader(path.shared());
    int depth = readByte(in);
    require(depth <= Document.MAX_DEPTH && path.length() <= MAX_BYTES);
    for (int i = 0; i < depth; i++) {
      int kind = readByte(in);
      if (kind == MEMBER) {
        validateName(in);
      } else {
        require(kind == ELEMENT && ListPositions.isValid(readPosition(in)));
      }
    }
    require(in.remaining() == 0);
  }

  private static void validateName(ByteReader in) {
    int length = readByte(in);
    if (length >= 0x80) {
      int high = readByte(in);
      require(high > 0 && high < 0x80);
      length = (length & 0x7f) | high << 7;
    }
    require(length <= in.remaining());
    byte[] name = in.readBytes(length);
    for (byte each : name) {
      if (each < 0) {
        validateUtf8(name);
        return;
      }
    }
  }

  private static void validateUtf8(byte[] name) {
    try {
      UTF_8.newDecoder().decode(ByteBuffer.wrap(name));
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("a name in a document is not UTF-8", e);
    }
  }

  private static void require(boolean condition) {
    if (!condition) {
      throw new IllegalArgumentException("a cell of a document has a malformed path");
    }
  }
}
