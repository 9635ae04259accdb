package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.SetAsideStatus;
import org.junit.jupiter.api.Test;

final class SetAsideCheckTest {
  @Test
  void warnsOnlyIfThereAreValues_andNamesTheRemedy() {
    SetAsideStatus status = SetAsideStatus.newBuilder()
        .setValues(2)
        .setKept(1_000)
        .setKeptMore(true)
        .addKeptExamples("List 'jobs'")
        .build();

    assertThat(SetAsideCheck.of(SetAsideStatus.getDefaultInstance())).isEmpty();
    assertThat(SetAsideCheck.of(status))
        .hasSize(2)
        .asString()
        .contains(
            "set aside 2 values",
            "--restore",
            "more than 1,000 values",
            "List 'jobs'",
            "--dismiss-kept");
  }
}
