package io.miso.redis.admin;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** {@code COMMAND} and its subcommands, which describe the command table. */
final class CommandCommands {

  /** The maximum number of names in one request. Each can ask for a reply of some kilobytes. */
  private static final int MAX_NAMES = 1000;

  private final CommandTable table;
  private @Nullable Map<String, CommandEntry> index;

  CommandCommands(CommandTable table) {
    this.table = table;
  }

  void register() {
    ServerGroup server = new ServerGroup(table);
    server.add(
        "command", -1, this::info, "Returns the arity, flags and key positions of all commands.");
    server.add(
        "command|count", 2, call -> Reply.of(commands().size()), "Returns the number of commands.");
    server.add(
        "command|info",
        -2,
        this::info,
        "Returns the arity, flags and key positions of the named commands, or of all.");
    server.add(
        "command|docs", -2, this::docs, "Returns the summaries of the named commands, or of all.");
    server.add(
        "command|list",
        -2,
        this::list,
        "Returns the names of all commands, or of those that match a filter.");
    server.add(
        "command|getkeys",
        -3,
        call -> keys(call, false),
        "Returns the keys among the arguments of a command.");
    server.add(
        "command|getkeysandflags",
        -3,
        call -> keys(call, true),
        "Returns the keys among the arguments of a command, and whether it can write.");
  }

  /** Builds the index at the first use, when all commands have been registered. */
  private Map<String, CommandEntry> index() {
    if (index == null) {
      index = CommandEntry.index(table);
    }
    return index;
  }

  private List<String> commands() {
    return index().values().stream()
        .filter(entry -> !entry.isSubcommand())
        .map(CommandEntry::name)
        .toList();
  }

  /** Returns the names among a call's arguments, or those of all commands if there are none. */
  private List<String> requested(Call call) {
    if (call.size() - 2 > MAX_NAMES) {
      throw new RedisException("ERR too many command names; the limit is " + MAX_NAMES);
    }
    return call.size() <= 2
        ? commands()
        : IntStream.range(2, call.size()).mapToObj(call::option).toList();
  }

  private Reply info(Call call) {
    return new Reply.Array(requested(call).stream()
        .map(index()::get)
        .map(entry -> entry == null ? Reply.NULL : entry.info())
        .toList());
  }

  private Reply docs(Call call) {
    ReplyMap docs = new ReplyMap();
    for (String name : requested(call)) {
      CommandEntry entry = index().get(name);
      if (entry != null) {
        docs.put(name, entry.docs());
      }
    }
    return docs.reply();
  }

  private Reply list(Call call) {
    return new Reply.Array(index().values().stream()
        .filter(filter(call))
        .map(entry -> Reply.text(entry.name()))
        .toList());
  }

  private static Predicate<CommandEntry> filter(Call call) {
    if (call.size() == 2) {
      return entry -> true;
    }
    if (call.size() != 5 || !call.option(2).equals("filterby")) {
      throw RedisException.syntax();
    }
    return switch (call.option(3)) {
      case "module" -> entry -> false;
      case "aclcat" -> {
        String category = call.option(4);
        yield entry -> entry.categories().contains(category);
      }
      case "pattern" -> {
        Glob pattern = Glob.ignoringCase(call.arg(4));
        yield entry -> pattern.matches(entry.name().getBytes(StandardCharsets.ISO_8859_1));
      }
      default -> throw RedisException.syntax();
    };
  }

  private Reply keys(Call call, boolean withFlags) {
    CommandEntry entry = index().get(call.option(2));
    if (entry != null && !entry.subcommands().isEmpty() && call.size() > 3) {
      entry = index().get(entry.name() + "|" + call.option(3));
    }
    if (entry == null) {
      throw new RedisException("ERR Invalid command specified");
    }
    Command command = entry.command();
    if (command == null || (command.keys().first() == 0 && command.keys().movable() == null)) {
      throw new RedisException("ERR The command has no key arguments");
    }
    byte[][] args = Arrays.copyOfRange(call.args(), 2, call.size());
    if (!command.accepts(args.length)) {
      throw new RedisException("ERR Invalid number of arguments specified for command");
    }
    List<Integer> positions = command.keys().positions(args);
    if (positions.isEmpty() && !command.group().equals("scripting")) {
      throw new RedisException("ERR Invalid arguments specified for command");
    }
    Reply flags = entry.keyFlags();
    return new Reply.Array(positions.stream()
        .map(position -> Reply.bulk(args[position]))
        .map(key -> withFlags ? Reply.array(key, flags) : key)
        .toList());
  }
}
