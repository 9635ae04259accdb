package io.miso.app.export;

import io.miso.app.export.Content.ExportedCrdt;
import io.miso.app.export.LineReading.Malformed;
import io.miso.app.value.ElementWord;
import io.miso.app.value.TimeText;
import io.miso.app.value.ValueLines;
import io.miso.node.engine.types.ComputedList;
import io.miso.node.operation.ObjectKey;
import io.miso.node.operation.TypeViews;
import io.miso.sdk.Element;
import io.miso.sdk.LogEntry;
import io.miso.sdk.MisoException;
import io.miso.sdk.Names;
import io.miso.sdk.binding.CrdtKind;
import io.miso.sdk.binding.CrdtKind.Trait;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Interprets the JSON of one line. */
final class LineReading {
  /** Thrown for an invalid line of an export file. */
  public static final class Malformed extends IOException {
    private static final long serialVersionUID = 1;

    Malformed(long line, String reason) {
      super("line " + line + ": " + reason);
    }

    Malformed(Malformed cause, String advice) {
      super(cause.getMessage() + ". " + advice, cause);
    }
  }

  private interface ItemReading<T> {
    T read(@Nullable Object item, int index) throws Malformed;
  }

  static final String STATE = "state";

  /** The path of a CRDT's own value, as opposed to a value inside a map. */
  private static final String TOP = "value";

  private static final Instant LATEST = Instant.ofEpochMilli(Long.MAX_VALUE);

  private static final Set<String> MEMBERS = Set.of(
      "function",
      "object",
      "name",
      "type",
      "value",
      ExportWriter.EXPIRES_AT,
      ExportWriter.SPREADING,
      STATE);
  private static final Set<String> ENTRY_MEMBERS =
      Set.of("key", "type", "value", ExportWriter.EXPIRES_AT);
  private static final List<String> NOT_IN_JSON = List.of("NaN", "Infinity", "-Infinity");

  private final long line;
  private final boolean isExact;
  private final boolean recordsExpiry;
  private final Map<Content.Field, Instant> fieldTimes = new HashMap<>();

  /**
   * Creates the interpreter for one line.
   *
   * @param isExact whether a first line named the format; a node's own exports have none, and write
   *     some different values in the same form
   * @param recordsExpiry whether the file's writer records every expiry time
   */
  LineReading(long line, boolean isExact, boolean recordsExpiry) {
    this.recordsExpiry = recordsExpiry;
    this.line = line;
    this.isExact = isExact;
  }

  ExportedValue value(Map<String, @Nullable Object> members) throws Malformed {
    requireKnown(members.keySet(), MEMBERS);
    if (members.containsKey(ExportWriter.SPREADING)
        && (RedisValue.TYPE.equals(members.get("type"))
            || kind(members) != CrdtKind.BOUNDED_COUNTER)) {
      throw new Malformed(line, "only a BoundedCounter can have " + ExportWriter.SPREADING);
    }
    return RedisValue.TYPE.equals(members.get("type")) ? redisValue(members) : crdt(members);
  }

  private RedisValue redisValue(Map<String, @Nullable Object> members) throws Malformed {
    ObjectKey object = new ObjectKey(name(members, "function"), name(members, "object"));
    if (!object.isDatabase()) {
      throw new Malformed(line, "the object of a Redis value must be one of db0 to db15");
    }
    List<List<byte[]>> commands = each(
        list(present(members, "value"), TOP),
        (item, index) -> command(item, TOP + "[" + index + "]"));
    if (commands.isEmpty()) {
      throw new Malformed(line, "value of a Redis value must have at least one command");
    }
    return new RedisValue(
        line,
        object.function(),
        object.objectId(),
        name(members, "name"),
        commands,
        expiresAt(members));
  }

  private List<byte[]> command(@Nullable Object value, String where) throws Malformed {
    List<byte[]> words = new ArrayList<>();
    for (Object word : list(value, where)) {
      if (word instanceof String text) {
        words.add(text.getBytes(StandardCharsets.UTF_8));
      } else if (word instanceof Map<?, ?> form
          && form.keySet().equals(Set.of(ExportWriter.BYTES))) {
        words.add(bytes(form.get(ExportWriter.BYTES), where).toArray());
      } else {
        throw new Malformed(line, where + " must hold only strings and {\"base64\":...}");
      }
    }
    if (!RedisValue.isAllowed(words)) {
      throw new Malformed(
          line, where + " must be one of the commands " + String.join(", ", RedisValue.COMMANDS));
    }
    Optional<String> mistake = RedisValue.mistake(words);
    if (mistake.isPresent()) {
      throw new Malformed(line, where + ": " + mistake.get());
    }
    return words;
  }

