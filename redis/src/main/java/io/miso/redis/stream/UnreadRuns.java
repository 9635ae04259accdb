package io.miso.redis.stream;

import io.miso.crdt.LogGroup;
import io.miso.crdt.LogRun;
import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@linkplain LogGroup#lateRuns runs of late entries} in replies and arguments: the id and index of the first entry, then those of the last. */
final class UnreadRuns {
  /** Each read rewrites a group's cursor, which takes 40 bytes for a run. The engine accepts an edit with this many under any limit for values. */
  static final int MAX_RUNS = 300;

  private static final int WORDS = 4;

  private UnreadRuns() {}

  /** Returns a group's runs, or null if there are too many. */
  static @Nullable List<LogRun> of(LogGroup group) {
    List<LogRun> runs = group.lateRuns(MAX_RUNS + 1);
    return runs.size() > MAX_RUNS ? null : runs;
  }

  static Reply reply(LogGroup group) {
    List<LogRun> runs = of(group);
    return runs == null
        ? Reply.NULL
        : StreamReplies.each(
            runs,
            run -> Reply.array(
                StreamReplies.id(run.first()),
                Reply.of(run.firstIndex()),
                StreamReplies.id(run.last()),
                Reply.of(run.lastIndex())));
  }

  /** Parses the arguments from a position on. */
  static List<LogRun> parse(Call call, int first) {
    if ((call.size() - first) % WORDS != 0) {
      throw StreamReplies.subcommandSyntax(call);
    }
    if (call.size() - first > MAX_RUNS * WORDS) {
      throw new RedisException("ERR too many ranges: the limit is " + MAX_RUNS);
    }
    List<LogRun> runs = new ArrayList<>();
    for (int at = first; at < call.size(); at += WORDS) {
      runs.add(new LogRun(
          StreamIds.exact(call.text(at)),
          index(call, at + 1),
          StreamIds.exact(call.text(at + 2)),
          index(call, at + 3)));
    }
    if (!LogRun.ascend(runs)) {
      throw new RedisException("ERR the ranges must ascend and must not overlap");
    }
    return runs;
  }

  private static int index(Call call, int at) {
    return (int)
        call.integer(at, 0, Integer.MAX_VALUE, "ERR an index must be 0 or a positive integer");
  }
}
