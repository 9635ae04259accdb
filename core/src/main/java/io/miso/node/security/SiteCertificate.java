package io.miso.node.security;

import static io.miso.node.security.CertificateNames.describe;

import io.miso.node.site.SitePermit;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Recognizes the certificates of sites, which have a {@link SiteUri} instead of the cluster's name. */
final class SiteCertificate {
  private SiteCertificate() {}

  /**
   * Returns the name in a site's certificate, and nothing for any other certificate.
   *
   * @throws CertificateException if the certificate is meant for a site but is malformed
   */
  static Optional<SiteUri> read(X509Certificate certificate) throws CertificateException {
    List<String> names = CertificateNames.of(certificate);
    if (names.stream().noneMatch(SiteUri::hasScheme)) {
      return Optional.empty();
    }
    if (names.size() > 1) {
      throw new CertificateException(describe(certificate)
          + " is a site's, so it must have no other URI or DNS name. Nodes of earlier releases"
          + " would accept it by that name, without its limits");
    }
    if (certificate.getBasicConstraints() >= 0) {
      throw new CertificateException(
          describe(certificate) + " is a site's, so it must not be a CA: issue it with CA:FALSE");
    }
    try {
      return Optional.of(SiteUri.parse(names.get(0)));
    } catch (IllegalArgumentException e) {
      // Without a cause: logs print only the innermost message.
      CertificateException invalid =
          new CertificateException(describe(certificate) + " has an invalid site URI: "
              + CertificateNames.printable(String.valueOf(e.getMessage())));
      invalid.addSuppressed(e);
      throw invalid;
    }
  }

  /** Like {@link #read}, for a certificate that {@link PeerRule} has accepted. */
  static Optional<SiteUri> ofAccepted(X509Certificate certificate) {
    try {
      return read(certificate);
    } catch (CertificateException e) {
      throw new IllegalStateException("PeerRule rejects this certificate", e);
    }
  }

  /** Returns the permit in a certificate that {@link PeerRule} has accepted. */
  static Optional<SitePermit> permit(X509Certificate certificate) {
    return ofAccepted(certificate).map(SiteUri::permit);
  }

  /** Returns whether a certificate is a node's or a site's in the cluster that a site URI names. */
  static boolean isInCluster(X509Certificate certificate, String cluster)
      throws CertificateException {
    Optional<SiteUri> site = read(certificate);
    if (site.isPresent()) {
      return site.get().cluster().equals(cluster);
    }
    // Not any SPIFFE id of that trust domain, which several clusters may share.
    return CertificateNames.of(certificate).stream()
        .anyMatch(name ->
            name.equals("spiffe://" + cluster + "/miso-node") || name.equalsIgnoreCase(cluster));
  }
}
