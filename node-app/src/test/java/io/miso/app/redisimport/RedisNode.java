package io.miso.app.redisimport;

import com.typesafe.config.ConfigFactory;
import io.miso.app.LongDeadlines;
import io.miso.app.redisclient.RedisConnection;
import io.miso.app.redisclient.RedisUrl;
import io.miso.app.redisclient.Replies;
import io.miso.app.redisclient.Request;
import io.miso.app.redisclient.TlsFiles;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.redis.RedisPort;
import io.miso.redis.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A node in this process with a Redis port, and its clients. */
public final class RedisNode implements AutoCloseable {

  /** Sends a command, and returns the reply as a string, a number, a list, "nil", or an error text that starts with a minus. */
  public interface Client {
    Object call(Object... words);
  }

  private final MisoNode node;
  private final RedisPort port;
  private final List<RedisConnection> connections = new ArrayList<>();

  /** Starts a node without peers or storage, unless the settings say otherwise. */
  public RedisNode(Map<String, ?> settings) {
    Map<String, Object> all = new HashMap<>(LongDeadlines.SETTINGS);
    all.putAll(settings);
    all.put("miso.grpc.host", "127.0.0.1");
    all.put("miso.grpc.port", 0);
    all.put("miso.redis.port", 0);
    all.put("miso.discovery.methods", List.of("config"));
    node = MisoNode.start(
        NodeSettings.from(ConfigFactory.parseMap(all).withFallback(ConfigFactory.load())));
    node.firstRound().toCompletableFuture().join();
    port = RedisPort.start(node);
  }

  public MisoNode node() {
    return node;
  }

  /** Returns the URL of a function's databases. */
  public String url(String function) {
    return "redis://" + function + ":secret@" + port.address();
  }

  /** Connects as a function. */
  public Client client(String function) {
    RedisConnection connection = connect(function);
    return words -> plain(connection.call(Request.of(words)));
  }

  RedisConnection connect(String function) {
    RedisConnection connection = RedisConnection.open(
        RedisUrl.parse("url", url(function)), TlsFiles.trusting(List.of()), "");
    connections.add(connection);
    connection.logIn("");
    return connection;
  }

  private static Object plain(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().map(RedisNode::plain).toList();
    }
    if (reply instanceof Reply.Int number) {
      return number.value();
    }
    if (reply instanceof Reply.Failure failure) {
      return "-" + failure.text();
    }
    return reply instanceof Reply.Null ? "nil" : Replies.text(reply);
  }

  @Override
  public void close() throws IOException {
    for (RedisConnection connection : connections) {
      connection.close();
    }
    node.close();
  }
}
