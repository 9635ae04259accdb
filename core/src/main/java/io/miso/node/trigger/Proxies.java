package io.miso.node.trigger;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ProxySelector;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.routing.SystemDefaultRoutePlanner;
import org.apache.hc.client5.http.protocol.HttpClientContext;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.apache.hc.core5.net.InetAddressUtils;
import org.apache.hc.core5.net.URIBuilder;
import org.jspecify.annotations.Nullable;

/** Chooses a request's proxy by Java's settings, or else by the variables {@code http_proxy}, {@code https_proxy} and {@code no_proxy}. Thread-safe. */
final class Proxies extends SystemDefaultRoutePlanner {
  private static final String LOOPBACK = "localhost,127.0.0.0/8,::1";
  private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");
  private static final Pattern NETWORK = Pattern.compile("([^/]+)(?:/([0-9]{1,3}))?");

  /** Its message does not quote the variable, which can have a password. */
  static final class InvalidProxyException extends HttpException {
    private static final long serialVersionUID = 1;

    InvalidProxyException(String variable) {
      super("the node's variable " + variable + " must be http://[USER:PASSWORD@]HOST[:PORT]");
    }
  }

  private final Map<String, String> environment;

  Proxies(Map<String, String> environment) {
    super(ProxySelector.getDefault());
    this.environment = environment;
  }

  @Override
  protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context)
      throws HttpException {
    String scheme = target.getSchemeName();
    HttpHost ofJava = super.determineProxy(target, context);
    if (ofJava != null || System.getProperty(scheme + ".proxyHost") != null) {
      return ofJava;
    }
    String name = scheme + "_proxy";
    if (variable(name).isEmpty() || isExempt(target)) {
      return null;
    }
    URIBuilder url = urlIn(name);
    HttpHost proxy = new HttpHost(url.getHost(), url.getPort() < 0 ? 80 : url.getPort());
    if (url.getUserInfo() != null) {
      String[] login = url.getUserInfo().split(":", 2);
      HttpClientContext.cast(context)
          .setCredentialsProvider(CredentialsProviderBuilder.create()
              .add(proxy, login[0], (login.length > 1 ? login[1] : "").toCharArray())
              .build());
    }
    return proxy;
  }

  private String variable(String name) {
    return environment
        .getOrDefault(name, environment.getOrDefault(name.toUpperCase(Locale.ROOT), ""))
        .strip();
  }

  private URIBuilder urlIn(String name) throws InvalidProxyException {
    String text = variable(name);
    URIBuilder url;
    try {
      url = new URIBuilder(text.contains("://") ? text : "http://" + text);
    } catch (URISyntaxException | IllegalArgumentException quotesThePassword) {
      throw new InvalidProxyException(name);
    }
    if (!"http".equals(url.getScheme()) || url.getHost() == null || url.getPort() > 65_535) {
      throw new InvalidProxyException(name);
    }
    return url;
  }

  boolean isExempt(HttpHost target) {
    String host = normalized(target.getHostName());
    int usualPort = target.getSchemeName().equals("https") ? 443 : 80;
    String withPort = host + ":" + (target.getPort() < 0 ? usualPort : target.getPort());
    return SEPARATOR
        .splitAsStream(LOOPBACK + "," + normalized(variable("no_proxy")))
        .anyMatch(rule -> rule.equals("*")
            || isInDomain(host, rule)
            || isInDomain(withPort, rule)
            || isInNetwork(host, rule));
  }

  private static String normalized(String text) {
    return text.toLowerCase(Locale.ROOT).replace("[", "").replace("]", "");
  }

  private static boolean isInDomain(String host, String rule) {
    return ("." + host).endsWith("." + rule.replaceFirst("^\\*?\\.", ""));
  }

  private static boolean isInNetwork(String host, String rule) {
    Matcher parts = NETWORK.matcher(rule);
    byte[] address = address(host);
    byte[] network = parts.matches() ? address(parts.group(1)) : new byte[0];
    if (address.length == 0 || address.length != network.length) {
      return false;
    }
    int hostBits =
        parts.group(2) == null ? 0 : 8 * address.length - Integer.parseInt(parts.group(2));
    return new BigInteger(1, address).xor(new BigInteger(1, network)).bitLength() <= hostBits;
  }

  /** Returns no bytes unless the text is an IP address. It resolves no name. */
  private static byte[] address(String text) {
    try {
      return InetAddressUtils.isIPv4(text) || InetAddressUtils.isIPv6(text)
          ? InetAddress.getByName(text).getAddress()
          : new byte[0];
    } catch (UnknownHostException unknownScope) {
      return new byte[0];
    }
  }
}
