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
 * Environment variables as UTF-8, whatever the locale. A JVM without a locale, as in most containers and services, replaces every letter beyond
 * ASCII, so that two names become one.
 */
public final class Variables {
  private static final char REPLACED = '\uFFFD';

  private Variables() {}

  /**
   * The value of a variable without blanks around it; empty where there is none.
   *
   * @param variables those of this process, or others
   */
  public static String text(Map<String, String> variables, String name) {
    String value = variables.getOrDefault(name, "");
    if (!isAscii(value) && value.equals(System.getenv(name))) {
      value = OfProcess.IN_UTF8.getOrDefault(name, value);
    }
    return value.strip();
  }

  /** Whether letters of a text were replaced on its way into this process, so that it may stand for several names. */
  public static boolean isDamaged(String text) {
    return text.indexOf(REPLACED) >= 0
        && !"UTF-8".equalsIgnoreCase(System.getProperty("sun.jnu.encoding", "UTF-8"));
  }

  /** What to tell whoever gave a damaged text. */
  public static String damage(String name) {
    return name + " contains characters that could not be decoded because the locale is not UTF-8;"
        + " start the process with LC_ALL=C.UTF-8";
  }

  private static boolean isAscii(String text) {
    return text.chars().allMatch(unit -> unit < 0x80);
  }

  /** The bytes of the variables, which Linux alone has; on other systems a JVM reads them well. */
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

    /** Leaves out what is no UTF-8: that is in the encoding of the locale. */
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
