package io.miso.node.replication.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.operation.ObjectKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OverdueFetchesCoreTest {
  private final RestoreExchange exchange = new RestoreExchange();
  private final List<String> answered = new ArrayList<>();

  @Test
  void beyondTheLimit_theOldestNamesAreForgotten_butOnlyAfterTheTimeout() {
    ask("");
    for (int i = 0; i <= RestoreExchange.MAX_OVERDUE; i++) {
      ask("n" + i);
    }

    exchange.forgetOverdue(1_000, 500);
    exchange.forgetOverdue(1_499, 500);
    assertThat(answered).isEmpty();
    exchange.forgetOverdue(1_500, 500);

    assertThat(answered).containsExactly("n0", "n1");
    assertThat(exchange.again()).hasSize(RestoreExchange.MAX_OVERDUE);
  }

  private void ask(String name) {
    var unused = exchange.ask(ObjectKey.defaultOf("f"), name, hadState -> answered.add(name));
  }
}
