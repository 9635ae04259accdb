package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.PNCOUNTERS;
import static io.miso.node.endpoint.ServedNode.SETS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.typed.ActorSystem;
import akka.http.javadsl.Http;
import akka.http.javadsl.model.HttpResponse;
import akka.http.javadsl.settings.ServerSettings;
import io.grpc.Status;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.CounterResponse;
import io.miso.grpc.common.SetGenericType;
import io.miso.grpc.common.SetOrRegisterValueResponse;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.TestNodes;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;

/** What one client does to its connection, and what comes of its calls. */
final class ConnectionsTest {

  @Test
  void clientThatResetsEveryCallThatIsOver_isAnswered() throws Exception {
    try (ServedNode node = new ServedNode();
        WireConnection connection = new WireConnection(node.node())) {
      WireRequests counter = node.newFunction();
      addAndReset(connection, counter, 1_000);

      assertThat(CounterResponse.parseFrom(node.call(PNCOUNTERS + "GetValue", counter.get()))
              .getValue())
          .isEqualTo(1_000);
    }
  }

  @Test
  void resetsBeyondTheSetting_endTheConnection() throws Exception {
    try (ServedNode node = new ServedNode("connections.resets = 20");
        WireConnection connection = new WireConnection(node.node())) {
      addAndReset(connection, node.newFunction(), 20);

      assertThatThrownBy(() -> addAndReset(connection, node.newFunction(), 2))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void oneConnectionMoreThanTheSetting_isToldSo_andTheOthersGoOn() throws Exception {
    try (ServedNode node = new ServedNode("connections.most = 2");
        WireConnection first = new WireConnection(node.node())) {
      WireRequests counter = node.newFunction();
      try (WireConnection second = new WireConnection(node.node())) {
        add(first, counter);
        add(second, counter);

        assertThat(refusal(node.node())).contains("(setting miso.connections.max)");

        add(first, counter);
        add(second, counter);
        assertThat(refused(node.node())).containsExactly("miso.connections.most 1");
      }
      // As soon as the node has heard of the end of the second.
      while (!refusal(node.node()).isEmpty()) {
        Thread.onSpinWait();
      }
      add(first, counter);
    }
  }

  @Test
  void whoeverHoldsTheConnectionsOfTheManagementPort_probesAreAnswered() throws Exception {
    AtomicInteger port = new AtomicInteger();
    BiConsumer<ActorSystem<?>, ServerSettings> probes =
        (system, connections) -> port.set(Http.get(system)
            .newServerAt("127.0.0.1", 0)
            .withSettings(connections)
            .bindSync(request -> HttpResponse.create())
            .toCompletableFuture()
            .join()
            .localAddress()
            .getPort());
    try (MisoNode node = MisoNode.start(
        TestNodes.settings(
            "grpc.port = 0\ndiscovery.methods = [config]\nconnections.management = 3"),
        probes)) {
      List<Socket> idle = new ArrayList<>();
      for (int i = 0; i < 10; i++) {
        idle.add(new Socket(InetAddress.getLoopbackAddress(), port.get()));
      }
      HttpURLConnection probe = (HttpURLConnection)
          URI.create("http://127.0.0.1:" + port.get() + "/alive").toURL().openConnection();
      probe.setReadTimeout(20_000);

      assertThat(probe.getResponseCode()).isEqualTo(200);
      assertThat(idle.get(0).getInputStream().read()).isEqualTo(-1);
      assertThat(refused(node)).containsExactly("miso.connections.management 8");
      for (Socket each : idle) {
        each.close();
      }
    }
  }

  @Test
  void callWithLongHeaders_isRefusedAlone() throws Exception {
    try (ServedNode node = new ServedNode();
        WireConnection connection = new WireConnection(node.node())) {
      WireRequests counter = node.newFunction();
      byte[] request = counter.amount(1).toByteArray();
      add(connection, counter);
      connection.call(PNCOUNTERS + "Add", request, Map.of("trace", "x".repeat(60_000)));
      for (int bytes : new int[] {70_000, 1_000_000}) {
        connection.call(PNCOUNTERS + "Add", request, Map.of("trace", "x".repeat(bytes)));
        connection.call(
            PNCOUNTERS + "Add", request, Map.of("t".repeat(30_000), "x", "u".repeat(60_000), "y"));
      }
      add(connection, counter);

      assertThat(CounterResponse.parseFrom(node.call(PNCOUNTERS + "GetValue", counter.get()))
              .getValue())
          .isEqualTo(3);
      assertThat(refused(node.node())).containsExactly("miso.connections.header-bytes 4");
    }
  }

  @Test
  void replyThatClientsWouldRefuse_saysWhetherTheChangeWasApplied() throws Exception {
    try (ServedNode node = new ServedNode("connections.reply-bytes = 1000")) {
      WireRequests set = node.newFunction();
      node.call(
          SETS + "Add", set.element(CRDTSetType.ORSET, SetGenericType.STRING, "a".repeat(900)));

      Status added = node.refusal(
          SETS + "Add", set.element(CRDTSetType.ORSET, SetGenericType.STRING, "b".repeat(900)));
      assertThat(added.getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(added.getDescription())
          .contains("the change was applied", "(setting miso.connections.reply-bytes)");

      Status read =
          node.refusal(SETS + "GetValue", set.elements(CRDTSetType.ORSET, SetGenericType.STRING));
      assertThat(read.getDescription())
          .contains("(setting miso.connections.reply-bytes)")
          .doesNotContain("applied");

      byte[] removed = node.call(
          SETS + "RemoveORSet",
          set.element(CRDTSetType.ORSET, SetGenericType.STRING, "a".repeat(900)));
      assertThat(SetOrRegisterValueResponse.parseFrom(removed).getValuesString().getValuesList())
          .containsExactly("b".repeat(900));
    }
  }

  /** What a new connection is told in place of a greeting; empty where it is taken. One write alone cannot fail because of the refusal. */
  private static String refusal(MisoNode node) throws IOException {
    try (Socket next = new Socket(node.host(), node.port())) {
      next.setSoTimeout(20_000);
      next.getOutputStream().write(WireConnection.greeting());
      DataInputStream in = new DataInputStream(next.getInputStream());
      for (int frame = 0; frame < 2; frame++) {
        int head = in.readInt();
        in.skipNBytes(5);
        String payload = new String(in.readNBytes(head >>> 8), StandardCharsets.US_ASCII);
        if ((head & 0xff) == WireConnection.GOAWAY) {
          return payload;
        }
      }
      return "";
    }
  }

  private static List<String> refused(MisoNode node) throws Exception {
    return NodeCalls.result(node.operations().status()).getLimitsList().stream()
        .map(limit -> limit.getSetting() + " " + limit.getRefused())
        .toList();
  }

  private static void add(WireConnection connection, WireRequests counter) throws IOException {
    connection.call(PNCOUNTERS + "Add", counter.amount(1).toByteArray(), Map.of());
  }

  private static void addAndReset(WireConnection connection, WireRequests counter, int calls)
      throws IOException {
    for (int i = 0; i < calls; i++) {
      connection.reset(
          connection.call(PNCOUNTERS + "Add", counter.amount(1).toByteArray(), Map.of()));
    }
  }
}
