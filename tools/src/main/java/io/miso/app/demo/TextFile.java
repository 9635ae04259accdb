package io.miso.app.demo;

import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Text as editors and spreadsheets save it: UTF-8 or UTF-16, with or without a byte-order mark. */
final class TextFile {
  private TextFile() {}

  /**
   * Opens a file, skipping its byte-order mark. Invalid bytes become the replacement character,
   * which is not a digit.
   */
  static BufferedReader open(Path file) throws IOException {
    InputStream bytes = new BufferedInputStream(Files.newInputStream(file));
    try {
      bytes.mark(3);
      byte[] start = bytes.readNBytes(3);
      bytes.reset();
      bytes.skipNBytes(markOf(start));
      return new BufferedReader(new InputStreamReader(bytes, encodingOf(start)));
    } catch (IOException | RuntimeException e) {
      bytes.close();
      throw e;
    }
  }

  private static int markOf(byte[] start) {
    if (begins(start, 0xef, 0xbb, 0xbf)) {
      return 3;
    }
    return begins(start, 0xff, 0xfe) || begins(start, 0xfe, 0xff) ? 2 : 0;
  }

  /** Detects UTF-16 by its mark, or by the zero byte next to a leading ASCII character. */
  private static Charset encodingOf(byte[] start) {
    if (begins(start, 0xff, 0xfe) || (start.length > 1 && start[0] != 0 && start[1] == 0)) {
      return StandardCharsets.UTF_16LE;
    }
    if (begins(start, 0xfe, 0xff) || (start.length > 1 && start[0] == 0 && start[1] != 0)) {
      return StandardCharsets.UTF_16BE;
    }
    return StandardCharsets.UTF_8;
  }

  private static boolean begins(byte[] start, int... mark) {
    for (int i = 0; i < mark.length; i++) {
      if (i >= start.length || (start[i] & 0xff) != mark[i]) {
        return false;
      }
    }
    return true;
  }
}
