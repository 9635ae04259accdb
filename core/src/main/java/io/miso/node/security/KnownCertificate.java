package io.miso.node.security;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A certificate in a file, described for display.
 *
 * @param name its URIs and DNS names, separated by commas
 * @param serial its serial number, in the format of the {@code revoked} file
 */
public record KnownCertificate(
    Path file, String subject, String name, String serial, Instant ends) {

  /**
   * Returns the certificates in a file, or in the {@code .crt} files of a directory and its
   * immediate subdirectories.
   */
  public static List<KnownCertificate> below(Path path) throws IOException {
    List<KnownCertificate> found = new ArrayList<>();
    for (Path file : files(path)) {
      for (X509Certificate certificate : Credentials.certificates(file)) {
        found.add(new KnownCertificate(
            file,
            CertificateNames.subject(certificate),
            String.join(", ", CertificateNames.of(certificate)),
            Credentials.serial(certificate.getSerialNumber()),
            certificate.getNotAfter().toInstant()));
      }
    }
    return found;
  }

  private static List<Path> files(Path path) throws IOException {
    if (!Files.isDirectory(path)) {
      return List.of(path);
    }
    try (Stream<Path> all = Files.walk(path, 2)) {
      return all.filter(file -> file.toString().endsWith(".crt")).sorted().toList();
    }
  }
}
