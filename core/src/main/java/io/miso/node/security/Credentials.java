package io.miso.node.security;

import io.miso.node.settings.InvalidSettingsException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The contents of a node's security directory.
 *
 * @param chain the node's certificate, then its intermediate CAs
 * @param authorities the trusted CAs
 * @param tokenKeys the public keys that verify tokens
 */
record Credentials(
    List<X509Certificate> chain,
    PrivateKey key,
    Set<X509Certificate> authorities,
    Set<PublicKey> tokenKeys,
    RevocationList revoked) {
  static final String CERTIFICATE = "tls.crt";
  static final String KEY = "tls.key";
  static final String AUTHORITIES = "ca.crt";
  static final String TOKEN_KEYS = "functions.pem";
  private static final String MORE_AUTHORITIES = "ca.d";
  private static final String MORE_REVOKED = "revoked.d";

  /** Notepad adds the extension, and Windows hides it. */
  private static final List<String> REVOKED = List.of("revoked", "revoked.txt");

  /**
   * Reads a directory.
   *
   * @param wantsTokens whether functions need tokens, which makes {@code functions.pem} mandatory
   * @throws InvalidSettingsException if a file is missing or does not match the others
   */
  static Credentials read(Path directory, boolean wantsTokens, Instant now) {
    Path certificate = directory.resolve(CERTIFICATE);
    List<X509Certificate> chain = certificates(certificate);
    PrivateKey key = key(directory.resolve(KEY), Set.of(chain.get(0).getPublicKey()));
    Credentials all = new Credentials(
        chain,
        key,
        authorities(directory),
        tokenKeys(directory.resolve(TOKEN_KEYS), wantsTokens),
        revoked(directory));
    try {
      // An expired certificate does not stop the node: peers reject it, but it serves functions.
      Instant expiry = TrustPath.of(chain, all).expiry();
      new PeerRule(all).check(chain, now.isBefore(expiry) ? now : expiry);
    } catch (CertificateException e) {
      throw new InvalidSettingsException(certificate + ": " + e.getMessage(), e);
    }
    return all;
  }

  /** Returns the certificate on this node's own path that expires first, which may be a CA's. */
  X509Certificate firstToExpire() {
    try {
      return TrustPath.of(chain, this).firstToExpire();
    } catch (CertificateException e) {
      throw new IllegalStateException("read() has validated the path", e);
    }
  }

  /** Returns a serial number in hexadecimal, without leading zeros. */
  static String serial(BigInteger number) {
    return number.toString(16);
  }

  private static Set<X509Certificate> authorities(Path directory) {
    List<Path> files = new ArrayList<>(filesIn(directory.resolve(MORE_AUTHORITIES)));
    if (files.isEmpty() || Files.exists(directory.resolve(AUTHORITIES))) {
      files.add(directory.resolve(AUTHORITIES));
    }
    return files.stream()
        .flatMap(file -> certificates(file).stream())
        .collect(Collectors.toUnmodifiableSet());
  }

  private static RevocationList revoked(Path directory) {
    List<Path> files = new ArrayList<>(filesIn(directory.resolve(MORE_REVOKED)));
    REVOKED.stream().map(directory::resolve).filter(Files::exists).forEach(files::add);
    return RevocationList.read(files);
  }

  /** Lists an optional directory, without hidden files and editors' backups. */
  private static List<Path> filesIn(Path directory) {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> !file.getFileName().toString().matches("\\..*|.*~"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new InvalidSettingsException("cannot list " + directory + ": " + e, e);
    }
  }

  static List<X509Certificate> certificates(Path file) {
    List<X509Certificate> certificates = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (byte[] part : PemFile.parts(file, PemFile.text(file), "CERTIFICATE")) {
        certificates.add(
            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(part)));
      }
    } catch (CertificateException e) {
      throw new InvalidSettingsException(file + " is damaged: " + e.getMessage(), e);
    }
    if (certificates.isEmpty()) {
      throw new InvalidSettingsException(file
          + " contains no certificate: it must be in PEM format (-----BEGIN CERTIFICATE-----)");
    }
    return certificates;
  }

  static Set<PublicKey> tokenKeys(Path file, boolean wantsTokens) {
    if (!wantsTokens && !Files.exists(file)) {
      return Set.of();
    }
    if (!Files.exists(file)) {
      throw new InvalidSettingsException(
          file
              + " is missing. It contains the public keys that verify tokens. Copy it from the directory that 'miso ca new' created, or set MISO_OPEN_TO=functions to serve functions without tokens");
    }
    Set<PublicKey> keys = new HashSet<>();
    try {
      for (byte[] part : PemFile.parts(file, PemFile.text(file), "PUBLIC KEY")) {
        keys.add(KeyFactory.getInstance("Ed25519").generatePublic(new X509EncodedKeySpec(part)));
      }
    } catch (GeneralSecurityException e) {
      throw new InvalidSettingsException(file + " contains a key that is not an Ed25519 key", e);
    }
    if (keys.isEmpty()) {
      throw new InvalidSettingsException(
          file + " contains no public key: it must be in PEM format (-----BEGIN PUBLIC KEY-----)");
    }
    return Set.copyOf(keys);
  }

  /** Reads a private key that matches one of the public keys. */
  static PrivateKey key(Path file, Set<PublicKey> published) {
    String text = PemFile.text(file);
    requireSecrecy(file);
    List<byte[]> parts = PemFile.parts(file, text, "PRIVATE KEY");
    if (parts.isEmpty()) {
      throw new InvalidSettingsException(file
          + " contains no unencrypted PKCS #8 key; convert it with 'openssl pkcs8 -topk8 -nocrypt -in "
          + file.getFileName() + "'");
    }
    for (PublicKey of : published) {
      try {
        PrivateKey key = KeyFactory.getInstance(of.getAlgorithm())
            .generatePrivate(new PKCS8EncodedKeySpec(parts.get(0)));
        if (matches(key, of)) {
          return key;
        }
      } catch (GeneralSecurityException e) {
        // A key of another algorithm does not match.
      }
    }
    throw new InvalidSettingsException(file + " does not match "
        + (file.endsWith(KEY) ? CERTIFICATE : "the public key") + " in the same directory");
  }

  static boolean matches(PrivateKey key, PublicKey certified) {
    String algorithm = switch (certified.getAlgorithm()) {
      case "EC" -> "SHA256withECDSA";
      case "RSA" -> "SHA256withRSA";
      default -> certified.getAlgorithm();
    };
    byte[] probe = {1, 2, 3};
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(certified);
      signature.update(probe);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false; // the keys are of different types
    }
  }

  private static void requireSecrecy(Path file) {
    try {
      if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
        throw new InvalidSettingsException(
            file + " is readable by all users of this machine: run 'chmod 600 " + file + "'");
      }
    } catch (UnsupportedOperationException e) {
      // Only POSIX file systems have these permissions.
    } catch (IOException e) {
      throw new InvalidSettingsException("cannot read the permissions of " + file + ": " + e, e);
    }
  }
}
