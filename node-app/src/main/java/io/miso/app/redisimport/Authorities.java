package io.miso.app.redisimport;

import io.miso.app.terminal.FileError;
import io.miso.app.terminal.UserFailure;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** Builds the TLS client for {@code rediss://} URLs. */
final class Authorities {
  private Authorities() {}

  /** Returns a factory that trusts the JVM's certificate authorities, and those in some PEM files. */
  static SSLSocketFactory trusting(List<Path> files) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init((KeyStore) null);
      for (TrustManager manager : trust.getTrustManagers()) {
        if (manager instanceof X509TrustManager standard) {
          add(List.of(standard.getAcceptedIssuers()), store);
        }
      }
      for (Path file : files) {
        add(certificates(file), store);
      }
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException | IOException e) {
      throw new UserFailure("cannot set up TLS: " + e.getMessage() + ". Check --cacert", e);
    }
  }

  private static List<Certificate> certificates(Path file) throws GeneralSecurityException {
    try (InputStream in = Files.newInputStream(file)) {
      return List.copyOf(CertificateFactory.getInstance("X.509").generateCertificates(in));
    } catch (IOException e) {
      throw new UserFailure("cannot read " + file + ": " + FileError.reason(e), e);
    }
  }

  private static void add(List<? extends Certificate> certificates, KeyStore store)
      throws GeneralSecurityException {
    for (Certificate certificate : certificates) {
      store.setCertificateEntry(Integer.toString(store.size()), certificate);
    }
  }
}
