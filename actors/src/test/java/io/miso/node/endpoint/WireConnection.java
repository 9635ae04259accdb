package io.miso.node.endpoint;

import io.miso.node.MisoNode;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;

/** One HTTP/2 connection to a node, frame by frame, for what gRPC libraries of today keep a program from sending. */
final class WireConnection implements AutoCloseable {
  private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
  private static final int DATA = 0;
  static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  static final int GOAWAY = 7;
  static final int CONTINUATION = 9;
  private static final int END_STREAM = 1;
  private static final int END_HEADERS = 4;
  private static final int ACK = 1;
  private static final int FRAME_BYTES = 16_384;

  /** A frame as it came. */
  private record Frame(int type, int flags, int stream, ByteBuffer payload) {}

  private final Socket socket;
  private final DataInputStream in;
  private final OutputStream out;
  private int calls;

  WireConnection(MisoNode node) throws IOException {
    socket = new Socket(node.host(), node.port());
    socket.setSoTimeout(20_000);
    socket.setTcpNoDelay(true);
    in = new DataInputStream(socket.getInputStream());
    out = socket.getOutputStream();
    out.write(greeting());
  }

  /** How a client begins: the preface, and settings that change nothing. */
  static byte[] greeting() {
    byte[] preface = PREFACE.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(preface.length + 9).put(preface).putInt(SETTINGS).array();
  }

  /** Calls, and waits until the call is over. Its number. */
  int call(String method, byte[] request, Map<String, String> headers) throws IOException {
    int stream = 2 * calls++ + 1;
    sendHeaders(stream, method, headers);
    byte[] message = ByteBuffer.allocate(5 + request.length)
        .put((byte) 0)
        .putInt(request.length)
        .put(request)
        .array();
    send(DATA, END_STREAM, stream, message);
    Frame frame = next();
    while (frame.stream != stream || (frame.flags & END_STREAM) == 0 || frame.type > HEADERS) {
      frame = next();
    }
    return stream;
  }

  /** Resets a call. */
  void reset(int stream) throws IOException {
    send(RST_STREAM, 0, stream, new byte[4]);
  }

  /** The next frame; settings are confirmed. */
  private Frame next() throws IOException {
    return next(true);
  }

  private Frame next(boolean isCalling) throws IOException {
    int head = in.readInt();
    Frame frame =
        new Frame(head & 0xff, in.read(), in.readInt(), ByteBuffer.wrap(in.readNBytes(head >>> 8)));
    if (frame.type == GOAWAY && (isCalling || frame.payload.getInt(4) != 0)) {
      throw new EOFException("the node ended the connection with error "
          + frame.payload.getInt(4)
          + " " + StandardCharsets.UTF_8.decode(frame.payload.position(8)));
    }
    if (isCalling && frame.type == SETTINGS && (frame.flags & ACK) == 0) {
      send(SETTINGS, ACK, 0, new byte[0]);
    }
    return frame;
  }

  private void sendHeaders(int stream, String method, Map<String, String> headers)
      throws IOException {
    ByteArrayOutputStream block = new ByteArrayOutputStream();
    literal(block, ":method", "POST");
    literal(block, ":scheme", "http");
    literal(block, ":path", "/" + method);
    literal(block, ":authority", "node");
    literal(block, "te", "trailers");
    literal(block, "content-type", "application/grpc");
    headers.forEach((name, value) -> literal(block, name, value));
    byte[] bytes = block.toByteArray();
    for (int from = 0; from < bytes.length; from += FRAME_BYTES) {
      int to = Math.min(bytes.length, from + FRAME_BYTES);
      send(
          from == 0 ? HEADERS : CONTINUATION,
          to == bytes.length ? END_HEADERS : 0,
          stream,
          Arrays.copyOfRange(bytes, from, to));
    }
  }

  /** RFC 7541, 6.2.1: with incremental indexing, so that a decoder that loses a header misreads the next ones. */
  private static void literal(ByteArrayOutputStream block, String name, String value) {
    block.write(0x40);
    text(block, name);
    text(block, value);
  }

  private static void text(ByteArrayOutputStream block, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    int rest = bytes.length;
    if (rest < 127) {
      block.write(rest);
    } else {
      block.write(127);
      for (rest -= 127; rest >= 128; rest >>>= 7) {
        block.write((rest & 127) | 128);
      }
      block.write(rest);
    }
    block.writeBytes(bytes);
  }

  /** Sends the header of a frame without its payload. */
  void announce(int type, int stream, int length) throws IOException {
    out.write(ByteBuffer.allocate(9)
        .putInt((length << 8) | type)
        .put((byte) 0)
        .putInt(stream)
        .array());
  }

  /** Reads until the node closes the connection, and throws its reason. */
  void awaitEnd() throws IOException {
    while (true) {
      next(false);
    }
  }

  void send(int type, int flags, int stream, byte[] payload) throws IOException {
    out.write(ByteBuffer.allocate(9 + payload.length)
        .putInt((payload.length << 8) | type)
        .put((byte) flags)
        .putInt(stream)
        .put(payload)
        .array());
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
