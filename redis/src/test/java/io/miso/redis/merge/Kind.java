package io.miso.redis.merge;

import io.miso.redis.TestClient;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** The types of values, in the order in which they win a type conflict. The model of each is a map from elements to numbers. */
enum Kind {
  SET("SADD $key $element", null, "SREM $key a", "SMEMBERS $key"),
  STRING("SET $key $number KEEPTTL", "INCRBY $key $number", "GETDEL $key", "GET $key"),
  HASH("HSET $key $element $number", "HINCRBY $key a $number", "HDEL $key a", "HGETALL $key"),
  ZSET(
      "ZADD $key $number $element",
      "ZINCRBY $key $number a",
      "ZREM $key a",
      "ZRANGE $key 0 -1 WITHSCORES"),
  LIST("RPUSH $key $element", null, "LPOP $key", "LRANGE $key 0 -1"),
  STREAM("XADD $key $number-1 f $element", null, "XDEL $key 1-1", "XRANGE $key - +"),
  SKETCH("PFADD $key $element", null, null, "PFCOUNT $key");

  /** The element that increments and removals address, and the only one of a string. */
  static final String FIRST = "a";

  final String increment;
  final String remove;
  private final String put;
  private final String read;

  Kind(String put, String increment, String remove, String read) {
    this.put = put;
    this.increment = increment;
    this.remove = remove;
    this.read = read;
  }

  String put(String element, long number) {
    return put.replace("$element", element).replace("$number", Long.toString(number));
  }

  /** Returns true if writing an element again replaces it. */
  boolean overwrites() {
    return this == SET || increment != null;
  }

  /** Returns a key's content in the form of {@link #format}. */
  List<String> read(TestClient client, String key) {
    Reply reply = client.reply(read.replace("$key", key));
    if (!(reply instanceof Reply.Array array)) {
      return List.of(TestClient.format(reply));
    }
    List<String> items = array.elements().stream().map(TestClient::format).toList();
    return ordered(
        this == HASH || this == ZSET
            ? Stream.iterate(0, i -> i < items.size(), i -> i + 2)
                .map(i -> items.get(i) + "=" + items.get(i + 1))
            : items.stream());
  }

  List<String> format(Map<String, Long> content) {
    return ordered(
        switch (this) {
          case STRING -> Stream.of(String.valueOf(content.get(FIRST)));
          case SKETCH -> Stream.of(String.valueOf(content.size()));
          case SET, LIST -> content.keySet().stream();
          case HASH, ZSET ->
            content.entrySet().stream().map(each -> each.getKey() + "=" + each.getValue());
          case STREAM ->
            content.entrySet().stream()
                .map(each -> "[" + each.getValue() + "-1, [f, " + each.getKey() + "]]");
        });
  }

  private List<String> ordered(Stream<String> items) {
    return (this == LIST || this == STREAM ? items : items.sorted()).toList();
  }
}
