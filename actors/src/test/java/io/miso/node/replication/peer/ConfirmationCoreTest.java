package io.miso.node.replication.peer;

import static io.miso.node.replication.peer.TestPeer.TOKEN;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The confirmation of a position, without which a node does not drop a function's data. */
final class ConfirmationCoreTest {
  private final TestPeer node = new TestPeer("");
  private final List<Long> confirmed = new ArrayList<>();

  @BeforeEach
  void peerHasEverything() {
    node.fill(0, 3);
    node.connect();
    assertThat(node.received()).hasSize(3);
    node.passSeconds(1);
  }

  private long ask() {
    node.peer.confirm("f", confirmed::add, node.nowMs);
    assertThat(node.lastReport().getWantsReply()).isTrue();
    return node.lastReport().getVersion();
  }

  @Test
  void reply_confirmsThePosition_andNoStateIsSentAgain() {
    node.take(node.report(TOKEN).setSeen(ask()));

    assertThat(confirmed).containsExactly(node.replicas.lastNumber());
    assertThat(node.received()).isEmpty();
  }

  @Test
  void reportFromBeforeTheRequest_confirmsNothing() {
    node.take(node.report(TOKEN).setSeen(ask() - 1));

    assertThat(confirmed).isEmpty();
  }

  @Test
  void peerThatHasLostData_orNoLongerWantsIt_doesNotConfirmIt() {
    node.take(node.report(0).setSeen(ask()));
    node.take(node.report(TOKEN + 1).setSeen(ask()));

    assertThat(confirmed).allMatch(number -> number < 1);
  }

  @Test
  void suspectedPeer_isNotAsked() {
    int before = node.reports().size();

    node.peer.confirm("f", confirmed::add, node.nowMs + 8_000);

    assertThat(node.reports()).hasSize(before);
  }

  @Test
  void request_isAnsweredAtOnce() {
    var request = node.report(TOKEN).setWantsReply(true);

    node.take(request);

    assertThat(node.lastReport().getSeen()).isEqualTo(request.getVersion());
  }
}
