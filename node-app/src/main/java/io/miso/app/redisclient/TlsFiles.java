package io.miso.app.redisclient;

import io.miso.app.terminal.FileError;
import io.miso.app.terminal.UserFailure;
import io.miso.node.security.ServerCertificate;
import io.miso.node.settings.InvalidSettingsException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;
import redis.clients.jedis.SslOptions;

/**
 * The PEM files for {@code rediss://} URLs.
 *
 * @param authorities certificate authorities to trust in addition to the JVM's
 * @param certificate the client's certificate chain, or null for none
 * @param key null if the key is in the certificate's file
 */
public record TlsFiles(
    List<Path> authorities,
    @Nullable Path certificate,
    @Nullable Path key) {

  /** Jedis takes only serialized key stores, which need a password. They never leave the process. */
  private static final char[] PASSWORD = "unused".toCharArray();

  /** Returns the files of a client without a certificate. */
  public static TlsFiles trusting(List<Path> authorities) {
    return new TlsFiles(authorities, null, null);
  }

  SslOptions read() {
    try {
      SslOptions.Builder options = SslOptions.builder();
      if (!authorities.isEmpty()) {
        options.truststore(serialized(trustStore()), PASSWORD);
      }
      if (certificate != null) {
        KeyStore own =
            ServerCertificate.keyStore(certificate, key == null ? certificate : key, PASSWORD);
        options.keystore(serialized(own), PASSWORD);
      }
      return options.build();
    } catch (GeneralSecurityException | IOException e) {
      throw new UserFailure("cannot set up TLS: " + e.getMessage() + ". Check --cacert", e);
    } catch (InvalidSettingsException e) {
      throw new UserFailure("cannot use --cert and --key: " + e.getMessage(), e);
    }
  }

  private static SslOptions.Resource serialized(KeyStore store)
      throws GeneralSecurityException, IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    store.store(bytes, PASSWORD);
    return () -> new ByteArrayInputStream(bytes.toByteArray());
  }

  private KeyStore trustStore() throws GeneralSecurityException, IOException {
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
    for (Path file : authorities) {
      add(certificates(file), store);
    }
    return store;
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
