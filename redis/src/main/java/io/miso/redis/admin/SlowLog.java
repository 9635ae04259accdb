package io.miso.redis.admin;

import io.miso.node.identity.NodeClock;
import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import io.miso.redis.context.Activity.SlowCommand;
import io.miso.redis.context.CommandListener;
import io.miso.redis.context.RuntimeConfig;
import io.miso.redis.context.ValueSyntax;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplySizes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** {@code SLOWLOG}. Each function has its own log. */
final class SlowLog implements CommandListener {
  private static final String THRESHOLD = "slowlog-log-slower-than";
  private static final long DEFAULT_THRESHOLD_MICROS = 10_000;

  private static final String LENGTH = "slowlog-max-len";
  private static final int MAX_LENGTH = 1024;
  private static final int MAX_ARGUMENTS = 32;
  private static final int MAX_ARGUMENT_BYTES = 128;
  private static final int DEFAULT_COUNT = 10;

  /** The limit for all logs together. Beyond it, the largest log loses its oldest entries. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

  private final class Log {
    /** The newest entry is the first. */
    private final Deque<SlowCommand> entries = new ArrayDeque<>();

    private long bytes;

    private void add(SlowCommand entry) {
      entries.addFirst(entry);
      account(size(entry));
    }

    private void trim(int length) {
      while (entries.size() > length) {
        account(-size(entries.removeLast()));
      }
    }

    private void account(long growth) {
      bytes += growth;
      totalBytes += growth;
    }
  }

  private final RuntimeConfig config;
  /** The logs that have entries, by function. */
  private final Map<String, Log> logs = new HashMap<>();

  /** The thresholds that differ from the default, by function. */
  private final Map<String, Long> thresholds = new HashMap<>();

  private long nextId;
  private long totalBytes;

  SlowLog(RuntimeConfig config) {
    this.config = config;
  }

  void register(ServerGroup server) {
    config.define(
        THRESHOLD,
        Long.toString(DEFAULT_THRESHOLD_MICROS),
        ValueSyntax.integer(-1, Long.MAX_VALUE));
    config.define(LENGTH, "128", ValueSyntax.integer(0, MAX_LENGTH));
    config.observe(THRESHOLD, (function, value) -> setThreshold(function, Long.parseLong(value)));
    server.add(
        "slowlog|get",
        -2,
        this::get,
        "Returns the slow commands of the client's function, newest first.",
        Flag.NOSCRIPT);
    server.add(
        "slowlog|len",
        2,
        call -> Reply.of(entries(call).size()),
        "Returns the length of the slow log.",
        Flag.NOSCRIPT);
    server.add("slowlog|reset", 2, this::reset, "Empties the slow log.", Flag.NOSCRIPT);
  }

  @Override
  public void executed(Client client, Command command, byte[][] args, long micros) {
    Long changed = thresholds.get(client.function());
    long threshold = changed == null ? DEFAULT_THRESHOLD_MICROS : changed;
    if (threshold >= 0 && micros >= threshold) {
      add(client, command, args, micros);
    }
  }

  private void add(Client client, Command command, byte[][] args, long micros) {
    String function = client.function();
    logs.computeIfAbsent(function, absent -> new Log())
        .add(new SlowCommand(
            nextId++,
            NodeClock.system().millis() / 1000,
            micros,
            excerpt(command, args),
            client.address(),
            cut(client.name().getBytes(StandardCharsets.ISO_8859_1))));
    trim(function, Integer.parseInt(config.get(function, LENGTH)));
    while (totalBytes > MAX_BYTES) {
      Map.Entry<String, Log> largest =
          Collections.max(logs.entrySet(), Comparator.comparingLong(each -> each.getValue().bytes));
      trim(largest.getKey(), largest.getValue().entries.size() - 1);
    }
  }

  @Override
  public List<SlowCommand> slowCommands(String function, int most) {
    Log log = logs.get(function);
    return log == null ? List.of() : log.entries.stream().limit(most).toList();
  }

  private static Reply reply(SlowCommand entry) {
    return Reply.array(
        Reply.of(entry.id()),
        Reply.of(entry.atSeconds()),
        Reply.of(entry.micros()),
        new Reply.Array(entry.arguments().stream().map(Reply::text).toList()),
        Reply.text(entry.address()),
        Reply.text(entry.name()));
  }

  private static long size(SlowCommand entry) {
    return ReplySizes.of(reply(entry), Long.MAX_VALUE);
  }

  private void trim(String function, int length) {
    logs.computeIfPresent(function, (same, log) -> {
      log.trim(length);
      return log.entries.isEmpty() ? null : log;
    });
  }

  private void setThreshold(String function, long micros) {
    if (micros == DEFAULT_THRESHOLD_MICROS) {
      thresholds.remove(function);
    } else {
      thresholds.put(function, micros);
    }
    if (micros < 0) {
      trim(function, 0);
    }
  }

  private Deque<SlowCommand> entries(Call call) {
    Log log = logs.get(call.client().function());
    return log == null ? new ArrayDeque<>() : log.entries;
  }

  private Reply get(Call call) {
    if (call.size() > 3) {
      return new Reply.Failure(
          "ERR unknown subcommand or wrong number of arguments for 'get'. Try SLOWLOG HELP.");
    }
    long count = call.size() == 2
        ? DEFAULT_COUNT
        : call.integer(2, -1, Long.MAX_VALUE, "ERR count should be greater than or equal to -1");
    return new Reply.Array(entries(call).stream()
        .limit(count < 0 ? MAX_LENGTH : count)
        .map(SlowLog::reply)
        .toList());
  }

  private Reply reset(Call call) {
    String function = call.client().function();
    call.afterCommit(() -> trim(function, 0));
    return Reply.OK;
  }

  private static List<String> excerpt(Command command, byte[][] args) {
    int shown = args.length > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : args.length;
    List<String> excerpt = new ArrayList<>();
    for (int i = 0; i < shown; i++) {
      excerpt.add(command.isSecret(i) ? "(redacted)" : cut(args[i]));
    }
    if (shown < args.length) {
      excerpt.add("... (" + (args.length - shown) + " more arguments)");
    }
    return List.copyOf(excerpt);
  }

  private static String cut(byte[] bytes) {
    int shown = Math.min(bytes.length, MAX_ARGUMENT_BYTES);
    String text = new String(bytes, 0, shown, StandardCharsets.ISO_8859_1);
    return shown == bytes.length ? text : text + "... (" + (bytes.length - shown) + " more bytes)";
  }
}
