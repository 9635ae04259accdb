package io.miso.redis;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks a series of commands against their replies. */
public final class Transcript {

  private static final String ARROW = " => ";

  private Transcript() {}

  /** Runs a transcript on the empty databases of a new function. */
  public static void check(String transcript) {
    try (TestClient client = TestClient.isolated()) {
      check(client, transcript);
    }
  }

  /** Runs lines of the form {@code GET k => reply}. The command is inline, and the reply is in the form of {@link TestClient#format}. */
  public static void check(TestClient client, String transcript) {
    transcript.lines().forEach(line -> {
      int arrow = line.indexOf(ARROW);
      String command = line.substring(0, arrow);
      assertThat(client.call(command))
          .as(command)
          .isEqualTo(line.substring(arrow + ARROW.length()));
    });
  }
}
