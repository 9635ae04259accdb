package io.miso.app.conformance;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.miso.app.conformance.Scenario.Ask;
import io.miso.app.conformance.Scenario.Incident;
import io.miso.app.conformance.Scenario.Step;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Reads the steps of one scenario, and collects the features that they need. */
final class StepReader {
  /** Both instances of the pair, in sequence. */
  private static final String EVERYBODY = "everybody";

  /** The instance is connected to a daemon. Embedded drivers lack this feature. */
  private static final String DAEMON = "daemon";

  /** The SDK distinguishes the kinds of errors. */
  private static final String ERRORS = "errors";

  /** Elements, register values and keys can be other kinds than strings. */
  private static final String ELEMENTS = "elements";

  /** The SDK supports watches. */
  private static final String WATCHES = "watches";

  /** The SDK supports delivery reports. */
  private static final String DELIVERIES = "deliveries";

  private static final String BATCHES = "batches";

  /** The SDK reads a set's elements and a map's keys by range. */
  private static final String SCANS = "scans";

  private static final String SCAN = "scan";

  /** The SDK supports expiry. */
  private static final String EXPIRY = "expiry";

  /** The SDK supports conditions, versions, {@code once} and locks. */
  private static final String CONDITIONS = "conditions";

  /** The member with which a write also sets a TTL. */
  private static final String LASTING = "lasting";

  /** The verbs for the expiry time of a CRDT or a whole object. */
  private static final Set<String> ENDS = Set.of(
      "expireAfter", "expireAt", "expireObject", "persist", "expiresAt", "ttl", "getAndRenew");

  /** The verbs whose value is a number of elements. */
  private static final Set<String> COUNTED = Set.of("top", "bottom", "first", "last", "latest");

  /** The members that are copied to the command. */
  private static final Set<String> PLAIN = Set.of(
      "do",
      "name",
      "object",
      "prefix",
      "times",
      "to",
      "maxLength",
      LASTING,
      "once",
      "lock",
      "lease",
      ScenarioRun.TO_NAME,
      ScenarioRun.REMEMBER);

  private static final int DELIVERY_TIMEOUT_MS = 10_000;

  /** The verbs that take a value. All others are given by {@code do}. */
  private static final Set<String> VERBS = Set.of(
      "add",
      "subtract",
      "remove",
      "assign",
      "contains",
      "set",
      "setDefault",
      "setDefaultAt",
      "increment",
      "insert",
      "update",
      "updateOrCreate",
      "transfer",
      "get",
      SCAN,
      "expireAfter",
      "expireAt",
      "expireObject",
      "getAndRenew",
      "addIfAbsent",
      "assignIfAbsent",
      "put",
      "score",
      "rank",
      "reverseRank",
      "pushBack",
      "pushFront",
      "append",
      "scanNames",
      "scanObjects",
      "requireEqual",
      "requireUnchanged",
      "acquire",
      "renew");

  private static final Map<String, Expectation.Kind> EXPECTED = Map.of(
      "gives",
      Expectation.Kind.GIVES,
      "is",
      Expectation.Kind.GIVES,
      "inOrder",
      Expectation.Kind.IN_ORDER,
      "between",
      Expectation.Kind.BETWEEN,
      "becomes",
      Expectation.Kind.BECOMES,
      "fails",
      Expectation.Kind.FAILS);

  private final ScenarioFile file;
  private final Set<String> needs = new TreeSet<>();
  private final Set<Instance> instances = EnumSet.noneOf(Instance.class);

  StepReader(ScenarioFile file) {
    this.file = file;
  }

  Set<String> needs() {
    return needs;
  }

  Set<Instance> instances() {
    return instances;
  }

  List<Step> steps(ConfigList list) {
    return list.stream().map(file::object).map(this::step).toList();
  }

