package io.miso.node.inspection;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.miso.crdt.Crdt;
import io.miso.node.engine.types.DataTypes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.OptionalInt;

/**
 * The beginning of a value, as {@link ReadableValue} writes it.
 *
 * @param text JSON, without its end where that is cut; empty where there are too many elements to look at
 * @param isCut whether there is more
 * @param elements of a set, or entries of a map; empty for all else
 */
public record Excerpt(String text, boolean isCut, OptionalInt elements) {
  /** Elements are sorted before the first is written: above this, looking at a set would cost more than it shows. */
  static final int MOST_ELEMENTS = 10_000;

  private static final JsonFactory JSON = JsonFactory.builder().build();

  /** At most so many characters of it. */
  static Excerpt of(Crdt<?> state, int most) {
    OptionalInt elements = DataTypes.of(state).size(state);
    if (elements.orElse(0) > MOST_ELEMENTS) {
      return new Excerpt("", true, elements);
    }
    Beginning text = new Beginning(most);
    try {
      // Closed by nobody: it would end the arrays that are cut, and it holds nothing but memory.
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

  /** Takes so many characters, and refuses the next. */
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

    /** Without half a character at its end. */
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
