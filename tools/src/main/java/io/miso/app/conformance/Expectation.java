package io.miso.app.conformance;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The expected outcome of a command.
 *
 * @param value the answer, or the members that the error must have
 */
record Expectation(Kind kind, @Nullable Object value) {

  /** Scenarios use these names in lower case. */
  enum Kind {
    /** Any answer but an error. */
    DONE,
    /** This answer. */
    GIVES,
    /** This list, its items in this order. */
    IN_ORDER,
    /** A number in the inclusive range that a list of two numbers gives. */
    BETWEEN,
    /** This answer eventually. The command is repeated until then. */
    BECOMES,
    /** An error. */
    FAILS
  }

  static final Expectation DONE = new Expectation(Kind.DONE, null);

  /** Describes how the answer differs, or returns empty if it matches. */
  Optional<String> difference(Driver.Answer answer) {
    boolean met = kind == Kind.FAILS ? isMetByError(answer.error()) : isMetByValue(answer);
    if (met) {
      return Optional.empty();
    }
    String was = answer.error() == null
        ? Protocol.write(answer.value())
        : "the error " + Protocol.write(answer.error());
    return Optional.of("expected " + describe() + ", was " + was);
  }

  private boolean isMetByValue(Driver.Answer answer) {
    if (answer.error() != null || kind == Kind.DONE) {
      return answer.error() == null;
    }
    if (kind == Kind.BETWEEN) {
      return value instanceof List<?> range
          && answer.value() instanceof Number number
          && number.doubleValue() >= ((Number) range.get(0)).doubleValue()
          && number.doubleValue() <= ((Number) range.get(1)).doubleValue();
    }
    Object expected = Protocol.canonical(value);
    Object was = Protocol.canonical(answer.value());
    return kind == Kind.IN_ORDER ? Objects.equals(expected, was) : same(expected, was);
  }

  private boolean isMetByError(@Nullable Map<?, ?> error) {
    return error != null
        && value instanceof Map<?, ?> members
        && members.entrySet().stream()
            .allMatch(member -> isOneOf(member.getValue(), error.get(member.getKey())));
  }

  /** A list in a scenario matches any of its items. */
  private static boolean isOneOf(@Nullable Object expected, @Nullable Object was) {
    return expected instanceof List<?> any ? any.contains(was) : Objects.equals(expected, was);
  }

  private String describe() {
    return switch (kind) {
      case DONE -> "any answer";
      case FAILS -> "the error " + Protocol.write(value);
      case GIVES, BECOMES -> Protocol.write(value);
      case BETWEEN -> "a number in the range " + Protocol.write(value);
      case IN_ORDER -> "in this order " + Protocol.write(value);
    };
  }

  /** Ignores the order of a set's elements, but not the order within an element. */
  private static boolean same(@Nullable Object expected, @Nullable Object was) {
    if (expected instanceof List<?> these && was instanceof List<?> those) {
      return counted(these).equals(counted(those));
    }
    return Objects.equals(expected, was);
  }

  private static Map<@Nullable Object, Integer> counted(List<?> items) {
    Map<@Nullable Object, Integer> counts = new HashMap<>();
    items.forEach(item -> counts.merge(item, 1, Integer::sum));
    return counts;
  }
}