  private Step step(ConfigObject step) {
    if (step.size() != 1) {
      throw file.wrong(
          step, "a step must have exactly one member: an instance that acts, or an event");
    }
    Map.Entry<String, ConfigValue> only = step.entrySet().iterator().next();
    String subject = only.getKey();
    Optional<Incident.Kind> kind = named(Incident.Kind.values(), subject);
    if (kind.isPresent()) {
      if (Set.of(Incident.Kind.CUT, Incident.Kind.SILENCE).contains(kind.get())) {
        needs.add(DAEMON);
      }
      Instance of = instance(step, String.valueOf(only.getValue().unwrapped()));
      return new Incident(file.where(step), file.text(step), kind.get(), of);
    }
    List<Instance> who =
        subject.equals(EVERYBODY) ? Instance.PAIR : List.of(instance(step, subject));
    instances.addAll(who);
    return ask(step, who, only.getValue());
  }

  private Instance instance(ConfigObject step, String label) {
    Instance instance = named(Instance.values(), label)
        .orElseThrow(() -> file.wrong(step, "unknown instance '" + label + "'"));
    instances.add(instance);
    if (instance == Instance.BESIDE) {
      needs.add(DAEMON);
    }
    return instance;
  }

  private Ask ask(ConfigObject step, List<Instance> who, ConfigValue what) {
    Map<String, Object> command = new TreeMap<>();
    Expectation expectation = Expectation.DONE;
    int breaks = 0;
    List<Step> meanwhile = List.of();
    if (what.valueType() == ConfigValueType.STRING) {
      command.put("do", what.unwrapped());
      return new Ask(
          file.where(step), file.text(step), who, command, expectation, breaks, meanwhile);
    }
    for (Map.Entry<String, ConfigValue> member : file.object(what).entrySet()) {
      String name = member.getKey();
      ConfigValue value = member.getValue();
      if (EXPECTED.containsKey(name)) {
        expectation = expectation(EXPECTED.get(name), value);
      } else if (name.equals("breaks")) {
        breaks = ((Number) value.unwrapped()).intValue();
        needs.add(DAEMON);
      } else if (name.equals("meanwhile")) {
        meanwhile = steps(file.list(value));
      } else {
        put(command, member);
      }
    }
    command.putIfAbsent("do", "read");
    if (expectation.kind() == Expectation.Kind.FAILS) {
      needs.add(ERRORS);
    }
    needFor(command);
    return new Ask(file.where(step), file.text(step), who, command, expectation, breaks, meanwhile);
  }

  private void put(Map<String, Object> command, Map.Entry<String, ConfigValue> member) {
    String name = member.getKey();
    ConfigValue value = member.getValue();
    if (name.equals(PublishedMap.TYPE)) {
      command.put("type", name);
      command.put("name", value.unwrapped());
    } else if (Protocol.TYPES.contains(name)) {
      needs.add(name);
      command.put("type", name);
      command.put("name", value.unwrapped());
    } else if (VERBS.contains(name) || COUNTED.contains(name)) {
      if (name.equals(SCAN)) {
        needs.add(SCANS);
      }
      command.put("do", name);
      command.put("value", value(value.unwrapped()));
    } else if (name.equals("at")) {
      command.put("at", file.list(value).stream().map(this::field).toList());
    } else if (Set.of("watch", "unwatch", ScenarioRun.TOLD).contains(name)) {
      needs.add(WATCHES);
      command.put("do", name);
      command.put("watch", value.unwrapped());
    } else if (name.equals("deliver")) {
      needs.add(DELIVERIES);
      command.put(name, Map.of("nodes", value.unwrapped(), "timeoutMs", DELIVERY_TIMEOUT_MS));
    } else if (name.equals("batch")) {
      needs.add(BATCHES);
      command.put("do", name);
      command.put("operations", file.list(value).stream().map(this::operation).toList());
    } else if (PLAIN.contains(name)) {
      command.put(name, value.unwrapped());
    } else {
      throw file.wrong(value, "unexpected member '" + name + "'");
    }
  }

