package io.miso.redis.server;

import io.miso.node.engine.Databases;
import io.miso.node.operation.ObjectKey;
import io.miso.redis.command.Command;
import io.miso.redis.keyspace.Key;
import io.miso.redis.keyspace.Values;
import java.util.List;

/** Tells the engine which keys and members a batch of requests will probably use. A wrong guess only costs time. */
final class PipelinePrefetch {

  /** Decoding a longer key or member twice would cost more than its cache misses. */
  private static final int MAX_BYTES = 256;

  private PipelinePrefetch() {}

  static void run(
      List<byte[][]> requests, CommandIndex index, Databases databases, ObjectKey database) {
    if (!databases.beginPrefetch(database, requests.size())) {
      return;
    }
    for (byte[][] args : requests) {
      CommandIndex.Entry entry = index.find(args);
      if (entry != null
          && args.length > 1
          && args[1].length <= MAX_BYTES
          && entry.command().keys().first() == 1) {
        int member = memberPosition(entry.command(), args);
        databases.prefetch(
            Key.of(args[1]).name(),
            member > 1 && args[member].length <= MAX_BYTES ? Values.of(args[member]) : null);
      }
    }
    databases.endPrefetch();
  }

  /** Most commands have a field after the key, or a member at the end. */
  private static int memberPosition(Command command, byte[][] args) {
    return switch (command.group()) {
      case "hash" -> Math.min(2, args.length - 1);
      case "sorted-set" -> args.length - 1;
      default -> 0;
    };
  }
}
