package io.miso.node.security;

import io.miso.node.settings.InvalidSettingsException;
import io.miso.surroundings.TextFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Certificates and keys as OpenSSL, cert-manager, this program and text editors write them. */
final class PemFile {
  /** Four times the size of a bundle of all public CAs. */
  private static final int MOST_BYTES = 1 << 20;

  private static final Pattern PART =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \\1-----");

  private PemFile() {}

  /**
   * Reads a text file in any encoding that an editor may have used.
   *
   * @throws InvalidSettingsException if the file cannot be read
   */
  static String text(Path file) {
    try {
      // A tool that takes UTF-16 for UTF-8, such as 'helm upgrade --reuse-values', leaves these.
      return TextFile.read(file, MOST_BYTES).replaceAll("[\\x00\\ufffd]", "");
    } catch (NoSuchFileException e) {
      throw new InvalidSettingsException(file + " is missing", e);
    } catch (IOException e) {
      throw new InvalidSettingsException("cannot read " + file + ": " + e, e);
    }
  }

  /** Returns the decoded blocks with a label, in order. Text outside the blocks is ignored. */
  static List<byte[]> parts(Path file, String text, String label) {
    List<byte[]> parts = new ArrayList<>();
    Matcher matcher = PART.matcher(text);
    while (matcher.find()) {
      if (matcher.group(1).equals(label)) {
        try {
          parts.add(Base64.getMimeDecoder().decode(matcher.group(2)));
        } catch (IllegalArgumentException e) {
          throw new InvalidSettingsException(file + " is damaged: " + e.getMessage(), e);
        }
      }
    }
    return parts;
  }

  /** Encodes a block in the standard PEM format. */
  static String write(String label, byte[] content) {
    return "-----BEGIN " + label + "-----\n"
        + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content)
        + "\n-----END " + label + "-----\n";
  }
}
