package io.miso.node.security;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The names in a certificate. */
final class CertificateNames {
  private static final int URI = 6;
  private static final int DNS = 2;
  private static final int MAX_PRINTED_LENGTH = 200;
  private static final Pattern SPIFFE = Pattern.compile("spiffe://([^/]+)(/.*)?");

  private CertificateNames() {}

  /** Returns the URIs in {@code subjectAltName}, then its DNS names. */
  static List<String> of(X509Certificate certificate) {
    return Stream.concat(names(certificate, URI), names(certificate, DNS)).toList();
  }

  /** Returns whether two certificates share a URI or, ignoring case, a DNS name. */
  static boolean overlap(X509Certificate one, X509Certificate other) {
    List<String> names = comparable(one).toList();
    return comparable(other).anyMatch(names::contains);
  }

  /** Returns the values that a token's {@code aud} claim may have for a node with this certificate. */
  static List<String> clusters(X509Certificate certificate) {
    return SiteCertificate.ofAccepted(certificate)
        .map(site -> List.of(
            site.cluster(), SiteUri.audience(site.cluster(), site.permit().site())))
        .orElseGet(() -> of(certificate).stream().map(CertificateNames::cluster).toList());
  }

  /** Identifies a certificate in a message. */
  static String describe(X509Certificate certificate) {
    return "the certificate of " + subject(certificate) + " (serial "
        + certificate.getSerialNumber().toString(16) + ")";
  }

  static String subject(X509Certificate certificate) {
    return printable(certificate.getSubjectX500Principal().getName());
  }

  /** Makes text from a peer's certificate safe for one log line. */
  static String printable(String text) {
    String line = text.replaceAll("[\\p{Cntrl}\\p{Cf}]", "?");
    return line.substring(0, Math.min(line.length(), MAX_PRINTED_LENGTH));
  }

  private static String cluster(String name) {
    Matcher uri = SPIFFE.matcher(name);
    return uri.matches() ? uri.group(1) : name;
  }

  private static Stream<String> comparable(X509Certificate certificate) {
    return Stream.concat(
        names(certificate, URI),
        names(certificate, DNS).map(name -> name.toLowerCase(Locale.ROOT)));
  }

  private static Stream<String> names(X509Certificate certificate, int kind) {
    try {
      @Nullable Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      return Stream.ofNullable(names)
          .flatMap(Collection::stream)
          .filter(name -> Objects.equals(name.get(0), kind))
          .map(name -> String.valueOf(name.get(1)));
    } catch (CertificateParsingException e) {
      // The caller rejects a certificate without names.
      return Stream.empty();
    }
  }
}
