package io.miso.app.object;

import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.app.value.TypedPlace;
import io.miso.sdk.binding.CrdtKind.Family;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks the options that only some data types have. */
final class TypeOptions {
  private TypeOptions() {}

  /** @throws Misuse if the option is given for a type of another family */
  static void require(TypedPlace<?> place, String option, boolean isGiven, Family... families) {
    if (isGiven && !List.of(families).contains(place.kind().family())) {
      throw new Misuse(place.label() + " has type " + place.kind().label()
          + ", which does not support " + option);
    }
  }

  /** @throws Misuse if there is no valid {@code --score} */
  static double score(TypedPlace<?> place, @Nullable Double score) {
    if (score == null || score.isNaN()) {
      throw new Misuse(place.label() + " is a sorted set, so --score must be given a number");
    }
    return score;
  }
}
