package io.miso.app.value;

import io.miso.app.terminal.JsonLine;
import io.miso.app.terminal.Table;
import io.miso.app.value.ElementWord.Kinds;
import io.miso.sdk.Element;
import io.miso.sdk.MapValue;
import io.miso.sdk.MisoException;
import io.miso.sdk.Page;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.proxy.Families;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Formats the result of {@link TypedPlace#read} for any type: as one line, or one per element or
 * key. It also converts it to a form that {@link JsonLine} accepts, with maps as in the files of
 * {@code MISO_EXPORT_DIR}.
 */
public final class ValueLines {

  /** The name under which the node service lists a log. */
  private static final String STORED_LOG = "LOG";

  private ValueLines() {}

  @SuppressWarnings("unchecked")
  public static List<String> of(Object value) {
    if (value instanceof Page<?> page) {
      return CollectionLines.of(page);
    }
    if (value instanceof Collection<?> elements) {
      return ElementLine.all((Collection<Element>) elements);
    }
    if (value instanceof Optional<?> element) {
      return element.map(present -> ElementLine.of((Element) present)).stream().toList();
    }
    return value instanceof MapValue<?> map
        ? table((MapValue<Element>) map)
        : List.of(value.toString());
  }

  /** Formats a whole value on one line. */
  public static String inOne(Object value) {
    if (value instanceof Page<?> page) {
      return CollectionLines.inOne(page);
    }
    return value instanceof Optional<?> ? String.join("", of(value)) : JsonLine.of(json(value));
  }

  @SuppressWarnings("unchecked")
  static @Nullable Object json(Object value) {
    if (value instanceof Page<?> page) {
      return CollectionLines.json(page);
    }
    if (value instanceof Optional<?> element) {
      return element.orElse(null);
    }
    return value instanceof MapValue<?> map ? entries((MapValue<Element>) map) : value;
  }

  /** Returns the type with this name, as nodes or files spell it. */
  public static Optional<CrdtKind> kind(String type) {
    if (type.equals(STORED_LOG)) {
      return Optional.of(CrdtKind.APPEND_LOG);
    }
    return List.of(CrdtKind.values()).stream()
        .filter(kind -> kind.name().equals(type) || kind.label().equals(type))
        .findFirst();
  }

  /** Returns true for a sorted set, list, log or HyperLogLog. */
  public static boolean isCollection(CrdtKind kind) {
    return switch (kind.family()) {
      case SORTED_SET, LIST, LOG, HYPER_LOG_LOG -> true;
      case COUNTER, FLAG, SET, REGISTER, MULTI_VALUE_REGISTER, MAP, DOCUMENT -> false;
    };
  }

  private static List<String> table(MapValue<Element> map) {
    Kinds kinds = Kinds.of(map.keys());
    Table table = new Table("KEY", "TYPE", "VALUE");
    map.types().forEach((key, types) -> {
      for (String type : types) {
        table.row(ElementLine.of(key, kinds), label(type), JsonLine.of(value(map, key, type)));
      }
    });
    return table.isEmpty() ? List.of() : table.lines("");
  }

  private static @Nullable Object value(MapValue<Element> map, Element key, String type) {
    Optional<CrdtKind> kind = kind(type);
    if (kind.isEmpty()) {
      return "of a type that this release does not know";
    }
    try {
      return json(Families.value(map, key, kind.get()));
    } catch (MisoException.OutOfRange e) {
      return String.valueOf(e.getMessage());
    }
  }

  /**
   * Returns a CRDT as {@code --json} prints it, with the members of a line in
   * {@code MISO_EXPORT_DIR}.
   *
   * @param keys the map keys of the path, as they were typed
   * @param value the result of {@link TypedPlace#read}; null if the value no longer exists
   */
  public static Map<String, @Nullable Object> members(
      StatefulObject object,
      String name,
      List<String> keys,
      CrdtKind kind,
      @Nullable Object value) {
    Map<String, @Nullable Object> members = new LinkedHashMap<>();
    members.put("function", object.function());
    members.put("object", object.id());
    members.put("name", name);
    if (!keys.isEmpty()) {
      members.put("keys", keys);
    }
    members.put("type", kind.label());
    members.put("value", value == null ? null : json(value));
    if (value instanceof Page<?> page) {
      members.put("size", page.totalSize());
    }
    return members;
  }

  private static List<Map<String, @Nullable Object>> entries(MapValue<Element> map) {
    List<Map<String, @Nullable Object>> entries = new ArrayList<>();
    for (Map.Entry<Element, Set<String>> field : map.types().entrySet()) {
      for (String type : field.getValue()) {
        Map<String, @Nullable Object> entry = new LinkedHashMap<>();
        entry.put("key", field.getKey());
        entry.put("type", label(type));
        entry.put("value", value(map, field.getKey(), type));
        entries.add(entry);
      }
    }
    return entries;
  }

  public static String label(String type) {
    return kind(type).map(CrdtKind::label).orElse(type);
  }
}
