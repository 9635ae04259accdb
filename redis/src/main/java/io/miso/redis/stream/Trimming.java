package io.miso.redis.stream;

import io.miso.crdt.AppendLog;
import io.miso.crdt.LogId;
import io.miso.node.engine.types.RangeRemoval;
import io.miso.redis.command.Call;
import io.miso.redis.command.EventClass;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import org.jspecify.annotations.Nullable;

/** The trimming options of {@code XADD} and {@code XTRIM}. */
final class Trimming {
  /** Approximate trimming removes whole blocks, whose size is that of Redis's stream nodes by default. */
  private static final int BLOCK_ENTRIES = 100;

  private static final int BLOCK_BYTES = 4096;
  private static final int DEFAULT_LIMIT = 100 * BLOCK_ENTRIES;
  private static final long ABSENT = -1;

  /** A stream that keeps this many entries is not trimmed in blocks. If it is capped at the limit for elements, it could never fill another block. */
  private static final int MIN_EXACT_LENGTH = 1000;

  private final Call call;
  private long maxLength = ABSENT;
  private @Nullable LogId minId;
  private boolean isApproximate;
  private long limit = ABSENT;

  Trimming(Call call) {
    this.call = call;
  }

  /** Parses the option at a position. Returns the position after it, or the same position if there is no trimming option. */
  int parse(int index) {
    if (index + 1 >= call.size()) {
      return index;
    }
    return switch (call.option(index)) {
      case "maxlen" -> {
        int threshold = parseOperator(index + 1);
        maxLength = notNegative(threshold, "MAXLEN");
        yield threshold + 1;
      }
      case "minid" -> {
        int threshold = parseOperator(index + 1);
        minId = StreamIds.exact(call.text(threshold));
        yield threshold + 1;
      }
      case "limit" -> {
        limit = notNegative(index + 1, "LIMIT");
        yield index + 2;
      }
      default -> index;
    };
  }

  private int parseOperator(int index) {
    if (isRequested()) {
      throw syntax("MAXLEN and MINID options at the same time are not compatible");
    }
    String operator = index + 1 < call.size() ? call.text(index) : "";
    isApproximate = operator.equals("~");
    return isApproximate || operator.equals("=") ? index + 1 : index;
  }

  private long notNegative(int index, String option) {
    long value = call.integer(index);
    if (value < 0) {
      throw new RedisException("ERR The " + option + " argument must be >= 0.");
    }
    return value;
  }

  private boolean isRequested() {
    return maxLength != ABSENT || minId != null;
  }

  /** Checks that the parsed options fit together. */
  void validate(boolean isRequired) {
    if (limit > 0 && !isRequested()) {
      throw syntax("LIMIT cannot be used without specifying a trimming strategy");
    }
    if (isRequired && !isRequested()) {
      throw syntax("XTRIM must be called with a trimming strategy");
    }
    if (limit != ABSENT && !isApproximate) {
      throw syntax("LIMIT cannot be used without the special ~ option");
    }
  }

  private static RedisException syntax(String reason) {
    return new RedisException("ERR syntax error, " + reason);
  }

  /** Trims a stream, and returns the number of removed entries. */
  int apply(Key key, AppendLog log) {
    int count = count(log);
    if (count > 0) {
      call.db().remove(key, log, new RangeRemoval(0, count));
      call.notify(EventClass.STREAM, "xtrim", key);
    }
    return count;
  }

  /** Returns the number of entries to remove. */
  int count(AppendLog log) {
    return count(log, 0);
  }

  /** Like {@link #count(AppendLog)}, after the command has removed some entries. */
  int count(AppendLog log, int removed) {
    int excess = isRequested() ? excess(log) : 0;
    if (!isApproximate || excess == 0) {
      return excess;
    }
    long max = limit == ABSENT ? DEFAULT_LIMIT : limit;
    int allowed = max == 0 ? excess : (int) Math.min(excess, max - removed);
    return log.size() - excess >= MIN_EXACT_LENGTH ? allowed : wholeBlocks(log, allowed);
  }

  private int excess(AppendLog log) {
    long kept = minId == null ? maxLength : log.entries(minId, LogId.MAX).size();
    return (int) Math.max(0, log.size() - kept);
  }

  private static int wholeBlocks(AppendLog log, int allowed) {
    long fitting = BLOCK_BYTES / log.entries().get(0).payload().weight();
    int block = (int) Math.max(1, Math.min(BLOCK_ENTRIES, fitting));
    // Blocks start at the first entry that was ever added, so the first one can be incomplete.
    int inLastBlock = (int) ((log.entriesAdded() - log.size() + allowed) % block);
    return allowed == log.size() ? allowed : Math.max(0, allowed - inLastBlock);
  }
}
