package io.miso.node.settings;

import io.miso.grpc.node.v1.TriggerSpec;
import io.miso.node.operation.ObjectKey;
import io.miso.surroundings.TextFile;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.regex.Pattern;

/** Validates the definitions of triggers, whether they come from the configuration, an operator or a peer. No message quotes a URL or a secret. */
public final class TriggerSpecs {
  /** The maximum number of triggers in a site. */
  public static final int MAX_TRIGGERS = 100;

  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");
  private static final String SECRET_PREFIX = "whsec_";
  private static final int MIN_KEY_BYTES = 24;
  private static final int MAX_KEY_BYTES = 64;
  private static final int MAX_PATTERN_BYTES = 256;
  private static final int MAX_TEXT_BYTES = 2_048;

  private TriggerSpecs() {}

  /** Throws an {@link IllegalArgumentException} unless a trigger may have this name. */
  public static void checkName(String name) {
    require(
        NAME.matcher(name).matches(),
        "the name must have 1 to 63 lower-case letters, digits, hyphens or underscores, and start with a letter or a digit");
  }

  /**
   * Returns a specification with its defaults filled in.
   *
   * @throws IllegalArgumentException if it is invalid
   */
  public static TriggerSpec checked(TriggerSpec spec) {
    require(
        !spec.getFunction().isEmpty() && spec.getFunctionBytes().size() <= MAX_TEXT_BYTES,
        "the function must have 1 to " + MAX_TEXT_BYTES + " bytes");
    require(!spec.getFunction().equals(ObjectKey.TRIGGER_FUNCTION), "the function is reserved");
    require(
        !spec.getKeys().isEmpty() || !spec.getObjects().isEmpty(),
        "a pattern for keys or for objects is required; '*' selects all");
    require(
        Math.max(spec.getKeysBytes().size(), spec.getObjectsBytes().size()) <= MAX_PATTERN_BYTES,
        "a pattern may have at most " + MAX_PATTERN_BYTES + " bytes");
    require(
        spec.getUrlBytes().size() <= MAX_TEXT_BYTES && isHttpUrl(spec.getUrl()),
        "the URL must be http://HOST or https://HOST with an optional port, path and query, and have at most "
            + MAX_TEXT_BYTES + " bytes");
    require(
        !spec.getBinary() || spec.getBatch() <= 1,
        "the format 'binary' has one event in each request; omit batch, or use the format 'structured'");
    var unused = key(spec.getSecret());
    return spec.toBuilder()
        .setBatch(number("batch", spec.getBatch(), 1, 10_000))
        .setConcurrency(number("concurrency", spec.getConcurrency(), 8, 64))
        .setTimeoutMs(number("the timeout in milliseconds", spec.getTimeoutMs(), 30_000, 900_000))
        .setAttempts(number("attempts", spec.getAttempts(), 10, 1_000_000))
        .build();
  }

  /** Returns true for the format {@code binary} and false for {@code structured}, or throws an {@link IllegalArgumentException}. */
  public static boolean isBinary(String format) {
    require(
        format.equals("binary") || format.equals("structured"),
        "the format must be 'binary' or 'structured'");
    return format.equals("binary");
  }

  private static boolean isHttpUrl(String text) {
    try {
      // java.net.URI finds no host in a name with an underscore, which RFC 3986 allows.
      URI url = new URI(text.replace('_', 'x'));
      return ("http".equals(url.getScheme()) || "https".equals(url.getScheme()))
          && url.getHost() != null
          && url.getPort() <= 65_535
          && url.getRawUserInfo() == null
          && url.getRawFragment() == null;
    } catch (URISyntaxException invalid) {
      return false;
    }
  }

  private static int number(String what, int given, int usual, int max) {
    require(given >= 0 && given <= max, what + " must be from 1 to " + max);
    return given == 0 ? usual : given;
  }

  /** Returns the signing key in a secret, or throws an {@link IllegalArgumentException}. */
  public static byte[] key(String secret) {
    String rule = "the secret must be '" + SECRET_PREFIX + "', followed by " + MIN_KEY_BYTES
        + " to " + MAX_KEY_BYTES + " bytes in Base64";
    require(secret.startsWith(SECRET_PREFIX), rule);
    byte[] key;
    try {
      key = Base64.getDecoder().decode(secret.substring(SECRET_PREFIX.length()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(rule, e);
    }
    require(key.length >= MIN_KEY_BYTES && key.length <= MAX_KEY_BYTES, rule);
    return key;
  }

  /** Returns a random secret. */
  public static String newSecret() {
    byte[] key = new byte[MIN_KEY_BYTES];
    new SecureRandom().nextBytes(key);
    return SECRET_PREFIX + Base64.getEncoder().encodeToString(key);
  }

  /** Returns the secret in a text file. Throws an {@link IllegalArgumentException} if the path is itself a secret. */
  public static String readSecret(Path file) throws IOException {
    require(
        Files.exists(file) || !file.toString().contains(SECRET_PREFIX),
        "secret-file must name an existing file; MISO_TRIGGER_SECRET takes the secret itself");
    return TextFile.read(file, MAX_TEXT_BYTES).strip();
  }

  private static void require(boolean condition, String rule) {
    if (!condition) {
      throw new IllegalArgumentException(rule);
    }
  }
}
