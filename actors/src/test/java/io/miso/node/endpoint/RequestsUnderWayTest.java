package io.miso.node.endpoint;

import static io.miso.node.endpoint.ServedNode.SETS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Codec;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.miso.grpc.common.CRDTSetType;
import io.miso.grpc.common.SetGenericType;
import io.miso.node.NodeCalls;
import java.time.Duration;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What all requests under way may cost a node together. */
final class RequestsUnderWayTest {
  private static final int VALUE_BYTES = 1 << 20;

  /** Room for three of the slow requests. */
  @RegisterExtension
  static final ServedNode NODE = new ServedNode("""
      limits.request-bytes = 1200 KiB
      limits.request-bytes-in-flight = 2400 KiB
      limits.request-time = 1 hour
      """);

  @Test
  void slowRequestsBeyondTheBudget_areRefused_andItIsWholeAfterwards() throws Exception {
    ExecutorService clients = Executors.newFixedThreadPool(4);
    CompletionService<StatusRuntimeException> refusals = new ExecutorCompletionService<>(clients);
    try (WireClient client = WireClient.plain(NODE.node())) {
      for (int i = 0; i < 4; i++) {
        var unused = refusals.submit(
            () -> client.refusalOfUnended(SETS + "Add", element(VALUE_BYTES / 4 * 3)));
      }
      StatusRuntimeException first = refusals.take().get();
      Status status = first.getStatus();
      assertThat(status.getCode()).as("%s", status).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
      assertThat(status.getDescription()).contains("miso.limits.request-bytes-in-flight");
      assertThat(ReadDetails.retryDelay(first)).isEqualTo(Duration.ofMillis(500));
    } finally {
      clients.shutdownNow();
    }
    // The other requests hold their bytes until the node has seen their client go.
    NodeCalls.await(NODE.node(), () -> {
      assertThat(NODE.call(SETS + "Add", element(VALUE_BYTES))).hasSizeGreaterThan(VALUE_BYTES);
      return null;
    });
    for (int i = 0; i < 3; i++) {
      assertThat(NODE.call(SETS + "Add", element(VALUE_BYTES))).hasSizeGreaterThan(VALUE_BYTES);
    }
  }

  @Test
  void compressedRequest_countsAsWhatItBecomes() {
    try (WireClient gzip = WireClient.compressing(NODE.node(), new Codec.Gzip())) {
      for (int i = 0; i < 3; i++) {
        assertThat(gzip.call(SETS + "Add", element(VALUE_BYTES))).hasSizeGreaterThan(VALUE_BYTES);
      }
    }
  }

  private static byte[] element(int length) {
    return NODE.newFunction()
        .element(CRDTSetType.ORSET, SetGenericType.STRING, "x".repeat(length))
        .toByteArray();
  }
}
