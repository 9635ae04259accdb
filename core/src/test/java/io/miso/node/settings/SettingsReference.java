package io.miso.node.settings;

import static java.util.Comparator.comparingInt;
import static java.util.stream.Collectors.joining;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigValue;
import java.io.File;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Renders the manual's tables of variables, settings and limits from {@code reference.conf}. */
final class SettingsReference {
  private static final File SOURCE = new File("src/main/resources/reference.conf");

  /** The limits that a node enforces without counting refusals, and that {@link Limit} therefore lacks. */
  private static final Set<String> UNCOUNTED_LIMITS = Set.of(
      "redis.max-clients",
      "redis.client-buffer",
      "redis.total-buffer",
      "connections.idle-time",
      "connections.resets",
      "replication.window",
      "replication.batch-bytes",
      "replication.pending-bytes",
      "peers.max-known",
      "peers.max-disconnected");

  private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) ");
  private static final Pattern CHOICE = Pattern.compile("^ {3}(\\w+) ");
  private static final Pattern EXPLAINS_DEFAULT = Pattern.compile("^(If empty|Empty|\"auto\")");
  private static final Pattern TUNING_ADVICE = Pattern.compile(
      "(?i)\\btoo (low|high|few|short|long)\\b|^A (higher|larger|short) |^Data received from peers|docs/");

  private record Setting(String key, ConfigValue value) {
    List<String> variables() {
      return NodeEnvironment.variablesOf("miso." + key);
    }

    boolean isCountedLimit() {
      return Stream.of(Limit.values())
          .anyMatch(limit -> limit.documentedName().equals("miso." + key));
    }

    boolean isLimit() {
      return isCountedLimit() || UNCOUNTED_LIMITS.contains(key);
    }

    String defaultValue() {
      String text = value.render(ConfigRenderOptions.concise()).replace("\"", "");
      return text.isEmpty() || text.equals("[]")
          ? "empty"
          : quoted(text.replaceAll("[\\[\\]]", ""));
    }

    /** Returns the sentences of the comment. An indented list of choices is reduced to their names. */
    List<String> sentences() {
      StringBuilder text = new StringBuilder();
      List<String> choices = new ArrayList<>();
      for (String line : value.origin().comments()) {
        Matcher choice = CHOICE.matcher(line);
        if (choice.find()) {
          choices.add(quoted(choice.group(1)));
        } else if (!line.startsWith("  ") && !line.startsWith(" MISO_")) {
          text.append(line);
        }
      }
      String prose = text.toString().strip().replace("_", "\\_");
      if (!choices.isEmpty()) {
        prose = prose.replaceFirst(":", ": " + String.join(", ", choices) + ".");
      }
      return SENTENCE_END.splitAsStream(prose).toList();
    }

    /** Returns the first sentence, and those that explain the default. */
    String summary() {
      List<String> sentences = sentences();
      return Stream.concat(
              sentences.stream().limit(1),
              sentences.stream().skip(1).filter(EXPLAINS_DEFAULT.asPredicate()))
          .collect(joining(" "));
    }
  }

  private SettingsReference() {}

  /**
   * Returns a table.
   *
   * @param name {@code variables}, {@code settings}, or the sections whose limits are wanted, separated by spaces
   */
  static String table(String name) {
    return switch (name) {
      case "variables" ->
        table(
            "| Variable | Setting | Default | Meaning |\n|---|---|---|---|\n",
            setting -> !setting.variables().isEmpty(),
            setting -> List.of(
                setting.variables().stream().map(SettingsReference::quoted).collect(joining(", ")),
                quoted(setting.key()),
                setting.defaultValue(),
                setting.summary()));
      case "settings" ->
        table(
            "| Setting | Default | Meaning |\n|---|---|---|\n",
            setting -> setting.variables().isEmpty() && !setting.isLimit(),
            setting -> List.of(quoted(setting.key()), setting.defaultValue(), setting.summary()));
      default -> limits(List.of(name.split(" ", -1)));
    };
  }

  private static String limits(List<String> sections) {
    return table(
        "| Setting | Default | Meaning |\n|---|---|---|\n",
        setting -> setting.isLimit()
            && sections.stream().anyMatch(section -> setting.key().startsWith(section + ".")),
        setting -> List.of(
            quoted(setting.key()) + (setting.isCountedLimit() ? "" : " *"),
            setting.defaultValue(),
            setting.sentences().stream()
                .filter(TUNING_ADVICE.asPredicate().negate())
                .collect(joining(" "))));
  }

  private static String table(
      String header, Predicate<Setting> selected, Function<Setting, List<String>> cells) {
    Config miso = ConfigFactory.parseFile(SOURCE).getConfig("miso").withoutPath("dispatcher");
    // The entries omit empty objects.
    return Stream.concat(
            miso.entrySet().stream(),
            Stream.of(Map.entry("triggers.definitions", miso.getValue("triggers.definitions"))))
        .sorted(Map.Entry.comparingByValue(comparingInt(value -> value.origin().lineNumber())))
        .map(entry -> new Setting(entry.getKey(), entry.getValue()))
        .filter(selected)
        .map(setting -> "| " + String.join(" | ", cells.apply(setting)) + " |\n")
        .collect(joining("", header, ""));
  }

  private static String quoted(String text) {
    return "`" + text + "`";
  }
}
