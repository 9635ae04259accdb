package io.miso.node.inspection;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.crdt.CrdtType;
import io.miso.node.engine.types.DataTypes;
import io.miso.node.operation.CrdtKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.OptionalInt;

/**
 * A prefix of a value in the format of {@link ReadableValue}.
 *
 * @param text JSON, possibly truncated; empty if the value has too many elements
 * @param isCut whether the text is truncated
 * @param elements the size of a set or a map; empty for other types
 */
public record Excerpt(String text, boolean isCut, OptionalInt elements) {
  /** Elements are sorted before the first is written, which costs too much for a larger set. */
  static final int MOST_ELEMENTS = 10_000;

  private static final JsonFactory JSON = JsonFactory.builder().build();

  /** Returns true if the text of a CRDT lists the entries of a hash or map. */
  public static boolean hasEntries(CrdtKey key) {
    return key.type() == CrdtType.COUNTING_MAP || key.type() == CrdtType.OR_MAP;
  }

  /** Returns an excerpt of at most {@code most} characters. */
  static Excerpt of(Crdt<?> state, int most) {
    OptionalInt elements = DataTypes.of(state).size(state);
    if (elements.orElse(0) > MOST_ELEMENTS) {
      return new Excerpt("", true, elements);
    }
    Beginning text = new Beginning(most);
    try {
      // Never closed: that would terminate the truncated arrays, and the generator holds only
      // memory.
      JsonGenerator json = JSON.createGenerator(text);
      ReadableValue.write(state, json);
      json.flush();
    } catch (Beginning.Full e) {
      return new Excerpt(text.whole(), true, elements);
    } catch (IOException e) {
      throw new UncheckedIOException("memory does not fail", e);
    }
    return new Excerpt(text.whole(), false, elements);
  }

  /** A writer that throws once its character limit is exceeded. */
  private static final class Beginning extends Writer {

    private static final class Full extends IOException {
      private static final long serialVersionUID = 1;
    }

    private final int most;
    private final StringBuilder text = new StringBuilder();

    Beginning(int most) {
      this.most = most;
    }

    @Override
    public void write(char[] from, int offset, int length) throws Full {
      int room = Math.min(length, most - text.length());
      text.append(from, offset, room);
      if (room < length) {
        throw new Full();
      }
    }

    /** Returns the text without a trailing half of a surrogate pair. */
    String whole() {
      int last = text.length() - 1;
      return last >= 0 && Character.isHighSurrogate(text.charAt(last))
          ? text.substring(0, last)
          : text.toString();
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
