package io.miso.surroundings;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.jspecify.annotations.Nullable;

/** The file with the token of a function. */
public final class TokenFile {

  /** Names the file of a program. */
  public static final String VARIABLE = "MISO_TOKEN_FILE";

  private static final long MOST_BYTES = 64 << 10;

  private TokenFile() {}

  /**
   * The token in a file.
   *
   * @throws IllegalArgumentException if there is none, or others can read it; the message says what to do
   */
  public static String read(String file) {
    if (file.startsWith("eyJ")) {
      throw invalid("expected the path of a token file, but found a token", null);
    }
    try {
      Path path = Path.of(file);
      if (Files.size(path) > MOST_BYTES) {
        throw invalid(
            file + " is too large for a token file (more than " + MOST_BYTES + " bytes)", null);
      }
      // A token is ASCII, which has a zero beside each letter in UTF-16; an editor may have put
      // marks around it.
      String token = new String(Files.readAllBytes(path), StandardCharsets.ISO_8859_1)
          .replaceAll("[^!-~]", "");
      if (token.isEmpty()) {
        throw invalid(file + " is empty", null);
      }
      requireSecrecy(path);
      return token;
    } catch (NoSuchFileException e) {
      throw invalid(file + " is missing", e);
    } catch (IOException | InvalidPathException e) {
      throw invalid(file + " cannot be read: " + e, e);
    }
  }

  /** Whoever placed the file where this program cannot write decided who reads it, as with secrets that are mounted. */
  private static void requireSecrecy(Path path) throws IOException {
    try {
      if (Files.isWritable(path)
          && Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)) {
        throw invalid(path + " is readable by all users: run 'chmod 600 " + path + "'", null);
      }
    } catch (UnsupportedOperationException e) {
      // Elsewhere than on Unix a file has no such permissions.
    }
  }

  private static IllegalArgumentException invalid(String message, @Nullable Throwable cause) {
    return new IllegalArgumentException(message, cause);
  }
}
