package io.miso.redis.admin;

import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.Flag;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command as {@code COMMAND} describes it.
 *
 * @param command null for a name such as {@code config}, which only has subcommands
 */
record CommandEntry(String name, @Nullable Command command, List<CommandEntry> subcommands) {

  private static final Map<String, String> CATEGORY_OF_GROUP = Map.of(
      "generic", "keyspace",
      "sorted-set", "sortedset",
      "transactions", "transaction");

  private static final Set<Flag> REPORTED = Set.of(
      Flag.WRITE,
      Flag.READONLY,
      Flag.DENYOOM,
      Flag.ADMIN,
      Flag.PUBSUB,
      Flag.NOSCRIPT,
      Flag.BLOCKING,
      Flag.FAST,
      Flag.NO_AUTH,
      Flag.NO_MULTI);

  /** Returns the entries of all commands and subcommands, sorted by name. */
  static Map<String, CommandEntry> index(CommandTable table) {
    Map<String, CommandEntry> all = new TreeMap<>();
    Map<String, List<CommandEntry>> containers = new LinkedHashMap<>();
    for (Command command : table.all()) {
      CommandEntry entry = new CommandEntry(command.name(), command, List.of());
      all.put(entry.name, entry);
      if (entry.isSubcommand()) {
        containers
            .computeIfAbsent(
                entry.name.substring(0, entry.name.indexOf('|')), any -> new ArrayList<>())
            .add(entry);
      }
    }
    containers.forEach(
        (name, members) -> all.put(name, new CommandEntry(name, table.get(name), members)));
    return all;
  }

  boolean isSubcommand() {
    return name.indexOf('|') >= 0;
  }

  /** Returns the reply of {@code COMMAND INFO}, which has ten elements since Redis 7. */
  Reply info() {
    KeySpec keys = command == null ? KeySpec.NONE : command.keys();
    return Reply.array(
        Reply.text(name),
        Reply.of(command == null ? -2 : command.arity()),
        statuses(flags()),
        Reply.of(keys.first()),
        Reply.of(keys.last()),
        Reply.of(keys.step()),
        statuses(categories().stream().map(category -> "@" + category)),
        new Reply.Members(List.of()),
        new Reply.Members(keySpecifications(keys)),
        new Reply.Array(subcommands.stream().map(CommandEntry::info).toList()));
  }

  /** Returns the reply of {@code COMMAND DOCS}. */
  Reply docs() {
    ReplyMap docs = new ReplyMap()
        .put(
            "summary",
            command == null
                ? "Groups the subcommands of " + name.toUpperCase(Locale.ROOT) + "."
                : command.summary())
        .put("group", group());
    if (!subcommands.isEmpty()) {
      ReplyMap members = new ReplyMap();
      subcommands.forEach(member -> members.put(member.name, member.docs()));
      docs.put("subcommands", members.reply());
    } else if (command != null) {
      docs.put("arguments", new Reply.Array(arguments(command)));
    }
    return docs.reply();
  }

  /** Returns the ACL categories, without their {@code @}. */
  List<String> categories() {
    List<String> categories = new ArrayList<>();
    if (has(Flag.WRITE) || has(Flag.READONLY)) {
      categories.add(has(Flag.WRITE) ? "write" : "read");
    }
    if (command != null && !Set.of("server", "cluster").contains(command.group())) {
      categories.add(CATEGORY_OF_GROUP.getOrDefault(command.group(), command.group()));
    }
    if (has(Flag.ADMIN)) {
      categories.addAll(List.of("admin", "dangerous"));
    }
    categories.add(has(Flag.FAST) ? "fast" : "slow");
    if (has(Flag.BLOCKING)) {
      categories.add("blocking");
    }
    return categories;
  }

  /** Returns how the command uses its keys. The table does not distinguish between the keys of one command. */
  Reply keyFlags() {
    return statuses(
        has(Flag.READONLY) ? Stream.of("RO", "access") : Stream.of("RW", "access", "update"));
  }

  String group() {
    return command == null ? subcommands.get(0).group() : command.group();
  }

  private boolean has(Flag flag) {
    return command != null && command.has(flag);
  }

  private Stream<String> flags() {
    if (command == null) {
      return Stream.empty();
    }
    return Stream.concat(
        command.flags().stream()
            .filter(REPORTED::contains)
            .map(flag -> flag.name().toLowerCase(Locale.ROOT)),
        command.keys().movable() == null ? Stream.empty() : Stream.of("movablekeys"));
  }

  /** Describes the keys with fixed positions. For the others, the type {@code unknown} refers clients to {@code COMMAND GETKEYS}. */
  private List<Reply> keySpecifications(KeySpec keys) {
    List<Reply> specifications = new ArrayList<>();
    if (keys.first() > 0) {
      specifications.add(keySpecification(
          step("index", new ReplyMap().put("index", keys.first())),
          step(
              "range",
              new ReplyMap()
                  .put("lastkey", keys.last() < 0 ? keys.last() : keys.last() - keys.first())
                  .put("keystep", keys.step())
                  .put("limit", 0))));
    }
    if (keys.movable() != null) {
      Reply unknown = step("unknown", new ReplyMap());
      specifications.add(keySpecification(unknown, unknown));
    }
    return specifications;
  }

  private Reply keySpecification(Reply beginSearch, Reply findKeys) {
    return new ReplyMap()
        .put("flags", keyFlags())
        .put("begin_search", beginSearch)
        .put("find_keys", findKeys)
        .reply();
  }

  private static Reply step(String type, ReplyMap specification) {
    return new ReplyMap().put("type", type).put("spec", specification.reply()).reply();
  }

  /** Describes the arguments as far as the arity and the key positions define them. */
  private List<Reply> arguments(Command described) {
    int required = Math.abs(described.arity());
    KeySpec keys = described.keys();
    List<Integer> keyPositions =
        KeySpec.range(keys.first(), keys.last(), keys.step()).positions(new byte[required][]);
    List<Reply> arguments = new ArrayList<>();
    for (int position = isSubcommand() ? 2 : 1; position < required; position++) {
      arguments.add(
          keyPositions.contains(position)
              ? argument("key", "key").put("key_spec_index", 0).reply()
              : argument("arg", "string").reply());
    }
    if (described.arity() < 0) {
      arguments.add(argument("arg", "string")
          .put("flags", statuses(Stream.of("optional", "multiple")))
          .reply());
    }
    return arguments;
  }

  private static ReplyMap argument(String name, String type) {
    return new ReplyMap().put("name", name).put("type", type).put("display_text", name);
  }

  private static Reply statuses(Stream<String> words) {
    return new Reply.Members(words.map(Reply.Status::new).toList());
  }
}
