package io.miso.app.redisclient;

import io.miso.redis.resp.Reply;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.util.ArrayList;
import java.util.List;

/** Reads RESP2 replies from a blocking stream. A reply that exceeds the size limit is skipped without being kept. */
public final class ReplyReader {

  /** Stands for a reply that was skipped. No server sends it, because it has a line break. */
  public static final Reply TOO_LARGE = new Reply.Failure("the reply is too large\n");

  private static final int MAX_LINE_CHARS = 64 * 1024;
  private static final int MAX_DEPTH = 8;

  /** The heap that an element takes beside its bytes. */
  private static final int ELEMENT_BYTES = 48;

  private final InputStream in;
  private long remainingBytes;

  /** @param in should be buffered */
  ReplyReader(InputStream in) {
    this.in = in;
  }

  /**
   * Returns the next reply, or {@link #TOO_LARGE}.
   *
   * @throws ProtocolException if the bytes are not RESP2
   */
  Reply read(long maxBytes) throws IOException {
    remainingBytes = maxBytes;
    Reply reply = element(0);
    return remainingBytes < 0 ? TOO_LARGE : reply;
  }

  private Reply element(int depth) throws IOException {
    remainingBytes -= ELEMENT_BYTES;
    return switch (next()) {
      case '+' -> new Reply.Status(line());
      case '-' -> new Reply.Failure(line());
      case ':' -> new Reply.Int(number());
      case '$' -> bulk(number());
      case '*' -> array(number(), depth);
      default -> throw malformed();
    };
  }

  private Reply bulk(long length) throws IOException {
    if (length < 0) {
      return Reply.NULL;
    }
    if (length > Integer.MAX_VALUE) {
      throw malformed();
    }
    remainingBytes -= length;
    Reply reply = TOO_LARGE;
    if (remainingBytes < 0) {
      in.skipNBytes(length);
    } else {
      reply = new Reply.Bulk(in.readNBytes((int) length));
    }
    if (next() != '\r' || next() != '\n') {
      throw malformed();
    }
    return reply;
  }

  private Reply array(long length, int depth) throws IOException {
    if (length < 0) {
      return Reply.NULL_ARRAY;
    }
    if (depth == MAX_DEPTH) {
      throw malformed();
    }
    List<Reply> elements = new ArrayList<>();
    for (long i = 0; i < length; i++) {
      Reply element = element(depth + 1);
      if (remainingBytes >= 0) {
        elements.add(element);
      }
    }
    return new Reply.Array(elements);
  }

  private long number() throws IOException {
    try {
      return Long.parseLong(line());
    } catch (NumberFormatException e) {
      throw malformed();
    }
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = next(); next != '\r'; next = next()) {
      if (next == '\n' || line.length() == MAX_LINE_CHARS) {
        throw malformed();
      }
      line.append((char) next);
    }
    if (next() != '\n') {
      throw malformed();
    }
    remainingBytes -= line.length();
    return line.toString();
  }

  private int next() throws IOException {
    int next = in.read();
    if (next < 0) {
      throw new EOFException("the server closed the connection");
    }
    return next;
  }

  private static ProtocolException malformed() {
    return new ProtocolException("the server does not speak the Redis protocol");
  }
}
