package io.miso.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.miso.node.security.Guard;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

final class NodeSecurityTest {
  /** Of a node with these settings. */
  private static List<ILoggingEvent> warnings(NodeSecurity security) {
    Logger log = (Logger) LoggerFactory.getLogger(MisoNode.class);
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    log.addAppender(lines);
    try {
      security.warn();
      return lines.list;
    } finally {
      log.detachAppender(lines);
    }
  }

  @Test
  void nodeThatOthersReach_andThatAsksNobody_warnsWithBothWaysOut() {
    NodeSecurity security = new NodeSecurity(TestNodes.settings("grpc.host = 0.0.0.0"));
    assertThat(warnings(security)).singleElement().satisfies(line -> {
      assertThat(line.getLevel()).isEqualTo(Level.WARN);
      assertThat(line.getFormattedMessage())
          .contains("0.0.0.0", "MISO_SECURITY_DIR", "MISO_OPEN_TO=peers,functions");
    });
    assertThat(security.status(Guard.open()).getExposed()).isTrue();
  }

  @ValueSource(
      strings = {
        "grpc.host = 127.0.0.1",
        "grpc.host = localhost",
        "grpc.host = 0.0.0.0\nsecurity.open-to = [peers, functions]"
      })
  @ParameterizedTest
  void nodeOnLoopback_orOpenOnPurpose_doesNot(String settings) {
    NodeSecurity security = new NodeSecurity(TestNodes.settings(settings));
    assertThat(warnings(security)).isEmpty();
    assertThat(security.status(Guard.open()).getExposed()).isFalse();
  }
}
