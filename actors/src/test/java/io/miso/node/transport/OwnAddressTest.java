package io.miso.node.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.miso.node.TestNodes;
import io.miso.node.settings.NodeSettings;
import io.miso.node.settings.NodeSettings.Seed;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import org.junit.jupiter.api.Test;

final class OwnAddressTest {
  /** Fails to resolve without a query to any server. */
  private static final Seed UNKNOWN = new Seed("1:2:x", 5001);

  private final NodeSettings settings = TestNodes.settings("grpc.host = \"0.0.0.0\"");

  @Test
  void peerWithAnUnknownHost_cannotBeDialled_butGetsAnAnswer() throws IOException {
    assertThatThrownBy(() -> OwnAddress.towards(UNKNOWN, settings))
        .isInstanceOf(UncheckedIOException.class);

    InetAddress advertised = InetAddress.getByName(OwnAddress.inAnswerTo(UNKNOWN, settings));
    assertThat(NetworkInterface.getByInetAddress(advertised).isUp()).isTrue();
  }

  @Test
  void reachablePeer_getsTheAddressThatFacesIt() {
    assertThat(OwnAddress.inAnswerTo(new Seed("127.0.0.1", 5001), settings)).isEqualTo("127.0.0.1");
  }
}
