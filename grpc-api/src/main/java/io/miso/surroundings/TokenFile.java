package io.miso.surroundings;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The file with the token of a function. */
public final class TokenFile {

  /** The environment variable with the path of a program's token file. */
  public static final String VARIABLE = "MISO_TOKEN_FILE";

  private static final int MAX_BYTES = 64 << 10;

  /** A JWT, an operator token, or the value of an Authorization header. */
  private static final Pattern TOKEN = Pattern.compile("(?s)eyJ.*|(?i:bearer) .*|\\p{XDigit}{64}");

  private TokenFile() {}

  /**
   * Reads the token from a file.
   *
   * @throws IllegalArgumentException if there is no token, or other users can read it; the message
   *     says what to do
   */
  public static String read(String file) {
    if (TOKEN.matcher(file).matches() && !new File(file).exists()) {
      throw invalid(
          "the value is a token, but it must be the path of a file that contains the token", null);
    }
    try {
      Path path = Path.of(file);
      String token = TextFile.read(path, MAX_BYTES).replaceAll("[^!-~]", "");
      if (token.isEmpty()) {
        throw invalid(file + " is empty", null);
      }
      requireSecrecy(path);
      return token;
    } catch (NoSuchFileException e) {
      throw invalid(file + " is missing", e);
    } catch (IOException | InvalidPathException e) {
      throw invalid("cannot read " + file + ": " + e, e);
    }
  }

  /**
   * Rejects a world-readable file, unless this program cannot write it. Its provider then chose the
   * permissions, as with mounted secrets.
   */
  private static void requireSecrecy(Path path) throws IOException {
    try {
      if (Files.isWritable(path)
          && Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_READ)) {
        throw invalid(path + " is readable by all users: run 'chmod 600 " + path + "'", null);
      }
    } catch (UnsupportedOperationException e) {
      // Only Unix has these permissions.
    }
  }

  private static IllegalArgumentException invalid(String message, @Nullable Throwable cause) {
    return new IllegalArgumentException(message, cause);
  }
}
