package io.miso.node.endpoint.call;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.http.javadsl.model.HttpRequest;
import akka.http.javadsl.model.HttpResponse;
import io.miso.node.settings.LimitCounts;
import org.junit.jupiter.api.Test;

final class CallLimitsTest {
  private static final int REQUEST_BYTES = 5 << 20;
  private static final HttpRequest READ = HttpRequest.POST("/SetService/GetValue");
  private static final HttpRequest WRITE = HttpRequest.POST("/SetService/Add");

  private final CallLimits limits = new CallLimits(1024, 4 << 20, REQUEST_BYTES, new LimitCounts());

  @Test
  void responseToARead_mayBeAsLargeAsARequest() {
    HttpResponse largest = response(REQUEST_BYTES);

    assertThat(limits.checked(READ, largest)).isSameAs(largest);
    assertThatThrownBy(() -> limits.checked(READ, response(REQUEST_BYTES + 1)))
        .hasMessageContaining("the limit of " + REQUEST_BYTES + " bytes");
  }

  @Test
  void responseToAWrite_staysWithinWhatClientsAcceptByDefault() {
    assertThatThrownBy(() -> limits.checked(WRITE, response((4 << 20) + 1)))
        .hasMessageContaining("the change was applied");
  }

  private static HttpResponse response(int bytes) {
    return HttpResponse.create().withEntity(new byte[MessageFrame.HEADER_BYTES + bytes]);
  }
}
