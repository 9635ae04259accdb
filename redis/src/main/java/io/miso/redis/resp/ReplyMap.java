package io.miso.redis.resp;

import java.util.ArrayList;
import java.util.List;

/** Builds a map reply whose keys are strings. */
public final class ReplyMap {
  private final List<Reply> keysAndValues = new ArrayList<>();

  public ReplyMap put(String key, Reply value) {
    keysAndValues.add(Reply.text(key));
    keysAndValues.add(value);
    return this;
  }

  public ReplyMap put(String key, String value) {
    return put(key, Reply.text(value));
  }

  public ReplyMap put(String key, long value) {
    return put(key, Reply.of(value));
  }

  public Reply reply() {
    return new Reply.Entries(List.copyOf(keysAndValues));
  }
}
