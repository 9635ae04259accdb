package io.miso.redis.command;

import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** All commands of the port. The table drives the dispatch, {@code COMMAND} and the command reference. */
public final class CommandTable {

  /** The {@link Command#merge} of a command that only reads. */
  public static final String READS_LOCALLY = "Reads this node's replica.";

  private final Map<String, Command> commands = new LinkedHashMap<>();

  /** Adds commands of one {@link Command#group}. */
  public final class Group {
    private final String group;

    private Group(String group) {
      this.group = group;
    }

    /** Adds a command that only reads. */
    public void read(
        String name,
        int arity,
        KeySpec keys,
        Command.Handler handler,
        String summary,
        Flag... flags) {
      add(name, arity, keys, handler, summary, READS_LOCALLY, with(Flag.READONLY, flags));
    }

    /** Adds a command that writes. */
    public void write(
        String name,
        int arity,
        KeySpec keys,
        Command.Handler handler,
        String summary,
        String merge,
        Flag... flags) {
      add(name, arity, keys, handler, summary, merge, with(Flag.WRITE, flags));
    }

    /** Adds a command with exactly these flags. See {@link Command} for the parameters. */
    public void add(
        String name,
        int arity,
        KeySpec keys,
        Command.Handler handler,
        String summary,
        String merge,
        Flag... flags) {
      Set<Flag> all = EnumSet.noneOf(Flag.class);
      all.addAll(List.of(flags));
      Command command = new Command(name, group, arity, all, keys, summary, merge, handler);
      if (commands.putIfAbsent(name, command) != null) {
        throw new IllegalArgumentException("the command " + name + " is defined twice");
      }
    }
  }

  private static Flag[] with(Flag first, Flag... others) {
    return EnumSet.of(first, others).toArray(Flag[]::new);
  }

  public Group group(String name) {
    return new Group(name);
  }

  /** Returns the command with a lower-case name, or null. */
  public @Nullable Command get(String name) {
    return commands.get(name);
  }

  /** Returns all commands and subcommands, in the order of their definition. */
  public Collection<Command> all() {
    return Collections.unmodifiableCollection(commands.values());
  }
}
