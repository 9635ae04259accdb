package io.miso.surroundings;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads environment variables as UTF-8, regardless of the locale. A JVM without a locale, as in
 * most containers and services, replaces all non-ASCII characters, so different names can become
 * equal.
 */
public final class Variables {
  private static final char REPLACED = '\uFFFD';

  private Variables() {}

  /**
   * Returns a variable's value without surrounding whitespace, or an empty string if it is unset.
   *
   * @param variables the environment of this process, or any other
   */
  public static String text(Map<String, String> variables, String name) {
    String value = variables.getOrDefault(name, "");
    if (!isAscii(value) && value.equals(System.getenv(name))) {
      value = OfProcess.IN_UTF8.getOrDefault(name, value);
    }
    return value.strip();
  }

  /**
   * Returns true if the JVM replaced characters while decoding the text, so it may stand for
   * several names.
   */
  public static boolean isDamaged(String text) {
    return text.indexOf(REPLACED) >= 0
        && !"UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding", "UTF-8"));
  }

  /** Returns the error message for a damaged text. */
  public static String damage(String name) {
    return name + " contains characters that could not be decoded because the locale is not UTF-8;"
        + " start the process with LC_ALL=C.UTF-8";
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(unit -> unit < 0x80);
  }

  /**
   * Decodes the raw environment, which only Linux exposes. On other systems the JVM decodes it
   * correctly.
   */
  private static final class OfProcess {
    private static final Path BYTES = Path.of("/proc/self/environ");
    private static final Map<String, String> IN_UTF8 = read();

    private static Map<String, String> read() {
      Map<String, String> variables = new HashMap<>();
      try {
        byte[] all = Files.readAllBytes(BYTES);
        int start = 0;
        for (int end = 0; end < all.length; end++) {
          if (all[end] == 0) {
            put(variables, Arrays.copyOfRange(all, start, end));
            start = end + 1;
          }
        }
      } catch (IOException notThere) {
        return Map.of();
      }
      return variables;
    }

    /** Skips a variable that is not valid UTF-8, because it uses the locale's encoding. */
    private static void put(Map<String, String> variables, byte[] variable) {
      try {
        String text = StandardCharsets.UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(variable))
            .toString();
        int equals = text.indexOf('=', 1);
        if (equals > 0) {
          variables.putIfAbsent(text.substring(0, equals), text.substring(equals + 1));
        }
      } catch (CharacterCodingException ofTheLocale) {
        return;
      }
    }
  }
}
