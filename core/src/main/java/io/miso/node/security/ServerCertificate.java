package io.miso.node.security;

import io.miso.node.settings.InvalidSettingsException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** Reads a certificate and its key for TLS on the Redis protocol. */
public final class ServerCertificate {

  private static final char[] NO_PASSWORD = {};

  private ServerCertificate() {}

  /**
   * Returns a context that presents a certificate chain.
   *
   * @throws InvalidSettingsException if a PEM file is unusable, or if the key does not match the certificate
   */
  public static SSLContext read(Path certificate, Path key) {
    try {
      KeyManagerFactory keys =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      keys.init(keyStore(certificate, key, NO_PASSWORD), NO_PASSWORD);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys.getKeyManagers(), null, null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new InvalidSettingsException(
          "cannot use " + certificate + " for TLS: " + e.getMessage(), e);
    }
  }

  /**
   * Returns a PKCS #12 store with a certificate chain and its key.
   *
   * @throws InvalidSettingsException as {@link #read} does
   */
  public static KeyStore keyStore(Path certificate, Path key, char[] password)
      throws GeneralSecurityException, IOException {
    List<X509Certificate> chain = Credentials.certificates(certificate);
    PrivateKey privateKey = Credentials.key(key, Set.of(chain.get(0).getPublicKey()));
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("own", privateKey, password, chain.toArray(X509Certificate[]::new));
    return store;
  }
}
