package io.miso.redis.random;

import io.miso.redis.TestClient;
import io.miso.redis.resp.Reply;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Reads replies and databases in a form that does not depend on the order of unordered collections. */
final class Contents {

  private static final Set<String> UNORDERED = Set.of("KEYS", "SMEMBERS", "SINTER", "SDIFF");

  private Contents() {}

  static String call(TestClient client, String command) {
    Reply reply = client.reply(command);
    String name = command.split(" ", -1)[0];
    int width = name.equals("HGETALL") ? 2 : 1;
    if (!(reply instanceof Reply.Array array) || (width == 1 && !UNORDERED.contains(name))) {
      return reply.toString();
    }
    return IntStream.range(0, array.elements().size() / width)
        .mapToObj(index ->
            array.elements().subList(width * index, width * (index + 1)).toString())
        .sorted()
        .toList()
        .toString();
  }

  /** Returns the type, value and expiry time of each of the {@link RandomCommands#KEYS}. */
  static Map<String, String> of(TestClient client) {
    Map<String, String> contents = new TreeMap<>();
    for (String key : RandomCommands.KEYS) {
      String type = client.call("TYPE " + key);
      String read = switch (type) {
        case "hash" -> "HGETALL " + key;
        case "set" -> "SMEMBERS " + key;
        case "zset" -> "ZRANGE " + key + " 0 -1 WITHSCORES";
        case "list" -> "LRANGE " + key + " 0 -1";
        case "stream" -> "XRANGE " + key + " - +";
        default -> (key.startsWith("p") ? "PFCOUNT " : "GET ") + key;
      };
      contents.put(key, type + " " + call(client, read) + " " + client.call("PEXPIRETIME " + key));
    }
    return contents;
  }
}
