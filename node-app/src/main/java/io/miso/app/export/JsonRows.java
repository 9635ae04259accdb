package io.miso.app.export;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the JSON values of an {@link ExportReader} to rows of {@link SpooledRows} and back, without loss. Each token takes one string. */
final class JsonRows {
  private enum Tag {
    NULL,
    TRUE,
    FALSE,
    WHOLE,
    REAL,
    TEXT,
    ARRAY,
    OBJECT
  }

  private static final Tag[] TAGS = Tag.values();

  private JsonRows() {}

  static List<byte[]> encode(@Nullable Object value) {
    List<byte[]> row = new ArrayList<>();
    add(value, row);
    return row;
  }

  static @Nullable Object decode(List<byte[]> row) {
    return next(row.iterator());
  }

  private static void add(@Nullable Object value, List<byte[]> row) {
    if (value instanceof String text) {
      // UTF-8 would replace a lone surrogate, which the import has to report.
      token(Tag.TEXT, Character.BYTES * text.length(), row).asCharBuffer().put(text);
    } else if (value instanceof Long whole) {
      token(Tag.WHOLE, Long.BYTES, row).putLong(whole);
    } else if (value instanceof Double real) {
      token(Tag.REAL, Double.BYTES, row).putDouble(real);
    } else if (value instanceof List<?> items) {
      token(Tag.ARRAY, Integer.BYTES, row).putInt(items.size());
      items.forEach(item -> add(item, row));
    } else if (value instanceof Map<?, ?> members) {
      token(Tag.OBJECT, Integer.BYTES, row).putInt(members.size());
      members.forEach((name, member) -> {
        add(name, row);
        add(member, row);
      });
    } else if (value == null) {
      token(Tag.NULL, 0, row);
    } else {
      token((Boolean) value ? Tag.TRUE : Tag.FALSE, 0, row);
    }
  }

  @SuppressWarnings("EnumOrdinal") // only this process reads the rows
  private static ByteBuffer token(Tag tag, int bytes, List<byte[]> row) {
    byte[] token = new byte[1 + bytes];
    row.add(token);
    return ByteBuffer.wrap(token).put((byte) tag.ordinal());
  }

  private static @Nullable Object next(Iterator<byte[]> tokens) {
    ByteBuffer token = ByteBuffer.wrap(tokens.next());
    return switch (TAGS[token.get()]) {
      case NULL -> null;
      case TRUE -> true;
      case FALSE -> false;
      case WHOLE -> token.getLong();
      case REAL -> token.getDouble();
      case TEXT -> token.asCharBuffer().toString();
      case ARRAY -> {
        List<@Nullable Object> items = new ArrayList<>();
        for (int left = token.getInt(); left > 0; left--) {
          items.add(next(tokens));
        }
        yield items;
      }
      case OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (int left = token.getInt(); left > 0; left--) {
          members.put(String.valueOf(next(tokens)), next(tokens));
        }
        yield members;
      }
    };
  }
}
