package io.miso.redis.geo;

import io.miso.redis.command.Call;
import io.miso.redis.resp.RedisException;
import io.miso.redis.resp.Reply;
import java.math.BigDecimal;

/** A unit of length, given in metres. */
record Unit(double metres) {

  static final Unit METRE = new Unit(1);

  private static final int DECIMALS = 4;
  private static final double SCALE = 1e4;

  static Unit parse(Call call, int index) {
    return switch (call.option(index)) {
      case "m" -> METRE;
      case "km" -> new Unit(1000);
      case "ft" -> new Unit(0.3048);
      case "mi" -> new Unit(1609.34);
      default ->
        throw new RedisException("ERR unsupported unit provided. please use M, KM, FT, MI");
    };
  }

  /** Converts a distance in metres to this unit. */
  double convert(double distance) {
    return distance / metres;
  }

  /** Returns a distance in metres as text in this unit, with four decimals. */
  Reply reply(double distance) {
    return Reply.text(BigDecimal.valueOf((long) Math.rint(convert(distance) * SCALE), DECIMALS)
        .toPlainString());
  }
}
