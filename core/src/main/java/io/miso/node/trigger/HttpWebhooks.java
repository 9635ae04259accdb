package io.miso.node.trigger;

import io.miso.node.identity.NodeClock;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Posts with the JDK's HTTP client, which is created for the first request. Thread-safe. */
public final class HttpWebhooks implements Webhooks {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

  /** The client's own timeout ends with the headers. This much later, the body is abandoned. */
  private static final long BODY_GRACE_MS = 1_000;

  private final Optional<SSLContext> trust;
  private final NodeClock clock;

  /** A request blocks one of these, because on two cores {@code sendAsync} starts a thread per response. */
  private final ExecutorService threads = Executors.newCachedThreadPool(task -> {
    Thread thread = new Thread(task, "miso-trigger");
    thread.setDaemon(true);
    return thread;
  });

  private @Nullable HttpClient client;

  /** @throws InvalidSettingsException if the file of authorities is invalid */
  public HttpWebhooks(NodeSettings.Triggers settings, NodeClock clock) {
    this.trust = settings.caFile().map(HttpWebhooks::trusting);
    this.clock = clock;
  }

  private static SSLContext trusting(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate each : CertificateFactory.getInstance("X.509").generateCertificates(in)) {
        authorities.setCertificateEntry("ca-" + authorities.size(), each);
      }
      if (authorities.size() == 0) {
        throw new IOException("it has no certificate");
      }
      TrustManagerFactory managers =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      managers.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, managers.getTrustManagers(), null);
      return context;
    } catch (IOException | GeneralSecurityException e) {
      throw new InvalidSettingsException(
          "triggers.ca-file (MISO_TRIGGER_CA_FILE): cannot read " + file + ": " + e, e);
    }
  }

  private synchronized HttpClient client() {
    if (client == null) {
      HttpClient.Builder builder = HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NEVER)
          .connectTimeout(CONNECT_TIMEOUT)
          .executor(threads);
      trust.ifPresent(builder::sslContext);
      client = builder.build();
    }
    return client;
  }

  @Override
  public void post(Request request, Consumer<Verdict> answered) {
    AtomicReference<Verdict> verdict = new AtomicReference<>();
    CompletableFuture<Void> ended = new CompletableFuture<>();
    Future<?> exchange = threads.submit(() -> {
      exchange(request, known -> verdict.compareAndSet(null, known));
      ended.complete(null);
    });
    var unused = ended
        .orTimeout(request.timeout().toMillis() + BODY_GRACE_MS, TimeUnit.MILLISECONDS)
        .whenComplete((done, late) -> {
          if (late != null) {
            exchange.cancel(true);
          }
          answered.accept(Objects.requireNonNullElseGet(
              verdict.get(), () -> Verdict.unavailable("cannot connect to the receiver in time")));
        });
  }

  /** The status decides, even if the body then fails. */
  private void exchange(Request request, Consumer<Verdict> decided) {
    try {
      HttpRequest.Builder http = HttpRequest.newBuilder(request.url())
          .timeout(request.timeout())
          .header("user-agent", "miso")
          .POST(HttpRequest.BodyPublishers.ofByteArray(request.body().toByteArray()));
      request.headers().forEach(http::header);
      client().send(http.build(), response -> {
        decided.accept(Verdict.of(
            response.statusCode(),
            response.headers().firstValue("retry-after").orElse(""),
            clock.millis()));
        return HttpResponse.BodySubscribers.discarding();
      });
    } catch (HttpConnectTimeoutException | ConnectException e) {
      decided.accept(Verdict.unavailable("cannot connect to the receiver"));
    } catch (HttpTimeoutException e) {
      decided.accept(Verdict.broken(
          "the receiver did not respond within " + request.timeout().toMillis() + " ms"));
    } catch (SSLException e) {
      decided.accept(
          Verdict.unavailable(
              "TLS with the receiver failed; check the name and the dates in its certificate, and MISO_TRIGGER_CA_FILE"));
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      // The message can quote the response, and so a credential that the receiver has echoed.
      decided.accept(Verdict.broken(
          "the connection ended without a valid response (" + e.getClass().getSimpleName() + ")"));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Java 17 ends a client's own thread once the client is unreachable. */
  @Override
  public synchronized void close() {
    threads.shutdownNow();
    client = null;
  }
}
