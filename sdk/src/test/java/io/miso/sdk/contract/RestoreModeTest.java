package io.miso.sdk.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.node.MisoNode;
import io.miso.sdk.Miso;
import io.miso.sdk.RestoreMode;
import io.miso.sdk.embedded.EmbeddedMiso;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's mode reaches its node. The nodes replicate only on {@code sync}, so a read sees the peer's new name only if it asks. */
@Timeout(120)
final class RestoreModeTest {
  private static final String FUNCTION = "modes";

  private int names;

  @Test
  void eachClient_fetchesInItsOwnMode() {
    TwoNodes nodes = new TwoNodes();
    MisoNode node = nodes.here();
    try (Miso peer = EmbeddedMiso.of(nodes.there(), FUNCTION);
        Miso remoteNever = connect(node, RestoreMode.NEVER);
        Miso remoteAlways = connect(node, RestoreMode.ALWAYS);
        Miso embeddedNever = EmbeddedMiso.of(node, FUNCTION, RestoreMode.NEVER);
        Miso embeddedAlways = EmbeddedMiso.of(node, FUNCTION, RestoreMode.ALWAYS)) {
      Pair pair = Pair.acquainted(embeddedNever, peer);
      // Until the node has caught up, it asks in every mode.
      while (readNewName(peer, embeddedNever) == 1) {
        pair.converge();
      }

      assertThat(readNewName(peer, remoteNever)).isZero();
      assertThat(readNewName(peer, remoteAlways)).isEqualTo(1);
      assertThat(readNewName(peer, embeddedAlways)).isEqualTo(1);
    } finally {
      nodes.close();
    }
  }

  private long readNewName(Miso writer, Miso reader) {
    String name = "name-" + names++;
    writer.statefulObject().getPNCounter(name).add(1);
    return reader.statefulObject().getPNCounter(name).getValue();
  }

  private static Miso connect(MisoNode node, RestoreMode mode) {
    return Clients.of(node.port(), FUNCTION).restoreMode(mode).connect();
  }
}
