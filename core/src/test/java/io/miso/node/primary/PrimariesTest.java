package io.miso.node.primary;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class PrimariesTest {

  @Test
  void functionThatAwaitsItsFirstPrimary_takesNoLocalWrite_whileTheNodeChangesItsId() {
    Primaries primaries = Primaries.none();
    primaries.reserve("jobs", Route.Kind.WAITING, "this node is starting");

    primaries.close();

    assertThat(primaries.route("jobs").kind()).isEqualTo(Route.Kind.WAITING);
    assertThat(primaries.route("jobs").refusal()).isPresent();
    assertThat(primaries.route("other").refusal()).isEmpty();
  }
}
