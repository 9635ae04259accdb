package io.miso.node.security;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The certificates from a node to a trusted CA, in order.
 *
 * <p>This class only orders them; the JDK's PKIX validator decides whether the path is valid. The
 * JDK's path builder is not used because it backtracks, which an unauthenticated client could make
 * expensive.
 *
 * @param chain the node's certificate, then its intermediate CAs
 * @param authorities the trusted CA that signed the last of these, then the trusted CAs above it
 */
record TrustPath(List<X509Certificate> chain, List<X509Certificate> authorities) {

  /**
   * Finds the paths through the certificates that a node presented. There are several if a CA was
   * reissued with the same key. Paths without a revoked certificate come first, then those that
   * stay valid longest.
   *
   * @param presented the node's certificate, then others in any order
   * @throws CertificateException if they lead to no trusted CA
   */
  static List<TrustPath> candidates(List<X509Certificate> presented, Credentials own)
      throws CertificateException {
    List<TrustPath> paths = new ArrayList<>();
    List<X509Certificate> chain = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(presented.get(0));
    while (next.isPresent()) {
      X509Certificate last = next.get();
      chain.add(last);
      for (X509Certificate authority : own.authorities()) {
        if (!chain.contains(authority) && isIssuedBy(last, authority)) {
          paths.add(new TrustPath(List.copyOf(chain), withIssuers(authority, own)));
        }
      }
      next = issuer(last, presented, chain, own);
    }
    if (paths.isEmpty()) {
      throw new CertificateException(CertificateNames.describe(presented.get(0))
          + " is not signed by a CA in " + Credentials.AUTHORITIES
          + "; add its CA there, or its intermediate certificates to " + Credentials.CERTIFICATE);
    }
    paths.sort(Comparator.comparing(
            (TrustPath path) -> path.all().stream().anyMatch(own.revoked()::contains))
        .thenComparing(TrustPath::expiry, Comparator.reverseOrder()));
    return paths;
  }

  /** Returns the first of the {@link #candidates}. */
  static TrustPath of(List<X509Certificate> presented, Credentials own)
      throws CertificateException {
    return candidates(presented, own).get(0);
  }

  private static List<X509Certificate> withIssuers(X509Certificate start, Credentials own) {
    List<X509Certificate> found = new ArrayList<>();
    Optional<X509Certificate> next = Optional.of(start);
    while (next.isPresent()) {
      X509Certificate authority = next.get();
      found.add(authority);
      next = isIssuedBy(authority, authority)
          ? Optional.empty()
          : issuer(authority, own.authorities(), found, own);
    }
    return List.copyOf(found);
  }

  /** If a CA was reissued with the same key, prefers the certificate that stays valid longest. */
  private static Optional<X509Certificate> issuer(
      X509Certificate certificate,
      Collection<X509Certificate> candidates,
      List<X509Certificate> used,
      Credentials own) {
    return candidates.stream()
        .filter(each -> !used.contains(each))
        .sorted(Comparator.comparing((X509Certificate each) -> own.revoked().contains(each))
            .thenComparing(X509Certificate::getNotAfter, Comparator.reverseOrder()))
        .filter(each -> isIssuedBy(certificate, each))
        .findFirst();
  }

  private static boolean isIssuedBy(X509Certificate certificate, X509Certificate issuer) {
    if (!certificate.getIssuerX500Principal().equals(issuer.getSubjectX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // another CA with the same name, as during a rotation
    }
  }

  List<X509Certificate> all() {
    return Stream.concat(chain.stream(), authorities.stream()).toList();
  }

  /** Returns the certificate that expires first. CAs above the nearest trusted one do not count. */
  X509Certificate firstToExpire() {
    return Stream.concat(chain.stream(), Stream.of(authorities.get(0)))
        .min(Comparator.comparing(X509Certificate::getNotAfter))
        .orElseThrow();
  }

  Instant expiry() {
    return firstToExpire().getNotAfter().toInstant();
  }

  /**
   * Runs PKIX validation. If a certificate is not valid yet, validates at the time when it becomes
   * valid, because machines without a battery-backed clock start in 1970.
   */
  void validate(Instant now) throws CertificateException {
    Instant date = chain.stream()
        .map(certificate -> certificate.getNotBefore().toInstant())
        .filter(now::isBefore)
        .max(Comparator.naturalOrder())
        .orElse(now);
    try {
      PKIXParameters parameters =
          new PKIXParameters(Set.of(new TrustAnchor(authorities.get(0), null)));
      parameters.setRevocationEnabled(false); // no CRLs or OCSP: see RevocationList
      parameters.setDate(Date.from(date));
      CertPathValidator.getInstance("PKIX")
          .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), parameters);
    } catch (GeneralSecurityException e) {
      // Without a cause: logs print only the innermost message.
      CertificateException invalid =
          new CertificateException(CertificateNames.describe(chain.get(0)) + " is invalid: "
              + CertificateNames.printable(String.valueOf(e.getMessage())));
      invalid.addSuppressed(e);
      throw invalid;
    }
  }
}
