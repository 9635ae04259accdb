package io.miso.app.redisclient;

import io.miso.redis.resp.Reply;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.exceptions.JedisDataException;

/** Takes replies apart. Every method throws {@link UnexpectedReplyException} for an error reply, or a reply of another kind. */
public final class Replies {

  /** The server's error text, or why a reply cannot be used. The connection remains usable. */
  public static final class UnexpectedReplyException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UnexpectedReplyException(String reason) {
      super(reason, null, false, false);
    }

    public String reason() {
      return String.valueOf(getMessage());
    }
  }

  private Replies() {}

  /** Converts a RESP2 result of Jedis, which does not distinguish simple from bulk strings, nor the two kinds of null. */
  static Reply of(@Nullable Object result) {
    if (result == null) {
      return Reply.NULL;
    }
    if (result instanceof byte[] bytes) {
      return new Reply.Bulk(bytes);
    }
    if (result instanceof Long number) {
      return new Reply.Int(number);
    }
    if (result instanceof List<?> elements) {
      return new Reply.Array(elements.stream().map(Replies::of).toList());
    }
    return new Reply.Failure(
        result instanceof JedisDataException error
            ? String.valueOf(error.getMessage())
            : "the server's reply is not RESP2");
  }

  public static byte[] bytes(Reply reply) {
    return as(Reply.Bulk.class, reply).bytes();
  }

  /** Returns a simple or bulk string, with one character per byte. */
  public static String text(Reply reply) {
    return new String(bytes(reply), StandardCharsets.ISO_8859_1);
  }

  public static long number(Reply reply) {
    return as(Reply.Int.class, reply).value();
  }

  public static List<Reply> array(Reply reply) {
    return Collections.unmodifiableList(as(Reply.Array.class, reply).elements());
  }

  /** Returns an array that has at least a number of elements. */
  public static List<Reply> array(Reply reply, int minSize) {
    List<Reply> elements = array(reply);
    if (elements.size() < minSize) {
      throw new UnexpectedReplyException("the server sent an incomplete reply");
    }
    return elements;
  }

  /** Returns an array of alternating names and values as a map. */
  public static Map<String, Reply> fields(Reply reply) {
    List<Reply> elements = array(reply);
    Map<String, Reply> fields = new HashMap<>();
    for (int i = 0; i + 1 < elements.size(); i += 2) {
      fields.put(text(elements.get(i)), elements.get(i + 1));
    }
    return fields;
  }

  /** Returns one of the {@link #fields} as {@link #text}. */
  public static String field(Reply reply, String name) {
    return text(fields(reply).getOrDefault(name, Reply.NULL));
  }

  private static <T extends Reply> T as(Class<T> kind, Reply reply) {
    if (kind.isInstance(reply)) {
      return kind.cast(reply);
    }
    throw new UnexpectedReplyException(
        reply instanceof Reply.Failure failure
            ? failure.text()
            : "the server sent an unexpected reply");
  }
}
