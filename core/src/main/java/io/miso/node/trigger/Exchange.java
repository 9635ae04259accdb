package io.miso.node.trigger;

import io.miso.node.identity.NodeClock;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.apache.hc.client5.http.classic.HttpClient;
import org.apache.hc.client5.http.classic.methods.HttpPost;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.io.entity.EntityTemplate;
import org.apache.hc.core5.util.Timeout;
import org.jspecify.annotations.Nullable;

/** One HTTP request with its response. Thread-safe. */
final class Exchange {
  private final HttpPost post;
  private final long timeoutMs;
  private final NodeClock clock;
  private volatile boolean isConnected;

  /** The status decides, even if the response's body then fails. */
  private volatile @Nullable Verdict ofStatus;

  Exchange(Webhooks.Request request, NodeClock clock) {
    this.clock = clock;
    this.timeoutMs = request.timeout().toMillis();
    this.post = new HttpPost(request.url());
    request.headers().forEach(post::setHeader);
    // The caller limits the whole exchange, not each read.
    post.setConfig(RequestConfig.custom().setResponseTimeout(Timeout.DISABLED).build());
    post.setEntity(new EntityTemplate(request.length(), null, null, out -> {
      isConnected = true;
      request.body().writeTo(out);
    }));
  }

  /** Blocks until the response has ended, or until {@link #abort}. */
  Verdict run(HttpClient client) {
    try {
      return client.execute(post, response -> {
        Header retryAfter = response.getFirstHeader("retry-after");
        Verdict verdict = isConnected
            ? Verdict.of(
                response.getCode(), retryAfter == null ? "" : retryAfter.getValue(), clock.millis())
            : Verdict.unavailable("the proxy responded with status " + response.getCode());
        ofStatus = verdict;
        return verdict;
      });
    } catch (IOException e) {
      return abort(e);
    }
  }

  /** Closes the connection, and returns the outcome so far. */
  Verdict abort(Throwable failure) {
    Verdict verdict = Objects.requireNonNullElseGet(ofStatus, () -> explain(failure));
    post.cancel();
    return verdict;
  }

  /** Omits the client's message, which can quote the URL or the response, and so a credential. */
  private Verdict explain(Throwable failure) {
    Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
    String kind = " (" + cause.getClass().getSimpleName() + ")";
    if (isConnected) {
      return Verdict.broken(
          failure instanceof TimeoutException
              ? "the receiver did not respond within " + timeoutMs + " ms"
              : "the connection ended without a valid response" + kind);
    }
    if (cause instanceof Proxies.InvalidProxyException) {
      return Verdict.unavailable(String.valueOf(cause.getMessage()));
    }
    if (failure instanceof SSLException) {
      return Verdict.unavailable(
          "TLS with the receiver failed; check the name and the dates in its certificate, and MISO_TRIGGER_CA_FILE");
    }
    return Verdict.unavailable("cannot connect to the receiver" + kind);
  }
}
