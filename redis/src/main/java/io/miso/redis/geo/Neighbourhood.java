package io.miso.redis.geo;

import static io.miso.redis.geo.Point.EARTH_RADIUS;
import static io.miso.redis.geo.Point.RADIANS_PER_DEGREE;

import java.util.List;

/**
 * Chooses the at most nine cells that a search visits. The grid and the order of the cells are those of Redis, because they determine the result of
 * a search with {@code ANY} and the order of an unsorted one.
 */
final class Neighbourhood {

  private record Step(int east, int north) {}

  private static final List<Step> STEPS = List.of(
      new Step(0, 0),
      new Step(0, 1),
      new Step(0, -1),
      new Step(1, 0),
      new Step(-1, 0),
      new Step(1, 1),
      new Step(-1, 1),
      new Step(1, -1),
      new Step(-1, -1));

  private static final double HALF_EQUATOR = 20037726.37;

  /** Cells are narrow beyond each of these latitudes, so a search needs a coarser grid. */
  private static final double POLAR_LATITUDE = 66;

  private static final double HIGH_POLAR_LATITUDE = 80;

  // The bounding box of the shape, in degrees.
  private final double west;
  private final double east;
  private final double south;
  private final double north;

  private Neighbourhood(Point centre, Shape shape) {
    double latitudes = shape.halfHeight() / EARTH_RADIUS / RADIANS_PER_DEGREE;
    south = centre.latitude() - latitudes;
    north = centre.latitude() + latitudes;
    double nearestPole = Point.radians(centre.latitude() < 0 ? south : north);
    double longitudes =
        shape.halfWidth() / EARTH_RADIUS / Math.cos(nearestPole) / RADIANS_PER_DEGREE;
    west = centre.longitude() - longitudes;
    east = centre.longitude() + longitudes;
  }

  static List<GridCell> cells(Point centre, Shape shape) {
    Neighbourhood bounds = new Neighbourhood(centre, shape);
    GridCell fine = GridCell.of(centre, level(shape.reach(), Math.abs(centre.latitude())));
    GridCell middle = fine.level() > 1 && bounds.exceedsNeighbours(fine)
        ? GridCell.of(centre, fine.level() - 1)
        : fine;
    return STEPS.stream()
        .filter(step -> middle.level() == 1 || bounds.reaches(middle, step))
        .map(step -> middle.moved(step.east(), step.north()))
        .distinct()
        .toList();
  }

  /** Estimates the finest level whose cells are larger than the reach. */
  private static int level(double reach, double latitude) {
    if (reach == 0) {
      return GridCell.MAX_LEVEL;
    }
    int level = -1 - (latitude > POLAR_LATITUDE ? 1 : 0) - (latitude > HIGH_POLAR_LATITUDE ? 1 : 0);
    for (double length = reach; length < HALF_EQUATOR && level < GridCell.MAX_LEVEL; length *= 2) {
      level++;
    }
    return Math.max(1, level);
  }

  private boolean exceedsNeighbours(GridCell middle) {
    return north > middle.moved(0, 1).north()
        || south < middle.moved(0, -1).south()
        || east > middle.moved(1, 0).east()
        || west < middle.moved(-1, 0).west();
  }

  /** Returns true if the bounding box extends into a neighbour of the middle cell. */
  private boolean reaches(GridCell middle, Step step) {
    return !((step.north() > 0 && north < middle.north())
        || (step.north() < 0 && south > middle.south())
        || (step.east() > 0 && east < middle.east())
        || (step.east() < 0 && west > middle.west()));
  }
}