  private ExportedCrdt crdt(Map<String, @Nullable Object> members) throws Malformed {
    String function = name(members, "function");
    CrdtKind kind = kind(members);
    Content content = content(kind, present(members, "value"), TOP);
    Optional<Instant> expiresAt = expiresAt(members);
    if (expiresAt.isPresent() && kind.has(Trait.NO_EXPIRY)) {
      throw new Malformed(line, "a " + kind.label() + " cannot expire; remove expiresAt");
    }
    return new ExportedCrdt(
        line,
        function,
        members.containsKey("object")
            ? name(members, "object")
            : ObjectKey.defaultOf(function).objectId(),
        name(members, "name"),
        kind,
        content instanceof Content.Count count
            ? new Content.Count(count.value(), isSpreading(members))
            : content,
        new Expiry(expiresAt, fieldTimes, recordsExpiry));
  }

  private boolean isSpreading(Map<String, @Nullable Object> members) throws Malformed {
    if (!(members.getOrDefault(ExportWriter.SPREADING, false) instanceof Boolean isSpreading)) {
      throw new Malformed(line, ExportWriter.SPREADING + " must be true or false");
    }
    return isSpreading;
  }

  private Optional<Instant> expiresAt(Map<String, @Nullable Object> members) throws Malformed {
    @Nullable Object value = members.get(ExportWriter.EXPIRES_AT);
    if (value == null) {
      return Optional.empty();
    }
    return Optional.of(TimeText.timestamp(value.toString())
        .filter(time -> !time.isAfter(LATEST))
        .map(time -> time.truncatedTo(ChronoUnit.MILLIS))
        .orElseThrow(() -> new Malformed(
            line,
            "expiresAt must be a timestamp with a time zone, such as \"2030-12-31T23:00:00Z\", not '"
                + value + "'")));
  }

  private void requireKnown(Set<String> found, Set<String> known) throws Malformed {
    for (String name : found) {
      if (!known.contains(name)) {
        throw new Malformed(line, "unknown member '" + name + "'");
      }
    }
  }

  private String name(Map<String, @Nullable Object> members, String member) throws Malformed {
    if (!(present(members, member) instanceof String text)) {
      throw new Malformed(line, member + " must be a string");
    }
    try {
      return Names.require(member, text);
    } catch (MisoException.InvalidRequest e) {
      throw new Malformed(line, String.valueOf(e.getMessage()));
    }
  }

  private CrdtKind kind(Map<String, @Nullable Object> members) throws Malformed {
    String name = name(members, "type").strip();
    if (TypeViews.named(name).isPresent() && ValueLines.kind(name).isEmpty()) {
      throw new Malformed(
          line,
          "a " + name + " is a Redis value, which cannot be imported in this form."
              + " Remove the line, and write the value through the Redis port");
    }
    return ValueLines.kind(name)
        .orElseThrow(() -> new Malformed(
            line,
            "unknown type '" + name + "'; use one of "
                + Arrays.stream(CrdtKind.values())
                    .map(CrdtKind::label)
                    .collect(Collectors.joining(", "))));
  }

  private @Nullable Object present(Map<String, @Nullable Object> members, String member)
      throws Malformed {
    if (!members.containsKey(member)) {
      throw new Malformed(line, member + " is missing");
    }
    return members.get(member);
  }

  private Content content(CrdtKind kind, @Nullable Object value, String where) throws Malformed {
    return switch (kind.family()) {
      case COUNTER -> {
        Content.Count count = count(value, where);
        if (count.value() < 0 && kind.has(Trait.NON_NEGATIVE)) {
          throw new Malformed(line, where + " of a " + kind.label() + " must not be negative");
        }
        yield count;
      }
      case FLAG -> {
        if (!(value instanceof Boolean on)) {
          throw new Malformed(line, where + " of a flag must be true or false");
        }
        yield new Content.Flag(on);
      }
      case SET, MULTI_VALUE_REGISTER -> elements(list(value, where), where);
      case REGISTER, DOCUMENT ->
        new Content.One(value == null ? Optional.empty() : Optional.of(element(value, where)));
      case MAP -> entries(list(value, where), where);
      case SORTED_SET -> scores(list(value, where), where);
      case LIST ->
        new Content.Sequence(each(list(value, where), (item, index) -> element(item, where)));
      case LOG -> log(list(value, where), where);
      case HYPER_LOG_LOG -> sketch(value, where);
    };
  }

