package io.miso.node.security;

import io.miso.node.settings.InvalidSettingsException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serial numbers of revoked certificates and ids of revoked tokens.
 *
 * @param ids in the form that {@link #normalize} returns
 */
record RevocationList(Set<String> ids) {
  private static final int MAX_ID_LENGTH = 256;

  /** What OpenSSL and {@code miso ca show} print before a serial number. */
  private static final Pattern LABEL = Pattern.compile("(?i)^serial( number)?[=:\\s]+");

  /** {@code openssl x509 -text} prints a short serial number as {@code 4096 (0x1000)}. */
  private static final Pattern DECIMAL_THEN_HEX = Pattern.compile("\\d+ \\(0x(\\p{XDigit}+)\\)");

  /** Windows separates the bytes of a serial number with spaces. */
  private static final Pattern SPACED_BYTES =
      Pattern.compile("\\p{XDigit}{2}( \\p{XDigit}{2}(?!\\S)){3,64}");

  /**
   * Reads one id per line. The rest of a line after white space or {@code #} is a comment.
   *
   * @throws InvalidSettingsException if a file cannot be read or contains something else
   */
  static RevocationList read(List<Path> files) {
    Set<String> ids = new HashSet<>();
    for (Path file : files) {
      List<String> lines = PemFile.text(file).lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        String id = id(lines.get(i));
        if (isSomethingElse(id)) {
          // The line is not quoted, because it may be a token.
          throw new InvalidSettingsException(file + ": line " + (i + 1)
              + " is neither a serial number nor a token id; 'miso ca show' lists serial numbers,"
              + " and 'miso ca function' prints the id of each token");
        }
        if (!id.isEmpty()) {
          ids.add(normalize(id));
        }
      }
    }
    return new RevocationList(Set.copyOf(ids));
  }

  private static String id(String line) {
    String visible = line.replaceAll("\\p{Cf}", "").replaceAll("\\h", " ").strip();
    String text = LABEL.matcher(visible).replaceFirst("");
    Matcher both = DECIMAL_THEN_HEX.matcher(text);
    if (both.lookingAt()) {
      return both.group(1);
    }
    Matcher bytes = SPACED_BYTES.matcher(text);
    return bytes.lookingAt()
        ? bytes.group().replace(" ", "")
        : text.split("[\\s#]", 2)[0].replaceAll("^[\"']|[\"']?[,;]?$", "");
  }

  /** Recognizes a whole token, a PEM block and binary data, which would silently revoke nothing. */
  private static boolean isSomethingElse(String id) {
    return id.length() > MAX_ID_LENGTH
        || (id.startsWith("eyJ") && id.contains("."))
        || id.startsWith("-----BEGIN")
        || id.chars().anyMatch(Character::isISOControl);
  }

  /** Makes the spellings of a hexadecimal number equal: case, separators and leading zeros. */
  static String normalize(String id) {
    return id.toLowerCase(Locale.ROOT).replaceAll("[:-]", "").replaceFirst("^(0x)?0*(?=.)", "");
  }

  boolean contains(X509Certificate certificate) {
    return ids.contains(normalize(certificate.getSerialNumber().toString(16)));
  }

  /** @param tokenId normalized; empty if the token has no id */
  boolean containsToken(String tokenId) {
    return !tokenId.isEmpty() && ids.contains(tokenId);
  }
}
