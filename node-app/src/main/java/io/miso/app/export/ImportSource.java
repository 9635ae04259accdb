package io.miso.app.export;

import io.miso.app.export.LineReading.Malformed;
import io.miso.app.terminal.FileError;
import io.miso.app.terminal.UserFailure;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The input of an import. It is read twice, because all of it is checked before anything changes.
 */
public record ImportSource(Path file, String name, boolean isCopy) implements AutoCloseable {

  /**
   * Opens a file. An input that can be read only once is copied to a temporary file.
   *
   * @param chosen null for standard input
   * @throws UserFailure if the input cannot be read
   */
  public static ImportSource of(@Nullable Path chosen, InputStream standardInput) {
    String name = chosen == null ? "standard input" : chosen.toString();
    try {
      if (chosen == null) {
        return copy(standardInput, name);
      }
      if (Files.isDirectory(chosen)) {
        throw new UserFailure(name + " is a directory; name a file");
      }
      if (Files.isRegularFile(chosen)) {
        return new ImportSource(chosen, name, false);
      }
      try (InputStream once = Files.newInputStream(chosen)) {
        return copy(once, name);
      }
    } catch (IOException e) {
      throw unreadable(name, e);
    }
  }

  private static ImportSource copy(InputStream once, String name) throws IOException {
    Path copy = Files.createTempFile("miso-import-", ".jsonl"); // readable only by its owner
    copy.toFile().deleteOnExit(); // Ctrl-C and SIGTERM
    // Files.copy would create the file again, readable by everyone.
    try (OutputStream out = Files.newOutputStream(copy)) {
      once.transferTo(out);
      return new ImportSource(copy, name, true);
    } catch (IOException e) {
      Files.deleteIfExists(copy);
      throw e;
    }
  }

  public InputStream open() throws IOException {
    return Files.newInputStream(file);
  }

  /** Returns the user's message for a failure to read or parse the input. */
  public UserFailure failure(IOException cause) {
    return cause instanceof Malformed
        ? new UserFailure(name + ", " + cause.getMessage(), cause)
        : unreadable(name, cause);
  }

  private static UserFailure unreadable(String name, IOException cause) {
    return new UserFailure(
        cause instanceof NoSuchFileException
            ? name + " does not exist"
            : "cannot read " + name + ": " + FileError.reason(cause),
        cause);
  }

  @Override
  public void close() {
    if (isCopy) {
      try {
        Files.deleteIfExists(file);
      } catch (IOException e) {
        throw new UserFailure(
            "cannot delete " + file + ", the temporary copy of " + name + ": "
                + FileError.reason(e),
            e);
      }
    }
  }
}
