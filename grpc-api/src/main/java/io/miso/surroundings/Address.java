package io.miso.surroundings;

import java.util.regex.Pattern;

/**
 * Where a node listens. A host is a name, an IPv4 address or an IPv6 address, which may stand in brackets and have a zone; before a port the
 * brackets are needed. Blanks around each part do not matter.
 *
 * @param host without brackets
 */
public record Address(String host, int port) {
  private static final int LAST_PORT = 65535;
  private static final int NONE = -1;

  /** Of whatever a name server may know; {@code _} is in names that Docker gives. */
  private static final Pattern NAME = Pattern.compile("[^\\s:/?#@,%\\[\\]\\p{Cntrl}]+");

  private static final Pattern IPV6 = Pattern.compile(
      "[0-9A-Fa-f]*:[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(%[^\\s:/?#@,%\\[\\]\\p{Cntrl}]+)?");

  /**
   * Reads a host that stands alone.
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

  /** Without blanks and brackets; empty where it is no host. */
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
   * The same, but the port may be left out.
   *
   * @param usualPort taken where there is none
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
   * Reads a port that stands alone.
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

  /** What HTTP has in place of {@code host:port}: a zone means nothing to another machine, and not every name may stand there. */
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
