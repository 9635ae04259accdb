package io.miso.app.console;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Turns the byte strings of Redis clients into text. */
final class ByteText {
  private static final String ESCAPE = "\\x";
  private static final int CHARS_PER_ESCAPE = 4;

  private ByteText() {}

  /** Decodes UTF-8, and writes every other byte as {@code redis-cli} does, such as {@code \xff}. */
  static String of(byte[] bytes) {
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    ByteBuffer input = ByteBuffer.wrap(bytes);
    CharBuffer text = CharBuffer.allocate(CHARS_PER_ESCAPE * bytes.length);
    while (decoder.decode(input, text, true).isError()) {
      text.put(ESCAPE).put(HexFormat.of().toHexDigits(input.get()));
    }
    return text.flip().toString();
  }

  /** Like {@link #of(byte[])}, for a string with one character per byte. */
  static String of(String bytes) {
    return of(bytes.getBytes(StandardCharsets.ISO_8859_1));
  }
}
