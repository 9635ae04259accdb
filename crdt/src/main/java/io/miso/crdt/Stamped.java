package io.miso.crdt;

/**
 * The payload of a dot in an {@link LWWRegister}.
 *
 * @param stamp a timestamp of a hybrid logical clock; at least 0
 */
public record Stamped(long stamp, Value value) implements Write<Stamped> {

  /**
   * Validates the timestamp.
   *
   * @throws IllegalArgumentException if the timestamp is negative
   */
  public Stamped {
    if (stamp < 0) {
      throw new IllegalArgumentException("stamp must be at least 0, not " + stamp);
    }
  }

  @Override
  public Value term() {
    return value;
  }

  @Override
  public long hash(long valueHash) {
    return Hash.of(3, stamp, valueHash);
  }

  @Override
  public long weight() {
    return value.weight() + 9;
  }

  @Override
  public int compareTo(Stamped other) {
    int order = Long.compare(stamp, other.stamp);
    return order != 0 ? order : value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value + "@" + stamp;
  }
}
