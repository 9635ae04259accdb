package io.miso.bench.triggers;

import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.miso.bench.comparison.Daemon;
import io.miso.bench.report.Report;
import io.miso.grpc.node.v1.NodeServiceGrpc;
import io.miso.grpc.node.v1.TriggerRequest;
import io.miso.node.settings.TriggerSpecs;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.StreamEntryID;

/** A daemon with the default settings, other keys, and a trigger on the keys {@code shop-*:sales}. */
final class Hub implements AutoCloseable {
  static final int BATCH = 100;
  private static final int PIPELINE = 1_000;
  private static final Map<String, String> SALE = Map.of("receipt", "x".repeat(200));

  private final Daemon daemon;
  private final ManagedChannel channel;
  private final Jedis redis;
  private final int otherKeys;

  Hub(int otherKeys, URI receiver) throws IOException {
    String trigger = "{sales {function = redis, keys = \"shop-*:sales\", batch = %d, url = \"%s\"}}"
        .formatted(BATCH, receiver);
    this.daemon = new Daemon()
        .withRedisPort()
        .set("MISO_TRIGGERS", trigger)
        .set("MISO_TRIGGER_SECRET", TriggerSpecs.newSecret())
        .start();
    this.channel = NettyChannelBuilder.forAddress(daemon.host(), daemon.port())
        .usePlaintext()
        .build();
    this.redis = daemon.connectRedis();
    this.otherKeys = otherKeys;
    // These keys share the pattern's prefix, so an index of names cannot skip them.
    send(otherKeys, (pipeline, i) -> pipeline.set("shop-" + i + ":stock", "1"));
    Report.require("the number of keys", redis.dbSize(), otherKeys);
  }

  Jedis redis() {
    return redis;
  }

  Duration cpu() {
    return daemon.process().cpu();
  }

  void sell(String key, int count) {
    send(count, (pipeline, i) -> pipeline.xadd(key, StreamEntryID.NEW_ENTRY, SALE));
  }

  void trigger(TriggerRequest.Action action) {
    var unused = NodeServiceGrpc.newBlockingStub(channel)
        .trigger(TriggerRequest.newBuilder().setName("sales").setAction(action).build());
  }

  private void send(int count, ObjIntConsumer<Pipeline> command) {
    try (Pipeline pipeline = redis.pipelined()) {
      for (int i = 1; i <= count; i++) {
        command.accept(pipeline, i);
        if (i % PIPELINE == 0) {
          pipeline.sync();
        }
      }
    }
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%,d other keys", otherKeys);
  }

  @Override
  public void close() {
    redis.close();
    channel.shutdownNow();
    daemon.close();
  }
}
