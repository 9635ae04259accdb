package io.miso.node.trigger;

import io.miso.node.identity.NodeClock;
import io.miso.node.settings.InvalidSettingsException;
import io.miso.node.settings.NodeSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Posts over HTTP. It loads the client and starts threads only for the first request. Thread-safe. */
public final class HttpWebhooks implements Webhooks {
  private final Optional<SSLContext> trust;
  private final NodeClock clock;
  private final Map<String, String> environment;
  private @Nullable PooledClient client;

  /** @throws InvalidSettingsException if the file of authorities is invalid */
  public HttpWebhooks(NodeSettings.Triggers settings, NodeClock clock) {
    this(settings, clock, System.getenv());
  }

  HttpWebhooks(NodeSettings.Triggers settings, NodeClock clock, Map<String, String> environment) {
    this.environment = environment;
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

  @Override
  public synchronized void post(Request request, Consumer<Verdict> answered) {
    if (client == null) {
      client = new PooledClient(trust, new Proxies(environment), clock);
    }
    client.post(request, answered);
  }

  @Override
  public synchronized void close() {
    if (client != null) {
      client.close();
    }
  }
}
