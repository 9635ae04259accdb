package io.miso.redis.admin;

import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.context.RuntimeConfig;
import io.miso.redis.context.ServerContext;
import io.miso.redis.keyspace.Glob;
import io.miso.redis.keyspace.WorkingMemory;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** {@code CONFIG}. Each function has its own values, which the node stores. */
final class ConfigCommands {
  private static final int MAX_PATTERNS = 256;

  /** The maximum length of a value, and of a name that an error quotes. */
  private static final int MAX_BYTES = 256;

  private final ServerContext context;
  private final RuntimeConfig config;

  ConfigCommands(ServerContext context) {
    this.context = context;
    this.config = context.config();
  }

  void register(ServerGroup server) {
    server.add(
        "config|get",
        -3,
        this::get,
        "Returns the parameters that match patterns, with the values of the client's function.",
        Flag.NOSCRIPT);
    server.add(
        "config|set",
        -4,
        this::set,
        "Sets parameters for the client's function. They survive a restart.",
        Flag.NOSCRIPT);
    server.add(
        "config|resetstat",
        2,
        this::resetStatistics,
        "Sets the node's counters in INFO to zero. Needs an operator's token.",
        Flag.ADMIN,
        Flag.NOSCRIPT);
    server.add(
        "config|rewrite",
        2,
        call -> NodeCommands.save(call, context.node().databases()),
        "Waits until the parameters are on the node's disk. Fails if the node has no storage.",
        Flag.NOSCRIPT,
        Flag.NO_MULTI);
  }

  private Reply get(Call call) {
    if (call.size() - 2 > MAX_PATTERNS) {
      throw new RedisException("ERR too many patterns; the limit is " + MAX_PATTERNS);
    }
    WorkingMemory memory = call.workingMemory();
    List<Glob> patterns = new ArrayList<>();
    for (int i = 2; i < call.size(); i++) {
      Glob pattern = Glob.ignoringCase(call.arg(i));
      memory.reserve(1, pattern.heapBytes());
      patterns.add(pattern);
    }
    ReplyMap values = new ReplyMap();
    Stream.concat(config.names().stream(), Parameters.ALIASES.keySet().stream().sorted())
        .filter(name -> patterns.stream()
            .anyMatch(pattern -> pattern.matches(name.getBytes(StandardCharsets.ISO_8859_1))))
        .forEach(name -> values.put(name, config.get(call.client().function(), currentName(name))));
    return values.reply();
  }

  private Reply set(Call call) {
    if (call.size() % 2 != 0) {
      throw RedisException.syntax();
    }
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 2; i < call.size(); i += 2) {
      String name = currentName(call.option(i));
      if (!config.names().contains(name)) {
        throw new RedisException("ERR Unknown option or number of arguments for CONFIG SET - '"
            + call.text(i).substring(0, Math.min(MAX_BYTES, name.length())) + "'");
      }
      if (values.put(name, parse(name, call, i)) != null) {
        throw failure(call.text(i), "duplicate parameter");
      }
    }
    String function = call.client().function();
    int maxFunctions = context.node().settings().limits().functions();
    if (config.functions().size() >= maxFunctions && !config.functions().contains(function)) {
      String unused = config.functions().stream()
          .filter(other -> !context.node().hasFunction(other))
          .findAny()
          .orElseThrow(() -> failure(
              call.text(2),
              maxFunctions + " functions have changed parameters already (miso.limits.functions)"));
      call.afterCommit(() -> config.reset(unused));
    }
    call.afterCommit(
        () -> values.forEach((name, value) -> context.parameters().set(function, name, value)));
    return Reply.OK;
  }

  private String parse(String name, Call call, int position) {
    if (call.arg(position + 1).length > MAX_BYTES) {
      throw failure(call.text(position), "argument must be at most " + MAX_BYTES + " bytes long");
    }
    try {
      return config.parse(name, call.text(position + 1));
    } catch (RedisException e) {
      throw failure(call.text(position), String.valueOf(e.getMessage()).replaceFirst("^ERR ", ""));
    }
  }

  private Reply resetStatistics(Call call) {
    call.afterCommit(context.statistics()::reset);
    return Reply.OK;
  }

  private static String currentName(String name) {
    return Parameters.ALIASES.getOrDefault(name, name);
  }

  private static RedisException failure(String name, String reason) {
    return new RedisException(
        "ERR CONFIG SET failed (possibly related to argument '" + name + "') - " + reason);
  }
}
