package io.miso.redis.geo;

import static io.miso.redis.command.Flag.BLIND;
import static io.miso.redis.command.Flag.DENYOOM;
import static io.miso.redis.command.KeySpec.FIRST;
import static io.miso.redis.zset.SortedSets.STORE_MERGE;

import io.miso.crdt.ScoredSet;
import io.miso.redis.command.Call;
import io.miso.redis.command.Command;
import io.miso.redis.command.CommandTable;
import io.miso.redis.command.KeySpec;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import io.miso.redis.zset.ScoreUpdate;
import io.miso.redis.zset.SortedSets;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** Defines the geospatial commands, and executes those that do not search. */
public final class GeoCommands {

  private static final int ARGUMENTS_PER_MEMBER = 3;

  private GeoCommands() {}

  public static void register(CommandTable table) {
    CommandTable.Group geo = table.group("geo");
    geo.write(
        "geoadd",
        -5,
        FIRST,
        GeoCommands::add,
        "Adds members with their positions to a sorted set.",
        "Members unite, also against a concurrent removal. The latest position wins. `NX` and `XX` are checked on this node.",
        DENYOOM,
        BLIND);
    geo.read("geopos", -2, FIRST, GeoCommands::positions, "Returns the positions of members.");
    geo.read(
        "geohash",
        -2,
        FIRST,
        GeoCommands::hashes,
        "Returns the positions of members as geohash strings.");
    geo.read(
        "geodist", -4, FIRST, GeoCommands::distance, "Returns the distance between two members.");
    geo.read(
        "geosearch",
        -7,
        FIRST,
        search(SearchOptions::ofSearch),
        "Returns the members within a circle or box.");
    geo.write(
        "geosearchstore",
        -8,
        KeySpec.FIRST_TWO,
        search(SearchOptions::ofSearchStore),
        "Stores the members within a circle or box.",
        STORE_MERGE,
        DENYOOM);
    geo.read(
        "georadius_ro",
        -6,
        FIRST,
        search(SearchOptions::ofRadius),
        "Returns the members within a distance of a position.");
    geo.write(
        "georadius",
        -6,
        FIRST.and(args -> target(args, 6)),
        search(SearchOptions::ofRadius),
        "Returns or stores the members within a distance of a position.",
        STORE_MERGE,
        DENYOOM);
    geo.read(
        "georadiusbymember_ro",
        -5,
        FIRST,
        search(SearchOptions::ofRadiusByMember),
        "Returns the members within a distance of a member.");
    geo.write(
        "georadiusbymember",
        -5,
        FIRST.and(args -> target(args, 5)),
        search(SearchOptions::ofRadiusByMember),
        "Returns or stores the members within a distance of a member.",
        STORE_MERGE,
        DENYOOM);
  }

  private static Command.Handler search(Function<Call, SearchOptions> parser) {
    return call -> Search.execute(call, parser.apply(call));
  }

  /** Returns the position of the key after the last {@code STORE} or {@code STOREDIST}, if there is one. */
  private static List<Integer> target(byte[][] args, int firstOption) {
    List<Integer> found = List.of();
    for (int i = firstOption; i + 1 < args.length; i++) {
      String option = new String(args[i], StandardCharsets.ISO_8859_1);
      if (option.equalsIgnoreCase("store") || option.equalsIgnoreCase("storedist")) {
        found = List.of(++i);
      }
    }
    return found;
  }

  private static Reply add(Call call) {
    ScoreUpdate update = ScoreUpdate.withBasicOptions(call);
    int rest = call.size() - update.start();
    if (rest == 0 || rest % ARGUMENTS_PER_MEMBER != 0 || update.excludesAll()) {
      throw RedisException.syntax();
    }
    double[] scores = new double[rest / ARGUMENTS_PER_MEMBER];
    for (int i = 0; i < scores.length; i++) {
      Point point = Point.parse(call, update.start() + i * ARGUMENTS_PER_MEMBER);
      scores[i] = (double) GridCell.of(point, GridCell.MAX_LEVEL).firstScore();
    }
    return update.assign(scores);
  }

  private static Reply positions(Call call) {
    return perMember(call, point -> point.reply(call.protocol()), Reply.NULL_ARRAY);
  }

  private static Reply hashes(Call call) {
    return perMember(call, point -> Reply.text(GridCell.standardHash(point)), Reply.NULL);
  }

  private static Reply perMember(Call call, Function<Point, Reply> present, Reply absent) {
    ScoredSet set = SortedSets.at(call, 1);
    List<Reply> replies = new ArrayList<>();
    for (int i = 2; i < call.size(); i++) {
      Point point = Point.of(set, call.value(i));
      replies.add(point == null ? absent : present.apply(point));
    }
    return new Reply.Array(replies);
  }

  private static Reply distance(Call call) {
    if (call.size() > 5) {
      throw RedisException.syntax();
    }
    Unit unit = call.size() == 5 ? Unit.parse(call, 4) : Unit.METRE;
    ScoredSet set = SortedSets.at(call, 1);
    Point one = Point.of(set, call.value(2));
    Point other = Point.of(set, call.value(3));
    return one == null || other == null ? Reply.NULL : unit.reply(one.distanceTo(other));
  }
}
