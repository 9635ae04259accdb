package io.miso.node.security;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Applies {@link PeerRule} in a TLS handshake. Because this is an extended trust manager, the JDK
 * does not check host names.
 */
final class PeerTrust extends X509ExtendedTrustManager {
  private final Credentials credentials;
  private final InstantSource clock;
  private final Consumer<String> refusals;

  /**
   * Creates a trust manager.
   *
   * @param refusals receives the reason for rejecting an incoming connection, which is not
   *     available elsewhere
   */
  PeerTrust(Credentials credentials, InstantSource clock, Consumer<String> refusals) {
    this.credentials = credentials;
    this.clock = clock;
    this.refusals = refusals;
  }

  private void check(X509Certificate[] chain) throws CertificateException {
    new PeerRule(credentials).check(List.of(chain), clock.instant());
  }

  private void checkCaller(X509Certificate[] chain) throws CertificateException {
    try {
      check(chain);
    } catch (CertificateException e) {
      refusals.accept(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  @Override
  public void checkClientTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    checkCaller(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    checkCaller(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    checkCaller(chain);
  }

  @Override
  public void checkServerTrusted(
      X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
      throws CertificateException {
    check(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    check(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return credentials.authorities().toArray(X509Certificate[]::new);
  }
}
