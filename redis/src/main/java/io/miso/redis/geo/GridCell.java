package io.miso.redis.geo;

import static io.miso.redis.geo.Point.MAX_LATITUDE;
import static io.miso.redis.geo.Point.MAX_LONGITUDE;

/**
 * A cell of the grid that halves the longitudes and latitudes {@code level} times. Its geohash interleaves the bits of its column and row. The score
 * of a member is the geohash of its cell in the finest grid, so the members of any cell have a range of scores.
 */
record GridCell(long column, long row, int level) {

  static final int MAX_LEVEL = 26;

  private static final double POLE = 90;
  private static final String BASE_32 = "0123456789bcdefghjkmnpqrstuvwxyz";
  private static final int DIGIT_BITS = 5;

  /** Returns the cell that contains a point. */
  static GridCell of(Point point, int level) {
    return new GridCell(
        index(point.longitude(), MAX_LONGITUDE, level),
        index(point.latitude(), MAX_LATITUDE, level),
        level);
  }

  static GridCell ofScore(double score) {
    long hash = (long) score;
    return new GridCell(evenBits(hash >>> 1), evenBits(hash), MAX_LEVEL);
  }

  /** Returns the standard geohash of a point, whose grid reaches the poles. The eleventh digit is always 0, because a score has only 52 bits. */
  static String standardHash(Point point) {
    long hash = new GridCell(
            index(point.longitude(), MAX_LONGITUDE, MAX_LEVEL),
            index(point.latitude(), POLE, MAX_LEVEL),
            MAX_LEVEL)
        .hash();
    StringBuilder digits = new StringBuilder();
    for (int shift = 2 * MAX_LEVEL - DIGIT_BITS; shift >= 0; shift -= DIGIT_BITS) {
      digits.append(BASE_32.charAt((int) (hash >>> shift) & (BASE_32.length() - 1)));
    }
    return digits.append('0').toString();
  }

  private static long index(double degrees, double max, int level) {
    return (long) ((degrees + max) / (2 * max) * (1L << level));
  }

  private static long evenBits(long hash) {
    long bits = 0;
    for (int i = 0; i < Integer.SIZE; i++) {
      bits |= ((hash >>> (2 * i)) & 1) << i;
    }
    return bits;
  }

  private long hash() {
    long hash = 0;
    for (int i = 0; i < Integer.SIZE; i++) {
      hash |= (((column >>> i) & 1) << (2 * i + 1)) | (((row >>> i) & 1) << (2 * i));
    }
    return hash;
  }

  /** Returns the lowest score in this cell. */
  long firstScore() {
    return hash() << (2 * (MAX_LEVEL - level));
  }

  /** Returns the lowest score above this cell. */
  long endScore() {
    return (hash() + 1) << (2 * (MAX_LEVEL - level));
  }

  /** Returns the cell that lies some steps to the east and north. The grid wraps around. */
  GridCell moved(int east, int north) {
    return new GridCell(wrapped(column, east), wrapped(row, north), level);
  }

  /** A point on the upper limit of an axis lies just outside the grid, and keeps its index. */
  private long wrapped(long index, int steps) {
    return steps == 0 ? index : (index + steps) & ((1L << level) - 1);
  }

  double west() {
    return edge(column, MAX_LONGITUDE);
  }

  double east() {
    return edge(column + 1, MAX_LONGITUDE);
  }

  double south() {
    return edge(row, MAX_LATITUDE);
  }

  double north() {
    return edge(row + 1, MAX_LATITUDE);
  }

  private double edge(long index, double max) {
    return -max + (double) index / (1L << level) * (2 * max);
  }

  Point centre() {
    return new Point(
        Math.min((west() + east()) / 2, MAX_LONGITUDE),
        Math.min((south() + north()) / 2, MAX_LATITUDE));
  }
}
