package io.miso.node.security;

import static io.miso.node.security.CertificateNames.describe;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a certificate belongs to a node of this cluster. It must lead to a trusted CA and
 * share a name with this node's certificate; if either is a site's, both must name the same cluster.
 * Addresses are not checked, because they change.
 */
final class PeerRule {
  /** Extended key usages that allow TLS: serverAuth, clientAuth and anyExtendedKeyUsage. */
  private static final Set<String> TLS_USAGES =
      Set.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2", "2.5.29.37.0");

  private static final String REVOKED_CA =
      ". It is a CA, so this revokes every certificate below it. If the entry in 'revoked' means"
          + " a node with the same serial number, reissue the CA's certificate with the same key and"
          + " a new serial number";

  private final Credentials own;

  PeerRule(Credentials own) {
    this.own = own;
  }

  /**
   * Checks the certificates that a peer presented.
   *
   * @param presented the peer's certificate, then its intermediate CAs
   * @throws CertificateException with the reason, for the log
   */
  void check(List<X509Certificate> presented, Instant now) throws CertificateException {
    if (presented.isEmpty()) {
      throw new CertificateException("the peer presented no certificate");
    }
    X509Certificate certificate = presented.get(0);
    if (own.authorities().contains(certificate)) {
      throw new CertificateException(
          describe(certificate) + " is a trusted CA's certificate, not a node's");
    }
    requireValidPath(presented, now);
    requireTlsUsage(certificate);
    requireSameCluster(certificate);
  }

  /** One valid path is enough. Otherwise the reason is that of the most promising path. */
  private void requireValidPath(List<X509Certificate> presented, Instant now)
      throws CertificateException {
    List<CertificateException> failures = new ArrayList<>();
    for (TrustPath path : TrustPath.candidates(presented, own)) {
      try {
        requireValid(path, now);
        return;
      } catch (CertificateException e) {
        failures.add(e);
      }
    }
    throw failures.get(0);
  }

  private void requireValid(TrustPath path, Instant now) throws CertificateException {
    for (X509Certificate each : path.all()) {
      if (own.revoked().contains(each)) {
        throw new CertificateException(
            describe(each) + " is revoked" + (each.equals(path.chain().get(0)) ? "" : REVOKED_CA));
      }
      // Rejects a site's certificate that is a CA, which could issue one without its limits.
      var unused = SiteCertificate.read(each);
    }
    if (path.expiry().isBefore(now)) {
      throw new CertificateException(describe(path.firstToExpire()) + " expired at " + path.expiry()
          + RejectionLog.clock(now));
    }
    path.validate(now);
  }

  private static void requireTlsUsage(X509Certificate certificate) throws CertificateException {
    @Nullable List<String> usages = certificate.getExtendedKeyUsage();
    if (usages != null && usages.stream().noneMatch(TLS_USAGES::contains)) {
      throw new CertificateException(describe(certificate)
          + " is not for TLS: issue it with the extended key usages serverAuth and clientAuth");
    }
  }

  private void requireSameCluster(X509Certificate certificate) throws CertificateException {
    if (CertificateNames.of(certificate).isEmpty()) {
      throw new CertificateException(
          describe(certificate) + " has no name: it needs a URI or a DNS name in subjectAltName");
    }
    X509Certificate mine = own.chain().get(0);
    Optional<SiteUri> theirs = SiteCertificate.read(certificate);
    Optional<SiteUri> site = theirs.isPresent() ? theirs : SiteCertificate.read(mine);
    boolean isSame = site.isEmpty()
        ? CertificateNames.overlap(certificate, mine)
        : SiteCertificate.isInCluster(
            theirs.isPresent() ? mine : certificate, site.get().cluster());
    if (!isSame) {
      throw new CertificateException(describe(certificate)
          + (site.isEmpty() ? " shares no name with this node's" : " is for another cluster")
          + ": it has " + names(certificate) + ", and this node has " + names(mine));
    }
  }

  private static String names(X509Certificate certificate) {
    return CertificateNames.printable(CertificateNames.of(certificate).toString());
  }
}
