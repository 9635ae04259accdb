package io.miso.app.redisclient;

import io.miso.app.terminal.UserFailure.Misuse;
import io.miso.surroundings.Address;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The address of a server, and how to log in to it. Neither {@link #toString} nor an error message has the password.
 *
 * @param user empty for the default user
 * @param password empty for none
 */
public record RedisUrl(
    boolean isTls, String user, String password, Address address, OptionalInt database) {

  public static final int DEFAULT_PORT = 6379;

  /** The credentials end at the last {@code @}, so a password needs no escapes except for {@code %}. */
  private static final Pattern FORM = Pattern.compile(
      "(?:redis|valkey)(?<tls>s?)://(?:(?<login>.*)@)?(?<address>[^/@?#]+)(?:/(?<database>[0-9]{0,9}))?",
      Pattern.DOTALL);

  /** Returns the URL of a server without TLS or a login. */
  public static RedisUrl of(Address address) {
    return new RedisUrl(false, "", "", address, OptionalInt.empty());
  }

  /**
   * Parses the value of an option.
   *
   * @throws Misuse if it is not a URL of a Redis server
   */
  public static RedisUrl parse(String option, String text) {
    Matcher url = FORM.matcher(text);
    if (!url.matches()) {
      throw malformed(option);
    }
    String login = url.group("login") == null ? "" : url.group("login");
    String database = url.group("database");
    // As in redis-cli, a login without a colon is a password.
    int colon = login.indexOf(':');
    try {
      return new RedisUrl(
          !url.group("tls").isEmpty(),
          decoded(login.substring(0, Math.max(0, colon))),
          decoded(login.substring(colon + 1)),
          Address.parse(url.group("address"), DEFAULT_PORT),
          database == null || database.isEmpty()
              ? OptionalInt.empty()
              : OptionalInt.of(Integer.parseInt(database)));
    } catch (IllegalArgumentException quotesTheText) {
      throw malformed(option);
    }
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
  }

  private static Misuse malformed(String option) {
    return new Misuse(option + " must have the form redis://[user:password@]host[:port][/database],"
        + " or start with rediss:// for TLS. Write % in a password as %25");
  }

  /** Returns this URL with a user and a password for those that it lacks. */
  public RedisUrl withDefaults(String defaultUser, String defaultPassword) {
    return new RedisUrl(
        isTls,
        user.isEmpty() ? defaultUser : user,
        password.isEmpty() ? defaultPassword : password,
        address,
        database);
  }

  /** Returns the URL of another server with the same login and database. */
  public RedisUrl at(Address other) {
    return new RedisUrl(isTls, user, password, other, database);
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
