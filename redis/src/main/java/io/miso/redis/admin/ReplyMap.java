package io.miso.redis.admin;

import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;

/** Builds a map reply whose keys are strings. */
final class ReplyMap {
  private final List<Reply> keysAndValues = new ArrayList<>();

  ReplyMap put(String key, Reply value) {
    keysAndValues.add(Reply.text(key));
    keysAndValues.add(value);
    return this;
  }

  ReplyMap put(String key, String value) {
    return put(key, Reply.text(value));
  }

  ReplyMap put(String key, long value) {
    return put(key, Reply.of(value));
  }

  Reply reply() {
    return new Reply.Entries(List.copyOf(keysAndValues));
  }
}
