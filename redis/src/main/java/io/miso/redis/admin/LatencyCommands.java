package io.miso.redis.admin;

import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.Flag;
import io.miso.redis.context.Durations;
import io.miso.redis.context.ServerContext;
import io.miso.redis.resp.Reply;
import io.miso.redis.resp.ReplyMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** {@code LATENCY}. The histograms cover all functions of the node. */
final class LatencyCommands {

  private LatencyCommands() {}

  static void register(ServerContext context, ServerGroup server) {
    server.add(
        "latency|latest",
        2,
        call -> Reply.EMPTY_ARRAY,
        "Returns no events, because MISO has no latency monitor.",
        Flag.NOSCRIPT);
    server.add(
        "latency|history", 3, call -> Reply.EMPTY_ARRAY, "Returns no samples.", Flag.NOSCRIPT);
    server.add(
        "latency|histogram",
        -2,
        call -> histograms(context, call),
        "Returns the distribution of the durations of some or all commands.",
        Flag.NOSCRIPT);
    server.add(
        "latency|reset",
        -2,
        call -> Reply.ZERO,
        "Returns 0, because there are no events to reset.",
        Flag.NOSCRIPT);
  }

  private static Reply histograms(ServerContext context, Call call) {
    Set<String> names =
        IntStream.range(2, call.size()).mapToObj(call::option).collect(Collectors.toSet());
    ReplyMap histograms = new ReplyMap();
    for (Command command : context.table().all()) {
      String name = command.name();
      Durations durations = context.statistics().of(name).durations();
      if (durations.count() > 0
          && (names.isEmpty()
              || names.contains(name)
              || names.contains(name.replaceFirst("\\|.*", "")))) {
        histograms.put(name, histogram(durations));
      }
    }
    return histograms.reply();
  }

  private static Reply histogram(Durations durations) {
    List<Reply> buckets = new ArrayList<>();
    durations
        .cumulativeCounts()
        .forEach((bound, calls) -> buckets.addAll(List.of(Reply.of(bound), Reply.of(calls))));
    return new ReplyMap()
        .put("calls", durations.count())
        .put("histogram_usec", new Reply.Entries(buckets))
        .reply();
  }
}
