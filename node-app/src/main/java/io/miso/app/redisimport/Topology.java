package io.miso.app.redisimport;

import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.app.terminal.Plural;
import io.miso.app.terminal.UserFailure;
import io.miso.redis.resp.Reply;
import io.miso.surroundings.Address;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds out which servers have the data, if the source is a Sentinel, a replica, or a node of a Redis Cluster. */
record Topology(RedisConnection server, Map<String, String> info) {
  private static final int CLUSTER_SLOTS = 16_384;

  /** Asks a server for its {@code INFO}. The connection must be logged in. */
  static Topology of(RedisConnection server) {
    return new Topology(server, server.info());
  }

  /** Returns {@code standalone}, {@code sentinel} or {@code cluster}; empty if the server does not say. */
  String mode() {
    String mode = info.getOrDefault("redis_mode", info.getOrDefault("server_mode", ""));
    return mode.isEmpty() ? server.hello("mode") : mode;
  }

  /**
   * Asks a Sentinel for a primary.
   *
   * @param name null if the Sentinel must monitor exactly one
   */
  Address monitoredPrimary(@Nullable String name) {
    String chosen = name == null ? onlyMonitoredName() : name;
    Reply reply = server.call(Request.of("SENTINEL", "GET-MASTER-ADDR-BY-NAME", chosen));
    if (reply.equals(Reply.NULL)) {
      throw new UserFailure("the Sentinel " + server.url() + " does not monitor '" + chosen
          + "'. Check --sentinel-master");
    }
    List<Reply> address = Replies.array(reply, 2);
    return address(Replies.text(address.get(0)), Replies.text(address.get(1)));
  }

  private String onlyMonitoredName() {
    List<String> names = Replies.array(server.call(Request.of("SENTINEL", "MASTERS"))).stream()
        .map(each -> Replies.field(each, "name"))
        .sorted()
        .toList();
    if (names.size() != 1) {
      throw new UserFailure("the Sentinel " + server.url() + " monitors " + names.size()
          + " primaries " + names + ". Choose one with --sentinel-master");
    }
    return names.get(0);
  }

  /**
   * Returns the primaries of a Redis Cluster. This server keeps the address that the user gave, which may be that of a tunnel.
   *
   * @param problems receives the reason if the result does not cover all keys
   */
  List<Address> shards(Consumer<String> problems) {
    Reply ranges = server.call(Request.of("CLUSTER", "SLOTS"));
    if (ranges instanceof Reply.Failure failure) {
      problems.accept("only the shard " + server.url()
          + " of a Redis Cluster is imported, because it refuses CLUSTER SLOTS: " + failure.text());
      return List.of(server.url().address());
    }
    String self =
        server.call(Request.of("CLUSTER", "MYID")) instanceof Reply.Bulk id ? Replies.text(id) : "";
    List<Address> primaries = new ArrayList<>();
    long unserved = CLUSTER_SLOTS;
    for (Reply each : Replies.array(ranges)) {
      List<Reply> range = Replies.array(each, 3);
      unserved -= Replies.number(range.get(1)) - Replies.number(range.get(0)) + 1;
      List<Reply> primary = Replies.array(range.get(2), 3);
      String host = primary.get(0) instanceof Reply.Bulk text ? Replies.text(text) : "";
      primaries.add(
          Replies.text(primary.get(2)).equals(self)
              ? server.url().address()
              : address(host, Long.toString(Replies.number(primary.get(1)))));
    }
    if (unserved > 0) {
      problems.accept("the keys of " + Plural.of(unserved, "hash slot")
          + " are not imported, because no node of the Redis Cluster serves them");
    }
    return primaries.stream().distinct().toList();
  }

  /** An empty host stands for that of this server. */
  private Address address(String host, String port) {
    try {
      return new Address(host.isEmpty() ? server.url().address().host() : host, Address.port(port));
    } catch (IllegalArgumentException e) {
      throw new UserFailure(
          server.url() + " names a primary with an invalid address: " + e.getMessage(), e);
    }
  }

  /** Returns the reason if this server is a replica that may lack data of its primary. */
  Optional<String> replicationProblem() {
    if ("down".equals(info.get("master_link_status"))) {
      return Optional.of(server.url()
          + " is a replica that is not synchronized, so its data may be missing or stale. Wait, or import from its primary, "
          + info.get("master_host") + ":" + info.get("master_port"));
    }
    if (info.isEmpty() && server.hello("role").equals("replica")) {
      return Optional.of(
          server.url()
              + " is a replica and refuses INFO, so it may not be synchronized. Allow INFO, or import from its primary");
    }
    return Optional.empty();
  }
}
