package io.miso.redis.admin;

import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Generates the manual's command reference from the table. */
final class CommandReference {
  private static final String INTRODUCTION = """
      # Redis commands

      <!-- Generated from the command table. CommandReferenceTest says how to regenerate this file. -->

      The [Redis port](redis.md) has these commands. Any other command fails with `ERR unknown command`. Arguments and replies are those of Valkey 8, except for the
      [known differences](redis-compatibility.md). Commands that have subcommands also have `HELP`.

      A text in italics says what commands do if other nodes write at the same time, or during a network partition. `COMMAND DOCS` returns a summary of each command.
      """;

  /** The groups with their headings, in the order of the page. */
  private static final List<Map.Entry<String, String>> GROUPS = List.of(
      Map.entry("generic", "Keys"),
      Map.entry("string", "Strings"),
      Map.entry("bitmap", "Bitmaps"),
      Map.entry("hash", "Hashes"),
      Map.entry("set", "Sets"),
      Map.entry("sorted-set", "Sorted sets"),
      Map.entry("geo", "Geo"),
      Map.entry("list", "Lists"),
      Map.entry("hyperloglog", "HyperLogLog"),
      Map.entry("stream", "Streams"),
      Map.entry("pubsub", "Pub/sub"),
      Map.entry("transactions", "Transactions"),
      Map.entry("scripting", "Scripts and functions"),
      Map.entry("connection", "Connections"),
      Map.entry("server", "Server"));

  private static final Pattern SPECIFIC_TO_MISO =
      Pattern.compile("MISO|because|evicted|peers|node|function's|Sets a flag");

  private CommandReference() {}

  static String of(CommandTable table) {
    Map<String, List<Command>> byGroup = table.all().stream()
        .filter(command -> !command.name().endsWith("|help"))
        .sorted(Comparator.comparing(CommandReference::name))
        .collect(Collectors.groupingBy(command -> heading(command.group())));
    StringBuilder page = new StringBuilder(INTRODUCTION);
    for (Map.Entry<String, String> group : GROUPS) {
      page.append("\n## ").append(group.getValue()).append("\n\n");
      appendByMergeRule(page, byGroup.getOrDefault(group.getValue(), List.of()));
    }
    return page.toString();
  }

  private static void appendByMergeRule(StringBuilder page, List<Command> commands) {
    Map<String, List<Command>> byRule = commands.stream()
        .collect(Collectors.groupingBy(Command::merge, LinkedHashMap::new, Collectors.toList()));
    byRule.forEach((rule, ofRule) -> {
      String names = ofRule.stream()
          .filter(command -> !needsSummary(command))
          .map(command -> "`" + name(command) + "`")
          .collect(Collectors.joining(", "));
      page.append("- %s*%s*\n".formatted(names.isEmpty() ? "" : names + ": ", escape(rule)));
      for (Command command : ofRule) {
        if (needsSummary(command)) {
          page.append("  - `%s`: %s\n".formatted(name(command), escape(command.summary())));
        }
      }
    });
  }

  /** Returns true if Valkey's documentation may not describe what the command does here. */
  private static boolean needsSummary(Command command) {
    return command.group().equals("server")
        || SPECIFIC_TO_MISO.matcher(command.summary()).find();
  }

  private static String heading(String group) {
    return GROUPS.stream()
        .filter(known -> known.getKey().equals(group))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException("the reference has no heading for the group " + group))
        .getValue();
  }

  private static String name(Command command) {
    return command.name().replace('|', ' ').toUpperCase(Locale.ROOT);
  }

  private static String escape(String text) {
    return text.replaceAll("[*<]", "\\\\$0");
  }
}
