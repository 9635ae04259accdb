package io.miso.node.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Finds the frame headers in one direction of an HTTP/2 connection (RFC 9113), without buffering. */
final class Http2Frames {
  static final int DATA = 0;
  static final int HEADERS = 1;
  static final int RST_STREAM = 3;
  static final int SETTINGS = 4;
  static final int GOAWAY = 7;
  static final int CONTINUATION = 9;

  static final int END_STREAM = 1;
  static final int END_HEADERS = 4;
  static final int PADDED = 8;

  static final int NO_ERROR = 0;
  static final int FRAME_SIZE_ERROR = 6;
  static final int ENHANCE_YOUR_CALM = 11;

  static final int HEADER_BYTES = 9;

  /** The default of SETTINGS_MAX_FRAME_SIZE, which Akka HTTP advertises but does not enforce. */
  static final int MAX_PAYLOAD_BYTES = 16_384;

  /** Receives each frame header, before the payload has arrived. */
  interface Listener {
    void onFrame(int type, int flags, int stream, int length);
  }

  private final Listener listener;
  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
  private int payloadLeft;

  Http2Frames(Listener listener) {
    this.listener = listener;
  }

  /** Reads the next bytes of the connection, without changing the buffer's position. */
  void read(ByteBuffer bytes, int from, int to) {
    int at = from;
    while (at < to) {
      if (payloadLeft > 0) {
        int skipped = Math.min(payloadLeft, to - at);
        payloadLeft -= skipped;
        at += skipped;
      } else if (!header.put(bytes.get(at++)).hasRemaining()) {
        payloadLeft = header.getInt(0) >>> Byte.SIZE;
        listener.onFrame(header.get(3) & 0xff, header.get(4), header.getInt(5), payloadLeft);
        header.clear();
      }
    }
  }

  boolean isBetweenFrames() {
    return payloadLeft == 0 && header.position() == 0;
  }

  /** Returns a GOAWAY frame. Clients show its text to their user. */
  static ByteBuffer goAway(int lastStream, int error, String text) {
    byte[] ascii = text.getBytes(StandardCharsets.US_ASCII);
    int length = 2 * Integer.BYTES + ascii.length;
    return ByteBuffer.allocate(HEADER_BYTES + length)
        .putInt(length << Byte.SIZE | GOAWAY)
        .put((byte) 0)
        .putInt(0)
        .putInt(lastStream)
        .putInt(error)
        .put(ascii)
        .flip();
  }

  /** As {@link #goAway}, after the SETTINGS frame that must be a server's first frame. */
  static ByteBuffer rejection(int lastStream, int error, String text) {
    ByteBuffer goAway = goAway(lastStream, error, text);
    return ByteBuffer.allocate(HEADER_BYTES + goAway.remaining())
        .putInt(SETTINGS)
        .put((byte) 0)
        .putInt(0)
        .put(goAway)
        .flip();
  }
}
