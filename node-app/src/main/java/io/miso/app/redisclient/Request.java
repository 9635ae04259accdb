package io.miso.app.redisclient;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** A command with its arguments. */
public final class Request {
  private static final byte[] LINE_END = {'\r', '\n'};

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

  void writeTo(OutputStream out) throws IOException {
    writeHeader('*', words.size(), out);
    for (byte[] word : words) {
      writeHeader('$', word.length, out);
      out.write(word);
      out.write(LINE_END);
    }
  }

  private static void writeHeader(char kind, int length, OutputStream out) throws IOException {
    out.write(kind);
    out.write(Integer.toString(length).getBytes(StandardCharsets.US_ASCII));
    out.write(LINE_END);
  }
}
