package io.miso.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the likely typing errors with which a node still starts, because earlier releases did: unknown names, and durations without a unit. */
public final class SettingsReview {
  private static final Pattern DURATION =
      Pattern.compile("[0-9.]+ *(ms|s|m|h|d|(second|minute|hour|day)s?)");
  private static final Pattern BARE_NUMBER = Pattern.compile("0*[1-9][0-9.]*|0*\\.[0-9]+");

  /** The durations whose default is a word, or that have no default. */
  private static final Pattern OTHER_DURATIONS = Pattern.compile(
      "miso\\.(engine\\.warm-up|functions\\.evict-after|connections\\.idle-time|replication\\.intervals\\..+|triggers\\.definitions\\..+\\.timeout)");

  /** Akka reads the dispatcher, and the daemon the queue. */
  private static final Set<String> READ_ELSEWHERE = Set.of("miso.dispatcher", "miso.log-queue");

  /** The sections in which the user chooses the keys. */
  private static final Pattern OPEN_SECTIONS =
      Pattern.compile("miso\\.(replication\\.intervals|triggers\\.definitions)\\..+");

  private static final Pattern QUOTABLE = Pattern.compile("(?:(?!whsec_)[\\w.-]){0,80}");

  /** The default of each setting and section, by its full key. */
  private final Map<String, ConfigValue> defaults = new TreeMap<>();

  private final List<String> warnings = new ArrayList<>();

  private SettingsReview() {
    // Unlike the library's defaultReference, this has no system properties.
    addDefaults(
        "miso",
        ConfigFactory.parseResources(SettingsReview.class.getClassLoader(), "reference.conf")
            .root()
            .get("miso"));
  }

  /** Returns one line for each finding in the variables and in the resolved configuration. The lines quote no value other than a number. */
  public static List<String> warnings(NodeEnvironment environment, Config root) {
    SettingsReview review = new SettingsReview();
    for (String name : environment.unknown()) {
      review.warnings.add("ignoring unknown variable " + name + "; did you mean "
          + NearestName.of(name, NodeEnvironment.knownVariables()) + "?");
    }
    if (review.defaults.containsKey("miso.grpc")) {
      review.check("miso", root.getValue("miso"));
    }
    return List.copyOf(review.warnings);
  }

  /** Returns the start of a key that is safe to print. If the "=" is missing, the parser takes a secret for a part of its key. */
  static String quotable(String key) {
    Matcher start = QUOTABLE.matcher(key);
    return start.lookingAt() && start.end() < key.length() ? start.group() + "..." : key;
  }

  /** Returns true for a number above zero without a unit, which the library reads as milliseconds. */
  static boolean lacksUnit(ConfigValue duration) {
    return BARE_NUMBER.matcher(String.valueOf(duration.unwrapped()).strip()).matches();
  }

  private void addDefaults(String key, @Nullable ConfigValue value) {
    if (value != null) {
      defaults.put(key, value);
    }
    if (value instanceof ConfigObject section) {
      section.forEach((name, child) -> addDefaults(key + "." + name, child));
    }
  }

  private void check(String key, ConfigValue value) {
    if (READ_ELSEWHERE.contains(key) || isOtherProperty(key)) {
      return;
    }
    String current = RenamedSettings.currentKey(key);
    ConfigValue standard = defaults.get(current);
    if (standard == null && !OPEN_SECTIONS.matcher(key).matches()) {
      warnings.add("ignoring unknown setting " + quotable(key) + " ("
          + value.origin().description() + "); did you mean " + nearest(key) + "?");
    } else if (value instanceof ConfigObject section) {
      // Properties write a list as an object with numbered keys.
      if (standard == null || standard instanceof ConfigObject) {
        new TreeMap<>(section).forEach((name, child) -> check(key + "." + name, child));
      }
    } else if (lacksUnit(value) && isDuration(current, standard)) {
      warnings.add(String.format(
          "%s (%s) has no unit, so it means %3$s milliseconds; write %3$sms or %3$ss",
          quotable(key), value.origin().description(), value.unwrapped()));
    }
  }

  /** The launcher and applications have system properties of their own that start with {@code miso}. Only one that resembles a setting is suspect. */
  private boolean isOtherProperty(String key) {
    return key.matches("miso\\.\\w[\\w-]*")
        && ConfigFactory.systemProperties().hasPath(key)
        && defaults.keySet().stream().noneMatch(known -> NearestName.editDistance(key, known) <= 2);
  }

  private static boolean isDuration(String key, @Nullable ConfigValue standard) {
    return OTHER_DURATIONS.matcher(key).matches()
        || (standard != null
            && DURATION.matcher(String.valueOf(standard.unwrapped())).matches());
  }

  /** Prefers a setting of the same name in another section. */
  private String nearest(String key) {
    String name = key.substring(key.lastIndexOf('.'));
    List<String> elsewhere =
        defaults.keySet().stream().filter(known -> known.endsWith(name)).toList();
    return NearestName.of(key, elsewhere.isEmpty() ? defaults.keySet() : elsewhere);
  }
}
