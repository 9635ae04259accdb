package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.LimitStatus;
import io.miso.node.settings.Limit;
import java.util.Optional;

/** A limit of a real node, exactly at its edge. */
public final class LimitEdge {

  /** Asks for more each time; answers what the refusal says, or nothing where there is none. */
  public interface Attempt {
    Optional<String> more(MisoNode node, int before) throws Exception;
  }

  private LimitEdge() {}

  /**
   * So many attempts are taken, and the next one is refused, by the name of the setting, and counted in the status.
   *
   * @param value of the setting
   */
  public static void assertExact(Limit limit, String value, int taken, Attempt attempt)
      throws Exception {
    String key = limit.documentedName().substring("miso.".length());
    try (MisoNode node = MisoNode.start(TestNodes.settings(
        "grpc.port = 0\ndiscovery.methods = [config]\n" + key + " = " + value))) {
      for (int i = 0; i < taken; i++) {
        assertThat(attempt.more(node, i)).as("attempt %s", i + 1).isEmpty();
      }
      assertThat(NodeCalls.result(node.operations().status()).getLimitsList()).isEmpty();

      assertThat(attempt.more(node, taken))
          .hasValueSatisfying(
              refusal -> assertThat(refusal).contains("(setting " + limit.documentedName() + ")"));

      assertThat(NodeCalls.result(node.operations().status()).getLimitsList())
          .containsExactly(
              LimitStatus.newBuilder().setSetting(limit.setting()).setRefused(1).build());
    }
  }
}
