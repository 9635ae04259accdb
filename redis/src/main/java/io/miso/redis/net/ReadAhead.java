package io.miso.redis.net;

import io.miso.redis.resp.ProtocolException;
import io.miso.redis.resp.RequestParser;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Parses a pipeline's requests in batches, so that the handler can prefetch their data. */
final class ReadAhead {

  private static final int MAX_REQUESTS = 64;
  private static final int MAX_BYTES = 16 * 1024;

  private final RequestParser parser;
  private final RequestHandler handler;
  private final List<byte[][]> batch = new ArrayList<>();
  private int next;
  private long batchBytes;

  /** Follows the requests of the batch. */
  private @Nullable ProtocolException failure;

  ReadAhead(RequestParser parser, RequestHandler handler) {
    this.parser = parser;
    this.handler = handler;
  }

  /** See {@link RequestParser#next}. */
  byte @Nullable [][] next(ByteBuffer input) throws ProtocolException {
    if (next < batch.size()) {
      byte[][] request = batch.get(next++);
      if (next == batch.size()) {
        clearBatch();
      }
      return request;
    }
    if (failure != null) {
      throw failure;
    }
    // A request can authenticate the client, which raises the limits for the next one.
    if (!handler.isAuthenticated()) {
      return parser.next(input);
    }
    fill(input);
    return hasNext() ? next(input) : null;
  }

  private void clearBatch() {
    batch.clear();
    next = 0;
    batchBytes = 0;
  }

  /** Frees the requests that the handler has not received. */
  void discard() {
    clearBatch();
    parser.reset();
  }

  /** Parses ahead, as {@link #next} would. Returns true if the input was exactly one request. */
  boolean parseLone(ByteBuffer input) {
    if (hasNext() || !handler.isAuthenticated()) {
      return false;
    }
    fill(input);
    return batch.size() == 1 && failure == null && !input.hasRemaining();
  }

  /** Returns the next request if it has been parsed. */
  byte @Nullable [][] peek() {
    return next < batch.size() ? batch.get(next) : null;
  }

  private void fill(ByteBuffer input) {
    try {
      while (batch.size() < MAX_REQUESTS && batchBytes < MAX_BYTES) {
        byte[][] request = parser.next(input);
        if (request == null) {
          break;
        }
        batch.add(request);
        for (byte[] argument : request) {
          batchBytes += argument.length + RequestParser.ARGUMENT_OVERHEAD;
        }
      }
    } catch (ProtocolException e) {
      failure = e;
    }
    if (batch.size() > 1) {
      handler.prefetch(batch);
    }
  }

  /** Returns true if {@link #next} has a result without further input. */
  boolean hasNext() {
    return !batch.isEmpty() || failure != null;
  }

  /** Returns the heap usage of the requests that the handler has not received. */
  long bufferedBytes() {
    return parser.bufferedBytes() + batchBytes;
  }
}
