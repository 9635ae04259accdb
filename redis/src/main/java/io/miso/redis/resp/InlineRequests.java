package io.miso.redis.resp;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses a command that is one line of words, with the quotes and escapes of {@code redis-cli}. */
public final class InlineRequests {

  private static final int HEX_ESCAPE_CHARS = 3;

  private final byte[] line;
  private final int end;
  private int position;

  private InlineRequests(byte[] line) {
    this.line = line;
    this.end = line.length;
  }

  /** Consumes a line and returns its words. Returns null if the line is incomplete. */
  static byte @Nullable [][] parse(ByteBuffer input) throws ProtocolException {
    int start = input.position();
    int end = start;
    while (end < input.limit() && input.get(end) != '\n') {
      end++;
    }
    if (end - start > RequestParser.MAX_LINE_BYTES) {
      throw new ProtocolException("too big inline request");
    }
    if (end == input.limit()) {
      return null;
    }
    byte[] line = new byte[end + 1 - start];
    input.get(line);
    return new InlineRequests(line).words();
  }

  /** Returns the words of a line without its end. */
  public static byte[][] split(byte[] line) throws ProtocolException {
    return new InlineRequests(line).words();
  }

  private byte[][] words() throws ProtocolException {
    List<byte[]> words = new ArrayList<>();
    while (position < end) {
      if (isAtSpace()) {
        position++;
      } else {
        words.add(word());
      }
    }
    return words.toArray(byte[][]::new);
  }

  private byte[] word() throws ProtocolException {
    ByteArrayOutputStream word = new ByteArrayOutputStream();
    while (position < end && !isAtSpace()) {
      byte next = line[position++];
      if (next == '"' || next == '\'') {
        quoted(next, word);
      } else {
        word.write(next);
      }
    }
    return word.toByteArray();
  }

  private void quoted(byte quote, ByteArrayOutputStream word) throws ProtocolException {
    while (position < end && line[position] != quote) {
      byte next = line[position++];
      boolean isEscape =
          next == '\\' && position < end && (quote == '"' || line[position] == quote);
      word.write(isEscape ? escaped() : next);
    }
    position++;
    if (position > end || (position < end && !isAtSpace())) {
      throw new ProtocolException("unbalanced quotes in request");
    }
  }

  private int escaped() {
    if (line[position] == 'x'
        && position + HEX_ESCAPE_CHARS <= end
        && HexFormat.isHexDigit(line[position + 1])
        && HexFormat.isHexDigit(line[position + 2])) {
      position += HEX_ESCAPE_CHARS;
      return HexFormat.fromHexDigit(line[position - 2]) << 4
          | HexFormat.fromHexDigit(line[position - 1]);
    }
    byte letter = line[position++];
    return switch (letter) {
      case 'n' -> '\n';
      case 'r' -> '\r';
      case 't' -> '\t';
      case 'b' -> '\b';
      case 'a' -> 0x07;
      default -> letter;
    };
  }

  private boolean isAtSpace() {
    return line[position] == ' ' || (line[position] >= '\t' && line[position] <= '\r');
  }
}
