package io.miso.node.transport;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Watches the plaintext of one connection before Akka HTTP parses it. It detects oversized frames
 * and header blocks, and estimates how much heap the client can make Akka HTTP hold.
 *
 * <p>The estimates follow the sources of Akka HTTP 10.5.3, which buffers a frame of any size, joins
 * CONTINUATION frames without a limit, and keeps a call's headers until its first DATA frame
 * arrives. Not thread-safe.
 */
final class TrafficMeter {
  /** One byte of HPACK or SETTINGS can become a 24-byte object and a reference to it. */
  private static final int HEAP_PER_HEADER_BYTE = 32;

  /**
   * Covers a stream's state and a queued reply. It also covers the read-ahead below, because Akka
   * HTTP stops reading only after 1,024 queued replies.
   */
  private static final int HEAP_PER_FRAME = 2 << 10;

  /** Akka's TLS stage reads 16 chunks of 128 KiB ahead if the client does not read responses. */
  private static final int READ_AHEAD_BYTES = 2 << 20;

  /** Ordinary calls have smaller header blocks, and so cost no map entry. */
  private static final int SMALL_BLOCK_BYTES = 128;

  private static final byte[] PREFACE = ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  private static final ByteBuffer UPGRADED = ByteBuffer.wrap(ascii("HTTP/1.1 101"));

  /** The length of "PRI * HTTP", whose last letter can also start a preface. */
  private static final int PREFACE_UP_TO_SECOND_P = 10;

  /** A reason to close the connection. */
  enum Violation {
    FRAME_TOO_LARGE,
    HEADERS_TOO_LARGE,
    /** The client started HTTP/2 before its upgrade from HTTP/1.1 was accepted. */
    EARLY_UPGRADE
  }

  private final long maxBlockBytes;
  private final Http2Frames inbound = new Http2Frames(this::onFrame);
  private final Http2Frames outbound = new Http2Frames((type, flags, stream, length) -> {});

  /** Sizes of the header blocks of streams whose first DATA frame has not arrived. */
  private final Map<Integer, Long> waiting = new HashMap<>();

  private @Nullable Violation violation;
  private boolean isHttp2;
  private boolean isUpgraded;
  private boolean hasResponded;
  private boolean sawEarlyPreface;
  private boolean hasNoBody;
  private int lastStream;
  private int prefaceMatched;
  private long bytesSinceResponse;
  private long blockBytes;
  private long waitingBytes;
  private long cumulativeHeap;

  TrafficMeter(long maxBlockBytes) {
    this.maxBlockBytes = maxBlockBytes;
  }

  /** Reads bytes from the client, without changing the buffer's position. */
  void received(ByteBuffer bytes, int from, int to) {
    int at = from;
    while (!isHttp2 && at < to) {
      receivedHttp1(bytes.get(at++));
    }
    inbound.read(bytes, at, to);
  }

  /** Reads bytes to the client, without changing the buffer's position. */
  void sent(ByteBuffer bytes, int from, int to) {
    if (isHttp2) {
      outbound.read(bytes, from, to);
    } else if (from < to && !isUpgraded) {
      responded();
      isUpgraded = bytes.slice(from, Math.min(to - from, UPGRADED.limit())).equals(UPGRADED);
      if (isUpgraded && sawEarlyPreface) {
        violation = Violation.EARLY_UPGRADE;
      }
    }
  }

  /** Records that a part of an HTTP/1 response was sent. */
  void responded() {
    hasResponded = true;
    bytesSinceResponse = 0;
  }

  @Nullable
  Violation violation() {
    return violation;
  }

  boolean isInsideReceivedFrame() {
    return !inbound.isBetweenFrames();
  }

  /** Returns whether a frame may be inserted into the outbound bytes now. */
  boolean isBetweenSentFrames() {
    return isHttp2 && !isUpgraded && outbound.isBetweenFrames();
  }

