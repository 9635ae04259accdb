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

/** With which whoever can read the data of a node may do everything there: it lies beside them. */
public final class OperatorToken {
  public static final String FILE = "operator.token";
  private static final Logger LOG = LoggerFactory.getLogger(OperatorToken.class);
  private static final int BYTES = 32;
  private static final int MAX_FILE_BYTES = 64 << 10;

  private OperatorToken() {}

  /** That of a data directory, which gets one where it has none; empty where it cannot be written. */
  public static String in(Path directory) {
    Path file = directory.resolve(FILE);
    try {
      if (!Files.exists(file) || Files.size(file) == 0) {
        byte[] random = new byte[BYTES];
        new SecureRandom().nextBytes(random);
        // Never half there, wherever the power goes.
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
