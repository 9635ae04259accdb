package io.miso.node.security;

import io.miso.node.site.SitePermit;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS between nodes. Each connection has its own context, because a resumed TLS session would skip
 * authentication. Thread-safe.
 */
public final class NodeTls {
  /** The only enabled version. Older ones expose certificates to eavesdroppers. */
  public static final String VERSION = "TLSv1.3";

  /** The response header in which the peer port reports its cluster name, URL-encoded. */
  public static final String CLUSTER_HEADER = "miso-cluster";

  private static final Logger LOG = LoggerFactory.getLogger(NodeTls.class);

  private final SecurityFiles files;
  private final InstantSource clock;
  private final RejectionLog rejections = new RejectionLog(LOG, "rejected a peer");

  public NodeTls(SecurityFiles files, InstantSource clock) {
    this.files = files;
    this.clock = clock;
  }

  /** Returns the engine for an incoming connection. */
  public SSLEngine ofCaller() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /** Returns the engine for an outgoing connection. */
  public SSLEngine forDialling() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(true);
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /** Returns the key manager for outgoing connections. */
  public X509ExtendedKeyManager keys() {
    return new NodeKey(files.credentials());
  }

  /** Returns the trust manager for outgoing connections. */
  public X509ExtendedTrustManager trust() {
    return trust(files.credentials());
  }

  /** Returns whether the client of an open connection is still trusted as a node. */
  public boolean isNode(SSLSession session) {
    try {
      X509Certificate[] shown = Arrays.stream(session.getPeerCertificates())
          .map(X509Certificate.class::cast)
          .toArray(X509Certificate[]::new);
      trust().checkClientTrusted(shown, "");
      return true;
    } catch (SSLPeerUnverifiedException | CertificateException e) {
      return false;
    }
  }

  /** Returns the limits in this node's certificate if it is a site's. */
  public Optional<SitePermit> ownPermit() {
    return files.permit();
  }

  /**
   * Returns the limits in the certificate of the other end if it is a site's.
   *
   * @throws IllegalStateException if the other end has not authenticated
   */
  public static Optional<SitePermit> permitOf(SSLSession session) {
    try {
      return SiteCertificate.permit((X509Certificate) session.getPeerCertificates()[0]);
    } catch (SSLPeerUnverifiedException e) {
      throw new IllegalStateException("the peer presented no certificate", e);
    }
  }

  /** Returns a socket factory for probing an address. */
  public SSLSocketFactory sockets() {
    return context().getSocketFactory();
  }

  private SSLContext context() {
    Credentials present = files.credentials();
    try {
      SSLContext context = SSLContext.getInstance(VERSION);
      context.init(
          new KeyManager[] {new NodeKey(present)}, new TrustManager[] {trust(present)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM does not support TLS 1.3", e);
    }
  }

  private PeerTrust trust(Credentials present) {
    return new PeerTrust(present, clock, rejections::warn);
  }
}
