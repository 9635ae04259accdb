package io.miso.app.redisimport;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.PushConsumerChainImpl;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.util.RedisInputStream;

/** A source with fixed replies, and the string {@code name} unless they say otherwise. It knows no other command. */
final class ScriptedServer implements AutoCloseable {
  private final ServerSocket listener;
  private final Map<String, Object> replies = new HashMap<>();

  /** @param script replies by whole request or by command: a list, a number, a text, an error that starts with a minus, or an iterator over such replies */
  ScriptedServer(ServerSocket listener, String name, Map<String, ?> script) {
    this.listener = listener;
    replies.putAll(Map.of(
        "PING",
        "PONG",
        "INFO",
        "role:master",
        "SCAN",
        List.of("0", List.of(name)),
        "TYPE",
        "string",
        "PTTL",
        -1,
        "GET",
        "value"));
    replies.putAll(script);
    new Thread(this::accept).start();
  }

  int port() {
    return listener.getLocalPort();
  }

  String url() {
    return "redis://127.0.0.1:" + port();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        new Thread(() -> serve(client)).start();
      }
    } catch (IOException closed) {
      // The test has ended.
    }
  }

  private void serve(Socket client) {
    try (client) {
      client.setTcpNoDelay(true);
      RedisInputStream in = new RedisInputStream(client.getInputStream());
      while (true) {
        List<String> words = ((List<?>) Protocol.read(in, PushConsumerChainImpl.of()))
            .stream()
                .map(word -> new String((byte[]) word, StandardCharsets.UTF_8))
                .toList();
        Object reply = replies.getOrDefault(
            String.join(" ", words), replies.getOrDefault(words.get(0), "-ERR unknown command"));
        client.getOutputStream().write(encode(reply).getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException | JedisConnectionException closed) {
      // The client has disconnected.
    }
  }

  private static String encode(Object reply) {
    if (reply instanceof Iterator<?> sequence) {
      return encode(sequence.hasNext() ? sequence.next() : "-ERR asked too often");
    }
    if (reply instanceof List<?> all) {
      return all.stream()
          .map(ScriptedServer::encode)
          .collect(Collectors.joining("", "*" + all.size() + "\r\n", ""));
    }
    if (reply instanceof String text) {
      return (text.startsWith("-") ? "" : "$" + text.length() + "\r\n") + text + "\r\n";
    }
    return ":" + reply + "\r\n";
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