  /** Reads and checks all items. For spooled ones, the result is a view that reads them again. */
  private static <T> List<T> each(List<?> items, ItemReading<T> reading) throws Malformed {
    boolean isSpooled = items instanceof SpooledArray;
    List<T> held = new ArrayList<>();
    for (int i = 0; i < items.size(); i++) {
      T item = reading.read(items.get(i), i);
      if (!isSpooled) {
        held.add(item);
      }
    }
    if (!isSpooled) {
      return held;
    }
    return new ComputedList<>(items.size(), index -> {
      try {
        return reading.read(items.get(index), index);
      } catch (Malformed e) {
        throw new UncheckedIOException("a temporary file is damaged", e);
      }
    });
  }

  private Content.Elements elements(List<?> items, String where) throws Malformed {
    List<Element> all = each(items, (item, index) -> element(item, where));
    if (!(items instanceof SpooledArray)) {
      return new Content.Elements(new LinkedHashSet<>(all));
    }
    SeenNames seen = new SeenNames();
    int[] distinct =
        IntStream.range(0, all.size()).filter(index -> seen.add(all.get(index))).toArray();
    return new Content.Elements(
        new SetView<>(new ComputedList<>(distinct.length, index -> all.get(distinct[index]))));
  }

  private Content.Scores scores(List<?> items, String where) throws Malformed {
    List<Map.Entry<Element, Double>> scores =
        each(items, (item, index) -> scored(item, where + "[" + index + "]"));
    SeenNames seen = new SeenNames();
    for (int i = 0; i < scores.size(); i++) {
      if (!seen.add(scores.get(i).getKey())) {
        throw new Malformed(line, where + "[" + i + "] has the same member as an earlier entry");
      }
    }
    return new Content.Scores(new MapView<>(scores));
  }

  private Map.Entry<Element, Double> scored(@Nullable Object item, String place) throws Malformed {
    Map<String, @Nullable Object> scored = pair(item, place, "member", "score");
    Element member = element(scored.get("member"), place + ".member");
    if (member.kind() != Element.Kind.STRING && member.kind() != Element.Kind.BYTES) {
      throw new Malformed(line, place + ".member must be a string or {\"base64\":...}");
    }
    if (!(exact(scored.get("score"), place + ".score") instanceof Number score)
        || Double.isNaN(score.doubleValue())) {
      throw new Malformed(line, place + ".score must be a number");
    }
    return Map.entry(member, score.doubleValue());
  }

  private Content.Log log(List<?> items, String where) throws Malformed {
    List<LogEntry<Element>> entries =
        each(items, (item, index) -> logEntry(item, where + "[" + index + "]"));
    EntryId last = EntryId.MIN;
    for (int i = 0; i < entries.size(); i++) {
      EntryId id = Objects.requireNonNull(EntryId.parse(entries.get(i).id()));
      if (last.isAfter(id)) {
        throw new Malformed(
            line, where + "[" + i + "].id must not be below the previous id, " + last);
      }
      last = id;
    }
    return new Content.Log(entries);
  }

  private LogEntry<Element> logEntry(@Nullable Object item, String place) throws Malformed {
    Map<String, @Nullable Object> entry = pair(item, place, "id", "element");
    EntryId id = entry.get("id") instanceof String text ? EntryId.parse(text) : null;
    if (id == null || !id.isAfter(EntryId.MIN)) {
      throw new Malformed(line, place + ".id must be an id such as \"1700000000000-0\"");
    }
    return new LogEntry<>(id.toString(), element(entry.get("element"), place + ".element"));
  }

  private Content.Sketch sketch(@Nullable Object value, String where) throws Malformed {
    String expected =
        where + " of a HyperLogLog must be its compressed registers as {\"base64\":...}";
    if (!(exact(value, where) instanceof Element.Bytes compressed)) {
      throw new Malformed(line, expected);
    }
    try {
      return new Content.Sketch(Element.of(SketchBytes.expand(compressed.toArray())));
    } catch (IOException e) {
      throw new Malformed(line, expected + ": " + e.getMessage());
    }
  }

  private Map<String, @Nullable Object> pair(
      @Nullable Object item, String where, String first, String second) throws Malformed {
    if (!(item instanceof Map<?, ?> raw && raw.keySet().equals(Set.of(first, second)))) {
      throw new Malformed(line, where + " must be an object with " + first + " and " + second);
    }
    return members(raw);
  }

  private Content.Count count(@Nullable Object value, String where) throws Malformed {
    if (!(value instanceof Long count)) {
      throw new Malformed(line, where + " of a counter must be a whole number of up to 64 bits");
    }
    return new Content.Count(count);
  }

  private List<?> list(@Nullable Object value, String where) throws Malformed {
    if (!(value instanceof List<?> items)) {
      throw new Malformed(line, where + " must be an array");
    }
    return items;
  }

