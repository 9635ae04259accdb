package io.miso.redis.geo;

import io.miso.redis.command.Call;
import io.miso.redis.resp.Numbers;
import io.miso.redis.resp.RedisException;

/**
 * The circle or box of a search, without its centre. Lengths are in metres.
 *
 * @param reach the distance from the centre to the farthest point
 * @param unit the unit of the client's arguments, and of the distances in the result
 */
record Shape(boolean isBox, double halfWidth, double halfHeight, double reach, Unit unit) {

  /** Parses a radius and a unit. */
  static Shape circle(Call call, int index) {
    double given = length(call, index, "radius");
    if (given < 0) {
      throw new RedisException("ERR radius cannot be negative");
    }
    Unit unit = Unit.parse(call, index + 1);
    double radius = given * unit.metres();
    return new Shape(false, radius, radius, radius, unit);
  }

  /** Parses a width, a height and a unit. */
  static Shape box(Call call, int index) {
    double across = length(call, index, "width") / 2;
    double along = length(call, index + 1, "height") / 2;
    if (across < 0 || along < 0) {
      throw new RedisException("ERR height or width cannot be negative");
    }
    Unit unit = Unit.parse(call, index + 2);
    double metres = unit.metres();
    return new Shape(
        true,
        across * metres,
        along * metres,
        Math.sqrt(across * across + along * along) * metres,
        unit);
  }

  private static double length(Call call, int index, String name) {
    double length = Numbers.parseDouble(call.arg(index));
    if (Double.isNaN(length)) {
      throw new RedisException("ERR need numeric " + name);
    }
    return length;
  }

  /** Returns true if a point lies in this shape. The width of a box is measured at the latitude of the point. */
  boolean contains(Point centre, Point point) {
    if (!isBox) {
      return centre.distanceTo(point) <= reach;
    }
    return point.latitudeDistanceTo(centre) <= halfHeight
        && point.distanceTo(new Point(centre.longitude(), point.latitude())) <= halfWidth;
  }
}
