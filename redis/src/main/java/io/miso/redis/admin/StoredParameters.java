package io.miso.redis.admin;

import io.miso.grpc.replication.v1.FunctionState;
import io.miso.redis.context.RuntimeConfig;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.RedisException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the values of {@code CONFIG SET} in the node's storage. */
final class StoredParameters {
  private static final Logger LOG = LoggerFactory.getLogger(StoredParameters.class);

  private StoredParameters() {}

  /** Applies the stored values, and stores later changes. All parameters must be defined. */
  static void attach(ServerContext context) {
    RuntimeConfig config = context.config();
    for (FunctionState stored : context.node().redisParameters()) {
      stored.getParametersMap().forEach((name, value) -> apply(context, stored, name, value));
      store(context, stored.getFunction());
    }
    config
        .names()
        .forEach(name -> config.observe(name, (function, value) -> store(context, function)));
  }

  /** The node's settings or its release may have changed since a value was stored. */
  private static void apply(
      ServerContext context, FunctionState stored, String name, String value) {
    RuntimeConfig config = context.config();
    String function = stored.getFunction();
    try {
      if (!config.names().contains(name)) {
        throw new RedisException("this release does not have it");
      }
      context
          .parameters()
          .adopt(
              function,
              name,
              config.parse(name, value),
              stored.getParameterTimesOrDefault(name, 0));
    } catch (RedisException e) {
      LOG.warn(
          "dropped the stored Redis parameter {} of function '{}': {}",
          name,
          function,
          e.getMessage());
    }
  }

  private static void store(ServerContext context, String function) {
    context.node().storeRedisParameters(context.parameters().of(function));
  }
}
