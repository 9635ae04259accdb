package io.miso.app.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import io.miso.grpc.node.v1.NodeLabel;
import io.miso.grpc.node.v1.StatusResponse;
import io.miso.surroundings.Address;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What is found where functions look for a node, where seeds are, and what the clocks there say. */
final class NodeQuestionTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final StatusResponse STATUS = StatusResponse.newBuilder()
      .setNode(NodeLabel.newBuilder().setName("edge-7"))
      .setCluster("shop")
      .build();

  private final NodeQuestion question =
      new NodeQuestion(Clock.fixed(NOW, ZoneOffset.UTC), Duration.ofSeconds(10));

  private static Address closedPort() throws IOException {
    try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return new Address("127.0.0.1", closed.getLocalPort());
    }
  }

  @Test
  void node_isNamed() throws IOException {
    try (StandIn node = StandIn.with(STATUS, NOW)) {
      Finding finding = AnswerCheck.ofNode(node.address(), question.ask(node.address()));
      assertThat(finding.line())
          .isEqualTo(
              "OK       node       'edge-7' of cluster 'shop' responds at " + node.address());
    }
  }

  @Test
  void nothingThere_isAFaultThatSaysHowToStartANode() throws IOException {
    Address closed = closedPort();
    Finding finding = AnswerCheck.ofNode(closed, question.ask(closed));
    assertThat(finding.isFault()).isTrue();
    assertThat(finding.line()).contains("nothing responds at " + closed, "./miso node");
  }

  @Test
  void nameWithoutAddress_isAFaultOfTheName() {
    Address unknown = new Address("a".repeat(64), 5001); // longer than a name server may know
    Finding finding = AnswerCheck.ofNode(unknown, question.ask(unknown));
    assertThat(finding.isFault()).isTrue();
    assertThat(finding.what()).contains("does not resolve");
  }

  @Test
  void anotherProgram_isAFaultThatSaysWhatItDoes() throws IOException {
    try (StandIn other = StandIn.withoutServices();
        ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThat(
              AnswerCheck.ofNode(other.address(), question.ask(other.address())).line())
          .startsWith("FAULT")
          .contains("it is a gRPC server, but not a MISO node");
      Address address = new Address("127.0.0.1", silent.getLocalPort());
      NodeQuestion impatient = new NodeQuestion(Clock.systemUTC(), Duration.ofMillis(300));
      assertThat(AnswerCheck.ofNode(address, impatient.ask(address)).line())
          .startsWith("FAULT")
          .contains("it accepts connections but does not respond");
    }
  }

  @Test
  void clockOfANode_isComparedWithThisMachines() throws IOException {
    assertThat(clock(NOW.plusSeconds(2))).startsWith("OK").contains("agrees");
    assertThat(clock(NOW.plusSeconds(30)))
        .startsWith("WARNING")
        .contains("30 s ahead of this machine's", "NTP");
    assertThat(clock(NOW.minusSeconds(600))).startsWith("FAULT").contains("600 s behind this");
  }

  private String clock(Instant there) throws IOException {
    try (StandIn node = StandIn.with(STATUS, there)) {
      NodeQuestion.Answer.Told told = (NodeQuestion.Answer.Told) question.ask(node.address());
      return new ClockCheck(Duration.ofMinutes(1))
          .of("edge-7", told.ahead().orElseThrow())
          .line();
    }
  }

  @Test
  void seeds_areAFaultWhereNoneAnswers_orOneIsOfAnotherCluster() throws IOException {
    Address closed = closedPort();
    NodeQuestion.Answer silent = question.ask(closed);
    assertThat(AnswerCheck.ofSeeds("shop", Map.of(closed, silent)))
        .singleElement()
        .extracting(Finding::line)
        .asString()
        .startsWith("FAULT    seeds      cannot connect to " + closed);
    try (StandIn node = StandIn.with(STATUS, NOW)) {
      NodeQuestion.Answer told = question.ask(node.address());
      assertThat(AnswerCheck.ofSeeds("shop", Map.of(closed, silent, node.address(), told)))
          .extracting(Finding::level)
          .containsExactlyInAnyOrder(Finding.Level.OK, Finding.Level.WARNING);
      assertThat(AnswerCheck.ofSeeds("other", Map.of(node.address(), told)))
          .singleElement()
          .extracting(Finding::line)
          .asString()
          .startsWith("FAULT")
          .contains("belongs to cluster 'shop', not 'other'", "MISO_CLUSTER_NAME");
    }
  }
}
