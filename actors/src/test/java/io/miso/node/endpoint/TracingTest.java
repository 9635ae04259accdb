package io.miso.node.endpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.miso.crdt.CrdtType;
import io.miso.grpc.middleware.PNCounterServiceGrpc;
import io.miso.node.MisoNode;
import io.miso.node.NodeCalls;
import io.miso.node.NodeTracing;
import io.miso.node.RealNodes;
import io.miso.node.operation.CrdtKey;
import io.miso.node.operation.ObjectKey;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a node tells of calls and batches by {@link NodeTracing}. */
final class TracingTest {
  private static final String TRACE = "0af7651916cd43dd8448eb211c80319c";
  private static final String CALLER = "b7ad6b7169203331";
  private static final AttributeKey<String> STATUS =
      AttributeKey.stringKey("rpc.response.status_code");

  private static final CrdtKey COUNTER =
      new CrdtKey(ObjectKey.defaultOf("f"), "counter", CrdtType.PNCOUNTER);

  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetry telemetry = OpenTelemetrySdk.builder()
      .setTracerProvider(SdkTracerProvider.builder()
          .addSpanProcessor(SimpleSpanProcessor.create(spans))
          .build())
      .setPropagators(ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
      .build();

  @Test
  void calls_areSpansInTheTraceOfTheirCaller_withTheirStatus() throws Exception {
    WireRequests requests = new WireRequests("f");
    try (MisoNode node = node("")) {
      NodeTracing tracing = new NodeTracing(node, telemetry);
      ManagedChannel channel = NettyChannelBuilder.forAddress(node.host(), node.port())
          .usePlaintext()
          .build();
      Metadata headers = new Metadata();
      headers.put(
          Metadata.Key.of("traceparent", Metadata.ASCII_STRING_MARSHALLER),
          "00-" + TRACE + "-" + CALLER + "-01");
      PNCounterServiceGrpc.PNCounterServiceBlockingStub counters =
          PNCounterServiceGrpc.newBlockingStub(channel)
              .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
      counters.add(requests.amount(1));
      assertThatExceptionOfType(StatusRuntimeException.class)
          .isThrownBy(() -> counters.add(requests.amount(-1)));
      List<SpanData> calls = spans("miso.middleware.PNCounterService/Add", node, 2);
      tracing.close();
      counters.add(requests.amount(1));
      channel.shutdownNow();

      assertThat(calls).allSatisfy(call -> {
        assertThat(call.getTraceId()).isEqualTo(TRACE);
        assertThat(call.getParentSpanId()).isEqualTo(CALLER);
        assertThat(call.getKind()).isEqualTo(SpanKind.SERVER);
        assertThat(call.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
      });
      assertThat(calls)
          .extracting(call -> call.getAttributes().get(STATUS))
          .containsExactlyInAnyOrder("OK", "INVALID_ARGUMENT");
      assertThat(spans.getFinishedSpanItems()).hasSize(2);
    }
  }

  @Test
  void httpRequests_areSpansInTheTraceOfTheirCaller_namedAfterTheirRoute() throws Exception {
    try (MisoNode node = node("")) {
      new NodeTracing(node, telemetry);
      HttpClient client =
          HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
      int sent = 0;
      for (String operation : List.of("enable", "unknown")) {
        URI uri = URI.create(
            "http://" + node.host() + ":" + node.port() + "/v1/f/-/EWFlag/on/" + operation);
        client.send(
            HttpRequest.newBuilder(uri)
                .header("traceparent", "00-" + TRACE + "-" + CALLER + "-01")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build(),
            HttpResponse.BodyHandlers.discarding());
        awaitSpans(node, ++sent);
      }

      assertThat(spans.getFinishedSpanItems())
          .extracting(
              SpanData::getName,
              SpanData::getParentSpanId,
              span -> span.getAttributes().get(AttributeKey.longKey("http.response.status_code")))
          .containsExactly(
              tuple("POST /v1/{function}/{object}/{type}/{name}/enable", CALLER, 200L),
              tuple("POST", CALLER, 404L));
    }
  }

  @Test
  void batches_areSpansUntilTheOtherNodeHasAnswered() throws Exception {
    try (MisoNode node = node("");
        MisoNode other = node("\"" + node.host() + ":" + node.port() + "\"")) {
      new NodeTracing(other, telemetry);
      NodeCalls.await(other, () -> {
        NodeCalls.add(node, COUNTER);
        NodeCalls.add(other, COUNTER);
        assertThat(spans.getFinishedSpanItems()).isNotEmpty();
        return null;
      });

      SpanData batch = spans.getFinishedSpanItems().get(0);
      assertThat(batch.getName()).isEqualTo("miso batch");
      assertThat(batch.getEndEpochNanos()).isGreaterThanOrEqualTo(batch.getStartEpochNanos());
      assertThat(batch.getAttributes().get(AttributeKey.longKey("server.port")))
          .isEqualTo(node.port());
      assertThat(batch.getAttributes().get(AttributeKey.longKey("miso.crdts"))).isPositive();
    }
  }

  /** They end a moment after their answer. */
  private void awaitSpans(MisoNode node, int count) {
    NodeCalls.await(node, () -> {
      assertThat(spans.getFinishedSpanItems()).hasSize(count);
      return null;
    });
  }

  private List<SpanData> spans(String name, MisoNode node, int count) {
    awaitSpans(node, count);
    assertThat(spans.getFinishedSpanItems()).allMatch(span -> span.getName().equals(name));
    return spans.getFinishedSpanItems();
  }

  private static MisoNode node(String seed) {
    return RealNodes.start("discovery.seeds = [" + seed + "]");
  }
}
