package io.miso.redis.zset;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.BLOCKING;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.Flag.FAST;
import static io.miso.redis.command.KeySpec.FIRST;
import static io.miso.redis.zset.Interval.By.LEX;
import static io.miso.redis.zset.Interval.By.RANK;
import static io.miso.redis.zset.Interval.By.SCORE;
import static io.miso.redis.zset.SetAlgebra.Operation.DIFFERENCE;
import static io.miso.redis.zset.SetAlgebra.Operation.INTERSECTION;
import static io.miso.redis.zset.SetAlgebra.Operation.UNION;
import static io.miso.redis.zset.SortedSets.STORE_MERGE;

import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.command.Pops;

/** Defines the sorted-set commands. */
public final class SortedSetCommands {

  private static final String REMOVAL =
      "Removes only the writes that this node has seen. A member that is added or incremented concurrently stays.";

  private SortedSetCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group sets = table.group("sorted-set");
    registerWrites(sets);
    registerPops(sets);
    registerReads(sets);
    registerRanges(sets);
    registerAlgebra(sets);
  }

  private static void registerWrites(CommandTable.Group sets) {
    sets.write(
        "zadd",
        -4,
        FIRST,
        call -> ScoreUpdate.execute(call, false),
        "Adds members, or changes their scores.",
        "Members unite, also against a concurrent removal. The latest score wins, plus the increments that it had not seen. `NX`, `XX`, `GT` and `LT` are checked on this node; `INCR` merges like `ZINCRBY`.",
        DENYOOM,
        FAST,
        BLIND);
    sets.write(
        "zincrby",
        4,
        FIRST,
        call -> ScoreUpdate.execute(call, true),
        "Adds to the score of a member.",
        "Increments add up. After a concurrent removal, the score is the sum of the increments that the removal had not seen.",
        DENYOOM,
        FAST,
        BLIND);
    sets.write("zrem", -3, FIRST, Removals::members, "Removes members.", REMOVAL, FAST);
    sets.write(
        "zremrangebyrank",
        4,
        FIRST,
        call -> Removals.range(call, RANK),
        "Removes the members between two ranks.",
        REMOVAL);
    sets.write(
        "zremrangebyscore",
        4,
        FIRST,
        call -> Removals.range(call, SCORE),
        "Removes the members between two scores.",
        REMOVAL);
    sets.write(
        "zremrangebylex",
        4,
        FIRST,
        call -> Removals.range(call, LEX),
        "Removes the members between two strings.",
        REMOVAL);
  }

  private static void registerPops(CommandTable.Group sets) {
    KeySpec allButLast = KeySpec.range(1, -2, 1);
    sets.write(
        "zpopmin",
        -2,
        FIRST,
        call -> Removals.pop(call, false),
        "Removes and returns the members with the lowest scores.",
        Pops.MERGE,
        FAST);
    sets.write(
        "zpopmax",
        -2,
        FIRST,
        call -> Removals.pop(call, true),
        "Removes and returns the members with the highest scores.",
        Pops.MERGE,
        FAST);
    sets.write(
        "zmpop",
        -4,
        KeySpec.NONE.andCountedAt(1),
        Removals::multiPop,
        "Pops members from the first of several sorted sets that exists.",
        Pops.MERGE);
    sets.write(
        "bzpopmin",
        -3,
        allButLast,
        call -> Removals.blockingPop(call, false),
        "Pops the lowest member of one of several sorted sets, or waits for one.",
        Pops.MERGE,
        FAST,
        BLOCKING);
    sets.write(
        "bzpopmax",
        -3,
        allButLast,
        call -> Removals.blockingPop(call, true),
        "Pops the highest member of one of several sorted sets, or waits for one.",
        Pops.MERGE,
        FAST,
        BLOCKING);
    sets.write(
        "bzmpop",
        -5,
        KeySpec.NONE.andCountedAt(2),
        Removals::multiPop,
        "Pops members from the first of several sorted sets that exists, or waits for one.",
        Pops.MERGE,
        BLOCKING);
  }

  private static void registerReads(CommandTable.Group sets) {
    sets.read("zcard", 2, FIRST, MemberReads::size, "Returns the number of members.", FAST);
    sets.read("zscore", 3, FIRST, MemberReads::score, "Returns the score of a member.", FAST);
    sets.read("zmscore", -3, FIRST, MemberReads::scores, "Returns the scores of members.", FAST);
    sets.read(
        "zrank",
        -3,
        FIRST,
        call -> MemberReads.rank(call, false),
        "Returns the rank of a member, counted from the lowest score.",
        FAST);
    sets.read(
        "zrevrank",
        -3,
        FIRST,
        call -> MemberReads.rank(call, true),
        "Returns the rank of a member, counted from the highest score.",
        FAST);
    sets.read("zrandmember", -2, FIRST, MemberReads::random, "Returns random members.");
    sets.read(
        "zscan", -3, FIRST, MemberReads::scan, "Returns the next page of members and scores.");
  }

  private static void registerRanges(CommandTable.Group sets) {
    sets.read(
        "zcount",
        4,
        FIRST,
        call -> RangeQuery.count(call, SCORE),
        "Counts the members between two scores.",
        FAST);
    sets.read(
        "zlexcount",
        4,
        FIRST,
        call -> RangeQuery.count(call, LEX),
        "Counts the members between two strings.",
        FAST);
    sets.read(
        "zrange",
        -4,
        FIRST,
        RangeQuery::read,
        "Returns the members between two ranks, scores or strings.");
    sets.read(
        "zrevrange",
        -4,
        FIRST,
        call -> RangeQuery.read(call, RANK, true),
        "Returns the members between two ranks, in descending order.");
    sets.read(
        "zrangebyscore",
        -4,
        FIRST,
        call -> RangeQuery.read(call, SCORE, false),
        "Returns the members between two scores.");
    sets.read(
        "zrevrangebyscore",
        -4,
        FIRST,
        call -> RangeQuery.read(call, SCORE, true),
        "Returns the members between two scores, in descending order.");
    sets.read(
        "zrangebylex",
        -4,
        FIRST,
        call -> RangeQuery.read(call, LEX, false),
        "Returns the members between two strings.");
    sets.read(
        "zrevrangebylex",
        -4,
        FIRST,
        call -> RangeQuery.read(call, LEX, true),
        "Returns the members between two strings, in descending order.");
    sets.write(
        "zrangestore",
        -5,
        KeySpec.FIRST_TWO,
        RangeQuery::store,
        "Stores the members between two ranks, scores or strings.",
        STORE_MERGE,
        DENYOOM);
  }

  private static void registerAlgebra(CommandTable.Group sets) {
    KeySpec inputs = KeySpec.NONE.andCountedAt(1);
    KeySpec targetAndInputs = FIRST.andCountedAt(2);
    sets.read(
        "zunion",
        -3,
        inputs,
        call -> SetAlgebra.read(call, UNION),
        "Returns the union of sorted sets.");
    sets.read(
        "zinter",
        -3,
        inputs,
        call -> SetAlgebra.read(call, INTERSECTION),
        "Returns the intersection of sorted sets.");
    sets.read(
        "zdiff",
        -3,
        inputs,
        call -> SetAlgebra.read(call, DIFFERENCE),
        "Returns the members of a sorted set that are in none of the others.");
    sets.read(
        "zintercard",
        -3,
        inputs,
        SetAlgebra::countCommon,
        "Returns the size of the intersection of sorted sets.");
    sets.write(
        "zunionstore",
        -4,
        targetAndInputs,
        call -> SetAlgebra.store(call, UNION),
        "Stores the union of sorted sets.",
        STORE_MERGE,
        DENYOOM);
    sets.write(
        "zinterstore",
        -4,
        targetAndInputs,
        call -> SetAlgebra.store(call, INTERSECTION),
        "Stores the intersection of sorted sets.",
        STORE_MERGE,
        DENYOOM);
    sets.write(
        "zdiffstore",
        -4,
        targetAndInputs,
        call -> SetAlgebra.store(call, DIFFERENCE),
        "Stores the members of a sorted set that are in none of the others.",
        STORE_MERGE,
        DENYOOM);
  }
}
