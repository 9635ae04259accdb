package io.miso.node.endpoint.http;

import akka.http.javadsl.model.Host;
import akka.http.javadsl.model.HttpHeader;
import akka.http.javadsl.model.HttpRequest;
import io.miso.node.settings.OwnHostNames;

/**
 * Keeps web pages away from a node that needs no token. A browser on the node's machine is a local client whatever page it shows.
 *
 * <p>A page on another origin cannot remove or forge the headers that identify a browser. After DNS rebinding a page has the node's origin, but its
 * requests still name the page's host.
 */
record BrowserGuard(OwnHostNames names) {
  private static final String ORIGIN = "origin";

  /**
   * Checks a request to the HTTP API.
   *
   * @throws Problem if a web page may have sent it
   */
  void check(HttpRequest request) {
    checkHost(request);
    if (hasOrigin(request)
        || request.getHeader("sec-fetch-site").isPresent()
        || hasBrowserAgent(request)) {
      throw new Problem(
          ProblemType.NOT_ALLOWED,
          "browsers cannot call a node without a token. Other clients must not send Origin,"
              + " Sec-Fetch-Site, or a User-Agent that starts with Mozilla");
    }
  }

  /**
   * Checks the host name of a request.
   *
   * @throws Problem if it is not a name of this node
   */
  void checkHost(HttpRequest request) {
    Host host = request.getUri().getHost();
    if (!host.isIPv4() && !host.isIPv6() && !names.contains(host.address())) {
      throw new Problem(
          ProblemType.NOT_ALLOWED,
          "the host name " + Problem.quote(host.address()) + " is not allowed without a token;"
              + " use an IP address, or add the name to MISO_CONSOLE_NAMES");
    }
  }

  /** Browsers send this header with every POST. */
  static boolean hasOrigin(HttpRequest request) {
    return request.getHeader(ORIGIN).isPresent();
  }

  /**
   * Recognizes a GET for an image or a no-cors fetch, which has neither of the other headers unless the address is a loopback address. PowerShell also
   * calls itself Mozilla.
   */
  private static boolean hasBrowserAgent(HttpRequest request) {
    String agent = request.getHeader("user-agent").map(HttpHeader::value).orElse("");
    return agent.startsWith("Mozilla/") && !agent.contains("PowerShell/");
  }
}
