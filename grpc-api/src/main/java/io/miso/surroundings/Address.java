package io.miso.surroundings;

import java.util.regex.Pattern;

/**
 * The address on which a node listens. A host is a name, an IPv4 address or an IPv6 address. An
 * IPv6 address may have a zone and brackets; the brackets are required before a port. Whitespace
 * around each part is ignored.
 *
 * @param host the host, without brackets
 */
public record Address(String host, int port) {
  private static final int LAST_PORT = 65535;
  private static final int NONE = -1;

  /** Any name that a name server might know. Docker's names contain {@code _}. */
  private static final Pattern NAME = Pattern.compile("[^\\s:/?#@,%\\[\\]\\p{Cntrl}]+");

  private static final Pattern IPV6 = Pattern.compile(
      "[0-9A-Fa-f]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[^\\s:/?#@,%\\[\\]\\p{Cntrl}]+)?");

  /**
   * Parses a host without a port.
   *
   * @throws IllegalArgumentException with the text and the reason
   */
  public static String host(String text) {
    String host = plain(text);
    if (host.isEmpty()) {
      throw new IllegalArgumentException(
          "'" + text + "' is not a host name or an IP address (without a port)");
    }
    return host;
  }

  /** Returns the host without whitespace and brackets, or an empty string if it is invalid. */
  private static String plain(String text) {
    String host = text.strip();
    if (host.startsWith("[") && host.endsWith("]")) {
      String inside = host.substring(1, host.length() - 1).strip();
      return IPV6.matcher(inside).matches() ? inside : "";
    }
    return NAME.matcher(host).matches() || IPV6.matcher(host).matches() ? host : "";
  }

  /**
   * Reads {@code host:port}.
   *
   * @throws IllegalArgumentException with the text and the reason
   */
  public static Address parse(String text) {
    return parse(text, NONE);
  }

  /**
   * Parses {@code host:port} or just a host.
   *
   * @param usualPort the default port
   */
  public static Address parse(String text, int usualPort) {
    String stripped = text.strip();
    boolean bracketed = stripped.startsWith("[");
    int colon = stripped.indexOf(':', bracketed ? stripped.indexOf(']') + 1 : 0);
    if (!bracketed && colon != stripped.lastIndexOf(':')) {
      throw new IllegalArgumentException(
          "'" + text + "': put an IPv6 address in brackets, as in [::1]:5001");
    }
    int port = colon < 0 ? usualPort : number(stripped.substring(colon + 1));
    String host = plain(colon < 0 ? stripped : stripped.substring(0, colon));
    if (host.isEmpty() || port == NONE) {
      throw new IllegalArgumentException(
          "'" + text + "' is not host:port with a port from 1 to " + LAST_PORT);
    }
    return new Address(host, port);
  }

  /**
   * Parses a port without a host.
   *
   * @throws IllegalArgumentException with the text and the reason
   */
  public static int port(String text) {
    int port = number(text);
    if (port == NONE) {
      throw new IllegalArgumentException("'" + text + "' is not a port from 1 to " + LAST_PORT);
    }
    return port;
  }

  /**
   * Returns the HTTP authority. It omits the zone, which is meaningless on another machine, and
   * replaces a name that HTTP does not allow.
   */
  String authority() {
    int zone = host.indexOf('%');
    String shown = zone < 0 ? host : host.substring(0, zone);
    return new Address(shown.matches("[A-Za-z0-9._:-]+") ? shown : "node", port).toString();
  }

  /** {@code host:port}, an IPv6 address in brackets. */
  @Override
  public String toString() {
    return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
  }

  private static int number(String text) {
    try {
      int port = Integer.parseInt(text.strip());
      return port >= 1 && port <= LAST_PORT ? port : NONE;
    } catch (NumberFormatException e) {
      return NONE;
    }
  }
}