  private Map<String, Object> operation(ConfigValue written) {
    Map<String, Object> operation = new TreeMap<>();
    file.object(written).entrySet().forEach(member -> put(operation, member));
    operation.putIfAbsent("do", "read");
    needFor(operation);
    return operation;
  }

  private void needFor(Map<String, Object> command) {
    boolean isAboutAnEnd = ENDS.contains(String.valueOf(command.get("do")));
    if (isAboutAnEnd || command.containsKey(LASTING)) {
      needs.add(EXPIRY);
    }
    String verb = String.valueOf(command.get("do"));
    if (verb.startsWith("require")
        || verb.equals("version")
        || command.containsKey("once")
        || command.containsKey("lock")) {
      needs.add(CONDITIONS);
    }
    if (!isAboutAnEnd && isMoreThanText(command)) {
      needs.add(ELEMENTS);
    }
  }

  /**
   * Returns whether a command has an element that is not a string. Amounts and flags are not
   * elements.
   */
  private static boolean isMoreThanText(Map<String, Object> command) {
    Object value = command.get("value");
    String type = String.valueOf(
        command.get("at") instanceof List<?> path
                && path.get(path.size() - 1) instanceof Map<?, ?> field
            ? field.get("type")
            : command.get("type"));
    if (SCAN.equals(command.get("do")) && value instanceof Map<?, ?> range) {
      return Stream.of("from", "until")
          .map(range::get)
          .anyMatch(bound -> bound != null && !(bound instanceof String));
    }
    if (COUNTED.contains(String.valueOf(command.get("do")))) {
      return false;
    }
    if (type.equals("SortedSet") && value instanceof List<?> scored) {
      return !(scored.get(0) instanceof String);
    }
    return value != null
        && !(value instanceof String)
        && !type.equals(PublishedMap.TYPE)
        && !type.endsWith("Counter")
        && !type.endsWith("Flag");
  }

  /**
   * Expands abbreviations: {@code {"$repeat": x, times: 1000}} for a long string, and
   * {@code {"$nested": x, times: 30}} for nested arrays.
   */
  private static Object value(Object written) {
    if (written instanceof List<?> items) {
      return items.stream().map(StepReader::value).toList();
    }
    if (!(written instanceof Map<?, ?> members)
        || !(members.get("times") instanceof Number times)) {
      return written;
    }
    if (members.get("$repeat") instanceof String text) {
      return text.repeat(times.intValue());
    }
    Object nested = members.get("$nested");
    for (int level = 0; nested != null && level < times.intValue(); level++) {
      nested = List.of(nested);
    }
    return nested == null ? written : nested;
  }

  /** Written as {@code {PNCounter: milk}}. */
  private Map<String, Object> field(ConfigValue value) {
    Map.Entry<String, ConfigValue> only =
        file.object(value).entrySet().iterator().next();
    if (!Protocol.TYPES.contains(only.getKey())) {
      throw file.wrong(value, "unknown type '" + only.getKey() + "'");
    }
    needs.add(only.getKey());
    Object key = only.getValue().unwrapped();
    if (!(key instanceof String)) {
      needs.add(ELEMENTS);
    }
    return Map.of("type", only.getKey(), "key", key);
  }

  /** {@code fails} takes the kind of the error, or the members that it must have. */
  private static Expectation expectation(Expectation.Kind kind, ConfigValue value) {
    Object wanted = value.valueType() == ConfigValueType.NULL ? null : value(value.unwrapped());
    boolean kindAlone = kind == Expectation.Kind.FAILS && wanted instanceof String;
    return new Expectation(kind, kindAlone ? Map.of("kind", wanted) : wanted);
  }

  private static <E extends Enum<E>> Optional<E> named(E[] values, String word) {
    return Arrays.stream(values)
        .filter(value -> value.name().toLowerCase(Locale.ROOT).equals(word))
        .findFirst();
  }
}
