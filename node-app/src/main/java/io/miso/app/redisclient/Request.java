package io.miso.app.redisclient;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A command with its arguments. */
public final class Request {
  private final List<byte[]> words = new ArrayList<>();

  /** Creates a request from byte arrays, and from strings and numbers, which are sent as UTF-8. */
  public static Request of(Object... words) {
    return new Request().add(words);
  }

  /** Appends arguments, as in {@link #of}. */
  public Request add(Object... more) {
    for (Object word : more) {
      words.add(
          word instanceof byte[] bytes ? bytes : word.toString().getBytes(StandardCharsets.UTF_8));
    }
    return this;
  }

  /** Returns the command's name and arguments. */
  public List<byte[]> words() {
    return List.copyOf(words);
  }

  /** Returns the length of the longest argument. */
  public int maxWordBytes() {
    return words.stream().mapToInt(word -> word.length).max().orElse(0);
  }

  /** Returns the length of all words. */
  public long bytes() {
    return words.stream().mapToLong(word -> word.length).sum();
  }

  public String name() {
    return new String(words.get(0), StandardCharsets.UTF_8);
  }
}
