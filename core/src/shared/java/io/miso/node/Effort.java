package io.miso.node;

/** Chooses how many seeds or repetitions a test runs: few in {@code mvn verify}, many with {@code -Dmiso.thorough}. */
public final class Effort {
  private static final boolean THOROUGH = Boolean.getBoolean("miso.thorough");

  private Effort() {}

  public static int of(int quick, int thorough) {
    return THOROUGH ? thorough : quick;
  }

  /** Returns the value of a system property instead, if it is set. */
  public static int of(String property, int quick, int thorough) {
    return Integer.getInteger(property, of(quick, thorough));
  }
}
