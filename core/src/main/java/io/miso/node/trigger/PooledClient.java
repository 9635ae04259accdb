package io.miso.node.trigger;

import io.miso.node.identity.NodeClock;
import java.security.NoSuchAlgorithmException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.io.HttpClientConnectionManager;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.client5.http.ssl.HostnameVerificationPolicy;
import org.apache.hc.client5.http.ssl.HttpsSupport;
import org.apache.hc.core5.concurrent.DefaultThreadFactory;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.io.CloseMode;
import org.apache.hc.core5.util.TimeValue;
import org.apache.hc.core5.util.Timeout;

/** Apache HttpClient with its connections, and a thread for each request in flight. The triggers' {@code concurrency} limits both. */
final class PooledClient implements Webhooks {
  /** After this time, the client tries the host's next address. */
  private static final Timeout CONNECT_TIMEOUT = Timeout.ofSeconds(5);

  /** A NAT or a load balancer silently drops a connection that is idle for minutes. */
  private static final TimeValue MAX_IDLE = TimeValue.ofSeconds(20);

  /** Servers close idle connections after as little as two seconds. */
  private static final TimeValue VALIDATE_AFTER = TimeValue.ofMilliseconds(500);

  private static final Http1Config RESPONSE_LIMITS =
      Http1Config.custom().setMaxLineLength(16 * 1024).setMaxHeaderCount(200).build();

  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("miso-trigger", true));
  private final CloseableHttpClient client;
  private final NodeClock clock;

  PooledClient(Optional<SSLContext> trust, Proxies proxies, NodeClock clock) {
    this.clock = clock;
    this.client = HttpClients.custom()
        .setConnectionManager(pool(trust.orElseGet(PooledClient::defaultTrust)))
        .setKeepAliveStrategy((response, context) -> MAX_IDLE)
        .evictExpiredConnections()
        .setRoutePlanner(proxies)
        .setUserAgent("miso")
        .disableRedirectHandling()
        .disableAutomaticRetries()
        .disableCookieManagement()
        .disableContentCompression()
        .disableConnectionState()
        .build();
  }

  /** An application's BOM may choose an older HttpCore, whose default context ignores the JVM's key store. */
  private static SSLContext defaultTrust() {
    try {
      return SSLContext.getDefault();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("cannot load the JVM's default TLS settings", e);
    }
  }

  private static HttpClientConnectionManager pool(SSLContext trust) {
    return PoolingHttpClientConnectionManagerBuilder.create()
        .setTlsSocketStrategy(new DefaultClientTlsStrategy(
            trust, HostnameVerificationPolicy.BOTH, HttpsSupport.getDefaultHostnameVerifier()))
        .setConnectionFactory(ManagedHttpClientConnectionFactory.builder()
            .http1Config(RESPONSE_LIMITS)
            .build())
        .setDefaultConnectionConfig(ConnectionConfig.custom()
            .setConnectTimeout(CONNECT_TIMEOUT)
            .setValidateAfterInactivity(VALIDATE_AFTER)
            .build())
        .setMaxConnTotal(Integer.MAX_VALUE)
        .setMaxConnPerRoute(Integer.MAX_VALUE)
        .build();
  }

  @Override
  public void post(Request request, Consumer<Verdict> answered) {
    Exchange exchange = new Exchange(request, clock);
    var unused = CompletableFuture.supplyAsync(() -> exchange.run(client), threads)
        .orTimeout(request.timeout().toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(exchange::abort)
        .thenAccept(answered);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    client.close(CloseMode.IMMEDIATE);
  }
}
