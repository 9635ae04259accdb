package io.miso.node.security;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.miso.node.site.Grant;
import io.miso.node.site.Prefixes;
import io.miso.node.site.SiteNames;
import io.miso.node.site.SitePermit;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name in a site's certificate, which contains its permit:
 * {@code miso-site://CLUSTER/SITE?parent=eu&function=orders&read=catalog/&write=shop-17/&write-keys=shop-17:}.
 *
 * <p>It is a single URI, so two sites never share a name. A node that does not know this scheme
 * therefore rejects the certificate. The parser rejects everything that it does not know, because
 * an ignored part could be a limit.
 */
record SiteUri(String cluster, SitePermit permit) {
  /** The JDK limits a TLS handshake message, which contains the whole chain, to 32 KiB. */
  static final int MAX_LENGTH = 16_000;

  private static final String SCHEME = "miso-site:";
  private static final String PARENT = "parent";
  private static final String FUNCTION = "function";
  private static final String READ = "read";
  private static final String WRITE = "write";
  private static final String READ_KEYS = "read-keys";
  private static final String WRITE_KEYS = "write-keys";
  private static final String ALL = "*";
  private static final Pattern PARTS =
      Pattern.compile(SCHEME + "//([a-z0-9._-]{1,200})/([^?]*)\\?(.*)");
  private static final Pattern VALUE = Pattern.compile("[A-Za-z0-9._~/:@%-]+");

  /** Returns whether a name is meant as a site's, even if it is malformed. */
  static boolean hasScheme(String name) {
    return name.strip().regionMatches(true, 0, SCHEME, 0, SCHEME.length());
  }

  /**
   * Parses a URI.
   *
   * @throws IllegalArgumentException with the reason
   */
  static SiteUri parse(String uri) {
    if (uri.length() > MAX_LENGTH) {
      throw new IllegalArgumentException("the functions and prefixes need a URI of " + uri.length()
          + " characters, but the limit is " + MAX_LENGTH);
    }
    Matcher parts = PARTS.matcher(uri);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "the URI must have the form miso-site://CLUSTER/SITE?write=PREFIX");
    }
    Map<String, List<String>> values = parameters(parts.group(3));
    Grant grant = new Grant(
        Set.copyOf(values.getOrDefault(FUNCTION, List.of()).stream()
            .map(SiteUri::decode)
            .toList()),
        Prefixes.checked(prefixes(values, READ))
            .union(Prefixes.ofKeys(prefixes(values, READ_KEYS))),
        Prefixes.checked(prefixes(values, WRITE))
            .union(Prefixes.ofKeys(prefixes(values, WRITE_KEYS))));
    if (grant.readable().list().isEmpty()) {
      throw new IllegalArgumentException("the site needs at least one prefix to read or write");
    }
    // The handshake sends the read-only and the writable prefixes as one list.
    var unused = Prefixes.checked(grant.readable().objects(), grant.readable().keys());
    String site = siteName(parts.group(2));
    return new SiteUri(
        parts.group(1),
        new SitePermit(site, parent(values.getOrDefault(PARENT, List.of()), site), grant));
  }

  private static Map<String, List<String>> parameters(String query) {
    Map<String, List<String>> values = new HashMap<>();
    for (String parameter : query.isEmpty() ? new String[0] : query.split("&", -1)) {
      String[] pair = parameter.split("=", 2);
      if (pair.length < 2
          || !Set.of(PARENT, FUNCTION, READ, WRITE, READ_KEYS, WRITE_KEYS).contains(pair[0])) {
        throw new IllegalArgumentException("'" + parameter
            + "' must start with parent=, function=, read=, write=, read-keys= or write-keys=");
      }
      values.computeIfAbsent(pair[0], key -> new ArrayList<>()).add(pair[1]);
    }
    return values;
  }

  private static String parent(List<String> parents, String site) {
    if (parents.size() > 1 || parents.contains(site)) {
      throw new IllegalArgumentException("a site has at most one parent, which is another site");
    }
    return parents.isEmpty() ? "" : siteName(parents.get(0));
  }

  private static String siteName(String name) {
    if (!SiteNames.isValid(name)) {
      throw new IllegalArgumentException(
          "invalid site name '" + name + "': it must be " + SiteNames.RULE);
    }
    return name;
  }

  /** An empty value does not mean all objects, because an unset variable in a template gives one. */
  private static List<String> prefixes(Map<String, List<String>> values, String parameter) {
    return values.getOrDefault(parameter, List.of()).stream()
        .map(value -> value.equals(ALL) ? "" : decode(value))
        .toList();
  }

  private static String decode(String value) {
    if (!VALUE.matcher(value).matches() || value.matches(".*%(?!\\p{XDigit}{2}).*")) {
      throw new IllegalArgumentException("the value '" + value
          + "' must not be empty, and must percent-encode all characters except letters, digits"
          + " and . _ ~ / : @ -");
    }
    byte[] bytes = URLDecoder.decode(value, ISO_8859_1).getBytes(ISO_8859_1);
    try {
      return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException e) {
      throw new IllegalArgumentException("the value '" + value + "' is not UTF-8", e);
    }
  }

  /**
   * Returns the URI.
   *
   * @throws IllegalArgumentException if no URI describes this permit
   */
  String text() {
    Grant grant = permit.grant();
    List<String> parameters = new ArrayList<>();
    if (!permit.parent().isEmpty()) {
      parameters.add(PARENT + "=" + siteName(permit.parent()));
    }
    new TreeSet<>(grant.functions()).forEach(name -> parameters.add(FUNCTION + "=" + encode(name)));
    grant.readable().objects().stream()
        .filter(prefix -> !grant.writable().matches(prefix))
        .forEach(prefix -> parameters.add(READ + "=" + encodePrefix(prefix)));
    grant
        .writable()
        .objects()
        .forEach(prefix -> parameters.add(WRITE + "=" + encodePrefix(prefix)));
    List<String> writableKeys = grant.writable().keyTexts();
    grant.readable().keyTexts().stream()
        .filter(prefix -> !writableKeys.contains(prefix))
        .forEach(prefix -> parameters.add(READ_KEYS + "=" + encodePrefix(prefix)));
    writableKeys.forEach(prefix -> parameters.add(WRITE_KEYS + "=" + encodePrefix(prefix)));
    String uri = SCHEME + "//" + cluster + "/" + siteName(permit.site()) + "?"
        + String.join("&", parameters);
    if (!parse(uri).equals(this)) {
      throw new IllegalArgumentException("a function name or prefix is not valid Unicode");
    }
    return uri;
  }

  private static String encodePrefix(String prefix) {
    return prefix.isEmpty() ? ALL : encode(prefix);
  }

  private static String encode(String value) {
    return URLEncoder.encode(value, UTF_8)
        .replace("+", "%20")
        .replace("*", "%2A")
        .replace("%2F", "/");
  }

  /** Returns the {@code aud} claim of tokens that only the nodes of one site accept. */
  static String audience(String cluster, String site) {
    return cluster + "/" + siteName(site);
  }
}
