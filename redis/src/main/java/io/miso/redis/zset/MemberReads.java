package io.miso.redis.zset;

import io.miso.crdt.DecodedSize;
import io.miso.crdt.ScanPage;
import io.miso.crdt.ScoredSet;
import io.miso.crdt.ScoredSet.Scored;
import io.miso.redis.command.Call;
import io.miso.redis.command.Sampling;
import io.miso.redis.command.ScanOptions;
import io.miso.redis.keyspace.Values;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Executes the commands that read a sorted set other than by range. */
final class MemberReads {

  private MemberReads() {}

  static Reply size(Call call) {
    return Reply.of(SortedSets.at(call, 1).size());
  }

  static Reply score(Call call) {
    return reply(SortedSets.at(call, 1).score(call.value(2)));
  }

  static Reply scores(Call call) {
    ScoredSet set = SortedSets.at(call, 1);
    return new Reply.Array(IntStream.range(2, call.size())
        .mapToObj(i -> reply(set.score(call.value(i))))
        .toList());
  }

  private static Reply reply(@Nullable Double score) {
    return score == null ? Reply.NULL : new Reply.Real(score);
  }

  static Reply rank(Call call, boolean isDescending) {
    if (call.size() > 4) {
      throw RedisException.arity(call.command().name());
    }
    boolean withScore = call.size() == 4;
    if (withScore && !call.option(3).equals("withscore")) {
      throw RedisException.syntax();
    }
    ScoredSet set = SortedSets.at(call, 1);
    int ascending = set.rank(call.value(2));
    if (ascending < 0) {
      return withScore ? Reply.NULL_ARRAY : Reply.NULL;
    }
    Reply rank = Reply.of(isDescending ? set.size() - 1 - ascending : ascending);
    return withScore ? Reply.array(rank, score(call)) : rank;
  }

  static Reply random(Call call) {
    if (call.size() == 2) {
      List<Scored> members = SortedSets.at(call, 1).members();
      return members.isEmpty()
          ? Reply.NULL
          : Values.reply(members.get(Sampling.index(members.size())).member());
    }
    long count = Sampling.count(call);
    boolean withScores = Sampling.hasOption(call, "withscores");
    List<Scored> members = SortedSets.at(call, 1).members();
    DecodedSize held = new DecodedSize();
    List<Reply> chosen = Sampling.sample(count, members.size(), index -> {
          Scored each = members.get(index);
          return List.of(Values.reply(held.hold(each.member())), new Reply.Real(each.score()));
        })
        .stream()
        .flatMap(pair -> pair.stream().limit(withScores ? 2 : 1))
        .toList();
    return withScores ? new Reply.Pairs(chosen) : new Reply.Array(chosen);
  }

  static Reply scan(Call call) {
    ScanOptions options = ScanOptions.parse(call);
    ScoredSet set = SortedSets.at(call, 1);
    ScanPage<Scored> page = ScanOptions.isOnePage(set, set.size())
        ? new ScanPage<>(set.members(), 0)
        : options.limitedFor(set).page(set::scan);
    return options.reply(page, Scored::member, each -> Reply.text(Numbers.format(each.score())));
  }
}
