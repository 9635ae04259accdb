package io.miso.app.terminal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Objects;

/** Explains a failed file operation without the name of a Java class. */
public final class FileError {
  private FileError() {}

  /** Returns the reason, for a message that already names the file. */
  public static String reason(IOException failure) {
    if (failure instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (failure instanceof AccessDeniedException) {
      return "permission denied";
    }
    return Objects.requireNonNullElse(
        failure instanceof FileSystemException file ? file.getReason() : failure.getMessage(),
        failure.toString());
  }
}
