package io.miso.redis.server;

import io.miso.redis.resp.RequestParser;
import java.util.ArrayList;
import java.util.List;

/** The commands between {@code MULTI} and {@code EXEC}. */
final class CommandQueue {

  private static final int COMMAND_OVERHEAD = 48;

  /** A command whose arity and permissions have been checked. */
  @SuppressWarnings("ArrayRecordComponent") // never compared, and copies would be slow
  record Queued(CommandIndex.Entry entry, byte[][] args) {}

  private List<Queued> commands = new ArrayList<>();
  private long bytes;
  private boolean isAborted;

  /** Adds a command. Returns false if the queue would exceed a size in bytes. */
  boolean add(CommandIndex.Entry entry, byte[][] args, long maxBytes) {
    if (isAborted) {
      return true;
    }
    commands.add(new Queued(entry, args));
    bytes += bytesOf(args);
    return bytes <= maxBytes;
  }

  /** Makes {@code EXEC} fail. */
  void abort() {
    isAborted = true;
    commands = List.of();
    bytes = 0;
  }

  boolean isAborted() {
    return isAborted;
  }

  List<Queued> commands() {
    return commands;
  }

  long bytes() {
    return bytes;
  }

  /** Returns the estimated heap usage of a request. */
  static long bytesOf(byte[][] args) {
    return COMMAND_OVERHEAD + RequestParser.heapBytes(args);
  }
}
