package io.miso.surroundings;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * Reads small text files in the encodings that editors save: UTF-8, UTF-16 and UTF-32, with or
 * without a byte-order mark, and Windows-1252.
 *
 * <p>The encoding is detected per line. Appending with a shell mixes encodings: {@code >>} writes
 * UTF-16 in Windows PowerShell and UTF-8 elsewhere.
 */
public final class TextFile {
  private static final Charset UTF_32LE = Charset.forName("UTF-32LE");
  private static final Charset UTF_32BE = Charset.forName("UTF-32BE");
  private static final Charset WINDOWS = Charset.forName("windows-1252");

  /** UTF-32 comes first, because its little-endian forms start with those of UTF-16. */
  private static final List<Charset> WIDE = List.of(UTF_32LE, UTF_32BE, UTF_16LE, UTF_16BE);

  private static final String MARK = "\ufeff";

  private TextFile() {}

  /**
   * Returns the text of a file, without byte-order marks and with {@code \n} as the line end.
   *
   * @throws IOException if the file cannot be read or is larger than {@code maxBytes}
   */
  public static String read(Path file, int maxBytes) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(maxBytes + 1);
      if (bytes.length > maxBytes) {
        throw new IOException("the file is larger than " + maxBytes + " bytes");
      }
      return decode(bytes);
    }
  }

  /** Returns the text in these bytes, as {@link #read} does. */
  public static String decode(byte[] bytes) {
    StringBuilder text = new StringBuilder();
    Charset encoding = UTF_8;
    int start = 0;
    while (start < bytes.length) {
      encoding = encodingOfLine(bytes, start, encoding);
      int end = endOfLine(bytes, start, encoding);
      text.append(line(ByteBuffer.wrap(bytes, start, end - start), encoding));
      start = end;
    }
    return text.toString().replace(MARK, "").replace("\r\n", "\n").replace('\r', '\n');
  }

  private static Charset encodingOfLine(byte[] bytes, int start, Charset previous) {
    for (Charset encoding : WIDE) {
      if (startsWithMark(bytes, start, encoding)) {
        return encoding;
      }
      if (startsWithAscii(bytes, start, encoding)) {
        // U+3000 in one byte order looks like "0" in the other, so the line end must agree too.
        return previous.equals(UTF_8) || hasLineEnd(bytes, start, encoding) ? encoding : previous;
      }
    }
    if (startsWithMark(bytes, start, UTF_8)) {
      return UTF_8;
    }
    // A line that starts with another letter is still UTF-16 or UTF-32 if its line end is.
    int end = Math.min(bytes.length, endOfLine(bytes, start, UTF_8) + 1);
    for (int i = start; i < end; i++) {
      if (bytes[i] == 0) {
        return previous;
      }
    }
    return UTF_8;
  }

  private static boolean startsWithMark(byte[] bytes, int start, Charset encoding) {
    byte[] mark = MARK.getBytes(encoding);
    return Arrays.equals(
        bytes, start, Math.min(bytes.length, start + mark.length), mark, 0, mark.length);
  }

  private static boolean startsWithAscii(byte[] bytes, int start, Charset encoding) {
    int length = Math.min("a".getBytes(encoding).length, bytes.length - start);
    String first = new String(bytes, start, length, encoding);
    return first.length() == 1 && first.charAt(0) > 0 && first.charAt(0) < 0x80;
  }

  private static boolean hasLineEnd(byte[] bytes, int start, Charset encoding) {
    return new String(bytes, start, endOfLine(bytes, start, encoding) - start, encoding)
        .endsWith("\n");
  }

  private static int endOfLine(byte[] bytes, int start, Charset encoding) {
    byte[] newline = "\n".getBytes(encoding);
    for (int end = start + newline.length; end <= bytes.length; end += newline.length) {
      if (Arrays.equals(bytes, end - newline.length, end, newline, 0, newline.length)) {
        return end;
      }
    }
    return bytes.length;
  }

  private static CharSequence line(ByteBuffer bytes, Charset encoding) {
    try {
      return encoding.newDecoder().decode(bytes.duplicate());
    } catch (CharacterCodingException e) {
      return (encoding.equals(UTF_8) ? WINDOWS : encoding).decode(bytes);
    }
  }
}
