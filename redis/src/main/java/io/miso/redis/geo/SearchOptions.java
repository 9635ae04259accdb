package io.miso.redis.geo;

import io.miso.crdt.ScoredSet;
import io.miso.redis.command.Call;
import io.miso.redis.command.Flag;
import io.miso.redis.keyspace.Key;
import io.miso.redis.resp.RedisException;
import io.miso.redis.zset.SortedSets;
import org.jspecify.annotations.Nullable;

/** The parsed arguments of {@code GEOSEARCH}, {@code GEORADIUS} and their variants. */
final class SearchOptions {

  /** The orders of a result by distance. */
  enum Order {
    NONE,
    ASCENDING,
    DESCENDING
  }

  final ScoredSet set;

  /** The centre and the shape can be null only if the set is empty. */
  @Nullable
  Point centre;

  @Nullable
  Shape shape;

  @Nullable
  Key target;

  boolean storesDistance;
  boolean withDistance;
  boolean withHash;
  boolean withCoordinates;
  Order order = Order.NONE;

  /** 0 for all matches. */
  long count;

  /** True to stop at the first {@link #count} matches. */
  boolean acceptsAny;

  private final Call call;
  private final boolean isGeoSearch;
  private boolean fromMember;
  private boolean fromCoordinates;

  private SearchOptions(Call call, int source, boolean isGeoSearch) {
    this.call = call;
    this.isGeoSearch = isGeoSearch;
    this.set = SortedSets.at(call, source);
  }

  static SearchOptions ofRadius(Call call) {
    SearchOptions options = new SearchOptions(call, 1, false);
    options.centre = Point.parse(call, 2);
    options.shape = Shape.circle(call, 4);
    return options.parseFrom(6);
  }

  static SearchOptions ofRadiusByMember(Call call) {
    SearchOptions options = new SearchOptions(call, 1, false);
    if (options.set.isLive()) {
      options.centre = options.positionOfMember(2);
      options.shape = Shape.circle(call, 3);
    }
    return options.parseFrom(5);
  }

  static SearchOptions ofSearch(Call call) {
    return new SearchOptions(call, 1, true).parseFrom(2);
  }

  static SearchOptions ofSearchStore(Call call) {
    SearchOptions options = new SearchOptions(call, 2, true);
    options.target = call.key(1);
    return options.parseFrom(3);
  }

  /** Returns the name of the keyspace event for a stored result. */
  String event() {
    return isGeoSearch ? "geosearchstore" : "georadiusstore";
  }

  boolean hasDetails() {
    return withDistance || withHash || withCoordinates;
  }

  private SearchOptions parseFrom(int start) {
    int index = start;
    while (index < call.size()) {
      index += 1 + parseOption(call.option(index), index + 1);
    }
    validate();
    if (count > 0 && !acceptsAny && order == Order.NONE) {
      order = Order.ASCENDING;
    }
    return this;
  }

  /** Returns the number of the option's values, which start at an index. */
  private int parseOption(String option, int values) {
    switch (option) {
      case "withdist" -> withDistance = true;
      case "withhash" -> withHash = true;
      case "withcoord" -> withCoordinates = true;
      case "any" -> acceptsAny = true;
      case "asc" -> order = Order.ASCENDING;
      case "desc" -> order = Order.DESCENDING;
      case "count" -> {
        return parseCount(values);
      }
      case "store", "storedist" -> {
        return parseStore(option.equals("storedist"), values);
      }
      default -> {
        return parseArea(option, values);
      }
    }
    return 0;
  }

  private int parseCount(int index) {
    require(index < call.size());
    count = call.integer(index);
    if (count <= 0) {
      throw new RedisException("ERR COUNT must be > 0");
    }
    return 1;
  }

  private int parseStore(boolean isDistance, int index) {
    require(call.command().has(Flag.WRITE) && (isGeoSearch ? isDistance : index < call.size()));
    storesDistance = isDistance;
    if (isGeoSearch) {
      return 0;
    }
    target = call.key(index);
    return 1;
  }

  private int parseArea(String option, int index) {
    require(isGeoSearch);
    int available = call.size() - index;
    switch (option) {
      case "frommember" -> {
        require(available >= 1 && !fromCoordinates);
        fromMember = true;
        centre = set.isLive() ? positionOfMember(index) : null;
        return 1;
      }
      case "fromlonlat" -> {
        require(available >= 2 && !fromMember);
        fromCoordinates = true;
        centre = Point.parse(call, index);
        return 2;
      }
      case "byradius" -> {
        require(available >= 2 && (shape == null || !shape.isBox()));
        shape = Shape.circle(call, index);
        return 2;
      }
      case "bybox" -> {
        require(available >= 3 && (shape == null || shape.isBox()));
        shape = Shape.box(call, index);
        return 3;
      }
      default -> throw RedisException.syntax();
    }
  }

  private Point positionOfMember(int index) {
    Point point = Point.of(set, call.value(index));
    if (point == null) {
      throw new RedisException("ERR could not decode requested zset member");
    }
    return point;
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw RedisException.syntax();
    }
  }

  private void validate() {
    if (target != null && hasDetails()) {
      throw new RedisException(
          "ERR " + (isGeoSearch ? "GEOSEARCHSTORE" : "STORE option in GEORADIUS")
              + " is not compatible with WITHDIST, WITHHASH and WITHCOORD options");
    }
    if (isGeoSearch && !fromMember && !fromCoordinates) {
      throw new RedisException(
          "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for " + call.text(0));
    }
    if (isGeoSearch && shape == null) {
      throw new RedisException(
          "ERR exactly one of BYRADIUS and BYBOX can be specified for " + call.text(0));
    }
    if (acceptsAny && count == 0) {
      throw new RedisException("ERR the ANY argument requires COUNT argument");
    }
  }
}
