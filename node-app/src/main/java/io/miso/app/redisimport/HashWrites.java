package io.miso.app.redisimport;

import io.miso.app.redisclient.Request;
import io.miso.redis.rdb.ValueVisitor;
import io.miso.redis.resp.Numbers;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The commands that write some fields of a hash, in their order: {@code HSET}, and one {@code HSETEX} for each field with a TTL. */
final class HashWrites {
  private final byte[] key;
  private final List<Request> commands = new ArrayList<>();
  private @Nullable Request openSet;

  HashWrites(byte[] key) {
    this.key = key;
  }

  /** @param expiryMs Unix time in milliseconds, or {@link ValueVisitor#PERMANENT} */
  void add(byte[] name, byte[] value, long expiryMs) {
    if (expiryMs != ValueVisitor.PERMANENT) {
      commands.add(Request.of("HSETEX", key, "PXAT", expiryMs, "FIELDS", 1, name, value));
      openSet = null;
      return;
    }
    if (openSet == null) {
      openSet = Request.of("HSET", key);
      commands.add(openSet);
    }
    openSet.add(name, value);
  }

  /** Removes and returns the commands. */
  List<Request> take() {
    List<Request> taken = List.copyOf(commands);
    commands.clear();
    openSet = null;
    return taken;
  }

  /** Gives the fields of such a command to a visitor. The arguments are those after the key. */
  static void visit(String command, List<byte[]> arguments, ValueVisitor visitor) {
    boolean hasTtl = command.equals("HSETEX");
    long expiryMs =
        hasTtl ? Numbers.parseLong(arguments.get(1)).orElseThrow() : ValueVisitor.PERMANENT;
    for (int i = hasTtl ? 4 : 0; i < arguments.size(); i += 2) {
      visitor.field(arguments.get(i), arguments.get(i + 1), expiryMs);
    }
  }
}
