package io.miso.redis.admin;

import io.miso.redis.command.Call;
import io.miso.redis.command.Client;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import io.miso.redis.context.RuntimeConfig;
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
import java.util.Set;

/** {@code SLOWLOG}. Each function has its own log, which exists while its threshold is not negative. */
final class SlowLog {
  static final String THRESHOLD = "slowlog-log-slower-than";

  private static final String LENGTH = "slowlog-max-len";
  private static final int MAX_LENGTH = 1024;
  private static final int MAX_ARGUMENTS = 32;
  private static final int MAX_ARGUMENT_BYTES = 128;
  private static final int DEFAULT_COUNT = 10;

  /** The limit for all logs together. Beyond it, the largest log loses its oldest entries. */
  static final long MAX_BYTES = Runtime.getRuntime().maxMemory() / 64;

  /** The arguments of these commands can contain a password. */
  private static final Set<String> SECRET = Set.of("auth", "hello", "config|set");

  private final class Log {
    /** The newest entry is the first. */
    private final Deque<Reply> entries = new ArrayDeque<>();

    private long thresholdMicros;
    private long nextId;
    private long bytes;

    private void add(Reply entry) {
      entries.addFirst(entry);
      account(ReplySizes.of(entry, Long.MAX_VALUE));
    }

    private void trim(int length) {
      while (entries.size() > length) {
        account(-ReplySizes.of(entries.removeLast(), Long.MAX_VALUE));
      }
    }

    private void account(long growth) {
      bytes += growth;
      totalBytes += growth;
    }
  }

  private final RuntimeConfig config;
  private final Map<String, Log> logs = new HashMap<>();
  private long totalBytes;

  SlowLog(RuntimeConfig config) {
    this.config = config;
  }

  void register(ServerGroup server) {
    config.define(THRESHOLD, "-1", ValueSyntax.integer(-1, Long.MAX_VALUE));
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

  boolean wants(Client client, long micros) {
    Log log = logs.get(client.function());
    return log != null && micros >= log.thresholdMicros;
  }

  void add(Client client, Command command, byte[][] args, long micros, long nowMs) {
    Log log = logs.get(client.function());
    if (log == null) {
      return;
    }
    log.add(Reply.array(
        Reply.of(log.nextId++),
        Reply.of(nowMs / 1000),
        Reply.of(micros),
        excerpt(args, SECRET.contains(command.name())),
        Reply.text(client.address()),
        Reply.text(cut(client.name().getBytes(StandardCharsets.ISO_8859_1)))));
    log.trim(Integer.parseInt(config.get(client.function(), LENGTH)));
    while (totalBytes > MAX_BYTES) {
      Log largest = Collections.max(logs.values(), Comparator.comparingLong(each -> each.bytes));
      largest.trim(largest.entries.size() - 1);
    }
  }

  private void clear(String function) {
    Log log = logs.get(function);
    if (log != null) {
      log.trim(0);
    }
  }

  private void setThreshold(String function, long micros) {
    if (micros < 0) {
      clear(function);
      logs.remove(function);
    } else {
      logs.computeIfAbsent(function, absent -> new Log()).thresholdMicros = micros;
    }
  }

  private Deque<Reply> entries(Call call) {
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
    return new Reply.Array(
        entries(call).stream().limit(count < 0 ? MAX_LENGTH : count).toList());
  }

  private Reply reset(Call call) {
    String function = call.client().function();
    call.afterCommit(() -> clear(function));
    return Reply.OK;
  }

  private static Reply excerpt(byte[][] args, boolean isSecret) {
    int shown = args.length > MAX_ARGUMENTS ? MAX_ARGUMENTS - 1 : args.length;
    List<Reply> excerpt = new ArrayList<>();
    for (int i = 0; i < shown; i++) {
      excerpt.add(Reply.text(isSecret && i > 0 ? "(redacted)" : cut(args[i])));
    }
    if (shown < args.length) {
      excerpt.add(Reply.text("... (" + (args.length - shown) + " more arguments)"));
    }
    return new Reply.Array(excerpt);
  }

  private static String cut(byte[] bytes) {
    int shown = Math.min(bytes.length, MAX_ARGUMENT_BYTES);
    String text = new String(bytes, 0, shown, StandardCharsets.ISO_8859_1);
    return shown == bytes.length ? text : text + "... (" + (bytes.length - shown) + " more bytes)";
  }
}
