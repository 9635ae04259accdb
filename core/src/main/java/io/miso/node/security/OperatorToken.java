package io.miso.node.security;

import io.miso.surroundings.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A token with all permissions on a node. It is stored in the data directory, so it is available to
 * users who can read the data anyway.
 */
public final class OperatorToken {
  public static final String FILE = "operator.token";
  private static final Logger LOG = LoggerFactory.getLogger(OperatorToken.class);
  private static final int BYTES = 32;
  private static final int MAX_FILE_BYTES = 64 << 10;

  private OperatorToken() {}

  /** Returns a data directory's token, creating it if necessary. Returns empty if that fails. */
  public static String in(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      if (!Files.exists(file) || Files.size(file) == 0) {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        // Written atomically, so that a power failure leaves no partial token.
        Path whole = directory.resolve(FILE + ".new");
        Files.deleteIfExists(whole);
        PrivateFile.create(whole, HexFormat.of().formatHex(random) + "\n");
        Files.move(
            whole, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      }
      return TextFile.read(file, MAX_FILE_BYTES).strip();
    } catch (IOException e) {
      LOG.warn(
          "cannot create or read {}: {}. Commands on this machine need MISO_TOKEN_FILE.",
          file,
          e.toString());
      return "";
    }
  }
}