  /**
   * Estimates the heap that an unauthenticated client holds. For HTTP/2 the estimate never falls,
   * because the frames do not show when Akka HTTP releases a reset or rejected stream.
   */
  long heapIfUnauthenticated() {
    return isHttp2
        ? cumulativeHeap
        : bytesSinceResponse * HEAP_PER_HEADER_BYTE + (hasResponded ? READ_AHEAD_BYTES : 0);
  }

  /** Estimates the heap for requests that have not reached a handler, where other limits apply. */
  long heapIfAuthenticated() {
    return isHttp2 ? waitingBytes * HEAP_PER_HEADER_BYTE : 2 * bytesSinceResponse;
  }

  private void receivedHttp1(byte next) {
    bytesSinceResponse++;
    if (next == PREFACE[prefaceMatched]) {
      prefaceMatched++;
    } else if (prefaceMatched == PREFACE_UP_TO_SECOND_P && next == PREFACE[1]) {
      prefaceMatched = 2;
    } else {
      prefaceMatched = next == PREFACE[0] ? 1 : 0;
    }
    if (prefaceMatched == PREFACE.length) {
      prefaceMatched = 0;
      isHttp2 = isUpgraded || (!hasResponded && bytesSinceResponse == PREFACE.length);
      sawEarlyPreface = !isHttp2;
    }
  }

  private void onFrame(int type, int flags, int stream, int length) {
    if (length > Http2Frames.MAX_PAYLOAD_BYTES) {
      violation = Violation.FRAME_TOO_LARGE;
      return;
    }
    long heap = length;
    switch (type) {
      case Http2Frames.HEADERS -> {
        blockBytes = 0;
        onHeaderFragment(stream, length);
        heap = HEAP_PER_FRAME + (long) length * HEAP_PER_HEADER_BYTE;
      }
      case Http2Frames.CONTINUATION -> {
        onHeaderFragment(stream, length);
        heap *= HEAP_PER_HEADER_BYTE;
      }
      case Http2Frames.SETTINGS -> heap *= HEAP_PER_HEADER_BYTE;
      case Http2Frames.DATA -> {
        if ((flags & Http2Frames.END_STREAM) != 0
            || (length > 0 && (flags & Http2Frames.PADDED) == 0)) {
          stopWaiting(stream);
        }
      }
      case Http2Frames.RST_STREAM -> stopWaiting(stream);
      default -> {}
    }
    cumulativeHeap += HEAP_PER_FRAME + heap;
    onBlockEnd(type, flags, stream);
  }

  private void onHeaderFragment(int stream, int length) {
    // The frame header counts too, so that empty frames cannot continue a block for ever.
    long before = blockBytes;
    blockBytes += Http2Frames.HEADER_BYTES + length;
    if (blockBytes > maxBlockBytes) {
      violation = Violation.HEADERS_TOO_LARGE;
    }
    if (blockBytes > SMALL_BLOCK_BYTES) {
      long added = before > SMALL_BLOCK_BYTES ? blockBytes - before : blockBytes;
      waiting.merge(stream, added, Long::sum);
      waitingBytes += added;
    }
  }

  /** A request without a body reaches its handler as soon as its header block is complete. */
  private void onBlockEnd(int type, int flags, int stream) {
    if (type == Http2Frames.HEADERS) {
      hasNoBody = (flags & Http2Frames.END_STREAM) != 0 && stream > lastStream;
      lastStream = Math.max(lastStream, stream);
    }
    boolean isHeaders = type == Http2Frames.HEADERS || type == Http2Frames.CONTINUATION;
    if (isHeaders && hasNoBody && (flags & Http2Frames.END_HEADERS) != 0) {
      stopWaiting(stream);
    }
  }

  private void stopWaiting(int stream) {
    @Nullable Long bytes = waiting.isEmpty() ? null : waiting.remove(stream);
    if (bytes != null) {
      waitingBytes -= bytes;
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
