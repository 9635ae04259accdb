package io.miso.node.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.Arrays;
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
 * TLS between nodes. Each connection has a context of its own: none is resumed, as that would not ask again who it is. Thread-safe.
 */
public final class NodeTls {
  /** Of every version: older ones show certificates to whoever listens. */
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

  /** For a connection that somebody opens. */
  public SSLEngine ofCaller() {
    SSLEngine engine = context().createSSLEngine();
    engine.setUseClientMode(false);
    engine.setNeedClientAuth(true);
    engine.setEnabledProtocols(new String[] {VERSION});
    return engine;
  }

  /** What a connection to another node shows there. */
  public X509ExtendedKeyManager keys() {
    return new NodeKey(files.credentials());
  }

  /** Whom a connection to another node takes for one. */
  public X509ExtendedTrustManager trust() {
    return trust(files.credentials());
  }

  /** Whether who opened a connection still counts as a node. */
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

  /** To try who is at an address. */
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
