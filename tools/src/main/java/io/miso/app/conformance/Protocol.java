package io.miso.app.conformance;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValueFactory;
import io.miso.sdk.binding.CrdtKind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The protocol between runner and driver: JSON lines of strings, numbers, booleans, null, lists and
 * maps. A value that JSON or some JSON parsers cannot represent is an object with one member:
 * {@value #BYTES} with base64, {@value #INT64} with the digits of an integer, or {@value #DOUBLE}
 * with a number that must reach the SDK as a double.
 */
public final class Protocol {
  public static final String BYTES = "$bytes";
  public static final String INT64 = "$int64";
  public static final String DOUBLE = "$double";

  /**
   * The CRDT types, as scenarios and commands name them. A driver reports which ones its SDK
   * supports.
   */
  public static final List<String> TYPES =
      Arrays.stream(CrdtKind.values()).map(CrdtKind::label).toList();

  /** Every JSON parser reads integers up to this magnitude exactly. */
  private static final long EXACT = (1L << 53) - 1;

  private Protocol() {}

  /** Formats a value as one line. Escapes Unicode's separators, because the readline of Node.js ends a line at them. */
  public static String write(@Nullable Object value) {
    return ConfigValueFactory.fromAnyRef(value)
        .render(ConfigRenderOptions.concise())
        .replace("\u2028", "\\u2028")
        .replace("\u2029", "\\u2029");
  }

  /**
   * Parses an object.
   *
   * @throws IllegalArgumentException if the line is not a JSON object
   */
  public static Map<String, @Nullable Object> read(String line) {
    try {
      return ConfigFactory.parseString(
              line, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON))
          .root()
          .unwrapped();
    } catch (ConfigException e) {
      throw new IllegalArgumentException("not a JSON object: " + e.getMessage(), e);
    }
  }

  /** Returns a form of the number that every parser reads exactly. */
  public static Object number(Number number) {
    if (number instanceof Double real) {
      return Double.isFinite(real) ? real : Map.of(DOUBLE, real.toString());
    }
    long whole = number.longValue();
    return Math.abs(whole) <= EXACT ? whole : Map.of(INT64, Long.toString(whole));
  }

  /** Returns the canonical form of a value, in which equal numbers are equal objects. */
  static @Nullable Object canonical(@Nullable Object value) {
    if (value instanceof Number number) {
      return canonical(number);
    }
    if (value instanceof List<?> items) {
      List<@Nullable Object> canonical = new ArrayList<>();
      items.forEach(item -> canonical.add(canonical(item)));
      return canonical;
    }
    if (value instanceof Map<?, ?> members) {
      if (members.size() == 1 && members.containsKey(INT64)) {
        return Long.valueOf(String.valueOf(members.get(INT64)));
      }
      if (members.size() == 1 && members.containsKey(DOUBLE)) {
        return canonical(Double.valueOf(String.valueOf(members.get(DOUBLE))));
      }
      Map<String, @Nullable Object> canonical = new TreeMap<>();
      members.forEach((name, member) -> canonical.put((String) name, canonical(member)));
      return canonical;
    }
    return value;
  }

  private static Number canonical(Number number) {
    double real = number.doubleValue();
    boolean whole =
        !(number instanceof Double) || (real == Math.rint(real) && Math.abs(real) < 0x1p63);
    return whole ? (Number) number.longValue() : (Number) real;
  }
}
