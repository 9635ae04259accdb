package io.miso.redis.admin;

import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Generates {@code HELP} subcommands from the summaries in the table. */
final class HelpCommands {

  private HelpCommands() {}

  /** Adds {@code HELP} to each command that has subcommands, but not this one. */
  static void addMissing(CommandTable table) {
    for (CommandEntry entry : CommandEntry.index(table).values()) {
      String name = entry.name();
      if (!entry.subcommands().isEmpty() && table.get(name + "|help") == null) {
        table
            .group(entry.group())
            .add(
                name + "|help",
                2,
                KeySpec.NONE,
                call -> help(table, name),
                "Lists the subcommands.",
                "Uses no data.");
      }
    }
  }

  private static Reply help(CommandTable table, String name) {
    List<String> lines = new ArrayList<>();
    lines.add(name.toUpperCase(Locale.ROOT)
        + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:");
    for (Command command : table.all()) {
      if (command.name().startsWith(name + "|")) {
        lines.add(command.name().substring(name.length() + 1).toUpperCase(Locale.ROOT));
        lines.add("    " + command.summary());
      }
    }
    return new Reply.Array(lines.stream().map(Reply.Status::new).toList());
  }
}
