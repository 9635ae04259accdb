package io.miso.redis.admin;

import static io.miso.redis.context.ValueSyntax.integer;
import static io.miso.redis.context.ValueSyntax.oneOf;
import static io.miso.redis.context.ValueSyntax.size;
import static io.miso.redis.context.ValueSyntax.yesOrNo;

import io.miso.node.operation.ObjectKey;
import io.miso.redis.context.RuntimeConfig;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Defines the parameters of Valkey that no other part of the server implements. */
final class Parameters {

  /** Former names, each with the current one. */
  static final Map<String, String> ALIASES = Map.of(
      "hash-max-ziplist-entries", "hash-max-listpack-entries",
      "hash-max-ziplist-value", "hash-max-listpack-value",
      "list-max-ziplist-size", "list-max-listpack-size",
      "zset-max-ziplist-entries", "zset-max-listpack-entries",
      "zset-max-ziplist-value", "zset-max-listpack-value",
      "lua-time-limit", "busy-reply-threshold",
      "min-slaves-to-write", "min-replicas-to-write",
      "slave-read-only", "replica-read-only",
      "slave-serve-stale-data", "replica-serve-stale-data");

  private static final long MIN_BULK_LIMIT = 1 << 20;

  private final RuntimeConfig config;

  private Parameters(RuntimeConfig config) {
    this.config = config;
  }

  static void define(ServerContext context) {
    Parameters parameters = new Parameters(context.config());
    parameters.defineEncodings();
    parameters.defineTuning();
    parameters.defineUnsupported();
    // Valkey's default equals the time limit of a script, which would leave no time to kill it.
    context.config().define("busy-reply-threshold", "2000", integer(0, Long.MAX_VALUE));
    context.onStart(() -> parameters.defineSettings(context));
  }

  private void defineEncodings() {
    UnaryOperator<String> count = integer(0, Long.MAX_VALUE);
    config.define("hash-max-listpack-entries", "512", count);
    config.define("hash-max-listpack-value", "64", size());
    config.define("list-max-listpack-size", "-2", integer(Integer.MIN_VALUE, Integer.MAX_VALUE));
    config.define("list-compress-depth", "0", integer(0, Integer.MAX_VALUE));
    config.define("set-max-intset-entries", "512", count);
    config.define("set-max-listpack-entries", "128", count);
    config.define("set-max-listpack-value", "64", count);
    config.define("zset-max-listpack-entries", "128", count);
    config.define("zset-max-listpack-value", "64", size());
    config.define("hll-sparse-max-bytes", "3000", size());
    config.define("stream-node-max-entries", "100", count);
    config.define("stream-node-max-bytes", "4096", size());
  }

  /** These change only Valkey's speed or memory use, or apply only to features that MISO does not have. */
  private void defineTuning() {
    UnaryOperator<String> count = integer(0, Integer.MAX_VALUE);
    for (String name : List.of(
        "activerehashing",
        "dynamic-hz",
        "latency-tracking",
        "lazyfree-lazy-eviction",
        "lazyfree-lazy-expire",
        "lazyfree-lazy-server-del",
        "lazyfree-lazy-user-del",
        "lazyfree-lazy-user-flush",
        "rdbcompression",
        "replica-read-only",
        "replica-serve-stale-data")) {
      config.define(name, "yes", yesOrNo());
    }
    config.define("activedefrag", "no", yesOrNo());
    config.define("active-expire-effort", "1", integer(1, 10));
    config.define("hz", "10", count);
    config.define("lfu-decay-time", "1", count);
    config.define("lfu-log-factor", "10", count);
    config.define("maxmemory-samples", "5", integer(1, 64));
    config.define("tcp-keepalive", "300", count);
    config.define("repl-backlog-size", "10485760", size());
    config.define("sanitize-dump-payload", "no", oneOf("no", "yes", "clients"));
  }

  private void defineUnsupported() {
    String memory =
        "MISO never deletes keys to free memory; it moves idle keys to disk (MISO_MEMORY)";
    String storage = "MISO has its own storage instead of RDB and AOF files (MISO_STORAGE_MODE)";
    String latency = "MISO has no latency monitor; use SLOWLOG or the node's metrics";
    UnaryOperator<String> any = UnaryOperator.identity();
    UnaryOperator<String> count = integer(0, Integer.MAX_VALUE);
    fixed("maxmemory", "0", size(), memory);
    fixed("maxmemory-policy", "noeviction", any, memory);
    fixed("save", "", any, storage);
    fixed("appendonly", "no", yesOrNo(), storage);
    fixed("requirepass", "", any, "MISO authenticates clients with tokens (MISO_SECURITY_DIR)");
    fixed(
        "min-replicas-to-write",
        "0",
        count,
        "a MISO node accepts writes without its peers; use WAIT");
    fixed("timeout", "0", count, "MISO does not close idle connections");
    fixed("latency-monitor-threshold", "0", count, latency);

    immutable("cluster-enabled", "no");
    immutable("databases", Integer.toString(ObjectKey.DATABASES));
  }

  private void defineSettings(ServerContext context) {
    long buffer = context.settings().clientBufferBytes();
    immutable("bind", context.settings().host());
    immutable("port", Integer.toString(context.port()));
    fixed(
        "maxclients",
        Integer.toString(context.settings().maxClients()),
        integer(1, Integer.MAX_VALUE),
        "change the setting miso.redis.max-clients instead");
    fixed(
        "client-query-buffer-limit",
        Long.toString(buffer),
        size(),
        "change the setting miso.redis.client-buffer instead");
    UnaryOperator<String> range = integer(Math.min(MIN_BULK_LIMIT, buffer), buffer);
    config.define(
        "proto-max-bulk-len", Long.toString(buffer), value -> range.apply(size().apply(value)));
  }

  /** Defines a parameter that accepts only its current value, because any other would promise behaviour that MISO does not have. */
  private void fixed(String name, String value, UnaryOperator<String> syntax, String reason) {
    config.define(name, value, requested -> {
      if (!syntax.apply(requested).equalsIgnoreCase(value)) {
        throw new RedisException(reason);
      }
      return value;
    });
  }

  private void immutable(String name, String value) {
    config.define(name, value, requested -> {
      throw new RedisException("can't set immutable config");
    });
  }
}