  private Content.Entries entries(List<?> items, String where) throws Malformed {
    Map<Content.Field, Content> entries = new LinkedHashMap<>();
    for (int i = 0; i < items.size(); i++) {
      String place = where + "[" + i + "]";
      if (!(items.get(i) instanceof Map<?, ?> raw)) {
        throw new Malformed(line, place + " must be an object with key, type and value");
      }
      Map<String, @Nullable Object> entry = members(raw);
      requireKnown(entry.keySet(), ENTRY_MEMBERS);
      CrdtKind kind = kind(entry);
      if (kind.has(Trait.NOT_IN_MAPS)) {
        throw new Malformed(line, place + ": a map cannot hold a " + kind.label());
      }
      Content.Field field = new Content.Field(element(present(entry, "key"), place + ".key"), kind);
      Content content = content(kind, present(entry, "value"), place + ".value");
      if (entries.put(field, content) != null) {
        throw new Malformed(line, place + " has the same key and type as an earlier entry");
      }
      Optional<Instant> expiresAt = expiresAt(entry);
      if (expiresAt.isPresent() && !where.equals(TOP)) {
        throw new Malformed(
            line,
            place
                + ": a field of a nested map cannot have its own expiry; set it on the top-level key");
      }
      expiresAt.ifPresent(time -> fieldTimes.put(field, time));
    }
    return new Content.Entries(entries);
  }

  private Element element(@Nullable Object value, String where) throws Malformed {
    @Nullable Object exact = exact(value, where);
    if (exact == null) {
      throw new Malformed(line, where + " must not be null");
    }
    try {
      return ElementWord.element(exact);
    } catch (MisoException.InvalidRequest e) {
      String reason = String.valueOf(e.getMessage());
      throw new Malformed(line, reason.startsWith(where + ": ") ? reason : where + ": " + reason);
    }
  }

  /** Decodes the special forms for values that JSON lacks. */
  private @Nullable Object exact(@Nullable Object value, String where) throws Malformed {
    if (value instanceof String text && !isExact && NOT_IN_JSON.contains(text)) {
      throw new Malformed(
          line,
          where + ": \"" + text
              + "\" may be text or a number, because the file has no format line."
              + " Add {\"format\":\"miso-export\",\"version\":1} as the first line,"
              + " and write {\"number\":\"" + text + "\"} if you mean the number");
    }
    if (value instanceof List<?> items) {
      List<@Nullable Object> copies = new ArrayList<>(items.size());
      for (Object item : items) {
        copies.add(exact(item, where));
      }
      return copies;
    }
    if (!(value instanceof Map<?, ?> raw)) {
      return value;
    }
    Map<String, @Nullable Object> members = members(raw);
    if (members.size() == 1) {
      Map.Entry<String, @Nullable Object> only = members.entrySet().iterator().next();
      if (only.getKey().equals(ExportWriter.BYTES)) {
        return bytes(only.getValue(), where);
      }
      if (isExact && only.getKey().equals(ExportWriter.NUMBER)) {
        return number(only.getValue(), where);
      }
      if (isExact && only.getKey().equals(ExportWriter.OBJECT)) {
        if (!(only.getValue() instanceof Map<?, ?> inner)) {
          throw new Malformed(line, where + ": {\"object\":...} must hold an object");
        }
        return exactMembers(members(inner), where);
      }
    }
    return exactMembers(members, where);
  }

  private Map<String, @Nullable Object> exactMembers(
      Map<String, @Nullable Object> members, String where) throws Malformed {
    Map<String, @Nullable Object> copies = new LinkedHashMap<>();
    for (Map.Entry<String, @Nullable Object> member : members.entrySet()) {
      copies.put(member.getKey(), exact(member.getValue(), where));
    }
    return copies;
  }

  private Element.Bytes bytes(@Nullable Object value, String where) throws Malformed {
    try {
      if (value instanceof String text) {
        return Element.of(Base64.getDecoder().decode(text));
      }
    } catch (IllegalArgumentException e) {
      throw new Malformed(
          line, where + ": {\"base64\":...} is not valid Base64: " + e.getMessage());
    }
    throw new Malformed(line, where + ": {\"base64\":...} must hold a string");
  }

  private Double number(@Nullable Object value, String where) throws Malformed {
    if (value instanceof String text && NOT_IN_JSON.contains(text)) {
      return Double.valueOf(text);
    }
    throw new Malformed(
        line, where + ": {\"number\":...} must hold \"NaN\", \"Infinity\" or \"-Infinity\"");
  }

  /** The names of JSON members are always strings. */
  @SuppressWarnings("unchecked")
  private static Map<String, @Nullable Object> members(Map<?, ?> raw) {
    return (Map<String, @Nullable Object>) raw;
  }
}
