package io.miso.redis.geo;

import io.miso.crdt.ScoredSet;
import io.miso.crdt.Value;
import io.miso.redis.command.Call;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.math.BigDecimal;
import java.math.RoundingMode;
import org.jspecify.annotations.Nullable;

/** A position on Earth in degrees. Distances are in metres on Redis's sphere, and are computed in Redis's order so that they round alike. */
record Point(double longitude, double latitude) {

  static final double MAX_LONGITUDE = 180;

  /** The limit of the Web Mercator projection. */
  static final double MAX_LATITUDE = 85.05112878;

  static final double EARTH_RADIUS = 6372797.560856;
  static final double RADIANS_PER_DEGREE = Math.PI / 180;

  private static final int REPLY_DECIMALS = 17;
  private static final int ERROR_DECIMALS = 6;

  /** Parses a longitude, and the latitude after it. */
  static Point parse(Call call, int index) {
    Point point = new Point(call.real(index), call.real(index + 1));
    if (Math.abs(point.longitude) > MAX_LONGITUDE || Math.abs(point.latitude) > MAX_LATITUDE) {
      throw new RedisException("ERR invalid longitude,latitude pair " + quoted(point.longitude)
          + "," + quoted(point.latitude));
    }
    return point;
  }

  private static String quoted(double degrees) {
    return Double.isFinite(degrees)
        ? rounded(degrees, ERROR_DECIMALS).toPlainString()
        : Numbers.format(degrees);
  }

  /** Returns the position of a member, or null if the member is absent. */
  static @Nullable Point of(ScoredSet set, Value member) {
    Double score = set.score(member);
    return score == null ? null : GridCell.ofScore(score).centre();
  }

  /** Returns the great-circle distance by the haversine formula. */
  double distanceTo(Point other) {
    double across = Math.sin((radians(other.longitude) - radians(longitude)) / 2);
    if (across == 0) {
      return latitudeDistanceTo(other);
    }
    double along = Math.sin((radians(other.latitude) - radians(latitude)) / 2);
    double haversine = along * along
        + Math.cos(radians(latitude)) * Math.cos(radians(other.latitude)) * across * across;
    return 2 * EARTH_RADIUS * Math.asin(Math.sqrt(Math.min(1, haversine)));
  }

  /** Returns the distance between the two parallels. */
  double latitudeDistanceTo(Point other) {
    return EARTH_RADIUS * Math.abs(radians(other.latitude) - radians(latitude));
  }

  static double radians(double degrees) {
    return degrees * RADIANS_PER_DEGREE;
  }

  Reply reply(int protocol) {
    return Reply.array(coordinate(longitude, protocol), coordinate(latitude, protocol));
  }

  private static Reply coordinate(double degrees, int protocol) {
    return protocol == 2
        ? Reply.text(rounded(degrees, REPLY_DECIMALS).stripTrailingZeros().toPlainString())
        : new Reply.Real(degrees);
  }

  private static BigDecimal rounded(double degrees, int decimals) {
    return new BigDecimal(degrees).setScale(decimals, RoundingMode.HALF_EVEN);
  }
}
