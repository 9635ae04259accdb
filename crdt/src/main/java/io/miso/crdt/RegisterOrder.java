package io.miso.crdt;

import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The order of max and min registers: the canonical order, except that ISO 8601 times with an offset compare by their instant, also within
 * arrays and objects. Only the node sees concurrent assignments, so an SDK cannot correct their order.
 */
final class RegisterOrder {

  static final Comparator<Value> INSTANCE =
      Comparator.comparing(RegisterOrder::sortKey).thenComparing(Comparator.naturalOrder());

  private static final int DATE_LENGTH = "0000-00-00".length();
  private static final int LAST_YEAR = 9999;

  /** The first group is the time without the name of its zone. */
  private static final Pattern TIME =
      Pattern.compile("(\\d{4}-\\d\\d-\\d\\dT[\\d:.]{5,18}(?:Z|[+-][\\d:]{5,8}))(?:\\[.*])?");

  private static final DateTimeFormatter SORTABLE =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSS", Locale.ROOT);

  private RegisterOrder() {}

  private static Value sortKey(Value value) {
    if (value instanceof Value.Text text) {
      return sortKeyOfText(text);
    }
    if (value instanceof ArrayValue array) {
      return Value.array(array.elements().stream().map(RegisterOrder::sortKey).toList());
    }
    if (value instanceof ObjectValue object) {
      Map<String, Value> keys = new HashMap<>();
      object.members().forEach((name, member) -> keys.put(name, sortKey(member)));
      return Value.object(keys);
    }
    return value;
  }

  /** The key of a time ends with its text, so two forms of one instant keep their canonical order, on which the SDKs rely. */
  private static Value sortKeyOfText(Value.Text text) {
    if (!text.value().startsWith("T", DATE_LENGTH)) {
      return text;
    }
    Matcher time = TIME.matcher(text.value());
    if (!time.matches()) {
      return text;
    }
    try {
      OffsetDateTime utc =
          OffsetDateTime.parse(time.group(1)).withOffsetSameInstant(ZoneOffset.UTC);
      return utc.getYear() > LAST_YEAR ? text : Value.of(SORTABLE.format(utc) + text.value());
    } catch (DateTimeParseException notATime) {
      return text;
    }
  }
}
