package io.miso.sdk.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.ConfigFactory;
import io.miso.node.MisoNode;
import io.miso.node.settings.NodeSettings;
import io.miso.sdk.BatchDelivery;
import io.miso.sdk.Miso;
import io.miso.sdk.MisoException;
import io.miso.sdk.PNCounter;
import io.miso.sdk.StatefulObject;
import io.miso.sdk.embedded.EmbeddedMiso;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class MisoTracingTest {
  private final InMemorySpanExporter spans = InMemorySpanExporter.create();
  private final OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
      .setTracerProvider(SdkTracerProvider.builder()
          .addSpanProcessor(SimpleSpanProcessor.create(spans))
          .build())
      .build();

  @Test
  @Timeout(60)
  void operations_areSpansBeneathThatOfTheirCaller() {
    Span request = telemetry.getTracer("test").spanBuilder("request").startSpan();
    try (MisoNode node = startNode();
        Miso miso = MisoTracing.traced(EmbeddedMiso.of(node, "sums"), telemetry);
        Scope current = request.makeCurrent()) {
      assertThat(current).isNotNull();
      PNCounter sum = miso.statefulObject("o").getPNCounter("sum");
      assertThat(sum.add(2)).isEqualTo(2);
      awaitSpans(1);
      assertThatExceptionOfType(MisoException.WrongType.class)
          .isThrownBy(() -> miso.statefulObject("o").getGCounter("sum").add(1));
    }
    awaitSpans(2);

    assertThat(spans.getFinishedSpanItems())
        .extracting(SpanData::getName)
        .containsExactly("PNCounter Add", "GCounter Add");
    SpanData done = spans.getFinishedSpanItems().get(0);
    assertThat(done.getParentSpanId()).isEqualTo(request.getSpanContext().getSpanId());
    assertThat(done.getAttributes().get(AttributeKey.stringKey("miso.crdt"))).isEqualTo("sum");
    assertThat(done.getStatus().getStatusCode()).isEqualTo(StatusCode.UNSET);
    assertThat(spans.getFinishedSpanItems().get(1).getStatus().getStatusCode())
        .isEqualTo(StatusCode.ERROR);
  }

  @Test
  @Timeout(60)
  void collectionsDeliveredBatchesAndLists_haveSpans() {
    try (MisoNode node = startNode();
        Miso miso = MisoTracing.traced(EmbeddedMiso.of(node, "game"), telemetry)) {
      StatefulObject object = miso.statefulObject("o");
      object.getSortedSet("scores").put("ada", 1);
      BatchDelivery batch = object.batch().delivery(1, Duration.ofSeconds(1));
      var unused = batch.getLog("feed").appendAsync("won");
      batch.apply();
      assertThat(object.scanNames("").stream()).hasSize(2);
      assertThat(miso.scanObjects("").stream()).containsExactly("o");
    }

    awaitSpans(4);
    assertThat(spans.getFinishedSpanItems())
        .extracting(
            SpanData::getName,
            span -> span.getAttributes().get(AttributeKey.stringKey("miso.object")),
            span -> span.getAttributes().get(AttributeKey.longKey("miso.nodes")))
        .containsExactlyInAnyOrder(
            tuple("SortedSet SetScore", "o", null),
            tuple("batch", "o", 1L),
            tuple("list", "o", null),
            tuple("list objects", null, null));
  }

  private static MisoNode startNode() {
    return MisoNode.start(NodeSettings.from(ConfigFactory.parseMap(
            Map.of("miso.grpc.port", 0, "miso.discovery.methods", List.of("config")))
        .withFallback(ConfigFactory.load())));
  }

  /** Spans end a moment after their results. */
  private void awaitSpans(int count) {
    while (spans.getFinishedSpanItems().size() < count) {
      assertThat(Thread.interrupted()).as("%d spans end in time", count).isFalse();
      LockSupport.parkNanos(Duration.ofMillis(1).toNanos());
    }
  }
}
